//! What a program leaves open: the kind of machine and the unit. A bar stands for a line end.

use crate::nc::run;
use crate::nc_controls::{ids, run_as};
use millpool_parts::File;
use millpool_parts::nc::{self, MachineKind};

#[test]
fn acceleration_suits_the_machine() {
    // 100 strokes of 40 mm at 100 mm/s, from rest to rest. Each loses its speed over the acceleration.
    let strokes = format!("G21 G61 G1 F6000{}", "|Y40|Y0".repeat(50));
    let mut standard = run(&strokes);
    standard.calibrate(1.0);
    assert_eq!([standard.cycle_low_s, standard.cycle_s, standard.cycle_high_s], [44.0, 80.0, 97.6]);
    assert_eq!((ids(&standard), standard.incomplete), (vec!["nc-acceleration"], false));

    for sign in ["G5.1 Q1", "G5 P10000", "G43.4", "G0 B1 C1"] {
        let fast = run(&format!("{strokes}|{sign}"));
        assert_eq!((fast.times.acceleration_s, ids(&fast)), (4.0, vec!["nc-acceleration"]), "{sign}");
    }
    for text in ["BEGIN PGM A MM|CYCL DEF 32.1 T0.02|L Y40 F6000", "CYCLE832(0.02)|G1 Y40 F6000"] {
        assert_eq!(run(text).times.acceleration_s, 0.04, "{text}");
    }
    assert_eq!(run("G5.1 Q0|G1 Y40 F6000").times.acceleration_s, 0.4);
}

#[test]
fn only_a_called_subprogram_shows_the_machine() {
    let library = [File::new("L20.spf", "DIAMON G96 S120 M3\nG0 X400\nG1 X120 F0.6\nM17".into())];
    for (main, machine, length) in
        [("G90\nL20", MachineKind::Lathe, 140.0), ("G1 X50 F900", MachineKind::Mill, 50.0)]
    {
        let estimate =
            nc::estimate(&File::new("a.mpf", main.into()), &library, nc::Reading::default(), &mut |_| {})
                .unwrap();
        assert_eq!((estimate.machine, estimate.feed_length_mm), (machine, length));
    }
}

#[test]
fn a_c_axis_is_a_lathes_or_the_guess_is_doubted() {
    use MachineKind::{Lathe, Mill};
    let holes = "G0 X40. Z2. C0|G1 Z-5. F100|G0 Z2.|C90.|G1 Z-5.|G0 Z2.";
    let flat = "G0 X40. Y-9. Z2. C90.|G1 Z-5. F100|Y9.";

    for (start, moves, machine, axes, is_doubted) in [
        ("T0101 G97 S900 M3", holes, Lathe, 3, false),
        ("G28 H0|G17 G98", flat, Lathe, 4, false),
        ("T5 G17 S900 M3", holes, Lathe, 3, true),
        ("T=\"DRILL\" M6|G17 G94 SETMS(2) S900 M3", holes, Lathe, 3, true),
        ("T0505 G17 G98 S900 M3", flat, Lathe, 4, true),
        ("T5 M6|G17 G90 G43 H5 S900 M3", flat, Mill, 4, true),
        ("T5 M6|G17 G90 G43 H5 S900 M3|G0 A30.", flat, Mill, 5, false),
        ("T5 M6|G17 G90 G43 H5 S900 M3", "G0 A90. C0|G1 Y50. F100", Mill, 4, false),
    ] {
        let estimate = run(&format!("G21|{start}|{moves}"));
        let found = (estimate.machine, estimate.axes, ids(&estimate).contains(&"nc-c-axis"));
        assert_eq!(found, (machine, axes, is_doubted), "{start}");
    }

    for face in
        ["T1 D1|TRANSMIT|G17 G1 X20 Y5 F100", "G17 G112|G1 X20. Y5. F100", "G17 G12.1|G1 X20. C5. F100"]
    {
        assert_eq!(run(face).machine, Lathe, "{face}");
    }

    let file = File::new("main", flat.replace('|', "\n").into());
    let chosen =
        nc::estimate(&file, &[], nc::Reading { machine: Some(Mill), ..Default::default() }, &mut |_| {})
            .unwrap();
    assert!(!ids(&chosen).contains(&"nc-c-axis"));
}

#[test]
fn a_lathe_cycle_shows_its_least_increment() {
    for (cycle, length, warnings) in [
        ("G75 X42 Z-30 P2000 Q3000", 132.0, vec![]),
        ("G75 X42 Z-30 P20000 Q30000", 132.0, vec!["nc-fine-increments"]),
        ("G74 Z-6 Q5000|G75 X42 P20000", 11.5 + 12.0, vec!["nc-fine-increments"]),
        ("G75 X42 Z-30 P5000 Q30000", 21.0, vec!["nc-coarse-increments"]),
        ("G76 P010060 R0.1|G76 X58 Z-20 P11000 Q5000 F2", 100.0, vec!["nc-fine-increments"]),
    ] {
        let estimate = run_as(&format!("T0101 G21 G98 M3 S500|G0 X62 Z0 F40|{cycle}"), "gsk", "");
        assert_eq!((estimate.feed_length_mm, ids(&estimate)), (length, warnings), "{cycle}");
    }
}

#[test]
fn possible_micrometres_are_incomplete_until_the_unit_is_chosen() {
    for text in
        ["G1 X2500 Y1500 F900", "G0 Z500|G1 Z-200 F900|X800 Y600", "T0101 S900|G0 X800|G1 Z-2000 F0.1"]
    {
        let estimate = run(text);
        assert_eq!((ids(&estimate), estimate.incomplete), (vec!["nc-micrometres"], true), "{text}");
        assert!(!run_as(text, "", "um").incomplete && !run_as(text, "", "mm").incomplete);
    }
    for text in ["G0 Z5|G1 Z-2 F900|X1200 Y400", "G1 Y2500. F900|G4 X1000"] {
        assert_eq!(run(text).warnings, [], "{text}");
    }
}

#[test]
fn peck_tapping_states_its_retraction() {
    assert_eq!(ids(&run("G21 S500|G84 Y0 Z-8 R2 Q4 F500")), ["nc-tap-pecks"]);
}
