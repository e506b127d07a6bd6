//! The precise causes of disturbances.

use millpool_messages::{Message, msg};
use std::sync::LazyLock;

/// Why work was disturbed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum DisturbanceCause {
    /// The member withdrew its offer.
    OfferWithdrawn,
    /// The plant changed the machine's shifts.
    ShiftsChanged,
    /// The plant changed its calendar.
    CalendarChanged,
    /// The plant blocked the time.
    TimeBlocked,
    /// The alliance changed its holidays.
    AllianceHolidays,
    /// The member is suspended or leaving.
    MemberInactive,
    /// The plant went offline before it received the work.
    PlantOffline,
    /// The plant declined the job or did not answer, or its counter was not approved.
    JobDeclined,
    /// The plant gave back an accepted job.
    JobTakenBack,
    /// The running job was stopped.
    JobStopped,
    /// An earlier operation was stopped.
    EarlierJobStopped,
    /// The buyer approved other times.
    NewTimes,
    /// The material did not arrive in time.
    MaterialMissing,
    /// The plant withdrew a mistaken report.
    ReportWithdrawn,
    /// Overtime for other work was dropped.
    OvertimeDropped,
    /// The operation takes longer than planned.
    Overrun,
    /// Work started late, or on another machine.
    LateStart,
    /// The operation ended late.
    LateFinish,
    /// The machine is available again.
    MachineBack,
    /// No piece was good.
    NoGoodPiece,
    /// The pieces were lost.
    PiecesLost,
    /// The plant paused a job.
    JobPaused,
}

static MESSAGES: LazyLock<Vec<(DisturbanceCause, Message)>> = LazyLock::new(|| {
    use DisturbanceCause::*;
    [
        OfferWithdrawn,
        ShiftsChanged,
        CalendarChanged,
        TimeBlocked,
        AllianceHolidays,
        MemberInactive,
        PlantOffline,
        JobDeclined,
        JobTakenBack,
        JobStopped,
        EarlierJobStopped,
        NewTimes,
        MaterialMissing,
        ReportWithdrawn,
        OvertimeDropped,
        Overrun,
        LateStart,
        LateFinish,
        MachineBack,
        NoGoodPiece,
        PiecesLost,
        JobPaused,
    ]
    .map(|cause| (cause, cause.message()))
    .into()
});

impl DisturbanceCause {
    /// Its ids and texts are part of the storage formats.
    pub(crate) fn message(self) -> Message {
        match self {
            Self::OfferWithdrawn => msg!("disturbance-offer-withdrawn", "its member took the offer back"),
            Self::ShiftsChanged => {
                msg!("disturbance-shifts-changed", "the plant changed the machine's shifts")
            }
            Self::CalendarChanged => msg!("disturbance-calendar-changed", "the plant changed its calendar"),
            Self::TimeBlocked => msg!("disturbance-time-blocked", "the plant blocked this time"),
            Self::AllianceHolidays => {
                msg!("disturbance-alliance-holidays", "the alliance changed its holidays")
            }
            Self::MemberInactive => {
                msg!("disturbance-member-inactive", "the plant no longer takes work from the alliance")
            }
            Self::PlantOffline => {
                msg!("disturbance-plant-offline", "the plant was cut off before it could hear of this")
            }
            Self::JobDeclined => msg!("disturbance-job-declined", "the job was not agreed with its plant"),
            Self::JobTakenBack => msg!("disturbance-job-taken-back", "the plant gave back an accepted job"),
            Self::JobStopped => msg!("disturbance-job-stopped", "the job was stopped"),
            Self::EarlierJobStopped => {
                msg!("disturbance-earlier-job-stopped", "an earlier operation was stopped")
            }
            Self::NewTimes => msg!("disturbance-new-times", "the buyer approved other times"),
            Self::MaterialMissing => {
                msg!("disturbance-material-missing", "the material did not arrive in time")
            }
            Self::ReportWithdrawn => {
                msg!("disturbance-report-withdrawn", "the plant withdrew a mistaken report")
            }
            Self::OvertimeDropped => {
                msg!("disturbance-overtime-dropped", "overtime for other work was dropped")
            }
            Self::Overrun => msg!("disturbance-overrun", "the operation takes longer than planned"),
            Self::LateStart => msg!("disturbance-late-start", "work began later than planned, or elsewhere"),
            Self::LateFinish => msg!("disturbance-late-finish", "the operation ended later than planned"),
            Self::MachineBack => msg!("disturbance-machine-back", "the machine came back"),
            Self::NoGoodPiece => msg!("disturbance-no-good-piece", "no piece was good"),
            Self::PiecesLost => msg!("disturbance-pieces-lost", "the pieces were lost"),
            Self::JobPaused => msg!("disturbance-job-paused", "the plant paused a job"),
        }
    }

    /// The cause that a stored message stands for.
    pub fn of_message(message: &Message) -> Option<Self> {
        MESSAGES.iter().find(|(_, known)| known.id() == message.id()).map(|(cause, _)| *cause)
    }

    /// The cause that a text from before format 17 stands for.
    pub(super) fn of_english(text: &str) -> Option<Self> {
        MESSAGES.iter().find(|(_, message)| message.english() == text).map(|(cause, _)| *cause)
    }
}
