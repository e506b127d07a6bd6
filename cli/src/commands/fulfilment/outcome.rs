//! The tables of `millpool track` for waits, delays, disagreements and the account of pieces.

use super::words;
use crate::display;
use crate::output::{Output, Sheet};
use millpool_proto::v1::{Account, AccountKind, Disagreement, DisagreementKind, Fulfilment, WaitReason};

fn reason(reason: WaitReason) -> &'static str {
    match reason {
        WaitReason::Unspecified => "",
        WaitReason::Material => "the material",
        WaitReason::Answer => "an answer",
        WaitReason::NewPlace => "a new plant or time",
        WaitReason::Start => "a start",
        WaitReason::Finish => "a finish",
        WaitReason::Trip => "the trip to the next plant",
        WaitReason::OutsideStep => "an outside step",
        WaitReason::Delivery => "the dispatch of the parts",
        WaitReason::Disagreement => "a disagreement to be settled",
    }
}

/// A party's name. A plant is not told the others'.
fn party(account: Option<&Account>, name: &str) -> String {
    match account {
        _ if !name.is_empty() => name,
        Some(account) if account.kind() == AccountKind::Fee => "the alliance",
        _ => "another party",
    }
    .to_owned()
}

pub(super) fn waits(booking: &Fulfilment, output: &Output) -> Sheet {
    let mut sheet = Sheet::new(&["BOOKING", "WAITS FOR", "FROM", "ALLOWED UNTIL"]);
    for wait in &booking.waits {
        let is_overdue = (1..output.clock.now_s()).contains(&wait.allowed_until_s);
        sheet.row([
            wait.booking_id.clone(),
            reason(wait.reason()).to_owned(),
            party(wait.account.as_ref(), &wait.name),
            words::minute(wait.allowed_until_s, output) + if is_overdue { ", overdue" } else { "" },
        ]);
    }
    sheet
}

pub(super) fn delays(booking: &Fulfilment) -> Sheet {
    let mut sheet = Sheet::new(&["BOOKING", "WAITED FOR", "RECORDED AGAINST", ">DELAY"]);
    let is_open = subjects(booking).any(|(_, disagreement)| disagreement.settled_at_s == 0);
    for delay in &booking.delays {
        // The alliance holds the time of a disagreement until somebody is found liable.
        let is_undecided = is_open
            && delay.reason() == WaitReason::Disagreement
            && delay.account.as_ref().is_some_and(|account| account.kind() == AccountKind::Fee);
        sheet.row([
            delay.booking_id.clone(),
            reason(delay.reason()).to_owned(),
            if is_undecided {
                "not decided yet".to_owned()
            } else {
                party(delay.account.as_ref(), &delay.name)
            },
            display::duration(delay.seconds),
        ]);
    }
    sheet
}

/// Each disagreement, with the id of its transfer, rejection or job.
fn subjects(booking: &Fulfilment) -> impl Iterator<Item = (u32, &Disagreement)> {
    let transfers = booking.transfers.iter().map(|it| (it.id, &it.disagreement));
    let rejections = booking.rejections.iter().map(|it| (it.id, &it.disagreement));
    let jobs = booking.jobs.iter().map(|it| (it.id, &it.disagreement));
    transfers
        .chain(rejections)
        .chain(jobs)
        .filter_map(|(id, disagreement)| Some((id, disagreement.as_ref()?)))
}

pub(super) fn disagreements(booking: &Fulfilment, output: &Output) -> Sheet {
    let mut sheet = Sheet::new(&[">ID", "OPENED", "ABOUT", "STATE"]);
    let settled_claims = booking.claims.iter().filter(|claim| claim.settled_at_s != 0);
    for (id, disagreement) in subjects(booking).chain(settled_claims.map(|claim| (claim.subject_id, claim))) {
        sheet.row([
            id.to_string(),
            words::minute(disagreement.opened_at_s, output),
            words::disagreement(disagreement, output),
            state(disagreement, output),
        ]);
    }
    sheet
}

fn state(disagreement: &Disagreement, output: &Output) -> String {
    let Disagreement { settled_at_s, settled_pieces, liable_name, answer_by_s, .. } = disagreement;
    let mut lines = Vec::new();
    if *settled_at_s == 0 {
        lines.push(format!("open; the operator rules from {}", words::minute(*answer_by_s, output)));
        lines.extend(disagreement.withholds_charges.then(|| "charges wait until it is settled".to_owned()));
    } else {
        let outcome = match disagreement.kind() {
            DisagreementKind::Damages => format!("settled at {}", display::money(disagreement.awarded_fen)),
            DisagreementKind::SentEarlier if disagreement.is_granted => "confirmed".to_owned(),
            DisagreementKind::SentEarlier => "not confirmed".to_owned(),
            _ => format!("settled at {settled_pieces}"),
        };
        lines.push(format!("{outcome} on {}", words::minute(*settled_at_s, output)));
        let has_bearer = !liable_name.is_empty() && disagreement.kind() != DisagreementKind::SentEarlier;
        lines.extend(has_bearer.then(|| format!("{liable_name} is liable")));
    }
    words::lines(lines)
}

pub(super) fn movements(booking: &Fulfilment, output: &Output) -> Sheet {
    let mut sheet = Sheet::new(&["TIME", "BOOKING", "PLACE", "MOVEMENT", ">PIECES", ">ID"]);
    for movement in &booking.movements {
        let kind = words::name(movement.kind().as_str_name(), "MOVEMENT_KIND_");
        sheet.row([
            words::minute(movement.at_s, output),
            movement.booking_id.clone(),
            movement.place_name.clone(),
            if movement.pieces < 0 { format!("{kind} (correction)") } else { kind },
            movement.pieces.to_string(),
            movement.subject_id.to_string(),
        ]);
    }
    sheet
}
