//! The recorded logs, which `scheduler/tests/fixtures/README.md` describes.

use millpool_alliance::{Entry, Format, State};
use millpool_scheduler_consensus::StateMachine as _;
use millpool_scheduler_store::replica::Replica;
use millpool_scheduler_store::wire::command;
use std::path::Path;
use std::process::Command;

pub struct Log {
    pub name: String,
    pub entries: Vec<RecordedEntry>,
}

pub struct RecordedEntry {
    pub entry: Entry,
    /// The outcome and the state hash that the release gave.
    expected: String,
}

impl RecordedEntry {
    fn parse(line: &str) -> RecordedEntry {
        let (hex, expected) = line.split_once(' ').unwrap();
        let byte_at = |at| u8::from_str_radix(&hex[at..at + 2], 16).unwrap();
        let bytes: Vec<u8> = (0..hex.len()).step_by(2).map(byte_at).collect();

        RecordedEntry {
            entry: command::decode(&bytes, Format::NEWEST).expect(line),
            expected: expected.to_owned(),
        }
    }
}

impl Log {
    /// The final state, or the first difference from the recording.
    pub fn replay(&self) -> Result<State, String> {
        let mut state = State::default();

        for (RecordedEntry { entry, expected }, revision) in self.entries.iter().zip(1..) {
            let result = state.apply(revision, entry).result;
            let outcome = result.as_ref().map_or_else(|refusal| refusal.reason.code(), |_| "OK");
            let found = format!("{outcome} {:016x}", state.hash());

            if found != *expected {
                let name = &self.name;
                return Err(format!(
                    "{name}, entry {revision}: {found}, not {expected}: {entry:?}: {result:?}"
                ));
            }
        }
        Ok(state)
    }
}

fn read(file: &str) -> Vec<Log> {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/fixtures").join(file);
    let output = Command::new("gzip").arg("-dc").arg(path).output().unwrap();
    assert!(output.status.success(), "{file} cannot be unpacked");

    let text = String::from_utf8(output.stdout).unwrap();
    assert!(text.lines().count() > 4000, "{file} is cut short");

    let parse = |(number, lines): (usize, &str)| Log {
        name: format!("{file}, log {number}"),
        entries: lines.lines().map(RecordedEntry::parse).collect(),
    };
    text.split("\n\n").enumerate().map(parse).collect()
}

pub fn recorded_logs() -> Vec<Log> {
    let released = Format::ALL.iter().filter(|format| **format < Format::NEWEST);
    released.flat_map(|format| read(&format!("format-{format}/logs.txt.gz"))).collect()
}

/// A failure means that a rule changed without a feature, or that a new field is set in an older format.
#[test]
fn every_entry_of_a_released_format_gives_the_outcome_and_hash_that_it_gave() {
    for log in recorded_logs() {
        let state = log.replay().unwrap();

        let snapshot = Replica(state.clone(), Format::NEWEST).encode();
        let reloaded = Replica::default().decode(&snapshot).unwrap();
        assert_eq!(reloaded.hash(), state.hash(), "the snapshot of {}", log.name);
    }
}
