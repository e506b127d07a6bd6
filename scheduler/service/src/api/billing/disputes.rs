//! Disputes. The disputed entry may be on disk, so the leader reads what the state machine needs of it.

use super::*;
use millpool_alliance::ledger::{Dispute, Kind, Resolution};

fn shown(state: &State, dispute: &Dispute) -> v1::Dispute {
    v1::Dispute {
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

/// What reversals and refunds have left of a disputed charge.
fn remaining_fen(books: &Books, id: u64, account: &Account) -> io::Result<i64> {
    let ledger = books.state.ledger();
    let dispute = ledger.disputes().get(&(id, account.clone()));
    let Some(booking) = dispute.and_then(|dispute| dispute.entry.item.booking) else { return Ok(0) };
    let mut fen = 0;
    for entry in
        books.records.entries(ledger, id.saturating_sub(1)..ledger.head().size, Filter::Booking(booking))
    {
        let entry = entry?;
        let takes_back = entry.item.refers_to == id
            && matches!(entry.item.kind, Kind::Reversal | Kind::CancellationRefund);
        if entry.id == id || takes_back {
            fen += entry.split().gross_fen;
        }
    }
    Ok(fen)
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
        ..
    } = request;
    let found = core.books(caller.clone(), None, move |books| {
        let account = books.account(account)?;
        Ok((remaining_fen(books, entry, &account)?, account))
    });
    let (remaining_fen, account) = found.await?;
    let resolution =
        Resolution { account: account.clone(), entry, credit_fen, from_alliance, remaining_fen, text };
    let (header, _) = core.bill(caller, key, Ok(Billing::Resolve(resolution))).await?;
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
        own.as_ref().is_none_or(|own| *own == dispute.account)
            && (!request.open_only || dispute.resolved_at.is_none())
    });
    let (disputes, next_page_token) = crate::api::paged(meant, &request.page, |dispute| {
        format!("{:020}{}", dispute.entry.id, u8::from(!dispute.account.is_buyer()))
    })?;
    let disputes = disputes.into_iter().map(|dispute| shown(state, dispute)).collect();
    Ok(v1::ListDisputesResponse { header: Some(core.header(view.revision)), disputes, next_page_token })
}
