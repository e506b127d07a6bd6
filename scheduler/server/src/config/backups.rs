//! Settings of scheduled backups.

use super::{BadSetting, Drawings, Settings, bad};

/// Where and how often the leader writes backups, and which are kept.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Backups {
    /// A folder, a bucket, or the data folders of the nodes.
    pub(crate) place: Drawings,
    /// The interval, seconds.
    pub(crate) every_s: u32,
    /// How many of the newest are kept.
    pub(crate) keep: usize,
    /// For how many days the last backup of the day is kept too.
    pub(crate) keep_days: usize,
}

impl Backups {
    pub(super) fn of(s: &Settings) -> Result<Option<Backups>, BadSetting> {
        let Some(place) = &s.backups else {
            return match s.backup_every_s.is_some() || s.backup_keep.or(s.backup_keep_days).is_some() {
                true => Err(bad(
                    "backups",
                    "",
                    "nodes, a folder or s3://BUCKET/PREFIX; no backup is taken without it",
                )),
                false => Ok(None),
            };
        };
        let place = if place == "nodes" { Drawings::Own } else { Drawings::at("backups", place, s)? };
        match (s.backup_every_s.unwrap_or(3600), s.backup_keep.unwrap_or(24)) {
            (0, _) => Err(bad("backup_every_s", 0, "1 or more")),
            (_, 0) => Err(bad("backup_keep", 0, "1 or more")),
            (every_s, keep) => {
                Ok(Some(Backups { place, every_s, keep, keep_days: s.backup_keep_days.unwrap_or(30) }))
            }
        }
    }
}
