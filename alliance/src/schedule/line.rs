//! A machine's schedule: open time and occupations.
//!
//! The rule of an occupation: it begins with the changeover from the family before it, then its work; a
//! planned one starts on a tick inside an open window and ends where [`Windows::finish`] says. Occupations
//! do not overlap. [`Station::recompute`] derives changeovers and ends and names what breaks the rule, so that
//! nobody's arithmetic is believed.
//!
//! Between an edit and the next settling, an occupation whose changeover the edit may have changed is
//! **unsettled**: it ends where it starts. So settling costs what has changed, not what stands.

use crate::base::family::Family;
use crate::base::id::{BookingId, MachineId};
use crate::base::injected::{Bug, planted};
use crate::base::window::{TICK_S, Window, Windows, ceil_tick};
use crate::capacity::calendar::Block;
use crate::capacity::notice::Notice;
use crate::capacity::registry::Machine;
use crate::orders::order::Operation;
use crate::orders::pieces::Pieces;
use millpool_messages::{Message, msg};
use std::sync::Arc;

/// Occupations for which the copy of a line has room.
const LINE_ROOM: usize = 4;

/// What a machine was last reported to do.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum MachineState {
    /// Nobody knows.
    Unknown,
    /// Switched off.
    Off,
    /// On, with nothing to do.
    Idle,
    /// Being set up.
    Setup,
    /// Running in automatic mode.
    Producing,
    /// Stopped within a program.
    Held,
    /// Fault or emergency stop.
    Blocked,
    /// Under maintenance.
    Maintenance,
}

/// What an occupation is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Use {
    /// A booking's operation.
    Work {
        /// The booking.
        booking: BookingId,
        /// Index in the route.
        operation: u32,
    },
    /// A changeover whose work was taken away, kept because what follows counts on its family. A tick of
    /// the work stays with it: nothing in a plan has no work, and it always fits where the work stood.
    Tooling,
}

/// How far an occupation is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Phase {
    /// To come: start fixed by the plan, end by the rule.
    Planned,
    /// In hand: start and end as the plant reports.
    Running,
    /// Over, kept until its end has passed.
    Done,
    /// The rest of paused work. It is never displaced, and `work_s` includes its second setup.
    Paused,
}

impl Phase {
    /// Whether its time on the machine has begun.
    pub fn has_begun(self) -> bool {
        matches!(self, Phase::Running | Phase::Done)
    }
}

/// A stretch of a machine's time. Times in seconds since the Unix epoch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Occupation {
    /// Start of the changeover.
    pub start: i64,
    /// End of the work.
    pub end: i64,
    /// The family that the machine is set up for by it.
    pub family: Family,
    /// What for.
    pub purpose: Use,
    /// Changeover, seconds.
    pub changeover_s: i64,
    /// Work after the changeover, seconds.
    pub work_s: i64,
    /// May pause while the machine is closed.
    pub splittable: bool,
    /// Its pieces, if it pauses only between them.
    pub pieces: Option<Pieces>,
    /// How far.
    pub phase: Phase,
}

impl Occupation {
    /// The planned occupation of `quantity` pieces of an operation on `machine`; its end is not known before
    /// [`Station::recompute`].
    pub fn of(
        (booking, index): (BookingId, u32),
        operation: &Operation,
        quantity: i64,
        machine: &Machine,
        start: i64,
    ) -> Occupation {
        let work_s = crate::orders::price::reckon(operation, quantity, machine).work_s;
        let family = machine.family_for(&operation.setup_family);
        let planned = Station::planned(&booking, index, family, start, work_s, operation.splittable);
        Occupation { pieces: Pieces::of(operation, quantity, machine), ..planned }
    }

    /// Its end by its pause rule, after a changeover of this length; None if it does not fit from its start.
    pub fn end_in(&self, open: &Windows, changeover_s: i64) -> Option<i64> {
        match &self.pieces {
            Some(pieces) => pieces.finish(open, self.start, changeover_s),
            None => open.finish(self.start, changeover_s + self.work_s, self.splittable),
        }
    }

    /// Whether it is the given operation's.
    pub fn is_of(&self, id: &BookingId, index: u32) -> bool {
        matches!(&self.purpose, Use::Work { booking, operation } if *operation == index && booking == id)
    }

    /// The operation whose work it is.
    pub fn operation(&self) -> Option<(BookingId, u32)> {
        match &self.purpose {
            Use::Work { booking, operation } => Some((*booking, *operation)),
            Use::Tooling => None,
        }
    }

    /// Whether its end is known.
    fn is_settled(&self) -> bool {
        self.end > self.start
    }

    /// Its stretch of time.
    pub fn window(&self) -> Window {
        Window::new(self.start, self.end)
    }
}

/// A machine is down.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Down {
    /// Since when, seconds since the Unix epoch.
    pub since: i64,
    /// Expected back, seconds since the Unix epoch.
    pub until: i64,
    /// In words.
    pub reason: String,
    /// `reason`, for translation.
    pub typed_reason: Option<Message>,
}

/// A machine in the plan.
#[derive(Debug, PartialEq, Eq)]
pub struct Station {
    /// The machine.
    pub machine: Arc<Machine>,
    /// When it is open to the alliance: what is offered, less what it is down.
    pub open: Windows,
    /// Longest notice of its offers, seconds.
    pub notice_s: i64,
    /// What it was set up for before its first occupation.
    pub family: Option<Family>,
    /// Occupations by start, from the one in hand on.
    pub line: Vec<Occupation>,
    /// Last reported state.
    pub state: MachineState,
    /// Since when, seconds since the Unix epoch.
    pub state_since: i64,
    /// Down, and until when.
    pub down: Option<Down>,
    /// Revision of the last change of line or windows.
    pub revision: u64,
    /// Its notice periods, shortest first; empty if all its offers have `notice_s`. Since format 16.
    pub notices: Arc<[Notice]>,
    /// Time that its plant keeps for itself, sorted and disjoint. Since format 16.
    pub blocks: Arc<[Block]>,
    /// Blocked time that takes the setup off the machine, which no planned occupation spans. Despite its name, it holds no
    /// own orders. Empty unless the policy has `own_work_breaks_setup`.
    pub own_work: Windows,
}

/// Whoever clones a station is about to change it: its line has room for an order's operations, so that a long one is
/// copied once and not again by the first that is put there.
impl Clone for Station {
    fn clone(&self) -> Self {
        let mut line = Vec::with_capacity(self.line.len() + LINE_ROOM);
        line.extend_from_slice(&self.line);
        Station {
            machine: self.machine.clone(),
            open: self.open.clone(),
            notice_s: self.notice_s,
            family: self.family,
            line,
            state: self.state,
            state_since: self.state_since,
            down: self.down.clone(),
            revision: self.revision,
            notices: self.notices.clone(),
            blocks: self.blocks.clone(),
            own_work: self.own_work.clone(),
        }
    }
}

/// An occupation that breaks the rule, and how.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Broken {
    /// Index in the line.
    pub index: usize,
    /// In words.
    pub how: Message,
}

/// What [`Station::recompute`] found and did.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Recomputed {
    /// What breaks the rule, in order.
    pub broken: Vec<Broken>,
    /// The operations whose end or changeover is another than before, and where they stand in the line.
    pub changed: Vec<(BookingId, u32, usize)>,
}

impl Station {
    /// A machine with nothing offered and nothing planned.
    pub fn new(machine: Arc<Machine>) -> Self {
        let family = machine.initial_family.as_deref().map(Family::from);
        Station {
            machine,
            open: Windows::default(),
            notice_s: 0,
            family,
            line: Vec::new(),
            state: MachineState::Unknown,
            state_since: 0,
            down: None,
            revision: 0,
            notices: Arc::default(),
            blocks: Arc::default(),
            own_work: Windows::default(),
        }
    }

    /// Its id.
    pub fn id(&self) -> &MachineId {
        &self.machine.id
    }

    /// What a changeover of this length costs the pool, fen: whole fen a minute, as the solver counts it. Buyers pay the exact
    /// rate.
    pub fn changeover_fen(&self, changeover_s: i64) -> i64 {
        changeover_s / TICK_S * (self.machine.setup_rate_fen_per_hour / (3600 / TICK_S))
    }

    /// The index of an operation's occupation. O(n).
    pub fn find(&self, booking: &BookingId, operation: u32) -> Option<usize> {
        self.line.iter().position(|o| o.is_of(booking, operation))
    }

    /// The index of an operation's occupation, if it had begun by `now`. O(what had begun).
    pub(crate) fn find_begun(&self, booking: &BookingId, operation: u32, now: i64) -> Option<usize> {
        let begun = self.line.iter().take_while(|o| o.start <= now);
        begun.enumerate().find(|(_, o)| o.is_of(booking, operation)).map(|(at, _)| at)
    }

    /// Puts an occupation where its start belongs; the rule is not checked before [`Station::recompute`].
    pub fn put(&mut self, occupation: Occupation) {
        let at = self.line.partition_point(|o| (o.start, o.end) <= (occupation.start, occupation.end));
        self.line.insert(at, occupation);
        self.unsettle(at + 1);
    }

    /// Takes an operation's occupation out, with nothing left in its place.
    pub fn take(&mut self, booking: &BookingId, operation: u32) -> Option<Occupation> {
        let at = self.find(booking, operation)?;
        let gone = self.line.remove(at);
        self.unsettle(at);
        Some(gone)
    }

    /// The same with the tooling directly before it.
    pub(crate) fn take_with_tooling(&mut self, booking: &BookingId, operation: u32) -> Option<Occupation> {
        let at = self.find(booking, operation)?;
        let tooling = self.line[..at].iter().rev().take_while(|o| o.purpose == Use::Tooling).count();

        self.line.drain(at - tooling..at);
        self.take(booking, operation)
    }

    /// Takes the tooling at an index out.
    pub(crate) fn remove_tooling(&mut self, at: usize) {
        self.line.remove(at);
        self.unsettle(at);
    }

    /// Removes the changeovers that displaced work has left for its followers during a period.
    pub(crate) fn remove_tooling_during(&mut self, period: Window) {
        let is_in_the_way = |work: &Occupation| {
            work.purpose == Use::Tooling && work.phase == Phase::Planned && work.window().overlaps(&period)
        };

        while let Some(at) = self.line.iter().position(is_in_the_way) {
            self.remove_tooling(at);
        }
    }

    /// Changes when it is open.
    pub(crate) fn set_open(&mut self, open: Windows) {
        self.open = open;
        (0..self.line.len()).for_each(|at| self.unsettle(at));
    }

    /// Changes what the machine can do.
    pub(crate) fn refit(&mut self, machine: Arc<Machine>) {
        self.machine = machine;
        (0..self.line.len()).for_each(|at| self.unsettle(at));
    }

    /// Has planned work begin at `soonest`, or as soon as it can then, and what stands behind it wait in turn. Answers with
    /// where those stand whose times are others now; None where one of them cannot stand. O(n).
    pub(crate) fn right_shift(
        &mut self,
        booking: &BookingId,
        operation: u32,
        soonest: i64,
    ) -> Option<Vec<(BookingId, u32, usize)>> {
        let from = self.find(booking, operation)?;
        let late = self.take(booking, operation)?;
        let begun = self.line.iter().rposition(|o| o.phase != Phase::Planned).map_or(0, |last| last + 1);
        let from = from.max(begun);
        let mut free = self.line[..from].iter().map(|o| o.end).max().unwrap_or(0);
        // Whoever can begin before it goes first.
        let mut at = from;
        while let Some(next) = self.line.get(at).filter(|next| (free..soonest).contains(&next.start)) {
            (free, at) = (next.end, at + 1);
        }
        self.line.insert(at, Occupation { start: soonest, end: soonest, ..late });
        self.unsettle(at + 1);
        self.line_up(from, at)
    }

    /// Has each planned occupation from an index on begin once the one before it has ended, up to the first behind `last`
    /// that may stay as it is. Answers as [`Station::right_shift`].
    fn line_up(&mut self, from: usize, last: usize) -> Option<Vec<(BookingId, u32, usize)>> {
        let mut free = self.line[..from].iter().map(|o| o.end).max().unwrap_or(0);
        let mut moved = Vec::new();
        for at in from..self.line.len() {
            let start = self.line[at].start.max(ceil_tick(free));
            if start > self.line[at].start || !self.line[at].is_settled() {
                let o = Occupation { start, ..self.line[at] };
                let (end, changeover_s) = self.finish(at, &o)?;
                self.line[at] = Occupation { end, changeover_s, ..o };
                moved.extend(o.operation().map(|(id, operation)| (id, operation, at)));
            } else if at > last {
                break;
            }
            free = self.line[at].end;
        }
        Some(moved)
    }

    fn unsettle(&mut self, at: usize) {
        if let Some(o) = self.line.get_mut(at).filter(|o| o.phase == Phase::Planned) {
            o.end = o.start;
        }
    }

    /// Takes a planned occupation out so that what follows can stay as it is: where the follower counts on
    /// its changeover, the changeover stays as tooling.
    pub fn vacate(&mut self, booking: &BookingId, operation: u32) -> Option<Occupation> {
        let at = self.find(booking, operation)?;
        let gone = self.line.remove(at);
        let follower_suffers = self.line.get(at).is_some_and(|next| {
            next.phase == Phase::Planned && self.finish(at, next).is_none_or(|(end, _)| end > next.end)
        });
        let room = at == 0 || self.line[at - 1].end <= gone.start;
        if follower_suffers && gone.phase == Phase::Planned && room {
            let tooling = Occupation { purpose: Use::Tooling, work_s: TICK_S, pieces: None, ..gone };
            if let Some((end, changeover_s)) = self.finish(at, &tooling) {
                self.line.insert(at, Occupation { end, changeover_s, ..tooling });
                self.unsettle(at + 1);
                return Some(gone);
            }
        }
        self.unsettle(at);
        Some(gone)
    }

    /// By the rule: end and changeover of `occupation` if it stood at index `at`.
    fn finish(&self, at: usize, occupation: &Occupation) -> Option<(i64, i64)> {
        self.finish_behind(self.family_before(at), occupation)
    }

    /// What the machine is set up for when the occupation at an index begins.
    fn family_before(&self, at: usize) -> Option<&str> {
        at.checked_sub(1).map_or(self.family.as_deref(), |before| Some(&self.line[before].family))
    }

    fn finish_behind(&self, before: Option<&str>, occupation: &Occupation) -> Option<(i64, i64)> {
        let changeover_s = self.machine.changeover_s(before, &occupation.family);
        let end = occupation.end_in(&self.open, changeover_s)?;
        (!self.spans_teardown(Window::new(occupation.start, end))).then_some((end, changeover_s))
    }

    /// The blocked times in which it loses its setup. Use this instead of the field `own_work`.
    pub fn teardowns(&self) -> &Windows {
        &self.own_work
    }

    pub(crate) fn set_teardowns(&mut self, teardowns: Windows) {
        self.own_work = teardowns;
    }

    /// Whether work during `window` would lose its setup.
    pub fn spans_teardown(&self, window: Window) -> bool {
        self.teardowns().ending_after(window.start).first().is_some_and(|next| next.start < window.end)
    }

    /// Derives changeovers and ends of what is unsettled, and drops tooling that nothing needs. O(n) over
    /// numbers, and the rule for what has changed.
    pub fn recompute(&mut self) -> Recomputed {
        self.drop_needless_tooling();
        let Recomputed { mut broken, mut changed } = Recomputed::default();
        let mut taken_until = i64::MIN;
        // The next one after the one at hand that is not planned.
        let mut begun = 0;
        for at in 0..self.line.len() {
            if begun <= at {
                let next = self.line[at + 1..].iter().position(|o| o.phase != Phase::Planned);
                begun = next.map_or(self.line.len(), |next| at + 1 + next);
            }
            let begun_next = self.line.get(begun).map_or(i64::MAX, |o| o.start);
            if self.line[at].phase == Phase::Planned {
                let o = &self.line[at];
                let start = o.start;
                let by_the_rule =
                    if o.is_settled() { Some((o.end, o.changeover_s)) } else { self.finish(at, o) };
                match by_the_rule {
                    _ if start % TICK_S != 0 => {
                        broken.push(Broken {
                            index: at,
                            how: msg!(
                                "placement-not-whole-minute",
                                "start {start} is not a whole minute",
                                start
                            ),
                        });
                    }
                    _ if start < taken_until && !planted(Bug::OverlapUnchecked) => {
                        broken.push(Broken {
                            index: at,
                            how: msg!("placement-machine-taken", "the machine is taken"),
                        });
                    }
                    None => {
                        broken.push(Broken {
                            index: at,
                            how: msg!("placement-machine-closed", "the machine is not open long enough"),
                        });
                    }
                    Some((end, _)) if end > begun_next => {
                        broken.push(Broken {
                            index: at,
                            how: msg!("placement-other-work-began", "other work has begun in its time"),
                        });
                    }
                    Some((end, changeover_s)) => {
                        let occupation = &mut self.line[at];
                        if (occupation.end, occupation.changeover_s) != (end, changeover_s) {
                            (occupation.end, occupation.changeover_s) = (end, changeover_s);
                            changed.extend(occupation.operation().map(|(id, operation)| (id, operation, at)));
                        }
                    }
                }
            }
            taken_until = taken_until.max(self.line[at].end);
        }
        Recomputed { broken, changed }
    }

    /// Tooling goes where nothing planned follows it, or what does ends the same without it: so nobody's
    /// times are other than whoever placed it reckoned.
    ///
    /// All of it is judged every time, also where nothing has changed: what stands before tooling that goes has another
    /// follower then, and is judged by that the next time. A version that does otherwise has another state than this one.
    fn drop_needless_tooling(&mut self) {
        let mut at = 0;
        while let Some(o) = self.line.get(at) {
            let is_tooling = o.purpose == Use::Tooling && o.phase == Phase::Planned;
            if !is_tooling || self.is_counted_on(at) {
                at += 1;
            } else {
                self.line.remove(at);
                self.unsettle(at);
            }
        }
    }

    /// Whether what is planned next ends at another time without the occupation at an index.
    fn is_counted_on(&self, at: usize) -> bool {
        let next = self.line.get(at + 1).filter(|next| next.phase == Phase::Planned);
        next.is_some_and(|next| {
            let end = |before| self.finish_behind(before, next).map(|(end, _)| end);
            let with = end(Some(&self.line[at].family));
            with.is_some() && end(self.family_before(at)) != with
        })
    }

    /// Forgets what is over by `now` and no changeover counts on; the machine stays set up as the last of
    /// it left it. Work in hand is over, too, once its time is up and other work was begun after it: its
    /// end was never reported. What planned work overlaps stays until that has lost its place.
    pub fn prune(&mut self, now: i64) {
        let mut at = 0;
        // What starts later is not over.
        while self.line.get(at).is_some_and(|o| o.start <= now) {
            let begun_after = || self.line[at + 1..].iter().any(|o| o.phase.has_begun());
            let over = self.line[at].end <= now
                && match self.line[at].phase {
                    Phase::Done => true,
                    Phase::Planned => self.line[at].purpose == Use::Tooling && self.line[at].is_settled(),
                    Phase::Running => begun_after(),
                    Phase::Paused => false,
                };
            let window = self.line[at].window();
            let overlapped = || {
                let mut planned = self.line.iter().enumerate().filter(|(_, o)| o.phase == Phase::Planned);
                planned.any(|(k, o)| k != at && o.window().overlaps(&window))
            };
            let counted_on = at > 0 && self.line.get(at + 1).is_none_or(|next| !next.phase.has_begun());
            if !over || counted_on || overlapped() {
                at += 1;
                continue;
            }
            let gone = self.line.remove(at);
            if at == 0 {
                self.family = Some(gone.family);
            }
        }
    }

    /// A planned occupation of `work_s` from `start` on; its end is not known before [`Station::recompute`].
    pub fn planned(
        booking: &BookingId,
        operation: u32,
        family: &str,
        start: i64,
        work_s: i64,
        splittable: bool,
    ) -> Occupation {
        Occupation {
            start,
            end: start,
            family: family.into(),
            purpose: Use::Work { booking: *booking, operation },
            changeover_s: 0,
            work_s,
            splittable,
            pieces: None,
            phase: Phase::Planned,
        }
    }

    /// Open time and thereof occupied, from `now` on, seconds.
    pub fn load(&self, now: i64) -> (i64, i64) {
        let open = self.open.between(now, i64::MAX).map(|w| w.length()).sum();
        let booked = self
            .line
            .iter()
            .flat_map(|o| self.open.between(o.start.max(now), o.end))
            .map(|w| w.length())
            .sum();
        (open, booked)
    }
}
