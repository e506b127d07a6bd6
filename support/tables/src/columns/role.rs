//! What a sheet contributes to an import.

use super::{Field, Field as F};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Role {
    /// The orders, machines or calendar that the import is about.
    #[default]
    Main,
    /// The steps of parts or orders.
    Routing,
    /// What parts or orders consume.
    Components,
    Machines,
    Shifts,
}

const KEYS: &[Field] = &[F::Reference, F::Part];
const ORDER: &[Field] = &[
    F::Line,
    F::Quantity,
    F::Due,
    F::Status,
    F::Held,
    F::Done,
    F::Priority,
    F::Parent,
    F::WaitsFor,
    F::OrderTime,
    F::Ordered,
    F::Customer,
    F::Material,
    F::Note,
];
const SUPPLY: &[Field] = &[F::Release, F::LeadTime, F::Critical];
const STEP: &[Field] = &[
    F::Step,
    F::Operation,
    F::Process,
    F::Machine,
    F::MoreMachines,
    F::Group,
    F::Setup,
    F::Run,
    F::StepTime,
    F::PiecesPerRun,
    F::Handling,
    F::RunPerLot,
    F::BatchSize,
    F::Teardown,
    F::Unit,
    F::Transfer,
    F::WaitBefore,
    F::Wait,
    F::Outsourced,
    F::Vendor,
    F::VendorTime,
    F::VendorStatus,
    F::Sent,
    F::ExpectedBack,
    F::Returned,
    F::StepStatus,
    F::StepDone,
    F::Scrapped,
    F::Remaining,
    F::Version,
];
const CONSTRAINTS: &[Field] = &[
    F::Family,
    F::MachinesMax,
    F::Fixture,
    F::FixtureCount,
    F::Die,
    F::DieCount,
    F::Setter,
    F::SetterCount,
    F::WholeCycles,
    F::Pause,
];
const HOURS: &[Field] = &[F::Machine, F::Group, F::Shifts, F::Days, F::Start, F::End, F::Break];

impl Role {
    pub const ALL: [Self; 5] = [Self::Main, Self::Routing, Self::Components, Self::Machines, Self::Shifts];

    /// Its name in mappings.
    pub fn name(self) -> &'static str {
        match self {
            Self::Main => "orders",
            Self::Routing => "routing",
            Self::Components => "components",
            Self::Machines => "machines",
            Self::Shifts => "shifts",
        }
    }

    /// The fields of such a sheet in an import of own work.
    pub fn fields(self) -> impl Iterator<Item = Field> {
        let lists: &[&[Field]] = match self {
            Self::Main => &[KEYS, ORDER, SUPPLY, STEP, CONSTRAINTS],
            Self::Routing => &[KEYS, &[F::Line], STEP, CONSTRAINTS],
            Self::Components => {
                &[KEYS, &[F::Component, F::Usage, F::Quantity, F::Done, F::Remaining, F::Wait], SUPPLY]
            }
            Self::Machines => &[HOURS, &[F::Quantity, F::Status]],
            Self::Shifts => &[HOURS, &[F::Name]],
        };
        std::iter::once(F::Ignore).chain(lists.iter().copied().flatten().copied())
    }
}
