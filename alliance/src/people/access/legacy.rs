//! The upgrade to format 17. Stored logs replay through it, so it must not change.

use crate::state::State;

impl State {
    /// Suspends the companies that were revoked in an older format. Their planned work stays.
    pub(crate) fn suspend_revoked(&mut self) {
        let revoked = self.principals().values().filter(|principal| principal.revoked);
        for membership in
            revoked.filter_map(|principal| self.revocation(principal.role, &principal.id)).collect::<Vec<_>>()
        {
            self.access.memberships.put(membership.account.clone(), membership);
        }
    }
}
