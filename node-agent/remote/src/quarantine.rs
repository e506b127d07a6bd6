//! Program quarantine: remotely supplied programs wait here until the plant releases or discards them.
//!
//! `quarantine/MACHINE/` holds each program as `SHA256-NAME.program`, with its metadata in a `.json` file. `released.json`
//! lists the programs released into the machine's folder. No machine reads the quarantine. A person or the plant's member
//! releases a program by name and hash, atomically. It never replaces a plant's own program or one in use.

use crate::permit::lock;
use bytes::Bytes;
use millpool_agent_core::environment::Environment;
use millpool_agent_core::fault::Fault;
use millpool_agent_core::os;
use millpool_agent_core::program::{PROGRAM_BYTES_MAX, Program, Sha256};
use millpool_agent_core::versioned::{self, Stamp, Unreadable, Versioned};
use millpool_messages::{Message, msg};
use serde::{Deserialize, Serialize};
use sha2::Digest as _;
use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::pin::Pin;
use std::sync::{Arc, Mutex};
use std::time::Duration;

/// Programs of one machine that wait.
pub const WAITING_MAX: usize = 64;
/// Bytes of all programs that wait.
pub const BYTES_MAX: u64 = 16 * PROGRAM_BYTES_MAX;
/// A part comes within this time.
const PART_WITHIN: Duration = Duration::from_secs(15);

/// A part of a program's content.
pub type Part<'a> = Pin<Box<dyn Future<Output = Result<Bytes, String>> + Send + 'a>>;

/// The source of program content.
pub trait Supply: Send + Sync {
    /// The part of a session's program that begins at `offset`; empty at the end.
    fn part(&self, epoch: u64, sha256: Sha256, offset: u64) -> Part<'_>;
}

/// A program in quarantine.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Waiting {
    /// The machine that it is for.
    pub machine_id: String,
    /// What it is.
    pub program: Program,
    /// Its length, bytes.
    pub bytes: u64,
    /// The job that it came for, `BOOKING/OPERATION`.
    pub job: String,
    /// The holder of the session that supplied it.
    pub holder: String,
    /// Since when, plant time, ms since the Unix epoch.
    pub since_ms: i64,
}

/// A program that was released.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Released {
    /// What its content hashes to.
    pub sha256: Sha256,
    /// The holder of the session that supplied it. No other buyer's job may use it.
    pub holder: String,
    /// The plant already had an identical file, which counts as its own and is never replaced.
    #[serde(default)]
    pub own: bool,
}

/// A release in progress. Until it is dropped, no new job can use the name.
#[derive(Debug)]
pub struct PendingRelease {
    machine_id: String,
    program: Program,
    all: Arc<Mutex<BTreeSet<(String, String)>>>,
}

impl Drop for PendingRelease {
    fn drop(&mut self) {
        lock(&self.all).remove(&(self.machine_id.clone(), self.program.name.clone()));
    }
}

/// The quarantine of a plant. Cheap to clone.
#[derive(Clone, Debug)]
pub struct Quarantine {
    dir: PathBuf,
    environment: Environment,
    /// Serialises releases, because each rewrites `released.json`.
    record: Arc<Mutex<()>>,
    /// Files that are being released, by machine and name.
    leaving: Arc<Mutex<BTreeSet<(String, String)>>>,
    /// Disables hash verification, so that a test can show it is needed.
    #[cfg(test)]
    pub(super) trusting: bool,
}

impl Quarantine {
    /// Opens the quarantine and deletes incomplete downloads.
    pub fn open(data_dir: &Path, environment: &Environment) -> Self {
        let dir = data_dir.join("quarantine");
        for (path, name) in files(&dir).into_iter().flat_map(|(machine, _)| files(&machine)) {
            if name.ends_with(".part") {
                // What stays is written over when it comes again.
                let _ = std::fs::remove_file(path);
            }
        }
        Self {
            dir,
            environment: environment.clone(),
            record: Arc::default(),
            leaving: Arc::default(),
            #[cfg(test)]
            trusting: false,
        }
    }

    /// One fault for each record that cannot be read. The files are left as they are.
    pub fn faults(&self) -> Vec<Fault> {
        let fault = |(path, name): (PathBuf, String)| {
            let json = name.ends_with(".json").then(|| os::busy::retry(|| std::fs::read(&path)).ok())??;
            let (why, otherwise) = if name == "released.json" {
                (
                    read_released(&json).err()?,
                    msg!(
                        "remote-delete-release-list",
                        "delete it, after which released programs count as the plant's own"
                    ),
                )
            } else {
                (
                    versioned::from_json::<Waiting>(&json).err()?,
                    msg!("remote-delete-and-resend", "delete it and ask for the program to be sent again"),
                )
            };
            let remedy = msg!(
                "remote-quarantine-remedy",
                "run the release that wrote it, or {otherwise}; then restart the agent",
                otherwise
            );
            Some(Fault::new(
                "quarantine_unreadable",
                msg!(
                    "remote-quarantine-unreadable",
                    "{path}: {why}",
                    path = path.display(),
                    why = why.message()
                ),
                remedy,
            ))
        };
        files(&self.dir).into_iter().flat_map(|(dir, _)| files(&dir)).filter_map(fault).collect()
    }

    /// What waits, by machine and age.
    pub fn list(&self) -> Vec<Waiting> {
        let read = |(path, name): (PathBuf, String)| -> Option<Waiting> {
            let about = name.strip_suffix(".json").filter(|name| *name != "released").map(|_| path)?;
            versioned::from_json(&os::busy::retry(|| std::fs::read(&about)).ok()?).ok()
        };
        let machines = files(&self.dir).into_iter();
        let mut waiting: Vec<_> = machines.flat_map(|(dir, _)| files(&dir)).filter_map(read).collect();
        waiting.sort_by(|a, b| (&a.machine_id, a.since_ms).cmp(&(&b.machine_id, b.since_ms)));
        waiting
    }

    /// Downloads a program into quarantine for a command. Returns the confirmation or the error.
    pub async fn put(
        &self,
        supply: &dyn Supply,
        (epoch, nonce): (u64, u32),
        about: Waiting,
    ) -> Result<Message, Message> {
        let Waiting { program, bytes, .. } = &about;
        let (own, wanted) = (self.clone(), about.clone());
        let begun = self.environment.run(move || own.begin(epoch, nonce, &wanted)).await.flatten();
        let mut taking = begun.map_err(|error| {
            msg!("remote-quarantine-failed", "cannot store the program in quarantine: {error}", error)
        })?;
        while taking.length < *bytes {
            let part = supply.part(epoch, program.sha256, taking.length);
            let part = tokio::time::timeout(PART_WITHIN, part).await;
            let part = part
                .map_err(|_| {
                    msg!(
                        "remote-download-stalled",
                        "the download stalled for {timeout_s}s",
                        timeout_s = PART_WITHIN.as_secs()
                    )
                })?
                .map_err(Message::verbatim)?;
            if part.is_empty() || taking.length + part.len() as u64 > *bytes {
                let came = taking.length + part.len() as u64;
                return Err(msg!(
                    "remote-size-mismatch",
                    "{name} has {received} bytes or more, but {bytes} were declared",
                    name = program.name,
                    received = came,
                    bytes
                ));
            }
            let added = self.environment.run(move || taking.add(&part).map(|()| taking)).await.flatten();
            taking = added
                .map_err(|error| msg!("remote-write-failed", "cannot write the program: {error}", error))?;
        }
        let own = self.clone();
        let kept = self.environment.run(move || own.keep(taking, &about)).await;
        kept.map_err(|error| msg!("remote-write-failed", "cannot write the program: {error}", error))
            .flatten()
    }

    fn begin(&self, epoch: u64, nonce: u32, about: &Waiting) -> std::io::Result<Download> {
        let waiting = self.list();
        let others = waiting.iter().filter(|one| one.machine_id == about.machine_id).count();
        // Metadata has no checksum, so a length may be arbitrary.
        let held = waiting.iter().map(|one| one.bytes).fold(0, u64::saturating_add);
        if others >= WAITING_MAX || held.saturating_add(about.bytes) > BYTES_MAX {
            let words = msg!(
                "remote-quarantine-full",
                "{others} programs are waiting for this machine and the quarantine holds {held} bytes; the \
                 limits are {waiting_max} programs and {bytes_max} bytes; the plant must release or discard \
                 some",
                others,
                held,
                waiting_max = WAITING_MAX,
                bytes_max = BYTES_MAX
            );
            return Err(std::io::Error::other(words));
        }
        let dir = self.dir.join(&about.machine_id);
        std::fs::create_dir_all(&dir)?;
        let part = TempFile(dir.join(format!("{epoch}-{nonce}.part")));
        Ok(Download {
            file: os::busy::retry(|| File::create(&part.0))?,
            part,
            hasher: sha2::Sha256::new(),
            length: 0,
        })
    }

    fn keep(&self, taking: Download, about: &Waiting) -> Result<Message, Message> {
        let failed =
            |error: std::io::Error| msg!("remote-write-failed", "cannot write the program: {error}", error);
        let Download { file, part, hasher, .. } = taking;
        let (found, wanted) = (Sha256::finished(hasher), about.program.sha256);
        if found != wanted && !self.trusts() {
            metrics::counter!("millpool_agent_programs_total", "what" => "wrong hash").increment(1);
            return Err(msg!(
                "remote-hash-mismatch",
                "{name} has SHA-256 {found}, but {wanted} was declared",
                name = about.program.name,
                found,
                wanted
            ));
        }
        file.sync_all().map_err(failed)?;
        let json = versioned::to_json(about);
        let (content, words) = (self.content(&about.machine_id, &about.program), about.program.to_string());
        os::busy::rename(&part.0, &content).map_err(failed)?;
        replace(&content.with_extension("json"), &json).map_err(failed)?;
        metrics::counter!("millpool_agent_programs_total", "what" => "quarantined").increment(1);
        Ok(msg!(
            "remote-quarantined",
            "in quarantine: {program}, {bytes} bytes; waiting for the plant to release it",
            program = words,
            bytes = about.bytes
        ))
    }

    /// A program is about to be released, unless another of its name is.
    pub fn begin_release(&self, machine_id: &str, program: &Program) -> Result<PendingRelease, Message> {
        let Program { name, .. } = program;
        if !lock(&self.leaving).insert((machine_id.to_owned(), name.clone())) {
            return Err(msg!(
                "remote-release-in-progress",
                "{name} is being released; try again in a moment",
                name
            ));
        }
        let (machine_id, program, all) = (machine_id.to_owned(), program.clone(), self.leaving.clone());
        Ok(PendingRelease { machine_id, program, all })
    }

    /// Whether a program of this name is being released.
    pub(crate) fn is_leaving(&self, machine_id: &str, name: &str) -> bool {
        lock(&self.leaving).contains(&(machine_id.to_owned(), name.to_owned()))
    }

    /// Releases a program into the folder that `readers` share. `in_use` is called just before replacing a file, and returns
    /// any reason not to.
    pub async fn release(
        &self,
        leaving: PendingRelease,
        folder: &Path,
        readers: Vec<String>,
        in_use: impl FnOnce() -> Option<Message> + Send + 'static,
    ) -> Result<Message, Message> {
        let (own, folder) = (self.clone(), folder.to_owned());
        let released = self.environment.run(move || {
            let _alone = lock(&own.record);
            own.install(&leaving.machine_id, &leaving.program, &folder, &readers, in_use)
        });
        released.await.map_err(Message::verbatim).flatten()
    }

    fn install(
        &self,
        machine_id: &str,
        program: &Program,
        folder: &Path,
        readers: &[String],
        in_use: impl FnOnce() -> Option<Message>,
    ) -> Result<Message, Message> {
        let Program { name, sha256 } = program;
        let source = self.content(machine_id, program);
        let content = os::busy::retry(|| std::fs::read(&source));
        let content = content.map_err(|_| {
            msg!(
                "remote-not-quarantined",
                "{program} is not in quarantine for {machine_id}",
                program,
                machine_id
            )
        })?;
        if Sha256::of(&content) != *sha256 && !self.trusts() {
            return Err(msg!(
                "remote-quarantine-changed",
                "the quarantined file {name} changed after it was received; discard it",
                name
            ));
        }
        let target = folder.join(name);
        let (mut released, came) = (self.released(machine_id)?, self.releases_of(name, readers)?);
        let failed = |error: std::io::Error| Message::verbatim(format!("{}: {error}", target.display()));
        // Write a temporary file first, so that the ownership and in-use checks come immediately before the rename.
        let part = TempFile::write(&target, &content).map_err(|error| {
            msg!(
                "remote-folder-unwritable",
                "{error}; check that the agent's user may write to this folder",
                error = failed(error)
            )
        })?;
        let there = self.may_replace(&target, program, &came, in_use)?;
        if !there {
            part.put_at(&target).map_err(failed)?;
        }
        let holder = self.metadata(machine_id, program).map(|about| about.holder).unwrap_or_default();
        let own = there && !came.contains(sha256);
        released.insert(name.clone(), Released { sha256: *sha256, holder, own });
        let entries: BTreeMap<_, _> =
            released.iter().map(|(name, one)| (name, Versioned::new(one))).collect();
        let json = serde_json::to_vec(&entries).map_err(|error| failed(error.into()))?;
        replace(&self.dir.join(machine_id).join("released.json"), &json).map_err(failed)?;
        self.remove(machine_id, program).map_err(failed)?;
        metrics::counter!("millpool_agent_programs_total", "what" => "released").increment(1);
        Ok(msg!(
            "remote-released",
            "released: {program} is now in {folder}",
            program,
            folder = folder.display()
        ))
    }

    /// The releases of this file for all machines that share the folder. One machine's release is not another's own program.
    fn releases_of(&self, name: &str, readers: &[String]) -> Result<Vec<Sha256>, Message> {
        let mut came = Vec::new();
        for reader in readers {
            let released = self.released(reader)?.remove(name).filter(|released| !released.own);
            came.extend(released.map(|released| released.sha256));
        }
        Ok(came)
    }

    /// Checks that `target` may be written, and returns whether it already has this content.
    fn may_replace(
        &self,
        target: &Path,
        program: &Program,
        came: &[Sha256],
        in_use: impl FnOnce() -> Option<Message>,
    ) -> Result<bool, Message> {
        let found = match Sha256::of_file(target) {
            Ok(found) => found,
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => return Ok(false),
            Err(error) => return Err(Message::verbatim(format!("{}: {error}", target.display()))),
        };
        let name = &program.name;
        if found == Some(program.sha256) {
            return Ok(true);
        }
        if found.is_none_or(|found| !came.contains(&found)) {
            return Err(msg!(
                "remote-plant-program-protected",
                "{path} is the plant's own program and is never replaced; use a different name for {name}",
                path = target.display(),
                name
            ));
        }
        in_use().map_or(Ok(false), |why| {
            Err(msg!("remote-program-in-use", "{name} is in use and cannot be replaced: {why}", name, why))
        })
    }

    /// Deletes a program. With a `holder`, only one that this holder supplied.
    pub async fn discard(
        &self,
        machine_id: &str,
        program: &Program,
        holder: Option<String>,
    ) -> Result<Message, Message> {
        let (own, id, thrown) = (self.clone(), machine_id.to_owned(), program.clone());
        let removed = self.environment.run(move || {
            let about =
                own.metadata(&id, &thrown).filter(|about| holder.is_none_or(|own| own == about.holder));
            about.map(|_| own.remove(&id, &thrown))
        });
        match removed.await.ok().flatten() {
            Some(Ok(())) => {
                metrics::counter!("millpool_agent_programs_total", "what" => "discarded").increment(1);
                Ok(msg!("remote-discarded", "discarded: {program}", program))
            }
            Some(Err(error)) => {
                Err(msg!("remote-discard-failed", "{program} cannot be discarded: {error}", program, error))
            }
            None => Err(msg!(
                "remote-not-quarantined",
                "{program} is not in quarantine for {machine_id}",
                program,
                machine_id
            )),
        }
    }

    /// The programs released for a machine, by file name.
    pub fn released(&self, machine_id: &str) -> Result<BTreeMap<String, Released>, Message> {
        let path = self.dir.join(machine_id).join("released.json");
        let unreadable = |error: Message| {
            msg!(
                "remote-release-list-unreadable",
                "{path}: {error}; the agent can no longer tell which programs were supplied remotely",
                path = path.display(),
                error
            )
        };
        match os::busy::retry(|| std::fs::read(&path)) {
            Ok(json) => read_released(&json).map_err(|error| unreadable(error.message())),
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => Ok(BTreeMap::new()),
            Err(error) => Err(unreadable(Message::verbatim(error))),
        }
    }

    /// A quarantined program's metadata. It must name the machine, because an id from the console could be a path.
    fn metadata(&self, machine_id: &str, program: &Program) -> Option<Waiting> {
        let json = std::fs::read(self.content(machine_id, program).with_extension("json")).ok()?;
        versioned::from_json(&json).ok().filter(|about: &Waiting| about.machine_id == machine_id)
    }

    fn remove(&self, machine_id: &str, program: &Program) -> std::io::Result<()> {
        let content = self.content(machine_id, program);
        os::busy::remove_file(&content.with_extension("json"))?;
        os::busy::remove_file(&content)
    }

    fn content(&self, machine_id: &str, program: &Program) -> PathBuf {
        let Program { name, sha256 } = program;
        self.dir.join(machine_id).join(format!("{sha256}-{name}.program"))
    }

    #[cfg(test)]
    fn trusts(&self) -> bool {
        self.trusting
    }

    #[cfg(not(test))]
    fn trusts(&self) -> bool {
        false
    }
}

/// A download in progress.
struct Download {
    file: File,
    part: TempFile,
    hasher: sha2::Sha256,
    length: u64,
}

impl Download {
    fn add(&mut self, part: &[u8]) -> std::io::Result<()> {
        self.file.write_all(part)?;
        self.hasher.update(part);
        self.length += part.len() as u64;
        Ok(())
    }
}

/// A temporary file, deleted on drop unless it was renamed.
struct TempFile(PathBuf);

impl TempFile {
    /// Writes a file beside the place that it is for, synced.
    fn write(place: &Path, content: &[u8]) -> std::io::Result<Self> {
        let name = place.file_name().unwrap_or_default().to_string_lossy();
        let part = Self(place.with_file_name(format!(".{name}.part")));
        let mut file = os::busy::retry(|| File::create(&part.0))?;
        file.write_all(content)?;
        file.sync_all()?;
        Ok(part)
    }

    fn put_at(self, place: &Path) -> std::io::Result<()> {
        os::busy::rename(&self.0, place)?;
        place.parent().map_or(Ok(()), os::sync)
    }
}

impl Drop for TempFile {
    fn drop(&mut self) {
        // After a rename there is nothing to delete.
        let _ = std::fs::remove_file(&self.0);
    }
}

/// Decodes `released.json`. Its keys are file names, so each entry carries the version.
fn read_released(json: &[u8]) -> Result<BTreeMap<String, Released>, Unreadable> {
    let damaged = |error: serde_json::Error| Unreadable::Damaged(Message::verbatim(error));
    let stamps: BTreeMap<String, Stamp> = serde_json::from_slice(json).map_err(damaged)?;
    stamps.values().try_for_each(|stamp| versioned::check(stamp.version))?;
    serde_json::from_slice(json).map_err(damaged)
}

/// Replaces a file atomically.
fn replace(path: &Path, content: &[u8]) -> std::io::Result<()> {
    TempFile::write(path, content)?.put_at(path)
}

/// What a folder holds, with names; nothing where there is none.
fn files(dir: &Path) -> Vec<(PathBuf, String)> {
    let entries = std::fs::read_dir(dir).into_iter().flatten().flatten();
    entries.map(|entry| (entry.path(), entry.file_name().to_string_lossy().into_owned())).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn what_is_half_there_is_thrown_away_and_what_was_released_is_not_forgotten() {
        let (data, folder) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
        let environment = Environment::Machine;
        let quarantine = Quarantine::open(data.path(), &environment);
        let program = Program { name: "p.nc".to_owned(), sha256: Sha256::of(b"G0") };
        let about = Waiting {
            machine_id: "m".to_owned(),
            program: program.clone(),
            bytes: 2,
            job: "b/0".to_owned(),
            holder: "bo".to_owned(),
            since_ms: 1,
        };
        // The connection is lost while it comes, or the agent dies.
        let held = || files(&data.path().join("quarantine/m")).len();
        for dies in [false, true] {
            let mut taking = quarantine.begin(1, 1, &about).unwrap();
            taking.add(b"G").unwrap();
            assert_eq!(held(), 1);
            if dies {
                std::mem::forget(taking);
            } else {
                drop(taking);
            }
            assert_eq!(held(), usize::from(dies));
        }
        let quarantine = Quarantine::open(data.path(), &environment);
        assert!(held() == 0 && quarantine.list().is_empty());

        let mut taking = quarantine.begin(1, 2, &about).unwrap();
        taking.add(b"G0").unwrap();
        quarantine.keep(taking, &about).unwrap();
        assert_eq!(Quarantine::open(data.path(), &environment).list(), [about]);
        let strange = quarantine.discard("m", &program, Some("bi".to_owned())).await.unwrap_err();
        assert!(strange.english().contains("is not in quarantine"), "another buyer's: {strange}");
        let leaving = quarantine.begin_release("m", &program).unwrap();
        assert!(quarantine.is_leaving("m", "p.nc"));
        assert!(quarantine.begin_release("m", &program).unwrap_err().english().contains("is being released"));
        quarantine.release(leaving, folder.path(), vec!["m".to_owned()], || None).await.unwrap();
        assert!(!quarantine.is_leaving("m", "p.nc"));
        let released = Quarantine::open(data.path(), &environment).released("m").unwrap();
        let holder = "bo".to_owned();
        assert_eq!(released["p.nc"], Released { sha256: program.sha256, holder, own: false });

        // An unreadable release list must not make a remote program look like the plant's own.
        std::fs::write(data.path().join("quarantine/m/released.json"), "{").unwrap();
        assert!(
            quarantine.released("m").unwrap_err().english().contains("can no longer tell which programs")
        );
    }

    #[tokio::test]
    async fn a_program_of_the_plants_own_is_not_replaced_because_a_buyer_has_had_the_same() {
        let (data, folder) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
        let quarantine = Quarantine::open(data.path(), &Environment::Machine);
        let release = async |machine: &str, name: &str, content: &[u8]| {
            let program = Program { name: name.to_owned(), sha256: Sha256::of(content) };
            let (machine_id, job, holder) = (machine.to_owned(), "b/0".to_owned(), "bo".to_owned());
            let bytes = content.len() as u64;
            let about = Waiting { machine_id, program, bytes, job, holder, since_ms: 1 };
            let mut taking = quarantine.begin(1, 1, &about).unwrap();
            taking.add(content).unwrap();
            quarantine.keep(taking, &about).unwrap();
            let leaving = quarantine.begin_release(machine, &about.program).unwrap();
            let readers = ["m", "n"].map(str::to_owned).to_vec();
            quarantine.release(leaving, folder.path(), readers, || None).await
        };
        std::fs::write(folder.path().join("own.nc"), "G0").unwrap();
        for _ in 0..2 {
            release("m", "own.nc", b"G0").await.unwrap();
            let refused = release("m", "own.nc", b"G1").await.unwrap_err();
            assert!(
                refused.english().contains("is the plant's own program and is never replaced"),
                "{refused}"
            );
        }
        assert_eq!(std::fs::read(folder.path().join("own.nc")).unwrap(), b"G0");
        assert_eq!(files(folder.path()).len(), 1, "nothing is left of what was refused");
        for content in [b"G0", b"G0", b"G1"] {
            release("m", "far.nc", content).await.unwrap();
        }
        assert_eq!(std::fs::read(folder.path().join("far.nc")).unwrap(), b"G1");
        // Another machine reads the same folder.
        release("n", "far.nc", b"G1").await.unwrap();
        assert!(!quarantine.released("n").unwrap()["far.nc"].own);
        release("n", "far.nc", b"G2").await.unwrap();
        release("m", "far.nc", b"G3").await.unwrap();
        assert_eq!(std::fs::read(folder.path().join("far.nc")).unwrap(), b"G3");
    }

    #[tokio::test]
    async fn programs_that_are_released_at_once_are_all_on_record() {
        let (data, folder) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
        let quarantine = Quarantine::open(data.path(), &Environment::Machine);
        let releases = (0..WAITING_MAX).map(|at| {
            let content = format!("G0 X{at}");
            let program = Program { name: format!("p{at}.nc"), sha256: Sha256::of(content.as_bytes()) };
            let (machine_id, job, holder) = ("m".to_owned(), "b/0".to_owned(), "bo".to_owned());
            let bytes = content.len() as u64;
            let about = Waiting { machine_id, program, bytes, job, holder, since_ms: 1 };
            let mut taking = quarantine.begin(1, at as u32, &about).unwrap();
            taking.add(content.as_bytes()).unwrap();
            quarantine.keep(taking, &about).unwrap();
            let leaving = quarantine.begin_release("m", &about.program).unwrap();
            quarantine.release(leaving, folder.path(), vec!["m".to_owned()], || None)
        });
        let releases: Vec<_> = releases.collect();
        for released in futures::future::join_all(releases).await {
            released.unwrap();
        }
        assert_eq!(quarantine.released("m").unwrap().len(), WAITING_MAX);
    }

    #[test]
    fn there_is_room_for_so_much_and_no_more() {
        let data = tempfile::tempdir().unwrap();
        let quarantine = Quarantine::open(data.path(), &Environment::Machine);
        let about = |at: usize, bytes: u64| Waiting {
            machine_id: "m".to_owned(),
            program: Program { name: format!("p{at}.nc"), sha256: Sha256::of(b"") },
            bytes,
            job: "b/0".to_owned(),
            holder: "bo".to_owned(),
            since_ms: at as i64,
        };
        assert!(quarantine.begin(1, 1, &about(0, BYTES_MAX + 1)).is_err());
        for at in 0..WAITING_MAX {
            let about = about(at, 0);
            quarantine.keep(quarantine.begin(1, 1, &about).unwrap(), &about).unwrap();
        }
        let full = quarantine.begin(1, 1, &about(WAITING_MAX, 0)).map(drop).unwrap_err().to_string();
        assert!(full.contains("64 programs are waiting for this machine"), "{full}");
        assert_eq!(quarantine.list().len(), WAITING_MAX);
    }
}
