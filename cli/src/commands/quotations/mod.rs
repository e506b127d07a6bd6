//! `millpool quotations`: baskets of parts, and numbered quotations.

mod print;

use super::Context;
use super::pages::{LimitArgs, gather, notice_rest};
use super::repeat::RepeatArgs;
use crate::display;
use crate::failure::Failure;
use crate::order::OrderArgs;
use clap::{Args, Subcommand};
use millpool_proto::v1::{
    Basket, BasketLine, BookQuotationRequest, BookQuotationResponse, DeleteQuotationRequest,
    GetQuotationRequest, LineChoice, LineResult, ListQuotationsRequest, ListQuotationsResponse, Objective,
    PriceBasketRequest, RepriceQuotationRequest, RepriceQuotationResponse, RepricedLine,
    SaveQuotationRequest,
};
use millpool_tables::values::{self, Clock, flag};
use std::path::PathBuf;

#[derive(Subcommand, Debug)]
#[command(after_help = "\
Examples:
  millpool quotations price bracket.toml shaft.toml --quantities 10,50
  millpool quotations save bracket.toml shaft.toml --quantities 50 --title 'Pump P-40'
  millpool quotations list
  millpool quotations show Q20270104-001
  millpool quotations reprice Q20270104-001 --line 1 --line 2=50
  millpool quotations book Q20270104-001 --line 1 --line 2=50 --at-most 5000 --accept-changes")]
pub(crate) enum QuotationsCommand {
    /// Price several parts together; stores nothing
    Price(BasketArgs),
    /// Price several parts, and keep the result under a number; reserves nothing
    Save(SaveArgs),
    /// List your company's quotations, newest first
    List(LimitArgs),
    /// Show a quotation as it was saved, with its bookings
    Show {
        /// The quotation's number
        number: String,
    },
    /// Compare a quotation with the current prices and dates
    Reprice(ChoiceArgs),
    /// Book a quotation's lines; each is booked only once, so this is safe to repeat
    Book(BookArgs),
    /// Delete a quotation; its bookings stay
    Delete {
        /// The quotation's number
        number: String,
    },
}

#[derive(Args, Debug)]
pub(crate) struct BasketArgs {
    /// One order file for each part, as for 'millpool quote --order'; at most 20
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,
    /// Up to three other quantities to compare
    #[arg(long, value_name = "N,...", value_delimiter = ',', value_parser = flag(values::count))]
    quantities: Vec<u32>,
    /// Prefer the earliest completion to the lowest price
    #[arg(long, conflicts_with = "greenest")]
    fastest: bool,
    /// Prefer the lowest emissions to the lowest price
    #[arg(long)]
    greenest: bool,
}

impl BasketArgs {
    fn read(&self, clock: &Clock) -> Result<Basket, Failure> {
        let mut lines = Vec::new();
        for file in &self.files {
            let order = OrderArgs { order: Some(file.clone()), ..Default::default() }.read(clock)?;
            lines.push(BasketLine { order: Some(order), quantities: self.quantities.clone() });
        }

        let objective = match (self.fastest, self.greenest) {
            (true, _) => Objective::Fastest,
            (_, true) => Objective::Greenest,
            _ => Objective::Cheapest,
        };
        Ok(Basket { lines, objective: objective.into() })
    }
}

#[derive(Args, Debug)]
pub(crate) struct SaveArgs {
    #[command(flatten)]
    basket: BasketArgs,
    /// Your title for it
    #[arg(long, value_name = "TEXT")]
    title: Option<String>,
    /// A note to print on it; plants do not see it
    #[arg(long, value_name = "TEXT")]
    note: Option<String>,
    #[command(flatten)]
    repeat: RepeatArgs,
}

#[derive(Args, Debug)]
pub(crate) struct ChoiceArgs {
    /// The quotation's number
    number: String,
    /// A line to take, optionally at another quoted quantity: 2 or 2=50; repeatable [default: all]
    #[arg(long = "line", value_name = "LINE", value_parser = line_choice)]
    lines: Vec<LineChoice>,
}

impl ChoiceArgs {
    fn request(&self) -> RepriceQuotationRequest {
        RepriceQuotationRequest { number: self.number.clone(), choices: self.lines.clone() }
    }
}

fn line_choice(text: &str) -> Result<LineChoice, &'static str> {
    let positive = |text: &str| {
        let number = values::count(text).ok().filter(|number| *number > 0);
        number.ok_or("expected a line from 1, or a line and a quantity, such as 2=50")
    };
    let (line, quantity) = match text.split_once('=') {
        Some((line, quantity)) => (line, positive(quantity)?),
        None => (text, 0),
    };
    Ok(LineChoice { index: positive(line)? - 1, quantity, due_s: 0 })
}

#[derive(Args, Debug)]
pub(crate) struct BookArgs {
    #[command(flatten)]
    choice: ChoiceArgs,
    /// The most to pay for the lines that are not yet booked, in CNY [default: their quoted total]
    #[arg(long, value_name = "MONEY", value_parser = flag(values::some_money_fen))]
    at_most: Option<i64>,
    /// Book even if a promise is later than quoted, or the commercial terms have changed
    #[arg(long)]
    accept_changes: bool,
    /// Who the plants should contact about the orders
    #[arg(long, value_name = "NAME")]
    contact: Option<String>,
    /// The contact's phone number or email address
    #[arg(long, value_name = "TEXT")]
    phone: Option<String>,
    /// Delivery address
    #[arg(long, value_name = "ADDRESS")]
    deliver_to: Option<String>,
    /// Your purchase order number, for all lines.
    #[arg(long, value_name = "TEXT")]
    reference: Option<String>,
}

pub(crate) async fn run(command: &QuotationsCommand, context: &mut Context<'_>) -> Result<(), Failure> {
    match command {
        QuotationsCommand::Price(args) => price(args, context).await,
        QuotationsCommand::Save(args) => save(args, context).await,
        QuotationsCommand::List(limit) => list(*limit, context).await,
        QuotationsCommand::Book(args) => book(args, context).await,
        QuotationsCommand::Show { number } => {
            let request = GetQuotationRequest { number: number.clone(), consistency: None };
            let found = context.client()?.get_quotation(request).await?;
            context.output.answer("GetQuotationResponse", &found, |output| {
                print::quotation(found.quotation.as_ref(), output)
            })
        }
        QuotationsCommand::Reprice(args) => {
            let current = context.client()?.reprice_quotation(args.request()).await?;
            context
                .output
                .answer("RepriceQuotationResponse", &current, |output| print::repriced(&current, output))
        }
        QuotationsCommand::Delete { number } => {
            let request = DeleteQuotationRequest { number: number.clone() };
            let deleted = context.client()?.delete_quotation(request).await?;
            context.output.answer("DeleteQuotationResponse", &deleted, |output| {
                Ok(output.line(format!("Deleted {number}."))?)
            })
        }
    }
}

async fn price(args: &BasketArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let request = PriceBasketRequest { basket: Some(args.read(&context.output.clock)?) };
    let priced = context.client()?.price_basket(request).await?;
    let basket = priced.basket.clone().unwrap_or_default();

    context.output.answer("PriceBasketResponse", &priced, |output| print::basket(&basket, output))?;
    if basket.totals.unwrap_or_default().refused_lines > 0 { Err(Failure::Refused) } else { Ok(()) }
}

async fn save(args: &SaveArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let (request_id, clock) = context.request(&args.repeat);
    let request = SaveQuotationRequest {
        request_id,
        basket: Some(args.basket.read(&clock)?),
        title: args.title.clone().unwrap_or_default(),
        note: args.note.clone().unwrap_or_default(),
    };

    let saved = context.client()?.save_quotation(request).await?;
    context
        .output
        .answer("SaveQuotationResponse", &saved, |output| print::quotation(saved.quotation.as_ref(), output))
}

async fn list(limit: LimitArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let client = context.client()?;
    let (header, quotations, next_page_token) = gather(limit, async |page| {
        let page =
            client.list_quotations(ListQuotationsRequest { page: Some(page), consistency: None }).await?;
        Ok((page.header, page.quotations, page.next_page_token))
    })
    .await?;

    let all = ListQuotationsResponse { header, quotations, next_page_token };
    context.output.answer("ListQuotationsResponse", &all, |output| print::list(&all.quotations, output))?;
    notice_rest(all.quotations.len(), &all.next_page_token, &mut context.output)
}

async fn book(args: &BookArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let client = context.client()?;
    let output = &mut context.output;
    let current = client.reprice_quotation(args.choice.request()).await?;

    if let Some(objection) = objection(&current, args.at_most, args.accept_changes) {
        output.answer("RepriceQuotationResponse", &current, |output| print::repriced(&current, output))?;
        output.error(&format!("nothing was booked: {objection}"))?;
        return Err(Failure::Refused);
    }

    let request = BookQuotationRequest {
        number: args.choice.number.clone(),
        offers: current.lines.iter().filter_map(|line| line.offer.clone()).collect(),
        contact_name: args.contact.clone().unwrap_or_default(),
        contact_phone: args.phone.clone().unwrap_or_default(),
        delivery_address: args.deliver_to.clone().unwrap_or_default(),
        reference: args.reference.clone().unwrap_or_default(),
    };
    let mut booked = if request.offers.is_empty() {
        let found =
            client.get_quotation(GetQuotationRequest { number: request.number, consistency: None }).await?;
        BookQuotationResponse { header: found.header, results: Vec::new(), quotation: found.quotation }
    } else {
        client.book_quotation(request).await?
    };
    booked.results.extend(current.lines.into_iter().filter_map(earlier_result));
    booked.results.sort_by_key(|result| result.index);

    output.answer("BookQuotationResponse", &booked, |output| print::booked(&booked.results, output))?;
    if booked.results.iter().any(|result| result.refusal.is_some()) { Err(Failure::Refused) } else { Ok(()) }
}

fn earlier_result(line: RepricedLine) -> Option<LineResult> {
    Some(LineResult {
        index: line.choice?.index,
        booking: Some(line.booking?),
        already_booked: true,
        refusal: None,
    })
}

/// Why the current offers are worse than what the buyer has agreed to.
fn objection(
    current: &RepriceQuotationResponse,
    at_most_fen: Option<i64>,
    accepts_changes: bool,
) -> Option<String> {
    let mut quoted_fen = 0;
    for line in &current.lines {
        let Some(now) = &line.current else { continue };
        let quoted = line.quoted.clone().unwrap_or_default();
        let number = line.choice.unwrap_or_default().index + 1;

        if now.price.is_none() {
            return Some(format!("line {number} has no price; choose the others with --line"));
        }
        if !accepts_changes && now.promised_by_s > quoted.promised_by_s {
            return Some(format!(
                "line {number} is promised later than quoted; add --accept-changes to agree"
            ));
        }
        if !accepts_changes && current.terms_changed {
            return Some("the commercial terms have changed; add --accept-changes to agree".to_owned());
        }
        quoted_fen += quoted.price.unwrap_or_default().total_fen;
    }

    let total_fen = current.totals.unwrap_or_default().total_fen;
    let limit_fen = at_most_fen.unwrap_or(quoted_fen);
    (total_fen > limit_fen).then(|| {
        format!(
            "the total is above {}; use --at-most {} to agree",
            display::money(limit_fen),
            display::amount(total_fen)
        )
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use millpool_proto::v1::{BasketTotals, Price, QuantityPrice};

    /// One line that was quoted at 100 fen for second 10.
    fn repriced(total_fen: i64, promised_by_s: i64) -> RepriceQuotationResponse {
        let priced = |total_fen, promised_by_s| {
            let price = Some(Price { total_fen, ..Default::default() });
            Some(QuantityPrice { price, promised_by_s, ..Default::default() })
        };
        let line = RepricedLine {
            quoted: priced(100, 10),
            current: priced(total_fen, promised_by_s),
            ..Default::default()
        };
        let totals = Some(BasketTotals { total_fen, ..Default::default() });

        RepriceQuotationResponse { lines: vec![line], totals, ..Default::default() }
    }

    #[test]
    fn a_higher_price_a_later_promise_and_new_terms_need_consent() {
        assert_eq!(objection(&repriced(100, 10), None, false), None);
        assert!(objection(&repriced(101, 10), None, true).unwrap().contains("--at-most 1.01"));
        assert_eq!(objection(&repriced(101, 10), Some(101), false), None);

        let new_terms = RepriceQuotationResponse { terms_changed: true, ..repriced(100, 10) };
        for changed in [repriced(100, 11), new_terms] {
            assert!(objection(&changed, Some(999), false).unwrap().contains("--accept-changes"));
            assert_eq!(objection(&changed, None, true), None);
        }
    }
}
