//! `millpool block`: takes time out of every offer of some machines, or gives it back.

use super::plant_time::{self, DISTURBANCE_HINT, Period, Plants, WOULD_DISTURB};
use super::repeat::RepeatArgs;
use super::{Context, impact, machine_names};
use crate::failure::Failure;
use clap::Args;
use millpool_proto::v1::{BlockTimeRequest, GetCalendarRequest, Window};
use millpool_tables::export::machine_label;

/// Block machine time for your own work or maintenance
#[derive(Args, Debug)]
#[command(
    override_usage = "millpool block [OPTIONS] <MACHINE>... <WHEN>...\n       millpool block [OPTIONS] --plant <PLANT> <WHEN>...",
    after_help = "\
WHEN is a day, FIRST..LAST days, or START..END with times of day, in the plant's time zone. A block applies to all offers \
of a machine, present and future. 'millpool calendar show' lists the blocks.

Examples:
  millpool block maple-mill-1 sun --reason 'spindle service'
  millpool block maple-mill-1 '数控车床 1 号' 'sat 08:00..+6h' --dry-run
  millpool block --plant maple mon..wed --accept-disturbance
  millpool block maple-mill-1 sun --undo"
)]
pub(crate) struct BlockArgs {
    /// The machines' names or ids, followed by the periods to block
    #[arg(required = true, value_name = "MACHINE|WHEN")]
    words: Vec<String>,
    /// Block all current machines of this plant
    #[arg(long, value_name = "PLANT")]
    plant: Option<String>,
    /// Reason for the block; buyers do not see it
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    reason: String,
    /// Unblock this time
    #[arg(long, conflicts_with = "reason")]
    undo: bool,
    /// Show what would be displaced without changing anything
    #[arg(long)]
    dry_run: bool,
    /// Proceed even if booked work is displaced
    #[arg(long)]
    accept_disturbance: bool,
    #[command(flatten)]
    repeat: RepeatArgs,
}

/// Runs `block`.
pub(crate) async fn run(args: &BlockArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let client = context.client()?;
    let plants = Plants::fetch(&client, context).await?;
    let (plant, machine_ids, periods) = targets(args, &plants)?;
    context.output.clock = plants.clock(&plant, &context.output.clock)?;
    let (_, clock) = args.repeat.request(&context.output.clock);
    let windows = plant_time::windows("WHEN", &periods, clock.now_s(), &clock)?;
    let when = plant_time::stretches(&windows, &clock);
    let which = match (&args.plant, machine_ids.len()) {
        (Some(_), count @ 2..) => format!("all {count} machines of {plant}"),
        _ => machine_ids.iter().map(|id| machine_label(&plants.machines, id)).collect::<Vec<_>>().join(", "),
    };
    if args.undo && !args.repeat.is_repeated() {
        let request = GetCalendarRequest { plant_id: plant.clone(), consistency: None };
        let blocks = client.get_calendar(request).await?.calendar.unwrap_or_default().blocks;
        let mut blocked =
            blocks.iter().filter(|b| machine_ids.contains(&b.machine_id)).filter_map(|b| b.window);
        if !blocked.any(|block: Window| windows.iter().any(|w| plant_time::common(w, &block).is_some())) {
            let hint = format!("'millpool calendar show --plant {plant}' lists the blocks");
            return Err(Failure::Usage(format!("--undo: nothing is blocked on {which} from {when}; {hint}")));
        }
    }
    let request = BlockTimeRequest {
        request_id: args.repeat.id_at(&clock, args.dry_run, context),
        machine_ids,
        windows,
        reason: args.reason.clone(),
        unblock: args.undo,
        preview: args.dry_run,
        accept_disturbance: args.accept_disturbance,
    };
    let answer = impact::block_time(&client, request).await;
    if answer.as_ref().is_err_and(|error| error.reason() == WOULD_DISTURB) {
        context.output.notice(DISTURBANCE_HINT)?;
    }
    let answer = answer?;
    context.output.answer("BlockTimeResponse", &answer, |output| {
        let done = match (args.dry_run, args.undo) {
            (false, false) => "Blocked",
            (false, true) => "Unblocked",
            (true, false) => "Would block",
            (true, true) => "Would unblock",
        };
        output.line(format!("{done} {which}: {when}. {}", plant_time::zone_note([&clock])))?;
        plant_time::show_displaced(&answer.disturbed, args.dry_run, output)?;
        Ok(impact::print(answer.impact.as_ref(), output)?)
    })
}

/// The plant, the machines and the periods that the arguments name.
fn targets(args: &BlockArgs, plants: &Plants) -> Result<(String, Vec<String>, Vec<Period>), Failure> {
    let is_machine = |word: &str| machine_names::find(&plants.machines, word) != Ok(None);

    // The last word is always a period, even if a machine is called 'sat'.
    let before_last = &args.words[..args.words.len().saturating_sub(1)];
    let named = before_last.iter().take_while(|word| is_machine(word)).count();
    let (machines, periods) = args.words.split_at(if args.plant.is_some() { 0 } else { named });
    let period = |word: &String| {
        Period::read(word).map_err(|accepted| match (is_machine(word), &args.plant) {
            (true, Some(_)) => format!("name either machines ({word}) or --plant, not both"),
            (true, None) => {
                format!("give a period after the machines, e.g. 'millpool block {word} 2027-01-15'")
            }
            (false, _) => format!(
                "'{}' is neither a machine in 'millpool machines list' nor a time; expected {accepted}",
                word.escape_debug()
            ),
        })
    };
    let periods = periods.iter().map(period).collect::<Result<_, String>>()?;
    if let Some(plant) = &args.plant {
        plants.zone_name(plant)?;
        let here = plants.of_machine.iter().filter(|(_, of)| *of == plant);
        let machines: Vec<String> = here.map(|(machine, _)| machine.clone()).collect();
        if machines.is_empty() {
            return Err(Failure::Usage(format!("--plant {plant}: it has no machines")));
        }
        return Ok((plant.clone(), machines, periods));
    }

    let machines = machines.iter().map(|word| machine_names::id_among(&plants.machines, word));
    let machines = machines.collect::<Result<Vec<_>, _>>()?;
    let mut of_machines = machines.iter().filter_map(|machine| plants.of_machine.get(machine));
    let plant =
        of_machines.next().ok_or_else(|| "name the machines before the time, or use --plant".to_owned())?;
    match of_machines.find(|other| *other != plant) {
        None => Ok((plant.clone(), machines, periods)),
        Some(other) => {
            Err(Failure::Usage(format!("the machines are in {plant} and {other}; block one plant at a time")))
        }
    }
}
