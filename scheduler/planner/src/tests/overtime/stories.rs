//! Seeded stories. Every entry of the planner must be accepted, and the state's invariants are checked after each.

use super::*;
use millpool_alliance::MachineId;
use millpool_alliance::command::Happening;
use millpool_alliance::encoding::checksum;
use millpool_alliance::line::Phase;
use std::collections::BTreeMap;

const MACHINES: [&str; 3] = ["m1", "m2", "l1"];

/// Reports the start or finish that is due on a machine, and sometimes an overrun.
fn work(alliance: &mut Alliance, machine: &str, overrun_s: i64) {
    let (station, now) = (alliance.station(machine).clone(), alliance.now);
    if let Some(down) = &station.down {
        return drop((down.until <= now).then(|| alliance.happens(machine, Happening::Up)));
    }
    let next = station.line.iter().filter(|o| o.phase != Phase::Done).find_map(|o| Some((o, o.operation()?)));
    let Some((o, (id, k))) = next else { return };
    let has_part = alliance.booking(&id).steps[..k as usize].iter().all(|step| step.is_finished());
    if o.phase == Phase::Running && o.end <= now {
        alliance.happened(machine, o.end, finished(&id, k));
        work(alliance, machine, overrun_s);
    } else if o.phase == Phase::Planned && o.start <= now && has_part {
        alliance.happened(machine, o.start, started(&id, k));
        alliance.happens(
            machine,
            progress(&id, k, if overrun_s > 0 { station.open.go_on(o.end, overrun_s) } else { o.end }),
        );
    }
}

/// What others than the buyer bore of each evening when a repair bought it. If the work then misses
/// the evening, they also bear the buyer's part, as they would without a repair.
#[derive(Default)]
struct Rescues(BTreeMap<(BookingId, MachineId, Window), i64>);

impl Rescues {
    fn repair(&mut self, alliance: &mut Alliance) {
        repair_all(alliance);

        for id in alliance.state.bookings().values().map(|lot| lot.id.whole()) {
            for call in alliance.state.overtime_of(id).iter().filter(|call| call.is_rescue) {
                self.0.entry((id, call.machine.clone(), call.window)).or_insert(call.fen - call.buyers_fen);
            }
        }
    }

    /// The sum for the evenings that the booking still has.
    fn others_fen(&self, alliance: &Alliance, id: BookingId) -> i64 {
        let calls = alliance.state.overtime_of(id).iter().filter(|call| call.is_rescue);
        calls.map(|call| self.0[&(id.whole(), call.machine.clone(), call.window)]).sum()
    }
}

fn play(seed: u64, rescues: &mut Rescues) -> Alliance {
    let (mut alliance, mut count) = (shop(), 0_u64);
    let mut below = |limit: i64| {
        count += 1;
        (checksum(&(seed, count)) >> 8) as i64 % limit
    };
    alliance.lend(machine("m2", "yb-1", Mill), &daily(8, 16));
    alliance.ok(operator(), evenings("m2", &daily(16, 23), false));
    alliance.ok(operator(), evenings("l1", &daily(16, 18), false));
    if seed.is_multiple_of(2) {
        with_service_level(&mut alliance);
    }
    for now in (time(0, 6)..time(4, 0)).step_by(1800) {
        alliance.tick(now);
        MACHINES.iter().for_each(|machine| work(&mut alliance, machine, (below(8) - 4) * HOUR));
        rescues.repair(&mut alliance);
        match below(40) {
            0..4 => {
                let steps = [Lathe, Mill].into_iter().skip(below(2) as usize);
                let route = steps.map(|class| Operation {
                    splittable: below(2) == 0,
                    ..operation(class, ["a", "b"][below(2) as usize], 20 + below(300))
                });
                let order = order(route.collect());
                let objective = [Objective::Cheapest, Objective::Fastest][below(2) as usize];
                buy(&mut alliance, Order { due: now + (6 + below(40)) * HOUR, ..order }, terms(objective));
            }
            4 => drop(alliance.happens(MACHINES[below(3) as usize], down(now + (1 + below(6)) * HOUR))),
            5 => drop(
                alliance.state.open_bookings().last().map(|lot| lot.id).map(|id| cancel(&mut alliance, id)),
            ),
            6..10 => optimise(&mut alliance),
            _ => {}
        }
        rescues.repair(&mut alliance);
    }
    alliance
}

#[test]
fn buyers_pay_only_what_they_accepted_and_rescues_stay_within_the_limit() {
    let (mut bought, mut rescues) = (0, 0);
    for seed in 0..32 {
        let mut spent = Rescues::default();
        let alliance = play(seed, &mut spent);
        let state = &alliance.state;
        for id in state.bookings().values().map(|lot| lot.id) {
            let calls = state.overtime_of(id).iter();
            let due_fen: i64 = calls.filter(|it| it.is_settled).map(|it| it.charged_fen()).sum();
            let rescue_fen = spent.others_fen(&alliance, id);

            // These terms have no late credit, so this is what a delay has returned of the premium.
            let credit = state.ledger().bills().get(&id).and_then(|bill| bill.late_credit);
            let refund_fen = credit.map_or(0, |posted| -posted.split.gross_fen);
            let late_s = alliance.booking(&id).lateness_s().unwrap_or(0).clamp(0, DAY);
            assert!(refund_fen <= due_fen * late_s / DAY + 1, "{seed} {id}");
            assert_eq!(premium_paid_by_buyer(&alliance, id), due_fen - refund_fen, "{seed} {id}");
            assert!(due_fen <= state.agreed_overtime_fen(id), "{seed} {id}: {:?}", state.overtime_of(id));
            assert!(rescue_fen <= 50_000, "{seed} {id}: {:?}", state.overtime_of(id));
            (bought, rescues) = (bought + i32::from(due_fen > 0), rescues + i32::from(rescue_fen > 0));
        }
    }
    assert!(bought >= 24 && rescues >= 3, "{bought} {rescues}");
}
