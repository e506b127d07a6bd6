//! Importing orders: every new order is quoted before any is booked.

use super::{TableArgs, catalogue, counted, listed, plain, problems_json, tally, unfinished};
use crate::client::error::REQUEST_ID_REUSED;
use crate::client::{Client, ClientError, ErrorKind};
use crate::commands::{Context, export, json_of};
use crate::display;
use crate::failure::Failure;
use crate::output::{Output, Sheet, Tone};
use crate::parse::Clock;
use clap::Args;
use futures::{StreamExt as _, TryStreamExt as _, stream};
use millpool_proto::v1::{
    BookRequest, Booking, BookingStatus, Catalogue, Note, Objective, Obstacle, Option as Choice, Order,
    QuoteRequest, Terms,
};
use millpool_tables::booked::{Booked, Standing};
use millpool_tables::orders::TableOrder;
use millpool_tables::{Problem, orders};
use serde_json::{Value, json};

/// Quotes in flight at once.
const QUOTES_AT_ONCE: usize = 4;
/// Request ids tried for one order. An id is used up when a request whose outcome was unknown is finally refused.
const IDS_MAX: usize = 16;

/// The arguments of `import orders`.
#[derive(Args, Debug)]
pub struct OrdersArgs {
    #[command(flatten)]
    table: TableArgs,
    /// Book the orders in table order. Each gets the cheapest option that meets its due date, or else the earliest
    #[arg(long)]
    book: bool,
    /// Choose the earliest completion instead of the lowest price
    #[arg(long, conflicts_with = "greenest")]
    fastest: bool,
    /// Choose the lowest emissions instead of the lowest price
    #[arg(long)]
    greenest: bool,
    /// Book the other orders even if some cannot be quoted
    #[arg(long, requires = "book")]
    skip_refused: bool,
}

/// The request by which an import books an order.
pub fn book_request(order: &Order, request_id: String, objective: Objective) -> BookRequest {
    let terms = Some(Terms { objective: objective.into(), ..Terms::default() });
    BookRequest { request_id, order: Some(order.clone()), terms, ..BookRequest::default() }
}

/// What became of an order.
enum State {
    Quoted {
        option: Choice,
        notes: Vec<Note>,
        request_id: String,
    },
    Booked(Booking, Vec<Note>),
    Existing(Booking),
    /// Its reference is booked with other content.
    Changed(Booking, Problem),
    Refused(Problem),
}

struct Importer<'a> {
    client: Client,
    catalogue: &'a Catalogue,
    clock: &'a Clock,
    objective: Objective,
}

pub(super) async fn run(args: &OrdersArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let book = args.table.open(&mut context.output)?;
    let (client, clock) = (context.client()?, context.output.clock.clone());
    let catalogue = catalogue(&client).await?;
    let (orders, notes) = args.table.checked(orders::read(&book, &catalogue, &clock), &mut context.output)?;
    drop(book);
    let objective = match (args.fastest, args.greenest) {
        (true, _) => Objective::Fastest,
        (_, true) => Objective::Greenest,
        _ => Objective::Cheapest,
    };
    let importer = Importer { client, catalogue: &catalogue, clock: &clock, objective };

    let mut states = importer.quote_all(&orders).await?;
    let is_blocked = !args.skip_refused && states.iter().any(|state| matches!(state, State::Refused(_)));
    let mut interruption = None;
    if args.book && !args.table.dry_run && !is_blocked {
        for (order, state) in orders.iter().zip(&mut states) {
            let State::Quoted { request_id, option, .. } = state else { continue };
            match importer.book(order, request_id, option).await {
                Ok(booked) => *state = booked,
                Err(failure) => {
                    interruption = Some(failure);
                    break;
                }
            }
        }
    }

    let output = &mut context.output;
    let problems: Vec<Problem> = states.iter().filter_map(State::problem).cloned().collect();
    if output.json {
        let orders = orders
            .iter()
            .zip(&states)
            .map(|(order, state)| state.json(order))
            .collect::<Result<Vec<_>, _>>()?;
        let errors = problems_json(&problems);
        output.value(
            &json!({ "dry_run": args.table.dry_run, "orders": orders, "errors": errors, "notes": notes }),
        )?;
    } else {
        print(&orders, &states, output)?;
        if states.iter().any(|state| matches!(state, State::Quoted { .. }))
            && (!args.book || args.table.dry_run)
        {
            output.notice(
                "Nothing was booked. Each order is quoted separately, so orders that need the same hours may \
             finish later than shown.",
            )?;
        }
    }
    if !problems.is_empty() {
        let effect = if args.book && is_blocked {
            "; nothing was booked (--skip-refused books the others)"
        } else {
            ""
        };
        output.error(&format!(
            "{} cannot be booked{effect}{}",
            counted(problems.len(), "order"),
            listed(&problems)
        ))?;
    }
    match interruption {
        Some(Failure::Client(error)) => Err(unfinished(error, output)),
        Some(failure) => Err(failure),
        None if problems.is_empty() => Ok(()),
        None => Err(Failure::Refused),
    }
}

impl Importer<'_> {
    async fn quote_all(&self, orders: &[TableOrder]) -> Result<Vec<State>, Failure> {
        let bookings = export::bookings(&self.client, true).await?;
        let booked = Booked::new(&bookings, self.catalogue, self.clock);
        let state = async |order: &TableOrder| match existing(order, booked.standing(order)) {
            Ok(state) => Ok(state),
            Err(request_id) => self.quote(order, request_id).await,
        };
        stream::iter(orders).map(&state).buffered(QUOTES_AT_ONCE).try_collect().await
    }

    async fn quote(&self, order: &TableOrder, request_id: String) -> Result<State, Failure> {
        let quote = match self
            .client
            .quote(QuoteRequest { order: Some(order.order.clone()), consistency: None })
            .await
        {
            Ok(quote) => quote,
            Err(error) => return self.refused(order, error),
        };
        // The option that booking takes: the best of those in time, else the soonest.
        let in_time = quote.options.iter().filter(|option| option.completes_at_s <= order.order.due_s);
        let best = in_time.min_by_key(|option| match self.objective {
            Objective::Fastest => option.completes_at_s,
            Objective::Greenest => option.carbon.as_ref().map_or(0, |carbon| carbon.total_g),
            _ => option.price.map_or(0, |price| price.total_fen),
        });
        Ok(match (best.or(quote.options.first()), quote.obstacles.first()) {
            (Some(option), _) => State::Quoted { option: option.clone(), notes: quote.notes, request_id },
            (None, Some(obstacle)) => State::Refused(obstructed(order, obstacle)),
            (None, None) => {
                State::Refused(order.problem("", "the machines that could make it have no open hours"))
            }
        })
    }

    async fn book(&self, order: &TableOrder, request_id: &str, quoted: &Choice) -> Result<State, Failure> {
        let mut attempt = 0;
        loop {
            let id = if attempt == 0 { request_id.to_owned() } else { format!("{request_id}-{attempt}") };
            let request = BookRequest {
                commercial_terms: quoted.commercial_terms,
                ..book_request(&order.order, id, self.objective)
            };
            let error = match self.client.book(request).await {
                Ok(answer) => return Ok(State::Booked(answer.booking.unwrap_or_default(), answer.notes)),
                Err(error) if error.kind == ErrorKind::Refused => error,
                Err(error) => return Err(error.into()),
            };
            // Another import of the same order may have been faster, and taken the request id or the last free hours.
            let bookings = export::bookings(&self.client, true).await?;
            if let Ok(state) =
                existing(order, Booked::new(&bookings, self.catalogue, self.clock).standing(order))
            {
                return Ok(state);
            }
            attempt += 1;
            if error.reason() != REQUEST_ID_REUSED || attempt == IDS_MAX {
                return self.refused(order, error);
            }
        }
    }

    /// A refusal of the order as its state. Any other error ends the import.
    fn refused(&self, order: &TableOrder, error: ClientError) -> Result<State, Failure> {
        use tonic::Code::{PermissionDenied, Unauthenticated};
        if error.kind != ErrorKind::Refused
            || matches!(error.details.code, PermissionDenied | Unauthenticated)
        {
            return Err(error.into());
        }
        let field = error.metadata("field").unwrap_or_default();
        let message = display::legible(&error.details.message, field, self.clock);
        Ok(State::Refused(order.problem(field, &format!("{message} ({})", error.reason()))))
    }
}

/// The state of an order that has a booking, or the request id for booking it.
fn existing(order: &TableOrder, standing: Standing) -> Result<State, String> {
    match standing {
        Standing::New { request_id } => Err(request_id),
        Standing::Same(booking) => Ok(State::Existing(booking.clone())),
        Standing::Changed(booking, differences) => {
            let (id, differences) = (&booking.id, differences.join(", "));
            let message = format!(
                "{} is booked as {id} with a different {differences}; change it with 'millpool amend {id}', or give a new order a \
                 new reference",
                order.order.reference
            );
            Ok(State::Changed(booking.clone(), order.problem("reference", &message)))
        }
    }
}

fn obstructed(order: &TableOrder, obstacle: &Obstacle) -> Problem {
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
    order.problem(&field, &message)
}

impl State {
    fn outcome(&self) -> (Tone, &'static str) {
        let is_over =
            |booking: &Booking| matches!(booking.status(), BookingStatus::Cancelled | BookingStatus::Expired);
        match self {
            Self::Quoted { .. } => (Tone::Plain, "quoted"),
            Self::Booked(..) => (Tone::Good, "booked"),
            Self::Existing(booking) if is_over(booking) => (Tone::Warn, "cancelled earlier"),
            Self::Existing(_) => (Tone::Plain, "already booked"),
            Self::Changed(..) => (Tone::Bad, "changed"),
            Self::Refused(_) => (Tone::Bad, "refused"),
        }
    }

    fn problem(&self) -> Option<&Problem> {
        match self {
            Self::Changed(_, problem) | Self::Refused(problem) => Some(problem),
            _ => None,
        }
    }

    fn booking(&self) -> Option<&Booking> {
        match self {
            Self::Booked(booking, _) | Self::Existing(booking) | Self::Changed(booking, _) => Some(booking),
            _ => None,
        }
    }

    fn notes(&self) -> &[Note] {
        match self {
            Self::Quoted { notes, .. } | Self::Booked(_, notes) => notes,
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

    fn json(&self, order: &TableOrder) -> Result<Value, Failure> {
        let mut value = json!({
            "reference": order.order.reference,
            "outcome": self.outcome().1.replace(' ', "_"),
            "sheet": order.source.sheet(),
            "row": order.source.row(),
            "order": json_of("Order", &order.order)?,
            "notes": self.notes().iter().map(|note| json_of("Note", note)).collect::<Result<Vec<_>, _>>()?,
        });
        if let Some(booking) = self.booking() {
            value["booking"] = json_of("Booking", booking)?;
        }
        if let Self::Quoted { option, .. } = self {
            value["option"] = json_of("Option", option)?;
        }
        Ok(value)
    }
}

/// Whether the table gives a contact, address or note that the booking lacks. Details do not make it a different order.
fn has_other_details(order: &Order, booking: &Booking) -> bool {
    let texts = |order: Option<&Order>| {
        let details = order.and_then(|order| order.details.clone()).unwrap_or_default();
        [details.contact_name, details.contact_phone, details.delivery_address, details.note]
    };
    texts(Some(order))
        .iter()
        .zip(&texts(booking.order.as_ref()))
        .any(|(new, old)| !new.is_empty() && new != old)
}

fn print(orders: &[TableOrder], states: &[State], output: &mut Output) -> Result<(), Failure> {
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
            let late = if done_s > due_s { display::duration(done_s - due_s) } else { String::new() };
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
    Ok(output.line(format!("{}: {outcomes}.", counted(orders.len(), "order")))?)
}
