//! Measures the validation of an order list: `cargo run --release -p millpool-tables --example validate [ROWS]`.
//!
//! Each file is read by a process of its own, so that the peak memory is the reader's alone. Linux only.

use millpool_proto::v1::{Catalogue, CatalogueEntry};
use millpool_tables::values::Clock;
use millpool_tables::write::{Format, Language};
use millpool_tables::{Workbook, orders, templates};
use std::error::Error;
use std::io::{Read as _, Write as _};
use std::process::{Command, Stdio};
use std::time::Instant;

fn main() -> Result<(), Box<dyn Error>> {
    let argument = std::env::args().nth(1).unwrap_or_else(|| "10000".to_owned());
    if argument == "-" {
        return measure();
    }
    let mut table = templates::orders(Language::Chinese);
    table.rows = table.rows.iter().cycle().take(argument.parse()?).cloned().collect();
    for (number, row) in table.rows.iter_mut().enumerate().filter(|(_, row)| row[0] != "".into()) {
        row[0] = format!("PO-{number}").into();
    }
    for format in [Format::Csv, Format::Xlsx] {
        let bytes = table.write(format)?;
        print!("{format:?}, {} rows, {} kB: ", table.rows.len(), bytes.len() / 1000);
        std::io::stdout().flush()?;
        let mut reader = Command::new(std::env::current_exe()?).arg("-").stdin(Stdio::piped()).spawn()?;
        reader.stdin.take().ok_or("no pipe")?.write_all(&bytes)?;
        if !reader.wait()?.success() {
            return Err("the reader failed".into());
        }
    }
    Ok(())
}

fn measure() -> Result<(), Box<dyn Error>> {
    let mut bytes = Vec::new();
    std::io::stdin().read_to_end(&mut bytes)?;
    let entry = |id: &str, alias: &str| CatalogueEntry {
        id: id.into(),
        aliases: vec![alias.into()],
        group: String::new(),
    };
    let catalogue = Catalogue {
        classes: vec![entry("mill", "加工中心"), entry("lathe", "数控车床")],
        ..Catalogue::default()
    };
    let clock = Clock { now: jiff::Timestamp::now(), zone: jiff::tz::TimeZone::UTC };

    let started = Instant::now();
    let book = Workbook::read(&bytes).map_err(|problem| problem.to_string())?;
    let read = orders::read(&book, &catalogue, &clock).map_err(|problems| problems[0].to_string())?;
    let took = started.elapsed();

    let status = std::fs::read_to_string("/proc/self/status")?;
    let peak = status.lines().find_map(|line| line.strip_prefix("VmHWM:")).ok_or("no peak memory")?;
    println!("{} orders in {} ms, peak memory {}", read.content.len(), took.as_millis(), peak.trim());
    Ok(())
}
