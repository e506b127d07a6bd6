//! Remotely supplied NC programs, identified by name and SHA-256. A job that uses one is stored and started only while the
//! machine's file still matches the released hash.

use crate::environment::Environment;
use millpool_messages::{Message, msg};
use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use sha2::Digest as _;
use std::io::Read;
use std::path::{Path, PathBuf};

/// Longest content of a program, bytes.
pub const PROGRAM_BYTES_MAX: u64 = 32 << 20;
/// Longest name of a program's file, characters.
const FILE_NAME_LENGTH_MAX: usize = 64;
/// Jobs whose programs are remembered.
const JOBS_MAX: usize = 256;

/// SHA-256 of a program's content.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Sha256([u8; 32]);

impl Sha256 {
    /// Of a content.
    pub fn of(content: &[u8]) -> Self {
        Self(sha2::Sha256::digest(content).into())
    }

    /// Reads 64 hexadecimal digits.
    pub fn read(text: &str) -> Option<Self> {
        let digits: Option<Vec<u8>> = text.chars().map(|c| c.to_digit(16).map(|digit| digit as u8)).collect();
        let digits = digits.filter(|digits| digits.len() == 64)?;
        let (pairs, _) = digits.as_chunks::<2>();
        let bytes: Vec<u8> = pairs.iter().map(|[high, low]| high << 4 | low).collect();
        bytes.try_into().ok().map(Self)
    }

    /// Of a file; none where it is longer than any program.
    pub fn of_file(path: &Path) -> std::io::Result<Option<Self>> {
        let mut file = std::fs::File::open(path)?.take(PROGRAM_BYTES_MAX + 1);
        let (mut hasher, mut length, mut buffer) = (sha2::Sha256::new(), 0, vec![0; 64 << 10]);
        loop {
            let read = file.read(&mut buffer)?;
            if read == 0 {
                break;
            }
            length += read as u64;
            hasher.update(&buffer[..read]);
        }
        Ok((length <= PROGRAM_BYTES_MAX).then(|| Self(hasher.finalize().into())))
    }

    /// The digest of everything that `hasher` has received.
    pub fn finished(hasher: sha2::Sha256) -> Self {
        Self(hasher.finalize().into())
    }
}

impl std::fmt::Display for Sha256 {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&hex::encode(self.0))
    }
}

impl std::fmt::Debug for Sha256 {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{self}")
    }
}

impl Serialize for Sha256 {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for Sha256 {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = String::deserialize(deserializer)?;
        Self::read(&text).ok_or_else(|| D::Error::custom("expected 64 hexadecimal digits"))
    }
}

/// A program's file.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Program {
    /// Its name.
    pub name: String,
    /// What its content hashes to.
    pub sha256: Sha256,
}

impl Program {
    /// Accepts only a plain file name: no path, hidden file or leading dash.
    pub fn read(name: &str, sha256: &str) -> Option<Self> {
        let fits = |c: char| c.is_ascii_alphanumeric() || matches!(c, '.' | '-' | '_');
        let plain = (1..=FILE_NAME_LENGTH_MAX).contains(&name.len())
            && name.chars().all(fits)
            && !name.starts_with(['.', '-'])
            && !name.ends_with('.');
        let sha256 = Sha256::read(sha256).filter(|_| plain)?;
        Some(Self { name: name.to_owned(), sha256 })
    }
}

impl std::fmt::Display for Program {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} (SHA-256 {})", self.name, self.sha256)
    }
}

/// The program requested for a job, with an optional hash.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RequestedProgram {
    /// Its name.
    pub name: String,
    /// What its content hashes to.
    pub sha256: Option<Sha256>,
}

/// A program that is verified before the machine is called.
#[derive(Clone, Debug)]
pub struct Pinned {
    /// Where the machine reads it.
    pub path: PathBuf,
    /// The expected program.
    pub program: Program,
    /// Where its file is read.
    pub environment: Environment,
}

impl Pinned {
    /// Verifies the file's hash.
    pub async fn check(&self) -> Result<(), Message> {
        let (path, Program { name, sha256 }) = (self.path.clone(), &self.program);
        match self.environment.run(move || Sha256::of_file(&path)).await.flatten() {
            Ok(Some(found)) if found == *sha256 => Ok(()),
            Ok(Some(found)) => Err(msg!(
                "remote-program-changed",
                "{name} has SHA-256 {found}, but {sha256} was released",
                name,
                found,
                sha256
            )),
            Ok(None) => {
                Err(msg!("remote-program-too-large", "{name} is larger than any released program", name))
            }
            Err(error) => {
                Err(msg!("remote-program-unreadable", "{name} cannot be read: {error}", name, error))
            }
        }
    }
}

/// The program of each remotely stored job.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct JobPrograms(Vec<JobProgram>);

/// One job's program.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct JobProgram {
    machine_id: String,
    job: String,
    /// The program, if named, with its hash if it was released here.
    on: Option<RequestedProgram>,
    /// Changes whose outcome is unknown.
    open: Vec<Change>,
}

/// A change of a job's program.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Change {
    /// The command's epoch and nonce.
    by: (u64, u32),
    on: Option<RequestedProgram>,
}

impl JobPrograms {
    /// Records a change before the machine is called.
    pub fn begin(&mut self, machine_id: &str, job: &str, by: (u64, u32), on: Option<RequestedProgram>) {
        self.entry(machine_id, job).open.push(Change { by, on });
    }

    /// Drops a change that failed.
    pub fn leave(&mut self, machine_id: &str, job: &str, by: (u64, u32)) {
        self.entry(machine_id, job).open.retain(|change| change.by != by);
    }

    /// Applies a completed change, which supersedes earlier pending ones.
    pub fn settle(&mut self, machine_id: &str, job: &str, by: (u64, u32)) {
        let rest = self.entry(machine_id, job);
        // A later change that completed first has removed this one, and stays in force.
        if let Some(change) = rest.open.iter().find(|change| change.by == by) {
            rest.on = change.on.clone();
        }
        rest.open.retain(|change| change.by > by);
        self.0.retain(|rest| rest.on.is_some() || !rest.open.is_empty());
    }

    /// A job's program. Fails while a change is unresolved.
    pub fn of(&self, machine_id: &str, job: &str) -> Result<Option<&RequestedProgram>, Message> {
        let rest = self.0.iter().find(|rest| rest.machine_id == machine_id && rest.job == job);
        match rest {
            Some(rest) if !rest.open.is_empty() => Err(msg!(
                "remote-program-unknown",
                "the job's program is unknown; store the job again and wait for the response"
            )),
            rest => Ok(rest.and_then(|rest| rest.on.as_ref())),
        }
    }

    /// A live job that uses, or may use, different content under this program's name.
    pub fn in_the_way(
        &self,
        machine_id: &str,
        program: &Program,
        stands: impl Fn(&str) -> bool,
    ) -> Option<String> {
        let rests = self.0.iter().filter(|rest| rest.machine_id == machine_id && stands(&rest.job));
        // A job that named the file before its release uses whatever was released since.
        let other = |on: &RequestedProgram| on.name == program.name && on.sha256 != Some(program.sha256);
        let on_other = |rest: &&JobProgram| {
            let changes = rest.open.iter().map(|change| &change.on);
            changes.chain([&rest.on]).flatten().any(other)
        };
        rests.into_iter().find(on_other).map(|rest| rest.job.clone())
    }

    /// Drops jobs that are no longer live, once there are many.
    pub fn prune(&mut self, stands: impl Fn(&str, &str) -> bool) {
        if self.0.len() > JOBS_MAX {
            self.0.retain(|rest| stands(&rest.machine_id, &rest.job));
        }
    }

    fn entry(&mut self, machine_id: &str, job: &str) -> &mut JobProgram {
        let known = self.0.iter().position(|rest| rest.machine_id == machine_id && rest.job == job);
        let at = known.unwrap_or_else(|| {
            let (machine_id, job) = (machine_id.to_owned(), job.to_owned());
            self.0.push(JobProgram { machine_id, job, on: None, open: Vec::new() });
            self.0.len() - 1
        });
        &mut self.0[at]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn program(content: &str) -> Program {
        Program { name: "p.nc".to_owned(), sha256: Sha256::of(content.as_bytes()) }
    }

    fn wanted(content: &str) -> RequestedProgram {
        RequestedProgram { name: "p.nc".to_owned(), sha256: Some(Sha256::of(content.as_bytes())) }
    }

    #[test]
    fn a_name_leads_nowhere_else_and_a_hash_is_read_as_it_is_written() {
        let hash = Sha256::of(b"G0").to_string();
        assert_eq!(Sha256::read(&hash), Some(Sha256::of(b"G0")));
        for name in ["P4711.nc", "9", "part-7_v2.MPF"] {
            assert!(Program::read(name, &hash).is_some(), "{name}");
        }
        for name in ["", "..", "../x", "a/b", "a\\b", ".x", "-x", "a b", "ü", "a.", &"x".repeat(65)] {
            assert!(Program::read(name, &hash).is_none(), "{name}");
        }
        assert!(Program::read("p.nc", &hash[1..]).is_none() && Program::read("p.nc", "").is_none());
    }

    #[test]
    fn what_a_job_rests_on_is_known_once_everything_that_was_asked_is_answered() {
        let mut rests = JobPrograms::default();
        assert_eq!(rests.of("m", "b/0"), Ok(None), "the plant's own");
        rests.begin("m", "b/0", (1, 1), Some(wanted("a")));
        assert!(rests.of("m", "b/0").is_err(), "on its way");
        assert_eq!(rests.in_the_way("m", &program("b"), |_| true), Some("b/0".to_owned()), "it may");
        rests.settle("m", "b/0", (1, 1));
        assert_eq!(rests.of("m", "b/0"), Ok(Some(&wanted("a"))));
        rests.begin("m", "b/0", (1, 2), None);
        rests.leave("m", "b/0", (1, 2));
        assert_eq!(rests.of("m", "b/0"), Ok(Some(&wanted("a"))), "it was refused");
        // Never answered; a later one settles it, and an earlier one's answer does not.
        rests.begin("m", "b/0", (1, 3), None);
        rests.begin("m", "b/0", (2, 1), Some(wanted("b")));
        rests.settle("m", "b/0", (1, 3));
        assert!(rests.of("m", "b/0").is_err());
        rests.begin("m", "b/0", (1, 4), None);
        rests.settle("m", "b/0", (2, 1));
        assert_eq!(rests.of("m", "b/0"), Ok(Some(&wanted("b"))));
        assert_eq!(rests.in_the_way("m", &program("a"), |_| true), Some("b/0".to_owned()));
        assert_eq!(rests.in_the_way("m", &program("a"), |_| false), None);
        assert_eq!(rests.in_the_way("m", &program("b"), |_| true), None);
        assert_eq!(rests.in_the_way("n", &program("a"), |_| true), None);
        let kept: JobPrograms = serde_json::from_slice(&serde_json::to_vec(&rests).unwrap()).unwrap();
        assert_eq!(kept, rests);
        // It is taken off the list, and stored again before that was answered.
        rests.begin("m", "b/0", (3, 1), None);
        rests.begin("m", "b/0", (3, 2), Some(wanted("a")));
        rests.settle("m", "b/0", (3, 1));
        assert_eq!(rests.in_the_way("m", &program("b"), |_| true), Some("b/0".to_owned()));
        rests.settle("m", "b/0", (3, 2));
        assert_eq!(rests.of("m", "b/0"), Ok(Some(&wanted("a"))));
        // The answers are heard in another order.
        rests.begin("m", "b/0", (3, 3), None);
        rests.begin("m", "b/0", (3, 4), Some(wanted("b")));
        rests.settle("m", "b/0", (3, 4));
        rests.settle("m", "b/0", (3, 3));
        assert_eq!(rests.of("m", "b/0"), Ok(Some(&wanted("b"))));
        // Its program is named before it is released: nobody knows its content yet.
        rests.begin("m", "b/1", (3, 1), Some(RequestedProgram { sha256: None, ..wanted("a") }));
        rests.settle("m", "b/1", (3, 1));
        assert_eq!(rests.in_the_way("m", &program("b"), |job| job == "b/1"), Some("b/1".to_owned()));
        rests.begin("m", "b/1", (3, 2), None);
        rests.settle("m", "b/1", (3, 2));
        rests.begin("m", "b/0", (3, 5), None);
        rests.settle("m", "b/0", (3, 5));
        assert_eq!(rests, JobPrograms::default(), "nothing is left of it");
    }
}
