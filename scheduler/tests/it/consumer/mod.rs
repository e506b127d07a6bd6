//! Programs written against a release still compile and work.

#[rustfmt::skip]
#[allow(warnings, reason = "the file is frozen")]
mod release_20c6791;
#[rustfmt::skip]
#[allow(warnings, reason = "the file is frozen")]
mod release_297c7f1;
#[rustfmt::skip]
#[allow(warnings, reason = "the file is frozen")]
mod release_3c73d27;
#[rustfmt::skip]
#[allow(warnings, reason = "the file is frozen")]
mod release_e031379;

use crate::harness::*;
use release_20c6791 as program;

#[tokio::test(flavor = "multi_thread")]
async fn the_client_books_reads_a_refusal_and_plans_own_work() {
    let cluster = Cluster::start(1).await;
    found_alliance(&cluster.operator(0)).await;
    let client = program::connect(&format!("127.0.0.1:{}", cluster.ports(0).0), "buyer:bo", None).unwrap();
    let due_s = now_s() + 86_400;
    let booking = program::book(&client, 3, due_s).await.unwrap();
    assert_eq!((&*booking.id, booking.order.unwrap().quantity), ("b000001", 3));
    let refusal = program::book(&client, 0, due_s).await.unwrap_err();
    assert_eq!(program::describe(refusal), "Book refused: INVALID_FIELD order.quantity");

    let member = program::connect(&format!("127.0.0.1:{}", cluster.ports(0).0), "member:acme", None).unwrap();
    assert_eq!(release_e031379::plan_own_order(&member, "p-1", due_s).await.unwrap(), ["w000001"]);
}

#[tokio::test(start_paused = true)]
async fn the_client_saves_a_purchase_and_follows_the_feed() {
    let cluster = Cluster::simulated(1).await;
    found_alliance(&cluster.operator(0)).await;
    let client = cluster.client(0, "buyer:bo").library();

    let booking = program::book(&client, 3, now_s() + 86_400).await.unwrap();
    assert_eq!(release_3c73d27::first_event(&client).await.unwrap(), (booking.id, true));
    assert_eq!(release_3c73d27::save_and_read_purchase(&client, &[5, 8]).await.unwrap(), [5, 8]);
}

#[test]
fn the_solver_catches_up_with_the_cheaper_remedy() {
    assert_eq!(release_3c73d27::cheapest_remedy(300, 500), Ok((300, vec![0], vec![])));
    assert_eq!(release_3c73d27::cheapest_remedy(700, 500), Ok((500, vec![], vec![0])));
}

#[test]
fn the_solver_follows_overlaps_and_links() {
    assert_eq!(release_e031379::assembly_starts(5), Ok(vec![0, 90, 115]));
}

#[test]
fn the_solver_finds_the_only_punctual_sequence() {
    assert_eq!(program::schedule(&[(30, 60), (10, 10), (20, 30)]), Ok((300, vec![30, 0, 10])));
}

#[test]
fn the_state_machine_books_refuses_and_charges() {
    let (state, outcomes) = release_297c7f1::make_one_order().unwrap();
    assert_eq!(
        outcomes[7..],
        ["Book: InvalidField order.quantity", "Book: Booking", "Report: Applied", "Report: Applied"],
        "{outcomes:?}"
    );
    assert_eq!(
        release_297c7f1::postings(&state),
        [("Machining", "Buyer", 36_000), ("Machining", "Member", -36_000)]
    );
    assert_eq!(release_297c7f1::copy(&state).hash(), state.hash());
}

#[test]
fn the_solver_waits_for_the_release_and_the_calendar() {
    assert_eq!([5, 50].map(release_297c7f1::earliest_start), [Ok(20), Ok(50)]);
}

#[test]
fn settings_and_import_mappings_are_read() {
    let line = "salvage out.backup --single --insecure-dev --cluster-id pool --data-dir data --drawings /srv/drawings";
    let settings = release_297c7f1::settings(&line.split(' ').collect::<Vec<_>>());
    assert_eq!(settings, Ok((Some("Salvage"), "pool".to_owned(), "Folder")));
    let saved = release_297c7f1::remap("[columns]\nDue = \"due\"\nQty = \"mass\"", "QTY", "quantity");
    assert_eq!(saved.unwrap(), r#"{"columns":{"due":"due","qty":"quantity"}}"#);
}
