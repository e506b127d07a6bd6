//! Comparisons with public files, shared by the conformance tests and the benchmark.

use millpool_parts::{File, nc, step};
use serde_json::Value;
use std::io::Read as _;
use std::path::Path;
use std::time::Instant;

/// One measured figure, whose magnitude must not exceed `target`.
#[derive(Debug)]
pub struct Figure {
    pub what: &'static str,
    pub file: String,
    pub value: f64,
    pub target: f64,
}

impl Figure {
    pub fn is_met(&self) -> bool {
        self.value.abs() <= self.target
    }
}

fn cases(data: &Path, kind: &str) -> Vec<(String, Vec<u8>, Value)> {
    let read = |name: &str| std::fs::read(data.join("parts").join(name)).expect(name);
    let expected: Value = serde_json::from_slice(&read("expected.json")).unwrap();
    let case = |expected: &Value| {
        let (path, mut bytes) = (expected["file"].as_str().unwrap(), Vec::new());
        flate2::read::GzDecoder::new(&read(path)[..]).read_to_end(&mut bytes).unwrap();
        (path.to_owned(), bytes, expected.clone())
    };
    expected[kind].as_array().unwrap().iter().map(case).collect()
}

fn percent(value: f64, expected: f64) -> f64 {
    100.0 * (value / expected - 1.0)
}

pub fn programs(data: &Path) -> Vec<Figure> {
    let (mut figures, mut timed) = (Vec::new(), Vec::new());
    let mut add =
        |what, file: &str, value, target| figures.push(Figure { what, file: file.into(), value, target });
    for (name, bytes, expected) in cases(data, "nc") {
        let estimate =
            nc::estimate(&File::new("program", bytes), &[], nc::Reading::default(), &mut |_| {}).unwrap();
        assert!(!estimate.incomplete, "{name}: {:?}", estimate.warnings);
        let json = serde_json::json!(estimate);
        for (field, label) in expected["model_labelled"].as_object().unwrap() {
            assert_eq!(json[field], *label, "{name}: {field}");
        }
        if let Some(length) = expected["rs274"]["feed_length_mm"].as_f64() {
            add("Feed length error, %", &name, percent(estimate.feed_length_mm, length), 0.1);
            let errors = (0..3).map(|k| {
                estimate.travel_mm[k] - expected["rs274"]["feed_extent_xyz_mm"][k].as_f64().unwrap()
            });
            add("Travel error, mm", &name, errors.map(f64::abs).fold(0.0, f64::max), 0.1);
        }
        if let Some(measured) = expected["measured_cycle_seconds"].as_f64() {
            let (low, high) = (estimate.cycle_low_s, estimate.cycle_high_s);
            add("Uncalibrated cycle error, %", &name, percent(estimate.cycle_s, measured), f64::INFINITY);
            add("Measurement outside the range, s", &name, measured - measured.clamp(low, high), 0.0);
            add("Top over bottom of the range", &name, high / low, 1.5);
            timed.push((name, expected["measured_on"].clone(), estimate.cycle_s, measured));
        }
    }
    for (name, machine, estimated, measured) in &timed {
        // The plate programs share one tool path, so none calibrates another.
        let is_other = |other: &str| other != name && !(other.contains("plate") && name.contains("plate"));
        let others = timed.iter().filter(|run| run.1 == *machine && is_other(&run.0));
        let factor = nc::calibration(others.map(|run| (run.2, run.3))).unwrap();
        add("Calibrated cycle error, %", name, percent(estimated * factor, *measured), 10.0);
    }
    figures
}

/// Also reports the seconds that each file takes.
pub fn models(data: &Path, mut on_time: impl FnMut(&str, f64)) -> Vec<Figure> {
    let mut figures = Vec::new();
    for (name, bytes, expected) in cases(data, "step") {
        let turned = rotated(&String::from_utf8_lossy(&bytes), 1.0).into_bytes();
        for (bytes, [volume, block]) in [
            (bytes, ["Volume error, %", "Box volume error, %"]),
            (turned, ["Volume error when rotated, %", "Box volume error when rotated, %"]),
        ] {
            let began = Instant::now();
            let model = step::measure(&File::new("model", bytes), &mut |_| {});
            on_time(&name, began.elapsed().as_secs_f64());
            assert_eq!(model.as_ref().map_or(0, |model| model.solids), expected["solids"], "{name}");
            let Ok(model) = model else { continue };
            let shape = expected["model_labelled"]["shape"].as_str().unwrap();
            assert_eq!(
                (model.incomplete, model.assembly, model.round),
                (false, shape == "assembly", matches!(shape, "round" | "hexagon bar")),
                "{name}"
            );
            let edges = (0..3).map(|k| expected["box_sorted_mm"][k].as_f64().unwrap());
            let mut add =
                |what, value, target| figures.push(Figure { what, file: name.clone(), value, target });
            add(volume, percent(model.volume_mm3, expected["volume_mm3"].as_f64().unwrap()), 0.5);
            add(block, percent(model.box_mm.iter().product(), edges.product()), 3.0);
        }
    }
    figures
}

/// A STEP file with every point and direction turned about all three axes.
pub fn rotated(text: &str, radians: f64) -> String {
    let turn = |entity: &str| {
        let kind = entity.split_once('=')?.1.split_once('(')?.0.trim();
        let (head, tail) =
            entity.rsplit_once('(').filter(|_| matches!(kind, "CARTESIAN_POINT" | "DIRECTION"))?;
        let numbers: Vec<f64> =
            tail.split_once(')')?.0.split(',').flat_map(|number| number.trim().parse()).collect();
        let [mut x, mut y, mut z] = numbers.try_into().ok()?;
        for share in [0.4, 0.7, 1.1] {
            let (sin, cos) = (share * radians).sin_cos();
            (z, x, y) = (x * cos - y * sin, x * sin + y * cos, z);
        }
        Some(format!("{head}({x:.15},{y:.15},{z:.15}))"))
    };
    let text = text.replace(['\r', '\n'], "");
    text.split(';')
        .map(|entity| turn(entity).unwrap_or_else(|| entity.to_owned()))
        .collect::<Vec<_>>()
        .join(";")
}
