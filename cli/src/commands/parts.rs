//! `millpool parts`, and repeat orders from the part library.

use super::Context;
use super::details::{self, DetailsArgs, DrawingFiles};
use super::order_options::OrderFlags;
use super::pages::{LimitArgs, Part, gather, notice_rest};
use super::repeat::RepeatArgs;
use crate::client::Client;
use crate::failure::Failure;
use crate::output::{Output, Sheet, printable};
use crate::{display, route};
use clap::{Args, Subcommand};
use millpool_proto::v1::{
    GetPartRequest, LibraryPart, ListPartsRequest, ListPartsResponse, Order, PutPartRequest,
    RemovePartRequest,
};
use millpool_tables::values::Clock;
use tonic::Code;

#[derive(Subcommand, Debug)]
#[command(after_help = "\
An order with --part enters the library by itself. To repeat it:
  millpool book --part ZX-105 --quantity 50 --due +10d")]
pub(crate) enum PartsCommand {
    /// List your parts
    List {
        /// Words in the number, the revision or the material
        words: Vec<String>,
        #[command(flatten)]
        limit: LimitArgs,
    },
    /// Show a part's route, files, measured times and last lots
    Show {
        /// The part number
        number: String,
        /// Its revision [default: the highest]
        revision: Option<String>,
    },
    /// Save or change a part without ordering it; later orders leave it as it is
    Save(Box<SaveArgs>),
    /// Remove one revision of a part
    Remove {
        /// The part number
        number: String,
        /// Its revision, if it has one
        revision: Option<String>,
        #[command(flatten)]
        repeat: RepeatArgs,
    },
}

#[derive(Args, Debug)]
pub(crate) struct SaveArgs {
    #[command(flatten)]
    repeat: RepeatArgs,
    #[command(flatten)]
    order: OrderFlags,
    #[command(flatten)]
    order_details: DetailsArgs,
}

pub(crate) async fn run(command: &PartsCommand, context: &mut Context<'_>) -> Result<(), Failure> {
    let client = context.client()?;
    match command {
        PartsCommand::List { words, limit } => {
            let (header, parts, next_page_token) = search(&client, &words.join(" "), *limit).await?;
            let list = ListPartsResponse { header, parts, next_page_token };
            context.output.answer("ListPartsResponse", &list, |output| print_list(&list.parts, output))?;
            notice_rest(list.parts.len(), &list.next_page_token, &mut context.output)
        }
        PartsCommand::Show { number, revision } => {
            let request = GetPartRequest {
                number: number.clone(),
                revision: revision.clone().unwrap_or_default(),
                consistency: None,
            };
            let found = client.get_part(request).await?;
            context.output.answer("GetPartResponse", &found, |output| print(found.part.as_ref(), output))
        }
        PartsCommand::Save(args) => {
            let (request_id, clock) = context.request(&args.repeat);
            let mut order = on_known_part(&args.order, &args.order_details, &clock, &client).await?;
            let has_number = order.details.as_ref().is_some_and(|details| !details.part.is_empty());
            require(&[
                ("--part", has_number),
                ("--material", !order.material.is_empty()),
                ("--size", order.size.is_some()),
                ("--mass", order.mass_g > 0),
                ("--op", !order.route.is_empty()),
            ])?;
            DrawingFiles::check(&args.order_details.drawings)?.upload(&mut order, &client).await?;
            let saved = client.put_part(PutPartRequest { request_id, order: Some(order) }).await?;
            context.output.answer("PutPartResponse", &saved, |output| print(saved.part.as_ref(), output))
        }
        PartsCommand::Remove { number, revision, repeat } => {
            let request = RemovePartRequest {
                request_id: context.request(repeat).0,
                number: number.clone(),
                revision: revision.clone().unwrap_or_default(),
            };
            let removed = client.remove_part(request).await?;
            context.output.answer("RemovePartResponse", &removed, |output| {
                Ok(output.line("Removed from the library.")?)
            })
        }
    }
}

async fn search(client: &Client, query: &str, limit: LimitArgs) -> Result<Part<LibraryPart>, Failure> {
    gather(limit, async |page| {
        let page = client
            .list_parts(ListPartsRequest { query: query.to_owned(), page: Some(page), consistency: None })
            .await?;
        Ok((page.header, page.parts, page.next_page_token))
    })
    .await
}

/// The whole library.
pub(super) async fn library(client: &Client) -> Result<Vec<LibraryPart>, Failure> {
    Ok(search(client, "", LimitArgs { limit: 0 }).await?.1)
}

/// Refuses an order unless each of these flags has a value.
pub(super) fn require(flags: &[(&str, bool)]) -> Result<(), Failure> {
    let missing: Vec<&str> = flags.iter().filter(|(_, is_given)| !is_given).map(|(flag, _)| *flag).collect();
    if missing.is_empty() {
        Ok(())
    } else {
        Err(Failure::Usage(format!("the order is missing {}; add these flags", missing.join(", "))))
    }
}

/// The request for the part that `--part` names.
fn named_part(details: &DetailsArgs) -> Result<Option<GetPartRequest>, Failure> {
    let mut named = Order::default();
    details.apply(&mut named)?;
    let named = named.details.filter(|named| !named.part.is_empty());
    Ok(named.map(|named| GetPartRequest {
        number: named.part,
        revision: named.part_revision,
        consistency: None,
    }))
}

/// The flags applied to the library's part if there is one, and else to an empty order.
pub(super) async fn on_known_part(
    flags: &OrderFlags,
    details: &DetailsArgs,
    clock: &Clock,
    client: &Client,
) -> Result<Order, Failure> {
    let known = match named_part(details)? {
        None => None,
        Some(request) => match client.get_part(request).await {
            Err(error) if error.details.code == Code::NotFound => None,
            found => found?.part.and_then(|part| part.order),
        },
    };
    let mut order = flags.amend(known.unwrap_or_default(), clock)?;
    details.apply(&mut order)?;
    Ok(order)
}

/// A new order from its flags. With `--part` and no route, it repeats that part.
pub(super) async fn new_order(
    flags: &OrderFlags,
    details: &DetailsArgs,
    clock: &Clock,
    context: &Context<'_>,
) -> Result<Order, Failure> {
    let Some(request) = named_part(details)?.filter(|_| flags.lacks_route()) else {
        return flags.read(clock);
    };
    let known = context.client()?.get_part(request).await?.part.and_then(|part| part.order);
    let order = flags.amend(known.unwrap_or_default(), clock)?;
    require(&[("--quantity", order.quantity > 0), ("--due", order.due_s != 0)])?;
    Ok(order)
}

fn print_list(parts: &[LibraryPart], output: &mut Output) -> Result<(), Failure> {
    if parts.is_empty() {
        return Ok(output.line("No parts. An order with --part adds one.")?);
    }
    let mut sheet = Sheet::new(&["PART", "REVISION", "MATERIAL", "STOCK", "ROUTE", "LAST MADE AT"]);
    for part in parts {
        let order = part.order.clone().unwrap_or_default();
        let classes: Vec<&str> =
            order.route.iter().map(|step| display::named_class(step.class(), &step.class_name)).collect();
        let plants = part.lots.last().map(|lot| lot.plant_ids.join(", ")).unwrap_or_default();
        sheet.row([
            part.number.clone(),
            part.revision.clone(),
            order.material.clone(),
            display::stock(&order),
            classes.join(", "),
            plants,
        ]);
    }
    sheet.drop_if_empty(&["REVISION", "LAST MADE AT"]);
    Ok(output.sheet(&sheet)?)
}

fn print(part: Option<&LibraryPart>, output: &mut Output) -> Result<(), Failure> {
    let Some((part, order)) = part.and_then(|part| Some((part, part.order.as_ref()?))) else { return Ok(()) };
    let mut rows = vec![
        (
            "stock",
            printable(&format!(
                "{}, {}, {}",
                order.material,
                display::stock(order),
                display::mass(order.mass_g)
            )),
        ),
        ("source", if part.is_saved { "saved by you" } else { "follows your last order" }.to_owned()),
    ];
    rows.extend(route::in_words(order).lines().map(|step| ("step", printable(step))));
    for times in &part.measured {
        let (setup, run_s) =
            (display::duration(times.setup_s.into()), f64::from(times.run_ms_per_piece) / 1000.0);
        rows.push((
            "measured",
            format!("op {}: setup {setup}, run {run_s:.1} s (lots: {})", times.operation, times.lots),
        ));
    }
    for lot in &part.lots {
        let when = display::time(lot.finished_at_s, &output.clock);
        rows.push((
            "made",
            format!("{}: {} pieces at {}, {when}", lot.booking_id, lot.pieces, lot.plant_ids.join(", ")),
        ));
    }
    output.particulars(&rows)?;
    details::print(order, output)
}
