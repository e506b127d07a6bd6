//! Shared setups, splits, resources and pause rules in a plant's export.

use crate::mapping::mapping;
use crate::own::{change, files, imported, imported_with, review};
use crate::{book, catalogue};
use millpool_proto::v1::{OwnChange, OwnStep};
use millpool_tables::write::{Format, Language};
use millpool_tables::{Mapping, Topic, Workbook, templates};

/// An export with further columns, and an order of one step for each row of their cells.
fn export(titles: &str, rows: &[&str]) -> Workbook {
    let mut text = format!("工单号,图号,数量,交期,工序,设备,调机时间(分钟),单件工时(分钟),{titles}\n");
    for (number, cells) in rows.iter().enumerate() {
        text += &format!("W{number},P-1,10,2027-02-01,车,车床,30,3,{cells}\n");
    }
    book(text)
}

fn each_step<T>(change: &OwnChange, value: impl Fn(&OwnStep) -> T) -> Vec<T> {
    change.orders.iter().flat_map(|order| &order.steps).map(value).collect()
}

/// The names of a step's resources, with `*` after a setter.
fn held(step: &OwnStep) -> String {
    let names =
        step.needs.iter().map(|need| need.resource.clone() + if need.is_setup_only { "*" } else { "" });
    names.collect::<Vec<_>>().join(" ")
}

#[test]
fn constraints_are_read_in_both_languages_without_questions() {
    for titles in [
        "换型族,最多设备数,夹具编号,夹具套数,调机员,不可中断",
        "Setup Group,Max Machines,Fixture ID,Fixture Count,Setter,No Pause",
    ] {
        let table = export(titles, &["F,3,J1、J2,2,张工,是", "-,,无,,/,否", ",不限,j1+无,,待定,"]);

        let (read, _) = imported_with(&table, Mapping::default());

        assert_eq!(each_step(&read, held), ["J1 J2 张工*", "", "J1"]);
        assert_eq!(each_step(&read, |step| step.setup_family.clone()), ["F", "", ""]);
        assert_eq!(each_step(&read, |step| step.machines_max), [3, 0, 16]);
        assert_eq!(each_step(&read, |step| step.whole_cycles), [true, false, false]);
        assert_eq!(each_step(&read, |step| step.shares_setup), [true; 3]);
        let units: Vec<_> = read.resources.iter().map(|it| (it.name.as_str(), it.units)).collect();
        assert_eq!(units, [("J1", 2), ("J2", 2), ("张工", 1)]);
    }
}

#[test]
fn the_template_has_every_constraint() {
    for language in [Language::English, Language::Chinese] {
        let (read, _) = imported(&book(templates::own_work(language).write(Format::Csv).unwrap()));

        assert_eq!(each_step(&read, |step| step.machines_max), [0, 2, 0]);
        assert_eq!(each_step(&read, |step| step.needs.len()), [0, 0, 2]);
        assert_eq!(each_step(&read, |step| step.whole_cycles), [false, false, true]);
        assert_eq!(read.orders[0].steps[0].setup_family, "D40");
    }
}

#[test]
fn an_earlier_layout_keeps_its_meaning_when_it_is_saved_or_written_again() {
    let table = export("夹具编号,最多设备数", &["J1,1"]);
    let earlier = mapping("[rules]\nmissing-orders = 'finished'");

    let first = review(&table, &OwnChange::default(), &earlier);
    assert!(first.notes.iter().any(|note| note.english().contains("read it as 'fixture'")));
    let saved = first.mapping_to_save(&earlier).unwrap_or(earlier.clone());
    let written = first.mapping_toml(&catalogue());

    for layout in [earlier, mapping(&saved.to_json()), mapping(&written)] {
        let read = change(review(&table, &OwnChange::default(), &layout.with(&Mapping::default())));
        assert_eq!(
            each_step(&read, |step| (step.shares_setup, step.machines_max, step.needs.len())),
            [(false, 0, 0)]
        );
    }
}

#[test]
fn a_layout_that_is_answered_on_the_page_stays_new() {
    let table = export("模具编号", &["M1"]);
    assert!(review(&table, &OwnChange::default(), &Mapping::default()).content.is_none());

    let mut answers = Mapping::default();
    answers.answer(Topic::Columns, "模具编号", "die");
    let first = review(&table, &OwnChange::default(), &mapping("").with(&answers));
    assert!(first.mapping_to_save(&Mapping::default()).unwrap().to_json().contains("same-part"));
}

#[test]
fn orders_that_were_imported_without_a_layout_keep_their_setups() {
    let table = export("备注", &["a"]);
    let (earlier, _) = imported_with(&table, mapping("[rules]\nshared-setups = 'separate-setups'"));

    let read = change(review(&table, &earlier, &Mapping::default()));

    assert_eq!(each_step(&read, |step| step.shares_setup), [false]);
}

#[test]
fn only_the_constraints_that_are_read_are_sent() {
    let table = export("夹具编号", &["J1"]);
    let (earlier, saved) = imported(&table);

    let unstated = change(review(&export("备注", &["a"]), &earlier, &saved));
    assert_eq!(each_step(&unstated, held), [""]);

    let off = mapping("[columns]\n'夹具编号' = 'ignore'\n[rules]\nshared-setups = 'separate-setups'");
    let cleared = change(review(&table, &earlier, &off));
    assert_eq!(each_step(&cleared, |step| (step.shares_setup, step.needs.len())), [(false, 0)]);
}

#[test]
fn the_family_of_an_order_is_qualified_with_each_step() {
    let one_sheet = |later_head: &str| {
        book(format!(
            "工单号,数量,交期,换型族,工序号,工序名称,设备,单件工时(分钟)\n\
             A,5,2027-02-01,F,10,车,车床,3\n{later_head},20,车,车床,4\n"
        ))
    };
    let two_sheets = files(&[
        ("a.csv", "工单号,图号,数量,交期,换型族\nA,P,5,2027-02-01,F\n"),
        ("b.csv", "图号,工序号,工序名称,设备,单件工时(分钟)\nP,10,车,车床,3\nP,20,车,车床,4\n"),
    ]);
    let families = |table| each_step(&imported(&table).0, |step| step.setup_family.clone());

    for table in [one_sheet("A,5,2027-02-01,F"), one_sheet(",,,"), two_sheets] {
        assert_eq!(families(table), ["F / 车", "F / 车 #2"]);
    }
    assert_eq!(families(one_sheet(",,,G")), ["F", "G"]);
}

#[test]
fn the_die_of_an_order_is_held_as_answered_and_repeated_rows_add_fixtures() {
    let table = files(&[
        ("a.csv", "工单号,图号,数量,交期,模具编号\nA,P,5,2027-02-01,M1\n"),
        ("b.csv", "图号,工序号,设备,单件工时(分钟),夹具\nP,10,压铸机,3,\nP,20,车床,4,J1\nP,20,车床,4,J2\n"),
    ]);

    let (first, saved) = imported(&table);
    assert_eq!(each_step(&first, held), ["M1", "J1 J2"]);

    let every = saved.with(&mapping("[rules]\norder-resources = 'every-step'"));
    assert_eq!(each_step(&change(review(&table, &first, &every)), held), ["M1", "J1 J2 M1"]);
}

#[test]
fn flags_are_neither_fixtures_nor_pause_rules_unless_their_title_says_so() {
    let (read, _) = imported(&export("夹具,暂停", &["是,否"]));
    assert_eq!(each_step(&read, |step| (step.whole_cycles, step.needs.len())), [(false, 0)]);

    let (read, _) = imported(&export("可中断", &["是", "否"]));
    assert_eq!(each_step(&read, |step| step.whole_cycles), [false, true]);
}

#[test]
fn a_bad_cell_is_named() {
    for (title, cell, expected) in [
        ("最多设备数", "2.5", "'2.5' cannot be used"),
        ("不可中断", "也许", "expected yes or no"),
        ("夹具", "a+b+c+d+e+f+g+h+i", "names 9 fixtures"),
    ] {
        let problems = review(&export(title, &[cell]), &OwnChange::default(), &Mapping::default()).problems;

        let is_named =
            problems.iter().any(|it| it.header == title && it.message.english().contains(expected));
        assert!(is_named, "{problems:?}");
    }
}
