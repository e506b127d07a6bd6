//! How people name a step: by its position, the shop's number, its label or its name.

use super::draft::DraftArgs;
use super::lookup;
use super::step_labels::{label_in, number};
use crate::commands::Context;
use crate::failure::Failure;
use clap::Args;
use millpool_proto::v1::{OwnOrder, OwnPin, OwnStep, OwnStepView};
use millpool_tables::export::step_name;
use millpool_tables::text::fold;

#[derive(Args, Debug)]
pub(crate) struct StepArgs {
    /// The order's reference or id
    order: String,
    /// The step: its position from 1, its name, or the shop's number as in op10
    step: String,
    #[command(flatten)]
    pub(super) draft: DraftArgs,
}

/// A step of an open order.
pub(super) struct NamedStep {
    pub(super) order: OwnOrder,
    pub(super) index: u32,
    pub(super) view: OwnStepView,
}

impl StepArgs {
    pub(super) async fn find(&self, context: &mut Context<'_>) -> Result<NamedStep, Failure> {
        let (order, views) = lookup::open_order(&self.order, context).await?;
        let index = resolve(&self.step, &order, context)?;
        let view = views.into_iter().nth(index as usize).unwrap_or_default();

        Ok(NamedStep { order, index, view })
    }

    /// Like `find`, but an outside step's number also names the step before it.
    pub(super) async fn find_before_outside(&self, context: &mut Context<'_>) -> Result<NamedStep, Failure> {
        let (order, views) = lookup::open_order(&self.order, context).await?;
        let index = match resolve(&self.step, &order, context) {
            Ok(index) => index,
            Err(unknown) => before_outside(&self.step, &order).ok_or(unknown)?,
        };
        let view = views.into_iter().nth(index as usize).unwrap_or_default();

        Ok(NamedStep { order, index, view })
    }
}

impl NamedStep {
    /// A pin to a machine; an empty name removes the pin.
    pub(super) fn pin(&self, machine: String) -> OwnPin {
        OwnPin { reference: self.order.reference.clone(), step: self.index, machine, ..Default::default() }
    }
}

/// The index of the step that `text` names. Warns if a position is also another step's number.
pub(super) fn resolve(text: &str, order: &OwnOrder, context: &mut Context<'_>) -> Result<u32, Failure> {
    let index = index_of(text, order)?;

    if let Ok(other) = index_of(&format!("op{text}"), order)
        && other != index
    {
        context.output.notice(format!(
            "Step {text} is read as a position: '{}'. For '{}', write op{text}.",
            label_in(order, index),
            label_in(order, other)
        ))?;
    }
    Ok(index)
}

/// What to type for a step: its number if that is plain and names only this step, and otherwise its position.
pub(super) fn argument(order: &OwnOrder, index: u32) -> String {
    let own_number = order.steps.get(index as usize).map(|step| number(step, index)).unwrap_or_default();
    let is_plain = own_number.chars().all(|c| c.is_ascii_alphanumeric() || c == '.');
    let prefixed = format!("op{own_number}");

    [own_number, prefixed]
        .into_iter()
        .find(|text| is_plain && index_of(text, order) == Ok(index))
        .unwrap_or_else(|| (index + 1).to_string())
}

/// Positions come first, then the shop's numbers, and then names.
fn index_of(text: &str, order: &OwnOrder) -> Result<u32, String> {
    let count = order.steps.len() as u32;
    let wanted = fold(text);

    if let Ok(position) = wanted.parse::<u32>()
        && (1..=count).contains(&position)
    {
        return Ok(position - 1);
    }

    let mut matches: Vec<_> =
        (0..count).filter(|index| is_same_number(&order.steps[*index as usize].number, &wanted)).collect();
    if matches.is_empty() {
        matches = (0..count).filter(|index| is_named(order, *index, &wanted)).collect();
    }

    let problem = match matches[..] {
        [only] => return Ok(only),
        [] => "is unknown",
        _ => "fits several steps",
    };

    let steps: Vec<_> = (0..count).map(|index| listed(order, index)).collect();
    Err(format!("step '{text}' {problem}; {} has steps 1 to {count}: {}", order.reference, steps.join(", ")))
}

fn listed(order: &OwnOrder, index: u32) -> String {
    let label = label_in(order, index);
    match order.steps[index as usize].outside_step.as_str() {
        "" => format!("'{label}'"),
        outside => format!("'{label}' (then outside: '{outside}')"),
    }
}

fn bare_number(folded: &str) -> &str {
    folded.trim_start_matches("op").trim_start_matches("工序").trim()
}

/// Ignores a leading "op" and leading zeros.
fn is_same_number(number: &str, wanted: &str) -> bool {
    let folded = fold(number);
    let [own, wanted] = [folded.as_str(), wanted].map(bare_number);

    !own.is_empty() && !wanted.is_empty() && own.trim_start_matches('0') == wanted.trim_start_matches('0')
}

/// An outside step has no stored number, so any between those of its neighbours names it.
fn before_outside(text: &str, order: &OwnOrder) -> Option<u32> {
    let folded = fold(text);
    if order.steps.iter().any(|step| is_same_number(&step.number, &folded)) {
        return None;
    }

    let wanted: f64 = bare_number(&folded).parse().ok()?;
    let is_earlier =
        |step: &OwnStep| bare_number(&fold(&step.number)).parse::<f64>().is_ok_and(|it| it < wanted);

    let index = order.steps.iter().rposition(is_earlier)?;
    (!order.steps[index].outside_step.is_empty()).then_some(index as u32)
}

fn is_named(order: &OwnOrder, index: u32, wanted: &str) -> bool {
    let step = &order.steps[index as usize];
    let label = label_in(order, index);
    let names = [step_name(step), &step.outside_step, &label];
    let mut names = names.into_iter().chain(step.outside_step.split([' ', ',']));

    is_same_number(&number(step, index), wanted)
        || (!wanted.is_empty() && names.any(|name| fold(name) == wanted))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn order() -> OwnOrder {
        let step = |(number, name): (&str, &str)| OwnStep {
            number: number.into(),
            name: name.into(),
            ..Default::default()
        };
        let steps = [("0", "0 下料"), ("1", "turn"), ("0020", "turn")].map(step).into();
        OwnOrder { reference: "A".into(), steps, ..Default::default() }
    }

    #[test]
    fn a_position_comes_before_the_shop_s_number() {
        let numbers = [("0", 0), ("op1", 1), ("OP20", 2), ("20", 2)];
        let positions = [("1", 0), ("2", 1), ("3", 2)];
        let names = [("下料", 0), ("1 turn", 1)];

        for (text, index) in numbers.into_iter().chain(positions).chain(names) {
            assert_eq!(index_of(text, &order()), Ok(index), "{text}");
        }
    }

    #[test]
    fn a_route_without_numbers_counts_from_1() {
        let order = OwnOrder { steps: vec![OwnStep::default(); 2], ..order() };

        assert_eq!(["1", "op2", "2"].map(|text| index_of(text, &order)), [Ok(0), Ok(1), Ok(1)]);
        assert!(index_of("3", &order).unwrap_err().contains("has steps 1 to 2"));
    }

    #[test]
    fn a_suggested_argument_names_its_step() {
        let mut order = order();
        assert_eq!([0, 1, 2].map(|index| argument(&order, index)), ["0", "op1", "0020"]);

        order.steps[0].number = "20".into();
        order.steps[1].number = "a;b".into();
        assert_eq!([0, 1, 2].map(|index| argument(&order, index)), ["1", "2", "3"]);
    }

    #[test]
    fn a_process_or_a_vendor_names_the_step_before_it() {
        let mut order = order();
        order.steps[1].outside_step = "电镀 电镀厂".into();

        assert_eq!(index_of("电镀", &order), Ok(1));
        assert_eq!(index_of("电镀厂", &order), Ok(1));
        assert_eq!(
            ["op10", "op2", "op30"].map(|text| before_outside(text, &order)),
            [Some(1), Some(1), None]
        );
        assert!(index_of("paint", &order).unwrap_err().contains("'1 turn' (then outside: '电镀 电镀厂')"));
    }

    #[test]
    fn an_unknown_or_ambiguous_step_is_refused_with_the_route() {
        for (text, problem) in [("turn", "fits several steps"), ("4", "is unknown"), ("", "is unknown")] {
            let expected =
                format!("step '{text}' {problem}; A has steps 1 to 3: '0 下料', '1 turn', '0020 turn'");
            assert_eq!(index_of(text, &order()), Err(expected));
        }
    }
}
