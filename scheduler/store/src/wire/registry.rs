//! Members, plants, machines, offers, principals and the policy.

use super::catalogue::named_class;
pub use super::catalogue::{class, read_class};
use super::convert::{present, unless_default, unsigned, windows};
use super::{Mapped, narrow, nonzero, required, unknown_enum};
use millpool_alliance::command::{Caller, Disturbed};
use millpool_alliance::fulfilment::Rules;
use millpool_alliance::ledger::CommercialRules;
use millpool_alliance::line::{MachineState, Station};
use millpool_alliance::offer::{Offer, Shift};
use millpool_alliance::registry::{
    Changeover, Machine, Member, Plant, Policy, PowerModel, Principal, Role, Size, TransportTariff,
};
use millpool_alliance::{PrincipalId, Reason, Refusal, State, Window};
use millpool_messages::msg;
use millpool_proto::{state::v1 as state, v1};
use std::sync::Arc;

structs! {
    Member => v1::Member { id, name, revision }
    Plant => v1::Plant { id, member: member_id, name, time_zone, east_m, north_m, grid_region, revision }
    Size => v1::Size { x_mm, y_mm, z_mm }
    PowerModel => v1::PowerModel { idle_w, setup_w, cutting_w }
    Changeover => v1::Changeover { from, to, seconds as unsigned }
    Machine => v1::Machine {
        power as present("machine.power"), id, plant: plant_id, name,
        class: class & class_name as named_class(&"machine.class"), axes, envelope as present("machine.envelope"),
        mass_max_g, tolerance_um, materials, material_ids, certificates, setup_families, changeovers,
        changeover_default_s as unsigned, initial_family as nonempty, rate_fen_per_hour, setup_rate_fen_per_hour,
        speed_permille as speed, revision;
        redacted, state, state_since_s, down, down_until_s
    }
    Shift => v1::Shift { weekdays, start_minute as unsigned, end_minute as unsigned }
    Offer => v1::Offer {
        id, machine: machine_id, shifts, from: from_s, until: until_s, windows, except, notice_s as unsigned,
        open as windows("offer.open"), withdrawn, revision, standing; overtime
    }
    Disturbed => v1::DisturbedOperation {
        window as present("disturbed.window"), booking: booking_id, operation, machine: machine_id,
    }
    Caller => state::Caller { role, id }
    TransportTariff => v1::TransportTariff { base_s as unsigned, s_per_km as unsigned, base_fen, fen_per_km, g_per_km }
    Policy => v1::Policy {
        transport as present("policy.transport"), fulfilment as if_enabled, operators_need_totp as flag,
        freeze_s as unsigned, lead_s as unsigned, promise_slack_s as unsigned, quote_valid_s as unsigned,
        tardiness_fen_per_minute, grid_factors, request_id_keep_s as unsigned, holds_max_per_buyer as unsigned,
        revision, history_keep_s as unsigned, day_start_s as unsigned, shift_s as unsigned, commercial as commercial,
    }
}

variants! {
    MachineState => v1::MachineState { Unknown, Off, Idle, Setup, Producing, Held, Blocked, Maintenance },
    |_| Ok(MachineState::Unknown)
}
variants! {
    Role => v1::Role { Buyer, Member, Agent, Operator, Auditor },
    |other| Err(unknown_enum("principal.role", other, "buyer, member, agent, operator or auditor"))
}

map!(mod speed, i64 => u32, |own| narrow(*own), |wire| Ok(nonzero(wire.into()).unwrap_or(1000)));
map!(mod flag, bool => Option<bool>, |own| own.then_some(true), |wire| Ok(wire.unwrap_or_default()));
map! {
    mod nonempty, Option<String> => String,
    |own| own.clone().unwrap_or_default(),
    |text| Ok(Some(text).filter(|text| !text.is_empty()))
}
map! {
    mod if_enabled, Option<Arc<Rules>> => Option<v1::FulfilmentRules>,
    |own| own.wire(),
    |wire| Mapped::read(wire.filter(|rules| rules.enabled))
}
map! {
    mod commercial, CommercialRules => Option<v1::CommercialRules>,
    |own| unless_default::wire(own),
    |wire| {
        let mut rules = wire.unwrap_or_default();
        rules.terms.get_or_insert_default();
        Mapped::read(rules)
    }
}
map! {
    Principal => state::Principal,
    |own| state::Principal { principal: Some(principal(own)), token_sha256: own.token_sha256.wire() },
    |wire| read_principal(&required("principal", wire.principal)?, &wire.token_sha256)
}

functions! {
    /// A member as the API shows it.
    pub fn member(&Member) -> v1::Member;
    /// Reads a member.
    pub fn read_member(v1::Member) -> Result<Member, Refusal>;
    /// A plant as the API shows it.
    pub fn plant(&Plant) -> v1::Plant;
    /// Reads a plant.
    pub fn read_plant(v1::Plant) -> Result<Plant, Refusal>;
    /// A window on the wire.
    pub fn window(&Window) -> v1::Window;
    /// A machine's power model.
    pub fn power(&PowerModel) -> v1::PowerModel;
    /// A machine's properties, as the log keeps them.
    pub fn machine(&Machine) -> v1::Machine;
    /// Reads a machine's properties.
    pub fn read_machine(v1::Machine) -> Result<Machine, Refusal>;
    /// A machine's reported state on the wire.
    pub fn machine_state(MachineState) -> v1::MachineState;
    /// An offer on the wire.
    pub fn offer(&Offer) -> v1::Offer;
    /// Reads an offer as it stands in the log, its windows worked out.
    pub fn read_offer(v1::Offer) -> Result<Offer, Refusal>;
    /// An operation that loses its place, on the wire.
    pub fn disturbed(&Disturbed) -> v1::DisturbedOperation;
    /// A role on the wire.
    pub fn role(Role) -> v1::Role;
    /// Reads a role.
    pub fn read_role(i32) -> Result<Role, Refusal>;
    /// Who asks, on the wire.
    pub fn caller(&Caller) -> state::Caller;
    /// A principal with the hash of its token, as the log and snapshots have it.
    pub fn principal_with_token(&Principal) -> state::Principal;
    /// Reads a principal with the hash of its token.
    pub fn read_principal_with_token(state::Principal) -> Result<Principal, Refusal>;
    /// The policy on the wire.
    pub fn policy(&Policy) -> v1::Policy;
    /// Reads the policy.
    pub fn read_policy(v1::Policy) -> Result<Policy, Refusal>;
}

/// A machine as the API shows it: its properties, and what is known of it.
pub fn station(state: &State, s: &Station, redacted: bool) -> v1::Machine {
    let mut shown = machine(&s.machine);
    if redacted {
        shown.redacted = true;
        return shown;
    }
    let (known, since) = state.known_state(s);
    shown.state = machine_state(known).into();
    shown.state_since_s = since;
    shown.down = s.down.is_some();
    shown.down_until_s = s.down.as_ref().map_or(0, |d| d.until);
    shown
}

/// Reads a machine's reported state; an unrecognised number is `Unknown`.
pub(crate) fn read_machine_state(value: i32) -> MachineState {
    MachineState::read(value).unwrap_or(MachineState::Unknown)
}

/// Reads who asks.
pub fn read_caller(c: &state::Caller) -> Result<Caller, Refusal> {
    Caller::read(c.clone())
}

/// A principal as the API shows it: without its token.
pub fn principal(p: &Principal) -> v1::Principal {
    v1::Principal {
        id: p.id.to_string(),
        role: role(p.role).into(),
        expires_at_s: p.expires_at,
        revoked: p.revoked,
    }
}

/// Reads a principal, with the hash of its token.
pub fn read_principal(p: &v1::Principal, token_sha256: &[u8]) -> Result<Principal, Refusal> {
    let token_sha256 = token_sha256.try_into().map_err(|_| {
        Refusal::of_field(
            Reason::InvalidField,
            "token_sha256",
            token_sha256.len(),
            msg!("accepted-hash-bytes", "32 bytes"),
        )
    })?;
    Ok(Principal {
        id: PrincipalId::parse(&p.id)?,
        role: read_role(p.role)?,
        token_sha256,
        expires_at: p.expires_at_s,
        revoked: p.revoked,
    })
}
