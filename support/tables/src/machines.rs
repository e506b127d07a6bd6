//! A plant's machine list: one row per machine.

use crate::catalogue::Names;
use crate::cell::{self, Record};
use crate::columns::{Field, Kind};
use crate::decision::SKIP;
use crate::findings::Findings;
use crate::mapping::{Mapping, Topic};
use crate::problem::{Problem, Source};
use crate::review::Review;
use crate::step_names::{Match, StepNames};
use crate::text::{digest, excerpt, fold, key};
use crate::values::{self, Rounding};
use crate::words::{is_one_of, mentions};
use crate::{Workbook, working_hours};
use crate::{selection, table};
use millpool_messages::{Message, msg};
use millpool_proto::v1::{Catalogue, Changeover, ImportResult, ImportedMachine, Machine, Offer, Shift};
use std::collections::BTreeMap;

/// What a machine list is read against.
#[derive(Clone, Copy, Debug)]
pub struct Plant<'a> {
    /// The plant's id.
    pub id: &'a str,
    /// Its machines. They keep the properties for which the table has no value.
    pub machines: &'a [Machine],
    /// Their offers.
    pub offers: &'a [Offer],
    /// The alliance's catalogue.
    pub catalogue: &'a Catalogue,
}

/// One row of a machine list.
#[derive(Clone, Debug)]
pub struct MachineRow {
    /// The row for `ImportMachines`.
    pub imported: ImportedMachine,
    /// Where it is in the file.
    pub source: Source,
}

impl MachineRow {
    /// The coordinator's refusal of this row, at its cell.
    pub fn refusal(&self, result: &ImportResult) -> Problem {
        let typed = result.typed_message.as_ref().and_then(|typed| typed.to_message());
        let message =
            typed.map_or_else(|| Message::verbatim(&result.message), |typed| typed.worded(&result.message));
        self.source.problem(&result.field, message)
    }
}

/// The word in the shifts column for the shifts of the plant's calendar.
pub(crate) const PLANT_SHIFTS: &str = "plant";
/// The word in the shifts column for a machine that the table does not lend.
pub(crate) const NO_SHIFTS: &str = "none";

/// A new machine needs one field of each group, besides its name and class.
const REQUIRED: [&[Field]; 2] = [&[Field::Size, Field::X, Field::Diameter], &[Field::Rate]];

/// Reads a machine list with a mapping. A row with weekdays but no hours gets the hours of `plant_shifts`.
pub fn review(
    book: &Workbook,
    plant: Plant,
    plant_shifts: &[Shift],
    mapping: &Mapping,
) -> Review<Vec<MachineRow>> {
    let findings = Findings::new(Kind::Machines, mapping);
    let reader = Reader {
        plant,
        plant_shifts,
        names: StepNames::new(plant.catalogue, &[]),
        materials: Names::new(&plant.catalogue.materials),
        existing: plant.machines.iter().map(|machine| (machine.id.as_str(), machine)).collect(),
    };
    let mut rows = Vec::new();
    let mut first_rows = BTreeMap::new();
    for record in table::records(book, plant.catalogue, &findings).into_iter().filter(selection::is_taken) {
        let Some(imported) = reader.row(&record) else { continue };
        let id = imported.machine.as_ref().map(|machine| machine.id.clone()).filter(|id| !id.is_empty());
        if let Some(id) = id {
            if let Some(first) = first_rows.get(&id) {
                let message = msg!(
                    "table-id-twice",
                    "row {first} has the id {id} too; give each machine its own id",
                    first,
                    id
                );
                findings.problem(record.source.at(&[Field::Id, Field::Name], message));
            }
            first_rows.entry(id).or_insert(record.source.row);
        }
        rows.push(MachineRow { imported, source: record.source });
    }
    if rows.is_empty() && findings.problem_count() == 0 && !findings.has_open(Topic::Classes) {
        findings.problem(Problem::of_file(msg!(
            "table-all-skipped",
            "every machine is skipped; check the classes and statuses in the mapping"
        )));
    }
    findings.finish(rows)
}

/// A valid id for what a plant calls a machine: `FX_01` becomes `fx-01`. A name that loses letters, such as `五轴1`, or is
/// too long gets a hash of the whole name, so that different names keep different ids.
pub fn id(typed: &str) -> String {
    let folded = fold(typed);
    let is_valid = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit();
    if (1..=40).contains(&folded.len()) && folded.chars().all(|c| is_valid(c) || c == '-') {
        return folded;
    }
    let plain = folded.split(|c| !is_valid(c)).filter(|part| !part.is_empty()).collect::<Vec<_>>().join("-");
    if (1..=40).contains(&plain.len()) && key(&folded).is_ascii() {
        return plain;
    }
    let stem = format!("m-{plain}");
    let words = folded.split_whitespace().collect::<String>();
    format!("{}-{}", stem[..stem.len().min(20)].trim_end_matches('-'), digest(&words, 6))
}

/// The standing offer that an import gave a machine. An import never offers overtime.
pub(crate) fn imported_offer<'a>(offers: &'a [Offer], machine_id: &str) -> Option<&'a Offer> {
    let is_imported =
        |offer: &Offer| offer.id.rsplit('/').next() == Some("imported") && offer.overtime.is_none();
    offers.iter().find(|offer| {
        offer.machine_id == machine_id && !offer.withdrawn && offer.standing && is_imported(offer)
    })
}

struct Reader<'a> {
    plant: Plant<'a>,
    plant_shifts: &'a [Shift],
    names: StepNames<'a>,
    materials: Names<'a>,
    existing: BTreeMap<&'a str, &'a Machine>,
}

fn set<T>(property: &mut T, value: Option<T>) {
    if let Some(value) = value {
        *property = value;
    }
}

impl Reader<'_> {
    /// None for a machine whose type is skipped.
    fn row(&self, record: &Record) -> Option<ImportedMachine> {
        record.require(&[Field::Id, Field::Name]);
        let name = record.text(Field::Name, 100);
        let typed = record.text(Field::Id, 100).or_else(|| name.clone());
        let id = typed.as_deref().map(id).unwrap_or_default();
        // The coordinator stores a machine as PLANT-ID if another plant has its id.
        let old = self
            .existing
            .get(id.as_str())
            .or_else(|| self.existing.get(format!("{}-{id}", self.plant.id).as_str()));
        let class = self.class(record, old.is_none());
        if class.as_deref() == Some(SKIP) {
            // The user may yet choose a class, so missing columns are asked about in the same round.
            if old.is_none() && record.findings.has_open(Topic::Classes) {
                for fields in
                    REQUIRED.into_iter().filter(|fields| record.source.header.first_of(fields).is_none())
                {
                    record.require(fields);
                }
            }
            record.note(msg!("table-class-skipped", "machines whose type is mapped to 'skip' are left out"));
            return None;
        }
        let mut machine = match old {
            Some(old) => (*old).clone(),
            None => self.new_machine(record, id, typed.unwrap_or_default()),
        };
        set(&mut machine.name, name);
        set(&mut machine.class_name, class);
        self.capabilities(record, &mut machine);
        setups(record, &mut machine);
        prices_and_power(record, &mut machine);
        if old.is_none() {
            self.defaults(record, &mut machine);
        }
        Some(self.lending(record, machine, old.is_none()))
    }

    /// The class's name for a request, or `skip`.
    fn class(&self, record: &Record, is_new: bool) -> Option<String> {
        // A name such as 数控车床 can stand in for the class.
        let is_telling = |name: &crate::sheet::Cell| {
            self.names.recognise(&name.text).0 != Match::Unknown
                || !(record.has_column(Field::Class) || record.fill(Field::Class))
        };
        let field = if is_new && !record.has(Field::Class) && record.cell(Field::Name).is_some_and(is_telling)
        {
            Field::Name
        } else {
            Field::Class
        };
        if is_new {
            record.require(&[field]);
        }
        record.parse(field, |name| {
            let class = self.names.decide(record, record.source.header.column(field), name);
            Ok(if field == Field::Class { self.names.request_name(name, &class) } else { class })
        })
    }

    fn new_machine(&self, record: &Record, id: String, name: String) -> Machine {
        for field in [Field::SetupRate, Field::Material, Field::Mass, Field::Tolerance, Field::Shifts] {
            record.fill(field);
        }
        let counts = record
            .source
            .header
            .ignored
            .iter()
            .filter(|column| is_one_of(&column.title, "数量 台数 数量台 设备数量 quantity qty count"));
        if counts
            .filter_map(|column| column.value(record.row))
            .any(|cell| values::count(&cell.text).is_ok_and(|count| count > 1))
        {
            let question = msg!(
                "table-ask-machine-count",
                "the row counts several machines; give each its own row, or take the row as one machine"
            );
            record.ask("machine-counts", &[], &[crate::decision::TAKE, crate::decision::REFUSE], question);
        }
        REQUIRED.into_iter().for_each(|fields| record.require(fields));
        Machine { id, name, plant_id: self.plant.id.to_owned(), speed_permille: 1000, ..Machine::default() }
    }

    fn capabilities(&self, record: &Record, machine: &mut Machine) {
        set(&mut machine.axes, record.count(Field::Axes, 2..=9));
        set(&mut machine.envelope, record.size(values::size).map(Some));
        set(&mut machine.mass_max_g, record.mass_g(Rounding::Down));
        set(&mut machine.tolerance_um, record.tolerance_um(Rounding::Up));
        if !is_exported(record, Field::Material, &machine.materials) {
            set(&mut machine.materials, record.parse(Field::Material, |text| self.material_list(text)));
            for name in machine
                .materials
                .iter()
                .filter(|name| record.has(Field::Material) && self.materials.id(name).is_none())
            {
                record.note(msg!(
                    "table-material-unknown",
                    "the material '{name}' is not a name in the catalogue; check its spelling",
                    name = excerpt(name)
                ));
            }
        }
        set_list(record, Field::Certificates, &mut machine.certificates);
        set(&mut machine.speed_permille, record.speed_permille());
    }

    /// Materials are also separated by slashes, and by spaces if every word is a material.
    fn material_list(&self, text: &str) -> Result<Vec<String>, Message> {
        let text = ["。", ".", "…", "等材料", "等材质", "等", "etc", "and so on"]
            .iter()
            .fold(text, |text, ending| text.trim_end_matches(ending).trim_end());
        let is_known = |name: &str| self.materials.id(name).is_some();
        let split = |item: String| match item {
            _ if is_known(&item) => vec![item],
            _ if item.split_whitespace().all(is_known) => {
                item.split_whitespace().map(str::to_owned).collect()
            }
            _ => values::list(
                &item.replace("以及", ",").replace(" and ", ",").replace(['/', '／', '|', '和', '及'], ","),
            ),
        };
        let names = cell::names(&values::list(text).into_iter().flat_map(split).collect::<Vec<_>>())?;
        if names.is_empty() {
            Err(msg!("table-expected-material", "at least one material"))
        } else {
            Ok(names)
        }
    }

    /// Fills in what a new machine's row leaves out.
    fn defaults(&self, record: &Record, machine: &mut Machine) {
        if machine.axes == 0 {
            machine.axes = axes_in_name(record).unwrap_or(0);
        }
        if machine.axes == 0 {
            machine.axes = match self.names.classes.id(&machine.class_name) {
                Some("five-axis") => 5,
                Some("lathe") => 2,
                _ => 3,
            };
            record.note(msg!(
                "table-default-axes",
                "default axes: 5 for five-axis machines, 2 for lathes, otherwise 3"
            ));
        }
        if machine.mass_max_g == 0 {
            machine.mass_max_g = 100_000;
            record.note(msg!("table-default-max-mass", "default max mass: 100 kg"));
        }
        if machine.tolerance_um == 0 {
            machine.tolerance_um = 50;
            record.note(msg!("table-default-tolerance", "default tolerance: 0.05 mm"));
        }
        if machine.materials.is_empty() {
            machine.materials = vec!["aluminium".to_owned(), "steel".to_owned()];
            record.note(msg!("table-default-materials", "default materials: aluminium and steel"));
        }
        if !record.has(Field::SetupRate) {
            machine.setup_rate_fen_per_hour = machine.rate_fen_per_hour;
            record.note(msg!("table-default-setup-rate", "default setup rate: the machine's rate"));
        }
        if !record.has(Field::Changeover) {
            record.note(msg!(
                "table-default-changeover",
                "default changeover: none, besides each order's own setup"
            ));
        }
        if machine.power.is_none() {
            machine.power = Some(Default::default());
            record.note(msg!(
                "table-default-power",
                "default power: 0, so quotes show no energy for the machine, and its carbon is at best an estimate"
            ));
        }
    }

    fn lending(&self, record: &Record, machine: Machine, is_new: bool) -> ImportedMachine {
        let offer = imported_offer(self.plant.offers, &machine.id);
        let notice_s =
            record.duration_s(Field::Notice, 31).or(offer.map(|offer| offer.notice_s)).unwrap_or(0);
        let mut row = ImportedMachine { machine: Some(machine), notice_s, ..ImportedMachine::default() };
        let word = record.raw(Field::Shifts).map(|cell| key(&cell.text));
        match word.as_deref() {
            Some(PLANT_SHIFTS | "plantshifts" | "calendar" | "工厂日历" | "按工厂日历" | "工厂班次") => {
                row.lend_plant_shifts = true
            }
            Some(NO_SHIFTS | "无" | "不共享") if offer.is_some() => {
                record.note(msg!(
                    "table-still-lent",
                    "an import does not stop lending a machine; use 'millpool offers withdraw'"
                ));
            }
            Some(NO_SHIFTS | "无" | "不共享") => {}
            _ if [Field::Shifts, Field::MoreShifts, Field::Start, Field::End]
                .iter()
                .any(|field| record.has(*field)) =>
            {
                row.shifts = working_hours::shifts(record, Some(Field::Days)).unwrap_or_default();
            }
            _ if is_new => {
                row.lend_plant_shifts = true;
                record.note(msg!(
                    "table-default-shifts",
                    "default shifts: those of the plant's calendar ('millpool import calendar')"
                ));
            }
            // The offer is repeated, so that a new notice takes effect.
            _ => {
                row.shifts = offer.map(|offer| offer.shifts.clone()).unwrap_or_default();
                row.lend_plant_shifts = offer.is_some() && row.shifts.is_empty();
            }
        }
        let has_hours =
            [Field::Shifts, Field::MoreShifts, Field::Start].iter().any(|field| record.has(*field));
        if row.lend_plant_shifts || !has_hours {
            self.limit_to_weekdays(record, &mut row);
        }
        row
    }

    /// Lends a machine only on the row's weekdays, in its present hours or else in the plant's.
    fn limit_to_weekdays(&self, record: &Record, row: &mut ImportedMachine) {
        let is_unlent = record.raw(Field::Shifts).is_some_and(|cell| is_one_of(&cell.text, "none 无"));
        let read = |text: &str| values::shift(&format!("{} 0:00-24:00", working_hours::weekdays(text)?));
        let Some(Shift { weekdays, .. }) = record.parse(Field::Days, read).filter(|_| !is_unlent) else {
            return;
        };
        let mut shifts = Vec::<Shift>::new();
        let is_on = |shifts: &[Shift], day: &u32| shifts.iter().any(|shift| shift.weekdays.contains(day));
        let usual =
            if weekdays.iter().all(|day| is_on(&row.shifts, day)) { &row.shifts } else { self.plant_shifts };
        for shift in usual {
            let days: Vec<u32> =
                shift.weekdays.iter().copied().filter(|day| weekdays.contains(day)).collect();
            shifts.extend((!days.is_empty()).then_some(Shift { weekdays: days, ..*shift }));
        }
        if !weekdays.iter().all(|day| is_on(&shifts, day)) {
            record.problem(Field::Days, msg!("table-weekdays-without-hours", "the plant's calendar has no hours on some of these weekdays; add a column 'shifts', or import the calendar first"));
        } else if !row.lend_plant_shifts || shifts != self.plant_shifts {
            (row.shifts, row.lend_plant_shifts) = (shifts, false);
        }
    }
}

/// The number of axes in a type or name such as 四轴加工中心 or "4-axis mill".
fn axes_in_name(record: &Record) -> Option<u32> {
    record.texts(Field::Class).chain(record.texts(Field::Name)).find_map(|name| {
        let says = |(axes, word): &(u32, &str)| {
            mentions(name, &format!("{axes}轴 {axes}ax {word}")) && !name.contains(['+', '承'])
        };
        (3..)
            .zip(["三轴 threeax", "四轴 fourax", "五轴 fiveax", "六轴 sixax"])
            .find(says)
            .map(|(axes, _)| axes)
    })
}

/// Whether a cell is the export of a list. Such a cell is not split again, because a stored name may contain a separator.
fn is_exported(record: &Record, field: Field, list: &[String]) -> bool {
    record.raw(field).is_some_and(|cell| *cell.text == list.join(", "))
}

/// A blank cell keeps the list, and a placeholder such as `none` empties it.
fn set_list(record: &Record, field: Field, list: &mut Vec<String>) {
    if record.raw(field).is_some() && !is_exported(record, field, list) {
        *list = record.list(field).unwrap_or_default();
    }
}

/// Changeover times as an export writes them.
pub(crate) fn changeover_list(machine: &Machine) -> Vec<String> {
    machine
        .changeovers
        .iter()
        .map(|pair| format!("{}>{}={}min", pair.from, pair.to, pair.seconds / 60))
        .collect()
}

fn setups(record: &Record, machine: &mut Machine) {
    set_list(record, Field::Family, &mut machine.setup_families);
    set(
        &mut machine.changeover_default_s,
        record.duration_s(Field::Changeover, 1).map(|s| s.next_multiple_of(60)),
    );
    let families = &machine.setup_families;
    if record.raw(Field::Changeovers).is_none() {
        machine.changeovers.retain(|pair| families.contains(&pair.from) && families.contains(&pair.to));
    } else if !is_exported(record, Field::Changeovers, &changeover_list(machine)) {
        let pair = |text: &String| {
            let (families, time) = text.split_once('=')?;
            let (from, to) = families.split_once('>')?;
            let seconds = values::duration_s(time).ok()?;
            Some(Changeover { from: from.trim().to_owned(), to: to.trim().to_owned(), seconds })
        };
        let pairs = |text: &str| values::list(text).iter().map(pair).collect::<Option<_>>();
        let accepted = || {
            msg!("table-expected-changeovers", "FROM>TO=TIME for each pair, e.g. F1>F2=45min, F2>F1=20min")
        };
        machine.changeovers =
            record.parse(Field::Changeovers, |text| pairs(text).ok_or_else(accepted)).unwrap_or_default();
    }
    if record.raw(Field::InitialFamily).is_some() || !families.contains(&machine.initial_family) {
        machine.initial_family = record.text(Field::InitialFamily, 40).unwrap_or_default();
    }
}

fn prices_and_power(record: &Record, machine: &mut Machine) {
    crate::price_units::check(record);
    for (field, rate) in [
        (Field::Rate, &mut machine.rate_fen_per_hour),
        (Field::SetupRate, &mut machine.setup_rate_fen_per_hour),
    ] {
        set(rate, record.money_fen(field));
        if *rate > 100_000_000 {
            record.problem(field, msg!("table-rate-high", "the rate is above the limit of 1,000,000 CNY/h"));
        }
    }
    let [idle, setup, cutting] =
        [Field::IdlePower, Field::SetupPower, Field::CuttingPower].map(|field| record.power_w(field));
    if idle.or(setup).or(cutting).is_some() {
        let power = machine.power.get_or_insert_default();
        set(&mut power.idle_w, idle);
        set(&mut power.setup_w, setup);
        set(&mut power.cutting_w, cutting);
    }
}
