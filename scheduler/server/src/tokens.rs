//! Token expiry metrics, and the first operator's token, which is read from a file.

use crate::api::{self, Core};
use crate::config::Config;
use crate::durable;
use crate::leadership::takes_writes;
use millpool_alliance::command::Command;
use millpool_alliance::registry::{Principal, Role};
use millpool_alliance::{PrincipalId, State};
use std::io;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

/// How often the first operator's token is sought.
const LOOK_AGAIN: Duration = Duration::from_millis(300);
/// Shortest token of a first operator, characters.
const TOKEN_LENGTH_MIN: usize = 32;
/// A token that ends within this is told as such, seconds: there is time to bring a new one to its plant.
const TOKEN_ENDING_S: i64 = 14 * 86_400;

/// Until when an operator has access, seconds since the Unix epoch; 0 where none has been given any.
pub(crate) fn operators_until(state: &State) -> i64 {
    let operators = state.principals().values().filter(|p| p.role == Role::Operator && !p.revoked);
    operators.map(|operator| operator.expires_at).max().unwrap_or_default()
}

/// How many tokens of a role are in force, and end soon.
pub(crate) fn tokens_ending(state: &State, role: Role, now: i64) -> usize {
    let ends_soon = |p: &&Arc<Principal>| (now + 1..=now + TOKEN_ENDING_S).contains(&p.expires_at);
    state.principals().values().filter(|p| p.role == role && !p.revoked).filter(ends_soon).count()
}

/// Notes the first operator's token, so that its bearer is told to wait while the cluster forms.
pub(crate) fn note_first_token(core: &Core, config: &Config) {
    if let Some(Ok(token)) = config.operator_token_file.as_deref().map(operator_token) {
        core.first_token.get_or_init(|| api::token_hash(&token));
    }
}

/// While no operator has access, the token in the configured file makes its bearer one. The file is read again and again:
/// whoever puts it right need not restart the node.
pub(crate) async fn first_operator(core: Core, config: Config) {
    let Some(file) = config.operator_token_file else { return };

    let mut told = String::new();
    loop {
        tokio::time::sleep(LOOK_AGAIN).await;
        let now = core.clock.now_s();
        if !takes_writes(&core) || core.consensus.with_view(|view| operators_until(&view.state.0) > now) {
            continue;
        }
        match let_in(&core, &file, config.single).await {
            Ok(()) => {
                told.clear();
                tracing::info!("the first operator's token is active");
            }
            Err(why) if why != told => {
                let file = file.display();
                tracing::error!("no operator has access, and operator_token_file {file} grants none: {why}");
                told = why;
            }
            Err(_) => {}
        }
    }
}

/// Makes the bearer of the file's token an operator.
async fn let_in(core: &Core, file: &Path, may_make: bool) -> Result<(), String> {
    let token = match operator_token(file) {
        Err(e) if e.kind() == io::ErrorKind::NotFound && may_make => make_token(file),
        read => read,
    };
    let (token, now) = (token.map_err(|e| e.to_string())?, core.clock.now_s());
    let operator = core.consensus.with_view(|view| operator_by(&token, &view.state.0, now));
    let operator =
        operator.ok_or("its token was used before, and has expired or was revoked; accepted: a new one")?;
    let put = core.planner.execute(api::operator(), None, Command::PutPrincipal(operator)).await;
    put.map(drop).map_err(|e| e.to_string())
}

/// The operator that a token makes. None if it did so before: it may have been revoked, or replaced. That is known for
/// good by the id, which is made of the token and stays when the operator is given another one.
fn operator_by(token: &str, state: &State, now: i64) -> Option<Principal> {
    let token_sha256 = api::token_hash(token);
    let id = PrincipalId::trusted(&format!("operator-{}", hex::encode(&token_sha256[..4])));
    let is_new = state.principals().get(&(Role::Operator, id.clone())).is_none();
    let expires_at = now + 10 * 366 * 86_400;
    is_new.then_some(Principal { id, role: Role::Operator, token_sha256, expires_at, revoked: false })
}

/// The token in a file.
pub(crate) fn operator_token(file: &Path) -> io::Result<String> {
    let token = millpool_files::text(file)?.trim().to_owned();
    match token.len() {
        TOKEN_LENGTH_MIN.. => Ok(token),
        length => {
            let what = format!("its token has {length} characters; accepted: {TOKEN_LENGTH_MIN} or more");
            Err(io::Error::new(io::ErrorKind::InvalidData, what))
        }
    }
}

/// 256 random bits, as text.
pub(crate) fn random_token() -> io::Result<String> {
    let mut random = [0_u8; 32];
    getrandom::fill(&mut random).map_err(io::Error::other)?;
    Ok(hex::encode(random))
}

/// A new token, in a file that only this user reads. It is there whole, or not at all.
fn make_token(file: &Path) -> io::Result<String> {
    let token = random_token()?;
    let unfinished = file.with_extension("unfinished");
    if unfinished.try_exists()? {
        std::fs::remove_file(&unfinished)?;
    }
    durable::write_new(&unfinished, &[format!("{token}\n").into()])?;
    std::fs::rename(&unfinished, file)?;
    durable::sync_name(file)?;
    tracing::info!(file = %file.display(), "created the first operator's token");
    Ok(token)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::Flags;
    use crate::serve::check_files;
    use clap::Parser as _;
    use millpool_alliance::Entry;
    use std::os::unix::fs::PermissionsExt as _;

    const TOKEN: &str = "0123456789abcdef0123456789abcdef";

    /// Applies a command, and says until when there is an operator.
    fn after(state: &mut State, at: i64, command: Command) -> i64 {
        let entry = Entry { at, caller: api::operator(), request: None, command };
        state.apply(state.revision() + 1, &entry).result.unwrap();
        operators_until(state)
    }

    #[test]
    fn a_file_lets_an_operator_in_once_and_another_only_by_a_new_token() {
        let mut state = State::default();
        assert_eq!(operators_until(&state), 0);
        let first = operator_by(TOKEN, &state, 100).unwrap();
        let (id, role) = (first.id.clone(), first.role);
        assert_eq!(after(&mut state, 100, Command::PutPrincipal(first.clone())), first.expires_at);
        let second = Principal {
            id: PrincipalId::trusted("second"),
            token_sha256: api::token_hash("another"),
            expires_at: 200,
            ..first.clone()
        };
        after(&mut state, 100, Command::PutPrincipal(second));

        // Its token is replaced, or it is revoked: either way it does not come back when the other one's has ended.
        let mut replaced = state.clone();
        let renewed = Principal { token_sha256: api::token_hash("renewed"), expires_at: 150, ..first };
        assert_eq!(after(&mut replaced, 100, Command::PutPrincipal(renewed)), 200);
        assert_eq!(after(&mut state, 100, Command::RevokePrincipal { role, id }), 200);
        for mut state in [state, replaced] {
            assert_eq!(operator_by(TOKEN, &state, 300), None);
            let new = operator_by("fedcba9876543210fedcba9876543210", &state, 300).unwrap();
            assert_eq!(after(&mut state, 300, Command::PutPrincipal(new.clone())), new.expires_at);
        }
    }

    #[test]
    fn tokens_that_end_soon_are_counted_by_role() {
        let mut state = State::default();
        let (now, day) = (100, 86_400);
        for (id, role, days) in [
            ("p-1", Role::Agent, 13),
            ("p-2", Role::Agent, 14),
            ("p-3", Role::Agent, 400),
            ("acme", Role::Member, 1),
            ("bo", Role::Buyer, 90),
        ] {
            let id = PrincipalId::trusted(id);
            let token_sha256 = api::token_hash(id.as_str());
            let principal =
                Principal { id, role, token_sha256, expires_at: now + days * day, revoked: false };
            after(&mut state, now, Command::PutPrincipal(principal));
        }
        let ending = |state: &State, now| {
            [Role::Agent, Role::Member, Role::Buyer].map(|role| tokens_ending(state, role, now))
        };
        assert_eq!(ending(&state, now), [2, 1, 0]);
        assert_eq!(ending(&state, now + day), [2, 0, 0], "what has ended ends no more");
        let revoked = Command::RevokePrincipal { role: Role::Agent, id: PrincipalId::trusted("p-1") };
        after(&mut state, now, revoked);
        assert_eq!(ending(&state, now), [1, 1, 0]);
    }

    #[test]
    fn a_token_is_made_whole_also_where_an_earlier_try_was_cut_short() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("operator.token");
        std::fs::write(file.with_extension("unfinished"), b"01").unwrap();
        let token = make_token(&file).unwrap();
        assert_eq!((token.len(), operator_token(&file).unwrap()), (64, token.clone()));
        assert_eq!(file.metadata().unwrap().permissions().mode() & 0o077, 0);
        assert_eq!(std::fs::read_dir(folder.path()).unwrap().count(), 1);
        std::fs::write(&file, b"").unwrap();
        // Whoever asks for a check of the settings is told, too.
        let flags = ["millpool-scheduler", "--single", "--operator-token-file", file.to_str().unwrap()];
        let refused = check_files(&Config::load(Flags::parse_from(flags)).unwrap()).unwrap_err().to_string();
        assert!(refused.contains("operator_token_file") && refused.contains("32 or more"), "{refused}");
    }
}
