//! Pools that share their registry and calendars, against pools that are built from nothing.

use super::Pool;
use super::registry::Registry;
use crate::quote;
use crate::view::View;
use millpool_alliance::encoding::checksum;
use millpool_alliance::line::Station;
use millpool_alliance::own::{OwnChange, OwnOrder, OwnStep};
use millpool_alliance::registry::{Machine, MachineClass::Mill, Policy, Role};
use millpool_alliance::sample::*;
use millpool_alliance::{BookingId, Caller, Command, MemberId, Objective, PlantId, Window};
use std::sync::Arc;

const MACHINES: [&str; 2] = ["m1", "m2"];

struct Run {
    alliance: Alliance,
    seed: u64,
    orders: u32,
}

impl Run {
    fn new(seed: u64) -> Run {
        let mut alliance = Alliance::mills(&MACHINES);
        alliance.tick(EIGHT);
        Run { alliance, seed, orders: 0 }
    }

    fn below(&mut self, count: i64) -> i64 {
        self.seed = checksum(&(self.seed, 1_u64));
        (self.seed >> 33) as i64 % count
    }

    fn change(&mut self) {
        match self.below(10) {
            0..=2 => self.add_own_order(),
            3..=5 => self.book(),
            6 => {
                let later = self.alliance.now + self.below(2 * HOUR);
                self.alliance.tick(later);
            }
            7 => self.change_machine(),
            8 => self.change_plant(),
            _ => self.change_policy(),
        }
    }

    fn add_own_order(&mut self) {
        self.orders += 1;
        let step = OwnStep::on(&[MACHINES[self.below(2) as usize]], 600, 20_000 + self.below(100_000) as u32);
        let due = self.alliance.now + DAY + self.below(3 * DAY);
        let order = OwnOrder::new(&self.orders.to_string(), PlantId::trusted("ya-1"), 60, due, vec![step]);

        let change = OwnChange { orders: vec![order.into()], ..Default::default() };
        let edit = self.alliance.state.own_edit(&MemberId::trusted("ya"), change).unwrap();
        self.alliance.ok(Caller { role: Role::Member, ..buyer("ya") }, Command::OwnEdit(edit.into()));
    }

    fn book(&mut self) {
        let family = ["a", "b"][self.below(2) as usize];
        let order = order(vec![operation(Mill, family, 30 + self.below(90))]);
        let pool = Pool::build(&self.alliance.state, self.alliance.now);
        let best = quote::best(&self.alliance.state, &pool, &order, &terms(Objective::Fastest)).unwrap();

        let (machine, start) = &best.seats[0];
        self.alliance.book(order, &[(machine.as_str(), *start)]);
    }

    fn change_machine(&mut self) {
        let old = self.alliance.station("m2").machine.clone();
        let machine = Machine { setup_rate_fen_per_hour: 600 * (1 + self.below(50)), ..Machine::clone(&old) };
        self.alliance.ok(operator(), Command::PutMachine { machine, expected_revision: old.revision });
    }

    fn change_plant(&mut self) {
        let id = format!("ya-{}", self.alliance.state.plants().len() + 1);
        self.alliance.plant(plant(&id, "ya"));
    }

    fn change_policy(&mut self) {
        let old = self.alliance.state.policy().clone();
        let expected_revision = old.revision;
        let policy = Policy { freeze_s: HOUR + 60 * self.below(60), ..old };
        self.alliance.ok(operator(), Command::PutPolicy { policy, expected_revision });
    }

    fn unshared_pool(&self) -> Pool {
        let state = View::of(&self.alliance.state);
        Pool::with_registry(Arc::new(Registry::of(state)), state, self.alliance.now)
    }
}

fn assert_same(pool: &Pool, expected: &Pool) {
    assert_eq!(pool.shop, expected.shop);
    assert_eq!(pool.lines, expected.lines);
}

#[test]
fn a_registry_is_used_again_only_if_it_gives_the_same_pool() {
    let mut reused = 0;
    let mut rebuilt = 0;

    for seed in 0..8 {
        let mut run = Run::new(seed);
        let mut registry = Registry::shared(View::of(&run.alliance.state));

        for _ in 0..30 {
            run.change();
            let state = View::of(&run.alliance.state);
            let expected = run.unshared_pool();
            let pool = Pool::new(state, run.alliance.now);
            assert_same(&pool, &expected);
            assert_same(&Pool::for_search(state), &expected);
            pool.copy().hold_own_work(i64::MAX);

            let is_reused = Arc::ptr_eq(&registry, &pool.registry);
            reused += usize::from(is_reused);
            rebuilt += usize::from(!is_reused);
            registry = pool.registry;
        }
    }
    // Other tests' registries may displace these.
    assert!(reused > 0 && rebuilt > 30, "{reused} {rebuilt}");
}

#[test]
fn copies_at_remembered_cuts_have_the_calendars_of_new_pools() {
    let mut changed = 0;

    for seed in 0..8 {
        let mut run = Run::new(seed);
        (0..30).for_each(|_| run.change());
        let pool = run.unshared_pool();

        for _ in 0..40 {
            let cut = run.alliance.now + run.below(12) * HOUR;
            let mut copy = pool.copy();
            assert_same(&copy, &pool);
            let mut expected = run.unshared_pool();
            copy.cut_own_work(cut, &[0, 1]);

            if run.below(3) == 0 {
                let station = pool.station(0);
                let closed = Window::new(cut + 5 * DAY, cut + 5 * DAY + HOUR);
                let trial = Station { open: station.open.without([closed]), ..Station::clone(station) };
                copy.pretend(trial.clone());
                expected.pretend(trial);
            }

            expected.hold_own_work(cut);
            assert_same(&copy, &expected);
            changed += usize::from(copy.shop.machines[1] != pool.shop.machines[1]);
        }
    }
    assert!(changed > 30, "{changed}");
}

#[test]
fn a_cleared_machine_is_used_again_until_other_work_may_move() {
    let pool = Run::new(0).unshared_pool();
    let source = pool.source(0);
    let cleared = |frozen, unplaced: &[BookingId]| {
        source.cleared(frozen, unplaced, || Arc::new(source.with_station(source.station.clone())))
    };
    let frozen = Window::new(EIGHT, EIGHT + HOUR);
    let unplaced = [BookingId::numbered(1)];

    let first = cleared(frozen, &[]);
    assert!(Arc::ptr_eq(&first, &cleared(frozen, &[])));

    let second = cleared(frozen, &unplaced);
    assert!(!Arc::ptr_eq(&first, &second));

    let third = cleared(Window::new(EIGHT, EIGHT + 2 * HOUR), &unplaced);
    assert!(!Arc::ptr_eq(&second, &third));
}
