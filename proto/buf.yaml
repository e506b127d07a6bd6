# Settings of `make breaking`. FILE is buf's strictest category: it covers the wire format, JSON names and generated code.
version: v2
modules:
  - path: proto
breaking:
  use:
    - FILE
  # The last release had neither option. tests/public_schema.rs pins both; remove this with the next baseline.
  ignore_only:
    FILE_SAME_GO_PACKAGE: [proto/millpool/v1]
    FILE_SAME_JAVA_PACKAGE: [proto/millpool/v1]
