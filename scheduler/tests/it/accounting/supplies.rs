//! A finished part from the command line: price lists, the choice of plant, amendments and the statement.

use super::*;

#[tokio::test(flavor = "multi_thread")]
async fn a_finished_part_goes_to_the_plant_that_is_cheapest_with_its_material() {
    let mut books = Books::open().await;
    let mut capacity = books.cluster.operator(0).capacity();
    let lathe = v1::Machine {
        class: v1::MachineClass::Lathe.into(),
        axes: 2,
        changeover_default_s: 0,
        rate_fen_per_hour: 40_000,
        ..mill("costly", "acme")
    };
    capacity.put_machine(put_machine(lathe)).await.unwrap();
    capacity.create_offer(create_offer(offer("costly", "costly", START_S, START_S + WEEK_S))).await.unwrap();
    let mut order = order_json();
    (order["dueS"], order["massG"]) = ((START_S + WEEK_S).into(), 2000.into());
    order["route"] = json!([{ "className": "lathe", "setupS": 1800, "runSPerPiece": 180 }]);
    books.write("part.json", order.to_string());
    let (material, quote) = (order["material"].as_str().unwrap(), "quote --order @part.json --with-material");
    books.ok(OPERATOR, "policy preset recommended").await;
    shows(&books.run(BUYER, quote, 1).await, &["lists a price for"]);

    let set = |plant| format!("prices set {plant} material {material} --per-kg");
    shows(&books.run(MEMBER, &format!("{} 6500", set("acme")), 1).await, &["--confirm"]);
    books.ok(MEMBER, &format!("{} 6.5 --lead-days 2", set("acme"))).await;
    books.ok("member:beta", &format!("{} 10", set("beta"))).await;
    books.run(MEMBER, "prices show beta", 1).await;
    books.run(BUYER, "prices show beta", 1).await;
    shows(&books.ok(BUYER, quote).await, &["470.00", "420.00", "you send nothing", "is missing"]);

    let booked = books.json(BUYER, "book --order @part.json --with-material --cheapest").await;
    let first = &booked["booking"]["assignments"][0];
    assert_eq!(first["machine_id"], "costly");
    let start_s: i64 = first["start_s"].to_string().trim_matches('"').parse().unwrap();
    assert!(start_s >= START_S + 4 * 86_400, "two working days from a Friday");
    books.ok(MEMBER, &format!("prices remove acme material {material}")).await;
    books.ok(BUYER, "amend b000002 --reference other").await;
    shows(&books.ok(BUYER, "amend b000002 --quantity 5 --dry-run").await, &["255.00"]);

    books.restart_after(5).await;
    shows(&books.ok(BUYER, "show b000002").await, &["420.00", "130.00"]);
    books.ok(MEMBER, "report finish b000002 --good 10 --confirm").await;
    let statement = books.ok(BUYER, "statement --month 2027-01").await;
    shows(&statement, &["420.00"]);
    assert!(
        statement.lines().any(|line| line.contains("Material") && line.contains("130.00")),
        "{statement}"
    );
    shows(&books.ok(MEMBER, "audit records").await, &["material-price-added", "material-price-removed"]);
}
