# From the repository's root:
#   docker build -f deploy/Dockerfile --build-arg MILLPOOL_COMMIT=$(git rev-parse --short=8 HEAD) -t millpool:local .
# The other arguments name mirrors; see docs/operators/containers.md.
ARG RUST_IMAGE=rust:1.100-bookworm
ARG BASE_IMAGE=debian:bookworm-slim

FROM $RUST_IMAGE AS build
ARG APT_MIRROR
ARG CARGO_MIRROR
ARG NPM_CONFIG_REGISTRY
RUN [ -z "$APT_MIRROR" ] || sed -i "s|http://[^/]*|$APT_MIRROR|" /etc/apt/sources.list.d/debian.sources
RUN [ -z "$CARGO_MIRROR" ] || printf '[source.crates-io]\nreplace-with = "mirror"\n[source.mirror]\nregistry = "%s"\n' \
    "$CARGO_MIRROR" >"$CARGO_HOME/config.toml"
WORKDIR /src
COPY . .
# For --version: the context has no .git.
ARG MILLPOOL_COMMIT
RUN make setup \
    && cargo build --release --locked --workspace --bin millpool --bin millpool-scheduler --bin millpool-node-agent \
    && install -D --strip -t /out target/release/millpool target/release/millpool-scheduler target/release/millpool-node-agent

FROM $BASE_IMAGE
ARG APT_MIRROR
RUN [ -z "$APT_MIRROR" ] || sed -i "s|http://[^/]*|$APT_MIRROR|" /etc/apt/sources.list.d/debian.sources
RUN apt-get update \
    && apt-get install -y --no-install-recommends ca-certificates curl libstdc++6 \
    && rm -rf /var/lib/apt/lists/* \
    && install -d -o 10001 -g 10001 -m 700 /var/lib/millpool /var/lib/millpool-agent /setup /shared \
        /etc/millpool /keys/node-1 /keys/node-2 /keys/node-3
COPY --from=build /out/ /usr/local/bin/
USER 10001:10001
EXPOSE 7400 7401 7402 7480
CMD ["millpool-scheduler", "--config", "/etc/millpool/scheduler.toml"]
