//! Tests of order details: attaching drawings and a contact, and downloading drawings.

use crate::fake::drawings::Stored;
use crate::fake::pool::{Pool, with_order};
use crate::fake::{Fault, sample};
use millpool_proto::v1::OrderDetails;
use std::path::Path;
use tempfile::tempdir;

const CONTACT: [&str; 8] = [
    "--contact",
    "Purchasing",
    "--phone",
    "023-5550100",
    "--deliver-to",
    "Gate 3",
    "--note",
    "Deburr.\nNo oil.",
];

fn write(folder: &Path, name: &str, content: &[u8]) -> String {
    std::fs::write(folder.join(name), content).unwrap();
    folder.join(name).display().to_string()
}

fn files_in(folder: &Path) -> Vec<String> {
    let entries = std::fs::read_dir(folder).unwrap();
    let mut names: Vec<String> =
        entries.map(|entry| entry.unwrap().file_name().into_string().unwrap()).collect();
    names.sort();
    names
}

/// The details of the first booking.
fn booked(pool: &Pool) -> OrderDetails {
    pool.cluster.state.lock().unwrap().bookings["B000001"].order.clone().unwrap().details.unwrap()
}

fn uploads(pool: &Pool) -> usize {
    pool.node.calls().iter().filter(|call| **call == "UploadDrawing").count()
}

async fn succeeds(pool: &Pool, words: &[&str]) -> String {
    let ran = pool.run(words).await;
    assert_eq!(ran.exit_code, 0, "{words:?}: {}", ran.notices);
    ran.answers
}

/// A pool whose booking B000001 has these drawings and a contact.
fn pool_with(files: &[(&str, &str)]) -> Pool {
    let stored: Vec<Stored> =
        files.iter().map(|(name, text)| Stored::new("acme", name, text.as_bytes())).collect();
    let mut booking = sample::booking("B000001");
    booking.order.as_mut().unwrap().details = Some(OrderDetails {
        drawings: stored.iter().map(|stored| stored.drawing.clone()).collect(),
        contact_name: "Purchasing".to_owned(),
        ..OrderDetails::default()
    });
    let pool = Pool::new().with_booking(booking);
    pool.cluster.state.lock().unwrap().drawings = stored;
    pool
}

#[tokio::test]
async fn booking_uploads_in_parts_retries_and_shows_the_details() {
    let (pool, folder) = (Pool::new(), tempdir().unwrap());
    let content: Vec<u8> = (0..600_000_u32).map(|n| (n % 251) as u8).collect();
    let file = write(folder.path(), "支架.STEP", &content);
    pool.node.fail_next([Fault::Unavailable, Fault::AnswerLost]);
    succeeds(&pool, &with_order(&[&["book", "--drawing", &file][..], &CONTACT].concat())).await;
    assert_eq!(
        pool.node.calls(),
        ["UploadDrawing", "UploadDrawing", "UploadDrawing", "Book", "ListMachines"]
    );
    assert_eq!(pool.cluster.state.lock().unwrap().upload_parts, [262_144, 262_144, 75_712]);
    assert_eq!(booked(&pool).drawings, [Stored::new("acme", "支架.STEP", &content).drawing]);
    let shown = succeeds(&pool, &["show", "B000001"]).await;
    let details = [
        "Details",
        "  drawings    支架.STEP (600,000 bytes)",
        "  contact     Purchasing",
        "  phone       023-5550100",
        "  deliver to  Gate 3",
        "  note        Deburr.",
        "              No oil.\n",
    ];
    assert!(shown.ends_with(&details.join("\n")), "{shown}");
}

#[tokio::test]
async fn a_repeated_booking_with_a_drawing_is_made_once() {
    let (pool, folder) = (Pool::new(), tempdir().unwrap());
    let file = write(folder.path(), "a.pdf", b"drawing");
    for _ in 0..2 {
        succeeds(&pool, &with_order(&["book", "--drawing", &file, "--request-id", "once"])).await;
    }
    assert_eq!(pool.cluster.state.lock().unwrap().bookings.len(), 1);
}

#[tokio::test]
async fn a_booking_without_details_has_none() {
    let booked = Pool::new().run(&with_order(&["book", "--json"])).await.json();
    assert_eq!(booked["booking"]["order"]["quantity"], 20);
    assert!(booked["booking"]["order"]["details"].is_null(), "{booked}");
}

#[tokio::test]
async fn bad_details_are_refused_before_any_upload() {
    let (pool, folder) = (Pool::new(), tempdir().unwrap());
    let good = write(folder.path(), "good.pdf", b"drawing");
    let large = write(folder.path(), "large.pdf", b"");
    std::fs::File::create(&large).unwrap().set_len((100 << 20) + 1).unwrap();
    for (flag, value, message) in [
        ("--drawing", folder.path().join("missing.pdf").display().to_string(), "missing.pdf: No such file"),
        ("--drawing", write(folder.path(), "empty.pdf", b""), "empty.pdf: the file is empty"),
        ("--drawing", large, "large.pdf: the file is larger than the limit of 100 MB"),
        ("--drawing", write(folder.path(), "page.html", b"x"), "page.html: unsupported file type"),
        ("--drawing", folder.path().display().to_string(), "not a regular file"),
        ("--drawing", good.clone(), "the same file name"),
        ("--contact", "名".repeat(101), "--contact has 101 characters"),
    ] {
        for command in ["book", "quote"] {
            let ran = pool.run(&with_order(&[command, "--drawing", &good, flag, &value])).await;
            assert!(ran.exit_code == 2 && ran.notices.contains(message), "{message}: {}", ran.notices);
        }
    }
    assert!(pool.node.calls().is_empty());
}

#[tokio::test]
async fn a_saved_quote_keeps_its_details_until_it_is_booked() {
    let (pool, folder) = (Pool::new(), tempdir().unwrap());
    let (file, quote) = (write(folder.path(), "a.dxf", b"drawing"), write(folder.path(), "quote.json", b""));
    succeeds(&pool, &with_order(&[&["quote", "--save", &quote, "--drawing", &file][..], &CONTACT].concat()))
        .await;
    assert_eq!(uploads(&pool), 0);
    succeeds(&pool, &["book", "--quote", &quote, "--option", "1", "--deliver-to", "Gate 4"]).await;
    let details = booked(&pool);
    assert_eq!(
        [&details.drawings[0].name, &details.contact_name, &details.delivery_address],
        ["a.dxf", "Purchasing", "Gate 4"]
    );
}

#[tokio::test]
async fn an_order_file_may_have_details() {
    let (pool, folder) = (Pool::new(), tempdir().unwrap());
    let file =
        write(folder.path(), "a.toml", b"[details]\ncontact_name = 'Purchasing'\ncontact_phone = 5550100\n");
    succeeds(&pool, &with_order(&["book", "--order", &file])).await;
    assert_eq!([booked(&pool).contact_name, booked(&pool).contact_phone], ["Purchasing", "5550100"]);
    let file = write(folder.path(), "b.toml", b"[details]\ndrawings = ['a.pdf']\n");
    let ran = pool.run(&with_order(&["book", "--order", &file])).await;
    assert!(ran.exit_code == 2 && ran.notices.contains("attach files with --drawing"), "{}", ran.notices);
}

#[tokio::test]
async fn amending_changes_only_the_details_that_are_given() {
    let (pool, folder) = (pool_with(&[("v1.pdf", "first")]), tempdir().unwrap());
    let before = booked(&pool);
    let order = write(folder.path(), "order.toml", b"quantity = 40\n");
    succeeds(&pool, &["amend", "B000001", "--quantity", "30"]).await;
    succeeds(&pool, &["amend", "B000001", "--order", &order]).await;
    assert_eq!(booked(&pool), before);

    let shown = succeeds(&pool, &["amend", "B000001", "--phone", "5550100"]).await;
    assert!(shown.contains("5550100"), "{shown}");
    assert_eq!(booked(&pool), OrderDetails { contact_phone: "5550100".to_owned(), ..before });

    let file = write(folder.path(), "v2.pdf", b"second");
    succeeds(&pool, &["amend", "B000001", "--drawing", &file, "--dry-run"]).await;
    assert_eq!(uploads(&pool), 0);
    succeeds(&pool, &["amend", "B000001", "--drawing", &file]).await;
    assert_eq!(booked(&pool).drawings, [Stored::new("acme", "v2.pdf", b"second").drawing]);
    assert_eq!(booked(&pool).contact_name, "Purchasing");
}

#[tokio::test]
async fn drawings_are_downloaded_into_the_folder_whatever_their_names() {
    let (pool, folder) =
        (pool_with(&[("a.pdf", "first drawing"), ("../b.dxf", "second")]), tempdir().unwrap());
    let output = folder.path().join("job");
    let get = ["drawings", "get", "B000001", "--output", output.to_str().unwrap()];
    pool.cluster.state.lock().unwrap().cut_drawings = true;
    succeeds(&pool, &[&get[..], &["a.pdf"]].concat()).await;
    assert_eq!(files_in(&output), ["a.pdf"]);
    let all = pool.run(&[&get[..], &["--json"]].concat()).await.json();
    assert_eq!([&all["drawings"][0]["downloaded"], &all["drawings"][1]["downloaded"]], [false, true]);
    assert_eq!(files_in(folder.path()), ["job"]);
    assert_eq!(files_in(&output), ["a.pdf", "b.dxf"]);
    assert_eq!(std::fs::read(output.join("a.pdf")).unwrap(), b"first drawing");
    let unknown = pool.run(&[&get[..], &["c.pdf"]].concat()).await;
    assert!(unknown.exit_code == 2 && unknown.notices.contains("it has a.pdf"), "{}", unknown.notices);
}

#[tokio::test]
async fn a_plant_lists_the_drawings_of_its_job() {
    let (pool, folder) = (pool_with(&[("a.pdf", "drawing")]), tempdir().unwrap());
    pool.cluster.state.lock().unwrap().caller_is_member = true;
    succeeds(&pool, &["drawings", "get", "B000001-2", "--output", folder.path().to_str().unwrap()]).await;
    assert_eq!(pool.node.calls(), ["GetBooking", "GetJob", "DownloadDrawing"]);
    assert_eq!(files_in(folder.path()), ["a.pdf"]);
}

#[tokio::test]
async fn a_download_neither_overwrites_a_file_nor_leaves_a_damaged_one() {
    let (pool, folder) = (pool_with(&[("a.pdf", "drawing")]), tempdir().unwrap());
    let get = ["drawings", "get", "B000001", "--output", folder.path().to_str().unwrap()];
    pool.cluster.state.lock().unwrap().drawings[0].content = Some(b"damaged".to_vec());
    let damaged = pool.run(&get).await;
    assert!(damaged.exit_code == 3 && damaged.notices.contains("SHA-256"), "{}", damaged.notices);
    assert!(files_in(folder.path()).is_empty());

    let own = write(folder.path(), "a.pdf", b"my copy");
    let blocked = pool.run(&get).await;
    assert!(
        blocked.exit_code == 2 && blocked.notices.contains("a different file exists"),
        "{}",
        blocked.notices
    );
    assert_eq!(std::fs::read(own).unwrap(), b"my copy");
}

#[tokio::test]
async fn cad_files_and_archives_keep_their_names_and_content() {
    let endings = "dwg igs iges x_t x_b SLDPRT sldasm slddrw prt asm CATPart catproduct catdrawing ipt iam idw \
        par psm exb stl stpZ h i zip 7z rar prt.3 asm.12";
    for ending in endings.split(' ') {
        let (pool, folder, name) = (Pool::new(), tempdir().unwrap(), format!("part.{ending}"));
        let (file, output) = (write(folder.path(), &name, b"model"), folder.path().join("job"));
        succeeds(&pool, &with_order(&["book", "--drawing", &file])).await;
        succeeds(&pool, &["drawings", "get", "B000001", "--output", output.to_str().unwrap()]).await;
        assert_eq!(std::fs::read(output.join(&name)).expect(&name), b"model");
    }
}
