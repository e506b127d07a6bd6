//! Codes whose meaning depends on the control, tilted tools, and the user's choices. A bar stands for a line end.

use crate::nc::{check, lengths, run};
use millpool_parts::nc::{self, Dialect, Estimate, Reading, Tool};
use millpool_parts::{File, worker};
use std::f64::consts::{PI, SQRT_2};

pub const HEIDENHAIN: &str = "0 BEGIN PGM A MM|1 TOOL CALL 1 Z S500|2 L X+0 F600 M3";

pub fn seconds(start: &str, cases: &[(&str, f64)]) {
    check(start, |estimate| estimate.times.feed_s + estimate.times.dwell_s, cases);
}

pub fn run_as(text: &str, control: &str, unit: &str) -> Estimate {
    let file = File::new("main", text.replace('|', "\n").into());
    nc::estimate(&file, &[], Reading::parse(control, "", unit).unwrap(), &mut |_| {}).unwrap()
}

pub fn ids(estimate: &Estimate) -> Vec<&str> {
    estimate.warnings.iter().map(|warning| warning.message.id()).collect()
}

#[test]
fn a_compensated_arc_gets_one_warning() {
    for (text, expected) in [
        ("G1 G41 X5. Y0 F600|G3 I-5.|G3 I-5.", 1),
        ("G1 G41 X5. Y0 F600|G40 X6.|G3 I-5.", 0),
        (&format!("{HEIDENHAIN}|3 L X+5 Y+0 RL|4 CC X+0 Y+0|5 C X+5 Y+0 DR+"), 1),
    ] {
        let estimate = run_as(text, "", "");
        let warnings = ids(&estimate).into_iter().filter(|id| *id == "nc-compensated-arc");
        assert_eq!(warnings.count(), expected, "{text}");
    }
}

#[test]
fn gsk_threads_and_taps() {
    seconds(
        "T0101 G98|G50 X20 Z0 M3 S400",
        &[
            ("G32 Z-20 F1.5", 2.0),
            ("G84 Z-20 F1.5", 4.0),
            ("G84 Z-20 F600", 4.0),
            ("G88 X0 F1.5", 2.0),
            ("G33 Z-20 F1.5", 4.0),
            ("G33 Z-20 P1.5", 2.0),
            ("G32 Z-25.4 I20", 3.0),
            ("G92 X19 Z-25.4 I20|X18", 6.0),
            ("G92 X19 Z-20 F3 L2|X18", 4.0),
            ("G1 F60|G92 X19 Z-20 F1.5|G1 Z-10", 12.0),
        ],
    );
}

#[test]
fn huazhong_cycles() {
    lengths(
        "%1|M3 S600|G0 X40 Z0 F100",
        &[
            ("G80 X36 Z-30|X32", 66.0),
            ("G91 G80 X-4 Z-4 I-3", 7.0),
            ("G81 X20 Z-2", 12.0),
            ("G82 X38 Z-20 R-2 E1 C2 P180 F3", 40.0),
            ("G71 U2 R1 P1 Q2 X0 Z0|N1 G0 X20|G1 Z-30|N2 X40", 200.0),
            ("G73 U3 W0 R3 P1 Q2 X0 Z0|N1 G0 X20|N2 G1 Z-30", 120.0),
            ("G76 C2 R-3 E1 A60 X30 Z-20 K1.1 U0.1 V0.05 Q0.5 F2", 120.0),
            ("G37 G1 X10", 10.0),
            ("G92 X60 Z0|G1 X40", 10.0),
            // Fanuc's cycle outweighs the header.
            ("G90 X36 Z-30", 32.0),
        ],
    );
    assert_eq!(run("T0101 S500|G0 X0 Z5.|G81 X0 Z-9. R1. F0.1").dialect, Dialect::Iso);
    assert_eq!(run("T0101 S500|G83 Z-9. F0.1|G80 X90. Z90.").dialect, Dialect::Iso);
    // Without a header or a turret's tool number, the cycle itself shows the lathe.
    lengths("T1|G0 X40 Z0", &[("G81 X0 Z-2 F100", 22.0), ("G90 X36 Z-30 F100", 32.0)]);
}

#[test]
fn lines_by_angle() {
    lengths(
        "T0101 S900|G0 X20. Z0|G1 F0.2",
        &[
            ("X40. A135.", 10.0 * SQRT_2),
            ("W-10. ,A120.", 20.0),
            (",A180.|X40. Z-30. ,A135.", 20.0 + 10.0 * SQRT_2),
            ("DIAMON|X40 ANG=150", 20.0),
        ],
    );
}

#[test]
fn every_tilt_counts_towards_the_axes() {
    let axes = |estimate: &Estimate| f64::from(estimate.axes);
    check(
        "G1 Y9 F500",
        axes,
        &[
            ("G68.2 I45. J0 K0", 3.0),
            ("G68.2 P1 I0 J0 K45.", 3.0),
            ("G68.2 P1 I45. J0 K0|G53.1", 5.0),
            ("G68.2 P3 Q2 I0 J1. K1.", 5.0),
            ("G68 X0 Y0 R30.", 3.0),
            ("G68 I1. J0 K0 R30.", 5.0),
            ("G268 J30.|G253", 5.0),
            ("G43.5 H1|X5. I0 J0 K1.", 3.0),
            ("G43.5 H1|I0.5 J0 K0.866", 5.0),
            ("G43.4 H1|X5. I0.5 J0 K0.866", 5.0),
            ("G41.6 X5. I0.5 J0 K0.866", 5.0),
            ("G0 G53 B30. C10.", 5.0),
            ("G710|AROT Z30", 3.0),
            ("G710|AROT Y30", 5.0),
            ("TRAORI|X5 A3=1 B3=0 C3=1", 5.0),
        ],
    );
    check(
        &format!("{HEIDENHAIN}|L Y+9"),
        axes,
        &[
            ("M128 F900|L X+30 B+30|L C+90", 5.0),
            ("PLANE SPATIAL SPA+0 SPB+0 SPC+90 STAY", 3.0),
            ("PLANE VECTOR BX1 BY0 BZ0 NX0 NY1 NZ1 TURN MB MAX FMAX", 5.0),
            ("CYCL DEF 19.0 WORKING PLANE|CYCL DEF 19.1 A+20|L A+Q120 C+Q122 FMAX", 5.0),
            ("LN X+1 NX0.5 NY0 NZ0.866", 3.0),
            ("M128|LN X+1 NX0.5 NY0 NZ0.866", 5.0),
            ("LN X+1 NX0 NY0 NZ1 TX+0.5 TY+0 TZ+0.866", 5.0),
        ],
    );
    assert_eq!(run("GOTO/1,2,3").axes, 0);
}

#[test]
fn rotary_axes_take_their_time() {
    seconds(
        "G17 G1 F6000",
        &[
            ("G43.4|X0.5 C90.", 0.75),
            ("G93 X1. A120. F9999", 1.0),
            ("G43.5|X0.5 I1. K1.|X1. I-1. K1.", 1.125),
            ("G43.4|X0.5 I1. K1.|X1. I-1. K1.", 1.125),
            ("G2 X2. I1. A90. F60", PI.hypot(90.0)),
            ("G43.4|G2 X2. I1. A90. F60", PI),
            ("G43.4|G2 X2. I1. A90.", 0.75),
            ("G91 A300. F300", 60.0),
            ("A300. F300", 60.0),
            ("A360. F360|G92 A0|A360.", 120.0),
            ("A360. F360|G91 G28 A0|G90 A360.", 120.0),
            ("G0 A359.|G1 A1. F60", 2.0),
            ("G710 A=ACP(300) F300", 60.0),
            ("G710 A=DC(200) F160", 60.0),
        ],
    );
}

#[test]
fn heidenhain_programs() {
    lengths(
        HEIDENHAIN,
        &[
            ("L X+1,5|L IX+2 F MAX|L IY-3", 4.5),
            ("CR X+10 Y+10 R-10 DR-", 15.0 * PI),
            ("L X+5|CT X+15 Y-10", 5.0 + 5.0 * PI),
            ("CC X+5 Y+0|CP IPA+720 IZ-3 DR+", (20.0 * PI).hypot(3.0)),
            ("CC|LP PR+10 PA+0|LP IPA+60", 20.0),
            ("CALL LBL \"A\"|CALL LBL \"A\"|M30|LBL \"A\"|L IX+4|LBL 0", 8.0),
            ("FN 0: Q1=+8|LBL 1|L IX+Q1|FN 4: Q1=+Q1 DIV +2|FN 11: IF +Q1 GT +1 GOTO LBL 1", 14.0),
            ("CYCL DEF 7.0 DATUM|CYCL DEF 7.1 X+7|L X+0", 7.0),
        ],
    );
    seconds(
        HEIDENHAIN,
        &[("CYCL DEF 207 TAP Q200=2 Q201=-8 Q239=1 Q203=0|CYCL CALL|CYCL DEF 9.1 DWELL 3", 5.4)],
    );
    seconds("BEGIN PGM A INCH", &[("L X+1 F100", 6.0)]);
    lengths("", &[(include_str!("../data/heidenhain.h"), 3.0 * (202.0 + 20.0 * PI) + 12.0)]);
    for skipped in ["CYCL DEF 251 POCKET", "FL AN+30", "L X+Q9", "CALL PGM B", "CYCL CALL PAT"] {
        assert!(run(&format!("{HEIDENHAIN}|L X+9|{skipped}")).incomplete, "{skipped}");
    }
}

#[test]
fn heidenhain_cycles_count_retractions_and_dwells() {
    seconds(
        &format!("{HEIDENHAIN}|Q200=2 Q201=-18 Q202=18 Q203=0 Q206=60"),
        &[
            ("CYCL DEF 200 Q202=9 Q210=3|CYCL CALL", 23.254),
            ("CYCL DEF 202 Q208=0|CYCL CALL", 40.0),
            ("CYCL DEF 203 Q208=120|CYCL CALL", 30.0),
            ("CYCL DEF 203 Q208=MAX|CYCL CALL", 20.0),
            ("CYCL DEF 205 Q379=10|CYCL CALL|CYCL DEF 200|CYCL CALL", 30.0),
            // In and out over 8, 14 and 20 mm at 500 mm/min.
            ("CYCL DEF 209 Q239=1 Q257=6 Q256=0|CYCL CALL", 10.08),
            ("CYCL DEF 209 Q239=1 Q257=6 Q256=2|CYCL CALL", 5.76),
            ("CYCL DEF 205 Q379=10 Q253=300|CYCL CALL", 12.0),
        ],
    );
}

#[test]
fn a_program_in_x_and_z_is_never_silently_milled() {
    for (start, axes, warnings) in [
        ("T11", 2, vec!["nc-machine-assumed"]),
        ("G90", 3, vec!["nc-machine-assumed"]),
        ("M6 T0101", 2, vec![]),
        ("%1|G95", 2, vec!["nc-control-assumed"]),
        ("G90 G95|T1 D1 M6", 2, vec!["nc-machine-assumed"]),
        ("G17", 3, vec![]),
    ] {
        let estimate = run(&format!("{start}|G21 M3 S100|G0 X40 Z0|G1 X0 F100"));
        assert_eq!((estimate.axes, ids(&estimate)), (axes, warnings), "{start}");
    }
}

#[test]
fn moves_with_an_uncertain_time_are_named() {
    for (text, id, incomplete) in [
        ("G1 Y50 F100|W-90", "nc-unknown", true),
        ("T0101|G1 X40 F100|G5 X50 Z-20 I48 K-14", "nc-unknown", true),
        ("G21 G1 Y50 A270 F100", "nc-long-turn", false),
    ] {
        let estimate = run(text);
        assert_eq!((ids(&estimate), estimate.incomplete), (vec![id], incomplete), "{text}");
    }
}

#[test]
fn the_program_knows_its_own_state() {
    lengths("T7 M6|G1 Y0 F500", &[("G10 L11 P#4120 R#510|G43 H#511 X#4120|X[#5001+3]", 10.0)]);
    assert_eq!(run("T1 T2 M6|G1 Y9 F500|M6|T3 T0 M6").tools, [1, 2, 3].map(Tool::Number));
}

#[test]
fn a_doubt_is_stated_until_the_user_chooses() {
    for (text, id, control, unit, expected) in [
        ("G21 G1 Y10 F600|G4 P5", "nc-dwell-seconds", "fanuc", "", [10.0, 1.005]),
        ("G21 G1 Y10 F600|G4 P5", "nc-dwell-seconds", "linuxcnc", "", [10.0, 6.0]),
        ("T0101 G98 S400|G84 Z-20 F1.5", "nc-tap-lead", "gsk", "", [40.0, 4.0]),
        ("T0101|G0 X40|G80 X36 Z-8 F100", "nc-control-assumed", "huazhong", "", [10.0, 6.0]),
        ("T0101 S600|G0 X40|G1 X0 F8", "nc-feed-per-minute", "gsk", "", [20.0, 150.0]),
        ("T0101 S600|G0 X40|G82 X38 Z-20 R-2 F2", "nc-control-assumed", "huazhong", "", [20.0, 1.0]),
        ("T0101 S4000|G0 X24.|G1 Z-8. F.012", "nc-units", "", "inch", [203.2, 10.0]),
        ("G1 Z-4. F100.|Y6.", "nc-units", "", "inch", [254.0, 6.0]),
        ("G1 Y45. F20.", "nc-units", "", "inch", [1143.0, 135.0]),
        ("T0101 S1000|G0 X2.|G1 Z-1. F0.01", "nc-units", "", "inch", [25.4, 6.0]),
        ("T0101 S1000|G0 X3000|G1 Z-2000 F0.1", "nc-long-travel", "", "um", [2.0, 1.2]),
        ("G1 Y4000 F6000", "nc-long-travel", "", "mm", [4000.0, 40.0]),
    ] {
        assert_eq!(ids(&run(text)), [id], "{text}");
        assert_eq!(run(text).travel_implausible, id == "nc-long-travel", "{text}");
        let chosen = run_as(text, control, unit);
        let figures = [chosen.feed_length_mm, chosen.times.feed_s + chosen.times.dwell_s];
        assert_eq!((figures, ids(&chosen)), (expected, vec![]), "{text}");
    }
    assert_eq!(
        Reading::parse("", "", "feet").unwrap_err().to_string(),
        "unit is 'feet'; accepted: mm, inch, um"
    );
}

#[test]
fn implausible_times_are_incomplete() {
    for (text, id) in [
        ("T0101 G98 S400|G84 Z-20 F1.5", "nc-feed-implausible"),
        ("T0101 G99 S600|G1 Z-20 F100", "nc-feed-implausible"),
        ("T0101 M3 S2|G32 Z-20 F2", "nc-gear"),
        ("G1 Y900 F5", "nc-long-move"),
        ("G4 X2000.", "nc-long-move"),
        ("M97 P1 L9999|M30|N1 G1 Y100 F100|Y0|M99", "nc-long-time"),
    ] {
        let estimate = run_as(text, "fanuc", "");
        assert_eq!((ids(&estimate), estimate.incomplete), (vec![id], true), "{text}");
    }
}

#[test]
fn a_worker_follows_the_choices() {
    let input = worker::header("a", 9, Reading::parse("", "", "inch").unwrap()) + "G1 Y1 F20";
    let mut output = Vec::new();
    worker::serve(input.as_bytes(), &mut output).unwrap();
    let result: serde_json::Value = serde_json::from_slice(&output).unwrap();
    assert_eq!(result["findings"][0]["program"]["feed_length_mm"], 25.4);
}
