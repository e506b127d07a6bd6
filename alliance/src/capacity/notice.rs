//! Notice periods. An offer's notice applies to the time that the offer lends; where offers overlap, the longest applies.
//!
//! Lent time that is nearer than its notice is *too soon*: it takes no new work, and what is planned in it is frozen.

mod rules;

use crate::base::window::{Window, Windows};
use crate::capacity::offer::Offer;
use crate::schedule::line::Station;
use std::collections::BTreeSet;
use std::sync::Arc;

/// The time of a machine that is lent with one notice period.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Notice {
    /// The period, seconds.
    pub notice_s: i64,
    /// The time that it applies to.
    pub open: Windows,
}

/// The notice periods of a machine's offers, shortest first; empty if they all have the same one.
pub(crate) fn of_offers(offers: &[Arc<Offer>]) -> Arc<[Notice]> {
    let periods: BTreeSet<i64> = offers.iter().map(|offer| offer.notice_s).collect();
    if periods.len() < 2 {
        return Arc::default();
    }
    let notice = |notice_s| {
        let with_it = offers.iter().filter(|offer| offer.notice_s == notice_s);
        Notice { notice_s, open: Windows::union(with_it.flat_map(|offer| offer.open.iter().copied())) }
    };
    periods.into_iter().map(notice).collect()
}

impl Station {
    /// The notice that all of its time needs at least, seconds.
    pub fn shortest_notice_s(&self) -> i64 {
        self.notices.first().map_or(self.notice_s, |notice| notice.notice_s)
    }

    /// The notice that work in `window` needs, seconds.
    pub fn notice_for_s(&self, window: Window) -> i64 {
        let applies = |notice: &&Notice| notice.open.between(window.start, window.end).next().is_some();
        self.notices.iter().rfind(applies).map_or(self.shortest_notice_s(), |notice| notice.notice_s)
    }

    /// The time after its shortest notice that is too soon for work assigned at `assigned_at`, in no particular order.
    pub fn too_soon(&self, assigned_at: i64) -> impl Iterator<Item = Window> + '_ {
        let from = assigned_at + self.shortest_notice_s();
        self.notices.iter().skip(1).flat_map(move |n| n.open.between(from, assigned_at + n.notice_s))
    }

    /// From when on all of its time may take work assigned at `assigned_at`, seconds since the Unix epoch.
    pub fn notice_ends(&self, assigned_at: i64) -> i64 {
        self.too_soon(assigned_at).map(|w| w.end).fold(assigned_at + self.shortest_notice_s(), i64::max)
    }
}
