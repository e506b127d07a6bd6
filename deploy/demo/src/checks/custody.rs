//! Independent check of jobs and transfers, as the API shows them to an operator.

use super::Fault;
use futures::{StreamExt as _, TryStreamExt as _, stream};
use millpool_cli::client::{Client, ClientError};
use millpool_proto::v1::{Booking, BookingStatus, EndCause, Fulfilment, GetFulfilmentRequest, JobStage};

const TRACKED: &str = "a confirmed booking has jobs that share no operation";
const PLACE: &str = "every piece is in exactly one place";
const CAUSE: &str = "an offered job leaves its plant only with a recorded cause";

/// Reads the fulfilment of these bookings.
pub async fn gather(operator: &Client, bookings: &[Booking]) -> Result<Vec<Fulfilment>, ClientError> {
    let reads = bookings.iter().map(|booking| {
        operator.get_fulfilment(GetFulfilmentRequest { booking_id: booking.id.clone(), ..Default::default() })
    });
    stream::iter(reads).buffered(16).map_ok(|read| read.fulfilment.unwrap_or_default()).try_collect().await
}

/// Checks one booking.
pub fn judge(booking: &Fulfilment) -> Vec<Fault> {
    let mut faults = Vec::new();
    let mut require =
        |holds: bool, rule| faults.extend((!holds).then(|| Fault::new(rule, &booking.booking_id)));
    require(
        booking.is_tracked
            || !matches!(booking.status(), BookingStatus::Confirmed | BookingStatus::Completed),
        TRACKED,
    );
    let mut covered = std::collections::BTreeSet::new();
    for job in &booking.jobs {
        match (job.stage(), job.end_cause()) {
            (JobStage::Ended, EndCause::Replanned) => require(!job.was_offered, CAUSE),
            (JobStage::Ended, cause) => require(cause != EndCause::Unspecified, CAUSE),
            _ => require(job.operations.iter().all(|k| covered.insert((&job.booking_id, k))), TRACKED),
        }
    }
    for lot in &booking.lots {
        require(
            lot.pieces_there + lot.pieces_in_transit + lot.pieces_lost + lot.pieces_rejected == lot.quantity,
            PLACE,
        );
    }
    for leg in &booking.transfers {
        require(leg.pieces_received <= leg.pieces && (leg.received_at_s == 0 || leg.sent_at_s != 0), PLACE);
    }
    faults
}

#[cfg(test)]
mod tests {
    use super::*;
    use millpool_proto::v1::{LotStatus, PartTransfer, PlantJob};

    fn broken(change: fn(&mut Fulfilment)) -> Vec<&'static str> {
        let mut booking = Fulfilment {
            is_tracked: true,
            status: BookingStatus::Confirmed.into(),
            jobs: vec![PlantJob { operations: vec![0], was_offered: true, ..Default::default() }],
            lots: vec![LotStatus { quantity: 5, pieces_there: 4, pieces_lost: 1, ..Default::default() }],
            transfers: vec![PartTransfer { pieces: 5, ..Default::default() }],
            ..Default::default()
        };
        change(&mut booking);
        judge(&booking).iter().map(|fault| fault.rule).collect()
    }

    #[test]
    fn each_fault_is_found() {
        assert!(broken(|_| ()).is_empty());
        assert_eq!(broken(|it| it.is_tracked = false), [TRACKED]);
        assert_eq!(broken(|it| it.jobs.extend_from_within(..)), [TRACKED]);
        assert_eq!(broken(|it| it.lots[0].pieces_in_transit = 4), [PLACE]);
        assert_eq!(broken(|it| it.transfers[0].pieces_received = 6), [PLACE]);
        assert_eq!(broken(|it| it.jobs[0].set_stage(JobStage::Ended)), [CAUSE]);
        assert_eq!(
            broken(|it| (it.jobs[0].stage, it.jobs[0].end_cause) =
                (JobStage::Ended.into(), EndCause::Replanned.into())),
            [CAUSE]
        );
    }
}
