//! What a daily export tells the merge, and exports that are cut short.

use crate::book;
use crate::mapping::mapping;
use crate::own::{at, change, imported, review, review_planned, summaries};
use millpool_proto::v1::{
    OwnChange, OwnLink, OwnOrderStatus, OwnOrderView, OwnOutsideProgress, OwnOutsideStatus, OwnOutsideView,
    OwnStep, OwnStepView,
};
use millpool_tables::{Mapping, Workbook};

/// `@` stands for a quantity of 100 and a due date.
fn export(titles: &str, rows: &str) -> Workbook {
    book(format!("工单号,数量,交期,工序号,设备,{titles}\n{}", rows.replace('@', ",100,2027-01-29,")))
}

fn describe(step: &OwnStep) -> String {
    let Some(progress) = &step.progress else { return "unknown".to_owned() };
    let mut text = format!("{}{}", progress.pieces_done, if progress.is_counted() { "" } else { "+" });

    text.extend((progress.pieces_scrapped > 0).then(|| format!(" scrap {}", progress.pieces_scrapped)));
    text.extend(progress.is_done.then_some(" done"));
    text.extend(progress.is_running.then_some(" runs"));
    text.extend(progress.may_be_running.then_some(" may run"));
    text.extend(progress.outside.map(|it| format!(" {} {:?}", step.outside_step, it.status())));
    text
}

/// The first order's steps. `+` marks a number of pieces that is no count.
fn progress(change: &OwnChange) -> String {
    Vec::from_iter(change.orders[0].steps.iter().map(describe)).join(", ")
}

#[test]
fn progress_says_only_what_the_export_knows() {
    for (titles, first, second, expected) in [
        ("状态", "生产中", "生产中", "unknown, unknown"),
        ("完工数量", "0", "0", "unknown, unknown"),
        ("完工数量", "30", "30", "30+ may run, 30+ may run"),
        ("完工数量", "30", "0", "30 may run, 0 may run"),
        ("工序完成数量", "30", "", "30 may run, 0+ may run"),
        ("工序完成数量", "100", "0", "100 done, 0+ may run"),
        ("工序状态", "进行中", "未完成", "0+ runs, 0+"),
        ("工序状态", "已完成", "未完成", "100+ done, 0+ may run"),
        ("工序合格数,工序报废数,工序状态", "80,20,已完成", "0,0,未开始", "80 scrap 20 done, 0+"),
        ("工序合格数,工废,料废", "80,15,5", "10", "80 scrap 20 done, 10 may run"),
        ("工序合格数,报废数", "100,3", "0", "100 done, 0+ may run"),
        ("完工数量,报废数", "30,5", "30,5", "30+ may run, 30+ scrap 5 may run"),
    ] {
        let file = export(&format!("单件工时(分),{titles}"), &format!("A@10,L,2,{first}\nA@20,M,2,{second}"));
        assert_eq!(progress(&imported(&file).0), expected, "{titles}");
    }
}

#[test]
fn a_planners_edits_do_not_change_what_is_read() {
    let file = export("单件工时(分)", "A@10,L,2");
    let (first, saved) = imported(&file);
    assert_eq!(first.orders[0].steps[0].number, "10");

    let mut edited = first.clone();
    let order = &mut edited.orders[0];
    order.note = "gauge 7".into();
    order.release_s = at("2027-01-09");
    order.links = vec![OwnLink { booking_id: "b1".into(), ..Default::default() }];
    order.steps[0].machines_max = 2;

    assert_eq!(change(review(&file, &edited, &saved)).orders, first.orders);
}

#[test]
fn a_pause_holds_the_order() {
    let held = |change: &OwnChange| Vec::from_iter(change.orders.iter().map(|order| order.is_held));
    for (title, paused) in [("状态", "暂停"), ("工序状态", "On hold"), ("备注", "暂停"), ("暂停", "是")]
    {
        let file = export(&format!("单件工时(分),{title}"), &format!("A@10,L,2,{paused}\nB@10,L,2"));
        assert_eq!(held(&imported(&file).0), [Some(true), Some(false)], "{title}");
    }

    let (first, _) = imported(&export("单件工时(分)", "A@10,L,2"));
    assert_eq!(held(&first), [None]);
    let released = mapping("statuses.'状态: 暂停' = 'skip'\nrules.missing-orders = 'finished'");
    let file = export("单件工时(分),状态", "A@10,L,2,暂停\nB@10,L,2,暂停");
    assert_eq!(held(&change(review(&file, &first, &released))), [Some(true)]);
}

#[test]
fn outside_steps_have_a_state() {
    for (rows, expected, wait_d) in [
        ("A@10,L,2,,,done\nA@20,,,V,2,open", "100+ done V Open", 2),
        ("A@10,L,2,,,done\nA@20,,,V,2,已发出", "100+ done V Sent", 2),
        ("A@10,L,2,,,started\nA@20,,,V,2,started", "0+ runs V Open", 2),
        ("A@10,L,2,,,done\nA@20,,,V,2,已回厂\nA@30,M,2,,,未开始", "100+ done V Returned, 0+", 2),
        ("A@10,L,2,,,done\nA@20,,,V,2,started\nA@30,,,W,3,open", "100+ done V, W Sent", 5),
        ("A@10,L,2,,,done\nA@20,,,V,2,done\nA@30,,,W,3,open", "100+ done V, W Open", 5),
        ("A@20,,,V,2,started\nB@10,L,2,,,open", "100+ done V Sent", 2),
    ] {
        let (read, _) = imported(&export("单件工时(分),外协厂,外协天数,工序状态", rows));
        assert_eq!(progress(&read), expected);
        assert_eq!(read.orders[0].steps[0].wait_s, wait_d * 86_400);
        assert_eq!(read.orders[0].steps[0].is_carrier, rows.starts_with("A@20"));
        assert_eq!(read.orders[0].release_s, 0);
    }
}

#[test]
fn dates_give_the_state_of_an_outside_step() {
    for (returned, status, back) in [
        ("", OwnOutsideStatus::Sent, "2027-01-06 17:00"),
        ("2027-01-03", OwnOutsideStatus::Returned, "2027-01-03"),
    ] {
        let rows = format!("A@10,L,2\nA@20,,,V,2027-01-02,2027-01-06,{returned}\nA@30,M,2");
        let (read, _) = imported(&export("单件工时(分),外协厂,发出日期,预计回厂日期,实际回厂日期", &rows));

        let before = read.orders[0].steps[0].progress.as_ref().unwrap();
        let expected = OwnOutsideProgress {
            status: status.into(),
            sent_at_s: at("2027-01-02"),
            back_at_s: at(back),
            ..Default::default()
        };
        assert!(before.is_done);
        assert_eq!(before.outside, Some(expected));
    }
}

#[test]
fn dropped_steps_are_finished_and_the_others_keep_their_times() {
    let rows = ["A@10,S,3,,", "A@20,L,3,,", "A@30,,3,V,2", "A@40,M,3,,"];
    let from = |row: usize| export("Total Hours,外协厂,外协天数", &rows[row..].join("\n"));
    let (mut known, saved) = imported(&from(0));

    for (row, expected) in [
        (1, "100+ done, 0+ may run V Open, 0+ may run"),
        (2, "100+ done, 100+ done V Open, 0+ may run"),
        (3, "100+ done, 100+ done V Returned, 0+ may run"),
    ] {
        known.orders = change(review(&from(row), &known, &saved)).orders;
        let times = Vec::from_iter(known.orders[0].steps.iter().map(|step| (step.lot_s, step.wait_s)));

        assert_eq!(progress(&known), expected);
        assert_eq!(times, [(3600, 0), (3600, 2 * 86_400), (3600, 0)]);
        assert_eq!(change(review(&from(row), &known, &saved)).orders, known.orders);
    }
}

/// Eight orders, up to the first occurrence of `end`.
fn cut_before(end: &str) -> Workbook {
    let rows = ('A'..='H').map(|order| format!("{order}@10,L,2,done\n{order}@20,M{order},25,open\n"));
    export("单件工时(分),工序状态", rows.collect::<String>().split(end).next().expect("a first part"))
}

#[test]
fn an_export_that_is_cut_short_is_refused_with_the_suggested_answers() {
    let (first, _) = imported(&cut_before("Z"));
    let saved = mapping("[rules]\nmissing-orders = 'finished'\norders-with-errors = 'skip'");

    for (end, question) in [
        ("H,25", "middle of row 17"),
        ("H@20", "no longer has its step '20 MH'"),
        ("E@10", "lacks 4 of the 8"),
    ] {
        for layout in [saved.clone(), Mapping::default()] {
            let asked = review(&cut_before(end), &first, &layout);
            assert!(
                asked.problems.iter().any(|it| it.question && it.message.english().contains(question)),
                "{end}"
            );

            let suggested = mapping(&asked.mapping_json()).skipping_errors(true);
            assert!(review(&cut_before(end), &first, &suggested).content.is_none(), "{end}");
        }
    }

    let confirmed = review(&cut_before("H@20"), &first, &saved).mapping_json().replace("refuse", "take");
    assert_eq!(change(review(&cut_before("H@20"), &first, &mapping(&confirmed))).finish, ["H"]);
}

#[test]
fn orders_that_the_plan_has_complete_vanish_without_a_question() {
    let (first, _) = imported(&cut_before("Z"));
    let saved = mapping("rules.missing-orders = 'finished'");
    let file = cut_before("B@10");

    for read in [
        review_planned(&file, &first, &Mapping::default(), |view| view.is_assumed_done = true),
        review_planned(&file, &first, &saved, |view| view.completes_at_s = at("2027-01-04 10:00")),
    ] {
        let next = change(read);
        assert_eq!(summaries(&next), "A x100 L:200=100 MA:2500");
        assert_eq!(next.finish.concat(), "BCDEFGH");
    }
}

#[test]
fn a_spreadsheet_leaves_the_orders_that_an_erp_has_synced() {
    let (first, _) = imported(&cut_before("Z"));

    for rules in [Mapping::default(), mapping("rules.missing-orders = 'finished'")] {
        let read = review_planned(&cut_before("B@10"), &first, &rules, |view| {
            view.is_assumed_done = true;
            view.is_synced = view.order.as_ref().is_some_and(|order| order.reference != "C");
        });
        assert_eq!(change(read).finish, ["C"]);
    }
}

#[test]
fn one_missing_order_is_questioned_if_it_is_far_from_done() {
    let (first, _) = imported(&cut_before("Z"));
    let saved = mapping("rules.missing-orders = 'finished'");
    let file = cut_before("H@10");
    let doubts: [fn(&mut OwnOrderView); 3] = [
        |view| view.set_status(OwnOrderStatus::Held),
        |view| view.completes_at_s = at("2027-01-09"),
        |view| {
            let outside =
                Some(OwnOutsideView { status: OwnOutsideStatus::Sent.into(), ..Default::default() });
            view.steps = vec![OwnStepView { outside, ..Default::default() }];
        },
    ];

    for doubt in doubts {
        let asked = review_planned(&file, &first, &saved, doubt);
        assert!(
            asked.problems.iter().any(|it| it.question && it.message.english().contains("lacks 1 of the 8"))
        );
    }

    let nearly_done = review_planned(&file, &first, &saved, |view| view.completes_at_s = at("2027-01-05"));
    assert_eq!(change(nearly_done).finish, ["H"]);
}

#[test]
fn a_step_that_a_planner_has_added_is_not_lost_from_the_export() {
    let file = export("单件工时(分)", "A@10,L,2");
    let (first, saved) = imported(&file);

    let mut edited = first.clone();
    edited.orders[0].steps.push(OwnStep { name: "返修".into(), lot_s: 3600, ..Default::default() });

    assert_eq!(change(review(&file, &edited, &saved)).orders, first.orders);
}
