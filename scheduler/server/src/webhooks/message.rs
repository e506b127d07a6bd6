//! Events as JSON, and as texts for WeCom and DingTalk.

use super::file::{Format, Language, Webhook};
use jiff::{Timestamp, tz::Offset};
use millpool_alliance::State;
use millpool_alliance::ledger::Account;
use millpool_alliance::notifications::{Notification, Topic};
use serde_json::{Value, json};

pub(super) const TOPICS: [Topic; 4] = [Topic::Booked, Topic::AtRisk, Topic::Completed, Topic::StatementReady];
/// WeCom's limit for a text.
const TEXT_BYTES_MAX: usize = 2048;

/// One request's content.
pub(super) struct Message {
    /// The id of its first event.
    pub(super) id: String,
    pub(super) body: String,
    pub(super) events: u64,
    /// The position of its last event.
    pub(super) seq: u64,
}

pub(super) fn topic_name(topic: Topic) -> &'static str {
    match topic {
        Topic::Booked => "booking.booked",
        Topic::AtRisk => "booking.at_risk",
        Topic::Completed => "booking.completed",
        Topic::StatementReady => "statement.ready",
    }
}

/// Revisions are never reused, even after a restore.
fn id(event: &Notification) -> String {
    format!("evt_{}_{}", event.revision, event.seq)
}

/// A webhook's next message after position `seq`. A chat message takes as many waiting events as fit.
pub(super) fn next(webhook: &Webhook, state: &State, seq: u64, web_url: Option<&str>) -> Option<Message> {
    let mut waiting =
        state.notifications().from(seq + 1).map(|(_, event)| event).filter(|event| webhook.wants(event));
    let first = waiting.next()?;
    let (mut events, mut seq) = (1, first.seq);
    let body = if webhook.format == Format::Json {
        data(first)
    } else {
        let mut content = text(first, webhook.language, state, web_url);
        for event in waiting {
            let more = format!("\n\n{}", text(event, webhook.language, state, web_url));
            if content.len() + more.len() > TEXT_BYTES_MAX {
                break;
            }
            content += &more;
            (events, seq) = (events + 1, event.seq);
        }
        json!({ "msgtype": "text", "text": { "content": content } })
    };
    Some(Message { id: id(first), body: body.to_string(), events, seq })
}

fn time(at: i64) -> Timestamp {
    Timestamp::from_second(at).unwrap_or(Timestamp::MAX)
}

fn data(event: &Notification) -> Value {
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
    json!({ "id": id(event), "type": topic_name(event.topic), "timestamp": time(event.at).to_string(), "data": data })
}

/// A user's text, unable to mention anyone, hide a link or start a line.
fn plain(text: &str) -> String {
    let harmless = |c: char| match c {
        '<' => '＜',
        '>' => '＞',
        '@' => '＠',
        _ if c.is_control() || c.is_whitespace() => ' ',
        _ => c,
    };
    text.chars().take(100).map(harmless).collect()
}

fn text(event: &Notification, language: Language, state: &State, web_url: Option<&str>) -> String {
    let t = |en, zh| if language == Language::Zh { zh } else { en };
    let title = match event.topic {
        Topic::Booked => t("Booked", "订单已确认"),
        Topic::AtRisk => t("At risk", "交期有风险"),
        Topic::Completed => t("Completed", "订单已完工"),
        Topic::StatementReady => t("Statement ready", "对账单已生成"),
    };
    let (company, total) = match &event.account {
        Account::Member(id) => {
            (state.members().get(id).map(|member| member.name.as_str()), t("Income", "本月收入"))
        }
        Account::Buyer(id) => {
            (state.buyers().get(id).map(|buyer| buyer.name.as_str()), t("Charges", "本月费用"))
        }
        _ => (None, t("Total", "合计")),
    };
    let (sign, fen) = (if event.amount_fen < 0 { "-" } else { "" }, event.amount_fen.unsigned_abs());
    let amount = format!("{sign}¥{}.{:02}", fen / 100, fen % 100);
    let mut rows = vec![(t("Company", "企业"), plain(company.unwrap_or(event.account.id())))];
    let page = if event.topic == Topic::StatementReady {
        rows.push((total, amount));
        "billing".to_owned()
    } else {
        let offset = Offset::from_seconds(state.policy().commercial.offset_s()).unwrap_or(Offset::UTC);
        let promised = time(event.promised_by).to_zoned_datetime(jiff::tz::TimeZone::fixed(offset));
        rows.extend([
            (t("Reference", "订单号"), plain(&event.reference)),
            (t("Quantity", "数量"), event.quantity.to_string()),
            (t("Promised by", "承诺交期"), promised.strftime("%Y-%m-%d %H:%M (UTC%:z)").to_string()),
            match event.topic {
                Topic::Completed => (t("Good pieces", "合格数"), event.pieces_good.to_string()),
                _ => (t("Price", "价格"), amount),
            },
        ]);
        format!("orders/{}", event.subject)
    };
    rows.extend(web_url.map(|url| (t("Details", "详情"), format!("{url}/{page}"))));
    rows.push((t("Event", "事件编号"), id(event)));
    let rows = rows
        .iter()
        .filter(|(_, value)| !value.is_empty())
        .map(|(name, value)| format!("\n{name}{}{value}", t(": ", "：")));
    format!("[Millpool] {title} {}{}", event.subject, String::from_iter(rows))
}
