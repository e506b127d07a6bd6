//! `millpool insights`, and the forecast under `millpool show`.

use super::Context;
use crate::display;
use crate::failure::Failure;
use crate::output::{Output, Sheet};
use clap::Subcommand;
use millpool_proto::v1::{self, ProofStatus};

#[derive(Subcommand, Debug)]
pub(crate) enum InsightsCommand {
    /// Actual against stated times: a buyer's parts, or a member's machines
    Times {
        /// Operators only: this buyer and its parts
        #[arg(long, value_name = "ID")]
        buyer: Option<String>,
    },
    /// Members: the hours that you won, and lost on price, capability or opening times
    LostHours {
        /// Operators only: this member instead of all
        #[arg(long, value_name = "ID")]
        member: Option<String>,
        /// The period up to today
        #[arg(long, default_value_t = 30, value_parser = clap::value_parser!(u32).range(1..=92))]
        days: u32,
    },
    /// Operators: promises kept against their stated confidence, by day
    Promises,
    /// Operators: demand that the pool could not serve
    Refused,
    /// Operators: cost and lower bound after each optimisation
    Plans,
    /// Solve parts of the live plan exactly, and show which are proven optimal
    Proofs {
        /// Only this plant's next day
        #[arg(long)]
        plant: Option<String>,
    },
}

pub(crate) async fn run(command: &InsightsCommand, context: &mut Context<'_>) -> Result<(), Failure> {
    let (client, id) = (context.client()?, |given: &Option<String>| given.clone().unwrap_or_default());
    let output = &mut context.output;
    match command {
        InsightsCommand::Times { buyer } => {
            let found = client.get_learned_times(v1::GetLearnedTimesRequest { buyer_id: id(buyer) }).await?;
            output.answer("GetLearnedTimesResponse", &found, |output| times(&found, output))
        }
        InsightsCommand::LostHours { member, days } => {
            let found =
                client.get_lost_hours(v1::GetLostHoursRequest { member_id: id(member), days: *days }).await?;
            output.answer("GetLostHoursResponse", &found, |output| lost_hours(&found, output))
        }
        InsightsCommand::Promises => {
            let found = client.get_promise_history(v1::GetPromiseHistoryRequest {}).await?;
            output.answer("GetPromiseHistoryResponse", &found, |output| promises(&found, output))
        }
        InsightsCommand::Refused | InsightsCommand::Plans => {
            let found = client.get_insights(v1::GetInsightsRequest {}).await?;
            let print = if matches!(command, InsightsCommand::Plans) { plans } else { refused };
            output.answer("GetInsightsResponse", &found, |output| print(&found, output))
        }
        InsightsCommand::Proofs { plant } => {
            let found = client.prove_plan(v1::ProvePlanRequest { plant_id: id(plant) }).await?;
            output.answer("ProvePlanResponse", &found, |output| proofs(&found, output))
        }
    }
}

/// Adds a booking's forecast, if it has one.
pub(super) async fn print_forecast(booking: &str, context: &mut Context<'_>) -> Result<(), Failure> {
    if context.output.json {
        return Ok(());
    }
    let found =
        context.client()?.get_forecast(v1::GetForecastRequest { booking_id: booking.to_owned() }).await;
    let Some(found) = found.ok().filter(|found| found.likely_by_s != 0) else { return Ok(()) };
    let likely = display::time(found.likely_by_s, &context.output.clock);
    if found.confidence_bp == 0 {
        return Ok(context.output.line(format!("\nLikely done by {likely}."))?);
    }

    let now = confidence(found.confidence_bp);
    let stated = match found.stated_confidence_bp {
        0 => String::new(),
        bp => format!(" ({} when it was given)", confidence(bp)),
    };
    Ok(context
        .output
        .line(format!("\nLikely done by {likely}. Confidence in the promise: {now}{stated}."))?)
}

fn confidence(bp: u32) -> String {
    display::percent(bp / 10 * 10)
}

fn hours(seconds: f64) -> String {
    format!("{:.1}", seconds / 3600.0)
}

fn table(heading: &str, sheet: &Sheet, output: &mut Output) -> Result<(), Failure> {
    output.line(heading)?;
    Ok(if sheet.is_empty() { output.line("None.") } else { output.sheet(sheet) }?)
}

fn times(found: &v1::GetLearnedTimesResponse, output: &mut Output) -> Result<(), Failure> {
    let mut sheet = Sheet::new(&["KIND", "NAME", "OP", ">MEASURED", ">ACTUAL TIME", "AGAINST"]);
    for (kind, rows, against) in [
        ("buyer", found.buyers.as_slice(), "stated"),
        ("NC programs", found.programs.as_slice(), "estimated"),
        ("part", found.parts.as_slice(), "stated"),
        ("machine", found.machines.as_slice(), "usual for its buyers"),
    ] {
        for row in rows {
            let step = if row.class_name.is_empty() {
                String::new()
            } else {
                format!("{} {}", row.operation, row.class_name)
            };
            let longer = format!("{:+.0} %", f64::from(row.ratio_permille) / 10.0 - 100.0);
            sheet.row([
                kind.to_owned(),
                row.subject.clone(),
                step,
                row.operations.to_string(),
                longer,
                against.to_owned(),
            ]);
        }
    }
    sheet.drop_if_empty(&["OP"]);
    let used = if found.is_applied {
        "They affect dates, and prices use stated times"
    } else {
        "The policy does not plan with them"
    };
    table(&format!("Times of finished work. {used}."), &sheet, output)
}

fn lost_hours(found: &v1::GetLostHoursResponse, output: &mut Output) -> Result<(), Failure> {
    let mut sheet = Sheet::new(&["MEMBER", "CLASS", "OUTCOME", "REQUIREMENT", ">OPERATIONS", ">HOURS"]);
    for row in found.rows.iter().cloned() {
        let outcome = if row.outcome == "won" {
            row.outcome
        } else {
            format!("lost: {}", row.outcome.replace('_', " "))
        };
        sheet.row([
            row.member_id,
            row.class_name,
            outcome,
            row.requirement,
            row.operations.to_string(),
            hours(row.work_s as f64),
        ]);
    }
    sheet.drop_if_empty(&["REQUIREMENT"]);
    table(&format!("Work booked since {}", display::time(found.since_s, &output.clock)), &sheet, output)?;
    scarce_machines(&found.scarce_machines, output)
}

fn scarce_machines(machines: &[v1::ScarceMachine], output: &mut Output) -> Result<(), Failure> {
    if machines.is_empty() {
        return Ok(());
    }

    let mut sheet = Sheet::new(&["MACHINE", "PLANT", "CLASS", ">BID PRICE AN HOUR"]);
    for row in machines.iter().cloned() {
        let price = Some(row.bid_fen_per_hour).filter(|fen| *fen > 0).map(display::money);
        sheet.row([row.machine_id, row.plant_id, row.class_name, price.unwrap_or_default()]);
    }
    sheet.drop_if_empty(&["BID PRICE AN HOUR"]);

    output.line("")?;
    table("Machines that recent orders would have used for more hours than are lent", &sheet, output)
}

fn promises(found: &v1::GetPromiseHistoryResponse, output: &mut Output) -> Result<(), Failure> {
    let stated = |bp: u32| if bp == 0 { "none".to_owned() } else { confidence(bp) };
    let mut sheet = Sheet::new(&["DAY FROM", ">DECIDED", ">KEPT", ">ACHIEVED", ">STATED"]);
    let days = found.days.iter().map(|day| (display::time(day.day_s, &output.clock), day));
    for (name, count) in days.chain(found.total.iter().map(|total| ("total".to_owned(), total))) {
        let achieved = display::share(count.kept.into(), count.decided.into());
        sheet.row([
            name,
            count.decided.to_string(),
            count.kept.to_string(),
            achieved,
            stated(count.stated_confidence_bp),
        ]);
    }
    output.particulars(&[
        ("service level", stated(found.service_level_bp)),
        ("time spread", display::percent(found.spread_permille.saturating_mul(10))),
        ("overdue and still open", found.overdue.to_string()),
    ])?;
    if let Some(risks) = &found.risks {
        output.line("\nLearned risks")?;
        output.particulars(&risk_rows(risks))?;
    }
    table("", &sheet, output)
}

fn risk_rows(risks: &v1::LearnedRisks) -> [(&'static str, String); 3] {
    let [tail, correction] =
        [risks.tail_permille, risks.correction_permille].map(|permille| f64::from(permille) / 1000.0);
    let [interval, length] = [risks.breakdown_interval_s, risks.breakdown_s].map(display::duration);
    let breakdowns = match risks.breakdown_interval_s {
        0 => "none on record".to_owned(),
        _ => format!("one per machine every {interval}, lasting {length} on average"),
    };
    [
        ("overruns", format!("2.3 % of operations take over {tail:.2} times as long as planned")),
        ("breakdowns", breakdowns),
        ("correction", format!("the odds of a miss are taken as {correction:.2} times the forecast")),
    ]
}

fn refused(found: &v1::GetInsightsResponse, output: &mut Output) -> Result<(), Failure> {
    let mut sheet = Sheet::new(&["CLASS", "REASON", "REQUIREMENT", ">REQUESTS", ">HOURS"]);
    for row in found.refused.iter().cloned() {
        sheet.row([
            row.class_name,
            row.reason,
            row.requirement,
            row.requests.to_string(),
            hours(row.work_s as f64),
        ]);
    }
    table(&format!("Refused since {}", display::time(found.since_s, &output.clock)), &sheet, output)
}

fn plans(found: &v1::GetInsightsResponse, output: &mut Output) -> Result<(), Failure> {
    let mut sheet = Sheet::new(&["TIME", ">COST", ">LOWERED BY", ">BOUND", ">GAP", ">MOVED"]);
    for run in &found.optimisations {
        let [cost, lowered, bound] =
            [run.cost_fen, run.cost_before_fen - run.cost_fen, run.bound_fen].map(display::money);
        sheet.row([
            display::time(run.at_s, &output.clock),
            cost,
            lowered,
            bound,
            display::gap(run.cost_fen, run.bound_fen),
            run.moved.to_string(),
        ]);
    }
    if let Some(savings) = found.savings.filter(|savings| savings.orders > 0) {
        output.line(format!(
            "Orders finished in the last 30 days: {}, billed {} below their promised {}\n",
            savings.orders,
            display::money(savings.saved_fen),
            display::money(savings.promised_fen)
        ))?;
    }
    table("Optimisations of work that had not started", &sheet, output)
}

/// The optimiser's score includes terms that nobody pays, so it is shown without a currency.
fn proof_sheet(proofs: &[v1::PlanProof]) -> Sheet {
    let mut sheet = Sheet::new(&["RESULT", ">OPERATIONS", ">CAN BE LOWER BY", ">AT MOST", ">MS", "PLANTS"]);
    for proof in proofs {
        let result = match proof.status() {
            ProofStatus::Optimal => "proven optimal",
            ProofStatus::Improvable => "can be improved",
            ProofStatus::TooLarge => "not proven: too large",
            ProofStatus::Failed => "not proven: solver error",
            ProofStatus::Undecided | ProofStatus::Unspecified => "not proven",
        };
        sheet.row([
            result.to_owned(),
            proof.operations.to_string(),
            display::amount(proof.saving_fen),
            proof.saving_max_fen.map_or_else(|| "–".to_owned(), display::amount),
            proof.took_ms.to_string(),
            proof.plant_ids.join(", "),
        ]);
    }
    sheet
}

fn proofs(found: &v1::ProvePlanResponse, output: &mut Output) -> Result<(), Failure> {
    output.line("Fixed in every proof: planned durations, started and frozen work, the plants of offered and accepted jobs,")?;
    output.line("and promised dates with their reserves and prices.")?;
    let until = display::time(found.until_s, &output.clock);
    table(
        &format!("\nEach plant's movable work until {until}, with all other work fixed"),
        &proof_sheet(&found.plants),
        output,
    )?;
    if found.components.is_empty() {
        return Ok(());
    }
    table(
        "\nIndependent groups of bookings, with nothing more fixed",
        &proof_sheet(&found.components),
        output,
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn learned_risks_are_shown_in_their_units() {
        let risks = v1::LearnedRisks {
            tail_permille: 2400,
            breakdown_interval_s: 21 * 86_400,
            breakdown_s: 7 * 3600,
            correction_permille: 1250,
        };
        for ((_, text), expected) in
            risk_rows(&risks).iter().zip(["2.40 times", "21 d, lasting 7 h", "1.25 times"])
        {
            assert!(text.contains(expected), "{text}");
        }
        assert_eq!(risk_rows(&v1::LearnedRisks::default())[1].1, "none on record");
    }
}
