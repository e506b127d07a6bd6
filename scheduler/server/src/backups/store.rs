//! One cluster's backups in their store: names, listing and retention.

use crate::config::{Backups, Config, Drawings};
use crate::failed::{Failed, unread};
use crate::stores;
use anyhow::Result;
use jiff::Timestamp;
use object_store::ObjectStore;
use object_store::path::Path as Key;
use object_store::prefix::PrefixStore;
use std::collections::BTreeSet;
use std::io;
use std::sync::Arc;

const NAME: &str = "%Y%m%dT%H%M%SZ.backup";

/// One cluster's backups.
pub(crate) struct BackupStore {
    pub(super) store: Arc<dyn ObjectStore>,
    /// The store without this cluster's prefix.
    pub(super) all_clusters: Arc<dyn ObjectStore>,
    pub(super) settings: Backups,
}

pub(super) fn key(at: Timestamp) -> Key {
    Key::from(at.strftime(NAME).to_string())
}

pub(super) fn time_of(name: &str) -> Option<Timestamp> {
    let at = jiff::tz::Offset::UTC.to_timestamp(jiff::civil::DateTime::strptime(NAME, name).ok()?).ok()?;
    (key(at).as_ref() == name).then_some(at)
}

/// The backups that are neither among the newest, nor the last of one of the newest days that have any.
fn expired(all: &BTreeSet<Timestamp>, keep: usize, keep_days: usize) -> Vec<Timestamp> {
    let mut days = BTreeSet::new();
    let old = all.iter().rev().enumerate().filter(|(rank, at)| {
        let is_daily = days.insert(at.as_second() / 86_400) && days.len() <= keep_days;
        *rank >= keep && !is_daily
    });
    old.map(|(_, at)| *at).collect()
}

impl BackupStore {
    /// Opens the store without contacting it; None if backups are off.
    pub(crate) fn of(config: &Config) -> Result<Option<Self>, Failed> {
        let Some(settings) = config.backups.clone() else { return Ok(None) };
        let (location, place) = stores::location("backups", &settings.place, config)?;
        let store = location.open().map_err(|cause| unread("backups", place, io::Error::other(cause)))?;
        Ok(Some(BackupStore {
            store: Arc::new(PrefixStore::new(store.clone(), config.cluster_id.as_str())),
            all_clusters: store,
            settings,
        }))
    }

    /// Whether the backups are in the nodes' data folders. They then have no copy of the drawings, which the nodes or another
    /// store keep for good.
    pub(super) fn is_on_nodes(&self) -> bool {
        self.settings.place == Drawings::Own
    }

    pub(super) async fn list(&self) -> Result<BTreeSet<Timestamp>> {
        let listing = self.store.list_with_delimiter(None).await?;
        Ok(listing.objects.iter().filter_map(|object| time_of(object.location.as_ref())).collect())
    }

    /// Those of these backups that retention drops. One from a clock that was ahead displaces no other.
    pub(super) fn expired(&self, all: &BTreeSet<Timestamp>, now: Timestamp) -> Vec<Timestamp> {
        expired(&all.range(..=now).copied().collect(), self.settings.keep, self.settings.keep_days)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn retention_keeps_the_newest_and_the_last_of_each_day() {
        let hours = |hours: &[i64]| {
            hours.iter().map(|hour| Timestamp::from_second(hour * 3600).unwrap()).collect::<Vec<_>>()
        };
        let all = BTreeSet::from_iter(hours(&[1, 25, 26, 2401, 2402, 2403]));
        assert_eq!(expired(&all, 2, 2), hours(&[2401, 25, 1]));
        assert_eq!(expired(&all, 1, 0), hours(&[2402, 2401, 26, 25, 1]));
        assert_eq!(time_of("19700101T010000Z.backup"), all.first().copied());
        assert_eq!(time_of("monday.backup"), None);
    }
}
