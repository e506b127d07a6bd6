//! `millpool audit`: checkpoints, exported statements and their verification.

use super::{AccountArgs, MonthArgs, english, save, statement};
use crate::client::{Client, ClientError};
use crate::commands::pages::{LimitArgs, gather, notice_rest};
use crate::commands::{Context, json_of, repeat::RepeatArgs};
use crate::display::{self, account_name, money};
use crate::failure::Failure;
use crate::json;
use crate::output::{Output, Sheet, Tone};
use crate::verify::{self, Unverified};
use clap::{Args, Subcommand};
use millpool_audit::{Checkpoint, Continuity, History, Signed};
use millpool_proto::v1::audit_record::Body;
use millpool_proto::v1::{
    Actor, ExportStatementRequest, ExportStatementResponse, GetCheckpointRequest, LedgerItem,
    ListAuditRecordsRequest, RotateSigningKeyRequest,
};
use millpool_tables::billing::labels;
use millpool_tables::values::Clock;
use serde_json::{Value, json};
use std::io::Write as _;
use std::path::{Path, PathBuf};

/// The largest export that is read: about 200,000 lines.
const EXPORT_BYTES_MAX: u64 = 1 << 30;

#[derive(Subcommand, Debug)]
pub(crate) enum AuditCommand {
    /// Check the log against your checkpoint file, and add its current checkpoint
    Checkpoint {
        /// The checkpoint file; it is created on first use
        file: PathBuf,
    },
    /// Save a statement with its proofs, and verify it
    Export {
        #[command(flatten)]
        files: Files,
        #[command(flatten)]
        month: MonthArgs,
        #[command(flatten)]
        account: AccountArgs,
    },
    /// Verify an exported statement offline; exit code 1 means that it or the log was changed
    Verify(Files),
    /// Replace the signing key; kept checkpoints still verify. Upgrade all agents first
    RotateKey(RepeatArgs),
    /// List the log's records that you may see, checking each one's inclusion proof
    Records {
        #[command(flatten)]
        month: MonthArgs,
        #[command(flatten)]
        limit: LimitArgs,
        /// Also list the precise kinds, part numbers and delivery notes that statements show
        #[arg(long)]
        annotations: bool,
    },
}

#[derive(Args, Debug)]
pub(crate) struct Files {
    /// The exported statement, as JSON
    statement: PathBuf,
    /// Your kept checkpoints: from 'millpool audit checkpoint', the web app or an agent
    #[arg(long, value_name = "FILE")]
    checkpoint: PathBuf,
}

pub(crate) async fn run(command: &AuditCommand, context: &mut Context<'_>) -> Result<(), Failure> {
    match command {
        AuditCommand::Checkpoint { file } => checkpoint(file, context).await,
        AuditCommand::Export { files, month, account } => export(files, month, account, context).await,
        AuditCommand::Verify(files) => {
            check(&read_export(&files.statement)?, &read_kept(&files.checkpoint)?, &mut context.output)
        }
        AuditCommand::RotateKey(repeat) => {
            let request = RotateSigningKeyRequest { request_id: context.request(repeat).0 };
            let done = context.client()?.rotate_signing_key(request).await?;
            context.output.answer("RotateSigningKeyResponse", &done, |output| {
                Ok(output.line(
                    "The signing key is replaced. Take a backup now: earlier ones have only the retired key.",
                )?)
            })
        }
        AuditCommand::Records { month, limit, annotations } => {
            records(month, *limit, *annotations, context).await
        }
    }
}

fn read<T>(file: &Path, bytes_max: u64, parse: impl FnOnce(&str) -> Result<T, String>) -> Result<T, String> {
    let bytes = millpool_files::read_up_to(file, bytes_max).map_err(|error| error.to_string());
    let parsed =
        bytes.and_then(|bytes| parse(&millpool_files::decode(&bytes).map_err(|why| why.to_string())?));
    parsed.map_err(|why| format!("{}: {why}", file.display()))
}

fn read_kept(file: &Path) -> Result<History, String> {
    let kept =
        read(file, millpool_files::BYTES_MAX, |text| History::parse(text).map_err(|error| error.to_string()));
    kept.map_err(|why| format!("{why}; 'millpool audit checkpoint NEW_FILE' starts a checkpoint file"))
}

fn read_export(file: &Path) -> Result<ExportStatementResponse, String> {
    // A device or pipe has no length to refuse it by, so it gets the small limit.
    read(file, if file.is_file() { EXPORT_BYTES_MAX } else { millpool_files::BYTES_MAX }, |text| {
        json::read_exact("ExportStatementResponse", text)
            .map_err(|why| format!("not a statement from 'millpool audit export' ({why})"))
    })
}

/// Reports a failed check.
fn alarm<T>(why: &str, output: &mut Output) -> Result<T, Failure> {
    // A closed pipe must not turn the exit code into success.
    if output.json {
        let _unwritten = output.value(&json!({ "verified": false, "reason": why }));
    }
    let _unwritten = output
        .error(&format!("verification failed: {why}\nKeep the files, and contact the alliance's auditor."));
    Err(Failure::Refused)
}

/// Adds the log's current checkpoint to `history`, and returns it.
async fn update(
    history: &mut History,
    client: &Client,
    output: &mut Output<'_>,
) -> Result<Checkpoint, Failure> {
    let fetch = |since_size| async move {
        let response = client.get_checkpoint(GetCheckpointRequest { since_size, consistency: None }).await?;
        Ok::<_, ClientError>((response.checkpoint, response.consistency_proof))
    };
    match history.update(fetch).await? {
        Err(rejected) => {
            return alarm(&format!("{}. The coordinator sent:\n\n{}", rejected.error, rejected.note), output);
        }
        Ok(Continuity::Forked { lost, .. }) => output
            .notice(format!("The alliance was restored from a backup. Witnessed records lost: {lost}."))?,
        Ok(Continuity::Extends) => {}
    }
    Ok(history.newest().expect("an update keeps a checkpoint").checkpoint.clone())
}

fn log_json(head: &Checkpoint) -> Value {
    let forks: Value =
        head.forks.iter().map(|fork| json!({ "origin": fork.origin, "size": fork.size })).collect();
    json!({ "origin": head.origin, "size": head.size, "forks": forks })
}

fn print_forks(head: &Checkpoint, output: &mut Output) -> Result<(), Failure> {
    for fork in &head.forks {
        let text =
            format!("Declared fork: restored from a backup of '{}' with {} records.", fork.origin, fork.size);
        output.line(output.paint(Tone::Warn, &text))?;
    }
    Ok(())
}

async fn checkpoint(file: &Path, context: &mut Context<'_>) -> Result<(), Failure> {
    let mut history = if file.exists() { read_kept(file)? } else { History::default() };
    let (client, output) = (context.client()?, &mut context.output);
    let head = update(&mut history, &client, output).await?;
    replace(file, &history.text()).map_err(|error| format!("{}: {error}", file.display()))?;
    if output.json {
        return Ok(output.value(&log_json(&head))?);
    }
    output.line(format!(
        "{}: kept the checkpoint of '{}' with {} records",
        file.display(),
        head.origin,
        head.size
    ))?;
    print_forks(&head, output)
}

/// Replaces a file atomically, because old checkpoints cannot be fetched again.
fn replace(file: &Path, text: &str) -> std::io::Result<()> {
    let mut new = tempfile::NamedTempFile::new_in(file.parent().unwrap_or(Path::new(".")))?;
    new.write_all(text.as_bytes())?;
    new.as_file().sync_all()?;
    Ok(new.persist(file).map(drop)?)
}

async fn export(
    files: &Files,
    month: &MonthArgs,
    account: &AccountArgs,
    context: &mut Context<'_>,
) -> Result<(), Failure> {
    let kept = read_kept(&files.checkpoint)?;
    if files.statement.is_file() && read_kept(&files.statement).is_ok() {
        return Err(format!(
            "{} is a checkpoint file; choose another name for the statement",
            files.statement.display()
        )
        .into());
    }
    let (client, output) = (context.client()?, &mut context.output);
    let head = update(&mut kept.clone(), &client, output).await?;
    let Some(anchor) = kept.anchor(&head) else {
        return Err(format!(
            "the log declares a fork; accept it with 'millpool audit checkpoint {}'",
            files.checkpoint.display()
        )
        .into());
    };
    let request = ExportStatementRequest {
        month: month.get(),
        account: account.get(),
        since_size: anchor.checkpoint.size,
        consistency: None,
    };
    let export = client.export_statement(request).await.map_err(|error| account.explain(error))?;
    let saved = json_of("ExportStatementResponse", &export)?;
    save(&files.statement, format!("{saved:#}\n"), output)?;
    check(&export, &kept, output)
}

fn check(export: &ExportStatementResponse, kept: &History, output: &mut Output) -> Result<(), Failure> {
    let verify::Verified { statement, head, kept_size, lines_witnessed } =
        match verify::statement(export, kept) {
            Ok(verified) => verified,
            Err(Unverified::Mismatch(why)) => return alarm(&why, output),
            Err(Unverified::NoProof(why)) => {
                return Err(format!(
                    "cannot verify: {why}; export the statement again with this checkpoint file"
                )
                .into());
            }
        };
    let lines = statement.lines.len();
    if output.json {
        return Ok(output.value(&json!({
            "verified": true, "month": statement.month, "provisional": statement.provisional, "total_fen": statement.total_fen,
            "lines": lines, "lines_witnessed": lines_witnessed, "kept_size": kept_size, "log": log_json(&head),
        }))?);
    }
    output.line(output.paint(Tone::Good, &format!("Verified: {}", statement::title(statement))))?;
    output.line(format!(
        "Every line is in the log, which extends your checkpoint of {kept_size} records. That checkpoint covers {lines_witnessed} of the {lines} lines."
    ))?;
    print_forks(&head, output)?;
    statement::print_totals(statement, output)
}

async fn records(
    month: &MonthArgs,
    limit: LimitArgs,
    with_annotations: bool,
    context: &mut Context<'_>,
) -> Result<(), Failure> {
    let (client, output) = (context.client()?, &mut context.output);
    let all = gather(limit, async |page| {
        let page = client
            .list_audit_records(ListAuditRecordsRequest {
                month: month.get(),
                page: Some(page),
                consistency: None,
                with_annotations,
            })
            .await?;
        let head =
            Signed::open(&page.checkpoint).or_else(|error| alarm(&error.to_string(), output))?.checkpoint;
        let checked = page.records.iter().map(|proven| {
            verify::record(proven, &head)
                .or_else(|why| alarm(&format!("index {}: {why}", proven.index), output))
        });
        Ok((page.header, checked.collect::<Result<_, _>>()?, page.next_page_token))
    });
    let (_, records, rest) = all.await?;
    if output.json {
        let records: Value =
            records.iter().map(|record| json_of("AuditRecord", record)).collect::<Result<_, _>>()?;
        output.value(&json!({ "records": records }))?;
    } else {
        let mut sheet = Sheet::new(&[">INDEX", "LOGGED", "RECORD", "BY"]);
        for record in &records {
            let text = record
                .body
                .as_ref()
                .map_or_else(|| "Unknown to this release".to_owned(), |body| describe(body, &output.clock));
            sheet.row([
                record.index.to_string(),
                display::time(record.at_s, &output.clock),
                text,
                record.actor.as_ref().map(actor_name).unwrap_or_default(),
            ]);
        }
        output.sheet(&sheet)?;
    }
    notice_rest(records.len(), &rest, output)
}

fn actor_name(actor: &Actor) -> String {
    let role = actor.role().as_str_name().trim_start_matches("ROLE_").to_lowercase();
    let parts = [&role, &actor.id, &actor.name, &actor.login, &actor.token];
    let mut parts: Vec<_> = parts.into_iter().map(String::as_str).filter(|part| !part.is_empty()).collect();
    parts.dedup();
    parts.join(", ")
}

fn describe(body: &Body, clock: &Clock) -> String {
    let entry = |id: u64, item: &Option<LedgerItem>| {
        let item = item.clone().unwrap_or_default();
        format!("Entry {id}: {} {}", english(labels::kind(item.kind())), labels::job(&item))
    };
    match body {
        Body::Line(line) => entry(line.entry_id, &line.item),
        Body::Entry(whole) => entry(whole.id, &whole.item),
        Body::Seal(seal) => format!(
            "Close of {}: {}, {}",
            seal.month,
            account_name(seal.account.as_ref()),
            money(seal.total_fen)
        ),
        Body::Promise(promise) => {
            format!(
                "Promise: {} by {} for at most {}",
                promise.booking_id,
                display::time(promise.by_s, clock),
                money(promise.price_fen)
            )
        }
        Body::Change(change) => {
            let fields = change.fields.iter().map(|field| match field.before.as_str() {
                "" => format!("\n  {}: {}", field.name, field.after),
                before => format!("\n  {}: {before} -> {}", field.name, field.after),
            });
            format!("{} {}{}", change.action, change.subject, fields.collect::<String>())
        }
        Body::Policy(policy) => format!("Policy, revision {}", policy.revision),
        Body::Command(command) => {
            format!("Remote command: session {} on {}", command.session_id, command.machine_id)
        }
        Body::Restoration(restore) => format!("Restore from '{}': {}", restore.cluster_id, restore.reason),
    }
}
