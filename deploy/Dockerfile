# From the repository's root: docker build -f deploy/Dockerfile -t millpool:local .
FROM rust:1-bookworm AS build
WORKDIR /src
COPY . .
RUN make setup \
    && cargo build --release --locked --workspace --bin millpool --bin millpool-scheduler --bin millpool-node-agent \
    && install -D --strip -t /out target/release/millpool target/release/millpool-scheduler target/release/millpool-node-agent

FROM debian:bookworm-slim
RUN apt-get update \
    && apt-get install -y --no-install-recommends ca-certificates curl libstdc++6 \
    && rm -rf /var/lib/apt/lists/* \
    && install -d -o 10001 -g 10001 -m 700 /var/lib/millpool /var/lib/millpool-agent /setup /shared
COPY --from=build /out/ /usr/local/bin/
USER 10001:10001
EXPOSE 7400 7401 7402 7480
CMD ["millpool-scheduler", "--config", "/etc/millpool/scheduler.toml"]
