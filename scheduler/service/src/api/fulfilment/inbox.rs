//! `InboxService`, and unread messages as their reader sees them.

use crate::api::status::refused;
use crate::api::{Core, key, path};
use millpool_alliance::fulfilment::reminders::{MarkRead, Unread};
use millpool_alliance::{BookingId, Caller, Command, State};
use millpool_proto::v1;
use std::mem::take;
use tonic::Status;

/// None unless the messages are for the caller.
pub(super) fn shown(state: &State, caller: &Caller, unread: &Unread) -> Option<v1::UnreadMessages> {
    let t = state.traveller(unread.booking)?;
    let party =
        state.party(caller, t).filter(|party| party.account == unread.reader && party.sees(t, unread.job))?;
    let (job, order) = (t.job(unread.job)?, &state.bookings().get(&t.booking)?.order);
    let last = t.timeline.iter().rfind(|event| unread.events.last() == Some(&event.number))?;
    let known = |text: &str| if party.knows_buyer(t) { text.to_owned() } else { String::new() };
    Some(v1::UnreadMessages {
        booking_id: job.lot.to_string(),
        job_id: job.id,
        plant_id: job.plant.to_string(),
        count: unread.events.len() as u32,
        last_event: last.number,
        at_s: last.at,
        author_name: known(&state.company_name(last.author.as_ref()?)),
        text: last.text.clone(),
        reference: known(&order.reference),
        part: known(order.part_name().0),
    })
}

pub(crate) async fn mark_read(
    core: Core,
    caller: Caller,
    mut request: v1::MarkMessagesReadRequest,
) -> Result<v1::MarkMessagesReadResponse, Status> {
    let key = key(path::MarkMessagesRead, &take(&mut request.request_id), &request)?;
    let booking = BookingId::parse(&request.booking_id).map_err(|r| refused(&r))?;
    let read = MarkRead { booking, job: request.job_id, last_event: request.last_event };
    let outcome = core.execute(caller, key, Command::MarkRead(read)).await?;
    Ok(v1::MarkMessagesReadResponse { header: Some(core.header(outcome.revision)) })
}
