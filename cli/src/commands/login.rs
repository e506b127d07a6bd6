//! `millpool login`, `whoami` and `logout`.

use super::Context;
use super::tokens::rights_text;
use crate::client::Client;
use crate::connection::saved::SavedLogin;
use crate::display;
use crate::failure::Failure;
use crate::output::Output;
use millpool_proto::v1::{WhoAmIRequest, WhoAmIResponse};
use rustix::termios::{LocalModes, OptionalActions, tcgetattr, tcsetattr};
use std::io::{self, IsTerminal as _};

pub(crate) async fn login(context: &mut Context<'_>) -> Result<(), Failure> {
    let mut saved = SavedLogin::open(&context.connection, &context.environment)?;
    let mut options = saved.options(&context.connection, &context.environment)?;
    if options.token.is_none() {
        options.token = Some(ask_token(&mut context.output)?);
    }

    let client = Client::new(options.clone())?;
    let caller = client.who_am_i(WhoAmIRequest {}).await?;
    saved.save(&options)?;

    print(&caller, &client, &mut context.output)?;
    context.output.notice(format!("Saved in {}.", saved.path.display()))?;
    notice_override(context)
}

pub(crate) async fn whoami(context: &mut Context<'_>) -> Result<(), Failure> {
    let client = context.client()?;
    let caller = client.who_am_i(WhoAmIRequest {}).await?;

    print(&caller, &client, &mut context.output)
}

pub(crate) fn logout(context: &mut Context<'_>) -> Result<(), Failure> {
    let had_token = SavedLogin::open(&context.connection, &context.environment)?.forget_token()?;

    if context.output.json {
        context.output.value(&serde_json::json!({ "logged_out": had_token }))?;
    } else if had_token {
        context.output.line("Logged out. The token stays valid until it expires or is revoked.")?;
    } else {
        context.output.line("No token is saved.")?;
    }
    notice_override(context)
}

fn notice_override(context: &mut Context<'_>) -> Result<(), Failure> {
    let variable = match (&context.environment.token, &context.environment.token_file) {
        (Some(_), _) => "MILLPOOL_TOKEN",
        (None, Some(_)) => "MILLPOOL_TOKEN_FILE",
        (None, None) => return Ok(()),
    };
    Ok(context
        .output
        .notice(format!("While {variable} is set, commands use it instead of a saved token."))?)
}

fn print(caller: &WhoAmIResponse, client: &Client, output: &mut Output) -> Result<(), Failure> {
    let expires = (caller.expires_at_s != 0).then(|| display::time(caller.expires_at_s, &output.clock));
    let rows = [
        ("company", caller.company_name.clone()),
        ("duties", caller.rights.as_ref().map(rights_text).unwrap_or_default()),
        ("linked to", caller.linked.clone().unwrap_or_default().id),
        ("login", caller.login.clone()),
        ("token", caller.token_name.clone()),
        ("expires", expires.unwrap_or_default()),
        ("endpoints", client.endpoints().join(",")),
    ];

    output.answer("WhoAmIResponse", caller, |output| {
        output.line(format!("{} {}", display::role(caller.role()), caller.id))?;
        Ok(output.particulars(&rows)?)
    })
}

fn ask_token(output: &mut Output) -> Result<String, Failure> {
    let text = if io::stdin().is_terminal() { prompt(output) } else { millpool_files::text_of(io::stdin()) };
    let text = text.map_err(|error| format!("cannot read the token from standard input: {error}"))?;

    match text.trim() {
        "" => Err(Failure::Usage(
            "no token was given; paste one, or name its file with --token-file".to_owned(),
        )),
        token => Ok(token.to_owned()),
    }
}

/// Reads a line from the terminal without showing it.
fn prompt(output: &mut Output) -> io::Result<String> {
    let terminal = io::stdin();
    let usual = tcgetattr(&terminal)?;
    let mut hidden = usual.clone();
    hidden.local_modes.remove(LocalModes::ECHO);
    hidden.local_modes.insert(LocalModes::ECHONL);

    let mut line = String::new();
    tcsetattr(&terminal, OptionalActions::Now, &hidden)?;
    let read = write!(output.notices, "Token (not shown): ").and_then(|()| terminal.read_line(&mut line));
    tcsetattr(&terminal, OptionalActions::Now, &usual)?;

    read.map(|_| line)
}
