//! Everyday orders through the API: lunch breaks, large lots, rush orders, real routes and amendments.

mod lists;

use crate::harness::*;
use millpool_proto::v1::{self, PauseRule};
use tonic::Status;

const HOUR: i64 = 3600;
const DAY: i64 = 86_400;
const LUNCH_BREAK: [(i64, i64); 2] = [(8, 12), (13, 17)];
const ONE_SHIFT: [(i64, i64); 1] = [(8, 16)];

/// One coordinator that does not optimise, with identical mills that are lent for 28 days from `day` on.
struct Shop {
    cluster: Cluster,
    operator: Client,
    buyer: Client,
    /// Midnight UTC of the first day.
    day: i64,
}

impl Shop {
    async fn with(mills: usize, hours: &[(i64, i64)], edit: impl Fn(&mut v1::Machine)) -> Shop {
        Shop::on(Cluster::simulated(1).await, mills, hours, edit).await
    }

    async fn on(
        mut cluster: Cluster,
        mills: usize,
        hours: &[(i64, i64)],
        edit: impl Fn(&mut v1::Machine),
    ) -> Shop {
        cluster.leader().await;
        let (operator, buyer) = (cluster.operator(0), cluster.client(0, "buyer:bolt"));
        use_plain_settings(&operator).await;

        let (mut capacity, day) = (operator.capacity(), now_s() / DAY * DAY + 2 * DAY);
        capacity.put_member(put_member("acme")).await.unwrap();
        capacity.put_plant(put_plant(plant("p-1", "acme", 0))).await.unwrap();
        let window = |d: i64, (from, to): &(i64, i64)| v1::Window {
            start_s: day + d * DAY + from * HOUR,
            end_s: day + d * DAY + to * HOUR,
        };
        for id in (1..=mills).map(|n| format!("m{n}")) {
            let mut machine = v1::Machine { changeover_default_s: 0, ..mill(&id, "p-1") };
            edit(&mut machine);
            capacity.put_machine(put_machine(machine)).await.unwrap();
            let windows = (0..28).flat_map(|d| hours.iter().map(move |hours| window(d, hours))).collect();
            capacity
                .create_offer(create_offer(v1::Offer { windows, ..offer(&id, &id, 0, 0) }))
                .await
                .unwrap();
        }
        Shop { cluster, operator, buyer, day }
    }

    /// Pieces of 12 minutes that pause between pieces, due at the end of `days` days.
    fn lot(&self, quantity: u32, days: i64) -> v1::Order {
        let op = v1::Operation { pause: PauseRule::BetweenPieces.into(), ..operation("a", 12) };
        v1::Order { quantity, due_s: self.day + days * DAY, ..order(vec![op]) }
    }

    async fn quote(&self, order: v1::Order) -> Result<v1::QuoteResponse, Status> {
        let request = v1::QuoteRequest { order: Some(order), consistency: None };
        Ok(self.buyer.booking().quote(request).await?.into_inner())
    }

    /// The soonest completion, in seconds after the first midnight.
    async fn soonest(&self, order: v1::Order) -> i64 {
        self.quote(order).await.unwrap().options[0].completes_at_s - self.day
    }

    async fn book(&self, request: v1::BookRequest) -> Result<v1::BookResponse, Status> {
        Ok(self.buyer.booking().book(request).await?.into_inner())
    }

    async fn amend(&self, request: v1::AmendBookingRequest) -> Result<v1::Booking, Status> {
        Ok(self.buyer.amendment().amend_booking(request).await?.into_inner().booking.unwrap())
    }

    async fn list(&self) -> Vec<v1::Booking> {
        let listed = self.buyer.booking().list_bookings(v1::ListBookingsRequest::default()).await;
        listed.unwrap().into_inner().bookings.into_iter().map(as_written).collect()
    }

    async fn plan(&self) -> v1::GetPlanResponse {
        self.operator.plan().get_plan(v1::GetPlanRequest::default()).await.unwrap().into_inner()
    }

    async fn cancel(&self, id: &str) -> v1::Booking {
        let request =
            v1::CancelBookingRequest { request_id: fresh(), booking_id: id.into(), reason: String::new() };
        self.buyer.booking().cancel_booking(request).await.unwrap().into_inner().booking.unwrap()
    }
}

fn booking(order: v1::Order) -> v1::BookRequest {
    v1::BookRequest { request_id: fresh(), order: Some(order), ..Default::default() }
}

fn amendment(id: &str, order: v1::Order) -> v1::AmendBookingRequest {
    v1::AmendBookingRequest {
        request_id: fresh(),
        booking_id: id.into(),
        order: Some(order),
        ..Default::default()
    }
}

fn with_op(mut order: v1::Order, edit: impl FnOnce(&mut v1::Operation)) -> v1::Order {
    edit(&mut order.route[0]);
    order
}

/// Every quote here says what its price covers, and that the plant has no address.
const STANDING_NOTES: [&str; 2] = ["SCOPE", "PLANT_INCOMPLETE"];

/// The codes of the other notes.
fn codes(notes: &[v1::Note]) -> Vec<&str> {
    notes.iter().map(|note| note.code.as_str()).filter(|code| !STANDING_NOTES.contains(code)).collect()
}

fn sizes(assignments: &[v1::Assignment]) -> Vec<u32> {
    assignments.iter().map(|a| a.sub_lot_quantity).collect()
}

fn price(booking: &v1::Booking) -> v1::Price {
    booking.promise.as_ref().unwrap().price.unwrap()
}

#[tokio::test(start_paused = true)]
async fn each_pause_rule_gives_its_own_date_or_names_the_cause() {
    let shop = Shop::with(1, &LUNCH_BREAK, |_| {}).await;
    let five_hours =
        |rule: PauseRule| with_op(shop.lot(25, 9), |op| (op.setup_s, op.pause) = (1200, rule.into()));
    assert_eq!(shop.soonest(five_hours(PauseRule::BetweenPieces)).await, 14 * HOUR + 24 * 60);
    assert_eq!(shop.soonest(five_hours(PauseRule::Anywhere)).await, 14 * HOUR + 20 * 60);
    let automatic = shop.quote(five_hours(PauseRule::Automatic)).await.unwrap();
    assert_eq!(automatic.options[0].completes_at_s - shop.day, 14 * HOUR + 24 * 60);
    assert_eq!(codes(&automatic.notes), ["PAUSES"]);
    let fits = with_op(shop.lot(5, 9), |op| op.pause = PauseRule::Automatic.into());
    let notes = shop.quote(fits).await.unwrap().notes;
    assert_eq!(Vec::from_iter(notes.iter().map(|note| note.code.as_str())), STANDING_NOTES);
    assert_eq!(shop.soonest(five_hours(PauseRule::Unspecified)).await, 14 * HOUR + 24 * 60);

    let refusal = shop.quote(five_hours(PauseRule::Never)).await.unwrap_err();
    assert_eq!(said(&refusal).reason, "NO_CAPACITY");
    let cause = "takes 5 h 20 min and may not pause, and the longest open window is 4 h 0 min; let it pause between pieces";
    assert!(refusal.message().contains(cause), "{refusal}");
    let long_piece = shop.quote(with_op(shop.lot(1, 9), |op| op.run_s_per_piece = 18_000)).await.unwrap_err();
    assert!(long_piece.message().contains("pause=anywhere"), "{long_piece}");
    let too_much = shop.quote(shop.lot(2000, 9)).await.unwrap_err();
    assert!(too_much.message().contains("more than 9 d 8 h of open time"), "{too_much}");
}

#[tokio::test(start_paused = true)]
async fn an_amendment_that_states_no_pause_rule_keeps_an_order_from_pausing() {
    let shop = Shop::with(1, &ONE_SHIFT, |_| {}).await;
    let rule_of = |booking: v1::Booking| booking.order.unwrap().route[0].pause();
    let lot = |quantity: u32, rule: PauseRule| with_op(shop.lot(quantity, 9), |op| op.set_pause(rule));

    for (booked, shown) in
        [(PauseRule::Never, PauseRule::Never), (PauseRule::Automatic, PauseRule::Unspecified)]
    {
        let id = shop.buyer.book(lot(5, booked)).await.id;

        let amended = shop.amend(amendment(&id, lot(6, PauseRule::Unspecified))).await.unwrap();
        assert_eq!(rule_of(amended), shown);

        let amended = shop.amend(amendment(&id, lot(6, PauseRule::BetweenPieces))).await.unwrap();
        assert_eq!(rule_of(amended), PauseRule::BetweenPieces);
    }
}

#[tokio::test(start_paused = true)]
async fn real_routes_have_their_dates_and_prices() {
    let shop =
        Shop::with(1, &[(8, 20)], |m| (m.setup_rate_fen_per_hour, m.setup_families) = (10_000, vec![])).await;
    assert_eq!(shop.soonest(with_op(shop.lot(2400, 9), |op| op.run_ms_per_piece = 7500)).await, 13 * HOUR);
    let per_lot =
        with_op(shop.lot(900, 9), |op| (op.run_s_per_piece, op.run_s_per_lot, op.setup_s) = (0, 7200, 1800));
    let option = shop.quote(per_lot).await.unwrap().options.remove(0);
    assert_eq!(option.completes_at_s - shop.day, 10 * HOUR + 1800);
    assert_eq!(option.price.map(|price| (price.processing_fen, price.setup_fen)), Some((72_000, 5000)));

    let hardened = with_op(shop.lot(5, 9), |op| (op.wait_s, op.setup_family) = (48 * 3600, String::new()));
    assert_eq!(shop.soonest(hardened.clone()).await, 2 * DAY + 9 * HOUR, "the last wait counts");
    let route = vec![hardened.route[0].clone(), operation("b", 12)];
    let booked = shop.buyer.book(v1::Order { route, ..hardened }).await;
    let starts: Vec<i64> = booked.assignments.iter().map(|a| a.start_s - shop.day).collect();
    assert_eq!(starts, [8 * HOUR, 2 * DAY + 9 * HOUR]);
    let forged = v1::Order { release_s: shop.day + 3 * DAY, wait_before_s: 10 * 3600, ..shop.lot(5, 9) };
    assert_eq!(shop.soonest(forged).await, 3 * DAY + 11 * HOUR);

    let terms = Some(v1::Terms { objective: v1::Objective::Cheapest.into(), ..Default::default() });
    let overdue = shop.book(v1::BookRequest { terms, ..booking(shop.lot(5, -7)) }).await.unwrap();
    assert_eq!(codes(&overdue.notes), ["LATE"]);
    let overdue = overdue.booking.unwrap();
    assert_eq!(overdue.completes_at_s - shop.day, 9 * HOUR, "the work with slack makes way");
    let explain = v1::ExplainRequest { booking_id: overdue.id, order: None };
    let reasons = shop.buyer.plan().explain(explain).await.unwrap().into_inner().reasons;
    assert!(reasons[0].contains("7 d 9 h after its due date"), "{reasons:?}");
}

#[tokio::test(start_paused = true)]
async fn a_large_lot_is_one_booking_of_the_fewest_sub_lots_that_meet_the_date() {
    let shop = Shop::with(6, &ONE_SHIFT, |_| {}).await;
    let large =
        |machines_max| with_op(v1::Order { machines_max, ..shop.lot(500, 5) }, |op| op.setup_s = 1800);
    let late = shop.quote(large(0)).await.unwrap();
    assert_eq!(codes(&late.notes), ["LATE", "SPLIT_WOULD_HELP"]);
    assert!(
        late.notes[1].text.contains("3 sub-lots would meet the due date, for 36270.00 CNY"),
        "{:?}",
        late.notes
    );

    let mut quoted = shop.quote(large(6)).await.unwrap();
    assert_eq!(sizes(&quoted.options.remove(0).assignments), [84, 84, 83, 83, 83, 83], "the fastest");
    assert_eq!(
        (codes(&quoted.notes), sizes(&quoted.options[0].assignments)),
        (vec!["SPLIT"], vec![167, 167, 166])
    );
    assert!(quoted.options[1].completes_at_s > large(6).due_s, "one lot is cheaper, and late");
    let request =
        v1::BookRequest { option: Some(quoted.options[0].clone()), hold_s: 600, ..booking(large(6)) };
    let response = shop.book(request.clone()).await.unwrap();
    assert_eq!(shop.book(request).await.unwrap(), response, "a repeat books nothing");
    let held = response.booking.unwrap();
    assert_eq!(held.assignments, quoted.options[0].assignments);
    assert_eq!(held.promise.as_ref().unwrap().by_s, quoted.options[0].promised_by_s);
    assert_eq!((price(&held).processing_fen, price(&held).setup_fen), (3_600_000, 3 * 9000));

    let confirm = v1::ConfirmBookingRequest { request_id: fresh(), booking_id: held.id.clone() };
    let confirmed =
        shop.buyer.booking().confirm_booking(confirm).await.unwrap().into_inner().booking.unwrap();
    assert_eq!(
        (confirmed.status(), confirmed.order.as_ref().unwrap().quantity),
        (v1::BookingStatus::Confirmed, 500)
    );
    assert_eq!(shop.list().await, std::slice::from_ref(&confirmed));
    let mut watch =
        shop.buyer.booking().watch_bookings(v1::WatchBookingsRequest::default()).await.unwrap().into_inner();
    assert_eq!(watch.message().await.unwrap().unwrap().bookings, [confirmed]);
    let plan = shop.plan().await;
    assert_eq!(
        plan.entries.iter().map(|entry| entry.booking_id.as_str()).collect::<Vec<_>>(),
        ["b000001"; 3]
    );
    assert_eq!(plan.summary.unwrap().bookings_open, 1);

    let cancelled = shop.cancel(&held.id).await;
    assert_eq!((cancelled.status(), shop.plan().await.entries.len()), (v1::BookingStatus::Cancelled, 0));
    assert_eq!(watch.message().await.unwrap().unwrap().bookings, [cancelled]);
}

#[tokio::test(start_paused = true)]
async fn sub_lots_are_unequal_where_free_time_is() {
    let shop = Shop::with(2, &ONE_SHIFT, |_| {}).await;
    let fixed = shop.lot(120, 3);
    shop.buyer.book(v1::Order { deadline_s: fixed.due_s, ..fixed }).await;
    let wanted = v1::Order { machines_max: 2, ..shop.lot(200, 4) };
    let booked = shop.buyer.book(wanted.clone()).await;
    assert_eq!(sizes(&booked.assignments), [160, 40]);
    assert!(booked.completes_at_s <= wanted.due_s);
}

#[tokio::test(start_paused = true)]
async fn a_rush_order_moves_a_chain_of_other_work_within_its_promises() {
    let shop = Shop::with(1, &ONE_SHIFT, |_| {}).await;
    // Five full days, each of which can wait for one day and no longer.
    for day in 0..5 {
        shop.buyer.book(with_op(shop.lot(40, day + 2), |op| op.pause = PauseRule::Never.into())).await;
    }
    let before = shop.list().await;
    let urgent = v1::Order { reference: "PO-2".into(), deadline_s: shop.day + DAY, ..shop.lot(20, 1) };
    let quoted = shop.quote(urgent.clone()).await.unwrap();
    assert_eq!((codes(&quoted.notes), shop.list().await), (vec!["MOVED_OTHER_WORK"], before.clone()));
    let booked = shop.buyer.book(urgent).await;
    assert_eq!(
        (booked.completes_at_s, quoted.options[0].completes_at_s),
        (shop.day + 12 * HOUR, shop.day + 12 * HOUR)
    );
    let after = shop.list().await;
    for (was, is) in before.iter().zip(&after) {
        assert_eq!(
            (&is.promise, is.completes_at_s, is.at_risk),
            (&was.promise, was.completes_at_s + DAY, false)
        );
    }

    let impossible = v1::Order { deadline_s: shop.day + 2 * DAY, ..shop.lot(30, 2) };
    assert_eq!(said(&shop.book(booking(impossible)).await.unwrap_err()).reason, "LATER_THAN_TERMS");
    assert_eq!(shop.list().await, after, "a refusal moves nothing");
}

#[tokio::test(start_paused = true)]
async fn quote_and_book_agree_on_the_promise_or_say_why_not() {
    let shop = Shop::with(1, &ONE_SHIFT, |_| {}).await;
    let option = shop.quote(shop.lot(5, 9)).await.unwrap().options.remove(0);
    assert_eq!(
        (option.promised_by_s, option.flexible_promised_by_s),
        (shop.day + 13 * HOUR, shop.day + 9 * DAY)
    );
    let response = shop.book(booking(shop.lot(5, 9))).await.unwrap();
    assert_eq!(codes(&response.notes), ["PROMISE"]);
    assert_eq!(response.booking.unwrap().promise.unwrap().by_s, option.flexible_promised_by_s);
}

#[tokio::test(start_paused = true)]
async fn an_amendment_is_previewed_and_then_applied_whole_or_not_at_all() {
    let shop = Shop::with(3, &ONE_SHIFT, |_| {}).await;
    let first = shop.buyer.book(shop.lot(40, 2)).await;
    let larger = v1::Order { machines_max: 3, ..shop.lot(200, 2) };
    let preview = shop
        .amend(v1::AmendBookingRequest { preview: true, ..amendment(&first.id, larger.clone()) })
        .await
        .unwrap();
    assert_eq!(shop.list().await, std::slice::from_ref(&first));
    let request = amendment(&first.id, larger.clone());
    let amended = shop.amend(request.clone()).await.unwrap();
    assert_eq!((&amended.assignments, &amended.promise), (&preview.assignments, &preview.promise));
    assert_eq!((sizes(&amended.assignments), price(&amended).total_fen), (vec![67, 67, 66], 1_440_000));
    assert_eq!(shop.amend(request).await.unwrap(), amended);

    let impossible = v1::Order { quantity: 900, deadline_s: larger.due_s, ..larger.clone() };
    assert_eq!(
        said(&shop.amend(amendment(&first.id, impossible)).await.unwrap_err()).reason,
        "LATER_THAN_TERMS"
    );
    let stranger = shop.cluster.client(0, "buyer:nut");
    let refusal = stranger.amendment().amend_booking(amendment(&first.id, shop.lot(1, 2))).await.unwrap_err();
    assert_eq!(said(&refusal).reason, "UNKNOWN_ID");
    assert_eq!(shop.list().await, std::slice::from_ref(&amended));

    let later =
        shop.amend(amendment(&first.id, v1::Order { due_s: shop.day + 9 * DAY, ..larger })).await.unwrap();
    assert_eq!((later.assignments, later.promise.unwrap().by_s), (amended.assignments, shop.day + 9 * DAY));
    let route = vec![operation("a", 12), operation("b", 12)];
    let smaller = shop.amend(amendment(&first.id, v1::Order { route, ..shop.lot(10, 2) })).await.unwrap();
    assert_eq!((smaller.id, smaller.completes_at_s), (first.id, shop.day + 12 * HOUR));
    assert_eq!(shop.plan().await.entries.len(), 2, "the other sub-lots are gone");
}

#[tokio::test(start_paused = true)]
async fn a_changeover_left_by_a_cancelled_lot_is_in_the_plan() {
    let shop =
        Shop::with(1, &ONE_SHIFT, |m| (m.initial_family, m.changeover_default_s) = ("b".into(), 3600)).await;
    let first = shop.buyer.book(shop.lot(15, 4)).await;
    shop.buyer.book(shop.lot(20, 4)).await;
    shop.cancel(&first.id).await;
    let shown = |c: &v1::PlannedChangeover| {
        (c.window.unwrap().start_s - shop.day, c.changeover_s, c.setup_family.clone())
    };
    assert_eq!(
        shop.plan().await.changeovers.iter().map(shown).collect::<Vec<_>>(),
        [(8 * HOUR, 3600, "a".to_owned())]
    );
    let for_buyer = shop.buyer.plan().get_plan(v1::GetPlanRequest::default()).await.unwrap().into_inner();
    assert_eq!(for_buyer.changeovers, []);
}

#[tokio::test(start_paused = true)]
async fn only_a_booking_without_an_objective_pays_more_to_avoid_a_queue() {
    let rates =
        |machine: &mut v1::Machine| machine.rate_fen_per_hour += if machine.id == "m2" { 3000 } else { 0 };
    let shop = Shop::with(2, &ONE_SHIFT, rates).await;
    let cheapest = v1::Terms { objective: v1::Objective::Cheapest.into(), ..Default::default() };

    for (quantity, terms, machine) in
        [(160, Some(cheapest), "m1"), (10, Some(cheapest), "m1"), (10, None, "m2")]
    {
        let booked = shop.book(v1::BookRequest { terms, ..booking(shop.lot(quantity, 20)) }).await.unwrap();
        assert_eq!(booked.booking.unwrap().assignments[0].machine_id, machine);
    }
}
