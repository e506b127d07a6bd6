//! Programs that cannot be followed, and ordinary ones in other spellings.

use crate::nc::run;
use millpool_parts::{File, nc};

#[test]
fn what_is_skipped_is_named_with_its_line() {
    for (text, id, named) in [
        ("G150 P9 Z-5", "nc-unknown", "G150"),
        ("M250", "nc-unknown", "M250"),
        ("CYCLE95(\"A\",2)", "nc-unknown", "CYCLE95"),
        ("M98 P77", "nc-subprogram", "O0077"),
        ("G65 P9810 Z5.", "nc-subprogram", "O9810"),
        ("X#510", "nc-variable", "#510"),
        ("GOTO 9", "nc-label", "N9"),
        ("X1,5", "nc-syntax", "X1,5"),
        ("X[1/0]", "nc-syntax", "1/0"),
        ("G2 X50 R1", "nc-arc", "R1"),
        ("G81 X5", "nc-parameters", "G81"),
        ("X5 F0", "nc-no-feed", "F"),
        ("G95 X5", "nc-no-speed", "S"),
        ("G15 H1", "nc-dialect", "Okuma"),
        ("N1 GOTO 1", "nc-jumps", "500000"),
        ("N1;N2;N3;N4;N5;N6;N7;N8 GOTO 1;", "nc-steps", "2000000"),
        ("N1 M97 P1", "nc-depth", "16"),
        ("G83 Z-999 R0 Q0.00001", "nc-steps", "10000000"),
        (&format!("X{}1", "[".repeat(500)), "nc-depth", "16"),
        (&"X1".repeat(600), "nc-long-block", "1024"),
    ] {
        let estimate = run(&format!("G1 Y10 F100||{text}"));
        let [warning] = &estimate.warnings[..] else { panic!("{text}: {:?}", estimate.warnings) };
        assert_eq!((warning.message.id(), warning.line, estimate.incomplete), (id, Some(3), true), "{text}");
        assert!(warning.text.contains(named), "{}", warning.text);
    }
}

#[test]
fn doubtful_programs_are_incomplete() {
    for (text, id) in [
        ("O1|G1 X9 F99|M30|O2|X0|M30", "nc-other-program"),
        ("G1 X25000 F99", "nc-long-travel"),
        ("G0 X1", "nc-no-cut"),
    ] {
        let estimate = run(text);
        assert_eq!((estimate.warnings[0].message.id(), estimate.incomplete), (id, true));
    }
    assert_eq!(run(&"G1 X?|".repeat(999)).warnings.len(), 51);
}

#[test]
fn spelling_does_not_matter() {
    let plain = include_str!("../data/mill.nc").replace("BRACKET", "支架 誠 X99");
    let gb18030 = |text: &str| encoding_rs::GB18030.encode(text).0.into_owned();
    for bytes in [
        gb18030(&plain),
        gb18030(&plain.replace('(', "（").replace(')', "）").replace('X', "Ｘ")),
        encoding_rs::BIG5.encode(&plain).0.into_owned(),
        encoding_rs::WINDOWS_1252.encode(&plain.replace("支架 誠", "45° Ø.128")).0.into_owned(),
        format!("{0}{plain}{0}", "\0".repeat(100)).into(),
        plain.replace("支架 誠", "BRACKET").encode_utf16().flat_map(u16::to_le_bytes).collect(),
        format!("\u{feff}{plain}").into(),
        format!("\u{feff}{plain}").encode_utf16().flat_map(u16::to_le_bytes).collect(),
        plain.to_lowercase().replace(' ', "").into(),
        plain.replace('\n', "\r").into(),
        plain.replace('\n', " ; 备注 Z9\r\n").into(),
        plain.replace("\nG", ";G").replace('\n', ";\n").into(),
    ] {
        assert_eq!(
            nc::estimate(&File::new("O1001", bytes), &[], nc::Reading::default(), &mut |_| {}),
            Ok(run(&plain))
        );
    }
}

#[test]
fn other_files_are_refused() {
    for (bytes, id) in [
        (&b" \n"[..], "inspect-empty"),
        (b"Dear plant,", "nc-no-program"),
        (b"%PDF-1.7\nG1", "nc-no-program"),
    ] {
        assert_eq!(
            nc::estimate(&File::new("a.nc", bytes.into()), &[], nc::Reading::default(), &mut |_| {})
                .unwrap_err()
                .id(),
            id
        );
    }
    assert!(
        millpool_parts::check_length(100 << 20).is_ok()
            && millpool_parts::check_length((100 << 20) + 1).is_err()
    );
}
