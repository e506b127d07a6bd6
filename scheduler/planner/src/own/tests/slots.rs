//! Own work beside a slot that is booked by the hour. The mill costs 360 CNY an hour, and 90 CNY for its changeover.

use super::*;
use millpool_alliance::command::Happening;
use millpool_alliance::fulfilment::slot::ExtendSlot;
use millpool_alliance::fulfilment::{Fulfil, HourlyMachine, Rules, SlotRequest};
use millpool_alliance::registry::Policy;

/// A slot on m1 from ten to twelve.
fn with_slot() -> (Alliance, BookingId) {
    let mut alliance = shop(true);
    let policy = Policy { fulfilment: Some(Rules::recommended().into()), ..alliance.state.policy().clone() };
    alliance.ok(operator(), Command::PutPolicy { expected_revision: policy.revision, policy });
    let hourly =
        HourlyMachine { machine: machine_id("m1"), enabled: true, allows_remote: false, note: String::new() };
    alliance.ok(owner(), Command::Fulfil(Fulfil::PutHourly(hourly).into()));
    let request = SlotRequest::new(machine_id("m1"), hour(2), 2 * HOUR);
    alliance.ok(buyer("bo"), Command::Fulfil(Fulfil::BookSlot(request).into()));
    (alliance, BookingId::numbered(1))
}

#[test]
fn an_extension_takes_no_time_from_pinned_own_work() {
    let (mut alliance, booking) = with_slot();
    add(&mut alliance, [job("a", 48, &[("m1", 1)])]);
    apply(&mut alliance, pinning("a", 0, "m1", hour(5))).unwrap();
    let mut extend = |extra_s| {
        let command = Command::ExtendSlot(ExtendSlot { booking, extra_s, price_max_fen: 0 });
        alliance.try_do(buyer("bo"), command).map(drop).map_err(|refusal| refusal.reason)
    };
    assert_eq!([2 * HOUR, HOUR].map(&mut extend), [Err(Reason::NoCapacity), Ok(())]);
    assert_eq!(minutes(&alliance, "a", 0), (300, 360));
}

#[test]
fn own_work_in_a_slots_time_is_not_charged_to_its_buyer() {
    // Minutes after eight: of the start, of the finish, and before which neither is reported.
    for (start, finish, reported, fen) in [
        (0, 60, 0, 81_000),
        (0, 180, 0, 45_000),
        (150, 210, 0, 45_000),
        (150, 210, 300, 45_000),
        (0, 300, 0, 0),
    ] {
        let (mut alliance, slot) = with_slot();
        add(&mut alliance, [job("a", 48, &[("m1", 1)])]);
        let id = BookingId::of_own_order(1);
        let reports: [(i64, Happening); 2] = [(start, started(&id, 0)), (finish, finished(&id, 0))];
        for (minute, what) in reports {
            alliance.tick(EIGHT + minute.max(reported) * MINUTE);
            assert_eq!(alliance.happened("m1", EIGHT + minute * MINUTE, what), None);
        }
        alliance.tick(hour(6));
        assert_eq!(alliance.state.ledger().charged_fen(&slot), Some(fen), "from {start} to {finish}");
    }
}

#[test]
fn a_running_own_step_pauses_for_a_slot() {
    let (mut alliance, slot) = with_slot();
    let booked = alliance.place(&slot, 0);
    add(&mut alliance, [job("a", 48, &[("m1", 1)])]);
    let own = view(&alliance, "a").record.id();

    at(&mut alliance, hour(1), "m1", started(&own, 0));

    assert_eq!(alliance.place(&slot, 0), booked);
    assert_eq!(minutes(&alliance, "a", 0), (60, 270));
}
