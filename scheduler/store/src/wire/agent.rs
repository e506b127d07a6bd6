//! Protobuf mapping of agents' events and dispatch lists.

use super::convert::{present, tolerant, unsigned};
use super::registry::{power, window};
use super::{Mapped, narrow};
use crate::injected::{Bug, planted};
use millpool_alliance::BookingId;
use millpool_alliance::command::{Event, Happening, Left};
use millpool_alliance::fulfilment::{FirstArticle, JobStage};
use millpool_alliance::line::{Occupation, Phase, Station};
use millpool_alliance::{PlantId, Refusal, State, price};
use millpool_proto::v1::{self, agent_event::What};

structs! { mod report, Event => v1::AgentEvent { seq, at & what: at_ms & what as timed, machine: machine_id } }
map!(message "event", Event => v1::AgentEvent, |own| report::wire(own), |wire| report::read(wire));

oneof! {
    mod happening, "event.what", Happening => What {
        State(state): StateChanged => v1::StateChanged { state },
        Started: OperationStarted => v1::OperationStarted { booking: booking_id as reported, operation },
        Progress: OperationProgress => v1::OperationProgress {
            booking: booking_id as reported, operation, pieces_good, expected_end: expected_end_s,
            left: left_at_s & left_s as left,
        },
        Paused: OperationPaused => v1::OperationPaused {
            booking: booking_id as reported, operation, pieces_good, expected_until: resumes_at_s,
        },
        Finished: OperationFinished => v1::OperationFinished {
            booking: booking_id as reported, operation, pieces_good, pieces_scrapped, measured_s as unsigned, energy_wh,
            energy_measured, by_hand; count_source
        },
        Scrapped: OperationScrapped => v1::OperationScrapped {
            booking: booking_id as reported, operation, pieces_scrapped, reason,
        },
        Down: MachineDown => v1::MachineDown {
            reason, typed_reason as tolerant, expected_until: expected_until_s, is_over,
        },
        Up: MachineUp => v1::MachineUp {},
        Operated: RemoteAnswered => v1::RemoteAnswered {
            outcome as present("remote_answered.outcome"), session: session_id, nonce, taken_back,
        },
        Gap: EvidenceGap => v1::EvidenceGap { seconds: from_ms & until_ms as length; reason },
    }
}

map!(mod reported, BookingId => String, |own| own.to_string(), |text| BookingId::parse_reported(&text));
map! {
    mod left, Option<Left> => (i64, i64),
    |own| own.map_or((0, 0), |left| (left.at, left.work_s)),
    |(at, work_s)| Ok((at != 0).then_some(Left { at, work_s }))
}

// The log keeps only a gap's length; the operator is told its times and reason when it arrives.
map! {
    mod length, i64 => (i64, i64),
    |seconds| (0, seconds.saturating_mul(1000)),
    |(from_ms, until_ms)| Ok(until_ms.saturating_sub(from_ms).max(0) / 1000)
}

// An event's time and content. A gap is moved so that it ends at that time.
map! {
    mod timed, i64, Happening => (i64, Option<What>),
    |at, own| {
        let (at_ms, mut what) = (at.saturating_mul(1000), happening::wire(own));
        if let (Happening::Gap { seconds }, Some(What::EvidenceGap(gap))) = (own, &mut what) {
            (gap.from_ms, gap.until_ms) = ((at - seconds).saturating_mul(1000), at_ms);
        }
        (at_ms, what)
    },
    |(at_ms, what)| Ok((at_ms.div_euclid(1000), happening::read(what)?))
}

functions! {
    /// Reads an event.
    pub fn read_event(v1::AgentEvent) -> Result<Event, Refusal>;
    /// An event as the log keeps it.
    pub fn event(&Event) -> v1::AgentEvent;
}

/// A plant's work: what is planned and in hand on its machines, and what other work was begun after.
pub fn dispatch_list(state: &State, plant: &PlantId) -> v1::DispatchList {
    let stations = || state.stations().values().filter(|s| s.machine.plant == *plant);
    v1::DispatchList {
        plant_id: plant.to_string(),
        revision: state.revision(),
        items: stations().flat_map(|s| s.line.iter().filter_map(|o| item(state, s, o))).collect(),
        overtaken: stations()
            .flat_map(|s| state.overtaken(s).filter_map(|o| item(state, s, &o)))
            .map(|item| v1::DispatchItem { overtaken: true, paused: true, running: false, ..item })
            .collect(),
        changeovers: stations().flat_map(|s| changeovers(s, state.now())).collect(),
    }
}

/// The changeovers on a machine that belong to no booking and have not ended by `from`.
pub fn changeovers(station: &Station, from: i64) -> impl Iterator<Item = v1::PlannedChangeover> + '_ {
    let is_to_come = move |o: &&Occupation| o.phase == Phase::Planned && o.end > from && o.changeover_s > 0;
    station.line.iter().filter(is_to_come).filter(|o| o.operation().is_none()).map(|o| {
        v1::PlannedChangeover {
            machine_id: station.id().to_string(),
            window: Some(window(&o.window())),
            setup_family: o.family.to_string(),
            changeover_s: narrow(o.changeover_s),
        }
    })
}

fn item(state: &State, station: &Station, o: &Occupation) -> Option<v1::DispatchItem> {
    let (id, operation) = o.operation().filter(|_| o.phase != Phase::Done)?;
    let booking = state.bookings().get(&id).filter(|booking| booking.is_listed(operation))?;
    if planted(Bug::ListForgetful) && operation == 1 {
        return None;
    }
    let wanted = booking.order.route.get(operation as usize)?;
    let pieces = booking.pieces_for(operation);
    let changeover_s = booking.steps[operation as usize].place.as_ref()?.changeover_s;
    let before = operation.checked_sub(1).and_then(|before| booking.steps.get(before as usize));
    Some(v1::DispatchItem {
        machine_id: station.id().to_string(),
        booking_id: id.to_string(),
        operation,
        start_s: o.start,
        end_s: o.end,
        setup_family: wanted.setup_family.clone(),
        setup_s: narrow(changeover_s + wanted.setup_s),
        run_s: narrow(price::reckon(wanted, pieces, &station.machine).run_s),
        quantity: narrow(booking.order.quantity),
        material: booking.order.material.clone(),
        is_slot: booking.order.is_slot(),
        frozen: booking.order.is_slot() || o.phase != Phase::Planned || state.is_frozen(station, o.window()),
        running: o.phase == Phase::Running,
        paused: o.phase == Phase::Paused,
        pieces_made: booking.steps[operation as usize].pieces_so_far(),
        splittable: o.splittable,
        overtaken: false,
        lost_s: booking.lost_at(operation).unwrap_or(0),
        pieces: narrow(pieces),
        power: Some(power(&station.machine.power)).filter(|power| *power != v1::PowerModel::default()),
        waits_for_part: before.is_some_and(|step| step.is_unbegun(state.now())),
        pauses_between_pieces: wanted.between_pieces,
        wait_s: narrow(wanted.wait_s),
        outside_step: wanted.outside_step.clone(),
        notices: notices(state, id, operation),
        can_start_now: false,
        late_s: state.late_s(booking, state.now()),
        own: None,
    })
}

/// The steps that are open on the job of a lot's unfinished operation, as `DispatchNotice` numbers.
pub fn notices(state: &State, lot: BookingId, operation: u32) -> Vec<i32> {
    use v1::DispatchNotice as Notice;
    let found = || {
        let (traveller, steps) = (state.traveller(lot)?, &state.bookings().get(&lot)?.steps);
        steps.get(operation as usize).filter(|step| !step.is_finished())?;
        Some((traveller, traveller.job_of(lot, operation)?, operation as usize + 1 == steps.len()))
    };
    let Some((traveller, job, is_last)) = found() else { return Vec::new() };
    // Only the finish of the route's last operation waits for the approval.
    let first_article = job.first_article.filter(|_| is_last);
    let all = [
        (job.stage == JobStage::Provisional, Notice::Provisional),
        (job.stage == JobStage::Offered, Notice::NotAccepted),
        (job.was_offered && traveller.drawing_revision() > job.drawing_revision, Notice::DrawingRevised),
        (first_article == Some(FirstArticle::Required), Notice::FirstArticleRequired),
        (first_article == Some(FirstArticle::Submitted), Notice::FirstArticleSubmitted),
    ];
    all.into_iter().filter(|(applies, _)| *applies).map(|(_, notice)| notice.into()).collect()
}
