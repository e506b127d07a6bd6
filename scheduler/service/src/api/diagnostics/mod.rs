//! `DiagnosticsService`. The responding node asks every member for its report over the peer connection, and then compares the
//! reports. It needs no leader.

pub(super) mod agents;
mod cluster;
mod node;
mod plan;
mod policy;

use super::Core;
use super::status::refused;
use crate::checks::{Depth, Finding, Level, Subject};
use cluster::{Answer, Member};
use futures::future::{join, join_all};
use millpool_alliance::Caller;
use millpool_alliance::refusal::text;
use millpool_proto::v1;
use prost::Message as _;
use std::cmp::Reverse;
use tonic::Status;

/// Calls between nodes; not public RPCs.
const KNOWN: &str = "/millpool.state.v1.Internal/ReportKnown";
const PROBE: &str = "/millpool.state.v1.Internal/ReportProbed";
const ADDRESS_LENGTH_MAX: usize = 254;

pub(super) async fn list_findings(
    core: Core,
    _caller: Caller,
    _request: v1::ListFindingsRequest,
) -> Result<v1::ListFindingsResponse, Status> {
    let (mut findings, nodes) = survey(&core, Depth::Known).await;
    findings.retain(|finding| finding.level() != v1::FindingLevel::Ok);
    findings.sort_by_key(|finding| (Reverse(finding.level), finding.subject));
    Ok(v1::ListFindingsResponse { header: Some(core.header(core.consensus.revision())), findings, nodes })
}

pub(super) async fn diagnose(
    core: Core,
    _caller: Caller,
    request: v1::DiagnoseRequest,
) -> Result<v1::DiagnoseResponse, Status> {
    text("mail_to", &request.mail_to, 0, ADDRESS_LENGTH_MAX).map_err(|r| refused(&r))?;
    let mail = async {
        match request.mail_to.as_str() {
            "" => Vec::new(),
            address => core.checks.send_test_mail(address).await,
        }
    };
    let ((mut findings, nodes), mailed) = join(survey(&core, Depth::Probe), mail).await;
    mailed.iter().for_each(|finding| merge(&mut findings, wire(finding), core.consensus.node_id()));
    findings.extend(policy::findings(&core.applied()).iter().map(wire));
    findings.sort_by_key(|finding| (finding.subject, Reverse(finding.level)));
    Ok(v1::DiagnoseResponse { header: Some(core.header(core.consensus.revision())), findings, nodes })
}

/// This node's encoded report, if another node's `method` asks for it.
pub(super) async fn answer_peer(core: &Core, method: &str) -> Option<Vec<u8>> {
    let depth = match method {
        KNOWN => Depth::Known,
        PROBE => Depth::Probe,
        _ => return None,
    };
    Some(own_report(core, depth).await.encode_to_vec())
}

async fn own_report(core: &Core, depth: Depth) -> v1::NodeReport {
    let (report, findings) = node::report(core, depth).await;
    v1::NodeReport { findings: findings.iter().map(wire).collect(), ..report }
}

/// The merged findings of all members, and their reports.
async fn survey(core: &Core, depth: Depth) -> (Vec<v1::Finding>, Vec<v1::NodeReport>) {
    let own_id = core.consensus.node_id();
    let known = core.consensus.status().members;
    let mut members: Vec<_> = known.into_iter().map(|m| (m.node_id, m.addresses.peers, m.voter)).collect();
    // A node that has not joined yet still reports on itself.
    if members.iter().all(|(id, ..)| *id != own_id) {
        members.push((own_id, String::new(), false));
    }
    let asked = members.into_iter().map(|(id, address, is_voter)| async move {
        let asked_ms = core.clock.now_ms();
        let answer = ask(core, id, depth).await;
        Member { id, address, is_voter, answer, asked_ms, answered_ms: core.clock.now_ms() }
    });
    let members = join_all(asked).await;
    let second_ms = core.clock.stretch_s(std::time::Duration::from_secs(1)) * 1000;
    let mut findings: Vec<_> = cluster::findings(own_id, &members, second_ms).iter().map(wire).collect();
    let mut reports = Vec::new();
    for Member { id: node_id, answer, .. } in members {
        let failed = |error| v1::NodeReport { node_id, error, ..v1::NodeReport::default() };
        let mut report = match answer {
            Answer::Report(report) => report,
            Answer::Unreachable(cause) => failed(cause),
        };
        report.findings.drain(..).for_each(|finding| merge(&mut findings, finding, node_id));
        reports.push(report);
    }
    (findings, reports)
}

async fn ask(core: &Core, node_id: u64, depth: Depth) -> Answer {
    if node_id == core.consensus.node_id() {
        return Answer::Report(own_report(core, depth).await);
    }
    let method = if depth == Depth::Probe { PROBE } else { KNOWN };
    match core.ask_node(node_id, method, node::deadline(depth)).await {
        Ok(Ok(report)) => Answer::Report(report),
        Ok(Err(status)) => Answer::Unreachable(status.message().to_owned()),
        Err(cause) => Answer::Unreachable(cause),
    }
}

/// Adds a node's finding, or only the node if another has found the same.
fn merge(all: &mut Vec<v1::Finding>, finding: v1::Finding, node_id: u64) {
    let is_same = |known: &&mut v1::Finding| {
        (known.subject, known.level, &known.message, &known.remedy)
            == (finding.subject, finding.level, &finding.message, &finding.remedy)
    };
    match all.iter_mut().find(is_same) {
        Some(known) if known.node_ids.contains(&node_id) => {}
        Some(known) => known.node_ids.push(node_id),
        None => all.push(v1::Finding { node_ids: vec![node_id], ..finding }),
    }
}

fn wire(finding: &Finding) -> v1::Finding {
    let subject = match finding.subject {
        Subject::Nodes => v1::FindingSubject::Nodes,
        Subject::Versions => v1::FindingSubject::Versions,
        Subject::Clocks => v1::FindingSubject::Clocks,
        Subject::Disks => v1::FindingSubject::Disks,
        Subject::Stores => v1::FindingSubject::Stores,
        Subject::Backups => v1::FindingSubject::Backups,
        Subject::Certificates => v1::FindingSubject::Certificates,
        Subject::Mail => v1::FindingSubject::Mail,
        Subject::Agents => v1::FindingSubject::Agents,
        Subject::Optimiser => v1::FindingSubject::Optimiser,
        Subject::Plan => v1::FindingSubject::Plan,
        Subject::Policy => v1::FindingSubject::Policy,
    };
    let level = match finding.level {
        Level::Ok => v1::FindingLevel::Ok,
        Level::Warning => v1::FindingLevel::Warning,
        Level::Error => v1::FindingLevel::Error,
    };
    v1::Finding {
        subject: subject.into(),
        level: level.into(),
        node_ids: Vec::new(),
        message: finding.what.english().to_owned(),
        typed_message: Some((&finding.what).into()),
        remedy: finding.remedy.as_ref().map(|remedy| remedy.english().to_owned()).unwrap_or_default(),
        typed_remedy: finding.remedy.as_ref().map(Into::into),
    }
}
