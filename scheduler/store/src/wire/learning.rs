//! Learned times and histories as messages.

use super::Mapped;
use millpool_alliance::Refusal;
use millpool_alliance::learning::*;
use millpool_proto::state::v1 as pb;

variants! { SeriesKind => pb::SeriesKind { Part, Buyer, Programs, Machine, Pool, Errors } }

structs! {
    Sample => pb::Sample { lot, operation, pieces, setup_s, run_s, ratio_permille }
    Series => pb::Series { kind, owner, part, operation, class, samples, estimate_permille, updated_at }
    StatedPromise => pb::StatedPromise { booking, by, confidence_bp, counted_day, is_kept }
    PromiseDay => pb::PromiseDay { day, decided, kept, stated, confidence_sum_bp }
    PlanPoint => pb::PlanPoint { at, base_revision, committed_revision, cost_before_fen, cost_fen, bound_fen, moved, took_ms }
    Demand => pb::Demand { class, reason, requirement, requests, work_s }
    MemberHours => pb::MemberHours { day, member, class, outcome, requirement, operations, work_s }
    ReviewCursor => pb::ReviewCursor { reports, since, last_booking, held }
    DemandReport => pb::DemandReport { cursor, refused, hours }
    LearningImage => pb::LearningImage { series, promises, days, plans, refused, hours, cursor }
}
