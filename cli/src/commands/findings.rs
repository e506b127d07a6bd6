//! Findings as text, for `doctor`, `status` and `todo`.

use crate::client::Client;
use crate::output::{Output, Tone};
use millpool_locales::Translator;
use millpool_messages::{List, msg, printable};
use millpool_proto::v1::{Finding, FindingLevel, FindingSubject, ListFindingsRequest, TypedMessage};
use std::io;
use std::time::Duration;

/// A node waits 3 s for the others.
const PATIENCE: Duration = Duration::from_secs(8);

/// The warnings and errors of all nodes. There are none for a caller who may not read them.
pub(super) async fn known(client: &Client, output: &mut Output<'_>) -> io::Result<Vec<Finding>> {
    match client.with_patience(PATIENCE, PATIENCE).list_findings(ListFindingsRequest {}).await {
        Ok(response) => return Ok(response.findings),
        Err(error) if error.is_denied() => {}
        Err(error) => output.notice(format!("The warnings could not be read: {error}"))?,
    }
    Ok(Vec::new())
}

/// A text in the reader's language, on one line.
pub(super) fn text(english: &str, typed: Option<&TypedMessage>, translator: &Translator) -> String {
    let typed = typed.and_then(TypedMessage::to_message);
    printable(&typed.map_or_else(|| english.to_owned(), |message| translator.text(&message.worded(english))))
}

/// Prints each finding with its remedy.
pub(super) fn print(findings: &[Finding], translator: &Translator, output: &mut Output) -> io::Result<()> {
    for finding in findings {
        let (tone, level) = match finding.level() {
            FindingLevel::Ok => (Tone::Good, msg!("doctor-level-ok", "ok")),
            FindingLevel::Error => (Tone::Bad, msg!("doctor-level-error", "error")),
            FindingLevel::Warning | FindingLevel::Unspecified => {
                (Tone::Warn, msg!("doctor-level-warning", "warning"))
            }
        };
        let level = output.paint(tone, &format!("[{}]", translator.text(&level)));
        let what = text(&finding.message, finding.typed_message.as_ref(), translator);
        output.line(format!(
            "{level} {}",
            translator.text(&msg!(
                "doctor-line",
                "{topic}: {what}",
                topic = topic(finding, translator),
                what
            ))
        ))?;
        if !finding.remedy.is_empty() {
            let remedy = text(&finding.remedy, finding.typed_remedy.as_ref(), translator);
            output.line(format!("    → {remedy}"))?;
        }
    }
    Ok(())
}

/// The subject, with the nodes that found it.
fn topic(finding: &Finding, translator: &Translator) -> String {
    let key =
        FindingSubject::as_str_name(&finding.subject()).trim_start_matches("FINDING_SUBJECT_").to_lowercase();
    let subject = translator.term("finding", &key).unwrap_or(key);
    if finding.node_ids.is_empty() {
        return subject;
    }
    let (count, nodes) = (finding.node_ids.len(), List::new(&finding.node_ids, ", "));
    translator.text(&msg!("doctor-topic", "{subject} (node {nodes})", subject, nodes; count))
}
