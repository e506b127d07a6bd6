version: v2
inputs:
  - directory: ../proto/proto
    paths: [../proto/proto/millpool/v1, ../proto/proto/millpool/web]
    exclude_paths: [../proto/proto/millpool/v1/peers.proto]
plugins:
  - local: protoc-gen-es
    out: src/gen
    opt: target=ts
