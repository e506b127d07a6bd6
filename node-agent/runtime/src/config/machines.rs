//! `[[agent.machine]]`: machine settings and their validation.

use super::{AgentFile, File, MACHINES_MAX};
use crate::protocols::{Adapter, Machine, MachineSection, ProgramsFile};
use millpool_agent_core::event::Power;
use millpool_agent_core::settings::Problems;
use millpool_agent_mqtt as sparkplug;
use millpool_agent_remote::consent::Rule;
use std::collections::BTreeSet;

/// Checks the machines of one agent.
pub(super) fn resolve(field: &str, agent: &AgentFile, file: &File, problems: &mut Problems) -> Vec<Machine> {
    let short = agent.simulated_machines.iter().map(|id| MachineSection {
        id: id.clone(),
        adapter: "simulated".to_owned(),
        ..MachineSection::default()
    });
    let all: Vec<_> = agent.machine.iter().cloned().chain(short).collect();
    if all.is_empty() || all.len() > MACHINES_MAX {
        problems.wrong::<()>(
            &format!("{field}.machine"),
            all.len(),
            &format!("1 to {MACHINES_MAX} machines"),
        );
    }
    let mut ids = BTreeSet::new();
    let mut machines = Vec::new();
    for (at, machine) in all.iter().enumerate() {
        let field = format!("{field}.machine[{at}]");
        if !ids.insert(&machine.id) {
            problems.wrong::<()>(
                &format!("{field}.id"),
                &machine.id,
                "an id that is unique among this agent's machines",
            );
        }
        machines.extend(resolve_machine(&field, machine, agent, file, problems));
    }
    client_ids(field, &machines, problems);
    machines
}

/// A broker ends the older of two connections of one name, so each of an agent's needs its own.
fn client_ids(field: &str, machines: &[Machine], problems: &mut Problems) {
    let mut brokers: Vec<&sparkplug::Broker> = Vec::new();
    for machine in machines {
        let Adapter::Mqtt(mqtt) = &machine.adapter else { continue };
        let broker = &mqtt.broker;
        let is_namesake =
            |other: &sparkplug::Broker| other.name() == broker.name() && other.client_id == broker.client_id;
        match brokers.iter().find(|other| is_namesake(other)) {
            Some(other) if *other != broker => {
                let accepted = "a different client_id, or identical connection settings, for machines on the same broker";
                problems.wrong::<()>(
                    &format!("{field}.machine {}.sparkplug.client_id", machine.id),
                    &broker.client_id,
                    accepted,
                );
            }
            Some(_) => {}
            None => brokers.push(broker),
        }
    }
}

fn resolve_machine(
    field: &str,
    machine: &MachineSection,
    agent: &AgentFile,
    file: &File,
    problems: &mut Problems,
) -> Option<Machine> {
    let id = problems.name(&format!("{field}.id"), &machine.id)?;
    let power = machine.power.or(file.simulated.power).map(|power| Power {
        idle_w: power.idle_w,
        setup_w: power.setup_w,
        cutting_w: power.cutting_w,
    });
    let mut section = machine.clone();
    if section.adapter == "simulated" {
        section.simulated = Some(section.simulated.unwrap_or_default().or(file.simulated.clone()));
    }
    let mut adapter = Adapter::configure(field, &section, &agent.plant, power, problems)?;
    let remote = match &machine.programs {
        Some(_) if machine.remote.is_some() => {
            let accepted = "programs or remote, not both; with remote, set remote.programs";
            problems.wrong(&format!("{field}.programs"), "a table", accepted)?
        }
        Some(own) => {
            adapter.refuse_commands();
            Some(programs(field, own, problems)?)
        }
        None => remote(field, machine, &adapter, problems)?,
    };
    Some(Machine { id, adapter, remote })
}

/// Validates the `programs` table, which every adapter supports.
fn programs(field: &str, own: &ProgramsFile, problems: &mut Problems) -> Option<Rule> {
    if !own.folder.is_absolute() {
        return problems.wrong(
            &format!("{field}.programs.folder"),
            &own.folder,
            "the absolute path of a folder",
        );
    }
    Some(Rule { standing: Vec::new(), from_afar: own.remote_approval, programs: Some(own.folder.clone()) })
}

/// Validates the `remote` table, and that the adapter supports it.
fn remote(
    field: &str,
    machine: &MachineSection,
    adapter: &Adapter,
    problems: &mut Problems,
) -> Option<Option<Rule>> {
    let Some(own) = &machine.remote else { return Some(None) };
    if !adapter.takes_commands() {
        let why = if cfg!(windows) {
            "on Windows".to_owned()
        } else {
            format!("with adapter = {:?}, which is read-only", adapter.name())
        };
        let accepted = format!("no remote table {why}; to receive programs, set programs.folder");
        return problems.wrong(&format!("{field}.remote"), "a table", &accepted);
    }
    if matches!(adapter, Adapter::Opcua(options) if options.is_read_only()) {
        let accepted = "no remote table with security_mode = \"sign\", allow_deprecated_security, rules \
             or a password on an unsecured channel: these connections are read-only";
        return problems.wrong(&format!("{field}.remote"), "a table", accepted);
    }
    let mut standing = Vec::new();
    for (at, buyer) in own.standing.iter().enumerate() {
        standing.extend(problems.name(&format!("{field}.remote.standing[{at}]"), buyer));
    }
    let programs = own.programs.clone();
    // Whether it is there is asked when a program comes: a share may come up later than the agent.
    if let Some(folder) = programs.as_ref().filter(|folder| !folder.is_absolute()) {
        return problems.wrong(&format!("{field}.remote.programs"), folder, "the absolute path of a folder");
    }
    Some(Some(Rule { standing, from_afar: own.from_afar, programs }))
}
