//! Printing a failure, with advice on what to do next.

use crate::client::error::REQUEST_ID_REUSED;
use crate::client::{ClientError, ErrorKind};
use crate::display::legible;
use crate::failure::Failure;
use crate::output::{Output, printable};
use millpool_tables::values::Clock;
use std::io;
use tonic::Code;

impl Failure {
    /// Prints it for people, on the stream of notices.
    pub(crate) fn print(&self, output: &mut Output) -> io::Result<()> {
        match self {
            Self::Client(told) => {
                let mut message = headline(told, &output.clock);
                let rows = rows(told, &output.clock);
                let width = rows.iter().map(|(name, _)| name.chars().count()).max().unwrap_or(0);
                for (name, text) in rows {
                    message += &format!("\n  {name:width$}  {}", text.replace('\n', "\\n"));
                }
                output.error(&message)?;
                advise(told, output)
            }
            Self::Usage(told) | Self::Forgotten(told) => output.error(told),
            Self::Refused | Self::InDoubt => Ok(()),
            Self::Untold { why, request_id } => {
                output.error(why)?;
                advise_repeating(request_id, output)
            }
            Self::Output(told) if told.kind() == io::ErrorKind::BrokenPipe => Ok(()),
            Self::Output(told) => output.error(&format!("cannot write the output: {told}")),
        }
    }
}

/// The first line: without the rows that follow it.
fn headline(error: &ClientError, clock: &Clock) -> String {
    let mut bare = error.clone();
    let field = error.metadata("field").unwrap_or_default();
    bare.details.message = legible(&error.details.message, field, clock);
    bare.details.metadata.clear();
    bare.details.fields.clear();
    bare.details.conditions.clear();
    bare.to_string()
}

/// What was wrong, in rows of name and text.
fn rows(error: &ClientError, clock: &Clock) -> Vec<(String, String)> {
    let field = error.metadata("field").unwrap_or_default();
    let mut rows = error.rows();
    // Any other value is the user's own text.
    let has_unit = field.ends_with("_s") || field.contains("_fen") || field.contains("fen_per_");
    for (name, text) in &mut rows {
        match name.as_str() {
            "accepted" => *text = legible(text, field, clock),
            "value" if has_unit => *text = legible(text, field, clock),
            _ => {}
        }
    }
    rows
}

fn advise_repeating(request_id: &str, output: &mut Output) -> io::Result<()> {
    let request_id = printable(request_id);
    writeln!(
        output.notices,
        "Repeat the command with --request-id {request_id}: it reports the outcome and applies nothing \
         twice.\nThis is safe for one day after the first attempt, unless the alliance's policy sets \
         another period."
    )
}

fn advise(error: &ClientError, output: &mut Output) -> io::Result<()> {
    let id = error.details.request_id.as_deref();
    if (error.reason() == REQUEST_ID_REUSED || error.details.code == Code::AlreadyExists)
        && error.details.rpc == "Book"
        && let Some(booking) = error.metadata("booking_id")
    {
        return writeln!(
            output.notices,
            "Before you book again, see 'millpool show {}'.",
            printable(booking)
        );
    }

    match (error.kind, id) {
        (ErrorKind::Refused, _) if error.details.code == Code::Unauthenticated => {
            writeln!(output.notices, "Give a valid token with 'millpool login' or MILLPOOL_TOKEN.")
        }
        (ErrorKind::OutcomeUnknown, None) if error.details.rpc.ends_with("Quotation") => {
            writeln!(output.notices, "Repeat the command; it applies nothing twice.")
        }
        (ErrorKind::OutcomeUnknown, Some(id)) => advise_repeating(id, output),
        (ErrorKind::OutcomeUnknown, None) => {
            writeln!(output.notices, "See 'millpool status' before you repeat it.")
        }
        (ErrorKind::Unavailable, _) if error.to_string().contains("not valid for name") => writeln!(
            output.notices,
            "Use a name that the certificate has, in --endpoints or --tls-server-name, or ask the operator to \
             add this one (millpool-scheduler renew --name)."
        ),
        // A coordinator that gave a reason has been reached.
        (ErrorKind::Unavailable, _) if error.details.code != Code::DataLoss && error.reason().is_empty() => {
            writeln!(
                output.notices,
                "Set the coordinators with --endpoints, MILLPOOL_ENDPOINTS or the configuration file. If they \
             use TLS, set their certificate authority (CA) with --ca or MILLPOOL_CA."
            )
        }
        // A questioned report has its own advice.
        (ErrorKind::Refused, _)
            if error.metadata("confirmable").is_some() && error.metadata("field") != Some("confirmed") =>
        {
            writeln!(
                output.notices,
                "Nothing was changed. If the value is right, repeat the command with --confirm."
            )
        }
        (ErrorKind::Refused, _) if error.reason() == REQUEST_ID_REUSED => {
            let list = if error.details.rpc == "Book" { " ('millpool list --limit 0')" } else { "" };
            writeln!(output.notices, "Check the current state{list} before you send a new request.")
        }
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::client::error::ErrorDetails;
    use jiff::tz::TimeZone;
    use tonic::Status;

    #[test]
    fn a_refusal_that_names_no_field_speaks_of_times_as_people_do() {
        let clock = Clock { now: "2026-11-25T02:30:00Z".parse().unwrap(), zone: TimeZone::UTC };
        let said = Status::failed_precondition("no free time fits between 1795573800 and 1803522600");
        let error =
            ClientError { kind: ErrorKind::Refused, details: Box::new(ErrorDetails::read("Book", &said)) };
        let told = "no free time fits between 2026-11-25 02:30Z and 2027-02-25 02:30Z";
        assert!(headline(&error, &clock).ends_with(told), "{}", headline(&error, &clock));
    }
}
