//! Reads assembly shops, whose operations form a directed acyclic graph (Birgin and others, 2014).
//!
//! The first line is `operations arcs machines`. Each arc is a line `before after`, and each operation a line with a count and
//! that many `machine duration` pairs. Operations and machines are numbered from 0.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use super::routes::{COUNT_MAX, DURATION_MAX, OPS_MAX, Routes};
use super::section::{Row, Section};
use crate::model::{Link, Malformed, Mode, Op, Tick, duplicate_machine};

/// Whether a section starts as an assembly shop does, even if it is damaged.
pub(super) fn is_likely(Section { header, body, .. }: &Section<'_>) -> bool {
    let arcs = &body[..header.count(1).unwrap_or(0).min(body.len())];
    header.tokens.len() == 3 && 2 * arcs.iter().filter(|row| row.tokens.len() == 2).count() > arcs.len()
}

/// The operations in the file's order. A run of them that arcs join one to the next is a job, and the other arcs are links.
pub(super) fn read(section: &Section<'_>) -> Result<(Routes, Vec<Link>), Malformed> {
    let Section { header, body, .. } = section;
    expect_length(header, "the first line", 3)?;
    let count = number(header, 0, "the number of operations", 1..=COUNT_MAX as usize)?;
    let arc_count = number(header, 1, "the number of arcs", 0..=COUNT_MAX as usize)?;
    let machines = number(header, 2, "the number of machines", 1..=COUNT_MAX as usize)?;
    let mut arcs = BTreeSet::new();
    for i in 0..arc_count {
        let row = body.get(i).ok_or_else(|| section.ends_before(format_args!("arc {}", i + 1)))?;
        expect_length(row, "an arc", 2)?;
        let end = |at| number(row, at, "an arc's operation", 0..=count - 1);
        arcs.insert((end(0)?, end(1)?));
    }
    let (mut jobs, mut keys) = (Vec::<Vec<Op>>::new(), Vec::new());
    for o in 0..count {
        let row =
            body.get(arc_count + o).ok_or_else(|| section.ends_before(format_args!("operation {o}")))?;
        if !jobs.last().is_some_and(|job| job.len() < OPS_MAX as usize && arcs.remove(&(o - 1, o))) {
            jobs.push(Vec::new());
        }
        let job = jobs.len() - 1;
        keys.push((job, jobs[job].len()));
        jobs[job].push(operation(row, machines)?);
    }
    if let Some(row) = body.get(arc_count + count) {
        return Err(row.error(format!("\"{}\" follows the last operation", row.tokens[0])));
    }
    let links = arcs.into_iter().map(|(from, to)| Link { from: keys[from], to: keys[to], lag: 0 }).collect();
    Ok((Routes { jobs, machines: 0..machines }, links))
}

fn operation(row: &Row<'_>, machines: usize) -> Result<Op, Malformed> {
    let count = number(row, 0, "the operation's number of machines", 1..=machines)?;
    expect_length(row, "the operation", 1 + 2 * count)?;
    let mode = |i: usize| {
        let machine = number(row, 1 + 2 * i, "a machine", 0..=machines - 1)?;
        let duration = number(row, 2 + 2 * i, "a duration", 0..=DURATION_MAX as usize)? as Tick;
        Ok(Mode { machine, duration, ..Mode::default() })
    };
    let modes: Vec<Mode> = (0..count).map(mode).collect::<Result<_, Malformed>>()?;
    match duplicate_machine(&modes) {
        Some((machine, _)) => Err(row.error(format!("the operation lists machine {machine} twice"))),
        None => Ok(Op { modes, ..Op::default() }),
    }
}

fn expect_length(row: &Row<'_>, what: &str, length: usize) -> Result<(), Malformed> {
    match row.tokens.len() {
        found if found == length => Ok(()),
        found => Err(row.error(format!("{what} has {found} numbers, expected {length}"))),
    }
}

fn number(row: &Row<'_>, at: usize, what: &str, range: RangeInclusive<usize>) -> Result<usize, Malformed> {
    let (token, least, most) = (row.tokens[at], range.start(), range.end());
    let wrong = || row.error(format!("{what} is {token}, expected a whole number from {least} to {most}"));
    row.count(at).filter(|value| range.contains(value)).ok_or_else(wrong)
}
