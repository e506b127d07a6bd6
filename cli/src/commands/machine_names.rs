//! Machines by id or by name, for every command that takes one.

use super::{Context, export};
use crate::client::Client;
use crate::failure::Failure;
use millpool_proto::v1::Machine;
use millpool_tables::text::fold;
use std::time::Duration;

/// How long output waits for names. It may report a change that is already made.
const NAMES_WAIT: Duration = Duration::from_secs(5);

/// The machine with this id, or else with this name. The caller's own machines come before other companies'.
pub(super) fn find<'a>(machines: &'a [Machine], text: &str) -> Result<Option<&'a Machine>, String> {
    let with_id = machines.iter().find(|machine| machine.id == text);
    let name = fold(text);
    let mut named: Vec<_> = machines.iter().filter(|machine| fold(&machine.name) == name).collect();
    let names_own = named.iter().any(|machine| !machine.redacted);

    if name.is_empty() || with_id.is_some_and(|machine| !machine.redacted || !names_own) {
        return Ok(with_id);
    }

    named.retain(|machine| !machine.redacted || !names_own);
    if named.len() > 1 {
        let ids: Vec<_> = named.iter().map(|it| format!("{} (at {})", it.id, it.plant_id)).collect();
        return Err(format!("several machines are named '{text}'; use one of the ids {}", ids.join(", ")));
    }
    Ok(named.pop())
}

/// The id that `text` means. Unknown text stays as it is, for the coordinator to judge.
pub(super) fn id_among(machines: &[Machine], text: &str) -> Result<String, String> {
    Ok(find(machines, text)?.map_or(text, |machine| &machine.id).to_owned())
}

/// [`id_among`] the machines of a plant, or of every plant if `plant` is empty.
pub(super) async fn id(client: &Client, text: &str, plant: &str) -> Result<String, Failure> {
    if text.is_empty() {
        return Ok(String::new());
    }

    let machines = export::or_none(export::machines(client, plant).await)?;
    Ok(id_among(&machines, text)?)
}

/// An offer's id. In the form MACHINE/ID, the machine may be a name.
pub(super) async fn offer_id(client: &Client, text: &str) -> Result<String, Failure> {
    match text.rsplit_once('/') {
        Some((machine, offer)) => Ok(format!("{}/{offer}", id(client, machine, "").await?)),
        None => Ok(text.to_owned()),
    }
}

/// The machines whose names a table shows. If they cannot be read, the table has only ids.
pub(super) async fn for_table(context: &Context<'_>) -> Vec<Machine> {
    match context.client() {
        Ok(client) if !context.output.json => {
            let listed = tokio::time::timeout(NAMES_WAIT, export::machines(&client, "")).await;
            listed.ok().and_then(Result::ok).unwrap_or_default()
        }
        _ => Vec::new(),
    }
}

/// A machine in a sentence: its name, with its id if another machine has that name too.
pub(super) fn label(machines: &[Machine], id: &str) -> String {
    let name = machines.iter().find(|machine| machine.id == id).map_or("", |machine| &machine.name);

    if name.is_empty() || name.eq_ignore_ascii_case(id) {
        id.to_owned()
    } else if machines.iter().any(|other| other.name == name && other.id != id) {
        format!("{name} ({id})")
    } else {
        name.to_owned()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn machine(id: &str, name: &str) -> Machine {
        Machine { id: id.into(), name: name.into(), plant_id: "hall".into(), ..Default::default() }
    }

    #[test]
    fn an_id_comes_before_a_name_and_an_own_machine_before_another_company_s() {
        let machines = [
            machine("m1", "车床1"),
            machine("m2", "m1"),
            machine("m3", "Saw"),
            Machine { redacted: true, ..machine("saw", "车床1") },
        ];

        for (text, id) in [("车床１", "m1"), ("m1", "m1"), ("saw", "m3"), ("drill", "drill")] {
            assert_eq!(id_among(&machines, text).as_deref(), Ok(id));
        }
    }

    #[test]
    fn a_label_identifies_one_machine() {
        let machines = [machine("m1", "车床"), machine("m2", "saw"), machine("m3", "saw"), machine("m4", "")];

        assert_eq!(
            ["m1", "m2", "m4", "gone"].map(|id| label(&machines, id)),
            ["车床", "saw (m2)", "m4", "gone"]
        );
    }

    #[test]
    fn a_shared_name_is_refused_with_the_ids() {
        let refusal = id_among(&[machine("m1", "saw"), machine("m2", "saw")], "saw").unwrap_err();

        assert!(refusal.ends_with("m1 (at hall), m2 (at hall)"), "{refusal}");
    }
}
