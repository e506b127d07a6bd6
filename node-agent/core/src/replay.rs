//! Plays a recording to an adapter in the recorded time, and describes what the adapter derives.

use crate::clock::Clock;
use crate::context::{AdapterContext, Monitor, Watched};
use crate::dispatch::{StoredList, TIME_S_MAX};
use crate::fault::{Fault, printable};
use crate::mapping::state_name;
use crate::outbox::OutboxError;
use crate::recording::{Entry, Line, MACHINE};
use crate::versioned;
use millpool_proto::v1::agent_event::What;
use millpool_proto::v1::{CountSource, DispatchItem, DispatchList};
use std::sync::Arc;

/// Events that are read from the outbox at once.
const READ_EVENTS_MAX: usize = 256;

/// One recording during its replay.
pub struct Player {
    /// The recorded machine's settings.
    pub machine: toml::Table,
    /// The events and faults so far, one on each line.
    pub transcript: Vec<String>,
    lines: std::vec::IntoIter<Line>,
    start_ms: i64,
    list: StoredList,
    described_seq: u64,
    faults: Vec<Fault>,
}

impl Player {
    /// Reads a recording. A last line that was cut off is ignored.
    pub fn open(bytes: &[u8]) -> Result<Self, String> {
        let mut lines = read(bytes)?.into_iter();
        let mut finding = "the file is not a complete recording".to_owned();
        while let Some(Line { at_ms, entry }) = lines.next() {
            match entry {
                Entry::Probe(text) => finding = text,
                Entry::Machine(machine) => {
                    return Ok(Self {
                        machine,
                        transcript: Vec::new(),
                        lines,
                        start_ms: at_ms,
                        list: StoredList::default(),
                        described_seq: 0,
                        faults: Vec::new(),
                    });
                }
                _ => {}
            }
        }
        Err(format!("no machine was recorded: {finding}"))
    }

    /// Plans one operation from the start of the recording.
    pub fn plan(&mut self, quantity: u32, run_s: u32) {
        let start_s = self.start_ms / 1000;
        let item = DispatchItem {
            machine_id: MACHINE.to_owned(),
            booking_id: "replay".to_owned(),
            start_s,
            end_s: start_s + i64::from(run_s),
            run_s,
            quantity,
            ..DispatchItem::default()
        };
        self.list.list = Some(DispatchList { items: vec![item], ..DispatchList::default() });
    }

    /// The dispatch list.
    pub fn list(&self) -> Arc<StoredList> {
        Arc::new(self.list.clone())
    }

    /// Describes the effects of the last entry, and returns the next with the clock set to its time.
    pub async fn next(&mut self, context: &mut AdapterContext) -> Result<Option<Entry>, OutboxError> {
        self.describe_events(context).await?;
        self.describe_faults(context);

        let Some(Line { at_ms, entry }) = self.lines.next() else { return Ok(None) };
        context.clock = Clock::new(0, at_ms, 1.0).read_by(|| 0);
        Ok(Some(entry))
    }

    async fn describe_events(&mut self, context: &AdapterContext) -> Result<(), OutboxError> {
        loop {
            let events = context.outbox.read(self.described_seq + 1, READ_EVENTS_MAX).await?;
            let Some(last) = events.last() else { return Ok(()) };
            self.described_seq = last.seq;
            context.outbox.trim(last.seq).await?;

            for event in events {
                if let Some(text) = event.what.and_then(describe) {
                    self.write(event.at_ms, &text);
                }
            }
        }
    }

    fn describe_faults(&mut self, context: &AdapterContext) {
        let faults: Vec<_> = context.health.faults().into_iter().map(|(_, fault)| fault).collect();
        for fault in &faults {
            if !self.faults.contains(fault) {
                self.write(context.clock.now_ms(), &format!("fault {}: {}", fault.code, fault.message));
            }
        }
        self.faults = faults;
    }

    fn write(&mut self, at_ms: i64, text: &str) {
        let offset_s = at_ms.saturating_sub(self.start_ms) as f64 / 1000.0;
        self.transcript.push(format!("{offset_s:8.1} s  {}", printable(text)));
    }
}

/// Applies an entry that records a lost machine or a failed read, and ignores any other.
pub async fn replay_outage<W: Watched>(
    entry: Entry,
    monitor: &mut Monitor<W>,
    context: &AdapterContext,
) -> Result<(), OutboxError> {
    match entry {
        Entry::Lost(why) => monitor.lose(&why, context).await?,
        Entry::Fault(fault) => monitor.show_fault(fault, context),
        _ => {}
    }
    Ok(())
}

fn read(bytes: &[u8]) -> Result<Vec<Line>, String> {
    let mut lines = Vec::new();
    for line in serde_json::Deserializer::from_slice(bytes).into_iter::<Line>() {
        let line = match line {
            Err(error) if error.is_eof() => break,
            line => line.map_err(|error| format!("it is not a valid recording: {error}"))?,
        };
        if !(1..=TIME_S_MAX * 1000).contains(&line.at_ms) {
            return Err(format!("at_ms = {}: expected a time from 1970 to 9999", line.at_ms));
        }

        match line.entry {
            Entry::Recording { version, .. } => {
                versioned::check(version).map_err(|error| error.to_string())?
            }
            Entry::Reply { .. } => {}
            _ => lines.push(line),
        }
    }
    Ok(lines)
}

fn describe(what: What) -> Option<String> {
    Some(match what {
        What::StateChanged(changed) => state_name(changed.state()).to_owned(),
        What::OperationStarted(_) => "started".to_owned(),
        What::OperationProgress(progress) => format!("{} good so far", progress.pieces_good),
        What::OperationPaused(paused) => format!("paused: {} good so far", paused.pieces_good),
        What::OperationFinished(finished) => {
            let source = match finished.count_source() {
                CountSource::Measured => "measured",
                CountSource::Entered => "entered",
                CountSource::Assumed => "assumed",
                CountSource::Unspecified => "source unknown",
            };
            format!("finished: {} good ({source})", finished.pieces_good)
        }
        What::MachineDown(down) => format!("down: {}", down.reason),
        What::MachineUp(_) => "up".to_owned(),
        What::EvidenceGap(gap) => format!("gap: {}", gap.reason),
        _ => return None,
    })
}
