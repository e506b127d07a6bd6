//! `BillingService`, `AccountingService` and `AuditService`. Reads may touch the disk, so they run off the network's threads.

pub(super) mod audit;
pub(super) mod details;
pub(super) mod disputes;
pub(super) mod months;
mod old_notes;
mod part_amounts;
mod parts;
pub(super) mod postings;
pub(super) mod receivables;
pub(super) mod statements;
pub(super) mod todos;
pub(super) mod worth;

use super::path;
use super::status::{failed_with, failure, reasons, refused};
use super::{Core, key, page_size};
use crate::planner::Work;
use crate::records::{Filter, Records};
use crate::wire::{Mapped, ledger as wire, required};
use millpool_alliance::command::{Caller, Request};
use millpool_alliance::ledger::{Account, AccountingCommand, Billing, Body, LedgerEntry, Month, Record};
use millpool_alliance::{Command, Reason, Refusal, Reply, State};
use millpool_messages::msg;
use millpool_proto::v1;
use std::io;
use std::mem::take;
use std::ops::Range;
use std::sync::Arc;
use tonic::{Code, Status};

/// Why a read failed.
struct Fault(Status);

impl From<Refusal> for Fault {
    fn from(refusal: Refusal) -> Self {
        Fault(refused(&refusal))
    }
}

impl From<io::Error> for Fault {
    fn from(error: io::Error) -> Self {
        tracing::error!(%error, "the ledger's archive cannot be read");
        let message = msg!(
            "ledger-archive-unreadable",
            "this node cannot read the ledger's archive; try another node, and tell the operator"
        );
        Fault(failed_with(Code::Unavailable, reasons::STORAGE_UNAVAILABLE, message, &[]))
    }
}

/// The ledger at one revision, as one caller reads it.
struct Books {
    state: State,
    records: Records,
    /// The caller's account; None for operators and auditors.
    own: Option<Account>,
    header: v1::Header,
}

impl Core {
    async fn books<T: Send + 'static>(
        &self,
        caller: Caller,
        consistency: Option<v1::Consistency>,
        read: impl FnOnce(&Books) -> Result<T, Fault> + Send + 'static,
    ) -> Result<T, Status> {
        let view = self.read(consistency).await?;
        let books = Books {
            state: view.state.0.as_of(self.clock.now_s()),
            records: self.records.clone(),
            own: Account::of(&caller),
            header: self.header(view.revision),
        };
        self.planner
            .turns
            .run(Work::Report, caller, move || read(&books))
            .await
            .map_err(failure)?
            .map_err(|fault| fault.0)
    }

    /// The entry with this id, from memory or from disk.
    pub(super) async fn ledger_entry(
        &self,
        caller: Caller,
        id: u64,
    ) -> Result<Option<Arc<LedgerEntry>>, Status> {
        let read = move |books: &Books| {
            Ok(books
                .records
                .entries(books.state.ledger(), id.saturating_sub(1)..id, Filter::All)
                .next()
                .transpose()?)
        };
        self.books(caller, None, read).await
    }

    async fn bill(
        &self,
        caller: Caller,
        key: Request,
        command: Result<Billing, Refusal>,
    ) -> Result<(Option<v1::Header>, Reply), Status> {
        let outcome =
            self.execute_if(caller, key, command.map(|command| Command::Billing(Box::new(command)))).await?;
        Ok((
            Some(self.header(outcome.revision)),
            outcome.result.clone().map_err(|refusal| refused(&refusal))?,
        ))
    }
}

impl Books {
    fn header(&self) -> Option<v1::Header> {
        Some(self.header.clone())
    }

    fn month(&self, text: &str) -> Result<Month, Refusal> {
        if text.is_empty() { Ok(self.state.open_month()) } else { Month::parse(text) }
    }

    /// The account that a request means, if the caller may see it. The refusal is the same whether or not it exists.
    fn account(&self, named: Option<v1::Account>) -> Result<Account, Refusal> {
        match (&self.own, named.map(Account::read).transpose()?) {
            (Some(own), Some(named)) if named != *own => Err(Refusal::of_field(
                Reason::NotAllowed,
                "account.id",
                named.id(),
                msg!("accepted-own-account", "your own account"),
            )),
            (Some(own), _) => Ok(own.clone()),
            (None, named) => {
                let account = required("account", named)?;
                self.state.check_account(&account).map(|()| account)
            }
        }
    }

    /// The records of a month's entries, from the index `first` on.
    fn entries_of(
        &self,
        month: Month,
        first: u64,
        filter: Filter<'_>,
    ) -> impl Iterator<Item = io::Result<(Record, Arc<LedgerEntry>)>> {
        let ranges = self.state.entry_ranges(month).map(|range| range.start.max(first)..range.end);
        let records = ranges.into_iter().filter(|range| !range.is_empty());
        let records = records.flat_map(move |range| self.records.scan(self.state.ledger(), range, filter));
        let of_month = move |record: Record| match record.body.clone() {
            Body::Entry(entry) if entry.month == month => Some((record, entry)),
            _ => None,
        };
        records.filter_map(move |record| record.map(of_month).transpose())
    }

    /// The indices of a month's records from a page's start on.
    fn rest_of(&self, month: &str, page: &Option<v1::Page>) -> Result<Range<u64>, Refusal> {
        let all = self.state.ledger().records_in(self.month(month)?);
        let Some(token) = page.as_ref().map(|page| &page.token).filter(|token| !token.is_empty()) else {
            return Ok(all);
        };
        Ok(all.start.max(token.parse().map_err(|_| super::booking::bad_token(token))?)..all.end)
    }
}

/// A page of records, and as its token the index at which the next begins.
fn page<T>(
    mut rest: impl Iterator<Item = io::Result<T>>,
    size: usize,
    index: impl Fn(T) -> u64,
) -> io::Result<(Vec<T>, String)> {
    let shown = rest.by_ref().take(size).collect::<io::Result<_>>()?;
    Ok((shown, rest.next().transpose()?.map(|next| index(next).to_string()).unwrap_or_default()))
}

/// A company's name, or else its id.
fn name(state: &State, account: &Account) -> String {
    let name = match account {
        Account::Buyer(id) => state.buyers().get(id).map(|buyer| &buyer.name),
        Account::Member(id) => state.members().get(id).map(|member| &member.name),
        _ => None,
    };
    name.map_or(account.id(), String::as_str).to_owned()
}
