//! How far a purchase's rows have come.

use crate::api::Core;
use crate::api::answer_times::{buyers_order, is_timed};
use crate::api::enquiry_view::{View, is_fixed};
use crate::api::parts::library::last_price;
use crate::api::quotations::line_key;
use crate::api::quotations::purchase::{Purchase, has_status};
use crate::api::quotations::row_enquiries::{
    self, counts_for, is_for_quantity, is_of, is_open_or_booked, with_answer,
};
use crate::wire::booking as wire;
use millpool_alliance::booking::Status as BookingStatus;
use millpool_alliance::command::Caller;
use millpool_alliance::lots::Whole;
use millpool_alliance::parts::{AskedPlant, Enquiry, EnquiryStage};
use millpool_alliance::{BookingId, PlantId, State};
use millpool_proto::v1;
use std::sync::Arc;
use tonic::Status;

/// A row with its enquiries.
pub(super) struct Row<'a> {
    pub(super) state: &'a State,
    buyer: &'a Caller,
    pub(super) saved: &'a v1::PurchaseRow,
    pub(super) order: v1::Order,
    /// The line of its enquiries.
    pub(super) key: String,
    /// Those that ask for what the row says now.
    pub(super) enquiries: Vec<Arc<Enquiry>>,
    /// The others.
    pub(super) outdated: Vec<Arc<Enquiry>>,
    /// Those that would count, but have run out of time.
    pub(super) run_out: Vec<Arc<Enquiry>>,
}

/// An answer that can be booked.
#[derive(Clone)]
pub(super) struct Answer {
    /// Its first plant.
    pub(super) plant: PlantId,
    /// With the row's present names, dates, contact and exclusions.
    pub(super) order: v1::Order,
    /// Until when its price holds, if that is fixed.
    pub(super) confirmed_until: Option<i64>,
}

impl<'a> Row<'a> {
    pub(super) fn all(state: &'a State, purchase: &'a Purchase) -> Vec<Row<'a>> {
        let all = row_enquiries::with_ended(state, &purchase.owner, &purchase.content.id);

        let mut rows = Vec::new();
        for saved in &purchase.content.rows {
            let own = all.iter().filter(|enquiry| is_of(enquiry, saved)).cloned();
            let (current, mut run_out): (Vec<_>, Vec<_>) = own.partition(|it| is_open_or_booked(state, it));
            let (enquiries, outdated) =
                current.into_iter().partition(|enquiry| counts_for(state, enquiry, saved));
            run_out.retain(|enquiry| enquiry.has_run_out(state.now()) && counts_for(state, enquiry, saved));

            rows.push(Row {
                state,
                buyer: &purchase.owner,
                saved,
                order: saved.order.clone().unwrap_or_default(),
                key: line_key::new(&purchase.content.id, saved.id).id,
                enquiries,
                outdated,
                run_out,
            });
        }
        rows
    }

    pub(super) fn has_times(&self) -> bool {
        !self.order.route.is_empty() && self.order.route.iter().all(is_timed)
    }

    /// Whether a plant can still answer, or has an answer that can be booked or may yet be completed.
    pub(super) fn is_active(&self, enquiry: &Enquiry, asked: &AskedPlant) -> bool {
        let is_awaited = |plant: &AskedPlant| {
            plant.order.is_none()
                && (enquiry.may_answer(plant, self.state.now())
                    || self.state.awaits_buyers_reply(enquiry, plant))
        };
        if asked.stage != EnquiryStage::Answered {
            return is_awaited(asked);
        }

        self.state.answer_counts(enquiry, asked)
            && (self.state.is_in_whole_answer(enquiry, asked) || enquiry.plants.iter().any(is_awaited))
    }

    /// Those plants for one quantity, with their enquiries. An enquiry about exactly that quantity comes first.
    fn active(&self, quantity: u32) -> Vec<(&Enquiry, &AskedPlant)> {
        let mut active = Vec::new();
        for enquiry in &self.enquiries {
            let plants =
                enquiry.plants.iter().filter(|asked| is_for_quantity(self.state, enquiry, asked, quantity));
            active.extend(
                plants.filter(|asked| self.is_active(enquiry, asked)).map(|asked| (&**enquiry, asked)),
            );
        }

        active.sort_by_key(|(enquiry, _)| (enquiry.order.quantity - i64::from(quantity)).abs());
        active
    }

    pub(super) fn active_plants(&self, quantity: u32) -> impl Iterator<Item = &AskedPlant> {
        self.active(quantity).into_iter().map(|(_, asked)| asked)
    }

    /// At most one for each first plant.
    pub(super) fn answers(&self, quantity: u32) -> Vec<Answer> {
        let mut answers: Vec<Answer> = Vec::new();
        for (enquiry, asked) in self.active(quantity) {
            if answers.iter().all(|other| other.plant != asked.plant) {
                answers.extend(self.answer(enquiry, asked, quantity));
            }
        }
        answers
    }

    fn answer(&self, enquiry: &Enquiry, asked: &AskedPlant, quantity: u32) -> Option<Answer> {
        let whole = self.state.whole_answers(enquiry, asked).into_iter().next()?;
        let answered = v1::Order { quantity, ..buyers_order(self.state, enquiry, &whole) };

        Some(Answer {
            plant: asked.plant.clone(),
            order: with_answer(self.order.clone(), answered),
            confirmed_until: is_fixed(self.state, enquiry, &whole)
                .then(|| self.state.whole_valid_until(enquiry, &whole)),
        })
    }

    pub(super) fn stage(&self) -> v1::RowStage {
        if self.saved.booking.is_some() {
            v1::RowStage::Booked
        } else if !self.answers(self.order.quantity).is_empty() {
            v1::RowStage::Answered
        } else if !self.active(self.order.quantity).is_empty() {
            v1::RowStage::Asked
        } else if self.has_times() {
            v1::RowStage::Timed
        } else {
            v1::RowStage::NeedsTimes
        }
    }

    /// How a plant has responded to the row's newest enquiry that asked it. One that waits for a
    /// reply is still asked.
    pub(super) fn last_stage_of(&self, plant_id: &str) -> Option<EnquiryStage> {
        self.enquiries.iter().chain(&self.run_out).find_map(|enquiry| {
            let asked = enquiry.plants.iter().find(|asked| asked.plant.as_str() == plant_id)?;
            let question = self.state.open_question(&enquiry.id, &asked.plant);

            Some(if question.is_some_and(|it| !it.is_from_buyer) { EnquiryStage::Asked } else { asked.stage })
        })
    }

    /// The price at which its part was last booked, unless the row itself is.
    pub(super) fn last_price(&self) -> Option<v1::LastPrice> {
        let details = self.order.details.as_ref().filter(|_| self.saved.booking.is_none())?;
        last_price(self.state, &self.buyer.id, (&details.part, &details.part_revision))
    }

    /// When its last answer expired, unless it is booked or with plants again.
    fn answer_expired_at(&self) -> Option<i64> {
        if !matches!(self.stage(), v1::RowStage::NeedsTimes | v1::RowStage::Timed) {
            return None;
        }

        let latest = if self.enquiries.is_empty() { &self.run_out } else { &self.enquiries };
        let of_quantity = latest.iter().filter(|enquiry| {
            enquiry
                .plants
                .iter()
                .any(|asked| is_for_quantity(self.state, enquiry, asked, self.order.quantity))
        });

        // A partial answer that nobody has completed has not expired.
        let expiry = of_quantity.filter_map(|enquiry| self.state.last_expiry(enquiry)).max();
        expiry.filter(|at| *at <= self.state.now())
    }

    fn views(&self) -> impl Iterator<Item = View<'_>> {
        self.enquiries.iter().filter_map(|enquiry| View::new(self.state, self.buyer, enquiry))
    }

    fn shown(&self) -> v1::PurchaseRow {
        v1::PurchaseRow {
            stage: self.stage().into(),
            enquiries: self.views().map(|view| view.shown(true)).collect(),
            last_price: self.last_price(),
            has_outdated_enquiry: self.enquiries.is_empty() && !self.outdated.is_empty(),
            answer_expired_at_s: self.answer_expired_at().unwrap_or(0),
            ..self.saved.clone()
        }
    }

    fn summary(&self) -> v1::RowSummary {
        v1::RowSummary {
            id: self.saved.id,
            part: self.name(),
            quantity: self.order.quantity,
            due_s: self.order.due_s,
            stage: self.stage().into(),
            booking: self.saved.booking.clone(),
            has_expired: self.answer_expired_at().is_some(),
            has_question: self.views().any(|view| view.has_question()),
        }
    }

    fn name(&self) -> String {
        let part = self.order.details.as_ref().map(|details| &details.part);
        part.filter(|part| !part.is_empty()).unwrap_or(&self.order.material).clone()
    }
}

/// The applied state at the present time.
pub(super) fn current(core: &Core) -> State {
    core.applied().as_of(core.clock.now_s())
}

pub(super) fn shown(state: &State, buyer: &Caller, id: &str) -> Result<v1::Purchase, Status> {
    let purchase = Purchase::load(state, buyer, id)?;
    let rows = Row::all(state, &purchase).iter().map(Row::shown).collect();

    Ok(v1::Purchase { rows, quotation_numbers: purchase.quotations(state), ..purchase.content })
}

/// A row's order as it is now, with a stage even if its delivery is not tracked; None once it is purged.
fn progress(state: &State, booking: &v1::LineBooking) -> Option<v1::Booking> {
    let lots = state.lots(&BookingId::parse(&booking.booking_id).ok()?);
    let mut order = wire::whole_by(state, Whole::of(&lots)?, state.now());

    let stage = match (order.status(), order.stage()) {
        (v1::BookingStatus::Held, _) => v1::OrderStage::Unspecified,
        (v1::BookingStatus::Confirmed, v1::OrderStage::Unspecified) => v1::OrderStage::InProduction,
        (v1::BookingStatus::Completed, v1::OrderStage::Unspecified) => v1::OrderStage::Accepted,
        (_, v1::OrderStage::Unspecified) => v1::OrderStage::Cancelled,
        (_, tracked) => tracked,
    };
    order.set_stage(stage);
    Some(order)
}

pub(super) fn summary(state: &State, purchase: &Purchase) -> v1::PurchaseSummary {
    let rows = Row::all(state, purchase);
    let booked = rows.iter().flat_map(|row| &row.saved.booking);
    let orders: Vec<_> = booked.map(|booking| progress(state, booking).unwrap_or_default()).collect();

    v1::PurchaseSummary {
        expired_rows: rows.iter().filter_map(Row::answer_expired_at).count() as u32,
        order_stages: orders.iter().map(|order| order.stage).collect(),
        late_s: orders.iter().map(|order| order.late_s).max().unwrap_or(0),
        at_risk: orders.iter().any(|order| order.at_risk),
        id: purchase.content.id.clone(),
        number: purchase.content.number.clone(),
        updated_at_s: purchase.content.updated_at_s,
        rows: rows.iter().map(Row::summary).collect(),
        parts: rows.iter().map(Row::name).collect(),
        stages: rows.iter().map(|row| row.stage().into()).collect(),
        booked_fen: rows
            .iter()
            .flat_map(|row| &row.saved.booking)
            .filter(|booking| !has_status(state, booking, BookingStatus::Cancelled))
            .map(|booking| booking.total_fen)
            .sum(),
    }
}
