//! Worked examples. A sample mill costs 360 CNY an hour and 180 for setup, so an hour's work is promised at 450 CNY.

mod amendments;
mod changes;
mod charges;
mod credits;
mod month_end;
mod receivables;
mod scrap;
mod segments;
mod terms;
mod vat;

use millpool_alliance::command::{Caller, Changes, Command, Happening, Reply};
use millpool_alliance::id::{BookingId, MemberId};
use millpool_alliance::internals;
use millpool_alliance::ledger::*;
use millpool_alliance::order::Order;
use millpool_alliance::refusal::{Reason, Refusal};
use millpool_alliance::registry::MachineClass::Mill;
use millpool_alliance::registry::{Policy, Role};
use millpool_alliance::sample::*;
use millpool_alliance::state::State;
use std::sync::Arc;

fn bo() -> Account {
    Account::Buyer(buyer("bo").id)
}

fn of(member: &str) -> Account {
    Account::Member(MemberId::trusted(member))
}

fn set_rules(alliance: &mut Alliance, commercial: CommercialRules) {
    let policy = Policy { commercial, ..alliance.state.policy().clone() };
    alliance.ok(operator(), Command::PutPolicy { expected_revision: policy.revision, policy });
}

/// `m1` of the member `ya` and `m2` of `bao`; a trip between them takes half an hour, and earns its sender 30 CNY.
fn two_members(terms: CommercialTerms) -> Alliance {
    let mut alliance = Alliance::mills(&["m1"]);
    alliance.ok(operator(), Command::PutMember { member: member("bao"), expected_revision: 0 });
    alliance.plant(plant("bao-1", "bao"));
    alliance.lend(machine("m2", "bao-1", Mill), &[(EIGHT, MONDAY + 10 * DAY)]);
    set_rules(&mut alliance, CommercialRules { terms, ..Default::default() });
    alliance
}

/// A booking of an hour on `m1` from eight.
fn one_hour(terms: CommercialTerms) -> (Alliance, BookingId) {
    let mut alliance = two_members(terms);
    let id = alliance.book_mill("a", 60, "m1", EIGHT);
    (alliance, id)
}

fn across(alliance: &mut Alliance) -> BookingId {
    alliance.book(order(vec![operation(Mill, "a", 60); 2]), &[("m1", EIGHT), ("m2", TEN + HOUR)])
}

fn done(
    booking: BookingId,
    operation: u32,
    minutes: i64,
    (pieces_good, pieces_scrapped): (u32, u32),
) -> Happening {
    let measured_s = minutes * MINUTE;
    Happening::Finished {
        booking,
        operation,
        pieces_good,
        pieces_scrapped,
        measured_s,
        energy_wh: 0,
        energy_measured: false,
        by_hand: false,
    }
}

/// Runs an operation from its planned start.
fn make(alliance: &mut Alliance, id: BookingId, k: u32, minutes: i64, pieces: (u32, u32)) {
    let (machine, start, _) = alliance.place(&id, k as usize).expect("a place");
    at(alliance, start, &machine, started(&id, k));
    at(alliance, start + minutes * MINUTE, &machine, done(id, k, minutes, pieces));
}

/// All entries, audited. Without a key none is sealed.
fn entries(alliance: &Alliance) -> Vec<Arc<LedgerEntry>> {
    assert_eq!(Auditor::default().follow(&alliance.state, &Changes::default()), Ok(()));
    let entry =
        |record: &Record| if let Body::Entry(entry) = &record.body { Some(entry.clone()) } else { None };
    alliance.state.ledger().tail().values().filter_map(entry).collect()
}

fn lines(alliance: &Alliance, account: &Account) -> Vec<i64> {
    entries(alliance)
        .iter()
        .filter_map(|entry| Some(entry.posting(account)?.shown_fen(entry.item.kind).0))
        .collect()
}

fn total(alliance: &Alliance, account: &Account) -> i64 {
    lines(alliance, account).iter().sum()
}

fn bill(alliance: &mut Alliance, command: Billing) -> Result<Reply, Refusal> {
    alliance.try_do(operator(), Command::Billing(Box::new(command)))
}

fn keep_accounts(alliance: &mut Alliance, command: AccountingCommand) -> Result<Reply, Refusal> {
    bill(alliance, Billing::Accounting(command))
}

fn correction(booking: BookingId, minutes: i64) -> Billing {
    Billing::Correct(Correction {
        booking,
        operation: 0,
        setup_s: 0,
        run_s: minutes * MINUTE,
        reason: "misread".into(),
    })
}

fn payment(amount_fen: i64, reference: &str) -> Billing {
    Billing::Pay(NewPayment {
        account: bo(),
        amount_fen,
        is_received: true,
        reference: reference.into(),
        note: String::new(),
    })
}

#[test]
fn the_auditor_finds_a_repeated_an_unbalanced_and_an_excessive_charge() {
    let (mut alliance, id) = one_hour(Default::default());
    make(&mut alliance, id, 0, 60, (1, 0));
    for (kind, debit, fault) in [
        (Kind::Machining, 36_000, "twice"),
        (Kind::Transport, 1, "unbalanced"),
        (Kind::Transport, 36_000, "promised"),
    ] {
        let (mut state, mut entry) = (alliance.state.clone(), LedgerEntry::clone(&entries(&alliance)[0]));
        entry.postings.iter_mut().for_each(|posting| posting.line += 1);
        (entry.item.kind, entry.postings[0].amount_fen) = (kind, debit);
        internals::log(&mut state, Body::Entry(Arc::new(entry)));
        let found = Auditor::default().follow(&state, &Changes::default()).expect_err(fault);
        assert!(found.contains(fault), "{found}");
    }
}

#[test]
fn owning_costs_less_only_from_the_break_even_on() {
    let owning = ownership::Assumptions::default();
    assert_eq!(owning.fen_per_year(), (285_000 + 63_000 + 90_000 + 180_000) * 100);
    assert_eq!((owning.break_even_hours(36_000), owning.fen_per_hour(2060)), (Some(2060), 36_000));
    assert_eq!([6000, 7000].map(|fen| owning.break_even_hours(fen)), [None, None]);
}
