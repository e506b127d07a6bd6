//! A plant's own work orders.

use crate::mapping::mapping;
use crate::{book, catalogue, clock};
use millpool_proto::v1::{
    BoardMachine, OwnChange, OwnLink, OwnMachine, OwnOrder, OwnOrderView, OwnOutsideStatus, OwnPriority,
    OwnStep,
};
use millpool_proto::web::v1::OwnImport;
use millpool_tables::own::{self, Shop};
use millpool_tables::values::{When, shifts_text};
use millpool_tables::write::{Format, Language};
use millpool_tables::{Mapping, Review, Workbook, templates};

/// Reads an export at a plant that has applied `earlier`.
pub fn review(book: &Workbook, earlier: &OwnChange, mapping: &Mapping) -> Review<OwnImport> {
    review_planned(book, earlier, mapping, |_| {})
}

/// The same, where `plan` completes the view of each known order.
pub fn review_planned(
    book: &Workbook,
    earlier: &OwnChange,
    mapping: &Mapping,
    plan: impl Fn(&mut OwnOrderView),
) -> Review<OwnImport> {
    let row = |(at, machine): (usize, &OwnMachine)| BoardMachine {
        machine: Some(OwnMachine { id: format!("hall-{at}"), ..machine.clone() }),
        ..Default::default()
    };
    let view = |order: &OwnOrder| OwnOrderView {
        order: Some(order.clone()),
        is_imported: true,
        ..Default::default()
    };
    let machines: Vec<_> = earlier.machines.iter().enumerate().map(row).collect();
    let mut orders: Vec<_> = earlier.orders.iter().map(view).collect();
    orders.iter_mut().for_each(plan);

    own::review(
        book,
        Shop {
            plant_id: "hall",
            machines: &machines,
            orders: &orders,
            catalogue: &catalogue(),
            clock: &clock(),
        },
        mapping,
    )
}

#[track_caller]
pub fn change(review: Review<OwnImport>) -> OwnChange {
    let problems: Vec<_> = review.problems.iter().map(|found| found.to_string()).collect();
    review.content.and_then(|import| import.change).unwrap_or_else(|| panic!("{problems:#?}"))
}

/// Imports with these answers, and checks that the saved ones read the file again without a question or a difference.
#[track_caller]
pub fn imported_with(book: &Workbook, answers: Mapping) -> (OwnChange, Mapping) {
    let read = review(book, &OwnChange::default(), &answers.confirming_layout(true));
    let saved = read.mapping_to_save(&Mapping::default()).unwrap_or_default().confirming_layout(true);
    let first = change(read);
    assert_eq!(change(review(book, &first, &saved)), OwnChange { machines: Vec::new(), ..first.clone() });
    (first, saved)
}

#[track_caller]
pub fn imported(book: &Workbook) -> (OwnChange, Mapping) {
    let suggested = review(book, &OwnChange::default(), &Mapping::default().confirming_layout(true));
    let written = suggested.mapping_toml(&catalogue());
    println!(
        "{}",
        suggested.decisions.iter().map(|it| format!("{}={}; ", it.subject, it.value)).collect::<String>()
    );
    imported_with(book, mapping(&written))
}

pub fn files(sheets: &[(&str, &str)]) -> Workbook {
    Workbook::read_all(&sheets.iter().map(|(name, text)| (*name, text.as_bytes())).collect::<Vec<_>>())
        .expect("files")
}

/// `ORDER xQUANTITY <LINK`, and for each step `MACHINES:MINUTES`, `=DONE`, `*` if it runs, and `+HOURS` of a wait that is not over.
pub fn summary(order: &OwnOrder) -> String {
    let step = |step: &OwnStep| {
        let names: Vec<_> = step.choices.iter().map(|choice| choice.name.as_str()).collect();
        let cycles = order.quantity.div_ceil(step.pieces_per_cycle.max(1));
        let mut text = format!(
            " {}:{}",
            names.join("|"),
            (step.setup_s + step.lot_s + cycles * (step.cycle_ms / 1000)) / 60
        );
        let progress = step.progress.clone().unwrap_or_default();
        text.extend((progress.pieces_done > 0).then(|| format!("={}", progress.pieces_done)));
        text.extend(progress.is_running.then_some('*'));
        let is_back = progress.outside.is_some_and(|it| it.status() == OwnOutsideStatus::Returned);
        text.extend((step.wait_s >= 3600 && !is_back).then(|| format!("+{}", step.wait_s / 3600)));
        text
    };
    let details: String = order
        .links
        .iter()
        .map(|link| format!(" <{}", link.reference))
        .chain(order.steps.iter().map(step))
        .collect();
    format!("{} x{}{details}", order.reference, order.quantity)
}

pub fn summaries(change: &OwnChange) -> String {
    change.orders.iter().map(summary).collect::<Vec<_>>().join("; ")
}

pub fn at(time: &str) -> i64 {
    When::read(time).and_then(|when| when.resolve_s(&clock())).expect("a time")
}

#[test]
fn the_template_needs_no_answers() {
    let read = |language| {
        imported_with(&book(templates::own_work(language).write(Format::Xlsx).unwrap()), Mapping::default()).0
    };
    assert_eq!(
        summaries(&read(Language::English)),
        "WO-1 x120 Saw 1:250=40 Lathe 1|Lathe 2:750+48; WO-2 x120 <WO-1 Mill 1:940"
    );
    let chinese = read(Language::Chinese);
    assert_eq!(
        summaries(&chinese),
        "WO-1 x120 1号锯床:250=40 1号数车|2号数车:750+48; WO-2 x120 <WO-1 1号立加:940"
    );
    let order = &chinese.orders[0];
    assert_eq!(
        (order.priority(), order.steps[0].transfer_batch, order.due_s),
        (OwnPriority::High, 40, at("2027-01-14 23:59"))
    );
}

#[test]
fn steps_progress_and_links() {
    for (titles, rows, expected) in [
        ("run (min)", "A@20,M,1\nA@10,S,2\nA@20,M,1", "A x10 S:20 M:10"),
        ("run (min)", "A@10,L1,1\nA@10,L2,2", "A x10 L1|L2:10"),
        ("run (min)", "A@10,QC,1\nA@10,VMC,2", "A x10 VMC:20 QC:10"),
        ("run (min),穴数", "A@10,M1/M2,5,4", "A x10 M1|M2:15"),
        ("Total Hours", "A@10,S,3\nA@20,M,3", "A x10 S:90 M:90"),
        ("Total Hours", "A@10,S,1\nA@20,M,3", "A x10 S:60 M:180"),
        ("run (min),完工数", "A@10,S,1,\nA@20,M,1,4\nA@30,G,1,\nB@10,S,1,10", "A x10 S:10=4 M:10=4 G:10"),
        (
            "run (min),status",
            "A@10,S,1,done\nA@20,M,1,started\nA@30,G,1,not finished\nB@10,S,x,cancelled",
            "A x10 S:10=10 M:10* G:10",
        ),
        (
            "run (min),Op Status,Supplier,Subcontract Days",
            "A@1,S,1,C\nA@2,,,C,V,3\nA@3,M,1,O\nA@4,,,O,V,2",
            "A x10 S:10=10 M:10+48",
        ),
        ("run (min)", "A@10,M,1\nA-1@10,S,1", "A x10 <A-1 M:10; A-1 x10 S:10"),
        ("run (min),Goes into", "A@10,M,1,\nB@10,S,1,A", "A x10 <B M:10; B x10 S:10"),
        ("run (min),备选设备", "A@10,M1,1,M2", "A x10 M1|M2:10"),
        ("run (min),基本批量,OpComplete", "A@10,S,5,1,True\nA@20,M,8,4,False", "A x10 S:50=10 M:20"),
        ("run (min),Status,Status", "A@10,S,1,Active,C\nA@20,M,1,Active,O", "A x10 S:10=10 M:10"),
        ("run (min),part", "A@10,M,1,P\nA@10,S,1,Q", "A P x10 M:10; A Q x10 S:10"),
    ] {
        let file = book(format!(
            "JobNum,ProdQty,ReqDueDate,OprSeq,ResourceID,{titles}\n{}",
            rows.replace('@', ",10,2027-02-01,")
        ));
        assert_eq!(summaries(&imported(&file).0), expected);
    }
}

#[test]
fn a_column_for_each_step_and_dates_without_a_year() {
    let (change, _) = imported(&book(
        "工单号,数量,交期,下料(分),车工时(分),铣(秒)\nA,10.000,12月28日,1,5,\nB,10,1月20日,1,0,30",
    ));
    assert_eq!(summaries(&change), "A x10 下料:10 车:50; B x10 下料:10 铣:5");
    assert_eq!(
        [change.orders[0].due_s, change.orders[1].due_s],
        [at("2026-12-28 23:59"), at("2027-01-20 23:59")]
    );
}

#[test]
fn alternatives_keep_their_own_times() {
    let file = book("工单号,数量,交期,工序名称,可选设备,单件工时(分钟)\nA,10,+9d,粗车,车1,5\n,,,粗车,车2,6");
    let step = imported(&file).0.orders.remove(0).steps.remove(0);
    assert_eq!((step.cycle_ms, step.choices[1].cycle_ms, step.progress), (300_000, Some(360_000), None));
}

#[test]
fn sheets_are_joined_and_components_allotted_by_date() {
    let (change, _) = imported(&files(&[
        ("a", "生产单号,料号,数量,交期\nA,P,10,+9d\nB,P,10,+12d\nC,R,20,+5d\nD,R,20,+6d"),
        ("b", "料号,工艺版本,工序号,工作中心,单件工时(分钟)\nP,1,10,铣,2\nP,2,10,铣,9\nR,1,10,锯,1"),
        ("c", "父项编码,子项编码,用量\nP,R,2"),
        ("d", "设备名称,工作中心,台数\n立加,铣,2\n空压机,动力,1"),
        ("e", "班次名称,星期,上班时刻,下班时刻\n夜班,周一,20:00,00:00\n夜班,周一,01:00,05:00"),
    ]));
    assert_eq!(summaries(&change), "A x10 <C 铣:20; B x10 <D 铣:20; C x20 锯:20; D x20 锯:20");
    let machines: Vec<_> =
        change.machines.iter().map(|it| format!("{} {}", it.name, it.groups.join("+"))).collect();
    assert_eq!(machines, ["立加-1 铣+立加", "立加-2 铣+立加", "锯 "]);
    assert_eq!(shifts_text(&change.machines[2].shifts), "mon 20:00-24:00; tue 01:00-05:00");
}

#[test]
fn lead_times_count_from_the_order_date_and_the_date_format_is_saved() {
    let file = |due: &str| {
        book(format!(
            "job,qty,due,Order Date,Material Lead Days,step,machine,run (min),vendor,wait (d)\nA,1,{due},2/1/2027,7,1,,,V,3\n,,,,,2,M,5"
        ))
    };
    let (first, saved) = imported(&file("25/2/2027"));
    assert_eq!(first.orders[0].release_s, at("2027-01-09"));
    assert_eq!(summaries(&first), "A x1 M:0=1+72 M:5");
    assert_eq!(change(review(&file("1/3/2027"), &first, &saved)).orders[0].due_s, at("2027-03-01 23:59"));
    let unsure = review(&file("1/3/2027"), &first, &Mapping::default());
    assert!(unsure.decisions.iter().any(|it| it.subject == "date-order" && it.is_guess()));
}

fn day(rows: &str) -> Workbook {
    book(format!(
        "job,qty,due,machine,run (min),完工数,waits for,price\n{}",
        rows.replace('@', ",10,2027-02-01,M,")
    ))
}

#[test]
fn the_next_export_finishes_what_is_done_or_gone_but_not_what_is_faulty() {
    let (mut first, saved) = imported(&day("A@1,0,,5\nB@1\nC@1\nD@1\nE@1,,D"));
    let bought = OwnLink { booking_id: "b1".to_owned(), ..OwnLink::default() };
    (first.orders[0].links, first.orders[0].note) = (vec![bought], "gauge 7".to_owned());
    let read = review(&day("A@1,4\nB@1,10\nD@x\nE@1,,D"), &first, &saved.clone().skipping_errors(true));
    assert_eq!(read.faulty.left_out.iter().map(|it| it.row).collect::<Vec<_>>(), [4, 5]);
    let next = change(read);
    assert_eq!((summaries(&next).as_str(), next.finish.join(" ").as_str()), ("A x10 M:10=4", "B C"));
    // The planner's link and note are left to the cluster's merge.
    assert_eq!((next.orders[0].links.len(), next.orders[0].note.as_str()), (0, ""));

    let corrected = book("job,qty,due,machine,run (min),Import problem\nD,10,+9d,M,1,no time");
    assert!(change(review(&corrected, &first, &saved)).finish.is_empty());
    assert!(review(&day("Z@1"), &first, &saved).problems[0].message.english().contains("lacks 5 of the 5"));
}

#[test]
fn saved_rules_cover_the_next_export_s_new_cases() {
    let file = |rows: &str| {
        book(format!("job,qty,due,step,machine,run (min)\n{}", rows.replace('@', ",10,2027-02-01,")))
    };
    let (first, saved) = imported(&file("A@1,Saw,1\nA@1,VMC,1\nB@1,Saw,x"));
    let next = review(&file("A@1,L1,1\nA@1,L2,1\nB@1,Saw,1\nB@2,VMC,"), &first, &saved);
    assert_eq!(next.faulty.orders, 1);
    assert_eq!(summaries(&change(next)), "A x10 L1:10 L2:10");
}

#[test]
fn bad_input_names_its_cell() {
    for (rows, place, text) in [
        ("A@1,,B\nB@1,,A", "G2", "A waits for B, which leads to a cycle"),
        ("A@1,30", "F2", "30 pieces are done"),
        ("A@1,,Z", "G2", "neither in the export nor open"),
        ("A@", "E2", "has no time"),
        ("A@9000", "E2", "takes 1500 hours"),
        ("A,10,2027-02-01,,1", "D2", "fill it in"),
    ] {
        let read = review(&day(rows), &OwnChange::default(), &Mapping::default());
        let mut problems = read.problems.iter();
        assert!(
            problems
                .any(|it| format!("{}{}", it.column, it.row) == place && it.message.english().contains(text)),
            "{:#?}",
            read.problems
        );
    }
}

#[test]
fn a_person_can_assign_any_sheet_column_or_machine() {
    let file = files(&[("x", "甲,乙,丙\nT,W,2"), ("y", "子,丑,寅,卯\nA,T,10,+9d")]);
    let answers = "[sheets]\n'(甲,乙,丙)' = 'routing'\n'(子,丑,寅)' = 'orders'\n[columns]\n'routing: 甲' = 'part'\n'routing: 乙' = 'machine'
'routing: 丙' = 'run (min)'\n'子' = 'order'\n'丑' = 'part'\n'寅' = 'quantity'\n'卯' = 'due'\n[machines]\nW = 'W1, W2'\n[rules]\nmissing-orders = 'keep'";
    assert_eq!(summaries(&imported_with(&file, mapping(answers)).0), "A x10 W1|W2:20");
}
