//! Statements, and the charges of one booking.

use super::details::Details;
use super::*;
use millpool_alliance::refusal::within;
use millpool_alliance::{BookingId, MemberId, PrincipalId};
use std::collections::{BTreeMap, BTreeSet, HashMap};

/// Most lines of a statement.
const LINES_MAX: i64 = 200_000;

pub(crate) async fn get_statement(
    core: Core,
    caller: Caller,
    request: v1::GetStatementRequest,
) -> Result<v1::GetStatementResponse, Status> {
    core.books(caller, request.consistency, move |books| {
        let (account, month) = (books.account(request.account)?, books.month(&request.month)?);
        let mut statement = books.statement(&account, month)?;
        let history = books.history(statement.lines.iter().flat_map(|line| &line.item))?;
        let details = Details::of(&history);
        details.add_to(&mut statement.lines);

        if !account.id().is_empty() {
            statement.parts =
                parts::of(&books.state, &account, month, &statement.bookings, &history, &details);
            let gross = books.state.with_input_vat();
            statement.advice = Some(receivables::advice(&gross, &account, month, &statement));
            statement.invoice = invoice(&gross, &account, month, &statement);
        }
        Ok(v1::GetStatementResponse { header: books.header(), statement: Some(statement) })
    })
    .await
}

/// What a member with a VAT rate invoices for a month. The balances of `gross` include the VAT of open months.
fn invoice(
    gross: &State,
    account: &Account,
    month: Month,
    statement: &v1::Statement,
) -> Option<v1::MemberInvoice> {
    let Account::Member(member) = account else { return None };
    let is_income =
        |line: &&v1::StatementLine| line.item.iter().all(|item| item.kind() != v1::EntryKind::InputVat);
    let net_fen = statement.lines.iter().filter(is_income).map(|line| line.amount_fen).sum();
    let rates: Vec<_> = gross
        .taxed_income(member, month, net_fen)
        .into_iter()
        .map(|part| v1::MemberInvoiceRate {
            vat_bp: part.vat_bp,
            net_fen: part.net_fen,
            vat_fen: part.vat_fen(),
        })
        .collect();
    let vat_fen: i64 = rates.iter().map(|rate| rate.vat_fen).sum();
    let unposted_vat_fen = gross.ledger().totals(account, month).closing_fen() - statement.closing_fen;
    (!rates.is_empty()).then_some(v1::MemberInvoice {
        net_fen,
        vat_fen,
        gross_fen: net_fen + vat_fen,
        rates,
        unposted_vat_fen,
    })
}

impl Books {
    pub(super) fn statement(&self, account: &Account, month: Month) -> Result<v1::Statement, Fault> {
        let ledger = self.state.ledger();
        let (totals, closed_at) = (ledger.totals(account, month), ledger.closed_at(month));
        within("statement lines (count)", totals.lines as i64, 0, LINES_MAX)?;
        let entries = self.entries_of(month, 0, Filter::Account(account));
        let lines =
            entries.filter_map(|entry| entry.map(|(_, entry)| wire::line(&entry, account)).transpose());
        let lines: Vec<_> = lines.take(totals.lines as usize).collect::<io::Result<_>>()?;
        let (buyer_names, member_names) = self.names(&lines);
        let mut statement = v1::Statement {
            account: account.wire(),
            name: name(&self.state, account),
            month: month.to_string(),
            provisional: closed_at.is_none(),
            closed_at_s: closed_at.unwrap_or(0),
            utc_offset_s: self.state.policy().commercial.offset_s(),
            lines,
            opening_fen: totals.opening_fen,
            total_fen: totals.total_fen,
            paid_fen: totals.paid_fen,
            closing_fen: totals.closing_fen(),
            buyer_names,
            member_names,
            ..Default::default()
        };
        add_up(&mut statement);
        Ok(statement)
    }

    /// The names of the buyers and of the members in some lines.
    fn names(&self, lines: &[v1::StatementLine]) -> (HashMap<String, String>, HashMap<String, String>) {
        let names = |id: fn(&v1::LedgerItem) -> &String, account: fn(&str) -> Account| {
            let ids: BTreeSet<_> =
                lines.iter().flat_map(|line| &line.item).map(id).filter(|id| !id.is_empty()).collect();
            ids.into_iter().map(|id| (id.clone(), name(&self.state, &account(id)))).collect()
        };
        (
            names(|item| &item.buyer_id, |id| Account::Buyer(PrincipalId::trusted(id))),
            names(|item| &item.member_id, |id| Account::Member(MemberId::trusted(id))),
        )
    }
}

/// Fills in the sums that follow from a statement's lines.
fn add_up(statement: &mut v1::Statement) {
    let mut positions = BTreeMap::new();
    for line in &statement.lines {
        let Some(item) = line.item.as_ref().filter(|item| !item.booking_id.is_empty()) else { continue };
        statement.tax_fen += line.tax_fen;
        statement.fee_fen += line.fee_fen;
        statement.energy_wh += item.energy_wh;
        statement.carbon_g += item.carbon_g;
        let position = *positions.entry(&item.booking_id).or_insert_with(|| {
            let (booking_id, reference) = (item.booking_id.clone(), item.reference.clone());
            statement.bookings.push(v1::BookingTotals { booking_id, reference, ..Default::default() });
            statement.bookings.len() - 1
        });
        let booking = &mut statement.bookings[position];
        booking.amount_fen += line.amount_fen;
        booking.machine_s += item.machine_s;
        booking.energy_wh += item.energy_wh;
        booking.carbon_g += item.carbon_g;
        let factor = item.evidence.as_ref().and_then(|evidence| evidence.grid_factor.as_ref());
        if let Some(new) = factor.filter(|factor| !statement.grid_factors.contains(factor)) {
            statement.grid_factors.push(new.clone());
        }
    }
}

pub(crate) async fn get_charges(
    core: Core,
    caller: Caller,
    request: v1::GetChargesRequest,
) -> Result<v1::GetChargesResponse, Status> {
    core.books(caller, request.consistency, move |books| {
        let (id, state, ledger) =
            (BookingId::parse(&request.booking_id)?.whole(), &books.state, books.state.ledger());
        let mut lines = Vec::new();
        let history = books.records.of_bookings(ledger, &[id].into())?;
        for record in &history {
            let Body::Entry(entry) = &record.body else { continue };
            let account = books.own.clone().or_else(|| entry.item.buyer.clone().map(Account::Buyer));
            lines.extend(account.and_then(|account| wire::line(entry, &account)));
        }
        Details::of(&history).add_to(&mut lines);

        if lines.is_empty() && !takes_part(books, &id) {
            return Err(Refusal::unknown_booking(&id).into());
        }
        let (buyer_names, member_names) = books.names(&lines);
        let is_buyers = books.own.as_ref().is_none_or(Account::is_buyer);
        Ok(v1::GetChargesResponse {
            header: books.header(),
            total_fen: lines.iter().map(|line| line.amount_fen).sum(),
            lines,
            unbilled: ledger.unbilled().get(&id).is_some(),
            correctable: ledger
                .bills()
                .get(&id)
                .is_some_and(|bill| bill.final_at == 0 || bill.final_at > state.now()),
            cancellation_fee_fen: if is_buyers { state.cancellation_fee_fen(&id) } else { 0 },
            buyer_names,
            member_names,
        })
    })
    .await
}

/// Whether the caller may know that a booking exists.
fn takes_part(Books { state, own, .. }: &Books, id: &BookingId) -> bool {
    state.lots(id).iter().any(|lot| match own {
        Some(Account::Buyer(buyer)) => lot.buyer == *buyer,
        Some(Account::Member(member)) => lot
            .steps
            .iter()
            .flat_map(|step| &step.place)
            .any(|place| state.owner_of(&place.machine).is_some_and(|owner| owner.member == *member)),
        _ => true,
    })
}
