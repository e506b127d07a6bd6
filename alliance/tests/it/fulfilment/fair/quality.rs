//! Rejections, objections and remakes.

use super::*;
use Action::*;
use millpool_alliance::ledger::{AccountingCommand, Billing, Resolution, RulingReversal};
use millpool_alliance::lots::Whole;
use std::convert::identity;

/// Two operations, of which the first is at fault for `pieces`.
fn rejected(pieces: u32) -> (Shop, u32) {
    let mut shop = booked(|order| Order { due: MONDAY + 20 * DAY, ..order }, &["a", "c"]);
    (0..2).for_each(|k| shop.make(k));
    let job = shop.job("a").id;
    shop.act("bo", RejectParts, shop.lot(), |act| (act.pieces, act.job) = (pieces, job)).unwrap();
    let rejection = shop.t().rejections[0].id;
    (shop, rejection)
}

fn object(shop: &mut Shop, rejection: u32) {
    let entry = shop.contested(rejection);
    shop.act("a", Object, rejection, |act| act.entry = entry).unwrap();
}

fn resolve(shop: &mut Shop, credit_fen: i64) -> Result<(), Refusal> {
    let (account, entry) = (account("bo"), shop.t().rejections[0].disputed_entry);
    let ruling = Resolution {
        account,
        entry,
        credit_fen,
        from_alliance: false,
        remaining_fen: 9000,
        text: "why".into(),
    };
    shop.run("op", Command::Billing(Billing::Resolve(ruling).into()))
}

const ALL: [&str; 4] = ["bo", "a", "c", "op"];

#[test]
fn objecting_and_losing_costs_as_much_as_conceding() {
    let (mut conceded, rejection) = rejected(20);
    let price = conceded.fen(["bo"])[0];
    conceded.act("a", Credit, rejection, |_| ()).unwrap();
    assert_eq!(conceded.fen(ALL), [0, -12_000, 12_000, 0]);
    for by_credit in [true, false] {
        let (mut shop, rejection) = rejected(20);
        object(&mut shop, rejection);
        assert_eq!(resolve(&mut shop, price + 100).unwrap_err().field, "credit_fen");
        if by_credit { resolve(&mut shop, price) } else { shop.step("op", Rule, rejection, Some(0)) }
            .unwrap();
        assert_eq!((shop.fen(ALL), shop.t().todos.len()), (conceded.fen(ALL), 0));
    }
}

#[test]
fn an_overruled_or_withdrawn_rejection_leaves_good_pieces() {
    let ends: [fn(&mut Shop, u32); 3] = [
        |shop, rejection| {
            shop.step("bo", Concede, rejection, None).unwrap();
            shop.answer("bo", TodoKind::InspectParts, AcceptParts);
        },
        |shop, rejection| {
            object(shop, rejection);
            resolve(shop, 0).unwrap();
        },
        // The operator's first ruling was a mistake.
        |shop, rejection| {
            object(shop, rejection);
            resolve(shop, shop.fen(["bo"])[0]).unwrap();
            let (account, entry) = (account("bo"), shop.t().rejections[0].disputed_entry);
            let reversal = RulingReversal { account, entry, credit: None, reason: "why".into() };
            shop.run(
                "op",
                Command::Billing(Billing::Accounting(AccountingCommand::ReverseRuling(reversal)).into()),
            )
            .unwrap();
            shop.step("op", Rule, rejection, Some(20)).unwrap();
        },
    ];
    for end in ends {
        let (mut shop, rejection) = rejected(20);
        let before = shop.fen(ALL);
        end(&mut shop, rejection);
        let pieces = shop.alliance.state.whereabouts(&shop.t(), shop.alliance.booking(&shop.id));
        assert_eq!((pieces.there, pieces.rejected, shop.fen(ALL), shop.t().todos.len()), (20, 0, before, 0));
    }
}

#[test]
fn a_credit_that_silence_granted_can_be_contested() {
    let (mut shop, rejection) = rejected(20);
    let before = shop.fen(ALL);
    shop.wait(4 * DAY);
    assert_eq!(shop.fen(["bo"]), [0]);
    object(&mut shop, rejection);
    shop.step("op", Rule, rejection, Some(20)).unwrap();
    assert_eq!(shop.fen(ALL), before);
}

#[test]
fn rejected_pieces_go_back_and_return_if_they_are_good() {
    let (mut shop, rejection) = rejected(4);
    shop.step("a", RequestReturn, rejection, None).unwrap();
    assert_eq!(shop.to_send(), ["bo a 4"]);
    shop.answer("bo", TodoKind::Send, Send);
    object(&mut shop, rejection);
    shop.step("op", Rule, rejection, Some(3)).unwrap();
    assert_eq!(shop.to_send(), ["a bo 3"]);
}

#[test]
fn a_bill_is_final_only_after_acceptance() {
    let delivered =
        |order| with_options(order, OrderOptions { handover: Some(Handover::Deliver), ..Default::default() });
    let mut shop = fair(CommercialTerms::default());
    let details = millpool_alliance::details::Details {
        contact_name: "仓库".into(),
        contact_phone: "1".into(),
        delivery_address: "Dock A".into(),
        ..Default::default()
    };
    let order: Order = delivered(Order { details: Some(details.clone().into()), ..shaft(1) });
    shop.book(order.clone(), &[("c", MONDAY + 6 * HOUR)]);
    shop.make(0);
    shop.wait(46 * DAY);
    let moved = Order {
        details: Some(
            millpool_alliance::details::Details { delivery_address: "Dock B".into(), ..details }.into(),
        ),
        ..order
    };
    assert!(shop.amend(Order { quantity: 21, ..moved.clone() }, Layout::default()).is_err());
    shop.amend(moved.clone(), Layout::default()).unwrap();
    assert_eq!(shop.alliance.booking(&shop.id).order.details, moved.details);
    shop.answer("c", TodoKind::Send, Send);
    assert!(shop.amend(moved, Layout::default()).is_err(), "the parts have left");
    shop.count("bo", RejectParts, shop.lot(), 20).unwrap();
    shop.answer("c", TodoKind::AnswerRejection, Credit);
    assert_eq!(shop.fen(["bo", "c"]), [0, 0]);
    shop.wait(46 * DAY);
    assert!(shop.alliance.state.ledger().bills().is_empty());
}

#[test]
fn a_company_with_uninspected_parts_cannot_be_closed() {
    use millpool_alliance::people::{AccessChange, CompanyStatus, Membership};
    let mut shop = booked(identity, &["c"]);
    shop.make(0);
    shop.answer("c", TodoKind::Send, Send);
    let close = |shop: &mut Shop| {
        let left = Membership {
            account: account("c"),
            status: CompanyStatus::Left,
            since: 0,
            reason: String::new(),
            is_revoked: false,
        };
        shop.run("op", Command::Access(AccessChange::SetStatus(left).into()))
    };
    assert_eq!(close(&mut shop).unwrap_err().reason, Reason::WrongStatus);
    shop.count("bo", AcceptParts, shop.lot(), 0).unwrap();
    close(&mut shop).unwrap();
}

fn remake(shop: &mut Shop, rejection: u32) -> BookingId {
    shop.review("a", ReviewRule::All);
    let layout = one_lot(2, &[("a", MONDAY + DAY), ("c", MONDAY + DAY + 6 * HOUR)]);
    shop.fulfil("a", Fulfil::Act(Act::new(shop.id, Remake, rejection), layout)).unwrap();
    shop.id.with_lot(1)
}

#[test]
fn a_remake_is_accepted_by_choosing_it_and_has_its_own_date() {
    let (mut shop, rejection) = rejected(2);
    let promised = shop.alliance.booking(&shop.id).promise.by;
    let lot = remake(&mut shop, rejection);
    assert_eq!(
        (shop.job("a").lot, shop.job("a").stage, shop.job("a").review_by),
        (lot, JobStage::Accepted, 0)
    );
    assert!(shop.alliance.booking(&lot).promise.by < MONDAY + 2 * DAY);
    let lots = shop.alliance.state.lots(&lot);
    assert_eq!(shop.alliance.state.promised_by(Whole::of(&lots).unwrap()), promised);
    assert_eq!(shop.alliance.state.order_stage(lot), Some(OrderStage::Remaking));
}

#[test]
fn a_remake_that_is_not_made_becomes_a_credit() {
    let (mut credited, rejection) = rejected(2);
    credited.act("a", Credit, rejection, |_| ()).unwrap();
    let ends: [fn(&mut Shop, BookingId); 3] = [
        |shop, lot| shop.step("bo", DropRemake, shop.t().lots[usize::from(lot.lot())].id, None).unwrap(),
        |shop, lot| {
            shop.on_job("a", DeclineJob, "a").unwrap();
            shop.fulfil("op", Fulfil::Unplaced(Unplaced { lot, extra_fen: 0 })).unwrap();
        },
        |shop, lot| {
            shop.on_job("c", DeclineJob, "c").unwrap();
            assert!(
                !shop.todo("bo").contains(&TodoKind::Send),
                "earlier steps wait while a later one has no plant"
            );
            shop.until(MONDAY + DAY);
            shop.report("a", started(&lot, 0)).unwrap();
            shop.wait(6 * 60);
            shop.report("a", made(lot, 0, 2, 0)).unwrap();
            shop.fulfil("op", Fulfil::Unplaced(Unplaced { lot, extra_fen: 0 })).unwrap();
        },
    ];
    for end in ends {
        let (mut shop, rejection) = rejected(2);
        let lot = remake(&mut shop, rejection);
        end(&mut shop, lot);
        assert_eq!(
            (shop.alliance.booking(&lot).status, shop.fen(ALL)),
            (Status::Cancelled, credited.fen(ALL))
        );
        assert!(!shop.todo("bo").contains(&TodoKind::ResolveShort));
    }
}

#[test]
fn a_first_article_needs_evidence_and_its_rejection_can_be_contested() {
    let mut shop = booked(
        |order| with_options(order, OrderOptions { first_article: true, ..Default::default() }),
        &["c"],
    );
    shop.until(MONDAY + 6 * HOUR);
    shop.report("c", started(&shop.id, 0)).unwrap();
    let job = shop.job("c").id;
    let due = shop.t().todos.iter().find(|todo| todo.kind == TodoKind::SubmitFirstArticle).unwrap().due;
    assert!(due > shop.alliance.now);
    assert_eq!(shop.on_job("c", SubmitFirstArticle, "c").unwrap_err().field, "files");
    shop.act("c", SubmitFirstArticle, job, |act| act.files = vec![drawing(1)]).unwrap();
    shop.on_job("bo", RejectFirstArticle, "c").unwrap();
    shop.on_job("c", Object, "c").unwrap();
    shop.step("op", Rule, job, Some(1)).unwrap();
    assert_eq!(shop.job("c").first_article, Some(FirstArticle::Approved));
}

/// The buyer has signed for the first of two boxes, and the second is on its way.
fn two_boxes() -> Shop {
    let mut shop = booked(identity, &["c"]);
    shop.make(0);
    let first = shop.leg(Cargo::Parts);
    shop.count("c", Send, first, 10).unwrap();
    shop.count("bo", Receive, first, 10).unwrap();
    shop.count("c", Send, shop.leg(Cargo::Parts), 10).unwrap();
    shop
}

#[test]
fn inspecting_one_box_leaves_the_next_open_and_a_withdrawn_rejection_can_be_made_again() {
    let mut shop = two_boxes();
    assert!(shop.count("bo", RejectParts, shop.lot(), 11).is_err());
    shop.count("bo", RejectParts, shop.lot(), 1).unwrap();
    shop.step("bo", Concede, shop.t().rejections[0].id, None).unwrap();
    shop.count("bo", RejectParts, shop.lot(), 4).unwrap();
    shop.step("bo", ReportNotReceived, shop.leg(Cargo::Parts), None).unwrap();
    assert_eq!(shop.todo("c"), [TodoKind::AnswerRejection, TodoKind::ResolveDispute]);
}

#[test]
fn a_remake_leaves_out_credited_pieces_and_ends_if_no_material_comes() {
    let mut shop = two_boxes();
    shop.count("bo", RejectParts, shop.lot(), 3).unwrap();
    shop.answer("c", TodoKind::AnswerRejection, Credit);
    shop.count("bo", RejectParts, shop.lot(), 1).unwrap();
    let act = Act::new(shop.id, Remake, shop.t().rejections[1].id);
    assert!(shop.fulfil("c", Fulfil::Act(act.clone(), one_lot(4, &[("c", MONDAY + DAY)]))).is_err());
    shop.fulfil("c", Fulfil::Act(act, one_lot(1, &[("c", MONDAY + DAY)]))).unwrap();
    shop.wait(4 * DAY);
    shop.act("c", ReportMaterialMissing, shop.t().jobs[1].id, |_| {}).unwrap();
    assert!(!shop.alliance.booking(&shop.id.with_lot(1)).is_open());
    assert_eq!(shop.fen(["bo", "c"]), [9600; 2]);
}

#[test]
fn a_ruling_by_pieces_does_not_add_to_a_reduced_price() {
    let (mut shop, rejection) = rejected(20);
    object(&mut shop, rejection);
    resolve(&mut shop, 3000).unwrap();
    let before = shop.fen(ALL);
    assert!(
        shop.step("op", Rule, rejection, Some(0))
            .unwrap_err()
            .message
            .english()
            .contains("take that ruling back")
    );
    assert_eq!(shop.fen(ALL), before);
}

/// Two pieces are rejected, and the buyer says what it wants.
fn rejected_for(wanted: Remedy) -> (Shop, u32) {
    let mut shop = booked(|order| Order { due: MONDAY + 20 * DAY, ..order }, &["a"]);
    shop.make(0);

    let act = Act {
        text: "why".into(),
        count: Some(2),
        wanted: Some(wanted),
        ..Act::new(shop.id, RejectParts, shop.lot())
    };
    shop.run("bo", Command::act(act)).unwrap();
    let rejection = shop.t().rejections[0].id;
    (shop, rejection)
}

#[test]
fn the_buyers_need_binds_the_plant() {
    for (wanted, granting) in [(Remedy::Remake, Remake), (Remedy::Credit, Credit)] {
        let (shop, rejection) = rejected_for(wanted);
        let state = &shop.alliance.state;
        let plant = state.party(&who("a"), &shop.t()).unwrap();

        assert_eq!(state.actions(&shop.t(), &plant, rejection), [granting, Object, RequestReturn]);
    }
}

#[test]
fn a_wanted_remake_is_owed_until_it_is_booked_or_times_out() {
    let answers: [fn(&mut Shop, u32); 3] = [
        |shop, rejection| shop.act("a", Remake, rejection, |_| ()).unwrap(),
        |shop, _| shop.wait(3 * DAY),
        |shop, rejection| {
            object(shop, rejection);
            shop.step("op", Rule, rejection, Some(0)).unwrap();
        },
    ];
    for (answer, finds_time) in answers.into_iter().flat_map(|answer| [(answer, true), (answer, false)]) {
        let (mut shop, rejection) = rejected_for(Remedy::Remake);
        answer(&mut shop, rejection);
        assert_eq!((shop.alliance.state.owed_remakes(), shop.todo("bo")), (vec![shop.id], vec![]));

        if finds_time {
            let layout = one_lot(2, &[("a", MONDAY + 7 * DAY)]);
            shop.run("op", Command::Arrange { change: Change::Remake { booking: shop.id }, layout }).unwrap();
            assert_eq!(shop.job("a").stage, JobStage::Accepted);
        } else {
            shop.wait(14 * DAY);
            assert_eq!((shop.t().rejections[0].remedy, shop.fen(["bo"])), (Some(Remedy::Credit), [8100]));
        }
        assert_eq!(shop.alliance.state.owed_remakes(), []);
    }
}

#[test]
fn a_corrected_count_cancels_a_remake_that_has_not_started() {
    let (mut shop, rejection) = rejected(2);
    let before = shop.fen(ALL);
    let lot = remake(&mut shop, rejection);

    shop.step("op", Rule, rejection, Some(1)).unwrap();
    assert_eq!(shop.alliance.booking(&lot).status, Status::Cancelled);
    assert_eq!(shop.alliance.state.owed_remakes(), [shop.id], "one piece is still bad");

    shop.step("op", Rule, rejection, Some(2)).unwrap();
    assert_eq!((shop.fen(ALL), shop.alliance.state.owed_remakes()), (before, vec![]));
}

#[test]
fn damages_correct_a_count_whose_remake_has_started() {
    let (mut shop, rejection) = rejected(2);
    let lot = remake(&mut shop, rejection);
    shop.until(MONDAY + DAY);
    shop.report("a", started(&lot, 0)).unwrap();
    let [bo, a, c, op] = shop.fen(ALL);

    assert!(
        shop.step("op", Rule, rejection, Some(2)).unwrap_err().message.english().contains("claim damages")
    );
    shop.for_amount("a", ClaimDamages, rejection, 2100).unwrap();
    shop.for_amount("op", Rule, rejection, 2100).unwrap();
    assert_eq!(shop.fen(ALL), [bo, a + 2100, c, op - 2100]);
}

#[test]
fn a_reversed_ruling_takes_its_owed_remake_back() {
    let (mut shop, rejection) = rejected_for(Remedy::Remake);
    let is_owed = |shop: &Shop| shop.outcome_record().marks.iter().any(|it| it.kind == MarkKind::RemakeAlone);
    object(&mut shop, rejection);
    resolve(&mut shop, 900).unwrap();
    assert!(is_owed(&shop));

    let entry = shop.t().rejections[0].disputed_entry;
    let reversal = RulingReversal { account: account("bo"), entry, credit: None, reason: "why".into() };
    let reverse = Billing::Accounting(AccountingCommand::ReverseRuling(reversal));
    shop.run("op", Command::Billing(reverse.into())).unwrap();
    assert!(!is_owed(&shop));
}

#[test]
fn a_remake_that_silence_granted_can_be_contested_until_it_starts() {
    let (mut shop, rejection) = rejected_for(Remedy::Remake);
    let may_object = |shop: &Shop| {
        let state = &shop.alliance.state;
        let plant = state.party(&who("a"), &shop.t()).unwrap();
        state.actions(&shop.t(), &plant, rejection).contains(&Object)
    };

    shop.wait(3 * DAY);
    let lot = shop.book_remake("op", one_lot(2, &[("a", MONDAY + 7 * DAY)]));
    assert!(may_object(&shop));

    shop.until(MONDAY + 7 * DAY);
    shop.report("a", started(&lot, 0)).unwrap();
    assert!(!may_object(&shop));
    assert_eq!(shop.act("a", Object, rejection, |_| ()).unwrap_err().reason, Reason::WrongStatus);
}

#[test]
fn a_remake_keeps_the_options_but_needs_no_new_first_article() {
    let mut shop = booked(
        |order| {
            with_options(order, OrderOptions { first_article: true, fix_plants: true, ..Default::default() })
        },
        &["c"],
    );
    shop.until(MONDAY + 6 * HOUR);
    shop.report("c", started(&shop.id, 0)).unwrap();
    shop.act("c", SubmitFirstArticle, shop.job("c").id, |act| act.files = vec![drawing(1)]).unwrap();
    shop.on_job("bo", ApproveFirstArticle, "c").unwrap();
    shop.wait(HOUR);
    shop.report("c", made(shop.id, 0, 18, 2)).unwrap();

    let lot = shop.book_remake("bo", one_lot(2, &[("c", MONDAY + 3 * DAY)]));
    let options = shop.alliance.booking(&lot).order.options.clone().unwrap();
    assert_eq!((options.first_article, options.fix_plants), (false, true));
}

#[test]
fn a_later_remake_leaves_the_shown_promise_alone() {
    let mut shop = booked(|order| order, &["c"]);
    let promised = shop.alliance.booking(&shop.id).promise.by;
    shop.until(MONDAY + 6 * HOUR);
    shop.make_now("c", 0, 18);
    let remake = shop.book_remake("bo", one_lot(2, &[("c", MONDAY + 9 * DAY)]));

    let lots = shop.alliance.state.lots(&shop.id);
    assert!(shop.alliance.booking(&remake).promise.by > promised);
    assert_eq!(shop.alliance.state.promised_by(Whole::of(&lots).unwrap()), promised);
}
