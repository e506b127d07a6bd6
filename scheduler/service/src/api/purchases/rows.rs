//! How far a purchase's rows have come.

use crate::api::Core;
use crate::api::enquiry_view::View;
use crate::api::quotations::line_key;
use crate::api::quotations::purchase::{Purchase, has_status};
use crate::api::quotations::row_enquiries::{self, counts_for, is_of, is_open_or_booked, with_answer};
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
    state: &'a State,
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
            let (enquiries, outdated) = current.into_iter().partition(|enquiry| counts_for(enquiry, saved));
            run_out.retain(|enquiry| enquiry.has_run_out(state.now()) && counts_for(enquiry, saved));

            rows.push(Row {
                state,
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
        let is_timed = |step: &v1::Operation| {
            step.run_s_per_piece > 0 || step.run_ms_per_piece > 0 || step.run_s_per_lot > 0
        };
        !self.order.route.is_empty() && self.order.route.iter().all(is_timed)
    }

    /// Whether a plant can still answer, or has an answer that can be booked.
    pub(super) fn is_active(&self, enquiry: &Enquiry, asked: &AskedPlant) -> bool {
        let now = self.state.now();
        match asked.stage {
            EnquiryStage::Answered => {
                enquiry.is_open(now) && now < self.state.answer_valid_until(enquiry, &asked.plant)
            }
            _ => enquiry.may_answer(asked, now),
        }
    }

    /// Those plants for one quantity.
    pub(super) fn active_plants(&self, quantity: u32) -> impl Iterator<Item = &AskedPlant> {
        self.enquiries
            .iter()
            .filter(move |enquiry| enquiry.order.quantity == i64::from(quantity))
            .flat_map(|enquiry| enquiry.plants.iter().filter(|asked| self.is_active(enquiry, asked)))
    }

    pub(super) fn answers(&self, quantity: u32) -> Vec<Answer> {
        self.active_plants(quantity).filter_map(|asked| self.answer(asked)).collect()
    }

    fn answer(&self, asked: &AskedPlant) -> Option<Answer> {
        let answered = asked.order.as_ref()?;
        let terms = self.state.offer_terms(&answered.booked_answer()?.enquiry, &asked.plant);

        Some(Answer {
            plant: asked.plant.clone(),
            order: with_answer(self.order.clone(), wire::order(answered)),
            confirmed_until: terms.map(|terms| terms.valid_until),
        })
    }

    pub(super) fn stage(&self) -> v1::RowStage {
        let active: Vec<_> = self.active_plants(self.order.quantity).collect();

        if self.saved.booking.is_some() {
            v1::RowStage::Booked
        } else if active.iter().any(|asked| asked.order.is_some()) {
            v1::RowStage::Answered
        } else if !active.is_empty() {
            v1::RowStage::Asked
        } else if self.has_times() {
            v1::RowStage::Timed
        } else {
            v1::RowStage::NeedsTimes
        }
    }

    /// When its last answer expired, unless it is booked or with plants again.
    fn answer_expired_at(&self) -> Option<i64> {
        if !matches!(self.stage(), v1::RowStage::NeedsTimes | v1::RowStage::Timed) {
            return None;
        }

        let latest = if self.enquiries.is_empty() { &self.run_out } else { &self.enquiries };
        let of_quantity = latest.iter().filter(|it| it.order.quantity == i64::from(self.order.quantity));
        of_quantity.filter_map(|enquiry| self.state.last_expiry(enquiry)).max()
    }

    fn shown(&self, buyer: &Caller) -> v1::PurchaseRow {
        let views = self.enquiries.iter().filter_map(|enquiry| View::new(self.state, buyer, enquiry));

        v1::PurchaseRow {
            stage: self.stage().into(),
            enquiries: views.map(|view| view.shown(true)).collect(),
            has_outdated_enquiry: self.enquiries.is_empty() && !self.outdated.is_empty(),
            answer_expired_at_s: self.answer_expired_at().unwrap_or(0),
            ..self.saved.clone()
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
    let rows = Row::all(state, &purchase).iter().map(|row| row.shown(buyer)).collect();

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
