# Settings of `make breaking`. FILE is buf's strictest category: it covers the wire format, JSON names and generated code.
version: v2
modules:
  - path: proto
breaking:
  use:
    - FILE
