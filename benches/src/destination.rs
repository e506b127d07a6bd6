//! Where the table and the JSON go.

use anyhow::Context as _;
use std::fmt::Display;
use std::path::{Path, PathBuf};

#[derive(clap::Args, Clone, Debug)]
pub(crate) struct Destination {
    /// Also write the results to this file as JSON; '-' prints JSON, and the table on standard error
    #[arg(long, value_name = "FILE")]
    json: Option<PathBuf>,
}

impl Destination {
    fn prints_json(&self) -> bool {
        self.json.as_deref() == Some(Path::new("-"))
    }

    pub(crate) fn print(&self, text: impl Display) {
        if self.prints_json() {
            eprintln!("{text}");
        } else {
            println!("{text}");
        }
    }

    pub(crate) fn write_json(&self, results: &impl serde::Serialize) -> anyhow::Result<()> {
        let Some(file) = &self.json else { return Ok(()) };
        let text = serde_json::to_string_pretty(results).context("writing JSON")?;

        if self.prints_json() {
            println!("{text}");
            return Ok(());
        }
        std::fs::write(file, text).with_context(|| format!("writing {}", file.display()))
    }
}
