//! The policy's fulfilment rules.

use crate::base::refusal::{Reason, Refusal, within};
use millpool_messages::msg;

const HOUR_S: u32 = 3600;
const DAY_S: u32 = 24 * HOUR_S;

/// A point on the map.
#[derive(Clone, Debug, PartialEq, Eq, Copy, Hash)]
pub struct Position {
    /// Millionths of a degree north.
    pub latitude_e6: i32,
    /// Millionths of a degree east.
    pub longitude_e6: i32,
}

/// The policy's rules for jobs, transfers and quality.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Rules {
    /// Always true.
    pub enabled: bool,
    /// Working days per week, counted from Monday, 1 to 7.
    pub workdays: u32,
    /// Start of a working day, seconds after midnight.
    pub workday_start_s: u32,
    /// End of a working day, at least an hour later.
    pub workday_end_s: u32,
    /// A job is offered this long, plus the plant's notice, before material must leave for it; working seconds.
    pub offer_ahead_s: u32,
    /// A reviewing plant's silence counts as declining after this; working seconds.
    pub review_s: u32,
    /// Time to answer a counter, a rejection or a notice; working seconds.
    pub answer_s: u32,
    /// Time that the plan allows for material that the buyer sends; working seconds.
    pub material_transit_s: u32,
    /// Machine time that is planned and priced for first-article approval, and the working seconds after which silence
    /// approves.
    pub first_article_s: u32,
    /// A transfer counts as received after this, seconds.
    pub receipt_s: u32,
    /// Received parts count as accepted after this, seconds.
    pub acceptance_s: u32,
    /// How far back a person can date or withdraw a report, seconds.
    pub backdate_s: u32,
    /// How long a timeline is kept after its last event once nothing is left to do, seconds.
    pub timeline_keep_s: u32,
    /// The buyer is asked if a stand-in adds more than this share of the job's price, basis points.
    pub stand_in_limit_bp: u32,
    /// An overrun that is reported within this share of the lot becomes a counter, basis points.
    pub early_overrun_bp: u32,
    /// A finish after less than this share of the planned run time needs confirmation, basis points.
    pub duration_min_bp: u32,
    /// The saving for which optimisation moves a provisional operation to another plant, fen.
    pub plant_change_fen: u32,
    /// The share of promises that reserves are sized to keep, basis points; 0 reserves the flat `promise_slack_s`.
    pub service_level_bp: u32,
    /// Standard deviation of the logarithm of actual over planned time until one is learned, basis points.
    pub time_spread_bp: u32,
    /// Plan with the ratios of actual to stated time that finished work has shown.
    pub learn_times: bool,
    /// A plant's own work breaks the setup of a lot that would pause around it.
    pub own_work_breaks_setup: bool,
    /// Quotes estimate carbon with this power for a machine without power figures, W.
    pub assumed_power_w: u32,
    /// The point from which plants' `east_m` and `north_m` are measured.
    pub grid_origin: Position,
    /// The origins that companies' webhooks may have.
    pub webhook_origins: Vec<String>,
    /// The most that overtime to save one booking's promise may cost, fen; 0 buys none.
    pub overtime_limit_fen: u32,
}

impl Position {
    pub(crate) fn check(&self, field: &str) -> Result<(), Refusal> {
        within(format_args!("{field}.latitude_e6"), self.latitude_e6.into(), -90_000_000, 90_000_000)?;
        within(format_args!("{field}.longitude_e6"), self.longitude_e6.into(), -180_000_000, 180_000_000)
    }

    /// Metres east and north of `origin`, by an equirectangular projection with Bhaskara's approximation of the cosine.
    pub(crate) fn on_grid(&self, origin: &Position) -> (i64, i64) {
        const DEGREE_M: i64 = 111_195;
        let metres = |to: i32, from: i32| (i64::from(to) - i64::from(from)) * DEGREE_M / 1_000_000;
        let (half_turn, latitude) = (18_000_i64.pow(2), (i64::from(origin.latitude_e6) / 10_000).pow(2));
        let east_m = metres(self.longitude_e6, origin.longitude_e6) * (half_turn - 4 * latitude)
            / (half_turn + latitude);
        (east_m, metres(self.latitude_e6, origin.latitude_e6))
    }
}

impl Rules {
    /// The recommended values. The raise to format 21 gives them to a policy without rules, so they are part of it.
    pub fn recommended() -> Rules {
        let mut rules = Rules { overtime_limit_fen: 50_000, ..Rules::of_format_17() };
        rules.webhook_origins.push("https://open.feishu.cn".into());
        rules
    }

    /// What travellers followed while an earlier format's policy had no rules.
    pub fn of_format_17() -> Rules {
        Rules {
            enabled: true,
            workdays: 5,
            workday_start_s: 8 * HOUR_S,
            workday_end_s: 18 * HOUR_S,
            offer_ahead_s: 10 * HOUR_S,
            review_s: 4 * HOUR_S,
            answer_s: 20 * HOUR_S,
            material_transit_s: 4 * HOUR_S,
            first_article_s: 2 * HOUR_S,
            receipt_s: 7 * DAY_S,
            acceptance_s: 7 * DAY_S,
            backdate_s: 7 * DAY_S,
            timeline_keep_s: 180 * DAY_S,
            stand_in_limit_bp: 5000,
            early_overrun_bp: 2000,
            duration_min_bp: 2000,
            plant_change_fen: 15_000,
            service_level_bp: 9500,
            time_spread_bp: 3000,
            learn_times: true,
            own_work_breaks_setup: true,
            assumed_power_w: 15_000,
            grid_origin: Position { latitude_e6: 29_563_000, longitude_e6: 106_551_000 },
            webhook_origins: vec!["https://qyapi.weixin.qq.com".into(), "https://oapi.dingtalk.com".into()],
            overtime_limit_fen: 0,
        }
    }

    pub(crate) fn check(&self) -> Result<(), Refusal> {
        const WORKING_MAX_S: u32 = 200 * HOUR_S;
        for (field, value, least, most) in [
            ("enabled", self.enabled.into(), 1, 1),
            ("workdays", self.workdays, 1, 7),
            ("workday_start_s", self.workday_start_s, 0, DAY_S - HOUR_S),
            ("workday_end_s", self.workday_end_s, self.workday_start_s.saturating_add(HOUR_S), DAY_S),
            ("offer_ahead_s", self.offer_ahead_s, 0, WORKING_MAX_S),
            ("review_s", self.review_s, 1, WORKING_MAX_S),
            ("answer_s", self.answer_s, 1, WORKING_MAX_S),
            ("material_transit_s", self.material_transit_s, 0, WORKING_MAX_S),
            ("first_article_s", self.first_article_s, 1, DAY_S),
            ("receipt_s", self.receipt_s, 1, 14 * DAY_S),
            ("acceptance_s", self.acceptance_s, 1, 14 * DAY_S),
            ("backdate_s", self.backdate_s, 0, 31 * DAY_S),
            ("timeline_keep_s", self.timeline_keep_s, 60, 3660 * DAY_S),
            ("stand_in_limit_bp", self.stand_in_limit_bp, 0, 100_000),
            ("early_overrun_bp", self.early_overrun_bp, 0, 10_000),
            ("duration_min_bp", self.duration_min_bp, 0, 10_000),
            ("plant_change_fen", self.plant_change_fen, 0, 100_000_000),
            (
                "service_level_bp",
                self.service_level_bp,
                if self.service_level_bp == 0 { 0 } else { 5000 },
                9990,
            ),
            ("time_spread_bp", self.time_spread_bp, 0, 10_000),
            ("overtime_limit_fen", self.overtime_limit_fen, 0, 10_000_000),
            ("assumed_power_w", self.assumed_power_w, 0, 1_000_000),
        ] {
            within(
                format_args!("policy.fulfilment.{field}"),
                value.into(),
                i64::from(least),
                i64::from(most),
            )?;
        }
        self.grid_origin.check("policy.fulfilment.grid_origin")?;
        within("policy.fulfilment.webhook_origins (count)", self.webhook_origins.len() as i64, 0, 32)?;
        let Some(wrong) = self.webhook_origins.iter().find(|origin| !is_origin(origin)) else {
            return Ok(());
        };
        let accepted =
            msg!("accepted-webhook-origin", "https://HOST or http://HOST, with an optional port and no path");
        Err(Refusal::of_field(Reason::InvalidField, "policy.fulfilment.webhook_origins", wrong, accepted))
    }
}

/// The refusal of a policy that turns rules off.
pub fn rules_are_fixed() -> Refusal {
    let accepted = msg!(
        "accepted-rules-on",
        "the fulfilment rules with their settings; they apply to every booking, and cannot be turned off"
    );
    Refusal::of_field(Reason::InvalidField, "policy.fulfilment", "off", accepted)
}

fn is_origin(text: &str) -> bool {
    let host = text.strip_prefix("https://").or_else(|| text.strip_prefix("http://")).unwrap_or("");
    (1..=255).contains(&host.len()) && host.chars().all(|c| c.is_ascii_alphanumeric() || ".-:[]".contains(c))
}
