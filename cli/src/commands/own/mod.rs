//! `millpool own`: a member's own orders. Every change is planned as a `draft`, and shown as a `preview`.

mod board;
mod buy;
mod catch_up;
mod changes;
mod constraints;
mod day_sheet;
mod delivery;
pub(crate) mod dispatch;
mod draft;
mod import;
mod keyed;
mod lookup;
mod obstacles;
mod order;
mod outside;
mod overtime;
mod pieces;
mod plant;
mod preview;
mod remedies;
mod resource;
mod show;
pub(crate) mod step;
mod step_labels;
mod step_names;
mod step_numbers;
mod sync;

use super::Context;
use crate::failure::Failure;
use clap::Subcommand;
use draft::DraftArgs;
use millpool_locales::Locale;
use millpool_proto::v1::OwnChange;

#[derive(Subcommand, Debug)]
pub(crate) enum OwnCommand {
    /// Import your work orders from a spreadsheet, or update them
    Import(Box<import::ImportArgs>),
    /// Add an order to your plan
    #[command(after_help = "\
Example:
  millpool own machine saw
  millpool own machine lathe-1
  millpool own machine lathe-2
  millpool own add WO-17 --part FL-2207 --quantity 600 --due +30d \\
      --step 'saw run=20s batch=60' --step 'lathe-1,lathe-2@90s name=turn setup=30m run=2m'")]
    Add(Box<order::OrderArgs>),
    /// Change an order; what you leave out stays as it is
    Edit(Box<order::OrderArgs>),
    /// List your orders: unplanned, then late, then by due date
    List(show::ListArgs),
    /// Show an order with its steps, and what delays it
    Show {
        /// The order's reference or id
        order: String,
    },
    /// Set an order's priority
    Priority(changes::PriorityArgs),
    /// State how far a step is
    Progress(changes::ProgressArgs),
    /// Put orders on hold: they keep their progress, and take no machine time
    Hold(changes::OrdersArgs),
    /// Plan held orders again
    Resume(changes::OrdersArgs),
    /// Stop a running step; its rest is planned with a new setup
    Interrupt(remedies::InterruptArgs),
    /// Move a step, or the rest of a running one, to another machine
    #[command(after_help = "Example:\n  millpool own move WO-17 turn --to lathe-2 --done 40 --dry-run")]
    Move(remedies::MoveArgs),
    /// Let one machine do every step that names another, or list such machines
    #[command(after_help = "Example:\n  millpool own stand-in lathe-2 --for lathe-1 --both-ways")]
    StandIn(remedies::StandInArgs),
    /// State that parts were sent to a vendor, when they are expected, or that they are back
    Outside(outside::OutsideArgs),
    /// List the parts at vendors, the overdue ones first
    Vendors(outside::VendorsArgs),
    /// Find the soonest date for a known part that harms no other order; stores nothing
    #[command(after_help = "Example:\n  millpool own when FL-2207 --quantity 200")]
    When(delivery::WhenArgs),
    /// Show today's list for each machine
    Sheet(day_sheet::SheetArgs),
    /// Mark orders as complete
    Finish(changes::OrdersArgs),
    /// Delete orders
    Remove(changes::OrdersArgs),
    /// Fix a step's machine, or its machine and start
    Pin(changes::PinArgs),
    /// Let the plan move a step again
    Unpin(step_names::StepArgs),
    /// Search for a better plan; Ctrl-C cancels
    Replan(DraftArgs),
    /// Find the cheapest overtime and purchases that bring late orders on time
    CatchUp(Box<catch_up::CatchUpArgs>),
    /// Apply several changes at once, from a file
    Apply(changes::FileArgs),
    /// Add, update and finish orders from a file, without a preview
    Sync(sync::SyncArgs),
    /// Add a machine by its name, or set a machine's groups and shifts
    Machine(plant::MachineArgs),
    /// List, set or remove fixtures, dies and setters
    Resource(resource::ResourceArgs),
    /// List, add or remove overtime for own orders
    Overtime(overtime::OvertimeArgs),
    /// Show a plant's machines and settings, or set how it follows progress
    Settings(plant::SettingsArgs),
    /// Show own and pool work by machine
    Board(board::BoardArgs),
    /// Show own, pool and idle hours by machine and week
    Load(board::LoadArgs),
    /// Quote or book some or all of an order's remaining steps at other companies
    #[command(
        after_help = "Example:\n  millpool own buy WO-17 --material 45钢 --size Φ40x120 --mass 1.2kg --book --at-most 3000"
    )]
    Buy(Box<buy::BuyArgs>),
}

pub(crate) async fn run(
    command: &OwnCommand,
    locale: Locale,
    context: &mut Context<'_>,
) -> Result<(), Failure> {
    match command {
        OwnCommand::Import(args) => import::run(args, locale, context).await,
        OwnCommand::Add(args) => order::add(args, context).await,
        OwnCommand::Edit(args) => order::edit(args, context).await,
        OwnCommand::List(args) => show::list(args, context).await,
        OwnCommand::Show { order } => show::one(order, context).await,
        OwnCommand::Priority(args) => changes::priority(args, context).await,
        OwnCommand::Progress(args) => changes::progress(args, context).await,
        OwnCommand::Hold(args) => changes::set_held(args, true, context).await,
        OwnCommand::Resume(args) => changes::set_held(args, false, context).await,
        OwnCommand::Interrupt(args) => remedies::interrupt(args, context).await,
        OwnCommand::Move(args) => remedies::move_step(args, context).await,
        OwnCommand::StandIn(args) => remedies::stand_in(args, context).await,
        OwnCommand::Outside(args) => outside::report(args, context).await,
        OwnCommand::Vendors(args) => outside::vendors(args, context).await,
        OwnCommand::When(args) => delivery::run(args, context).await,
        OwnCommand::Sheet(args) => day_sheet::run(args, context).await,
        OwnCommand::Finish(args) => changes::close(args, |change| &mut change.finish, context).await,
        OwnCommand::Remove(args) => changes::close(args, |change| &mut change.remove, context).await,
        OwnCommand::Pin(args) => changes::pin(args, context).await,
        OwnCommand::Unpin(args) => changes::unpin(args, context).await,
        OwnCommand::Replan(args) => {
            plant::use_zone(None, context).await?;
            draft::run(OwnChange::default(), &args.thorough(), context).await
        }
        OwnCommand::Apply(args) => changes::from_file(args, context).await,
        OwnCommand::Sync(args) => sync::run(args, context).await,
        OwnCommand::Machine(args) => plant::machine(args, context).await,
        OwnCommand::CatchUp(args) => catch_up::run(args, context).await,
        OwnCommand::Resource(args) => resource::run(args, context).await,
        OwnCommand::Overtime(args) => overtime::run(args, context).await,
        OwnCommand::Settings(args) => plant::settings(args, context).await,
        OwnCommand::Board(args) => board::board(args, context).await,
        OwnCommand::Load(args) => board::load(args, context).await,
        OwnCommand::Buy(args) => buy::run(args, context).await,
    }
}
