//! Machines for hire by the hour, and one with a simulated control that a visitor can operate remotely.

use crate::visitor;
use anyhow::{Context as _, ensure};
use futures::future::try_join_all;
use millpool_cli::client::{Client, ClientError, drawings::sha256};
use millpool_demo::alliance::{Alliance, DAY_S};
use millpool_demo::cluster::Cluster;
use millpool_demo::patience::eventually;
use millpool_proto::v1::{self, MachineClass, MachineState, OperateRequest, RemoteVerb, RemoteVerdict};
use std::path::Path;
use std::time::Duration;
use tokio::sync::watch;

/// The machine with the simulated control.
pub(crate) const MACHINE: &str = "simulated-5x";
/// Its plant, which plans no own work. So its idle hours count in nobody's utilisation.
pub(crate) const PLANT: &str = "yew";
const PROGRAM_NAME: &str = "O1001.nc";
const PROGRAM: &str = "%\nO1001 (SAMPLE)\nG21 G90 G54\nT1 M6\nS3000 M3\nG0 X0. Y0. Z5.\nG1 Z-1. F200.\nX80.\nY50.\nX0.\nY0.\nG0 Z50.\nM30\n%\n";
/// The pause between the simulated machinist's rounds.
const ROUND: Duration = Duration::from_secs(2);

/// Adds the simulated machine to its plant, and opts it in with the five-axis machines and every third other one. It takes only wax,
/// so that ordinary orders leave it free.
pub(crate) async fn prepare(
    operator: &Client,
    alliance: &Alliance,
    data_dir: &Path,
) -> anyhow::Result<v1::Machine> {
    std::fs::write(data_dir.join(PROGRAM_NAME), PROGRAM)?;
    let machine = v1::Machine {
        id: MACHINE.into(),
        plant_id: PLANT.into(),
        name: "模拟机床 SIMULATED".into(),
        class: MachineClass::FiveAxis.into(),
        axes: 5,
        envelope: Some(v1::Size { x_mm: 500, y_mm: 450, z_mm: 400 }),
        mass_max_g: 200_000,
        tolerance_um: 10,
        materials: vec!["wax".into()],
        rate_fen_per_hour: 6000,
        setup_rate_fen_per_hour: 6000,
        speed_permille: 1000,
        power: Some(v1::PowerModel { idle_w: 800, setup_w: 1500, cutting_w: 6000 }),
        ..Default::default()
    };
    operator
        .put_machine(v1::PutMachineRequest {
            machine: Some(machine.clone()),
            confirmed: true,
            ..Default::default()
        })
        .await?;
    let offer = v1::Offer {
        id: MACHINE.into(),
        machine_id: MACHINE.into(),
        windows: vec![alliance.span()],
        ..Default::default()
    };
    operator.create_offer(v1::CreateOfferRequest { offer: Some(offer), ..Default::default() }).await?;
    let on_site =
        alliance.machines.iter().enumerate().filter(|(n, it)| n % 3 == 0 || it.class == machine.class);
    let on_site = on_site.map(|(_, it)| (it.id.as_str(), "含常用刀具与虎钳，请自带毛坯和程序"));
    let simulated = (MACHINE, "软件模拟，不会驱动任何真实设备。A simulation: no real machine moves.");
    let opt_in = on_site.chain([simulated]).map(|(id, note)| {
        operator.put_hourly_machine(v1::PutHourlyMachineRequest {
            machine_id: id.into(),
            enabled: true,
            allows_remote: id == MACHINE,
            note: note.into(),
            ..Default::default()
        })
    });
    try_join_all(opt_in).await?;
    Ok(machine)
}

/// How to try it.
pub(crate) fn invitation(web_url: &str, data_dir: &Path) -> String {
    format!(
        "to try remote operation, sign in as buyer and book an early slot of the SIMULATED machine:\n\n  \
         {web_url}/hourly?class=five-axis&minutes=480\n\n  \
         Open the session, send {}, store the job and start it. A simulated machinist releases the\n  \
         program, and consents after your first start has been refused. Sign in as machinist to withdraw that consent.\n",
        data_dir.join(PROGRAM_NAME).display()
    )
}

/// Attends the simulated machine until `stop` is set.
pub(crate) async fn machinist(plant: Client, stop: watch::Receiver<bool>) {
    while !*stop.borrow() {
        // A round that a failover interrupts is repeated by the next.
        let _ = attend(&plant).await;
        tokio::time::sleep(ROUND).await;
    }
}

/// Releases a program that has arrived, and consents after a start that lacked it, unless a person has withdrawn consent.
async fn attend(plant: &Client) -> Result<(), ClientError> {
    let open = v1::ListSessionsRequest { machine_id: MACHINE.into(), open_only: true, ..Default::default() };
    for listed in plant.list_sessions(open).await?.sessions {
        let read =
            plant.get_session(v1::GetSessionRequest { session_id: listed.id.clone(), consistency: None });
        let commands = read.await?.session.unwrap_or_default().commands;
        let last = |verbs: &[RemoteVerb]| commands.iter().rfind(|command| verbs.contains(&command.verb()));
        // A release that expired on its way is sent again.
        let transfers = [RemoteVerb::Put, RemoteVerb::Release, RemoteVerb::Discard];
        let program = commands.iter().rfind(|it| transfers.contains(&it.verb()) && is_done(it));
        if let Some(put) = program.filter(|it| it.verb() == RemoteVerb::Put) {
            let (program, program_sha256) = (put.program.clone(), put.program_sha256.clone());
            plant
                .operate(OperateRequest {
                    program,
                    program_sha256,
                    ..request(&listed.id, RemoteVerb::Release)
                })
                .await?;
        }
        let motion = last(&[RemoteVerb::Start, RemoteVerb::Resume, RemoteVerb::Consent]);
        if motion.is_some_and(lacked_consent) && last(&[RemoteVerb::Withdraw]).is_none() {
            plant
                .operate(OperateRequest { consent_s: 600, ..request(&listed.id, RemoteVerb::Consent) })
                .await?;
        }
    }
    Ok(())
}

fn request(session_id: &str, verb: RemoteVerb) -> OperateRequest {
    OperateRequest { session_id: session_id.into(), verb: verb.into(), valid_s: 30, ..Default::default() }
}

fn is_done(command: &v1::RemoteCommand) -> bool {
    command.outcome.as_ref().is_some_and(|outcome| outcome.verdict() == RemoteVerdict::Done)
}

/// Whether the agent refused a command without consent, and so before it looked at the interlocks.
fn lacked_consent(command: &v1::RemoteCommand) -> bool {
    command.outcome.as_ref().is_some_and(|outcome| {
        outcome.verdict() == RemoteVerdict::Refused
            && outcome.consent.is_empty()
            && outcome.interlocks.is_empty()
    })
}

fn is_done_with_consent(command: &v1::RemoteCommand) -> bool {
    is_done(command) && command.outcome.as_ref().is_some_and(|outcome| !outcome.consent.is_empty())
}

/// Books the simulated machine's first slot from `from_s` on for [`tour`], and returns the booking's id and start.
pub(crate) async fn book(cluster: &Cluster, from_s: i64) -> anyhow::Result<(String, i64)> {
    let buyer = cluster.client(&format!("buyer:{}", visitor::BUYER), 0)?;
    eventually("booking a slot", async || {
        let search =
            v1::ListSlotsRequest { length_s: DAY_S, material: "wax".into(), from_s, ..Default::default() };
        let found = buyer.list_slots(search).await?;
        let start_s =
            *found.machines.first().and_then(|free| free.starts_s.first()).context("none is free")?;
        let slot =
            v1::SlotRequest { machine_id: MACHINE.into(), start_s, length_s: DAY_S, ..Default::default() };
        let booked = buyer.book_slot(v1::BookSlotRequest { slot: Some(slot), ..Default::default() }).await?;
        Ok((booked.booking.unwrap_or_default().id, start_s))
    })
    .await
}

/// Takes a visitor's steps in an unattended run, and says what happened.
pub(crate) async fn tour(cluster: &Cluster, plant: &Client, booking_id: &str) -> anyhow::Result<String> {
    let buyer = cluster.client(&format!("buyer:{}", visitor::BUYER), 0)?;
    let open = v1::OpenSessionRequest { booking_id: booking_id.into(), ..Default::default() };
    let opened = eventually("opening the session", async || Ok(buyer.open_session(open.clone()).await?));
    let id = opened.await?.session.unwrap_or_default().id;
    let read = || buyer.get_session(v1::GetSessionRequest { session_id: id.clone(), consistency: None });
    let shows = async |is_wanted: fn(&v1::SessionView) -> bool| -> anyhow::Result<()> {
        let view = read().await?.view;
        ensure!(view.as_ref().is_some_and(is_wanted), "the machine shows {view:?}");
        Ok(())
    };
    // The session's record decides, because an earlier attempt may have succeeded after its response timed out.
    let send = async |request: OperateRequest,
                      is_expected: fn(&v1::RemoteCommand) -> bool|
           -> anyhow::Result<usize> {
        attend(plant).await?;
        let commands = read().await?.session.unwrap_or_default().commands;
        let command = match commands.into_iter().find(|it| it.verb == request.verb && is_expected(it)) {
            Some(earlier) => earlier,
            None => buyer.operate(request).await?.command.unwrap_or_default(),
        };
        ensure!(is_expected(&command), "unexpected outcome: {command:?}");
        Ok(command.outcome.map_or(0, |outcome| outcome.interlocks.len()))
    };
    let upload = v1::UploadProgramRequest {
        session_id: id.clone(),
        program: PROGRAM_NAME.into(),
        program_sha256: sha256(PROGRAM.as_bytes()),
        program_bytes: PROGRAM.len() as u64,
        offset: 0,
        part: PROGRAM.into(),
    };
    let with_program = |verb| OperateRequest {
        program: PROGRAM_NAME.into(),
        program_sha256: upload.program_sha256.clone(),
        ..request(&id, verb)
    };

    eventually("waiting for the agent", async || {
        shows(|view| view.machine_state() == MachineState::Idle).await
    })
    .await?;
    eventually("sending the program", async || {
        buyer.upload_program(upload.clone()).await?;
        send(OperateRequest { program_bytes: upload.program_bytes, ..with_program(RemoteVerb::Put) }, is_done)
            .await
    })
    .await?;
    eventually("storing the job", async || send(with_program(RemoteVerb::Store), is_done).await).await?;
    eventually("starting without consent", async || {
        send(request(&id, RemoteVerb::Start), lacked_consent).await
    })
    .await?;
    let interlocks =
        eventually("starting", async || send(request(&id, RemoteVerb::Start), is_done_with_consent).await)
            .await?;
    eventually("waiting for the cut", async || shows(|view| view.started).await).await?;
    Ok(format!(
        "{booking_id} hired the SIMULATED machine by the hour: its program was released, a start without consent was refused, and \
         the next passed {interlocks} interlocks"
    ))
}
