//! Who bears the overtime that makes up for a lot's delay, or that its work has missed.

use crate::base::id::MachineId;
use crate::ledger::Account;
use crate::orders::booking::{Booking, DisturbanceKind};
use crate::orders::disturbance::{DisturbanceCause, is_blameless};
use crate::overtime::Payer;
use crate::state::State;

impl State {
    /// Whoever is behind a lot's latest delay. As with a stand-in, the alliance bears a breakdown or a free decline, but the
    /// member whose machine is `selling` the overtime earns no premium by one of its own.
    pub(crate) fn who_delayed(&self, lot: &Booking, selling: Option<&MachineId>) -> Payer {
        let member_of = |machine| self.owner_of(machine).map(|owner| Account::Member(owner.member));
        let (traveller, buyer) = (self.traveller(lot.id), Account::Buyer(lot.buyer.clone()));
        let liable = traveller.and_then(|t| t.lots.get(usize::from(lot.id.lot()))?.liable.clone());
        let delays = self
            .outcome_record(lot.id)
            .and_then(|it| it.lot(lot.id))
            .map(|record| record.delays_at(self.now));
        let longest = delays.into_iter().flatten().max_by_key(|delay| delay.seconds).map(|delay| delay.party);
        let party = lot.disturbances.last().map_or(longest.clone(), |last| {
            let member = member_of(&last.machine);
            let if_seller = member.clone().filter(|_| selling.and_then(member_of) == member);
            let down = self.stations().get(&last.machine).and_then(|station| station.down.as_ref());
            let is_breakdown = down.is_some_and(|down| down.since <= last.at)
                || lot
                    .disturbances
                    .iter()
                    .any(|it| (it.at, it.kind) == (last.at, DisturbanceKind::Breakdown));
            // A plant's word that material is missing does not count against the buyer's record of sending it.
            let is_sent = || traveller.is_some_and(|t| t.route(lot.id).any(|leg| leg.sent_at != 0));
            match DisturbanceCause::of(last) {
                Some(DisturbanceCause::NewTimes) => Some(buyer),
                Some(DisturbanceCause::MaterialMissing) if !is_sent() => Some(buyer),
                Some(DisturbanceCause::JobDeclined) => liable.or(if_seller),
                _ if is_blameless(last) => liable,
                _ if is_breakdown => if_seller,
                // A plant that starts late because the pieces came late passes that delay on.
                _ if last.kind == DisturbanceKind::LatePart => longest.or(member),
                _ if last.kind == DisturbanceKind::Overrun => longest.filter(Account::is_buyer).or(member),
                _ => member,
            }
        });
        match party {
            Some(Account::Buyer(_)) => Payer::Buyer,
            Some(Account::Member(member)) => Payer::Member(member),
            _ => Payer::Alliance,
        }
    }
}
