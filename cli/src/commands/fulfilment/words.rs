//! Jobs, transfers and actions as text.

use crate::display;
use crate::output::Output;
use millpool_locales::{Locale, Translator};
use millpool_proto::v1::{
    Action, Counter, Disagreement, DisagreementKind, HeldReport, JobStage, PartTransfer, PlantJob, Stop,
    TypedMessage,
};

/// An enum value without its prefix: `JOB_STAGE_RUNNING` becomes "running", and the unspecified value is empty.
pub(crate) fn name(value: &str, prefix: &str) -> String {
    value.trim_start_matches(prefix).replace("UNSPECIFIED", "").replace('_', " ").to_lowercase()
}

/// The subcommand of `millpool act` for an action.
pub(super) fn action(action: Action) -> String {
    name(action.as_str_name(), "ACTION_").replace(' ', "-")
}

pub(super) fn actions(open: impl Iterator<Item = Action>) -> String {
    lines(open.map(action))
}

/// The texts that are not empty, one per line.
pub(super) fn lines(texts: impl IntoIterator<Item = String>) -> String {
    texts.into_iter().filter(|text| !text.is_empty()).collect::<Vec<_>>().join("\n")
}

pub(super) fn stage(job: &PlantJob) -> String {
    match job.stage() {
        JobStage::Ended => format!("ended: {}", name(job.end_cause().as_str_name(), "END_CAUSE_")),
        stage => name(stage.as_str_name(), "JOB_STAGE_"),
    }
}

/// A time without its seconds.
pub(super) fn minute(at_s: i64, output: &Output) -> String {
    display::time(at_s / 60 * 60, &output.clock)
}

/// What a disagreement is about, and each party's count.
pub(super) fn disagreement(it: &Disagreement, output: &Output) -> String {
    let subject = match it.kind() {
        DisagreementKind::Unspecified => "pieces",
        DisagreementKind::Count => "pieces that arrived",
        DisagreementKind::Unsent => "material that is not reported as sent",
        DisagreementKind::Quality => "rejected pieces that are good",
        DisagreementKind::Finished => "finished pieces",
        DisagreementKind::FirstArticle => "good first articles",
        DisagreementKind::Damages => {
            let amount = display::money(it.claimed_fen);
            return format!("{} claims {amount}\nfrom {}", it.supplier_name, it.objector_name);
        }
        DisagreementKind::SentEarlier => {
            return format!(
                "{} says that it left\non {}",
                it.supplier_name,
                minute(it.claimed_sent_at_s, output)
            );
        }
    };
    lines([
        subject.to_owned(),
        format!("{} says {}", it.supplier_name, it.supplier_pieces),
        format!("{} says {}", it.objector_name, it.objector_pieces),
    ])
}

/// Why a report is held. The API's English text has its times in UTC.
pub(super) fn doubt(held: &HeldReport, output: &Output) -> String {
    translated(held.typed_doubt.as_ref(), &held.doubt, &translator(Locale::English, output))
}

/// A stop's name, processor, address and contact.
pub(super) fn stop(stop: Option<&Stop>) -> String {
    let stop = stop.cloned().unwrap_or_default();
    let contact = format!("{} {}", stop.contact_name, stop.contact_phone);
    lines([stop.name, stop.processor_name, stop.address, contact.trim().to_owned()])
}

pub(super) fn cargo(leg: &PartTransfer) -> String {
    format!("{} × {}", leg.pieces, name(leg.cargo().as_str_name(), "CARGO_"))
}

pub(super) fn counter(counter: &Counter) -> String {
    let times = counter.times.iter().map(|times| {
        let (setup_s, run_s) = (times.setup_s, f64::from(times.run_ms_per_piece) / 1000.0);
        format!("op {}: setup {setup_s} s, run {run_s} s a piece", times.operation)
    });
    let direction = if counter.extra_fen < 0 { "less" } else { "more" };
    let one_off =
        (counter.one_off_fen > 0).then(|| format!("one-off cost {}", display::money(counter.one_off_fen)));
    lines(times.chain(fixed_price(counter.fen_per_piece)).chain(one_off).chain([
        format!("{} {direction} in all", display::money(counter.extra_fen.abs())),
        counter.reason.clone(),
    ]))
}

pub(super) fn fixed_price(fen_per_piece: i64) -> Option<String> {
    (fen_per_piece > 0).then(|| format!("{} per good piece", display::amount(fen_per_piece)))
}

/// A translator that writes times in the output's zone.
pub(super) fn translator(locale: Locale, output: &Output) -> Translator {
    Translator::new(locale, output.clock.zone.clone())
}

pub(super) fn translated(typed: Option<&TypedMessage>, english: &str, translator: &Translator) -> String {
    typed
        .and_then(TypedMessage::to_message)
        .map_or_else(|| english.to_owned(), |message| translator.text(&message.worded(english)))
}
