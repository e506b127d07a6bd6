//! `millpool doctor`: runs every node's checks, and prints the findings with their remedies.

mod bundle;

use super::{Context, findings, status};
use crate::failure::Failure;
use crate::output::Output;
use clap::Args;
use millpool_locales::Translator;
use millpool_messages::msg;
use millpool_proto::v1::{DiagnoseRequest, DiagnoseResponse, FindingLevel};
use std::path::PathBuf;
use std::time::Duration;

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
    let report = client.with_patience(PATIENCE, PATIENCE).diagnose(request).await?;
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

fn count(report: &DiagnoseResponse, level: FindingLevel) -> usize {
    report.findings.iter().filter(|finding| finding.level() == level).count()
}

fn print(report: &DiagnoseResponse, translator: &Translator, output: &mut Output) -> Result<(), Failure> {
    findings::print(&report.findings, translator, output)?;
    let (errors, warnings) = (count(report, FindingLevel::Error), count(report, FindingLevel::Warning));
    let summary = msg!("doctor-summary", "Errors: {errors}. Warnings: {warnings}.", errors, warnings);
    Ok(output.line(format!("\n{}", translator.text(&summary)))?)
}
