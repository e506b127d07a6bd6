//! Builds the web app with npm and lists its files for embedding.
//!
//! Without npm, or with `MILLPOOL_WEB=skip`, nothing is embedded, and the web listener serves only the API.

use std::error::Error;
use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::process::Command;

const INPUTS: &[&str] = &[
    "src",
    "public",
    "scripts",
    "index.html",
    "package.json",
    "package-lock.json",
    "vite.config.ts",
    "../docs",
    "../proto/proto",
    "../support/locales/en",
    "../support/locales/zh-CN",
];

fn main() -> Result<(), Box<dyn Error>> {
    println!("cargo:rerun-if-env-changed=MILLPOOL_WEB");
    let out = PathBuf::from(std::env::var("OUT_DIR")?);
    let mut list = String::from("&[\n");
    if std::env::var("MILLPOOL_WEB").as_deref() != Ok("skip") {
        INPUTS.iter().for_each(|input| println!("cargo:rerun-if-changed={input}"));
        if Command::new("npm").arg("--version").output().is_ok() {
            let site = out.join("site");
            let built = Command::new("sh").arg("scripts/build.sh").arg(&site).status()?;
            if !built.success() {
                return Err("the web app did not build; set MILLPOOL_WEB=skip to build without it".into());
            }
            add_files(&site, &site, &mut list)?;
        } else {
            println!(
                "cargo:warning=npm is missing, so the web app is left out; run `make setup` and build again"
            );
            // A file that does not exist makes Cargo run this script in every build, until npm is there.
            println!("cargo:rerun-if-changed=node_modules/.package-lock.json");
        }
    }
    Ok(std::fs::write(out.join("files.rs"), list + "]")?)
}

fn add_files(site: &Path, folder: &Path, list: &mut String) -> Result<(), Box<dyn Error>> {
    let mut paths =
        std::fs::read_dir(folder)?.map(|entry| Ok(entry?.path())).collect::<std::io::Result<Vec<_>>>()?;
    paths.sort();
    for path in paths {
        if path.is_dir() {
            add_files(site, &path, list)?;
        } else if let Some(name) = path.strip_prefix(site)?.to_str().and_then(|name| name.strip_suffix(".gz"))
        {
            writeln!(list, "    ({name:?}, include_bytes!({path:?})),")?;
        }
    }
    Ok(())
}
