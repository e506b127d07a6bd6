//! The columns of own work that hold setup families, splits, resources and pause rules.

use super::clues::Form;
use super::{Candidate, Draft};
use crate::columns::constraints::{self, Evidence, RESOURCES};
use crate::columns::{FALLBACK_RANK, Field, Field as F, Role};
use crate::findings::Findings;
use crate::mapping::Topic;
use crate::text::excerpt;
use crate::words::yes_or_no;
use millpool_messages::msg;

/// Assigns the columns whose titles name a constraint.
pub(super) fn recognise(draft: &mut Draft) {
    for candidate in &mut draft.candidates {
        let Some((field, evidence)) = constraint(candidate) else { continue };
        let numbers_as_names = is_resource(field) && Form::Number.fits(candidate);

        if evidence != Evidence::Ambiguous && (candidate.values.is_empty() || !numbers_as_names) {
            candidate.assign(field);
        } else if !candidate.values.is_empty() {
            candidate.suggest(field);
        }
        candidate.column.rank = if evidence == Evidence::Fallback { FALLBACK_RANK } else { 0 };
    }

    // A count without names may be that of the pieces in a fixture.
    for (names, count) in RESOURCES {
        if !draft.has(&[names]) {
            ignore(draft, |candidate| candidate.is(count));
        }
    }
}

/// Ignores the constraints that only the headers of pool orders have assigned.
pub(super) fn ignore_pool_names(draft: &mut Draft, findings: &Findings) {
    ignore(draft, |candidate| {
        let is_recognised = findings.mapping.recognises_constraints() && constraint(candidate).is_some();
        (candidate.is(F::MachinesMax) || candidate.is(F::Pause)) && !is_recognised
    });
}

/// Points out a constraint that is unread only because the layout is older than its field.
pub(super) fn note_unread(candidate: &Candidate, role: Role, subject: &str, findings: &Findings) {
    let mapping = findings.mapping;
    let is_overlooked = matches!(role, Role::Main | Role::Routing)
        && !mapping.recognises_constraints()
        && !candidate.read
        && mapping.get(Topic::Columns, subject).is_none();
    let Some((field, _)) = constraint(candidate).filter(|_| is_overlooked) else { return };

    let note = msg!(
        "table-constraint-unread",
        "column '{title}' is not read; to plan with it, read it as '{field}' in the mapping",
        title = excerpt(&candidate.column.title),
        field = field.name()
    );
    findings.note(0, note);
}

fn constraint(candidate: &Candidate) -> Option<(Field, Evidence)> {
    let (field, evidence) = constraints::named(&candidate.column.title)?;
    let is_taken = candidate.read && !candidate.is(field);
    // Such a column says that a fixture is needed, but not which one.
    let is_flag = is_resource(field) && candidate.mostly(|value| yes_or_no(value).is_some());

    (!is_taken && !is_flag).then_some((field, evidence))
}

fn is_resource(field: Field) -> bool {
    RESOURCES.iter().any(|(names, _)| *names == field)
}

fn ignore(draft: &mut Draft, applies: impl Fn(&Candidate) -> bool) {
    for candidate in draft.candidates.iter_mut().filter(|candidate| applies(candidate)) {
        candidate.assign(F::Ignore);
        candidate.question = None;
    }
}
