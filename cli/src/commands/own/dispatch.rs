//! `millpool dispatch`: each machine's next work, whoever it is for.

use super::plant;
use super::preview::remarks;
use crate::commands::{Context, export};
use crate::display;
use crate::failure::Failure;
use crate::output::{Output, Sheet};
use clap::Args;
use millpool_proto::v1::{DispatchItem, DispatchList, GetDispatchListRequest, Job, Machine};
use millpool_tables::export::{machine_label, notices};
use millpool_tables::write::Language;

/// Show a plant's dispatch list, with own and pool work in sequence
#[derive(Args, Debug)]
#[command(after_help = "Report an item with 'millpool report start ID --op OP'.")]
pub(crate) struct DispatchArgs {
    /// The plant [default: your only one]
    #[arg(long)]
    plant: Option<String>,
}

pub(crate) async fn run(args: &DispatchArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let plant_id = plant::choose(args.plant.as_deref(), context).await?;
    let client = context.client()?;
    let machines = export::machines(&client, &plant_id).await?;
    let found = client.get_dispatch_list(GetDispatchListRequest { plant_id, consistency: None }).await?;
    context.output.answer("GetDispatchListResponse", &found, |output| {
        let sheet = sheet(&found.list.clone().unwrap_or_default(), &found.jobs, &machines, output);
        Ok(if sheet.is_empty() { output.line("No work is planned.") } else { output.sheet(&sheet) }?)
    })
}

fn sheet(list: &DispatchList, jobs: &[Job], machines: &[Machine], output: &Output) -> Sheet {
    let items = list.items.iter().chain(&list.overtaken);
    let mut rows: Vec<_> =
        items.map(|item| (&item.machine_id, [item.start_s, item.end_s], cells(item, jobs))).collect();
    for changeover in &list.changeovers {
        let (time, what) =
            (changeover.window.unwrap_or_default(), format!("changeover to {}", changeover.setup_family));
        rows.push((
            &changeover.machine_id,
            [time.start_s, time.end_s],
            ["pool", "", "", "", &what, "", "", "", ""].map(str::to_owned),
        ));
    }
    rows.sort();
    let mut sheet = Sheet::new(&[
        "MACHINE", "START", "END", "FOR", "ID", "OP", "STEP", "ORDER", "PART", ">PIECES", "STATE", "NOTICES",
    ]);
    for (machine, times, cells) in rows {
        sheet.row(
            [machine_label(machines, machine).to_owned()]
                .into_iter()
                .chain(times.map(|at| display::time(at, &output.clock)))
                .chain(cells),
        );
    }
    sheet.drop_if_empty(&["STEP", "PART", "STATE", "NOTICES"]);
    sheet
}

fn cells(item: &DispatchItem, jobs: &[Job]) -> [String; 9] {
    let job = jobs.iter().find(|job| job.booking_id == item.booking_id);
    let order = job.and_then(|job| job.order.clone()).unwrap_or_default();
    let is_assumed = item.own.as_ref().is_some_and(|own| own.is_assumed);
    let uncounted = item.own.as_ref().map_or(0, |own| own.pieces_uncounted);

    [
        if item.own.is_some() { "own" } else { "pool" }.to_owned(),
        item.booking_id.clone(),
        item.operation.to_string(),
        item.own.as_ref().map(|own| own.step_label.clone()).unwrap_or_default(),
        order.reference,
        order.details.unwrap_or_default().part,
        item.pieces.saturating_add(uncounted).to_string(),
        remarks(&[
            (item.running, if is_assumed { "running (assumed)" } else { "running" }),
            (item.paused || item.overtaken, &display::paused(item.pieces_made)),
            (uncounted > 0, &format!("{uncounted} assumed made")),
            (item.overtaken, "report its finish or resume it"),
            (item.waits_for_part, "waits for parts"),
            (item.can_start_now, "can start now"),
            (item.late_s > 0, &display::late(item.late_s)),
        ]),
        notices(item.notices(), Language::English).join("\n"),
    ]
}

#[cfg(test)]
mod tests {
    use super::*;
    use millpool_proto::v1::OwnItem;

    #[test]
    fn pieces_that_nobody_has_counted_stay_on_the_list() {
        let own = Some(OwnItem { pieces_uncounted: 374, ..Default::default() });
        let [.., pieces, state, _] = cells(&DispatchItem { pieces: 126, own, ..Default::default() }, &[]);

        assert_eq!([pieces, state], ["500", "374 assumed made"]);
    }

    #[test]
    fn a_paused_item_shows_its_count() {
        let paused = DispatchItem { paused: true, pieces_made: 8, ..Default::default() };
        let overtaken = DispatchItem { paused: true, overtaken: true, ..Default::default() };

        assert_eq!(cells(&paused, &[])[7], "paused (8 made)");
        assert_eq!(cells(&overtaken, &[])[7], "paused, report its finish or resume it");
    }

    #[test]
    fn an_item_says_that_it_can_start_and_how_late_it_is() {
        for (late_s, expected) in [
            (0, "can start now"),
            (60, "can start now, 1 hour late"),
            (86_340, "can start now, 1 day late"),
            (2_160_060, "can start now, 25 days late"),
        ] {
            let item = DispatchItem { can_start_now: true, late_s, ..Default::default() };
            let [.., state, _] = cells(&item, &[]);
            assert_eq!(state, expected);
        }
    }
}
