//! The values of stored rows that the audit log follows. Their names and texts are part of the storage format.

use crate::base::encoding::{Encode, checksum};
use crate::base::stored_text::dashed;
use crate::base::window::Window;
use crate::capacity::calendar::{Calendar, CalendarDay, format_day};
use crate::capacity::offer::{Offer, Shift};
use crate::capacity::registry::{Machine, Plant, Principal};
use crate::fulfilment::Act;
use crate::fulfilment::{Company, HourlyMachine};
use crate::ledger::{BillingProfile, ChangedField, Dispute};
use crate::people::{Person, Profile, Rights};

/// Longest logged value, characters.
const VALUE_LENGTH_MAX: usize = 1000;

#[derive(Clone, PartialEq)]
enum Fact {
    Shown(String),
    /// The checksum of a value of which only the change is logged.
    Hidden(u64),
}

/// Named values. One that is empty or false is left out.
#[derive(Default)]
pub(super) struct Facts(Vec<(&'static str, Fact)>);

impl Facts {
    pub(super) fn of(name: &'static str, value: impl ToString) -> Self {
        Self::default().and(name, value)
    }

    pub(super) fn and(mut self, name: &'static str, value: impl ToString) -> Self {
        self.0.extend(
            Some(value.to_string()).filter(|text| !text.is_empty()).map(|text| (name, Fact::Shown(text))),
        );
        self
    }

    pub(super) fn list(self, name: &'static str, values: impl IntoIterator<Item = impl ToString>) -> Self {
        self.and(name, values.into_iter().map(|value| value.to_string()).collect::<Vec<_>>().join(", "))
    }

    pub(super) fn flag(self, name: &'static str, is_set: bool) -> Self {
        self.list(name, is_set.then_some("yes"))
    }

    /// A number, unless it is 0.
    pub(super) fn number(self, name: &'static str, value: i64) -> Self {
        self.list(name, Some(value).filter(|value| *value != 0))
    }

    pub(super) fn hidden(mut self, name: &'static str, value: Option<impl Encode>) -> Self {
        self.0.extend(value.map(|value| (name, Fact::Hidden(checksum(&value)))));
        self
    }

    pub(super) fn windows(self, name: &'static str, windows: &[Window]) -> Self {
        self.list(name, windows.iter().map(|window| format!("{}..{}", window.start, window.end)))
    }

    fn shifts(self, shifts: &[Shift]) -> Self {
        let text = |shift: &Shift| {
            let days: String = shift.weekdays.iter().map(u32::to_string).collect();
            let [start, end] =
                [shift.start_minute, shift.end_minute].map(|at| format!("{:02}:{:02}", at / 60, at % 60));
            format!("{days} {start}-{end}")
        };
        self.list("shifts", shifts.iter().map(text))
    }

    pub(super) fn days(self, days: &[CalendarDay]) -> Self {
        let dates = |is_off: bool| {
            days.iter().filter(move |day| (day.works_as == 0) == is_off).map(|day| format_day(day.day))
        };
        self.list("holidays", dates(true)).list("workdays", dates(false))
    }

    pub(super) fn rights(self, rights: &Rights) -> Self {
        self.list("duties", rights.duties.names()).list("plant", &rights.plant)
    }

    fn get(&self, name: &str) -> Option<&Fact> {
        self.0.iter().find(|(known, _)| *known == name).map(|(_, fact)| fact)
    }

    /// The values that differ from `old`.
    pub(super) fn since(&self, old: &Facts) -> Vec<ChangedField> {
        let names = self
            .0
            .iter()
            .chain(old.0.iter().filter(|(name, _)| self.get(name).is_none()))
            .map(|(name, _)| *name);
        let text = |fact: Option<&Fact>, hidden: &str| match fact {
            Some(Fact::Shown(text)) => text.chars().take(VALUE_LENGTH_MAX).collect(),
            Some(Fact::Hidden(_)) => hidden.to_owned(),
            None => String::new(),
        };
        let field = |name: &str| ChangedField {
            name: name.to_owned(),
            before: text(old.get(name), "(old)"),
            after: text(self.get(name), "(new)"),
        };
        names.filter(|name| self.get(name) != old.get(name)).map(field).collect()
    }
}

/// Each rate of a price list, by its kind of record and its name.
pub(super) fn rates(
    list: &crate::supplies::PriceList,
) -> std::collections::BTreeMap<(&'static str, String), Facts> {
    let sections = [
        ("material-price", &list.materials[..]),
        ("step-price", &list.outside_steps[..]),
        ("delivery-price", list.delivery.as_slice()),
    ];
    let rates = sections.into_iter().flat_map(|(kind, rates)| rates.iter().map(move |rate| (kind, rate)));
    rates
        .map(|(kind, rate)| {
            let facts = Facts::of("per_kg_fen", rate.fen_per_kg)
                .number("per_piece_fen", rate.fen_per_piece)
                .number("minimum_fen", rate.minimum_fen)
                .number("lead_days", rate.lead_days.into());
            ((kind, rate.name.clone()), facts)
        })
        .collect()
}

pub(super) fn plant(plant: &Plant) -> Facts {
    Facts::of("name", &plant.name)
        .and("member", &plant.member)
        .and("time_zone", &plant.time_zone)
        .list("position_m", [plant.east_m, plant.north_m])
        .and("grid_region", &plant.grid_region)
}

pub(super) fn machine(machine: &Machine) -> Facts {
    let Machine { envelope, power, .. } = machine;
    Facts::of("name", &machine.name)
        .and("rate_fen_per_hour", machine.rate_fen_per_hour)
        .and("setup_rate_fen_per_hour", machine.setup_rate_fen_per_hour)
        .and("plant", &machine.plant)
        .and("class", machine.class.name())
        .and("axes", machine.axes)
        .list("envelope_mm", [envelope.x_mm, envelope.y_mm, envelope.z_mm])
        .and("mass_max_g", machine.mass_max_g)
        .and("tolerance_um", machine.tolerance_um)
        .list("materials", &machine.materials)
        .list("certificates", &machine.certificates)
        .list("setup_families", &machine.setup_families)
        .hidden(
            "changeovers",
            Some((&machine.changeovers, machine.changeover_default_s, &machine.initial_family)),
        )
        .and("speed_permille", machine.speed_permille)
        .list("power_w", [power.idle_w, power.setup_w, power.cutting_w])
}

pub(super) fn hourly(hourly: &HourlyMachine) -> Facts {
    Facts::of("note", &hourly.note)
        .flag("enabled", hourly.enabled)
        .flag("allows_remote", hourly.allows_remote)
}

/// The daily extension of a standing offer is no change.
pub(super) fn offer(offer: &Offer) -> Facts {
    Facts::of("machine", &offer.machine)
        .shifts(&offer.shifts)
        .flag("standing", offer.standing)
        .number("ends_at", if offer.standing { 0 } else { offer.until })
        .windows("windows", &offer.windows)
        .number("notice_s", offer.notice_s)
        .flag("withdrawn", offer.withdrawn)
}

pub(super) fn calendar(calendar: &Calendar) -> Facts {
    Facts::default().shifts(&calendar.shifts).days(&calendar.days)
}

/// Signing in and out is no change.
pub(super) fn person(person: &Person) -> Facts {
    Facts::of("name", &person.name)
        .and("role", dashed(&format!("{:?}", person.role)))
        .list("company", &person.company)
        .flag("disabled", person.disabled)
        .hidden("password", Some(&person.password_hash).filter(|hash| !hash.is_empty()))
        .hidden("invitation", person.invitation.map(|invitation| invitation.sha256))
}

pub(super) fn access(profile: &Profile) -> Facts {
    Facts::of("email", &profile.email)
        .rights(&profile.rights)
        .hidden("totp", profile.totp.as_ref().map(|totp| &totp.secret))
        .list("recovery_codes", profile.totp.as_ref().map(|totp| totp.recovery_codes.len()))
}

pub(super) fn principal(principal: &Principal) -> Facts {
    Facts::of("role", dashed(&format!("{:?}", principal.role)))
        .hidden("token", Some(principal.token_sha256))
        .number("expires_at", principal.expires_at)
        .flag("revoked", principal.revoked)
}

pub(super) fn company(company: &Company) -> Facts {
    let channels: Vec<_> =
        company.channels.iter().map(|it| (&it.name, &it.target, &it.secret, &it.language)).collect();
    Facts::default()
        .list("address", company.sites.iter().map(|site| &site.address))
        .hidden("sites", Some(&company.sites).filter(|sites| !sites.is_empty()))
        .list("excluded_members", &company.excluded_members)
        .list("allowed_members", &company.allowed_members)
        .hidden("channels", Some(channels).filter(|channels| !channels.is_empty()))
}

pub(super) fn billing_profile(profile: &BillingProfile) -> Facts {
    Facts::of("name", &profile.legal_name)
        .and("tax_number", &profile.tax_number)
        .and("address", &profile.address)
        .and("bank_name", &profile.bank_name)
        .and("bank_account", &profile.bank_account)
        .number("payment_days", profile.payment_days.into())
}

pub(super) fn ruling(dispute: &Dispute, is_answered: bool) -> Facts {
    Facts::of("credit_fen", dispute.credit_fen)
        .and("reason", &dispute.resolution)
        .flag("unanswered", dispute.respondent().is_some() && !is_answered)
}

/// What the log says of a person's step.
pub(super) fn of_act(act: &Act) -> Facts {
    if act.action.is_exception() || act.names_remedy() {
        return Facts::of("reason", &act.text).number("pieces", act.count.unwrap_or(0).into());
    }
    Facts::default().number("pieces", act.pieces.into()).number("amount_fen", act.amount_fen)
}
