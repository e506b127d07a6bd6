//! `AuditService`, and the rotation of its signing key.

use super::*;
use crate::records::{Prover, Side};
use millpool_alliance::ledger::Key;
use millpool_alliance::ledger::detail::Annotation;
use millpool_messages::msg;

impl Core {
    /// Reads the books with their tree. A new or just upgraded cluster gets a moment to set the log's key.
    async fn proving<T: Send + 'static>(
        &self,
        caller: Caller,
        consistency: Option<v1::Consistency>,
        read: impl FnOnce(&Books, &Prover<'_>) -> Result<T, Fault> + Send + 'static,
    ) -> Result<T, Status> {
        let lacks_key = || self.consensus.with_view(|view| view.state.0.ledger().head().key.is_none());
        self.wait_while(lacks_key).await;

        self.books(caller, consistency, |books| {
            let ledger = books.state.ledger();
            let key = ledger.head().key.ok_or_else(|| {
                Refusal::new(
                    Reason::WrongStatus,
                    msg!("audit-log-starting", "the audit log is starting; try again"),
                )
            })?;
            read(books, &Prover::new(&books.records, ledger, key)?)
        })
        .await
    }
}

pub(crate) async fn get_checkpoint(
    core: Core,
    caller: Caller,
    request: v1::GetCheckpointRequest,
) -> Result<v1::GetCheckpointResponse, Status> {
    core.proving(caller, request.consistency, move |books, prover| {
        Ok(v1::GetCheckpointResponse {
            header: books.header(),
            checkpoint: prover.checkpoint(&books.header.cluster_id)?,
            consistency_proof: prover.consistency(request.since_size)?,
        })
    })
    .await
}

pub(crate) async fn export_statement(
    core: Core,
    caller: Caller,
    request: v1::ExportStatementRequest,
) -> Result<v1::ExportStatementResponse, Status> {
    core.proving(caller, request.consistency, move |books, prover| {
        let (account, month) = (books.account(request.account)?, books.month(&request.month)?);
        let (side, ledger, origin) = (Side::of(&account), books.state.ledger(), &books.header.cluster_id);
        if side == Side::Auditor {
            let kind = format!("{account:?}").to_lowercase();
            return Err(Refusal::of_field(
                Reason::InvalidField,
                "account.kind",
                kind,
                msg!("accepted-one-of", "{choices}", choices = "buyer or member"),
            )
            .into());
        }
        let (statement, mut records) = (books.statement(&account, month)?, Vec::new());
        for entry in books.entries_of(month, 0, Filter::Account(&account)) {
            records.push(prover.prove(&entry?.0, side)?);
        }
        let seal = ledger
            .seal_of(&account, month)
            .and_then(|index| books.records.scan(ledger, index..index + 1, Filter::Account(&account)).next());
        Ok(v1::ExportStatementResponse {
            header: books.header(),
            statement: Some(statement),
            records,
            seal: seal.map(|record| prover.prove(&record?, side)).transpose()?,
            totals_note: prover.totals_note(origin, &wire::totals(&ledger.totals(&account, month))),
            checkpoint: prover.checkpoint(origin)?,
            since_size: request.since_size,
            consistency_proof: prover.consistency(request.since_size)?,
        })
    })
    .await
}

pub(crate) async fn list_audit_records(
    core: Core,
    caller: Caller,
    request: v1::ListAuditRecordsRequest,
) -> Result<v1::ListAuditRecordsResponse, Status> {
    core.proving(caller, request.consistency, move |books, prover| {
        let (filter, side) = books
            .own
            .as_ref()
            .map_or((Filter::All, Side::Auditor), |own| (Filter::Account(own), Side::of(own)));
        let rest =
            books.records.scan(books.state.ledger(), books.rest_of(&request.month, &request.page)?, filter);
        let rest = rest.filter(|record| {
            request.with_annotations || record.as_ref().ok().and_then(Annotation::of).is_none()
        });
        let (records, next_page_token) = page(rest, page_size(&request.page)?, |record| record.index)?;
        Ok(v1::ListAuditRecordsResponse {
            header: books.header(),
            records: records.iter().map(|record| prover.prove(record, side)).collect::<io::Result<_>>()?,
            checkpoint: prover.checkpoint(&books.header.cluster_id)?,
            next_page_token,
        })
    })
    .await
}

pub(crate) async fn rotate_signing_key(
    core: Core,
    caller: Caller,
    mut request: v1::RotateSigningKeyRequest,
) -> Result<v1::RotateSigningKeyResponse, Status> {
    let key = key(path::RotateSigningKey, &take(&mut request.request_id), &request)?;
    let secret = crate::consensus::fresh_secret()
        .map_err(|error| Status::internal(format!("no randomness: {error}")))?;
    let command = Billing::Accounting(AccountingCommand::RotateKey(Key(secret)));
    Ok(v1::RotateSigningKeyResponse { header: core.bill(caller, key, Ok(command)).await?.0 })
}
