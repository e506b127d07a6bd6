//! The subcommands. Each module has a command's flags, its API calls and its output.

mod agents;
pub(crate) mod amend;
pub(crate) mod backup;
pub(crate) mod bare_dates;
pub(crate) mod billing;
pub(crate) mod block;
pub(crate) mod booking;
pub(crate) mod calendar;
pub(crate) mod catalogue;
pub(crate) mod companies;
mod consequences;
mod details;
pub(crate) mod doctor;
pub(crate) mod drawings;
pub(crate) mod enquiries;
pub(crate) mod events;
pub(crate) mod explain;
pub(crate) mod export;
mod findings;
pub(crate) mod fulfilment;
pub(crate) mod holidays;
mod impact;
pub(crate) mod import;
pub(crate) mod insights;
pub(crate) mod inspect;
pub(crate) mod invite_plant;
pub(crate) mod kpi;
mod last_disturbance;
pub(crate) mod login;
mod machine_names;
pub(crate) mod machines;
pub(crate) mod members;
pub(crate) mod offers;
pub(crate) mod operate;
mod order_options;
pub(crate) mod overtime;
pub(crate) mod own;
pub(crate) mod pages;
pub(crate) mod parts;
pub(crate) mod people;
pub(crate) mod plan;
mod plant_profile;
mod plant_time;
mod policy_setting;
pub(crate) mod prices;
pub(crate) mod put;
pub(crate) mod quotations;
pub(crate) mod quote;
mod references;
pub(crate) mod remote;
pub(crate) mod repeat;
pub(crate) mod schema;
mod sections;
pub(crate) mod slots;
pub(crate) mod status;
pub(crate) mod tokens;
pub(crate) mod watch;

use crate::client::Client;
use crate::connection::{ConnectionArgs, Environment};
use crate::failure::Failure;
use crate::json;
use crate::output::Output;
use millpool_locales::{Locale, Translator};
use millpool_tables::values::Clock;
use prost::Message;
use repeat::RepeatArgs;
use serde_json::Value;
use std::path::Path;
use std::sync::Arc;
use tokio::sync::SetOnce;

/// Most items that are asked for at a time; the contract's limit.
pub(crate) const LIST_PAGE: u32 = 1000;

/// What a command runs with: connection settings, output streams and its arguments.
pub(crate) struct Context<'a> {
    /// Which cluster, as whom.
    pub(crate) connection: ConnectionArgs,
    /// What the environment says besides.
    pub(crate) environment: Environment,
    /// Where answers go.
    pub(crate) output: Output<'a>,
    /// The words that were typed.
    pub(crate) invocation: Vec<String>,
    /// The request id of what is written, as soon as there is one.
    pub(crate) writes: Arc<SetOnce<String>>,
}

impl Context<'_> {
    /// A client, not yet connected.
    pub(crate) fn client(&self) -> Result<Client, Failure> {
        Ok(self.connection.client(&self.environment)?.doubting(self.is_repeated()))
    }

    /// A translator that shows times as the rest of the output does.
    pub(crate) fn translator(&self, locale: Locale) -> Translator {
        Translator::new(locale, self.output.clock.zone.clone())
    }

    /// Whether an earlier try is named: whoever does that does not know what came of it.
    pub(crate) fn is_repeated(&self) -> bool {
        self.earlier_try().is_some()
    }

    /// The request id of an earlier try, where one is named.
    fn earlier_try(&self) -> Option<&str> {
        let mut words = self.invocation.iter();
        let rest = words.find_map(|word| word.strip_prefix("--request-id"))?;
        rest.strip_prefix('=').or_else(|| words.next().map(String::as_str))
    }

    /// The request id of what is to be written, and the clock by which its times are to be read.
    pub(crate) fn request(&self, repeat: &RepeatArgs) -> (String, Clock) {
        let (request_id, clock) = repeat.request(&self.output.clock);
        // Where a command needs a second one, whoever repeats the first is told what to do.
        let _first_stays = self.writes.set(request_id.clone());
        (request_id, clock)
    }
}

/// Puts a drawing into the file that `--svg` names, and says so, or answers in JSON with the message that was drawn.
/// '-' is standard output, which has room for one answer.
fn save<M: Message>(
    path: &Path,
    drawn: &str,
    what: &str,
    (name, message): (&str, &M),
    output: &mut Output,
) -> Result<(), Failure> {
    let file = path.display();
    if path.as_os_str() != "-" {
        std::fs::write(path, drawn).map_err(|error| format!("--svg {file}: {error}"))?;
        return output.answer(name, message, |output| Ok(output.line(format!("{file}: {what}"))?));
    }
    if output.json {
        return Err(Failure::Usage("--svg -: with --json, the chart must go to a file".to_owned()));
    }
    Ok(output.answers.write_all(drawn.as_bytes())?)
}

/// A list of messages as JSON.
fn json_of_all<M: Message>(name: &str, messages: &[M]) -> Result<Value, Failure> {
    messages.iter().map(|message| json_of(name, message)).collect()
}

/// A message as JSON. `name` is its name in the contract.
fn json_of<M: Message>(name: &str, message: &M) -> Result<Value, Failure> {
    Ok(json::show(name, message)?)
}
