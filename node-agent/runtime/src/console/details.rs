//! Own orders and notices in the listing.

use super::{ItemListing, Listing};
use millpool_proto::v1::{DispatchItem, DispatchNotice, OwnItem};
use serde::{Deserialize, Serialize};

/// The step of an own order that an item stands for.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct OwnStep {
    reference: String,
    part: String,
    step_name: String,
    is_assumed: bool,
}

impl Listing {
    /// Records an item's own order and notices.
    pub(super) fn add_details(&mut self, item: &DispatchItem) {
        let name = format!("{}/{}", item.booking_id, item.operation);

        if let Some(OwnItem { reference, part, step_name, is_assumed, .. }) = item.own.clone() {
            self.own_orders.insert(name.clone(), OwnStep { reference, part, step_name, is_assumed });
        }
        if !item.notices.is_empty() {
            self.notices.insert(name, item.notices().map(|notice| notice.as_str_name().to_owned()).collect());
        }
    }

    /// What the machinist must know about an item, one sentence each.
    pub(super) fn notices_of(&self, item: &str) -> Vec<&'static str> {
        let names = self.notices.get(item).into_iter().flatten();
        names.filter_map(|name| sentence(DispatchNotice::from_str_name(name)?)).collect()
    }

    /// An item's material, after the description of its own order if it has one.
    pub(super) fn subject_of(&self, item: &ItemListing) -> String {
        let Some(own) = self.own_orders.get(&item.name) else { return item.material.clone() };

        let note = if own.is_assumed { "(no reports needed / 无需报工)" } else { "" };
        let words =
            ["[own order / 自有订单]", &own.reference, &own.part, &own.step_name, &item.material, note];
        words.into_iter().filter(|word| !word.is_empty()).collect::<Vec<_>>().join(" ")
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
