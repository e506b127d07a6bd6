//! `millpool kpi`: machine utilisation and OEE (ISO 22400-2) as a table, CSV or SVG.

use super::{Context, save};
use crate::display;
use crate::failure::Failure;
use crate::output::{Output, Sheet, Tone};
use crate::spent;
use clap::{Args, ValueEnum};
use jiff::ToSpan as _;
use millpool_proto::v1::{
    GetIndicatorsRequest, IndicatorGrain, IndicatorGroup, Indicators, Machine, MachineState, StateTime,
};
use millpool_tables::values::{self, When, flag};
use std::path::PathBuf;

/// Show machine utilisation, OEE and the other ISO 22400-2 indicators.
#[derive(Args, Debug)]
#[command(after_help = "\
allocation      busy time / lent time less maintenance (AUBT / PBT)
utilisation     production time / busy time (APT / AUBT)
availability    production time / lent time less maintenance (APT / PBT)
effectiveness   planned run time of the pieces made / production time (PRI x PQ / APT)
quality         good pieces / pieces made (GQ / PQ)
OEE             availability x effectiveness x quality
setup           setup time / setup and production time (AUST / (APT + AUST))
unknown         share of lent time with no reported state; counts as neither production nor setup
own work        working time of the plant's own orders; not part of any ratio

A machine is busy while an operation is in progress. Busy time outside the lent time is not part of any ratio. Days \
and shifts are defined by the alliance's policy. Every day or shift that starts within the period counts in full, so \
twelve months add up to a year. If the period is shorter than one, or ends now, the one in which it starts counts \
too. Energy covers finished operations; it is measured at the machine, or else estimated from its power model.

A member sees its own machines. Without --by, --each shift or a filter, it sees totals for the whole alliance, for \
days on which at least three members worked. Use --member for the total of your own machines.

Examples:
  millpool kpi
  millpool kpi --by plant --last 30d
  millpool kpi --machine maple-mill-1 --each shift --last 2d
  millpool kpi --by machine --last 30d --svg month.svg
  millpool kpi --by machine --each day --last 30d --csv > month.csv")]
pub(crate) struct KpiArgs {
    /// Only this member's machines
    #[arg(long, value_name = "MEMBER", default_value = "")]
    member: String,
    /// Only machines of this plant
    #[arg(long, value_name = "PLANT", default_value = "")]
    plant: String,
    /// Only this machine
    #[arg(long, value_name = "MACHINE", default_value = "")]
    machine: String,
    /// Group rows by this [default: one row for all machines]
    #[arg(long, value_enum, value_name = "GROUP")]
    by: Option<By>,
    /// Split rows by this [default: one row for the whole period]
    #[arg(long, value_enum, value_name = "GRAIN")]
    each: Option<Each>,
    /// Length of the period, ending now
    #[arg(long, value_name = "DURATION", value_parser = flag(values::duration_s), default_value = "7d", conflicts_with_all = ["from", "until"])]
    last: u32,
    /// Start of the period; a weekday means the most recent one
    #[arg(long, value_name = "TIME", value_parser = flag(When::read))]
    from: Option<When>,
    /// End of the period [default: now]
    #[arg(long, value_name = "TIME", value_parser = flag(When::read), requires = "from")]
    until: Option<When>,
    /// Print CSV, in seconds, pieces, Wh and g, with Unix timestamps
    #[arg(long)]
    csv: bool,
    /// Write a chart of lent time by machine state, one bar per row, to this file ('-' for standard output)
    #[arg(long, value_name = "FILE", conflicts_with = "csv")]
    svg: Option<PathBuf>,
}

/// By what rows are taken together.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum By {
    Member,
    Plant,
    Machine,
}

/// In which stretches.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Each {
    Day,
    Shift,
}

/// Runs it.
pub(crate) async fn run(args: &KpiArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let request = request(args, context).await?;
    let answer = context.client()?.get_indicators(request).await?;
    let machines = match args.by {
        Some(By::Machine) => super::machine_names::for_table(context).await,
        _ => Vec::new(),
    };
    let output = &mut context.output;
    if args.csv {
        return csv(&answer.indicators, output);
    }
    if let Some(path) = &args.svg {
        if answer.indicators.is_empty() {
            output.notice("No data for this period; no chart was written.")?;
            return Err(Failure::Refused);
        }
        let drawn = spent::svg(&answer.indicators, args.by.is_some(), &output.clock);
        let what = format!("{} rows", answer.indicators.len());
        return save(path, &drawn, &what, ("GetIndicatorsResponse", &answer), output);
    }
    output.answer("GetIndicatorsResponse", &answer, |output| {
        match (answer.indicators.as_slice(), args.by, args.each) {
            ([], ..) => Ok(output.line("No data for this period.")?),
            ([whole], None, None) => particulars(whole, output),
            (rows, ..) => table(rows, args, &machines, output),
        }
    })
}

async fn request(args: &KpiArgs, context: &Context<'_>) -> Result<GetIndicatorsRequest, Failure> {
    let clock = &context.output.clock;
    let week_ago_s =
        clock.now.to_zoned_datetime(clock.zone.clone()).saturating_sub(1.week()).timestamp().as_second();
    let time = |flag: &str, when: &When, after_s: i64| {
        when.resolve_after_s(after_s, clock).map_err(|error| format!("{flag}: {error}"))
    };
    let from_s = match &args.from {
        Some(from) => time("--from", from, week_ago_s)?,
        None => clock.now_s() - i64::from(args.last),
    };
    if from_s > clock.now_s() {
        let ahead = display::time(from_s, clock);
        return Err(Failure::Usage(format!("--from {ahead} is in the future; give a time up to now")));
    }
    Ok(GetIndicatorsRequest {
        member_id: args.member.clone(),
        plant_id: args.plant.clone(),
        machine_id: super::machine_names::id(&context.client()?, &args.machine, &args.plant).await?,
        group: match args.by {
            None => IndicatorGroup::All,
            Some(By::Member) => IndicatorGroup::Member,
            Some(By::Plant) => IndicatorGroup::Plant,
            Some(By::Machine) => IndicatorGroup::Machine,
        }
        .into(),
        grain: match args.each {
            None => IndicatorGrain::Whole,
            Some(Each::Day) => IndicatorGrain::Day,
            Some(Each::Shift) => IndicatorGrain::Shift,
        }
        .into(),
        from_s,
        until_s: args.until.as_ref().map_or(Ok(0), |until| time("--until", until, from_s))?,
        consistency: None,
    })
}

/// One row, with what it is made of.
fn particulars(i: &Indicators, output: &mut Output) -> Result<(), Failure> {
    let span = format!(
        "{} machines from {} to {}",
        i.machines,
        display::time(i.start_s, &output.clock),
        display::time(i.end_s, &output.clock)
    );
    output.line(output.paint(Tone::Strong, &span))?;
    let of = |what: &str, part: i64, name: &str, whole: i64| {
        format!(
            "{:>7}  {what} {}, {name} {}",
            display::share(part, whole),
            display::duration(part),
            display::duration(whole)
        )
    };
    let made = i.pieces_good + i.pieces_scrapped;
    let mut rows = vec![
        ("allocation", of("busy", i.busy_s, "lent", i.planned_busy_s)),
        ("utilisation", of("producing", i.production_s, "busy", i.busy_s)),
        ("availability", of("producing", i.production_s, "lent", i.planned_busy_s)),
        ("effectiveness", of("planned run time", i.run_planned_s, "producing", i.production_s)),
        ("quality", format!("{:>7}  {} good of {made}", display::share(i.pieces_good, made), i.pieces_good)),
        ("OEE", format!("{:>7}", display::ratio(i.oee))),
        ("setup", of("setup", i.setup_s, "setup and producing", i.setup_s + i.production_s)),
        ("unknown", of("unknown", i.unknown_s, "lent", i.planned_busy_s)),
        (
            "not lent",
            format!(
                "{:>7}  busy outside lent time; not part of any ratio",
                display::duration(i.busy_besides_s)
            ),
        ),
    ];
    if i.own_s > 0 {
        rows.push((
            "own work",
            format!("{:>7}  on own orders; not part of any ratio", display::duration(i.own_s)),
        ));
    }
    rows.extend([("energy", energy(i)), ("emissions", display::carbon(i.carbon_g))]);
    output.particulars(&rows)?;
    output.line("")?;
    let mut sheet = Sheet::new(&["STATE", ">TIME", ">SHARE", ">LENT", ">BUSY"]);
    let all: i64 = i.states.iter().map(|state| state.seconds).sum();
    for state in &i.states {
        sheet.row([
            display::machine_state(state.state()).to_owned(),
            display::duration(state.seconds),
            display::share(state.seconds, all),
            display::duration(state.lent_s),
            display::duration(state.in_hand_s),
        ]);
    }
    Ok(output.sheet(&sheet)?)
}

fn energy(i: &Indicators) -> String {
    let wh = |wh: i64| display::energy(wh.unsigned_abs());
    format!(
        "{} ({} measured, {} modelled)",
        wh(i.energy_measured_wh + i.energy_modelled_wh),
        wh(i.energy_measured_wh),
        wh(i.energy_modelled_wh)
    )
}

fn table(
    rows: &[Indicators],
    args: &KpiArgs,
    machines: &[Machine],
    output: &mut Output,
) -> Result<(), Failure> {
    let group = args.by.map(|by| match by {
        By::Member => "MEMBER",
        By::Plant => "PLANT",
        By::Machine => "MACHINE",
    });
    let stretch = args.each.map(|each| match each {
        Each::Day => "DAY FROM",
        Each::Shift => "SHIFT FROM",
    });
    let figures = [
        ">ALLOCATION",
        ">UTILISATION",
        ">AVAILABILITY",
        ">EFFECTIVENESS",
        ">QUALITY",
        ">OEE",
        ">SETUP",
        ">UNKNOWN",
        ">OWN WORK",
        ">ENERGY",
        ">MEASURED",
        ">EMISSIONS",
    ];
    let columns: Vec<_> = group.into_iter().chain(stretch).chain(figures).collect();
    let mut sheet = Sheet::new(&columns);
    for i in rows {
        let energy_wh = i.energy_measured_wh + i.energy_modelled_wh;
        let named = args.by.map(|_| (Tone::Strong, i.group_id.clone()));
        let begun = args.each.map(|_| (Tone::Plain, display::time(i.start_s, &output.clock)));
        let shares =
            [i.allocation, i.utilisation, i.availability, i.effectiveness, i.quality, i.oee, i.setup_ratio];
        let figures = shares.map(display::ratio).into_iter().chain([
            display::share(i.unknown_s, i.planned_busy_s),
            display::duration(i.own_s),
            display::energy(energy_wh.unsigned_abs()),
            display::share(i.energy_measured_wh, energy_wh),
            display::carbon(i.carbon_g),
        ]);
        let figures = figures.map(|figure| (Tone::Plain, figure));
        sheet.toned(named.into_iter().chain(begun).chain(figures).collect());
    }
    sheet.name_machines(machines);
    Ok(output.sheet(&sheet)?)
}

/// The states' columns.
const STATES: [MachineState; 8] = [
    MachineState::Unknown,
    MachineState::Off,
    MachineState::Idle,
    MachineState::Setup,
    MachineState::Producing,
    MachineState::Held,
    MachineState::Blocked,
    MachineState::Maintenance,
];

/// Numbers as they came; ids hold nothing that would need quotes.
fn csv(rows: &[Indicators], output: &mut Output) -> Result<(), Failure> {
    let states = STATES.map(|state| format!("state_{}_s", display::machine_state(state)));
    output.line(format!(
        "group_id,start_s,end_s,machines,planned_busy_s,busy_s,production_s,setup_s,lent_unknown_s,busy_besides_s,{},\
        pieces_good,pieces_scrapped,run_planned_s,energy_measured_wh,energy_modelled_wh,carbon_g,\
        allocation,utilisation,availability,effectiveness,quality,oee,setup_ratio,own_s",
        states.join(",")
    ))?;
    for i in rows {
        let in_state = |state: MachineState| {
            let of = |time: &&StateTime| time.state() == state;
            i.states.iter().find(of).map_or(0, |time| time.seconds)
        };
        let whole = [
            i.start_s,
            i.end_s,
            i.machines.into(),
            i.planned_busy_s,
            i.busy_s,
            i.production_s,
            i.setup_s,
            i.unknown_s,
            i.busy_besides_s,
        ];
        let output_figures = [
            i.pieces_good,
            i.pieces_scrapped,
            i.run_planned_s,
            i.energy_measured_wh,
            i.energy_modelled_wh,
            i.carbon_g,
        ];
        let numbers = whole.into_iter().chain(STATES.map(in_state)).chain(output_figures);
        let shares =
            [i.allocation, i.utilisation, i.availability, i.effectiveness, i.quality, i.oee, i.setup_ratio];
        let shares = shares.map(|share| share.map_or_else(String::new, |share| format!("{share:.6}")));
        let mut cells: Vec<_> =
            [i.group_id.clone()].into_iter().chain(numbers.map(|n| n.to_string())).chain(shares).collect();
        cells.push(i.own_s.to_string());
        output.line(cells.join(","))?;
    }
    Ok(())
}
