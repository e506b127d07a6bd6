//! Signing in and out. The node that receives the request checks the secret, and only hashes travel to the leader.
//!
//! These are not RPCs: only the web listener calls them, and it throttles them.

use super::access::{SESSION_PREFIX, fresh_token, hash, read_side, session_ended};
use super::call::boxed;
use super::status::{self, failed_with, reason, reasons, refused};
use super::{Core, operator, password};
use crate::wire::{Mapped, people as wire, registry, required};
use millpool_alliance::ledger::{Account, Actor};
use millpool_alliance::people::{AccessChange, Credential, Person, Profile, SecondStep, login};
use millpool_alliance::registry::Role;
use millpool_alliance::{Caller, Command, Reason, State};
use millpool_locales::{Locale, Translator};
use millpool_messages::{Message, msg};
use millpool_proto::{state::v1 as stored, v1, web::v1 as web};
use std::sync::Arc;
use std::time::Duration;
use tonic::{Code, Status};

/// The forwarded call that stores a person.
pub(super) const STORE_PERSON: &str = "/millpool.state.v1.Internal/StorePerson";
/// The same with their profile.
pub(super) const STORE_PROFILE: &str = "/millpool.state.v1.Internal/StoreProfile";
const RESET_LIFETIME: Duration = Duration::from_secs(3600);
/// How often a change is repeated because the same person changed meanwhile.
const ATTEMPTS_MAX: usize = 20;

/// A session that was just opened.
pub struct NewSession {
    /// Its secret, which is a bearer token.
    pub token: String,
}

/// An email with a link that sets a new password.
pub struct ResetMail {
    /// The address.
    pub to: String,
    /// The subject.
    pub subject: String,
    /// Plain text.
    pub text: String,
}

pub(super) async fn store_person(core: Core, caller: Caller, person: stored::Person) -> Result<(), Status> {
    store_profile(core, caller, stored::PutProfile { person: Some(person), profile: None }).await
}

/// Stores what a person has changed about themselves.
pub(super) async fn store_profile(core: Core, caller: Caller, put: stored::PutProfile) -> Result<(), Status> {
    let person =
        Box::new(required("person", put.person).and_then(wire::read_stored).map_err(|r| refused(&r))?);
    let own = person.company.clone().map(|id| Caller { role: person.role, id });
    let actor =
        own.map(|own| Arc::new(Actor::new(own, person.login.clone(), person.name.clone(), String::new())));
    let command = match put.profile {
        Some(profile) => Command::Access(Box::new(AccessChange::PutPerson(
            person,
            Profile::read(profile).map_err(|r| refused(&r))?,
        ))),
        None => Command::PutPerson(person),
    };
    let _turn = core.people_writes.lock().await;
    core.planner.acting(actor).execute(caller, None, command).await.map(drop).map_err(status::failure)
}

fn describe(state: &State, session: &[u8; 32], side: Option<Role>, now: i64) -> Option<web::Session> {
    let person = state.person_of_session(session, now)?;
    if let Some(step) = state.second_step(person, session) {
        let step = if step == SecondStep::Code { web::SecondStep::Code } else { web::SecondStep::Enrol };
        return Some(web::Session { second_step: step.into(), ..Default::default() });
    }
    let caller = state.identify(session, side, now)?.caller;
    Some(web::Session {
        person: Some(v1::Person {
            role: registry::role(caller.role).into(),
            company_id: caller.id.to_string(),
            ..wire::person(state, person, now)
        }),
        has_both_sides: state.other_side(person).is_some(),
        company_status: Account::of(&caller).map_or(0, |account| state.company_status(&account).wire()),
        recovery_codes_left: state
            .profile(&person.login)
            .totp
            .map_or(0, |totp| totp.recovery_codes.len() as u32),
        ..Default::default()
    })
}

impl Core {
    /// What the web app shows of a session that acts on `side`; empty if it has ended.
    pub async fn describe_session(&self, token: &str, side: &str) -> Result<web::Session, Status> {
        let find = || {
            self.consensus
                .with_view(|view| describe(&view.state.0, &hash(token), read_side(side), self.clock.now_s()))
        };
        // Without a leader, a known session still opens the app, which then shows the cluster's health.
        if let Some(session) = find().filter(|session| session.person.is_some()) {
            return Ok(session);
        }
        self.linearize().await?;
        Ok(find().unwrap_or_default())
    }

    /// Opens a password reset, if the login has a password and an email address. The old password works until it is used.
    pub async fn begin_reset(
        &self,
        request: &web::ForgotPasswordRequest,
        web_url: &str,
    ) -> Result<Option<ResetMail>, Status> {
        let (login, secret, now) =
            (login("login", &request.login).unwrap_or_default(), fresh_token()?, self.clock.now_s());
        let reset =
            Credential { sha256: hash(&secret), expires_at: now + self.clock.stretch_s(RESET_LIFETIME) };
        let address = |state: &State| {
            [state.profile(&login).email, login.clone()].into_iter().find(|text| text.contains('@'))
        };
        self.change_person(|state| {
            let person = state.people().get(&login).filter(|p| {
                !p.password_hash.is_empty() && state.caller_of(p).is_some() && address(state).is_some()
            });
            Ok(person.map(|person| Person {
                invitation: Some(reset),
                invitation_request_id: String::new(),
                ..Person::clone(person)
            }))
        })
        .await?;
        let state = self.applied();
        let translator =
            Translator::of(if request.language == "en" { Locale::English } else { Locale::Chinese });
        let text = msg!(
            "reset-mail-text",
            "Open this link within an hour to set a new password for {login}. If you did not ask for it, ignore this email.",
            login = login.as_str()
        );
        Ok(state.person_of_invitation(&reset.sha256, now).and(address(&state)).map(|to| ResetMail {
            to,
            subject: translator.text(&msg!("reset-mail-subject", "Reset your Millpool password")),
            text: format!(
                "{}\n\n{}/invitation#{secret}\n",
                translator.text(&text),
                web_url.trim_end_matches('/')
            ),
        }))
    }

    /// Who has this session, even if it still lacks its second step.
    pub async fn signed_in(&self, token: &str) -> Result<Option<v1::Person>, Status> {
        let find = || self.show(|state, now| state.person_of_session(&hash(token), now).map(|p| &**p));
        if let Some(person) = find() {
            return Ok(Some(person));
        }
        self.linearize().await?;
        Ok(find())
    }

    /// Whether no operator can sign in yet.
    pub fn needs_first_operator(&self) -> bool {
        let state = self.applied();
        let can_sign_in = |p: &Person| {
            !(p.password_hash.is_empty() && p.oidc_subject.is_empty()) && state.caller_of(p).is_some()
        };
        !state.people().values().any(|person| person.role == Role::Operator && can_sign_in(person))
    }

    /// Opens a session for a login and its password.
    pub async fn sign_in(
        &self,
        typed_login: &str,
        password: &str,
        lifetime: Duration,
    ) -> Result<NewSession, Status> {
        let wrong = || {
            sign_in_failed("password", msg!("sign-in-wrong-password", "the login or the password is wrong"))
        };
        let login = login("login", typed_login).unwrap_or_default();
        self.linearize().await?;
        let checked = self
            .applied()
            .people()
            .get(&login)
            .map(|person| person.password_hash.clone())
            .unwrap_or_default();
        if !password::verify(password, &checked).await? {
            return Err(wrong());
        }
        self.open_session(lifetime, |state| {
            let person = state
                .people()
                .get(&login)
                .filter(|person| person.password_hash == checked)
                .ok_or_else(wrong)?;
            admitted(state, person)
        })
        .await
    }

    /// Opens a session for the person who is bound to an OpenID Connect subject. Failing that, it binds the person who has one of
    /// the logins that the provider has verified.
    pub async fn sign_in_subject(
        &self,
        subject: &str,
        verified_logins: &[String],
        lifetime: Duration,
    ) -> Result<NewSession, Status> {
        let unknown = || {
            sign_in_failed(
                "login",
                msg!(
                    "sign-in-unknown-identity",
                    "nobody has this identity; ask the operator for an invitation"
                ),
            )
        };
        let logins: Vec<_> =
            verified_logins.iter().filter_map(|stated| login("login", stated).ok()).collect();
        self.open_session(lifetime, |state| {
            let named = logins.iter().filter_map(|login| state.people().get(login));
            // One subject can be bound to several people, if its address has changed. The current address comes first.
            let bound = named
                .clone()
                .chain(state.people().values())
                .filter(|p| !subject.is_empty() && p.oidc_subject == subject);
            // An address can pass to someone else at the provider; a subject cannot.
            let candidates = bound.chain(named.filter(|p| p.oidc_subject.is_empty()));
            let person = candidates
                .map(|person| admitted(state, person))
                .min_by_key(Result::is_err)
                .ok_or_else(unknown)??;
            Ok(Person { oidc_subject: subject.to_owned(), invitation: None, ..person })
        })
        .await
    }

    /// Whom an invitation is for.
    pub async fn invited(&self, secret: &str) -> Result<v1::Person, Status> {
        self.linearize().await?;
        self.show(|state, now| state.person_of_invitation(&hash(secret), now).map(|p| &**p))
            .ok_or_else(invitation_ended)
    }

    /// Uses an invitation: sets the password, ends all sessions and opens a new one.
    pub async fn accept_invitation(
        &self,
        secret: &str,
        password: &str,
        lifetime: Duration,
    ) -> Result<NewSession, Status> {
        self.invited(secret).await?;
        let password_hash = password::hash("password", password).await?;
        self.open_session(lifetime, |state| {
            let person =
                state.person_of_invitation(&hash(secret), self.clock.now_s()).ok_or_else(invitation_ended)?;
            Ok(Person {
                password_hash: password_hash.clone(),
                invitation: None,
                sessions: Vec::new(),
                ..Person::clone(person)
            })
        })
        .await
    }

    /// Records an application for a buyer account. Repeating one that waits for approval succeeds and changes nothing.
    pub async fn apply(&self, application: web::ApplyRequest) -> Result<(), Status> {
        let login = login("person.login", &application.login).map_err(|r| refused(&r))?;
        let person = Person {
            company_name: application.company_name.trim().to_owned(),
            application_note: application.note.split_whitespace().collect::<Vec<_>>().join(" "),
            password_hash: password::hash("password", &application.password).await?,
            ..Person::new(login, application.name.trim().to_owned(), Role::Buyer, self.clock.now_s())
        };
        let stored = self.store(&person, None).await;
        if stored.as_ref().is_err_and(|status| status.code() == Code::AlreadyExists) {
            self.linearize().await?;
            let waiting = self.applied().people().get(&person.login).cloned().filter(|old| {
                old.company.is_none()
                    && (&old.name, &old.company_name, &old.application_note)
                        == (&person.name, &person.company_name, &person.application_note)
            });
            let first_hash = waiting.as_ref().map_or("", |old| &old.password_hash);
            if password::verify(&application.password, first_hash).await? {
                return Ok(());
            }
        }
        stored
    }

    /// Changes the password of the person who has this session, and ends their other sessions.
    pub async fn change_password(
        &self,
        token: &str,
        request: &web::ChangePasswordRequest,
    ) -> Result<(), Status> {
        let session = hash(token);
        let holder = |state: &State| {
            state
                .person_of_session(&session, self.clock.now_s())
                .filter(|p| state.second_step(p, &session).is_none())
                .cloned()
                .ok_or_else(session_ended)
        };
        self.linearize().await?;
        let checked = holder(&self.applied())?.password_hash.clone();
        if !password::verify(&request.password, &checked).await? {
            return Err(wrong_current_password());
        }
        let password_hash = password::hash("new_password", &request.new_password).await?;
        self.change_person(|state| {
            let mut person = Person {
                password_hash: password_hash.clone(),
                invitation: None,
                ..Person::clone(&*holder(state)?)
            };
            person.sessions.retain(|open| open.sha256 == session);
            Ok(Some(person))
        })
        .await
    }

    /// Ends a session on every node.
    pub async fn sign_out(&self, token: &str) -> Result<(), Status> {
        let session = hash(token);
        self.change_person(|state| {
            let mut person =
                state.person_of_session(&session, self.clock.now_s()).map(|person| Person::clone(person));
            person.iter_mut().for_each(|person| person.sessions.retain(|open| open.sha256 != session));
            Ok(person)
        })
        .await
    }

    fn show(&self, find: impl FnOnce(&State, i64) -> Option<&Person>) -> Option<v1::Person> {
        let now = self.clock.now_s();
        self.consensus
            .with_view(|view| find(&view.state.0, now).map(|person| wire::person(&view.state.0, person, now)))
    }

    async fn open_session(
        &self,
        lifetime: Duration,
        person: impl Fn(&State) -> Result<Person, Status>,
    ) -> Result<NewSession, Status> {
        let (token, now) = (format!("{SESSION_PREFIX}{}", fresh_token()?), self.clock.now_s());
        let session = Credential { sha256: hash(&token), expires_at: now + self.clock.stretch_s(lifetime) };
        self.change_person(|state| {
            // An attempt whose response was lost may have opened it.
            if state.person_of_session(&session.sha256, now).is_some() {
                return Ok(None);
            }
            let mut person = person(state)?;
            person.open_session(session, now);
            Ok(Some(person))
        })
        .await?;
        Ok(NewSession { token })
    }

    /// Stores what `change` makes of the current state, if anything, and waits until this node has applied it.
    async fn change_person(
        &self,
        change: impl Fn(&State) -> Result<Option<Person>, Status>,
    ) -> Result<(), Status> {
        self.change_profile(|state| Ok(change(state)?.map(|person| (person, None)))).await
    }

    /// The same, with the person's profile if that changes too.
    pub(super) async fn change_profile(
        &self,
        change: impl Fn(&State) -> Result<Option<(Person, Option<Profile>)>, Status>,
    ) -> Result<(), Status> {
        for _ in 0..ATTEMPTS_MAX {
            self.linearize().await?;
            let Some((person, profile)) = change(&self.applied())? else { return Ok(()) };
            match self.store(&person, profile).await {
                Err(status) if reason(&status).as_deref() == Some(Reason::RevisionMismatch.code()) => {}
                Err(status) => return Err(status),
                Ok(()) => return self.linearize().await,
            }
        }
        Err(status::failure(crate::planner::Failure::Overloaded))
    }

    async fn store(&self, person: &Person, profile: Option<Profile>) -> Result<(), Status> {
        self.linearize().await?;
        if profile.is_some() {
            let put = stored::PutProfile { person: Some(wire::stored(person)), profile: profile.wire() };
            return self.on_leader(STORE_PROFILE, &operator(), put, boxed!(store_profile)).await;
        }
        self.on_leader(STORE_PERSON, &operator(), wire::stored(person), boxed!(store_person)).await
    }
}

/// The person, if they may sign in. Only someone who has proved who they are learns why not.
fn admitted(state: &State, person: &Person) -> Result<Person, Status> {
    let (reason, message) = match (&person.company, state.caller_of(person)) {
        (_, Some(_)) => return Ok(person.clone()),
        (None, _) => (
            reasons::NOT_APPROVED,
            msg!("sign-in-not-approved", "your application is waiting for the operator's approval"),
        ),
        _ if !person.disabled => (
            reasons::DISABLED,
            msg!(
                "sign-in-company-inactive",
                "your company is suspended or has left; contact the alliance's operator"
            ),
        ),
        _ => (
            reasons::DISABLED,
            msg!("sign-in-disabled", "your account is disabled; contact the alliance's operator"),
        ),
    };
    Err(failed_with(Code::PermissionDenied, reason, message, &[]))
}

pub(super) fn sign_in_failed(field: &str, message: Message) -> Status {
    failed_with(Code::Unauthenticated, reasons::SIGN_IN_FAILED, message, &[("field", field.to_owned())])
}

fn invitation_ended() -> Status {
    sign_in_failed(
        "invitation",
        msg!(
            "sign-in-invitation-ended",
            "this invitation is used or has expired; ask the operator for a new one"
        ),
    )
}

pub(super) fn wrong_current_password() -> Status {
    sign_in_failed("password", msg!("sign-in-wrong-current-password", "the current password is wrong"))
}
