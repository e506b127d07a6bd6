//! `millpool inspect`: the cycle time of an NC program, or the size of a STEP model, without a coordinator.

use crate::display;
use crate::failure::Failure;
use crate::output::{Output, printable};
use clap::{Args, ValueEnum};
use millpool_messages::Message;
use millpool_parts::nc::{self, Dialect, Estimate, MachineKind, Reading};
use millpool_parts::step::{self, Model};
use millpool_parts::{FILE_BYTES_MAX, File, Progress, Warning, check_length};
use millpool_tables::values;
use serde_json::json;
use std::error::Error;
use std::io::Read as _;
use std::path::{Path, PathBuf};

/// Estimate an NC program's cycle time, or measure a STEP model; works offline
#[derive(Args, Debug)]
#[command(after_help = "\
Examples:
  millpool inspect O1001 O2001.nc
  millpool inspect shaft.nc --control gsk --unit um
  millpool inspect bracket.nc --measured cover.nc=80s --measured plate.nc=18m
  millpool inspect bracket.step --density 2.7 --allowance 3

An incomplete result still exits with 0; --json has `incomplete` and `warnings`. Times were checked on only two
three-axis mills. Nothing here checks that a program is safe or that a part can be made.")]
pub(crate) struct InspectArgs {
    /// An NC program, or a STEP file that may be compressed, of at most 100 MB; recognised by its content
    file: PathBuf,
    /// Files with the subprograms that it calls
    subprograms: Vec<PathBuf>,
    /// The kind of machine [default: guessed from the program]
    #[arg(long, value_enum)]
    machine: Option<Kind>,
    /// The control that the program is written for [default: guessed from the program]
    #[arg(long, value_enum, ignore_case = true)]
    control: Option<Control>,
    /// The unit of the program's coordinates [default: mm, with a warning if that is unlikely]
    #[arg(long, value_enum, ignore_case = true)]
    unit: Option<Unit>,
    /// Calibrate with another program and its measured cycle time on the same machine; repeat for more
    #[arg(long, value_name = "FILE=TIME", value_parser = measurement)]
    measured: Vec<(PathBuf, u32)>,
    /// A model's machining allowance on each side
    #[arg(long, value_name = "MM", default_value_t = step::ALLOWANCE_MM, value_parser = |text: &str| number(text, 0.0, 100.0))]
    allowance: f64,
    /// A model's density in g/cm³: 7.85 for steel, 2.7 for aluminium
    #[arg(long, default_value_t = 7.85, value_parser = |text: &str| number(text, 0.01, 25.0))]
    density: f64,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum Kind {
    Mill,
    Lathe,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum Control {
    /// Also Haas, Mazak EIA and other compatible controls
    Fanuc,
    Gsk,
    Huazhong,
    /// Also Mach and Grbl
    Linuxcnc,
    Siemens,
    Heidenhain,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum Unit {
    /// Millimetres, until the program states a unit
    Mm,
    /// Inches, until the program states a unit
    Inch,
    /// Coordinates without a decimal point are micrometres
    Um,
}

impl InspectArgs {
    fn reading(&self) -> Result<Reading, Failure> {
        fn name(choice: Option<impl ValueEnum>) -> String {
            choice
                .and_then(|choice| Some(choice.to_possible_value()?.get_name().to_owned()))
                .unwrap_or_default()
        }
        Reading::parse(&name(self.control), &name(self.machine), &name(self.unit))
            .map_err(|why| Failure::Usage(why.to_string()))
    }
}

fn number(text: &str, least: f64, most: f64) -> Result<f64, String> {
    text.parse()
        .ok()
        .filter(|value| (least..=most).contains(value))
        .ok_or_else(|| format!("a number from {least} to {most}"))
}

fn measurement(text: &str) -> Result<(PathBuf, u32), Message> {
    let (file, time) =
        text.rsplit_once('=').ok_or_else(|| Message::verbatim("a file and its time, e.g. cover.nc=80s"))?;
    match values::duration_ms(time)? {
        0 => Err(Message::verbatim("a time above zero")),
        ms => Ok((file.into(), ms)),
    }
}

fn invalid(path: &Path, why: impl std::fmt::Display) -> Failure {
    Failure::Usage(format!("{}: {why}", path.display()))
}

fn read(path: &Path) -> Result<File, Failure> {
    let content = || -> Result<Vec<u8>, Box<dyn Error>> {
        let file = std::fs::File::open(path)?;
        let length = file.metadata()?.len();
        check_length(length)?;
        let mut bytes = Vec::with_capacity(length as usize);
        check_length(file.take(FILE_BYTES_MAX + 1).read_to_end(&mut bytes)? as u64)?;
        Ok(bytes)
    };
    Ok(File::new(
        path.file_name().unwrap_or_default().to_string_lossy(),
        content().map_err(|why| invalid(path, why))?,
    ))
}

pub(crate) fn run(args: &InspectArgs, output: &mut Output) -> Result<(), Failure> {
    let file = read(&args.file)?;
    if file.is_step() {
        if let Some(other) = args.subprograms.first() {
            return Err(invalid(other, "a STEP file has no subprograms; inspect one file at a time"));
        }
        let model = with_progress(output, |progress| step::measure(&file, progress));
        let model = model.map_err(|why| invalid(&args.file, why))?;
        if file.is_archive() && !output.json {
            output.notice("An attached archive is not measured; attach the unpacked model for that.")?;
        }
        return show_model(&model, args, output);
    }
    let library = args.subprograms.iter().map(|path| read(path)).collect::<Result<Vec<_>, _>>()?;
    let reading = args.reading()?;
    let mut estimate = |path: &Path, file: &File| {
        with_progress(output, |progress| nc::estimate(file, &library, reading, progress))
            .map_err(|why| invalid(path, why))
    };
    let (mut program, mut runs) = (estimate(&args.file, &file)?, Vec::new());
    for (path, measured_ms) in &args.measured {
        let other = estimate(path, &read(path)?)?;
        if other.incomplete {
            return Err(invalid(
                path,
                "an incomplete estimate cannot calibrate another; inspect this file to see why",
            ));
        }
        runs.push((other.cycle_s, f64::from(*measured_ms) / 1000.0));
    }
    let factor = nc::calibration(runs);
    program.calibrate(factor.unwrap_or(1.0));
    for path in &args.subprograms {
        if !program.subprograms.iter().any(|name| path.ends_with(name)) {
            output.notice(format!("{} is never called, so it is not counted", path.display()))?;
        }
    }
    show_program(&program, factor, output)
}

/// Shows a percentage on a terminal while `work` runs.
fn with_progress<T>(output: &mut Output, work: impl FnOnce(Progress) -> T) -> T {
    let mut shown = 0;
    let result = work(&mut |share| {
        let percent = (share * 100.0) as u32;
        if output.width.is_some() && percent > shown {
            shown = percent;
            let _optional = write!(output.notices, "\r{percent:3} %");
        }
    });
    if shown > 0 {
        let _optional = write!(output.notices, "\r     \r");
    }
    result
}

fn edges(size: [f64; 3], decimals: usize) -> String {
    size.map(|edge| format!("{edge:.decimals$}")).join("x")
}

fn show_program(program: &Estimate, factor: Option<f64>, output: &mut Output) -> Result<(), Failure> {
    if output.json {
        let mut value = json!(program);
        value["calibration"] = json!(factor);
        return Ok(output.value(&value)?);
    }
    if program.dialect == Dialect::Unsupported {
        return show_warnings(&program.warnings, true, output);
    }
    let time = |seconds: f64| display::duration(seconds.round() as i64);
    let class = match (program.machine, program.axes) {
        (MachineKind::Lathe, _) => "lathe",
        (_, 5..) => "five-axis",
        _ => "mill",
    };
    let nc::Times { feed_s, dwell_s, acceleration_s, rapid_s, tool_change_s, spindle_s, .. } = program.times;
    let parts = [
        ("feed", feed_s),
        ("acceleration", acceleration_s),
        ("rapids", rapid_s),
        ("tool changes", tool_change_s),
        ("spindle", spindle_s),
        ("dwells", dwell_s),
    ];
    let parts = parts
        .iter()
        .filter(|(_, seconds)| *seconds >= 0.5)
        .map(|(name, seconds)| format!("{name} {}", time(*seconds)));
    let flags = format!(
        "--op \"{class} run={}s axes={}\", plus loading and setup",
        program.cycle_high_s.ceil(),
        program.axes
    );
    output.particulars(&[
        (
            "cycle time",
            format!(
                "{} ({} to {})",
                time(program.cycle_s),
                time(program.cycle_low_s),
                time(program.cycle_high_s)
            ),
        ),
        ("from", parts.collect::<Vec<_>>().join(", ")),
        ("calibration", factor.map_or("none".to_owned(), |factor| format!("times {factor:.3}"))),
        (
            "machine",
            format!("{class}, {}{} axes", if program.incomplete { "at least " } else { "" }, program.axes),
        ),
        ("travel", format!("{} mm", edges(program.travel_mm, 1))),
        ("feed length", format!("{:.1} mm", program.feed_length_mm)),
        ("tools", printable(&program.tools.iter().map(ToString::to_string).collect::<Vec<_>>().join(" "))),
        ("quote with", if program.incomplete { String::new() } else { flags }),
    ])?;
    show_warnings(&program.warnings, program.incomplete, output)
}

fn show_model(model: &Model, args: &InspectArgs, output: &mut Output) -> Result<(), Failure> {
    let stock = model.stock(args.allowance);
    let [mass_g, stock_g] =
        [model.volume_mm3, stock.volume_mm3].map(|mm3| (mm3 * args.density).round() / 1000.0);
    if output.json {
        let mut value = json!(model);
        value["density_g_cm3"] = json!(args.density);
        value["mass_g"] = json!(mass_g);
        value["stock"] =
            json!({ "size_mm": stock.size_mm, "allowance_mm": args.allowance, "mass_g": stock_g });
        return Ok(output.value(&value)?);
    }
    let [length, diameter, _] = stock.size_mm;
    let size = if model.round { format!("D{diameter}x{length}") } else { edges(stock.size_mm, 0) };
    output.particulars(&[
        ("volume", format!("{:.1} mm³", model.volume_mm3)),
        ("mass", format!("{mass_g:.1} g at {} g/cm³", args.density)),
        ("block", format!("{} mm", edges(model.box_mm, 2))),
        ("bar", format!("D{:.2}x{:.2} mm", model.bar.diameter_mm, model.bar.length_mm)),
        ("stock", format!("{size} mm, with {} mm on each side", args.allowance)),
        (
            "quote with",
            if model.assembly || model.incomplete {
                String::new()
            } else {
                format!("--size {size} --mass {}g", stock_g.ceil())
            },
        ),
    ])?;
    show_warnings(&model.warnings, model.incomplete, output)
}

fn show_warnings(warnings: &[Warning], is_incomplete: bool, output: &mut Output) -> Result<(), Failure> {
    if is_incomplete {
        output.line("This result is incomplete:")?;
    }
    for Warning { file, line, text, .. } in warnings {
        let line = line.map(|line| format!(", line {line}")).unwrap_or_default();
        output.line(printable(&format!("{file}{line}: {text}")))?;
    }
    Ok(())
}
