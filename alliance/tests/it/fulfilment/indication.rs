//! The review of short times, and the factor on price indications.

use super::shop::*;
use millpool_alliance::details::{Details, Drawing};
use millpool_alliance::nc_program::NcProgram;
use millpool_alliance::parts::{NewEnquiry, PartCommand, PlantAnswer};
use millpool_alliance::registry::Size;
use millpool_alliance::{Format, State};

/// Twenty pieces from an aluminium cube of 100 mm. The formula gives 2,430 s a piece, and 2,190 CNY.
fn housing(model: u8, run_s: i64) -> Order {
    let drawings = vec![Drawing { name: "壳体.STEP".into(), ..drawing(model) }];
    let mut order = Order {
        material_ids: vec!["aluminium".into()],
        size: Size { x_mm: 100, y_mm: 100, z_mm: 100 },
        mass_g: 2700,
        details: Some(Details { drawings, ..Default::default() }.into()),
        ..shaft(1)
    };
    order.route[0].run_s_per_piece = run_s;
    order
}

/// Whether a plant that accepts automatically must review an order. The plan must have expected the same, except that
/// it reads no part's record.
fn is_reviewed(shop: &mut Shop, order: Order) -> bool {
    let state = &shop.alliance.state;
    let review_ends = state.review_ends(&order, &state.stations().get(&machine_id("c")).unwrap().machine);
    let has_record = state.indicated_parts().next().is_some();

    shop.book(order, &[("c", shop.alliance.now + HOUR)]);
    let is_offered = shop.job("c").stage == JobStage::Offered;
    assert_eq!(review_ends, (is_offered || has_record).then_some(shop.job("c").review_by));

    shop.cancel("op").unwrap();
    is_offered
}

/// Asks a plant about an order, and books its answer.
fn book_answer(shop: &mut Shop, name: &str, plant: &str, work: Order, one_off_fen: i64) {
    let number = shop.alliance.state.bookings().len() as i64;
    let id = format!("q{number}");
    let new =
        NewEnquiry { id: id.clone(), order: work.clone().into(), plants: vec![PlantId::trusted(plant)] };
    shop.alliance.ok(buyer(name), Command::Parts(PartCommand::Ask(new).into()));

    let answer = PlantAnswer {
        enquiry: id.clone(),
        plant: PlantId::trusted(plant),
        work: Some(work.into()),
        one_off_fen,
        text: "jaws".into(),
        terms: None,
    };
    shop.run(plant, Command::Parts(PartCommand::Answer(answer).into())).unwrap();

    let order = shop.alliance.state.enquiry(&id).unwrap().plants[0].order.clone().unwrap();
    let placement = vec![(machine_id(plant), SOON + number * HOUR)];
    let book = Command::Book { buyer: buyer(name).id, order, terms: Terms::default(), placement, hold_s: 0 };
    shop.run("op", book).unwrap();
}

/// Books a new part at a multiple of the formula's price, and returns the factor.
fn confirm(shop: &mut Shop, buyer: usize, member: usize, percent: i64) -> Option<i64> {
    let (plant, hour_yuan, _) = MEMBERS[member];
    let model = shop.alliance.state.bookings().len() as u8;

    book_answer(shop, &format!("buyer{buyer}"), plant, housing(model, 180), 2190 * percent - hour_yuan * 100);
    shop.alliance.state.price_factor_permille()
}

#[test]
fn a_time_below_a_fifth_of_the_estimate_is_reviewed() {
    let mut shop = Shop::new();

    assert!(is_reviewed(&mut shop, housing(1, 485)));
    assert!(!is_reviewed(&mut shop, housing(1, 486)));
}

#[test]
fn an_amendment_to_a_short_time_is_reviewed() {
    let mut shop = Shop::new();
    shop.book(housing(1, 600), &[("a", SOON)]);
    assert_eq!(shop.job("a").stage, JobStage::Accepted);

    shop.amend(housing(1, 6), one_lot(20, &[("a", SOON)])).unwrap();
    assert_eq!(shop.job("a").stage, JobStage::Offered);
}

#[test]
fn only_a_model_that_is_cut_from_solid_is_questioned() {
    let mut shop = Shop::new();

    assert!(!is_reviewed(&mut shop, with_drawing(housing(1, 6), 1)));
    assert!(!is_reviewed(&mut shop, Order { mass_g: 900, ..housing(1, 6) }));
}

#[test]
fn format_18_neither_reviews_nor_records() {
    let mut shop = Shop::in_format(Format::V18, CommercialTerms::default());
    book_answer(&mut shop, "bo", "a", housing(1, 180), 0);
    shop.make(0);

    assert_eq!(shop.alliance.state.indicated_parts().count(), 0);
    assert!(!is_reviewed(&mut shop, housing(2, 6)));
}

#[test]
fn a_program_backs_times_near_its_own() {
    let mut shop = Shop::new();
    let programs = vec![NcProgram { cycle_ms: 60_000, ..Default::default() }];
    let options = OrderOptions { programs, ..Default::default() };

    assert!(!is_reviewed(&mut shop, with_options(housing(1, 90), options.clone())));
    assert!(is_reviewed(&mut shop, with_options(housing(1, 6), options)));
}

#[test]
fn an_answer_backs_its_times_and_is_kept_with_the_estimate() {
    let mut shop = Shop::new();
    book_answer(&mut shop, "bo", "a", housing(1, 180), 5000);
    assert_eq!(shop.job("a").stage, JobStage::Accepted);

    let answer = shop.alliance.state.indicated_parts().next().unwrap().answer.clone().unwrap();
    assert_eq!((answer.indicated_fen, answer.fen, answer.piece_ms), (219_000, 14_000, 180_000));

    assert!(!is_reviewed(&mut shop, housing(1, 180)));
    assert!(is_reviewed(&mut shop, housing(1, 18)));
    assert!(is_reviewed(&mut shop, housing(2, 180)));
}

#[test]
fn a_measured_time_backs_a_repeat_unless_it_was_much_longer() {
    for (hours, is_reviewed_again) in [(1, false), (3, true)] {
        let mut shop = Shop::new();
        shop.book(housing(1, 180), &[("a", SOON)]);
        shop.on_job("a", Action::AcceptJob, "a").unwrap();
        shop.until(SOON);
        shop.report("a", started(&shop.id, 0)).unwrap();
        shop.until(SOON + hours * HOUR);
        shop.report("a", made(shop.id, 0, 20, 0)).unwrap();

        let measured = shop.alliance.state.indicated_parts().next().unwrap().measured.clone().unwrap();
        assert_eq!(measured.piece_ms, hours * 180_000);
        assert_eq!(is_reviewed(&mut shop, housing(1, 180)), is_reviewed_again);
    }
}

#[test]
fn the_factor_changes_only_with_a_whole_batch_of_new_prices() {
    let mut shop = Shop::new();

    for (percent, before, after) in [(153, None, 1600), (52, Some(1600), 500)] {
        for n in 0..19 {
            assert_eq!(confirm(&mut shop, n / 5, n % 4, percent), before);
        }
        assert_eq!(confirm(&mut shop, 3, 3, 900), Some(after), "the last price does not show");
    }

    let state = &shop.alliance.state;
    let last = state.indicated_parts().flat_map(|part| &part.answer).max_by_key(|answer| answer.booking);
    assert_eq!(last.unwrap().indicated_fen, 350_400);
    assert_eq!(State::from_image(state.image()).hash(), state.hash());
}

#[test]
fn a_batch_needs_four_buyers_and_four_members() {
    for (buyers, members) in [(3, 4), (4, 3)] {
        let mut shop = Shop::new();
        for n in 0..24 {
            assert_eq!(confirm(&mut shop, n % buyers, n % members, 200), None);
        }

        assert_eq!(confirm(&mut shop, 3, 3, 200), Some(2000));
    }
}

#[test]
fn one_pair_of_companies_cannot_set_the_factor() {
    let mut shop = Shop::new();
    for _ in 0..17 {
        confirm(&mut shop, 0, 0, 400);
    }

    let factors = [1, 2, 3].map(|n| confirm(&mut shop, n, n, 80));
    assert_eq!(factors, [None, None, Some(800)]);
}

#[test]
fn a_model_that_is_added_later_has_short_times_reviewed() {
    for (run_s, stage) in [(6, JobStage::Offered), (600, JobStage::Accepted)] {
        let mut shop = Shop::new();
        shop.book(Order { details: None, ..housing(1, run_s) }, &[("a", SOON)]);

        shop.amend(housing(1, run_s), Default::default()).unwrap();
        assert_eq!(shop.job("a").stage, stage);
    }
}

#[test]
fn another_buyers_answer_backs_nothing() {
    let mut shop = Shop::new();
    book_answer(&mut shop, "li", "a", housing(1, 180), 0);

    assert!(is_reviewed(&mut shop, housing(1, 180)));
}

#[test]
fn a_cancelled_price_leaves_the_batch() {
    let mut shop = Shop::new();
    confirm(&mut shop, 0, 0, 100);
    confirm(&mut shop, 1, 1, 100);

    shop.id = BookingId::numbered(1);
    shop.cancel("op").unwrap();
    assert_eq!(shop.alliance.state.price_batch().prices, 1);
}
