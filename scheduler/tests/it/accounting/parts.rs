//! An enquiry and repeat orders with the `millpool` command.

use super::*;

#[tokio::test(flavor = "multi_thread")]
async fn a_part_is_asked_about_booked_and_repeated() {
    let books = Books::open().await;
    books.write("a.pdf", "%PDF-1.7\na");
    let ask = "enquiry ask --order @order.json --needs lathe --part ZX-1 --drawing @a.pdf";
    let enquiry = books.json(BUYER, ask).await["enquiry"].take();
    let id = enquiry["id"].as_str().unwrap();
    books.run(MEMBER, &format!("enquiry show {id}"), 1).await;
    shows(&books.ok("member:beta", "todo").await, &["1 to do", id]);
    books.ok("member:beta", &format!("enquiry answer {id} --op lathe\trun=9m")).await;
    shows(&books.ok(BUYER, &format!("enquiry show {id}")).await, &["beta answered", "Quotes"]);
    books.ok(BUYER, &format!("enquiry book {id}")).await;

    shows(&books.run(BUYER, "book --part zx-1 --due +5d", 2).await, &["missing --quantity"]);
    shows(&books.ok(BUYER, "book --part zx-1 --quantity 5 --due +5d").await, &["b000003", "45 min", "a.pdf"]);
    books.write("repeat.csv", "图号,数量,交期\nZX-1,6,+5d\n");
    shows(&books.ok(BUYER, "import orders @repeat.csv --book").await, &["booked b000004"]);
    books.ok(BUYER, "parts remove ZX-1").await;
    books.run(BUYER, "parts show ZX-1", 1).await;
}
