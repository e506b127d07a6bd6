//! The Merkle tree. The algorithms are those of `tlog_tiles`.

use crate::Error;
use std::io;
use tlog_tiles as tlog;

/// A SHA-256 hash.
pub type Hash = [u8; 32];

/// Stored hashes of a tree.
pub trait Nodes {
    /// The root of the complete subtree over the leaves `index << level .. (index + 1) << level`.
    fn node(&self, level: u8, index: u64) -> io::Result<Hash>;
}

struct Reader<'a, N>(&'a N);

impl<N: Nodes> tlog::HashReader for Reader<'_, N> {
    fn read_hashes(&self, positions: &[u64]) -> Result<Vec<tlog::Hash>, tlog::Error> {
        let nodes = positions.iter().map(|position| tlog::split_stored_hash_index(*position));
        let read: io::Result<_> =
            nodes.map(|(level, index)| self.0.node(level, index).map(tlog::Hash)).collect();
        read.map_err(|error| tlog::Error::InvalidInput(error.to_string()))
    }
}

impl From<tlog::Error> for Error {
    fn from(error: tlog::Error) -> Self {
        Self::Tree(error.to_string())
    }
}

fn plain(hashes: Vec<tlog::Hash>) -> Vec<Hash> {
    hashes.into_iter().map(|hash| hash.0).collect()
}

fn wrapped(hashes: &[Hash]) -> Vec<tlog::Hash> {
    hashes.iter().copied().map(tlog::Hash).collect()
}

/// A proof from the byte strings of an API message.
pub fn hashes(proof: &[impl AsRef<[u8]>]) -> Result<Vec<Hash>, Error> {
    proof.iter().map(|hash| hash.as_ref().try_into().map_err(|_| Error::Malformed("proof"))).collect()
}

/// The hash of a record.
pub fn leaf_hash(record: &[u8]) -> Hash {
    tlog::record_hash(record).0
}

/// A node's position in the flat array that [`append`] builds.
pub fn position(level: u8, index: u64) -> u64 {
    tlog::stored_hash_index(level, index)
}

/// The hashes to append to the flat array when a tree of `size` leaves gains one.
pub fn append(size: u64, leaf: Hash, nodes: &impl Nodes) -> Result<Vec<Hash>, Error> {
    Ok(plain(tlog::stored_hashes_for_record_hash(size, tlog::Hash(leaf), &Reader(nodes))?))
}

/// The root over the first `size` leaves.
pub fn root(size: u64, nodes: &impl Nodes) -> Result<Hash, Error> {
    Ok(tlog::tree_hash(size, &Reader(nodes))?.0)
}

/// Proves that leaf `index` is in the tree of `size` leaves.
pub fn prove_inclusion(index: u64, size: u64, nodes: &impl Nodes) -> Result<Vec<Hash>, Error> {
    Ok(plain(tlog::prove_record(size, index, &Reader(nodes))?))
}

/// Proves that the tree of `size` leaves begins with that of `old` leaves. The proof is empty if `old` is 0.
pub fn prove_consistency(old: u64, size: u64, nodes: &impl Nodes) -> Result<Vec<Hash>, Error> {
    Ok(if old == 0 { Vec::new() } else { plain(tlog::prove_tree(size, old, &Reader(nodes))?) })
}

/// Checks a proof from [`prove_inclusion`].
pub fn verify_inclusion(index: u64, leaf: &Hash, size: u64, root: &Hash, proof: &[Hash]) -> bool {
    tlog::check_record(&wrapped(proof), size, tlog::Hash(*root), index, tlog::Hash(*leaf)).is_ok()
}

/// Checks a proof from [`prove_consistency`].
pub(crate) fn verify_consistency(old: u64, old_root: &Hash, size: u64, root: &Hash, proof: &[Hash]) -> bool {
    if old == 0 {
        return *old_root == tlog::EMPTY_HASH.0;
    }
    tlog::check_tree(&wrapped(proof), size, tlog::Hash(*root), old, tlog::Hash(*old_root)).is_ok()
}

/// A tree in memory, at 64 bytes per leaf.
#[derive(Clone, Debug, Default)]
pub struct MemoryTree {
    size: u64,
    stored: Vec<Hash>,
}

impl MemoryTree {
    /// Appends a leaf hash.
    pub fn push(&mut self, leaf: Hash) {
        let added = append(self.size, leaf, self).expect("every complete subtree is stored");
        self.stored.extend(added);
        self.size += 1;
    }

    /// The number of leaves.
    pub fn size(&self) -> u64 {
        self.size
    }
}

impl FromIterator<Hash> for MemoryTree {
    fn from_iter<I: IntoIterator<Item = Hash>>(leaves: I) -> Self {
        let mut tree = Self::default();
        leaves.into_iter().for_each(|leaf| tree.push(leaf));
        tree
    }
}

impl Nodes for MemoryTree {
    fn node(&self, level: u8, index: u64) -> io::Result<Hash> {
        self.stored
            .get(position(level, index) as usize)
            .copied()
            .ok_or_else(|| io::ErrorKind::NotFound.into())
    }
}
