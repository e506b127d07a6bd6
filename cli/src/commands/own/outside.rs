//! `own outside` and `own vendors`: parts at a vendor.

use super::step_labels::label_in;
use super::step_names::StepArgs;
use super::{draft, plant};
use crate::commands::{Context, export, json_of_all};
use crate::display;
use crate::failure::Failure;
use crate::output::{Sheet, Tone};
use clap::{ArgGroup, Args};
use millpool_proto::v1::{
    OwnChange, OwnOrderView, OwnOutsideProgress, OwnOutsideReport, OwnOutsideStatus, OwnOutsideView,
};
use millpool_tables::values::{self, Clock, When, flag};

const WEEK_S: i64 = 7 * 86_400;

#[derive(Args, Debug)]
#[command(
    group(ArgGroup::new("news").required(true).multiple(true)),
    after_help = "\
STEP is the step that the outside step follows, or the outside step's name or number.

Examples:
  millpool own outside WO-17 20 --sent --expected 'fri 12:00'
  millpool own outside WO-17 plating --pieces-back 80
  millpool own outside WO-17 plating --returned"
)]
pub(crate) struct OutsideArgs {
    /// The parts were sent, now or at this time
    #[arg(long, group = "news", value_name = "TIME", value_parser = flag(When::read))]
    #[arg(num_args = 0..=1, default_missing_value = "now")]
    sent: Option<When>,
    /// When they are expected back
    #[arg(long, group = "news", value_name = "TIME", value_parser = flag(When::read))]
    expected: Option<When>,
    /// They came back, now or at this time
    #[arg(long, group = "news", value_name = "TIME", value_parser = flag(When::read))]
    #[arg(num_args = 0..=1, default_missing_value = "now", conflicts_with = "expected")]
    returned: Option<When>,
    /// Only this many have come back so far
    #[arg(long, group = "news", value_name = "N", value_parser = flag(values::count), conflicts_with = "returned")]
    pieces_back: Option<u32>,
    /// They have not been sent, whatever the plan assumes
    #[arg(long, group = "news", conflicts_with_all = ["sent", "returned", "pieces_back"])]
    not_sent: bool,
    /// Withdraw what was entered
    #[arg(long, group = "news", conflicts_with_all = ["sent", "expected", "returned", "pieces_back", "not_sent"])]
    undo: bool,
    #[command(flatten)]
    of: StepArgs,
}

impl OutsideArgs {
    /// The report without its times. With an expected date alone, the coordinator keeps the status that it has.
    fn progress(&self, known: &OwnOutsideView) -> OwnOutsideProgress {
        let known_back = if known.status() == OwnOutsideStatus::Sent { known.pieces_back } else { 0 };
        let status = if self.undo {
            OwnOutsideStatus::Unspecified
        } else if self.returned.is_some() {
            OwnOutsideStatus::Returned
        } else if self.not_sent {
            OwnOutsideStatus::Open
        } else if self.sent.is_some() || self.pieces_back.is_some() || known_back > 0 {
            OwnOutsideStatus::Sent
        } else {
            OwnOutsideStatus::Open
        };

        let is_away = status == OwnOutsideStatus::Sent;
        OwnOutsideProgress {
            status: status.into(),
            is_unsent: self.not_sent,
            pieces_back: if is_away { self.pieces_back.unwrap_or(known_back) } else { 0 },
            ..Default::default()
        }
    }
}

pub(super) async fn report(args: &OutsideArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let step = args.of.find_before_outside(context).await?;
    let reference = step.order.reference.clone();
    let Some(known) = &step.view.outside else {
        let label = label_in(&step.order, step.index);
        return Err(
            format!("no outside step follows step '{label}'; see 'millpool own show {reference}'").into()
        );
    };

    if let Some(back) = args.pieces_back.filter(|back| *back >= known.pieces) {
        let sent = known.pieces;
        return Err(
            format!("--pieces-back {back}: expected fewer than the lot's {sent}, or --returned").into()
        );
    }

    let clock = &context.output.clock;
    let expected_s = plant::time("--expected", args.expected.as_ref(), context)?;
    let progress = OwnOutsideProgress {
        sent_at_s: past_s("--sent", args.sent.as_ref(), clock)?,
        back_at_s: expected_s.unwrap_or(past_s("--returned", args.returned.as_ref(), clock)?),
        ..args.progress(known)
    };

    let outside_reports = vec![OwnOutsideReport { reference, step: step.index, progress: Some(progress) }];
    draft::run(OwnChange { outside_reports, ..Default::default() }, &args.of.draft, context).await
}

/// When something happened; a weekday is the last one. "now" is 0, which leaves the time to the coordinator's clock.
fn past_s(flag: &str, when: Option<&When>, clock: &Clock) -> Result<i64, String> {
    match when {
        None | Some(When::In(0)) => Ok(0),
        Some(when) => {
            when.resolve_after_s(clock.now_s() - WEEK_S, clock).map_err(|why| format!("{flag}: {why}"))
        }
    }
}

#[derive(Args, Debug)]
pub(crate) struct VendorsArgs {
    /// Only this plant's orders
    #[arg(long)]
    plant: Option<String>,
    /// Also list parts that are not sent yet, or are back
    #[arg(long)]
    all: bool,
}

/// An outside step, with the label of the step before it.
pub(super) struct Row {
    after: String,
    outside: OwnOutsideView,
}

pub(super) fn rows(view: &OwnOrderView) -> Vec<Row> {
    let steps = view.steps.iter();
    steps.filter_map(|step| Some(Row { outside: step.outside.clone()?, after: step.label.clone() })).collect()
}

pub(super) async fn vendors(args: &VendorsArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    plant::use_zone(args.plant.as_deref(), context).await?;
    let orders = export::own_orders(&context.client()?, args.plant.as_deref().unwrap_or_default()).await?;

    let mut rows: Vec<_> = orders.iter().flat_map(rows).collect();
    rows.retain(|row| args.all || row.outside.is_overdue || row.outside.status() == OwnOutsideStatus::Sent);
    rows.sort_by_key(|Row { outside, .. }| {
        (!outside.is_overdue, outside.expected_at_s == 0, outside.expected_at_s)
    });

    let output = &mut context.output;
    if output.json {
        let steps: Vec<_> = rows.into_iter().map(|row| row.outside).collect();
        output.value(&serde_json::json!({ "outside_steps": json_of_all("OwnOutsideView", &steps)? }))?;
    } else if rows.is_empty() {
        output.line("No parts are at a vendor.")?;
    } else {
        output.sheet(&sheet(&rows, &output.clock))?;
    }
    Ok(())
}

pub(super) fn sheet(rows: &[Row], clock: &Clock) -> Sheet {
    let mut sheet = Sheet::new(&[
        "OUTSIDE STEP",
        "ORDER",
        "PART",
        "AFTER STEP",
        ">PIECES",
        "OUT",
        "BACK",
        "DUE",
        "STATE",
    ]);

    for Row { after, outside } in rows {
        let away = outside.window.unwrap_or_default();
        let is_back = outside.status() == OwnOutsideStatus::Returned;
        let tone = if outside.is_overdue { Tone::Warn } else { Tone::Plain };
        let cells = [
            outside.name.clone(),
            outside.reference.clone(),
            outside.part.clone(),
            after.clone(),
            outside.pieces.to_string(),
            display::time(away.start_s, clock),
            display::time(if is_back { away.end_s } else { outside.expected_at_s }, clock),
            display::time(outside.due_s, clock),
            state(outside),
        ];
        sheet.toned(cells.map(|cell| (tone, cell)).into());
    }

    sheet.drop_if_empty(&["PART"]);
    sheet
}

fn state(outside: &OwnOutsideView) -> String {
    let status = match outside.status() {
        OwnOutsideStatus::Sent => "sent",
        OwnOutsideStatus::Returned => "returned",
        OwnOutsideStatus::Open | OwnOutsideStatus::Unspecified => "not sent",
    };
    let assumed = if outside.is_assumed { " (assumed)" } else { "" };
    let overdue = if outside.is_overdue { ", overdue" } else { "" };
    let back = match outside.pieces_back {
        back @ 1.. if outside.status() == OwnOutsideStatus::Sent => format!(", {back} back"),
        _ => String::new(),
    };

    format!("{status}{assumed}{back}{overdue}")
}

#[cfg(test)]
mod tests {
    use super::*;
    use clap::Parser;

    #[derive(Parser)]
    struct Line {
        #[command(flatten)]
        args: OutsideArgs,
    }

    #[test]
    fn a_report_keeps_the_pieces_that_are_back_unless_it_says_otherwise() {
        use OwnOutsideStatus::{Open, Returned, Sent};

        for (flags, known_back, expected) in [
            ("--expected +3d", 0, (Open, false, 0)),
            ("--expected +3d", 80, (Sent, false, 80)),
            ("--pieces-back 90", 80, (Sent, false, 90)),
            ("--not-sent", 80, (Open, true, 0)),
            ("--returned", 80, (Returned, false, 0)),
        ] {
            let known = OwnOutsideView { status: Sent.into(), pieces_back: known_back, ..Default::default() };
            let line = Line::parse_from(format!("outside A 10 {flags}").split(' '));
            let progress = line.args.progress(&known);

            assert_eq!((progress.status(), progress.is_unsent, progress.pieces_back), expected, "{flags}");
        }
    }
}
