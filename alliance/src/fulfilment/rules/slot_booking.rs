//! Booking by the hour: opting in, the calendar of free slots, and booking one.

use super::*;
use crate::base::id::PrincipalId;
use crate::base::window::{Window, Windows};
use crate::capacity::registry::Size;
use crate::fulfilment::slot::{SLOT_MAX_S, SLOT_STEP_S};
use crate::orders::booking::Promise;
use crate::orders::order::{AHEAD_MAX_S, Operation};
use crate::schedule::line::Station;
use crate::shopfloor::totals::DAY_S;

/// Longest period of one search, seconds.
const SEARCH_MAX_S: i64 = 31 * DAY_S;
/// Most machines in one calendar.
const MACHINES_MAX: usize = 100;
/// The material of a slot whose buyer names none.
const NO_MATERIAL: &str = "-";

fn check_length(field: &str, length_s: i64) -> Result<(), Refusal> {
    if (SLOT_STEP_S..=SLOT_MAX_S).contains(&length_s) && length_s % SLOT_STEP_S == 0 {
        return Ok(());
    }
    let accepted = msg!("accepted-slot-length", "a multiple of 30 minutes, at most 24 hours");
    Err(Refusal::of_field(Reason::InvalidField, field, length_s, accepted))
}

/// The one refusal for time that is not free, so that it reveals nothing of other work.
fn not_free() -> Refusal {
    Refusal::new(Reason::NoCapacity, msg!("slot-not-free", "this time is not free; choose another slot"))
}

fn given_or(given: &str, default: &str) -> String {
    if given.trim().is_empty() { default } else { given.trim() }.to_owned()
}

impl State {
    /// The machines that can be booked by the hour.
    pub fn hourly_machines(&self) -> &Table<MachineId, Arc<HourlyMachine>> {
        &self.fulfilment.hourly
    }

    pub(crate) fn put_hourly(&mut self, caller: &Caller, hourly: HourlyMachine) -> Result<(), Refusal> {
        let id = hourly.machine.clone();
        self.owns_plant(caller, &self.station(&id)?.machine.plant, "machine_id", &id)?;
        text("note", &hourly.note, 0, 200)?;
        if hourly.enabled {
            self.fulfilment.hourly.put(id, Arc::new(hourly));
        } else {
            self.fulfilment.hourly.take(&id);
        }
        Ok(())
    }

    /// The slots that the caller could book now.
    pub fn free_slots(&self, caller: &Caller, mut search: SlotSearch) -> Result<SlotCalendar, Refusal> {
        let (mut state, mut buyer, mut cancellation_fee_fen) = (self.clone(), caller.id.clone(), 0);
        if let Some(id) = &search.replaces {
            let (old, fee_fen) = state.give_slot_back(caller, id)?;
            (buyer, cancellation_fee_fen) = (old.buyer.clone(), fee_fen);
            search.class_name = given_or(&search.class_name, old.order.route[0].class.name());
            search.material = given_or(&search.material, &old.order.material);
            if search.length_s == 0 {
                search.length_s = old.order.route[0].run_s_per_lot;
            }
        }
        let SlotSearch { class_name, length_s, from, until, material, .. } = search;
        check_length("length_s", length_s)?;
        text("material", &material, 0, 40)?;
        within("from_s", from, 0, self.now + AHEAD_MAX_S)?;
        let from = from.max(self.now);
        let until = if until == 0 { from + 7 * DAY_S } else { until };
        within("until_s", until, from, from + SEARCH_MAX_S)?;
        let class = (!class_name.is_empty())
            .then(|| self.catalogue().class("class_name", &class_name))
            .transpose()?;

        let mut candidates = Vec::new();
        for hourly in self.hourly_machines().values() {
            let request = SlotRequest {
                material: material.clone(),
                ..SlotRequest::new(hourly.machine.clone(), self.now, length_s)
            };
            let Ok(order) = state.slot_order(&buyer, &request) else { continue };
            if class.is_none_or(|class| order.route[0].class == class) {
                candidates.push((hourly.clone(), state.price(&order, &[request.machine])?.0, order));
            }
        }
        candidates.sort_by_key(|(_, price, _)| price.total_fen());
        let machines = candidates.into_iter().filter_map(|(hourly, price, order)| {
            let starts = state.free_starts(&buyer, &order, &hourly, Window::new(from, until));
            (!starts.is_empty()).then_some(FreeSlots { hourly, price, starts })
        });
        Ok(SlotCalendar { length_s, cancellation_fee_fen, machines: machines.take(MACHINES_MAX).collect() })
    }

    fn free_starts(
        &self,
        buyer: &PrincipalId,
        order: &Order,
        hourly: &HourlyMachine,
        period: Window,
    ) -> Vec<i64> {
        let Some(station) = self.stations().get(&hourly.machine) else { return Vec::new() };
        let (changeover_s, length_s) = (station.machine.changeover_default_s, order.route[0].run_s_per_lot);
        let from = self.slots_from(station).max(period.start - changeover_s);
        let until = (period.end + length_s - 1).min(self.now + AHEAD_MAX_S);

        let taken = station.line.iter().map(|o| o.window()).chain(station.too_soon(self.now));
        let mut starts = Vec::new();
        let free = Windows::union(station.open.between(from, until)).without(taken);
        let gaps: Vec<Windows> =
            self.ask_own_times(station).iter().map(|own| free.without(own.iter().copied())).collect();
        for gap in gaps.iter().flat_map(Windows::iter) {
            let first = price::div_up(gap.start + changeover_s, SLOT_STEP_S) * SLOT_STEP_S;
            let last = gap.end - length_s;
            // A slot may lengthen the next job's changeover, by the same amount wherever it is in the gap.
            if first <= last && self.clone().place_slot(buyer, order.clone(), hourly, first).is_ok() {
                starts.extend((first..=last).step_by(SLOT_STEP_S as usize));
            }
        }
        starts.sort_unstable();
        starts.dedup();
        starts
    }

    /// The earliest changeover for a new slot. An outage may last as long again as it has so far.
    fn slots_from(&self, station: &Station) -> i64 {
        if self.silences().get(&station.machine.plant).is_some() {
            return LATEST;
        }
        let down = station.down.as_ref().filter(|down| down.until > self.now);
        self.first_start(station).max(down.map_or(0, |down| down.until + self.now - down.since))
    }

    pub(crate) fn book_slot(&mut self, caller: &Caller, mut request: SlotRequest) -> Result<Reply, Refusal> {
        check_length("slot.length_s", request.length_s)?;
        if !(self.now..=self.now + AHEAD_MAX_S - request.length_s).contains(&request.start)
            || request.start % SLOT_STEP_S != 0
        {
            let accepted =
                msg!("accepted-slot-start", "a time on the hour or half hour within the next year");
            return Err(Refusal::of_field(Reason::InvalidField, "slot.start_s", request.start, accepted));
        }
        let hourly = self.hourly_machines().get(&request.machine).cloned().ok_or_else(|| {
            let accepted = msg!("accepted-hourly-machine", "a machine that its plant lets by the hour");
            Refusal::of_field(Reason::InvalidField, "slot.machine_id", &request.machine, accepted)
        })?;
        let (mut buyer, mut fee_fen) = (caller.id.clone(), 0);
        if let Some(id) = request.replaces {
            let (old, fen) = self.give_slot_back(caller, &id)?;
            (buyer, fee_fen) = (old.buyer.clone(), fen);
            request.reference = given_or(&request.reference, &old.order.reference);
            request.material = given_or(&request.material, &old.order.material);
            request.details = request.details.or_else(|| old.order.details.clone());
        }
        let order = self.slot_order(&buyer, &request)?;
        self.check_new(&buyer, &order, 0)?;
        let id = self.place_slot(&buyer, order, &hourly, request.start).map_err(|_| not_free())?;
        let total = self.booking(&id)?.promise.price.total_fen() + fee_fen;
        if (request.price_max_fen != 0 || fee_fen > 0) && total > request.price_max_fen {
            let accepted =
                msg!("accepted-slot-price", "at least {total}, the price with any cancellation fee", total);
            return Err(Refusal::of_field(
                Reason::PriceAboveTerms,
                "slot.price_max_fen",
                request.price_max_fen,
                accepted,
            ));
        }
        // The traveller carries the slot's notices, and ends it.
        self.fulfilment.put(Arc::new(Traveller::new(id, buyer)));
        if self.has(Feature::OneRuleSet) {
            self.open_price_lines(id);
        }
        if let Some(old) = request.replaces {
            self.edit_traveller(old, |state, t| {
                let subject = t.lot_mut(old).id;
                t.log(state.now, subject, msg!("event-slot-replaced", "The slot was replaced by {id}", id));
            });
        }
        self.booking_reply(&id)
    }

    /// Cancels a slot that is being replaced. Returns it, and the fee.
    fn give_slot_back(&mut self, caller: &Caller, id: &BookingId) -> Result<(Arc<Booking>, i64), Refusal> {
        let old = self.owned(caller, id)?.clone();
        if !old.order.is_slot() {
            let accepted = msg!("accepted-slot-booking", "a booking by the hour");
            return Err(Refusal::of_field(Reason::InvalidField, "replaces_booking_id", id, accepted));
        }
        let fee_fen = if caller.role == crate::capacity::registry::Role::Buyer {
            self.cancellation_fee_fen(id)
        } else {
            0
        };
        self.cancel(caller, id, "")?;
        Ok((old, fee_fen))
    }

    /// A request as an ordinary order, with placeholders for the workpiece. Refused if the buyer cannot use the machine.
    fn slot_order(&self, buyer: &PrincipalId, request: &SlotRequest) -> Result<Order, Refusal> {
        let machine = &self.station(&request.machine)?.machine;
        let operation = Operation {
            class: machine.class,
            axes_min: 0,
            tolerance_um: 0,
            certificates: Default::default(),
            setup_family: String::new(),
            setup_s: 0,
            run_s_per_piece: 0,
            splittable: false,
            between_pieces: false,
            forbids_pauses: false,
            run_ms_per_piece: 0,
            run_s_per_lot: request.length_s,
            wait_s: 0,
            outside_step: String::new(),
        };
        text("slot.material", &request.material, 0, 40)?;
        let material = given_or(&request.material, NO_MATERIAL);
        let mut order = Order {
            reference: request.reference.clone(),
            quantity: 1,
            supplies: Default::default(),
            material_ids: if material == NO_MATERIAL { Vec::new() } else { self.material_ids(&material) },
            material,
            size: Size { x_mm: 1, y_mm: 1, z_mm: 1 },
            mass_g: 1,
            route: vec![operation],
            due: request.start + request.length_s,
            details: request.details.clone().filter(|details| **details != Default::default()),
            ..Order::default()
        };
        if order.material != NO_MATERIAL && !machine.takes_material(&order) {
            let accepted = msg!(
                "accepted-one-of",
                "{choices}",
                choices = millpool_messages::List::new(&machine.materials, ", ")
            );
            return Err(Refusal::of_field(Reason::InvalidField, "slot.material", &order.material, accepted));
        }
        self.add_exclusions(buyer, &mut order);
        if !self.order_admits(&order, &machine.plant) {
            let accepted = msg!(
                "accepted-slot-company",
                "a machine of a company that takes work and that you have not excluded"
            );
            return Err(Refusal::of_field(Reason::InvalidField, "slot.machine_id", &machine.id, accepted));
        }
        Ok(order)
    }

    /// Books `order` as a slot, under the rules of any placement.
    fn place_slot(
        &mut self,
        buyer: &PrincipalId,
        mut order: Order,
        hourly: &HourlyMachine,
        start: i64,
    ) -> Result<BookingId, Refusal> {
        let (machine, end) = (&hourly.machine, start + order.route[0].run_s_per_lot);
        let station = self.station(machine)?;
        let from = start - station.machine.changeover_default_s;
        if from < self.slots_from(station) {
            return Err(not_free());
        }
        (order.release, order.due) = (from, end);
        let options = Arc::make_mut(order.options.get_or_insert_default());
        options.fix_plants = true;
        options.slot =
            Some(HourlySlot { machine: machine.clone(), start, end, allows_remote: hourly.allows_remote });
        let (price, carbon) = self.price(&order, std::slice::from_ref(machine))?;
        let before = self.clone();
        self.bookings_given += 1;
        let id = BookingId::numbered(self.bookings_given);
        let unplaced = Booking::unplaced(id, buyer.clone(), Arc::new(order), self.now);
        self.put_booking(Booking { promise: Promise { by: end, price, carbon }, ..unplaced });
        self.seat_new(&id, &[(machine.clone(), from)])?;
        self.edit_station(machine, |station| crate::schedule::slots::require_changeover(station, &id));
        let touched = self.recompute([machine.clone()].into())?;
        self.check_notice(&id, 0)?;
        self.check_bookings(&before, touched)?;
        Ok(id)
    }
}
