//! Where a lot is, and the cargo, times and price of its transfers.

use super::*;

/// Where a lot's pieces are. The counts add up to its quantity.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Whereabouts {
    /// Where the good ones are, or are travelling to.
    pub location: Stop,
    /// Good pieces at that location.
    pub there: u32,
    /// Good pieces on their way to it.
    pub in_transit: u32,
    /// Scrapped or missing pieces.
    pub lost: u32,
    /// Pieces that the buyer has rejected.
    pub rejected: u32,
}

pub(super) fn buyer_stop(t: &Traveller) -> Stop {
    Stop { plant: None, outside_step: String::new(), keeper: t.account() }
}

impl State {
    /// Where a lot's pieces are, or are travelling to.
    pub fn location(&self, t: &Traveller, lot: &Booking) -> Stop {
        t.last_sent(lot.id).map_or_else(|| self.first_stop(t, lot), |leg| leg.to.clone())
    }

    /// Where a lot's material is before anything has left.
    pub(super) fn first_stop(&self, t: &Traveller, lot: &Booking) -> Stop {
        let needs_new_stock = lot.is_remake
            || t.lots.get(usize::from(lot.id.lot())).is_some_and(|tracked| tracked.is_restarted);
        let origin = || {
            let plant = self.plants().get(match lot.order.slot() {
                Some(slot) => &self.stations().get(&slot.machine)?.machine.plant,
                None if lot.order.supplies.material => self.material_supplier(lot)?,
                None => lot.order.options.as_ref()?.material_plant.as_ref().filter(|_| !needs_new_stock)?,
            })?;
            Some(Stop {
                plant: Some(plant.id.clone()),
                outside_step: String::new(),
                keeper: Account::Member(plant.member.clone()),
            })
        };
        origin().unwrap_or_else(|| buyer_stop(t))
    }

    /// Counts a lot's pieces by where they are.
    pub fn whereabouts(&self, t: &Traveller, lot: &Booking) -> Whereabouts {
        match self.regime(lot.id) {
            Regime::Current | Regime::FairOnly => self.fair_whereabouts(t, lot),
            Regime::LinesOnly | Regime::Basic => self.basic_whereabouts(t, lot),
        }
    }

    /// The name of a plant, an outside step or the buyer.
    pub fn stop_name(&self, stop: &Stop) -> String {
        match &stop.plant {
            Some(plant) => self.plant_name(plant),
            None if stop.is_buyer() => self.company_name(&stop.keeper),
            None => stop.outside_step.clone(),
        }
    }

    /// The last time up to `latest` at which the plant that has made a leg's pieces works, but not before they are made.
    fn last_departure(&self, leg: &Transfer, lot: &Booking, latest: i64) -> i64 {
        let before = lot.steps[..leg.operation() as usize].last();
        let is_sender =
            |step: &&Step| self.tracks_floor() && self.plant_of_step(step) == leg.from.plant.as_ref();
        let Some(made) = before.filter(is_sender).and_then(|step| step.place.as_ref()) else { return latest };

        let office = self.working_before(leg.from.plant.as_ref(), latest, 1) + 1;
        let shift =
            self.stations().get(&made.machine).and_then(|it| it.open.between(made.end, latest).last());
        let ready = made.end + lot.order.route[leg.operation() as usize - 1].wait_after_s();
        office.max(shift.map_or(0, |shift| shift.end)).max(ready).min(latest)
    }

    /// When the pieces that are on the road to an operation reach the plant that they were sent to.
    pub fn on_the_road_until(&self, lot: BookingId, operation: u32) -> Option<i64> {
        let legs = self
            .traveller(lot)?
            .route(lot)
            .filter(|leg| leg.operation() == operation && leg.to.plant.is_some());
        legs.filter(|leg| leg.sent_at != 0 && leg.received_at == 0).map(|leg| self.arrival(leg)).max()
    }

    /// Pieces that a plant must forward are due there when their trip ends, and leave no sooner.
    pub(super) fn await_arrivals(&self, t: &mut Traveller, onward: &mut Transfer) {
        if !self.tracks_floor() || onward.send_by == 0 || onward.from.plant.is_none() {
            return;
        }

        let waypoint = onward.waypoint();
        let on_the_road = t.transfers.iter_mut().filter(|leg| leg.sent_at != 0 && leg.received_at == 0);
        for leg in on_the_road
            .filter(|leg| (leg.lot, leg.waypoint(), &leg.to) == (onward.lot, waypoint, &onward.from))
        {
            leg.due = self.arrival(leg);

            let wait_s = (leg.due - onward.send_by).max(0);
            onward.send_by += wait_s;
            onward.due += wait_s;
        }
    }

    /// Sets the cargo, times and price of a leg that has not left.
    pub(super) fn plan_leg(&self, leg: &mut Transfer, lot: &Booking) {
        let k = leg.operation() as usize;
        leg.cargo = match k {
            _ if lot.status == Status::Cancelled => Cargo::Return,
            0 => Cargo::Material,
            _ if leg.to.is_buyer() => Cargo::Parts,
            _ => Cargo::Workpieces,
        };
        leg.pieces = if k == lot.steps.len() { good_pieces(lot) } else { lot.pieces_for(k as u32) as u32 };
        leg.ready_at = match leg.cargo == Cargo::Return || lot.steps[..k].iter().all(Step::is_finished) {
            true if leg.ready_at == 0 => self.now,
            true => leg.ready_at,
            false => 0,
        };
        let collects =
            lot.order.options.as_ref().is_some_and(|options| options.handover == Some(Handover::Collect));
        let is_buyers = leg.to.is_buyer() && collects || leg.cargo == Cargo::Return;
        leg.arranged_by = if is_buyers { Arranger::Receiver } else { Arranger::Sender };
        let plant = |stop: &Stop| self.plants().get(stop.plant.as_ref()?);
        let trip = plant(&leg.from)
            .zip(plant(&leg.to))
            .map(|(a, b)| price::trip(&self.policy.transport, a, b))
            .unwrap_or_default();
        let quoted = self.work(lot.id, k as u32).filter(|_| leg.payer.is_none() && leg.to.plant.is_some());
        leg.price_fen = quoted.map_or(trip.fen, |work| work.trip.quoted_fen);
        let place = |k: usize| lot.steps.get(k)?.place.as_ref();
        let times = match (leg.cargo, &leg.to.plant) {
            (Cargo::Return, _) => Some((leg.ready_at, leg.ready_at)),
            (_, Some(plant)) if leg.from.is_buyer() => {
                let needed_at = place(k).map(|next| self.material_needed_at(lot, plant, next.start));
                needed_at.map(|at| (self.material_leaves(lot, at), at))
            }
            (_, Some(_)) => {
                place(k).map(|next| (self.last_departure(leg, lot, next.start - trip.seconds), next.start))
            }
            (Cargo::Material, None) => {
                place(k).map(|next| next.start - lot.order.wait_before_s).map(|at| (at, at))
            }
            (Cargo::Parts, None) => lot.completes_at().map(|at| (at, at)),
            (Cargo::Workpieces, None) => place(k - 1).map(|last| (last.end, last.end)),
        };
        (leg.send_by, leg.due) = times.unwrap_or_default();
    }
}
