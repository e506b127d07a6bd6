//! `millpool catalogue`.

use crate::fake::pool::Pool;
use serde_json::json;

#[tokio::test]
async fn entries_and_aliases_are_added_once_and_removed() {
    let pool = Pool::new();
    let run = async |words: &str| pool.run(&words.split(' ').collect::<Vec<_>>()).await;
    for words in [
        "catalogue add material wood --alias 木材，timber",
        "catalogue add material oak --group 木材 --alias 橡木",
        "catalogue add material ＯＡＫ --alias 橡木",
        "catalogue add class kiln",
        "catalogue remove material Timber",
    ] {
        let ran = run(words).await;
        assert_eq!(ran.exit_code, 0, "{words}: {}", ran.notices);
    }
    let materials = json!([
        {"id": "wood", "aliases": ["木材"], "group": ""},
        {"id": "oak", "aliases": ["橡木"], "group": "wood"},
    ]);
    let expected = json!({"classes": [], "materials": materials, "outside_steps": [], "revision": 4});
    assert_eq!(run("catalogue show material --json").await.json()["catalogue"], expected);
    let found = run("catalogue show --find 橡").await.answers;
    assert!(found.contains("oak") && !found.contains("kiln"), "{found}");

    for (words, error) in [
        ("catalogue remove material wood", "wood is the group of oak"),
        ("catalogue remove class oak", "no class 'oak'"),
    ] {
        let ran = run(words).await;
        assert!(ran.exit_code == 2 && ran.notices.contains(error), "{}", ran.notices);
    }
    assert_eq!(run("catalogue remove class kiln").await.answers, "Removed the class kiln.\n");
}
