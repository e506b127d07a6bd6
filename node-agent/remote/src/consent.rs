//! Consent, the second check of a remote command: whether the plant allows the machine to move.
//!
//! Consent has three sources:
//! - A person at the console, for one machine and a limited time. It covers one operation or any request of the session's
//!   buyer.
//! - The plant's member, remotely, for a session's operation, if the plant allows that.
//! - A standing [`Rule`] for certain buyers. Withdrawing consent suspends it until a person consents again.
//!
//! A restart clears consents but keeps withdrawals, so it never allows what a person has forbidden.

use millpool_messages::{Message, msg};
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::time::Duration;
use tokio::time::Instant;

/// Maximum duration of a consent.
pub(crate) const CONSENT_MAX: Duration = Duration::from_secs(8 * 3600);

/// What a plant allows on one machine, by its configuration.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Rule {
    /// Buyers with standing consent, unless it is withdrawn.
    pub standing: Vec<String>,
    /// Whether the member may consent and release programs remotely. Only the coordinators can verify that caller.
    pub from_afar: bool,
    /// The folder from which the machine reads its programs, if the plant lets some be put there.
    pub programs: Option<PathBuf>,
}

impl Rule {
    /// The folder for programs, if it is not there at the moment.
    pub fn missing_folder(&self) -> Option<&Path> {
        self.programs.as_deref().filter(|folder| !folder.is_dir())
    }
}

/// The scope of a consent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ConsentScope {
    /// One operation, `BOOKING/OPERATION`.
    Job(String),
    /// Whatever this buyer asks.
    Holder(String),
}

/// A person's consent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Consent {
    /// The machine.
    pub machine_id: String,
    /// Its scope.
    pub to: ConsentScope,
    /// Its expiry.
    pub until: Instant,
    /// The person.
    pub by: String,
}

/// The current consents.
#[derive(Clone, Debug, Default)]
pub(crate) struct Consents {
    given: Vec<Consent>,
    /// Machines whose standing rules are suspended until the next consent.
    withdrawn: BTreeSet<String>,
}

impl Consents {
    /// Starts with no consents and the stored withdrawals.
    pub fn new(withdrawn: BTreeSet<String>) -> Self {
        Self { given: Vec::new(), withdrawn }
    }

    /// Machines whose standing rules are suspended until the next consent.
    pub fn withdrawn(&self) -> &BTreeSet<String> {
        &self.withdrawn
    }

    /// Replaces the machine's consent. Returns whether this restores its standing rule.
    pub fn give(&mut self, consent: Consent) -> bool {
        self.given.retain(|own| own.machine_id != consent.machine_id);
        let again = self.withdrawn.remove(&consent.machine_id);
        self.given.push(consent);
        again
    }

    /// Withdraws consent and suspends the standing rule. Returns whether either applied.
    pub fn withdraw(&mut self, machine_id: &str, rule: &Rule) -> bool {
        let (before, stood) = (self.given.len(), !rule.standing.is_empty());
        self.given.retain(|own| own.machine_id != machine_id);
        if stood {
            self.withdrawn.insert(machine_id.to_owned());
        }
        stood || self.given.len() < before
    }

    /// Who consents to this holder moving the machine for this job, if anyone does.
    pub fn find(
        &self,
        machine_id: &str,
        job: &str,
        holder: &str,
        rule: &Rule,
        now: Instant,
    ) -> Option<Message> {
        let meant = |consent: &&Consent| {
            consent.machine_id == machine_id
                && now < consent.until
                && match &consent.to {
                    ConsentScope::Job(own) => own == job,
                    ConsentScope::Holder(own) => own == holder,
                }
        };
        let stands = || !self.withdrawn.contains(machine_id) && rule.standing.iter().any(|own| own == holder);
        match self.given.iter().find(meant) {
            Some(consent) => Some(Message::verbatim(&consent.by)),
            None => stands().then(|| msg!("remote-standing-rule", "standing rule for {holder}", holder)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_consent_is_its_buyers_alone_and_a_withdrawal_holds_until_somebody_agrees_again() {
        let now = Instant::now();
        let rule = Rule { standing: vec!["acme".to_owned()], ..Rule::default() };
        let agrees = |consents: &Consents, holder: &str| consents.find("m", "b/0", holder, &rule, now);
        let consent = |to| Consent {
            machine_id: "m".to_owned(),
            to,
            until: now + Duration::from_secs(600),
            by: "anna".to_owned(),
        };
        let mut consents = Consents::default();
        assert!(!consents.give(consent(ConsentScope::Holder("bo".to_owned()))));
        assert_eq!(agrees(&consents, "bo").as_ref().map(Message::english), Some("anna"));
        assert_eq!(agrees(&consents, "bi"), None, "nobody agreed to what the next buyer asks");
        assert!(agrees(&consents, "acme").is_some());

        assert!(consents.withdraw("m", &rule));
        assert_eq!((agrees(&consents, "bo"), agrees(&consents, "acme")), (None, None));
        let mut consents = Consents::new(consents.withdrawn().clone());
        assert_eq!(agrees(&consents, "acme"), None, "after a restart neither");
        assert!(consents.give(consent(ConsentScope::Job("b/1".to_owned()))));
        assert!(agrees(&consents, "acme").is_some() && agrees(&consents, "bo").is_none());
        assert!(!consents.withdraw("m2", &Rule::default()), "nobody had agreed");
    }
}
