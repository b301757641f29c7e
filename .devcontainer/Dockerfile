# From the root of the repository:
#   docker build -t glomers -f .devcontainer/Dockerfile .
#   docker run --rm -it glomers
# Then run scripts/run_all.sh or scripts/test.sh.
FROM debian:13
COPY . /glomers
WORKDIR /glomers
RUN scripts/setup.sh ca-certificates git
