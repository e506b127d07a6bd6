//! Tests of `millpool backup`.

use crate::fake::Fault;
use crate::fake::drawings::Stored;
use crate::fake::pool::{Pool, Ran};
use std::path::Path;
use std::time::Duration;

#[tokio::test]
async fn a_backup_is_whole_or_not_there() {
    let pool = Pool::new();
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("a.backup");
    let name = file.to_str().unwrap();
    pool.cluster.state.lock().unwrap().cut_backup = true;
    let ran = pool.run(&["backup", name]).await;
    assert_eq!(ran.exit_code, 0, "{}", ran.notices);
    assert!(ran.notices.contains("retrying"), "{}", ran.notices);
    assert_eq!(std::fs::read(&file).unwrap(), b"the whole state");
    let mode = std::os::unix::fs::PermissionsExt::mode(&file.metadata().unwrap().permissions());
    assert_eq!(mode & 0o777, 0o600, "it holds everybody's data");
    let again = pool.run(&["backup", name]).await;
    assert_eq!(again.exit_code, 2, "it is not overwritten");
    let listed: Vec<_> = std::fs::read_dir(folder.path()).unwrap().collect();
    assert_eq!(listed.len(), 1, "nothing unfinished is left: {listed:?}");
    let other = folder.path().join("b.backup");
    let told = pool.run(&["backup", other.to_str().unwrap(), "--json"]).await.json();
    assert_eq!(told["revision"], 1240);
    let restore = pool.run(&["restore", name]).await;
    assert_eq!(restore.exit_code, 2);
    assert!(restore.notices.contains(&format!("millpool-scheduler restore {name}")), "{}", restore.notices);
}

/// The quicker one has the name.
#[tokio::test]
async fn backups_under_one_name_do_not_write_into_each_other() {
    let pool = Pool::new();
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("a.backup");
    let name = file.to_str().unwrap();
    let written_at = || file.metadata().unwrap().modified().unwrap();
    pool.node.fail_next([Fault::Silence]);
    let slow = ["backup", name, "--timeout", "1s"];
    let quick = async {
        while pool.node.calls().is_empty() {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
        (pool.run(&["backup", name]).await.exit_code, written_at())
    };
    let (slow, (quick, at)) = tokio::join!(pool.run(&slow), quick);
    assert_eq!((quick, slow.exit_code), (0, 2), "{}", slow.notices);
    assert_eq!(written_at(), at, "a backup that is whole is not touched");
    assert_eq!(std::fs::read_dir(folder.path()).unwrap().count(), 1, "nothing unfinished is left");
}

/// Backs up a pool with these drawings to `a.backup` in a new folder.
async fn back_up(pool: &Pool, drawings: &[Stored]) -> (Ran, tempfile::TempDir) {
    pool.cluster.state.lock().unwrap().drawings = drawings.to_vec();
    let folder = tempfile::tempdir().unwrap();
    (pool.run(&["backup", folder.path().join("a.backup").to_str().unwrap()]).await, folder)
}

#[tokio::test]
async fn drawings_are_saved_privately_beside_the_backup() {
    let pool = Pool::new();
    pool.cluster.state.lock().unwrap().cut_drawings = true;
    let lost = Stored { content: None, ..Stored::new("acme", "lost.pdf", b"lost") };
    let drawings =
        [Stored::new("acme", "a.pdf", b"first drawing"), lost, Stored::new("beibei", "b.pdf", b"second")];
    let (ran, folder) = back_up(&pool, &drawings).await;
    assert_eq!(ran.exit_code, 0, "{}", ran.notices);
    assert!(ran.answers.contains("a.backup.drawings: 2 drawings"), "{}", ran.answers);
    let warning = format!("warning: drawing acme/{} is missing", drawings[1].drawing.sha256);
    assert!(ran.notices.contains("retrying") && ran.notices.contains(&warning), "{}", ran.notices);
    assert_eq!(std::fs::read_dir(folder.path()).unwrap().count(), 2);
    let root = folder.path().join("a.backup.drawings");
    let mode = |path: &Path| {
        std::os::unix::fs::PermissionsExt::mode(&path.metadata().unwrap().permissions()) & 0o777
    };
    for Stored { owner, drawing, content } in &drawings {
        let file = root.join(owner).join(&drawing.sha256);
        assert_eq!(std::fs::read(&file).ok(), *content);
        if content.is_some() {
            assert_eq!([mode(&root), mode(&root.join(owner)), mode(&file)], [0o700, 0o700, 0o600]);
        }
    }
}

#[tokio::test]
async fn a_damaged_drawing_fails_the_backup_and_the_rest_is_kept() {
    let damaged = Stored { content: Some(b"other".to_vec()), ..Stored::new("acme", "a.pdf", b"first") };
    let (ran, folder) = back_up(&Pool::new(), &[damaged, Stored::new("acme", "b.pdf", b"second")]).await;
    assert!(ran.exit_code == 1 && ran.notices.contains("does not match its SHA-256"), "{}", ran.notices);
    assert_eq!(std::fs::read_dir(folder.path().join("a.backup.drawings/acme")).unwrap().count(), 1);
}

#[tokio::test]
async fn an_owner_or_hash_that_is_a_path_is_refused() {
    let good = Stored::new("acme", "a.pdf", b"first");
    let mut bad_hash = good.clone();
    bad_hash.drawing.sha256 = "../../x".to_owned();
    for bad in [Stored { owner: "..".to_owned(), ..good.clone() }, bad_hash] {
        let (ran, folder) = back_up(&Pool::new(), &[good.clone(), bad]).await;
        assert!(ran.exit_code == 2 && ran.notices.contains("invalid owner or hash"), "{}", ran.notices);
        assert!(ran.notices.contains("its drawings were not saved"), "{}", ran.notices);
        assert_eq!(std::fs::read_dir(folder.path()).unwrap().count(), 1, "only the state is written");
    }
}
