//! Findings about the cluster as a whole, from comparing its members' reports.

use crate::checks::{Finding, Subject};
use millpool_messages::{List, msg};
use millpool_proto::v1::NodeReport;

/// A node that has applied this many entries fewer than another is behind.
const LAG_MAX: u64 = 5000;
/// Clocks that differ by this much get a warning, seconds.
const SKEW_WARNING_S: i64 = 5;
/// From this difference on, one of the two nodes refuses agents whose clocks are right, seconds.
const SKEW_ERROR_S: i64 = 60;

/// What came of asking a member.
pub(super) enum Answer {
    Report(NodeReport),
    Unreachable(String),
}

pub(super) struct Member {
    pub(super) id: u64,
    /// Its peer listener.
    pub(super) address: String,
    pub(super) is_voter: bool,
    pub(super) answer: Answer,
    /// The asking node's clock before and after the call.
    pub(super) asked_ms: i64,
    pub(super) answered_ms: i64,
}

impl Member {
    fn report(&self) -> Option<&NodeReport> {
        match &self.answer {
            Answer::Report(report) => Some(report),
            _ => None,
        }
    }

    /// How far its clock is at least ahead of the asking node's; negative if behind. A slow call only makes this smaller.
    fn skew_ms(&self) -> Option<i64> {
        let report = self.report()?;
        let least = report.ended_ms.saturating_sub(self.answered_ms);
        let most = report.began_ms.saturating_sub(self.asked_ms);
        Some(least.max(0).saturating_add(most.min(0)))
    }
}

/// `second_ms` is how far the nodes' clocks advance in a second, which is more than 1,000 in a demo.
pub(super) fn findings(own_id: u64, members: &[Member], second_ms: i64) -> Vec<Finding> {
    [nodes(members), vec![versions(members)], clocks(own_id, members, second_ms)].concat()
}

fn nodes(members: &[Member]) -> Vec<Finding> {
    let reports = || members.iter().filter_map(Member::report);
    let leader = reports().find(|report| report.has_majority).map(|report| report.leader_id);
    let applied = reports().map(|report| report.applied_index).max().unwrap_or(0);
    let voters = members.iter().filter(|member| member.is_voter);
    let responding = voters.clone().filter(|member| !matches!(member.answer, Answer::Unreachable(_))).count();
    let voters = voters.count();
    let mut found = vec![match leader {
        Some(leader) => Finding::ok(
            Subject::Nodes,
            msg!(
                "doctor-majority",
                "Node {leader} leads, and {responding} of {voters} voting nodes respond",
                leader,
                responding,
                voters
            ),
        ),
        None => Finding::error(
            Subject::Nodes,
            msg!(
                "doctor-no-majority",
                "No leader has a majority, so nothing can be booked; {responding} of {voters} voting nodes respond",
                responding,
                voters
            ),
            msg!(
                "doctor-no-majority-remedy",
                "Start the stopped nodes, and check the network between them. If most are lost for good, follow \"Recover from the loss of a majority\" in docs/operators/servers.md"
            ),
        ),
    }];
    if voters == 2 {
        found.push(Finding::warning(
            Subject::Nodes,
            msg!("doctor-two-voters", "The cluster has two voting nodes, so it stops if either fails"),
            msg!("doctor-cli-two-voters-remedy", "Add a third node with 'millpool nodes add'"),
        ));
    }
    found.extend(members.iter().filter_map(|member| trouble(member, leader.is_some(), applied)));
    found
}

/// The most serious problem with one member's part in the cluster.
fn trouble(member: &Member, is_led: bool, applied: u64) -> Option<Finding> {
    let (node, address) = (member.id, &member.address);
    let entries = member.report().map_or(0, |report| applied - report.applied_index);
    match &member.answer {
        Answer::Unreachable(cause) => Some(Finding::error(
            Subject::Nodes,
            msg!(
                "doctor-unreachable",
                "Node {node} does not respond at {address}: {cause}",
                node,
                address,
                cause
            ),
            msg!(
                "doctor-unreachable-remedy",
                "On that server, run 'systemctl status millpool-scheduler', read its log and check the firewall. If it is lost for good, follow \"Replace a node\" in docs/operators/servers.md"
            ),
        )),
        _ if !member.is_voter => Some(Finding::warning(
            Subject::Nodes,
            msg!("doctor-learner", "Node {node} does not vote", node),
            msg!(
                "doctor-cli-learner-remedy",
                "Wait until it has caught up, or repeat 'millpool nodes add' for it"
            ),
        )),
        Answer::Report(report) if is_led && !report.has_majority => Some(Finding::error(
            Subject::Nodes,
            msg!("doctor-cut-off", "Node {node} runs, but does not follow the leader", node),
            msg!("doctor-cut-off-remedy", "Check the network between it and the leader, and read its log"),
        )),
        _ if entries > LAG_MAX => Some(Finding::warning(
            Subject::Nodes,
            msg!("doctor-lag", "Node {node} is {entries} log entries behind", node, entries),
            msg!("doctor-lag-remedy", "If it does not catch up, check its disk, CPU and network"),
        )),
        _ => None,
    }
}

fn versions(members: &[Member]) -> Finding {
    let release = |report: &NodeReport| format!("{} ({})", report.version, report.commit);
    let reports: Vec<&NodeReport> = members.iter().filter_map(Member::report).collect();
    let remedy =
        msg!("doctor-upgrade-remedy", "Install the same, newest release on every node, one node at a time");
    match reports.first() {
        Some(first) if reports.iter().all(|report| release(report) == release(first)) => {
            let (release, format) = (release(first), first.format);
            let what = msg!(
                "doctor-versions-ok",
                "Every responding node runs {release}, with storage format {format}",
                release,
                format
            );
            Finding::ok(Subject::Versions, what)
        }
        _ => {
            let each = reports.iter().map(|report| format!("{}: {}", report.node_id, release(report)));
            let what = msg!(
                "doctor-versions-differ",
                "The nodes run different releases: {releases}",
                releases = List::new(each, ", ")
            );
            Finding::warning(Subject::Versions, what, remedy)
        }
    }
}

fn clocks(own_id: u64, members: &[Member], second_ms: i64) -> Vec<Finding> {
    let skewed = |member: &Member| {
        let (node, other, skew_s) = (member.id, own_id, member.skew_ms()? / second_ms);
        let seconds = skew_s.abs();
        let what = match skew_s > 0 {
            true => msg!(
                "doctor-clock-ahead",
                "The clock of node {node} is {seconds} s ahead of node {other}",
                node,
                seconds,
                other
            ),
            false => msg!(
                "doctor-clock-behind",
                "The clock of node {node} is {seconds} s behind node {other}",
                node,
                seconds,
                other
            ),
        };
        let remedy = msg!("doctor-clock-remedy", "Run NTP on both servers: 'timedatectl set-ntp true'");
        match seconds {
            SKEW_ERROR_S.. => Some(Finding::error(Subject::Clocks, what, remedy)),
            SKEW_WARNING_S.. => Some(Finding::warning(Subject::Clocks, what, remedy)),
            _ => None,
        }
    };
    let mut found: Vec<_> = members.iter().filter_map(skewed).collect();
    if found.is_empty() && members.iter().filter_map(Member::report).count() > 1 {
        found.push(Finding::ok(
            Subject::Clocks,
            msg!("doctor-clocks-ok", "The clocks of the responding nodes agree"),
        ));
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::checks::Level;

    /// The warnings and errors of three healthy nodes after a change to the third.
    fn problems(change: impl FnOnce(&mut Member, &mut NodeReport)) -> Vec<(Level, String)> {
        let report = |node_id| NodeReport {
            node_id,
            leader_id: 1,
            has_majority: true,
            applied_index: 9000,
            began_ms: 100_010,
            ended_ms: 100_020,
            ..NodeReport::default()
        };
        let member = |id| Member {
            id,
            address: String::new(),
            is_voter: true,
            answer: Answer::Report(report(id)),
            asked_ms: 100_000,
            answered_ms: 100_030,
        };
        let (mut third, mut said) = (member(3), report(3));
        change(&mut third, &mut said);
        if third.report().is_some() {
            third.answer = Answer::Report(said);
        }
        let found = findings(1, &[member(1), member(2), third], 1000).into_iter();
        found.filter(|f| f.level != Level::Ok).map(|f| (f.level, f.what.id().to_owned())).collect()
    }

    #[test]
    fn each_difference_between_nodes_is_one_finding() {
        let (warning, error) =
            (|id: &str| [(Level::Warning, id.to_owned())], |id: &str| [(Level::Error, id.to_owned())]);
        assert_eq!(problems(|_, _| {}), []);
        assert_eq!(
            problems(|m, _| m.answer = Answer::Unreachable("off".into())),
            error("doctor-unreachable")
        );
        assert_eq!(problems(|_, r| r.has_majority = false), error("doctor-cut-off"));
        assert_eq!(problems(|_, r| r.applied_index = 3999), warning("doctor-lag"));
        assert_eq!(problems(|_, r| r.commit = "other".into()), warning("doctor-versions-differ"));
        assert_eq!(
            problems(|m, _| m.is_voter = false),
            [warning("doctor-two-voters"), warning("doctor-learner")].concat()
        );
        assert_eq!(
            problems(|_, r| (r.began_ms, r.ended_ms) = (106_000, 106_010)),
            warning("doctor-clock-ahead")
        );
        assert_eq!(
            problems(|_, r| (r.began_ms, r.ended_ms) = (30_000, 30_010)),
            error("doctor-clock-behind")
        );
    }

    #[test]
    fn a_slow_call_is_not_a_wrong_clock() {
        for (began_ms, ended_ms) in [(100_001, 100_002), (129_000, 129_001), (100_001, 129_000)] {
            let slow =
                problems(|m, r| (m.answered_ms, r.began_ms, r.ended_ms) = (130_000, began_ms, ended_ms));
            assert_eq!(slow, []);
        }
    }
}
