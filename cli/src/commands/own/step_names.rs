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
        let index = resolve(&self.step, &order, context)
            .or_else(|why| before_outside(&self.step, &order).ok_or(why))?;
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

fn index_of(text: &str, order: &OwnOrder) -> Result<u32, String> {
    let count = order.steps.len() as u32;
    let wanted = fold(text);
    if let Some(position) = wanted.parse::<u32>().ok().filter(|position| (1..=count).contains(position)) {
        return Ok(position - 1);
    }

    let matches: Vec<_> = (0..count).filter(|index| is_named(order, *index, &wanted)).collect();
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

/// An outside step has no stored number, so any between those of its neighbours names it.
fn before_outside(text: &str, order: &OwnOrder) -> Option<u32> {
    let wanted: u32 = bare_number(&fold(text)).parse().ok()?;
    let is_earlier =
        |step: &OwnStep| bare_number(&fold(&step.number)).parse::<u32>().is_ok_and(|it| it <= wanted);

    let index = order.steps.iter().rposition(is_earlier)?;
    (!order.steps[index].outside_step.is_empty()).then_some(index as u32)
}

fn is_named(order: &OwnOrder, index: u32, wanted: &str) -> bool {
    let step = &order.steps[index as usize];
    let own_number = fold(&number(step, index));
    let wanted_number = bare_number(wanted);
    let names = [step.number.as_str(), step_name(step), &step.outside_step, &label_in(order, index)];
    let mut names = names.into_iter().chain(step.outside_step.split([' ', ',']));

    !wanted_number.is_empty()
        && (own_number.trim_start_matches('0') == wanted_number.trim_start_matches('0')
            || names.any(|name| fold(name) == wanted))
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
        for (text, index) in
            [("1", 0), ("3", 2), ("0", 0), ("op1", 1), ("OP20", 2), ("20", 2), ("下料", 0), ("1 turn", 1)]
        {
            assert_eq!(index_of(text, &order()), Ok(index), "{text}");
        }
    }

    #[test]
    fn a_process_or_a_vendor_names_the_step_before_it() {
        let mut order = order();
        order.steps[1].outside_step = "电镀 电镀厂".into();

        assert_eq!(index_of("电镀", &order), Ok(1));
        assert_eq!(index_of("电镀厂", &order), Ok(1));
        assert_eq!(["op10", "op30"].map(|text| before_outside(text, &order)), [Some(1), None]);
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
