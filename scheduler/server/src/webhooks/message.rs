//! Events as JSON, and as texts for chat robots.

use super::file::{Format, Language, Webhook, topic_name};
use jiff::{
    Timestamp,
    tz::{Offset, TimeZone},
};
use millpool_alliance::State;
use millpool_alliance::ledger::Account;
use millpool_alliance::notifications::{Notification, Topic};
use millpool_locales::{Locale, Translator};
use millpool_messages::{Message as Line, msg};
use serde_json::{Value, json};

/// WeCom's limit for a text.
pub(super) const TEXT_BYTES_MAX: usize = 2048;
/// Characters of one user's text in a chat message.
const TEXT_LENGTH_MAX: usize = 160;

/// One request's content.
pub(super) struct Message {
    /// The id of its first event.
    pub(super) id: String,
    pub(super) body: String,
    pub(super) events: u64,
    /// The position of its last event.
    pub(super) seq: u64,
}

/// How much a chat message says.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Detail<'a> {
    /// As many waiting events as fit, with links to the web app at this URL.
    Full(Option<&'a str>),
    /// One event without users' text and links, after the robot has refused the full text.
    Minimal,
}

/// Revisions are never reused, even after a restore.
fn id(event: &Notification) -> String {
    format!("evt_{}_{}", event.revision, event.seq)
}

/// A webhook's next message after position `seq`.
pub(super) fn next(webhook: &Webhook, state: &State, seq: u64, detail: Detail<'_>) -> Option<Message> {
    let mut waiting =
        state.notifications().from(seq + 1).map(|(_, event)| event).filter(|event| webhook.wants(event));
    let first = waiting.next()?;
    let (mut events, mut seq) = (1, first.seq);
    let body = if webhook.format == Format::Json {
        let mut body = data(first, &lines(first, state, detail, str::to_owned));
        if let Some(event) = crate::api::event_of_notification(state, first) {
            body["event"] = json!(event);
        }
        body
    } else {
        let locale = if webhook.language == Language::Zh { Locale::Chinese } else { Locale::English };
        let translator = Translator::new(locale, zone(state));
        let text = |event| {
            let lines: Vec<_> =
                lines(event, state, detail, plain).iter().map(|line| translator.text(line)).collect();
            format!("[Millpool] {}", lines.join("\n"))
        };
        let mut content = text(first);
        for event in waiting.take_while(|_| detail != Detail::Minimal) {
            let more = format!("\n\n{}", text(event));
            if content.len() + more.len() > TEXT_BYTES_MAX {
                break;
            }
            content += &more;
            (events, seq) = (events + 1, event.seq);
        }
        chat_body(webhook.format, &content)
    };
    Some(Message { id: id(first), body: body.to_string(), events, seq })
}

/// A text in the form that a chat robot takes.
pub(super) fn chat_body(format: Format, text: &str) -> Value {
    if format == Format::Feishu {
        json!({ "msg_type": "text", "content": { "text": text } })
    } else {
        json!({ "msgtype": "text", "text": { "content": text } })
    }
}

pub(super) fn time(at: i64) -> Timestamp {
    Timestamp::from_second(at).unwrap_or(Timestamp::MAX)
}

pub(super) fn zone(state: &State) -> TimeZone {
    TimeZone::fixed(Offset::from_seconds(state.policy().commercial.offset_s()).unwrap_or(Offset::UTC))
}

fn data(event: &Notification, lines: &[Line]) -> Value {
    let mut data = match event.topic {
        Topic::StatementReady => json!({ "month": event.subject, "total_fen": event.amount_fen }),
        _ => json!({
            "booking_id": event.subject,
            "reference": event.reference,
            "quantity": event.quantity,
            "promised_by_s": event.promised_by,
            "price_fen": event.amount_fen,
        }),
    };
    data[if matches!(event.account, Account::Member(_)) { "member_id" } else { "buyer_id" }] =
        event.account.id().into();
    if event.topic == Topic::Completed {
        data["pieces_good"] = event.pieces_good.into();
    }
    let timestamp = time(event.at).to_string();
    json!({ "id": id(event), "type": topic_name(event.topic), "timestamp": timestamp, "data": data, "messages": lines })
}

/// A user's text, unable to mention anyone, hide a link or start a line.
pub(super) fn plain(text: &str) -> String {
    let harmless = |c: char| match c {
        '<' => '＜',
        '>' => '＞',
        '@' => '＠',
        _ if c.is_control() || c.is_whitespace() => ' ',
        _ => c,
    };
    let cut = text.chars().nth(TEXT_LENGTH_MAX).map(|_| '…');
    text.chars().take(TEXT_LENGTH_MAX).map(harmless).chain(cut).collect()
}

/// An event's title and rows. `escape` is applied to users' text.
fn lines(event: &Notification, state: &State, detail: Detail<'_>, escape: fn(&str) -> String) -> Vec<Line> {
    let subject = &event.subject;
    let mut lines = vec![match event.topic {
        Topic::Booked => msg!("webhook-booked", "Booked {booking}", booking = subject),
        Topic::AtRisk => msg!("webhook-at-risk", "At risk {booking}", booking = subject),
        Topic::Completed => msg!("webhook-completed", "Completed {booking}", booking = subject),
        Topic::StatementReady => msg!("webhook-statement-ready", "Statement ready {month}", month = subject),
    }];
    let name = match &event.account {
        _ if detail == Detail::Minimal => None,
        Account::Member(id) => state.members().get(id).map(|member| member.name.as_str()),
        Account::Buyer(id) => state.buyers().get(id).map(|buyer| buyer.name.as_str()),
        _ => None,
    };
    let name = escape(name.filter(|name| !name.is_empty()).unwrap_or(event.account.id()));
    lines.push(msg!("webhook-company", "Company: {name}", name));
    if detail != Detail::Minimal && !event.reference.is_empty() {
        lines.push(msg!("webhook-reference", "Reference: {reference}", reference = escape(&event.reference)));
    }
    lines.extend(figures(event, state));
    if let Detail::Full(Some(web_url)) = detail {
        let url = match event.topic {
            Topic::StatementReady => format!("{web_url}/billing"),
            _ => format!("{web_url}/orders/{subject}"),
        };
        lines.push(msg!("webhook-details", "Details: {url}", url));
    }
    lines.push(msg!("webhook-event", "Event: {id}", id = id(event)));
    lines
}

fn figures(event: &Notification, state: &State) -> Vec<Line> {
    let fen = event.amount_fen;
    if event.topic == Topic::StatementReady {
        return vec![match event.account {
            Account::Member(_) => msg!("webhook-income", "Income: {fen} fen", fen),
            Account::Buyer(_) => msg!("webhook-charges", "Charges: {fen} fen", fen),
            _ => msg!("webhook-total", "Total: {fen} fen", fen),
        }];
    }
    let offset = time(event.promised_by).to_zoned_datetime(zone(state)).strftime("%:z").to_string();
    vec![
        msg!("webhook-quantity", "Quantity: {pieces}", pieces = event.quantity),
        msg!("webhook-promised-by", "Promised by: {at_s}", at_s = event.promised_by; offset),
        match event.topic {
            Topic::Completed => {
                msg!("webhook-good-pieces", "Good pieces: {pieces}", pieces = event.pieces_good)
            }
            _ => msg!("webhook-price", "Price: {fen} fen", fen),
        },
    ]
}
