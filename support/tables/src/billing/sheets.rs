//! Statements and settlements as spreadsheets. A CSV file has the first sheet only, so its rows repeat the month and status.

use super::{advice, kinds, labels, local_time, part_amounts, percent};
use crate::export::{blank, ratio};
use crate::write::{Format, Language, Table, Value, bilingual, workbook};
use millpool_messages::msg;
use millpool_proto::v1::{
    Account, AccountKind, EntryKind, LedgerItem, Settlement, Statement, StatementLine, StatementPart,
};

/// A row's cells, each with its column's name.
type Row = Vec<(&'static str, Value)>;

fn table<T: Default>(name: &str, items: &[T], language: Language, row: impl Fn(&T) -> Row) -> Table {
    let columns: Vec<_> = row(&T::default()).into_iter().map(|(column, _)| column).collect();
    let rows = items.iter().map(|item| row(item).into_iter().map(|(_, value)| value).collect()).collect();
    Table { rows, ..Table::new(name, &columns, language) }
}

fn write(sheets: &[Table], format: Format) -> Result<Vec<u8>, String> {
    if format == Format::Csv { sheets[0].write(format) } else { workbook(sheets) }
}

/// The cells of an optional part, blank if it is absent.
fn optional<T: Default>(part: Option<&T>, row: impl Fn(&T) -> Row) -> Row {
    part.map_or_else(|| row(&T::default()).into_iter().map(|(column, _)| (column, blank())).collect(), &row)
}

fn heading(statement: &Statement, language: Language) -> Row {
    vec![
        (bilingual(msg!("label-statement-company", "company")), statement.name.as_str().into()),
        (bilingual(msg!("label-statement-month", "month")), statement.month.as_str().into()),
        (
            bilingual(msg!("label-statement-status", "status")),
            language.choose(labels::status(statement.provisional)).into(),
        ),
        (bilingual(msg!("label-statement-notice", "notice")), language.choose(labels::notice()).into()),
    ]
}

fn line(line: &StatementLine, statement: &Statement, language: Language) -> Row {
    let item = line.item.clone().unwrap_or_default();
    let word = |both| Value::from(language.choose(both));
    let time = |at_s| if at_s == 0 { blank() } else { Value::Time(local_time(at_s, statement.utc_offset_s)) };
    let unless_zero = |value| if value == Value::Number(0.0) { blank() } else { value };
    let mut row = vec![
        (bilingual(msg!("label-statement-line", "line")), unless_zero(ratio(line.number, 1))),
        (bilingual(msg!("label-statement-entry", "entry")), unless_zero(ratio(line.entry_id, 1))),
        (bilingual(msg!("label-statement-posted", "posted")), time(line.posted_at_s)),
        (bilingual(msg!("label-statement-kind", "kind")), word(labels::kind(item.kind()))),
        (bilingual(msg!("label-statement-booking", "booking")), item.booking_id.as_str().into()),
        (bilingual(msg!("label-statement-reference", "reference")), item.reference.as_str().into()),
        (bilingual(msg!("label-statement-amount-cny", "amount (CNY)")), ratio(line.amount_fen, 100)),
        (bilingual(msg!("label-statement-vat-cny", "VAT (CNY)")), ratio(line.tax_fen, 100)),
        (bilingual(msg!("label-statement-fee-cny", "fee (CNY)")), ratio(line.fee_fen, 100)),
        (bilingual(msg!("label-statement-paid-cny", "paid (CNY)")), ratio(line.paid_fen, 100)),
        (
            bilingual(msg!("label-statement-buyer", "buyer")),
            statement.buyer_names.get(&item.buyer_id).unwrap_or(&item.buyer_id).as_str().into(),
        ),
        (
            bilingual(msg!("label-statement-member", "member")),
            statement.member_names.get(&item.member_id).unwrap_or(&item.member_id).as_str().into(),
        ),
        (bilingual(msg!("label-statement-machine", "machine")), item.machine_id.as_str().into()),
        (bilingual(msg!("label-statement-operation", "operation")), labels::job(&item).into()),
        (bilingual(msg!("label-statement-energy-kwh", "energy (kWh)")), ratio(item.energy_wh, 1000)),
        (bilingual(msg!("label-statement-co2e-kg", "CO2e (kg)")), ratio(item.carbon_g, 1000)),
    ];
    row.extend(optional(item.evidence.as_ref(), |evidence| {
        vec![
            (
                bilingual(msg!("label-statement-time-source", "time source")),
                word(labels::source(evidence.source())),
            ),
            (bilingual(msg!("label-statement-started", "started")), time(evidence.started_at_s)),
            (bilingual(msg!("label-statement-finished", "finished")), time(evidence.finished_at_s)),
            (bilingual(msg!("label-statement-setup-s", "setup (s)")), ratio(evidence.setup_s, 1)),
            (bilingual(msg!("label-statement-run-s", "run (s)")), ratio(evidence.run_s, 1)),
            (
                bilingual(msg!("label-statement-not-charged-s", "not charged (s)")),
                ratio(evidence.excluded_s, 1),
            ),
            (
                bilingual(msg!("label-statement-setup-rate-cny-h", "setup rate (CNY/h)")),
                ratio(evidence.setup_rate_fen_per_hour, 100),
            ),
            (
                bilingual(msg!("label-statement-rate-cny-h", "rate (CNY/h)")),
                ratio(evidence.rate_fen_per_hour, 100),
            ),
            (
                bilingual(msg!("label-statement-metered-cny", "metered (CNY)")),
                ratio(evidence.metered_fen, 100),
            ),
            (
                bilingual(msg!("label-statement-capped-at-the-promise", "capped at the promise")),
                word(if evidence.capped {
                    bilingual(msg!("label-statement-yes", "yes"))
                } else {
                    bilingual(msg!("label-statement-no", "no"))
                }),
            ),
            (
                bilingual(msg!("label-statement-pieces-ordered", "pieces ordered")),
                evidence.pieces_ordered.into(),
            ),
            (bilingual(msg!("label-statement-pieces-good", "pieces good")), evidence.pieces_good.into()),
            (
                bilingual(msg!("label-statement-pieces-scrapped", "pieces scrapped")),
                evidence.pieces_scrapped.into(),
            ),
            (
                bilingual(msg!("label-statement-pieces-charged", "pieces charged")),
                evidence.pieces_charged.into(),
            ),
            (
                bilingual(msg!("label-statement-energy-source", "energy source")),
                word(labels::energy_source(evidence.energy_measured)),
            ),
        ]
    }));
    row.extend(optional(
        item.evidence.as_ref().and_then(|evidence| evidence.grid_factor.as_ref()),
        |factor| {
            vec![
                (
                    bilingual(msg!("label-statement-grid-factor-kg-kwh", "grid factor (kg/kWh)")),
                    ratio(factor.mg_per_kwh, 1_000_000),
                ),
                (
                    bilingual(msg!("label-statement-grid-factor-source", "grid factor source")),
                    format!(
                        "{} {}, {}",
                        factor.region,
                        factor.year,
                        labels::grid_text(&factor.source, language)
                    )
                    .into(),
                ),
            ]
        },
    ));
    let precise_kind = kinds::name(item.kind(), line.detail.as_ref(), language);
    let number =
        if labels::job(&item) == item.booking_id { blank() } else { item.operation.saturating_add(1).into() };
    row.extend([
        (bilingual(msg!("label-statement-late-s", "late (s)")), unless_zero(ratio(item.late_s, 1))),
        (
            bilingual(msg!("label-statement-refers-to-entry", "refers to entry")),
            unless_zero(ratio(item.refers_to, 1)),
        ),
        (bilingual(msg!("label-statement-note", "note")), item.note.into()),
    ]);
    row.extend(heading(statement, language));
    row.extend([
        (bilingual(msg!("label-advice-operation-number", "operation number")), number),
        (bilingual(msg!("label-advice-value-date", "Value date")), item.value_date.into()),
        (bilingual(msg!("label-billed-kind", "precise kind")), precise_kind.into()),
    ]);
    row
}

/// The lines of VAT that closing the month will add to a member's statement. They have no numbers yet.
fn previewed_vat(statement: &Statement) -> impl Iterator<Item = StatementLine> {
    let rates = statement.invoice.iter().filter(|_| statement.provisional).flat_map(|invoice| &invoice.rates);
    rates.filter(|rate| rate.vat_fen != 0).map(|rate| {
        let item = LedgerItem {
            kind: EntryKind::InputVat.into(),
            reference: percent(rate.vat_bp),
            ..Default::default()
        };
        StatementLine { item: Some(item), amount_fen: rate.vat_fen, ..Default::default() }
    })
}

fn part(part: &StatementPart, statement: &Statement, language: Language) -> Row {
    let notes: Vec<_> = part.deliveries.iter().map(|note| note.number.as_str()).collect();
    let buyer = statement.buyer_names.get(&part.buyer_id).unwrap_or(&part.buyer_id);

    let mut row = vec![
        (bilingual(msg!("label-billed-purchase", "Purchase number")), part.reference.as_str().into()),
        (bilingual(msg!("label-billed-part", "Part")), part.part.as_str().into()),
        (bilingual(msg!("label-billed-quantity", "Quantity")), part.quantity.into()),
        (
            bilingual(msg!("label-billed-unit-price", "Unit price")),
            part.piece_price_fen.map_or_else(blank, |fen| ratio(fen, 100)),
        ),
        (bilingual(msg!("label-billed-earlier", "Billed earlier")), ratio(part.earlier_fen, 100)),
        (bilingual(msg!("label-billed-amount", "This month")), ratio(part.amount_fen, 100)),
        (bilingual(msg!("label-billed-notes", "Delivery notes")), notes.join(", ").into()),
        (bilingual(msg!("label-billed-unsent", "Not sent yet")), part.pieces_unsent.into()),
        (bilingual(msg!("label-page-booking", "Booking")), part.booking_id.as_str().into()),
        (bilingual(msg!("label-ledger-buyer", "Buyer")), buyer.as_str().into()),
    ];
    row.extend(heading(statement, language));

    // Columns are added last, so that saved formulas keep their references.
    row.extend(part_amounts::all().map(|column| (column.label, ratio((column.fen)(part), 100))));
    row
}

fn parts(statement: &Statement, language: Language) -> Table {
    table(bilingual(msg!("label-billed-parts", "Parts")), &statement.parts, language, |one| {
        part(one, statement, language)
    })
}

/// A statement with one row per part.
pub fn statement_parts(statement: &Statement, language: Language, format: Format) -> Result<Vec<u8>, String> {
    write(&[parts(statement, language)], format)
}

/// A statement's lines with their evidence. A workbook also has sheets for the bookings, the totals and the parts.
pub fn statement(statement: &Statement, language: Language, format: Format) -> Result<Vec<u8>, String> {
    let row = |one: &StatementLine| line(one, statement, language);
    let mut lines = table(bilingual(msg!("label-statement-lines", "Lines")), &statement.lines, language, row);
    lines
        .rows
        .extend(previewed_vat(statement).map(|one| row(&one).into_iter().map(|(_, value)| value).collect()));
    let bookings = table(
        bilingual(msg!("label-statement-bookings", "Bookings")),
        &statement.bookings,
        language,
        |booking| {
            vec![
                (bilingual(msg!("label-statement-booking", "booking")), booking.booking_id.as_str().into()),
                (
                    bilingual(msg!("label-statement-reference", "reference")),
                    booking.reference.as_str().into(),
                ),
                (
                    bilingual(msg!("label-statement-amount-cny", "amount (CNY)")),
                    ratio(booking.amount_fen, 100),
                ),
                (
                    bilingual(msg!("label-statement-machine-time-s", "machine time (s)")),
                    ratio(booking.machine_s, 1),
                ),
                (
                    bilingual(msg!("label-statement-energy-kwh", "energy (kWh)")),
                    ratio(booking.energy_wh, 1000),
                ),
                (bilingual(msg!("label-statement-co2e-kg", "CO2e (kg)")), ratio(booking.carbon_g, 1000)),
            ]
        },
    );
    let mut summary = Table::new(
        bilingual(msg!("label-statement-summary", "Summary")),
        &[
            bilingual(msg!("label-statement-item", "item")),
            bilingual(msg!("label-statement-value-cny", "value (CNY)")),
        ],
        language,
    );
    let totals = labels::totals(statement).into_iter().map(|(name, fen)| (name, ratio(fen, 100)));
    let rows = totals.chain(heading(statement, language));
    summary.rows.extend(rows.map(|(name, value)| vec![language.choose(name).into(), value]));
    let details = advice::payment_details(statement, language);
    summary.rows.extend(details.into_iter().map(|(name, value)| vec![name.into(), value.into()]));
    write(&[lines, bookings, summary, parts(statement, language)], format)
}

/// Who pays whom. A workbook also has a sheet of every account's balance.
pub fn settlement(settlement: &Settlement, language: Language, format: Format) -> Result<Vec<u8>, String> {
    let name = |account: &Option<Account>| -> Value {
        let kind = language.choose(labels::account(account.as_ref()));
        match account {
            Some(party) if matches!(party.kind(), AccountKind::Buyer | AccountKind::Member) => {
                format!("{kind} {}", party.id).into()
            }
            _ => kind.into(),
        }
    };
    let transfers = table(
        bilingual(msg!("label-statement-settlement", "Settlement")),
        &settlement.transfers,
        language,
        |transfer| {
            let mut row: Row = vec![
                (bilingual(msg!("label-statement-payer", "payer")), name(&transfer.payer)),
                (bilingual(msg!("label-statement-payee", "payee")), name(&transfer.payee)),
                (bilingual(msg!("label-statement-company", "company")), transfer.name.as_str().into()),
                (
                    bilingual(msg!("label-statement-amount-cny", "amount (CNY)")),
                    ratio(transfer.amount_fen, 100),
                ),
                (
                    bilingual(msg!("label-statement-outstanding-cny", "outstanding (CNY)")),
                    ratio(transfer.outstanding_fen, 100),
                ),
                (bilingual(msg!("label-statement-month", "month")), settlement.month.as_str().into()),
                (
                    bilingual(msg!("label-statement-status", "status")),
                    language.choose(labels::status(settlement.provisional)).into(),
                ),
                (bilingual(msg!("label-advice-set-off", "Set-off")), ratio(transfer.set_off_fen, 100)),
            ];
            row.extend(
                advice::profile(transfer.profile.as_ref(), "")
                    .into_iter()
                    .map(|(label, text)| (label, text.into())),
            );
            row
        },
    );
    let balances = table(
        bilingual(msg!("label-statement-balances", "Balances")),
        &settlement.accounts,
        language,
        |totals| {
            vec![
                (bilingual(msg!("label-statement-account", "account")), name(&totals.account)),
                (
                    bilingual(msg!("label-statement-opening-cny", "opening (CNY)")),
                    ratio(totals.opening_fen, 100),
                ),
                (bilingual(msg!("label-statement-total-cny", "total (CNY)")), ratio(totals.total_fen, 100)),
                (bilingual(msg!("label-statement-paid-cny", "paid (CNY)")), ratio(totals.paid_fen, 100)),
                (
                    bilingual(msg!("label-statement-closing-cny", "closing (CNY)")),
                    ratio(totals.closing_fen, 100),
                ),
            ]
        },
    );
    write(&[transfers, balances], format)
}
