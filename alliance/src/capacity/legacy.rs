//! Offers before format 16. Stored logs replay through this code, so it must not change.

use super::notice;
use super::offer::Offer;
use crate::base::id::OfferId;
use crate::base::refusal::{Reason, Refusal};
use crate::state::State;
use millpool_messages::msg;
use std::sync::Arc;

impl State {
    /// The key of a new offer, whose id no other offer of the alliance may have.
    pub(super) fn alliance_wide_offer_key(&self, offer: &Offer) -> Result<OfferId, Refusal> {
        self.assert_replay();
        if self.offers().get(&offer.id).is_some() {
            let accepted = msg!("accepted-new-offer-id", "an id that no offer has");
            return Err(Refusal::of_field(Reason::AlreadyExists, "offer.id", &offer.id, accepted));
        }

        Ok(offer.id.clone())
    }

    /// Gives the offers of an older format their own notice periods, when the format has risen to 16.
    pub(crate) fn separate_notices(&mut self) {
        let with_notice = self.stations().values().filter(|station| station.notice_s > 0);
        for machine in with_notice.map(|station| station.id().clone()).collect::<Vec<_>>() {
            let lends = |o: &&Arc<Offer>| {
                o.machine == machine && !o.withdrawn && o.ends_at() > self.line_from(&machine)
            };
            let notices =
                notice::of_offers(&self.offers().values().filter(lends).cloned().collect::<Vec<_>>());
            if !notices.is_empty() {
                self.edit_station(&machine, |station| station.notices = notices);
            }
        }
    }
}
