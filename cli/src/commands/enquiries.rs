//! `millpool enquiry`: asking plants for a price and a lead time, answering, and booking an answer.

use super::details::{self, DetailsArgs, DrawingFiles};
use super::order_options::OrderFlags;
use super::pages::{LimitArgs, gather, notice_rest};
use super::repeat::RepeatArgs;
use super::{Context, booking, machine_names, parts, quote};
use crate::client::{Client, ErrorKind};
use crate::failure::Failure;
use crate::output::{Output, Sheet, printable};
use crate::{display, route};
use clap::{Args, Subcommand};
use millpool_proto::v1::{self, AnswerEnquiryRequest, AskedPlant, Enquiry, EnquiryStage, Order};
use millpool_tables::values::{self, When, flag};
use std::collections::BTreeSet;

#[derive(Subcommand, Debug)]
#[command(after_help = "\
Examples:
  millpool enquiry ask --quantity 20 --material 45钢 --size Φ50x200 --mass 3kg --due +30d \\
      --drawing shaft.pdf
  millpool drawings get q3f09a1c2
  millpool enquiry say q3f09a1c2 '倒角是 C1 吗？'
  millpool enquiry answer q3f09a1c2 --per-piece 12 --lead-days 7
  millpool enquiry answer q3f09a1c2 --per-piece 12 --lead-days 5 --steps lathe,mill --lacks mill
  millpool enquiry show q3f09a1c2
  millpool enquiry book q3f09a1c2 --plant ya-1 --at-most 900")]
pub(crate) enum EnquiryCommand {
    /// Ask up to three plants for a price and a lead time
    Ask(Box<AskArgs>),
    /// List the enquiries that you have made or received
    List(LimitArgs),
    /// Show an enquiry and its answers, for the buyer with today's price and date
    Show {
        /// The enquiry
        enquiry: String,
    },
    /// State your plant's price and lead time; your plant bears an overrun
    Answer(Box<AnswerArgs>),
    /// Ask the other side a question, or reply to one
    Say {
        #[command(flatten)]
        target: Target,
        /// The message
        text: String,
    },
    /// Decline an enquiry, or withdraw your answer
    Decline {
        #[command(flatten)]
        target: Target,
        /// Why; the buyer reads it
        #[arg(long, value_name = "TEXT")]
        reason: String,
    },
    /// Book a plant's answer
    Book(BookAnswerArgs),
    /// Close an enquiry without booking
    Close {
        /// The enquiry
        enquiry: String,
        #[command(flatten)]
        repeat: RepeatArgs,
    },
}

#[derive(Args, Debug)]
pub(crate) struct AskArgs {
    /// A plant to ask; repeatable [default: the three most suitable]
    #[arg(long = "plant", value_name = "PLANT", value_delimiter = ',')]
    plants: Vec<String>,
    /// A class of machine that the part needs; repeat in sequence
    #[arg(long, value_name = "CLASS", value_delimiter = ',', conflicts_with = "operations")]
    needs: Vec<String>,
    /// Only list the plants that can be asked
    #[arg(long)]
    dry_run: bool,
    #[command(flatten)]
    repeat: RepeatArgs,
    #[command(flatten)]
    order: OrderFlags,
    #[command(flatten)]
    order_details: DetailsArgs,
}

#[derive(Args, Debug)]
pub(crate) struct Target {
    /// The enquiry
    enquiry: String,
    /// The plant, if there are several
    #[arg(long)]
    plant: Option<String>,
    #[command(flatten)]
    repeat: RepeatArgs,
}

#[derive(Args, Debug)]
pub(crate) struct AnswerArgs {
    #[command(flatten)]
    target: Target,
    /// Calendar days from the booking, or from when the pieces reach you
    #[arg(long, value_name = "DAYS")]
    lead_days: Option<u32>,
    /// The classes of the route, without times [default: the suggested route]
    #[arg(
        long,
        value_name = "CLASS",
        value_delimiter = ',',
        conflicts_with = "operations",
        requires = "lead_days"
    )]
    steps: Vec<String>,
    /// A class in the route that you leave to other plants; repeatable
    #[arg(long, value_name = "CLASS", value_delimiter = ',', requires = "lead_days")]
    lacks: Vec<String>,
    /// One step of the route with its times, as for 'millpool quote'; repeat in sequence
    #[arg(long = "op", value_name = "STEP", required_unless_present_any = ["lead_days", "dry_run"], value_parser = route::operation)]
    operations: Vec<v1::Operation>,
    /// A one-off cost such as a fixture, in CNY
    #[arg(long, value_name = "MONEY", requires = "reason", value_parser = flag(values::money_fen))]
    one_off: Option<i64>,
    /// A fixed price for each good piece, in CNY with VAT; supplies come on top
    #[arg(long, value_name = "MONEY", value_parser = flag(values::some_money_fen))]
    per_piece: Option<i64>,
    /// How many days the fixed price holds, up to 14
    #[arg(long, value_name = "DAYS", requires = "per_piece")]
    valid_days: Option<u32>,
    /// The material of one piece in CNY, in place of your price list's
    #[arg(long, value_name = "MONEY", requires = "per_piece", value_parser = flag(values::money_fen))]
    material_per_piece: Option<i64>,
    /// Delivery in CNY, in place of your price list's
    #[arg(long, value_name = "MONEY", requires = "per_piece", value_parser = flag(values::money_fen))]
    delivery: Option<i64>,
    /// The blank in mm, such as 60x40x20 or Φ50x200; needed if the buyer gave none
    #[arg(long, value_name = "XxYxZ", requires = "mass")]
    size: Option<String>,
    /// The blank's mass, such as 3kg
    #[arg(long, value_parser = flag(values::mass_g))]
    mass: Option<u64>,
    /// Insist on a price or a lead time that was questioned
    #[arg(long)]
    confirm: bool,
    /// A remark for the buyer
    #[arg(long, value_name = "TEXT")]
    reason: Option<String>,
    /// Show the price, and suggestions, without sending the answer
    #[arg(long)]
    dry_run: bool,
}

#[derive(Args, Debug)]
pub(crate) struct BookAnswerArgs {
    #[command(flatten)]
    target: Target,
    /// Another due date than the enquiry's
    #[arg(long, value_name = "TIME", value_parser = flag(When::read))]
    due: Option<When>,
    /// Book only if promised by this time [default: it is promised for the due date, or else as soon as possible]
    #[arg(long, value_name = "TIME", value_parser = flag(When::read))]
    by: Option<When>,
    /// Book only if the price with the one-off cost is at most this, in CNY
    #[arg(long, value_name = "MONEY", value_parser = flag(values::some_money_fen))]
    at_most: Option<i64>,
}

pub(crate) async fn run(command: &EnquiryCommand, context: &mut Context<'_>) -> Result<(), Failure> {
    let client = context.client()?;
    match command {
        EnquiryCommand::Ask(args) => ask(args, &client, context).await,
        EnquiryCommand::List(limit) => list(*limit, &client, context).await,
        EnquiryCommand::Show { enquiry } => show(enquiry, &client, context).await,
        EnquiryCommand::Answer(args) => respond(&args.target, answer(args)?, &client, context).await,
        EnquiryCommand::Say { target, text } => say(target, text, &client, context).await,
        EnquiryCommand::Decline { target, reason } => {
            let request = AnswerEnquiryRequest { decline: true, text: reason.clone(), ..Default::default() };
            respond(target, request, &client, context).await
        }
        EnquiryCommand::Book(args) => book(args, &client, context).await,
        EnquiryCommand::Close { enquiry, repeat } => {
            let request = v1::CloseEnquiryRequest {
                request_id: context.request(repeat).0,
                enquiry_id: enquiry.clone(),
            };
            let closed = client.close_enquiry(request).await?;
            context
                .output
                .answer("CloseEnquiryResponse", &closed, |output| print(closed.enquiry.as_ref(), output))
        }
    }
}

async fn ask(args: &AskArgs, client: &Client, context: &mut Context<'_>) -> Result<(), Failure> {
    let (_, clock) = args.repeat.request(&context.output.clock);
    let mut order = parts::on_known_part(&args.order, &args.order_details, &clock, client).await?;
    parts::require(&[
        ("--quantity", order.quantity > 0),
        ("--material", !order.material.is_empty()),
        ("--due", order.due_s != 0),
    ])?;
    if !args.needs.is_empty() {
        order.route = untimed_route(&args.needs);
    }
    let files = DrawingFiles::check(&args.order_details.drawings)?;
    if args.dry_run {
        let found = client
            .list_eligible_plants(v1::ListEligiblePlantsRequest { order: Some(order), consistency: None })
            .await?;
        return context.output.answer("ListEligiblePlantsResponse", &found, |output| {
            let mut sheet = Sheet::new(&["PLANT", "NAME", "MACHINES"]);
            for plant in &found.plants {
                sheet.row([plant.plant_id.clone(), plant.name.clone(), plant.class_ids.join(", ")]);
            }
            print_sheet(&sheet, "No plant can make this part.", output)
        });
    }
    files.upload(&mut order, client).await?;
    let request_id = args.repeat.id_at(&clock, false, context);
    let opened = client
        .open_enquiry(v1::OpenEnquiryRequest {
            request_id,
            order: Some(order),
            plant_ids: args.plants.clone(),
        })
        .await?;
    context.output.answer("OpenEnquiryResponse", &opened, |output| print(opened.enquiry.as_ref(), output))
}

fn untimed_route(classes: &[String]) -> Vec<v1::Operation> {
    let step = |(class, class_name): (v1::MachineClass, String)| v1::Operation {
        class: class.into(),
        class_name,
        ..Default::default()
    };
    classes.iter().map(|name| step(route::class(name))).collect()
}

/// The indexes of the operations whose classes the plant lacks.
fn open_steps(route: &[v1::Operation], lacks: &[String]) -> Result<Vec<u32>, Failure> {
    let mut open = Vec::new();
    for (name, lacking) in lacks.iter().zip(untimed_route(lacks)) {
        let is_lacking =
            |step: &v1::Operation| (step.class, &step.class_name) == (lacking.class, &lacking.class_name);
        if !route.iter().any(is_lacking) {
            return Err(Failure::Usage(format!(
                "--lacks: '{name}' is not in the route; add it to --steps or --op"
            )));
        }
        open.extend((0..).zip(route).filter(|(_, step)| is_lacking(step)).map(|(k, _)| k));
    }
    Ok(open)
}

async fn get(id: &str, client: &Client) -> Result<v1::GetEnquiryResponse, Failure> {
    Ok(client.get_enquiry(v1::GetEnquiryRequest { enquiry_id: id.to_owned(), consistency: None }).await?)
}

/// The plant that `--plant` names, or the only one that can be meant.
async fn chosen(target: &Target, must_have_answered: bool, client: &Client) -> Result<AskedPlant, Failure> {
    let mut plants = get(&target.enquiry, client).await?.enquiry.unwrap_or_default().plants;
    plants.retain(|plant| !must_have_answered || plant.order.is_some());
    let ids = plants.iter().map(|plant| plant.plant_id.as_str()).collect::<Vec<_>>().join(", ");
    plants.retain(|plant| target.plant.as_ref().is_none_or(|id| *id == plant.plant_id));
    match plants.pop() {
        Some(only) if plants.is_empty() => Ok(only),
        _ if ids.is_empty() => Err(Failure::Usage("this enquiry has no answer to book".to_owned())),
        _ => Err(Failure::Usage(format!("give --plant with one of: {ids}"))),
    }
}

fn answer(args: &AnswerArgs) -> Result<AnswerEnquiryRequest, Failure> {
    let mut work = Order { route: args.operations.clone(), ..Default::default() };
    if work.route.is_empty() {
        work.route = untimed_route(&args.steps);
    } else {
        route::fold_outside_steps(&mut work)?;
    }

    let size = args.size.as_deref();
    let material =
        args.material_per_piece.map(|fen_per_piece| v1::SupplyRate { fen_per_piece, ..Default::default() });
    let delivery = args.delivery.map(|minimum_fen| v1::SupplyRate { minimum_fen, ..Default::default() });
    let prices = v1::PriceList { materials: Vec::from_iter(material), delivery, ..Default::default() };

    Ok(AnswerEnquiryRequest {
        size: size.map(values::workpiece).transpose().map_err(|error| format!("--size: {error}"))?,
        diameter_mm: size.map_or(0, values::diameter_mm),
        mass_g: args.mass.unwrap_or(0),
        prices: (prices != v1::PriceList::default()).then_some(prices),
        valid_days: args.valid_days.unwrap_or(0),
        lead_days: args.lead_days.unwrap_or(0),
        lead_days_confirmed: args.confirm,
        open_steps: open_steps(&work.route, &args.lacks)?,
        route: work.route,
        wait_before_s: work.wait_before_s,
        outside_step_before: work.outside_step_before,
        one_off_fen: args.one_off.unwrap_or(0),
        fen_per_piece: args.per_piece.unwrap_or(0),
        confirmed: args.confirm,
        text: args.reason.clone().unwrap_or_default(),
        preview: args.dry_run,
        ..Default::default()
    })
}

async fn respond(
    target: &Target,
    request: AnswerEnquiryRequest,
    client: &Client,
    context: &mut Context<'_>,
) -> Result<(), Failure> {
    let (plant_id, is_preview) = (chosen(target, false, client).await?.plant_id, request.preview);
    let request_id = target.repeat.id_at(&context.output.clock, is_preview, context);
    let sent = client
        .answer_enquiry(AnswerEnquiryRequest {
            request_id,
            enquiry_id: target.enquiry.clone(),
            plant_id,
            ..request
        })
        .await?;
    if is_preview {
        context.output.notice("Dry run: the answer was not sent.")?;
    }
    context.output.answer("AnswerEnquiryResponse", &sent, |output| {
        print(sent.enquiry.as_ref(), output)?;
        print_suggestions(&sent, output)
    })
}

fn print_suggestions(preview: &v1::AnswerEnquiryResponse, output: &mut Output) -> Result<(), Failure> {
    if preview.suggested_fen_per_piece > 0 {
        let doubt = if preview.is_price_rough { " (rough; check it)" } else { "" };
        output.line(format!(
            "\nSuggested price: {} a piece{doubt}.",
            display::money(preview.suggested_fen_per_piece)
        ))?;
    }

    if preview.plan_lead_days > 0 {
        let (suggested, least) = (preview.suggested_lead_days, preview.plan_lead_days);
        output.line(format!("Suggested lead time: {suggested} d. Your plan needs {least} d."))?;
    }
    Ok(())
}

async fn say(target: &Target, text: &str, client: &Client, context: &mut Context<'_>) -> Result<(), Failure> {
    let request = v1::SendEnquiryMessageRequest {
        plant_id: chosen(target, false, client).await?.plant_id,
        request_id: context.request(&target.repeat).0,
        enquiry_id: target.enquiry.clone(),
        text: text.to_owned(),
    };

    let sent = client.send_enquiry_message(request).await?;
    context.output.answer("SendEnquiryMessageResponse", &sent, |output| print(sent.enquiry.as_ref(), output))
}

async fn book(args: &BookAnswerArgs, client: &Client, context: &mut Context<'_>) -> Result<(), Failure> {
    let AskedPlant { order, one_off_fen, .. } = chosen(&args.target, true, client).await?;
    let ((request_id, clock), mut order) = (context.request(&args.target.repeat), order.unwrap_or_default());
    if let Some(due) = &args.due {
        order.due_s = due.resolve_s(&clock).map_err(|error| format!("--due: {error}"))?;
    }
    let by = args.by.as_ref().map(|when| when.resolve_s(&clock)).transpose();
    let terms = v1::Terms {
        promised_by_s: by.map_err(|error| format!("--by: {error}"))?.unwrap_or(0),
        price_max_fen: args.at_most.map_or(0, |fen| (fen - one_off_fen).max(1)),
        objective: v1::Objective::Cheapest.into(),
    };
    if args.at_most.is_some() && one_off_fen > 0 {
        let rest = display::money(terms.price_max_fen);
        context.output.notice(format!(
            "After the one-off cost of {}, --at-most leaves {rest}.",
            display::money(one_off_fen)
        ))?;
    }

    let booked = client
        .book(v1::BookRequest { request_id, order: Some(order), terms: Some(terms), ..Default::default() })
        .await?;
    let machines = machine_names::for_table(context).await;
    context.output.answer("BookResponse", &booked, |output| {
        booking::print(booked.booking.as_ref(), &machines, output)?;
        quote::notes(&booked.notes, output)
    })
}

async fn show(id: &str, client: &Client, context: &mut Context<'_>) -> Result<(), Failure> {
    let (found, output) = (get(id, client).await?, &mut context.output);
    output.answer("GetEnquiryResponse", &found, |output| {
        print(found.enquiry.as_ref(), output)?;
        found
            .enquiry
            .iter()
            .flat_map(|enquiry| &enquiry.plants)
            .try_for_each(|plant| print_draft(plant, output))
    })?;
    let Some(enquiry) = found.enquiry.filter(|enquiry| enquiry.is_your_turn && !output.json) else {
        return Ok(());
    };
    let mut sheet = Sheet::new(&["PLANT", ">TOTAL", "PROMISED BY"]);
    for plant in enquiry.plants.into_iter().filter(|plant| plant.order.is_some()) {
        match client.quote(v1::QuoteRequest { order: plant.order, consistency: None }).await {
            Ok(quoted) => {
                for (total_fen, promised_by_s) in distinct_quotes(&quoted.options, plant.one_off_fen) {
                    sheet.row([
                        plant.plant_id.clone(),
                        display::money(total_fen),
                        display::time(promised_by_s, &output.clock),
                    ]);
                }
            }
            Err(error) if error.details.code == tonic::Code::PermissionDenied => return Ok(()),
            Err(error) if error.kind == ErrorKind::Refused => {
                output.notice(format!("{}: {error}", plant.plant_id))?
            }
            Err(error) => return Err(error.into()),
        }
    }
    if !sheet.is_empty() {
        output.line("\nQuotes")?;
        output.sheet(&sheet)?;
        output.line(format!(
            "\nTo book: millpool enquiry book {} --plant PLANT --at-most TOTAL --by TIME",
            enquiry.id
        ))?;
    }
    Ok(())
}

/// The totals and promises of some options, cheapest first. Several machines can give the same.
fn distinct_quotes(options: &[v1::Option], one_off_fen: i64) -> BTreeSet<(i64, i64)> {
    let total_fen = |option: &v1::Option| {
        option.price.map_or(0, |price| price.total_fen - price.one_off_fen) + one_off_fen
    };
    options.iter().map(|option| (total_fen(option), option.promised_by_s)).collect()
}

/// Prints the route that a plant's answer starts from. Only that plant gets it.
fn print_draft(plant: &AskedPlant, output: &mut Output) -> Result<(), Failure> {
    let draft = plant.draft.as_ref().and_then(|draft| draft.answer.as_ref());
    let Some(answer) = draft.filter(|answer| !answer.route.is_empty()) else { return Ok(()) };

    let mut sheet = Sheet::new(&["STEP", "PRICED BY"]);
    for row in draft_rows(answer) {
        sheet.row(row);
    }

    output.line(format!("\nRoute for the answer of {}", plant.plant_id))?;
    Ok(output.sheet(&sheet)?)
}

/// Each operation with its outside steps, and who is to price it.
fn draft_rows(answer: &AnswerEnquiryRequest) -> Vec<[String; 2]> {
    let mut rows = Vec::new();
    for (k, step) in (0..).zip(&answer.route) {
        let mut work = Order { route: vec![step.clone()], ..Default::default() };
        if k == 0 {
            work.wait_before_s = answer.wait_before_s;
            work.outside_step_before.clone_from(&answer.outside_step_before);
        }

        let maker = if answer.open_steps.contains(&k) { "another plant" } else { "you" };
        rows.push([route::in_words(&work), maker.to_owned()]);
    }
    rows
}

async fn list(limit: LimitArgs, client: &Client, context: &mut Context<'_>) -> Result<(), Failure> {
    let (header, enquiries, next_page_token) = gather(limit, async |page| {
        let page = client
            .list_enquiries(v1::ListEnquiriesRequest { page: Some(page), ..Default::default() })
            .await?;
        Ok((page.header, page.enquiries, page.next_page_token))
    })
    .await?;
    let list = v1::ListEnquiriesResponse { header, enquiries, next_page_token };
    context.output.answer("ListEnquiriesResponse", &list, |output| {
        let mut sheet = Sheet::new(&["ENQUIRY", "ASKED", "BUYER", "PART", ">PIECES", "STATUS"]);
        for enquiry in &list.enquiries {
            let (order, asked) =
                (enquiry.order.clone().unwrap_or_default(), display::time(enquiry.asked_at_s, &output.clock));
            sheet.row([
                enquiry.id.clone(),
                asked,
                enquiry.buyer_name.clone(),
                order.details.unwrap_or_default().part,
                order.quantity.to_string(),
                status(enquiry),
            ]);
        }
        print_sheet(&sheet, "No enquiries.", output)
    })?;
    notice_rest(list.enquiries.len(), &list.next_page_token, &mut context.output)
}

fn print_sheet(sheet: &Sheet, if_empty: &str, output: &mut Output) -> Result<(), Failure> {
    let printed = if sheet.is_empty() { output.line(if_empty) } else { output.sheet(sheet) };
    Ok(printed?)
}

fn status(enquiry: &Enquiry) -> String {
    match () {
        () if !enquiry.booking_id.is_empty() => format!("booked as {}", enquiry.booking_id),
        () if enquiry.is_your_turn => "your turn".to_owned(),
        () if enquiry.is_open => "open".to_owned(),
        () => "closed".to_owned(),
    }
}

fn blank(order: &Order) -> String {
    if order.size.is_none_or(|size| size.x_mm == 0) {
        return "the plant states the blank".to_owned();
    }
    format!("{}, {}", display::stock(order), display::mass(order.mass_g))
}

fn print(enquiry: Option<&Enquiry>, output: &mut Output) -> Result<(), Failure> {
    let Some((enquiry, order)) = enquiry.and_then(|enquiry| Some((enquiry, enquiry.order.as_ref()?))) else {
        return Ok(());
    };
    output.line(format!("Enquiry {}: {}", enquiry.id, status(enquiry)))?;
    let mut rows = vec![
        ("buyer", printable(&enquiry.buyer_name)),
        ("order", printable(&format!("{} pieces of {}, {}", order.quantity, order.material, blank(order)))),
        ("due", display::time(order.due_s, &output.clock)),
        ("answer by", display::time(enquiry.answer_by_s, &output.clock)),
        ("book by", display::time(enquiry.valid_until_s, &output.clock)),
    ];
    rows.extend(route::in_words(order).lines().map(|step| ("needs", printable(step))));
    output.particulars(&rows)?;
    details::print(order, output)?;

    output.line("")?;
    output.sheet(&answer_sheet(enquiry, order, output))?;
    print_messages(enquiry, output)
}

fn print_messages(enquiry: &Enquiry, output: &mut Output) -> Result<(), Failure> {
    let mut sheet = Sheet::new(&["SENT", "FROM", "TO", "MESSAGE"]);
    for plant in &enquiry.plants {
        for message in &plant.messages {
            let (from, to) = match message.is_from_buyer {
                true => (enquiry.buyer_name.clone(), plant.plant_id.clone()),
                false => (plant.plant_id.clone(), enquiry.buyer_name.clone()),
            };
            sheet.row([display::time(message.sent_at_s, &output.clock), from, to, message.text.clone()]);
        }
    }

    if !sheet.is_empty() {
        output.line("")?;
        output.sheet(&sheet)?;
    }
    Ok(())
}

fn response(plant: &AskedPlant) -> String {
    let partners = plant.whole.iter().flat_map(|whole| whole.plant_ids.iter().skip(1));
    let partners: Vec<&str> = partners.map(String::as_str).collect();

    match plant.stage() {
        EnquiryStage::Unspecified | EnquiryStage::Asked => "asked".to_owned(),
        EnquiryStage::Answered if !partners.is_empty() => format!("answered with {}", partners.join(", ")),
        EnquiryStage::Answered if !plant.awaited_class_ids.is_empty() => {
            format!("awaits a price for {}", plant.awaited_class_ids.join(", "))
        }
        EnquiryStage::Answered if plant.whole.is_none() && !plant.open_steps.is_empty() => {
            "answered in part".to_owned()
        }
        EnquiryStage::Answered => "answered".to_owned(),
        EnquiryStage::Declined => "declined".to_owned(),
        EnquiryStage::Unanswered => "no answer".to_owned(),
        EnquiryStage::Booked => "booked".to_owned(),
    }
}

fn answer_sheet(enquiry: &Enquiry, order: &Order, output: &Output) -> Sheet {
    let money = |fen: i64| if fen > 0 { display::money(fen) } else { String::new() };
    let mut sheet = Sheet::new(&[
        "PLANT",
        "RESPONSE",
        "ROUTE",
        ">PER PIECE",
        ">ONE-OFF",
        ">ABOUT",
        ">DAYS",
        "BLANK",
        "HOLDS UNTIL",
        "REMARK",
    ]);
    for plant in &enquiry.plants {
        let lead_days = plant.whole.as_ref().map_or(plant.lead_days, |whole| whole.lead_days);
        let steps = plant.order.as_ref().map(route::in_words).unwrap_or_default();
        sheet.row([
            plant.plant_id.clone(),
            response(plant),
            steps,
            money(plant.fen_per_piece),
            money(plant.one_off_fen),
            money(plant.estimate_fen),
            if lead_days > 0 { lead_days.to_string() } else { String::new() },
            plant.order.as_ref().map(blank).filter(|own| *own != blank(order)).unwrap_or_default(),
            if plant.fen_per_piece > 0 {
                display::time(plant.valid_until_s, &output.clock)
            } else {
                String::new()
            },
            plant.text.clone(),
        ]);
    }
    sheet.drop_if_empty(&[
        "ROUTE",
        "PER PIECE",
        "ONE-OFF",
        "ABOUT",
        "DAYS",
        "BLANK",
        "HOLDS UNTIL",
        "REMARK",
    ]);
    sheet
}

/// Prints the enquiries of a to-do list.
pub(super) fn print_todos(todos: &[v1::EnquiryTodo], output: &mut Output) -> Result<(), Failure> {
    let mut sheet = Sheet::new(&["DUE", "STEP", "BUYER", "DETAILS", "COMMAND"]);
    for todo in todos {
        let step = if todo.is_waiting { "waiting: enquiry" } else { "enquiry" };
        let name = if todo.part.is_empty() { &todo.title } else { &todo.part };
        let details =
            format!("{name} {} pieces of {}, answers: {}", todo.quantity, todo.material, todo.answers);
        sheet.row([
            display::time(todo.due_s / 60 * 60, &output.clock),
            step.to_owned(),
            todo.buyer_name.clone(),
            details.trim().to_owned(),
            format!("enquiry show {}", todo.enquiry_id),
        ]);
    }
    sheet.drop_if_empty(&["BUYER"]);
    if !sheet.is_empty() {
        output.sheet(&sheet)?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn options_with_one_price_and_promise_are_one_quote() {
        let option = |total_fen, promised_by_s| v1::Option {
            price: Some(v1::Price { total_fen, one_off_fen: 900, ..Default::default() }),
            promised_by_s,
            ..Default::default()
        };
        let options = [option(15_000, 100), option(14_100, 200), option(14_100, 200)];

        assert_eq!(Vec::from_iter(distinct_quotes(&options, 900)), [(14_100, 200), (15_000, 100)]);
    }

    #[test]
    fn a_draft_says_which_steps_the_plant_is_asked_for() {
        let route = untimed_route(&["lathe".to_owned(), "mill".to_owned()]);
        let answer = AnswerEnquiryRequest { route, open_steps: vec![0], ..Default::default() };

        assert_eq!(draft_rows(&answer), [["lathe", "another plant"], ["mill", "you"]]);
    }
}
