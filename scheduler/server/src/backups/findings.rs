//! What `status` and `doctor` say about backups. Only the leader knows the schedule.

use super::schedule::Schedule;
use crate::checks::{Check, Depth, Finding, Subject};
use futures::future::BoxFuture;
use jiff::Timestamp;
use millpool_messages::msg;
use std::sync::Arc;

/// How long after its time a backup counts as overdue, seconds.
const GRACE_S: i64 = 600;

/// The health of scheduled backups; None if they are off.
pub(crate) struct BackupsCheck(pub(crate) Option<Arc<Schedule>>);

/// Whether a backup is overdue. Without one, the time counts from when this node began to lead.
fn is_overdue(newest: Option<Timestamp>, leads_since: Timestamp, every_s: u32, now: Timestamp) -> bool {
    let due_s = newest.map_or(leads_since.as_second(), |at| at.as_second() + i64::from(every_s));
    now.as_second() > due_s + GRACE_S
}

impl Schedule {
    async fn findings(&self, depth: Depth) -> Vec<Finding> {
        let probed = if depth == Depth::Probe { self.store.probe().await } else { Ok(()) };
        let (mut found, progress) = (self.store.known(), self.progress().clone());
        let unusable =
            probed.err().map(|cause| self.store.unusable(&cause)).filter(|new| !found.contains(new));
        found.extend([unusable, progress.failure, progress.incomplete].into_iter().flatten());
        let Some(since) = progress.since else { return found };
        let what = match progress.newest {
            Some(at) => {
                msg!("backup-newest", "the newest backup is from {at}", at = format!("{at:.0}"); at_s = at.as_second())
            }
            None => msg!("backup-none", "there is no backup yet"),
        };
        if is_overdue(progress.newest, since, self.backups.settings.every_s, Timestamp::now()) {
            let remedy = msg!(
                "remedy-cli-backup-overdue",
                "run `millpool doctor` to check the store, and take one by hand with `millpool backup FILE`"
            );
            found.push(Finding::warning(
                Subject::Backups,
                msg!("backup-overdue", "a backup is overdue; {what}", what),
                remedy,
            ));
        } else if self.store.mirror.as_ref().is_some_and(|mirror| !mirror.has_peers()) {
            let what = msg!(
                "backup-on-server",
                "{what}, on this server's disk; copy backups elsewhere, or set `backups` to a bucket",
                what
            );
            found.push(Finding::ok(Subject::Backups, what));
        } else {
            found.push(Finding::ok(Subject::Backups, what));
        }
        found
    }
}

impl Check for BackupsCheck {
    fn run(&self, depth: Depth) -> BoxFuture<'_, Vec<Finding>> {
        Box::pin(async move {
            match &self.0 {
                Some(schedule) => schedule.findings(depth).await,
                None => vec![Finding::warning(
                    Subject::Backups,
                    msg!("backups-off", "scheduled backups are off"),
                    msg!(
                        "remedy-backups-off",
                        "set backups = \"nodes\", or a bucket, on every node, and restart them one at a time"
                    ),
                )],
            }
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_backup_is_overdue_ten_minutes_after_its_time() {
        let at = |s| Timestamp::from_second(s).unwrap();
        for (newest, now, expected) in
            [(Some(0), 4200, false), (Some(0), 4201, true), (None, 1600, false), (None, 1601, true)]
        {
            assert_eq!(is_overdue(newest.map(at), at(1000), 3600, at(now)), expected, "{newest:?} at {now}");
        }
    }
}
