//! A thin tube and variations of it, against exact values.

use crate::public::rotated;
use millpool_messages::Message;
use millpool_parts::step::{self, Model};
use millpool_parts::{File, worker};
use serde_json::Value;
use std::f64::consts::PI;
use std::io::{Cursor, Write as _};

const TUBE: &str = include_str!("../data/tube.step");
const VOLUME: f64 = PI * (400.0 - 361.0) * 60.0;

fn measure(text: impl Into<Vec<u8>>) -> Result<Model, Message> {
    step::measure(&File::new("a", text.into()), &mut |_| {})
}

/// The tube's file with other items and more entities.
fn with(items: &str, entities: &str) -> String {
    TUBE.replace("(#101),#103);", &format!("({items}),#103);{entities}"))
}

#[track_caller]
fn assert_near<const N: usize>(values: [f64; N], expected: [f64; N]) {
    assert!(
        values.iter().zip(expected).all(|(value, expected)| (value / expected - 1.0).abs() < 0.003),
        "{values:?}, not {expected:?}"
    );
}

#[test]
fn orientation_does_not_matter() {
    for radians in 0..8 {
        let model = measure(rotated(TUBE, radians.into())).unwrap();
        assert_near([model.volume_mm3, model.bar.diameter_mm, model.bar.length_mm], [VOLUME, 40.0, 60.0]);
        assert_near(model.box_mm, [60.0, 40.0, 40.0]);
        assert_eq!(
            (model.round, model.stock(2.0).size_mm, model.warnings),
            (true, [64.0, 44.0, 44.0], vec![])
        );
    }
}

#[test]
fn units_are_converted_and_names_may_be_gb18030() {
    let text = TUBE.replace("MILLI", "CENTI").replace("tube", "套筒誠");
    assert_near([measure(encoding_rs::GB18030.encode(&text).0).unwrap().volume_mm3], [1000.0 * VOLUME]);
}

#[test]
fn a_ball_counts_as_a_solid_or_a_closed_surface() {
    let ball = "#200=SPHERICAL_SURFACE('',#4,90.);#201=ADVANCED_FACE('',(),#200,.T.);#202=CLOSED_SHELL('',(#201));\
                #203=MANIFOLD_SOLID_BREP('',#202);#204=SHELL_BASED_SURFACE_MODEL('',(#202));";
    let solid = measure(with("#203", ball)).unwrap();
    assert_near([solid.volume_mm3, solid.box_mm[2]], [4.0 / 3.0 * PI * 729_000.0, 180.0]);
    assert_near(measure(with("#101,#200", ball)).unwrap().box_mm, [60.0, 40.0, 40.0]);
    for items in ["#204", "#203,#204"] {
        let model = measure(with(items, ball)).unwrap();
        assert_near([model.volume_mm3], [solid.volume_mm3]);
        assert_eq!(model.warnings, []);
    }
    let mixed = measure(with("#101,#204", ball)).unwrap();
    assert_near([mixed.box_mm[2]], [180.0]);
    assert_eq!((mixed.incomplete, mixed.warnings[0].message.id()), (true, "step-surface-bodies"));
}

#[test]
fn slender_parts_keep_their_volume() {
    let ring = "#200=TOROIDAL_SURFACE('',#4,100.,1.);#201=ADVANCED_FACE('',(#209),#200,.T.);#202=CLOSED_SHELL('',(#201));\
                #203=MANIFOLD_SOLID_BREP('',#202);#204=CARTESIAN_POINT('',(101.,0.,0.));#205=VERTEX_POINT('',#204);\
                #208=VERTEX_LOOP('',#205);#209=FACE_BOUND('',#208,.T.);";
    assert_near([measure(with("#203", ring)).unwrap().volume_mm3], [200.0 * PI * PI]);
    let capillary = measure(TUBE.replace("60.)", "60000.)")).unwrap();
    assert_near([capillary.volume_mm3], [1000.0 * VOLUME]);
}

#[test]
fn a_barrel_is_the_inner_sheet_of_a_torus() {
    // An arc of radius 50 through the outer edges, which bulges by 10.
    let centre = "#200=CARTESIAN_POINT('',(0.,0.,30.));#201=AXIS2_PLACEMENT_3D('',#200,#1,#2);";
    let volume = PI * (156_000.0 - 40.0 * (1200.0 + 2500.0 * 0.6_f64.asin()) - 361.0 * 60.0);
    for torus in ["TOROIDAL_SURFACE('',#201,-20.,50.)", "DEGENERATE_TOROIDAL_SURFACE('',#201,20.,50.,.F.)"] {
        let model = measure(with("#101", centre).replace("CYLINDRICAL_SURFACE('',#4,20.)", torus)).unwrap();
        assert_near([model.volume_mm3, model.bar.diameter_mm], [volume, 60.0]);
    }
}

#[test]
fn a_face_that_is_inside_out_is_turned_over() {
    let text = TUBE.replace("#12,.T.", "#12,.F.").replace("#18,.F.", "#18,.T.").replace("#33,.T.", "#33,.F.");
    // A half-round bead in place of the outer face, with only its boundary reversed.
    let centre = "#200=CARTESIAN_POINT('',(0.,0.,3.));#201=AXIS2_PLACEMENT_3D('',#200,#1,#2);";
    let bead = with("#101", centre)
        .replace("60.)", "6.)")
        .replace("CYLINDRICAL_SURFACE('',#4,20.)", "TOROIDAL_SURFACE('',#201,20.,3.)");
    let bead = bead.replace("#12,.T.", "#12,.F.").replace("#18,.F.", "#18,.T.");
    assert_near([measure(bead).unwrap().volume_mm3], [VOLUME / 10.0 + 180.0 * PI * PI + 36.0 * PI]);
    assert_near([measure(text).unwrap().volume_mm3], [VOLUME]);
}

#[test]
fn an_assembly_is_named() {
    let placed = "#200=SHAPE_REPRESENTATION('',(#101),#103);#201=REPRESENTATION_MAP(#4,#200);\
                  #202=MAPPED_ITEM('',#201,#4);#203=MAPPED_ITEM('',#201,#6);";
    let model = measure(with("#202,#203", placed)).unwrap();
    assert_eq!((model.assembly, model.solids, model.warnings[0].message.id()), (true, 2, "step-assembly"));
    assert_near([model.volume_mm3, model.box_mm[0]], [2.0 * VOLUME, 120.0]);
}

#[test]
fn damage_is_named() {
    assert_eq!(measure(with("", "")).unwrap_err().id(), "step-no-solid");
    assert_eq!(measure(&TUBE[..900]).unwrap_err().id(), "step-damaged");
    assert!(measure(TUBE.replace(",#46)", ")")).unwrap().incomplete, "a face is missing");
}

#[test]
fn a_worker_reports_progress_and_then_every_file() {
    let files = [("a.nc", "G1 X9 F90"), ("b", TUBE), ("c.nc", "?")];
    let (input, mut output) = (
        files.map(|(name, text)| worker::header(name, text.len() as u64, Default::default()) + text).concat(),
        Vec::new(),
    );
    worker::serve(input.as_bytes(), &mut output).unwrap();
    let lines: Vec<Value> =
        serde_json::Deserializer::from_slice(&output).into_iter().map(Result::unwrap).collect();
    let findings = &lines[lines.len() - 1]["findings"];
    assert!(lines[0]["progress"].is_f64() && findings[1]["preview"]["triangles"].is_string());
    assert_eq!(findings[0]["program"]["feed_length_mm"], 9.0);
    assert_eq!(findings[2]["error"]["message"]["id"], "nc-no-program");
    assert!(worker::serve(&input.as_bytes()[..99], Vec::new()).is_err());
}

#[test]
fn an_open_shell_counts_only_if_it_is_watertight() {
    let text =
        with("#200", "#200=SHELL_BASED_SURFACE_MODEL('',(#100));").replace("CLOSED_SHELL", "OPEN_SHELL");
    assert_near([measure(text.clone()).unwrap().volume_mm3], [VOLUME]);
    let open = text.replace(",#46)", ")");
    assert_eq!(measure(open.clone()).unwrap_err().id(), "step-no-solid");
    let bead = "(#200,#204),#103);#201=SPHERICAL_SURFACE('',#4,2.);#202=ADVANCED_FACE('',(),#201,.T.);\
                #203=CLOSED_SHELL('',(#202));#204=MANIFOLD_SOLID_BREP('',#203);";
    let model = measure(open.replace("(#200),#103);", bead)).unwrap();
    assert_eq!(model.warnings[0].message.id(), "step-surfaces-left-out");
}

#[test]
fn a_thin_spline_wall_is_not_damage() {
    let dome = measure(include_str!("../data/dome.step")).unwrap();
    assert_near([dome.volume_mm3], [2.0 / 3.0 * PI * (216_000.0 - 205_379.0)]);
    assert_eq!(dome.warnings, []);
}

fn gzip(bytes: &[u8]) -> Vec<u8> {
    let mut encoder = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    encoder.write_all(bytes).unwrap();
    encoder.finish().unwrap()
}

fn zip(names: &[&str]) -> Vec<u8> {
    let mut archive = zip::ZipWriter::new(Cursor::new(Vec::new()));
    for name in names {
        archive.start_file(*name, zip::write::SimpleFileOptions::default()).unwrap();
        archive.write_all(TUBE.as_bytes()).unwrap();
    }
    archive.finish().unwrap().into_inner()
}

#[test]
fn packing_and_spelling_do_not_matter() {
    for bytes in [
        gzip(TUBE.as_bytes()),
        zip(&["tube"]),
        zip(&["notes.txt", "套筒.STP", "__MACOSX/._套筒.STP"]),
        TUBE.replace("tube", r"D:\X2\X\S\").into(),
        TUBE.replace("A tube", "The buyer's tube").into(),
        TUBE.replace("CARTESIAN_POINT", "CRTPNT")
            .replace("SI_UNIT", "SUNT")
            .replace("LENGTH_UNIT", "LNGUNT")
            .into(),
    ] {
        assert_near([measure(bytes).unwrap().volume_mm3], [VOLUME]);
    }
}

#[test]
fn unusable_archives_are_refused() {
    for (bytes, id) in [
        (zip(&["a.stp", "b.stp"]), "inspect-archive-content"),
        (gzip(&zip(&["a.stp"])), "inspect-archive-content"),
        (zip(&["a.stp"])[..200].into(), "inspect-archive-damaged"),
        (gzip(&vec![b' '; 1 << 20]).repeat(200), "inspect-archive-too-large"),
    ] {
        assert_eq!(measure(bytes).unwrap_err().id(), id);
    }
}
