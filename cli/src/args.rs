//! Command-line definition: the subcommands and the global options.

use crate::commands::export::Lang;
use crate::commands::{
    amend, backup, billing, block, booking, calendar, catalogue, drawings, explain, export, fulfilment,
    import, kpi, machines, members, offers, operate, people, plan, quote, remote, watch,
};
use crate::connection::ConnectionArgs;
use clap::{Parser, Subcommand, ValueEnum};

/// Book, lend and manage idle machine time in an alliance of plants.
#[derive(Parser, Debug)]
#[command(
    name = "millpool",
    version = concat!(env!("CARGO_PKG_VERSION"), " (", env!("MILLPOOL_COMMIT"), ")"),
    propagate_version = true,
    max_term_width = 110,
    after_help = "\
Getting started (in the demo, use its endpoints, no CA, and the token buyer:visitor):
  millpool login --endpoints node1:7400,node2:7400,node3:7400 --ca ca.pem

Examples:
  millpool whoami
  millpool quote --quantity 20 --material aluminium --size 200x120x60 --mass 3kg \\
      --op 'mill setup=20m run=6m' --due +30d --reference PO-1001 --save quote.json
  millpool book --quote quote.json --cheapest --unique-reference
  millpool show --reference PO-1001
  millpool todo

'millpool COMMAND --help' explains a command. 中文命令列表：millpool --error-lang zh --help

Value formats:
  time      +5d, 'fri 17:00', 2026-11-28T17:00:00+08:00; a date alone means 00:00
  machine   its id or its name
  duration  90s, 20m, 1h30m, 5d
  money     1,234.56 (CNY)
  size      200x120x60 (mm)
  mass      800g, 3kg

Exit codes:
  0  success
  1  refused: the request was rejected, and the reason is printed; or 'doctor' found an error
  2  usage error: a flag, value or file is invalid
  3  unavailable: no coordinator could handle the request, and nothing changed
  4  outcome unknown: a write may have been applied; the message says how to check
A write interrupted by Ctrl-C prints the same advice and exits by the signal (shell status 130).
An interrupted 'nodes' command prints nothing and may still complete; check 'millpool status'."
)]
pub(crate) struct Cli {
    #[command(flatten)]
    pub(crate) connection: ConnectionArgs,
    #[command(flatten)]
    pub(crate) display: DisplayArgs,
    #[command(subcommand)]
    pub(crate) command: Command,
}

/// Output options.
#[derive(clap::Args, Clone, Copy, Debug)]
#[command(next_help_heading = "Display")]
pub(crate) struct DisplayArgs {
    /// Print JSON, using the API's field names
    #[arg(long, global = true)]
    pub(crate) json: bool,
    /// Read and print times in UTC instead of the local time zone
    #[arg(long, global = true)]
    pub(crate) utc: bool,
    /// When to use colour; auto means on a terminal, unless NO_COLOR is set
    #[arg(long, global = true, value_enum, default_value_t = Colour::Auto)]
    pub(crate) color: Colour,
    /// Language of the command list, errors, findings and events
    #[arg(long, global = true, env = "MILLPOOL_LANG", value_enum, default_value_t = Lang::En)]
    pub(crate) error_lang: Lang,
}

/// When output is coloured.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Colour {
    Auto,
    Always,
    Never,
}

#[derive(Subcommand, Debug)]
pub(crate) enum Command {
    /// Check a token, and save it with the endpoints and the CA for later commands
    #[command(after_help = "\
It asks for the token, unless --token-file, MILLPOOL_TOKEN or MILLPOOL_TOKEN_FILE gives one. It rewrites the \
configuration file, and keeps copies of the token and the CA beside it that only you can read.

Example:
  millpool login --endpoints node1:7400,node2:7400,node3:7400 --ca ca.pem")]
    Login,
    /// Show your role, company and duties, and when your token expires
    Whoami,
    /// Remove the saved token from this computer
    Logout,
    Schema(crate::commands::schema::SchemaArgs),
    Events(crate::commands::events::EventsArgs),
    /// Price a basket of parts: price, save, list, show, reprice, book, delete
    #[command(subcommand)]
    Quotations(crate::commands::quotations::QuotationsCommand),
    Quote(quote::QuoteArgs),
    Book(booking::BookArgs),
    Confirm(booking::ConfirmArgs),
    Show(booking::ShowArgs),
    List(booking::ListArgs),
    Cancel(booking::CancelArgs),
    Amend(amend::AmendArgs),
    /// Ask plants for a route and times: ask, list, show, answer, decline, book, close
    #[command(subcommand)]
    Enquiry(crate::commands::enquiries::EnquiryCommand),
    /// Keep your part library: list, show, save, remove
    #[command(subcommand)]
    Parts(crate::commands::parts::PartsCommand),
    /// Book a machine by the hour: list, book, extend, enable, disable, machines
    #[command(subcommand)]
    Slots(crate::commands::slots::SlotsCommand),
    /// Plan your own orders: add, list, show, pin, replan, board, load, buy and more
    #[command(subcommand)]
    Own(crate::commands::own::OwnCommand),
    Dispatch(crate::commands::own::dispatch::DispatchArgs),
    Todo(fulfilment::lists::TodoArgs),
    Jobs(fulfilment::lists::JobsArgs),
    Track(fulfilment::track::TrackArgs),
    Timeline(fulfilment::track::TimelineArgs),
    /// Show promises kept, actual times, lost hours, refused demand, plan history or proofs
    #[command(subcommand)]
    Insights(crate::commands::insights::InsightsCommand),
    /// Take a step on a booking: accept-job, counter, send, receive, message and more
    #[command(subcommand)]
    Act(fulfilment::act::ActCommand),
    /// Report work by hand: start, progress, pause, finish, scrap, down, up
    #[command(subcommand)]
    Report(fulfilment::report::ReportCommand),
    /// Manage your company's settings: show, site, exclude, allow, channel
    #[command(subcommand)]
    Company(fulfilment::company::CompanyCommand),
    /// Resolve a short delivery: accept, remake
    #[command(subcommand)]
    Delivery(amend::DeliveryCommand),
    /// Download a booking's drawings: get
    #[command(subcommand)]
    Drawings(drawings::DrawingsCommand),
    Explain(explain::ExplainArgs),
    Inspect(crate::commands::inspect::InspectArgs),
    Watch(watch::WatchArgs),
    /// Operate a machine remotely: open, close, list, show, store, start, pause and more
    #[command(subcommand)]
    Remote(remote::RemoteCommand),
    Plan(plan::PlanArgs),
    Kpi(kpi::KpiArgs),
    Charges(billing::statement::ChargesArgs),
    Statement(billing::statement::StatementArgs),
    /// Keep the books: months, settlement, close, pay, reverse, correct, earlier, journal
    #[command(subcommand)]
    Billing(billing::ledger::BillingCommand),
    /// Dispute a statement's line: list, open, answer, resolve, reverse
    #[command(subcommand)]
    Disputes(billing::disputes::DisputesCommand),
    Terms(billing::terms::TermsArgs),
    /// Check the tamper-evident log: checkpoint, export, verify, records
    #[command(
        subcommand,
        after_help = "\
Example:
  millpool audit checkpoint kept.txt
  millpool audit export january.json --month 2027-01 --checkpoint kept.txt
  millpool audit verify january.json --checkpoint kept.txt"
    )]
    Audit(billing::audit::AuditCommand),
    /// Show what sharing is worth: income, ownership
    #[command(subcommand)]
    Value(billing::value::ValueCommand),
    /// Manage alliance members: list, put
    #[command(subcommand)]
    Members(members::MembersCommand),
    /// Manage plants: list, show, put
    #[command(subcommand)]
    Plants(members::PlantsCommand),
    /// Manage a plant's prices for material, outside steps and delivery: show, set, remove
    #[command(subcommand)]
    Prices(crate::commands::prices::PricesCommand),
    /// Manage machines: list, put
    #[command(subcommand)]
    Machines(machines::MachinesCommand),
    /// Manage offers of machine time: list, create, except, withdraw
    #[command(subcommand)]
    Offers(offers::OffersCommand),
    Overtime(crate::commands::overtime::OvertimeArgs),
    /// Manage machine classes, materials and outside steps: show, add, remove
    #[command(subcommand)]
    Catalogue(catalogue::CatalogueCommand),
    /// Manage a plant's shifts and holidays: show, set, holiday, workday
    #[command(subcommand)]
    Calendar(calendar::CalendarCommand),
    Block(block::BlockArgs),
    /// Import a spreadsheet: machines, calendar, orders
    #[command(subcommand)]
    Import(import::ImportCommand),
    Export(export::ExportArgs),
    Template(export::TemplateArgs),
    /// Show the nodes, the leader, replication progress, plan statistics and warnings
    Status,
    Doctor(crate::commands::doctor::DoctorArgs),
    /// Manage cluster nodes: list, add, remove, transfer-leader, snapshot
    #[command(subcommand)]
    Nodes(operate::NodesCommand),
    Backup(backup::BackupArgs),
    /// Show how to restore a backup
    Restore {
        /// The backup file
        file: Option<std::path::PathBuf>,
    },
    /// Manage API identities and their tokens: list, put, revoke
    #[command(subcommand)]
    Principals(operate::PrincipalsCommand),
    /// Manage web app users: list, invite, approve, reset, sign-out and more
    #[command(subcommand)]
    People(people::PeopleCommand),
    /// Manage your company's tokens: list, create, revoke
    #[command(subcommand)]
    Tokens(crate::commands::tokens::TokensCommand),
    /// Manage companies: list, suspend, reinstate, leave, close, link, unlink
    #[command(subcommand)]
    Companies(crate::commands::companies::CompaniesCommand),
    /// Manage the alliance's policy: get, put, preset and more
    #[command(subcommand)]
    Policy(operate::PolicyCommand),
    /// Print a shell completion script
    #[command(after_help = "Example:\n  millpool completions bash > /etc/bash_completion.d/millpool")]
    Completions {
        /// The shell
        shell: clap_complete::Shell,
    },
}
