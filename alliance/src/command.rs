//! Log entries, commands and their outcomes.

use crate::base::format::Format;
use crate::base::id::{BookingId, MachineId, OfferId, PlantId, PrincipalId, SessionId};
use crate::base::refusal::Refusal;
use crate::base::window::Window;
use crate::capacity::catalogue::Catalogue;
use crate::capacity::holidays::PutHolidays;
use crate::capacity::offer::Offer;
use crate::capacity::planning::{Planned, Planning};
use crate::capacity::registry::{Machine, Member, Plant, Policy, Principal, Role};
use crate::capacity::zone::ZoneOffsets;
use crate::documents::Document;
use crate::fulfilment::reminders::{MarkRead, SavePlant};
use crate::fulfilment::slot::ExtendSlot;
use crate::fulfilment::{Act, Fulfil, PolicyChange};
use crate::learning::bid_prices::BidPrices;
use crate::ledger::vat::PutVatProfile;
use crate::ledger::{Billing, Segment};
use crate::notifications::Cursor;
use crate::orders::arrange::{Change, Layout};
use crate::orders::booking::Booking;
use crate::orders::order::{Order, Terms};
use crate::overtime::{Claim, LendOvertime, OvertimeTerms, PlanChange};
use crate::own::Edit;
use crate::parts::terms::NewMessage;
use crate::people::join::JoinTicket;
use crate::people::{Buyer, Person};
use crate::schedule::line::MachineState;
use crate::shopfloor::remote;
use crate::shopfloor::reports::CountSource;
use crate::supplies::PlantPrices;
use millpool_messages::Message;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Who asks.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Caller {
    /// In which role.
    pub role: Role,
    /// The buyer's, member's or plant's id.
    pub id: PrincipalId,
}

/// Makes a retry safe: the same key is answered with the first answer.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Request {
    /// Chosen by the client.
    pub id: String,
    /// The RPC.
    pub method: String,
    /// Hash of what was asked, to tell a retry from another request under the same id.
    pub fingerprint: u64,
}

/// One log entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    /// The leader's clock, seconds since the Unix epoch; the state keeps it monotonic.
    pub at: i64,
    /// Who asks.
    pub caller: Caller,
    /// Set for everything that a client asked.
    pub request: Option<Request>,
    /// What to do.
    pub command: Command,
}

/// What to do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Command {
    /// Nothing but let time pass: expire what has expired.
    Tick,
    /// Create or replace a member.
    PutMember {
        /// As it shall be.
        member: Member,
        /// 0 to create.
        expected_revision: u64,
    },
    /// Create or replace a plant.
    PutPlant {
        /// As it shall be.
        plant: Plant,
        /// 0 to create.
        expected_revision: u64,
    },
    /// Create or replace a machine.
    PutMachine {
        /// As it shall be.
        machine: Machine,
        /// 0 to create.
        expected_revision: u64,
    },
    /// Create an offer whose windows have been worked out.
    CreateOffer(Offer),
    /// Change what a plant lends: its calendar, standing offers, blocked time or machine list.
    Planning(Box<Planning>),
    /// Withdraw an offer.
    WithdrawOffer {
        /// Which.
        offer: OfferId,
        /// Even if confirmed work loses its place.
        accept_disturbance: bool,
    },
    /// Replace the policy.
    PutPolicy {
        /// As it shall be.
        policy: Policy,
        /// As last seen.
        expected_revision: u64,
    },
    /// Replace the catalogue.
    PutCatalogue {
        /// As it shall be.
        catalogue: Arc<Catalogue>,
        /// As last seen.
        expected_revision: u64,
    },
    /// Create a principal, or give it a new token.
    PutPrincipal(Principal),
    /// Take a principal's access away.
    RevokePrincipal {
        /// In which role.
        role: Role,
        /// Which.
        id: PrincipalId,
    },
    /// Book, or hold.
    Book {
        /// For whom.
        buyer: PrincipalId,
        /// What.
        order: Arc<Order>,
        /// Within which terms.
        terms: Terms,
        /// Where: machine and start of each operation.
        placement: Vec<(MachineId, i64)>,
        /// 0 confirms at once, else hold for so many seconds.
        hold_s: i64,
    },
    /// Book, amend or remake in one or more lots, and move other work to make room: all of it, or nothing.
    Arrange {
        /// What the lots are for.
        change: Change,
        /// Where they go, and what moves.
        layout: Layout,
    },
    /// Accept a short delivery.
    AcceptShort {
        /// Of which booking.
        booking: BookingId,
    },
    /// Confirm a hold.
    Confirm {
        /// Which.
        booking: BookingId,
    },
    /// Cancel a booking: a buyer while nothing of it may have begun, an operator at any time while it is open.
    Cancel {
        /// Which.
        booking: BookingId,
        /// In words.
        reason: String,
    },
    /// Commit an improved or a repaired plan.
    CommitPlan {
        /// Which of the two.
        kind: PlanKind,
        /// Revision of the state that it was computed from.
        base_revision: u64,
        /// What changes its place.
        moves: Vec<Move>,
        /// What the solver says about it.
        figures: PlanFigures,
    },
    /// Write in a newer format from here on, this entry included.
    RaiseFormat {
        /// Which.
        to: Format,
    },
    /// A plant's agent begins or resumes an outbox.
    AttachAgent {
        /// The plant.
        plant: PlantId,
        /// The agent's name.
        agent: String,
        /// Identity of its outbox.
        outbox: String,
    },
    /// A plant's agent is not heard, or is heard again.
    NoteSilence {
        /// The plant.
        plant: PlantId,
        /// Since when it is not, seconds since the Unix epoch; None where it is heard again.
        since: Option<i64>,
    },
    /// What an agent reports.
    Report {
        /// The plant.
        plant: PlantId,
        /// Identity of the outbox that numbers the events.
        outbox: String,
        /// Consecutive events.
        events: Vec<Event>,
        /// The source of each event's count; empty if the agent states none.
        sources: Vec<CountSource>,
    },
    /// A buyer begins to operate the machine of an operation.
    OpenSession {
        /// The booking.
        booking: BookingId,
        /// Index in the route.
        operation: u32,
    },
    /// A session ends before its time.
    CloseSession {
        /// Which.
        session: SessionId,
        /// In words.
        because: String,
    },
    /// Something is asked of a machine in a session.
    Operate(remote::Asked),
    /// Create or replace a person.
    PutPerson(Box<Person>),
    /// Remove the person with this login.
    RemovePerson(String),
    /// Create or rename a buyer company.
    PutBuyer(Buyer),
    /// Change the ledger.
    Billing(Box<Billing>),
    /// Replace a plant's join token.
    PutJoinTicket(JoinTicket),
    /// Exchange a join token for an agent's token.
    Join {
        /// SHA-256 of the join token's secret.
        ticket: [u8; 32],
        /// SHA-256 of the agent's token.
        token: [u8; 32],
    },
    /// Replace the set of webhooks. A new one gets the events from now on.
    SetWebhooks(Vec<String>),
    /// Record a webhook's progress.
    AdvanceCursor(Cursor),
    /// Report those of these bookings that are at risk.
    Warn(Vec<BookingId>),
    /// A step on the way from the promise to accepted parts.
    Fulfil(Box<Fulfil>),
    /// A change to a part library or an enquiry.
    Parts(Box<crate::parts::PartCommand>),
    /// Store or delete a document.
    PutDocument(Document),
    /// Change roles, tokens or a company's status.
    Access(Box<crate::people::AccessChange>),
    /// The leader's counts of refused demand and of members' won and lost hours.
    RecordDemand(Box<crate::learning::DemandReport>),
    /// A person reports what has just happened on a machine.
    ReportManually {
        /// The machine.
        machine: MachineId,
        /// What happened.
        what: Happening,
    },
    /// Change a member's own work.
    OwnEdit(Arc<Edit>),
    /// Replace the policy together with its switches. Only in formats 18 to 20.
    PolicyChange(Arc<PolicyChange>),
    /// Replace the holidays of the alliance or a buyer.
    PutHolidays(Arc<PutHolidays>),
    /// Replace a member's payment details, and set its VAT rate.
    PutVatProfile(Arc<PutVatProfile>),
    /// Add time to an hourly slot.
    ExtendSlot(ExtendSlot),
    /// Offer overtime.
    LendOvertime(Arc<LendOvertime>),
    /// Apply a booking, an amendment or a repair together with its overtime and sub-lots.
    ChangePlan(Arc<PlanChange>),
    /// Replace a plant's price list.
    PutPrices(Arc<PlantPrices>),
    /// Create or replace a plant together with its site.
    SavePlant(Arc<SavePlant>),
    /// Mark messages as read.
    MarkRead(MarkRead),
    /// Send a question or a reply about an enquiry.
    EnquiryMessage(Arc<NewMessage>),
    /// Replace the bid prices.
    PutBidPrices(Arc<BidPrices>),
}

impl Command {
    /// A person's step that plans no lots.
    pub fn act(act: Act) -> Command {
        Command::Fulfil(Box::new(Fulfil::Act(act, Layout::default())))
    }

    /// The command that offers overtime.
    pub fn lend_overtime(offer: Offer, zone: ZoneOffsets, terms: OvertimeTerms) -> Command {
        Command::LendOvertime(Arc::new(LendOvertime { offer, zone, terms }))
    }

    /// This booking with the overtime that it needs, if any.
    pub fn with_overtime(self, claims: Vec<Claim>) -> Command {
        self.claiming(claims, None)
    }

    /// The same for a booking, or for the repair of a `rescued` lot.
    pub fn claiming(self, claims: Vec<Claim>, rescued: Option<BookingId>) -> Command {
        if claims.is_empty() {
            return self;
        }

        let change = PlanChange { command: self, claims, rescued, sub_lots: Vec::new(), times_queues: false };
        Command::ChangePlan(Arc::new(change))
    }

    /// The booking, amendment or repair of a [`Command::ChangePlan`]. Any other command is its own base.
    pub fn base(&self) -> &Command {
        match self {
            Command::ChangePlan(change) => &change.command,
            _ => self,
        }
    }

    /// Whether it places pool work where the planner has chosen. Any other command is a fact, to which the plan gives way.
    pub(crate) fn is_choice(&self) -> bool {
        match self.base() {
            Command::Book { .. } | Command::Arrange { .. } | Command::CommitPlan { .. } => true,
            Command::ExtendSlot(_) => true,
            Command::Fulfil(command) => match &**command {
                Fulfil::Act(_, layout) => !layout.lots.is_empty(),
                other => matches!(other, Fulfil::BookSlot(_)),
            },
            _ => false,
        }
    }

    /// Whether it stores a plant.
    pub fn puts_plant(&self) -> bool {
        matches!(self, Command::PutPlant { .. } | Command::SavePlant(_))
    }

    /// Whether it replaces the policy.
    pub fn puts_policy(&self) -> bool {
        matches!(self, Command::PutPolicy { .. } | Command::PolicyChange(_))
    }
}

/// Why a plan is committed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum PlanKind {
    /// It is cheaper. Frozen work stays.
    Optimisation,
    /// It gives disturbed work a place. Frozen work may move.
    Repair,
}

/// An operation gets a place.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Move {
    /// The booking.
    pub booking: BookingId,
    /// Index in the route.
    pub operation: u32,
    /// Where.
    pub machine: MachineId,
    /// When, seconds since the Unix epoch.
    pub start: i64,
}

/// What the solver says about a plan. Cost and bound are of the same set of work.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Default)]
pub struct PlanFigures {
    /// Revision of the state that they were computed from. The plan may have gone on since.
    pub base_revision: u64,
    /// Cost before, fen.
    pub cost_before_fen: i64,
    /// Cost after, fen.
    pub cost_fen: i64,
    /// Proven lower bound, fen.
    pub bound_fen: i64,
    /// Time it took, ms.
    pub took_ms: u64,
}

/// One thing that happened in a plant.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Event {
    /// Number in the outbox, from 1.
    pub seq: u64,
    /// When, seconds since the Unix epoch.
    pub at: i64,
    /// The machine.
    pub machine: MachineId,
    /// What.
    pub what: Happening,
}

impl Event {
    /// Whether it comes from an agent's outbox. A person's report has no number.
    pub(crate) fn is_from_agent(&self) -> bool {
        self.seq > 0
    }
}

/// What happened.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Happening {
    /// The machine's state changed.
    State(MachineState),
    /// An operation began, or a paused one resumed.
    Started {
        /// The booking.
        booking: BookingId,
        /// Index in the route.
        operation: u32,
    },
    /// An operation goes on.
    Progress {
        /// The booking.
        booking: BookingId,
        /// Index in the route.
        operation: u32,
        /// Pieces finished well.
        pieces_good: u32,
        /// Expected end, seconds since the Unix epoch.
        expected_end: i64,
        /// Of work that may pause while its machine is closed: how much is left, if anybody knows.
        left: Option<Left>,
    },
    /// An operation was taken off its machine before its end.
    Paused {
        /// The booking.
        booking: BookingId,
        /// Index in the route.
        operation: u32,
        /// Good pieces so far; 0 keeps the last count.
        pieces_good: u32,
        /// When it is expected to resume, seconds since the Unix epoch; 0 for as soon as the machine is free.
        expected_until: i64,
    },
    /// An operation is done.
    Finished {
        /// The booking.
        booking: BookingId,
        /// Index in the route.
        operation: u32,
        /// Pieces finished well.
        pieces_good: u32,
        /// Pieces scrapped.
        pieces_scrapped: u32,
        /// Occupied, seconds.
        measured_s: i64,
        /// Energy, Wh.
        energy_wh: u64,
        /// Measured, not modelled.
        energy_measured: bool,
        /// A person reported it.
        by_hand: bool,
    },
    /// Pieces of an operation are lost, in hand or found to be so after it was done. What was in hand has to be done again;
    /// where none is left, with all that was done to them before.
    Scrapped {
        /// The booking.
        booking: BookingId,
        /// Index in the route.
        operation: u32,
        /// Pieces scrapped.
        pieces_scrapped: u32,
        /// In words.
        reason: String,
    },
    /// The machine takes no work.
    Down {
        /// In words.
        reason: String,
        /// `reason`, for translation.
        typed_reason: Option<Message>,
        /// Expected back, seconds since the Unix epoch; 0 if nobody knows.
        expected_until: i64,
        /// It was back by the time that this was told.
        is_over: bool,
    },
    /// The machine takes work again.
    Up,
    /// A command of a session was refused by the agent, or the machine was asked.
    Operated {
        /// The session.
        session: SessionId,
        /// The command's number in it.
        nonce: u32,
        /// What came of it.
        outcome: remote::Outcome,
        /// It is not the command's own: the permission to start that it gave was taken back by the agent itself.
        taken_back: bool,
    },
    /// Nothing was seen for a while.
    Gap {
        /// How long, seconds.
        seconds: i64,
    },
}

impl Happening {
    /// The lot that it is about.
    pub fn booking(&self) -> Option<BookingId> {
        match self {
            Happening::Paused { booking, .. }
            | Happening::Finished { booking, .. }
            | Happening::Scrapped { booking, .. } => Some(*booking),
            _ => self.in_hand().map(|(booking, _)| booking),
        }
    }

    /// Whether it is about a plant's own order.
    pub(crate) fn is_of_own_order(&self) -> bool {
        self.booking().is_some_and(|id| id.own_number().is_some())
    }

    /// The operation that is in hand by it.
    pub fn in_hand(&self) -> Option<(BookingId, u32)> {
        match self {
            Happening::Started { booking, operation } | Happening::Progress { booking, operation, .. } => {
                Some((*booking, *operation))
            }
            _ => None,
        }
    }
}

/// Work that is left.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Left {
    /// When the machine was at it last, seconds since the Unix epoch.
    pub at: i64,
    /// What it takes from then on, seconds in which the machine is open.
    pub work_s: i64,
}

/// An operation that loses its place, or ends later and makes its booking late.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Disturbed {
    /// The booking.
    pub booking: BookingId,
    /// Index in the route.
    pub operation: u32,
    /// The machine.
    pub machine: MachineId,
    /// The place that it had.
    pub window: Window,
}

/// An agent's event that changed nothing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RefusedEvent {
    /// Its number in the outbox.
    pub seq: u64,
    /// Why.
    pub reason: Message,
}

/// What was done.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reply {
    /// No result. Under a request id it means that the request was refused for good, so no RPC may succeed with it.
    Done,
    /// The member as stored.
    Member(Arc<Member>),
    /// The plant as stored.
    Plant(Arc<Plant>),
    /// The machine as stored.
    Machine(Arc<Machine>),
    /// The offer as stored, and what lost its place.
    Offer(Arc<Offer>, Vec<Disturbed>),
    /// The policy as stored.
    Policy(Arc<Policy>),
    /// The principal as stored.
    Principal(Arc<Principal>),
    /// The booking as it was then.
    Booking(Arc<Booking>),
    /// The plan was committed; so many operations moved.
    Plan(u32),
    /// The highest sequence number applied, and which events changed nothing, and why.
    Applied(u64, Vec<RefusedEvent>),
    /// The session, and the number of the command in it that was put on record; 0 for none.
    Remote(SessionId, u32),
    /// The catalogue as stored.
    Catalogue(Arc<Catalogue>),
    /// The lots of a booking that has several, as they were then.
    Lots(Vec<Arc<Booking>>),
    /// What a planning command did.
    Planned(Arc<Planned>),
    /// The change is stored, and there is nothing else to return.
    Stored,
    /// The id of a ledger entry.
    Posted(u64),
    /// Earlier bookings that were billed, their total in fen, and how many are left.
    Billed(u32, i64, u32),
}

impl Reply {
    /// The lots of the booking that it shows; none if it shows something else.
    pub fn lots(&self) -> &[Arc<Booking>] {
        match self {
            Reply::Booking(booking) => std::slice::from_ref(booking),
            Reply::Lots(lots) => lots,
            _ => &[],
        }
    }
}

/// What one entry did to the state.
#[derive(Clone, Debug, Default)]
pub struct Changes {
    /// Bookings that changed, as they are after it.
    pub bookings: BTreeMap<BookingId, Arc<Booking>>,
    /// Machines whose line, windows or state changed.
    pub machines: BTreeSet<MachineId>,
    /// Sessions that changed.
    pub sessions: BTreeSet<SessionId>,
    /// The plan changed.
    pub plan: bool,
    /// Records that have left the state, and must be kept on disk.
    pub sealed: Vec<Arc<Segment>>,
}

/// What comes of applying an entry.
#[derive(Clone, Debug)]
pub struct Outcome {
    /// What was done, or why not. A refusal has changed nothing (but that time has passed).
    pub result: Result<Reply, Refusal>,
    /// The revision at which it was done: an earlier one where a request is repeated.
    pub revision: u64,
    /// What changed.
    pub changes: Changes,
}
