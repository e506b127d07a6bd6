//! Recording agreements, and what they mean for an amendment.

use super::{Agreement, Line, LineKind, PriceLines};
use crate::base::features::Feature;
use crate::base::id::{BookingId, MachineId};
use crate::base::refusal::Refusal;
use crate::command::Command;
use crate::orders::arrange::Change;
use crate::orders::booking::Booking;
use crate::orders::lots::Whole;
use crate::orders::order::{Objective, Order, Terms};
use crate::state::State;
use crate::supplies::Supplies;
use std::sync::Arc;

impl State {
    /// The agreement of a lot's booking. One from before format 21 has none if its bill was final by then.
    pub fn agreement(&self, lot: BookingId) -> Option<&Agreement> {
        self.agreements.agreements.get(&lot.whole()).map(|agreement| &**agreement)
    }

    /// What a lot's price includes besides machining.
    pub fn chosen_supplies(&self, lot: &Booking) -> Supplies {
        self.agreement(lot.id).map_or_else(|| lot.order.supplies, |agreement| agreement.supplies)
    }

    /// The price of a lot's booking, if it has lines.
    pub fn price_lines(&self, lot: BookingId) -> Option<&PriceLines> {
        self.agreement(lot)?.price_lines.as_deref()
    }

    pub(crate) fn price_lines_mut(&mut self, lot: BookingId) -> Option<&mut PriceLines> {
        self.price_lines(lot)?;
        Arc::make_mut(self.agreements.agreements.get_mut(&lot.whole())?)
            .price_lines
            .as_mut()
            .map(Arc::make_mut)
    }

    /// The lines that add up to a booking's maximum price.
    pub fn promised_lines(&self, id: BookingId) -> impl Iterator<Item = &Line> {
        let is_remade = |line: &Line| {
            (line.kind.is_work() || line.kind.is_supply())
                && self.bookings().get(&line.lot).is_some_and(|lot| lot.is_remake)
        };
        let lines = self.price_lines(id).into_iter().flat_map(|price| &price.lines);

        lines.filter(move |line| !is_remade(line) && !self.is_on_top(line))
    }

    fn is_on_top(&self, line: &Line) -> bool {
        line.kind == LineKind::OneOff && self.agreement(line.lot).is_some_and(|it| it.has_one_offs_on_top)
    }

    /// The one-off costs that a buyer has agreed to pay on top of the maximum price.
    pub(crate) fn on_top_fen(&self, id: BookingId) -> i64 {
        let lines = self.price_lines(id).into_iter().flat_map(|price| &price.lines);
        lines.filter(|line| self.is_on_top(line)).map(|line| line.most_fen).sum()
    }

    /// Leaves the maximum price of a booking that gets its lines at the raise as it was promised.
    pub(crate) fn keep_one_offs_on_top(&mut self, id: BookingId) {
        let has_one_offs_on_top = self.promised_one_offs_fen(id) > 0;
        self.agree(Agreement { has_one_offs_on_top, ..self.agreement_or_new(id) });
    }

    /// The one-off costs in that price.
    pub fn promised_one_offs_fen(&self, id: BookingId) -> i64 {
        self.promised_lines(id).filter(|line| line.kind == LineKind::OneOff).map(|line| line.most_fen).sum()
    }

    /// The most that a booking costs, without fees.
    pub fn maximum_fen(&self, whole: Whole<'_>) -> i64 {
        let id = whole.first.id;
        match self.price_lines(id) {
            Some(_) => self.promised_lines(id).map(|line| line.most_fen).sum(),
            None => whole.promise().price.total_fen() + self.agreed_overtime_fen(id),
        }
    }

    /// Whether a new booking gets price lines.
    #[cfg_attr(feature = "planted", track_caller)]
    pub(crate) fn prices_by_lines(&self) -> bool {
        self.has(Feature::Agreements) && self.has_fair_policy()
    }

    /// The only function that changes an agreement's terms.
    fn agree(&mut self, agreement: Agreement) {
        if self.agreement(agreement.booking) != Some(&agreement) {
            self.agreements.agreements.put(agreement.booking, Arc::new(agreement));
        }
    }

    /// A new booking can join a delivery before its agreement is opened.
    fn agreement_or_new(&self, id: BookingId) -> Agreement {
        self.agreement(id).cloned().unwrap_or_else(|| {
            let supplies = self.bookings().get(&id).map(|lot| lot.order.supplies).unwrap_or_default();
            Agreement { supplies, ..Agreement::new(id) }
        })
    }

    /// Changes which deliveries a booking shares.
    pub(crate) fn edit_deliveries(&mut self, id: BookingId, edit: impl FnOnce(&mut Agreement)) {
        let mut agreement = self.agreement_or_new(id);
        edit(&mut agreement);
        self.agree(agreement);
    }

    /// Records the choices of an amendment, before its lots are placed. More or other work is a new purchase, at today's rates.
    pub(crate) fn amend_agreement(&mut self, was: Whole<'_>, order: &Order, terms: &Terms) {
        let Some(mut agreement) = self.agreement(was.first.id).cloned() else { return };
        if !order.is_within(&was.order()) {
            agreement.rates.clear();
        }
        self.agree(with_choices(agreement, order, terms));
    }

    /// Opens the agreement of a new booking, before it is billed.
    pub(crate) fn open_agreement(&mut self, command: &Command) {
        if let Command::Book { order, terms, .. }
        | Command::Arrange { change: Change::Book { order, terms, .. }, .. } = command
            && self.has(Feature::Agreements)
        {
            let price_lines = self.prices_by_lines().then(Arc::default);
            let opened =
                Agreement { price_lines, ..self.agreement_or_new(BookingId::numbered(self.bookings_given)) };
            self.agree(with_choices(opened, order, terms));
        }
    }

    /// Opens the price lines of a booking that no order's command has given any.
    pub(crate) fn open_price_lines(&mut self, id: BookingId) {
        self.agree(Agreement { price_lines: Some(Arc::default()), ..self.agreement_or_new(id) });
    }

    /// Records the terms of a booking without price lines. It needs the rules of the earlier format.
    pub(crate) fn migrate_agreement(&mut self, id: BookingId) {
        let Some(lot) = self.bookings().get(&id) else { return };
        let objective = if lot.is_greenest { Objective::Greenest } else { Objective::Cheapest };
        let new = Agreement { objective, deadline: lot.order.deadline, ..self.agreement_or_new(id) };

        let agreement = self.agreement(id).cloned().unwrap_or(new);
        // Promises of arrival came with price lines.
        let is_ex_works = lot.order.supplies.delivery;
        self.agree(self.with_outcome(Agreement { is_ex_works, ..agreement }));
    }

    /// The pass after every command: records new promises and rates.
    pub(crate) fn record_agreements(&mut self) {
        let mut changed: Vec<BookingId> = self.changes.bookings.keys().map(|id| id.whole()).collect();
        changed.dedup();
        changed.into_iter().for_each(|id| self.record_agreement(id));
    }

    /// Records a booking's present promise and rates.
    pub(crate) fn record_agreement(&mut self, id: BookingId) {
        if let Some(old) = self.agreement(id) {
            self.agree(self.with_outcome(old.clone()));
        }
    }

    fn with_outcome(&self, agreement: Agreement) -> Agreement {
        let lots = self.lots(&agreement.booking);
        let Some(whole) = Whole::of(&lots).filter(|whole| whole.ordered().any(|lot| lot.is_open())) else {
            return agreement;
        };

        Agreement {
            promised_by: whole.ordered().map(|lot| lot.promise.by).fold(0, i64::max),
            rates: self.ask_accepted_rates(whole),
            ..agreement
        }
    }

    /// The agreed promise, if an amendment leaves it standing wherever the work fits it. A later due date gives it up.
    pub fn standing_promise(&self, was: Whole<'_>, order: &Order, terms: &Terms) -> Option<i64> {
        let is_given_up = order.due > was.first.order.due && terms.objective != Objective::Fastest;
        self.agreement(was.first.id).filter(|_| !is_given_up).map(|agreement| agreement.promised_by)
    }

    /// Whether amended lots fit a promise: with their reserve, or with no less of it than the booking had. To stay on a
    /// shared delivery, they may use up the reserve.
    pub(crate) fn fits_promise(&self, was: Whole<'_>, lots: &[Arc<Booking>], by: i64) -> bool {
        let Some(forecast) = self.forecast(lots) else { return false };
        let is_no_later = was.completes_at().is_some_and(|end| forecast.planned_at <= end.min(by));
        let keeps_delivery =
            lots.iter().all(|lot| self.delivery_payer(lot).is_some() && self.can_arrive_by(lot, by));

        is_no_later || keeps_delivery || forecast.safe_at <= by
    }

    /// A copy in which a booking's machines have their accepted rates, if those hold for the amended `order`.
    pub(crate) fn at_agreed_rates(&self, was: Whole<'_>, order: &Order) -> Option<State> {
        let agreement = self.agreement(was.first.id).filter(|_| order.is_within(&was.order()))?;
        let machines: Vec<&MachineId> = agreement.rates.iter().map(|rate| &rate.machine).collect();

        let mut state = self.clone();
        for machine in machines {
            if let Some(station) = state.station_mut(machine) {
                station.machine = agreement.rated(&station.machine);
            }
        }
        Some(state)
    }

    /// A copy for planning `order` in place of a booking's lots: without their work and loose overtime, at the agreed rates.
    pub fn for_replacing(&self, whole: Whole<'_>, order: &Order) -> Result<State, Refusal> {
        let id = whole.first.id;
        let mut state = self.at_agreed_rates(whole, order).unwrap_or_else(|| self.clone());
        if self.has(Feature::CombinedOvertime) {
            state.drop_loose_calls(id);
        }

        Ok(state.without_work_of(whole)?.continuing(id, order, false))
    }
}

fn with_choices(agreement: Agreement, order: &Order, terms: &Terms) -> Agreement {
    Agreement { objective: terms.objective, deadline: order.deadline, supplies: order.supplies, ..agreement }
}
