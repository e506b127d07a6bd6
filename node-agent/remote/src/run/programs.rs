//! Program commands (fetch, release, discard), and which program each job uses.

use super::{Omitted, Remote, WORKS_MAX, job_of};
use crate::CommandRequest;
use crate::guard::Refused;
use crate::quarantine::{Supply, Waiting};
use crate::run::MachineHandle;
use millpool_agent_core::command::{Answer, CommandOutcome};
use millpool_agent_core::outbox::OutboxError;
use millpool_agent_core::program::{PROGRAM_BYTES_MAX, Pinned, Program, RequestedProgram};
use millpool_agent_core::verb::Verb;
use millpool_agent_core::{os, text};
use millpool_messages::{Message, msg};
use std::path::PathBuf;
use std::sync::Arc;

impl Remote {
    /// Releases or discards a program; with a `holder`, only that holder's. This can be slow. Jobs that use the name are
    /// checked now and new ones are blocked; the active program is checked at the last moment.
    pub(super) fn move_program(
        &self,
        machine_id: String,
        program: Program,
        release: bool,
        holder: Option<String>,
    ) -> impl Future<Output = Result<Message, Message>> + Send + 'static {
        let quarantine = self.options.quarantine.clone();
        let leaving = release.then(|| quarantine.begin_release(&machine_id, &program));
        let (folder, readers) = (self.folder(&machine_id), self.readers(&machine_id));
        let in_use = self.in_use(&machine_id, &program);
        async move {
            match leaving {
                None => quarantine.discard(&machine_id, &program, holder).await,
                Some(leaving) => quarantine.release(leaving?, &folder?, readers, in_use).await,
            }
        }
    }

    /// Where a machine reads its programs, if the plant lets some be put there.
    pub(super) fn folder(&self, machine_id: &str) -> Result<PathBuf, Message> {
        let hand = self.options.hands.get(machine_id).ok_or_else(|| Refused::Machine.message())?;
        let none = || {
            msg!(
                "remote-programs-off",
                "the plant accepts no programs for {machine_id}: remote.programs is not set",
                machine_id
            )
        };
        hand.rule.programs.clone().ok_or_else(none)
    }

    /// A deferred check that returns why a program's file must not be replaced.
    fn in_use(&self, machine_id: &str, program: &Program) -> impl FnOnce() -> Option<Message> + Send + use<> {
        let looks = !self.omits(Omitted::InUse);
        let readers = self.readers(machine_id);
        let rests = readers.iter().find_map(|id| self.job_using(id, program)).filter(|_| looks);
        let (health, name) = (self.options.health.clone(), program.name.clone());
        // A person loads these machines' programs, under any name, and the control may run them from the folder.
        let hands = self.options.hands.iter();
        let loaded_by_hand: Vec<_> =
            hands.filter(|(_, hand)| !hand.takes_commands()).map(|(id, _)| id.clone()).collect();
        let runs = move || {
            let machines = health.report().machines;
            readers.iter().find_map(|id| {
                let report = machines
                    .get(id)
                    .filter(|report| !matches!(report.machine_state.as_str(), "idle" | "off"))?;
                if loaded_by_hand.contains(id) {
                    return Some(msg!(
                        "remote-program-may-run",
                        "{id} may be running it; wait until the machine is idle, or use another name",
                        id
                    ));
                }
                let shown = report.program.as_deref().is_some_and(|shown| is_file(shown, &name));
                shown.then(|| {
                    msg!(
                        "remote-program-active",
                        "it is the active program of {id}, which is {machine_state}",
                        id,
                        machine_state = report.machine_state
                    )
                })
            })
        };
        move || rests.or_else(|| looks.then(runs).flatten())
    }

    /// The machines that share this machine's program folder, including itself.
    fn readers(&self, machine_id: &str) -> Vec<String> {
        let folder = |id: &str| self.options.hands.get(id)?.rule.programs.as_ref();
        let own = folder(machine_id);
        let meets = |other: &PathBuf| own.is_some_and(|own| own.starts_with(other) || other.starts_with(own));
        let reads = |id: &&String| *id == machine_id || folder(id).is_some_and(meets);
        self.options.hands.keys().filter(reads).cloned().collect()
    }

    /// Which job uses the file that a program would replace, as text.
    fn job_using(&self, machine_id: &str, program: &Program) -> Option<Message> {
        let items = self.options.kept.borrow().items_of(machine_id);
        let listed = |job: &str| items.iter().any(|item| job == job_of(&item.booking_id, item.operation));
        let granted = |job: &str| self.memory.granted.iter().any(|grant| grant.job == job);
        let job = self.memory.rests.in_the_way(machine_id, program, |job| listed(job) || granted(job));
        job.map(|job| msg!("remote-file-in-use", "job {job} uses the existing file", job = text::job(&job)))
    }

    /// Fetches a program into quarantine.
    pub(super) async fn put(
        &mut self,
        asked: CommandRequest,
        program: Program,
        bytes: u64,
    ) -> Result<(), OutboxError> {
        let supply = match self.admit_program(&asked.machine_id, &program, bytes) {
            Ok(supply) => supply,
            Err(why) => return self.report(&asked, None, Answer::not_asked(why)).await,
        };

        let about = Waiting {
            machine_id: asked.machine_id.clone(),
            program,
            bytes,
            job: asked.job(),
            holder: asked.holder.clone(),
            since_ms: self.options.clock.now_ms(),
        };
        let (quarantine, id) = (self.options.quarantine.clone(), asked.id());
        self.work(asked, async move { quarantine.put(&*supply, id, about).await }).await
    }

    /// Checks that a program can be received now, and returns its source.
    fn admit_program(
        &self,
        machine_id: &str,
        program: &Program,
        bytes: u64,
    ) -> Result<Arc<dyn Supply>, Message> {
        self.folder(machine_id)?;

        if os::is_device_name(&program.name) {
            return Err(msg!(
                "remote-device-name",
                "{name} is a device name on the plant's computer; use another name",
                name = program.name
            ));
        }
        if !(1..=PROGRAM_BYTES_MAX).contains(&bytes) {
            return Err(msg!(
                "remote-program-size",
                "program_bytes = {bytes}: expected 1 to {program_bytes_max}",
                bytes,
                program_bytes_max = PROGRAM_BYTES_MAX
            ));
        }

        let supply = self.options.supply.borrow().clone().ok_or_else(|| Refused::CutOff.message())?;
        if self.answers.len() >= WORKS_MAX {
            return Err(msg!("remote-plant-busy", "the plant is busy; try again in a moment"));
        }
        Ok(supply)
    }

    /// The job's current or requested program, if it was released here.
    pub(super) fn pinned(
        &self,
        asked: &CommandRequest,
        verb: Verb,
        wanted: Option<&RequestedProgram>,
        hand: &MachineHandle,
    ) -> Result<Option<Pinned>, Message> {
        if verb == Verb::Update && self.may_be_allowed(asked) {
            // Its list does not show that yet.
            let why = msg!(
                "remote-start-unconfirmed",
                "the machine did not respond to the start command, so the job may still start; use \
                 revoke-start, or try again in two minutes"
            );
            return Err(why);
        }
        let program = match (verb, wanted) {
            (Verb::Store | Verb::Update, Some(wanted)) => self.released(asked, wanted)?,
            (Verb::Start | Verb::Resume, _) => {
                match self.memory.rests.of(&asked.machine_id, &asked.job())?.cloned() {
                    Some(RequestedProgram { name, sha256: Some(sha256) }) => Some(Program { name, sha256 }),
                    Some(named) => self.released(asked, &named)?,
                    None => None,
                }
            }
            _ => None,
        };
        let Some(program) = program else { return Ok(None) };
        let none = || {
            msg!(
                "remote-programs-unset",
                "{program} was released, but remote.programs is no longer set",
                program
            )
        };
        let path = hand.rule.programs.as_ref().ok_or_else(none)?.join(&program.name);
        Ok(Some(Pinned { path, program, environment: self.options.environment.clone() }))
    }

    /// The released program of this name, if any. Fails if the hash differs, it is another buyer's, or the name is
    /// ambiguous.
    fn released(
        &self,
        asked: &CommandRequest,
        wanted: &RequestedProgram,
    ) -> Result<Option<Program>, Message> {
        let name = &wanted.name;
        if self.options.quarantine.is_leaving(&asked.machine_id, name) {
            return Err(msg!(
                "remote-release-in-progress",
                "{name} is being released; try again in a moment",
                name
            ));
        }
        let released = self.options.quarantine.released(&asked.machine_id)?.remove(name);
        // The plant may have edited its own file, so pin it only if a hash was requested.
        let released = released.filter(|released| !released.own || wanted.sha256.is_some());
        if released.is_none() {
            self.check_unambiguous(&asked.machine_id, name)?;
        }
        match (released, wanted.sha256) {
            (None, None) => Ok(None),
            (None, Some(_)) => Err(msg!(
                "remote-not-released",
                "{name} was not released here, so its content cannot be verified; omit the SHA-256 if it is \
                 the plant's own program",
                name
            )),
            (Some(released), _) if released.holder != asked.holder && !released.own => {
                Err(msg!("remote-other-buyer", "{name} was released for another buyer", name))
            }
            (Some(released), Some(sha256)) if released.sha256 != sha256 => Err(msg!(
                "remote-other-hash",
                "{name} was released with SHA-256 {released}, but {sha256} was requested",
                name,
                released = released.sha256,
                sha256
            )),
            (Some(released), _) => Ok(Some(Program { name: name.clone(), sha256: released.sha256 })),
        }
    }

    /// Refuses a name that the control could resolve to a remotely supplied file, which would bypass verification.
    fn check_unambiguous(&self, machine_id: &str, name: &str) -> Result<(), Message> {
        for reader in self.readers(machine_id) {
            let released = self.options.quarantine.released(&reader)?;
            let mut from_afar = released.iter().filter(|(_, released)| !released.own);
            if let Some((file, _)) = from_afar.find(|(file, _)| is_file(name, file)) {
                return Err(msg!(
                    "remote-ambiguous-program",
                    "{name} may refer to {file}, which was released for {reader}: expected {file} with its \
                     SHA-256, after it is released for {machine_id}",
                    name,
                    file,
                    reader,
                    machine_id
                ));
            }
        }
        Ok(())
    }

    /// What a command's outcome means for the program that its job uses.
    pub(super) fn update_job_program(&mut self, asked: &CommandRequest, came: &CommandOutcome) {
        if !asked.act.verb().is_some_and(Verb::changes_program) {
            return;
        }
        let (machine_id, job) = (&asked.machine_id, asked.job());
        match came {
            CommandOutcome::Answered { done: true, .. } => {
                self.memory.rests.settle(machine_id, &job, asked.id())
            }
            // The change stays unresolved.
            CommandOutcome::NoAnswer(_) => {}
            _ => self.memory.rests.leave(machine_id, &job, asked.id()),
        }
        let kept = self.options.kept.borrow();
        self.memory.rests.prune(|machine_id, job| {
            kept.items_of(machine_id).iter().any(|item| job == job_of(&item.booking_id, item.operation))
        });
    }
}

/// Whether a machine that shows `shown` as its program may mean the file `name`: folders and endings are shown by some
/// controls and left out by others, and dots and spaces at the end mean nothing to some.
fn is_file(shown: &str, name: &str) -> bool {
    let shown = shown.trim_end_matches(['.', ' ', '/', '\\']);
    let file = shown.rsplit(['/', '\\']).next().unwrap_or(shown).to_ascii_lowercase();
    let name = name.to_ascii_lowercase();
    // What follows the last dot may be an ending, or belong to a name whose ending is left out.
    stem(&file) == stem(&name) || file == stem(&name) || stem(&file) == name
}

fn stem(name: &str) -> &str {
    name.rsplit_once('.').map_or(name, |(stem, _)| stem)
}
