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

/// The id of the plant, its machine and its offer, and a certificate that only this machine has.
const NAME: &str = "former";

pub(crate) struct FormerAgent {
    program: PathBuf,
    config: PathBuf,
    machine: v1::Machine,
    _process: Child,
}

impl FormerAgent {
    /// None unless `--former-agent` is given.
    pub(crate) async fn start(run: &Run, stage: &mut Stage) -> Result<Option<Self>> {
        let Some(program) = run.args.former_agent.clone() else { return Ok(None) };
        let (alliance, operator) = (&mut stage.alliance, &stage.operator);
        let plant = v1::Plant { id: NAME.into(), ..alliance.plants[0].clone() };
        let machine = v1::Machine {
            id: NAME.into(),
            plant_id: NAME.into(),
            certificates: vec![NAME.into()],
            ..alliance.machines[0].clone()
        };
        operator.put_plant(v1::PutPlantRequest { plant: Some(plant.clone()), ..Default::default() }).await?;
        operator
            .put_machine(v1::PutMachineRequest { machine: Some(machine.clone()), ..Default::default() })
            .await?;
        alliance.plants.push(plant);
        alliance.machines.push(machine.clone());
        let (config, data, addresses) =
            (run.folder.join("agent.toml"), run.folder.join("agent"), stage.cluster.endpoints());
        let text = format!(
            "data_dir = {data:?}\n[coordinator]\naddresses = {addresses:?}\ninsecure_dev = true\ntoken = 'agent:{NAME}'\n\
             [[agent]]\nplant = '{NAME}'\n[[agent.machine]]\nid = '{NAME}'\nadapter = 'manual'\n"
        );
        std::fs::write(&config, text)?;
        let process =
            spawn(Command::new(&program).arg("--config").arg(&config), &run.folder.join("agent.log"))?;
        Ok(Some(FormerAgent { program, config, machine, _process: process }))
    }

    /// A breakdown and its end reach the cluster.
    pub(crate) async fn reports(&self, stage: &Stage) -> Result<()> {
        for (words, is_down) in [(&["down", NAME, "upgrade"][..], true), (&["up", NAME], false)] {
            self.console(words).await?;
            until(async || {
                let request = v1::ListMachinesRequest { plant_id: NAME.into(), ..Default::default() };
                let machines = stage.operator.list_machines(request).await?.machines;
                ensure!(machines.iter().any(|machine| machine.down == is_down), "{words:?} did not arrive");
                Ok(())
            })
            .await?;
        }
        Ok(())
    }

    /// A new booking reaches the agent's dispatch list, and the agent completes it. The load stops first.
    pub(crate) async fn completes_a_booking(&self, stage: &mut Stage) -> Result<()> {
        stage.rest().await?;
        let start_s = stage.alliance.blueprint.start_s;
        let day = v1::Window { start_s, end_s: start_s + 86_400 };
        let offer =
            v1::Offer { id: NAME.into(), machine_id: NAME.into(), windows: vec![day], ..Default::default() };
        stage
            .operator
            .create_offer(v1::CreateOfferRequest { offer: Some(offer.clone()), ..Default::default() })
            .await?;
        stage.alliance.offers.push(offer);
        let operation = v1::Operation {
            class: self.machine.class,
            setup_family: self.machine.setup_families.first().cloned().unwrap_or_default(),
            certificates: vec![NAME.into()],
            run_s_per_piece: 60,
            ..Default::default()
        };
        let order = v1::Order {
            reference: NAME.into(),
            quantity: 1,
            material: self.machine.materials[0].clone(),
            size: self.machine.envelope,
            mass_g: 1000,
            due_s: day.end_s,
            route: vec![operation],
            ..Default::default()
        };
        let request = v1::BookRequest { request_id: NAME.into(), order: Some(order), ..Default::default() };
        let buyer = stage.cluster.client(&format!("buyer:{BUYER}"), 0)?;
        let booking = buyer.book(request.clone()).await?.booking.context("no booking")?;
        stage.book().ledger.booked(BUYER, request, &booking);
        self.console(&["start", NAME]).await?;
        self.console(&["finish", NAME, "--good", "1"]).await?;
        until(async || {
            let request = v1::GetBookingRequest { booking_id: booking.id.clone(), ..Default::default() };
            let status = buyer.get_booking(request).await?.booking.unwrap_or_default().status();
            ensure!(status == v1::BookingStatus::Completed, "{} is {status:?}", booking.id);
            Ok(())
        })
        .await?;
        stage
            .account
            .notes
            .push(format!("the previous agent reported at every stage, and then completed {}", booking.id));
        Ok(())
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
