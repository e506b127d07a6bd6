//! `millpool watch`: a live stream of booking or plan changes that survives node failures.

use super::{Context, json_of};
use crate::client::WatchEvent;
use crate::client::watch::{Follow, Watch};
use crate::display;
use crate::failure::Failure;
use crate::output::{Output, Tone};
use clap::Args;
use millpool_proto::v1::{
    Booking, BookingStatus, OperationState, WatchBookingsRequest, WatchBookingsResponse, WatchPlanRequest,
    WatchPlanResponse,
};
use serde_json::json;
use std::collections::BTreeMap;

/// Print changes as they happen, resuming on another node after a failure.
#[derive(Args, Debug)]
#[command(after_help = "\
Examples:
  millpool watch
  millpool watch b000042 --changes 1
  millpool watch --plan
  millpool watch --from 123456 --json | jq -c '.bookings[]?.id'

With --json each line is an API message, or a gap marker that is followed by the current state:
  {\"compacted\":{\"compacted_revision\":130001,\"start_revision\":123456}}
Changes from start_revision until now are not shown; compacted_revision is the oldest revision still retained.")]
pub(crate) struct WatchArgs {
    /// Only this booking, e.g. b000042
    #[arg(conflicts_with = "plan")]
    booking: Option<String>,
    /// Watch plan statistics instead of bookings (operators and auditors only)
    #[arg(long)]
    plan: bool,
    /// Start at this revision instead of the current state
    #[arg(long, value_name = "REVISION", default_value_t = 0)]
    from: u64,
    /// Exit after this many changes, not counting the initial state; 0 never exits
    #[arg(long, value_name = "N", default_value_t = 0)]
    changes: u64,
}

/// Runs it.
pub(crate) async fn run(args: &WatchArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let client = context.client()?;
    let start_revision = args.from;
    if args.plan {
        let watch = client.watch_plan(WatchPlanRequest { start_revision });
        let mut known = (start_revision.checked_sub(1), None);
        return print_changes(watch, args.changes, context, |answer, output| {
            plan_changed(answer, &mut known, output)
        })
        .await;
    }
    let booking_id = args.booking.clone().unwrap_or_default();
    let watch = client.watch_bookings(WatchBookingsRequest { start_revision, booking_id });
    let (mut known, mut told) = (BTreeMap::new(), Told(start_revision.checked_sub(1)));
    print_changes(watch, args.changes, context, |answer, output| {
        bookings_changed(answer, &mut known, output)?;
        Ok(told.changes(answer))
    })
    .await
}

/// The revision up to which every change has been told, or was not asked for; None before the present is known.
struct Told(Option<u64>);

impl Told {
    /// How many of a message's bookings are changes. The present is none, and what it repeats after a cut is none again.
    fn changes(&mut self, answer: &WatchBookingsResponse) -> u64 {
        let revision = answer.header.as_ref().map_or(0, |header| header.revision);
        let before = *self.0.get_or_insert(revision);
        if !answer.continued {
            self.0 = Some(before.max(revision));
        }
        answer.bookings.iter().filter(|booking| booking.revision > before).count() as u64
    }
}

/// Reads a watch to its end, if it has one. `tell` prints a message and counts its changes.
async fn print_changes<Q: Follow>(
    mut watch: Watch<Q>,
    changes_max: u64,
    context: &mut Context<'_>,
    mut tell: impl FnMut(&Q::Answer, &mut Output) -> Result<u64, Failure>,
) -> Result<(), Failure> {
    let output = &mut context.output;
    let mut changes = 0;
    loop {
        match watch.next().await? {
            WatchEvent::Changed(answer) => {
                changes += tell(&answer, output)?;
                output.answers.flush()?;
            }
            WatchEvent::Cut(error) => output.notice(format!("disconnected: {error}"))?,
            WatchEvent::Resumed { endpoint, start_revision: 0 } => {
                output.notice(format!("resumed on {endpoint} from the current state"))?;
            }
            WatchEvent::Resumed { endpoint, start_revision } => {
                output.notice(format!("resumed on {endpoint} from revision {start_revision}"))?;
            }
            WatchEvent::Compacted { start_revision, compacted_revision } => {
                if output.json {
                    let gap =
                        json!({ "start_revision": start_revision, "compacted_revision": compacted_revision });
                    output.value_line(&json!({ "compacted": gap }))?;
                }
                output.notice(format!(
                    "revision {start_revision} has been compacted (the oldest is {compacted_revision}); \
                     earlier changes are not shown, restarting from the current state"
                ))?;
            }
        }
        if changes_max > 0 && changes >= changes_max {
            return Ok(());
        }
    }
}

fn bookings_changed(
    answer: &WatchBookingsResponse,
    known: &mut BTreeMap<String, Booking>,
    output: &mut Output,
) -> Result<(), Failure> {
    if output.json {
        return Ok(output.value_line(&json_of("WatchBookingsResponse", answer)?)?);
    }
    let revision = answer.header.as_ref().map_or(0, |header| header.revision);
    // After a cut, what is known is told again.
    let is_news = |booking: &&Booking| known.get(&booking.id) != Some(*booking);
    for booking in answer.bookings.iter().filter(is_news).collect::<Vec<_>>() {
        let (tone, text) = match known.get(&booking.id) {
            None => (super::booking::status(booking).0, presented(booking, output)),
            Some(before) => (tone(before, booking), difference(before, booking, output)),
        };
        let id = output.paint(Tone::Strong, &booking.id);
        let text = output.paint(tone, &text);
        let revision = output.paint(Tone::Faint, &format!("{revision:<8}"));
        output.line(format!("{revision}  {id}  {text}"))?;
        known.insert(booking.id.clone(), booking.clone());
    }
    Ok(())
}

/// A booking that is seen for the first time.
fn presented(booking: &Booking, output: &Output) -> String {
    let (_, mut text) = super::booking::status(booking);
    let reference = booking.order.as_ref().map_or("", |order| &order.reference);
    if !reference.is_empty() {
        text = format!("{reference}: {text}");
    }
    if booking.completes_at_s > 0 {
        text += &format!(", done {}", display::time(booking.completes_at_s, &output.clock));
    }
    if let Some(promise) = &booking.promise {
        text += &format!(", promised by {}", display::time(promise.by_s, &output.clock));
    }
    text
}

fn tone(before: &Booking, after: &Booking) -> Tone {
    if after.at_risk && !before.at_risk {
        Tone::Bad
    } else if after.status != before.status {
        super::booking::status(after).0
    } else {
        Tone::Plain
    }
}

/// What changed in a booking.
fn difference(before: &Booking, after: &Booking, output: &Output) -> String {
    let mut changes = Vec::new();
    if after.status != before.status {
        changes.push(display::booking_status(after.status()).to_owned());
    }
    // Of many only the newest are kept.
    let known =
        before.disturbances.last().and_then(|last| after.disturbances.iter().rposition(|d| d == last));
    for disturbance in after.disturbances.iter().skip(known.map_or(0, |known| known + 1)) {
        let at = format!("operation {} on {}", disturbance.operation, disturbance.machine_id);
        changes.push(format!(
            "{}: {at}: {}",
            display::disturbance_cause(disturbance.cause(), disturbance.kind()),
            disturbance.reason
        ));
    }
    for place in &after.assignments {
        // A booking that is one lot numbers it 0, and 1 once it has more.
        let step = |at: &millpool_proto::v1::Assignment| (at.sub_lot.max(1), at.operation);
        let was = before.assignments.iter().find(|was| step(was) == step(place));
        let number = match place.sub_lot {
            0 => place.operation.to_string(),
            lot => format!("{} of sub-lot {lot}", place.operation),
        };
        match was {
            Some(was) if was.paused_at_s == 0 && place.paused_at_s > 0 => {
                changes.push(format!("operation {number} {}", display::paused(place.pieces_good)));
            }
            Some(was) if was.state == place.state && was.paused_at_s > 0 && place.paused_at_s == 0 => {
                changes.push(format!("operation {number} resumed on {}", place.machine_id));
            }
            Some(was) if was.state != place.state => changes.push(match place.state() {
                OperationState::Running => format!("operation {number} started on {}", place.machine_id),
                OperationState::Finished => format!("operation {number} finished on {}", place.machine_id),
                OperationState::Planned => format!("operation {number} must be redone"),
            }),
            Some(was) if was.machine_id != place.machine_id || was.start_s != place.start_s => {
                let start = display::time(place.start_s, &output.clock);
                changes.push(format!("operation {number} moved to {} at {start}", place.machine_id));
            }
            Some(_) => {}
            None => changes.push(format!("operation {number} scheduled on {}", place.machine_id)),
        }
    }
    if after.completes_at_s != before.completes_at_s && after.completes_at_s > 0 {
        changes.push(format!("done {}", display::time(after.completes_at_s, &output.clock)));
    }
    let late_s = after.completes_at_s - after.promise.as_ref().map_or(i64::MAX, |promise| promise.by_s);
    let is_open = matches!(after.status(), BookingStatus::Held | BookingStatus::Confirmed);
    match (before.at_risk, after.at_risk) {
        _ if after.status() == BookingStatus::Completed && before.status != after.status && late_s > 0 => {
            changes.push(format!("{} AFTER ITS PROMISE", display::duration(late_s)));
        }
        (false, true) => changes.push("AT RISK".to_owned()),
        (true, false) if is_open => changes.push("no longer at risk".to_owned()),
        _ => {}
    }
    if changes.is_empty() { "minor change".to_owned() } else { changes.join("; ") }
}

/// Prints the plan's figures, if they are of another plan than the one that is known, by its revision, or if more or fewer
/// bookings are at risk, for which time is enough: a coordinator repeats them every ten seconds. Answers with 1 for a change;
/// the present is none.
fn plan_changed(
    answer: &WatchPlanResponse,
    (revision, at_risk): &mut (Option<u64>, Option<u32>),
    output: &mut Output,
) -> Result<u64, Failure> {
    let Some(plan) = answer.summary else { return Ok(0) };
    let is_newer = revision.is_none_or(|known| plan.revision > known);
    let before = at_risk.replace(plan.bookings_at_risk);
    if !is_newer && before.is_none_or(|before| before == plan.bookings_at_risk) {
        return Ok(0);
    }
    let changes = u64::from(revision.replace(plan.revision).is_some());
    if output.json {
        output.value_line(&json_of("WatchPlanResponse", answer)?)?;
        return Ok(changes);
    }
    let last = plan.last_optimisation.as_ref();
    let gap = last.map_or("–".to_owned(), |last| display::gap(last.cost_fen, last.bound_fen));
    let risk = match display::promises_in_danger(&plan) {
        None => String::new(),
        Some(words) => output.paint(Tone::Bad, &format!(", {words}")),
    };
    let revision = output.paint(Tone::Faint, &format!("{:<8}", plan.revision));
    output.line(format!(
        "{revision}  {} open bookings, {} assignments, cost {}, last gap {gap}, {} of {} booked{risk}",
        plan.bookings_open,
        plan.assignments,
        display::money(plan.cost_fen),
        display::duration(plan.booked_s),
        display::duration(plan.open_s),
    ))?;
    Ok(changes)
}
