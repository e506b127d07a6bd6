//! `millpool report`: manual reports from the shop floor.

use super::{lists, track, words};
use crate::client::Client;
use crate::commands::repeat::RepeatArgs;
use crate::commands::{Context, consequences, machine_names};
use crate::display;
use crate::failure::Failure;
use clap::{Args, Subcommand};
use millpool_proto::v1::report_work_request::Report;
use millpool_proto::v1::{self, Fulfilment, GetFulfilmentRequest, ReportWorkRequest};
use millpool_tables::values::{self, Clock, When, flag};

#[derive(Subcommand, Debug)]
pub(crate) enum ReportCommand {
    /// An operation has started or resumed; whatever ran on its machine is paused
    Start {
        #[command(flatten)]
        work: Work,
        #[command(flatten)]
        time: Time,
    },
    /// Good pieces so far, and optionally a new expected end
    Progress {
        #[command(flatten)]
        work: Work,
        /// Good pieces so far
        #[arg(long, value_name = "N", value_parser = flag(values::count))]
        good: u32,
        /// The expected end [default: estimated from the count and the clock]
        #[arg(long, value_name = "TIME", value_parser = flag(When::read))]
        until: Option<When>,
        /// Insist on a count or an end that was refused as implausible
        #[arg(long)]
        confirm: bool,
    },
    /// An operation was taken off its machine before its end; 'report start' resumes it
    Pause {
        #[command(flatten)]
        work: Work,
        /// Good pieces so far [default: the last count]
        #[arg(long, value_name = "N", value_parser = flag(values::count))]
        good: Option<u32>,
        /// When pool work is expected to resume [default: as soon as the machine is free]
        #[arg(long, value_name = "TIME", value_parser = flag(When::read))]
        until: Option<When>,
        #[command(flatten)]
        time: Time,
    },
    /// An operation is finished
    Finish {
        #[command(flatten)]
        work: Work,
        /// Good pieces
        #[arg(long, value_name = "N", value_parser = flag(values::count))]
        good: u32,
        /// Scrapped pieces
        #[arg(long, value_name = "N", value_parser = flag(values::count), default_value_t = 0)]
        scrapped: u32,
        /// The real start, if it was reported late or not at all
        #[arg(long, value_name = "TIME", value_parser = flag(When::read))]
        started: Option<When>,
        #[command(flatten)]
        time: Time,
    },
    /// Pieces are lost, and the operation must be repeated
    Scrap {
        #[command(flatten)]
        work: Work,
        /// Scrapped pieces
        #[arg(long, value_name = "N", value_parser = flag(values::count))]
        pieces: u32,
        /// The reason, at most 200 characters
        #[arg(long, value_name = "TEXT")]
        reason: String,
    },
    /// A machine has broken down
    Down {
        /// The machine's name or id
        machine: String,
        /// The reason, at most 200 characters
        #[arg(long, value_name = "TEXT")]
        reason: String,
        /// When it is expected back
        #[arg(long, value_name = "TIME", value_parser = flag(When::read))]
        until: Option<When>,
        #[command(flatten)]
        sending: Sending,
    },
    /// A machine takes work again
    Up {
        /// The machine's name or id
        machine: String,
        #[command(flatten)]
        sending: Sending,
    },
}

/// The operation that a report is about.
#[derive(Args, Debug)]
pub(crate) struct Work {
    /// The booking, sub-lot or own order, e.g. b000042, b000042-2 or w000012
    booking: String,
    /// The operation, from 0 [default: your only one]
    #[arg(long, value_name = "N")]
    op: Option<u32>,
    /// The machine [default: the planned one]
    #[arg(long)]
    machine: Option<String>,
    #[command(flatten)]
    sending: Sending,
}

/// How a report is sent.
#[derive(Args, Debug)]
pub(crate) struct Sending {
    /// Show what the report would do to your pay without changing anything
    #[arg(long)]
    dry_run: bool,
    #[command(flatten)]
    repeat: RepeatArgs,
}

/// The time of a start, a pause or a finish.
#[derive(Args, Debug)]
pub(crate) struct Time {
    /// When it happened, e.g. 'today 09:30' [default: now]
    #[arg(long, value_name = "TIME", value_parser = flag(When::read))]
    at: Option<When>,
    /// Insist on a report that was refused as implausible or against the order; the buyer sees this
    #[arg(long)]
    confirm: bool,
}

impl Work {
    async fn read(&self, client: &Client) -> Result<Fulfilment, Failure> {
        let request = GetFulfilmentRequest { booking_id: self.booking.clone(), ..Default::default() };
        Ok(client.get_fulfilment(request).await?.fulfilment.unwrap_or_default())
    }

    fn is_own_order(&self) -> bool {
        self.booking.starts_with('w')
    }

    async fn assignments(&self, client: &Client) -> Result<Vec<v1::Assignment>, Failure> {
        if self.is_own_order() {
            let request = v1::GetJobRequest { booking_id: self.booking.clone(), consistency: None };
            return Ok(client.get_job(request).await?.job.unwrap_or_default().assignments);
        }
        let jobs = self.read(client).await?.jobs.into_iter();
        Ok(jobs
            .filter(|job| job.booking_id.eq_ignore_ascii_case(&self.booking))
            .flat_map(|job| job.assignments)
            .collect())
    }

    /// The operation and its machine. The default ignores progress, so that a repeated command cannot report the next one.
    async fn resolve(&self, client: &Client) -> Result<(u32, String), Failure> {
        if let Some(given) = self.op.zip(self.machine.clone()) {
            return Ok(given);
        }
        let own = self.assignments(client).await?;
        match own.iter().filter(|at| self.op.is_none_or(|op| op == at.operation)).collect::<Vec<_>>()[..] {
            [only] => Ok((only.operation, self.machine.as_ref().unwrap_or(&only.machine_id).clone())),
            _ if own.is_empty() => {
                let command = if self.is_own_order() { "own show" } else { "track" };
                Err(format!("you have no operation of {0} now; see 'millpool {command} {0}'", self.booking)
                    .into())
            }
            _ => {
                let choices: Vec<_> =
                    own.iter().map(|at| format!("{} (on {})", at.operation, at.machine_id)).collect();
                Err(format!("--op: name one of your operations of {}: {}", self.booking, choices.join(", "))
                    .into())
            }
        }
    }
}

impl ReportCommand {
    fn subject(&self) -> (Option<&Work>, &Sending) {
        match self {
            Self::Start { work, .. }
            | Self::Progress { work, .. }
            | Self::Pause { work, .. }
            | Self::Finish { work, .. }
            | Self::Scrap { work, .. } => (Some(work), &work.sending),
            Self::Down { sending, .. } | Self::Up { sending, .. } => (None, sending),
        }
    }

    fn request(
        &self,
        operation: u32,
        machine_id: String,
        clock: &Clock,
    ) -> Result<ReportWorkRequest, String> {
        let seconds = |flag: &str, when: &Option<When>| {
            when.as_ref()
                .map_or(Ok(0), |when| when.resolve_s(clock))
                .map_err(|error| format!("{flag}: {error}"))
        };
        let mut request = ReportWorkRequest { machine_id, ..Default::default() };
        if let Self::Start { time, .. } | Self::Pause { time, .. } | Self::Finish { time, .. } = self {
            (request.at_s, request.confirmed) = (seconds("--at", &time.at)?, time.confirm);
        }
        if let Self::Progress { confirm, .. } = self {
            request.confirmed = *confirm;
        }
        if let Self::Down { machine, .. } | Self::Up { machine, .. } = self {
            request.machine_id.clone_from(machine);
        }
        let booking_id = self.subject().0.map(|work| work.booking.clone()).unwrap_or_default();
        request.report = Some(match self {
            Self::Start { .. } => Report::Started(v1::OperationStarted { booking_id, operation }),
            Self::Progress { good, until, .. } => Report::Progress(v1::OperationProgress {
                booking_id,
                operation,
                pieces_good: *good,
                expected_end_s: seconds("--until", until)?,
                ..Default::default()
            }),
            Self::Pause { good, until, .. } => Report::Paused(v1::OperationPaused {
                booking_id,
                operation,
                pieces_good: good.unwrap_or(0),
                resumes_at_s: seconds("--until", until)?,
            }),
            // The API would read this as "not counted", and charge every piece.
            Self::Finish { good: 0, scrapped: 0, .. } => {
                return Err("--good 0: give the lost pieces with --scrapped".to_owned());
            }
            Self::Finish { good, scrapped, started, .. } => {
                request.started_at_s = seconds("--started", started)?;
                Report::Finished(v1::OperationFinished {
                    booking_id,
                    operation,
                    pieces_good: *good,
                    pieces_scrapped: *scrapped,
                    ..Default::default()
                })
            }
            Self::Scrap { pieces, reason, .. } => Report::Scrapped(v1::OperationScrapped {
                booking_id,
                operation,
                pieces_scrapped: *pieces,
                reason: reason.clone(),
            }),
            Self::Down { reason, until, .. } => Report::Down(v1::MachineDown {
                reason: reason.clone(),
                expected_until_s: seconds("--until", until)?,
                ..Default::default()
            }),
            Self::Up { .. } => Report::Up(v1::MachineUp {}),
        });
        Ok(request)
    }
}

pub(crate) async fn run(command: &ReportCommand, context: &mut Context<'_>) -> Result<(), Failure> {
    let ((work, sending), client) = (command.subject(), context.client()?);
    let (request_id, clock) = match sending.dry_run {
        true => (String::new(), context.output.clock.clone()),
        false => context.request(&sending.repeat),
    };
    let (operation, machine_id) = match work {
        Some(work) => work.resolve(&client).await?,
        None => Default::default(),
    };
    let mut request = ReportWorkRequest { request_id, ..command.request(operation, machine_id, &clock)? };
    if work.is_none_or(|work| work.machine.is_some()) {
        request.machine_id = machine_names::id(&client, &request.machine_id, "").await?;
    }

    let response = client.report_work(ReportWorkRequest { preview: sending.dry_run, ..request }).await;
    if response.as_ref().is_err_and(|error| error.metadata("field") == Some("confirmed")) {
        context.output.notice(match command {
            ReportCommand::Progress { .. } => "Correct --good or --until, or insist with --confirm.",
            ReportCommand::Pause { .. } => "Correct the report, or insist with --confirm.",
            _ => "Give the real times with --at and --started, or insist with --confirm.",
        })?;
    }
    let response = response?;
    if sending.dry_run {
        return context.output.answer("ReportWorkResponse", &response, |output| {
            output.line("The report would be accepted.")?;
            if response.worked_s > 0 {
                output.line(format!("Worked time: {}.", display::duration(response.worked_s)))?;
            }
            consequences::print(&response.consequences, output)
        });
    }
    let booking = match work.filter(|work| !context.output.json && !work.is_own_order()) {
        // The report stands even if this read fails.
        Some(work) => work.read(&client).await.unwrap_or_default(),
        None => Fulfilment::default(),
    };
    let machines = machine_names::for_table(context).await;
    context.output.answer("ReportWorkResponse", &response, |output| {
        output.line("Reported.")?;
        for held in &booking.held_reports {
            output.line(format!(
                "A report on op {} is held and not charged yet: {}.",
                held.operation,
                words::doubt(held, output)
            ))?;
        }
        track::section("To do", lists::todo_sheet(&booking.todos, &machines, output), output)
    })
}
