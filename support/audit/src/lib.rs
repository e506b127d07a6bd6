//! An RFC 6962 Merkle log: hashes, proofs and signed checkpoints.
//!
//! The crate does no I/O. The caller stores the tree and provides it through [`Nodes`].

mod checkpoint;
mod history;
#[cfg(test)]
mod tests;
mod tree;

use workspace_hack as _;

pub use checkpoint::{Checkpoint, Continuity, Fork, Signed, Signer};
pub use history::{History, KEPT_MAX, Rejected};
pub use tree::{
    Hash, MemoryTree, Nodes, append, hashes, leaf_hash, position, prove_consistency, prove_inclusion, root,
    verify_inclusion,
};

/// A failure to build a proof, or to accept a checkpoint.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    /// A position is outside the tree, or a stored hash cannot be read.
    #[error("cannot read the audit log's tree: {0}")]
    Tree(String),
    /// The input is not of the named kind.
    #[error("not a valid {0}")]
    Malformed(&'static str),
    /// A later release wrote the checkpoint file.
    #[error("the checkpoint file has an unknown version; use the release that wrote it")]
    Version,
    /// A checkpoint was changed after it was signed.
    #[error("the checkpoint's signature does not match its text")]
    Signature,
    /// Two checkpoints have different signers.
    #[error("the checkpoint is signed by another key than the kept one")]
    OtherKey,
    /// Two checkpoints name different logs.
    #[error("the checkpoint names another log than the kept one, and declares no restore from it")]
    OtherLog,
    /// The log has fewer records than it had.
    #[error("the log has {size} records, but the kept checkpoint covers {kept}")]
    Shorter {
        /// Records under the kept checkpoint.
        kept: u64,
        /// Records under the new one.
        size: u64,
    },
    /// The consistency proof fails.
    #[error("the log does not begin with the {0} records that the kept checkpoint covers")]
    Rewritten(u64),
}
