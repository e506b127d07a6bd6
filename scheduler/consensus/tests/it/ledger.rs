//! A minimal state machine that records its entries in order.

use bytes::Bytes;
use millpool_scheduler_consensus::{Applied, ApplyError, DecodeError, Revision, StateMachine};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

/// Every number applied, with the revision that it got.
#[derive(Debug, Clone, Default)]
pub struct Ledger {
    pub lines: Arc<Vec<(Revision, u64)>>,
    /// Not part of the state: while it is set, this node's hash is wrong.
    pub lies: Arc<AtomicBool>,
    /// Not part of the state either: while it is set, this node panics at the next entry.
    pub panics: Arc<AtomicBool>,
}

/// An entry that carries a number.
pub fn number(n: u64) -> Bytes {
    Bytes::copy_from_slice(&n.to_le_bytes())
}

/// A number with which the state's encoding is large.
pub const HEAVY: u64 = u64::MAX;
pub const HEAVY_BYTES: usize = 8 * 1024 * 1024;

/// A number that takes long to apply.
pub const SLOW: u64 = u64::MAX - 1;
const SLOW_APPLY: Duration = Duration::from_millis(50);

/// An entry that this version cannot understand.
pub const UNDECODABLE: Bytes = Bytes::from_static(b"strange");

impl Ledger {
    pub fn numbers(&self) -> Vec<u64> {
        self.lines.iter().map(|(_, n)| *n).collect()
    }

    pub fn count(&self, n: u64) -> usize {
        self.lines.iter().filter(|(_, line)| *line == n).count()
    }
}

impl StateMachine for Ledger {
    /// The number, and how many came before it.
    type Reply = (u64, usize);
    type Event = u64;

    fn apply(
        &mut self,
        revision: Revision,
        entry: &[u8],
    ) -> Result<Applied<Self::Reply, Self::Event>, ApplyError> {
        assert!(!self.panics.load(Ordering::Relaxed), "it was told to stumble");
        let bytes = entry.get(..8).and_then(|bytes| bytes.try_into().ok());
        let n = bytes.map(u64::from_le_bytes).ok_or_else(|| ApplyError("not a number".into()))?;
        if n == SLOW {
            std::thread::sleep(SLOW_APPLY);
        }
        let before = self.lines.len();
        Arc::make_mut(&mut self.lines).push((revision, n));
        Ok(Applied { reply: (n, before), event: Some(n) })
    }

    fn encode(&self) -> Vec<u8> {
        let lines = self.lines.iter();
        let mut bytes: Vec<u8> =
            lines.flat_map(|(revision, n)| [revision.to_le_bytes(), n.to_le_bytes()].concat()).collect();
        if self.count(HEAVY) > 0 {
            bytes.resize(bytes.len() + HEAVY_BYTES, 0);
        }
        bytes
    }

    fn decode(&self, bytes: &[u8]) -> Result<Self, DecodeError> {
        let number = |bytes: &[u8]| {
            let whole = bytes.try_into().map_err(|_| DecodeError("half a line".into()));
            whole.map(u64::from_le_bytes)
        };
        let mut lines = bytes
            .chunks(16)
            .map(|line| Ok((number(&line[..8])?, number(&line[8..])?)))
            .collect::<Result<Vec<_>, DecodeError>>()?;
        // The first entries are openraft's own, so no number has revision 0.
        lines.retain(|(revision, _)| *revision > 0);
        Ok(Self { lines: Arc::new(lines), ..Self::default() })
    }

    fn revision(&self) -> Revision {
        self.lines.last().map_or(0, |(revision, _)| *revision)
    }

    fn hash(&self) -> u64 {
        let mixed = self.lines.iter().fold(17_u64, |hash, (revision, n)| {
            hash.wrapping_mul(0x9e37_79b9_7f4a_7c15).rotate_left(23) ^ revision ^ n.rotate_left(32)
        });
        mixed ^ u64::from(self.lies.load(Ordering::Relaxed))
    }
}

#[test]
fn the_toy_survives_its_own_snapshot() {
    let mut ledger = Ledger::default();
    for n in 0..10 {
        ledger.apply(n + 1, &number(n * n)).expect("it is applied");
    }
    let again = ledger.decode(&ledger.encode()).expect("it is read");
    assert_eq!((&again.lines, again.hash()), (&ledger.lines, ledger.hash()));
}
