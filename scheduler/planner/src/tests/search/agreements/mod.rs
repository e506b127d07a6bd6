//! What was agreed stays agreed, and whoever causes a loss pays it. `play` takes an order through the
//! planner and the floor, and `checker` judges what each party saw and paid.

mod cases;
mod checker;
mod floor;
mod play;

use super::*;
use checker::ROUNDING_FEN;
use millpool_alliance::encoding::checksum;
use play::{Event, Kind, Play};

const STORIES: u64 = 150;

/// Plays the events in a row, and then the rest of the order without a mishap.
fn story(kind: Kind, events: &[Event]) -> Play {
    let mut play = Play::new(kind);
    events.iter().for_each(|event| play.happen(*event));

    play.finish();
    play
}

/// `MILLPOOL_PROPTEST_CASES` plays more.
#[test]
fn any_three_events_in_a_row_keep_the_principles() {
    let stories = std::env::var("MILLPOOL_PROPTEST_CASES").map_or(STORIES, |count| count.parse().unwrap());
    let mut happened = std::collections::BTreeSet::new();
    let mut faults = Vec::new();

    for seed in 0..stories {
        let kind = Kind::ALL[seed as usize % Kind::ALL.len()];
        let pick = |turn: u64| Event::ALL[(checksum(&(seed, turn)) >> 8) as usize % Event::ALL.len()];
        let events = [0, 1, 2].map(pick);

        let played = story(kind, &events).record;
        let mut found = checker::faults(&played);
        if let Some(plant) = played.last_failure() {
            found.extend(checker::gain_by_failure(plant, &played, &story(kind, &events[..2]).record));
        }

        faults.extend(found.into_iter().map(|fault| format!("{kind:?} {events:?}: {fault}")));
        happened.extend(played.events.into_iter().flatten());
    }

    assert!(faults.is_empty(), "{} faults:\n{}", faults.len(), faults.join("\n"));
    assert_eq!(happened.len(), Event::ALL.len(), "{happened:?}");
}

#[test]
fn a_change_and_its_reversal_cost_at_most_the_stated_fees() {
    for kind in Kind::ALL {
        for before in [Event::Wait, Event::Counter, Event::Decline, Event::Breakdown] {
            let plain = story(kind, &[before]).record;

            for change in [Event::Postpone, Event::More, Event::Fewer] {
                let mut play = Play::new(kind);
                [before, change].into_iter().for_each(|event| play.happen(event));
                play.restore();
                play.finish();

                let record = play.record;
                // What a third party bears does not grow with the order, but shrinks with it: here from 12 pieces to 10.
                let covered_fen = (plain.worked_fen.values().sum::<i64>() - plain.buyer_fen).max(0);
                let lost_cover_fen = if change == Event::More { covered_fen / 6 + ROUNDING_FEN } else { 0 };
                let most_fen = plain.buyer_fen + record.stated_fees_fen + lost_cover_fen;
                assert!(
                    record.buyer_fen <= most_fen,
                    "{kind:?} {before:?} {change:?}: {record:#?} {plain:#?}"
                );
            }
        }
    }
}
