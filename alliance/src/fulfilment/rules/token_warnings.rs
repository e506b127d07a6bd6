//! Warning a company before one of its tokens expires.
//!
//! A warning is sent when the clock passes its time, so nothing has to record that it was sent.

use super::*;
use crate::capacity::registry::Principal;
use crate::command::Command;
use crate::people::{AccessChange, ApiToken};

const NOTICE_S: i64 = 14 * 86_400;
/// Warnings are due on the hour, so that only the first entry of an hour has to read all tokens.
const HOUR_S: i64 = 3600;

/// An API token, or the token of a buyer's or a member's principal.
struct CompanyToken<'a> {
    account: Account,
    name: &'a str,
    plant: Option<&'a PlantId>,
    expires_at: i64,
}

impl<'a> CompanyToken<'a> {
    fn issued(token: &'a ApiToken) -> Self {
        CompanyToken {
            account: token.account.clone(),
            name: &token.name,
            plant: token.rights.plant.as_ref(),
            expires_at: token.expires_at,
        }
    }

    fn of_principal(principal: &'a Principal) -> Option<Self> {
        if principal.revoked {
            return None;
        }

        Some(CompanyToken {
            account: Account::of(&Caller { role: principal.role, id: principal.id.clone() })?,
            name: principal.id.as_str(),
            plant: None,
            expires_at: principal.expires_at,
        })
    }

    fn warning(self) -> Warning {
        let summary = msg!(
            "event-token-expiring",
            "The token {name} expires at {until}; replace it before then",
            name = self.name,
            until = self.expires_at
        );
        Warning { account: self.account, plant: self.plant.cloned(), summary }
    }
}

struct Warning {
    account: Account,
    plant: Option<PlantId>,
    summary: Message,
}

fn hour_of(at: i64) -> i64 {
    at.saturating_sub(at.rem_euclid(HOUR_S))
}

fn warning_time(expires_at: i64) -> i64 {
    hour_of(expires_at.saturating_sub(NOTICE_S))
}

impl State {
    /// Whether a token that is valid until then is due to be replaced.
    pub fn expires_soon(&self, expires_at: i64) -> bool {
        (warning_time(expires_at)..expires_at).contains(&self.now)
    }

    /// When the next warning is due.
    pub(crate) fn next_token_warning(&self) -> Option<i64> {
        let times = self.company_tokens().map(|token| warning_time(token.expires_at));
        times.filter(|at| *at > self.now).min().filter(|_| self.warns_of_tokens())
    }

    /// Sends the warnings that have become due since the clock showed `before`.
    pub(crate) fn warn_of_ageing_tokens(&mut self, before: i64) {
        if hour_of(before) == hour_of(self.now) {
            return;
        }

        let due = self
            .company_tokens()
            .filter(|token| warning_time(token.expires_at) > before && self.expires_soon(token.expires_at));
        let warnings: Vec<Warning> = due.map(CompanyToken::warning).collect();

        warnings.into_iter().for_each(|warning| self.send_token_warning(warning));
    }

    /// The pass after every command: warns at once of a new token with a short life.
    pub(crate) fn warn_of_new_token(&mut self, command: &Command) {
        let token = match command {
            Command::PutPrincipal(principal) => CompanyToken::of_principal(principal),
            Command::Access(change) => match &**change {
                AccessChange::PutToken(token) => Some(CompanyToken::issued(token)),
                _ => None,
            },
            _ => None,
        };

        if let Some(token) = token.filter(|token| self.expires_soon(token.expires_at)) {
            self.send_token_warning(token.warning());
        }
    }

    fn warns_of_tokens(&self) -> bool {
        self.has(Feature::TokenWarnings)
    }

    fn company_tokens(&self) -> impl Iterator<Item = CompanyToken<'_>> {
        let principals = self.principals().values().filter_map(|it| CompanyToken::of_principal(it));
        principals.chain(self.api_tokens().map(|token| CompanyToken::issued(token)))
    }

    fn send_token_warning(&mut self, Warning { account, plant, summary }: Warning) {
        if !self.warns_of_tokens() {
            return;
        }
        self.alert(&account, &summary, |_| {});

        // A token for one plant reads only that plant's events, and must see its own warning.
        let number = self.feed_of(&account).last.number;
        if let Some(item) = self.feeds.items.get_mut(&(account, number)) {
            Arc::make_mut(item).plants.extend(plant);
        }
    }
}
