//! Material, outside steps and delivery in the price. The shaft's twenty blanks weigh 20 kg.

use super::*;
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
        self.run("op", Command::PutPrices(PlantPrices { plant, list }.into()))
    }
}

pub(super) fn finished_part(order: Order) -> Order {
    let order = Order { material_ids: vec!["40Cr".into(), "steel".into()], ..order };
    with_options(order, OrderOptions { handover: Some(Handover::Deliver), ..Default::default() })
        .with_supplies(Supplies { material: true, outside_steps: true, delivery: true })
}

/// Steel costs 200.00 at `a`, and 240.00 at `c`.
pub(super) fn listed() -> Shop {
    with_lists(fair(TERMS))
}

pub(super) fn with_lists(mut shop: Shop) -> Shop {
    shop.list("a", 1000, |_| ()).unwrap();
    shop.list("c", 1200, |_| ()).unwrap();
    shop
}

/// With two plants, the oven is between them.
pub(super) fn supplied(plants: &[&str]) -> Shop {
    with_supplied_order(listed(), plants)
}

pub(super) fn with_supplied_order(mut shop: Shop, plants: &[&str]) -> Shop {
    let mut order = finished_part(shaft(plants.len()));
    if plants.len() > 1 {
        order.route[0].outside_step = "oven".into();
    }
    let seats: Vec<_> = plants.iter().zip(1..).map(|(plant, k)| (*plant, MONDAY + 6 * k * HOUR)).collect();
    shop.book(order, &seats);
    shop
}

pub(super) fn price(shop: &Shop) -> i64 {
    shop.alliance.booking(&shop.id).promise.price.total_fen()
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
