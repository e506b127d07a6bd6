//! Feature unification. Cargo picks a dependency's features from the packages on the command line, so `-p NAME` would
//! rebuild dependencies that `--workspace` has already built. This crate's manifest turns on the union of those features,
//! and every workspace crate depends on it. `workspace-hack/check` verifies that the list is complete.
