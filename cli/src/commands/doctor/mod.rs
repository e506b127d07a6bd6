//! `millpool doctor`: runs every node's checks, and prints the findings with their remedies.

mod bundle;

use super::status::{self, Asked};
use super::{Context, findings};
use crate::client::{Client, ClientError};
use crate::failure::Failure;
use crate::output::Output;
use clap::Args;
use millpool_locales::Translator;
use millpool_messages::{Message, msg};
use millpool_proto::v1::{
    DiagnoseRequest, DiagnoseResponse, Finding, FindingLevel, FindingSubject, GetStatusResponse, NodeReport,
};
use std::path::PathBuf;
use std::time::Duration;
use tonic::Code;

/// The nodes' checks take up to 30 s.
const PATIENCE: Duration = Duration::from_secs(45);

/// Check nodes, versions, clocks, disks, stores, backups, mail and agents, and show remedies.
#[derive(Args, Debug)]
#[command(after_help = "\
Every node runs the checks inside its service. This needs an operator's token, but no majority.
The exit code is 1 if there is an error, and 0 if there are only warnings. --error-lang zh prints Chinese.")]
pub(crate) struct DoctorArgs {
    /// Also write a ZIP archive for support, without secrets or order contents
    #[arg(long, value_name = "FILE")]
    bundle: Option<PathBuf>,
    /// Also send a test email to this address
    #[arg(long, value_name = "ADDRESS")]
    mail_to: Option<String>,
}

pub(crate) async fn run(
    args: &DoctorArgs,
    translator: &Translator,
    context: &mut Context<'_>,
) -> Result<(), Failure> {
    let client = context.client()?;
    let (_, view, nodes) = status::survey(client.clone()).await?;
    let request = DiagnoseRequest { mail_to: args.mail_to.clone().unwrap_or_default() };
    let report = match diagnose(&client, &nodes, request).await {
        Err(error) if error.details.code == Code::Unimplemented => of_earlier_release(&view, &nodes),
        report => report?,
    };
    context.output.answer("DiagnoseResponse", &report, |output| print(&report, translator, output))?;
    if let Some(file) = &args.bundle {
        let agents = match view.leader_id {
            0 => Err("the cluster has no leader".to_owned()),
            _ => super::agents::list(&client, "").await.map_err(|error| error.to_string()),
        };
        bundle::write(file, &report, nodes, agents, &context.output.clock)?;
        let done = msg!("doctor-bundle-written", "Wrote the support archive {file}", file = file.display());
        context.output.notice(translator.text(&done))?;
    }
    if count(&report, FindingLevel::Error) > 0 { Err(Failure::Refused) } else { Ok(()) }
}

/// Asks the node that responded. During an upgrade it may lack the checks; then a newer node is asked.
async fn diagnose(
    client: &Client,
    nodes: &[Asked],
    request: DiagnoseRequest,
) -> Result<DiagnoseResponse, ClientError> {
    match (
        client.with_patience(PATIENCE, PATIENCE).diagnose(request.clone()).await,
        status::with_checks(nodes),
    ) {
        (Err(error), Some(node)) if error.details.code == Code::Unimplemented => {
            client.at(&node.public_address)?.with_patience(PATIENCE, PATIENCE).diagnose(request).await
        }
        (result, _) => result,
    }
}

/// What the statuses alone show, for a cluster in which no responding node has checks.
fn of_earlier_release(view: &GetStatusResponse, nodes: &[Asked]) -> DiagnoseResponse {
    let finding = |subject: FindingSubject, level: FindingLevel, what: Message, remedy: Message| Finding {
        subject: subject.into(),
        level: level.into(),
        node_ids: Vec::new(),
        message: what.english().to_owned(),
        typed_message: Some((&what).into()),
        remedy: remedy.english().to_owned(),
        typed_remedy: Some((&remedy).into()),
    };
    let error = |what| {
        let remedy =
            msg!("doctor-start-nodes", "Start the stopped nodes, read their logs, and check the network");
        finding(FindingSubject::Nodes, FindingLevel::Error, what, remedy)
    };
    let mut report = DiagnoseResponse { header: view.header.clone(), ..DiagnoseResponse::default() };
    let voters = nodes.iter().filter(|asked| asked.node.voter);
    let (responding, voters) = (voters.clone().filter(|asked| asked.answer.is_ok()).count(), voters.count());
    if view.leader_id == 0 || responding * 2 <= voters {
        report.findings.push(error(msg!(
            "doctor-no-majority",
            "No leader has a majority, so nothing can be booked; {responding} of {voters} voting nodes respond",
            responding,
            voters
        )));
    }
    for Asked { node, answer } in nodes {
        let mut entry = NodeReport { node_id: node.id, ..NodeReport::default() };
        match answer {
            Ok(status) => {
                entry.version.clone_from(&status.version);
                (entry.format, entry.format_max) = (status.format, status.format_max);
                (entry.leader_id, entry.applied_index) = (status.leader_id, status.applied_index);
            }
            Err(cause) => {
                let (node, address) = (node.id, &node.public_address);
                let what = msg!(
                    "doctor-unreachable",
                    "Node {node} does not respond at {address}: {cause}",
                    node,
                    address,
                    cause
                );
                report.findings.push(error(what));
                entry.error.clone_from(cause);
            }
        }
        report.nodes.push(entry);
    }
    report.findings.push(finding(
        FindingSubject::Versions,
        FindingLevel::Warning,
        msg!(
            "doctor-no-checks",
            "The cluster runs {version}, which has no checks. Clocks, disks, stores, backups, mail and agents were not checked",
            version = view.version
        ),
        msg!("doctor-upgrade-remedy", "Install the same, newest release on every node, one node at a time"),
    ));
    report
}

fn count(report: &DiagnoseResponse, level: FindingLevel) -> usize {
    report.findings.iter().filter(|finding| finding.level() == level).count()
}

fn print(report: &DiagnoseResponse, translator: &Translator, output: &mut Output) -> Result<(), Failure> {
    findings::print(&report.findings, translator, output)?;
    let (errors, warnings) = (count(report, FindingLevel::Error), count(report, FindingLevel::Warning));
    let summary = msg!("doctor-summary", "Errors: {errors}. Warnings: {warnings}.", errors, warnings);
    Ok(output.line(format!("\n{}", translator.text(&summary)))?)
}
