//! An import as a merge of the last export, the new one and the plan.

use super::*;

fn exporting(orders: impl IntoIterator<Item = OwnOrder>) -> OwnChange {
    OwnChange { is_import: true, ..adding(orders) }
}

fn import(alliance: &mut Alliance, order: &OwnOrder, progress: &[Stated]) -> Draft {
    apply(alliance, exporting([with(order, progress)])).unwrap()
}

fn with(order: &OwnOrder, progress: &[Stated]) -> OwnOrder {
    let mut order = order.clone();
    order.steps.iter_mut().zip(progress).for_each(|(step, stated)| step.progress = Some(stated.clone()));
    order
}

fn running(pieces_done: u32) -> Stated {
    Stated { pieces_done, is_running: true, ..Stated::default() }
}

fn sent(stage: OutsideStage, back_at: i64) -> Stated {
    Stated {
        pieces_done: 60,
        outside: Some(StatedOutside { stage, sent_at: 0, back_at }),
        ..Stated::default()
    }
}

fn plated(steps: &[(&str, u32)]) -> OwnOrder {
    let mut order = job("A", 60, steps);
    order.steps[0].wait_s = 20 * 3600;
    order.steps[0].outside_step = "电镀".into();
    order
}

#[test]
fn a_running_step_keeps_its_end_unless_a_count_contradicts_it() {
    for (count, end_h) in [(0, 60), (24, 60), (25, 60), (23, 61), (10, 74), (40, 44)] {
        let mut alliance = shop(false);
        let order = job("A", 99, &[("m1", 60)]);
        import(&mut alliance, &order, &[running(0)]);

        alliance.tick(hour(24));
        import(&mut alliance, &order, &[running(count)]);

        assert_eq!(minutes(&alliance, "A", 0).1, end_h * 60, "{count}");
    }
}

#[test]
fn what_an_export_calls_open_is_not_made() {
    for (progress, end_h) in [(vec![running(0)], 26), (vec![Stated::default()], 32), (Vec::new(), 32)] {
        let mut alliance = shop(false);
        let order = job("A", 20, &[("m1", 8)]);
        import(&mut alliance, &order, &progress);
        alliance.tick(hour(24));
        assert!(own(&alliance).is_assumed_done(view(&alliance, "A")));

        import(&mut alliance, &order, &progress);

        assert_eq!(
            (view(&alliance, "A").status, minutes(&alliance, "A", 0).1),
            (OwnStatus::Late, end_h * 60)
        );
    }
}

#[test]
fn a_planners_values_stay_until_the_export_changes_them() {
    let mut alliance = shop(false);
    let exported = OwnOrder { priority: Priority::Normal, ..job("A", 99, &[("m1", 8)]) };
    import(&mut alliance, &exported, &[]);
    let mut edited =
        OwnOrder { priority: Priority::High, note: "急".into(), ..job("A", 50, &[("m2", 8), ("bench", 1)]) };
    edited.steps[1].name = "deburr".into();
    add(&mut alliance, [edited]);
    assert!(import(&mut alliance, &exported, &[]).changes_nothing);

    let before = alliance.state.clone();
    import(&mut alliance, &OwnOrder { due: hour(70), ..exported }, &[]);

    let of = view(&alliance, "A");
    assert_eq!((of.order.due, of.order.priority, of.order.note.as_str()), (hour(70), Priority::High, "急"));
    assert_eq!((of.route.len(), of.route[0].machine), (2, Some(1)));
    let overruled = own(&alliance).overruled(before.own_plan(&ya()).unwrap().order(0), of);
    let expected = format!("A, due date: the export's {} replaces your {}", hour(70), hour(50));
    assert_eq!(overruled.iter().map(|it| it.english()).collect::<Vec<_>>(), [expected]);
}

#[test]
fn an_export_that_knows_less_undoes_no_report() {
    for reports_progress in [false, true] {
        let mut alliance = shop(reports_progress);
        let order = job("A", 999, &[("m1", 60), ("m2", 60)]);
        import(&mut alliance, &order, &[running(5), Stated::default()]);
        add(&mut alliance, [with(&order, &[running(60), running(30)])]);

        alliance.tick(hour(24));
        import(&mut alliance, &order, &[running(50), running(10)]);

        let route = view(&alliance, "A").route;
        assert_eq!((route[0].stage, route[1].pieces_counted()), (Stage::Done, 30));
    }
}

#[test]
fn scrap_reduces_the_pieces_that_are_left_and_those_of_later_steps() {
    let mut alliance = shop(false);
    import(
        &mut alliance,
        &job("A", 99, &[("m1", 6), ("m2", 6)]),
        &[Stated { pieces_scrapped: 10, ..running(20) }],
    );

    assert_eq!(view(&alliance, "A").route.iter().map(|task| task.pieces).collect::<Vec<_>>(), [30, 50]);
    assert_eq!(minutes(&alliance, "A", 1), (180, 480));
}

#[test]
fn overdue_parts_are_not_assumed_back_and_other_work_goes_ahead() {
    let mut alliance = shop(false);
    let order = plated(&[("m1", 1), ("m2", 8)]);
    let away = [sent(OutsideStage::Sent, 0), Stated::default()];
    import(&mut alliance, &order, &away);
    add(&mut alliance, [OwnOrder { release: hour(24), ..job("B", 999, &[("m2", 2)]) }]);

    alliance.tick(hour(24));
    import(&mut alliance, &order, &away);
    assert_eq!((minutes(&alliance, "B", 0).0, minutes(&alliance, "A", 1).0), (24 * 60, 48 * 60));

    alliance.tick(hour(100));
    let outside = own(&alliance).outside(view(&alliance, "A"), 0).unwrap();
    assert_eq!(
        (outside.stage, outside.is_overdue, outside.expected_at),
        (OutsideStage::Sent, true, Some(hour(20)))
    );
    assert_eq!(view(&alliance, "A").route[1].stage, Stage::Waiting);

    import(&mut alliance, &order, &[sent(OutsideStage::Returned, 0), Stated::default()]);
    assert_eq!(minutes(&alliance, "A", 1).0, 100 * 60);
}

#[test]
fn a_persons_date_for_a_vendor_outlasts_an_unchanged_export() {
    let mut alliance = shop(false);
    let order = plated(&[("m1", 1)]);
    import(&mut alliance, &order, &[sent(OutsideStage::Sent, hour(30))]);
    let progress = StatedOutside { stage: OutsideStage::Sent, sent_at: 0, back_at: hour(70) };
    let outside_reports = vec![OutsideReport { reference: "A".into(), step: 0, progress }];
    apply(&mut alliance, OwnChange { outside_reports, ..Default::default() }).unwrap();

    alliance.tick(hour(48));
    import(&mut alliance, &order, &[sent(OutsideStage::Sent, hour(30))]);
    assert_eq!(view(&alliance, "A").outlook.completes_at, Some(hour(70)));

    alliance.tick(hour(200));
    assert_eq!(view(&alliance, "A").status, OwnStatus::Late);
}

#[test]
fn an_older_export_is_doubted() {
    let mut alliance = shop(false);
    let order = job("A", 99, &[("m1", 60)]);
    import(&mut alliance, &order, &[running(30)]);

    for (count, is_older) in [(10, true), (30, false), (40, false)] {
        assert_eq!(
            own(&alliance).looks_older(&exporting([with(&order, &[running(count)])])).is_some(),
            is_older
        );
    }
}

#[test]
fn a_preview_outlasts_a_change_at_another_plant_but_not_at_its_own() {
    let mut alliance = shop(true);
    alliance.plant(plant("ya-2", "ya"));
    let orders = [job("slow", 99, &[("drill", 8)]), job("quick", 2, &[("drill", 1)])];
    let draft =
        drafted(&alliance, OwnChange { machines: vec![always("drill")], ..adding(orders) }, false).unwrap();
    let preview = Preview {
        after: alliance.state.with_own_edit(&draft.edit).unwrap(),
        before: alliance.state.clone(),
        draft,
    };

    let other = PlantId::trusted("ya-2");
    let machines = vec![MachineSettings { plant: other.clone(), ..always("press") }];
    apply(
        &mut alliance,
        OwnChange { machines, ..adding([OwnOrder { plant: other, ..job("X", 0, &[("press", 1)]) }]) },
    )
    .unwrap();
    let edit = preview.edit_for(&alliance.state).unwrap();
    commit(&mut alliance, edit).unwrap();

    assert_eq!([minutes(&alliance, "quick", 0), minutes(&alliance, "X", 0)], [(0, 60); 2]);
    assert_eq!(preview.edit_for(&alliance.state).unwrap_err().reason, Reason::RevisionMismatch);
}
