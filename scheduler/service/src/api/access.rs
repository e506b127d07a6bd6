//! Authentication by token or session, and authorisation by the table of operations.

use super::status::{failed_with, reasons, refused};
use super::{Operation, operator};
use crate::replica::Replica;
use millpool_alliance::command::Caller;
use millpool_alliance::people::{Duties, Identity, Rights};
use millpool_alliance::registry::Role;
use millpool_alliance::{PrincipalId, Reason, Refusal};
use millpool_messages::{Message, msg};
use sha2::{Digest as _, Sha256};
use tonic::metadata::MetadataMap;
use tonic::{Code, Status};

use Role::{Agent, Auditor, Buyer, Member, Operator};

/// Session tokens begin with this, so that a development node does not take one for a claimed identity.
pub(super) const SESSION_PREFIX: &str = "mps_";
/// The same for the API tokens that companies issue.
pub(super) const TOKEN_PREFIX: &str = "mpt_";
/// The header that says whether a person of a company with both sides acts as `member` or as `buyer`.
pub const SIDE: &str = "millpool-side";

/// Tells callers by their tokens.
#[derive(Clone, Copy, Debug)]
pub struct Access {
    /// Development on loopback: a caller is who it says it is (`buyer:acme` as the token), and an operator
    /// if it says nothing.
    pub insecure_dev: bool,
}

impl Access {
    /// Refuses one whom another node has admitted, if its access has ended since: that node may be behind. `token` is what
    /// the caller's token hashes to.
    pub(super) fn grant_again(
        &self,
        caller: &Caller,
        token: &[u8],
        replica: &Replica,
        now: i64,
    ) -> Result<Grant, Status> {
        let (state, sha256) = (&replica.0, <[u8; 32]>::try_from(token).ok());
        let known = sha256.and_then(|sha256| state.identify(&sha256, Some(caller.role), now));
        if let Some(identity) = known.filter(|identity| identity.caller == *caller) {
            return Ok(Grant { identity, token: sha256 });
        }

        let is_good = self.insecure_dev || state.join_ticket(token).is_some();
        let identity =
            state.identify_principal(caller.clone()).filter(|_| is_good).ok_or_else(token_ended)?;
        Ok(Grant { identity, token: None })
    }

    /// Who calls. O(log n) in the number of principals.
    pub(super) fn grant(&self, metadata: &MetadataMap, replica: &Replica, now: i64) -> Result<Grant, Status> {
        let believed = |caller| {
            replica
                .0
                .identify_principal(caller)
                .map(|identity| Grant { identity, token: None })
                .ok_or_else(token_ended)
        };
        let known = |token: &str, side| {
            let sha256 = hash(token);
            replica.0.identify(&sha256, side, now).map(|identity| Grant { identity, token: Some(sha256) })
        };
        match bearer(metadata) {
            None if self.insecure_dev => believed(operator()),
            None => Err(unauthenticated(msg!("token-missing", "the call carries no bearer token"))),
            Some(token) if token.starts_with(SESSION_PREFIX) => {
                let side = metadata.get(SIDE).and_then(|side| read_side(side.to_str().ok()?));
                known(token, side).ok_or_else(session_ended)
            }
            Some(claimed) if self.insecure_dev && !claimed.starts_with(TOKEN_PREFIX) => {
                believed(claim(claimed)?)
            }
            Some(token) => known(token, None).ok_or_else(|| {
                unauthenticated(msg!("token-unknown", "the token is unknown, expired or revoked"))
            }),
        }
    }
}

/// The identity behind a request.
pub(super) struct Grant {
    pub(super) identity: Identity,
    /// The hash of its token or session; None for a claim in development.
    pub(super) token: Option<[u8; 32]>,
}

impl Grant {
    /// Refuses an identity that the operation's row does not admit.
    pub(super) fn authorise(&self, path: &str) -> Result<(), Status> {
        let Identity { caller, rights, .. } = &self.identity;
        let row =
            Operation::of(path).and_then(|operation| Some((operation, operation.duties_of(caller.role)?)));
        let Some((operation, duties)) = row else { return allow(path, caller) };
        require(rights, duties)?;
        match rights.plant.as_ref().filter(|_| !operation.serves_one_plant()) {
            Some(plant) => Err(denied(msg!(
                "access-whole-company",
                "this concerns the whole company, and your access is limited to {plant}; ask your company's administrator",
                plant
            ))),
            None => Ok(()),
        }
    }
}

/// Somebody who is served for long: admitted once, and looked at again.
pub struct Standing {
    pub(super) caller: Caller,
    pub(super) rights: Rights,
    /// What its token hashes to; None in development, where callers need none.
    pub(super) token: Option<[u8; 32]>,
}

impl Standing {
    /// Refuses one whose access has ended or changed since.
    pub fn check(&self, replica: &Replica, now: i64) -> Result<(), Status> {
        let current = match &self.token {
            Some(token) => replica.0.identify(token, Some(self.caller.role), now),
            None => replica.0.identify_principal(self.caller.clone()),
        };
        let current = current.ok_or_else(token_ended)?;
        match current.caller == self.caller && current.rights == self.rights {
            true => Ok(()),
            false => Err(denied(msg!("access-changed", "your rights have changed; connect again"))),
        }
    }
}

/// Refuses rights that include none of these duties.
pub(super) fn require(rights: &Rights, duties: Duties) -> Result<(), Status> {
    if rights.allow(duties) {
        return Ok(());
    }
    if rights.duties == Duties::FORMER {
        return Err(denied(msg!(
            "access-company-left",
            "your company has left the alliance, and can only read its statements"
        )));
    }
    let names = duties.or(Duties::ADMIN).names().map(|duty| msg!("duty", "{duty}", duty));
    let duties = names.reduce(either).unwrap_or_else(|| Message::verbatim(""));
    Err(denied(msg!(
        "access-needs-duty",
        "this needs the role {duties}; ask your company's administrator",
        duties
    )))
}

fn denied(message: Message) -> Status {
    refused(&Refusal { field: "authorization".into(), ..Refusal::new(Reason::NotAllowed, message) })
}

fn either(first: Message, second: Message) -> Message {
    msg!("either", "{first} or {second}", first, second)
}

/// The role that a value of [`SIDE`] names.
pub(super) fn read_side(side: &str) -> Option<Role> {
    match side {
        "buyer" => Some(Buyer),
        "member" => Some(Member),
        _ => None,
    }
}

pub(super) fn token_ended() -> Status {
    unauthenticated(msg!("token-ended", "the token has expired, or was revoked or replaced"))
}

/// Refuses a caller whose role the table does not admit to `path`.
fn allow(path: &str, caller: &Caller) -> Result<(), Status> {
    let admitted = Operation::of(path).map_or(&[][..], |operation| operation.roles);
    if admitted.contains(&caller.role) {
        return Ok(());
    }
    let name = |role: &Role| msg!("role", "{role}", role = format!("{role:?}").to_lowercase());
    let roles = admitted.iter().map(name).reduce(either).unwrap_or_else(|| Message::verbatim(""));
    Err(refused(&Refusal::of_field(
        Reason::NotAllowed,
        "authorization",
        format!("{:?} {}", caller.role, caller.id).to_lowercase(),
        msg!("accepted-role", "a token with the role {roles}", roles),
    )))
}

/// The token that a call carries.
pub(super) fn bearer(metadata: &MetadataMap) -> Option<&str> {
    let header = metadata.get("authorization").map(|v| v.to_str().unwrap_or_default())?;
    header.strip_prefix("Bearer ").or_else(|| header.strip_prefix("bearer "))
}

/// 256 random bits, as text.
pub(super) fn fresh_token() -> Result<String, Status> {
    let mut bytes = [0_u8; 32];
    getrandom::fill(&mut bytes).map_err(|e| Status::internal(format!("no randomness: {e}")))?;
    Ok(hex::encode(bytes))
}

pub(super) fn session_ended() -> Status {
    unauthenticated(msg!("token-session-ended", "your session has ended; sign in again"))
}

/// SHA-256 of a token: all that is ever stored of it.
pub fn hash(token: &str) -> [u8; 32] {
    Sha256::digest(token.as_bytes()).into()
}

fn claim(claimed: &str) -> Result<Caller, Status> {
    let (role, id) = claimed.split_once(':').unwrap_or((claimed, "operator"));
    let role = match role {
        "buyer" => Buyer,
        "member" => Member,
        "agent" => Agent,
        "operator" => Operator,
        "auditor" => Auditor,
        _ => {
            return Err(unauthenticated(msg!(
                "token-development-form",
                "with --insecure-dev a token is ROLE:ID, e.g. buyer:acme; roles: buyer, member, agent, operator, auditor"
            )));
        }
    };
    let id = PrincipalId::parse(id).map_err(|refusal| refused(&refusal))?;
    Ok(Caller { role, id })
}

fn unauthenticated(message: Message) -> Status {
    failed_with(Code::Unauthenticated, reasons::UNAUTHENTICATED, message, &[])
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::TABLE;
    use millpool_alliance::registry::Principal;
    use millpool_alliance::{Command, Entry};
    use prost::Message as _;
    use prost_types::FileDescriptorSet;

    /// Every RPC of every service but the peers' has its row, and no row is without its RPC.
    #[test]
    fn the_table_names_every_rpc_and_no_other() {
        let files = FileDescriptorSet::decode(millpool_proto::DESCRIPTORS).unwrap();
        let mut rpcs: Vec<String> = files
            .file
            .iter()
            .flat_map(|f| f.service.iter().map(move |s| (f.package(), s)))
            .filter(|(_, s)| !s.name().starts_with("Peer"))
            .flat_map(|(package, s)| {
                s.method.iter().map(move |m| format!("/{package}.{}/{}", s.name(), m.name()))
            })
            .collect();
        let mut rows: Vec<String> = TABLE.iter().map(|(path, _)| (*path).to_owned()).collect();
        rpcs.sort();
        rows.sort();
        assert_eq!(rows, rpcs);
    }

    #[test]
    fn each_role_is_admitted_where_the_table_says_and_nowhere_else() {
        for (path, roles) in TABLE {
            for role in [Buyer, Member, Agent, Operator, Auditor] {
                let caller = Caller { role, id: PrincipalId::trusted("x") };
                assert_eq!(allow(path, &caller).is_ok(), roles.contains(&role), "{role:?} {path}");
            }
        }
        assert!(allow("/millpool.v1.Nothing/Here", &operator()).is_err());
    }

    #[test]
    fn a_replaced_token_is_good_no_more_wherever_it_was_let_in() {
        let mut replica = Replica::default();
        let caller = Caller { role: Buyer, id: PrincipalId::trusted("bo") };
        for (revision, token) in [(1, "old"), (2, "new")] {
            let (id, token_sha256) = (caller.id.clone(), hash(token));
            let principal = Principal { id, role: Buyer, token_sha256, expires_at: 10, revoked: false };
            let command = Command::PutPrincipal(principal);
            let entry = Entry { at: 0, caller: operator(), request: None, command };
            replica.0.apply(revision, &entry).result.unwrap();
        }
        let access = Access { insecure_dev: false };
        let readmits = |token: &[u8], now| access.grant_again(&caller, token, &replica, now).is_ok();
        assert!(readmits(&hash("new"), 9) && !readmits(&hash("new"), 10));
        assert!(!readmits(&hash("old"), 9));
        assert!(!readmits(&[], 9));
    }

    #[test]
    fn without_a_token_nobody_is_anybody_but_in_development() {
        let (none, replica) = (MetadataMap::new(), Replica::default());
        assert!(Access { insecure_dev: false }.grant(&none, &replica, 0).is_err());
        assert_eq!(
            Access { insecure_dev: true }.grant(&none, &replica, 0).unwrap().identity.caller,
            operator()
        );
        let mut bearer = MetadataMap::new();
        bearer.insert("authorization", "Bearer buyer:acme".parse().unwrap());
        assert!(Access { insecure_dev: false }.grant(&bearer, &replica, 0).is_err());
        assert_eq!(
            Access { insecure_dev: true }.grant(&bearer, &replica, 0).unwrap().identity.caller.role,
            Buyer
        );
    }
}
