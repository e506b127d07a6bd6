//! End-of-run checks; each can refute a guarantee.
//!
//! The whole log is put together from the disks, and replayed through the pure state machine. Every answer carries
//! the revision at which it was given, so it is compared with the replayed state at that very revision, and the order
//! of revisions with the order in real time: what is linear in the first and agrees with the second is linearizable.

use crate::buyer::{WATCHERS, watcher};
use crate::history::{Answer, Call, Operation};
use crate::own::{privacy, rules};
use crate::plant::PLANTS;
use crate::run::Summary;
use crate::shown::{all_shown, is_as_it_was, is_same_change, without_read_facts};
use crate::world::{Plant, World, clock};
use millpool_agent_core::dispatch::Dispatch;
use millpool_agent_core::environment::Environment;
use millpool_agent_core::outbox::log::Log;
use millpool_alliance::arrange::Change;
use millpool_alliance::command::{Event, Happening, Request};
use millpool_alliance::fulfilment::{Action, Fulfil};
use millpool_alliance::{
    BookingId, Command, Entry, Format, Outcome, PlantId, Refusal, Reply, SessionId, State, Status, invariants,
};
use millpool_proto::log::v1 as log;
use millpool_proto::v1;
use millpool_scheduler_consensus::disk::memory::Purged;
use millpool_scheduler_store::wire::{self, Mapped};
use prost::Message as _;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::PoisonError;
use std::time::Duration;

/// Most that a failing seed says.
const WRONG_MAX: usize = 12;

/// The end of a run: every member has applied the same.
pub struct Ending {
    revision: u64,
    hash: u64,
    /// Entries by index, as commands; `None` for what is consensus' own.
    log: BTreeMap<u64, Option<Entry>>,
}

/// Why it is not the end.
pub enum NotEnded {
    /// Somebody still has to come to know something.
    Yet(String),
    /// Something is wrong.
    Wrong(String),
}

impl Ending {
    /// The end, once all members have applied the same, and plants and watchers know of it.
    pub fn of(world: &World, at: Duration) -> Result<Ending, NotEnded> {
        let yet = |why: &str| NotEnded::Yet(why.to_owned());
        let leader = world.leader().and_then(|leader| world.nodes[leader].handle.as_ref());
        let leader = leader.ok_or_else(|| yet("there is no leader"))?;
        let status = leader.status();
        let members: BTreeSet<u64> = status.members.iter().map(|member| member.node_id).collect();
        let view = leader.state();
        for node in members.iter().map(|id| &world.nodes[*id as usize - 1]) {
            let handle = node.handle.as_ref().ok_or_else(|| yet("a member does not run"))?;
            let its = handle.state();
            if its.revision != view.revision || handle.status().applied_index != status.last_log_index {
                let (node, last) = (handle.node_id(), status.last_log_index);
                return Err(NotEnded::Yet(format!("node {node} is at {} of {last:?}", its.revision)));
            }
        }
        let format = view.state.0.format();
        if format != Format::NEWEST {
            return Err(NotEnded::Yet(format!("the format is still {format}")));
        }
        for who in (0..WATCHERS).map(watcher) {
            let until = world.history.watched.iter().filter(|w| w.who == who).map(|w| w.until).max();
            if until < Some(world.newest_change) {
                return Err(NotEnded::Yet(format!(
                    "{who} knows of {until:?}, not of {}",
                    world.newest_change
                )));
            }
        }
        if let Some(Err(why)) = world.leader().map(|leader| &world.nodes[leader].quotes) {
            return Err(NotEnded::Yet(why.clone()));
        }
        let state = view.state.0.as_of(clock::at_s(at, world.scale));
        for (plant, id) in world.plants.iter().zip(PLANTS) {
            has_come_through(plant, id, &state).map_err(NotEnded::Yet)?;
        }
        let hash = view.state.0.hash();
        for id in &members {
            let its =
                world.nodes[*id as usize - 1].handle.as_ref().map(|handle| handle.state().state.0.hash());
            if its != Some(hash) {
                let wrong = format!("node {id} differs from the leader at {}", view.revision);
                return Err(NotEnded::Wrong(wrong));
            }
        }
        let log = log_of(world, &members, view.revision).map_err(NotEnded::Wrong)?;
        Ok(Ending { revision: view.revision, hash, log })
    }
}

/// Whether all that an agent has to tell is applied, and the list on its disk is the one that it should have.
fn has_come_through(plant: &Plant, id: &str, state: &State) -> Result<(), String> {
    let Some(outbox) = &plant.outbox else { return Err(format!("the agent of {id} does not run")) };
    let dispatch =
        Dispatch::open(&plant.data_dir, id, &Environment::Machine).map_err(|error| error.to_string())?;
    let (outbox, kept, plant) = (outbox.borrow(), dispatch.watch().borrow().clone(), PlantId::trusted(id));
    if outbox.acked_seq < outbox.last_seq {
        return Err(format!("{id} has reported {}, not {}", outbox.acked_seq, outbox.last_seq));
    }
    if let Some(since) = state.silences().get(&plant) {
        return Err(format!("{id} is connected, but counts as offline since {since}"));
    }
    let member = state.plants().get(&plant).map_or(id, |plant| plant.member.as_str());
    privacy::leak(member, &kept.list).map_or(Ok(()), Err)?;
    let due = wire::combined_dispatch_list(state, &plant);
    if kept.list.as_ref().is_none_or(|list| list.items != [due.items, due.overtaken].concat()) {
        return Err(format!("{id} has an old list, of revision {}", kept.revision()));
    }
    let items = kept.list.iter().flat_map(|list| &list.items).filter(|item| item.own.is_none());
    let listed: BTreeSet<_> =
        items.map(|item| (item.booking_id.clone(), item.operation, item.start_s)).collect();
    let work = work_of(state, &plant);
    match listed == work {
        true => Ok(()),
        false => Err(format!("{id} is to do {work:?}, and its list has {listed:?}")),
    }
}

/// A plant's work by the bookings alone, and not by whatever makes its list: what is promised, has a place there and is not
/// done, but for what waits for a step that has none.
fn work_of(state: &State, plant: &PlantId) -> BTreeSet<(String, u32, i64)> {
    let mut work = BTreeSet::new();
    for booking in state.bookings().values().filter(|booking| booking.status == Status::Confirmed) {
        let mut waits = false;
        for (operation, step) in (0..).zip(&booking.steps) {
            waits = step.is_planned() && (waits || step.place.is_none());
            let place = step.place.as_ref().filter(|_| !waits && !step.is_finished());
            let station = place.and_then(|place| state.stations().get(&place.machine));
            let place = place.filter(|_| station.is_some_and(|station| station.machine.plant == *plant));
            work.extend(place.map(|place| (booking.id.to_string(), operation, place.start)));
        }
    }
    work
}

/// The whole log up to a revision that all members have applied: what their disks have, and what purges have taken.
fn log_of(
    world: &World,
    members: &BTreeSet<u64>,
    revision: u64,
) -> Result<BTreeMap<u64, Option<Entry>>, String> {
    let mut found = world.archive.lock().unwrap_or_else(PoisonError::into_inner).clone();
    for member in members {
        for (index, bytes) in world.nodes[*member as usize - 1].disk.kept_entries().range(..=revision) {
            let other = found.insert(*index, Purged { bytes: bytes.clone(), certain: true });
            if other.is_some_and(|other| other.certain && other.bytes != bytes) {
                return Err(format!("node {member} has another entry {index} than others had"));
            }
        }
    }
    let mut log = BTreeMap::new();
    let mut is_raised = false;
    for index in 0..=revision {
        let Some(Purged { bytes, .. }) = found.get(&index) else {
            return Err(format!("entry {index} of {revision} is on no disk"));
        };
        let entry = log::Entry::decode(bytes.clone()).map_err(|e| format!("entry {index}: {e}"))?;
        let term = entry.log_id.as_ref().map_or(0, |id| id.term);
        let command = match entry.payload {
            Some(log::entry::Payload::Command(command)) => {
                let command = wire::command::decode(&command, Format::NEWEST);
                Some(command.map_err(|e| format!("entry {index}: {e}"))?)
            }
            _ => None,
        };

        if let Some(Entry { command, .. }) = &command {
            is_raised |= matches!(command, Command::RaiseFormat { to } if *to == Format::NEWEST);
            let is_of_upgraded_leader = world.upgrading_terms.get(&term).is_some_and(|after| index > *after);
            if is_of_upgraded_leader && !is_raised && !is_fact(command) {
                return Err(format!(
                    "an upgraded leader has logged entry {index} before the raise: {command:?}"
                ));
            }
        }
        log.insert(index, command);
    }
    Ok(log)
}

/// Whether a command only records what has happened, so that an upgraded leader may log it in the previous format.
fn is_fact(command: &Command) -> bool {
    match command {
        Command::Tick
        | Command::NoteSilence { .. }
        | Command::AttachAgent { .. }
        | Command::Report { .. }
        | Command::ReportManually { .. } => true,
        Command::Fulfil(fulfil) => matches!(**fulfil, Fulfil::Report(_)),
        _ => false,
    }
}

/// All checks.
pub fn everything(world: &World, ending: &Ending) -> Result<Summary, Vec<String>> {
    let mut wrong = Vec::new();
    let operations = &world.history.operations;
    let replayed = replay(world, ending, &mut wrong);
    if replayed.state.hash() != ending.hash {
        wrong.push("the replayed log gives a different state than the nodes have".into());
    }
    in_real_time(operations, &mut wrong);
    undone_is_undone(&replayed, operations, &mut wrong);
    refused_rightly(&replayed, operations, &mut wrong);
    watched(world, &replayed, &mut wrong);
    asked(world, &replayed, &mut wrong);
    for (plant, id) in world.plants.iter().zip(PLANTS) {
        reported(plant, id, &replayed, &mut wrong);
    }
    if replayed.own.edits > 0 {
        wrong.extend(privacy::leak("a buyer or watcher", &(operations, &world.history.watched)));
    }
    wrong.truncate(WRONG_MAX);
    match wrong.is_empty() {
        false => Err(wrong),
        true => Ok(Summary {
            calls: operations.len(),
            done: operations.iter().filter(|o| matches!(o.answer, Answer::Done { .. })).count(),
            revision: ending.revision,
            hash: ending.hash,
            events: replayed.reported.values().map(Vec::len).sum(),
            silences: replayed.silences,
            echoes: world.echoes,
            steps: replayed.steps,
            own: replayed.own,
            reads: world.history.privacy_reads,
        }),
    }
}

/// What was asked of machines is on record as it was answered; an outcome that was told is the one that stands.
fn asked(world: &World, replayed: &Replayed, wrong: &mut Vec<String>) {
    for (session_id, command) in &world.history.asked {
        let known = SessionId::parse(session_id).ok().and_then(|id| replayed.state.sessions().get(&id));
        // Forgotten with its booking.
        let Some(session) = known else { continue };
        let recorded = session.command(command.nonce).map(|own| wire::remote::command(own, command.nonce));
        let as_told = |recorded: &v1::RemoteCommand| match &command.outcome {
            Some(_) => recorded.outcome == command.outcome,
            None => true,
        };
        let same = |recorded: &v1::RemoteCommand| {
            (recorded.verb, &recorded.by, recorded.asked_at_s)
                == (command.verb, &command.by, command.asked_at_s)
        };
        if !recorded.as_ref().is_some_and(|recorded| same(recorded) && as_told(recorded)) {
            wrong.push(format!("{session_id}: {command:?} was returned, but {recorded:?} is recorded"));
        }
    }
}

/// What the log does.
#[derive(Default)]
struct Replayed {
    state: State,
    auditor: millpool_alliance::ledger::Auditor,
    /// The references of orders booked, or nothing, by the ids of requests that were done; None where only the id was taken.
    done: BTreeMap<String, Option<String>>,
    /// When a caller's request to a method under an id was done.
    first: BTreeMap<(String, String, String), u64>,
    /// What each booking was promised: by when, at which price.
    promised: BTreeMap<BookingId, (i64, i64)>,
    /// Since when each booking that is over and known is so, seconds since the Unix epoch; none if it was so before
    /// anybody took it down.
    over: BTreeMap<BookingId, Option<i64>>,
    /// The bookings that are known no longer, since which revision, and since when they need not be, seconds since the Unix
    /// epoch.
    forgotten: BTreeMap<BookingId, (u64, i64)>,
    /// Since when the policy keeps what is over for as long as it does, seconds since the Unix epoch.
    keeps_since_s: i64,
    /// The bookings that changed, by revision.
    changes: BTreeMap<u64, Vec<v1::Booking>>,
    /// The plants that were not heard, from each revision on at which it was others.
    unheard: BTreeMap<u64, BTreeSet<String>>,
    /// What plants have reported, by plant and outbox.
    reported: BTreeMap<(String, String), Vec<Event>>,
    /// How often a plant fell silent.
    silences: usize,
    /// Fulfilment steps that were applied.
    steps: usize,
    own: rules::Counts,
    /// The lots whose buyer has agreed to a later date or caused one, until that is promised.
    may_slip: BTreeSet<BookingId>,
}

impl Replayed {
    /// Applies an entry, and sees whether the rules hold after it.
    fn apply(&mut self, revision: u64, entry: &Entry, wrong: &mut Vec<String>) -> Result<Reply, Refusal> {
        let before = self.state.clone();
        let outcome = self.state.apply(revision, entry);
        let mut broken = invariants::violations(&self.state);
        broken.extend(self.auditor.follow(&self.state, &outcome.changes).err());
        broken.extend(crate::prices::faults(&before, entry, &outcome, &self.state));
        if outcome.result.is_ok() && outcome.revision == revision {
            broken.extend(self.own.check_entry(&before, &entry.command, &self.state));
        }
        wrong.extend(broken.into_iter().map(|rule| format!("revision {revision}: {rule}")));
        let agreed_fen = self.note_consent(revision, entry, &before, &outcome);
        self.note_changes(revision, entry, agreed_fen, &outcome, wrong);
        self.note_delays(revision, &before, &outcome, wrong);
        self.note_forgotten(revision, &before, wrong);
        let unheard: BTreeSet<_> = self.state.silences().iter().map(|(plant, _)| plant.to_string()).collect();
        if self.unheard.last_key_value().is_none_or(|(_, known)| *known != unheard) {
            self.unheard.insert(revision, unheard);
        }
        let Ok(reply) = &outcome.result else { return outcome.result };
        self.silences += usize::from(matches!(entry.command, Command::NoteSilence { since: Some(_), .. }));
        if let Some(request) = entry.request.as_ref().filter(|_| outcome.revision == revision) {
            let key = (entry.caller.id.to_string(), request.method.clone(), request.id.clone());
            if let Some(before) = self.first.insert(key, revision) {
                wrong.push(format!("request {} was done at {before} and at {revision}", request.id));
            }
            let booked = match entry.command.base() {
                // Nothing is done under its id any more.
                Command::Tick => None,
                Command::Book { order, .. } | Command::Arrange { change: Change::Book { order, .. }, .. } => {
                    Some(name_of(order))
                }
                _ => Some(String::new()),
            };
            self.done.insert(request.id.clone(), booked);
        }
        if let (Command::Report { plant, outbox, events, .. }, Reply::Applied(applied, _)) =
            (&entry.command, reply)
        {
            let known = self.reported.entry((plant.to_string(), outbox.clone())).or_default();
            let last = known.last().map_or(0, |event| event.seq);
            known.extend(events.iter().filter(|event| (last + 1..=*applied).contains(&event.seq)).cloned());
        }
        outcome.result
    }

    /// Records the lots that may get a later promise. Returns what the entry's buyer agrees to pay more, fen.
    fn note_consent(&mut self, revision: u64, entry: &Entry, before: &State, outcome: &Outcome) -> i64 {
        let tracked = |state: &State, id: &BookingId| {
            state
                .traveller(*id)
                .and_then(|t| t.lots.get(usize::from(id.lot())))
                .map_or((0, 0), |lot| (lot.repromise_by, lot.material_missed))
        };
        self.may_slip.retain(|id| tracked(before, id).0 != 0);
        self.may_slip.extend(
            outcome.changes.bookings.keys().filter(|id| tracked(&self.state, id).1 > tracked(before, id).1),
        );
        let Command::Fulfil(command) = &entry.command else { return 0 };
        let (Fulfil::Act(act, _), true) =
            (&**command, outcome.result.is_ok() && outcome.revision == revision)
        else {
            return 0;
        };
        self.steps += 1;
        if act.action == Action::ApproveCounter {
            self.may_slip
                .extend(before.traveller(act.booking).and_then(|t| t.job(act.subject)).map(|job| job.lot));
        }
        if matches!(act.action, Action::ApproveCounter | Action::PayMore) { act.amount_fen.max(0) } else { 0 }
    }

    /// Takes down which bookings an entry has changed; no promise gets worse unless its buyer amends it or consents.
    fn note_changes(
        &mut self,
        revision: u64,
        entry: &Entry,
        agreed_fen: i64,
        outcome: &Outcome,
        wrong: &mut Vec<String>,
    ) {
        let amended = match entry.command.base() {
            Command::Arrange { change: Change::Amend { booking, .. }, .. } => Some(*booking),
            _ => None,
        };
        // An amendment can remove a sub-lot, whose id a remake then takes.
        self.promised.retain(|id, _| amended != Some(id.whole()) || self.state.bookings().get(id).is_some());

        for (id, booking) in &outcome.changes.bookings {
            let now = (booking.promise.by, booking.promise.price.total_fen());
            // A booking's sub-lots share one promised date.
            let may_slip = self.may_slip.iter().any(|lot| lot.whole() == id.whole());
            let before = self.promised.insert(*id, now).filter(|_| amended != Some(id.whole()));
            if let Some(before) =
                before.filter(|before| now.0 > before.0 && !may_slip || now.1 > before.1 + agreed_fen)
            {
                wrong.push(format!("revision {revision}: {id} was promised {before:?}, and now {now:?}"));
            }
        }
        let bookings = all_shown(&self.state, outcome.changes.bookings.values());
        if !bookings.is_empty() {
            self.changes.insert(revision, bookings);
        }
    }

    /// Nothing makes a booking later than it was, beyond its promise, unless that is on record with it.
    fn note_delays(&self, revision: u64, before: &State, outcome: &Outcome, wrong: &mut Vec<String>) {
        for (id, booking) in &outcome.changes.bookings {
            let was = before.bookings().get(id).filter(|was| was.disturbances == booking.disturbances);
            let late = (was.and_then(|was| was.lateness_s()), booking.lateness_s());
            if let (Some(was), Some(is)) = late
                && is > was.max(0)
            {
                wrong.push(format!("revision {revision}: {id} was {was} s late, and now {is} s"));
            }
        }
    }

    /// Since when a booking need not be known, seconds since the Unix epoch. The log may end before an entry forgets it.
    fn known_until(&self, id: &BookingId) -> Option<i64> {
        let keep_s = Some(self.state.policy().history_keep_s).filter(|keep_s| *keep_s > 0);
        let still_known = || Some(self.keeps_since_s.max((*self.over.get(id)?)? + keep_s?));
        self.forgotten.get(id).map(|(_, due)| *due).or_else(still_known)
    }

    /// Takes down which bookings are known no longer: none but what is over, for as long as the policy said.
    fn note_forgotten(&mut self, revision: u64, before: &State, wrong: &mut Vec<String>) {
        let (now, keep_s, known) = (self.state.now(), before.policy().history_keep_s, self.state.bookings());
        for id in before.bookings().iter().map(|(id, _)| id).filter(|id| known.get(*id).is_none()) {
            // An amendment needs fewer sub-lots.
            if known.get(&id.whole()).is_some_and(|first| first.amended_at == now) {
                continue;
            }
            let due = match self.over.remove(id).filter(|_| keep_s > 0) {
                None => i64::MAX,
                Some(since) => since.map_or(i64::MIN, |since| since + keep_s),
            };
            if due > now {
                wrong.push(format!(
                    "revision {revision}: {id} is purged at {now}, with a retention of {keep_s} s"
                ));
            }
            // A policy excuses no refusal from before it was set.
            self.forgotten.insert(*id, (revision, due.max(self.keeps_since_s)));
        }
        if self.state.policy().history_keep_s != keep_s {
            self.keeps_since_s = now;
        }
        for booking in known.values() {
            if booking.is_open() {
                // Its pieces were lost after its end.
                self.over.remove(&booking.id);
            } else {
                self.over.entry(booking.id).or_insert((booking.over_at != 0).then_some(now));
            }
        }
    }
}

/// Replays the log; at each revision the rules hold, and what was answered at it, and shown to watchers, is true.
fn replay(world: &World, ending: &Ending, wrong: &mut Vec<String>) -> Replayed {
    let mut answered: BTreeMap<u64, Vec<&Operation>> = BTreeMap::new();
    for operation in &world.history.operations {
        if let Answer::Done { revision, .. } = operation.answer {
            answered.entry(revision).or_default().push(operation);
        }
    }
    let mut replayed = Replayed::default();
    for (&revision, entry) in &ending.log {
        let reply =
            entry.as_ref().map(|entry| (entry.request.clone(), replayed.apply(revision, entry, wrong)));
        for operation in answered.remove(&revision).unwrap_or_default() {
            if let Err(why) = is_true(operation, revision, &replayed.state, reply.as_ref()) {
                wrong.push(format!("{}: {why}", told(operation)));
            }
        }
        for asked in world.history.own_changes.iter().filter(|asked| asked.revision == revision) {
            if !rules::is_as_acknowledged(asked, entry.as_ref().map(|entry| &entry.command), &replayed.state)
            {
                wrong.push(format!("revision {revision} is not what was acknowledged: {asked:?}"));
            }
        }
        for watched in world.history.watched.iter().filter(|watched| watched.after == revision) {
            if !is_same_change(
                &watched.listed,
                &all_shown(&replayed.state, replayed.state.bookings().values()),
            ) {
                wrong.push(format!("{}: at {revision} not all is shown as it was", watched.who));
            }
        }
        if wrong.len() > WRONG_MAX {
            break;
        }
    }
    for operation in answered.into_values().flatten().take(3) {
        wrong.push(format!("{}: the log ends before", told(operation)));
    }
    let lost = world.history.own_changes.iter().find(|asked| asked.revision > ending.revision);
    wrong.extend(lost.map(|asked| format!("the log ends before {asked:?}")));
    replayed
}

type Replied = (Option<Request>, Result<Reply, Refusal>);

/// Whether an answer says what was so at its revision.
fn is_true(
    operation: &Operation,
    revision: u64,
    state: &State,
    reply: Option<&Replied>,
) -> Result<(), String> {
    let Answer::Done { booking, .. } = &operation.answer else { return Ok(()) };
    if let (Some(asked), Some(answered)) = (operation.call.booking(), booking)
        && asked != answered.id
    {
        return Err(format!("booking {} was acknowledged", answered.id));
    }
    if let Some(request_id) = operation.call.request_id() {
        let Some((request, result)) = reply else {
            return Err("there is no command at that revision".into());
        };
        if request.as_ref().map(|request| request.id.as_str()) != Some(request_id) {
            return Err("another request is at that revision".into());
        }
        return match (result.as_ref().map(Reply::lots), booking) {
            (Err(refusal), _) => Err(format!("the log refuses it: {refusal}")),
            (Ok([applied, ..]), _) if !is_asked(operation, &name_of(&applied.order)) => {
                Err(format!("order {} was booked", name_of(&applied.order)))
            }
            (Ok(lots @ [_, ..]), Some(answered))
                if !is_same_change(std::slice::from_ref(&**answered), &all_shown(state, lots.iter())) =>
            {
                is_as_it_was(answered, lots, state)
            }
            _ => Ok(()),
        };
    }
    let Some(answered) = booking else { return Ok(()) };
    let id = BookingId::parse(&answered.id).map_err(|refusal| refusal.to_string())?;
    let known = state.lots(&id);
    if known.is_empty() {
        return Err(format!("there is no {id} at {revision}"));
    }
    // Who asks is told, too, what no entry says: an operation's time has passed, say.
    let stage = state.order_stage(id).map_or(0, |stage| stage.wire());
    if answered.stage != stage {
        return Err(format!("its stage was {stage} at that revision, not {}", answered.stage));
    }
    let shown = v1::Booking {
        stage: 0,
        at_risk: answered.at_risk && known.iter().any(|lot| lot.at_risk()),
        ..without_read_facts(answered, &known, state)?
    };
    is_as_it_was(&shown, &known, state)
}

/// An order's reference and line, which no other order has.
fn name_of(order: &millpool_alliance::Order) -> String {
    format!("{}{}", order.reference, order.details.as_ref().map_or("", |details| &details.line))
}

fn is_asked(operation: &Operation, booked: &str) -> bool {
    match &operation.call {
        Call::Book { reference, .. } => reference == booked,
        _ => true,
    }
}

fn told(operation: &Operation) -> String {
    let Operation { who, call, began, ended, answer, .. } = operation;
    let answer = match answer {
        Answer::Done { revision, booking } => {
            format!("done at {revision}, {}", booking.as_ref().map_or("", |booking| &booking.id))
        }
        Answer::Refused { reason } => format!("refused, {reason}"),
        Answer::NotDone => "not done".to_owned(),
        Answer::Unknown => "perhaps done".to_owned(),
    };
    format!("{who} {call:?}, from {:.3} to {:.3} s, {answer}", began.as_secs_f64(), ended.as_secs_f64())
}

/// What was answered before something was asked, the answer to that knows of: reads that are to be fresh, and writes.
fn in_real_time(operations: &[Operation], wrong: &mut Vec<String>) {
    let mut by_end: Vec<&Operation> = operations.iter().filter(|o| o.revision().is_some()).collect();
    by_end.sort_by_key(|operation| operation.ended);
    let mut by_begin = by_end.clone();
    by_begin.sort_by_key(|operation| operation.began);
    let mut ended = by_end.into_iter().peekable();
    let mut newest: Option<&Operation> = None;
    for operation in by_begin {
        while let Some(before) = ended.next_if(|before| before.ended < operation.began) {
            if before.revision() > newest.and_then(Operation::revision) {
                newest = Some(before);
            }
        }
        let (Some(before), Some(own)) = (newest, operation.revision()) else { continue };
        let known = before.revision().unwrap_or(0);
        let stale = match operation.call {
            // A deposed leader that does not know it yet may still quote.
            Call::Quote => false,
            Call::GetStale { min_revision, .. } | Call::QuoteStale { min_revision } => own < min_revision,
            _ => own < known,
        };
        if stale {
            wrong.push(format!("{}: it does not know of {}", told(operation), told(before)));
        }
        // A write has a revision of its own, after all that was answered before it was asked.
        if operation.call.request_id().is_some()
            && own == known
            && before.call.request_id() != operation.call.request_id()
        {
            wrong.push(format!("{}: the same revision as {}", told(operation), told(before)));
        }
    }
}

/// What was said not to have been done is not in the log, and what was refused did not take effect.
fn undone_is_undone(replayed: &Replayed, operations: &[Operation], wrong: &mut Vec<String>) {
    // Of two calls under one id the one may have done it, and the other not.
    let perhaps: BTreeSet<&str> = operations
        .iter()
        .filter(|operation| matches!(operation.answer, Answer::Done { .. } | Answer::Unknown))
        .filter_map(|operation| operation.call.request_id())
        .collect();
    for operation in operations {
        let undone = matches!(operation.answer, Answer::NotDone | Answer::Refused { .. });
        let id = operation.call.request_id().filter(|id| !perhaps.contains(id));
        let booked = id.and_then(|id| replayed.done.get(id)?.as_ref());
        // The id of another order is refused, and that order may well be booked.
        if undone && booked.is_some_and(|booked| is_asked(operation, booked)) {
            wrong.push(format!("{}: but it was applied", told(operation)));
        }
    }
}

/// A refusal is an answer only if it can be right. Buyers order what the machines can do, within no terms, and ask only for
/// what they know to be booked, which they find, unless it is known no longer.
fn refused_rightly(replayed: &Replayed, operations: &[Operation], wrong: &mut Vec<String>) {
    // A refusal has no revision; but who was answered later cannot have been told of an earlier one, if asked afresh.
    let earliest_after = |operation: &Operation| {
        let later = operations.iter().filter(|other| other.began > operation.ended && other.is_fresh());
        later.filter_map(Operation::revision).min().unwrap_or(u64::MAX)
    };
    let is_forgotten = |operation: &Operation| {
        let id = operation.call.booking().and_then(|id| BookingId::parse(id).ok());
        id.is_some_and(|id| match operation.call.request_id() {
            None => replayed.forgotten.get(&id).is_some_and(|(since, _)| *since <= earliest_after(operation)),
            // Whoever leads lets time pass first, and may be gone before an entry says so.
            Some(_) => replayed.known_until(&id).is_some_and(|due| due <= operation.latest_s),
        })
    };
    for operation in operations {
        let Answer::Refused { reason } = &operation.answer else { continue };
        let under_its_id = operation.call.request_id().and_then(|id| replayed.done.get(id));
        let is_right = match (&operation.call, reason.as_str()) {
            (Call::Quote | Call::QuoteStale { .. } | Call::Book { .. }, "NO_CAPACITY") => true,
            // While a clock that was ahead is waited for, no hold runs out.
            (Call::Book { .. }, "TOO_MANY_HOLDS") => true,
            (Call::Book { reference, .. }, "REQUEST_ID_REUSED") => {
                under_its_id.is_some_and(|booked| booked.as_ref() != Some(reference))
            }
            // An earlier try was refused for good.
            (Call::Book { .. }, "WRONG_STATUS") => under_its_id.is_some_and(Option::is_none),
            // A clock that jumps ends holds early.
            (Call::Confirm { .. }, "HOLD_EXPIRED") => true,
            (Call::Confirm { .. } | Call::Cancel { .. }, "WRONG_STATUS") => {
                let until = earliest_after(operation).saturating_add(1);
                let is_given_up = under_its_id.is_some_and(Option::is_none);
                is_given_up || was_in_the_way(replayed, operations, operation, until)
            }
            // Sent whatever the booking's status, and while other bookings take the time that it needs.
            (Call::Amend { .. }, "WRONG_STATUS" | "NO_CAPACITY" | "PLACEMENT_CONFLICT") => true,
            // This is asked without a look at what can be. An error inside a node has no reason.
            (Call::Operate { .. }, reason) => !reason.is_empty(),
            (_, "UNKNOWN_ID") => is_forgotten(operation),
            _ => false,
        };
        if !is_right {
            let id = operation.call.booking();
            let changed = replayed.changes.values().flatten().filter(|booking| id == Some(&booking.id));
            wrong.push(format!("{}; its status was {:?}", told(operation), changed.collect::<Vec<_>>()));
        }
    }
}

/// Whether a booking stood so, at some moment between what was known before it was asked and a revision, that it could not be
/// confirmed, or cancelled.
fn was_in_the_way(replayed: &Replayed, operations: &[Operation], operation: &Operation, until: u64) -> bool {
    let before = operations.iter().filter(|other| other.ended < operation.began);
    let from = before.filter_map(Operation::revision).max().unwrap_or(0);
    let stood = |range: std::ops::RangeInclusive<u64>| {
        let changes = replayed.changes.range(range).flat_map(|(_, bookings)| bookings);
        changes.filter(|booking| operation.call.booking() == Some(&booking.id))
    };
    // What is held at a plant that would not hear of it is not confirmed.
    let unheard = replayed.unheard.range(..=from).next_back().into_iter();
    let unheard = unheard.chain(replayed.unheard.range(from.min(until)..=until));
    let unheard: BTreeSet<&str> = unheard.flat_map(|(_, plants)| plants).map(String::as_str).collect();
    let is_in_the_way = |booking: &v1::Booking| match &operation.call {
        Call::Confirm { .. } => {
            let would_not_hear = |place: &v1::Assignment| unheard.contains(place.plant_id.as_str());
            booking.status() != v1::BookingStatus::Held
                || booking.at_risk
                || booking.assignments.iter().any(would_not_hear)
        }
        _ => {
            // What is due may have begun, as far as anybody knows; and a plant that is not heard makes what is soon due.
            let has_begun = |place: &v1::Assignment| {
                let soon_s = if unheard.contains(place.plant_id.as_str()) { 86_400 } else { 0 };
                place.state() != v1::OperationState::Planned || place.start_s < operation.latest_s + soon_s
            };
            booking.status() != v1::BookingStatus::Confirmed || booking.assignments.iter().any(has_begun)
        }
    };
    stood(0..=from).next_back().is_some_and(is_in_the_way)
        || (from < until && stood(from + 1..=until).any(is_in_the_way))
}

/// Watchers were told of every change after they began, once, in order, and as it was.
fn watched(world: &World, replayed: &Replayed, wrong: &mut Vec<String>) {
    for watched in &world.history.watched {
        let due = replayed.changes.range(watched.after + 1..watched.until.max(watched.after) + 1);
        let due: Vec<_> = due.collect();
        let seen: Vec<_> = watched.told.iter().map(|told| (&told.revision, &told.bookings)).collect();
        let at = due
            .iter()
            .zip(&seen)
            .take_while(|(due, seen)| due.0 == seen.0 && is_same_change(seen.1, due.1))
            .count();
        if at < due.len().max(seen.len()) {
            wrong.push(format!(
                "{}: after {} to {} it should have received {:?}, but received {:?}",
                watched.who,
                watched.after,
                watched.until,
                due.get(at),
                seen.get(at)
            ));
        }
    }
}

/// What an agent has put on its disk is what was applied: each event once, in order, and none is missing.
fn reported(plant: &Plant, id: &str, replayed: &Replayed, wrong: &mut Vec<String>) {
    let log = Log::open(&plant.data_dir.join("outbox"), String::new);
    let happened = log.and_then(|log| Ok((log.outbox_id().to_owned(), log.read(1, usize::MAX)?)));
    let (outbox, happened) = match happened {
        Ok(happened) => happened,
        Err(error) => return wrong.push(format!("the outbox of {id} cannot be read: {error}")),
    };
    let happened: Result<Vec<Event>, Refusal> = happened.into_iter().map(wire::agent::read_event).collect();
    let happened = match happened {
        Ok(happened) => happened,
        Err(refusal) => return wrong.push(format!("{id} has an unreadable event: {refusal}")),
    };
    let reports: Vec<_> = replayed.reported.iter().filter(|((plant, _), _)| plant == id).collect();
    let none = Vec::new();
    let applied = match reports.as_slice() {
        [] => &none,
        [((_, from), events)] if *from == outbox => events,
        others => {
            let ids: Vec<_> = others.iter().map(|((_, from), _)| from).collect();
            return wrong.push(format!("{id} has reported by {ids:?}, and has {outbox}"));
        }
    };
    // Whether an outage is over by then is said when it is sent, and not on disk.
    let mut applied = applied.clone();
    for event in &mut applied {
        if let Happening::Down { is_over, .. } = &mut event.what {
            *is_over = false;
        }
    }
    let at = applied.iter().zip(&happened).take_while(|(applied, happened)| applied == happened).count();
    if at < applied.len() || at < happened.len() {
        let (applied, happened) = (applied.get(at), happened.get(at));
        wrong.push(format!("{id} has {happened:?} on its disk, and applied was {applied:?}"));
    }
}
