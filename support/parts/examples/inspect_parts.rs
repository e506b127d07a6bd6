//! Prints one line of JSON for each NC program or STEP file: `inspect_parts FILE...`. Programs may call each other.

use millpool_parts::{File, nc, step};
use serde_json::json;

fn main() -> std::io::Result<()> {
    let read = |path: String| {
        std::fs::read(&path).map(|bytes| File::new(path.rsplit('/').next().unwrap_or_default(), bytes))
    };
    let files = std::env::args().skip(1).map(read).collect::<Result<Vec<_>, _>>()?;

    for file in &files {
        let findings = if file.is_step() {
            step::measure(file, &mut |_| {}).map(|model| json!(model))
        } else {
            nc::estimate(file, &files, nc::Reading::default(), &mut |_| {}).map(|estimate| json!(estimate))
        };

        println!("{}", findings.unwrap_or_else(|error| json!({ "error": error.to_string() })));
    }
    Ok(())
}
