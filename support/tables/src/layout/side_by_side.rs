//! Several steps in one row, under titles that repeat or are numbered: `工序1 | 工时1 | 工序2 | 工时2`.

use super::Draft;
use crate::columns::{Field as F, Kind};
use crate::header::{Column, named};
use crate::text::key;
use std::collections::BTreeMap;

const NAMES: [F; 5] = [F::Process, F::Operation, F::Class, F::Machine, F::Group];
const TIMES: [F; 2] = [F::Run, F::RunPerLot];
const OTHERS: [F; 5] = [F::Step, F::Setup, F::Handling, F::Wait, F::PiecesPerRun];

/// Numbers the steps of a row, if both a name and a time repeat.
pub(super) fn mark(draft: &mut Draft, kind: Kind) {
    let mut series = BTreeMap::<(F, String), Vec<(usize, Column)>>::new();
    for (at, candidate) in draft.candidates.iter().enumerate() {
        let title = &candidate.column.title;
        let (name, unit) = title.split_at(title.find(['(', '（']).unwrap_or(title.len()));
        let is_ordinal = |c: char| c.is_numeric() || "第道一二三四五六七八九十".contains(c);
        // "工序1工时" is a time.
        let names = [name.replace(is_ordinal, ""), name.rsplit(is_ordinal).next().unwrap_or(name).to_owned()];
        let known = if candidate.read {
            Some(candidate.column.clone())
        } else {
            names.iter().find_map(|name| named(&format!("{name}{unit}"), kind))
        };
        if let Some(column) = known
            .filter(|column| NAMES.iter().chain(&TIMES).chain(&OTHERS).any(|field| *field == column.field))
        {
            series.entry((column.field, key(&names[0]))).or_default().push((at, column));
        }
    }
    series.retain(|_, columns| columns.len() > 1);
    let repeats = |fields: &[F]| series.keys().any(|(field, _)| fields.contains(field));
    if !(repeats(&NAMES) && repeats(&TIMES)) {
        return;
    }
    // The first step may have other titles than the numbered ones.
    let first = series.values().flatten().map(|(at, _)| *at).min().unwrap_or(0);
    let precedes =
        |fields: &[F]| draft.candidates[..first].iter().any(|column| fields.contains(&column.column.field));
    let start = usize::from(precedes(&NAMES) && precedes(&TIMES));
    for (step, (at, known)) in series.into_values().flat_map(|columns| (start..).zip(columns)) {
        let candidate = &mut draft.candidates[at];
        (candidate.column.field, candidate.column.unit, candidate.column.step) =
            (known.field, known.unit, step);
        candidate.read = true;
    }
}
