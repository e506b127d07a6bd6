//! The sources of counts, and refused events.

use super::Mapped;
use super::convert::english;
use millpool_alliance::reports::{
    Aftermath, CountSource, FinalCount, MovedStep, PendingCount, PlannedStart, RefusedReport, ReportImage,
    StepTimes,
};
use millpool_alliance::{DisturbanceKind, Refusal};
use millpool_proto::state::v1 as pb;
use millpool_proto::v1;

variants! { CountSource => v1::CountSource { Unspecified, Measured, Entered, Assumed } }

map! {
    mod cause, Option<DisturbanceKind> => i32,
    |own| own.map_or(0, |kind| kind.wire()),
    |wire| (wire != 0).then(|| DisturbanceKind::read(wire)).transpose()
}

structs! {
    Aftermath => pb::Aftermath { at: at_s, kind as cause, steps, own_orders_saved }
    MovedStep => v1::MovedStep { lot: booking_id, operation, from, to, was_at_risk, is_at_risk }
    PlannedStart => v1::PlannedStart { machine: machine_id, start: start_s }
    FinalCount => pb::FinalCount { booking: booking_id, operation, source }
    PendingCount => pb::PendingCount { booking: booking_id, machine: machine_id, seq, source }
    RefusedReport => pb::RefusedReport { plant: plant_id, outbox: outbox_id, seq, reason as english }
    ReportImage => pb::ReportImage { counts, pending_counts, refused_reports, aftermath, step_times }
    StepTimes => pb::StepTimes { lot: booking_id, operation, machine: machine_id, amended_at, agreed_start, named_end }
}
