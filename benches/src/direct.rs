//! The state machine without a cluster.

use millpool_alliance::fulfilment::Rules;
use millpool_alliance::overtime::OvertimeTerms;
use millpool_alliance::registry::{Policy, Role};
use millpool_alliance::zone::ZoneOffsets;
use millpool_alliance::{Caller, Command, Entry, Format, MemberId, Outcome, PrincipalId, Refusal, State};
use millpool_demo::alliance::{Alliance, TIME_ZONE};
use millpool_proto::v1;
use millpool_scheduler_store::operator;
use millpool_scheduler_store::wire::registry;

/// A Monday, 06:00 in the alliance's time zone.
pub(crate) const START_S: i64 = 1_764_540_000;

/// The state with an alliance's members, plants, machines and offers.
pub(crate) fn register(alliance: &Alliance) -> Result<State, Refusal> {
    let (Alliance { members, plants, machines, offers, .. }, mut state) =
        (alliance.clone(), State::default());
    let mut put = |command| apply(&mut state, alliance.blueprint.start_s, command);
    put(Command::RaiseFormat { to: Format::NEWEST })?;
    for member in members {
        put(Command::PutMember { member: registry::read_member(member)?, expected_revision: 0 })?;
    }
    for plant in plants {
        put(Command::PutPlant { plant: registry::read_plant(plant)?, expected_revision: 0 })?;
    }
    for machine in machines {
        put(Command::PutMachine { machine: registry::read_machine(machine)?, expected_revision: 0 })?;
    }
    for offer in offers {
        let mut offer = registry::read_offer(offer)?;
        offer.expand(TIME_ZONE)?;
        put(Command::CreateOffer(offer))?;
    }
    Ok(state)
}

/// Creates an offer that has terms for overtime.
pub(crate) fn lend_overtime(state: &mut State, mut offer: v1::Offer) -> Result<(), Refusal> {
    let v1::OvertimeTerms { premium_bp, for_own_orders } = offer.overtime.take().unwrap_or_default();
    let offer = registry::read_offer(offer)?;
    let zone = ZoneOffsets::resolve(TIME_ZONE, offer.shift_period(state.now()))?;
    let command = Command::lend_overtime(offer, zone, OvertimeTerms { premium_bp, for_own_orders });
    apply(state, state.now(), command).map(drop)
}

/// The recommended rules, but with a flat reserve and without learned times.
pub(crate) fn flat_rules() -> Rules {
    Rules { service_level_bp: 0, learn_times: false, ..Rules::recommended() }
}

/// Replaces the policy's rules and its flat reserve.
pub(crate) fn set_rules(state: &mut State, rules: Rules, promise_slack_s: i64) -> Result<(), Refusal> {
    let policy = Policy { fulfilment: Some(rules.into()), promise_slack_s, ..state.policy().clone() };
    apply(state, state.now(), Command::PutPolicy { expected_revision: policy.revision, policy }).map(drop)
}

/// Applies an operator's command as the next log entry.
pub(crate) fn apply(state: &mut State, at: i64, command: Command) -> Result<Outcome, Refusal> {
    state.attempt(state.revision() + 1, &Entry { at, caller: operator(), request: None, command })
}

/// Applies a member's command as the next log entry.
pub(crate) fn apply_as(
    state: &mut State,
    member: &MemberId,
    at: i64,
    command: Command,
) -> Result<Outcome, Refusal> {
    let caller = Caller { role: Role::Member, id: PrincipalId::trusted(member.as_str()) };
    state.attempt(state.revision() + 1, &Entry { at, caller, request: None, command })
}
