//! Unread messages: their list in `todo`, and marking them as read.

use super::words;
use crate::commands::Context;
use crate::failure::Failure;
use crate::output::{Output, Sheet};
use millpool_proto::v1::{MarkMessagesReadRequest, UnreadMessages};
use millpool_tables::text::excerpt;

pub(super) fn sheet(unread: &[UnreadMessages], output: &Output) -> Sheet {
    let mut sheet = Sheet::new(&["TIME", ">JOB", "ORDER", ">UNREAD", "FROM", "LAST MESSAGE", "COMMAND"]);
    for messages in unread {
        sheet.row([
            words::minute(messages.at_s, output),
            messages.job_id.to_string(),
            words::lines([messages.reference.clone(), messages.part.clone()]),
            messages.count.to_string(),
            messages.author_name.clone(),
            match messages.text.as_str() {
                "" => "files only".to_owned(),
                text => format!("> {}", excerpt(&text.replace('\n', " "))),
            },
            format!("timeline {}", messages.booking_id),
        ]);
    }
    sheet.drop_if_empty(&["ORDER"]);
    sheet
}

/// Marks printed messages as read. A failure is only a warning, because the command has shown what it was asked for.
pub(super) async fn mark_read(unread: Vec<UnreadMessages>, context: &mut Context<'_>) -> Result<(), Failure> {
    if unread.is_empty() {
        return Ok(());
    }
    context.output.answers.flush()?;
    let client = context.client()?;
    for UnreadMessages { booking_id, job_id, last_event, .. } in unread {
        let request = MarkMessagesReadRequest { request_id: String::new(), booking_id, job_id, last_event };
        if let Err(error) = client.mark_messages_read(request).await
            && !error.is_denied()
        {
            return Ok(context
                .output
                .notice(format!("warning: the messages may still be unread: {error}"))?);
        }
    }
    Ok(())
}
