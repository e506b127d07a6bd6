//! Values that do not fit the field of their column.

use crate::book;
use crate::mapping::mapping;
use crate::own::{at, change, imported, review, summaries};
use millpool_proto::v1::OwnChange;
use millpool_tables::{Mapping, Workbook};

/// The titles of the columns with a question or an error.
fn doubted(file: &Workbook) -> Vec<String> {
    let problems = review(file, &OwnChange::default(), &Mapping::default()).problems;
    problems.into_iter().map(|it| it.problem.header).filter(|title| !title.is_empty()).collect()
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
