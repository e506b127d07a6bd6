//! Suspending, leaving and linking companies.

use super::{CompanyStatus, Link, Membership};
use crate::base::features::Feature;
use crate::base::id::{BookingId, MemberId, PlantId, PrincipalId};
use crate::base::refusal::{Reason, Refusal};
use crate::capacity::registry::{Principal, Role};
use crate::command::{Caller, Reply};
use crate::ledger::Account;
use crate::orders::booking::Booking;
use crate::people::Buyer;
use crate::state::State;
use millpool_messages::msg;
use std::sync::Arc;

/// What a change of a company's status does to open work.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    /// It goes on as planned.
    Continues,
    /// It leaves the plant and is planned again.
    Moves,
    /// The booking is cancelled without a fee.
    Cancelled,
    /// It stays, and the operator takes the company's steps or cancels it.
    NeedsOperator,
}

/// Operations of a lot that a company has to do, or a lot that it has ordered.
#[derive(Clone, Debug)]
pub struct OpenWork {
    /// The lot.
    pub lot: Arc<Booking>,
    /// The member's plant; None for an order.
    pub plant: Option<PlantId>,
    /// Indices in the route; empty for an order.
    pub operations: Vec<u32>,
    /// What happens to it.
    pub fate: Fate,
}

impl State {
    /// The record of a company that is not active.
    pub fn membership(&self, account: &Account) -> Option<&Membership> {
        self.access.memberships.get(account)
    }

    /// A company's status.
    pub fn company_status(&self, account: &Account) -> CompanyStatus {
        self.membership(account).map_or(CompanyStatus::Active, |membership| membership.status)
    }

    /// The suspended companies, whose steps fall to the operator.
    pub fn suspended(&self) -> impl Iterator<Item = &Account> {
        self.access
            .memberships
            .values()
            .filter(|it| it.status == CompanyStatus::Suspended)
            .map(|it| &it.account)
    }

    pub(crate) fn gets_alerts(&self, account: &Account) -> bool {
        matches!(self.company_status(account), CompanyStatus::Active | CompanyStatus::Leaving)
    }

    /// Whether no company is suspended, leaving or gone.
    pub(crate) fn all_are_active(&self) -> bool {
        self.access.memberships.is_empty()
    }

    /// Whether a member gets new work, or a buyer may order.
    pub(crate) fn takes_new_work(&self, account: &Account) -> bool {
        self.membership(account).is_none()
    }

    /// Whether a plant's member gets new work, and the plant is no draft.
    pub fn plant_takes_new_work(&self, plant: &PlantId) -> bool {
        if self.ask_is_draft(plant) {
            return false;
        }
        self.all_are_active()
            || self
                .plants()
                .get(plant)
                .is_some_and(|plant| self.takes_new_work(&Account::Member(plant.member.clone())))
    }

    /// Refuses a new order of a buyer that is not active.
    pub(crate) fn check_may_order(&self, buyer: &PrincipalId) -> Result<(), Refusal> {
        match self.all_are_active() || self.takes_new_work(&Account::Buyer(buyer.clone())) {
            true => Ok(()),
            false => Err(Refusal::new(
                Reason::WrongStatus,
                msg!(
                    "company-cannot-order",
                    "{buyer} is suspended or leaving, and cannot place orders; contact the alliance's operator",
                    buyer
                ),
            )),
        }
    }

    /// Whether a buyer or member exists. A buyer may be known only by its token or its bookings.
    pub fn knows_company(&self, account: &Account) -> bool {
        match account {
            Account::Member(id) => self.members().get(id).is_some(),
            Account::Buyer(id) => {
                self.buyers().get(id).is_some()
                    || self.principals().get(&(Role::Buyer, id.clone())).is_some()
                    || self.bookings_of(id, BookingId::numbered(0)).next().is_some()
            }
            _ => false,
        }
    }

    /// An account, and the one that is linked to it.
    pub fn both_sides(&self, account: &Account) -> Vec<Account> {
        std::iter::once(account).chain(self.linked(account)).cloned().collect()
    }

    /// Makes a company active.
    pub(crate) fn clear_status(&mut self, account: &Account) {
        self.access.memberships.take(account);
    }

    pub(crate) fn store_status(&mut self, membership: Membership) -> Result<(), Refusal> {
        let Membership { account, status, .. } = membership.clone();
        let Caller { role, id } = Caller::of_account(&account);
        self.register_buyer(&account, account.id())?;
        if status == CompanyStatus::Suspended {
            self.sign_out_company(role, &id);
            self.close_sessions_of_company(
                &Caller { role, id },
                &msg!("session-company-suspended", "one of its companies was suspended"),
            );
        } else if let Some(revoked) =
            self.principals().get(&(role, id)).filter(|principal| principal.revoked).cloned()
        {
            // It would keep the company's people locked out.
            self.revoke_token(&revoked.token_sha256)?;
        }
        if status != CompanyStatus::Active {
            self.access.memberships.put(account, membership);
        }
        Ok(())
    }

    /// Stores a buyer that is new, or known only by its token or bookings.
    pub(super) fn register_buyer(&mut self, account: &Account, name: &str) -> Result<(), Refusal> {
        match account {
            Account::Buyer(id) if self.buyers().get(id).is_none() => {
                self.put_buyer(Buyer { id: id.clone(), name: name.to_owned() }).map(drop)
            }
            _ => Ok(()),
        }
    }

    pub(super) fn revocation(&self, role: Role, id: &PrincipalId) -> Option<Membership> {
        let account = Account::of(&Caller { role, id: id.clone() });
        let account =
            account.filter(|account| self.has(Feature::CompanyAccess) && self.knows_company(account))?;
        Some(Membership {
            account,
            status: CompanyStatus::Suspended,
            since: self.now,
            reason: String::new(),
            is_revoked: true,
        })
    }

    /// Revokes a principal. A company is also suspended, even without a principal, and loses the API tokens that it has issued.
    pub(crate) fn revoke_access(&mut self, role: Role, id: &PrincipalId) -> Result<Reply, Refusal> {
        let Some(membership) = self.revocation(role, id) else {
            return self.revoke_principal(role, id);
        };
        let reply = match self.principals().get(&(role, id.clone())) {
            Some(_) => self.revoke_principal(role, id)?,
            None => Reply::Principal(Arc::new(Principal {
                id: id.clone(),
                role,
                token_sha256: [0; 32],
                expires_at: self.now,
                revoked: true,
            })),
        };
        let sides = self.both_sides(&membership.account);
        let own = self.api_tokens().filter(|token| sides.contains(&token.account)).map(|token| token.sha256);
        own.collect::<Vec<_>>().iter().try_for_each(|sha256| self.revoke_token(sha256))?;
        // A new token must not undo an exit or an earlier suspension.
        let membership = match self.membership(&membership.account).cloned() {
            Some(old) if old.status == CompanyStatus::Left => old,
            Some(old) => Membership { status: CompanyStatus::Suspended, ..old },
            None => membership,
        };
        self.on_status_requested(&membership).map(|()| reply)
    }

    /// Gives a principal a token, which reinstates a company that was revoked.
    pub(crate) fn grant_access(&mut self, principal: Principal) -> Result<Reply, Refusal> {
        let (caller, sha256) =
            (Caller { role: principal.role, id: principal.id.clone() }, principal.token_sha256);
        let reply = self.put_principal(principal)?;
        self.note_issued(sha256);
        if let Some(old) = Account::of(&caller)
            .and_then(|account| self.membership(&account).cloned())
            .filter(|old| old.is_revoked)
        {
            self.on_status_requested(&Membership { status: CompanyStatus::Active, ..old })?;
        }
        Ok(reply)
    }

    pub(super) fn link_company(&mut self, id: &MemberId, buyer: Option<PrincipalId>) -> Result<(), Refusal> {
        let name = self.members().get(id).ok_or_else(|| Refusal::unknown("member_id", id))?.name.clone();
        let member = Account::Member(id.clone());
        let Some(buyer) = buyer.map(Account::Buyer) else {
            for side in self.both_sides(&member) {
                self.access.links.take(&side);
            }
            return Ok(());
        };
        self.register_buyer(&buyer, &name)?;
        for (field, from, to) in [("member_id", &member, &buyer), ("buyer_id", &buyer, &member)] {
            if !self.takes_new_work(from) || self.linked(from).is_some_and(|other| other != to) {
                let accepted =
                    msg!("accepted-linkable-company", "an active company that is not linked to another");
                return Err(Refusal::of_field(Reason::WrongStatus, field, from.id(), accepted));
            }
            self.access.links.put(from.clone(), Link { from: from.clone(), to: to.clone() });
        }
        Ok(())
    }
}
