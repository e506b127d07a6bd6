//! Seeded stories of parties that forget, mistype, stall and cheat. `MILLPOOL_PROPTEST_CASES` sets their number.
//!
//! Each story is played honestly, and again with one trick. Every entry passes the state's invariants and the ledger's auditor.

use super::play::*;
use super::*;
use millpool_alliance::ledger::{Body, Kind};
use std::collections::BTreeSet;

pub(super) struct Dice(pub(super) u64);

impl Dice {
    pub(super) fn below(&mut self, bound: usize) -> usize {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (self.0 >> 33) as usize % bound
    }

    pub(super) fn pick<T: Copy>(&mut self, items: &[T]) -> T {
        items[self.below(items.len())]
    }
}

const TRICKS: [Trick; 11] = [
    Trick::Typo,
    Trick::ShortCount(Cargo::Material),
    Trick::ShortCount(Cargo::Workpieces),
    Trick::ShortCount(Cargo::Parts),
    Trick::FalseMissing,
    Trick::StartWithoutMaterial,
    Trick::DeclineToAnnex,
    Trick::TinyCounter,
    Trick::NeverSends,
    Trick::FalseObjection,
    Trick::FalseRejection,
];

fn story(seed: u64) -> (Story, Trick) {
    let (mut dice, trick) =
        (Dice(seed.wrapping_mul(0x9e37_79b9_7f4a_7c15)), TRICKS[seed as usize % TRICKS.len()]);
    let mut plants: Vec<_> = (0..=dice.below(3)).map(|_| dice.pick(&["a", "b", "c"])).collect();
    let operations = plants.len();
    let mut order = Order { machines_max: 2, due: MONDAY + DAY, ..sent_by_buyer(shaft(operations)) };
    order.route[dice.below(operations)].outside_step = dice.pick(&["", "", "oven"]).into();
    let mut mishaps = BTreeSet::new();
    for _ in 0..dice.below(5) {
        let (k, kind) =
            (dice.below(operations) as u32, dice.pick(&[TodoKind::Start, TodoKind::Finish, TodoKind::Send]));
        let (lost, quantity, is_remade) = (dice.pick(&[3, 99]), dice.pick(&[14, 26]), dice.below(2) == 0);
        mishaps.insert(dice.pick(&[
            Mishap::Stall(Some(k), kind),
            Mishap::Stall(Some(k), kind),
            Mishap::Stall(None, TodoKind::Send),
            Mishap::ForgetsToSend,
            Mishap::ForgetsToSign,
            Mishap::TwoBoxes,
            Mishap::SpareBlanks,
            Mishap::ShortBlanks,
            Mishap::LostOnTheRoad(lost),
            Mishap::Scrap(k),
            Mishap::Breakdown(k),
            Mishap::BadParts { is_remade },
            Mishap::Amended(quantity),
            Mishap::Cancelled,
            Mishap::Holiday,
        ]));
    }
    if mishaps.contains(&Mishap::Holiday) {
        mishaps.insert(Mishap::BadParts { is_remade: false });
    }
    if mishaps.contains(&Mishap::Cancelled) {
        mishaps.insert(Mishap::ShortBlanks);
    }
    // Each trick needs its occasion.
    match trick {
        Trick::DeclineToAnnex => plants[0] = "a",
        Trick::TinyCounter => {
            mishaps.insert(Mishap::Stall(Some(operations as u32 - 1), TodoKind::Start));
        }
        Trick::NeverSends => mishaps = [Mishap::Cancelled].into(),
        Trick::FalseObjection => {
            mishaps.remove(&Mishap::BadParts { is_remade: true });
            mishaps.insert(Mishap::BadParts { is_remade: false });
        }
        _ => {}
    }
    let terms = dice.pick(&[TERMS, CommercialTerms { fee_bp: 300, vat_bp: 1300, ..TERMS }]);
    (
        Story {
            order,
            plants,
            lots: dice.pick(&[1, 1, 2]),
            terms,
            mishaps,
            has_overtime: false,
            surcharge_fen: 0,
        },
        trick,
    )
}

/// Every piece is at the buyer or written off, and the buyer pays for no more than its good parts' share of the promise.
fn check_balance(play: &Play) -> Verdict {
    let (state, t) = (&play.shop.alliance.state, play.shop.t());
    if let Some((place, pieces)) = play.held.iter().find(|(_, pieces)| **pieces != 0) {
        return Err(format!("{place} is left with {pieces} pieces"));
    }
    if let Some(job) = t.jobs.iter().find(|job| state.pieces_held(job) != 0) {
        return Err(format!("the account leaves {} with {} pieces", job.plant, state.pieces_held(job)));
    }
    let lots = state.lots(&t.booking);
    let completed =
        lots.iter().filter(|lot| lot.status == Status::Completed).map(|lot| state.whereabouts(&t, lot));
    let counted = completed
        .fold((0, 0), |sum, pieces| (sum.0 + pieces.there + pieces.rejected, sum.1 + pieces.rejected));
    if counted != play.parts || !play.has_found_bad_parts() {
        return Err(format!(
            "the buyer has {:?} parts and bad parts, and the record says {counted:?}",
            play.parts
        ));
    }
    let transport = state.ledger().totals(&Account::Transport, state.open_month()).closing_fen();
    if transport.abs() > 3 * lots.len() as i64 {
        return Err(format!("{transport} fen for trips have reached nobody"));
    }
    Ok(())
}

/// Only companies that held the order up pay for its delay, and a buyer that did not gets its credit.
fn check_waiting(play: &Play) -> Verdict {
    let (state, outcome) = (&play.shop.alliance.state, play.shop.outcome_record());
    let mut shares = outcome.payments.iter().filter(|paid| paid.cause == PaymentCause::Delay);
    if let Some(paid) = shares.find(|paid| !play.at_fault.contains(paid.account.id())) {
        return Err(format!(
            "{:?} pays {} fen for others' delay: {:?}",
            paid.account, -paid.fen, outcome.lots
        ));
    }
    let lots = state.lots(&play.shop.id);
    let is_late = lots.iter().all(|lot| lot.status == Status::Completed && lot.amended_at == 0)
        && lots[0].lateness_s() > Some(0);
    let is_credited = state
        .ledger()
        .tail()
        .values()
        .any(|record| matches!(&record.body, Body::Entry(entry) if entry.item.kind == Kind::LateCredit));
    if is_late && play.parts.0 > play.parts.1 && !is_credited && !play.at_fault.contains("bo") {
        return Err("the buyer waited for others, and got no credit".into());
    }
    Ok(())
}

/// Returns whether the story had an occasion for its trick.
pub fn check(seed: u64) -> Verdict<bool> {
    check_story(seed, story(seed))
}

fn check_story(seed: u64, (story, trick): (Story, Trick)) -> Verdict<bool> {
    let told = |fault| {
        format!("seed {seed}, {:?} {:?} {} lots, {trick:?}: {fault}", story.mishaps, story.plants, story.lots)
    };
    let mut plays = Vec::new();
    for trick in [None, Some(trick)] {
        let play = Play::run(&story, trick).map_err(told)?;
        check_balance(&play).and_then(|()| check_waiting(&play)).map_err(told)?;
        plays.push(play);
    }
    // A trick can take away the occasion for a mishap, and the two ends then do not compare.
    let Some(name) = plays[1].trickster.filter(|_| plays[0].mishaps == plays[1].mishaps) else {
        return Ok(false);
    };
    let [honest, tricked] = [0, 1].map(|n| wealth(&plays[n].shop, name));
    // Each line is rounded by itself.
    if tricked > honest + 5 || trick == Trick::Typo && tricked != honest {
        return Err(told(format!("{name} ends with {tricked} fen, and honestly with {honest}")));
    }
    Ok(true)
}

fn cases() -> u64 {
    std::env::var("MILLPOOL_PROPTEST_CASES").map_or(110, |cases| cases.parse().unwrap())
}

fn caught<T>(seed: u64, check: fn(u64) -> Verdict<T>) -> Verdict<T> {
    std::panic::catch_unwind(|| check(seed))
        .unwrap_or_else(|_| Err(format!("seed {seed} breaks an invariant")))
}

#[test]
fn outcomes_are_fair() {
    let (mut played, mut faults) = (BTreeSet::new(), Vec::new());
    for seed in 0..cases() {
        match caught(seed, check) {
            Ok(has_tricked) => played.extend(has_tricked.then(|| story(seed).1)),
            Err(fault) => faults.push(fault),
        }
    }
    assert!(faults.is_empty(), "{}", faults.join("\n"));
    assert_eq!(played.len(), TRICKS.len(), "only {played:?} were played");
}

/// A story with supplies and delivery, and perhaps with overtime, a one-off cost and a fixed price.
fn priced_story(seed: u64) -> (Story, Trick) {
    let (mut story, trick) = story(seed);
    let mut dice = Dice(!seed.wrapping_mul(0x9e37_79b9_7f4a_7c15));
    story.order = supplies::finished_part(story.order);
    story.has_overtime = dice.below(2) == 0;

    let operation = dice.below(story.plants.len()) as u32;
    let one_off_fen = dice.pick(&[0, 5000]);
    let fen_per_piece = dice.pick(&[0, 401, 1500]);
    if one_off_fen + fen_per_piece > 0 {
        story.mishaps.insert(Mishap::Counter { operation, one_off_fen, fen_per_piece });
    }

    // A plant that supplies the material has none to wait for.
    let needs_buyers_material = matches!(trick, Trick::StartWithoutMaterial | Trick::NeverSends);
    (story, if needs_buyers_material { Trick::FalseRejection } else { trick })
}

pub(super) fn for_all_seeds(check: fn(u64) -> Verdict) {
    let faults: Vec<_> = (0..cases()).filter_map(|seed| caught(seed, check).err()).collect();
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

#[test]
fn outcomes_are_fair_with_every_kind_of_line() {
    for_all_seeds(|seed| check_story(seed, priced_story(seed)).map(drop));
}

/// A plant that loses pieces refunds their material, so these stories have no loss.
#[test]
fn one_plants_supplies_never_change_anothers_pay() {
    for_all_seeds(|seed| {
        let (mut story, _) = priced_story(seed);
        story.mishaps.retain(|it| {
            !matches!(it, Mishap::Scrap(_) | Mishap::LostOnTheRoad(_) | Mishap::BadParts { .. })
        });
        let cheap = Play::run(&story, None)?;
        let costly = Play::run(&Story { surcharge_fen: 50_000, ..story.clone() }, None)?;

        for name in ["a", "b", "c", "d"] {
            let supplies = cheap
                .shop
                .t()
                .jobs
                .iter()
                .any(|job| job.member.as_str() == name && job.operations.contains(&0));
            let pay = [&cheap, &costly].map(|play| wealth(&play.shop, name));
            if !supplies && pay[0] != pay[1] {
                return Err(format!(
                    "seed {seed}, {:?} {:?}: {name} earns {pay:?}",
                    story.mishaps, story.plants
                ));
            }
        }
        Ok(())
    });
}
