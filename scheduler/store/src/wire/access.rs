//! Protobuf mapping of rights, profiles, API tokens and memberships.

use super::convert::{boxed, present};
use super::{Mapped, required, unknown_enum};
use millpool_alliance::Refusal;
use millpool_alliance::people::{
    AccessChange, AccessImage, ApiToken, CompanyStatus, Duties, Fate, Issuer, Link, Membership, Person,
    Profile, Rights, Totp,
};
use millpool_proto::state::v1::{self as pb, access_change::Change};
use millpool_proto::v1::{self, Duty};

const DUTIES: [(Duties, Duty); 4] = [
    (Duties::ADMIN, Duty::Administrator),
    (Duties::PLANNER, Duty::Planner),
    (Duties::FLOOR, Duty::ShopFloor),
    (Duties::FINANCE, Duty::Finance),
];

structs! {
    Profile => pb::Profile { login, rights, email, totp }
    Totp => pb::Totp { secret, last_step, recovery_codes, verified_sessions }
    ApiToken => pb::ApiToken { account, name, sha256, rights, expires_at: expires_at_s }
    Issuer => pb::TokenIssuer { sha256, login }
    Membership => pb::CompanyMembership { account, status, since: since_s, reason, is_revoked }
    Link => pb::AccountLink { from, to }
    AccessImage => pb::AccessImage { profiles, tokens, issuers, memberships, links }
}
variants!(CompanyStatus => v1::CompanyStatus { Active, Suspended, Leaving, Left });
variants!(Fate => v1::WorkFate { Continues, Moves, Cancelled, NeedsOperator });
map!(message "rights", Rights => v1::Rights, |own| rights(own), |wire| read_rights(wire));

oneof! {
    mod change, "command", AccessChange => Change {
        PutPerson(person, profile) => pb::PutProfile { person as person, profile },
        RemovePerson(login, tokens) => pb::RemoveWithTokens { login, tokens },
        Link => pb::LinkCompany { member: member_id, buyer: buyer_id },
        PutToken, RevokeToken, SetStatus,
    }
}
map! {
    AccessChange => pb::AccessChange,
    |own| pb::AccessChange { change: change::wire(own) },
    |wire| change::read(wire.change)
}
map! {
    mod person, Box<Person> => Option<pb::Person>,
    |own| present::wire(&**own),
    |wire| boxed::read(required("person", wire)?)
}

fn rights(rights: &Rights) -> v1::Rights {
    let held = DUTIES.into_iter().filter(|(own, _)| rights.duties.intersects(*own));
    v1::Rights { duties: held.map(|(_, duty)| duty.into()).collect(), plant_id: rights.plant.wire() }
}

fn read_rights(wire: v1::Rights) -> Result<Rights, Refusal> {
    let mut duties = Duties::NONE;
    for number in wire.duties {
        let known = DUTIES.into_iter().find(|(_, duty)| i32::from(*duty) == number);
        duties = duties.or(known
            .ok_or_else(|| {
                unknown_enum("rights.duties", number, "administrator, planner, shop floor or finance")
            })?
            .0);
    }
    Ok(Rights::new(duties, Mapped::read(wire.plant_id)?))
}
