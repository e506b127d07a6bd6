//! `PlantService`, and the leader's task that rolls standing offers forward.

use super::capacity::{sees_plant, shown};
use super::path;
use super::status::{self, refused};
use super::{Core, catalogue, key, operator};
use crate::consensus::limits::ENTRY_BYTES_MAX;
use crate::planner::{Failure, Work};
use crate::wire::{self, Mapped as _, planning, required};
use millpool_alliance::calendar::Calendar;
use millpool_alliance::command::{Caller, Request as RequestKey};
use millpool_alliance::import::{IMPORT_ROWS_MAX, Import, Row, RowRefusals};
use millpool_alliance::planning::{Blocking, Planned, Planning};
use millpool_alliance::refusal::within;
use millpool_alliance::{Command, Entry, MachineId, Outcome, PlantId, Reason, Refusal, Reply, State};
use millpool_messages::msg;
use millpool_proto::v1;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;
use tonic::Status;

/// How often the leader looks for standing offers to extend.
const ROLL_EVERY: Duration = Duration::from_secs(2);
/// Space in a log entry for its request id and method, bytes.
const REQUEST_KEY_BYTES: usize = 512;

/// Refuses a plant that does not exist or that the caller does not see, in the same words.
pub(super) fn check_visible(
    state: &State,
    caller: &Caller,
    field: &str,
    plant: &PlantId,
) -> Result<(), Refusal> {
    match state.plants().get(plant).is_some() && sees_plant(state, caller, plant) {
        true => Ok(()),
        false => Err(Refusal::unknown(field, plant)),
    }
}

/// A calendar with the blocks of its plant that have not passed.
fn with_blocks(state: &State, calendar: &Calendar, now: i64) -> v1::Calendar {
    let stations = state.stations().values().filter(|s| s.machine.plant == calendar.plant);
    let blocks = stations.flat_map(|s| {
        s.blocks.iter().filter(|block| block.window.end > now).map(|block| planning::block(s.id(), block))
    });
    v1::Calendar { blocks: blocks.collect(), ..planning::calendar(calendar) }
}

pub(super) async fn get_calendar(
    core: Core,
    caller: Caller,
    request: v1::GetCalendarRequest,
) -> Result<v1::GetCalendarResponse, Status> {
    let plant = PlantId::parse(&request.plant_id).map_err(|r| refused(&r))?;
    let view = core.read(request.consistency).await?;
    let state = &view.state.0;
    check_visible(state, &caller, "plant_id", &plant).map_err(|r| refused(&r))?;
    Ok(v1::GetCalendarResponse {
        header: Some(core.header(view.revision)),
        calendar: Some(with_blocks(state, &state.calendar(&plant), core.clock.now_s())),
        alliance_days: state.holidays_of(None).days.wire(),
    })
}

pub(super) async fn put_calendar(
    core: Core,
    caller: Caller,
    request: v1::PutCalendarRequest,
) -> Result<v1::PutCalendarResponse, Status> {
    let body = v1::PutCalendarRequest { request_id: String::new(), ..request.clone() };
    let key = (!request.preview).then(|| key(path::PutCalendar, &request.request_id, &body)).transpose()?;
    let calendar = required("calendar", request.calendar).and_then(planning::read_calendar);
    let calendar = calendar.map_err(|r| refused(&r))?;
    core.linearize().await?;
    let (state, now) = (core.applied(), core.clock.now_s());
    let zone = check_visible(&state, &caller, "calendar.plant_id", &calendar.plant)
        .and_then(|()| state.zone_offsets(&calendar.plant, now));
    let command = zone.map(|zone| Planning::PutCalendar {
        calendar,
        expected_revision: request.expected_revision,
        zone,
        accept_disturbance: request.accept_disturbance || request.preview,
    });
    let previewed =
        command.clone().ok().filter(|_| request.preview).map(|it| Command::Planning(Box::new(it)));

    let (revision, planned) = core.plan(&caller, key, command).await?;
    let mut calendar = planned.calendar.as_ref().map(|calendar| with_blocks(&state, calendar, now));
    if let Some(calendar) = calendar.as_mut().filter(|_| request.preview) {
        calendar.revision = request.expected_revision;
    }
    Ok(v1::PutCalendarResponse {
        header: Some(core.header(revision)),
        calendar,
        disturbed: core.disturbed(&caller, &planned),
        impact: core.impact(&caller, previewed).await?,
    })
}

pub(super) async fn block_time(
    core: Core,
    caller: Caller,
    request: v1::BlockTimeRequest,
) -> Result<v1::BlockTimeResponse, Status> {
    let body = v1::BlockTimeRequest { request_id: String::new(), ..request.clone() };
    let key = (!request.preview).then(|| key(path::BlockTime, &request.request_id, &body)).transpose()?;
    let blocking = planning::read_blocking(body).map_err(|r| refused(&r))?;
    if request.preview {
        core.linearize().await?;
    }
    let accept_disturbance = request.accept_disturbance || request.preview;
    let command = Planning::Block(Blocking { accept_disturbance, ..blocking });
    let previewed = request.preview.then(|| Command::Planning(Box::new(command.clone())));

    let (revision, planned) = core.plan(&caller, key, Ok(command)).await?;
    Ok(v1::BlockTimeResponse {
        header: Some(core.header(revision)),
        disturbed: core.disturbed(&caller, &planned),
        impact: core.impact(&caller, previewed).await?,
    })
}

pub(super) async fn import_machines(
    core: Core,
    caller: Caller,
    request: v1::ImportMachinesRequest,
) -> Result<v1::ImportMachinesResponse, Status> {
    let body = v1::ImportMachinesRequest { request_id: String::new(), ..request.clone() };
    let key =
        (!request.preview).then(|| key(path::ImportMachines, &request.request_id, &body)).transpose()?;
    let count = request.machines.len() as i64;
    within("machines (count)", count, 1, IMPORT_ROWS_MAX as i64).map_err(|r| refused(&r))?;
    core.linearize().await?;
    let (state, now, by) = (core.applied(), core.clock.now_s(), caller.clone());
    let revision = state.revision();
    let checked =
        core.planner.turns.run(Work::Report, caller.clone(), move || check_import(&state, &by, now, body));
    let checked = checked.await.map_err(status::failure)?;
    let response = |revision, planned: &Planned, results| v1::ImportMachinesResponse {
        header: Some(core.header(revision)),
        results,
        disturbed: core.disturbed(&caller, planned),
    };
    let done = match (checked, key) {
        (Err(refusal), None) => return Err(refused(&refusal)),
        (Err(refusal), Some(key)) => core.refuse(caller.clone(), key, refusal).await?,
        (Ok((_, planned, refusals)), None) => {
            return Ok(response(revision, &planned, results(&request.machines, &planned, &refusals)));
        }
        (Ok((import, planned, refusals)), Some(key)) => match refusals.iter().flatten().next() {
            None => {
                core.execute(caller.clone(), key, Command::Planning(Box::new(Planning::Import(import))))
                    .await?
            }
            // An earlier attempt with this request id may have succeeded; then its result stands.
            Some(first) => match core.refuse(caller.clone(), key, first.clone()).await {
                Err(status) if status::reason(&status).as_deref() == Some(first.reason.code()) => {
                    return Ok(response(revision, &planned, results(&request.machines, &planned, &refusals)));
                }
                earlier => earlier?,
            },
        },
    };
    let planned = planned_by(&done);
    Ok(response(done.revision, &planned, planned.imported.iter().map(planning::imported).collect()))
}

/// Reads an import and tries it on a copy of the state. Returns the readable rows, what they would do, and the refusals of
/// all rows.
fn check_import(
    state: &State,
    caller: &Caller,
    now: i64,
    request: v1::ImportMachinesRequest,
) -> Result<(Import, Planned, RowRefusals), Refusal> {
    let plant = PlantId::parse(&request.plant_id)?;
    check_visible(state, caller, "plant_id", &plant)?;
    let (mut rows, mut refusals) = (Vec::new(), RowRefusals::new());
    for row in request.machines {
        let row = planning::read_row(&plant, row, |machine| catalogue::read_machine(state, machine));
        refusals.push(row.map(|row| rows.push(row)).err());
    }
    match_own_machines(state, &plant, &mut rows);
    let zone = state.zone_offsets(&plant, now)?;
    let import = Import { plant, rows, zone, accept_disturbance: request.accept_disturbance };
    let command = Command::Planning(Box::new(Planning::Import(import.clone())));
    let entry = Entry { at: now, caller: caller.clone(), request: None, command };
    let (bytes, most) =
        (wire::command::encode(&entry, state.format()).len(), ENTRY_BYTES_MAX - REQUEST_KEY_BYTES);
    if bytes > most {
        let accepted = msg!(
            "accepted-import-size",
            "at most {most}: split the machine list, and import each part",
            most
        );
        return Err(Refusal::of_field(Reason::InvalidField, "machines (bytes)", bytes, accepted));
    }
    let (mut planned, mut of_readable) = state.preview_import(caller, now, &import)?;
    if !request.confirmed {
        let accepted = import.rows.iter().zip(&mut of_readable).filter(|(_, refusal)| refusal.is_none());
        for ((row, refusal), (id, outcome)) in accepted.zip(std::mem::take(&mut planned.imported)) {
            let mut machine = row.machine.clone();
            machine.id = id;
            match state.question_rates(caller, &machine) {
                Ok(()) => planned.imported.push((machine.id, outcome)),
                Err(doubt) => *refusal = Some(doubt),
            }
        }
    }
    refusals
        .iter_mut()
        .filter(|row| row.is_none())
        .zip(of_readable)
        .for_each(|(row, refusal)| *row = refusal);
    Ok((import, planned, refusals))
}

/// Gives a new row the id of the machine that own work has created under its name. A second machine would be lent while the
/// first is busy.
fn match_own_machines(state: &State, plant: &PlantId, rows: &mut [Row]) {
    let here =
        state.stations().values().filter(|it| it.machine.plant == *plant && state.own_line(it).is_some());
    let ids: BTreeSet<&str> = here.clone().map(|station| station.id().as_str()).collect();
    let is_new =
        |id: &MachineId| !ids.contains(id.as_str()) && !ids.contains(format!("{plant}-{id}").as_str());
    // Such a machine keeps its generated id, PLANT-m001, after it is described.
    let is_generated = |id: &MachineId| {
        id.as_str().rsplit_once("-m").is_some_and(|(start, number)| {
            plant.as_str().starts_with(start) && number.len() >= 3 && number.parse::<u32>().is_ok()
        })
    };
    for known in here.map(|station| &station.machine).filter(|machine| is_generated(&machine.id)) {
        if rows.iter().all(|row| row.machine.id != known.id)
            && let Some(row) =
                rows.iter_mut().find(|row| row.machine.name == known.name && is_new(&row.machine.id))
        {
            row.machine.id = known.id.clone();
        }
    }
}

/// The result of every row, in order.
fn results(rows: &[v1::ImportedMachine], planned: &Planned, refusals: &RowRefusals) -> Vec<v1::ImportResult> {
    let mut accepted = planned.imported.iter().map(planning::imported);
    let result = |(row, refusal): (&v1::ImportedMachine, &Option<Refusal>)| match refusal {
        None => accepted.next(),
        Some(refusal) => Some(v1::ImportResult {
            machine_id: row.machine.as_ref().map(|machine| machine.id.clone()).unwrap_or_default(),
            outcome: v1::ImportOutcome::Refused.into(),
            field: if refusal.field == "machine_id" { "machine.id".into() } else { refusal.field.clone() },
            message: millpool_locales::dated(&refusal.message),
            typed_message: Some((&refusal.message).into()),
        }),
    };
    rows.iter().zip(refusals).filter_map(result).collect()
}

fn planned_by(outcome: &Outcome) -> Arc<Planned> {
    match &outcome.result {
        Ok(Reply::Planned(planned)) => planned.clone(),
        _ => Arc::default(),
    }
}

impl Core {
    async fn plan(
        &self,
        caller: &Caller,
        key: Option<RequestKey>,
        command: Result<Planning, Refusal>,
    ) -> Result<(u64, Arc<Planned>), Status> {
        self.execute_or_try(caller, key, command.map(|command| Command::Planning(Box::new(command)))).await
    }

    /// Executes a command; without a request key, tries it on a copy of the state. Returns the revision and the result.
    pub(super) async fn execute_or_try(
        &self,
        caller: &Caller,
        key: Option<RequestKey>,
        command: Result<Command, Refusal>,
    ) -> Result<(u64, Arc<Planned>), Status> {
        if let Some(key) = key {
            let outcome = self.execute_if(caller.clone(), key, command).await?;
            return Ok((outcome.revision, planned_by(&outcome)));
        }
        let command = command.map_err(|r| refused(&r))?;
        let entry = Entry { at: self.clock.now_s(), caller: caller.clone(), request: None, command };
        let mut state = self.applied();
        let revision = state.revision();
        let tried =
            self.planner.turns.run(Work::Report, caller.clone(), move || state.attempt(revision + 1, &entry));
        let outcome = tried.await.map_err(status::failure)?.map_err(|r| refused(&r))?;
        Ok((revision, planned_by(&outcome)))
    }

    pub(super) fn disturbed(&self, caller: &Caller, planned: &Planned) -> Vec<v1::DisturbedOperation> {
        self.consensus
            .with_view(|view| planned.disturbed.iter().map(|d| shown(&view.state.0, caller, d)).collect())
    }

    /// Keeps standing offers at their full reach while this node leads. What is due follows from the state and the clock
    /// alone, so a new leader continues, also after any downtime.
    pub(super) async fn roll_standing_offers(self) {
        let roll = async {
            loop {
                tokio::time::sleep(ROLL_EVERY).await;
                if !self.consensus.leadership().is_ready {
                    continue;
                }
                let now = self.clock.now_s();
                for plant in self.consensus.with_view(|view| view.state.0.plants_to_roll(now)) {
                    match self.roll(&plant).await {
                        Ok(()) | Err(Failure::Upgrading) => {}
                        Err(failure) => {
                            tracing::warn!(%plant, %failure, "standing offers were not extended; will retry")
                        }
                    }
                }
            }
        };
        tokio::select! {
            _ = self.consensus.stop_reason() => {}
            () = roll => {}
        }
    }

    async fn roll(&self, plant: &PlantId) -> Result<(), Failure> {
        let zone = self.applied().zone_offsets(plant, self.clock.now_s())?;
        let command = Command::Planning(Box::new(Planning::Roll { plant: plant.clone(), zone }));
        self.planner.execute(operator(), None, command).await.map(drop)
    }
}
