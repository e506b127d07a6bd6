//! Lengths and times of small programs, against values from their geometry. A bar stands for a line end.

use millpool_parts::File;
use millpool_parts::nc::{self, Dialect, Estimate, MachineKind, Tool};
use std::f64::consts::PI;

pub fn run(text: &str) -> Estimate {
    nc::estimate(&File::new("main", text.replace('|', "\n").into()), &[], nc::Reading::default(), &mut |_| {})
        .expect(text)
}

pub fn check(start: &str, figure: fn(&Estimate) -> f64, cases: &[(&str, f64)]) {
    let wrong = cases.iter().filter_map(|(text, expected)| {
        let estimate = run(&format!("{start}|{text}"));
        let is_wrong = estimate.incomplete || (figure(&estimate) - expected).abs() > 0.002;
        is_wrong.then(|| format!("{text}: {}, not {expected}; {:?}", figure(&estimate), estimate.warnings))
    });
    assert_eq!(wrong.collect::<Vec<_>>(), [""; 0]);
}

pub fn lengths(start: &str, cases: &[(&str, f64)]) {
    check(start, |estimate| estimate.feed_length_mm, cases);
}

#[test]
fn lines_and_arcs() {
    lengths(
        "G21 G1 Y0 F100",
        &[
            ("X30 Y40|G91 Z-5|G20 X1.", 80.4),
            ("G2 X10 Y10 R10", 5.0 * PI),
            ("G2 X10 Y10 R-10", 15.0 * PI),
            ("G3 I10 Z-3", (20.0 * PI).hypot(3.0)),
            ("G18 G2 X10 Z10 I10", 15.0 * PI),
            ("G19 G2 Y10 Z10 J10", 5.0 * PI),
            ("X10|G92 X0|X10|G52 X5|X10", 25.0),
            ("G16 X10 Y0|Y60", 20.0),
            ("G13 I5 Z-2", 2.0 + 15.0 * PI),
        ],
    );
}

#[test]
fn drilling_cycles() {
    lengths(
        "G0 Y0 Z10 F100",
        &[
            ("G81 Z-8 R2|X10|X20 Z-3|G80|X30", 25.0),
            ("G83 Z-8 R2 Q4", 10.508),
            ("G73 Z-8 R2 Q5", 10.254),
            ("G83 Z-8 R2 I4 J1 K1", 10.762),
            ("G84 Z-8 R2", 20.0),
            ("G84 Z-8 R2 Q4", 20.0),
            ("G89 Z-8 R2", 28.0),
            ("G91 G99 G81 X5 Z-10 R-8 K3|X5", 40.0),
            ("G81 Z-8 R2 L0|G70 I20 J0 L6", 60.0),
        ],
    );
}

#[test]
fn subprograms_and_macros() {
    lengths(
        "O1|G91 G1 Y0 F100",
        &[
            ("M98 P2 L3|M30|O2|X10|M99", 30.0),
            ("M98 P40002|M30|O0002|X10|M99", 40.0),
            ("M97 P50 L2|M30|N50 X10|M99", 20.0),
            ("#1=7|G65 P2 A3 X4|X#1|M30|O2|IF[#2EQ#0]THEN#2=2|X[#1*#24+#2]|M99", 21.0),
            ("G66 P2 Z1|X10|X10|G67|X10|M30|O2|Z#26|M99", 32.0),
            ("#1=0|WHILE[#1LT1]DO1|#1=#1+0.1|X1|END1", 10.0),
            ("#1=0|N5 X[SQRT[16]*SIN[30]]|#1=#1+1|IF[[#1LTABS[-3]]AND[1EQ1]]GOTO5", 6.0),
            ("#500=#500+1|N5 X10|M99 P5", 10.0),
            ("X10|M99|O2|M98 P1 L2|M30", 20.0),
        ],
    );
    let files = [File::new("a", b"G1 F9\nM98 P12".into()), File::new("O0012.nc", b"X7".into())];
    let estimate = nc::estimate(&files[0], &files, nc::Reading::default(), &mut |_| {}).unwrap();
    assert_eq!((estimate.feed_length_mm, estimate.subprograms), (7.0, vec!["O0012.nc".to_owned()]));
}

#[test]
fn turning_cycles() {
    lengths(
        "T0101 G97 S1000 M3|G0 X40. Z0 F0.2",
        &[
            ("G1 U-20. |W-5.", 15.0),
            ("G90 X36. Z-30.|X32.", 32.0 + 34.0),
            ("G94 X20. Z-2.", 12.0),
            ("G92 X38. Z-20. F1.5|X37.", 40.0),
            ("G92 S2000|G1|G90 X36. Z0", 2.0),
            // Four passes, then the contour for roughing and again for finishing.
            ("G71 U2. R1.|G71 P1 Q2|N1 G0 X20.|G1 Z-30.|N2 X40.|G70 P1 Q2", 4.0 * 30.0 + 2.0 * 40.0),
            ("G71 P1 Q2 D5.|N1 G0 X20.|N2 G1 X40. Z-24.", 12.0 + 26.0),
            ("G72 W2. R1.|G72 P1 Q2|N1 G0 Z-6.|G1 X20.|N2 Z0", 2.0 * 10.0 + 16.0),
            ("G73 U3. R3|G73 P1 Q2|N1 G0 X20.|N2 G1 Z-30.", 90.0),
            ("G74 R1.|G74 Z-10. Q4000", 12.0),
            ("G75 R1.|G75 X30. Z-5. P3000 Q3000", 18.0),
            ("G76 P020060 Q50 R0.1|G76 X30. Z-20. P1100 Q500 F2.", 6.0 * 20.0),
            ("G76 X30. Z-20. K1. D0.5 F2.", 4.0 * 20.0),
        ],
    );
}

#[test]
fn siemens_programs() {
    lengths(
        "G710 G1 F100 S500",
        &[
            ("R1=4 R2=R1*2|X=R2+2 ;(remark|G2 X=IC(10) CR=5", 10.0 + 5.0 * PI),
            ("G3 X0 I=AC(5) TURN=2", 30.0 * PI),
            ("G70 X1|TRANS X1|X1", 50.8),
            ("R1=0|WHILE R1<3|R1=R1+1|IF R1==2|X=IC(10)|ELSE|X=IC(1)|ENDIF|ENDWHILE", 12.0),
            ("R1=0|AGAIN: R1=R1+1|X=R1|IF R1<5 GOTOB AGAIN", 5.0),
            ("MCALL CYCLE81(10,0,2,-8)|G0 X5|X9|MCALL|X20", 20.0),
            ("CYCLE84(10,0,2,,8,0,3,6,,0,300,300)", 20.0),
            ("CYCLE84(10,0,2,,8,0,3,6,,0,300,300,3,0,0,1,4,1)", 22.0),
            ("CYCLE84(10,0,2,,8,0,3,6,,0,300,300,3,0,0,2,4)", 32.0),
            ("SLOT P2|M30|PROC SLOT|X=IC(3)|M17", 6.0),
        ],
    );
}

#[test]
fn feed_modes_and_dwells() {
    check(
        "G21",
        |estimate| estimate.times.feed_s + estimate.times.dwell_s,
        &[
            ("G1 X100 F200|G4 P500|G4 X2.|G4 P1.5", 34.0),
            ("G95 S1000 G1 X100 F0.1", 60.0),
            ("G93 G1 Y100 A90 F4", 15.0),
            ("S60 G84 Y0 Z-8 R2 Q4 F60", 2.0 * (4.0 + 8.0 + 10.0)),
            ("G1 A90 F180", 30.0),
            ("M3 S1000|G1 Z-100 F0.2", 30.0),
            ("T0101 S1000|G1 Z-100 F200", 30.0),
            ("G96 S100|G0 X100.|G1 Z-100. F0.1", 60.0 * PI),
            // Facing sweeps the ring's area at feed times surface speed.
            ("G96 S100|G0 X100.|G1 X20. F0.1", 60.0 * PI * (2500.0 - 100.0) / 10_000.0),
            ("G50 S200|G96 S100|G0 X100.|G1 X0 F0.1", 150.0),
        ],
    );
}

#[test]
fn corners_cost_time() {
    let [straight, zigzag] =
        ["|X5|X5", "|X5|Y5"].map(|moves| run(&format!("G91 G1 F3000{}", moves.repeat(50))));
    assert_eq!((straight.times.feed_s, zigzag.times.feed_s), (10.0, 10.0));
    assert!(straight.cycle_s < 10.5 && zigzag.cycle_s > 20.0);
}

#[test]
fn whole_programs_give_requirements_and_a_range() {
    let [mill, lathe, siemens] = [
        include_str!("../data/mill.nc"),
        include_str!("../data/lathe.nc"),
        include_str!("../data/siemens.mpf"),
    ]
    .map(run);
    assert_eq!((mill.axes, mill.travel_mm, mill.feed_length_mm), (3, [100.0, 40.0, 15.0], 824.512));
    assert_eq!(
        (lathe.machine, lathe.axes, &lathe.tools[..]),
        (MachineKind::Lathe, 2, &[1, 2, 3].map(Tool::Number)[..])
    );
    assert_eq!((siemens.dialect, &siemens.tools[0]), (Dialect::Siemens, &Tool::Name("DRILL_6".into())));
    for mut estimate in [mill, lathe, siemens] {
        let Estimate { cycle_low_s: low, cycle_s, cycle_high_s: high, .. } = estimate;
        assert!(
            [estimate.times.feed_s, low, cycle_s, high, 1.5 * low].is_sorted()
                && estimate.warnings.is_empty(),
            "{estimate:?}"
        );
        estimate.calibrate(nc::calibration([(10.0, 20.0), (10.0, 19.0), (10.0, 500.0)]).unwrap());
        assert_eq!(estimate.cycle_s, 2.0 * cycle_s);
    }
    assert_eq!(
        ["G0 A0 B0", "G0 A90", "G0 B9 C9", "G96 S9|G1 X9 C1.", "G96 S9|G0 C90."].map(|text| run(text).axes),
        [3, 4, 5, 2, 3]
    );
}
