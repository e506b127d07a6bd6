//! Billing downloads: statements, the settlement list, the journal and the audit log's checkpoint.

use super::export::{language, media_type};
use super::{Api, in_turn};
use crate::error::{Error, Result};
use crate::{Shared, guard, json};
use axum::extract::{Path, Query};
use axum::http::HeaderMap;
use axum::response::{IntoResponse, Response};
use millpool_messages::msg;
use millpool_proto::v1::{self, Account, AccountKind};
use millpool_scheduler_service::api::path;
use millpool_tables::billing;
use millpool_tables::write::Format;
use serde::Deserialize;
use tonic::Status;

const TEXT: &str = "text/plain; charset=utf-8";
const PAGE_POLICY: &str = "default-src 'none'; style-src 'unsafe-inline'; frame-ancestors 'none'";
const FILES: &str = "statement.html, statement.xlsx, statement.csv, statement.json, settlement.xlsx, settlement.csv, \
                     statement-parts.xlsx, statement-parts.csv, ledger.journal or checkpoint.txt";

/// The query. Without a month or a party, it means the open month and the caller.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(crate) struct Options {
    month: String,
    buyer: String,
    member: String,
    lang: String,
    /// The size of the checkpoint that an export will be verified against.
    since: Option<String>,
}

impl Options {
    fn account(&self) -> Result<Option<Account>> {
        let (kind, id) = match (self.buyer.as_str(), self.member.as_str()) {
            ("", "") => return Ok(None),
            (id, "") => (AccountKind::Buyer, id),
            ("", id) => (AccountKind::Member, id),
            (_, id) => {
                return Err(Error::of_field(
                    "member",
                    id,
                    msg!("accepted-one-party", "either a buyer or a member, not both"),
                ));
            }
        };
        Ok(Some(Account { kind: kind.into(), id: id.to_owned() }))
    }
}

/// `GET /downloads/FILE?month=2027-01&buyer=ID&lang=zh`.
pub(crate) async fn download(
    app: Shared,
    Path(file): Path<String>,
    Query(options): Query<Options>,
    headers: HeaderMap,
) -> Result {
    let api = Api::admitted(&app, &headers, path::GetCheckpoint).await?;
    let (name, ending) = file.split_once('.').unwrap_or_default();
    let (format, language) =
        (if ending == "csv" { Format::Csv } else { Format::Xlsx }, language(&options.lang));
    match (name, ending) {
        ("statement", "html") => {
            let statement = statement(&api, &options).await?;
            let page = in_turn(move || {
                json::compressed(&headers, "text/html; charset=utf-8", billing::page(&statement).into())
            });
            Ok(([("content-security-policy", PAGE_POLICY)], page.await?).into_response())
        }
        ("statement", "xlsx" | "csv") => {
            let statement = statement(&api, &options).await?;
            let name = file_name(&statement, ending);
            let bytes = in_turn(move || billing::statement(&statement, language, format)).await?;
            Ok(attachment(&name, media_type(format), bytes.map_err(Status::internal)?))
        }
        ("statement-parts", "xlsx" | "csv") => {
            let statement = statement(&api, &options).await?;
            let name = file_name(&statement, &format!("parts.{ending}"));
            let bytes = in_turn(move || billing::statement_parts(&statement, language, format)).await?;
            Ok(attachment(&name, media_type(format), bytes.map_err(Status::internal)?))
        }
        ("statement", "json") => export(&api, options, headers).await,
        ("settlement", "xlsx" | "csv") => {
            let request = v1::GetSettlementRequest { month: options.month, consistency: None };
            let response: v1::GetSettlementResponse = api.call(path::GetSettlement, request).await?;
            let settlement = response.settlement.unwrap_or_default();
            let name = format!("settlement-{}.{ending}", settlement.month);
            let bytes = in_turn(move || billing::settlement(&settlement, language, format)).await?;
            Ok(attachment(&name, media_type(format), bytes.map_err(Status::internal)?))
        }
        ("ledger", "journal") => journal(&api, options.month).await,
        ("checkpoint", "txt") => {
            let response: v1::GetCheckpointResponse =
                api.call(path::GetCheckpoint, v1::GetCheckpointRequest::default()).await?;
            Ok(attachment(&file, TEXT, response.checkpoint))
        }
        _ => Err(Error::of_field("file", &file, msg!("accepted-download", "{names}", names = FILES))),
    }
}

fn attachment(name: &str, media_type: &str, body: impl IntoResponse) -> Response {
    ([("content-type", media_type), ("content-disposition", &guard::attachment(name))], body).into_response()
}

fn file_name(statement: &v1::Statement, ending: &str) -> String {
    let id = statement.account.as_ref().map_or("", |account| &account.id);
    format!("statement-{}-{id}.{ending}", statement.month)
}

async fn statement(api: &Api<'_>, options: &Options) -> Result<v1::Statement> {
    let request = v1::GetStatementRequest {
        month: options.month.clone(),
        account: options.account()?,
        consistency: None,
    };
    let response: v1::GetStatementResponse = api.call(path::GetStatement, request).await?;
    Ok(response.statement.unwrap_or_default())
}

async fn export(api: &Api<'_>, options: Options, headers: HeaderMap) -> Result {
    let since = options.since.as_deref().unwrap_or("0");
    let since_size = since.parse().map_err(|_| {
        Error::of_field(
            "since",
            since,
            msg!("accepted-checkpoint-size", "the number on the second line of a checkpoint file"),
        )
    })?;
    let request = v1::ExportStatementRequest {
        account: options.account()?,
        month: options.month,
        since_size,
        consistency: None,
    };
    let export: v1::ExportStatementResponse = api.call(path::ExportStatement, request).await?;
    let name = export.statement.as_ref().map(|statement| file_name(statement, "json")).unwrap_or_default();
    let body = in_turn(move || json::respond("v1.ExportStatementResponse", &export, &headers)).await??;
    Ok(attachment(&name, "application/json", body))
}

async fn journal(api: &Api<'_>, mut month: String) -> Result {
    let (mut entries, mut token) = (Vec::new(), String::new());
    let utc_offset_s = loop {
        let request = v1::ListJournalRequest {
            month: month.clone(),
            page: Some(v1::Page { size: 1000, token }),
            consistency: None,
        };
        let page: v1::ListJournalResponse = api.call(path::ListJournal, request).await?;
        // The open month may change between pages.
        month = page.entries.first().map_or(month, |entry| entry.month.clone());
        entries.extend(page.entries);
        token = page.next_page_token;
        if token.is_empty() {
            break page.utc_offset_s;
        }
    };
    let text = in_turn(move || billing::journal(&entries, utc_offset_s)).await?;
    Ok(attachment(&format!("ledger-{month}.journal"), TEXT, text))
}
