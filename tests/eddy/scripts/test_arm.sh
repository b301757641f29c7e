#!/usr/bin/env bash
# test_arm.sh: tests virtual time on an emulated 64-bit ARM machine. Runs a Go node and a Python
# node ten times each with the same seed, and checks that the histories are identical.
# Takes a few minutes (ten on the first run). Requires Debian or Ubuntu on x86-64.
source "$(dirname "$0")/../../../scripts/common.sh"
cd "$root"

machine=$PWD/build-arm
image=$machine/root  # the machine's files
type aarch64-linux-gnu-g++ cpio go mmdebstrap qemu-system-aarch64 &>/dev/null ||
  scripts/setup.sh g++-aarch64-linux-gnu cpio debian-archive-keyring golang-go mmdebstrap qemu-system-arm

if [[ ! -e $machine/kernel ]]; then
  echo "== fetching Debian for ARM"
  rm -rf "$machine"
  mkdir "$machine"
  mmdebstrap --quiet --mode=chrootless --variant=extract --architectures=arm64 \
    --include=busybox-static,libfmt-dev,linux-image-cloud-arm64,python3,zlib1g-dev bookworm "$image"
  mv "$image"/lib/modules/*/kernel/fs/overlayfs/overlay.ko "$image"
  rm -rf "${image:?}"/{lib/modules,usr/share}
  # eddy is built with these libraries, but not with this libc.
  find "$image/usr/include" -mindepth 1 -maxdepth 1 ! -name 'z*' ! -name fmt -exec rm -r {} +
  mv "$image"/boot/vmlinuz-* "$machine/kernel"
fi

echo "== building eddy and the nodes"
CMAKE_PREFIX_PATH=$image/usr tests/eddy/scripts/package.sh aarch64
mkdir -p "$image/test"
cp build-aarch64/eddy tests/eddy/testdata/traced/node.py "$image/test"
GOARCH=arm64 go build -o "$image/test/node" tests/eddy/testdata/traced/node.go

cat >"$image/init" <<'END'
#!/bin/busybox sh
/bin/busybox --install -s /bin 2>/dev/null
mkdir -p /proc /root
mount -t proc proc /proc
mount -t devtmpfs dev /dev
mkdir /dev/shm
insmod /overlay.ko
export HOME=/root
cd /test

fail() {
  cat output
  echo "FAILED: $node, run $run: $1"
  poweroff -f
}
./node.py </dev/null  # compiles Python's library
for node in ./node ./node.py; do
  for run in 1 2 3 4 5 6 7 8 9 10; do
    echo "$node: run $run"
    ./eddy test -w broadcast --simulate --bin "$node" --node-count 3 --time-limit 10 \
      --nemesis partition,kill,pause --nemesis-interval 2 --seed 1 --no-shrink >output 2>&1
    [ $? -le 1 ] || fail "eddy could not test it"  # it may find that killed nodes lose values
    [ $run != 1 ] || cp store/latest/history.jsonl first.jsonl
    diff first.jsonl store/latest/history.jsonl >>output || fail "the history differs from that of run 1"
  done
done
echo PASSED
poweroff -f
END
chmod +x "$image/init"
(cd "$image" && find . | cpio --quiet -o -H newc) | gzip -1 >"$machine/initrd"

echo "== starting the machine"
# Its clock counts instructions (icount). Otherwise programs would seem to compute for long whenever this machine is busy.
timeout 1h qemu-system-aarch64 -machine virt -cpu max,pauth-impdef=on -icount shift=0,sleep=off -m 2G -nic none \
  -nographic -no-reboot -kernel "$machine/kernel" -initrd "$machine/initrd" -append "quiet panic=-1" </dev/null |
  tee "$machine/log"
grep -q ^PASSED "$machine/log"
