//! Exports of own work that are easily misread.

use crate::book;
use crate::mapping::mapping;
use crate::own::{at, change, files, imported, imported_with, review, summaries};
use millpool_proto::v1::{OwnChange, OwnOrder, OwnPriority};
use millpool_tables::{Mapping, Workbook};

/// `@` stands for a quantity and a due date.
fn export(titles: &str, rows: &str) -> Workbook {
    book(format!(
        "工单号,数量,交期,工序号,工序名称,设备,单件工时(分),{titles}\n{}",
        rows.replace('@', ",100,2027-01-29,")
    ))
}

/// Checks which suggestions are guesses, and imports with the others and with these answers.
#[track_caller]
fn answered(file: &Workbook, guesses: &str, answers: &str) -> OwnChange {
    let read = review(file, &OwnChange::default(), &Mapping::default().confirming_layout(true));
    let asked = read.decisions.iter().filter(|it| it.is_guess() && it.subject != "missing-orders");
    assert_eq!(asked.map(|it| it.subject.as_str()).collect::<Vec<_>>().join("; "), guesses);
    imported_with(file, mapping(&read.mapping_json()).with(&mapping(answers))).0
}

#[track_caller]
fn check(file: &Workbook, guesses: &str, answers: &str, expected: &str) {
    assert_eq!(summaries(&answered(file, guesses, answers)), expected);
}

#[test]
fn the_progress_of_something_else_finishes_nothing() {
    let (first, saved) = imported(&export("优先级", "A@10,车,L,2,1"));
    for (title, value) in [
        ("待检数量", "0"),
        ("未领料数量", "0"),
        ("Stock balance qty", "0"),
        ("图纸状态", "已完成"),
        ("毛坯入库数", "100"),
    ] {
        let file = export(&format!("{title},完工数"), &format!("A@10,车,L,2,{value},20"));
        check(&file, title, "", "A x100 L:200=20");
        assert!(review(&file, &first, &saved).content.is_none());
    }
}

#[test]
fn counts_that_disagree_are_a_question() {
    let file = export("完工数量,剩余数量", "A@10,车,L,2,20,5");
    check(&file, "done-or-remaining", "", "A x100 L:200=20");
    check(&file, "done-or-remaining", "rules.done-or-remaining = 'remaining'", "A x100 L:200=95");
    check(&export("完工数量,剩余数量", "A@10,车,L,2,20,80"), "", "", "A x100 L:200=20");
}

#[test]
fn progress_in_the_first_row_may_be_the_first_step_s() {
    for (title, done, field) in [("合格数量", "100", "done"), ("状态", "已完成", "status")] {
        let file = export(title, &format!("A@10,车,L,2,{done}\n,,,20,铣,M,3"));
        check(&file, title, "", "A x100 L:200=100 M:300");
        check(&file, title, &format!("columns.'{title}' = '{field}'"), "");
        let file = export(title, &format!("A@10,车,L,2,{done}\n,,,20,铣,M,3,{done}\n,,,30,磨,G,1"));
        check(&file, "", "", "A x100 L:200=100 M:300=100 G:100");
    }
}

#[test]
fn a_cancelled_step_makes_nothing() {
    let rows =
        "A@10,车,L1,2\nA@20,磨,G,3,已取消\nB@10,车,L1,2,已取消\nB@10,车,L2,2,待开始\nC@10,车,L1,2,已取消";
    for title in ["工序状态", "状态"] {
        check(&export(title, rows), "", "", "A x100 L1:200; B x100 L2:200");
    }
}

#[test]
fn each_line_has_its_own_steps() {
    let file = |orders: &str, steps: &str| {
        files(&[
            ("a", &format!("生产订单号,行号,数量,交期\n{orders}")),
            ("b", &format!("生产订单号,行号,工序号,设备,单件工时(分),完工数量\n{steps}")),
        ])
    };
    let lines = file("A,1,10,+9d\nA,2,10,+19d", "A,1,10,L,2,10\nA,1,20,M,2,3\nA,2,10,L,2,0\nA,2,20,M,2,0");
    check(&lines, "", "", "A #1 x10 L:20=10 M:20=3; A #2 x10 L:20 M:20");
    check(&file("A,1,10,+9d", "A,1,10,L,2,0\nA,2,20,M,2,0"), "", "", "A x10 L:20 M:20");
}

#[test]
fn an_assembly_does_not_get_parts_that_are_used_up() {
    for (progress, supplier) in [("100", "C1"), ("0,已完成", "C1"), ("0,已取消", "C0")] {
        let orders = format!("工单号,物料编码,数量,交期,设备,单件工时(分),完工数量,状态\nC0,C@,100\nP0,P@,{progress}\nC1,C@,0\nP1,P@,0").replace('@', ",100,+9d,L,2");
        let (mut change, _) = imported(&files(&[("a", &orders), ("b", "父件编码,子件编码,用量\nP,C,1")]));
        assert_eq!(change.orders.pop().unwrap().links[0].reference, supplier);
    }
}

#[test]
fn reports_of_one_step_are_added_or_cumulative() {
    for title in ["工序完工数量", "完工数量"] {
        let file = export(
            title,
            "A@10,车,L1,2,40\nA@10,车,L2,2,40\nA@20,铣,M,3,0\nB@10,车,L1,2,30\nB@10,车,L1,2,50",
        );
        check(&file, "step-reports", "", "A x100 L1|L2:200=80 M:300; B x100 L1:200=80");
        check(
            &file,
            "step-reports",
            "rules.step-reports = 'largest'",
            "A x100 L1|L2:200=40 M:300; B x100 L1:200=50",
        );
    }
}

#[test]
fn a_second_delivery_can_be_a_lot_and_keeps_its_reference() {
    let file = export("", "A,100,2027-01-15,10,车,L,2\nA@10,车,L,2");
    check(&file, "deliveries", "", "A #2027-01-15 x100 L:200; A #2027-01-29 x100 L:200");
    check(&file, "deliveries", "rules.deliveries = 'once'", "A x100 L:200");
    check(&export("", "A,100,2027-01-15,10,车,L,2\nA@20,铣,M,2"), "", "", "A x100 L:200 M:200");
    let (first, saved) = imported(&file);
    let next = change(review(&export("", "A@10,车,L,2"), &first, &saved));
    assert_eq!(summaries(&next), "A #2027-01-29 x100 L:200");
    assert_eq!(next.finish, ["A #2027-01-15"]);
}

#[test]
fn the_latest_material_date_counts() {
    let columns = export(
        "Release date,Material arrival",
        "A@10,车,L,2,2027-01-04,2027-01-20\nB@10,车,L,2,2027-01-20,2027-01-05\nC@10,车,L,2,,2027-01-20",
    );
    let dates = |change: OwnChange| Vec::from_iter(change.orders.iter().map(|order| order.release_s));
    assert_eq!(dates(answered(&columns, "", "")), [at("2027-01-20"); 3]);
    let steps = export("到料日期", "A@10,车,L,2,2027-01-05\nA@20,装配,Z,2,2027-01-20");
    assert_eq!(dates(answered(&steps, "step-dates", "")), [at("2027-01-20")]);
    assert_eq!(dates(answered(&steps, "step-dates", "rules.step-dates = 'first-step'")), [at("2027-01-05")]);
}

#[test]
fn unread_numbers_and_step_names_are_questions() {
    check(&export("一夹", "A@10,车,L,45,5"), "一夹", "columns.'一夹' = 'pieces-per-run'", "A x100 L:900");
    let file = files(&[
        ("a", "工单号,物料编码,数量,交期,当前工序\nA,P,10,+9d,磨"),
        ("b", "物料编码,工序名称,设备,单件工时(分)\nP,车,L,2\nP,磨,G,2"),
    ]);
    check(&file, "当前工序; earlier-steps", "", "A x10 L:20=10 G:20");
}

#[test]
fn step_columns_include_treatments_and_bare_names() {
    let file = book(
        "单号,数量,交期,车(分),热处理(天),攻丝,磨(分),调质(小时),钻\nA,10,+9d,5,3,1,2,/,2\nB,10,+9d,/,,,2,4,3",
    );
    check(&file, "攻丝; 调质(小时); 钻", "", "A x10 车:50+72 攻丝:10 磨:20 钻:20; B x10 磨:20+4 钻:30");
}

#[test]
fn priorities_keep_their_meaning() {
    use OwnPriority::{High, Low, Normal};
    let levels = |change: &OwnChange| Vec::from_iter(change.orders.iter().map(OwnOrder::priority));
    let (first, saved) = imported(&export("优先级", "A@10,车,L,2,1\nB@10,车,L,2,2\nC@10,车,L,2,3"));
    assert_eq!(levels(&first), [High, Normal, Low]);
    let next = export("优先级", "B@10,车,L,2,2\nC@10,车,L,2,3");
    assert_eq!(levels(&change(review(&next, &first, &saved))), [Normal, Low]);
    let invalid = review(&next, &first, &saved.with(&mapping("rules.normal-priority = 'x'")));
    assert!(invalid.problems[0].message.english().contains("such as 3~5"));
    assert_eq!(
        levels(&answered(&export("是否加急", "A@10,车,L,2,1\nB@10,车,L,2,0"), "", "")),
        [High, Normal]
    );
}

#[test]
fn only_real_machines_are_created() {
    for (cells, guesses, expected) in [
        ("1#/2#,2", "", "1#|2#"),
        ("CNC1或CNC2,2", "", "CNC1|CNC2"),
        ("CNC1/2,2", "machine-slashes", "CNC1|CNC2"),
        ("CK6140/1000,2", "machine-slashes", "CK6140/1000"),
        ("待定,2,L2", "", "L2"),
        ("TBD,2,,车床组", "", "车床组"),
    ] {
        check(
            &export("备用设备,工作中心", &format!("A@10,车,{cells}")),
            guesses,
            "",
            &format!("A x100 {expected}:200"),
        );
    }
    let read = review(&export("", "A@10,车,待定,2"), &OwnChange::default(), &Mapping::default());
    assert!(read.problems[0].message.english().contains("no machine yet"));
}

#[test]
fn a_script_without_answers_keeps_missing_orders() {
    let (first, _) = imported(&export("", "A@10,车,L,2\nB@10,车,L,2"));
    let next = review(&export("", "B@10,车,L,2"), &first, &Mapping::default());
    assert!(next.notes.iter().any(|note| note.english().contains("stay in the plan (1): A")));
    assert!(change(next).finish.is_empty());
}

#[test]
fn a_machine_is_preferred_to_an_outside_alternative() {
    check(&export("外协天数", "A@5,锯,S,1\nA@10,车,外协,,5\nA@10,车,L,2"), "", "", "A x100 S:100 L:200");
}
