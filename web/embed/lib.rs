//! The built web app. `build.rs` runs its npm build and embeds the result.

/// Every file by its path under the site's root, compressed with gzip. Empty if the app was not built.
pub static FILES: &[(&str, &[u8])] = include!(concat!(env!("OUT_DIR"), "/files.rs"));
