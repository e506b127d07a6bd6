//! Own orders and notices in the console. The released listing cannot gain a field, so they travel beside it.

use super::Listing;
use millpool_agent_core::dispatch::StoredList;
use millpool_proto::v1::{DispatchItem, DispatchNotice, OwnItem};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

#[derive(Serialize, Deserialize)]
struct OwnStep {
    reference: String,
    part: String,
    step_name: String,
    is_assumed: bool,
}

/// What a listing lacks, by item name.
#[derive(Default, Serialize, Deserialize)]
pub(super) struct Details {
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    own_orders: BTreeMap<String, OwnStep>,
    /// The names of `DispatchNotice` values.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    notices: BTreeMap<String, Vec<String>>,
}

/// A listing, or a response, with its details.
#[derive(Serialize, Deserialize)]
pub(super) struct Detailed<T> {
    #[serde(flatten)]
    pub content: T,
    #[serde(flatten)]
    pub details: Details,
}

impl Details {
    pub fn of(stored: &StoredList) -> Self {
        let mut details = Self::default();
        for item in stored.list.iter().flat_map(|list| list.items.iter().chain(&list.overtaken)) {
            details.add(item);
        }
        details
    }

    fn add(&mut self, item: &DispatchItem) {
        let name = format!("{}/{}", item.booking_id, item.operation);
        if let Some(OwnItem { reference, part, step_name, is_assumed, .. }) = item.own.clone() {
            self.own_orders.insert(name.clone(), OwnStep { reference, part, step_name, is_assumed });
        }
        if !item.notices.is_empty() {
            self.notices.insert(name, item.notices().map(|notice| notice.as_str_name().to_owned()).collect());
        }
    }

    /// What the machinist must know about an item, one sentence each.
    pub fn notices(&self, item: &str) -> Vec<&'static str> {
        let names = self.notices.get(item).into_iter().flatten();
        names.filter_map(|name| sentence(DispatchNotice::from_str_name(name)?)).collect()
    }

    /// Describes each own order before its material.
    pub fn label(&self, listing: &mut Listing) {
        for item in listing.machines.iter_mut().flat_map(|machine| &mut machine.items) {
            let Some(own) = self.own_orders.get(&item.name) else { continue };
            let note = if own.is_assumed { "(no reports needed / 无需报工)" } else { "" };
            let words =
                ["[own order / 自有订单]", &own.reference, &own.part, &own.step_name, &item.material, note];
            item.material = words.into_iter().filter(|word| !word.is_empty()).collect::<Vec<_>>().join(" ");
        }
    }
}

fn sentence(notice: DispatchNotice) -> Option<&'static str> {
    Some(match notice {
        DispatchNotice::Unspecified => return None,
        DispatchNotice::Provisional => {
            "provisional; it may move to another plant / 暂定任务，可能改派其他工厂"
        }
        DispatchNotice::NotAccepted => "not accepted yet / 尚未接单",
        DispatchNotice::DrawingRevised => {
            "the drawing has changed; read and acknowledge it / 图纸已更新，请查看并确认新版本"
        }
        DispatchNotice::FirstArticleRequired => {
            "first article needed; have it approved before you finish / 需首件确认，通过后才能报完工"
        }
        DispatchNotice::FirstArticleSubmitted => {
            "first article submitted; wait for the buyer's approval / 首件已提交，等待买方确认"
        }
    })
}
