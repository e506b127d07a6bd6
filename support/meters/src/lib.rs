//! The previous name of `millpool-metrics`.

pub use millpool_metrics::*;
