//! `millpool plants show`: a plant's page, as buyers see it.

use super::Context;
use crate::display;
use crate::failure::Failure;
use crate::output::{Output, Sheet};
use millpool_messages::printable;
use millpool_proto::v1::{GetPlantProfileRequest, OfferedSupply, PlantProfile, ProfileMachine};

pub(super) async fn show(plant: &str, context: &mut Context<'_>) -> Result<(), Failure> {
    let request = GetPlantProfileRequest { plant_id: plant.to_owned(), consistency: None };
    let response = context.client()?.get_plant_profile(request).await?;
    let profile = response.profile.clone().unwrap_or_default();
    context.output.answer("GetPlantProfileResponse", &response, |output| print(&profile, output))
}

fn print(profile: &PlantProfile, output: &mut Output) -> Result<(), Failure> {
    let supplies = profile.supplies.clone().unwrap_or_default();
    let rows = [
        ("status", if profile.is_draft { "draft; buyers do not see it" } else { "" }.to_owned()),
        ("company", profile.member_name.clone()),
        ("address", profile.address.clone()),
        ("certificates", profile.certificates.join(", ")),
        ("materials", offered(&supplies.materials)),
        ("outside steps", offered(&supplies.outside_steps)),
        ("delivery", offered(&supplies.deliveries)),
        ("record", record(profile)),
    ];
    output.line(format!("{}  {}", profile.plant_id, printable(&profile.name)))?;
    // Line breaks are escaped too, so that a plant's text cannot pass for a row of its record.
    output.particulars(&rows.map(|(label, text)| (label, printable(&text))))?;
    if !profile.machines.is_empty() {
        output.line("")?;
        output.sheet(&machines(&profile.machines))?;
    }
    Ok(())
}

fn offered(supplies: &[OfferedSupply]) -> String {
    let in_words = |supply: &OfferedSupply| match (supply.name.as_str(), supply.lead_days) {
        ("", _) => "yes".to_owned(),
        (name, 0) => name.to_owned(),
        (name, days) => format!("{name} ({days} d)"),
    };
    supplies.iter().map(in_words).collect::<Vec<_>>().join(", ")
}

fn record(profile: &PlantProfile) -> String {
    let Some(record) = &profile.record else {
        return format!(
            "shown after {} finished jobs for {} buyers",
            profile.record_jobs_min, profile.record_buyers_min
        );
    };
    format!(
        "in the last 365 days, {} of {} jobs on time, {} given back; {} of {} pieces rejected",
        record.jobs_on_time,
        record.jobs,
        record.jobs_given_back,
        display::grouped(record.pieces_rejected),
        display::grouped(record.pieces)
    )
}

fn machines(machines: &[ProfileMachine]) -> Sheet {
    let mut sheet =
        Sheet::new(&["MACHINE", "CLASS", ">AXES", "ENVELOPE MM", ">TOLERANCE", "MATERIALS", "CERTIFICATES"]);
    for machine in machines {
        sheet.row([
            machine.name.clone(),
            machine.class_name.clone(),
            machine.axes.to_string(),
            display::size(machine.envelope.as_ref()),
            format!("{} µm", machine.tolerance_um),
            machine.materials.join(", "),
            machine.certificates.join(", "),
        ]);
    }
    sheet.drop_if_empty(&["MATERIALS", "CERTIFICATES"]);
    sheet
}
