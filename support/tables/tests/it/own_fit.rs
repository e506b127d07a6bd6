//! Values that do not fit the field of their column.

use crate::mapping::mapping;
use crate::own::{at, change, imported, review, summaries};
use crate::{book, catalogue, outcome};
use millpool_proto::v1::{OwnChange, OwnPriority};
use millpool_tables::{Mapping, Workbook, machines};

/// The titles of the columns with a question or an error.
fn doubted(file: &Workbook) -> Vec<String> {
    let problems = review(file, &OwnChange::default(), &Mapping::default()).problems;
    problems.into_iter().map(|it| it.header).filter(|title| !title.is_empty()).collect()
}

fn route_with(title: &str, [saw, turn, pack]: [&str; 3]) -> Workbook {
    book(format!(
        "Job,Quantity,Due,Process,Machine,Run (min),{title}\n\
         A,5,+9d,saw,S,1,{saw}\nA,5,+9d,turn,L,1,{turn}\nA,5,+9d,pack,B,1,{pack}\n"
    ))
}

#[test]
fn a_column_that_does_not_fit_is_a_question_and_changes_no_route() {
    for (title, values) in [
        ("NOS. OF OPR", ["2", "1", "3"]),
        ("Operators", ["2", "1", "3"]),
        ("工序等级", ["2", "1", "3"]),
        ("OPR", ["2", "1", "2"]),
        ("Vendor", ["N", "N", "N"]),
        ("Backup machine", ["0.5", "1", "2"]),
        ("Priority", ["2027-01-09"; 3]),
        ("工艺类型", ["2"; 3]),
        ("Step No", ["1"; 3]),
        ("Step No", ["TRUE"; 3]),
        ("Step No", ["b", "a", "c"]),
        ("Material Linked", ["TRUE", "TRUE", ""]),
        ("Part No", ["TRUE", "FALSE", "TRUE"]),
        ("Item operators", ["2", "1", "3"]),
        ("Setup (min)", ["yes", "no", "no"]),
        ("Status", ["2027-01-09"; 3]),
    ] {
        let file = route_with(title, values);
        assert_eq!(doubted(&file), [title]);
        assert_eq!(summaries(&imported(&file).0), "A x5 S:5 L:5 B:5");
    }

    let numbered = route_with("OprSeq", ["2", "1", "3"]);
    assert!(doubted(&numbered).is_empty());
    assert_eq!(summaries(&imported(&numbered).0), "A x5 L:5 S:5 B:5");
}

#[test]
fn of_two_possible_due_dates_the_commitment_is_suggested() {
    for (titles, questions) in [
        ("PLANNED_END,LATEST COMPLETION DATE", 2),
        ("完工日期,客户要求日期", 2),
        ("计划完工日期,截止日期", 2),
        ("Promised Date,Due", 2),
        ("计划完工日期,交期", 0),
    ] {
        let file = book(format!("Job,Qty,Machine,Run (min),{titles}\nA,5,L,1,2027-01-25,2027-01-10"));
        assert_eq!(doubted(&file).len(), questions, "{titles}");
        assert_eq!(imported(&file).0.orders[0].due_s, at("2027-01-10 23:59"), "{titles}");
    }
}

#[test]
fn an_output_of_zero_is_no_time() {
    let file =
        |title, cell| book(format!("工单号,数量,交期,设备,调机时间(分钟),{title}\nA,50,+9d,L,60,{cell}"));

    assert_eq!(doubted(&file("单件工时(件/小时)", "0")), ["单件工时(件/小时)"]);
    assert_eq!(doubted(&file("单件工时(分)", "0件/小时")), ["单件工时(分)"]);
    assert_eq!(summaries(&imported(&file("单件工时(分)", "0")).0), "A x50 L:60");
}

#[test]
fn a_route_in_one_cell_is_a_question() {
    for route in ["下料、车、清洗", "下料-车", "saw > turn"] {
        let file = book(format!("工单号,数量,交期,工序,单件工时(分)\nA,5,+9d,{route},6"));
        assert!(doubted(&file).contains(&"工序".to_owned()), "{route}");

        let answers = mapping("[rules]\nroute-in-one-cell = 'one-step'\nmissing-orders = 'keep'");
        assert_eq!(
            summaries(&change(review(&file, &OwnChange::default(), &answers))),
            format!("A x5 {route}:30")
        );
    }
    assert!(doubted(&book("工单号,数量,交期,工序,设备,单件工时(分)\nA,5,+9d,钻孔、攻丝,M,6")).is_empty());
}

#[test]
fn a_column_that_fits_takes_the_field_from_one_that_does_not() {
    let file = book("Job,Qty,Due,Machine,Run (min),Material Linked,Item ID\nA,5,+9d,L,1,TRUE,P-1");

    assert!(doubted(&file).is_empty());
    assert_eq!(imported(&file).0.orders[0].part, "P-1");
}

#[test]
fn a_machine_list_is_checked_too() {
    let file = book("id,class,envelope (mm),rate (CNY/h),materials\nm1,mill,500x500x500,100,TRUE");
    let plant = machines::Plant { id: "hall", machines: &[], offers: &[], catalogue: &catalogue() };
    let problems = outcome(machines::review(&file, plant, &[], &Mapping::default())).expect_err("a question");

    assert!(problems[0].message.english().contains("may not be the 'material'"), "{problems:?}");
}

#[test]
fn three_zeros_are_decided_for_the_column() {
    let file = |rows: &str| book(format!("Job,Due,Machine,Run (min),Quantity,Step Done,Step Status\n{rows}"));
    let counted = file("A,+9d,L,1,1200.000,90.000,done\nA,+9d,M,1,1200.000,0.000,open\nB,+9d,L,1,5.000");
    assert!(doubted(&counted).is_empty());
    assert_eq!(summaries(&imported(&counted).0), "A x1200 L:1200=90 M:1200; B x5 L:5");

    let grouped = file("A,+9d,L,1,2.000\nB,+9d,L,1,500");
    assert_eq!(doubted(&grouped), ["Quantity"]);

    let answers = mapping("[rules]\nthree-zeros = 'thousands'\nmissing-orders = 'keep'");
    assert_eq!(
        summaries(&change(review(&grouped, &OwnChange::default(), &answers))),
        "A x2000 L:2000; B x500 L:500"
    );
}

#[test]
fn a_value_that_is_left_out_gets_a_note() {
    let file = book(
        "Job,Qty,Due,Machine,Run (min),Step Done,Step Status\nA,5,+9d,L,1,lots,done\nA,5,+9d,M,1,0,open",
    );
    let read = review(&file, &OwnChange::default(), &Mapping::default());

    assert!(read.notes.iter().any(|note| note.english().contains("'lots' cannot be used")));
    assert_eq!(summaries(&change(read)), "A x5 L:5=5 M:5");
}

#[test]
fn a_spare_blank_finishes_its_step() {
    let file = book("Job,Qty,Due,Machine,Run (min),Step Done\nA,5,+9d,S,1,6\nA,5,+9d,L,1,0");
    assert_eq!(summaries(&imported(&file).0), "A x5 S:5=5 L:5");
}

#[test]
fn a_placeholder_is_no_date() {
    for date in [
        "9999-12-31",
        "2099/12/31",
        "12/31/9999",
        "9999-12-31 23:59:59",
        "1900-01-01",
        "2958465",
        "1900/1/0",
        "1900-01-00",
        "1/0/1900 0:00",
        "2079-06-06",
        "1753-01-01",
        "31.12.2050",
        "1970-01-01T00:00:00Z",
    ] {
        let file = book(format!("Job,Qty,Machine,Run (min),Due,Release\nA,5,L,1,{date},{date}"));
        let order = imported(&file).0.orders.remove(0);
        assert_eq!((order.due_s, order.release_s), (at("2029-12-31 23:59"), 0), "{date}");
    }

    assert_eq!(doubted(&book("Job,Qty,Machine,Run (min),Due\nA,5,L,1,2027-01-00")), ["Due"]);
}

#[test]
fn a_column_of_mostly_placeholders_holds_dates() {
    let file = book(
        "工单号,数量,交期,设备,单件工时(分),到料日期\n\
         A,5,+9d,L,1,1900/1/0\nB,5,+9d,L,1,1900-01-00\nC,5,+9d,L,1,2027-01-20",
    );
    let releases: Vec<_> = imported(&file).0.orders.iter().map(|order| order.release_s).collect();

    assert!(doubted(&file).is_empty());
    assert_eq!(releases, [0, 0, at("2027-01-20 00:00")]);
}

#[test]
fn other_numbers_show_that_a_count_has_a_decimal_comma() {
    for (run, done, expected) in
        [("0,5", "0", "A x2 L:1"), ("1", "0,000", "A x2 L:2"), ("0.5", "0", "A x2000 L:1000")]
    {
        let file = book(format!("Job;Quantity;Due;Machine;Run (min);Step Done\nA;2,000;+9d;L;{run};{done}"));
        assert_eq!(summaries(&imported(&file).0), expected);
    }
}

#[test]
fn taiwanese_titles_name_urgent_orders_and_vendors() {
    for (yes, no) in [("是", "否"), ("Y", ""), ("1", "0")] {
        let file = book(format!(
            "製令單號,數量,預交日,急單,工序號,設備,單件工時(分鐘),託外廠商,託外天數\n\
             A,10,+9d,{yes},10,車床,6,,\nA,10,+9d,{yes},20,,,大同,2\nB,10,+9d,{no},10,車床,6,,"
        ));
        let orders = imported(&file).0.orders;

        assert_eq!([0, 1].map(|at| orders[at].priority() == OwnPriority::High), [true, false], "{yes}");
        assert_eq!(
            (orders[0].steps[0].outside_step.as_str(), orders[0].steps[0].wait_s),
            ("大同", 2 * 86_400)
        );
    }
}

#[test]
fn traditional_chinese_is_read() {
    let text = "製令單號,數量,預交日,工序號,製程名稱,設備,單件工時(分鐘),外協廠商,外協天數,工序狀態\n\
        A,10,2027-01-29,10,車削,車床,6,,,已結案\nA,10,2027-01-29,20,電鍍,,,電鍍廠,2,已發出\n\
        A,10,2027-01-29,30,包裝,鉗台,1小時,,,未開始\n合計,10\n";

    for file in [book(text), book(encoding_rs::BIG5.encode(text).0)] {
        assert_eq!(doubted(&file), ["外協天數"]);
        assert_eq!(summaries(&imported(&file).0), "A x10 車床:60=10+48 鉗台:600");
    }
}
