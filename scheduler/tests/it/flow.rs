//! What a buyer does, from quote to cancellation; what followers answer; how the plan gets better.

use crate::harness::*;
use millpool_proto::v1::{self, BookingStatus, Objective, OperationState};
use tonic::Code;

fn quote(order: v1::Order) -> v1::QuoteRequest {
    v1::QuoteRequest { order: Some(order), consistency: None }
}

fn list() -> v1::ListBookingsRequest {
    v1::ListBookingsRequest::default()
}

fn confirm(booking_id: &str) -> v1::ConfirmBookingRequest {
    v1::ConfirmBookingRequest { request_id: fresh(), booking_id: booking_id.into() }
}

fn cancel(booking_id: &str) -> v1::CancelBookingRequest {
    v1::CancelBookingRequest { request_id: fresh(), booking_id: booking_id.into(), reason: "changed".into() }
}

#[tokio::test(start_paused = true)]
async fn what_is_over_is_forgotten_though_nobody_asks_for_anything() {
    // A minute of the alliance passes in a second.
    let epoch_ms = (now_s() * 1000).to_string();
    let cluster = Cluster::simulated_with(1, &[("clock-scale", "60"), ("clock-epoch-ms", &epoch_ms)]).await;
    let operator = cluster.operator(0);
    found_alliance(&operator).await;
    let bo = cluster.client(0, "buyer:bo");
    let (given_up, open) =
        (bo.book(order(vec![operation("a", 60)])).await, bo.book(order(vec![operation("a", 60)])).await);
    bo.booking().cancel_booking(cancel(&given_up.id)).await.unwrap();
    assert_eq!(bo.get(&given_up.id).await.unwrap().status(), BookingStatus::Cancelled);
    change_policy(&operator, |policy| policy.history_keep_s = 60).await;
    let forgotten = || async { bo.get(&given_up.id).await.err() };
    let refusal = eventually("a booking to be forgotten", forgotten).await;
    assert_eq!(refusal.code(), Code::NotFound);
    assert!(refusal.message().contains("history_keep_s"), "{refusal:?}");
    assert_eq!(bo.get(&open.id).await.unwrap().status(), BookingStatus::Confirmed);
}

#[tokio::test(start_paused = true)]
async fn a_buyer_is_told_that_nobody_has_begun_what_was_due() {
    // A minute of the alliance passes in a second.
    let epoch_ms = (now_s() * 1000).to_string();
    let cluster = Cluster::simulated_with(1, &[("clock-scale", "60"), ("clock-epoch-ms", &epoch_ms)]).await;
    let operator = cluster.operator(0);
    found_alliance(&operator).await;
    change_policy(&operator, |policy| policy.lead_s = 0).await;
    let bo = cluster.client(0, "buyer:bo");
    let booking = bo.book(order(vec![operation("a", 2)])).await;
    assert!(!booking.at_risk);
    let listed = || async {
        let request = v1::ListBookingsRequest { at_risk_only: true, ..list() };
        bo.booking().list_bookings(request).await.unwrap().into_inner().bookings.pop()
    };
    let told = eventually("the time of its work to pass", listed).await;
    assert!(told.id == booking.id && told.at_risk && told.completes_at_s <= told.promise.unwrap().by_s);
    assert!(bo.get(&booking.id).await.unwrap().at_risk);
    let why = v1::ExplainRequest { booking_id: booking.id, order: None };
    let why = bo.plan().explain(why).await.unwrap().into_inner().reasons;
    assert!(why.iter().any(|reason| reason.contains("no plant has reported its start")), "{why:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_buyer_quotes_holds_confirms_follows_and_cancels() {
    let cluster = Cluster::start(1).await;
    found_alliance(&cluster.operator(0)).await;
    let bo = cluster.client(0, "buyer:bo");

    let wanted = order(vec![operation("a", 60), operation("b", 30)]);
    let asked_at_s = now_s();
    let quoted = bo.booking().quote(quote(wanted.clone())).await.unwrap().into_inner();
    assert!(!quoted.options.is_empty());
    let best_for = |o: Objective| quoted.options.iter().find(|p| p.best_for.contains(&o.into())).unwrap();
    let fastest = best_for(Objective::Fastest);
    let cheapest = best_for(Objective::Cheapest);
    best_for(Objective::Greenest);
    assert!(fastest.completes_at_s <= cheapest.completes_at_s);
    assert!(fastest.promised_by_s >= fastest.completes_at_s);
    // What begins soon can be had as it stands for as long as the machine's lead is kept.
    let policy = bo.admin().get_policy(v1::GetPolicyRequest::default()).await.unwrap().into_inner().policy;
    let lead_s = i64::from(policy.unwrap().lead_s);
    assert_eq!(fastest.valid_until_s, fastest.assignments[0].start_s - lead_s);
    assert!(fastest.valid_until_s >= asked_at_s);

    // What begins once the hold is over and its machines have had their notice is held as quoted, at the price that was quoted.
    let wanted = v1::Order { release_s: minutes(60), ..wanted };
    let quoted = bo.booking().quote(quote(wanted.clone())).await.unwrap().into_inner();
    let cheapest = quoted.options.iter().find(|p| p.best_for.contains(&Objective::Cheapest.into())).unwrap();
    let request = v1::BookRequest {
        request_id: fresh(),
        order: Some(wanted.clone()),
        option: Some(cheapest.clone()),
        hold_s: 600,
        ..Default::default()
    };
    let first = bo.booking().book(request.clone()).await.unwrap().into_inner();
    let held = first.booking.clone().unwrap();
    assert_eq!(held.status(), BookingStatus::Held);
    assert_eq!(held.buyer, "bo");
    let places = |of: &[v1::Assignment]| -> Vec<(String, i64, i64)> {
        of.iter().map(|a| (a.machine_id.clone(), a.start_s, a.end_s)).collect()
    };
    assert_eq!(places(&held.assignments), places(&cheapest.assignments));
    assert_eq!(held.promise.as_ref().unwrap().price, cheapest.price);
    assert!(held.promise.as_ref().unwrap().by_s <= cheapest.promised_by_s);

    // The same request again is the same booking, revision and all.
    let again = bo.booking().book(request).await.unwrap().into_inner();
    assert_eq!(again, first);

    let confirmed = bo.booking().confirm_booking(confirm(&held.id)).await.unwrap().into_inner();
    assert_eq!(confirmed.booking.as_ref().unwrap().status(), BookingStatus::Confirmed);
    assert_eq!(as_written(bo.get(&held.id).await.unwrap()), confirmed.booking.unwrap());

    // Others see nothing of it.
    let li = cluster.client(0, "buyer:li");
    assert_eq!(li.get(&held.id).await.unwrap_err().code(), Code::NotFound);
    assert!(li.booking().list_bookings(list()).await.unwrap().into_inner().bookings.is_empty());
    let all = bo.booking().list_bookings(list()).await.unwrap().into_inner().bookings;
    assert_eq!(all.iter().map(|b| b.id.as_str()).collect::<Vec<_>>(), [held.id.as_str()]);
    let plan = |client: Client| async move {
        client.plan().get_plan(v1::GetPlanRequest::default()).await.unwrap().into_inner()
    };
    let named = |plan: &v1::GetPlanResponse| plan.entries.iter().filter(|e| e.booking_id == held.id).count();
    assert_eq!(named(&plan(bo.clone()).await), 2);
    assert!(plan(li).await.entries.is_empty());
    let acme = plan(cluster.client(0, "member:acme")).await;
    let beta = plan(cluster.client(0, "member:beta")).await;
    assert_eq!(named(&acme) + named(&beta), 2, "each member sees what is made on its own machines");
    assert_eq!(named(&plan(cluster.operator(0)).await), 2);

    // Why, and a question about what was never booked.
    let why = v1::ExplainRequest { booking_id: held.id.clone(), order: None };
    assert!(!bo.plan().explain(why).await.unwrap().into_inner().reasons.is_empty());

    let cancelled = bo.booking().cancel_booking(cancel(&held.id)).await.unwrap().into_inner();
    assert_eq!(cancelled.booking.unwrap().status(), BookingStatus::Cancelled);
    assert!(plan(cluster.operator(0)).await.entries.is_empty());
    let twice = bo.booking().cancel_booking(cancel(&held.id)).await.unwrap_err();
    assert_eq!(said(&twice).reason, "WRONG_STATUS");
}

/// The revisions in answers are those of the log, so that they can be sent back as `expected_revision`.
#[tokio::test(start_paused = true)]
async fn what_was_stored_can_be_changed_with_the_revision_that_the_answer_named() {
    let cluster = Cluster::simulated(1).await;
    let op = cluster.operator(0);
    let mut member = op.capacity().put_member(put_member("acme")).await.unwrap().into_inner().member.unwrap();
    for name in ["Acme & Co", "Acme & Sons"] {
        let request = v1::PutMemberRequest {
            request_id: fresh(),
            expected_revision: member.revision,
            member: Some(v1::Member { name: name.into(), ..member.clone() }),
        };
        let stored = op.capacity().put_member(request).await.unwrap().into_inner();
        assert_eq!(stored.header.unwrap().revision, stored.member.as_ref().unwrap().revision);
        member = stored.member.unwrap();
    }
    let old =
        v1::PutMemberRequest { request_id: fresh(), member: Some(member.clone()), expected_revision: 1 };
    assert_eq!(said(&op.capacity().put_member(old).await.unwrap_err()).reason, "REVISION_MISMATCH");
}

#[tokio::test(start_paused = true)]
async fn a_hold_that_has_expired_gives_its_time_back_and_cannot_be_confirmed() {
    let cluster = Cluster::simulated(1).await;
    found_alliance(&cluster.operator(0)).await;
    let bo = cluster.client(0, "buyer:bo");
    let request = v1::BookRequest {
        request_id: fresh(),
        order: Some(order(vec![operation("a", 60)])),
        hold_s: 1,
        ..Default::default()
    };
    let held = bo.booking().book(request).await.unwrap().into_inner().booking.unwrap();
    // Nobody asks for anything: the node lets it expire by itself.
    let expired = eventually("the hold to expire", || async {
        bo.get(&held.id).await.ok().filter(|b| b.status() == BookingStatus::Expired)
    });
    assert!(expired.await.assignments.is_empty());
    let late = bo.booking().confirm_booking(confirm(&held.id)).await.unwrap_err();
    assert_eq!(said(&late).reason, "HOLD_EXPIRED");
    let next = bo.book(order(vec![operation("a", 60)])).await;
    assert!(next.completes_at_s <= held.completes_at_s + 120, "its time is free again");
}

/// What is held is on no plant's list yet, and one that is not heard would not hear of it when it is confirmed.
#[tokio::test(start_paused = true)]
async fn what_is_held_at_a_plant_that_fell_silent_is_confirmed_elsewhere_or_once_it_is_heard() {
    let cluster = Cluster::simulated_with(1, &[("silent-after-s", "1")]).await;
    found_alliance(&cluster.operator(0)).await;
    let at = cluster.client(0, "agent:p-2");
    let agent = crate::agents::Agent::attach(&at, "p-2", "a-1", "box").await.unwrap();
    let bo = cluster.client(0, "buyer:bo");
    let anywhere = order(vec![operation("a", 60)]);
    let there = v1::Order { excluded_plants: vec!["p-1".into()], ..anywhere.clone() };
    let mut held = Vec::new();
    for (order, start_s) in [(anywhere, minutes(120)), (there.clone(), minutes(240))] {
        let seat = v1::Assignment { machine_id: "mill-3".into(), start_s, ..Default::default() };
        let request = v1::BookRequest {
            request_id: fresh(),
            order: Some(order),
            option: Some(v1::Option { assignments: vec![seat], ..Default::default() }),
            hold_s: 600,
            ..Default::default()
        };
        let booking = bo.booking().book(request).await.unwrap().into_inner().booking.unwrap();
        assert_eq!(
            (&*booking.assignments[0].machine_id, booking.assignments[0].start_s),
            ("mill-3", start_s)
        );
        held.push(booking.id);
    }
    drop(agent);
    let refused = || async { bo.booking().quote(quote(there.clone())).await.err() };
    assert_eq!(said(&eventually("the plant to count as silent", refused).await).reason, "NO_CAPACITY");

    let moved = bo.booking().confirm_booking(confirm(&held[0])).await.unwrap().into_inner().booking.unwrap();
    assert_eq!(moved.status(), BookingStatus::Confirmed);
    assert_ne!(moved.assignments[0].machine_id, "mill-3");
    let waits = bo.booking().confirm_booking(confirm(&held[1])).await.unwrap_err();
    assert_eq!(said(&waits).reason, "WRONG_STATUS");
    let _agent = crate::agents::Agent::attach(&at, "p-2", "a-1", "box").await.unwrap();
    let heard = || async { bo.booking().confirm_booking(confirm(&held[1])).await.ok() };
    let stays = eventually("the plant to be heard again", heard).await.into_inner().booking.unwrap();
    assert_eq!(stays.assignments[0].machine_id, "mill-3");
}

/// As `millpool offers except` does it: another offer lends the rest before the first is withdrawn.
#[tokio::test(start_paused = true)]
async fn time_is_taken_back_from_what_is_lent_and_only_its_work_is_disturbed() {
    let cluster = Cluster::simulated(1).await;
    let operator = cluster.operator(0);
    found_alliance(&operator).await;
    let bo = cluster.client(0, "buyer:bo");
    let mut wanted = order(vec![operation("a", 60)]);
    wanted.excluded_plants = vec!["p-1".into()];
    let (stays, goes) = (bo.book(wanted.clone()).await, bo.book(wanted).await);
    let mut capacity = operator.capacity();
    let request = v1::ListOffersRequest { machine_id: "mill-3".into(), ..Default::default() };
    let lent = capacity.list_offers(request).await.unwrap().into_inner().offers.remove(0);
    let place = &goes.assignments[0];
    let own = v1::Window { start_s: place.start_s, end_s: place.end_s };
    let rest = v1::Offer { id: "o-rest".into(), except: vec![own], ..lent.clone() };
    capacity.create_offer(create_offer(rest)).await.unwrap();
    for preview in [true, false] {
        let request = v1::WithdrawOfferRequest {
            request_id: fresh(),
            offer_id: lent.id.clone(),
            preview,
            accept_disturbance: true,
        };
        let disturbed = capacity.withdraw_offer(request).await.unwrap().into_inner().disturbed;
        assert_eq!(disturbed.iter().map(|d| &d.booking_id).collect::<Vec<_>>(), [&goes.id]);
    }
    assert_eq!(bo.get(&stays.id).await.unwrap().assignments, stays.assignments);
}

/// Shifts of `mill-1`, for two weeks.
fn nights() -> v1::Offer {
    let shifts = vec![v1::Shift { weekdays: vec![1, 2, 3], start_minute: 1080, end_minute: 1380 }];
    let nights = v1::Offer { windows: Vec::new(), shifts, ..offer("nights", "mill-1", 0, 0) };
    v1::Offer { from_s: now_s(), until_s: now_s() + 14 * 86_400, ..nights }
}

/// Shifts are lent by the plant's clock, and are worked out once.
#[tokio::test(start_paused = true)]
async fn a_plant_keeps_its_time_zone_while_shifts_are_lent_there() {
    let cluster = Cluster::simulated(1).await;
    let operator = cluster.operator(0);
    found_alliance(&operator).await;
    let mut capacity = operator.capacity();
    let known = capacity.list_plants(v1::ListPlantsRequest::default()).await.unwrap().into_inner().plants;
    let put = |plant: &v1::Plant| v1::PutPlantRequest {
        request_id: fresh(),
        plant: Some(v1::Plant { time_zone: "UTC".into(), ..plant.clone() }),
        expected_revision: plant.revision,
    };
    capacity.create_offer(create_offer(nights())).await.unwrap();
    let refused = said(&capacity.put_plant(put(&known[0])).await.unwrap_err());
    assert_eq!(refused.field, "plant.time_zone");
    assert!(refused.accepted.contains("Asia/Shanghai, while offer nights"), "{refused:?}");
    let other = cluster.client(0, "member:beta");
    let refused = said(&other.capacity().put_plant(put(&known[0])).await.unwrap_err());
    assert!(!refused.accepted.contains("nights"), "another's offers are not told: {refused:?}");
    capacity.put_plant(put(&known[1])).await.expect("no shifts are lent there");
    // Nor does a machine take its shifts to another time zone.
    let moved = capacity.put_machine(put_machine(mill("mill-1", &known[1].id))).await;
    let refused = said(&moved.unwrap_err());
    assert_eq!(refused.field, "machine.plant_id");
    assert!(refused.accepted.contains("while offer nights"), "{refused:?}");
}

#[tokio::test(start_paused = true)]
async fn a_repeated_request_has_its_first_answer_though_it_would_be_refused_now() {
    let cluster = Cluster::simulated(1).await;
    let operator = cluster.operator(0);
    found_alliance(&operator).await;
    let mut capacity = operator.capacity();
    let known = capacity.list_plants(v1::ListPlantsRequest::default()).await.unwrap().into_inner().plants;
    let put = |plant: &v1::Plant, time_zone: &str| v1::PutPlantRequest {
        request_id: fresh(),
        plant: Some(v1::Plant { time_zone: time_zone.into(), ..plant.clone() }),
        expected_revision: plant.revision,
    };
    let request = put(&known[0], "UTC");
    let first = capacity.put_plant(request.clone()).await.unwrap().into_inner();
    capacity.put_plant(put(first.plant.as_ref().unwrap(), "Asia/Tokyo")).await.unwrap();
    capacity.create_offer(create_offer(nights())).await.unwrap();
    let anew = v1::PutPlantRequest { request_id: fresh(), ..request.clone() };
    assert_eq!(said(&capacity.put_plant(anew).await.unwrap_err()).field, "plant.time_zone");
    assert_eq!(capacity.put_plant(request).await.unwrap().into_inner(), first);
}

/// What is small on the line may be large in memory.
#[tokio::test(flavor = "multi_thread")]
async fn who_may_not_call_is_refused_before_his_message_is_read() {
    let cluster = Cluster::start(1).await;
    let large = v1::PutMachineRequest { request_id: "x".repeat(5 << 20), ..Default::default() };
    for (who, code) in [("buyer:bo", Code::PermissionDenied), ("operator:op", Code::OutOfRange)] {
        let refused = cluster.client(0, who).capacity().put_machine(large.clone()).await.unwrap_err();
        assert_eq!(refused.code(), code, "{who}: {refused}");
    }
}

/// From one booking to the next, the pool's figures would tell what that one costs.
#[tokio::test(start_paused = true)]
async fn a_member_is_not_told_the_pools_figures() {
    let cluster = Cluster::simulated(1).await;
    found_alliance(&cluster.operator(0)).await;
    for (who, is_told) in
        [("operator:op", true), ("auditor:au", true), ("member:acme", false), ("buyer:bo", false)]
    {
        let mut plan = cluster.client(0, who).plan();
        let shown = plan.get_plan(v1::GetPlanRequest::default()).await.unwrap().into_inner();
        assert_eq!(shown.summary.is_some(), is_told, "{who}");
        assert_eq!(plan.watch_plan(v1::WatchPlanRequest::default()).await.is_ok(), is_told, "{who}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn followers_pass_writes_on_read_what_was_written_and_let_watchers_go_on() {
    let mut cluster = Cluster::start(3).await;
    let leader = cluster.leader().await;
    let (near, far) = ((leader + 1) % 3, (leader + 2) % 3);
    found_alliance(&cluster.operator(near)).await;
    let bo = cluster.client(near, "buyer:bo");
    let watch = |start_revision| v1::WatchBookingsRequest { start_revision, booking_id: String::new() };
    let mut watching = bo.booking().watch_bookings(watch(0)).await.unwrap().into_inner();
    assert!(watching.message().await.unwrap().unwrap().bookings.is_empty(), "the present: nothing");

    // A default read on another follower holds what was acknowledged through this one.
    let mut booked = Vec::new();
    for _ in 0..10 {
        let booking = bo.book(order(vec![operation("a", 30)])).await;
        for index in [far, near, leader] {
            assert_eq!(
                as_written(cluster.client(index, "buyer:bo").get(&booking.id).await.unwrap()),
                booking
            );
        }
        booked.push(booking);
    }
    let mut last = 0;
    for booking in &booked {
        let told = watching.message().await.unwrap().unwrap();
        last = told.header.as_ref().unwrap().revision;
        assert_eq!(told.bookings, std::slice::from_ref(booking));
    }

    // Cut off after the fifth, the watcher goes on from there on another node and misses nothing.
    let elsewhere = cluster.client(far, "buyer:bo");
    let mut resumed =
        elsewhere.booking().watch_bookings(watch(booked[4].revision + 1)).await.unwrap().into_inner();
    for booking in &booked[5..] {
        assert_eq!(resumed.message().await.unwrap().unwrap().bookings, std::slice::from_ref(booking));
    }
    drop(resumed);

    // A stale read waits for the revision that it names.
    let consistency = Some(v1::Consistency { serializable: true, min_revision: last });
    let request = v1::GetBookingRequest { booking_id: booked[9].id.clone(), consistency };
    let stale = elsewhere.booking().get_booking(request).await.unwrap().into_inner();
    assert_eq!(as_written(stale.booking.unwrap()), booked[9]);
    assert!(stale.header.unwrap().revision >= last);

    // A node that was started anew keeps only what came after: it says from where on.
    assert!(cluster.terminate(far).await.success());
    let meanwhile = bo.book(order(vec![operation("a", 30)])).await;
    cluster.start_node(far);
    let refused = eventually("the node to be back", || async {
        match elsewhere.booking().watch_bookings(watch(1)).await {
            Err(status) if status.code() != Code::Unavailable => Some(status),
            _ => None,
        }
    });
    let refused = said(&refused.await);
    assert_eq!((refused.code, refused.reason.as_str()), (Code::OutOfRange, "COMPACTED"));
    let oldest: u64 = refused.metadata["compacted_revision"].parse().unwrap();
    let mut watching = elsewhere.booking().watch_bookings(watch(oldest)).await.unwrap().into_inner();
    let after = bo.book(order(vec![operation("a", 30)])).await;
    let mut seen = Vec::new();
    while !seen.contains(&after.id) {
        seen.extend(watching.message().await.unwrap().unwrap().bookings.into_iter().map(|b| b.id));
    }
    assert!(oldest > meanwhile.revision || seen.contains(&meanwhile.id), "{oldest}: {seen:?}");
    cluster.agree().await;
}

/// What can be had as things are is no gain of giving something up, also where a booking stands elsewhere.
#[tokio::test(start_paused = true)]
async fn only_what_would_help_is_said_to() {
    let cluster = Cluster::simulated(1).await;
    let operator = cluster.operator(0);
    found_alliance(&operator).await;
    // Half as dear, and not before three days have gone by.
    let slack = v1::Machine { rate_fen_per_hour: 18_000, ..mill("mill-4", "p-1") };
    operator.capacity().put_machine(put_machine(slack)).await.unwrap();
    let open = offer("o-mill-4", "mill-4", minutes(3 * 24 * 60), minutes(5 * 24 * 60));
    operator.capacity().create_offer(create_offer(open)).await.unwrap();
    let bo = cluster.client(0, "buyer:bo");
    let helps = |request: v1::ExplainRequest| async {
        let said = bo.plan().explain(request).await.unwrap().into_inner();
        said.relaxations.into_iter().map(|relaxation| relaxation.what).collect::<Vec<_>>()
    };
    let exacting = v1::Operation { tolerance_um: 50, axes_min: 3, ..operation("a", 60) };
    let wanted = order(vec![exacting]);
    let of_order = |order| v1::ExplainRequest { order: Some(order), ..Default::default() };
    assert_eq!(helps(of_order(wanted.clone())).await, Vec::<String>::new());
    let booking = bo.book(wanted.clone()).await;
    assert_eq!(booking.assignments[0].machine_id, "mill-4", "the cheapest");
    let of_booking = v1::ExplainRequest { booking_id: booking.id, order: None };
    assert_eq!(helps(of_booking).await, Vec::<String>::new());
    let elsewhere = v1::Order { excluded_plants: vec!["p-1".into()], ..wanted };
    assert_eq!(helps(of_order(elsewhere)).await, ["excluded_plants"]);
}

#[tokio::test(start_paused = true)]
async fn what_was_quoted_for_nothing_is_not_booked_at_a_price() {
    let cluster = Cluster::simulated(1).await;
    let operator = cluster.operator(0);
    found_alliance(&operator).await;
    let free = v1::Machine { rate_fen_per_hour: 0, setup_rate_fen_per_hour: 0, ..mill("mill-4", "p-1") };
    operator
        .capacity()
        .put_machine(v1::PutMachineRequest { confirmed: true, ..put_machine(free) })
        .await
        .unwrap();
    // Room for one.
    let open = offer("o-mill-4", "mill-4", minutes(24 * 60), minutes(24 * 60 + 100));
    operator.capacity().create_offer(create_offer(open)).await.unwrap();
    let bo = cluster.client(0, "buyer:bo");
    let wanted = order(vec![operation("a", 60)]);
    let quoted = bo.booking().quote(quote(wanted.clone())).await.unwrap().into_inner();
    let option = quoted.options.into_iter().find(|o| o.price.is_some_and(|price| price.total_fen == 0));
    assert!(option.is_some());
    let take = || v1::BookRequest {
        request_id: fresh(),
        order: Some(wanted.clone()),
        option: option.clone(),
        ..Default::default()
    };
    let first = bo.booking().book(take()).await.unwrap().into_inner().booking.unwrap();
    assert_eq!(first.assignments[0].machine_id, "mill-4");
    let second = said(&bo.booking().book(take()).await.unwrap_err());
    assert_eq!((second.reason.as_str(), second.field.as_str()), ("PRICE_ABOVE_TERMS", "terms.price_max_fen"));
}

#[tokio::test(flavor = "multi_thread")]
async fn the_background_makes_the_plan_cheaper_and_says_how_near_to_the_best_it_is() {
    let settings = [("optimise-for-ms", "700"), ("optimise-every-ms", "300")];
    let cluster = Cluster::with(1, &settings).await;
    let op = cluster.operator(0);
    op.capacity().put_member(put_member("acme")).await.unwrap();
    op.capacity().put_plant(put_plant(plant("p-1", "acme", 0))).await.unwrap();
    op.capacity().put_machine(put_machine(mill("mill-1", "p-1"))).await.unwrap();
    let open = offer("o-1", "mill-1", minutes(-60), minutes(20 * 24 * 60));
    op.capacity().create_offer(create_offer(open)).await.unwrap();
    change_policy(&op, |p| (p.freeze_s, p.lead_s) = (0, 0)).await;

    // Booked one after the other they alternate, and each costs a changeover.
    let bo = cluster.client(0, "buyer:bo");
    let mut booked = Vec::new();
    for family in ["a", "b", "c", "a", "b", "c", "a", "b", "c"] {
        booked.push(bo.book(order(vec![operation(family, 60)])).await);
    }
    let summary = || async {
        op.plan().get_plan(v1::GetPlanRequest::default()).await.unwrap().into_inner().summary.unwrap()
    };
    let found = eventually("an optimisation of all nine", || async {
        let summary = summary().await;
        let o = summary.last_optimisation?;
        let changeovers = summary.cost_fen - 9 * 36_000;
        (changeovers <= 4 * 9_000 && o.cost_fen == summary.cost_fen).then_some(o)
    });
    let found = found.await;
    assert!(found.bound_fen <= found.cost_fen && found.cost_fen <= found.cost_before_fen, "{found:?}");
    assert!(found.bound_fen >= 9 * 36_000, "the bound knows at least the work itself: {found:?}");
    for before in booked {
        let after = bo.get(&before.id).await.unwrap();
        assert_eq!(after.promise, before.promise);
        assert!(!after.at_risk && after.completes_at_s <= after.promise.unwrap().by_s);
    }

    // Once neither plan nor bound improves, the optimiser commits nothing more.
    eventually("a plan revision that stands still", || async {
        let before = summary().await.revision;
        tokio::time::sleep(std::time::Duration::from_millis(2500)).await;
        (summary().await.revision == before).then_some(())
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_order_is_made_from_start_to_end() {
    let cluster = Cluster::start(1).await;
    found_alliance(&cluster.operator(0)).await;
    let bo = cluster.client(0, "buyer:bo");
    let mut wanted = order(vec![operation("a", 60)]);
    wanted.excluded_plants = vec!["p-2".into()];
    let booking = bo.book(wanted).await;
    let machine = booking.assignments[0].machine_id.clone();
    let mut agent =
        crate::agents::Agent::attach(&cluster.client(0, "agent:p-1"), "p-1", "a-1", "box").await.unwrap();
    let list = agent.dispatch().await;
    assert_eq!(list.items.iter().map(|i| i.booking_id.as_str()).collect::<Vec<_>>(), [booking.id.as_str()]);
    agent.report(vec![crate::agents::started(1, &machine, &booking.id, 0)]).await;
    assert!(agent.applied().await.refused.is_empty());
    assert_eq!(bo.get(&booking.id).await.unwrap().assignments[0].state(), OperationState::Running);
    let begun = bo.booking().cancel_booking(cancel(&booking.id)).await.unwrap_err();
    assert_eq!(said(&begun).reason, "WRONG_STATUS", "what has begun is not cancelled");
    agent.report(vec![crate::agents::finished(2, &machine, &booking.id, 0)]).await;
    assert!(agent.applied().await.refused.is_empty());

    // An hour's work cannot be done yet, so the finish is held until the plant confirms it.
    assert_eq!(bo.get(&booking.id).await.unwrap().status(), BookingStatus::Confirmed);
    let plant = cluster.client(0, "member:acme").library();
    let todos = plant.list_todos(Default::default()).await.unwrap().todos;
    let held = todos.iter().find(|todo| todo.kind() == v1::TodoKind::ConfirmReport).unwrap();
    let confirmation = v1::ActRequest {
        booking_id: booking.id.clone(),
        action: v1::Action::ConfirmReport.into(),
        subject_id: held.subject_id,
        ..Default::default()
    };
    plant.act(confirmation).await.unwrap();

    let done = bo.get(&booking.id).await.unwrap();
    assert_eq!(done.status(), BookingStatus::Completed);
    assert_eq!((done.assignments[0].pieces_good, done.assignments[0].energy_wh), (1, 777));
}

/// A quote that accepts what a node knows is answered by that node, leader or not, majority or not, on what it has
/// applied.
#[tokio::test(start_paused = true)]
async fn any_node_quotes_from_what_it_knows() {
    let mut cluster = Cluster::simulated(3).await;
    let leader = cluster.leader().await;
    found_alliance(&cluster.operator(leader)).await;
    let follower = (leader + 1) % 3;
    let bo = cluster.client(follower, "buyer:bo");
    let wanted = order(vec![operation("a", 60), operation("b", 30)]);
    let here = |min_revision| v1::QuoteRequest {
        order: Some(wanted.clone()),
        consistency: Some(v1::Consistency { serializable: true, min_revision }),
    };
    let places = |quote: &v1::QuoteResponse| -> Vec<_> {
        let of = |o: &v1::Option| (o.assignments.clone(), o.price, o.promised_by_s, o.best_for.clone());
        quote.options.iter().map(of).collect()
    };
    for round in 0..4 {
        let booked = bo.book(order(vec![operation("c", 45)])).await;
        if round == 2 {
            // What the pool does not see in its machines.
            change_policy(&cluster.operator(leader), |policy| policy.promise_slack_s += 3600).await;
        }
        cluster.agree().await;
        let led = async || places(&bo.booking().quote(quote(wanted.clone())).await.unwrap().into_inner());
        let before = led().await;
        let own = bo.booking().quote(here(booked.revision)).await.unwrap().into_inner();
        let header = own.header.clone().unwrap();
        assert_eq!(header.node_id, follower as u64 + 1);
        assert!(header.revision >= booked.revision);
        assert!(!own.options.is_empty());
        // A minute may begin between the two.
        let led = [before, led().await];
        assert!(led.contains(&places(&own)), "round {round}: {own:#?} is neither of {led:#?}");
    }
    // Without a majority nobody leads, and it still answers.
    (0..3).filter(|index| *index != follower).for_each(|index| cluster.kill(index));
    assert!(!bo.booking().quote(here(0)).await.unwrap().into_inner().options.is_empty());
}

/// Who repeats a request because he does not know what came of it, and is refused, can rely on that: the first try may arrive
/// when it would be granted.
#[tokio::test(start_paused = true)]
async fn what_was_refused_to_one_in_doubt_is_not_done_later() {
    let cluster = Cluster::simulated(1).await;
    let operator = cluster.operator(0);
    found_alliance(&operator).await;
    let late =
        |machine: &str| create_offer(offer(&format!("late-{machine}"), machine, minutes(60), minutes(600)));
    let [doubted, plain] = ["m-8", "m-9"].map(late);
    let mut asked = tonic::Request::new(doubted.clone());
    asked.metadata_mut().insert("millpool-in-doubt", "1".parse().unwrap());
    assert_eq!(operator.capacity().create_offer(asked).await.unwrap_err().code(), Code::NotFound);
    assert_eq!(operator.capacity().create_offer(plain.clone()).await.unwrap_err().code(), Code::NotFound);
    for machine in ["m-8", "m-9"] {
        operator.capacity().put_machine(put_machine(mill(machine, "p-1"))).await.unwrap();
    }
    let refusal = operator.capacity().create_offer(doubted).await.unwrap_err();
    assert!(refusal.message().contains("an earlier attempt was refused"), "{refusal:?}");
    operator.capacity().create_offer(plain).await.expect("a refusal that nobody doubts is not remembered");
}
