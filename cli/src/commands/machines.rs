//! `millpool machines`: listing, creating and updating machines.

use super::Context;
use super::pages::{LimitArgs, gather, notice_rest};
use super::put::{PutArgs, from_full_file, lacks, set};
use crate::client::Client;
use crate::failure::Failure;
use crate::output::{Output, Sheet, Tone};
use crate::{display, route};
use clap::{Args, Subcommand};
use millpool_proto::v1::{
    Changeover, GetCatalogueRequest, ListMachinesRequest, ListMachinesResponse, Machine, MachineClass,
    MachineState, PowerModel, PutMachineRequest, PutMachineResponse, Size,
};
use millpool_tables::text::narrow;
use millpool_tables::values::{self, Clock, flag};
use std::collections::BTreeSet;

/// The machines of the plants.
#[derive(Subcommand, Debug)]
pub(crate) enum MachinesCommand {
    /// List machines
    List(ListMachinesArgs),
    /// Create or update a machine
    #[command(after_help = "\
Flags update an existing machine. To create one, give its plant, class, capabilities, changeover time, rates and power. \
Rates can change at any time; new rates apply to later bookings, and to jobs that are not accepted yet.

Examples:
  millpool machines put dmu50-1 --plant maple --name 'DMU 50 no. 1' --class five-axis --axes 5 \\
      --envelope 500x450x400 --mass-max 300kg --tolerance 8 --materials aluminium,steel \\
      --families F1,F2 --changeover 'F1>F2=45m' --changeover-default 30m \\
      --rate 320 --setup-rate 180 --power 900/1500/9000
  millpool machines put dmu50-1 --rate 290")]
    Put(Box<PutMachineArgs>),
}

/// Which machines.
#[derive(Args, Debug)]
pub(crate) struct ListMachinesArgs {
    /// Only machines of this plant
    #[arg(long, value_name = "PLANT", default_value = "")]
    plant: String,
    /// Only machines of this class, by any name in the catalogue
    #[arg(long, value_name = "CLASS")]
    class: Option<String>,
    #[command(flatten)]
    limit: LimitArgs,
}

/// A machine, as flags.
#[derive(Args, Debug)]
pub(crate) struct PutMachineArgs {
    /// Machine id: lower-case letters, digits and dashes. An existing machine's name also works
    #[arg(required_unless_present = "file")]
    id: Option<String>,
    /// Accept a rate that is questioned as a likely typing error
    #[arg(long)]
    confirm: bool,
    /// The machine's plant
    #[arg(long, value_name = "PLANT")]
    plant: Option<String>,
    /// Display name
    #[arg(long, value_name = "TEXT")]
    name: Option<String>,
    /// Machine class, by any name in the catalogue, e.g. lathe, five-axis, wire-edm, 加工中心
    #[arg(long, value_name = "CLASS")]
    class: Option<String>,
    /// Number of simultaneous axes
    #[arg(long, value_name = "N", value_parser = flag(values::count))]
    axes: Option<u32>,
    /// Work envelope, mm, e.g. 500x450x400
    #[arg(long, value_name = "XxYxZ", value_parser = flag(values::size))]
    envelope: Option<Size>,
    /// Maximum workpiece mass, e.g. 300kg
    #[arg(long, value_name = "MASS", value_parser = flag(values::mass_g))]
    mass_max: Option<u64>,
    /// Finest achievable tolerance, µm
    #[arg(long, value_name = "UM", value_parser = flag(values::tolerance_um))]
    tolerance: Option<u32>,
    /// Materials it can process; replaces the whole list
    #[arg(long, value_name = "NAME,...")]
    materials: Vec<String>,
    /// Its certificates; replaces the whole list
    #[arg(long, value_name = "NAME,...")]
    certificates: Vec<String>,
    /// Supported setup families; replaces the whole list and drops changeover times for other families. An empty list
    /// ('') accepts every family
    #[arg(long, value_name = "NAME,...")]
    families: Vec<String>,
    /// Changeover time for one pair of families, e.g. 'F1>F2=45m'; repeatable. Other pairs are kept
    #[arg(long = "changeover", value_name = "FROM>TO=DURATION", value_parser = flag(changeover))]
    changeovers: Vec<Changeover>,
    /// Default changeover time between two different families
    #[arg(long, value_name = "DURATION", value_parser = flag(values::duration_s))]
    changeover_default: Option<u32>,
    /// Setup family at registration; afterwards it follows the machine's work
    #[arg(long, value_name = "NAME")]
    initial_family: Option<String>,
    /// Processing rate, CNY per hour
    #[arg(long, value_name = "MONEY", value_parser = flag(values::money_fen))]
    rate: Option<i64>,
    /// Setup rate, CNY per hour
    #[arg(long, value_name = "MONEY", value_parser = flag(values::money_fen))]
    setup_rate: Option<i64>,
    /// Speed relative to the standard run time, in thousandths (1000 is standard)
    #[arg(long, value_name = "PERMILLE", value_parser = flag(values::count))]
    speed: Option<u32>,
    /// Power while idle, in setup and cutting, W, e.g. 900/1500/9000
    #[arg(long, value_name = "IDLE/SETUP/CUTTING", value_parser = flag(power))]
    power: Option<PowerModel>,
    #[command(flatten)]
    put: PutArgs,
}

fn changeover(text: &str) -> Result<Changeover, String> {
    let read = || {
        let (families, time) = text.split_once('=')?;
        let (from, to) = families.split_once('>')?;
        let seconds = values::duration_s(time).ok()?;
        Some(Changeover { from: from.trim().to_owned(), to: to.trim().to_owned(), seconds })
    };
    read().ok_or_else(|| "FROM>TO=DURATION, e.g. 'F1>F2=45m'".to_owned())
}

fn power(text: &str) -> Result<PowerModel, String> {
    let watts: Option<Vec<u32>> = narrow(text).split('/').map(|watt| watt.trim().parse().ok()).collect();
    match watts.as_deref() {
        Some([idle_w, setup_w, cutting_w]) => {
            Ok(PowerModel { idle_w: *idle_w, setup_w: *setup_w, cutting_w: *cutting_w })
        }
        _ => Err("three values in watts as idle/setup/cutting, e.g. 900/1500/9000".to_owned()),
    }
}

/// Runs `machines`.
pub(crate) async fn run(command: &MachinesCommand, context: &mut Context<'_>) -> Result<(), Failure> {
    let client = context.client()?;
    match command {
        MachinesCommand::List(args) => {
            let all = list(&client, &args.plant, args.class.as_deref(), args.limit).await?;
            context.output.answer("ListMachinesResponse", &all, |output| show(&all.machines, output))?;
            notice_rest(all.machines.len(), &all.next_page_token, &mut context.output)
        }
        MachinesCommand::Put(args) => {
            if let Some(file) = args.put.file.as_deref().filter(|file| super::import::is_table(file)) {
                return super::import::machine_list(file, args.plant.as_deref(), args.confirm, context).await;
            }
            let (request_id, clock) = context.request(&args.put.repeat);
            let (machine, there) = machine(args, &client, &clock).await?;
            let answer = if args.put.was_done(&there.machine, &machine) {
                there
            } else {
                let expected_revision = args.put.expected(machine.revision);
                let request = PutMachineRequest {
                    request_id,
                    expected_revision,
                    machine: Some(machine),
                    confirmed: args.confirm,
                };
                client.put_machine(request).await?
            };
            context
                .output
                .answer("PutMachineResponse", &answer, |output| show(answer.machine.as_slice(), output))
        }
    }
}

async fn list(
    client: &Client,
    plant: &str,
    class: Option<&str>,
    limit: LimitArgs,
) -> Result<ListMachinesResponse, Failure> {
    let (class, class_name) = class.map_or((MachineClass::Unspecified, String::new()), route::class);
    let (header, machines, next_page_token) = gather(limit, async |page| {
        let request = ListMachinesRequest {
            plant_id: plant.to_owned(),
            class: class.into(),
            class_name: class_name.clone(),
            page: Some(page),
            consistency: None,
        };
        let answer = client.list_machines(request).await?;
        Ok((answer.header, answer.machines, answer.next_page_token))
    })
    .await?;
    Ok(ListMachinesResponse { header, machines, next_page_token })
}

/// The machine as it is to be, and as it is there.
async fn machine(
    args: &PutMachineArgs,
    client: &Client,
    clock: &Clock,
) -> Result<(Machine, PutMachineResponse), Failure> {
    let mut there = PutMachineResponse::default();
    let mut machine: Machine = match (&args.put.file, &args.id) {
        (Some(path), _) => {
            // Without them the machine would work for nothing, and change over in no time.
            let needed = [
                ("rate_fen_per_hour", args.rate.is_none()),
                ("setup_rate_fen_per_hour", args.setup_rate.is_none()),
                ("--power", args.power.is_none()),
                ("changeover_default_s", args.changeover_default.is_none()),
            ];
            let needed = needed.into_iter().filter(|(_, is_needed)| *is_needed).map(|(field, _)| field);
            from_full_file("Machine", path, clock, &needed.collect::<Vec<_>>())?
        }
        (None, id) => {
            let id = id.clone().unwrap_or_default();
            let known = list(client, "", None, LimitArgs { limit: 0 }).await?;
            // With --plant, an unknown id creates a machine, whatever the others are named.
            let is_id = id.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-'));
            let id = if is_id && args.plant.is_some() {
                id
            } else {
                super::machine_names::id_among(&known.machines, &id)?
            };

            there.header = known.header;
            there.machine = known.machines.into_iter().find(|machine| machine.id == id);
            match &there.machine {
                Some(machine) => machine.clone(),
                None => {
                    lacks("machine", &id, &needed(args))?;
                    Machine { id, ..Machine::default() }
                }
            }
        }
    };
    change(&mut machine, args);
    // A repeated command compares with the stored machine, which has the class's id instead of the name that was typed.
    if let Some(stored) =
        there.machine.as_ref().filter(|_| args.put.repeat.is_repeated() && !machine.class_name.is_empty())
    {
        let classes =
            client.get_catalogue(GetCatalogueRequest::default()).await?.catalogue.unwrap_or_default().classes;
        let named =
            super::catalogue::position(&classes, &machine.class_name).map(|at| classes[at].id.as_str());
        if named == Some(display::named_class(stored.class(), &stored.class_name)) {
            (machine.class, machine.class_name) = (stored.class, stored.class_name.clone());
        }
    }
    Ok((machine, there))
}

/// What a machine cannot do without. Setups of which nothing is said would take no time, and cost nothing.
fn needed(args: &PutMachineArgs) -> [(&'static str, bool); 12] {
    [
        ("--plant", args.plant.is_none()),
        ("--name", args.name.is_none()),
        ("--class", args.class.is_none()),
        ("--axes", args.axes.is_none()),
        ("--envelope", args.envelope.is_none()),
        ("--mass-max", args.mass_max.is_none()),
        ("--tolerance", args.tolerance.is_none()),
        ("--materials", args.materials.is_empty()),
        ("--changeover-default", args.changeover_default.is_none()),
        ("--rate", args.rate.is_none()),
        ("--setup-rate", args.setup_rate.is_none()),
        ("--power", args.power.is_none()),
    ]
}

fn change(machine: &mut Machine, args: &PutMachineArgs) {
    set(&mut machine.id, &args.id);
    set(&mut machine.plant_id, &args.plant);
    set(&mut machine.name, &args.name);
    if let Some((class, class_name)) = args.class.as_deref().map(route::class) {
        (machine.class, machine.class_name) = (class.into(), class_name);
    }
    set(&mut machine.axes, &args.axes);
    set(&mut machine.envelope, &args.envelope.map(Some));
    set(&mut machine.mass_max_g, &args.mass_max);
    set(&mut machine.tolerance_um, &args.tolerance);
    set(&mut machine.materials, &ordered(&args.materials));
    set(&mut machine.certificates, &ordered(&args.certificates));
    set(&mut machine.setup_families, &ordered(&args.families));
    if !args.families.is_empty() && machine.setup_families.is_empty() {
        machine.initial_family.clear();
    }
    change_changeovers(&mut machine.changeovers, args);
    set(&mut machine.changeover_default_s, &args.changeover_default);
    set(&mut machine.initial_family, &args.initial_family);
    set(&mut machine.rate_fen_per_hour, &args.rate);
    set(&mut machine.setup_rate_fen_per_hour, &args.setup_rate);
    set(&mut machine.speed_permille, &args.speed);
    set(&mut machine.power, &args.power.map(Some));
}

/// Sets changeover times, and keeps the others, but for those of families that the machine has no more: they would be
/// refused.
fn change_changeovers(changeovers: &mut Vec<Changeover>, args: &PutMachineArgs) {
    let families = ordered(&args.families);
    let stays = |family: &String| families.as_ref().is_none_or(|families| families.contains(family));
    changeovers.retain(|known| stays(&known.from) && stays(&known.to));
    for changed in &args.changeovers {
        changeovers.retain(|known| (&known.from, &known.to) != (&changed.from, &changed.to));
        changeovers.push(changed.clone());
    }
}

/// The names of a list flag, if it was given. They are sorted as a coordinator keeps them, so that a repeated command finds what
/// it has said.
fn ordered(flags: &[String]) -> Option<Vec<String>> {
    let names: BTreeSet<String> = values::list(&flags.join(",")).into_iter().collect();
    (!flags.is_empty()).then(|| names.into_iter().collect())
}

/// In place of what only the machine's own may see.
const WITHHELD: &str = "–";

fn show(machines: &[Machine], output: &mut Output) -> Result<(), Failure> {
    let columns = [
        "MACHINE",
        "PLANT",
        "CLASS",
        ">AXES",
        "ENVELOPE MM",
        ">MAX MASS",
        ">TOL µM",
        "FAMILIES",
        "MATERIALS",
        ">CNY/H",
        "STATE",
    ];
    let mut sheet = Sheet::new(&columns);
    for machine in machines {
        let rate =
            if machine.redacted { WITHHELD.to_owned() } else { display::amount(machine.rate_fen_per_hour) };
        if millpool_tables::export::has_only_a_name(machine) {
            let cells =
                [machine.id.as_str(), &machine.plant_id, "(own work only)", "", "", "", "", "", "", ""];
            sheet.toned(
                cells
                    .into_iter()
                    .map(|cell| (Tone::Faint, cell.to_owned()))
                    .chain([state(machine, output)])
                    .collect(),
            );
            continue;
        }
        sheet.toned(vec![
            (Tone::Strong, machine.id.clone()),
            (Tone::Plain, machine.plant_id.clone()),
            (Tone::Plain, display::named_class(machine.class(), &machine.class_name).to_owned()),
            (Tone::Plain, machine.axes.to_string()),
            (Tone::Plain, display::size(machine.envelope.as_ref())),
            (Tone::Plain, display::mass(machine.mass_max_g)),
            (Tone::Plain, machine.tolerance_um.to_string()),
            (Tone::Plain, machine.setup_families.join(" ")),
            (Tone::Plain, machine.materials.join(" ")),
            (Tone::Plain, rate),
            state(machine, output),
        ]);
    }
    sheet.name_machines(machines);
    Ok(output.sheet(&sheet)?)
}

fn state(machine: &Machine, output: &Output) -> (Tone, String) {
    if machine.redacted {
        return (Tone::Faint, WITHHELD.to_owned());
    }
    if machine.down {
        let until = match machine.down_until_s {
            0 => "end time unknown".to_owned(),
            until => format!("until {}", display::time(until, &output.clock)),
        };
        return (Tone::Bad, format!("down, {until}"));
    }
    let tone = match machine.state() {
        MachineState::Unknown | MachineState::Off => Tone::Faint,
        MachineState::Blocked | MachineState::Held => Tone::Warn,
        _ => Tone::Good,
    };
    (tone, display::machine_state(machine.state()).to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn changeovers_and_power_models() {
        let expected = Changeover { from: "F1".to_owned(), to: "F2".to_owned(), seconds: 2700 };
        assert_eq!(changeover("F1>F2=45m"), Ok(expected));
        for text in ["", "F1>F2", "F1=45m", "F1>F2=45", "F1>F2=x"] {
            assert!(changeover(text).is_err(), "{text}");
        }
        assert_eq!(power("900/1500/9000"), Ok(PowerModel { idle_w: 900, setup_w: 1500, cutting_w: 9000 }));
        for text in ["", "900", "900/1500", "900/1500/9000/1", "a/b/c", "-1/2/3"] {
            assert!(power(text).is_err(), "{text}");
        }
    }
}
