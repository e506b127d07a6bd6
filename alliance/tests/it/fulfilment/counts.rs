//! The sources of counts, and the refusals that are kept for agents.

use super::shop::*;
use millpool_alliance::State;
use millpool_alliance::line::MachineState;
use millpool_alliance::reports::CountSource;

/// Sends the events of a plant's agent, each with this source.
fn send(shop: &mut Shop, name: &str, happenings: Vec<Happening>, source: CountSource) {
    let plant = PlantId::trusted(name);
    let attach = Command::AttachAgent { plant: plant.clone(), agent: "agent".into(), outbox: "box".into() };
    shop.run("op", attach).unwrap();

    let next_seq = shop.alliance.state.agents().get(&plant).unwrap().applied_seq + 1;
    let sources = vec![source; happenings.len()];
    let event = |(seq, what)| Event { seq, at: shop.alliance.now, machine: machine_id(name), what };
    let events = (next_seq..).zip(happenings).map(event).collect();
    shop.run("op", Command::Report { plant, outbox: "box".into(), events, sources }).unwrap();
}

fn finish(shop: &mut Shop, name: &str, operation: u32, source: CountSource) {
    let mut what = made(shop.id, operation, 20, 0);
    if let Happening::Finished { measured_s, .. } = &mut what {
        *measured_s = 2 * HOUR;
    }
    send(shop, name, vec![what], source);
}

fn source_of(shop: &Shop, operation: u32) -> CountSource {
    shop.alliance.state.count_source(shop.alliance.booking(&shop.id), operation)
}

#[test]
fn times_are_learned_unless_the_count_is_assumed() {
    for source in [CountSource::Measured, CountSource::Entered, CountSource::Assumed] {
        let mut shop = Shop::new();
        shop.book(shaft(1), &[("a", SOON)]);
        shop.until(SOON);
        let start = vec![Happening::State(MachineState::Producing), started(&shop.id, 0)];
        send(&mut shop, "a", start, CountSource::Unspecified);
        shop.until(SOON + 2 * HOUR);
        finish(&mut shop, "a", 0, source);
        assert_eq!(source_of(&shop, 0), source);

        let mut next = shaft(1);
        shop.alliance.state.add_learned_times(&buyer("bo").id, &mut next);
        assert_eq!(next == shaft(1), source == CountSource::Assumed, "{source:?}");

        shop.on_job("a", Action::WithdrawReport, "a").unwrap();
        assert_eq!(source_of(&shop, 0), CountSource::Unspecified);
        shop.report("a", made(shop.id, 0, 20, 0)).unwrap();
        assert_eq!(source_of(&shop, 0), CountSource::Entered);
    }
}

#[test]
fn a_held_finish_keeps_its_source_through_a_snapshot() {
    let mut shop = Shop::new();
    shop.book(shaft(2), &[("a", SOON), ("a", SOON + 2 * HOUR)]);
    shop.until(SOON + 3 * HOUR);
    finish(&mut shop, "a", 1, CountSource::Assumed);
    assert_eq!(shop.t().held.len(), 1);

    let restored = State::from_image(shop.alliance.state.image());
    assert_eq!(restored.hash(), shop.alliance.state.hash());
    shop.alliance.state = restored;

    shop.until(SOON + 4 * HOUR);
    finish(&mut shop, "a", 0, CountSource::Measured);
    assert_eq!([0, 1].map(|k| source_of(&shop, k)), [CountSource::Measured, CountSource::Assumed]);
}

#[test]
fn refusals_are_kept_for_as_many_events_as_can_be_unacknowledged() {
    let mut shop = Shop::new();
    let unknown = made(BookingId::numbered(99), 0, 1, 0);
    for _ in 0..5 {
        send(&mut shop, "a", vec![unknown.clone(); 256], CountSource::Measured);
    }

    let kept = |plant, outbox| {
        Vec::from_iter(
            shop.alliance.state.refused_reports(&PlantId::trusted(plant), outbox).map(|row| row.seq),
        )
    };
    assert_eq!(kept("a", "box"), Vec::from_iter(257..=1280));
    assert!(kept("a", "another").is_empty() && kept("b", "box").is_empty());
}
