//! The previous release's agent, at a plant of its own. One process runs through a whole rolling upgrade.

use crate::check::broken;
use crate::command::BUYER;
use crate::stage::{LEVEL_WITHIN, Run, Stage};
use anyhow::{Context as _, Result, ensure};
use millpool_demo::cluster::spawn;
use millpool_proto::v1;
use std::path::PathBuf;
use std::time::{Duration, Instant};
use tokio::process::{Child, Command};

/// The id of the plant, and of the machine that breaks down. Each machine alone has a certificate of its name.
const NAME: &str = "former";
/// The machine that runs one job from before the upgrade until after it.
const BUSY: &str = "former-busy";

pub(crate) struct FormerAgent {
    program: PathBuf,
    config: PathBuf,
    model: v1::Machine,
    /// The booking that runs on [`BUSY`].
    open_booking: String,
    _process: Child,
}

impl FormerAgent {
    /// None unless `--former-agent` is given.
    pub(crate) async fn start(run: &Run, stage: &mut Stage) -> Result<Option<Self>> {
        let Some(program) = run.args.former_agent.clone() else { return Ok(None) };
        let (alliance, operator) = (&mut stage.alliance, &stage.operator);
        let plant = v1::Plant { id: NAME.into(), ..alliance.plants[0].clone() };
        operator.put_plant(v1::PutPlantRequest { plant: Some(plant.clone()), ..Default::default() }).await?;
        alliance.plants.push(plant);

        let model = v1::Machine { plant_id: NAME.into(), ..alliance.machines[0].clone() };
        for id in [NAME, BUSY] {
            let machine = v1::Machine {
                id: id.into(),
                name: id.into(),
                certificates: vec![id.into()],
                ..model.clone()
            };
            alliance.machines.push(machine.clone());
            operator
                .put_machine(v1::PutMachineRequest { machine: Some(machine), ..Default::default() })
                .await?;
        }

        let (config, data, addresses) =
            (run.folder.join("agent.toml"), run.folder.join("agent"), stage.cluster.endpoints());
        let text = format!(
            "data_dir = {data:?}\n[coordinator]\naddresses = {addresses:?}\ninsecure_dev = true\ntoken = 'agent:{NAME}'\n\
             [[agent]]\nplant = '{NAME}'\n[[agent.machine]]\nid = '{NAME}'\nadapter = 'manual'\n\
             [[agent.machine]]\nid = '{BUSY}'\nadapter = 'manual'\n"
        );
        std::fs::write(&config, text)?;
        let process =
            spawn(Command::new(&program).arg("--config").arg(&config), &run.folder.join("agent.log"))?;

        let open_booking = book(stage, &model, BUSY).await?;
        let agent = FormerAgent { program, config, model, open_booking, _process: process };
        agent.console(&["start", BUSY]).await?;
        Ok(Some(agent))
    }

    /// A breakdown and its end reach the cluster.
    pub(crate) async fn reports(&self, stage: &Stage) -> Result<()> {
        for (words, is_down) in [(&["down", NAME, "upgrade"][..], true), (&["up", NAME], false)] {
            self.console(words).await?;
            until(async || {
                let request = v1::ListMachinesRequest { plant_id: NAME.into(), ..Default::default() };
                let machines = stage.operator.list_machines(request).await?.machines;
                ensure!(
                    machines.iter().any(|it| it.id == NAME && it.down == is_down),
                    "{words:?} did not arrive"
                );
                Ok(())
            })
            .await?;
        }
        Ok(())
    }

    /// Completes the job that has run since before the upgrade, and a new one. The load stops first.
    pub(crate) async fn completes_bookings(&self, stage: &mut Stage) -> Result<()> {
        stage.rest().await?;
        let old = &self.open_booking;
        self.finish(stage, BUSY, old).await?;

        let new = book(stage, &self.model, NAME).await?;
        self.console(&["start", NAME]).await?;
        self.finish(stage, NAME, &new).await?;

        let note = format!("the previous agent ran {old} throughout the upgrade, and completed it and {new}");
        stage.account.notes.push(note);
        Ok(())
    }

    async fn finish(&self, stage: &Stage, machine: &str, booking_id: &str) -> Result<()> {
        self.console(&["finish", machine, "--good", "1"]).await?;

        until(async || {
            confirm_reports(stage).await?;
            let request = v1::GetBookingRequest { booking_id: booking_id.into(), ..Default::default() };
            let status = stage.operator.get_booking(request).await?.booking.unwrap_or_default().status();
            ensure!(status == v1::BookingStatus::Completed, "{booking_id} is {status:?}");
            Ok(())
        })
        .await
    }

    async fn console(&self, words: &[&str]) -> Result<()> {
        until(async || {
            let output = Command::new(&self.program)
                .arg("--config")
                .arg(&self.config)
                .arg("console")
                .args(words)
                .output()
                .await?;
            ensure!(output.status.success(), "console {words:?}: {output:?}");
            Ok(())
        })
        .await
    }
}

/// Lends a machine, books an order that only it can make, and returns the booking's id.
async fn book(stage: &mut Stage, model: &v1::Machine, machine: &str) -> Result<String> {
    let start_s = stage.alliance.blueprint.start_s;
    let window = v1::Window { start_s, end_s: start_s + 14 * 86_400 };
    let offer = v1::Offer {
        id: machine.into(),
        machine_id: machine.into(),
        windows: vec![window],
        ..Default::default()
    };
    stage
        .operator
        .create_offer(v1::CreateOfferRequest { offer: Some(offer.clone()), ..Default::default() })
        .await?;
    stage.alliance.offers.push(offer);

    let operation = v1::Operation {
        class: model.class,
        setup_family: model.setup_families.first().cloned().unwrap_or_default(),
        certificates: vec![machine.into()],
        run_s_per_piece: 60,
        ..Default::default()
    };
    let order = v1::Order {
        reference: machine.into(),
        quantity: 1,
        material: model.materials[0].clone(),
        size: model.envelope,
        mass_g: 1000,
        due_s: window.end_s,
        route: vec![operation],
        ..Default::default()
    };

    let request = v1::BookRequest { request_id: machine.into(), order: Some(order), ..Default::default() };
    let buyer = stage.cluster.client(&format!("buyer:{BUYER}"), 0)?;
    let booking = buyer.book(request.clone()).await?.booking.context("no booking")?;
    stage.book().ledger.booked(BUYER, request, &booking);
    Ok(booking.id)
}

/// A finish within a minute of its start waits for the plant's confirmation.
async fn confirm_reports(stage: &Stage) -> Result<()> {
    let member = stage.cluster.client(&format!("member:{}", stage.alliance.plants[0].member_id), 0)?;
    let page = Some(v1::Page { size: 200, ..Default::default() });
    let request = v1::ListTodosRequest { plant_id: NAME.into(), page, ..Default::default() };
    let todos = member.list_todos(request).await?.todos;

    for todo in todos.into_iter().filter(|todo| todo.kind() == v1::TodoKind::ConfirmReport) {
        let request = v1::ActRequest {
            booking_id: todo.booking_id,
            subject_id: todo.subject_id,
            action: v1::Action::ConfirmReport.into(),
            ..Default::default()
        };
        member.act(request).await?;
    }
    Ok(())
}

async fn until(attempt: impl AsyncFn() -> Result<()>) -> Result<()> {
    let began = Instant::now();
    while let Err(error) = attempt().await {
        if began.elapsed() > LEVEL_WITHIN {
            return Err(broken(format!("the previous agent: {error:#}")));
        }
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
    Ok(())
}
