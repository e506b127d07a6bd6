//! `HolidayService`: the holidays of the alliance and of buyers.

use super::status::refused;
use super::{Core, key, path};
use crate::wire::{Mapped, required};
use millpool_alliance::holidays::{Holidays, PutHolidays};
use millpool_alliance::ledger::Account;
use millpool_alliance::registry::Role;
use millpool_alliance::{Caller, Command, PrincipalId, Reason, Refusal, State};
use millpool_messages::msg;
use millpool_proto::v1;
use std::mem::take;
use tonic::Status;

/// Refuses a buyer whose holidays the caller may not read. A company gets the same refusal whether or not it exists.
fn check_buyer(
    state: &State,
    caller: &Caller,
    field: &str,
    buyer: Option<&PrincipalId>,
) -> Result<(), Refusal> {
    let Some(id) = buyer.filter(|id| (caller.role, &caller.id) != (Role::Buyer, id)) else { return Ok(()) };
    if !matches!(caller.role, Role::Operator | Role::Auditor) {
        let accepted = msg!("accepted-own-account", "your own account");
        return Err(Refusal::of_field(Reason::NotAllowed, field, id, accepted));
    }
    state.check_account(&Account::Buyer(id.clone())).map_err(|_| Refusal::unknown(field, id))
}

pub(super) async fn get(
    core: Core,
    caller: Caller,
    request: v1::GetHolidaysRequest,
) -> Result<v1::GetHolidaysResponse, Status> {
    let buyer: Option<PrincipalId> = Mapped::read(request.buyer_id).map_err(|r| refused(&r))?;
    let view = core.read(request.consistency).await?;
    let state = &view.state.0;
    check_buyer(state, &caller, "buyer_id", buyer.as_ref()).map_err(|r| refused(&r))?;
    Ok(v1::GetHolidaysResponse {
        header: Some(core.header(view.revision)),
        holidays: state.holidays_of(buyer.as_ref()).wire(),
        alliance_days: state.holidays_of(None).days.wire(),
    })
}

pub(super) async fn put(
    core: Core,
    caller: Caller,
    mut request: v1::PutHolidaysRequest,
) -> Result<v1::PutHolidaysResponse, Status> {
    let request_id = take(&mut request.request_id);
    let key = (!request.preview).then(|| key(path::PutHolidays, &request_id, &request)).transpose()?;
    let holidays =
        required("holidays", request.holidays).and_then(Holidays::read).map_err(|r| refused(&r))?;
    let mut holidays = Holidays { revision: request.expected_revision, ..holidays };
    holidays.days.sort_by_key(|special| special.day);
    core.linearize().await?;
    let state = core.applied();
    let zones = check_buyer(&state, &caller, "holidays.buyer_id", holidays.buyer.as_ref()).and_then(|()| {
        if holidays.buyer.is_some() { Ok(Vec::new()) } else { state.all_zone_offsets(core.clock.now_s()) }
    });
    let accept_disturbance = request.accept_disturbance || request.preview;
    let command = zones.map(|zones| {
        let command = PutHolidays { holidays: holidays.clone(), zones, accept_disturbance };
        Command::PutHolidays(command.into())
    });
    let (revision, planned) = core.execute_or_try(&caller, key, command).await?;
    if !request.preview {
        holidays.revision = revision;
    }
    Ok(v1::PutHolidaysResponse {
        header: Some(core.header(revision)),
        holidays: holidays.wire(),
        disturbed: core.disturbed(&caller, &planned),
    })
}
