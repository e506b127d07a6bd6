//! What a step would do to each company's money, for previews.

use crate::api::Core;
use crate::api::billing::details::Details;
use crate::api::status::{failure, refused};
use crate::planner::Work;
use crate::wire::Mapped;
use millpool_alliance::ledger::{Account, Body, LedgerEntry};
use millpool_alliance::{BookingId, Caller, Refusal, State};
use millpool_proto::v1;
use std::collections::BTreeSet;
use std::sync::Arc;
use tonic::Status;

/// The entries that `after` has and `before` lacks. A preview is one or two entries long, so they are still in its state.
fn new_entries(before: &State, after: &State) -> Vec<Arc<LedgerEntry>> {
    let records = after.ledger().tail().from(before.ledger().head().size);
    let entry = |body: &Body| if let Body::Entry(entry) = body { Some(entry.clone()) } else { None };
    records.filter_map(|(_, record)| entry(&record.body)).collect()
}

/// The consequences for the caller's company, or for an operator those for every company of the booking.
fn between(before: &State, after: &State, caller: &Caller, id: BookingId) -> Vec<v1::Consequence> {
    let Some(t) = after.traveller(id).filter(|_| before.viewer().sees_money()) else { return Vec::new() };
    let all = || t.jobs.iter().map(|job| job.account()).chain([t.account()]).collect();
    let accounts: BTreeSet<Account> = Account::of(caller).map_or_else(all, |own| [own].into());
    let entries = new_entries(before, after);
    let details =
        Details::of(after.ledger().tail().from(before.ledger().head().size).map(|(_, record)| record));
    let shown = |account: Account| {
        let total_fen = |state: &State| state.ledger().totals(&account, state.open_month()).closing_fen();
        let expected_fen = |state: &State| state.traveller(id).map_or(0, |t| state.expected_fen(t, &account));
        let line = |entry: &Arc<LedgerEntry>| {
            let fen = entry.posting(&account)?.shown_fen(entry.item.kind).0;
            (fen != 0).then(|| v1::ConsequenceLine {
                kind: entry.item.kind.wire(),
                note: entry.item.note.clone(),
                detail: details.get(entry.id),
                fen,
            })
        };
        let (posted_fen, lines) =
            (total_fen(after) - total_fen(before), entries.iter().filter_map(line).collect::<Vec<_>>());
        v1::Consequence {
            name: after.company_name(&account),
            posted_fen,
            expected_fen: expected_fen(after) - expected_fen(before),
            // Lines that were sealed into a segment have left the state.
            lines: if lines.iter().map(|line| line.fen).sum::<i64>() == posted_fen {
                lines
            } else {
                Vec::new()
            },
            account: account.wire(),
        }
    };
    accounts.into_iter().map(shown).filter(|it| it.posted_fen != 0 || it.expected_fen != 0).collect()
}

/// Tries a change to a booking on a copy of the state. Returns that copy and the consequences.
pub(super) async fn preview(
    core: &Core,
    caller: &Caller,
    id: BookingId,
    change: impl FnOnce(&State, &Caller) -> Result<State, Refusal> + Send + 'static,
) -> Result<(State, Vec<v1::Consequence>), Status> {
    core.linearize().await?;
    let (before, actor) = (core.applied().as_of(core.clock.now_s()), caller.clone());
    let run = move || {
        let after = change(&before, &actor)?;
        let consequences = between(&before, &after, &actor, id);
        Ok::<_, Refusal>((after, consequences))
    };
    core.planner
        .turns
        .run(Work::LongQuote, caller.clone(), run)
        .await
        .map_err(failure)?
        .map_err(|r| refused(&r))
}
