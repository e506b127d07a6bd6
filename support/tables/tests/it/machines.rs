//! Tests of machine lists and templates.

use crate::{Outcome, assert_problems, book, catalogue, outcome};
use millpool_proto::v1::{Changeover, ImportedMachine, Machine, MachineClass, Offer, PowerModel, Size};
use millpool_tables::machines::{self, MachineRow, Plant};
use millpool_tables::values::{shifts, shifts_text};
use millpool_tables::write::{Format, Language};
use millpool_tables::{Mapping, export, templates};

fn read(bytes: impl AsRef<[u8]>, machines: &[Machine], offers: &[Offer]) -> Outcome<Vec<MachineRow>> {
    outcome(machines::review(
        &book(bytes),
        Plant { id: "hall", machines, offers, catalogue: &catalogue() },
        &[],
        &Mapping::default(),
    ))
}

fn first(outcome: Outcome<Vec<MachineRow>>) -> (Machine, ImportedMachine) {
    let row = outcome.expect("a valid table").content.remove(0).imported;
    (row.machine.clone().expect("a machine"), row)
}

#[test]
fn a_chinese_list_as_excel_saves_it() {
    let text = "二车间设备台账,,,,,,,,,,,\r\n,,,,,,,,,,,\r\n\
        序号,设备编号,设备名称,设备类型,轴数,行程（mm）,最大承重（kg）,精度（mm）,可加工材料,单价（元/小时）,调机费（元/小时）,班次\r\n\
        1,FX_01,五轴一号,五轴加工中心,５,500.8×450×400,300,0.008,铝合金/钢,85.50,100,周一至周五 8:00-12:00，13:00-17:00\r\n\
        合计,,1台,,,,,,,,,\r\n";
    let outcome = read(encoding_rs::GB18030.encode(text).0, &[], &[]);
    let notes = outcome.as_ref().unwrap().notes.join("\n");
    assert!(
        notes.contains("ignored columns: A '序号'") && notes.contains("footers are ignored (row 5)"),
        "{notes}"
    );
    let (machine, row) = first(outcome);
    let expected = Machine {
        id: "fx-01".into(),
        plant_id: "hall".into(),
        name: "五轴一号".into(),
        class_name: "五轴加工中心".into(),
        axes: 5,
        envelope: Some(Size { x_mm: 500, y_mm: 450, z_mm: 400 }),
        mass_max_g: 300_000,
        tolerance_um: 8,
        materials: vec!["铝合金".into(), "钢".into()],
        rate_fen_per_hour: 8550,
        setup_rate_fen_per_hour: 10_000,
        speed_permille: 1000,
        power: Some(PowerModel::default()),
        ..Machine::default()
    };
    assert_eq!(machine, expected);
    assert_eq!(shifts_text(&row.shifts), "mon-fri 08:00-12:00, 13:00-17:00");
}

#[test]
fn a_header_of_two_rows_with_hours_in_several_cells_and_defaults() {
    let text = "Machine;Type;Travel (cm);;;Rate;Days;From;To;Lunch\n;;X;Y;Z;CNY/min;;;;\nM 1;Lathe;80;30;30,5;1,5;1-5;8:00;17:00;12:00-13:00";
    let outcome = read(text, &[], &[]);
    assert!(outcome.as_ref().unwrap().notes.contains(&"default tolerance: 0.05 mm (row 3)".to_owned()));
    let (machine, row) = first(outcome);
    assert_eq!(
        (machine.id.as_str(), machine.axes, machine.envelope),
        ("m-1", 2, Some(Size { x_mm: 800, y_mm: 300, z_mm: 305 }))
    );
    assert_eq!((machine.rate_fen_per_hour, machine.setup_rate_fen_per_hour), (9000, 9000));
    assert_eq!(shifts_text(&row.shifts), "mon-fri 08:00-12:00, 13:00-17:00");
}

#[test]
fn ids_are_valid_distinct_and_stable() {
    let ids = ["fx-1", "FX_01", "ＣＮＣ ３#", "五轴1", "车床1"].map(machines::id);
    assert_eq!(ids, ["fx-1", "fx-01", "cnc-3", "m-1-fbb647", "m-1-b225c6"]);
    assert!(machines::id(&"x".repeat(100)).len() <= 40);
}

#[test]
fn all_problems_are_reported_together() {
    let text = "id,class,envelope,rate,axes,max mass (lb)\na,lahte,1x2,60,12,\n\nA,mill,1x2x3,#REF!,,\nb,mill,1x2x3,,,\n";
    let expected = [
        ("F1", "unit is not supported"),
        ("B2", "did you mean lathe?"),
        ("C2", "three edges"),
        ("E2", "from 2 to 9"),
        ("A4", "row 2 has the id a too"),
        ("D4", "#REF!"),
        ("D5", "empty"),
    ];
    assert_problems(read(text, &[], &[]), &expected);
    assert_problems(
        read("id,name,class\na,A,loom", &[], &[]),
        &[("1", "envelope"), ("1", "rate"), ("C2", "loom")],
    );
    assert_problems(
        read("id,class,where\na,mill,east\nb,mill,west", &[], &[]),
        &[("1", "envelope"), ("1", "rename one of C 'where'")],
    );
}

fn stored() -> (Machine, Offer) {
    let machine = Machine {
        id: "hall-fx-1".into(),
        plant_id: "hall".into(),
        name: "=1+1".into(),
        class: MachineClass::FiveAxis.into(),
        axes: 5,
        envelope: Some(Size { x_mm: 500, y_mm: 450, z_mm: 400 }),
        mass_max_g: 1250,
        tolerance_um: 8,
        materials: vec!["PA6/GF30".into(), "铝合金，钢".into()],
        certificates: vec!["@ISO".into()],
        setup_families: vec!["F1".into(), "F2".into()],
        changeovers: vec![Changeover { from: "F1".into(), to: "F2".into(), seconds: 2700 }],
        changeover_default_s: 600,
        initial_family: "F2".into(),
        rate_fen_per_hour: 123_456,
        setup_rate_fen_per_hour: 1,
        speed_permille: 1125,
        power: Some(PowerModel { idle_w: 1, setup_w: 1500, cutting_w: 18_125 }),
        ..Machine::default()
    };
    let shifts = shifts("mon-fri 20:00-04:00; sun 00:00-24:00").expect("shifts");
    let offer = Offer {
        id: "imported".into(),
        machine_id: machine.id.clone(),
        shifts,
        standing: true,
        notice_s: 100,
        ..Offer::default()
    };
    (machine, offer)
}

#[test]
fn a_partial_table_keeps_the_other_properties() {
    let (old, offer) = stored();
    let (machine, row) =
        first(read("id,rate\nFX 1,99", std::slice::from_ref(&old), std::slice::from_ref(&offer)));
    assert_eq!(machine, Machine { rate_fen_per_hour: 9900, ..old });
    assert_eq!((row.shifts, row.notice_s), (offer.shifts, 100));
}

#[test]
fn exported_machines_import_unchanged() {
    let (old, offer) = stored();
    let (machines, offers) = ([old.clone()], [offer.clone()]);
    for language in [Language::English, Language::Chinese] {
        for format in [Format::Csv, Format::Xlsx] {
            let bytes = export::machines(&machines, &offers, language).write(format).unwrap();
            let (machine, row) = first(read(&bytes, &machines, &offers));
            assert_eq!(machine, Machine { class_name: "five-axis".into(), ..old.clone() });
            assert_eq!((&row.shifts, row.notice_s), (&offer.shifts, 100));
            let (fresh, _) = first(read(&bytes, &[], &[]));
            assert_eq!(Machine { class: old.class, materials: old.materials.clone(), ..fresh }, machine);
        }
    }
    let csv = String::from_utf8(
        export::machines(&machines, &offers, Language::English).write(Format::Csv).unwrap(),
    )
    .unwrap();
    assert!(csv.starts_with('\u{feff}') && csv.contains(",'=1+1,") && csv.contains(",'@ISO,"), "{csv}");
}

#[test]
fn overtime_is_exported_with_its_premium_and_never_imported_as_shifts() {
    let (machine, mut offer) = stored();
    offer.overtime.get_or_insert_default().premium_bp = 5000;
    let (machines, offers) = ([machine], [offer]);
    let bytes = export::machines(&machines, &offers, Language::English).write(Format::Csv).unwrap();
    let (_, row) = first(read(&bytes, &machines, &offers));
    assert!(row.shifts.is_empty() && !row.lend_plant_shifts, "{row:?}");

    let table = export::offers(&offers, &jiff::tz::TimeZone::UTC, Language::English);
    let csv = String::from_utf8(table.write(Format::Csv).unwrap()).unwrap();
    assert!(csv.contains("overtime premium (%)") && csv.trim_end().ends_with(",50,"), "{csv}");
}

#[test]
fn templates_import_in_both_languages_and_formats() {
    for language in [Language::English, Language::Chinese] {
        for format in [Format::Csv, Format::Xlsx] {
            let file = |table: millpool_tables::write::Table| table.write(format).unwrap();
            let machines = read(file(templates::machines(language)), &[], &[]).unwrap();
            let orders = crate::orders::read(file(templates::orders(language))).unwrap();
            let calendar = crate::calendar::read(file(templates::calendar(language, 2027))).unwrap();
            assert_eq!(
                (machines.content.len(), orders.content.len(), calendar.content.days.len()),
                (2, 2, 8)
            );
            let notes = [machines.notes, orders.notes, calendar.notes].concat();
            assert!(notes.iter().all(|note| !note.contains("ignored")), "{notes:?}");
        }
    }
}

#[test]
fn a_price_per_shift_is_never_read_as_hourly() {
    let table = |title: &str, unit: &str| format!("id,class,size,单价,{title}\nm1,mill,9x9x9,640,{unit}\n");
    for (title, unit) in [
        ("计价单位", "元/班"),
        ("计费方式", "按件"),
        ("计价单位", "元/8小时"),
        ("rate unit", "shift"),
        ("单位", "元/天"),
        ("price unit", "CNY/min"),
    ] {
        let review = |mapping: &Mapping| {
            let plant = Plant { id: "hall", machines: &[], offers: &[], catalogue: &catalogue() };
            machines::review(&book(table(title, unit)), plant, &[], mapping)
        };
        let suggested = review(&Default::default()).mapping_json();
        assert!(suggested.contains("price-unit: "), "{suggested}");
        assert!(review(&Mapping::read(suggested.as_bytes()).unwrap()).content.is_none(), "{unit}");
    }
    for (title, unit) in
        [("计价单位", "元/小时"), ("计费方式", "按台时"), ("rate unit", "per hour"), ("单位", "台")]
    {
        assert_eq!(first(read(table(title, unit), &[], &[])).0.rate_fen_per_hour, 64_000, "{unit}");
    }
}
