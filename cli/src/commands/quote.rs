//! `millpool quote`: options for an order, and the command that books one.

use super::details::{DetailsArgs, DrawingFiles};
use super::order_options::OrderFlags;
use super::plant_time::stretches;
use super::{Context, json_of, machine_names};
use crate::failure::Failure;
use crate::output::{Output, Sheet, Tone};
use crate::{display, route};
use clap::Args;
use millpool_proto::v1::{
    Assignment, CountSource, Machine, Note, Obstacle, OperationState, Option as Choice, Order, OvertimeClaim,
    QuoteRequest, QuoteResponse,
};
use millpool_tables::values::Clock;
use serde_json::json;
use std::path::{Path, PathBuf};

/// Get options for an order (machines, dates, price, carbon) without booking.
#[derive(Args, Debug)]
#[command(after_help = "\
Examples:
  millpool quote --quantity 20 --material aluminium --size 200x120x60 --mass 3kg \\
      --op 'mill setup=20m run=6m' --op 'cmm run=90s' --due +30d
  millpool quote --order bracket.toml --due 'fri 17:00' --details
  millpool quote --order bracket.toml --save quote.json
  millpool book --quote quote.json --option 2")]
pub(crate) struct QuoteArgs {
    #[command(flatten)]
    order: OrderFlags,
    /// Show each option's operations and price breakdown
    #[arg(long)]
    details: bool,
    /// Save the order and its options for 'millpool book --quote FILE --option N'
    #[arg(long, value_name = "FILE")]
    save: Option<PathBuf>,
    #[command(flatten)]
    order_details: DetailsArgs,
}

/// The key under which a saved quote lists the drawings that booking it uploads.
pub(super) const SAVED_DRAWINGS: &str = "drawing_files";

/// Runs it.
pub(crate) async fn run(args: &QuoteArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let mut order =
        super::parts::new_order(&args.order, &args.order_details, &context.output.clock, context).await?;
    args.order_details.apply(&mut order)?;
    let drawings = &args.order_details.drawings;
    let quoted = DrawingFiles::check(drawings)?.named_in(order.clone())?;
    let quote = context.client()?.quote(QuoteRequest { order: Some(quoted), consistency: None }).await?;
    if let Some(path) = &args.save {
        let mut kept = json!({
            "order": json_of("Order", &order)?,
            "options": json_of("QuoteResponse", &quote)?["options"],
        });
        if !drawings.is_empty() {
            // The quote may be booked from another folder.
            let absolute = |file: &PathBuf| std::path::absolute(file).map(|file| file.display().to_string());
            let files = drawings.iter().map(absolute).collect::<Result<Vec<_>, _>>();
            kept[SAVED_DRAWINGS] = files.map_err(|error| format!("--drawing: {error}"))?.into();
        }
        std::fs::write(path, format!("{kept:#}\n"))
            .map_err(|error| format!("--save {}: {error}", path.display()))?;
    }
    let machines = machine_names::for_table(context).await;
    context.output.answer("QuoteResponse", &quote, |output| {
        print(&order, &quote, args.details, &machines, output)?;
        notes(&quote.notes, output)?;
        flexible_promise(&quote, output)?;
        if !quote.options.is_empty() {
            output.line(how_to_book(
                &context.invocation,
                args.save.as_deref(),
                &quote.options,
                &output.clock,
            ))?;
        }
        Ok(())
    })?;
    if quote.options.is_empty() { Err(Failure::Refused) } else { Ok(()) }
}

fn print(
    order: &Order,
    quote: &QuoteResponse,
    details: bool,
    machines: &[Machine],
    output: &mut Output,
) -> Result<(), Failure> {
    if quote.options.is_empty() {
        let heading = output.paint(Tone::Bad, "No options for");
        output.line(format!("{heading} {}.", in_words(order)))?;
        return obstacles(&quote.obstacles, output);
    }
    let (count, plural) = (quote.options.len(), if quote.options.len() == 1 { "" } else { "s" });
    output.line(format!("{count} option{plural} for {}", in_words(order)))?;
    let due = format!(
        "due {} ({})",
        display::time(order.due_s, &output.clock),
        display::relative(order.due_s, &output.clock)
    );
    output.line(format!("{due}\n"))?;
    let sheet = options(order, &quote.options, machines, output);
    output.sheet(&sheet)?;
    let terms = super::billing::terms::rows(quote.options[0].commercial_terms);
    if !terms.is_empty() {
        output.line("\nTerms")?;
        output.particulars(&terms)?;
    }
    if details {
        for (index, option) in quote.options.iter().enumerate() {
            output.line(format!("\nOption {}", index + 1))?;
            option_details(order, option, machines, output)?;
        }
    }
    Ok(())
}

fn options(order: &Order, options: &[Choice], machines: &[Machine], output: &Output) -> Sheet {
    let columns = [
        "#",
        "BEST FOR",
        "DONE",
        "VS DUE DATE",
        "LIKELY BY",
        "PROMISED BY",
        ">CONFIDENCE",
        ">PRICE",
        "INCLUDES",
        ">OVERTIME",
        ">CARBON",
        "MACHINES",
    ];
    let mut sheet = Sheet::new(&columns);
    for (index, option) in options.iter().enumerate() {
        let best: Vec<&str> = option.best_for().map(display::objective).collect();
        let stated =
            |text: String| (Tone::Plain, if option.confidence_bp > 0 { text } else { String::new() });
        let spare = order.due_s - option.completes_at_s;
        let against = match spare {
            _ if order.due_s == 0 => (Tone::Plain, String::new()),
            0.. => (Tone::Good, format!("{} early", display::duration(spare))),
            _ => (Tone::Warn, format!("{} late", display::duration(-spare))),
        };
        sheet.toned(vec![
            (Tone::Strong, (index + 1).to_string()),
            (Tone::Strong, best.join(", ")),
            (Tone::Plain, display::time(option.completes_at_s, &output.clock)),
            against,
            stated(display::time(option.likely_by_s, &output.clock)),
            (Tone::Plain, display::time(option.promised_by_s, &output.clock)),
            stated(display::percent(option.confidence_bp / 10 * 10)),
            (Tone::Plain, display::money(option.price.as_ref().map_or(0, |price| price.total_fen))),
            (Tone::Plain, included(order, option)),
            (Tone::Warn, premium(option)),
            (Tone::Plain, emissions(option)),
            (Tone::Plain, route_machines(&option.assignments, machines)),
        ]);
    }
    sheet.drop_if_empty(&["LIKELY BY", "CONFIDENCE", "INCLUDES", "OVERTIME"]);
    sheet
}

/// The supplies within an option's price, one per line.
fn included(order: &Order, option: &Choice) -> String {
    let amounts = option.price.and_then(|price| price.supplies);
    display::supplies(order.supplies, amounts).join("\n")
}

fn emissions(option: &Choice) -> String {
    let carbon = option.carbon.clone().unwrap_or_default();
    display::carbon(carbon.total_g) + if carbon.is_estimated { " (estimated)" } else { "" }
}

/// The premium within an option's price; empty if it needs no overtime.
fn premium(option: &Choice) -> String {
    match option.price.map_or(0, |price| price.overtime_fen) {
        0 if option.overtime.is_empty() => String::new(),
        fen => format!("{} included", display::amount(fen)),
    }
}

fn overtime(option: &Choice, machines: &[Machine], clock: &Clock) -> String {
    let in_words = |claim: &OvertimeClaim| {
        format!(
            "{} {}",
            machine_names::label(machines, &claim.machine_id),
            stretches(claim.window.as_slice(), clock)
        )
    };
    option.overtime.iter().map(in_words).collect::<Vec<_>>().join("; ")
}

fn option_details(
    order: &Order,
    option: &Choice,
    machines: &[Machine],
    output: &mut Output,
) -> Result<(), Failure> {
    let price = option.price.unwrap_or_default();
    let made_of = format!(
        "{} = {} + {} setup + {} transport",
        display::money(price.total_fen),
        display::processing(&price),
        display::amount(price.setup_fen),
        display::amount(price.transport_fen)
    );
    let carbon = option.carbon.as_ref().map_or_else(String::new, |carbon| {
        format!(
            "{} CO2e = {} machines + {} transport; {} modelled, grid factors {}",
            display::carbon(carbon.total_g),
            display::carbon(carbon.machine_g),
            display::carbon(carbon.transport_g),
            display::energy(u64::try_from(carbon.energy_wh).unwrap_or(0)),
            carbon.grid_factors.join(", ")
        )
    });
    output.particulars(&[
        ("price", made_of),
        ("overtime", overtime(option, machines, &output.clock)),
        ("carbon", carbon),
        ("initial wait", route::wait_in_words(order.wait_before_s, &order.outside_step_before)),
        ("valid until", display::time(option.valid_until_s, &output.clock)),
    ])?;
    output.line("")?;
    let mut sheet = assignments(order, &option.assignments, output, false);
    sheet.name_machines(machines);
    Ok(output.sheet(&sheet)?)
}

/// Where and when each operation is made; with its state, and its pieces where some are missing.
pub(crate) fn assignments(order: &Order, places: &[Assignment], output: &Output, states: bool) -> Sheet {
    const OPTIONAL: [&str; 8] =
        ["SUB-LOT", "PIECES", "PAUSES", "WAIT AFTER", "STATE", "GOOD", "SCRAPPED", "COUNT"];
    let mut sheet = Sheet::new(&[
        ">SUB-LOT",
        ">PIECES",
        "OP",
        "CLASS",
        "MACHINE",
        "PLANT",
        "START",
        "END",
        ">TIME",
        ">CHANGEOVER",
        "PAUSES",
        "WAIT AFTER",
        "STATE",
        ">GOOD",
        ">SCRAPPED",
        "COUNT",
    ]);
    let lacks_some = |place: &Assignment| {
        let pieces = if place.sub_lot > 0 { place.sub_lot_quantity } else { order.quantity };
        (place.state() == OperationState::Finished && place.pieces_good < pieces) || place.pieces_scrapped > 0
    };
    let has_losses = states && places.iter().any(lacks_some);
    let count_if =
        |is_shown: bool, count: u32| if is_shown { display::grouped(count.into()) } else { String::new() };
    for place in places {
        let step = order.route.get(place.operation as usize);
        let state = match place.state() {
            _ if !states => String::new(),
            OperationState::Planned if place.end_s <= output.clock.now_s() => "not started".to_owned(),
            _ => display::operation_state(place),
        };
        sheet.row([
            count_if(place.sub_lot > 0, place.sub_lot),
            count_if(place.sub_lot > 0, place.sub_lot_quantity),
            place.operation.to_string(),
            step.map_or("", |step| display::named_class(step.class(), &step.class_name)).to_owned(),
            place.machine_id.clone(),
            place.plant_id.clone(),
            display::time(place.start_s, &output.clock),
            display::time(place.end_s, &output.clock),
            display::duration(place.end_s - place.start_s),
            display::duration(i64::from(place.changeover_s)),
            step.map_or("", route::pause_in_words).to_owned(),
            step.map_or_else(String::new, |step| route::wait_in_words(step.wait_s, &step.outside_step)),
            state,
            count_if(has_losses, place.pieces_good),
            count_if(has_losses, place.pieces_scrapped),
            count_source(place.count_source()).to_owned(),
        ]);
    }
    sheet.drop_if_empty(&OPTIONAL);
    sheet
}

fn count_source(source: CountSource) -> &'static str {
    match source {
        CountSource::Unspecified => "",
        CountSource::Measured => "measured",
        CountSource::Entered => "entered",
        CountSource::Assumed => "assumed",
    }
}

/// The machines of an option in route order. Of many sub-lots only the first are named.
fn route_machines(places: &[Assignment], machines: &[Machine]) -> String {
    const NAMED_MAX: usize = 3;
    let chain = |lot: &[Assignment]| {
        lot.iter().map(|at| machine_names::label(machines, &at.machine_id)).collect::<Vec<_>>().join(" → ")
    };
    let lots: Vec<String> = places.chunk_by(|a, b| a.sub_lot == b.sub_lot).map(chain).collect();
    match lots.len() {
        0 | 1 => lots.concat(),
        count @ ..=NAMED_MAX => format!("{count} sub-lots: {}", lots.join(", ")),
        count => format!("{count} sub-lots: {}, …", lots[..NAMED_MAX].join(", ")),
    }
}

/// Prints the server's notes on a quote or a booking.
pub(crate) fn notes(notes: &[Note], output: &mut Output) -> Result<(), Failure> {
    if !notes.is_empty() {
        output.line("")?;
    }
    for note in notes {
        let label = output.paint(if note.code == "LATE" { Tone::Warn } else { Tone::Strong }, "Note:");
        let text = display::legible(&note.text, "", &output.clock);
        output.line(format!("{label} {text}"))?;
    }
    Ok(())
}

/// Says what `book` promises without a quoted option, if that is later than the quote shows.
fn flexible_promise(quote: &QuoteResponse, output: &mut Output) -> Result<(), Failure> {
    let later = quote.options.iter().find(|option| option.flexible_promised_by_s > option.promised_by_s);
    let Some(option) = later else { return Ok(()) };
    let by = display::time(option.flexible_promised_by_s, &output.clock);
    Ok(output.line(format!(
        "\nThe times above are promised with --by or a saved quote. Without those, 'book --cheapest' or '--greenest' \
         promises the due date, {by}, so that the pool can move the work."
    ))?)
}

/// Why nothing fits.
pub(crate) fn obstacles(obstacles: &[Obstacle], output: &mut Output) -> Result<(), Failure> {
    let mut sheet = Sheet::new(&["OP", "REQUIREMENT", "REQUESTED", "AVAILABLE", "EXCLUDES"]);
    for obstacle in obstacles {
        let of = obstacle.machines_of_class;
        sheet.toned(vec![
            (Tone::Plain, obstacle.operation.to_string()),
            (Tone::Strong, obstacle.requirement.clone()),
            (Tone::Plain, obstacle.asked.clone()),
            (Tone::Plain, obstacle.available.clone()),
            (Tone::Plain, format!("{} of {of} machines", obstacle.machines_excluded)),
        ]);
    }
    if !sheet.is_empty() {
        output.line("")?;
        output.sheet(&sheet)?;
    }
    for obstacle in obstacles.iter().filter(|obstacle| !obstacle.suggestions.is_empty()) {
        let (asked, names) = (&obstacle.asked, obstacle.suggestions.join("' or '"));
        output.line(format!("\nInstead of '{asked}', did you mean '{names}'?"))?;
    }
    if obstacles.iter().any(|o| o.requirement == "material" && o.machines_excluded == o.machines_of_class) {
        output.line("\n'millpool catalogue show material' lists the known materials and their groups.")?;
    }
    Ok(())
}

/// An order in a few words.
pub(crate) fn in_words(order: &Order) -> String {
    let mut words = format!("{} × {}", display::grouped(u64::from(order.quantity)), order.material);
    if order.size.is_some() {
        words += &format!(", {} mm", display::stock(order));
    }
    if order.mass_g > 0 {
        words += &format!(", {}", display::mass(order.mass_g));
    }
    words
}

/// The command that books what was quoted: an option of a kept quote as it stands; else, as the options may be others
/// by then, whatever is cheapest, at no more than it costs now, and no later than it is promised.
fn how_to_book(invocation: &[String], saved: Option<&Path>, options: &[Choice], clock: &Clock) -> String {
    if let Some(path) = saved {
        let path = quoted(&path.to_string_lossy());
        return format!(
            "\nTo book an option as quoted (add --hold 2h to confirm later; work starts after the hold):\n  millpool book --quote {path} --option 1"
        );
    }
    let mut words = vec!["millpool".to_owned()];
    let mut asked = false;
    for word in invocation.iter().skip(1).filter(|word| *word != "--details") {
        if word == "quote" && !asked {
            asked = true;
            words.push("book".to_owned());
        } else {
            words.push(quoted(word));
        }
    }
    words.push("--cheapest".to_owned());
    let priced = options.iter().filter_map(|option| Some((option.price?.total_fen, option.promised_by_s)));
    if let Some((fen, promised_by_s)) = priced.min() {
        words.extend(["--at-most".to_owned(), display::amount(fen)]);
        words.extend(["--by".to_owned(), quoted(&display::time(promised_by_s, clock))]);
    }
    format!(
        "\nTo book the cheapest option (add --hold 2h to confirm later; to book another option, quote with \
         --save FILE):\n  {}",
        words.join(" ")
    )
}

/// A word as a shell reads it back.
fn quoted(word: &str) -> String {
    let plain = |c: char| c.is_ascii_alphanumeric() || "-_=+.,:/@%".contains(c);
    if !word.is_empty() && word.chars().all(plain) {
        word.to_owned()
    } else {
        format!("'{}'", word.replace('\'', r"'\''"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use millpool_proto::v1::Price;
    use millpool_tables::values::When;

    #[test]
    fn the_hint_can_be_pasted_into_a_shell() {
        let words = [
            "/usr/bin/millpool",
            "quote",
            "--op",
            "mill family=F1 run=6m",
            "--reference",
            "it's",
            "--details",
        ];
        let invocation: Vec<String> = words.iter().map(ToString::to_string).collect();
        let price = |total_fen| Some(Price { total_fen, ..Price::default() });
        let promised_by_s = 1_764_322_205;
        let options = [(148_250, 0), (121_900, promised_by_s)].map(|(fen, promised_by_s)| Choice {
            price: price(fen),
            promised_by_s,
            ..Choice::default()
        });
        let clock = Clock { now: jiff::Timestamp::UNIX_EPOCH, zone: jiff::tz::TimeZone::UTC };
        let hint = how_to_book(&invocation, None, &options, &clock);
        let booked = r"millpool book --op 'mill family=F1 run=6m' --reference 'it'\''s' --cheapest --at-most 1,219.00 --by ";
        let by = hint.split_once(booked).expect(&hint).1.trim_matches('\'');
        assert_eq!(When::read(by).and_then(|by| by.resolve_s(&clock)), Ok(promised_by_s), "{hint}");
        let hint = how_to_book(&invocation, Some(Path::new("my quote.json")), &options, &clock);
        assert!(hint.ends_with("millpool book --quote 'my quote.json' --option 1"), "{hint}");
    }
}
