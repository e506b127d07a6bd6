//! Buying an own order's remaining steps from the pool.

use super::*;
use crate::simulated::WRITE_TIME;
use std::time::Duration;

pub(super) async fn open_bookings(shop: &Shop) -> Vec<String> {
    let request =
        v1::ListBookingsRequest { status: v1::BookingStatus::Confirmed.into(), ..Default::default() };
    let listed = shop.caller("buyer:acme-buying").list_bookings(request).await.unwrap();
    listed.bookings.into_iter().map(|booking| booking.id).collect()
}

#[tokio::test(start_paused = true)]
async fn bought_steps_are_made_elsewhere_and_return_if_the_booking_is_cancelled() {
    let shop = Shop::simulated(1).await;
    let (api, mut part) = (&shop.api, shop.order("part", 5, &[("mill-1", 2), ("mill-2", 10)]));
    let step = &mut part.steps[1];
    (step.setup_s, step.wait_s, step.pieces_per_cycle, step.choices[0].cycle_ms) =
        (600, 1800, 4, Some(25_000));
    commit(api, adding([part, after("part", shop.order("pump", 99, &[("mill-1", 1)]))])).await;
    assert_eq!(refusal(quoted(api, wanted("part")).await), "WRONG_STATUS");
    shop.link_buyer().await;
    let mut request =
        quoted(api, v1::OwnPurchase { from_step: 1, delivery_s: 3600, ..wanted("part") }).await.unwrap();
    let order = request.order.as_mut().unwrap();
    assert_eq!(
        (&*order.reference, order.quantity, order.release_s, order.due_s),
        ("w000001", 10, shop.hour(2), shop.hour(4))
    );
    let times = order.route.iter().map(|op| (op.setup_s, op.run_ms_per_piece, op.wait_s, op.splittable));
    assert_eq!(Vec::from_iter(times), [(600, 7500, 1800, true)]);
    order.options = None;

    let booking = api.buy_own_order(request.clone()).await.unwrap().booking.unwrap();
    assert_eq!((&*booking.buyer, &*booking.assignments[0].plant_id), ("acme-buying", "p-2"));
    assert_eq!(booking.order.unwrap().options.unwrap().excluded_members, ["acme"]);
    assert_eq!(view(api, "part").await.steps[1].status(), OwnStepStatus::Bought);
    assert_eq!(view(api, "pump").await.completes_at_s, booking.promise.unwrap().by_s + 2 * HOUR);
    assert_eq!(api.buy_own_order(request.clone()).await.unwrap().booking.unwrap().id, booking.id);
    assert_eq!(
        refusal(api.buy_own_order(v1::BuyOwnOrderRequest { request_id: fresh(), ..request }).await),
        "WRONG_STATUS"
    );
    assert_eq!(open_bookings(&shop).await, [booking.id.as_str()]);

    let cancel = v1::CancelBookingRequest { booking_id: booking.id, ..Default::default() };
    shop.caller("buyer:acme-buying").cancel_booking(cancel).await.unwrap();
    assert_eq!(view(api, "part").await.steps[1].status(), OwnStepStatus::Waiting);
}

#[tokio::test(start_paused = true)]
async fn what_the_pool_cannot_make_is_refused_with_a_remedy() {
    let shop = Shop::simulated(1).await;
    shop.link_buyer().await;
    let (api, order) = (&shop.api, |reference, steps| shop.order(reference, 999, &vec![("mill", 1); steps]));
    let (mut uneven, mut running) = (order("uneven", 2), order("running", 1));
    uneven.steps[0].progress = Some(v1::OwnProgress { pieces_done: 4, ..Default::default() });
    running.steps[0].progress = Some(v1::OwnProgress { is_running: true, ..Default::default() });
    let orders = [
        uneven,
        running,
        order("long", 18),
        order("plain", 1),
        shop.order("sawn", 999, &[("old faithful", 721)]),
    ];
    commit(api, v1::OwnChange { machines: vec![machine("old faithful", "p-1")], ..adding(orders) }).await;
    for (purchase, remedy) in [
        (wanted("uneven"), "buy from step 2"),
        (wanted("running"), "correct its progress"),
        (wanted("long"), "buy from step 3"),
        (wanted("sawn"), "a machine class for step 1"),
        (v1::OwnPurchase { class_names: vec!["mill".into()], ..wanted("sawn") }, "split the order"),
        (v1::OwnPurchase { material: "titanium".into(), ..wanted("plain") }, "NO_ELIGIBLE_MACHINE"),
    ] {
        let error = quoted(api, purchase).await.unwrap_err().to_string();
        assert!(error.contains(remedy), "{error}");
    }
    let outdated = quoted(api, wanted("plain")).await.unwrap();
    commit(api, adding([v1::OwnOrder { quantity: 11, ..order("plain", 1) }])).await;
    assert_eq!(refusal(api.buy_own_order(outdated).await), "REVISION_MISMATCH");
    assert_eq!(open_bookings(&shop).await, [""; 0]);
}

/// A purchase whose leader was killed after `delay_ms`, and whether it was then booked and linked. A log write takes 40 ms.
async fn interrupted(delay_ms: u64) -> (Shop, v1::BuyOwnOrderRequest, [bool; 2]) {
    let mut shop = Shop::simulated(3).await;
    shop.link_buyer().await;
    commit(&shop.api, adding([shop.order("a", 48, &[("mill", 1)])])).await;
    let (request, leader) = (quoted(&shop.api, wanted("a")).await.unwrap(), shop.cluster.leader().await);
    let direct = shop.cluster.client(leader, "member:acme").library();
    shop.cluster.simulation().set_write_time(Duration::from_millis(40));
    let _ =
        tokio::time::timeout(Duration::from_millis(delay_ms), direct.buy_own_order(request.clone())).await;
    shop.cluster.simulation().set_write_time(WRITE_TIME);
    shop.fail_over(leader).await;
    let progress =
        [!open_bookings(&shop).await.is_empty(), !view(&shop.api, "a").await.booking_id.is_empty()];
    (shop, request, progress)
}

#[tokio::test(start_paused = true)]
async fn a_retry_after_a_failover_books_once_and_completes_the_link() {
    for delay_ms in [20, 60] {
        let (shop, request, progress) = interrupted(delay_ms).await;
        assert_eq!(progress, [true, true]);
        assert!(
            quoted(&shop.api, wanted("a"))
                .await
                .unwrap_err()
                .to_string()
                .contains("already bought with b000001")
        );
        let booking = shop.api.doubting(true).buy_own_order(request).await.unwrap().booking.unwrap();
        assert_eq!(view(&shop.api, "a").await.booking_id, booking.id);
        assert_eq!(open_bookings(&shop).await, [booking.id]);
    }
}

#[tokio::test(start_paused = true)]
async fn a_booking_that_can_no_longer_be_linked_is_cancelled() {
    let (shop, request, progress) = interrupted(20).await;
    assert_eq!(progress, [true, true]);
    commit(&shop.api, removing("a")).await;
    for _ in 0..2 {
        assert_eq!(refusal(shop.api.buy_own_order(request.clone()).await), "REVISION_MISMATCH");
        assert_eq!(open_bookings(&shop).await, [""; 0]);
    }
}

#[tokio::test(start_paused = true)]
async fn a_step_bought_in_mid_route_comes_back_for_the_next_one() {
    let shop = Shop::simulated(1).await;
    let api = &shop.api;
    commit(api, adding([shop.order("part", 5, &[("mill-1", 1), ("mill-2", 3), ("mill-1", 1)])])).await;
    shop.link_buyer().await;

    let purchase = v1::OwnPurchase { from_step: 1, step_count: 1, delivery_s: 3600, ..wanted("part") };
    let quote =
        api.quote_own_order(v1::QuoteOwnOrderRequest { purchase: Some(purchase.clone()) }).await.unwrap();
    let booking = api.buy_own_order(quoted(api, purchase).await.unwrap()).await.unwrap().booking.unwrap();

    let part = view(api, "part").await;
    let statuses: Vec<_> = part.steps.iter().map(|step| step.status()).collect();
    assert_eq!(statuses, [OwnStepStatus::Waiting, OwnStepStatus::Bought, OwnStepStatus::Waiting]);
    assert_eq!([part.completes_at_s, quote.completes_at_s[0]], [booking.promise.unwrap().by_s + 2 * HOUR; 2]);
}

#[tokio::test(start_paused = true)]
async fn the_preview_of_a_block_shows_own_orders_only_to_their_member() {
    let shop = Shop::simulated(1).await;
    commit(&shop.api, adding([shop.order("part", 5, &[("mill-1", 2)])])).await;
    let request = v1::BlockTimeRequest {
        machine_ids: vec!["mill-1".into()],
        windows: vec![v1::Window { start_s: shop.hour(0), end_s: shop.hour(6) }],
        preview: true,
        ..Default::default()
    };

    let delays = shop.api.block_time(request.clone()).await.unwrap().impact.unwrap().own_orders.unwrap();

    assert_eq!((delays.newly_late, delays.orders[0].completes_at_s), (1, shop.hour(8)));
    assert_eq!(shop.caller("operator").block_time(request).await.unwrap().impact, None);
}
