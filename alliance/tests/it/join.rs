//! Join tokens for agents.

use millpool_alliance::PrincipalId;
use millpool_alliance::command::Command;
use millpool_alliance::id::PlantId;
use millpool_alliance::ledger::Actor;
use millpool_alliance::people::join::JoinTicket;
use millpool_alliance::registry::Role;
use millpool_alliance::sample::{Alliance, operator};

#[test]
fn a_join_token_works_once_until_it_expires_or_is_replaced_or_revoked() {
    let a = &mut Alliance::mills(&["m1"]);
    let invite = |a: &mut Alliance, secret| {
        let (plant, expires_at) = (PlantId::trusted("ya-1"), a.now + 60);
        a.ok(
            operator(),
            Command::PutJoinTicket(JoinTicket { plant, sha256: [secret; 32], expires_at, is_used: false }),
        );
    };
    let join = |secret, token| Command::Join { ticket: [secret; 32], token: [token; 32] };
    let refused = |a: &mut Alliance, secret, why| {
        let refusal = a.refused(operator(), join(secret, 99)).to_string();
        assert!(refusal.contains(why), "{refusal}");
    };
    invite(a, 1);
    assert_eq!(a.ok(operator(), join(1, 10)), a.ok(operator(), join(1, 10)), "a retry succeeds");
    refused(a, 1, "already used");
    invite(a, 2);
    invite(a, 3);
    refused(a, 2, "unknown");
    a.now += 60;
    refused(a, 3, "expired");
    assert!(a.state.principal_of_token(&[10; 32], a.now).is_some(), "the agent keeps its access");
    invite(a, 4);
    a.ok(operator(), Command::RevokePrincipal { role: Role::Agent, id: PrincipalId::trusted("ya-1") });
    refused(a, 4, "unknown");
}

#[test]
fn whoever_invites_an_agent_is_the_issuer_of_its_token() {
    let mut alliance = Alliance::mills(&["m1"]);
    let ticket = JoinTicket {
        plant: PlantId::trusted("ya-1"),
        sha256: [1; 32],
        expires_at: alliance.now + 60,
        is_used: false,
    };
    let invitation = alliance.entry(operator(), Command::PutJoinTicket(ticket));
    let actor = Actor::new(operator(), "desk".into(), String::new(), String::new());
    alliance.revision += 1;
    alliance.state.apply_by(alliance.revision, &invitation, Some(actor)).result.unwrap();

    alliance.ok(operator(), Command::Join { ticket: [1; 32], token: [10; 32] });
    assert_eq!(alliance.state.issuer_of(&[10; 32]), Some("desk"));
}
