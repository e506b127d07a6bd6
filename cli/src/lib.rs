//! The `millpool` command and its client library.
//!
//! Entry points: [`run`] is the whole command, with its streams, clock and environment as parameters,
//! so that tests run it in-process; [`client::Client`] is for programs.
//!
//! - [`client`]: the coordinators' public API for Rust programs: retries, failover, watches, errors.
//! - `args`: the command line; [`connection`]: the cluster's addresses and the credentials.
//! - `commands`: one file per command or group of commands.
//! - `order`: an order from flags or a file; `route`: its steps.
//! - [`display`]: formatting of quantities and times, which [`millpool_tables::values`] parses.
//! - [`json`]: API messages as JSON and TOML.
//! - [`gantt`]: the plan as SVG; [`spent`]: machine time by state as SVG; [`svg`]: the writer that both use.
//! - [`verify`]: offline verification of an exported statement.
//! - `output`: tables, sentences, JSON, colour; `failure`: errors and exit codes.
//!
//! **Invariant:** this crate uses neither the solver nor the replicated state. It reaches a cluster only
//! through the public API, so any client can do what the command does.

mod alliance_time;
mod args;
pub mod client;
mod commands;
pub mod connection;
pub mod display;
mod failure;
pub mod gantt;
mod help;
pub mod json;
mod order;
mod output;
mod route;
pub mod spent;
pub mod svg;
pub mod verify;

pub use commands::own::step::read as read_own_step;
pub use failure::{EXIT_USAGE, Failure};
pub use millpool_tables::values::Clock;
pub use output::printable;
pub use route::operation as read_operation;

use args::{Cli, Command};
use clap::{CommandFactory as _, FromArgMatches as _};
use commands::Context;
use connection::Environment;
use failure::EXIT_OK;
use futures::future::LocalBoxFuture;
use jiff::tz::TimeZone;
use millpool_locales::Locale;
use output::Output;
use std::io::Write;
use std::sync::Arc;
use tokio::sync::SetOnce;

/// What surrounds a run of the command.
pub struct Surroundings<'a> {
    /// Answers.
    pub answers: &'a mut (dyn Write + Send),
    /// Notices and errors.
    pub notices: &'a mut (dyn Write + Send),
    /// Now and here.
    pub clock: Clock,
    /// Whether a cluster with a simulated clock, such as the demo's, decides what time it is.
    pub follows_simulated_clock: bool,
    /// What the environment says.
    pub environment: Environment,
    /// Columns of the terminal, where answers go to one.
    pub terminal: Option<u16>,
    /// Resolves when the command is told to end. Polled only once something is to be written: before that a signal ends
    /// the command as it does every program.
    pub interrupted: LocalBoxFuture<'a, ()>,
}

/// Runs the command with these words, the first being its name, and answers with its exit code.
pub fn run(words: Vec<String>, around: Surroundings<'_>) -> LocalBoxFuture<'_, u8> {
    Box::pin(async move {
        let (cli, matches) = match parse_words(&words) {
            Ok(parsed) => parsed,
            Err(told) => return print_usage(&told, &words, around),
        };
        let (display, mut clock) = (cli.display, around.clock);
        if display.utc {
            clock.zone = TimeZone::UTC;
        }
        if around.follows_simulated_clock && alliance_time::matters_to(&cli.command) {
            let simulated = alliance_time::simulated_now(&cli.connection, &around.environment).await;
            clock.now = simulated.unwrap_or(clock.now);
        }
        let colour = match display.color {
            args::Colour::Always => true,
            args::Colour::Never => false,
            args::Colour::Auto => around.terminal.is_some() && std::env::var_os("NO_COLOR").is_none(),
        };
        let locale = match display.error_lang {
            commands::export::Lang::En => Locale::English,
            commands::export::Lang::Zh => Locale::Chinese,
        };
        let (writes, interrupted) = (Arc::new(SetOnce::new()), around.interrupted);
        let mut context = Context {
            connection: cli.connection,
            environment: around.environment,
            output: Output {
                answers: around.answers,
                notices: around.notices,
                json: display.json,
                colour,
                width: around.terminal,
                clock,
            },
            invocation: words,
            writes: Arc::clone(&writes),
        };
        let broken_off = async {
            let request_id = writes.wait().await.clone();
            interrupted.await;
            Failure::Untold {
                why: "interrupted; the change may have been applied, or may still be".to_owned(),
                request_id,
            }
        };
        let ended = tokio::select! {
            biased;
            ended = dispatch(&cli.command, locale, &mut context) => ended,
            failure = broken_off => Err(failure),
        };
        // Only now is the zone known, because some commands read times in their plant's.
        for notice in commands::bare_dates::notices(&matches, &context.output.clock) {
            let _unwritten = context.output.notice(notice);
        }
        let ended = ended.and_then(|()| context.output.answers.flush().map_err(Failure::Output));
        let ended = ended.map_err(|failure| match writes.get() {
            Some(request_id) => failure.of_write(request_id, context.is_repeated()),
            None => failure,
        });
        match ended {
            Ok(()) => EXIT_OK,
            Err(mut failure) => {
                if locale == Locale::Chinese {
                    failure.translate(&context.translator(locale));
                }
                // Where notices cannot be written either, the exit code has to do.
                let _unwritten = failure.print(&mut context.output);
                failure.exit_code()
            }
        }
    })
}

fn parse_words(words: &[String]) -> Result<(Cli, clap::ArgMatches), clap::Error> {
    let matches = help::grammar(words).try_get_matches_from(words)?;
    Ok((Cli::from_arg_matches(&matches)?, matches))
}

/// Help, the version, or what was wrong with the command line.
fn print_usage(told: &clap::Error, words: &[String], around: Surroundings<'_>) -> u8 {
    // The message quotes the command line between its own colour codes, so it is made again from escaped words.
    let escaped: Vec<String> = words.iter().map(|word| printable(word)).collect();
    let again = (escaped != words).then(|| parse_words(&escaped).err()).flatten();
    let text = match words {
        // With a MILLPOOL_ variable set, clap would print its ungrouped list.
        [_] if told.kind() == clap::error::ErrorKind::MissingSubcommand => help::grammar(words).render_help(),
        _ => again.as_ref().unwrap_or(told).render(),
    };
    let styled = around.terminal.is_some();
    let shown = if styled { text.ansi().to_string() } else { text.to_string() };
    let shown = output::printable_with_colours(&shown);
    let stream = if told.use_stderr() { around.notices } else { around.answers };
    // Where it cannot be written, the exit code has to do.
    let _unwritten = stream.write_all(shown.as_bytes());
    if told.use_stderr() { EXIT_USAGE } else { EXIT_OK }
}

async fn dispatch(command: &Command, locale: Locale, context: &mut Context<'_>) -> Result<(), Failure> {
    commands::repeat::still_known(context).await?;
    match command {
        Command::Login => commands::login::login(context).await,
        Command::Whoami => commands::login::whoami(context).await,
        Command::Logout => commands::login::logout(context),
        Command::Schema(args) => commands::schema::run(args, context).await,
        Command::Events(args) => commands::events::run(args, locale, context).await,
        Command::Quotations(command) => commands::quotations::run(command, context).await,
        Command::Quote(args) => commands::quote::run(args, context).await,
        Command::Book(args) => commands::booking::book(args, context).await,
        Command::Confirm(args) => commands::booking::confirm(args, context).await,
        Command::Show(args) => commands::booking::show(args, context).await,
        Command::List(args) => commands::booking::list(args, context).await,
        Command::Cancel(args) => commands::booking::cancel(args, context).await,
        Command::Amend(args) => commands::amend::amend(args, context).await,
        Command::Enquiry(command) => commands::enquiries::run(command, context).await,
        Command::Parts(command) => commands::parts::run(command, context).await,
        Command::Slots(command) => commands::slots::run(command, context).await,
        Command::Own(command) => Box::pin(commands::own::run(command, locale, context)).await,
        Command::Dispatch(args) => commands::own::dispatch::run(args, context).await,
        Command::Todo(args) => commands::fulfilment::lists::todo(args, locale, context).await,
        Command::Jobs(args) => commands::fulfilment::lists::jobs(args, context).await,
        Command::Track(args) => commands::fulfilment::track::track(args, context).await,
        Command::Timeline(args) => commands::fulfilment::track::timeline(args, context).await,
        Command::Insights(command) => commands::insights::run(command, context).await,
        Command::Act(command) => commands::fulfilment::act::run(command, context).await,
        Command::Report(command) => commands::fulfilment::report::run(command, context).await,
        Command::Company(command) => commands::fulfilment::company::run(command, context).await,
        Command::Delivery(command) => commands::amend::delivery(command, context).await,
        Command::Drawings(command) => commands::drawings::run(command, context).await,
        Command::Inspect(args) => commands::inspect::run(args, &mut context.output),
        Command::Explain(args) => commands::explain::run(args, context).await,
        Command::Remote(command) => commands::remote::run(command, context).await,
        Command::Watch(args) => commands::watch::run(args, context).await,
        Command::Plan(args) => commands::plan::run(args, context).await,
        Command::Kpi(args) => commands::kpi::run(args, context).await,
        Command::Charges(args) => commands::billing::statement::charges(args, context).await,
        Command::Statement(args) => commands::billing::statement::run(args, context).await,
        Command::Billing(command) => commands::billing::ledger::run(command, context).await,
        Command::Disputes(command) => commands::billing::disputes::run(command, context).await,
        Command::Terms(args) => commands::billing::terms::run(args, context).await,
        Command::Audit(command) => commands::billing::audit::run(command, context).await,
        Command::Value(command) => commands::billing::value::run(command, context).await,
        Command::Members(command) => commands::members::members(command, context).await,
        Command::Plants(command) => commands::members::plants(command, locale, context).await,
        Command::Prices(command) => commands::prices::run(command, context).await,
        Command::Machines(command) => commands::machines::run(command, context).await,
        Command::Offers(command) => commands::offers::run(command, context).await,
        Command::Overtime(args) => commands::overtime::run(args, context).await,
        Command::Catalogue(command) => commands::catalogue::run(command, context).await,
        Command::Calendar(command) => commands::calendar::run(command, context).await,
        Command::Block(args) => commands::block::run(args, context).await,
        Command::Import(command) => commands::import::run(command, locale, context).await,
        Command::Export(args) => commands::export::run(args, context).await,
        Command::Template(args) => commands::export::template(args, &mut context.output),
        Command::Status => commands::status::run(locale, context).await,
        Command::Doctor(args) => commands::doctor::run(args, &context.translator(locale), context).await,
        Command::Nodes(command) => commands::operate::nodes(command, context).await,
        Command::Backup(args) => commands::backup::run(args, context).await,
        Command::Restore { file } => Err(commands::backup::elsewhere(file.as_deref())),
        Command::Principals(command) => commands::operate::principals(command, context).await,
        Command::People(command) => commands::people::run(command, context).await,
        Command::Tokens(command) => commands::tokens::run(command, context).await,
        Command::Companies(command) => commands::companies::run(command, context).await,
        Command::Policy(command) => commands::operate::policy(command, context).await,
        Command::Completions { shell } => {
            let mut script = Vec::new();
            clap_complete::generate(*shell, &mut Cli::command(), "millpool", &mut script);
            Ok(context.output.answers.write_all(&script)?)
        }
    }
}
