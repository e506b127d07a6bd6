//! Baskets and quotations as tables.

use crate::commands::billing::terms;
use crate::display;
use crate::failure::Failure;
use crate::output::{Output, Sheet, Tone};
use millpool_proto::v1::{
    BasketTotals, CommercialTerms, LineResult, PricedBasket, PricedLine, QuantityPrice, Quotation,
    QuotationSummary, RepriceQuotationResponse,
};
use millpool_tables::values::Clock;

pub(super) fn quotation(quotation: Option<&Quotation>, output: &mut Output) -> Result<(), Failure> {
    let Some(quotation) = quotation else { return Ok(()) };

    output.line(output.paint(Tone::Strong, &quotation.number))?;
    output.particulars(&[
        ("title", quotation.title.clone()),
        ("note", quotation.note.clone()),
        ("priced", display::time(quotation.created_at_s, &output.clock)),
    ])?;
    output.line("")?;
    basket(&quotation.basket.clone().unwrap_or_default(), output)
}

/// The price of one piece without delivery, as the statement shows it.
fn piece_price_fen(tier: &QuantityPrice) -> Option<i64> {
    let price = tier.price?;
    let quantity = i64::from(tier.quantity);
    let parts_fen = price.total_fen - price.supplies.map_or(0, |supplies| supplies.delivery_fen);

    (parts_fen + quantity / 2).checked_div(quantity)
}

pub(super) fn basket(basket: &PricedBasket, output: &mut Output) -> Result<(), Failure> {
    let mut sheet = Sheet::new(&[
        "LINE",
        "PART",
        ">PIECES",
        "CHOSEN",
        ">EACH",
        ">CNY",
        "PROMISED BY",
        "PLANTS",
        "BOOKING",
        "NOTE",
    ]);
    for (index, line) in basket.lines.iter().enumerate() {
        for price in &line.prices {
            let booking = line.booking.clone().filter(|booking| booking.quantity == price.quantity);
            sheet.row([
                (index + 1).to_string(),
                part(line),
                price.quantity.to_string(),
                if price.chosen { "yes" } else { "" }.to_owned(),
                piece_price_fen(price).map(display::amount).unwrap_or_default(),
                amount(price),
                display::time(price.promised_by_s, &output.clock),
                price.plants.iter().map(|plant| plant.name.as_str()).collect::<Vec<_>>().join(" → "),
                booking.unwrap_or_default().booking_id,
                remark(price, &output.clock),
            ]);
        }
    }

    sheet.drop_if_empty(&["BOOKING", "NOTE"]);
    output.sheet(&sheet)?;
    totals(basket.totals.unwrap_or_default(), basket.commercial_terms, output)
}

pub(super) fn repriced(current: &RepriceQuotationResponse, output: &mut Output) -> Result<(), Failure> {
    let mut sheet = Sheet::new(&[
        "LINE",
        ">PIECES",
        ">QUOTED CNY",
        ">CNY NOW",
        "QUOTED PROMISE",
        "PROMISE NOW",
        "BOOKING",
        "NOTE",
    ]);
    for line in &current.lines {
        let choice = line.choice.unwrap_or_default();
        let quoted = line.quoted.clone().unwrap_or_default();
        let now = line.current.clone().unwrap_or_default();
        sheet.row([
            (choice.index + 1).to_string(),
            choice.quantity.to_string(),
            amount(&quoted),
            amount(&now),
            display::time(quoted.promised_by_s, &output.clock),
            display::time(now.promised_by_s, &output.clock),
            line.booking.clone().unwrap_or_default().booking_id,
            remark(&now, &output.clock),
        ]);
    }

    sheet.drop_if_empty(&["BOOKING", "NOTE"]);
    output.sheet(&sheet)?;
    if current.terms_changed {
        output.line("\nThe commercial terms have changed since the quotation.")?;
    }
    totals(current.totals.unwrap_or_default(), current.commercial_terms, output)
}

pub(super) fn booked(results: &[LineResult], output: &mut Output) -> Result<(), Failure> {
    let mut sheet = Sheet::new(&["LINE", "RESULT", "BOOKING", ">PIECES", ">CNY", "PROMISED BY"]);
    for result in results {
        let line = (result.index + 1).to_string();
        match &result.booking {
            Some(booking) => sheet.row([
                line,
                if result.already_booked { "already booked" } else { "booked" }.to_owned(),
                booking.booking_id.clone(),
                booking.quantity.to_string(),
                display::amount(booking.total_fen),
                display::time(booking.promised_by_s, &output.clock),
            ]),
            None => sheet.row([line, display::refusal(result.refusal.as_ref(), &output.clock)]),
        }
    }
    Ok(output.sheet(&sheet)?)
}

pub(super) fn list(quotations: &[QuotationSummary], output: &mut Output) -> Result<(), Failure> {
    let mut sheet = Sheet::new(&["QUOTATION", "PRICED", "TITLE", "PARTS", ">BOOKED", ">CNY"]);
    for quotation in quotations {
        sheet.row([
            quotation.number.clone(),
            display::time(quotation.created_at_s, &output.clock),
            quotation.title.clone(),
            quotation.parts.join(", "),
            format!("{} of {}", quotation.booked_lines, quotation.lines),
            display::amount(quotation.total_fen),
        ]);
    }
    Ok(output.sheet(&sheet)?)
}

fn totals(totals: BasketTotals, agreed: Option<CommercialTerms>, output: &mut Output) -> Result<(), Failure> {
    let scope = if totals.refused_lines > 0 { ", without the refused lines" } else { "" };

    output.line(format!("\nTotal: {}{scope}", display::money(totals.total_fen)))?;
    Ok(output.particulars(&terms::rows(agreed))?)
}

fn part(line: &PricedLine) -> String {
    let order = line.order.clone().unwrap_or_default();
    let names = [order.details.unwrap_or_default().part, order.reference, order.material];
    names.into_iter().find(|name| !name.is_empty()).unwrap_or_default()
}

fn amount(price: &QuantityPrice) -> String {
    price.price.map(|price| display::amount(price.total_fen)).unwrap_or_default()
}

/// Why a quantity is late or has no price.
fn remark(price: &QuantityPrice, clock: &Clock) -> String {
    match price.notes.iter().find(|note| note.code == "LATE") {
        Some(note) => display::legible(&note.text, "", clock),
        None => display::refusal(price.refusal.as_ref(), clock),
    }
}
