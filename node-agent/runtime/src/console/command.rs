//! Console client: `millpool-node-agent console`.

use super::{Answer, LINE_BYTES_MAX, Listing, Question, SOCKET, show};
use clap::{Args, Parser, Subcommand};
use jiff::tz::TimeZone;
use millpool_agent_core::manual_report::{ManualReport, Named};
use millpool_agent_core::os;
use millpool_agent_core::program::Program;
use millpool_agent_core::when::{self, Direction};
use millpool_agent_remote::quarantine::Waiting;
use std::io::{BufRead as _, BufReader, ErrorKind, IsTerminal as _, Read as _, Write};
use std::path::{Path, PathBuf};
use std::time::Duration;

/// Done.
pub(crate) const EXIT_DONE: u8 = 0;
/// Refused, or not answered in time.
pub(crate) const EXIT_REFUSED: u8 = 1;
/// The command line cannot be understood; clap's own code for it.
pub(crate) const EXIT_UNCLEAR: u8 = 2;
/// The agent does not run here, or may not be asked.
pub(crate) const EXIT_UNREACHABLE: u8 = 69;
/// The agent returnsin this time.
const ANSWER_MAX: Duration = Duration::from_secs(30);
/// Minimum hash prefix that identifies a program, long enough to resist forgery.
const SHA256_DIGITS_LEAST: usize = 16;
/// The interactive prompt.
const PROMPT: &str = "millpool> ";

/// Operator console: show the dispatch list and report work.
#[derive(Clone, Debug, Args)]
#[command(after_long_help = AFTER_HELP)]
pub struct Flags {
    /// The plant, if the configuration has more than one.
    #[arg(long, value_name = "PLANT")]
    plant: Option<String>,
    /// Path of the agent's console socket [default: from the configuration].
    #[arg(long, value_name = "FILE")]
    socket: Option<PathBuf>,
    /// Without a command, reads commands from standard input, one per line.
    #[command(subcommand)]
    command: Option<Command>,
}

impl Flags {
    /// The socket, where it is named.
    pub fn socket(&self) -> Option<&Path> {
        self.socket.as_deref()
    }
}

const AFTER_HELP: &str = "\
TIME is a time of day (14:30), an offset from now (+90m, -10m) or RFC 3339. Times are in this computer's time zone,
which should be the plant's. A time of day on another date must be within 8 hours of now; otherwise include the date.
The response shows how the time was interpreted.
A report is on disk once it is confirmed. It is sent to the coordinator as soon as the agent is connected.

Exit codes: 0 success; 1 rejected or timed out; 2 invalid command line; 69 the agent is not running on this
computer, or you may not write to its socket; 78 invalid configuration.

Examples:
  millpool-node-agent console list
  millpool-node-agent console start lathe-3 --setup
  millpool-node-agent console pause lathe-3 --good 4 --until 16:00
  millpool-node-agent console finish lathe-3 --good 11 --scrapped 1
  millpool-node-agent console down lathe-3 'coolant pump leaks' --until 16:00
  millpool-node-agent console programs
  millpool-node-agent console release mill-1 bracket.nc 9f86d081884c7d65

Quarantined programs are in quarantine/MACHINE in the agent's folder. Review them there before you release them.
";

/// A console command.
#[derive(Clone, Debug, PartialEq, Eq, Subcommand)]
pub enum Command {
    /// Show the dispatch list, machine states and faults.
    List {
        /// Show only this machine, with all of its work.
        machine: Option<String>,
        /// Print JSON.
        #[arg(long)]
        json: bool,
    },
    /// Report that an operation has started or resumed, which pauses the one in progress. After
    /// `start --setup`, run `start` again when production begins.
    Start {
        /// The machine's id.
        machine: String,
        /// BOOKING/OPERATION or BOOKING [default: the next on the machine's list].
        operation: Option<Named>,
        /// The operation starts with its setup.
        #[arg(long)]
        setup: bool,
        /// When it started [default: now].
        #[arg(long, value_name = "TIME", allow_hyphen_values = true)]
        at: Option<String>,
    },
    /// Report the number of good pieces so far for the operation in progress.
    Count {
        /// The machine's id.
        machine: String,
        /// Good pieces so far.
        good: u32,
        /// BOOKING/OPERATION or BOOKING. The report is rejected if a different operation is in progress.
        operation: Option<Named>,
        /// When it is expected to end.
        #[arg(long, value_name = "TIME")]
        end: Option<String>,
    },
    /// Report that the operation in progress was taken off the machine. Resume it with `start`.
    /// Breaks and nights need no report.
    Pause {
        /// The machine's id.
        machine: String,
        /// BOOKING/OPERATION or BOOKING. The report is rejected if a different operation is in progress.
        operation: Option<Named>,
        /// Good pieces so far [default: the last count].
        #[arg(long, value_name = "PIECES")]
        good: Option<u32>,
        /// When it is expected to resume [default: as soon as the machine is free].
        #[arg(long, value_name = "TIME")]
        until: Option<String>,
        /// When it was paused [default: now].
        #[arg(long, value_name = "TIME", allow_hyphen_values = true)]
        at: Option<String>,
    },
    /// Report that an operation is finished.
    Finish {
        /// The machine's id.
        machine: String,
        /// BOOKING/OPERATION or BOOKING, in progress or paused [default: the one in progress].
        operation: Option<Named>,
        /// Good pieces [default: the machine's count, or else all pieces that were not scrapped].
        #[arg(long, value_name = "PIECES")]
        good: Option<u32>,
        /// Pieces scrapped.
        #[arg(long, value_name = "PIECES", default_value_t = 0)]
        scrapped: u32,
        /// Energy from the machine's meter, in Wh [default: estimated from the power model].
        #[arg(long, value_name = "WH")]
        energy_wh: Option<u64>,
        /// When it finished [default: now].
        #[arg(long, value_name = "TIME", allow_hyphen_values = true)]
        at: Option<String>,
    },
    /// Report that all pieces of an operation are scrap and must be made again. If some are good, use `finish
    /// --scrapped`.
    Scrap {
        /// The machine's id.
        machine: String,
        /// The reason.
        reason: String,
        /// BOOKING/OPERATION or BOOKING, in progress, paused or recently finished [default: the one in progress].
        operation: Option<Named>,
        /// When it happened [default: now].
        #[arg(long, value_name = "TIME", allow_hyphen_values = true)]
        at: Option<String>,
    },
    /// Report that the machine is unavailable, because of a breakdown or the plant's own work. Its activity counts
    /// for no booking until `up` or --until.
    Down {
        /// The machine's id.
        machine: String,
        /// The reason.
        reason: String,
        /// When it is expected to be available again.
        #[arg(long, value_name = "TIME")]
        until: Option<String>,
    },
    /// Report that the machine is available again.
    Up {
        /// The machine's id.
        machine: String,
    },
    /// Allow the holder of the machine's remote session to start or resume it.
    Consent {
        /// The machine's id.
        machine: String,
        /// Limit the consent to this BOOKING/OPERATION [default: any request of the buyer whose session is open].
        operation: Option<Named>,
        /// How long the consent lasts.
        #[arg(long = "for", value_name = "SPAN", default_value = "10m")]
        span: String,
    },
    /// Withdraw consent to remote starts.
    Withdraw {
        /// The machine's id.
        machine: String,
    },
    /// List the remotely supplied programs that are waiting in quarantine for review.
    Programs {
        /// Print JSON.
        #[arg(long)]
        json: bool,
    },
    /// Release a program from quarantine into the machine's program folder.
    Release(ProgramFlags),
    /// Delete a program from quarantine.
    Discard(ProgramFlags),
}

/// Identifies a quarantined program.
#[derive(Clone, Debug, PartialEq, Eq, Args)]
pub struct ProgramFlags {
    /// The machine's id.
    machine: String,
    /// The program's name, as `programs` lists it.
    name: String,
    /// At least the first 16 digits of its SHA-256, as `programs` lists it.
    sha256: String,
}

/// Console commands. Type quit to exit.
#[derive(Parser)]
#[command(no_binary_name = true, name = "", disable_help_flag = true)]
struct Typed {
    #[command(subcommand)]
    command: Command,
}

/// Why a plant cannot be asked.
#[derive(Debug, thiserror::Error)]
pub(crate) enum ConsoleError {
    /// The plant is unknown or ambiguous.
    #[error("--plant = {named}: expected one of {there}")]
    Plant {
        /// As it was named.
        named: String,
        /// What is there.
        there: String,
    },
    /// The socket does not answer.
    #[error("{path}: {source}; check that the agent is running on this computer and that you may write to the \
         socket", path = .path.display())]
    Unreachable {
        /// The socket.
        path: PathBuf,
        /// The cause.
        source: std::io::Error,
    },
    /// No single program matches.
    #[error(
        "program = {name} {sha256}: expected the name and at least the first {least} SHA-256 digits of a \
         program that `programs` lists for the machine",
        least = SHA256_DIGITS_LEAST
    )]
    Program {
        /// As it was named.
        name: String,
        /// As it was named.
        sha256: String,
    },
    /// A time that cannot be read.
    #[error("{0}")]
    Time(String),
    /// An answer that cannot be read.
    #[error("cannot parse the agent's response: {0}")]
    Answer(String),
    /// An answer that cannot be written to where it is wanted.
    #[error("cannot write the output completely: {0}")]
    Unwritten(std::io::Error),
}

/// Writes lines. Returns false if the reader has closed the pipe, which is not an error.
pub(super) fn write(out: &mut impl Write, lines: &str) -> Result<bool, ConsoleError> {
    match out.write_all(lines.as_bytes()) {
        Err(error) if error.kind() == ErrorKind::BrokenPipe => Ok(false),
        written => written.map(|()| true).map_err(ConsoleError::Unwritten),
    }
}

/// As JSON for people and programs.
fn pretty(answer: &impl serde::Serialize) -> Result<String, ConsoleError> {
    let text = serde_json::to_string_pretty(answer);
    text.map(|text| text + "\n").map_err(|error| ConsoleError::Answer(error.to_string()))
}

/// Does what the flags say with the plants and the agents' folders of the configuration. Returns the exit code.
pub fn run(flags: Flags, plants: &[(String, PathBuf)]) -> u8 {
    let terminal = match Terminal::find(&flags, plants) {
        Ok(terminal) => terminal,
        Err(error) => {
            eprintln!("millpool-node-agent console: {error}");
            return EXIT_UNREACHABLE;
        }
    };
    match flags.command {
        Some(command) => terminal.execute(command),
        None => terminal.run_interactive(),
    }
}

/// The agent's socket: the one that is named, or that of the plant that is meant.
pub(super) fn find_socket(
    socket: Option<&Path>,
    plant: Option<&str>,
    plants: &[(String, PathBuf)],
) -> Result<PathBuf, ConsoleError> {
    if let Some(socket) = socket {
        return Ok(socket.to_owned());
    }
    let meant = |own: &&(String, PathBuf)| plant.is_none_or(|named| named == own.0);
    match plants.iter().filter(meant).collect::<Vec<_>>()[..] {
        [(_, dir)] => Ok(dir.join(SOCKET)),
        _ => {
            let names: Vec<_> = plants.iter().map(|(plant, _)| plant.as_str()).collect();
            let named = plant.unwrap_or("none").to_owned();
            Err(ConsoleError::Plant { named, there: names.join(", ") })
        }
    }
}

/// A client of the agent's socket.
pub(super) struct Terminal {
    pub(super) socket: PathBuf,
    pub(super) zone: TimeZone,
}

impl Terminal {
    fn find(flags: &Flags, plants: &[(String, PathBuf)]) -> Result<Self, ConsoleError> {
        let socket = find_socket(flags.socket.as_deref(), flags.plant.as_deref(), plants)?;
        Ok(Self::at(socket))
    }

    /// A client for this socket.
    pub(super) fn at(socket: PathBuf) -> Self {
        Self { socket, zone: TimeZone::system() }
    }

    /// Reads commands line by line.
    fn run_interactive(&self) -> u8 {
        let asked = std::io::stdin().is_terminal();
        let mut last = EXIT_DONE;
        if asked {
            println!(
                "{}: list, start, count, pause, finish, scrap, down, up, consent, withdraw, programs, \
                 release, discard; type help for details or quit to exit",
                self.socket.display()
            );
        }
        loop {
            if asked {
                print!("{PROMPT}");
                // The prompt is best effort.
                let _ = std::io::stdout().flush();
            }
            let mut line = String::new();
            if !matches!(std::io::stdin().lock().read_line(&mut line), Ok(1..)) {
                return last;
            }
            match words(&line) {
                Err(why) => {
                    eprintln!("{why}");
                    last = EXIT_UNCLEAR;
                }
                Ok(words) => match words.first().map(String::as_str) {
                    None => {}
                    Some("quit" | "exit") => return last,
                    Some(_) => match Typed::try_parse_from(words) {
                        Ok(typed) => last = self.execute(typed.command),
                        Err(error) => {
                            // Requested help is not an error.
                            if error.use_stderr() {
                                last = EXIT_UNCLEAR;
                            }
                            // To the terminal; where there is none any more, the next read says so.
                            let _ = error.print();
                        }
                    },
                },
            }
        }
    }

    fn execute(&self, command: Command) -> u8 {
        match self.try_execute(command) {
            Ok(code) => code,
            Err(error @ ConsoleError::Unreachable { .. }) => {
                eprintln!("{error}");
                EXIT_UNREACHABLE
            }
            Err(error) => {
                eprintln!("{error}");
                EXIT_REFUSED
            }
        }
    }

    fn try_execute(&self, command: Command) -> Result<u8, ConsoleError> {
        let (machine, word) = match command {
            Command::List { machine, json } => return self.list(machine.as_deref(), json),
            Command::Start { machine, operation, setup, at } => {
                (machine, ManualReport::Start { operation, setup, at_ms: self.time(at, Direction::Past)? })
            }
            Command::Count { machine, good, operation, end } => {
                (machine, ManualReport::Count { operation, good, end_ms: self.time(end, Direction::Future)? })
            }
            Command::Pause { machine, operation, good, until, at } => {
                let until_ms = self.time(until, Direction::Future)?;
                let at_ms = self.time(at, Direction::Past)?;
                (machine, ManualReport::Pause { operation, good, until_ms, at_ms })
            }
            Command::Finish { machine, operation, good, scrapped, energy_wh, at } => {
                let at_ms = self.time(at, Direction::Past)?;
                (machine, ManualReport::Finish { operation, good, scrapped, energy_wh, at_ms })
            }
            Command::Scrap { machine, reason, operation, at } => {
                (machine, ManualReport::Scrap { operation, reason, at_ms: self.time(at, Direction::Past)? })
            }
            Command::Down { machine, reason, until } => {
                (machine, ManualReport::Down { reason, until_ms: self.time(until, Direction::Future)? })
            }
            Command::Up { machine } => (machine, ManualReport::Up),
            Command::Consent { machine, operation, span } => {
                let for_s = when::span_s(&span).map_err(ConsoleError::Time)?;
                let question = Question::Consent { machine: machine.clone(), operation, for_s, by: user() };
                return self.tell(&machine, &question);
            }
            Command::Withdraw { machine } => {
                return self.tell(&machine, &Question::Withdraw { machine: machine.clone(), by: user() });
            }
            Command::Programs { json } => return self.programs(json),
            Command::Release(flags) => {
                let (machine, program) = (flags.machine.clone(), self.program(&flags)?);
                return self.tell(&flags.machine, &Question::Release { machine, program, by: user() });
            }
            Command::Discard(flags) => {
                let (machine, program) = (flags.machine.clone(), self.program(&flags)?);
                return self.tell(&flags.machine, &Question::Discard { machine, program, by: user() });
            }
        };
        self.tell(&machine, &Question::Say { machine: machine.clone(), word, by: user() })
    }

    /// Sends a request about a machine and prints the result.
    fn tell(&self, machine: &str, question: &Question) -> Result<u8, ConsoleError> {
        match self.ask(question)? {
            Answer::Done { words } => {
                println!("{machine}: {words}{}", self.understood(question));
                Ok(EXIT_DONE)
            }
            Answer::Refused { why } | Answer::Late { why } => {
                eprintln!("{machine}: {why}");
                Ok(EXIT_REFUSED)
            }
            Answer::Listing(_) | Answer::Programs { .. } | Answer::Rows { .. } | Answer::Tallies { .. } => {
                Err(ConsoleError::Answer("unexpected response type".to_owned()))
            }
        }
    }

    /// The times that were named, as they were understood.
    fn understood(&self, question: &Question) -> String {
        let Question::Say { word, .. } = question else { return String::new() };
        let at = |(field, at_ms): (&str, i64)| format!("; {field} = {}", when::instant(at_ms, &self.zone));
        word.times().map(at).collect()
    }

    fn programs(&self, json: bool) -> Result<u8, ConsoleError> {
        let waiting = self.waiting()?;
        let text = if json { pretty(&waiting)? } else { show::programs(&waiting, &self.zone) };
        write(&mut std::io::stdout(), &text)?;
        Ok(EXIT_DONE)
    }

    fn waiting(&self) -> Result<Vec<Waiting>, ConsoleError> {
        match self.ask(&Question::Programs)? {
            Answer::Programs { waiting } => Ok(waiting),
            other => Err(ConsoleError::Answer(format!("{other:?}"))),
        }
    }

    /// Finds the program by name and hash, so that exactly the reviewed content is moved.
    fn program(&self, flags: &ProgramFlags) -> Result<Program, ConsoleError> {
        let ProgramFlags { machine, name, sha256 } = flags;
        let begins = sha256.to_ascii_lowercase();
        let waiting = self.waiting()?;
        let of_machine = waiting.iter().filter(|one| one.machine_id == *machine);
        let meant: Vec<_> = of_machine
            .map(|one| &one.program)
            .filter(|one| one.name == *name && one.sha256.to_string().starts_with(&begins))
            .collect();
        match meant[..] {
            [program] if begins.len() >= SHA256_DIGITS_LEAST => Ok(program.clone()),
            _ => Err(ConsoleError::Program { name: name.clone(), sha256: sha256.clone() }),
        }
    }

    fn list(&self, machine: Option<&str>, json: bool) -> Result<u8, ConsoleError> {
        let listing = self.listing()?;
        if let Some(id) = machine.filter(|id| !listing.machines.iter().any(|own| own.id == *id)) {
            let names: Vec<_> = listing.machines.iter().map(|own| own.id.as_str()).collect();
            eprintln!("machine = {id:?}: expected one of {}", names.join(", "));
            return Ok(EXIT_REFUSED);
        }
        let text = if json { pretty(&listing)? } else { show::listing(&listing, machine, &self.zone) };
        write(&mut std::io::stdout(), &text)?;
        Ok(EXIT_DONE)
    }

    pub(super) fn listing(&self) -> Result<Listing, ConsoleError> {
        match self.ask(&Question::List)? {
            Answer::Listing(listing) => Ok(*listing),
            other => Err(ConsoleError::Answer(format!("{other:?}"))),
        }
    }

    /// Parses a time by the plant's clock, which may differ from this computer's.
    fn time(&self, text: Option<String>, direction: Direction) -> Result<Option<i64>, ConsoleError> {
        let Some(text) = text else { return Ok(None) };
        let now_ms = self.listing()?.now_ms;
        when::told(&text, now_ms, &self.zone, direction).map(Some).map_err(ConsoleError::Time)
    }

    fn ask(&self, question: &Question) -> Result<Answer, ConsoleError> {
        let line = ask(&self.socket, question)
            .map_err(|source| ConsoleError::Unreachable { path: self.socket.clone(), source })?;
        serde_json::from_slice(&line).map_err(|error| ConsoleError::Answer(error.to_string()))
    }
}

/// The current user's name.
fn user() -> String {
    std::env::var("USER").or_else(|_| std::env::var("USERNAME")).unwrap_or_default()
}

fn ask(socket: &Path, question: &Question) -> std::io::Result<Vec<u8>> {
    next(&mut put(socket, question)?)
}

/// Sends a request and returns the response stream.
pub(super) fn put(socket: &Path, question: &Question) -> std::io::Result<BufReader<os::BlockingLocalStream>> {
    let mut stream = os::BlockingLocalStream::connect(socket)?;
    stream.set_read_timeout(Some(ANSWER_MAX))?;
    stream.set_write_timeout(Some(ANSWER_MAX))?;
    let mut bytes = serde_json::to_vec(question)?;
    bytes.push(b'\n');
    stream.write_all(&bytes)?;
    Ok(BufReader::new(stream))
}

/// The next line of an answer.
pub(super) fn next(answer: &mut BufReader<os::BlockingLocalStream>) -> std::io::Result<Vec<u8>> {
    let mut line = Vec::new();
    answer.take(LINE_BYTES_MAX as u64).read_until(b'\n', &mut line)?;
    Ok(line)
}

/// Splits a line at spaces outside quotes.
fn words(line: &str) -> Result<Vec<String>, String> {
    let mut words = Vec::new();
    let mut word: Option<String> = None;
    let mut quote = None;
    for c in line.chars() {
        match quote {
            Some(open) if c == open => quote = None,
            Some(_) => word.get_or_insert_default().push(c),
            None if c == '\'' || c == '"' => {
                quote = Some(c);
                word.get_or_insert_default();
            }
            None if c.is_whitespace() => words.extend(word.take()),
            None => word.get_or_insert_default().push(c),
        }
    }
    match quote {
        Some(open) => Err(format!("missing closing quote {open}")),
        None => {
            words.extend(word);
            Ok(words)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn who_reads_no_more_has_enough_and_a_full_disk_is_an_error() {
        const LINE: &str = "at,value\n";
        let (reader, mut pipe) = std::io::pipe().unwrap();
        assert!(write(&mut pipe, LINE).unwrap());
        drop(reader);
        assert!(!write(&mut pipe, LINE).unwrap());
        let mut full = std::fs::File::options().write(true).open("/dev/full").unwrap();
        assert!(matches!(write(&mut full, LINE), Err(ConsoleError::Unwritten(_))));
    }

    #[test]
    fn a_line_is_read_as_a_command() {
        let typed = |line: &str| Typed::try_parse_from(words(line).unwrap()).map(|typed| typed.command);
        let down = Command::Down {
            machine: "lathe-3".to_owned(),
            reason: "it's the pump".to_owned(),
            until: Some("16:00".to_owned()),
        };
        assert_eq!(typed("down lathe-3 \"it's the pump\" --until 16:00\n").unwrap(), down);
        assert!(matches!(typed("start lathe-3 b-1/0 --at -10m"), Ok(Command::Start { at: Some(_), .. })));
        assert!(matches!(
            typed("finish lathe-3 b-1/0 --good 3"),
            Ok(Command::Finish { operation: Some(_), .. })
        ));
        assert!(matches!(
            typed("pause lathe-3 --good 4 --until 16:00 --at -5m"),
            Ok(Command::Pause { good: Some(4), until: Some(_), at: Some(_), .. })
        ));
        assert!(typed("start lathe-3 b-1/x").is_err());
        assert!(typed("fly lathe-3").is_err());
        assert_eq!(words(" \n").unwrap(), Vec::<String>::new());
        assert_eq!(words("a '' b").unwrap(), ["a", "", "b"]);
        assert!(words("scrap m 'chatter").is_err());
    }
}
