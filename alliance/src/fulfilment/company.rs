//! What a company sets for itself, and its outbox.

use crate::base::id::{BookingId, MemberId, PlantId};
use crate::capacity::operating_rules::Position;
use crate::ledger::Account;
use millpool_messages::Message;

/// Which jobs a person at the plant must accept.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum ReviewRule {
    /// Every job.
    All,
    /// Parts that the plant has not finished for this buyer before, by part number, drawings, material and size.
    NewParts,
    /// Jobs that pay more than `review_above_fen`.
    AboveAmount,
}

/// How a company is notified.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum ChannelKind {
    /// A WeCom group robot.
    Wecom,
    /// A DingTalk group robot.
    Dingtalk,
    /// JSON with a signature; it needs a secret.
    Signed,
    /// Email, if the operator has configured a mail server.
    Email,
    /// A Feishu or Lark group robot.
    Feishu,
}

/// The address of a plant or of a buyer.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct Site {
    /// The plant; empty for a buyer.
    pub plant: Option<PlantId>,
    /// Street address and gate, 0 to 300 characters.
    pub address: String,
    /// Whom to ask, 0 to 100 characters.
    pub contact_name: String,
    /// Their phone number, 0 to 100 characters.
    pub contact_phone: String,
    /// Its position, if known.
    pub position: Option<Position>,
    /// Plants only: its standing rule.
    pub review: Option<ReviewRule>,
    /// The amount above which jobs are reviewed.
    pub review_above_fen: i64,
}

/// A destination for a company's timeline events.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Channel {
    /// Unique in the company, 1 to 40 characters.
    pub name: String,
    /// Its kind.
    pub kind: ChannelKind,
    /// A URL below one of the policy's `webhook_origins`, or an email address; at most 500 characters.
    pub target: String,
    /// Signing secret, at most 200 characters.
    pub secret: String,
    /// "zh-CN" or "en"; empty means "zh-CN".
    pub language: String,
    /// The number of the company's last alert that was delivered or given up.
    pub delivered: u64,
    /// Why the last delivery failed; empty after a success.
    pub last_error: String,
}

/// What a company sets for itself.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Company {
    /// The buyer or member; the fee account stands for the operators.
    pub account: Account,
    /// A member's plants, or a buyer's one address.
    pub sites: Vec<Site>,
    /// Buyers only: companies that get none of its work; at most 200.
    pub excluded_members: Vec<MemberId>,
    /// Buyers only: if not empty, the only companies that get its work; at most 200.
    pub allowed_members: Vec<MemberId>,
    /// Where it is notified.
    pub channels: Vec<Channel>,
    /// The revision of the last change, 0 at first.
    pub revision: u64,
}

/// An event that waits for a company's channels.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Alert {
    /// The company.
    pub account: Account,
    /// Its position in the company's outbox, from 1.
    pub number: u64,
    /// When it happened.
    pub at: i64,
    /// The booking, if it is about one.
    pub booking: Option<BookingId>,
    /// The enquiry, if it is about one; else empty.
    pub enquiry: String,
    /// The order's reference, if the company may know it.
    pub reference: String,
    /// What happened.
    pub summary: Message,
    /// The author's own words.
    pub text: String,
}

impl Company {
    /// A company that has set nothing.
    pub fn new(account: Account) -> Company {
        Company {
            account,
            sites: Vec::new(),
            excluded_members: Vec::new(),
            allowed_members: Vec::new(),
            channels: Vec::new(),
            revision: 0,
        }
    }
}

impl Channel {
    /// How the path of a Feishu or Lark robot's URL begins.
    pub const FEISHU_PATH: &str = "/open-apis/bot/v2/hook/";

    /// Whether its URL is a Feishu robot's.
    pub(crate) fn has_feishu_url(&self) -> bool {
        let path = self.target.match_indices('/').nth(2).map(|(start, _)| &self.target[start..]);
        path.is_some_and(|path| path.starts_with(Channel::FEISHU_PATH))
    }

    /// Its target as responses show it. A robot's URL contains its key.
    pub fn shown_target(&self) -> String {
        match self.target.match_indices('/').nth(2).filter(|_| self.kind != ChannelKind::Email) {
            Some((path, _)) => format!("{}/…", &self.target[..path]),
            None => self.target.clone(),
        }
    }
}
