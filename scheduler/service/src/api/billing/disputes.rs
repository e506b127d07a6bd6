//! Disputes. The disputed entry may be on disk, so the leader reads what the state machine needs of it.

use super::details::Details;
use super::*;
use millpool_alliance::ledger::{Dispute, DisputeAnswer, Kind, Resolution, RulingReversal};

fn respondent(dispute: &Dispute) -> Option<Account> {
    dispute.respondent().cloned().map(Account::Member)
}

fn is_party(account: &Account, dispute: &Dispute) -> bool {
    *account == dispute.account || respondent(dispute).as_ref() == Some(account)
}

fn shown(state: &State, dispute: &Dispute) -> v1::Dispute {
    let (hearing, respondent) = (state.ledger().hearing(dispute), respondent(dispute));
    v1::Dispute {
        respondent_id: respondent.as_ref().map_or("", Account::id).to_owned(),
        respondent_name: respondent.as_ref().map(|member| name(state, member)).unwrap_or_default(),
        answer_by_s: if respondent.is_some() { hearing.answer_by } else { 0 },
        answer: hearing.answer,
        answered_at_s: hearing.answered_at,
        account: dispute.account.wire(),
        name: name(state, &dispute.account),
        line: wire::line(&dispute.entry, &dispute.account),
        reason: dispute.reason.clone(),
        opened_at_s: dispute.opened_at,
        resolved_at_s: dispute.resolved_at.unwrap_or(0),
        credit_fen: dispute.credit_fen,
        resolution: dispute.resolution.clone(),
    }
}

fn current(core: &Core, entry: u64, account: Account) -> Option<v1::Dispute> {
    let state = core.applied();
    state.ledger().disputes().get(&(entry, account)).map(|dispute| shown(&state, dispute))
}

pub(crate) async fn open_dispute(
    core: Core,
    caller: Caller,
    mut request: v1::OpenDisputeRequest,
) -> Result<v1::OpenDisputeResponse, Status> {
    let key = key(path::OpenDispute, &take(&mut request.request_id), &request)?;
    let v1::OpenDisputeRequest { account, entry_id, reason, .. } = request;
    let found = core.books(caller.clone(), None, move |books| {
        let mut entries =
            books.records.entries(books.state.ledger(), entry_id.saturating_sub(1)..entry_id, Filter::All);
        Ok((books.account(account)?, entries.next().transpose()?))
    });
    let (account, entry) = found.await?;
    let entry = entry.ok_or_else(|| Refusal::unknown("entry_id", entry_id));
    let command = entry.map(|entry| Billing::Dispute { account: account.clone(), entry, reason });
    let (header, _) = core.bill(caller, key, command).await?;
    Ok(v1::OpenDisputeResponse { header, dispute: current(&core, entry_id, account) })
}

/// A disputed entry and the later ones that may concern it.
fn since(books: &Books, id: u64, account: &Account) -> io::Result<Vec<Arc<LedgerEntry>>> {
    let ledger = books.state.ledger();
    let Some(dispute) = ledger.disputes().get(&(id, account.clone())) else { return Ok(Vec::new()) };
    let filter = dispute.entry.item.booking.map_or(Filter::Account(account), Filter::Booking);
    let entries = books.records.entries(ledger, id.saturating_sub(1)..ledger.head().size, filter);
    entries
        .filter(|entry| !entry.as_ref().is_ok_and(|entry| entry.id != id && entry.item.refers_to == 0))
        .collect()
}

/// What reversals and refunds have left of a disputed charge.
fn remaining_fen(books: &Books, id: u64, account: &Account) -> io::Result<i64> {
    let counts = |entry: &&Arc<LedgerEntry>| {
        entry.id == id
            || entry.item.refers_to == id
                && matches!(entry.item.kind, Kind::Reversal | Kind::CancellationRefund)
    };
    Ok(since(books, id, account)?.iter().filter(counts).map(|entry| entry.split().gross_fen).sum())
}

pub(crate) async fn resolve_dispute(
    core: Core,
    caller: Caller,
    mut request: v1::ResolveDisputeRequest,
) -> Result<v1::ResolveDisputeResponse, Status> {
    let key = key(path::ResolveDispute, &take(&mut request.request_id), &request)?;
    let v1::ResolveDisputeRequest {
        account,
        entry_id: entry,
        credit_fen,
        resolution: text,
        from_alliance,
        confirmed,
        ..
    } = request;
    let found = core.books(caller.clone(), None, move |books| {
        let account = books.account(account)?;
        Ok((remaining_fen(books, entry, &account)?, account))
    });
    let (remaining_fen, account) = found.await?;
    let resolution =
        Resolution { account: account.clone(), entry, credit_fen, from_alliance, remaining_fen, text };
    let plausible = if confirmed { Ok(()) } else { core.applied().question_credit(&resolution) };
    let (header, _) = core.bill(caller, key, plausible.map(|()| Billing::Resolve(resolution))).await?;
    Ok(v1::ResolveDisputeResponse { header, dispute: current(&core, entry, account) })
}

pub(crate) async fn list_disputes(
    core: Core,
    caller: Caller,
    request: v1::ListDisputesRequest,
) -> Result<v1::ListDisputesResponse, Status> {
    let (view, own) = (core.read(request.consistency).await?, Account::of(&caller));
    let state = &view.state.0;
    let meant = state.ledger().disputes().values().filter(|dispute| {
        own.as_ref().is_none_or(|own| is_party(own, dispute))
            && (!request.open_only || dispute.resolved_at.is_none())
    });
    let (disputes, next_page_token) = crate::api::paged(meant, &request.page, |dispute| {
        format!("{:020}{}", dispute.entry.id, u8::from(!dispute.account.is_buyer()))
    })?;
    let mut disputes: Vec<_> = disputes.into_iter().map(|dispute| shown(state, dispute)).collect();

    let detailed = core.books(caller, request.consistency, move |books| {
        let history = books.history(disputes.iter().flat_map(|it| &it.line).flat_map(|line| &line.item))?;
        Details::of(&history).add_to(disputes.iter_mut().flat_map(|it| &mut it.line));
        Ok(disputes)
    });
    let disputes = detailed.await?;
    Ok(v1::ListDisputesResponse { header: Some(core.header(view.revision)), disputes, next_page_token })
}

pub(crate) async fn answer_dispute(
    core: Core,
    caller: Caller,
    mut request: v1::AnswerDisputeRequest,
) -> Result<v1::AnswerDisputeResponse, Status> {
    let key = key(path::AnswerDispute, &take(&mut request.request_id), &request)?;
    let command = AccountingCommand::Answer(DisputeAnswer { entry: request.entry_id, text: request.answer });
    let (header, _) = core.bill(caller, key, Ok(Billing::Accounting(command))).await?;
    let state = core.applied();
    let dispute = state.ledger().buyers_dispute(request.entry_id).map(|dispute| shown(&state, dispute));
    Ok(v1::AnswerDisputeResponse { header, dispute })
}

pub(crate) async fn reverse_ruling(
    core: Core,
    caller: Caller,
    mut request: v1::ReverseRulingRequest,
) -> Result<v1::ReverseRulingResponse, Status> {
    let key = key(path::ReverseRuling, &take(&mut request.request_id), &request)?;
    let v1::ReverseRulingRequest { account, entry_id: entry, reason, .. } = request;
    let found = core.books(caller.clone(), None, move |books| {
        let account = books.account(account)?;
        // Both parties can dispute one entry, and the buyer's credit has a posting to the member too.
        let credit = since(books, entry, &account)?.into_iter().rfind(|later| {
            (later.item.kind, later.item.refers_to) == (Kind::DisputeCredit, entry)
                && later.postings.iter().any(|posting| posting.account.is_buyer()) == account.is_buyer()
        });
        Ok((account, credit))
    });
    let (account, credit) = found.await?;
    let command =
        AccountingCommand::ReverseRuling(RulingReversal { account: account.clone(), entry, credit, reason });
    let (header, _) = core.bill(caller, key, Ok(Billing::Accounting(command))).await?;
    Ok(v1::ReverseRulingResponse { header, dispute: current(&core, entry, account) })
}

/// The to-do lines of a company, or of the operators, for open disputes. Those over rejected parts are in their travellers.
pub(crate) fn todos(state: &State, account: &Account) -> Vec<v1::Todo> {
    let is_operator = *account == Account::Fee;
    let is_listed = |dispute: &&Arc<Dispute>| {
        let traveller = || {
            dispute
                .entry
                .item
                .booking
                .filter(|_| dispute.account.is_buyer())
                .and_then(|id| state.traveller(id))
        };
        dispute.resolved_at.is_none()
            && (is_operator || is_party(account, dispute))
            && traveller().is_none_or(|t| t.rejections.iter().all(|it| it.disputed_entry != dispute.entry.id))
    };
    let todo = |dispute: &Arc<Dispute>| {
        let shown = shown(state, dispute);
        let answers = shown.answered_at_s == 0 && respondent(dispute).as_ref() == Some(account);
        let awaits_answer = answers || shown.answered_at_s == 0 && shown.answer_by_s > state.now();
        let kind = if awaits_answer { v1::TodoKind::AnswerDispute } else { v1::TodoKind::ResolveDispute };
        let item = shown.line.as_ref().and_then(|line| line.item.clone()).unwrap_or_default();
        v1::Todo {
            kind: kind.into(),
            booking_id: item.booking_id,
            reference: item.reference,
            is_waiting: if awaits_answer { !answers } else { !is_operator },
            due_s: if awaits_answer { shown.answer_by_s } else { 0 },
            dispute: Some(shown),
            ..Default::default()
        }
    };
    state.ledger().disputes().values().filter(is_listed).map(todo).collect()
}
