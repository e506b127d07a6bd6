//! Material, outside steps and delivery in the price. The shaft's twenty blanks weigh 20 kg.

use super::*;
use millpool_alliance::documents::Extension;
use millpool_alliance::ledger::{Body, Kind};
use millpool_alliance::supplies::{PlantPrices, PriceList, Supplies, SupplyRate};

fn rate(name: &str, fen_per_kg: i64) -> SupplyRate {
    SupplyRate { name: name.into(), fen_per_kg, ..Default::default() }
}

impl Shop {
    /// Lists steel at this price, the oven at 40.00 for the shaft, and delivery for at least 30.00.
    pub(super) fn list(
        &mut self,
        plant: &str,
        fen_per_kg: i64,
        edit: impl FnOnce(&mut PriceList),
    ) -> Result<(), Refusal> {
        let plant = PlantId::trusted(plant);
        let mut list = PriceList {
            materials: vec![rate("钢", fen_per_kg)],
            outside_steps: vec![rate("oven", 200)],
            delivery: Some(SupplyRate { minimum_fen: 3000, ..rate("", 10) }),
            revision: self.alliance.state.price_list(&plant).map_or(0, |list| list.revision),
        };
        edit(&mut list);
        self.run("op", Command::carrying(Extension::PutPrices(PlantPrices { plant, list }.into())))
    }
}

pub(super) fn finished_part(order: Order) -> Order {
    let order = Order { material_ids: vec!["40Cr".into(), "steel".into()], ..order };
    with_options(order, OrderOptions { handover: Some(Handover::Deliver), ..Default::default() })
        .with_supplies(Supplies { material: true, outside_steps: true, delivery: true })
}

/// Steel costs 200.00 at `a`, and 240.00 at `c`.
fn listed() -> Shop {
    let mut shop = fair(TERMS);
    shop.list("a", 1000, |_| ()).unwrap();
    shop.list("c", 1200, |_| ()).unwrap();
    shop
}

/// With two plants, the oven is between them.
fn supplied(plants: &[&str]) -> Shop {
    let (mut shop, mut order) = (listed(), finished_part(shaft(plants.len())));
    if plants.len() > 1 {
        order.route[0].outside_step = "oven".into();
    }
    let seats: Vec<_> = plants.iter().zip(1..).map(|(plant, k)| (*plant, MONDAY + 6 * k * HOUR)).collect();
    shop.book(order, &seats);
    shop
}

fn price(shop: &Shop) -> i64 {
    shop.alliance.booking(&shop.id).promise.price.total_fen()
}

#[test]
fn the_buyer_sends_nothing_and_pays_the_prices_of_the_booking() {
    let mut shop = supplied(&["a"]);
    assert_eq!(
        (price(&shop), shop.job("a").pay_fen, shop.job("a").stage),
        (32_000, 32_000, JobStage::Accepted)
    );
    assert_eq!((shop.todo("bo"), shop.todo("a")), (vec![], vec![TodoKind::Start]));
    shop.list("a", 1, |list| list.delivery = None).unwrap();
    shop.until(MONDAY + 6 * HOUR);
    assert!(shop.on_job("a", Action::ReportMaterialMissing, "a").is_err());
    shop.make(0);
    assert_eq!((shop.fen(["bo", "a"]), shop.to_send()), ([32_000; 2], vec!["a bo 20".to_owned()]));
    assert_eq!(shop.alliance.state.pieces_held(&shop.job("a")), 20);
    let note = shop.alliance.state.ledger().tail().values().find_map(|record| match &record.body {
        Body::Entry(entry) if entry.item.kind == Kind::Machining => Some(entry.item.note.as_str()),
        _ => None,
    });
    assert_eq!(note, Some("含材料 200.00、送货 30.00 Includes material 200.00, delivery 30.00"));
}

#[test]
fn faster_work_lowers_only_the_machining() {
    let mut shop = supplied(&["a"]);
    shop.until(MONDAY + 6 * HOUR);
    shop.report("a", started(&shop.id, 0)).unwrap();
    shop.wait(HOUR / 2);
    shop.report("a", made(shop.id, 0, 20, 0)).unwrap();
    assert_eq!(shop.fen(["bo"]), [27_500]);
}

#[test]
fn a_plant_needs_the_price_and_the_time_to_supply() {
    let mut shop = listed();
    shop.list("a", 1000, |list| list.materials.push(SupplyRate { lead_days: 6, ..rate("5140", 1500) }))
        .unwrap();
    let mut book = |plant, start| {
        shop.alliance.try_book_on(finished_part(shaft(1)), Terms::default(), &[(plant, start)], 0)
    };
    assert!(book("b", MONDAY + 8 * DAY).is_err());
    assert!(book("a", MONDAY + 7 * DAY).is_err(), "the weekend does not count");
    book("a", MONDAY + 8 * DAY).unwrap();
    assert_eq!(price(&shop), 42_000, "the grade takes precedence over its group");
    shop.on_job("a", Action::DeclineJob, "a").unwrap();
    assert!(shop.replan(PlanKind::Repair, "b", MONDAY + 8 * DAY).is_err());
}

#[test]
fn one_kind_of_plating_does_not_price_another() {
    let mut shop = listed();
    let steps = vec![
        rate("镀锌", 100),
        rate("镀镍", 900),
        rate("anodising", 500),
        SupplyRate { lead_days: 2, ..rate("调质", 300) },
    ];
    shop.list("a", 1000, |list| list.outside_steps = steps).unwrap();
    for (step, days, fen) in [
        ("镀镍", 0, Some(18_000)),
        ("镀铬", 0, None),
        ("plating", 0, None),
        ("阳极氧化", 0, Some(10_000)),
        ("quench-and-temper", 2, Some(6000)),
        ("调质", 1, None),
        ("调质 + 镀锌", 2, Some(8000)),
        ("调质 + 镀铬", 2, None),
    ] {
        let mut order = finished_part(shaft(1));
        (order.route[0].outside_step, order.route[0].wait_s) = (step.into(), days * DAY);
        let priced = shop.alliance.state.listed_supplies(&order, 0, &PlantId::trusted("a"));
        assert_eq!(priced.map(|priced| priced.step_after_fen), fen, "{step}");
    }
    let twice = shop.list("a", 1000, |list| list.materials.push(rate(" 钢", 900)));
    assert_eq!(twice.unwrap_err().field, "price_list.materials[1].name");
}

#[test]
fn the_plant_that_scraps_pays_for_the_material() {
    let mut shop = supplied(&["a", "c"]);
    shop.make(0);
    assert_eq!(shop.fen(["a"]), [33_000]);
    shop.until(MONDAY + 12 * HOUR);
    shop.report("c", started(&shop.id, 1)).unwrap();
    shop.wait(HOUR);
    shop.report("c", made(shop.id, 1, 18, 2)).unwrap();
    let trip = price(&shop) - 48_000;
    assert_eq!(shop.fen(["bo", "a", "c"]), [price(&shop) * 9 / 10, 33_000 + trip, 13_500 - 3300 - trip / 10]);
}

#[test]
fn a_remake_asks_the_buyer_for_neither_material_nor_money() {
    let mut shop = supplied(&["a"]);
    shop.make(0);
    shop.act("bo", Action::RejectParts, shop.lot(), |act| act.pieces = 2).unwrap();
    let remake = Act::new(shop.id, Action::Remake, shop.t().rejections[0].id);
    shop.fulfil("a", Fulfil::Act(remake, one_lot(2, &[("a", MONDAY + DAY)]))).unwrap();
    assert_eq!((shop.fen(["bo"]), shop.todo("bo")), ([28_800], vec![]));
    shop.id = shop.id.with_lot(1);
    shop.make(0);
    assert_eq!(shop.fen(["bo", "a", "op"]), [32_000, 32_000, 0]);
}

#[test]
fn a_stand_in_uses_its_own_material_at_the_cost_of_the_plant_that_backed_out() {
    let mut shop = supplied(&["a"]);
    shop.wait(5 * HOUR);
    shop.on_job("a", Action::DeclineJob, "a").unwrap();
    shop.repair(shop.id, 0, &["c"]);
    assert!(shop.to_send().is_empty());
    shop.make(0);
    assert_eq!(shop.fen(["bo", "a", "c", "op"]), [32_000, -7000, 39_000, 0]);
}

#[test]
fn a_cancellation_leaves_the_blanks_with_their_plant() {
    let mut shop = supplied(&["a"]);
    shop.cancel("bo").unwrap();
    assert_eq!((shop.fen(["bo", "a"]), shop.legs()), ([5800; 2], vec![]));
    shop.book(shaft(1), &[("a", MONDAY + 6 * HOUR)]);
    assert_eq!(shop.fen(["a"]), [4000], "reselling the time returns only its own fee");
}

#[test]
fn a_cancelled_order_pays_for_an_outside_step_only_if_the_pieces_have_left_for_it() {
    for (has_left, fen) in [(false, 29_000), (true, 33_000)] {
        let mut shop = supplied(&["a", "c"]);
        shop.make(0);
        if has_left {
            shop.answer("a", TodoKind::Send, Action::Send);
        }
        shop.cancel("op").unwrap();
        assert_eq!(shop.fen(["bo", "a"]), [fen; 2]);
    }
}

#[test]
fn a_stopped_job_is_paid_the_supplies_of_its_finished_pieces() {
    let mut shop = supplied(&["c"]);
    shop.until(MONDAY + 6 * HOUR);
    shop.report("c", started(&shop.id, 0)).unwrap();
    shop.wait(15 * 60);
    shop.step("c", FairAction::StopJob, shop.job("c").id, Some(5)).unwrap();
    assert_eq!(shop.fen(["bo", "c"]), [39_000 / 4; 2]);
    shop.id = shop.id.with_lot(1);
    shop.repair(shop.id, 0, &["a"]);
    assert_eq!(shop.to_send(), ["c bo 5"]);
    shop.make(0);
    assert_eq!(shop.fen(["a"]), [6750 + 15_000 + 3000]);
}

#[test]
fn material_that_the_buyer_has_sent_returns_when_the_plant_supplies_it_instead() {
    let (mut shop, seats) = (listed(), [("a", MONDAY + DAY)]);
    shop.book(sent_by_buyer(shaft(1)), &seats);
    shop.answer("bo", TodoKind::Send, Action::Send);
    shop.amend(finished_part(shaft(1)), one_lot(20, &seats)).unwrap();
    assert_eq!((price(&shop), shop.to_send()), (32_000, vec!["a bo 20".to_owned()]));
    shop.amend(sent_by_buyer(shaft(1)), one_lot(20, &seats)).unwrap();
    assert_eq!((price(&shop), shop.job("a").pay_fen), (9000, 9000));
    assert!(shop.todo("bo").contains(&TodoKind::Send));
}

#[test]
fn a_smaller_order_keeps_its_rates_and_its_material_and_pays_the_fee_on_the_rest() {
    let (mut shop, seats) = (listed(), [("a", MONDAY + 3 * DAY)]);
    shop.list("a", 1000, |list| list.materials[0].lead_days = 3).unwrap();
    shop.book(finished_part(shaft(1)), &seats);
    shop.wait(2 * DAY);
    shop.list("a", 3000, |list| list.materials[0].lead_days = 3).unwrap();
    assert!(shop.amend(finished_part(shaft(1)).lot_of(21), one_lot(21, &seats)).is_err());
    shop.amend(finished_part(shaft(1)).lot_of(10), one_lot(10, &seats)).unwrap();
    assert_eq!((price(&shop), shop.fen(["a"])), (4500 + 10_000 + 3000, [900 + 2000]));
    shop.amend(shaft(1).lot_of(10), one_lot(10, &seats)).unwrap();
    assert_eq!((price(&shop), shop.fen(["a"])), (4500, [900 + 4000]));
}

#[test]
fn a_supplier_cannot_raise_the_price_of_another_plants_remake() {
    let pay_fen = |minimum_fen| {
        let mut shop = supplied(&["a", "c"]);
        (0..2).for_each(|k| shop.make(k));
        shop.act("bo", Action::RejectParts, shop.lot(), |act| act.pieces = 2).unwrap();
        shop.list("a", 1000, |list| list.materials[0].minimum_fen = minimum_fen).unwrap();
        let remake = Act::new(shop.id, Action::Remake, shop.t().rejections[0].id);
        shop.fulfil("c", Fulfil::Act(remake, one_lot(2, &[("a", MONDAY + DAY), ("c", MONDAY + 2 * DAY)])))
            .unwrap();
        shop.job("a").pay_fen
    };
    assert_eq!([0, 300_000].map(pay_fen), [3300; 2]);
}

#[test]
fn the_lead_time_starts_when_a_counter_is_approved() {
    let mut shop = listed();
    shop.list("a", 1000, |list| list.materials[0].lead_days = 3).unwrap();
    shop.book(finished_part(shaft(1)), &[("a", MONDAY + 3 * DAY)]);
    shop.act("a", Action::Counter, shop.job("a").id, |act| act.amount_fen = 100).unwrap();
    shop.wait(DAY + HOUR);
    shop.act("bo", Action::ApproveCounter, shop.job("a").id, |act| act.amount_fen = 100).unwrap();
    let from =
        shop.alliance.state.lot_supplied_from(shop.alliance.booking(&shop.id), &PlantId::trusted("a"), 0);
    assert_eq!((shop.alliance.place(&shop.id, 0), from), (None, MONDAY + 4 * DAY + HOUR));
}

#[test]
fn a_cancellation_pays_for_the_treatment_that_the_blanks_have_left_for() {
    let mut shop = listed();
    shop.book(
        finished_part(Order { outside_step_before: "oven".into(), ..shaft(1) }),
        &[("a", MONDAY + DAY)],
    );
    shop.answer("a", TodoKind::Send, Action::Send);
    shop.cancel("op").unwrap();
    shop.on_job("a", Action::Acknowledge, "a").unwrap();
    assert_eq!(shop.fen(["bo", "a"]), [4000; 2]);
}
