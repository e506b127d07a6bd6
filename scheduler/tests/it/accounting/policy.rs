//! Saving and restoring the policy with the `millpool` command.

use super::*;

async fn lead_s(books: &Books) -> Value {
    books.json(OPERATOR, "policy get").await["policy"]["lead_s"].take()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_file_saved_at_revision_zero_does_not_overwrite_later_changes() {
    let books = Books { cluster: Cluster::start(1).await, folder: tempfile::tempdir().unwrap() };

    let mut saved = books.json(OPERATOR, "policy get").await["policy"].take();
    assert_eq!(saved["revision"], 0);
    saved["lead_s"] = json!(600);
    books.write("stale.json", saved.to_string());
    saved["lead_s"] = json!(1200);
    books.write("first.json", saved.to_string());

    books.ok(OPERATOR, "policy put --file @first.json").await;
    shows(&books.run(OPERATOR, "policy put --file @stale.json", 1).await, &["REVISION_MISMATCH"]);
    assert_eq!(lead_s(&books).await, 1200);

    let revision = books.json(OPERATOR, "policy get").await["policy"]["revision"].take();
    books.ok(OPERATOR, &format!("policy put --file @stale.json --expected-revision {revision}")).await;
    assert_eq!(lead_s(&books).await, 600);

    // A file without a revision replaces the current policy.
    saved.as_object_mut().unwrap().remove("revision");
    books.write("by-hand.json", saved.to_string());
    books.ok(OPERATOR, "policy put --file @by-hand.json").await;
    assert_eq!(lead_s(&books).await, 1200);
}
