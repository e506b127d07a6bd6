//! Checkpoints in the C2SP `tlog-checkpoint` format, signed with Ed25519 as a C2SP `signed-note`.
//!
//! Extension lines carry the public key (`key BASE64`) and each restore from a backup (`fork ORIGIN SIZE ROOT`). A signature alone
//! therefore proves nothing: trust comes from a checkpoint kept earlier, through [`Signed::follows`].
//!
//! Each rotation of the key adds a line `retired OLD_KEY SIZE SIGNATURE`, in which the old key signs its successor and the log's size.

use crate::tree::verify_consistency;
use crate::{Error, Hash};
use base64::{Engine as _, prelude::BASE64_STANDARD as BASE64};
use percent_encoding::{AsciiSet, CONTROLS, percent_decode_str, utf8_percent_encode};
use ring::digest::{SHA256, digest};
use ring::signature::{ED25519, Ed25519KeyPair, KeyPair as _, UnparsedPublicKey};

/// The longest signed checkpoint.
const NOTE_BYTES_MAX: usize = 64 << 10;

/// Characters that a note's key name cannot contain.
const RESERVED: &AsciiSet = &CONTROLS.add(b' ').add(b'+').add(b'%');

/// A commitment to the first `size` records of a log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Checkpoint {
    /// The log's name, which changes with each restore.
    pub origin: String,
    /// The number of records.
    pub size: u64,
    /// Their root hash.
    pub root: Hash,
    /// The restores that led to this log, oldest first.
    pub forks: Vec<Fork>,
}

/// A restore from a backup.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fork {
    /// The name of the log that was backed up.
    pub origin: String,
    /// The number of records in the backup.
    pub size: u64,
    /// Their root hash.
    pub root: Hash,
}

/// A former key's endorsement of its successor.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Retired {
    key: Vec<u8>,
    /// The size of the last checkpoint that the key may sign.
    size: u64,
    signature: Vec<u8>,
}

impl Retired {
    /// The signed text. An origin has no spaces, so it cannot be taken for a checkpoint.
    fn text(successor: &[u8], size: u64) -> String {
        format!("millpool key rotation\n{size}\n{}\n", BASE64.encode(successor))
    }

    fn parse(line: &str) -> Option<Self> {
        let mut fields = line.split(' ').skip(1);
        Some(Self {
            key: BASE64.decode(fields.next()?).ok()?,
            size: fields.next()?.parse().ok()?,
            signature: BASE64.decode(fields.next()?).ok()?,
        })
    }
}

/// The relation of an accepted checkpoint to a kept one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Continuity {
    /// The same log, with any new records at its end.
    Extends,
    /// A declared restore lies between them.
    Forked {
        /// Records of the kept checkpoint that the restored log claims to contain. This is proven only if `lost` is 0.
        shared: u64,
        /// Records of the kept checkpoint that came after the backup.
        lost: u64,
    },
}

impl Checkpoint {
    /// The name and last size of each log that led to this one, and of this one.
    fn lineage(&self) -> Vec<(&str, u64)> {
        let earlier = self.forks.iter().map(|fork| (fork.origin.as_str(), fork.size));
        earlier.chain([(self.origin.as_str(), self.size)]).collect()
    }

    /// The relation to `kept` that this checkpoint declares. No hash is checked.
    pub fn declares(&self, kept: &Self) -> Result<Continuity, Error> {
        let (new, old) = (self.lineage(), kept.lineage());
        let common = new.iter().zip(&old).take_while(|(new, old)| new.0 == old.0).count();
        if self.origin == kept.origin && self.forks == kept.forks {
            return Ok(Continuity::Extends);
        }
        if common == 0 || common == new.len() {
            return Err(Error::OtherLog);
        }
        let shared = self.forks[common - 1..].iter().chain(&kept.forks[common - 1..]);
        let shared = shared.map(|fork| fork.size).fold(kept.size, u64::min);
        Ok(Continuity::Forked { shared, lost: kept.size - shared })
    }

    fn text(&self, key: &[u8], retired: &[Retired]) -> String {
        let (root, key) = (BASE64.encode(self.root), BASE64.encode(key));
        let mut text = format!("{}\n{}\n{root}\nkey {key}\n", name(&self.origin), self.size);
        for fork in &self.forks {
            text += &format!("fork {} {} {}\n", name(&fork.origin), fork.size, BASE64.encode(fork.root));
        }
        for Retired { key, size, signature } in retired {
            text += &format!("retired {} {size} {}\n", BASE64.encode(key), BASE64.encode(signature));
        }
        text
    }

    fn note(&self, key: &[u8], retired: &[Retired], signature: &[u8]) -> String {
        let name = name(&self.origin);
        let key_id = digest(&SHA256, &[name.as_bytes(), b"\n\x01", key].concat());
        format!(
            "{}\n— {name} {}\n",
            self.text(key, retired),
            BASE64.encode([&key_id.as_ref()[..4], signature].concat())
        )
    }
}

fn name(origin: &str) -> String {
    utf8_percent_encode(origin, RESERVED).to_string()
}

/// A log's private key.
#[derive(Debug)]
pub struct Signer(Ed25519KeyPair, Vec<Retired>);

impl Signer {
    /// The key for 32 secret random bytes.
    pub fn from_seed(seed: &[u8; 32]) -> Self {
        Self(Ed25519KeyPair::from_seed_unchecked(seed).expect("any 32 bytes are a seed"), Vec::new())
    }

    /// The key that succeeds this one when the log has `size` records.
    #[must_use]
    pub fn rotate(mut self, seed: &[u8; 32], size: u64) -> Self {
        let next = Self::from_seed(seed);
        let signature = self.0.sign(Retired::text(next.public_key(), size).as_bytes()).as_ref().to_vec();
        let key = self.public_key().to_vec();
        self.1.push(Retired { key, size, signature });
        Self(next.0, self.1)
    }

    /// The public key.
    pub fn public_key(&self) -> &[u8] {
        self.0.public_key().as_ref()
    }

    /// The signed note. Equal checkpoints give equal notes.
    pub fn sign(&self, checkpoint: &Checkpoint) -> String {
        let signature = self.0.sign(checkpoint.text(self.public_key(), &self.1).as_bytes());
        checkpoint.note(self.public_key(), &self.1, signature.as_ref())
    }
}

/// A checkpoint whose signature matches the key that it names.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Signed {
    /// The checkpoint.
    pub checkpoint: Checkpoint,
    /// The signer's public key.
    pub key: [u8; 32],
    signature: [u8; 64],
    /// Former keys, oldest first.
    retired: Vec<Retired>,
}

impl Signed {
    /// Parses a note and checks its signature.
    pub fn open(note: &str) -> Result<Self, Error> {
        let signed = (note.len() <= NOTE_BYTES_MAX).then(|| Self::parse(note)).flatten();
        let signed = signed.filter(|signed| signed.note() == note).ok_or(Error::Malformed("checkpoint"))?;
        UnparsedPublicKey::new(&ED25519, signed.key)
            .verify(signed.checkpoint.text(&signed.key, &signed.retired).as_bytes(), &signed.signature)
            .map_err(|_| Error::Signature)?;
        let mut successor = &signed.key[..];
        for Retired { key, size, signature } in signed.retired.iter().rev() {
            UnparsedPublicKey::new(&ED25519, key)
                .verify(Retired::text(successor, *size).as_bytes(), signature)
                .map_err(|_| Error::Signature)?;
            successor = key;
        }
        Ok(signed)
    }

    fn parse(note: &str) -> Option<Self> {
        fn head<'a>(fields: &mut impl Iterator<Item = &'a str>) -> Option<Fork> {
            Some(Fork {
                origin: percent_decode_str(fields.next()?).decode_utf8().ok()?.into_owned(),
                size: fields.next()?.parse().ok()?,
                root: BASE64.decode(fields.next()?).ok()?.try_into().ok()?,
            })
        }
        let (text, signature) = note.split_once("\n\n")?;
        let mut lines = text.lines();
        let Fork { origin, size, root } = head(&mut lines)?;
        let key = BASE64.decode(lines.next()?.strip_prefix("key ")?).ok()?.try_into().ok()?;
        let (retired, forks): (Vec<_>, Vec<_>) = lines.partition(|line| line.starts_with("retired "));
        let retired = retired.into_iter().map(Retired::parse).collect::<Option<_>>()?;
        let forks = forks
            .into_iter()
            .map(|line| head(&mut line.strip_prefix("fork ")?.split(' ')))
            .collect::<Option<_>>()?;
        let signature = BASE64.decode(signature.trim_end().rsplit(' ').next()?).ok()?;
        let signature = signature.get(4..)?.try_into().ok()?;
        Some(Self { checkpoint: Checkpoint { origin, size, root, forks }, key, signature, retired })
    }

    /// The signed note.
    pub fn note(&self) -> String {
        self.checkpoint.note(&self.key, &self.retired, &self.signature)
    }

    /// Whether `earlier` has this checkpoint's key, or a former one that was still in use at its size.
    pub fn succeeds(&self, earlier: &Self) -> bool {
        // A restore can make the log shorter than a checkpoint from before it.
        let is_restored = self.checkpoint.forks.iter().any(|fork| fork.origin == earlier.checkpoint.origin);
        let size = if is_restored { 0 } else { earlier.checkpoint.size };
        self.key == earlier.key || self.retired.iter().any(|old| old.key == earlier.key && size <= old.size)
    }

    /// Checks this checkpoint against one kept earlier, with the consistency proof from the kept size.
    pub fn follows(&self, kept: &Self, proof: &[Hash]) -> Result<Continuity, Error> {
        if !self.succeeds(kept) {
            return Err(Error::OtherKey);
        }
        let (new, old) = (&self.checkpoint, &kept.checkpoint);
        match new.declares(old)? {
            forked @ Continuity::Forked { lost: 1.., .. } => Ok(forked),
            _ if new.size < old.size => Err(Error::Shorter { kept: old.size, size: new.size }),
            declared if verify_consistency(old.size, &old.root, new.size, &new.root, proof) => Ok(declared),
            _ => Err(Error::Rewritten(old.size)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_cannot_name_itself_a_successor() {
        let endorsements = Signer::from_seed(&[1; 32]).rotate(&[2; 32], 0).1;
        let head = Checkpoint { origin: "log".into(), size: 0, root: [0; 32], forks: Vec::new() };
        let note = Signer(Signer::from_seed(&[9; 32]).0, endorsements).sign(&head);
        assert_eq!(Signed::open(&note), Err(Error::Signature));
    }
}
