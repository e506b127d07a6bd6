//! Steps and links of own orders as people type them.

use super::{keyed, step_numbers};
use millpool_messages::Message;
use millpool_proto::v1::{Machine, OwnChoice, OwnLink, OwnNeed, OwnStep};
use millpool_tables::export::step_name;
use millpool_tables::text::fold;
use millpool_tables::values;

const STEP: &str = "machines and then key=value, e.g. 'lathe-1,lathe-2 setup=20m run=2m'";
const KEYS: &str = "name=, number=, setup=, run=, per=, lot=, batch=, wait=, workdays=, outside=, share=, \
    family=, machines=, fixture=, die=, setter= or pause=";
/// Most machines that make one step at once.
const MACHINES_MAX: u32 = 16;

/// The value that removes a step's fixtures or setters.
const NONE: &str = "-";

/// What identifies a known step, the most certain first.
const IDENTITIES: [fn(&OwnStep, &OwnStep) -> bool; 3] = [
    |new, old| !new.number.is_empty() && new.number == old.number,
    |new, old| !new.name.is_empty() && (new.name == old.name || new.name == step_name(old)),
    |new, old| new.choices.iter().map(|it| &it.name).eq(old.choices.iter().map(|it| &it.name)),
];

/// One `--step`. Names and values may have several words.
#[derive(Clone, Debug)]
pub(super) struct Stated {
    /// The step, with nothing but the stated values.
    alone: OwnStep,
    settings: Vec<String>,
}

impl Stated {
    pub(super) fn read(text: &str) -> Result<Self, String> {
        let (machines, settings) = keyed::split(text);
        let choices =
            values::list(&machines).iter().map(|machine| choice(machine)).collect::<Result<_, _>>()?;
        let mut alone = OwnStep { choices, ..OwnStep::default() };
        if alone.choices.is_empty() {
            return Err(format!("expected {STEP}"));
        }

        settings.iter().try_for_each(|setting| set(&mut alone, setting))?;
        Ok(Self { alone, settings })
    }

    /// The same with ids for the machines that the `known` route uses, because a stored step has no names.
    pub(super) fn with_ids(&self, machines: &[Machine], known: &[OwnStep]) -> Self {
        let is_used = |id: &str| known.iter().flat_map(|step| &step.choices).any(|choice| choice.name == id);
        let mut stated = self.clone();

        for choice in stated.alone.choices.iter_mut().filter(|choice| !is_used(&choice.name)) {
            if let Some(machine) = machines.iter().find(|it| it.name == choice.name && is_used(&it.id)) {
                choice.name.clone_from(&machine.id);
            }
        }
        stated
    }

    fn states(&self, key: &str) -> bool {
        self.settings
            .iter()
            .filter_map(|setting| setting.split_once('='))
            .any(|(stated, _)| fold(stated) == key)
    }

    /// A known step with the stated values.
    fn over(&self, known: &OwnStep) -> Result<OwnStep, String> {
        let choices = self.alone.choices.iter().map(|choice| self.choice_over(choice, known)).collect();
        let mut step = OwnStep { choices, ..known.clone() };

        // Either time replaces the other, unless the step has both.
        if (self.states("run") || self.states("lot")) && (known.cycle_ms == 0 || known.lot_s == 0) {
            step.cycle_ms = 0;
            step.lot_s = 0;
        }

        let states_fixtures = self.states("fixture") || self.states("die");
        step.needs.retain(|need| if need.is_setup_only { !self.states("setter") } else { !states_fixtures });
        self.settings.iter().try_for_each(|setting| set(&mut step, setting))?;

        // The next import looks for the name with its number.
        if step.number == known.number && step.name == step_name(known) {
            step.name.clone_from(&known.name);
        }

        if [step.setup_s, step.cycle_ms, step.lot_s] == [0; 3]
            && step.choices.iter().any(|it| it.cycle_ms.is_none())
        {
            return Err(format!("run= missing (or lot= for the whole quantity); expected {STEP}"));
        }
        Ok(step)
    }

    /// A machine keeps its own times, unless they are stated for it or for the whole step.
    fn choice_over(&self, choice: &OwnChoice, known: &OwnStep) -> OwnChoice {
        let old = known.choices.iter().find(|old| old.name == choice.name).unwrap_or(choice);

        OwnChoice {
            cycle_ms: choice.cycle_ms.or(old.cycle_ms.filter(|_| !self.states("run") && !self.states("lot"))),
            setup_s: old.setup_s.filter(|_| !self.states("setup")),
            pieces_per_cycle: old.pieces_per_cycle.filter(|_| !self.states("per")),
            ..old.clone()
        }
    }
}

/// Reads one `--step` as a new step.
pub fn read(text: &str) -> Result<OwnStep, String> {
    Stated::read(text)?.over(&OwnStep::default())
}

/// The stated route, in which known steps keep what is not stated, and new ones are numbered like their neighbours.
pub(super) fn route(stated: &[Stated], known: &[OwnStep]) -> Result<Vec<OwnStep>, String> {
    let new = OwnStep::default();
    let origins = origins(stated, known);
    let mut steps = Vec::new();

    for (step, origin) in stated.iter().zip(&origins) {
        let step = step.over(origin.map_or(&new, |index| &known[index]));
        steps.push(step.map_err(|why| format!("--step {}: {why}", steps.len() + 1))?);
    }

    for index in (0..steps.len()).filter(|index| origins[*index].is_none()) {
        step_numbers::fill(&mut steps, index);
    }
    Ok(steps)
}

/// For each stated step, the index of the known step that it restates. Positions count only in a route of the same length.
fn origins(stated: &[Stated], known: &[OwnStep]) -> Vec<Option<usize>> {
    let has_same_length = stated.len() == known.len();
    let mut origins = vec![None; stated.len()];
    let mut pair_if = |fits: &dyn Fn(usize, usize) -> bool| {
        for new in 0..stated.len() {
            let free = (0..known.len()).find(|old| !origins.contains(&Some(*old)) && fits(new, *old));
            origins[new] = origins[new].or(free);
        }
    };

    for is_same in IDENTITIES {
        pair_if(&|new, old| has_same_length && new == old && is_same(&stated[new].alone, &known[old]));
        pair_if(&|new, old| is_same(&stated[new].alone, &known[old]));
    }
    pair_if(&|new, old| has_same_length && new == old);
    origins
}

fn choice(text: &str) -> Result<OwnChoice, String> {
    let (name, cycle_ms) = timed(text, values::duration_ms)?;
    Ok(OwnChoice { name, cycle_ms, ..OwnChoice::default() })
}

fn set(step: &mut OwnStep, part: &str) -> Result<(), String> {
    let (key, value) = part.split_once('=').unwrap_or((part, ""));
    let bad = |accepted: Message| format!("{key} '{value}' is not {accepted}");
    match fold(key).as_str() {
        "name" => step.name = value.to_owned(),
        "number" => step.number = value.to_owned(),
        "setup" => step.setup_s = values::duration_s(value).map_err(bad)?,
        "run" => step.cycle_ms = values::duration_ms(value).map_err(bad)?,
        "per" => step.pieces_per_cycle = values::count(value).map_err(bad)?,
        "lot" => step.lot_s = values::duration_s(value).map_err(bad)?,
        "batch" => step.transfer_batch = values::count(value).map_err(bad)?,
        "wait" => step.wait_s = values::duration_s(value).map_err(bad)?,
        "workdays" => step.waits_working_days = yes_or_no(value).map_err(bad)?,
        "outside" => step.outside_step = value.to_owned(),
        "share" => step.shares_setup = yes_or_no(value).map_err(bad)?,
        "family" => step.setup_family = value.to_owned(),
        "machines" => step.machines_max = machines_max(value).map_err(bad)?,
        "fixture" | "die" => step.needs.extend(needs(value, false).map_err(bad)?),
        "setter" => step.needs.extend(needs(value, true).map_err(bad)?),
        "pause" => step.whole_cycles = !yes_or_no(value).map_err(bad)?,
        _ => return Err(format!("'{part}' is not {KEYS}")),
    }
    Ok(())
}

fn yes_or_no(text: &str) -> Result<bool, Message> {
    match fold(text).as_str() {
        "yes" | "true" | "是" => Ok(true),
        "no" | "false" | "never" | "否" => Ok(false),
        _ => Err(Message::verbatim("yes or no")),
    }
}

fn machines_max(text: &str) -> Result<u32, Message> {
    let count = values::count(text).ok().filter(|count| (1..=MACHINES_MAX).contains(count));
    count.ok_or_else(|| Message::verbatim(format!("a number from 1 to {MACHINES_MAX}")))
}

fn needs(text: &str, is_setup_only: bool) -> Result<Vec<OwnNeed>, Message> {
    if text == NONE {
        return Ok(Vec::new());
    }

    let names = values::list(text);
    if names.is_empty() {
        return Err(Message::verbatim("a resource's name; 'millpool own resource list' shows them"));
    }
    Ok(names.into_iter().map(|resource| OwnNeed { resource, is_setup_only }).collect())
}

/// Reads `ORDER[@LAG]`.
pub(super) fn order_link(text: &str) -> Result<OwnLink, String> {
    let (reference, lag_s) = timed(text, values::duration_s)?;
    Ok(OwnLink { reference, lag_s: lag_s.unwrap_or(0), ..OwnLink::default() })
}

/// Reads `BOOKING[@LAG]`.
pub(super) fn booking_link(text: &str) -> Result<OwnLink, String> {
    let OwnLink { reference, lag_s, .. } = order_link(text)?;
    Ok(OwnLink { booking_id: reference, lag_s, ..OwnLink::default() })
}

/// Splits `NAME[@DURATION]`.
fn timed(text: &str, duration: fn(&str) -> Result<u32, Message>) -> Result<(String, Option<u32>), String> {
    let Some((name, time)) = text.rsplit_once('@') else { return Ok((text.to_owned(), None)) };
    let time = duration(time).map_err(|accepted| format!("'{time}' after @ is not {accepted}"))?;
    Ok((name.trim().to_owned(), Some(time)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_step_has_machines_with_their_own_times_and_values_of_several_words() {
        let step = read(
            "Lathe 1，车床@90s name=rough turn setup＝20m run=7.5s per=2 lot=1h batch=60 wait=2d outside=heat treatment",
        );
        let choice = |name: &str, cycle_ms| OwnChoice { name: name.into(), cycle_ms, ..Default::default() };
        let expected = OwnStep {
            name: "rough turn".into(),
            choices: vec![choice("Lathe 1", None), choice("车床", Some(90_000))],
            setup_s: 1200,
            cycle_ms: 7500,
            pieces_per_cycle: 2,
            lot_s: 3600,
            transfer_batch: 60,
            wait_s: 172_800,
            outside_step: "heat treatment".into(),
            ..OwnStep::default()
        };
        assert_eq!(step, Ok(expected));
    }

    #[test]
    fn quotes_around_a_value_are_not_part_of_it() {
        for (typed, name) in [("\"10 车\"", "10 车"), ("“10 车”", "10 车"), ("bore 2\"", "bore 2\"")]
        {
            assert_eq!(read(&format!("lathe name={typed} run=1m")).unwrap().name, name);
        }
    }

    #[test]
    fn a_step_has_constraints() {
        let step = read("mill run=2m share=yes family=D 40 machines=3 fixture=J1、J2 setter=Li Wei pause=no")
            .unwrap();

        assert!(step.shares_setup && step.whole_cycles);
        assert_eq!(step.setup_family, "D 40");
        assert_eq!(step.machines_max, 3);
        let needs: Vec<_> =
            step.needs.iter().map(|need| (need.resource.as_str(), need.is_setup_only)).collect();
        assert_eq!(needs, [("J1", false), ("J2", false), ("Li Wei", true)]);
    }

    #[test]
    fn a_restated_route_keeps_what_it_leaves_out() {
        let saw = "saw number=10 lot=1h";
        let mill = "mill number=20 name=20 铣 setup=1h run=2m wait=2d workdays=yes outside=plating setter=Li fixture=J1";
        let known = [saw, mill].map(|text| read(text).unwrap());

        for (stated, expected) in [
            (vec!["saw", "mill"], vec![saw, mill]),
            (vec!["mill", "drill run=1m", "saw"], vec![mill, "drill number=30 run=1m", saw]),
            (vec!["saw", "drill run=1m", "mill"], vec![saw, "drill number=15 run=1m", mill]),
            (vec!["mill workdays=no"], vec![&mill.replace("workdays=yes", "")]),
            (vec!["laser run=1m", "mill"], vec!["laser number=10 run=1m", mill]),
            (vec!["mill fixture=J2"], vec![&mill.replace("J1", "J2")]),
            (vec!["vmc name=铣 setter=-"], vec![&mill.replace("mill", "vmc").replace("setter=Li", "")]),
        ] {
            let stated: Vec<_> = stated.into_iter().map(|text| Stated::read(text).unwrap()).collect();
            assert_eq!(route(&stated, &known), expected.into_iter().map(read).collect());
        }
    }

    #[test]
    fn a_machine_s_name_finds_its_step_in_a_longer_route() {
        let machines = [Machine { id: "m1".into(), name: "Lathe".into(), ..Default::default() }];
        let known = [read("m1 number=20 run=2m").unwrap()];
        let stated =
            ["Saw run=1m", "Lathe"].map(|text| Stated::read(text).unwrap().with_ids(&machines, &known));

        assert_eq!(route(&stated, &known), Ok(vec![read("Saw number=5 run=1m").unwrap(), known[0].clone()]));
    }

    #[test]
    fn a_mistake_in_a_step_is_named() {
        for (text, named) in [
            ("", "expected machines"),
            ("run=2m", "expected machines"),
            ("saw,mill@2m", "run= missing"),
            ("saw run=fast", "run 'fast'"),
            ("saw machines=17", "machines '17' is not a number from 1 to 16"),
            ("saw pause=maybe", "pause 'maybe' is not yes or no"),
            ("saw fixture=", "a resource's name"),
            ("saw@soon", "'soon' after @"),
            ("saw speed=2", "'speed=2' is not name="),
        ] {
            assert!(read(text).unwrap_err().contains(named), "{text}");
        }
    }
}
