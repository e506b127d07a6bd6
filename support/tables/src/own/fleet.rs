//! The machines and groups that a routing names, and those to create.

use crate::catalogue::Names;
use crate::cell::{self, Record};
use crate::columns::{Field as F, Role};
use crate::decision::{Basis, OUTSIDE, Options, SKIP};
use crate::findings::{Findings, Suggestion};
use crate::mapping::Topic;
use crate::text::{excerpt, fold};
use crate::words::{is_one_of, says_outsourced};
use crate::{selection, values, working_hours};
use millpool_messages::{Message, msg};
use millpool_proto::v1::{
    BoardMachine, Catalogue, OwnChoice, OwnChoiceKind as Kind, OwnMachine, OwnOrder, Shift,
};
use std::collections::{HashMap, HashSet};

const GROUPS_MAX: usize = 64;
const SHIFTS_MAX: usize = 1000;

/// Where a step is done.
pub(super) enum Place {
    Machines(Vec<OwnChoice>),
    Outside,
    Skipped,
}

pub(super) struct Fleet<'a> {
    present: &'a [BoardMachine],
    classes: Names<'a>,
    /// The plant's machines, followed by new ones, which have no id.
    machines: Vec<OwnMachine>,
    /// Indices by the key of each id, name and former name.
    by_name: HashMap<String, usize>,
    /// Groups by their key.
    groups: HashMap<String, String>,
    /// Shifts by the key of a machine or group. The empty key has those of every new machine.
    shifts: HashMap<String, Vec<Shift>>,
}

fn key(name: &str) -> String {
    fold(name).split_whitespace().collect()
}

/// Whether a text says that no machine has been chosen.
pub(super) fn is_unassigned(text: &str) -> bool {
    is_one_of(text, "待定 未定 待分配 未分配 未指定 待排 待安排 暂无 tbd tba unassigned")
}

/// The names in a cell.
pub(super) fn names_in(record: &Record, text: &str) -> Result<Vec<String>, Message> {
    let items = values::list(&text.replace("或者", ",").replace(" or ", ",").replace(['|', '或'], ","));
    let names = items.iter().flat_map(|item| split_at_slashes(record, item));
    names.filter(|name| !is_unassigned(name)).map(|name| cell::name(&name, 95)).collect()
}

/// `M1/M2` and `1#/2#` are two machines. `CNC1/2` is a question, because a model such as `CK6140/1000` looks the same.
fn split_at_slashes(record: &Record, text: &str) -> Vec<String> {
    let items: Vec<_> = text.split('/').map(str::trim).collect();
    let is_bare = |item: &str| item.chars().all(char::is_numeric);
    let stem = items[0].trim_end_matches(char::is_numeric);
    let is_list = items.len() > 1
        && stem.len() < 100
        && items.iter().all(|item| item.contains(char::is_numeric))
        && (!items.iter().any(|item| is_bare(item)) || {
            let question =
                msg!("table-ask-slash", "does '{text}' name several machines, or one?", text = excerpt(text));
            let answers = if items[1].len() < 3 {
                &["several-machines", "one-machine"]
            } else {
                &["one-machine", "several-machines"]
            };
            record.guess("machine-slashes", F::Machine, answers, question) == "several-machines"
        });
    if !is_list {
        return vec![text.to_owned()];
    }
    items.iter().map(|item| format!("{}{item}", if is_bare(item) { stem } else { "" })).collect()
}

/// The mapping's replacement for a name, if it has one.
fn renamed<'n>(record: &'n Record, name: &'n str) -> &'n str {
    record.findings.mapping.get(Topic::Machines, name).filter(|answer| !answer.is_empty()).unwrap_or(name)
}

impl<'a> Fleet<'a> {
    pub fn new(present: &'a [BoardMachine], catalogue: &'a Catalogue, records: &[Record]) -> Self {
        let machines: Vec<_> = present.iter().map(|row| row.machine.clone().unwrap_or_default()).collect();
        let groups: HashMap<_, _> = machines
            .iter()
            .flat_map(|machine| &machine.groups)
            .map(|group| (key(group), group.clone()))
            .collect();

        let mut by_name: HashMap<_, _> = machines
            .iter()
            .enumerate()
            .flat_map(|(at, machine)| [(key(&machine.name), at), (key(&machine.id), at)])
            .collect();
        for (at, row) in present.iter().enumerate() {
            for former in row.former_names.iter().map(|name| key(name)).filter(|it| !groups.contains_key(it))
            {
                by_name.entry(former).or_insert(at);
            }
        }

        let mut fleet = Self {
            present,
            classes: Names::classes(catalogue),
            machines,
            by_name,
            groups,
            shifts: HashMap::new(),
        };
        let of = |role| records.iter().filter(move |record| record.source.header.role == role);
        of(Role::Machines).filter(|record| selection::is_taken(record)).for_each(|record| fleet.list(record));
        of(Role::Main).chain(of(Role::Routing)).for_each(|record| fleet.group_named(record));
        fleet.read_shifts(of(Role::Shifts).chain(of(Role::Machines)));
        if let Some(first) =
            of(Role::Main).next().filter(|first| !fleet.shifts.contains_key("") && first.fill(F::Shifts))
        {
            fleet.shifts.extend(first.parse(F::Shifts, values::shifts).map(|shifts| (String::new(), shifts)));
        }
        fleet
    }

    fn machine(&mut self, name: &str) -> usize {
        *self.by_name.entry(key(name)).or_insert_with(|| {
            self.machines.push(OwnMachine { name: name.to_owned(), ..OwnMachine::default() });
            self.machines.len() - 1
        })
    }

    fn join(&mut self, at: usize, groups: &[String]) {
        for group in groups {
            let (group, joined) = (
                self.groups.entry(key(group)).or_insert_with(|| group.clone()),
                &mut self.machines[at].groups,
            );
            joined.extend((!joined.contains(group) && joined.len() < GROUPS_MAX).then(|| group.clone()));
        }
    }

    /// Reads a row of a machine list. One that counts several machines becomes a group.
    fn list(&mut self, record: &Record) {
        let named =
            record.texts(F::Group).filter_map(|text| record.parse(F::Group, |_| names_in(record, text)));
        let mut groups: Vec<_> = named.flatten().collect();
        let Some(name) = record.text(F::Machine, 95).or_else(|| groups.first().cloned()) else { return };
        if let Some(count @ 2..) = record.count(F::Quantity, 0..=100) {
            groups.extend(record.texts(F::Machine).map(|name| cell::clipped(name, 95)));
            for number in 1..=count {
                let at = self.machine(&format!("{name}-{number}"));
                self.join(at, &groups);
            }
            return;
        }
        let has_id = |alias: &str| {
            self.machines[..self.present.len()].iter().position(|machine| machine.id == key(alias))
        };
        let at = record.texts(F::Machine).find_map(has_id).unwrap_or_else(|| self.machine(&name));
        for alias in record.texts(F::Machine) {
            // A name that several machines share is a group.
            let first = *self.by_name.entry(key(alias)).or_insert(at);
            if first != at {
                groups.push(cell::clipped(alias, 95));
                self.join(first, &groups[groups.len() - 1..]);
            }
        }
        self.join(at, &groups);
    }

    /// Puts the machines that a step names into the group that it names.
    fn group_named(&mut self, record: &Record) {
        let Some((machines, group)) = record.cell(F::Machine).zip(record.cell(F::Group)) else { return };
        for name in names_in(record, &machines.text).unwrap_or_default() {
            if renamed(record, &name) == name
                && !says_outsourced(&name)
                && !self.groups.contains_key(&key(&name))
                && key(&name) != key(&group.text)
            {
                let at = self.machine(&name);
                self.join(at, &names_in(record, &group.text).unwrap_or_default());
            }
        }
    }

    fn read_shifts<'r>(&mut self, records: impl Iterator<Item = &'r Record<'r>>) {
        let mut above = None;
        for record in records.filter(|record| record.has(F::Shifts) || record.has(F::Start)) {
            let owner = record
                .cell(F::Machine)
                .or(record.cell(F::Group))
                .map(|cell| key(&cell.text))
                .unwrap_or_default();
            let name = (owner.clone(), record.folded(F::Name), record.folded(F::Days));
            let shifts = self.shifts.entry(owner).or_default();
            for mut shift in working_hours::shifts(record, Some(F::Days)).unwrap_or_default() {
                // The second half of a night shift is on the next day.
                let continues = name.1.is_some() && above.as_ref() == Some(&name);
                if continues
                    && shifts.last().is_some_and(|last| {
                        last.weekdays == shift.weekdays && last.start_minute > shift.start_minute + 720
                    })
                {
                    shift.weekdays = values::days_later(&shift.weekdays, 1);
                }
                shift.end_minute = (shift.end_minute + 1439) % 1440 + 1;
                shifts.extend((shifts.len() < SHIFTS_MAX && !shifts.contains(&shift)).then_some(shift));
            }
            above = Some(name);
        }
    }

    /// The present name of the plant's machine with this id, name or former name.
    pub fn present_name(&self, name: &str) -> Option<&str> {
        let at = self.by_name.get(&key(name)).filter(|at| **at < self.present.len())?;
        Some(&self.machines[*at].name)
    }

    /// Whether a name is one of the plant's machines, a group or a class.
    pub fn knows(&self, name: &str) -> bool {
        self.present_name(name).is_some() || self.find(name).is_some_and(|it| it.kind() != Kind::Machine)
    }

    /// The machine with the first name.
    pub fn any_machine(&self) -> Option<OwnChoice> {
        self.find(self.machines.iter().map(|machine| &machine.name).min()?)
    }

    pub fn find(&self, name: &str) -> Option<OwnChoice> {
        let class = || {
            self.classes.id(name).filter(|class| {
                self.present.iter().any(|row| self.classes.id(&row.class_name) == Some(class))
            })
        };
        let (kind, name) = match (self.groups.get(&key(name)), self.by_name.get(&key(name))) {
            (Some(group), _) => (Kind::Group, group.as_str()),
            (_, Some(at))
                if *at < self.present.len()
                    && self.by_name.get(&key(&self.machines[*at].name)) != Some(at) =>
            {
                (Kind::Machine, self.machines[*at].id.as_str())
            }
            (_, Some(at)) => (Kind::Machine, self.machines[*at].name.as_str()),
            _ => (Kind::Class, class()?),
        };
        Some(OwnChoice { name: name.to_owned(), kind: kind.into(), ..OwnChoice::default() })
    }

    /// What a cell names. An unknown name becomes a machine, unless the mapping says otherwise.
    pub fn place(&mut self, record: &Record, field: F) -> Place {
        let is_whole =
            |text: &str| matches!(field, F::Process | F::Operation) || self.by_name.contains_key(&key(text));
        let names = record.parse(field, |text| {
            if is_whole(text) { Ok(vec![cell::name(text, 100)?]) } else { names_in(record, text) }
        });
        let (mut choices, mut otherwise) = (Vec::new(), Place::Skipped);
        let more =
            record.texts(F::MoreMachines).filter_map(|text| record.parse(field, |_| names_in(record, text)));
        let is_readable = names.is_some();
        let names: Vec<_> = names.into_iter().chain(more).flatten().collect();
        if is_readable && names.is_empty() {
            record.problem(
                field,
                msg!("table-machine-unassigned", "the step has no machine yet; name a machine or a group"),
            );
        }
        for name in names {
            let answer = record.findings.decide(Topic::Machines, &name, || Suggestion {
                value: if says_outsourced(&name) { OUTSIDE } else { &name }.to_owned(),
                question: None,
                options: Options::Text,
                basis: Basis::Evidence,
                place: record.source.place(record.source.header.column(field)),
                samples: Vec::new(),
            });
            let targets = match answer.as_str() {
                SKIP | "跳过" => {
                    record.note(msg!(
                        "table-step-skipped",
                        "the step '{name}' is skipped",
                        name = excerpt(&name)
                    ));
                    continue;
                }
                OUTSIDE | "外协" => {
                    otherwise = Place::Outside;
                    continue;
                }
                same if same.is_empty() || same == name => vec![name],
                others => record.parse(field, |_| names_in(record, others)).unwrap_or_default(),
            };
            for target in targets {
                if self.find(&target).is_none() {
                    self.machine(&target);
                }
                choices.extend(self.find(&target));
            }
        }
        if choices.is_empty() { otherwise } else { Place::Machines(choices) }
    }

    /// The machines that these orders need and that are new or have changed.
    pub fn changes(self, plant_id: &str, orders: &[OwnOrder], findings: &Findings) -> Vec<OwnMachine> {
        let used: HashSet<_> = orders
            .iter()
            .flat_map(|order| &order.steps)
            .flat_map(|step| &step.choices)
            .map(|choice| &choice.name)
            .collect();
        let own_shifts: HashMap<_, _> = self
            .shifts
            .iter()
            .filter(|(name, _)| !name.is_empty())
            .filter_map(|(name, shifts)| Some((*self.by_name.get(name)?, shifts)))
            .collect();
        let mut changes = Vec::new();
        for (at, mut machine) in self.machines.into_iter().enumerate() {
            let old = self.present.get(at).and_then(|row| row.machine.as_ref());
            let of_group = machine.groups.iter().find_map(|group| self.shifts.get(&key(group)));
            if let Some(shifts) =
                own_shifts.get(&at).copied().or(of_group).or(self.shifts.get("").filter(|_| old.is_none()))
            {
                machine.shifts.clone_from(shifts);
            }
            if old != Some(&machine)
                && machine.groups.iter().chain([&machine.name, &machine.id]).any(|name| used.contains(name))
            {
                changes.push(OwnMachine { plant_id: plant_id.to_owned(), ..machine });
            }
        }
        let new: Vec<_> = changes
            .iter()
            .filter(|machine| machine.id.is_empty())
            .map(|machine| machine.name.as_str())
            .collect();
        if !new.is_empty() {
            findings.note(
                0,
                msg!(
                    "table-new-machines",
                    "new machines ({count}): {names}",
                    count = new.len(),
                    names = excerpt(&new.join(", "))
                ),
            );
        }
        changes
    }
}
