//! A company's timeline events as JSON, chat texts and email.
//!
//! Channels get only a part of the feed: not the company's own steps, and not the kinds
//! `ACTION_NEEDED`, `HELD`, `HOLD_EXPIRED`, `COMPLETED` and `CANCELLED`.

use super::file::Format;
use super::message::{Detail, Message, TEXT_BYTES_MAX, chat_body, plain, time, zone};
use millpool_alliance::State;
use millpool_alliance::fulfilment::{Alert, Channel};
use millpool_alliance::ledger::Account;
use millpool_locales::{Locale, Translator};
use millpool_messages::msg;
use serde_json::json;

/// The time keeps ids distinct when a company's numbering restarts, as after a restore.
fn id(alert: &Alert) -> String {
    format!("alert_{}_{}_{}", alert.account.id(), alert.at, alert.number)
}

pub(super) fn locale(channel: &Channel) -> Locale {
    if channel.language == "en" { Locale::English } else { Locale::Chinese }
}

/// A channel's next message. The body of an email is its text, whose first line is the subject.
pub(super) fn next(
    state: &State,
    account: &Account,
    channel: &Channel,
    detail: Detail<'_>,
) -> Option<Message> {
    let mut waiting = state.alerts_after(account, channel.delivered);
    let first = waiting.next()?;
    let (format, translator) = (Format::of_channel(channel), Translator::new(locale(channel), zone(state)));
    let mut message =
        Message { id: id(first), body: text(first, &translator, detail), events: 1, seq: first.number };
    if format == Some(Format::Json) {
        let data = json!({
            "booking_id": first.booking.map(|id| id.to_string()),
            "enquiry_id": (!first.enquiry.is_empty()).then_some(&first.enquiry),
            "reference": first.reference,
            "summary": translator.text(&first.summary),
            "text": first.text,
        });
        let timestamp = time(first.at).to_string();
        let mut body = json!({ "id": message.id, "type": "order.event", "timestamp": timestamp, "data": data, "messages": [first.summary] });
        if let Some(event) = crate::api::event_of_alert(state, first) {
            body["event"] = json!(event);
        }
        return Some(Message { body: body.to_string(), ..message });
    }
    for alert in waiting.take_while(|_| detail != Detail::Minimal) {
        let more = format!("\n\n{}", text(alert, &translator, detail));
        if message.body.len() + more.len() > TEXT_BYTES_MAX {
            break;
        }
        message.body += &more;
        (message.events, message.seq) = (message.events + 1, alert.number);
    }
    if let Some(format) = format {
        message.body = chat_body(format, &message.body).to_string();
    }
    Some(message)
}

fn text(alert: &Alert, translator: &Translator, detail: Detail<'_>) -> String {
    let enquiry = (!alert.enquiry.is_empty()).then(|| ("enquiries", alert.enquiry.clone()));
    let subject = alert.booking.map(|id| ("orders", id.to_string())).or(enquiry);
    let booking = subject.as_ref().map(|(_, id)| format!("{id} ")).unwrap_or_default();
    let Detail::Full(web_url) = detail else {
        let notice = msg!("webhook-see-app", "has an update; see the web app");
        return format!("[Millpool] {booking}{}", translator.text(&notice));
    };
    // A summary can contain names that users chose.
    let mut lines = vec![format!("[Millpool] {booking}{}", plain(&translator.text(&alert.summary)))];
    let rows = [
        (!alert.reference.is_empty()).then(|| {
            msg!("webhook-reference", "Reference: {reference}", reference = plain(&alert.reference))
        }),
        (!alert.text.is_empty()).then(|| msg!("webhook-text", "Message: {text}", text = plain(&alert.text))),
        web_url.zip(subject).map(|(web, (page, id))| {
            msg!("webhook-details", "Details: {url}", url = format!("{web}/{page}/{id}"))
        }),
    ];
    lines.extend(rows.iter().flatten().map(|row| translator.text(row)));
    lines.join("\n")
}
