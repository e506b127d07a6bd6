//! `millpool statement` and `millpool charges`.

use super::{AccountArgs, MonthArgs, english, has_ending, save, sheet_format};
use crate::commands::{Context, export::Lang, machine_names};
use crate::display::{self, account_name, amount, duration, money};
use crate::failure::Failure;
use crate::output::{Output, Sheet, Tone};
use clap::Args;
use millpool_proto::v1::{
    Booking, BookingStatus, EntryDetail, GetChargesRequest, GetStatementRequest, LedgerItem, Machine,
    Statement, StatementLine, StatementPart, UsageSource,
};
use millpool_tables::billing::{self, kinds, labels, part_amounts};
use millpool_tables::write::Language;
use std::path::PathBuf;

/// Show or save a buyer's or member's monthly statement.
#[derive(Args, Debug)]
#[command(after_help = "\
Buyers and members get their own statement without naming it. An open month is provisional.

Examples:
  millpool statement --month 2027-01 --buyer tern
  millpool statement --month 2027-01 --output january.xlsx --lang zh")]
pub(crate) struct StatementArgs {
    #[command(flatten)]
    month: MonthArgs,
    #[command(flatten)]
    account: AccountArgs,
    /// Save it as .html (printable, in Chinese and English), .xlsx or .csv
    #[arg(long, short, value_name = "FILE")]
    output: Option<PathBuf>,
    /// Only one line per part, without the entries; also for .xlsx and .csv
    #[arg(long)]
    parts: bool,
    /// Language of a spreadsheet
    #[arg(long, value_enum, default_value_t = Lang::En)]
    lang: Lang,
}

/// Runs `statement`.
pub(crate) async fn run(args: &StatementArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let sheet = args.output.as_deref().filter(|file| !has_ending(file, "html"));
    let format = sheet.map(|file| sheet_format(file, ".html, .xlsx or .csv")).transpose()?;
    let request =
        GetStatementRequest { month: args.month.get(), account: args.account.get(), consistency: None };
    let statement = context
        .client()?
        .get_statement(request)
        .await
        .map_err(|error| args.account.explain(error))?
        .statement
        .unwrap_or_default();
    if let Some(file) = &args.output {
        let bytes = match format {
            Some(format) if args.parts => billing::statement_parts(&statement, args.lang.into(), format)?,
            Some(format) => billing::statement(&statement, args.lang.into(), format)?,
            None => billing::page(&statement).into_bytes(),
        };
        save(file, bytes, &mut context.output)?;
        if statement
            .advice
            .iter()
            .flat_map(|advice| &advice.issuer)
            .any(|issuer| issuer.bank_account.is_empty())
        {
            context.output.notice("It lacks the issuer's bank account, which an operator enters with 'millpool billing details'.")?;
        }
    }
    let machines = machine_names::for_table(context).await;
    context.output.answer("Statement", &statement, |output| {
        output.line(output.paint(Tone::Strong, &title(&statement)))?;
        if args.output.is_none() {
            print_parts(&statement.parts, output)?;
            if !args.parts {
                print_lines(&statement.lines, &machines, output)?;
            }
        }
        print_totals(&statement, output)
    })
}

pub(super) fn title(statement: &Statement) -> String {
    let status = english(labels::status(statement.provisional)).to_lowercase();
    format!("{}, {} ({status})", account_name(statement.account.as_ref()), statement.month)
}

pub(super) fn print_totals(statement: &Statement, output: &mut Output) -> Result<(), Failure> {
    let mut rows: Vec<_> = labels::totals(statement)
        .into_iter()
        .map(|(name, fen)| (english(name), format!("{:>18}", money(fen))))
        .collect();
    rows.push(("Energy", format!("{:>14} kWh", thousandths(statement.energy_wh))));
    rows.push(("Carbon", format!("{:>14} kg CO2e", thousandths(statement.carbon_g))));
    rows.extend(statement.grid_factors.iter().map(|factor| {
        (
            "Grid factor",
            format!("{:>14} kg/kWh ({} {})", f64::from(factor.mg_per_kwh) / 1e6, factor.region, factor.year),
        )
    }));
    let details = billing::payment_details(statement, Language::English);
    rows.extend(details.iter().map(|(name, value)| (name.as_str(), value.clone())));
    output.particulars(&rows)?;
    Ok(output.line(english(labels::NOTICE))?)
}

fn thousandths(value: i64) -> String {
    format!("{:.3}", value as f64 / 1000.0)
}

fn print_parts(parts: &[StatementPart], output: &mut Output) -> Result<(), Failure> {
    if parts.is_empty() {
        return Ok(());
    }

    let amounts = part_amounts::used_by(parts);
    let titles: Vec<_> =
        amounts.iter().map(|column| format!(">{}", english(column.label).to_uppercase())).collect();
    let mut header = vec!["PURCHASE", "PART", "BOOKING", ">QUANTITY", ">UNIT PRICE"];
    header.extend(titles.iter().map(String::as_str));
    header.extend([">CNY", "DELIVERY NOTES"]);

    let mut sheet = Sheet::new(&header);
    let unless_zero = |fen: i64| if fen == 0 { String::new() } else { amount(fen) };
    for part in parts {
        let mut notes: Vec<_> = part.deliveries.iter().map(|note| note.number.clone()).collect();
        notes.extend((part.pieces_unsent > 0).then(|| format!("{} not sent yet", part.pieces_unsent)));

        let mut cells = vec![
            part.reference.clone(),
            part.part.clone(),
            part.booking_id.clone(),
            part.quantity.to_string(),
            part.piece_price_fen.or(part.unit_price_fen).map(amount).unwrap_or_default(),
        ];
        cells.extend(amounts.iter().map(|column| unless_zero((column.fen)(part))));
        cells.extend([amount(part.amount_fen), notes.join("\n")]);
        sheet.row(cells);
    }

    sheet.drop_if_empty(&["PURCHASE", "PART", "DELIVERY NOTES"]);
    output.sheet(&sheet)?;
    Ok(output.line("")?)
}

fn print_lines(lines: &[StatementLine], machines: &[Machine], output: &mut Output) -> Result<(), Failure> {
    if lines.is_empty() {
        return Ok(output.line("No entries.")?);
    }
    let mut sheet = Sheet::new(&[">ENTRY", "POSTED", "KIND", "BOOKING", "MACHINE", ">CNY", ">PAID", "BASIS"]);
    for line in lines {
        let item = line.item.clone().unwrap_or_default();
        let is_planned =
            item.evidence.as_ref().is_some_and(|evidence| evidence.source() == UsageSource::Planned);
        let cells = [
            line.entry_id.to_string(),
            display::time(line.posted_at_s / 60 * 60, &output.clock),
            kinds::name(item.kind(), line.detail.as_ref(), Language::English),
            labels::job(&item),
            item.machine_id.clone(),
            if line.paid_fen == 0 { amount(line.amount_fen) } else { String::new() },
            if line.paid_fen == 0 { String::new() } else { amount(line.paid_fen) },
            basis(&item, line.detail.as_ref()),
        ];
        sheet.toned(cells.map(|cell| (if is_planned { Tone::Warn } else { Tone::Plain }, cell)).into());
    }
    sheet.name_machines(machines);
    sheet.drop_if_empty(&["BOOKING", "MACHINE", "PAID"]);
    output.sheet(&sheet)?;
    Ok(output.line("")?)
}

/// The evidence and references of a line, one fact per row. Without evidence, its note is the basis and comes first.
fn basis(item: &LedgerItem, detail: Option<&EntryDetail>) -> String {
    let note = kinds::note(&item.note, detail);
    let (cause, note) = if item.evidence.is_none() { (note, "") } else { ("", note) };
    let mut facts = Vec::from_iter((!cause.is_empty()).then(|| cause.replace('\n', " ")));
    if let Some(evidence) = item.evidence.as_ref().filter(|_| detail.is_some_and(|it| it.fixed_price)) {
        facts.push(format!("{} of {} pieces", evidence.pieces_charged, evidence.pieces_ordered));
    } else if let Some(evidence) = &item.evidence {
        facts.extend([
            english(labels::source(evidence.source())).to_owned(),
            format!("setup {} at {}/h", duration(evidence.setup_s), amount(evidence.setup_rate_fen_per_hour)),
            format!("run {} at {}/h", duration(evidence.run_s), amount(evidence.rate_fen_per_hour)),
            format!(
                "{} of {} pieces, {} kWh",
                evidence.pieces_charged,
                evidence.pieces_ordered,
                thousandths(item.energy_wh)
            ),
        ]);
        facts.extend(
            (evidence.excluded_s != 0).then(|| format!("{} not charged", duration(evidence.excluded_s))),
        );
        facts.extend(
            evidence.capped.then(|| format!("{} before the promised cap", amount(evidence.metered_fen))),
        );
    }
    facts.extend((item.late_s != 0).then(|| format!("{} late", duration(item.late_s))));
    facts.extend((item.refers_to != 0).then(|| format!("refers to entry {}", item.refers_to)));
    for (name, text) in
        [("reference", item.reference.as_str()), ("value date", &item.value_date), ("note", note)]
    {
        facts.extend((!text.is_empty()).then(|| format!("{name}: {}", text.replace('\n', " "))));
    }
    facts.join("\n")
}

/// Adds a closed booking's total to the text that shows it. Charges that the caller cannot read are left out.
pub(crate) async fn print_charged(
    booking: Option<&Booking>,
    context: &mut Context<'_>,
) -> Result<(), Failure> {
    if let Some(booking @ Booking { id, .. }) = booking
        && matches!(booking.status(), BookingStatus::Completed | BookingStatus::Cancelled)
        && !context.output.json
        && let Ok(charges) = context
            .client()?
            .get_charges(GetChargesRequest { booking_id: id.clone(), consistency: None })
            .await
        && !charges.lines.is_empty()
    {
        context
            .output
            .line(format!("\nCharged {}; see 'millpool charges {id}'.", money(charges.total_fen)))?;
    }
    Ok(())
}

/// Show a booking's charges and their evidence.
#[derive(Args, Debug)]
pub(crate) struct ChargesArgs {
    /// The booking, e.g. b000042
    booking: String,
}

/// Runs `charges`.
pub(crate) async fn charges(args: &ChargesArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let request = GetChargesRequest { booking_id: args.booking.clone(), consistency: None };
    let charges = context.client()?.get_charges(request).await?;
    let machines = machine_names::for_table(context).await;
    context.output.answer("GetChargesResponse", &charges, |output| {
        if charges.unbilled {
            return Ok(output.line("This booking closed before billing began, and has not been billed.")?);
        }
        print_lines(&charges.lines, &machines, output)?;
        output.line(format!("Total {}", money(charges.total_fen)))?;
        if charges.cancellation_fee_fen > 0 {
            output.line(format!("Cancelling now would cost {}.", money(charges.cancellation_fee_fen)))?;
        }
        Ok(())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_note_is_the_basis_of_a_line_without_evidence() {
        let item = LedgerItem { note: "The stand-in costs more".into(), refers_to: 7, ..Default::default() };
        assert_eq!(basis(&item, None), "The stand-in costs more\nrefers to entry 7");
        let metered = basis(&LedgerItem { evidence: Some(Default::default()), ..item }, None);
        assert!(metered.ends_with("refers to entry 7\nnote: The stand-in costs more"), "{metered}");
    }
}
