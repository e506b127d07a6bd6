//! Who gives way. The plans before and after each entry are copied into plain values and compared, without the product's rules.

use crate::history::OwnChange;
use millpool_alliance::own::{Stage, Task};
use millpool_alliance::sample::operator;
use millpool_alliance::{
    BookingId, Command, DisturbanceKind, Entry, MachineId, MemberId, Move, PlanKind, State, Status, Window,
};
use std::collections::BTreeMap;

/// How often the checks had something to judge.
#[derive(Clone, Copy, Debug, Default)]
pub struct Counts {
    /// Changes to own work.
    pub edits: usize,
    /// Own orders that pool work delayed.
    pub pushes: usize,
    /// Lots that a member's change moved or displaced.
    pub yields: usize,
}

/// Why the plan changes.
#[derive(Clone, Copy)]
enum Cause<'a> {
    /// A booking, an optimisation or a repair.
    Pool,
    /// A repair in which whoever has slack waits.
    Queues,
    /// A repair that saves a promise after this member's breakdown.
    Rescue(&'a str),
    /// A member's change or replan.
    Member { member: &'a str, takes_back: bool },
    /// A report, a breakdown or the clock.
    Fact,
}

#[derive(Clone, Default)]
struct Plan {
    now: i64,
    freeze_s: i64,
    /// The entry is an edit for which pool work waits, so other members' queues may slip.
    has_waits: bool,
    /// The members whose plans are examined again within a minute.
    reviewed: Vec<String>,
    /// By member and reference.
    orders: BTreeMap<(String, String), Order>,
    lots: BTreeMap<BookingId, Lot>,
    lent: Vec<(MachineId, Window)>,
}

#[derive(Clone, Debug)]
struct Order {
    due: i64,
    reserve_from: i64,
    /// `i64::MAX` if it is unplanned.
    end: i64,
    is_known_late: bool,
    steps: Vec<Task>,
}

#[derive(Clone, Debug)]
struct Lot {
    promised: i64,
    /// `i64::MAX` if it is displaced.
    end: i64,
    has_disturbance: bool,
    /// The operations that have not started.
    places: Vec<(MachineId, Window)>,
}

impl Plan {
    fn of(state: &State) -> Plan {
        let mut plan = Plan { now: state.now(), freeze_s: state.policy().freeze_s, ..Plan::default() };
        for own in state.own_plans().iter().filter_map(|(member, _)| state.own_plan(member)) {
            if own.plan.next_due <= state.now() + 60 {
                plan.reviewed.push(own.book.member.to_string());
            }
            for of in own.orders() {
                let order = Order {
                    due: of.order.due,
                    reserve_from: of.outlook.target.min(of.order.due - state.policy().promise_slack_s),
                    end: own
                        .whole_route(of)
                        .iter()
                        .map(|task| if task.end == 0 { i64::MAX } else { task.end })
                        .fold(0, i64::max),
                    is_known_late: of.outlook.is_known_late,
                    steps: of.route.to_vec(),
                };
                plan.orders.insert((own.book.member.to_string(), of.order.reference.clone()), order);
            }
        }
        for lot in state.open_bookings() {
            let places = lot.steps.iter().filter(|step| step.is_planned()).flat_map(|step| &step.place);
            let places = places.map(|at| (at.machine.clone(), Window::new(at.start, at.end))).collect();
            let (end, has_disturbance) =
                (lot.completes_at().unwrap_or(i64::MAX), !lot.disturbances.is_empty());
            plan.lots.insert(lot.id, Lot { promised: lot.promise.by, end, has_disturbance, places });
        }
        for offer in state.offers().values().filter(|offer| !offer.withdrawn) {
            plan.lent.extend(offer.windows.iter().map(|window| (offer.machine.clone(), *window)));
        }
        plan
    }

    /// A hold can expire in any entry, and its overtime goes with it. The clock causes the delays that follow, not the command.
    fn expire_overtime(&mut self, before: &State, after: &State) {
        let holds = before.open_bookings().filter(|lot| lot.status == Status::Held);
        let mut expired = holds.filter(|lot| lot.hold_expires_at <= after.now());
        if expired.all(|lot| before.overtime_of(lot.id).is_empty()) {
            return;
        }

        let tick = Entry { at: after.now(), caller: operator(), request: None, command: Command::Tick };
        let mut ticked = before.clone();
        ticked.apply(after.revision(), &tick);

        for (id, delayed) in Plan::of(&ticked).lots {
            self.lots.entry(id).and_modify(|lot| lot.end = lot.end.max(delayed.end));
        }
    }

    fn is_lent(&self, (machine, place): &(MachineId, Window)) -> bool {
        let covers = |at: i64| {
            self.lent.iter().any(|(id, lent)| (lent.start..lent.end).contains(&at) && id == machine)
        };
        covers(place.start) && covers(place.end - 1)
    }
}

impl Counts {
    /// The rules that an applied entry breaks.
    pub fn check_entry(&mut self, before: &State, command: &Command, after: &State) -> Vec<String> {
        if after.own_plans().is_empty() {
            return Vec::new();
        }
        let cause = match (command, command.base()) {
            (Command::ChangePlan(change), _) if change.times_queues => Cause::Queues,
            (Command::OwnEdit(edit), _) => {
                Cause::Member { member: edit.member.as_str(), takes_back: !edit.taken_back.is_empty() }
            }
            (_, Command::CommitPlan { kind: PlanKind::Repair, moves, .. }) => {
                moves.iter().find_map(|m| rescued_from(before, m, after)).map_or(Cause::Pool, Cause::Rescue)
            }
            (_, Command::Book { .. } | Command::Arrange { .. } | Command::CommitPlan { .. }) => Cause::Pool,
            _ => Cause::Fact,
        };
        let has_waits = matches!(command, Command::OwnEdit(edit) if !edit.waits.is_empty());

        let mut old = Plan::of(before);
        let new = Plan { has_waits, ..Plan::of(after) };
        old.expire_overtime(before, after);

        self.judge(&old, cause, &new)
    }

    fn judge(&mut self, before: &Plan, cause: Cause<'_>, after: &Plan) -> Vec<String> {
        let mut wrong = Vec::new();
        self.edits += usize::from(matches!(cause, Cause::Member { .. }));
        for (key, new) in &after.orders {
            let Some(old) = before.orders.get(key) else { continue };
            let untold =
                (new.end > new.due.max(after.now) && !new.is_known_late && !after.reviewed.contains(&key.0))
                    .then_some("is late, and its member is not told");
            let fault = match cause {
                Cause::Member { member, .. } if member == key.0 => None,
                Cause::Rescue(member) if member == key.0 => untold,
                Cause::Fact => untold,
                Cause::Queues => waits_too_long(old, new),
                Cause::Member { .. } if after.has_waits => waits_too_long(old, new),
                _ => {
                    self.pushes += usize::from(new.end > old.end);
                    pushed_too_far(old, new, after.now + after.freeze_s)
                }
            };
            wrong.extend(fault.map(|fault| format!("{} {fault}: {old:?} became {new:?}", key.1)));
        }
        for (id, new) in &after.lots {
            let old = before.lots.get(id);
            if let (Cause::Member { takes_back, .. }, Some(old)) = (cause, old) {
                self.yields += usize::from(new.places != old.places);
                if new.end > old.end.max(old.promised) && !(takes_back && new.has_disturbance) {
                    wrong.push(format!("own work breaks the promise of {id}: {old:?} became {new:?}"));
                }
            }
            let mut placed =
                new.places.iter().filter(|place| old.is_none_or(|old| !old.places.contains(place)));
            wrong.extend(
                placed
                    .find(|place| !after.is_lent(place))
                    .map(|place| format!("{id} is outside lent time: {place:?}")),
            );
        }
        wrong
    }
}

/// The member whose breakdown had put a moved lot's promise at risk, if that is now kept.
fn rescued_from<'a>(before: &'a State, moved: &Move, after: &State) -> Option<&'a str> {
    let (was, is) = before.bookings().get(&moved.booking).zip(after.bookings().get(&moved.booking))?;
    let breakdown = was.disturbances.iter().rfind(|it| it.kind == DisturbanceKind::Breakdown)?;
    let plant = before.plants().get(&before.stations().get(&breakdown.machine)?.machine.plant)?;
    (was.at_risk() && !is.at_risk()).then_some(plant.member.as_str())
}

/// In a queue, an order may use its reserve, and a frozen step may wait.
fn waits_too_long(old: &Order, new: &Order) -> Option<&'static str> {
    pushed_too_far(&Order { reserve_from: old.due, ..old.clone() }, new, 0)
}

fn pushed_too_far(old: &Order, new: &Order, frozen_until: i64) -> Option<&'static str> {
    let steps =
        || old.steps.iter().zip(&new.steps).filter(|(was, _)| was.start != 0 && was.stage != Stage::Done);
    let faults = [
        (new.end > old.end.max(old.reserve_from), "loses its reserve, or gets later"),
        (
            steps().any(|(was, is)| was.start <= frozen_until && (is.end > was.end || is.start != was.start)),
            "has a frozen step that moved",
        ),
        (
            steps().any(|(was, is)| {
                was.pinned_machine.is_some() && is.machine != was.machine
                    || was.pinned_start == was.start && is.start != was.start
            }),
            "has a pinned step that moved",
        ),
    ];
    faults.into_iter().find_map(|(is_broken, fault)| is_broken.then_some(fault))
}

/// Whether the entry at an acknowledged change's revision did what was asked, and took no time back without consent.
pub fn is_as_acknowledged(asked: &OwnChange, command: Option<&Command>, state: &State) -> bool {
    let edit = match command {
        Some(Command::OwnEdit(edit)) => Some(edit),
        _ => None,
    };
    let own = state.own_plan(&MemberId::trusted(asked.member));
    let Some((edit, own)) = edit.zip(own) else { return false };
    (asked.take_back || edit.taken_back.is_empty())
        && asked
            .change
            .orders
            .iter()
            .all(|order| own.find(&order.reference).is_some_and(|of| of.order.due == order.due_s))
        && asked.change.pins.iter().all(|pin| {
            let task = own.find(&pin.reference).map(|of| of.route[pin.step as usize]);
            task.and_then(|task| Some((own.station(task.machine?)?.id().as_str(), task.start)))
                == Some((&pin.machine, pin.start_s))
        })
}

#[cfg(test)]
mod tests {
    use super::*;
    use millpool_alliance::sample::Alliance;

    const ACME: Cause<'static> = Cause::Member { member: "acme", takes_back: false };

    /// Judges a change to an own order with a frozen, a pinned and a free step, and to a lot.
    fn faults(cause: Cause<'_>, change: impl Fn(&mut Order, &mut Lot)) -> String {
        let task = |start, pinned_start| Task { start, end: start + 10, pinned_start, ..Task::default() };
        let on_mill = |start, end| vec![(MachineId::trusted("mill"), Window::new(start, end))];
        let plan = |order: &Order, lot: &Lot| Plan {
            has_waits: false,
            reviewed: Vec::new(),
            now: 0,
            freeze_s: 15,
            orders: [(("acme".into(), "A".into()), order.clone())].into(),
            lots: [(BookingId::numbered(1), lot.clone())].into(),
            lent: on_mill(0, 100),
        };
        let steps = vec![task(10, 0), task(20, 20), task(30, 0)];
        let mut order = Order { due: 60, reserve_from: 50, end: 40, is_known_late: false, steps };
        let mut lot = Lot { promised: 90, end: 80, has_disturbance: false, places: on_mill(70, 80) };
        let before = plan(&order, &lot);
        change(&mut order, &mut lot);
        Counts::default().judge(&before, cause, &plan(&order, &lot)).concat()
    }

    #[test]
    fn pool_work_moves_only_free_steps_and_leaves_the_reserve() {
        for cause in [Cause::Pool, Cause::Member { member: "beta", takes_back: false }] {
            assert_eq!(faults(cause, |order, _| (order.steps[2].start, order.end) = (40, 50)), "");
            assert!(faults(cause, |order, _| order.end = 51).contains("loses its reserve"));
            assert!(faults(cause, |order, _| order.steps[0].end += 1).contains("frozen step"));
            assert!(faults(cause, |order, _| order.steps[1].start += 1).contains("pinned step"));
        }
    }

    #[test]
    fn a_member_breaks_a_promise_only_by_taking_time_back_on_record() {
        let takes_back = Cause::Member { member: "acme", takes_back: true };
        assert_eq!(faults(ACME, |order, lot| (order.end, lot.end) = (99, 90)), "");
        assert!(
            faults(ACME, |_, lot| (lot.end, lot.has_disturbance) = (91, true)).contains("breaks the promise")
        );
        assert!(faults(takes_back, |_, lot| lot.end = 91).contains("breaks the promise"));
        assert_eq!(faults(takes_back, |_, lot| (lot.end, lot.has_disturbance) = (91, true)), "");
    }

    #[test]
    fn a_member_is_told_what_a_breakdown_makes_late() {
        assert!(faults(Cause::Rescue("acme"), |order, _| order.end = 61).contains("not told"));
        assert!(faults(Cause::Rescue("beta"), |order, _| order.end = 51).contains("loses its reserve"));
        assert!(faults(Cause::Fact, |order, _| order.end = 61).contains("not told"));
        assert_eq!(faults(Cause::Fact, |order, _| (order.end, order.is_known_late) = (61, true)), "");
    }

    #[test]
    fn pool_work_stays_in_lent_time() {
        assert_eq!(faults(Cause::Pool, |_, lot| lot.places[0].1.end = 100), "");
        assert!(faults(Cause::Pool, |_, lot| lot.places[0].1.end = 101).contains("outside lent time"));
    }

    #[test]
    fn an_acknowledged_order_must_be_stored() {
        let state = Alliance::mills(&["mill"]).state;
        let edit = state.own_edit(&MemberId::trusted("ya"), Default::default()).unwrap();
        let (state, command) = (state.with_own_edit(&edit).unwrap(), Command::OwnEdit(edit.into()));
        let mut asked = OwnChange { member: "ya", revision: 1, change: Default::default(), take_back: false };
        assert!(is_as_acknowledged(&asked, Some(&command), &state));
        assert!(!is_as_acknowledged(&asked, Some(&Command::Tick), &state));
        asked.change.orders.push(Default::default());
        assert!(!is_as_acknowledged(&asked, Some(&command), &state));
    }
}
