//! `millpool act`: one subcommand for each action of the API.

use super::lists::todo_sheet;
use super::{track, words};
use crate::commands::details::DrawingFiles;
use crate::commands::repeat::RepeatArgs;
use crate::commands::{Context, consequences, machine_names};
use crate::failure::Failure;
use clap::{Args, Subcommand, ValueEnum};
use millpool_locales::Locale;
use millpool_messages::Message;
use millpool_proto::v1::{ActRequest, Action, Arranger, OperationTimes, Processor, Remedy};
use millpool_tables::values::{self, Clock, When, flag};
use std::path::PathBuf;

const FILES_MAX: usize = 6;

/// The arguments of every action.
#[derive(Args, Debug)]
pub(crate) struct Step {
    /// The booking, e.g. b000042
    booking: String,
    /// The job, transfer, lot, rejection or held report: its ID in 'millpool todo' or 'millpool track'
    id: u32,
    /// A reason or a message, at most 500 characters
    #[arg(long, visible_alias = "reason")]
    text: Option<String>,
    /// A photo or report to attach; repeat for up to 6
    #[arg(long)]
    file: Vec<PathBuf>,
    /// Show the resulting date, price, charges and credits without changing anything
    #[arg(long, conflicts_with = "file")]
    dry_run: bool,
    #[command(flatten)]
    repeat: RepeatArgs,
}

/// A step that agrees to an extra cost.
#[derive(Args, Debug)]
pub(crate) struct Consent {
    #[command(flatten)]
    step: Step,
    /// The most that you agree to pay in addition, in CNY; 0 for a lower price
    #[arg(long, value_name = "MONEY", value_parser = flag(values::money_fen))]
    extra: i64,
}

#[derive(Subcommand, Debug)]
pub(crate) enum ActCommand {
    /// Plant: accept an offered job
    AcceptJob(Step),
    /// Plant: decline a job. After the review time, you pay what a stand-in costs more
    #[command(mut_arg("text", |arg| arg.required(true)))]
    DeclineJob(Step),
    /// Plant: propose other times, a fixed price or a one-off cost for a job
    Counter {
        #[command(flatten)]
        step: Step,
        /// An operation (from 0), its setup and its run time per piece, e.g. 1,30m,8m; repeatable
        #[arg(long, value_name = "OP,SETUP,RUN", value_parser = flag(times), required_unless_present_any = ["one_off", "per_piece"])]
        times: Vec<OperationTimes>,
        /// A one-off cost such as a fixture, in CNY
        #[arg(long, value_name = "MONEY", value_parser = flag(values::some_money_fen))]
        one_off: Option<i64>,
        /// A fixed price for each good piece, in CNY with VAT; supplies come on top
        #[arg(long, value_name = "MONEY", value_parser = flag(values::some_money_fen))]
        per_piece: Option<i64>,
        /// Insist on a price that was questioned as a likely typing error
        #[arg(long)]
        confirm: bool,
    },
    /// Buyer: approve a job's counter; --dry-run shows the new date and price
    ApproveCounter {
        #[command(flatten)]
        consent: Consent,
        /// The latest new promise that you agree to
        #[arg(long, value_name = "TIME", value_parser = flag(When::read))]
        by: Option<When>,
    },
    /// Buyer: refuse a job's counter. The job moves, or keeps its price if it has started
    RefuseCounter(Step),
    /// Buyer: offer a provisional job to its plant now
    FixPlant(Step),
    /// Plant: acknowledge a job's end or a new drawing revision
    Acknowledge {
        #[command(flatten)]
        step: Step,
        /// The drawing revision that you have read
        #[arg(long, value_name = "N")]
        revision: Option<u32>,
    },
    /// Plant: release a job's time because the buyer's material has not arrived
    ReportMaterialMissing(Step),
    /// Plant: take back a job's last start or finish
    WithdrawReport(Step),
    /// Plant: attach an inspection report to a job
    #[command(mut_arg("file", |arg| arg.required(true)))]
    AttachInspection(Step),
    /// Plant: ask the buyer to approve a job's first piece
    SubmitFirstArticle(Step),
    /// Buyer: approve a job's first piece
    ApproveFirstArticle(Step),
    /// Buyer: reject a job's first piece
    #[command(mut_arg("text", |arg| arg.required(true)))]
    RejectFirstArticle(Step),
    /// Buyer or plant: write to the other party of a job
    #[command(mut_arg("text", |arg| arg.required_unless_present("file")))]
    Message(Step),
    /// Sender: report that a transfer has left
    Send {
        #[command(flatten)]
        step: Step,
        /// The pieces that have left: a part of the lot, or more with spare blanks [default: all]
        #[arg(long, value_name = "N", value_parser = flag(pieces))]
        pieces: Option<u32>,
        /// The carrier's name
        #[arg(long, value_name = "NAME")]
        carrier: Option<String>,
        /// The carrier's tracking number
        #[arg(long, value_name = "NUMBER")]
        tracking: Option<String>,
        /// Who arranges the trip, and is paid if it is priced
        #[arg(long, value_enum)]
        arranged_by: Option<Party>,
    },
    /// Receiver: sign for a transfer
    Receive {
        #[command(flatten)]
        step: Step,
        /// The pieces that have arrived in total; 0 reports that nothing has [default: all]
        #[arg(long, value_name = "N", value_parser = flag(values::count))]
        pieces: Option<u32>,
    },
    /// Buyer: let an unplaced lot wait for free time
    Wait(Step),
    /// Buyer: pay more for an unplaced lot's stand-in
    PayMore(Consent),
    /// Operator: pay for an unplaced lot's stand-in at the alliance's cost
    Cover(Consent),
    /// Buyer: accept a finished lot
    AcceptParts(Step),
    /// Buyer: reject some pieces of a finished lot, and accept the rest
    #[command(mut_arg("text", |arg| arg.required(true)))]
    RejectParts {
        #[command(flatten)]
        step: Step,
        /// The number of bad pieces
        #[arg(long, value_name = "N", value_parser = flag(pieces))]
        pieces: u32,
        /// The job at fault [default: the lot's last]
        #[arg(long, value_name = "ID")]
        job: Option<u32>,
        /// Whether you need the pieces. The plant can only grant this or object [default: the plant chooses]
        #[arg(long, value_enum)]
        want: Option<Wanted>,
    },
    /// Plant: answer a rejection by making the pieces again
    Remake(Step),
    /// Plant: answer a rejection with a credit
    Credit(Step),
    /// Plant: dispute a rejection of parts or of a first article; the operator decides
    #[command(mut_arg("text", |arg| arg.required(true)))]
    Object(Step),
    /// Buyer or plant: confirm a held report
    ConfirmReport(Step),
    /// Plant: discard a held report
    DiscardReport(Step),
    /// Receiver: report that nothing of a transfer has arrived
    ReportNotReceived(Step),
    /// Sender or receiver: correct the pieces that you sent or signed for. Plant: claim those that a cancelled job had finished
    CorrectCount {
        #[command(flatten)]
        step: Step,
        /// The right number, which may be 0
        #[arg(long, value_name = "N", value_parser = flag(values::count))]
        pieces: u32,
    },
    /// Sender: report that pieces of an unsent transfer are missing, at your cost
    #[command(mut_arg("text", |arg| arg.required(true)))]
    ReportLost {
        #[command(flatten)]
        step: Step,
        /// The number of missing pieces
        #[arg(long, value_name = "N", value_parser = flag(pieces))]
        pieces: u32,
    },
    /// Buyer or plant: end a disagreement in the other's favour, or withdraw your rejection
    Concede(Step),
    /// Operator: decide a disagreement. A second ruling corrects the first
    #[command(mut_arg("text", |arg| arg.required(true)))]
    Rule {
        #[command(flatten)]
        step: Step,
        /// The pieces that arrived, or for a rejection those that are good; it may be 0. For a backdated sending, 1 accepts it
        #[arg(long, value_name = "N", value_parser = flag(values::count), required_unless_present = "award")]
        pieces: Option<u32>,
        /// For claimed damages: the amount to pay, in CNY; it may be 0
        #[arg(long, value_name = "MONEY", value_parser = flag(values::money_fen), conflicts_with = "pieces")]
        award: Option<i64>,
        /// Who bears a transfer's missing pieces and delay [default: the sender if pieces are missing, else the receiver]
        #[arg(long, value_enum)]
        liable: Option<Party>,
    },
    /// Plant or buyer: stop a running job. Finished pieces are paid, and the rest is placed again. The count is the plant's
    #[command(mut_arg("text", |arg| arg.required(true)))]
    StopJob {
        #[command(flatten)]
        step: Step,
        /// For the plant: the finished pieces [default: as in its last progress report]
        #[arg(long, value_name = "N", value_parser = flag(values::count))]
        pieces: Option<u32>,
    },
    /// Buyer: claim the value of your lost material. Liable party: claim back what a wrong count has cost you
    #[command(mut_arg("text", |arg| arg.required(true)))]
    ClaimDamages {
        #[command(flatten)]
        step: Step,
        /// The amount, in CNY
        #[arg(long, value_name = "MONEY", value_parser = flag(values::some_money_fen))]
        amount: i64,
    },
    /// Sender: ask the receiver to confirm that a transfer left earlier than is recorded
    BackdateSending {
        #[command(flatten)]
        step: Step,
        /// When the pieces left
        #[arg(long, value_name = "TIME", value_parser = flag(When::read))]
        at: When,
    },
    /// Plant: add pieces to a finished job that you signed for after its finish
    FinishRest {
        #[command(flatten)]
        step: Step,
        /// The further good pieces
        #[arg(long, value_name = "N", value_parser = flag(pieces))]
        pieces: u32,
    },
    /// Buyer: cancel a remake's lot; the pieces stay credited
    DropRemake(Step),
    /// Buyer or plant: have the pieces of a rejection sent back
    RequestReturn(Step),
    /// Buyer or plant: name the company that does the outside step of a transfer
    NameProcessor {
        #[command(flatten)]
        step: Step,
        /// The company's name, at most 100 characters
        #[arg(long)]
        name: String,
        /// Its address, at most 300 characters
        #[arg(long, value_name = "TEXT")]
        address: Option<String>,
        /// Whom to ask there
        #[arg(long, value_name = "NAME")]
        contact: Option<String>,
        /// Their phone number
        #[arg(long, value_name = "NUMBER")]
        phone: Option<String>,
    },
}

/// What a buyer asks for with a rejection.
#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum Wanted {
    Remake = Remedy::Remake as isize,
    Credit = Remedy::Credit as isize,
}

/// A party to a transfer.
#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum Party {
    Sender = Arranger::Sender as isize,
    Receiver = Arranger::Receiver as isize,
    Alliance = Arranger::Alliance as isize,
}

/// The API reads 0 as all pieces, which is not what a person means by it.
fn pieces(text: &str) -> Result<u32, String> {
    values::count(text).ok().filter(|count| *count > 0).ok_or_else(|| "a whole number from 1".to_owned())
}

fn times(text: &str) -> Result<OperationTimes, Message> {
    let [operation, setup, run] = text.split([',', '，']).map(str::trim).collect::<Vec<_>>()[..] else {
        return Err(Message::verbatim("an operation, its setup and its run time per piece, e.g. 1,30m,8m"));
    };
    Ok(OperationTimes {
        operation: values::count(operation)?,
        setup_s: values::duration_s(setup)?,
        run_ms_per_piece: values::duration_ms(run)?,
    })
}

impl ActCommand {
    fn action(&self) -> (Action, &Step) {
        match self {
            Self::AcceptJob(step) => (Action::AcceptJob, step),
            Self::DeclineJob(step) => (Action::DeclineJob, step),
            Self::Counter { step, .. } => (Action::Counter, step),
            Self::ApproveCounter { consent, .. } => (Action::ApproveCounter, &consent.step),
            Self::RefuseCounter(step) => (Action::RefuseCounter, step),
            Self::FixPlant(step) => (Action::FixPlant, step),
            Self::Acknowledge { step, .. } => (Action::Acknowledge, step),
            Self::ReportMaterialMissing(step) => (Action::ReportMaterialMissing, step),
            Self::WithdrawReport(step) => (Action::WithdrawReport, step),
            Self::AttachInspection(step) => (Action::AttachInspection, step),
            Self::SubmitFirstArticle(step) => (Action::SubmitFirstArticle, step),
            Self::ApproveFirstArticle(step) => (Action::ApproveFirstArticle, step),
            Self::RejectFirstArticle(step) => (Action::RejectFirstArticle, step),
            Self::Message(step) => (Action::Message, step),
            Self::Send { step, .. } => (Action::Send, step),
            // The API would read 0 as all pieces.
            Self::Receive { step, pieces: Some(0) } | Self::ReportNotReceived(step) => {
                (Action::ReportNotReceived, step)
            }
            Self::Receive { step, .. } => (Action::Receive, step),
            Self::Wait(step) => (Action::Wait, step),
            Self::PayMore(consent) => (Action::PayMore, &consent.step),
            Self::Cover(consent) => (Action::Cover, &consent.step),
            Self::AcceptParts(step) => (Action::AcceptParts, step),
            Self::RejectParts { step, .. } => (Action::RejectParts, step),
            Self::Remake(step) => (Action::Remake, step),
            Self::Credit(step) => (Action::Credit, step),
            Self::Object(step) => (Action::Object, step),
            Self::ConfirmReport(step) => (Action::ConfirmReport, step),
            Self::DiscardReport(step) => (Action::DiscardReport, step),
            Self::CorrectCount { step, .. } => (Action::CorrectCount, step),
            Self::ReportLost { step, .. } => (Action::ReportLost, step),
            Self::Concede(step) => (Action::Concede, step),
            Self::Rule { step, .. } => (Action::Rule, step),
            Self::StopJob { step, .. } => (Action::StopJob, step),
            Self::ClaimDamages { step, .. } => (Action::ClaimDamages, step),
            Self::BackdateSending { step, .. } => (Action::BackdateSending, step),
            Self::FinishRest { step, .. } => (Action::FinishRest, step),
            Self::DropRemake(step) => (Action::DropRemake, step),
            Self::RequestReturn(step) => (Action::RequestReturn, step),
            Self::NameProcessor { step, .. } => (Action::NameProcessor, step),
        }
    }

    /// The request, without its id and files.
    fn request(&self, clock: &Clock) -> Result<ActRequest, String> {
        let (action, step) = self.action();
        let base = ActRequest {
            booking_id: step.booking.clone(),
            action: action.into(),
            subject_id: step.id,
            text: step.text.clone().unwrap_or_default(),
            preview: step.dry_run,
            ..Default::default()
        };
        Ok(match self {
            Self::Counter { times, one_off, per_piece, confirm, .. } => ActRequest {
                times: times.clone(),
                amount_fen: one_off.unwrap_or(0),
                fen_per_piece: per_piece.unwrap_or(0),
                confirmed: *confirm,
                ..base
            },
            Self::ApproveCounter { consent, by } => {
                let by = by.as_ref().map_or(Ok(0), |by| by.resolve_s(clock));
                ActRequest {
                    amount_fen: consent.extra,
                    promised_by_s: by.map_err(|error| format!("--by: {error}"))?,
                    ..base
                }
            }
            Self::PayMore(consent) | Self::Cover(consent) => ActRequest { amount_fen: consent.extra, ..base },
            Self::Acknowledge { revision, .. } => {
                ActRequest { drawing_revision: revision.unwrap_or(0), ..base }
            }
            Self::Send { pieces, carrier, tracking, arranged_by, .. } => ActRequest {
                pieces: pieces.unwrap_or(0),
                carrier: carrier.clone().unwrap_or_default(),
                tracking_number: tracking.clone().unwrap_or_default(),
                arranged_by: arranged_by.map_or(0, |by| by as i32),
                ..base
            },
            Self::Receive { pieces, .. } => ActRequest { pieces: pieces.unwrap_or(0), ..base },
            Self::RejectParts { pieces, job, want, .. } => ActRequest {
                pieces: *pieces,
                job_id: job.unwrap_or(0),
                wanted_remedy: want.map_or(0, |remedy| remedy as i32),
                ..base
            },
            Self::CorrectCount { pieces, .. }
            | Self::ReportLost { pieces, .. }
            | Self::FinishRest { pieces, .. } => ActRequest { count: Some(*pieces), ..base },
            Self::Rule { pieces, award, liable, .. } => ActRequest {
                count: *pieces,
                award_fen: *award,
                liable: liable.map_or(0, |party| party as i32),
                ..base
            },
            Self::ClaimDamages { amount, .. } => ActRequest { amount_fen: *amount, ..base },
            Self::BackdateSending { at, .. } => ActRequest {
                sent_at_s: at.resolve_s(clock).map_err(|error| format!("--at: {error}"))?,
                ..base
            },
            Self::StopJob { pieces, .. } => ActRequest { count: *pieces, ..base },
            Self::NameProcessor { name, address, contact, phone, .. } => {
                let processor = Processor {
                    name: name.clone(),
                    address: address.clone().unwrap_or_default(),
                    contact_name: contact.clone().unwrap_or_default(),
                    contact_phone: phone.clone().unwrap_or_default(),
                };
                ActRequest { processor: Some(processor), ..base }
            }
            _ => base,
        })
    }
}

pub(crate) async fn run(command: &ActCommand, context: &mut Context<'_>) -> Result<(), Failure> {
    let (action, step) = command.action();
    let (request_id, clock) = if step.dry_run {
        (String::new(), context.output.clock.clone())
    } else {
        context.request(&step.repeat)
    };
    if step.file.len() > FILES_MAX {
        return Err(
            format!("--file is given {} times; attach at most {FILES_MAX} files", step.file.len()).into()
        );
    }
    let (request, client) = (command.request(&clock)?, context.client()?);
    let files = DrawingFiles::of_flag("--file", &step.file)?.store(&client).await?;
    let response = client.act(ActRequest { request_id, files, ..request }).await;
    if response.as_ref().is_err_and(|error| error.metadata("field") == Some("drawing_revision")) {
        context.output.notice(
            "Read the current drawings with 'millpool drawings get', then give their number with --revision.",
        )?;
    }
    let response = response?;
    let machines = machine_names::for_table(context).await;
    context.output.answer("ActResponse", &response, |output| {
        let Some(booking) = &response.fulfilment else { return Ok(()) };
        if step.dry_run {
            consequences::print_heading(booking, output)?;
            return consequences::print(&response.consequences, output);
        }
        if let Some(event) = booking.timeline.iter().rfind(|event| event.action() == action) {
            let translator = words::translator(Locale::English, output);
            output.line(format!(
                "{}: {}",
                booking.booking_id,
                words::translated(event.typed_summary.as_ref(), &event.summary, &translator)
            ))?;
        } else {
            output.line(format!("{}: Recorded.", booking.booking_id))?;
        }
        track::section("To do", todo_sheet(&booking.todos, &machines, output), output)
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use clap::FromArgMatches as _;

    #[test]
    fn every_action_has_a_subcommand_of_its_name() {
        // A download records OPEN_DRAWING.
        for action in (1..).map_while(|n| Action::try_from(n).ok()).filter(|it| *it != Action::OpenDrawing) {
            let flags = match action {
                Action::Counter => "--times 0,1m,2m",
                Action::ApproveCounter | Action::PayMore | Action::Cover => "--extra 5",
                Action::RejectParts | Action::CorrectCount | Action::ReportLost | Action::Rule => {
                    "--pieces 2"
                }
                Action::FinishRest => "--pieces 8",
                Action::ClaimDamages => "--amount 80",
                Action::BackdateSending => "--at 2027-01-04",
                Action::NameProcessor => "--name 热处理厂",
                _ => "",
            };
            let line = format!("act {} b000001 2 --text why --file a.pdf {flags}", words::action(action));
            let matches = ActCommand::augment_subcommands(clap::Command::new("act"))
                .try_get_matches_from(line.split_whitespace());
            assert_eq!(ActCommand::from_arg_matches(&matches.unwrap()).unwrap().action().0, action);
        }
    }
}
