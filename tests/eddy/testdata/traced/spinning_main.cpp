// One thread spins, and changes memory all the time. Another one prints what it finds there.

#include <unistd.h>

#include <atomic>
#include <cstdio>
#include <thread>

int main() {
  std::atomic<int> number = 0;
  std::thread([&] {
    for (;;) number = (number + 1) % 10;
  }).detach();
  for (;;) {
    usleep(100'000);
    std::printf("{\"src\": \"n0\", \"dest\": \"c1\", \"body\": %d}\n", number.load());
    std::fflush(stdout);
  }
}
