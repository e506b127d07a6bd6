//! `millpool events`: a company's event feed.

use super::{Context, LIST_PAGE, findings, json_of};
use crate::display;
use crate::failure::Failure;
use crate::output::{Output, Tone};
use clap::Args;
use millpool_locales::{Locale, Translator};
use millpool_proto::v1::{FeedEvent, ListEventsRequest, WatchEventsRequest};

/// List or follow your company's events, from a cursor
#[derive(Args, Debug)]
#[command(after_help = "\
Each event starts with its cursor. --json prints one event per line.

Examples:
  millpool events
  millpool events --cursor latest --json")]
pub(crate) struct EventsArgs {
    /// Start after this event, or after the newest with 'latest' [default: from the oldest that is kept]
    #[arg(long)]
    cursor: Option<String>,
    /// Keep printing new events, resuming on another node after a failure
    #[arg(long)]
    follow: bool,
}

pub(crate) async fn run(args: &EventsArgs, locale: Locale, context: &mut Context<'_>) -> Result<(), Failure> {
    let client = context.client()?;
    let translator = Translator::with_offsets(locale, context.output.clock.zone.clone());
    let mut cursor = args.cursor.clone().unwrap_or_default();

    if args.follow {
        let mut feed = client.watch_events(WatchEventsRequest { cursor });
        loop {
            print(&feed.next().await?.events, &translator, &mut context.output)?;
        }
    }

    loop {
        let page = client.list_events(ListEventsRequest { cursor, limit: LIST_PAGE }).await?;
        print(&page.events, &translator, &mut context.output)?;

        cursor = page.cursor;
        if !page.has_more {
            return Ok(context.output.notice(format!("For later events, use --cursor {cursor}"))?);
        }
    }
}

fn print(events: &[FeedEvent], translator: &Translator, output: &mut Output) -> Result<(), Failure> {
    for event in events {
        if output.json {
            output.value_line(&json_of("FeedEvent", event)?)?;
            continue;
        }

        let mut parts = vec![
            event.cursor.clone(),
            display::time(event.at_s / 60 * 60, &output.clock),
            event.booking_id.clone(),
            event.reference.clone(),
            millpool_proto::own_line(&event.line).to_owned(),
            event.part.clone(),
            findings::text(&event.summary, event.typed_summary.as_ref(), translator),
            event.text.clone(),
        ];
        parts.retain(|part| !part.is_empty());

        let turn = if event.todos.is_empty() { "" } else { "  → millpool todo" };
        output.line(millpool_messages::printable(&parts.join("  ")) + &output.paint(Tone::Warn, turn))?;
    }
    Ok(output.answers.flush()?)
}
