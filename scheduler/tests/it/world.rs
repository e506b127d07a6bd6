//! Random small alliances and what happens in them, from a seed, without a process.

use crate::arbitrary::{any_command, any_i64, any_id, any_text};
use millpool_alliance::command::{Caller, Event, Happening, Left, Request};
use millpool_alliance::line::MachineState;
use millpool_alliance::offer::Offer;
use millpool_alliance::registry::{
    Changeover, Machine, MachineClass, Member, Plant, Policy, PowerModel, Role, Size, TransportTariff,
};
use millpool_alliance::{
    BookingId, Command, Entry, Format, MachineId, MemberId, Objective, OfferId, Operation, Order, Outcome,
    PlantId, PrincipalId, State, Terms, Window, Windows,
};
use std::collections::BTreeSet;

/// Numbers from a seed (splitmix64).
pub struct Rng(pub u64);

impl Rng {
    pub fn next(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut z = self.0;
        z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        z ^ (z >> 31)
    }

    /// From `low` to `high`, both included.
    pub fn within(&mut self, low: i64, high: i64) -> i64 {
        low + (self.next() % (high - low + 1) as u64) as i64
    }

    pub fn chance(&mut self, percent: u64) -> bool {
        self.next() % 100 < percent
    }

    pub fn one<'a, T>(&mut self, of: &'a [T]) -> &'a T {
        &of[(self.next() % of.len() as u64) as usize]
    }

    fn some(&mut self, of: &[&str], least: usize) -> BTreeSet<String> {
        let mut found: BTreeSet<String> =
            of.iter().filter(|_| self.chance(60)).map(|s| (*s).to_owned()).collect();
        while found.len() < least {
            found.insert((*self.one(of)).to_owned());
        }
        found
    }
}

pub const MONDAY: i64 = 1_767_571_200;
const HOUR: i64 = 3600;
const FAMILIES: [&str; 4] = ["a", "b", "c", "d"];

pub fn operator() -> Caller {
    Caller { role: Role::Operator, id: PrincipalId::trusted("operator") }
}

/// An alliance that lives: entries are applied, time passes.
pub struct World {
    pub rng: Rng,
    pub state: State,
    /// Of the last entry.
    pub revision: u64,
    pub now: i64,
    /// All that was applied.
    pub entries: Vec<Entry>,
    seqs: std::collections::BTreeMap<PlantId, u64>,
    offers: u32,
    /// Whether orders and machines also use the rarer fields of a route.
    pub has_real_routes: bool,
}

impl World {
    /// One to three plants with two to six machines and their windows.
    pub fn new(seed: u64) -> World {
        let mut rng = Rng(seed);
        let now = MONDAY + rng.within(0, 100);
        let mut world = World {
            rng,
            state: State::default(),
            revision: 0,
            now,
            entries: vec![],
            seqs: Default::default(),
            offers: 0,
            has_real_routes: false,
        };
        world.must(Command::RaiseFormat { to: Format::NEWEST });

        let mut policy = world.policy();
        world.has_real_routes = world.rng.chance(50);
        if world.has_real_routes {
            policy = Policy { history_keep_s: 600, day_start_s: 3600, shift_s: 7200, ..policy };
            let terms = &mut policy.commercial.terms;
            (terms.fee_bp, terms.vat_bp, terms.cancellation_fee_bp, terms.late_credit_bp_per_day) =
                (500, 1300, 2000, 300);
        }
        world.must(Command::PutPolicy { policy, expected_revision: 0 });
        let member = MemberId::trusted("ya");
        world.must(Command::PutMember {
            member: Member { id: member.clone(), name: "Ya".into(), revision: 0 },
            expected_revision: 0,
        });
        let plants = world.rng.within(1, 3);
        for p in 0..plants {
            let plant = Plant {
                id: PlantId::trusted(&format!("p-{p}")),
                member: member.clone(),
                name: "P".into(),
                time_zone: "Asia/Shanghai".into(),
                east_m: world.rng.within(-30_000, 30_000),
                north_m: world.rng.within(-30_000, 30_000),
                grid_region: (*world.rng.one(&["CN-CQ", "nowhere"])).into(),
                revision: 0,
            };
            world.must(Command::PutPlant { plant: plant.clone(), expected_revision: 0 });
            let attach =
                Command::AttachAgent { plant: plant.id.clone(), agent: "a".into(), outbox: "box".into() };
            world.must(attach);
        }
        for m in 0..world.rng.within(2, 6) {
            let plant = format!("p-{}", world.rng.within(0, plants - 1));
            let mut machine = world.machine(&format!("m-{m}"), &plant);
            if world.has_real_routes && world.rng.chance(30) {
                (machine.setup_families, machine.changeovers, machine.initial_family) = Default::default();
                machine.setup_rate_fen_per_hour += world.rng.within(0, 59);
            }
            world.must(Command::PutMachine { machine, expected_revision: 0 });
            world.lend(&format!("m-{m}"));
        }
        world
    }

    fn policy(&mut self) -> Policy {
        let r = &mut self.rng;
        Policy {
            freeze_s: *r.one(&[0, 60, 1800, 2 * HOUR]),
            lead_s: *r.one(&[0, 7, 1800]),
            promise_slack_s: *r.one(&[0, 59, HOUR, 4 * HOUR]),
            tardiness_fen_per_minute: *r.one(&[0, 1, 50]),
            transport: TransportTariff {
                base_s: *r.one(&[0, 7, 1800]),
                s_per_km: r.within(0, 120),
                base_fen: r.within(0, 3000),
                fen_per_km: r.within(0, 400),
                g_per_km: r.within(0, 300),
            },
            holds_max_per_buyer: 5,
            ..millpool_alliance::sample::policy()
        }
    }

    fn machine(&mut self, id: &str, plant: &str) -> Machine {
        let r = &mut self.rng;
        let families = r.some(&FAMILIES, 2);
        let mut changeovers = Vec::new();
        for from in &families {
            for to in &families {
                if r.chance(60) {
                    continue;
                }
                changeovers.push(Changeover {
                    from: from.clone(),
                    to: to.clone(),
                    seconds: 60 * r.within(0, 90),
                });
            }
        }
        let list: Vec<&String> = families.iter().collect();
        let initial_family = r.chance(50).then(|| (*r.one(&list)).clone());
        Machine {
            id: MachineId::trusted(id),
            plant: PlantId::trusted(plant),
            name: "M".into(),
            class: *r.one(&[MachineClass::Mill, MachineClass::Mill, MachineClass::Lathe]),
            axes: r.within(3, 5) as u32,
            envelope: Size { x_mm: 500, y_mm: 400, z_mm: 300 },
            mass_max_g: 50_000,
            tolerance_um: *r.one(&[5, 10, 50]),
            materials: r.some(&["steel", "aluminium"], 1),
            material_ids: Default::default(),
            certificates: r.some(&["iso-9001", "en-9100"], 0),
            setup_families: families,
            changeovers,
            changeover_default_s: 60 * r.within(0, 60),
            initial_family,
            rate_fen_per_hour: r.within(0, 60_000),
            setup_rate_fen_per_hour: 60 * r.within(0, 500),
            speed_permille: *r.one(&[700, 1000, 1337]),
            power: PowerModel { idle_w: 100, setup_w: 1000, cutting_w: 9000 },
            revision: 0,
        }
    }

    /// Lends a machine some windows more.
    pub fn lend(&mut self, machine: &str) {
        self.offers += 1;
        let r = &mut self.rng;
        let mut from = self.now - HOUR + r.within(0, 4 * HOUR);
        let mut windows = Vec::new();
        for _ in 0..r.within(1, 6) {
            let until = from + r.within(600, 16 * HOUR);
            windows.push(Window::new(from, until));
            from = until + r.within(0, 10 * HOUR);
        }
        let mut offer = Offer {
            id: OfferId::trusted(&format!("o-{}", self.offers)),
            machine: MachineId::trusted(machine),
            shifts: vec![],
            from: 0,
            until: 0,
            windows,
            except: vec![],
            notice_s: *r.one(&[0, 0, 600, 5 * HOUR]),
            open: Windows::default(),
            withdrawn: false,
            standing: false,
            revision: 0,
        };
        if offer.expand("Asia/Shanghai").is_ok() {
            self.do_(operator(), Command::CreateOffer(offer)).ok();
        }
    }

    pub fn order(&mut self) -> Order {
        let now = self.now;
        let r = &mut self.rng;
        let route: Vec<Operation> = (0..r.within(1, 3))
            .map(|_| Operation {
                class: *r.one(&[MachineClass::Mill, MachineClass::Mill, MachineClass::Lathe]),
                axes_min: *r.one(&[0, 0, 3, 4]),
                tolerance_um: *r.one(&[0, 0, 10]),
                certificates: if r.chance(10) { ["iso-9001".to_owned()].into() } else { Default::default() },
                setup_family: (*r.one(&FAMILIES)).into(),
                setup_s: r.within(0, 1000),
                run_s_per_piece: r.within(1, 1200),
                splittable: r.chance(40),
                between_pieces: false,
                forbids_pauses: false,
                run_ms_per_piece: 0,
                run_s_per_lot: 0,
                wait_s: 0,
                outside_step: String::new(),
            })
            .collect();
        let release = if r.chance(30) { now + r.within(0, 20 * HOUR) } else { 0 };
        let due = release.max(now) + r.within(60, 48 * HOUR);
        let order = Order {
            reference: String::new(),
            quantity: r.within(1, 12),
            material: (*r.one(&["steel", "steel", "aluminium"])).into(),
            material_ids: Vec::new(),
            supplies: Default::default(),
            size: Size { x_mm: 100, y_mm: 300, z_mm: 200 },
            mass_g: 1000,
            route,
            release,
            due,
            deadline: r.chance(30).then(|| due + r.within(0, 24 * HOUR)),
            budget_fen: r.chance(20).then(|| r.within(1, 300_000)),
            excluded_plants: if r.chance(10) { [PlantId::trusted("p-0")].into() } else { Default::default() },
            machines_max: 0,
            wait_before_s: 0,
            outside_step_before: String::new(),
            details: None,
            options: None,
        };
        if self.has_real_routes { self.with_real_route(order) } else { order }
    }

    /// The order with pauses between pieces, fractional and fixed times, waits, no family, a past due date.
    fn with_real_route(&mut self, mut order: Order) -> Order {
        let r = &mut self.rng;
        for op in &mut order.route {
            if r.chance(40) {
                (op.splittable, op.between_pieces) = (true, true);
            }
            if r.chance(30) {
                op.run_ms_per_piece = op.run_s_per_piece * 1000 - r.within(1, 999);
            }
            if r.chance(20) {
                op.run_s_per_lot = r.within(1, HOUR);
                if r.chance(50) {
                    (op.run_s_per_piece, op.run_ms_per_piece) = (0, 0);
                }
            }
            if r.chance(25) {
                op.wait_s = r.within(1, 5 * HOUR);
            }
            if r.chance(20) {
                op.setup_family.clear();
            }
        }
        if r.chance(10) {
            order.wait_before_s = r.within(1, 3 * HOUR);
        }
        if order.release == 0 && r.chance(5) {
            order.due = self.now - r.within(0, 48 * HOUR);
        }
        order
    }

    pub fn terms(&mut self) -> Terms {
        let r = &mut self.rng;
        Terms {
            objective: *r.one(&[Objective::Cheapest, Objective::Fastest, Objective::Greenest]),
            promised_by: r.chance(15).then(|| self.now + r.within(0, 48 * HOUR)),
            price_max_fen: r.chance(15).then(|| r.within(1, 300_000)),
        }
    }

    pub fn entry(&self, caller: Caller, command: Command) -> Entry {
        Entry { at: self.now, caller, request: None, command }
    }

    /// Applies an entry for good.
    pub fn apply(&mut self, entry: Entry) -> Outcome {
        self.revision += 1;
        let outcome = self.state.apply(self.revision, &entry);
        self.entries.push(entry);
        outcome
    }

    pub fn do_(&mut self, caller: Caller, command: Command) -> Result<Outcome, millpool_alliance::Refusal> {
        let entry = self.entry(caller, command);
        let outcome = self.apply(entry);
        outcome.result.clone().map(|_| outcome)
    }

    fn must(&mut self, command: Command) {
        self.do_(operator(), command).unwrap();
    }

    /// What an entry would do, without doing it.
    pub fn trial(&self, entry: &Entry) -> (State, Outcome) {
        let mut state = self.state.clone();
        let outcome = state.apply(self.revision + 1, entry);
        (state, outcome)
    }

    /// One random event: time passes, a plant reports, an offer comes or goes, a booking is
    /// cancelled.
    pub fn apply_random_event(&mut self) {
        match self.rng.within(0, 9) {
            0..=2 => {
                self.now += self.rng.within(1, 3 * HOUR);
                self.do_(operator(), Command::Tick).ok();
            }
            3..=6 => self.report(),
            7 => {
                let machines: Vec<String> =
                    self.state.stations().values().map(|s| s.id().to_string()).collect();
                let machine = self.rng.one(&machines).clone();
                self.lend(&machine);
            }
            8 => {
                let offers: Vec<OfferId> =
                    self.state.offers().values().filter(|o| !o.withdrawn).map(|o| o.id.clone()).collect();
                if offers.len() > 2 {
                    let offer = self.rng.one(&offers).clone();
                    self.do_(operator(), Command::WithdrawOffer { offer, accept_disturbance: true }).ok();
                }
            }
            _ => {
                let open: Vec<BookingId> = self.state.open_bookings().map(|b| b.id).collect();
                if !open.is_empty() {
                    let booking = *self.rng.one(&open);
                    let confirm = self.rng.chance(50);
                    let command = match confirm {
                        true => Command::Confirm { booking },
                        false => Command::Cancel { booking, reason: String::new() },
                    };
                    self.do_(operator(), command).ok();
                }
            }
        }
    }

    /// The last operation that was done of the newest booking of which one was, and where: its pieces may be lost yet.
    fn last_done(&self) -> Option<(BookingId, u32, MachineId)> {
        self.state.bookings().values().rev().find_map(|booking| {
            let k = booking.steps.iter().rposition(|step| step.is_finished())?;
            Some((booking.id, k as u32, booking.steps[k].place.as_ref()?.machine.clone()))
        })
    }

    fn report(&mut self) {
        let open: Vec<(BookingId, u32, Option<MachineId>)> = self
            .state
            .open_bookings()
            .flat_map(|b| {
                b.steps
                    .iter()
                    .enumerate()
                    .filter(|(_, s)| !s.is_finished())
                    .map(|(k, s)| (b.id, k as u32, s.place.as_ref().map(|p| p.machine.clone())))
            })
            .collect();
        let machines: Vec<MachineId> = self.state.stations().values().map(|s| s.id().clone()).collect();
        let done = self.last_done();
        let now = self.now;
        let r = &mut self.rng;
        let mut machine = r.one(&machines).clone();
        let what = if open.is_empty() || r.chance(25) {
            match r.within(0, 3) {
                0 => Happening::Up,
                1 => Happening::State(MachineState::Producing),
                _ => Happening::Down {
                    reason: "spindle".into(),
                    typed_reason: None,
                    expected_until: now + r.within(-100, 20 * HOUR),
                    is_over: false,
                },
            }
        } else {
            let (booking, operation, at) = r.one(&open).clone();
            if let (Some(at), true) = (at, r.chance(90)) {
                machine = at;
            }
            match r.within(0, 5) {
                0 | 1 => Happening::Started { booking, operation },
                2 | 3 => Happening::Finished {
                    booking,
                    operation,
                    pieces_good: 1,
                    pieces_scrapped: 0,
                    measured_s: 60,
                    energy_wh: 5,
                    energy_measured: true,
                    by_hand: false,
                },
                4 => Happening::Progress {
                    booking,
                    operation,
                    pieces_good: 1,
                    expected_end: now + r.within(0, 9 * HOUR),
                    left: r.chance(30).then(|| Left { at: now, work_s: r.within(0, 9 * HOUR) }),
                },
                _ => {
                    let found = done.filter(|_| r.chance(50)).unwrap_or((booking, operation, machine));
                    let (booking, operation, on) = found;
                    machine = on;
                    Happening::Scrapped { booking, operation, pieces_scrapped: 1, reason: "tool".into() }
                }
            }
        };
        let at = now - r.within(0, 300);
        let Some(station) = self.state.stations().get(&machine) else { return };
        let plant = station.machine.plant.clone();
        let seq = self.seqs.entry(plant.clone()).or_insert(0);
        *seq += 1;
        let event = Event { seq: *seq, at, machine, what };
        self.do_(
            operator(),
            Command::Report { plant, outbox: "box".into(), events: vec![event], sources: Vec::new() },
        )
        .unwrap();
    }
}

/// Any entry at all, sensible or not, within what the wire can carry.
pub fn any_entry(r: &mut Rng) -> Entry {
    let role = *r.one(&[Role::Buyer, Role::Member, Role::Agent, Role::Operator, Role::Auditor]);
    Entry {
        at: any_i64(r),
        caller: Caller { role, id: PrincipalId::trusted(&any_id(r)) },
        request: r.chance(60).then(|| Request {
            id: any_text(r),
            method: any_text(r),
            fingerprint: r.next(),
        }),
        command: any_command(r),
    }
}
