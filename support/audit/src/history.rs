//! The checkpoints that a party keeps, and their file format: signed notes, newest first, and a last line with the version.
//! A single note without that line is also accepted.

use crate::{Checkpoint, Continuity, Error, Signed, hashes};

/// The most checkpoints that are kept. Older ones are thinned out, and the first always stays.
pub const KEPT_MAX: usize = 256;
const VERSION_LABEL: &str = "millpool-checkpoints ";
const VERSION: &str = "1";

/// Kept checkpoints, each of which was checked against the one before.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct History(Vec<Signed>);

/// A checkpoint that contradicts the kept ones.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Rejected {
    /// The note as it was received.
    pub note: String,
    /// The contradiction.
    pub error: Error,
}

impl History {
    /// Reads a file's text and checks each signature. Line endings, indentation and blank lines may have changed.
    pub fn parse(text: &str) -> Result<Self, Error> {
        let mut lines = text.split(['\r', '\n']).map(str::trim).filter(|line| !line.is_empty());
        if let Some(version) = lines.clone().next_back().and_then(|line| line.strip_prefix(VERSION_LABEL)) {
            if version != VERSION {
                return Err(Error::Version);
            }
            lines.next_back();
        }
        let (mut kept, mut body) = (Vec::new(), String::new());
        for line in lines {
            if line.starts_with('—') && kept.len() < KEPT_MAX {
                kept.push(Signed::open(&format!("{}\n{line}\n", std::mem::take(&mut body)))?);
            } else {
                body.extend([line, "\n"]);
            }
        }
        if kept.is_empty() || !body.is_empty() {
            Err(Error::Malformed("checkpoint file"))
        } else {
            Ok(Self(kept))
        }
    }

    /// The file's text.
    pub fn text(&self) -> String {
        let notes: String = self.0.iter().map(|signed| signed.note() + "\n").collect();
        format!("{notes}{VERSION_LABEL}{VERSION}\n")
    }

    /// The newest checkpoint.
    pub fn newest(&self) -> Option<&Signed> {
        self.0.first()
    }

    /// The newest kept checkpoint whose records `head` must contain.
    pub fn anchor(&self, head: &Checkpoint) -> Option<&Signed> {
        self.0.iter().find(|kept| {
            let declared = head.declares(&kept.checkpoint);
            kept.checkpoint.size <= head.size
                && matches!(declared, Ok(Continuity::Extends | Continuity::Forked { lost: 0, .. }))
        })
    }

    /// Fetches the log's current checkpoint, and keeps it if it is consistent.
    ///
    /// `fetch` takes a size, and returns the current note with the consistency proof from that size. Its errors are the outer ones.
    pub async fn update<E, B: AsRef<[u8]>, F: Future<Output = Result<(String, Vec<B>), E>>>(
        &mut self,
        mut fetch: impl FnMut(u64) -> F,
    ) -> Result<Result<Continuity, Rejected>, E> {
        let newest = self.newest();
        let mut checked = check(newest, fetch(newest.map_or(0, |kept| kept.checkpoint.size)).await?);
        // A restore excuses only the records after its backup, so an older checkpoint must still fit.
        if let Ok((head, forked @ Continuity::Forked { lost: 1.., .. })) = checked.clone()
            && let Some(anchor) = self.anchor(&head.checkpoint)
        {
            checked =
                check(Some(anchor), fetch(anchor.checkpoint.size).await?).and_then(|(again, _)| match again
                    .checkpoint
                    .declares(&head.checkpoint)
                {
                    Ok(Continuity::Extends) => Ok((again, forked)),
                    _ => Err(Rejected { note: again.note(), error: Error::OtherLog }),
                });
        }
        Ok(checked.map(|(head, continuity)| {
            self.keep(head);
            continuity
        }))
    }

    fn keep(&mut self, head: Signed) {
        if self.newest() != Some(&head) {
            self.0.insert(0, head);
        }
        if self.0.len() > KEPT_MAX {
            // Remove the one that leaves the smallest gap for its age, so gaps grow with age.
            let size = |at: usize| u128::from(self.0[at].checkpoint.size);
            let gap =
                |at: &usize| (size(at - 1).abs_diff(size(at + 1)) << 32) / size(0).abs_diff(size(*at)).max(1);
            if let Some(at) = (1..KEPT_MAX).min_by_key(gap) {
                self.0.remove(at);
            }
        }
    }
}

fn check(
    kept: Option<&Signed>,
    (note, proof): (String, Vec<impl AsRef<[u8]>>),
) -> Result<(Signed, Continuity), Rejected> {
    let checked = Signed::open(&note).and_then(|head| {
        let continuity = kept.map_or(Ok(Continuity::Extends), |kept| head.follows(kept, &hashes(&proof)?))?;
        Ok((head, continuity))
    });
    checked.map_err(|error| Rejected { note, error })
}
