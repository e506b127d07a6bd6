# Three coordinators on one host. See docs/operators/containers.md.
name: millpool

x-image: &image
  image: millpool:local
  pull_policy: never
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

# Runs a command, then copies each node's files from the CA's volume into a volume that no other node mounts.
x-setup: &setup
  <<: *image
  network_mode: none
  entrypoint: [sh, -ec, '"$$@"; for n in 1 2 3; do cp -p /setup/alliance/node-$$n/* /keys/node-$$n; done', setup]
  volumes: ["setup:/setup", "keys1:/keys/node-1", "keys2:/keys/node-2", "keys3:/keys/node-3"]

x-node: &node
  <<: *image
  depends_on:
    keys: { condition: service_completed_successfully }
  restart: unless-stopped
  stop_grace_period: 20s
  ulimits: { nofile: 65536 }
  healthcheck:
    test: [CMD, curl, --fail, --silent, "http://127.0.0.1:7402/health"]
    interval: 5s
    start_period: 60s

services:
  init:
    <<: *setup
    profiles: [tools]
    command: >-
      millpool-scheduler init /setup/alliance node1 node2 node3 --web-url https://${MILLPOOL_HOST:-localhost}:7480
      --metrics-listen 0.0.0.0:7402
  keys:
    <<: *setup
    command: ["true"]
  cli:
    <<: *image
    profiles: [tools]
    entrypoint: [millpool, --config, /setup/alliance/cli.toml]
    command: [status]
    volumes: ["setup:/setup:ro"]
  node1:
    <<: *node
    ports: ["7400:7400", "7480:7480"]
    volumes: ["keys1:/etc/millpool:ro", "data1:/var/lib/millpool", "shared:/shared"]
  node2:
    <<: *node
    ports: ["7500:7400", "7580:7480"]
    volumes: ["keys2:/etc/millpool:ro", "data2:/var/lib/millpool", "shared:/shared"]
  node3:
    <<: *node
    ports: ["7600:7400", "7680:7480"]
    volumes: ["keys3:/etc/millpool:ro", "data3:/var/lib/millpool", "shared:/shared"]

volumes:
  setup:
  keys1:
  keys2:
  keys3:
  data1:
  data2:
  data3:
  # The drawings and backups of an installation that began before 0.2.0, whose settings name /shared. A new one leaves it empty.
  shared:
