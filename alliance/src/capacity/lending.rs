//! Registry commands: members, plants, machines, offers and the policy.

use crate::base::features::Feature;
use crate::base::id::{BookingId, MachineId, MemberId, OfferId, PlantId};
use crate::base::refusal::{Reason, Refusal, text, within};
use crate::base::table::Table;
use crate::base::window::{LATEST, Window, Windows, floor_tick};
use crate::capacity::notice;
use crate::capacity::offer::{self, Offer};
use crate::capacity::registry::{Machine, Member, Plant, Policy, Role, SETUP_FAMILIES_MAX};
use crate::command::{Caller, Disturbed, Reply};
use crate::orders::booking::Booking;
use crate::orders::disturbance::DisturbanceCause;
use crate::orders::retention::OFFERS_OVER_MAX;
use crate::overtime::OvertimeTerms;
use crate::schedule::line::{Phase, Use};
use crate::schedule::rules::TooSoon;
use crate::state::State;
use millpool_messages::{Message, msg};
use std::collections::BTreeSet;
use std::sync::Arc;

/// Farthest that a plant may lie from the grid's origin, m.
pub const GRID_MAX_M: i64 = 10_000_000;

/// Most plants of a member.
pub const PLANTS_MAX: i64 = 100;
/// Most machines of a member.
pub const MACHINES_MAX: i64 = 1_000;
/// Most offers of a machine that are neither withdrawn nor over.
pub const OFFERS_STANDING_MAX: i64 = 64;

impl State {
    pub(crate) fn put_member(&mut self, mut member: Member, expected: u64) -> Result<Reply, Refusal> {
        text("member.name", &member.name, 1, 100)?;
        expect("member", member.id.as_str(), self.members().get(&member.id).map(|m| m.revision), expected)?;
        member.revision = self.revision;
        let member = Arc::new(member);
        self.capacity.members.put(member.id.clone(), member.clone());
        Ok(Reply::Member(member))
    }

    pub(crate) fn put_plant(
        &mut self,
        caller: &Caller,
        mut plant: Plant,
        expected: u64,
    ) -> Result<Reply, Refusal> {
        let member = self.members().get(&plant.member);
        let member = member.ok_or_else(|| Refusal::unknown("plant.member_id", &plant.member))?;
        owns(caller, member.id.as_str(), "plant.member_id", &plant.member)?;
        text("plant.name", &plant.name, 1, 100)?;
        text("plant.grid_region", &plant.grid_region, 1, 40)?;
        text("plant.time_zone", &plant.time_zone, 1, 64)?;
        within("plant.east_m", plant.east_m, -GRID_MAX_M, GRID_MAX_M)?;
        within("plant.north_m", plant.north_m, -GRID_MAX_M, GRID_MAX_M)?;
        let old = self.plants().get(&plant.id);
        expect("plant", plant.id.as_str(), old.map(|p| p.revision), expected)?;
        if let Some(old) = old {
            owns(caller, old.member.as_str(), "plant.id", &plant.id)?;
            let moved = (old.east_m, old.north_m) != (plant.east_m, plant.north_m);
            let inside = |m: &MachineId| self.stations().get(m).is_some_and(|s| s.machine.plant == plant.id);
            if moved && let Some(booking) = self.counts_on(inside) {
                return Err(Refusal::new(
                    Reason::WouldDisturb,
                    msg!(
                        "plant-position-in-use",
                        "{booking} has work in {plant}; change the plant's position after that booking is completed",
                        booking,
                        plant = plant.id
                    ),
                ));
            }
        } else if self.has(Feature::RegistryLimits) {
            let others = self.plants().values().filter(|other| other.member == plant.member).count();
            within("plants of the member (count)", others as i64, 0, PLANTS_MAX - 1)?;
        }
        if old.is_none() {
            self.inherit_holidays(&plant.id);
        }
        plant.revision = self.revision;
        let plant = Arc::new(plant);
        self.capacity.plants.put(plant.id.clone(), plant.clone());
        Ok(Reply::Plant(plant))
    }

    pub(crate) fn put_machine(
        &mut self,
        caller: &Caller,
        mut machine: Machine,
        expected: u64,
    ) -> Result<Reply, Refusal> {
        machine.check()?;
        if machine.setup_families.is_empty() {
            self.require(Feature::FlexibleSetups, "a machine without setup families")?;
        }
        if machine.setup_rate_fen_per_hour % 60 != 0 {
            self.require(Feature::FlexibleSetups, "a setup rate that is not a multiple of 60 fen")?;
        }
        self.owns_plant(caller, &machine.plant, "machine.plant_id", &machine.plant)?;
        self.classify(&mut machine)?;
        let id = machine.id.clone();
        machine.revision = self.revision;
        self.check_families(&machine)?;
        let old = self.stations().get(&id).cloned();
        expect("machine", id.as_str(), old.as_ref().map(|s| s.machine.revision), expected)?;
        let machine = Arc::new(machine);
        let Some(old) = old else {
            if self.has(Feature::RegistryLimits) {
                self.check_machines(&machine.plant)?;
            }
            self.add_station(machine.clone());
            return Ok(Reply::Machine(machine));
        };
        self.owns_plant(caller, &old.machine.plant, "machine.id", &id)?;
        self.check_same_calendar(&old.machine, &machine.plant)?;
        self.refit(&id, machine.clone())?;
        Ok(Reply::Machine(machine))
    }

    /// Refuses to move a machine to a plant with another calendar while it has shifts that follow the present one.
    fn check_same_calendar(&self, machine: &Machine, to: &PlantId) -> Result<(), Refusal> {
        let (from, there) = (self.calendar(&machine.plant), self.calendar(to));
        if (&from.shifts, &from.days) == (&there.shifts, &there.days) {
            return Ok(());
        }
        let follows = |o: &&Arc<Offer>| o.machine == machine.id && o.has_shifts_after(self.now);
        let Some(offer) = self.offers().values().find(follows) else { return Ok(()) };
        let accepted = msg!(
            "accepted-plant-with-same-calendar",
            "{plant}, or a plant with the same calendar, until offer {offer} is withdrawn",
            plant = machine.plant,
            offer = offer.id.qualified(&machine.id)
        );
        Err(Refusal::of_field(Reason::InvalidField, "machine.plant_id", to, accepted))
    }

    /// Refuses one more machine than a member may have.
    pub(crate) fn check_machines(&self, plant: &PlantId) -> Result<(), Refusal> {
        let member = |plant: &PlantId| self.plants().get(plant).map(|plant| &plant.member);
        let owner = member(plant);
        let others = self.stations().values().filter(|s| member(&s.machine.plant) == owner).count();
        within("machines of the member (count)", others as i64, 0, MACHINES_MAX - 1)
    }

    /// Refuses more setup families than the alliance has room for.
    fn check_families(&self, machine: &Machine) -> Result<(), Refusal> {
        let others = self.stations().values().filter(|s| s.machine.id != machine.id);
        if machine.setup_families.iter().all(|f| others.clone().any(|s| s.machine.setup_families.contains(f)))
        {
            return Ok(());
        }
        let known: BTreeSet<&String> = others.flat_map(|s| &s.machine.setup_families).collect();
        let new: Vec<&String> = machine.setup_families.iter().filter(|f| !known.contains(f)).collect();
        match new.first() {
            Some(first) if known.len() + new.len() > SETUP_FAMILIES_MAX => Err(Refusal::of_field(
                Reason::InvalidField,
                "machine.setup_families",
                first,
                msg!(
                    "accepted-setup-families",
                    "families of other machines, and at most {setup_families_max} in the alliance",
                    setup_families_max = SETUP_FAMILIES_MAX
                ),
            )),
            _ => Ok(()),
        }
    }

    /// An open booking with a step, to come or done, on such a machine: its transport starts or ends there.
    fn counts_on(&self, such: impl Fn(&MachineId) -> bool) -> Option<&BookingId> {
        let there =
            |b: &&Arc<Booking>| b.steps.iter().any(|s| s.place.as_ref().is_some_and(|p| such(&p.machine)));
        self.open_bookings().find(there).map(|b| &b.id)
    }

    /// Gives a machine new properties, if all that is planned on it can stay, at the price that was promised.
    fn refit(&mut self, id: &MachineId, machine: Arc<Machine>) -> Result<(), Refusal> {
        let disturb = |how: Message| {
            Refusal::new(
                Reason::WouldDisturb,
                msg!(
                    "machine-change-conflicts",
                    "this change conflicts with work planned on {id}: {how}",
                    id,
                    how
                ),
            )
        };
        let station = self.station(id)?.clone();
        if machine.plant != station.machine.plant
            && let Some(booking) = self.counts_on(|m| m == id)
        {
            return Err(disturb(msg!(
                "machine-has-booking",
                "{booking} is planned on it, in {plant}",
                booking,
                plant = station.machine.plant
            )));
        }
        for o in station.line.iter().filter(|o| o.phase == Phase::Planned) {
            let Use::Work { booking, operation } = &o.purpose else { continue };
            let booking = self.booking(booking)?;
            let wanted = &*booking.order.planned(*operation as usize);
            if let Some(unmet) = crate::orders::eligibility::unmet(&booking.order, wanted, &machine) {
                return Err(disturb(msg!(
                    "machine-would-not-meet",
                    "it would not meet {unmet} of operation {operation} of {booking}",
                    unmet,
                    operation,
                    booking = booking.id
                )));
            }
            let quantity = booking.order.quantity;
            let then = crate::schedule::line::Occupation::of(
                (booking.id, *operation),
                wanted,
                quantity,
                &machine,
                o.start,
            );
            if (then.work_s, then.pieces, then.family) != (o.work_s, o.pieces, o.family) {
                return Err(disturb(msg!(
                    "machine-duration-changes",
                    "the duration of operation {operation} of {booking} would change",
                    operation,
                    booking = booking.id
                )));
            }
        }
        let before = self.clone();
        let has_moved = machine.plant != station.machine.plant;
        self.edit_station(id, |s| s.refit(machine));
        if has_moved && station.down.is_some() {
            // Nobody in its new plant knows of the outage, or could end it.
            self.edit_station(id, |s| s.down = None);
            self.recompute_open(id);
        }
        let touched = self.recompute([id.clone()].into()).map_err(|r| disturb(r.message))?;
        let to_come = station.line.iter().filter(|o| o.phase != Phase::Done);
        let work = to_come.filter_map(|o| o.operation()).map(|(booking, _)| booking);
        self.check_bookings(&before, touched.into_iter().chain(work).collect())
            .map_err(|r| disturb(r.message))
    }

    pub(crate) fn create_offer(&mut self, caller: &Caller, offer: Offer) -> Result<Reply, Refusal> {
        if offer.standing {
            let accepted = msg!(
                "accepted-not-standing",
                "false: a standing offer is created with its plant's time zone"
            );
            return Err(Refusal::of_field(Reason::InvalidField, "offer.standing", true, accepted));
        }
        offer.check()?;
        self.add_offer(caller, offer, None)
    }

    /// Refuses one more offer than a machine may have.
    pub(crate) fn check_offer_count(&self, machine: &MachineId) -> Result<(), Refusal> {
        let lends = |o: &&Arc<Offer>| o.machine == *machine && !o.withdrawn && self.lends_until(o) > self.now;
        let count = self.offers().values().filter(lends).count() as i64;
        within("offers of the machine (count)", count, 0, OFFERS_STANDING_MAX - 1)
    }

    /// Until when an offer may lend time. Shifts that holidays have taken out come back when the calendar changes.
    pub(crate) fn lends_until(&self, offer: &Offer) -> i64 {
        let plant = self.stations().get(&offer.machine).map(|station| &station.machine.plant);
        let has_calendar = plant.is_some_and(|plant| self.capacity.calendars.get(plant).is_some());
        if has_calendar && !offer.shifts.is_empty() {
            offer.ends_at().max(offer.until)
        } else {
            offer.ends_at()
        }
    }

    /// Stores a checked offer whose windows are calculated.
    pub(crate) fn add_offer(
        &mut self,
        caller: &Caller,
        mut offer: Offer,
        overtime: Option<OvertimeTerms>,
    ) -> Result<Reply, Refusal> {
        OfferId::parse(offer.id.as_str())?;
        if !offer.standing {
            offer.check_open()?;
        }
        let station = self.station(&offer.machine)?;
        self.owns_plant(caller, &station.machine.plant, "offer.machine_id", &offer.machine)?;
        let is_for_own_orders =
            self.has(Feature::OwnShopModel) && overtime.is_some_and(|terms| terms.for_own_orders);
        if station.machine.has_only_a_name() && !is_for_own_orders {
            let accepted = msg!(
                "accepted-described-machine",
                "a machine with a class, sizes and rates; enter them before you lend it"
            );
            return Err(Refusal::of_field(
                Reason::InvalidField,
                "offer.machine_id",
                &offer.machine,
                accepted,
            ));
        }
        self.forget_offers(&offer.machine);
        offer.id = self.offer_key(&offer)?;
        self.check_offer_count(&offer.machine)?;
        if offer.ends_at() <= self.now {
            return Err(Refusal::of_field(
                Reason::InvalidField,
                "offer.windows",
                "all in the past",
                msg!("accepted-future-windows", "at least one window that ends after {now}", now = self.now),
            ));
        }
        // What has gone by was not lent: nobody has worked in it.
        offer.open = Windows::union(offer.open.between(floor_tick(self.now), LATEST));
        offer.withdrawn = false;
        offer.revision = self.revision;
        let machine = offer.machine.clone();
        let offer = Arc::new(offer);
        self.capacity.offers.put(offer.id.clone(), offer.clone());
        self.overtime.set_terms(&offer.id, overtime);
        self.recompute_open(&machine);
        // More open time can only let a splittable operation end sooner.
        self.recompute([machine].into())?;
        Ok(Reply::Offer(offer, Vec::new()))
    }

    pub(crate) fn withdraw_offer(
        &mut self,
        caller: &Caller,
        id: &OfferId,
        accept_disturbance: bool,
    ) -> Result<Reply, Refusal> {
        let offer = self.find_offer(caller, id)?;
        self.owns_plant(caller, &self.station(&offer.machine)?.machine.plant, "offer_id", id)?;
        if offer.withdrawn {
            return Err(Refusal::of_field(
                Reason::WrongStatus,
                "offer_id",
                id,
                msg!("accepted-open-offer", "an offer that is not withdrawn"),
            ));
        }
        let before = self.clone();
        let (id, machine) = (&offer.id.clone(), offer.machine.clone());
        let withdrawn = Offer { withdrawn: true, revision: self.revision, ..Offer::clone(offer) };
        self.capacity.offers.put(id.clone(), Arc::new(withdrawn));
        let disturbed = self.reopen([machine].into(), DisturbanceCause::OfferWithdrawn.message(), &before);
        check_accepted(&disturbed, accept_disturbance)?;
        let offer = self.offers().get(id).ok_or_else(|| Refusal::unknown("offer_id", id))?;
        Ok(Reply::Offer(offer.clone(), disturbed))
    }

    /// What withdrawing an offer would disturb; changes nothing.
    pub fn preview_withdraw(&self, caller: &Caller, id: &OfferId) -> Result<Vec<Disturbed>, Refusal> {
        match self.clone().withdraw_offer(caller, id, true)? {
            Reply::Offer(_, disturbed) => Ok(disturbed),
            _ => Ok(Vec::new()),
        }
    }

    /// Operations that had a place before and have none now, or end later and make their booking late.
    pub(crate) fn lost_since(&self, before: &State) -> Vec<Disturbed> {
        let mut lost = Vec::new();
        for (id, booking) in &self.changes.bookings {
            let Some(old) = before.bookings().get(id) else { continue };
            for (k, (step, was)) in booking.steps.iter().zip(&old.steps).enumerate() {
                let Some(place) = &was.place else { continue };
                let later = step.place.as_ref().is_some_and(|is| is.end > place.end)
                    && booking.lateness_s() > old.lateness_s();
                if step.place.is_none() || later {
                    lost.push(Disturbed {
                        booking: *id,
                        operation: k as u32,
                        machine: place.machine.clone(),
                        window: Window::new(place.start, place.end),
                    });
                }
            }
        }
        lost
    }

    /// Recomputes a machine's open time: what is offered, with the overtime that is bought, less what is blocked or down. What was
    /// open before now stays as it was: work may have been done there of which nobody has told yet. Offers that were over before all that is on its line
    /// count no longer, so that it does not grow for ever. O(offers).
    pub(crate) fn recompute_open(&mut self, machine: &MachineId) {
        let since = self.line_from(machine);
        let counts = |o: &&Arc<Offer>| o.machine == *machine && !o.withdrawn && o.ends_at() > since;
        let (overtime, offers): (Vec<_>, Vec<_>) = self
            .offers()
            .values()
            .filter(counts)
            .cloned()
            .partition(|offer| self.overtime_terms(&offer.id).is_some());
        let (lent, notices) = if self.has(Feature::PlantCalendars) {
            let blocks = self.stations().get(machine).into_iter().flat_map(|s| s.blocks.iter());
            (offer::joined(&offers).without(blocks.map(|block| block.window)), notice::of_offers(&offers))
        } else {
            (Windows::union(offers.iter().flat_map(|o| o.open.iter().copied())), Arc::default())
        };
        let notice_s = offers.iter().map(|o| o.notice_s).max().unwrap_or(0);
        let teardowns = self.derive_teardowns(machine, &offers, &lent);
        let bought = self.supply_overtime(machine, &overtime, lent.iter().chain(teardowns.iter()).copied());
        let lent = if bought.is_empty() { lent } else { Windows::union(lent.iter().copied().chain(bought)) };
        self.note_lent(machine, &lent);
        let now = floor_tick(self.now);
        self.edit_station(machine, |s| {
            let open = lent.without(s.down.as_ref().map(|d| Window::new(d.since, d.until)));
            s.set_open(Windows::union(s.open.between(since, now).chain(open.iter().copied())));
            s.set_teardowns(teardowns);
            s.notice_s = notice_s;
            s.notices = notices;
        });
    }

    /// When a machine's line begins, at the latest now: nothing on it counts on what was open before.
    pub(crate) fn line_from(&self, machine: &MachineId) -> i64 {
        let first = self.stations().get(machine).and_then(|s| s.line.first());
        first.map_or(self.now, |occupation| occupation.start.min(self.now))
    }

    pub(crate) fn put_policy(&mut self, mut policy: Policy, expected: u64) -> Result<Reply, Refusal> {
        policy.check()?;
        if policy.commercial != Default::default() {
            self.require(Feature::Ledger, "policy.commercial")?;
        }
        if policy.operators_need_totp {
            self.require(Feature::CompanyAccess, "policy.operators_need_totp")?;
        }
        if policy.fulfilment.is_some() {
            self.require(Feature::Fulfilment, "policy.fulfilment")?;
        } else if self.has(Feature::OneRuleSet) {
            return Err(super::operating_rules::rules_are_fixed());
        }
        if self.policy.revision != expected {
            return Err(mismatch("policy", self.policy.revision, expected));
        }
        policy.revision = self.revision;
        let takes = |policy: &Policy| (policy.transport.base_s, policy.transport.s_per_km);
        let takes_as_long = takes(&policy) == takes(&self.policy);
        let shifts = |policy: &Policy| (policy.day_start_s, policy.shift_s);
        if shifts(&policy) != shifts(&self.policy) {
            self.forget_stretches();
        }
        let broke_setups = self.own_work_breaks_setup();
        self.policy = Arc::new(policy);
        if self.own_work_breaks_setup() != broke_setups {
            self.recompute_teardowns();
        }
        let too_soon = |booking: &Arc<Booking>| Some((booking.id, self.chain_fault(booking)?));
        if !takes_as_long
            && let Some((id, TooSoon { operation, how, .. })) = self.open_bookings().find_map(too_soon)
        {
            let words = msg!(
                "tariff-conflicts",
                "with this transport tariff, operation {operation} of {id} {how}",
                operation,
                id,
                how
            );
            return Err(Refusal::new(Reason::WouldDisturb, words));
        }
        self.on_policy_changed();
        Ok(Reply::Policy(self.policy.clone()))
    }

    pub(crate) fn owns_plant(
        &self,
        caller: &Caller,
        plant: &PlantId,
        field: &str,
        given: impl ToString,
    ) -> Result<(), Refusal> {
        let plant = self.plants().get(plant).ok_or_else(|| Refusal::unknown(field, plant))?;
        owns(caller, plant.member.as_str(), field, given)
    }

    /// Checks that a time zone is one that this binary knows; called before a plant enters the log.
    pub fn check_time_zone(name: &str) -> Result<(), Refusal> {
        offer::zone(name).map(|_| ())
    }

    /// Forgets a machine's offers whose time has passed for as long as the policy says; and of those and the withdrawn
    /// ones what is above the most that are known. None goes on which the machine's line still counts. O(offers).
    pub(crate) fn forget_offers(&mut self, machine: &MachineId) {
        let line_from = self.line_from(machine);
        let has_passed = |offer: &Offer| self.lends_until(offer) <= line_from;
        let over = |o: &&Arc<Offer>| o.machine == *machine && (o.withdrawn || has_passed(o));
        let mut over: Vec<Arc<Offer>> = self.offers().values().filter(over).cloned().collect();
        over.sort_unstable_by_key(|offer| offer.revision);
        let too_many = over.len().saturating_sub(OFFERS_OVER_MAX);
        let keep_s = self.policy.history_keep_s;
        let is_old = |o: &Offer| keep_s > 0 && has_passed(o) && o.ends_at() + keep_s <= self.now;
        let goes = |(at, offer): &(usize, Arc<Offer>)| *at < too_many || is_old(offer);
        let gone: Vec<OfferId> =
            over.into_iter().enumerate().filter(goes).map(|(_, o)| o.id.clone()).collect();
        for id in gone {
            self.capacity.offers.take(&id);
            self.overtime.set_terms(&id, None);
        }
    }

    /// Members by id.
    pub fn members(&self) -> &Table<MemberId, Arc<Member>> {
        &self.capacity.members
    }

    /// Refuses a list with an unknown member, which would exclude nobody.
    pub(crate) fn check_members(&self, field: &str, members: &[MemberId]) -> Result<(), Refusal> {
        members
            .iter()
            .find(|id| self.members().get(*id).is_none())
            .map_or(Ok(()), |id| Err(Refusal::unknown(field, id)))
    }

    /// Plants by id.
    pub fn plants(&self) -> &Table<PlantId, Arc<Plant>> {
        &self.capacity.plants
    }

    pub(crate) fn plant(&self, id: &PlantId) -> Result<&Arc<Plant>, Refusal> {
        self.plants().get(id).ok_or_else(|| Refusal::unknown("plant_id", id))
    }

    /// Offers by id.
    pub fn offers(&self) -> &Table<OfferId, Arc<Offer>> {
        &self.capacity.offers
    }
}

/// A member changes its own things only; what is another's does not exist, and whose it is is not told.
fn owns(caller: &Caller, member: &str, field: &str, given: impl ToString) -> Result<(), Refusal> {
    match caller.role {
        Role::Operator => Ok(()),
        Role::Member if caller.id.as_str() == member => Ok(()),
        _ => Err(Refusal::unknown(field, given)),
    }
}

fn expect(what: &str, id: &str, found: Option<u64>, expected: u64) -> Result<(), Refusal> {
    match found {
        None if expected == 0 => Ok(()),
        None => Err(Refusal::unknown(&format!("{what}.id"), id)),
        Some(_) if expected == 0 => Err(Refusal::of_field(
            Reason::AlreadyExists,
            &format!("{what}.id"),
            id,
            msg!("accepted-new-id", "a new id, or expected_revision to replace the existing one"),
        )),
        Some(revision) if revision == expected => Ok(()),
        Some(revision) => Err(mismatch(what, revision, expected)),
    }
}

/// Refuses a change that displaces work, unless the caller accepts that.
pub(crate) fn check_accepted(disturbed: &[Disturbed], accept_disturbance: bool) -> Result<(), Refusal> {
    if disturbed.is_empty() || accept_disturbance {
        return Ok(());
    }
    let accepted =
        msg!("accepted-displacing", "true, to displace {count} planned operations", count = disturbed.len());
    Err(Refusal::of_field(Reason::WouldDisturb, "accept_disturbance", false, accepted))
}

pub(crate) fn mismatch(what: &str, revision: u64, expected: u64) -> Refusal {
    Refusal::of_field(
        Reason::RevisionMismatch,
        "expected_revision",
        expected,
        msg!("accepted-current-revision", "{revision}, the {what}'s current revision", revision, what),
    )
}
