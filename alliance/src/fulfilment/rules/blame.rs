//! Who bears the overtime that makes up for a lot's delay, or that its work has missed.

use crate::base::id::MachineId;
use crate::ledger::Account;
use crate::orders::booking::{Booking, DisturbanceKind, is_blameless};
use crate::overtime::Payer;
use crate::state::State;

impl State {
    /// Whoever is behind a lot's latest delay. As with a stand-in, the alliance bears a breakdown, but a member never earns a
    /// premium on the machine `selling` overtime by a breakdown of its own.
    pub(crate) fn who_delayed(&self, lot: &Booking, selling: Option<&MachineId>) -> Payer {
        let member_of = |machine| self.owner_of(machine).map(|owner| Account::Member(owner.member));
        let record = self.dossier(lot.id).and_then(|dossier| dossier.lot(lot.id));
        let longest =
            || Some(record?.delays_at(self.now).into_iter().max_by_key(|delay| delay.seconds)?.party);
        let party = match lot.disturbances.last() {
            None => longest(),
            Some(last) if is_blameless(last) => {
                self.traveller(lot.id).and_then(|t| t.lots.get(usize::from(lot.id.lot()))?.liable.clone())
            }
            Some(last) => {
                let is_breakdown =
                    self.stations().get(&last.machine).is_some_and(|station| station.down.is_some())
                        || lot
                            .disturbances
                            .iter()
                            .any(|it| (it.at, it.kind) == (last.at, DisturbanceKind::Breakdown));
                let member = member_of(&last.machine);
                match last.kind {
                    _ if is_breakdown => {
                        member.filter(|member| selling.and_then(member_of).as_ref() == Some(member))
                    }
                    // A plant that starts late because the pieces came late passes that delay on.
                    DisturbanceKind::LatePart => longest().or(member),
                    _ => longest().filter(Account::is_buyer).or(member),
                }
            }
        };
        match party {
            Some(Account::Buyer(_)) => Payer::Buyer,
            Some(Account::Member(member)) => Payer::Member(member),
            _ => Payer::Alliance,
        }
    }
}
