//! What became of each order of an import, for people and as JSON.

use super::{counted, plain, tally};
use crate::commands::json_of;
use crate::display;
use crate::failure::Failure;
use crate::output::{Output, Sheet, Tone};
use millpool_messages::msg;
use millpool_proto::v1::{Booking, BookingStatus, Note, Obstacle, Option as Choice, Order};
use millpool_tables::Problem;
use millpool_tables::booked::Standing;
use millpool_tables::orders::{TableOrder, TableStep};
use serde_json::{Value, json};

/// What became of an order.
pub(super) enum State {
    /// It is not planned yet.
    New {
        request_id: String,
    },
    Quoted {
        option: Choice,
        notes: Vec<Note>,
        request_id: String,
    },
    Booked(Booking, Vec<Note>),
    Existing(Booking),
    /// It is booked with other content.
    Changed(Booking, Problem),
    /// The booking after its amendment, or as it would be.
    Amended {
        booking: Booking,
        notes: Vec<Note>,
        applied: bool,
    },
    Refused(Problem),
}

pub(super) fn obstructed(order: &TableOrder, obstacle: &Obstacle) -> Problem {
    let Obstacle { operation, requirement, asked, available, suggestions, .. } = obstacle;
    let mut message = format!("no machine meets {requirement} {asked}");
    if !available.is_empty() {
        message += &format!("; available: {available}");
    }
    if !suggestions.is_empty() {
        message += &format!("; did you mean {}?", suggestions.join(" or "));
    }
    let is_of_order = ["size", "mass_g", "material", "excluded_plants"].contains(&requirement.as_str());
    let field = if is_of_order { requirement.clone() } else { format!("route[{operation}].{requirement}") };
    order.problem(
        &field,
        msg!("table-cli-obstacle", "no machine meets {requirement} {asked}", requirement, asked)
            .worded(message),
    )
}

impl State {
    pub(crate) fn of(order: &TableOrder, standing: &Standing) -> Self {
        match standing {
            Standing::New { request_id } => Self::New { request_id: request_id.clone() },
            Standing::Same(booking) => Self::Existing((*booking).clone()),
            Standing::Changed(booking, differences) => {
                let message = msg!(
                    "table-cli-changed",
                    "{reference} is booked as {id} with a different {differences}; change it with 'millpool amend {id}', or give a new order a \
                     new reference (--amend changes all such orders)",
                    reference = order.order.reference,
                    id = booking.id,
                    differences = differences.join(", ")
                );
                Self::Changed((*booking).clone(), order.problem("reference", message))
            }
        }
    }

    /// The id under which it is still to be booked.
    pub(crate) fn request_id(&self) -> Option<&str> {
        match self {
            Self::New { request_id } | Self::Quoted { request_id, .. } => Some(request_id),
            _ => None,
        }
    }

    fn outcome(&self) -> (Tone, &'static str) {
        let is_over =
            |booking: &Booking| matches!(booking.status(), BookingStatus::Cancelled | BookingStatus::Expired);
        match self {
            Self::Quoted { .. } => (Tone::Plain, "quoted"),
            Self::New { .. } => (Tone::Plain, "new"),
            Self::Amended { applied: true, .. } => (Tone::Good, "amended"),
            Self::Amended { .. } => (Tone::Plain, "to amend"),
            Self::Booked(..) => (Tone::Good, "booked"),
            Self::Existing(booking) if is_over(booking) => (Tone::Warn, "cancelled earlier"),
            Self::Existing(_) => (Tone::Plain, "already booked"),
            Self::Changed(..) => (Tone::Bad, "changed"),
            Self::Refused(_) => (Tone::Bad, "refused"),
        }
    }

    pub(crate) fn problem(&self) -> Option<&Problem> {
        match self {
            Self::Changed(_, problem) | Self::Refused(problem) => Some(problem),
            _ => None,
        }
    }

    fn booking(&self) -> Option<&Booking> {
        match self {
            Self::Booked(booking, _)
            | Self::Existing(booking)
            | Self::Changed(booking, _)
            | Self::Amended { booking, .. } => Some(booking),
            _ => None,
        }
    }

    fn notes(&self) -> &[Note] {
        match self {
            Self::Quoted { notes, .. } | Self::Booked(_, notes) | Self::Amended { notes, .. } => notes,
            _ => &[],
        }
    }

    /// Planned completion, promised time and price.
    fn figures(&self) -> Option<(i64, i64, i64)> {
        if let Self::Quoted { option, .. } = self {
            return Some((option.completes_at_s, option.promised_by_s, option.price?.total_fen));
        }
        let booking = self.booking().filter(|booking| booking.completes_at_s > 0)?;
        let promise = booking.promise.as_ref()?;
        Some((booking.completes_at_s, promise.by_s, promise.price?.total_fen))
    }

    pub(crate) fn json(&self, order: &TableOrder, standing: &Standing) -> Result<Value, Failure> {
        let mut value = json!({
            "reference": order.order.reference,
            "outcome": self.outcome().1.replace(' ', "_"),
            "sheet": order.source.sheet(),
            "row": order.source.row(),
            "order": json_of("Order", &order.order)?,
            "steps": order.steps().iter().map(step_json).collect::<Value>(),
            "notes": self.notes().iter().map(|note| json_of("Note", note)).collect::<Result<Vec<_>, _>>()?,
        });
        if let Standing::Changed(_, differences) = standing {
            value["differences"] = json!(differences);
        }
        if let Some(booking) = self.booking() {
            value["booking"] = json_of("Booking", booking)?;
        }
        if let Self::Quoted { option, .. } = self {
            value["option"] = json_of("Option", option)?;
        }
        Ok(value)
    }
}

/// Whether the table gives a drawing, contact, address or note that the booking lacks. Details do not make it a different order.
pub(super) fn has_other_details(order: &Order, booking: &Booking) -> bool {
    let texts = |order: Option<&Order>| {
        let details = order.and_then(|order| order.details.clone()).unwrap_or_default();
        [details.contact_name, details.contact_phone, details.delivery_address, details.note]
    };
    let drawings =
        |order: Option<&Order>| order.and_then(|order| order.details.clone()).unwrap_or_default().drawings;
    drawings(Some(order)).iter().any(|new| !drawings(booking.order.as_ref()).contains(new))
        || texts(Some(order))
            .iter()
            .zip(&texts(booking.order.as_ref()))
            .any(|(new, old)| !new.is_empty() && new != old)
}

fn step_json(step: &TableStep) -> Value {
    json!({
        "row": step.row, "name": step.name, "class_id": step.class_id, "setup_s": step.setup_s,
        "run_ms_per_piece": step.run_ms_per_piece, "run_s_per_lot": step.run_s_per_lot,
        "wait_s": step.wait_s, "total_s": step.total_s,
    })
}

/// Prints each step's times as they were read.
pub(super) fn print_steps<'a>(
    orders: impl Iterator<Item = &'a TableOrder>,
    output: &mut Output,
) -> Result<(), Failure> {
    let mut sheet = Sheet::new(&[
        ">ROW",
        "ORDER",
        "STEP",
        "CLASS",
        ">SETUP MIN",
        ">MIN/PIECE",
        ">MIN/LOT",
        ">TOTAL MIN",
        "WAIT",
    ]);
    let minutes =
        |ms: u64| if ms == 0 { String::new() } else { ((ms as f64 / 60.0).round() / 1000.0).to_string() };
    for (order, step) in orders.flat_map(|order| order.steps().iter().map(move |step| (order, step))) {
        sheet.row([
            step.row.to_string(),
            order.order.reference.clone(),
            step.name.clone(),
            if step.class_id.is_empty() { "outside".to_owned() } else { step.class_id.clone() },
            minutes(u64::from(step.setup_s) * 1000),
            minutes(step.run_ms_per_piece.into()),
            minutes(u64::from(step.run_s_per_lot) * 1000),
            minutes(step.total_s * 1000),
            if step.wait_s == 0 { String::new() } else { display::duration(step.wait_s.into()) },
        ]);
    }
    if !sheet.is_empty() {
        sheet.drop_if_empty(&["MIN/LOT", "WAIT"]);
        output.sheet(&sheet)?;
        output.line("")?;
    }
    Ok(())
}

pub(super) fn print(orders: &[TableOrder], states: &[State], output: &mut Output) -> Result<(), Failure> {
    let mut sheet = Sheet::new(&[
        ">ROW", "ORDER", ">PIECES", "RESULT", "BOOKING", "DUE", "DONE", "PROMISED", "LATE BY", ">CNY",
    ]);
    let time = |seconds| plain(display::time(seconds, &output.clock));
    for (TableOrder { order, source, .. }, state) in orders.iter().zip(states) {
        let (tone, outcome) = state.outcome();
        let booking = state.booking();
        let due_s = booking.and_then(|booking| booking.order.as_ref()).unwrap_or(order).due_s;
        let mut row = vec![
            plain(source.row().to_string()),
            plain(&order.reference),
            plain(display::grouped(order.quantity.into())),
            (tone, outcome.to_owned()),
            plain(booking.map_or("", |booking| &booking.id)),
            time(due_s),
        ];
        if let Some((done_s, promised_s, fen)) = state.figures() {
            let late = if promised_s.max(done_s) > due_s {
                display::duration(promised_s.max(done_s) - due_s)
            } else {
                String::new()
            };
            row.extend([time(done_s), time(promised_s), (Tone::Warn, late), plain(display::amount(fen))]);
        }
        sheet.toned(row);
    }
    sheet.drop_if_empty(&["BOOKING", "LATE BY"]);
    output.sheet(&sheet)?;
    for (order, state) in orders.iter().zip(states) {
        let reference = &order.order.reference;
        // The table shows the promise.
        for note in state.notes().iter().filter(|note| note.code != "PROMISE") {
            output.line(format!("{reference}: {}", display::legible(&note.text, "", &output.clock)))?;
        }
        if let State::Existing(booking) = state
            && state.outcome().0 != Tone::Warn
            && has_other_details(&order.order, booking)
        {
            let id = &booking.id;
            output.line(format!(
                "{reference}: the contact, address or note differs from {id}; change it with 'millpool amend {id}'"
            ))?;
        }
        if state.outcome().0 == Tone::Warn {
            output
                .line(format!("{reference}: not booked again; give it a new reference to order it again"))?;
        }
    }
    let terms = states.iter().find_map(|state| match state {
        State::Quoted { option, .. } => option.commercial_terms,
        State::Booked(booking, _) => booking.commercial_terms,
        _ => None,
    });
    output.particulars(&crate::commands::billing::terms::rows(terms))?;
    let outcomes = tally(states.iter().map(|state| state.outcome().1));
    let outcomes = if orders.is_empty() { "every row is skipped" } else { &outcomes };
    Ok(output.line(format!("{}: {outcomes}.", counted(orders.len(), "order")))?)
}
