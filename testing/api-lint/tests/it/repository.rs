//! The repository's files, found without Git.

use std::path::{Path, PathBuf};
use tempfile::TempDir;

pub fn workspace() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(2).unwrap()
}

pub fn read(file: &Path) -> String {
    std::fs::read_to_string(file).unwrap_or_else(|error| panic!("cannot read {}: {error}", file.display()))
}

/// The files and folders under `folder`, sorted. A skipped folder is not entered.
pub fn walk(folder: &Path, is_skipped: &dyn Fn(&Path) -> bool) -> Vec<PathBuf> {
    let mut found = Vec::new();
    let entries =
        folder.read_dir().unwrap_or_else(|error| panic!("cannot read {}: {error}", folder.display()));
    for path in entries.map(|entry| entry.unwrap().path()).filter(|path| !is_skipped(path)) {
        if path.is_dir() && !path.is_symlink() {
            found.extend(walk(&path, is_skipped));
        }
        found.push(path);
    }
    found.sort();
    found
}

pub fn has_extension(path: &Path, extension: &str) -> bool {
    path.extension().is_some_and(|found| found == extension)
}

/// The Rust files under `folder`, without integration tests and examples.
pub fn rust_files(folder: &Path) -> Vec<PathBuf> {
    let is_skipped = |path: &Path| {
        (path.ends_with("tests") || path.ends_with("examples")) && path.with_file_name("Cargo.toml").exists()
    };
    walk(folder, &is_skipped).into_iter().filter(|path| has_extension(path, "rs")).collect()
}

/// A temporary folder with these paths and contents, on which a check can be shown to fail.
pub fn sample(files: &[(&str, &str)]) -> TempDir {
    let root = tempfile::tempdir().unwrap();
    for (path, text) in files {
        let file = root.path().join(path);
        std::fs::create_dir_all(file.parent().unwrap()).unwrap();
        std::fs::write(file, text).unwrap();
    }
    root
}
