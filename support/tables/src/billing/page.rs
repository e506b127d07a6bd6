//! A statement as a self-contained A4 page in Chinese and English. It has no scripts; all data is escaped.

use super::part_amounts::{self, AmountColumn};
use super::{advice, decimal, kinds, labels, local_time};
use crate::write::{Language, bilingual};
use millpool_messages::msg;
use millpool_proto::v1::{EntryDetail, EntryKind, LedgerItem, PaymentAdvice, Statement, StatementPart};
use quick_xml::escape::escape;

/// Escaped text that cannot change the direction of its neighbours.
fn text(text: &str) -> String {
    format!("<bdi>{}</bdi>", escape(text))
}

/// A label in both languages.
fn both(label: &str) -> String {
    format!(
        "<span>{}</span> <span lang=en>{}</span>",
        Language::Chinese.choose(label),
        Language::English.choose(label)
    )
}

fn hours(seconds: i64) -> String {
    let (sign, seconds) = (if seconds < 0 { "-" } else { "" }, seconds.unsigned_abs());
    format!("{sign}{}:{:02}:{:02}", seconds / 3600, seconds / 60 % 60, seconds % 60)
}

/// A table of HTML cells, each row with optional details below it. Columns from `numbers` on are right-aligned.
fn table(
    class: &str,
    columns: &[&str],
    numbers: usize,
    rows: impl IntoIterator<Item = (Vec<String>, String)>,
) -> String {
    let row = |tag: &str, cells: Vec<String>| {
        let cell =
            |(at, cell)| format!("<{tag}{}>{cell}</{tag}>", if at < numbers { "" } else { " class=number" });
        format!("<tr>{}</tr>", cells.into_iter().enumerate().map(cell).collect::<String>())
    };
    let mut html = format!(
        "<table class={class}><thead>{}</thead>\n",
        row("th", columns.iter().copied().map(both).collect())
    );
    for (cells, mut details) in rows {
        if !details.is_empty() {
            details =
                format!("<tr><td></td><td class=evidence colspan={}>{details}</td></tr>", columns.len() - 1);
        }
        html += &format!("<tbody>{}{details}</tbody>\n", row("td", cells));
    }
    html + "</table>\n"
}

fn details(item: &LedgerItem, detail: Option<&EntryDetail>, utc_offset_s: i32) -> String {
    let mut html = String::new();
    let mut add = |is_shown: bool, label: &str, value: &str| {
        if is_shown {
            html += &format!("<span>{} {}</span>", both(label), text(value));
        }
    };
    add(
        item.booking_id.is_empty() && !item.reference.is_empty(),
        bilingual(msg!("label-page-reference", "reference")),
        &item.reference,
    );
    add(
        !item.value_date.is_empty(),
        bilingual(msg!("label-advice-value-date", "Value date")),
        &item.value_date,
    );
    let is_work = !item.machine_id.is_empty() && item.kind() != EntryKind::LateCredit;
    add(
        is_work,
        bilingual(msg!("label-advice-operation", "Operation")),
        &item.operation.saturating_add(1).to_string(),
    );
    add(
        is_work && item.lot > 0,
        bilingual(msg!("label-advice-sub-lot", "sub-lot")),
        &item.lot.saturating_add(1).to_string(),
    );
    add(!item.machine_id.is_empty(), bilingual(msg!("label-page-machine", "machine")), &item.machine_id);
    if let Some(evidence) = &item.evidence {
        let time = |at_s| local_time(at_s, utc_offset_s).strftime("%m-%d %H:%M").to_string();
        let is_fixed = detail.is_some_and(|detail| detail.fixed_price);
        let priced = |seconds, rate| format!("{} × {}/h", hours(seconds), decimal(rate, 2));
        add(
            true,
            labels::source(evidence.source()),
            &format!("{} – {}", time(evidence.started_at_s), time(evidence.finished_at_s)),
        );
        add(
            !is_fixed,
            bilingual(msg!("label-page-setup", "setup")),
            &priced(evidence.setup_s, evidence.setup_rate_fen_per_hour),
        );
        add(
            !is_fixed,
            bilingual(msg!("label-page-run", "run")),
            &priced(evidence.run_s, evidence.rate_fen_per_hour),
        );
        add(
            evidence.excluded_s != 0,
            bilingual(msg!("label-page-not-charged", "not charged")),
            &hours(evidence.excluded_s),
        );
        add(
            true,
            bilingual(msg!("label-page-pieces-charged", "pieces charged")),
            &format!("{} / {}", evidence.pieces_charged, evidence.pieces_ordered),
        );
        add(
            evidence.pieces_scrapped != 0,
            bilingual(msg!("label-page-scrapped", "scrapped")),
            &evidence.pieces_scrapped.to_string(),
        );
        add(
            evidence.capped && !is_fixed,
            bilingual(msg!("label-page-before-the-promised-cap", "before the promised cap")),
            &decimal(evidence.metered_fen, 2),
        );
        add(
            true,
            labels::energy_source(evidence.energy_measured),
            &format!("{} kWh", decimal(item.energy_wh, 3)),
        );
        add(
            evidence.grid_factor.is_none(),
            bilingual(msg!("label-page-no-grid-factor", "no grid factor")),
            "",
        );
    }
    add(item.late_s != 0, bilingual(msg!("label-page-late-by", "late by")), &hours(item.late_s));
    add(
        item.refers_to != 0,
        bilingual(msg!("label-page-refers-to-entry", "refers to entry")),
        &item.refers_to.to_string(),
    );
    let note = kinds::note(&item.note, detail);
    add(!note.is_empty(), bilingual(msg!("label-page-note", "note")), note);
    html
}

fn lines(statement: &Statement) -> String {
    let fee = bilingual(msg!("label-page-fee", "Fee"));
    let columns = [
        bilingual(msg!("label-page-entry", "Entry")),
        bilingual(msg!("label-page-date", "Date")),
        bilingual(msg!("label-page-kind", "Kind")),
        bilingual(msg!("label-page-booking", "Booking")),
        bilingual(msg!("label-page-amount", "Amount")),
        bilingual(msg!("label-page-vat", "VAT")),
        fee,
        bilingual(msg!("label-page-payment", "Payment")),
    ];
    let has_fees = statement.lines.iter().any(|line| line.fee_fen != 0);
    let columns: Vec<_> = columns.into_iter().filter(|column| has_fees || *column != fee).collect();
    let rows = statement.lines.iter().map(|line| {
        let item = line.item.clone().unwrap_or_default();
        let date = local_time(line.posted_at_s, statement.utc_offset_s).date();
        let kind = [Language::English, Language::Chinese]
            .map(|language| kinds::name(item.kind(), line.detail.as_ref(), language));
        let mut cells =
            vec![line.entry_id.to_string(), date.to_string(), both(&kind.join("|")), text(&item.booking_id)];
        let amounts = [line.amount_fen, line.tax_fen]
            .into_iter()
            .chain(has_fees.then_some(line.fee_fen))
            .chain([line.paid_fen]);
        cells.extend(amounts.map(money));
        (cells, details(&item, line.detail.as_ref(), statement.utc_offset_s))
    });
    table("lines", &columns, 4, rows)
}

fn money(fen: i64) -> String {
    if fen == 0 { "–".to_owned() } else { decimal(fen, 2) }
}

/// A part's cells, and its delivery notes to stand below them.
fn part_row(part: &StatementPart, amounts: &[AmountColumn]) -> (Vec<String>, String) {
    let name = if part.part.is_empty() { &part.booking_id } else { &part.part };
    let mut cells = vec![
        text(&part.reference),
        text(name),
        part.quantity.to_string(),
        money(part.piece_price_fen.unwrap_or(0)),
    ];
    cells.extend(amounts.iter().map(|column| money((column.fen)(part))));

    let mut notes = String::new();
    if !part.deliveries.is_empty() {
        let label = both(bilingual(msg!("label-billed-notes", "Delivery notes")));
        let numbers: Vec<_> = part.deliveries.iter().map(|note| note.number.as_str()).collect();
        notes += &format!("<span>{label} {}</span>", escape(numbers.join(", ")));
    }
    if part.pieces_unsent > 0 {
        let label = both(bilingual(msg!("label-billed-unsent", "Not sent yet")));
        notes += &format!("<b class=provisional>{label} {}</b>", part.pieces_unsent);
    }
    (cells, notes)
}

fn parts(parts: &[StatementPart]) -> String {
    let mut amounts = part_amounts::used_by(parts);
    amounts.push(AmountColumn {
        label: bilingual(msg!("label-billed-amount", "This month")),
        fen: |part| part.amount_fen,
    });

    let mut columns = vec![
        bilingual(msg!("label-billed-purchase", "Purchase number")),
        bilingual(msg!("label-billed-part", "Part")),
        bilingual(msg!("label-billed-quantity", "Quantity")),
        bilingual(msg!("label-billed-unit-price", "Unit price")),
    ];
    let mut totals = vec![String::new(); columns.len()];
    totals[0] = both(bilingual(msg!("label-page-total", "Total")));
    for column in &amounts {
        columns.push(column.label);
        totals.push(money(parts.iter().map(column.fen).fold(0, i64::saturating_add)));
    }

    let mut by_number: Vec<_> = parts.iter().collect();
    by_number.sort_by_key(|part| &part.reference);

    let rows = by_number.into_iter().map(|part| part_row(part, &amounts));
    table("parts", &columns, 2, rows.chain([(totals, String::new())]))
}

fn bookings(statement: &Statement) -> String {
    let columns = [
        bilingual(msg!("label-page-booking", "Booking")),
        bilingual(msg!("label-page-reference-other", "Reference")),
        bilingual(msg!("label-page-machine-time", "Machine time")),
        bilingual(msg!("label-page-kwh", "kWh")),
        bilingual(msg!("label-page-kg-co2e", "kg CO2e")),
        bilingual(msg!("label-page-amount", "Amount")),
    ];
    let row = |name, reference: &str, [seconds, wh, grams, fen]: [i64; 4]| {
        (
            vec![name, text(reference), hours(seconds), decimal(wh, 3), decimal(grams, 3), decimal(fen, 2)],
            String::new(),
        )
    };
    let (mut rows, mut sums) = (Vec::new(), [0_i64; 4]);
    for booking in &statement.bookings {
        let values = [booking.machine_s, booking.energy_wh, booking.carbon_g, booking.amount_fen];
        sums = std::array::from_fn(|at| sums[at].saturating_add(values[at]));
        rows.push(row(escape(&booking.booking_id).into_owned(), &booking.reference, values));
    }
    rows.push(row(both(bilingual(msg!("label-page-total", "Total"))), "", sums));
    table("bookings", &columns, 2, rows)
}

fn grid_factors(statement: &Statement) -> String {
    let rows = statement.grid_factors.iter().map(|factor| {
        let [chinese, english] = [Language::Chinese, Language::English].map(|language| {
            text(&[&factor.basis, &factor.source].map(|words| labels::grid_text(words, language)).join("; "))
        });
        let source =
            if chinese == english { english } else { format!("{chinese}<br><span lang=en>{english}</span>") };
        (
            vec![
                escape(&factor.region).into_owned(),
                source,
                factor.year.to_string(),
                (f64::from(factor.mg_per_kwh) / 1e6).to_string(),
            ],
            String::new(),
        )
    });
    table(
        "factors",
        &[
            bilingual(msg!("label-page-region", "Region")),
            bilingual(msg!("label-page-source", "Source")),
            bilingual(msg!("label-page-year", "Year")),
            bilingual(msg!("label-page-kg-co2e-kwh", "kg CO2e/kWh")),
        ],
        2,
        rows,
    )
}

/// The payment terms, and both parties with a place for their seals.
fn payment(statement: &Statement, advice: &PaymentAdvice) -> String {
    let list = |rows: Vec<(&str, String)>| {
        let rows = rows
            .into_iter()
            .map(|(label, value)| format!("<dt>{}</dt><dd>{}</dd>", both(label), text(&value)));
        format!("<dl>{}</dl>", rows.collect::<Vec<_>>().concat())
    };
    let seal = both(bilingual(msg!("label-advice-seal", "Seal and date")));
    let parties = advice::parties(statement, advice).map(|(title, rows)| {
        format!("<div><h2>{}</h2>{}<p class=seal>{seal}</p></div>", both(title), list(rows))
    });
    format!(
        "<div class=terms>{}</div>\n<div class=parties>{}</div>\n",
        list(advice::terms(statement, advice)),
        parties.concat()
    )
}

/// The page's HTML.
pub fn page(statement: &Statement) -> String {
    let (names, amounts): (Vec<_>, Vec<_>) =
        labels::totals(statement).into_iter().map(|(name, fen)| (name, decimal(fen, 2))).unzip();
    let mut body = table("totals", &names, 0, [(amounts, String::new())]);
    if !statement.parts.is_empty() {
        body += &format!(
            "<h2>{}</h2>\n{}",
            both(bilingual(msg!("label-billed-parts", "Parts"))),
            parts(&statement.parts)
        );
    }
    body.extend(statement.advice.as_ref().map(|advice| payment(statement, advice)));
    for (title, is_empty, table) in [
        (
            bilingual(msg!("label-page-bookings", "Bookings")),
            statement.bookings.is_empty(),
            bookings(statement),
        ),
        (bilingual(msg!("label-page-lines", "Lines")), statement.lines.is_empty(), lines(statement)),
        (
            bilingual(msg!("label-page-grid-factors", "Grid factors")),
            statement.grid_factors.is_empty(),
            grid_factors(statement),
        ),
    ] {
        if !is_empty {
            body += &format!("<h2>{}</h2>\n{table}", both(title));
        }
    }
    if statement.lines.is_empty() {
        body += &format!(
            "<p>{}</p>\n",
            both(bilingual(msg!("label-page-no-entries-this-month", "No entries this month.")))
        );
    }
    let account = statement.account.as_ref();
    format!(
        "<!doctype html>\n<html lang=zh-CN><head><meta charset=utf-8><meta name=viewport content='width=720'>\n\
         <title>对账单 Statement {month} {id}</title>\n<style>\n{style}</style></head><body>\n\
         <header><h1>{title} {month}</h1><b class='status {tone}'>{status}</b></header>\n\
         <p class=party>{name}</p>\n<p>{kind} {id} · {currency} · UTC{zone}</p>\n<p><b>{notice}</b></p>\n{body}</body></html>\n",
        month = escape(&statement.month),
        id = escape(account.map_or("", |account| account.id.as_str())),
        style = include_str!("page.css"),
        title = both(bilingual(msg!("label-page-statement", "Statement"))),
        tone = if statement.provisional { "provisional" } else { "final" },
        status = both(labels::status(statement.provisional)),
        name = text(&statement.name),
        kind = both(labels::account(account)),
        currency = both(bilingual(msg!("label-page-amounts-in-cny", "Amounts in CNY"))),
        zone = jiff::tz::Offset::from_seconds(statement.utc_offset_s).unwrap_or(jiff::tz::Offset::UTC),
        notice = both(labels::notice()),
    )
}
