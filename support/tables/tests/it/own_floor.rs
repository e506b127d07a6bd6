//! Exports from a floor that departs from the plan.

use crate::mapping::mapping;
use crate::own::{at, change, imported, imported_with, review, review_planned, summaries};
use crate::{book, catalogue, clock};
use millpool_proto::v1::OwnOutsideStatus::{Open, Returned, Sent, Unspecified};
use millpool_proto::v1::{
    BoardMachine, OwnChange, OwnMachine, OwnOrderView, OwnOutsideProgress, OwnOutsideView, OwnProgress,
    OwnStepStatus, OwnStepView, Window,
};
use millpool_tables::own::{self, Shop};
use millpool_tables::{Mapping, Workbook};

const DAY_S: u32 = 86_400;
const HOUR_S: u32 = 3600;

/// `@` stands for a quantity of 100 and a due date.
fn export(titles: &str, rows: &str) -> Workbook {
    book(format!("工单号,数量,交期,工序号,设备,{titles}\n{}", rows.replace('@', ",100,2027-01-29,")))
}

fn with_vendors(titles: &str, rows: &str) -> Workbook {
    export(&format!("单件工时(分),外协厂,外协天数,{titles}"), rows)
}

fn progress(change: &OwnChange, step: usize) -> OwnProgress {
    change.orders[0].steps[step].progress.clone().expect("progress")
}

fn outside(change: &OwnChange) -> OwnOutsideProgress {
    progress(change, 0).outside.unwrap_or_default()
}

/// The whole time of each step, the time that it has left, both in hours, and whether it is done.
fn hours(change: &OwnChange) -> Vec<(u32, Option<u32>, bool)> {
    let steps = change.orders[0].steps.iter();
    steps
        .map(|step| {
            let progress = step.progress.clone().unwrap_or_default();
            (step.lot_s / HOUR_S, progress.run_left_s.map(|left_s| left_s / HOUR_S), progress.is_done)
        })
        .collect()
}

#[test]
fn vendors_that_are_over_stay_in_the_route() {
    let rows =
        ["A@10,L,2,,,done", "A@20,,,U,5,done", "A@30,,,V,3,started", "A@40,,,W,1,open", "A@50,M,2,,,open"];
    let from = |row: usize| with_vendors("工序状态", &rows[row..].join("\n"));
    let (whole, saved) = imported(&from(0));
    let dropped = change(review(&from(2), &whole, &saved));

    for read in [whole, dropped] {
        let step = &read.orders[0].steps[0];
        assert_eq!((step.outside_step.as_str(), step.wait_s), ("U, V, W", 9 * DAY_S));
        assert_eq!((outside(&read).status(), outside(&read).passed_s), (Sent, 5 * DAY_S));
        assert_eq!(progress(&read, 0).outside_step_left, "V, W");
    }
}

#[test]
fn a_dropped_first_vendor_stays_in_the_route() {
    let (first, saved) = imported(&with_vendors("", "A@10,,,V,4\nA@20,M,2"));
    let next = change(review(&with_vendors("", "A@20,M,2"), &first, &saved));

    assert_eq!((next.orders[0].steps[0].wait_s, outside(&next).status()), (4 * DAY_S, Returned));
}

#[test]
fn a_finished_step_keeps_its_times_and_its_wait() {
    let file = |rows| export("单件工时(分),等待时间(小时),工序状态", rows);
    let (first, saved) = imported(&file("A@10,L,2,8,open\nA@20,M,2,,open"));
    let next = change(review(&file("A@10,L,0,8,done\nA@20,M,2,,started"), &first, &saved));

    let step = &next.orders[0].steps[0];
    assert_eq!((step.cycle_ms, step.wait_s), (120_000, 8 * HOUR_S));
}

#[test]
fn lead_times_can_be_in_working_days() {
    for (title, cell, is_working) in [
        ("外协天数", "5", false),
        ("外协天数", "5个工作日", true),
        ("外协周期(工作日)", "5", true),
        ("外协周期(工作日)", "5天", false),
        ("外协工作日", "5", true),
        ("Vendor Lead Time (working days)", "5", true),
        ("Vendor Lead Business Days", "5", true),
        ("Vendor Lead Days", "5 working days", true),
    ] {
        let file = export(&format!("单件工时(分),外协厂,{title}"), &format!("A@10,L,2\nA@20,,,V,{cell}"));
        let step = imported(&file).0.orders.remove(0).steps.remove(0);
        assert_eq!((step.wait_s, step.waits_working_days), (5 * DAY_S, is_working), "{title}: {cell}");
    }

    let answers = mapping("columns.'外协天数' = 'vendor-time (working days)'\nrules.missing-orders = 'keep'");
    let (read, _) = imported_with(&with_vendors("", "A@10,L,2\nA@20,,,V,5\nA@30,,,W,2d"), answers);
    let step = &read.orders[0].steps[0];
    assert_eq!((step.wait_s, step.waits_working_days), (7 * DAY_S, true));
}

#[test]
fn parts_are_unsent_only_where_the_export_shows_it() {
    for (title, status, others, is_unsent) in [
        ("", "未发出", "", true),
        ("", "open", "", false),
        ("", "open", "B@10,L,2,,,started", false),
        ("", "open", "B@10,L,2,,,done\nB@20,,,V,2,已发出", true),
        ("", "未回厂", "B@10,L,2,,,done\nB@20,,,V,2,已发出", false),
        ("发出日期", "open", "", true),
    ] {
        let rows = format!("A@10,L,2,,,done\nA@20,,,V,2,{status}\n{others}");
        let state = outside(&imported(&with_vendors(&format!("工序状态,{title}"), &rows)).0);
        assert_eq!((state.status(), state.is_unsent), (Open, is_unsent), "{title} {status} {others}");
    }
}

#[test]
fn parts_stay_unsent_on_a_day_when_no_vendor_has_any() {
    let file = with_vendors("工序状态", "A@10,L,2,,,done\nA@20,,,V,2,open");
    let (yesterday, answers) = imported(&file);
    let now_s = clock().now.as_second();

    for (status, leaves_s, is_unsent) in
        [(Open, -86_400, true), (Sent, -86_400, false), (Open, 86_400, false)]
    {
        let plan = |view: &mut OwnOrderView| {
            let window = Some(Window { start_s: now_s + leaves_s, end_s: now_s + 3 * 86_400 });
            let outside = Some(OwnOutsideView { status: status.into(), window, ..Default::default() });
            view.steps =
                vec![OwnStepView { status: OwnStepStatus::Done.into(), outside, ..Default::default() }];
        };

        let today = change(review_planned(&file, &yesterday, &answers, plan));
        assert_eq!(outside(&today).is_unsent, is_unsent, "{status:?} from {leaves_s}");
    }
}

#[test]
fn parts_can_be_partly_back() {
    for (vendor, status, pieces_back) in [
        ("60,started,", Sent, 60),
        (",started,2027-01-09", Sent, 10),
        (",started,", Unspecified, 0),
        ("100,done,2027-01-09", Returned, 0),
    ] {
        let rows = format!("A@10,L,2,,,100,done\nA@20,,,V,5,{vendor}\nA@30,M,2,,,10,started");
        let state = outside(&imported(&with_vendors("工序合格数,工序状态,预计回厂日期", &rows)).0);
        assert_eq!((state.status(), state.pieces_back), (status, pieces_back), "{vendor}");
    }
}

#[test]
fn the_return_from_vendors_in_a_row_counts_the_later_ones() {
    let rows = "A@10,L,2,,,done\nA@20,,,V,5,started,2027-01-09\nA@30,,,W,3,open";
    let (read, _) = imported(&with_vendors("工序状态,预计回厂日期", rows));

    assert_eq!(outside(&read).back_at_s, at("2027-01-12 17:00"));
}

#[test]
fn an_open_quantity_that_falls_is_progress() {
    let file =
        |open| book(format!("工单号,未完成数量,交期,设备,单件工时(分)\nA,{open},+9d,L,1\nA,{open},+9d,M,1"));
    let (first, saved) = imported(&file(240));
    let next = |open| change(review(&file(open), &first, &saved));

    let fewer = next(160);
    assert_eq!(summaries(&fewer), "A x240 L:240=80 M:240=80");
    assert_eq!([0, 1].map(|step| progress(&fewer, step).is_counted()), [false, true]);
    assert_eq!(summaries(&next(300)), "A x300 L:300 M:300");
    assert_eq!(next(0).finish, ["A"]);
}

#[test]
fn an_open_quantity_sends_nothing_to_a_last_vendor() {
    let file = |open| {
        book(format!(
            "工单号,未完成数量,交期,设备,单件工时(分),外协厂,外协天数\nA,{open},+9d,L,1\nA,{open},+9d,,,V,2"
        ))
    };
    let (first, saved) = imported(&file(240));

    assert_eq!(summaries(&change(review(&file(160), &first, &saved))), "A x240 L:240=80+48");
}

#[test]
fn open_hours_are_progress() {
    for title in ["剩余工时(小时)", "Hours O/S", "Remaining Hours"] {
        let file = |turn, mill| export(title, &format!("A@10,L,{turn}\nA@20,M,{mill}"));
        let (first, saved) = imported(&file(8, 6));
        let next = |turn, mill| hours(&change(review(&file(turn, mill), &first, &saved)));

        assert_eq!(next(3, 6), [(8, Some(3), false), (6, Some(6), false)], "{title}");
        assert_eq!(next(0, 7), [(8, None, true), (7, Some(7), false)], "{title}");
        assert_eq!(next(3, 0), [(8, Some(3), false), (6, None, false)], "{title}");
    }
}

#[test]
fn an_order_s_open_hours_belong_to_its_last_steps() {
    let file = |left| export("Remaining Hours", &format!("A@10,S,{left}\nA@20,L,{left}\nA@30,M,{left}"));
    let (first, saved) = imported(&file(12));
    let next = |left| hours(&change(review(&file(left), &first, &saved)));

    assert_eq!(next(5), [(4, None, true), (4, Some(1), false), (4, Some(4), false)]);
    assert_eq!(next(15), [(5, Some(5), false); 3]);
}

#[test]
fn hours_that_fall_with_the_open_quantity_are_counted_once() {
    let file = |open, hours| book(format!("Job,Open Qty,Due,Machine,Total Hours\nA,{open},+9d,L,{hours}"));
    let (first, saved) = imported(&file(240, 24));
    let next = |open, left| change(review(&file(open, left), &first, &saved));

    assert_eq!(hours(&next(160, 16)), [(24, Some(16), false)]);
    assert_eq!(hours(&next(160, 24)), [(24, None, false)]);
    assert_eq!(progress(&next(160, 16), 0).pieces_done, 80);
}

#[test]
fn a_former_name_means_the_renamed_machine() {
    let machine = |id: &str, name: &str, former: &str| BoardMachine {
        machine: Some(OwnMachine { id: id.into(), name: name.into(), ..Default::default() }),
        former_names: vec![former.into()],
        ..Default::default()
    };
    let machines = [machine("m1", "Big lathe", "L1"), machine("m2", "Mill", "Big lathe")];
    let shop =
        Shop { plant_id: "hall", machines: &machines, orders: &[], catalogue: &catalogue(), clock: &clock() };

    let file = export("单件工时(分)", "A@10,L1,1\nA@20,Big lathe,1");
    let read = change(own::review(&file, shop, &Mapping::default()));
    assert_eq!(summaries(&read), "A x100 Big lathe:100 Big lathe:100");
    assert!(read.machines.is_empty());
}

#[test]
fn a_machine_that_the_export_renames_is_a_question() {
    let file = |a, b| export("单件工时(分)", &format!("A@10,{a},1\nB@10,{b},1"));
    let (first, saved) = imported(&file("L1", "L1"));

    let asked = review(&file("CNC-7", "CNC-7"), &first, &saved);
    assert!(
        asked.problems.iter().any(|it| it.message.english().contains("'CNC-7' has steps of machine 'L1'"))
    );
    let renamed = change(review(&file("CNC-7", "CNC-7"), &first, &mapping(&asked.mapping_json())));
    assert_eq!((summaries(&renamed).as_str(), renamed.machines.len()), ("A x100 L1:100; B x100 L1:100", 0));

    assert_eq!(change(review(&file("CNC-7", "L1"), &first, &saved)).machines.len(), 1);
}

fn with_counts(rows: &str) -> Workbook {
    export("单件工时(分),外协厂,等待时间(天),工序完成数量,工序状态", rows)
}

fn notes(file: &Workbook) -> String {
    let read = review(file, &OwnChange::default(), &Mapping::default());
    read.notes.iter().map(|note| format!("{}\n", note.english())).collect()
}

#[test]
fn a_later_step_wins_a_contradiction_and_a_note_names_both_rows() {
    for (rows, steps, earlier, later) in [
        ("A@10,L,1,,,40,started\nA@20,M,1,,,80,started", "L:100=80* M:100=80*", 2, 3),
        (
            "A@10,L,1,,,100,done\nA@20,B,1,,,0,open\nA@30,M,1,,,25,started",
            "L:100=100 B:100=25 M:100=25*",
            3,
            4,
        ),
        ("A@10,L,1,,,98\nA@20,M,1,,,99", "L:100=99 M:100=99", 2, 3),
        ("A@10,L,1,,,40,started\nA@20,M,1,,,100,done\nA@30,B,1,,,0,open", "L:100=100 M:100=100 B:100", 2, 3),
        ("A@10,L,1,,,,started\nA@20,,,V,2,,done\nA@30,M,1,,,0,open", "L:100=100 M:100", 2, 3),
        ("A@10,L,1,,,,done\nA@20,,,V,2,,未发出\nA@30,M,1,,,5,started", "L:100=100+48 M:100=5*", 3, 4),
        // A finished last step closes no order that has an open one.
        ("A@10,L,1,,,40,started\nA@20,M,1,,,100,done", "M:100=100 L:100=40*", 2, 3),
    ] {
        let file = with_counts(rows);
        let read = imported(&file).0;
        assert_eq!(summaries(&read), format!("A x100 {steps}"));
        assert!(!outside(&read).is_unsent, "{rows}");

        let names_both = |note: &str| {
            note.contains(&format!(" row {earlier}")) && note.ends_with(&format!("(row {later})"))
        };
        assert!(notes(&file).lines().any(names_both), "{rows}: {}", notes(&file));
    }

    let overlap = with_counts("A@10,L,1,,,80,started\nA@20,M,1,,,40,started");
    assert_eq!(summaries(&imported(&overlap).0), "A x100 L:100=80* M:100=40*");
    assert!(!notes(&overlap).contains("earlier one"));
}

#[test]
fn many_contradictions_share_a_note() {
    let order = |n| format!("A{n}@10,B,1,,,0,open\nA{n}@20,M,1,,,25,started\n");
    let notes = notes(&with_counts(&(0..200).map(order).collect::<String>()));

    assert!(notes.lines().count() < 60 && notes.contains("further steps are ahead"), "{notes}");
}

#[test]
fn an_impossible_count_names_its_row_and_the_other_orders_go_in() {
    let file = with_counts("A@10,L,1,,,300,started\nB@10,L,1,,,0,open");
    let read = review(&file, &OwnChange::default(), &Mapping::default());

    let named = &read.faulty.left_out[0];
    assert!(named.row == 2 && named.message.english().contains("300 pieces are done"), "{named}");
    assert_eq!(summaries(&change(read)), "B x100 L:100");

    let strict = mapping("rules.orders-with-errors = 'refuse'");
    assert!(review(&file, &OwnChange::default(), &strict).content.is_none());
}

#[test]
fn a_lot_can_be_back_a_few_pieces_short() {
    for (turned, treated, date, is_back) in [
        (98, 98, "2026-12-20", true),
        (98, 60, "2026-12-20", false),
        (98, 98, "2027-01-20", false),
        (50, 50, "2026-12-20", false),
    ] {
        let rows = format!("A@10,L,1,,,{turned}\nA@20,,,V,5,{treated},{date}\nA@30,M,1,,,40");
        let read = imported(&with_vendors("工序合格数,实际回厂日期", &rows)).0;

        let turning = progress(&read, 0);
        assert_eq!((turning.pieces_done, turning.is_done), (turned, is_back), "{rows}");
        assert_eq!(outside(&read).status() == Returned, is_back, "{rows}");
    }
}

#[test]
fn a_return_before_the_sending_is_a_note() {
    let rows = "A@10,L,1\nA@20,,,V,5,2026-12-20,2026-12-10\nA@30,M,1";
    let file = with_vendors("发出日期,实际回厂日期", rows);

    assert_eq!(outside(&imported(&file).0).status(), Returned);
    assert!(notes(&file).contains("back before they were sent"));
}
