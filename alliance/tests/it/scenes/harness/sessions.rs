//! Random remote sessions and commands.

use super::*;

impl Run {
    pub(super) fn some_session(&self, dice: &mut Dice) -> Option<SessionId> {
        let open = |session: &&Arc<remote::Session>| session.is_open() && session.closes_at > self.now;
        let open: Vec<_> = self.state.sessions().values().filter(open).map(|session| session.id).collect();
        let known: Vec<_> = self.state.sessions().values().map(|session| session.id).collect();
        let among = if open.is_empty() || dice.one_in(4) { known } else { open };
        dice.pick(&among).copied()
    }

    /// What goes with a verb, or nearly.
    pub(super) fn asked(&self, session: SessionId, verb: remote::Verb, dice: &mut Dice) -> remote::Asked {
        use remote::Takes;
        let valid_s = dice.of(&[5, 5, 30, 0]);
        let plain = remote::Asked::plain(session, verb, valid_s);
        let takes = match dice.one_in(8) {
            true => dice.of(&[Takes::Nothing, Takes::Job, Takes::Content, Takes::Sealed, Takes::Span]),
            false => verb.takes(),
        };
        let sha256 = Some(Sha256([dice.below(4) as u8; 32]));
        let program = dice.of(&["P1", "P1.nc", "../P1"]).into();
        match takes {
            Takes::Nothing => plain,
            Takes::Job => remote::Asked { program, sha256: sha256.filter(|_| dice.one_in(2)), ..plain },
            Takes::Content => {
                remote::Asked { program, sha256, bytes: dice.of(&[1, 4096, u64::MAX]), ..plain }
            }
            Takes::Sealed => remote::Asked { program, sha256, ..plain },
            Takes::Span => remote::Asked { consent_s: dice.of(&[600, 1, -1]), ..plain },
        }
    }

    /// Somebody who has to do with a session, or has not.
    pub(super) fn of_a_session(&self, id: &SessionId, dice: &mut Dice) -> Caller {
        let holder = self.state.sessions().get(id).map(|session| session.holder.clone());
        let holder = holder.map(|id| Caller { role: Role::Buyer, id });
        let member = Caller { role: Role::Member, id: PrincipalId::trusted("ya") };
        match dice.below(6) {
            0 => member,
            1 => buyer("bu"),
            _ => holder.unwrap_or(member),
        }
    }
}
