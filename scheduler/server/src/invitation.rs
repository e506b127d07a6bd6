//! The first operator's invitation. `init` prints its secret, and puts its hash into the nodes' settings.

use crate::api::{self, Core};
use crate::leadership::takes_writes;
use base64::prelude::{BASE64_STANDARD, Engine as _};
use millpool_alliance::people::{Credential, Person, login};
use millpool_alliance::registry::Role;
use millpool_alliance::{Command, PrincipalId};
use std::time::Duration;

const VALID_S: i64 = 7 * 86_400;

/// The setting `operator_invitation`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Invitation {
    login: String,
    credential: Credential,
}

impl Invitation {
    pub(crate) fn setting(login: &str, secret: &str, now: i64) -> String {
        format!("{login}:{}:{}", now + VALID_S, BASE64_STANDARD.encode(api::token_hash(secret)))
    }

    pub(crate) fn parse(setting: &str) -> Option<Self> {
        let [name, expires_at, hash] = setting.split(':').collect::<Vec<_>>()[..] else { return None };
        let sha256 = BASE64_STANDARD.decode(hash).ok()?.try_into().ok()?;
        Some(Invitation {
            login: login("login", name).ok()?,
            credential: Credential { sha256, expires_at: expires_at.parse().ok()? },
        })
    }

    /// Stores the invitation, unless it has expired or an operator's account exists.
    pub(crate) async fn store(self, core: Core) {
        let is_needed = || {
            let is_other = |person: &Person| person.role != Role::Operator && person.login != self.login;
            core.consensus.with_view(|view| view.state.0.people().values().all(|person| is_other(person)))
        };
        while core.clock.now_s() < self.credential.expires_at && is_needed() {
            if takes_writes(&core) {
                let person = Person {
                    company: Some(PrincipalId::trusted(api::ALLIANCE)),
                    invitation: Some(self.credential),
                    ..Person::new(self.login.clone(), self.login.clone(), Role::Operator, core.clock.now_s())
                };
                let command = Command::PutPerson(Box::new(person));
                if let Err(error) = core.planner.execute(api::operator(), None, command).await {
                    tracing::debug!(%error, "the first operator is not invited yet");
                }
            }
            tokio::time::sleep(Duration::from_millis(300)).await;
        }
    }
}
