//! Health report of each plant, served as JSON under `/health` and optionally published over MQTT.

use crate::dispatch::{self, StoredList};
use crate::event::MachineEvent;
use crate::fault::{Fault, printable};
use millpool_proto::v1::agent_event::What;
use millpool_proto::v1::{DispatchItem, RemoteSession};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use tokio::sync::watch;

/// Refused events that the report remembers.
const REFUSED_KEPT: usize = 20;

/// The connection to the coordinator.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(tag = "state", rename_all = "snake_case")]
pub enum Line {
    /// Nothing was tried yet.
    #[default]
    Starting,
    /// Trying.
    Connecting {
        /// The address.
        to: String,
    },
    /// Attached.
    Connected {
        /// The address.
        to: String,
        /// The coordinator's cluster.
        cluster_id: String,
        /// Since when, plant time, ms since the Unix epoch.
        since_ms: i64,
    },
    /// Cut or refused; tried again soon.
    Waiting {
        /// The address tried.
        tried: String,
        /// What happened.
        why: String,
    },
    /// Refused for a reason that needs a person.
    Refused {
        /// The coordinator's address.
        by: String,
        /// The machine-readable reason.
        reason: String,
        /// The description.
        why: String,
    },
}

/// One machine's adapter.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct MachineReport {
    /// Its name in the config, e.g. "mtconnect".
    pub adapter: &'static str,
    /// The state of the adapter, e.g. "streaming" or "lost".
    pub adapter_state: String,
    /// The machine's state.
    pub machine_state: String,
    /// The current operation, `booking/operation`.
    pub operation: Option<String>,
    /// The program that is active, if the machine says.
    pub program: Option<String>,
    /// The open session of remote operation, as text.
    pub session: Option<String>,
    /// The last error.
    pub trouble: Option<String>,
    /// Faults that need a person. `trouble` repeats them as text.
    pub faults: Vec<Fault>,
    /// Faults of its configuration, which last until the agent is restarted.
    #[serde(skip)]
    pub config_faults: Vec<Fault>,
    /// What was found on the machine.
    pub capability: String,
    /// The machine is reachable, or is reported manually.
    #[serde(skip)]
    pub there: bool,
    /// The last reported progress of the current operation.
    #[serde(skip)]
    pub work: Option<Work>,
    /// Operations of its list that are over.
    #[serde(skip)]
    pub over: Vec<Over>,
}

/// An operation's progress.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Work {
    /// Good pieces so far.
    pub pieces_good: u32,
    /// When it is expected to end, seconds since the Unix epoch; 0 before the first estimate.
    pub expected_end_s: i64,
}

/// An operation that is over, though it may still be listed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Over {
    /// The booking.
    pub booking_id: String,
    /// Index in the route, from 0.
    pub operation: u32,
    /// When its pieces were lost, ms since the Unix epoch; none: it is done.
    #[serde(default)]
    pub scrapped_ms: Option<i64>,
    /// The previous loss according to the dispatch list, seconds since the Unix epoch; 0 for none.
    #[serde(default)]
    pub lost_s: i64,
}

impl Over {
    /// Whether `item` is this attempt. The next attempt is listed with a later loss or, if the list names no
    /// loss, with a later start.
    pub fn is(&self, item: &DispatchItem) -> bool {
        let begins_after = |lost_ms: i64| item.lost_s == 0 && item.start_s.saturating_mul(1000) > lost_ms;
        self.booking_id == item.booking_id
            && self.operation == item.operation
            && item.lost_s <= self.lost_s
            && !self.scrapped_ms.is_some_and(begins_after)
    }
}

impl MachineReport {
    /// Replaces the machine's faults and its trouble, and logs the kinds of fault that are new.
    pub fn set_faults(&mut self, machine_id: &str, mut faults: Vec<Fault>) {
        faults.extend(self.config_faults.iter().cloned());
        for fault in faults.iter().filter(|fault| self.faults.iter().all(|known| known.code != fault.code)) {
            tracing::error!(
                machine = machine_id,
                code = fault.code,
                remedy = fault.remedy.english(),
                "{}",
                printable(fault.message.english())
            );
        }
        let texts: Vec<_> = faults.iter().map(Fault::to_string).collect();
        self.trouble = (!texts.is_empty()).then(|| texts.join(" | "));
        self.faults = faults;
    }

    /// Records why the machine is not read. `trouble` is then this fault's message alone.
    pub fn set_not_read(&mut self, machine_id: &str, fault: Fault) {
        let message = fault.message.to_string();
        self.set_faults(machine_id, vec![fault]);
        self.trouble = Some(message);
    }

    /// The current operation: booking and number.
    pub fn at_hand(&self) -> Option<(&str, u32)> {
        let (booking_id, operation) = self.operation.as_deref()?.rsplit_once('/')?;
        Some((booking_id, operation.parse().ok()?))
    }

    /// Updates the progress from events.
    pub fn learn(&mut self, events: &[MachineEvent]) {
        for event in events {
            match &event.what {
                What::OperationStarted(_) => self.work = Some(Work::default()),
                What::OperationProgress(progress) => {
                    let (pieces_good, expected_end_s) = (progress.pieces_good, progress.expected_end_s);
                    self.work = Some(Work { pieces_good, expected_end_s });
                }
                What::OperationPaused(_) | What::OperationFinished(_) | What::OperationScrapped(_) => {
                    self.work = None
                }
                _ => {}
            }
        }
    }
}

/// The plant's own broker, where its list and states are published.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct Publishing {
    /// The broker.
    pub broker: String,
    /// Whether there is a connection to it.
    pub connected: bool,
    /// The last error.
    pub trouble: Option<String>,
}

/// The plant's raw samples, where they are kept.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct SamplesReport {
    /// Days that have samples.
    pub days: u64,
    /// The first of them.
    pub oldest_day: Option<String>,
    /// What they take on disk.
    pub bytes: u64,
    /// Why none are kept, or what else went wrong.
    pub trouble: Option<String>,
}

/// The report of one plant's agent.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Report {
    /// The plant.
    pub plant_id: String,
    /// The agent.
    pub agent_id: String,
    /// The connection to the coordinator.
    pub line: Line,
    /// Revision of the dispatch list on disk.
    pub dispatch_revision: u64,
    /// Why the last dispatch list could not be kept, if so.
    pub dispatch_trouble: Option<String>,
    /// Faults of the plant's stored data.
    pub faults: Vec<Fault>,
    /// The last events that the coordinator understood but refused, with its reasons.
    pub refused_events: VecDeque<String>,
    /// The machines.
    pub machines: BTreeMap<String, MachineReport>,
    /// Machines that have pool work but are not configured, so that nothing reports on it.
    pub not_in_settings: BTreeSet<String>,
    /// The plant's own broker, where it has one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub publishing: Option<Publishing>,
    /// Its raw samples, where they are kept.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub samples: Option<SamplesReport>,
}

/// A plant's report, shared by its parts. Cheap to clone.
#[derive(Clone)]
pub struct Health {
    report: Arc<Mutex<Report>>,
    /// Notifies watchers.
    changed: watch::Sender<()>,
}

impl Health {
    /// An empty report.
    pub fn new(plant_id: &str, agent_id: &str) -> Self {
        let report = Report { plant_id: plant_id.into(), agent_id: agent_id.into(), ..Report::default() };
        Self { report: Arc::new(Mutex::new(report)), changed: watch::Sender::new(()) }
    }

    /// Notifies of possible changes to the machines or the connection.
    pub fn changes(&self) -> watch::Receiver<()> {
        self.changed.subscribe()
    }

    /// The report as it is.
    pub fn report(&self) -> Report {
        self.lock().clone()
    }

    /// All present faults: the plant's first, then each machine's with its id.
    pub fn faults(&self) -> Vec<(Option<String>, Fault)> {
        let report = self.lock();
        let of_machines = report
            .machines
            .iter()
            .flat_map(|(id, machine)| machine.faults.iter().map(|fault| (Some(id.clone()), fault.clone())));
        report.faults.iter().map(|fault| (None, fault.clone())).chain(of_machines).collect()
    }

    /// Sets the state of the coordinator connection.
    pub fn set_line(&self, line: Line) {
        self.lock().line = line;
        self.changed.send_replace(());
    }

    /// Sets the state of the broker connection.
    pub fn set_publishing(&self, publishing: Publishing) {
        self.lock().publishing = Some(publishing);
    }

    /// Records and logs a fault of the plant.
    pub fn add_fault(&self, fault: Fault) {
        let mut report = self.lock();
        tracing::error!(
            plant = report.plant_id,
            code = fault.code,
            remedy = fault.remedy.english(),
            "{}",
            fault.message
        );
        report.faults.push(fault);
    }

    /// Replaces or clears the plant's fault with this code. An unchanged fault is not logged again.
    pub fn set_fault(&self, code: &str, fault: Option<Fault>) {
        self.lock().faults.retain(|known| known.code != code || Some(known) == fault.as_ref());
        if let Some(new) = fault.filter(|fault| !self.lock().faults.contains(fault)) {
            self.add_fault(new);
        }
    }

    /// Sets the state of the sample store.
    pub(crate) fn set_samples(&self, samples: SamplesReport) {
        self.lock().samples = Some(samples);
    }

    /// These sessions of remote operation are open, and no others.
    pub fn set_sessions(&self, sessions: &[RemoteSession]) {
        let mut report = self.lock();
        for (id, machine) in &mut report.machines {
            let own = sessions.iter().find(|session| session.machine_id == *id);
            machine.session = own.map(|RemoteSession { epoch, holder, booking_id, operation, .. }| {
                format!("s{epoch:06} of {holder}, for {booking_id}/{operation}")
            });
        }
        drop(report);
        self.changed.send_replace(());
    }

    /// Records the stored list, and any error in storing a newer one.
    pub fn set_dispatch(&self, kept: &StoredList, trouble: Option<String>) {
        let mut report = self.lock();
        let listed = kept
            .list
            .iter()
            .flat_map(|list| &list.items)
            .filter(|item| item.own.is_none())
            .map(|item| &item.machine_id);
        let others: BTreeSet<_> = listed.filter(|id| !report.machines.contains_key(*id)).cloned().collect();
        for machine in others.difference(&report.not_in_settings) {
            tracing::error!(
                plant = report.plant_id,
                machine,
                "the dispatch list has work for a machine that is not in this agent's settings, so its \
                 progress is not reported"
            );
        }
        report.not_in_settings = others;
        if kept.list.is_some() {
            report.faults.retain(|fault| fault.code != dispatch::UNREADABLE);
        }
        report.dispatch_revision = kept.revision();
        report.dispatch_trouble = trouble;
    }

    /// The coordinator refused an event. Of those that it refused for the same reason the last one is shown.
    pub fn add_refused(&self, seq: u64, reason: &str) {
        let mut report = self.lock();
        let is_other = |shown: &String| shown.split_once(": ").is_none_or(|(_, why)| why != reason);
        report.refused_events.retain(is_other);
        report.refused_events.push_back(format!("{seq}: {reason}"));
        if report.refused_events.len() > REFUSED_KEPT {
            report.refused_events.pop_front();
        }
    }

    /// Updates a machine's report.
    pub fn machine(&self, machine_id: &str, change: impl FnOnce(&mut MachineReport)) {
        change(self.lock().machines.entry(machine_id.to_owned()).or_default());
        self.changed.send_replace(());
    }

    fn lock(&self) -> MutexGuard<'_, Report> {
        self.report.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
