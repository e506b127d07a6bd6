//! Dispatch lists and statements as files.

use crate::clock;
use calamine::{Data, Reader as _, Xlsx};
use millpool_proto::v1::{
    Assignment, DispatchNotice, EntryKind, GetPlanResponse, LedgerItem, OperationState, OwnOrder,
    OwnOrderView, OwnPieces, OwnStep, OwnStepView, PlanEntry, Statement, StatementLine, StatementPart,
};
use millpool_tables::write::{Format, Language};
use millpool_tables::{billing, export};
use std::io::Cursor;

#[test]
fn a_plan_has_a_last_column_for_notices_only_if_there_are_any() {
    let csv = |notices: &[DispatchNotice], language| {
        let entry = PlanEntry {
            assignment: Some(Assignment::default()),
            notices: notices.iter().map(|notice| *notice as i32).collect(),
            ..Default::default()
        };
        let plan = GetPlanResponse { entries: vec![entry], ..Default::default() };
        let bytes = export::plan(&plan, &[], &clock().zone, language).write(Format::Csv).expect("a table");
        let text = String::from_utf8(bytes).expect("text");
        text.lines().filter_map(|line| line.rsplit(',').next()).map(str::to_owned).collect::<Vec<_>>()
    };
    let both = [DispatchNotice::NotAccepted, DispatchNotice::FirstArticleRequired];
    assert_eq!(csv(&[], Language::English), ["then", ""]);
    assert_eq!(csv(&both, Language::English), ["notices", "not accepted yet; first article needed"]);
    assert_eq!(csv(&both, Language::Chinese), ["注意事项", "尚未接单；需首件确认"]);
}

#[test]
fn every_form_of_a_statement_gives_the_cause_of_a_line_without_evidence() {
    let note = "替代工厂差价 / The stand-in costs more";
    let item = LedgerItem { kind: EntryKind::Compensation.into(), note: note.into(), ..Default::default() };
    let line = StatementLine { item: Some(item), amount_fen: -30_000, ..Default::default() };
    let statement = Statement { lines: vec![line], ..Default::default() };
    assert!(billing::page(&statement).contains(note));
    let file = |format| billing::statement(&statement, Language::Chinese, format).expect("a file");
    assert!(String::from_utf8_lossy(&file(Format::Csv)).contains(note));
    let mut workbook = Xlsx::new(Cursor::new(file(Format::Xlsx))).expect("a workbook");
    let lines = workbook.worksheet_range_at(0).expect("a sheet").expect("readable");
    assert!(lines.used_cells().any(|(.., cell)| *cell == Data::String(note.into())));
}

#[test]
fn a_plan_shows_a_paused_job_with_its_count() {
    let state = OperationState::Running.into();
    let assignment = Some(Assignment { state, paused_at_s: 60, pieces_good: 8, ..Default::default() });
    let plan = GetPlanResponse {
        entries: vec![PlanEntry { assignment, ..Default::default() }],
        ..Default::default()
    };

    let bytes =
        export::plan(&plan, &[], &clock().zone, Language::English).write(Format::Csv).expect("a table");
    let csv = String::from_utf8(bytes).expect("text");
    assert!(csv.contains(",then,made before the pause") && csv.contains(",paused,"), "{csv}");
    assert!(csv.trim_end().ends_with(",8"), "{csv}");
}

#[test]
fn a_parts_amounts_have_columns_that_add_up() {
    let part = StatementPart {
        quantity: 20,
        piece_price_fen: Some(1_842),
        work_fen: 36_840,
        delivery_fen: 6_000,
        trips_fen: 1_500,
        late_credit_fen: -260,
        difference_fen: -7,
        earlier_fen: 10_000,
        amount_fen: 34_073,
        ..Default::default()
    };
    let statement = Statement { parts: vec![part], ..Default::default() };

    let csv = billing::statement_parts(&statement, Language::English, Format::Csv).expect("a file");
    let csv = String::from_utf8(csv).expect("text");
    assert!(csv.contains(",20,18.42,100,340.73,"), "{csv}");
    assert!(csv.trim_end().ends_with(",368.4,75,0,0,-2.6,0,-0.07"), "{csv}");

    let cells = ["18.42", "368.40", "75.00", "-2.60", "-0.07", "-100.00", "340.73"];
    let row: String = cells.map(|cell| format!("<td class=number>{cell}</td>")).concat();
    assert!(billing::page(&statement).contains(&row));
}

#[test]
fn own_exports_tell_counted_pieces_from_assumed_ones() {
    let pieces = OwnPieces { running: 40, done: 60, done_known: 25, is_assumed: true, ..Default::default() };
    let view = OwnOrderView {
        order: Some(OwnOrder { quantity: 100, steps: vec![OwnStep::default()], ..Default::default() }),
        steps: vec![OwnStepView { pieces: Some(pieces), ..Default::default() }],
        ..Default::default()
    };
    let csv =
        |table: millpool_tables::write::Table| String::from_utf8(table.write(Format::Csv).unwrap()).unwrap();

    let orders = csv(export::own_orders(std::slice::from_ref(&view), &clock().zone, Language::English));
    assert!(orders.trim_end().ends_with("yes,,,25,35,"), "{orders}");

    let plan = export::WholePlan { own_orders: vec![view], ..Default::default() };
    let steps = csv(plan.table(&clock().zone, Language::English));
    assert!(steps.contains(",1,40,") && steps.trim_end().ends_with("yes,35"), "{steps}");
}
