//! Checkpoint files.

use millpool_audit::{Checkpoint, Fork, History, Signer};

/// A file that is accepted can be written and read again.
pub fn checkpoints(input: &[u8]) {
    if let Ok(history) = History::parse(&String::from_utf8_lossy(input)) {
        assert_eq!(History::parse(&history.text()), Ok(history));
    }
}

/// A single note, and a file of two.
pub fn files() -> Vec<Vec<u8>> {
    let forks = vec![Fork { origin: "old".into(), size: 3, root: [2; 32] }];
    let note =
        Signer::from_seed(&[1; 32]).sign(&Checkpoint { origin: "new".into(), size: 5, root: [3; 32], forks });
    vec![format!("{note}\n{note}\nmillpool-checkpoints 1\n").into(), note.into()]
}
