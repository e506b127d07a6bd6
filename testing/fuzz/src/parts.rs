//! NC programs and STEP files.

use flate2::{Compression, read::GzEncoder};
use millpool_parts::{File, nc, step};
use std::io::Read as _;

/// Any estimate is finite, has an ordered range, and says why if it is incomplete.
pub(crate) fn program(bytes: &[u8]) {
    let Ok(estimate) = nc::estimate(&File::new("O1", bytes.into()), &[], Default::default(), &mut |_| {})
    else {
        return;
    };
    assert!(
        [0.0, estimate.cycle_low_s, estimate.cycle_s, estimate.cycle_high_s, f64::MAX].is_sorted(),
        "{estimate:?}"
    );
    assert!(estimate.feed_length_mm.is_finite() && estimate.travel_mm.iter().all(|edge| edge.is_finite()));
    assert!((usize::from(estimate.incomplete)..60).contains(&estimate.warnings.len()));
}

pub(crate) fn programs() -> Vec<Vec<u8>> {
    vec![
        include_bytes!("../../../support/parts/tests/data/mill.nc").into(),
        include_bytes!("../../../support/parts/tests/data/lathe.nc").into(),
        include_bytes!("../../../support/parts/tests/data/siemens.mpf").into(),
        include_bytes!("../../../support/parts/tests/data/huazhong.nc").into(),
        b"T0101\nG50 X20 Z0 M3 S400\nG92 X19 Z-9 I20 L2\nG33 Z-9 F1\nG1 A180 F90\nX#5001 Z-30 A135".into(),
        b"G68.2 P1 I45.\nG43.5\nG1 X1. Y1. I1. K1. F900\nG91 A300.".into(),
    ]
}

pub(crate) fn conversational() -> Vec<Vec<u8>> {
    vec![
        include_bytes!("../../../support/parts/tests/data/heidenhain.h").into(),
        include_bytes!("../../../support/parts/tests/data/five-axis.h").into(),
    ]
}

/// Any measurement is finite, and says why if it is incomplete.
pub(crate) fn model(bytes: &[u8]) {
    let Ok(model) = step::measure(&File::new("a", bytes.into()), &mut |_| {}) else { return };
    assert!(model.volume_mm3.is_finite() && model.box_mm.iter().all(|edge| edge.is_finite()));
    assert!(!model.incomplete || !model.warnings.is_empty());
}

pub(crate) fn models() -> Vec<Vec<u8>> {
    let tube = include_str!("../../../support/parts/tests/data/tube.step");
    let shell = tube.replace("MANIFOLD_SOLID_BREP('tube',#100)", r"SBSM('D:\X2\a',(#100))");
    let mut packed = Vec::new();
    GzEncoder::new(tube.as_bytes(), Compression::fast()).read_to_end(&mut packed).expect("reads from memory");
    vec![tube.into(), shell.replace("CLOSED_SHELL", "OPNSHL").into(), packed]
}
