//! The programs' build script. It sets `MILLPOOL_COMMIT` to the commit that is being built.
//!
//! Outside a Git checkout, set that variable for the build; without it the commit is `unknown`.

use std::process::Command;

fn git(args: &[&str]) -> Option<String> {
    let output = Command::new("git").args(args).output().ok().filter(|output| output.status.success())?;
    Some(String::from_utf8_lossy(&output.stdout).trim().to_owned())
}

fn checked_out() -> Option<String> {
    // A copy of the sources can lie inside somebody else's repository.
    git(&["ls-files", "--error-unmatch", "Cargo.toml"])?;
    // Every commit and checkout appends to the log of HEAD. Cargo would rebuild every time for a file that is missing.
    for file in ["HEAD", "logs/HEAD"] {
        let path = git(&["rev-parse", "--git-path", file])?;
        if std::path::Path::new(&path).exists() {
            println!("cargo:rerun-if-changed={path}");
        }
    }
    git(&["rev-parse", "--short=8", "HEAD"])
}

fn main() {
    println!("cargo:rerun-if-env-changed=MILLPOOL_COMMIT");
    let given = std::env::var("MILLPOOL_COMMIT").ok().filter(|commit| !commit.is_empty());
    let commit = given.or_else(checked_out).unwrap_or_else(|| "unknown".to_owned());
    println!("cargo:rustc-env=MILLPOOL_COMMIT={commit}");
}
