//! The encoding of every stored type. The order of fields and the numbers are part of the storage formats.
//!
//! The `with` blocks hold fields that formats 14 and 15 encode without a tag. New fields go under `later`.

use crate::base::encoding::{Encode, Sink, checksum, encode, later};
use crate::base::family::Family;
use crate::base::format::Format;
use crate::base::id::{BookingId, MachineId, MemberId, OfferId, PlantId, PrincipalId, SessionId};
use crate::base::restoration::Restoration;
use crate::base::window::{Window, Windows};
use crate::capacity::calendar::{Block, Calendar, CalendarDay};
use crate::capacity::catalogue::{Catalogue, Item, Section};
use crate::capacity::holidays::Holidays;
use crate::capacity::import::Imported;
use crate::capacity::notice::Notice;
use crate::capacity::offer::{Offer, Shift};
use crate::capacity::planning::Planned;
use crate::capacity::registry::{
    Changeover, GridFactor, Machine, MachineClass, Member, Plant, Policy, PowerModel, Principal, Role, Size,
    TransportTariff,
};
use crate::command::{Caller, Disturbed, PlanFigures, RefusedEvent, Reply};
use crate::documents::{Document, DocumentKey, DocumentKind};
use crate::notifications::{Cursor, Notification, Topic, Warning};
use crate::orders::booking::{Booking, Disturbance, DisturbanceKind, Place, Progress, Promise, Status, Step};
use crate::orders::details::{Details, Drawing};
use crate::orders::order::{Operation, Order};
use crate::orders::pause::Pause;
use crate::orders::pieces::Pieces;
use crate::orders::price::{Carbon, Price};
use crate::people::join::JoinTicket;
use crate::people::{Buyer, Credential, Person};
use crate::replication::idempotency::{Answer, AnswerKey, Asked};
use crate::schedule::line::{Down, MachineState, Occupation, Phase, Station, Use};
use crate::shopfloor::program::Sha256;
use crate::shopfloor::remote::{
    Closed, Interlock, Outcome, RemoteCommand, Session, TakenBack, Verb, Verdict,
};
use crate::shopfloor::totals::{Grain, Spent, UsageTotals};
use crate::shopfloor::usage::{Counted, Stretch, UsageTracker};
use crate::state::{Agent, Optimisation, Outbox};
use crate::supplies::Supplies;
use millpool_messages::{Arg, Message};

// The state.

encode! { struct Restoration { cluster, revision, state_at, at, reason } }
encode! { struct Optimisation { committed_revision, figures, moved, at } }
encode! { struct PlanFigures { base_revision, cost_before_fen, cost_fen, bound_fen, took_ms } }
encode! { struct Agent { plant, agent, outbox, applied_seq, earlier } }
encode! { struct Outbox { id, applied_seq } }

// Ids and times.

/// Encodes a type as the value that a method returns.
macro_rules! by_method {
    ($method:ident: $($name:ty),*) => {$(
        impl Encode for $name {
            fn encode<S: Sink>(&self, sink: &mut S) {
                self.$method().encode(sink);
            }
        }
    )*};
}

by_method!(as_str: MemberId, PlantId, MachineId, OfferId, PrincipalId);
by_method!(number: Format, SessionId);

impl Encode for Family {
    fn encode<S: Sink>(&self, sink: &mut S) {
        str::encode(self, sink);
    }
}

encode! { struct BookingId(number) later { 1: lot } }
encode! { struct Window { start, end } }
encode! { struct Windows(windows) }

// Members, plants, principals and the policy.

encode! { struct Member { id, name, revision } }
encode! { struct Plant { id, member, name, time_zone, east_m, north_m, grid_region, revision } }
encode! { enum Role { Buyer = 0, Member = 1, Agent = 2, Operator = 3, Auditor = 4 } }
encode! { struct Principal { id, role, token_sha256, expires_at, revoked } }
encode! { struct GridFactor { region, year, mg_per_kwh, basis, source } }
encode! { struct TransportTariff { base_s, s_per_km, base_fen, fen_per_km, g_per_km } }
encode! {
    struct Policy {
        freeze_s, lead_s, promise_slack_s, quote_valid_s, tardiness_fen_per_minute, transport, grid_factors,
        request_id_keep_s, holds_max_per_buyer, revision,
    }
    with |sink, history_keep_s, day_start_s, shift_s| {
        if *history_keep_s != 0 {
            history_keep_s.encode(sink);
        }
        if (*day_start_s, *shift_s) != (0, 0) {
            (day_start_s, shift_s).encode(sink);
        }
    }
    later { 70: commercial, 100: fulfilment, 130: operators_need_totp }
}

// People.

encode! {
    struct Person {
        login, name, role, company, company_name, application_note, disabled, password_hash, oidc_subject, invitation,
        invitation_request_id, sessions, created_at, signed_in_at, revision,
    }
}
encode! { struct Credential { sha256, expires_at } }
encode! { struct Buyer { id, name } }

// The catalogue.

encode! { struct Item { id, aliases, group } }
encode! { struct Catalogue { classes, materials, outside_steps, revision } }

impl Encode for Section {
    fn encode<S: Sink>(&self, sink: &mut S) {
        self.items().encode(sink);
    }
}

// Calendars.

encode! { struct Calendar { plant, shifts, days, revision } }
encode! { struct CalendarDay { day, works_as, name } }
encode! { struct Block { window, reason } }
encode! { struct Notice { notice_s, open } }
encode! { enum Imported { Created = 0, Updated = 1, Unchanged = 2 } }
encode! { struct Planned { calendar, imported, disturbed } }

// Machines.

encode! { enum MachineClass { Lathe = 0, Mill = 1, FiveAxis = 2, Grinder = 3, Cmm = 4, Other(id) = 5 } }
encode! { struct Size { x_mm, y_mm, z_mm } }
encode! { struct PowerModel { idle_w, setup_w, cutting_w } }
encode! { struct Changeover { from, to, seconds } }
encode! {
    struct Machine {
        id, plant, name, class, axes, envelope, mass_max_g, tolerance_um, materials, certificates, setup_families,
        changeovers, changeover_default_s, initial_family, rate_fen_per_hour, setup_rate_fen_per_hour,
        speed_permille, power, revision,
    }
    later { 50: material_ids }
}

// Offers.

encode! { struct Shift { weekdays, start_minute, end_minute } }
encode! {
    struct Offer { id, machine, shifts, from, until, windows, except, notice_s, open, withdrawn, revision }
    later { 40: standing }
}

// Machine schedules.

encode! {
    struct Station { machine, open, notice_s, family, line, state, state_since, down, revision }
    later { 40: notices, 41: blocks, 120: own_work }
}
encode! { struct Down { since, until, reason } later { 1: typed_reason } }
encode! {
    enum MachineState {
        Unknown = 0, Off = 1, Idle = 2, Setup = 3, Producing = 4, Held = 5, Blocked = 6, Maintenance = 7,
    }
}
encode! { enum Use { Work { booking, operation } = 0, Tooling = 1 } }
encode! { enum Phase { Planned = 0, Running = 1, Done = 2, Paused = 3 } }
encode! {
    struct Occupation {}
    with |sink, start, end, family, purpose, changeover_s, work_s, splittable, phase| {
        // Hashed separately, so that the processor can overlap the occupations of a long line.
        sink.word(checksum(&((start, end, family, purpose), (changeover_s, work_s, splittable, phase))));
    }
    later { 1: pieces }
}
encode! { struct Pieces { count, run_ms, speed_permille, lead_s } }

// Orders and bookings.

encode! {
    struct Operation {
        class, axes_min, tolerance_um, certificates, setup_family, setup_s, run_s_per_piece, splittable,
    }
    later { 1: between_pieces, 2: run_ms_per_piece, 3: run_s_per_lot, 4: wait_s, 5: outside_step, 6: forbids_pauses }
}
encode! {
    struct Order {
        reference, quantity, material, size, mass_g, route, release, due, deadline, budget_fen, excluded_plants,
    }
    with |sink, machines_max, wait_before_s, outside_step_before, material_ids, supplies| {
        later(1, machines_max, sink);
        later(2, wait_before_s, sink);
        later(3, outside_step_before, sink);
        later(50, &ids_and_supplies(material_ids, *supplies), sink);
    }
    later { 60: details, 100: options }
}

/// How the hash names an order's material, outside steps and delivery, behind its material ids.
const MARKERS: [&str; 3] = ["\u{1}material", "\u{1}outside-steps", "\u{1}delivery"];

fn ids_and_supplies(ids: &[String], supplies: Supplies) -> Vec<&str> {
    let choices = MARKERS.into_iter().zip([supplies.material, supplies.outside_steps, supplies.delivery]);
    let chosen = choices.filter_map(|(marker, is_chosen)| is_chosen.then_some(marker));

    ids.iter().map(String::as_str).chain(chosen).collect()
}

encode! { struct Details { drawings, contact_name, contact_phone, delivery_address, note } later { 1: part, 2: line, 3: diameter_mm, 160: part_revision } }
encode! { struct Drawing { sha256, name, bytes } }
encode! {
    struct Booking {
        id, buyer, order, status, steps, promise, hold_expires_at, disturbances, created_at, revision,
    }
    with |sink, over_at, is_greenest| {
        if *over_at != 0 {
            over_at.encode(sink);
        }
        if *is_greenest {
            is_greenest.encode(sink);
        }
    }
    later { 1: is_split, 2: is_remake, 3: accepted_short, 4: amended_at, 70: terms }
}
encode! { enum Status { Held = 0, Confirmed = 1, Completed = 2, Cancelled = 3, Expired = 4 } }
encode! { struct Promise { by, price, carbon } }
encode! { struct Price { processing_fen, setup_fen, transport_fen } }
encode! { struct Carbon { machine_g, transport_g, energy_wh, grid_factors } }
encode! {
    struct Step { place, progress, pieces_scrapped, left }
    with |sink, listed_at, unlisted| {
        if *listed_at != 0 {
            listed_at.encode(sink);
        }
        if let Some(unlisted) = unlisted {
            unlisted.encode(sink);
        }
    }
    later { 1: pauses }
}
encode! { struct Pause { since, resumed_at, expected_until, left_s, setup_s, is_overtaken, count_before_finish } }
encode! { struct Place { machine, start, end, changeover_s } }
encode! {
    enum Progress {
        Planned = 0,
        Running { started_at, pieces_good } = 1,
        Finished { started_at, finished_at, pieces_good, measured_s, energy_wh, energy_measured } = 2,
    }
}
encode! { struct Disturbance { kind, at, machine, operation, reason } later { 1: typed_reason } skip { cause } }
encode! { enum DisturbanceKind { Breakdown = 0, Overrun = 1, Scrap = 2, OfferWithdrawn = 3, LatePart = 4 } }

// Remembered answers.

/// Only the key: the lookup hash is derived from it.
impl Encode for Asked {
    fn encode<S: Sink>(&self, sink: &mut S) {
        self.key.encode(sink);
    }
}

encode! { struct AnswerKey { caller, method, id } }
encode! { struct Caller { role, id } }
encode! { struct Answer { fingerprint, revision, expires_at, reply } }
encode! { struct RefusedEvent { seq } with |sink, reason| { reason.english().encode(sink); } }
encode! { struct Disturbed { booking, operation, machine, window } }
encode! {
    enum Reply {
        Done = 0,
        Member(member) = 1,
        Plant(plant) = 2,
        Machine(machine) = 3,
        Offer(offer, disturbed) = 4,
        Policy(policy) = 5,
        Principal(principal) = 6,
        Booking(booking) = 7,
        Plan(moved) = 8,
        Applied(seq, skipped) = 9,
        Remote(session, nonce) = 10,
        Catalogue(catalogue) = 50,
        Lots(lots) = 30,
        Planned(planned) = 40,
        Stored = 60,
        Posted(entry) = 70,
        Billed(bookings, total_fen, remaining) = 71,
    }
}

// Machine time accounts.

encode! {
    struct UsageTracker { machine, since, until, in_hand, lent }
    with |sink, lately| {
        if !lately.is_empty() {
            lately.encode(sink);
        }
    }
    later { 1: own_until }
}
encode! { struct Stretch { since, state, in_hand } }
encode! { struct Counted { end, tally } }
encode! { enum Grain { Shift = 0, Day = 1 } }
encode! { struct Spent { state, in_hand, lent } }
encode! {
    struct UsageTotals {
        seconds, pieces_good, pieces_scrapped, run_planned_s, run_planned_good_s, energy_measured_wh,
        energy_modelled_wh, carbon_g,
    }
    later { 1: own_s, 2: unlent_s }
}

// Remote operation.

encode! { struct Session { id, booking, operation, machine, plant, holder, opened_at, closes_at, closed, commands } }
encode! { struct Closed { at, because } later { 1: typed_because } }
encode! {
    struct RemoteCommand { verb, by, asked_at, valid_s, program, outcome }
    with |sink, sha256, bytes, consent_s, taken_back| {
        if (sha256, bytes, consent_s, taken_back) != (&None, &0, &0, &None) {
            (sha256, bytes, consent_s, taken_back).encode(sink);
        }
    }
}
encode! {
    enum Verb {
        Store = 0, Update = 1, Cancel = 2, Clear = 3, Start = 4, Resume = 5, Pause = 6, RevokeStart = 7, Stop = 8,
        Abort = 9, Put = 10, Release = 11, Discard = 12, Consent = 13, Withdraw = 14,
    }
}
encode! { struct Sha256(bytes) }
encode! { struct TakenBack { at, words } later { 1: typed_words } }
encode! { struct Outcome { verdict, at, words, consent, interlocks, return_status } later { 1: typed_words, 2: typed_consent } }
encode! { enum Verdict { Refused = 0, Done = 1, Rejected = 2, Unknown = 3 } }
encode! { struct Interlock { name, holds, seen } later { 1: typed_seen } }

// Join tokens and webhooks.

encode! { struct JoinTicket { plant, sha256, expires_at, is_used } }
encode! {
    struct Notification {
        seq, revision, at, topic, account, subject, reference, quantity, pieces_good, promised_by, amount_fen,
    }
}
encode! { enum Topic { Booked = 0, AtRisk = 1, Completed = 2, StatementReady = 3 } }
encode! { struct Cursor { webhook, seq } }
encode! { struct Warning { booking, promised_by } }

encode! { struct Holidays { buyer, days, revision } }

// Documents and messages.

encode! { enum DocumentKind { ImportMapping = 0, OrderList = 1, Quotation = 2, Purchase = 3 } }
encode! { struct DocumentKey { kind, owner, name, part } }
encode! { struct Document { key, content } }

impl Encode for Message {
    fn encode<S: Sink>(&self, sink: &mut S) {
        (self.id(), self.args().len() as u64).encode(sink);
        self.args().for_each(|argument| argument.encode(sink));
    }
}

impl Encode for Arg {
    fn encode<S: Sink>(&self, sink: &mut S) {
        match self {
            Arg::Number(number) => (0_u64, number).encode(sink),
            Arg::Text(text) => (1_u64, text).encode(sink),
            Arg::List(items) => (2_u64, items).encode(sink),
            Arg::Message(message) => (3_u64, message).encode(sink),
        }
    }
}
