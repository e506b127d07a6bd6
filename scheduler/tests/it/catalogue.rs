//! The catalogue through the API: open classes, material names, suggestions and edits.

use crate::harness::*;
use millpool_proto::v1;
use tonic::Code;

async fn alliance(nodes: usize) -> Cluster {
    let cluster = Cluster::simulated(nodes).await;
    found_alliance(&cluster.operator(0)).await;
    cluster
}

fn made_of(material: &str, class_name: &str) -> v1::Order {
    let route = vec![v1::Operation { class_name: class_name.into(), ..operation("a", 60) }];
    v1::Order { material: material.into(), ..order(route) }
}

async fn lend(client: &Client, id: &str, class_name: &str, material: &str) -> v1::Machine {
    let machine =
        v1::Machine { class_name: class_name.into(), materials: vec![material.into()], ..mill(id, "p-1") };
    let stored = client.capacity().put_machine(put_machine(machine)).await.unwrap().into_inner().machine;
    client.capacity().create_offer(create_offer(offer(id, id, minutes(0), minutes(6000)))).await.unwrap();
    stored.unwrap()
}

#[tokio::test(start_paused = true)]
async fn names_resolve_and_unknown_ones_get_suggestions() {
    let cluster = alliance(1).await;
    let (operator, bo) = (cluster.operator(0), cluster.client(0, "buyer:bo"));
    let stored = lend(&operator, "we-1", "线切割", "钢").await;
    assert_eq!((stored.class(), stored.class_name.as_str()), (v1::MachineClass::Other, "wire-edm"));
    assert_eq!((stored.materials, stored.material_ids), (vec!["钢".to_owned()], vec!["steel".to_owned()]));

    let booking = bo.book(made_of("40Cr", "Wire EDM")).await;
    assert_eq!(booking.assignments[0].machine_id, "we-1");
    let booked = booking.order.unwrap();
    assert_eq!((booked.material.as_str(), booked.route[0].class_name.as_str()), ("40Cr", "wire-edm"));
    assert_eq!(booked.material_ids, ["40Cr", "alloy-steel", "steel"]);
    assert!(bo.book(made_of("６０６１-t6", "加工中心")).await.assignments[0].machine_id.starts_with("mill-"));

    let listed = v1::ListMachinesRequest { class_name: "慢走丝".into(), ..Default::default() };
    let listed = bo.capacity().list_machines(listed).await.unwrap().into_inner().machines;
    assert_eq!(listed.iter().map(|machine| &machine.id).collect::<Vec<_>>(), ["we-1"]);

    let quote =
        async |order| bo.booking().quote(v1::QuoteRequest { order: Some(order), consistency: None }).await;
    let misspelt = quote(made_of("aluminim", "")).await.unwrap().into_inner();
    assert_eq!(misspelt.obstacles[0].suggestions[0], "aluminium");
    let forged = v1::Order { material_ids: vec!["steel".into()], ..made_of("SUS304", "") };
    assert_eq!(quote(forged).await.unwrap().into_inner().obstacles[0].requirement, "material");
    let refusal = said(&quote(made_of("steel", "grindr")).await.unwrap_err());
    assert_eq!((refusal.code, refusal.field.as_str()), (Code::InvalidArgument, "order.route[0].class_name"));
    assert!(refusal.accepted.contains("did you mean \"grinder\""), "{refusal:?}");
    let request =
        v1::BookRequest { request_id: fresh(), order: Some(made_of("stel", "")), ..Default::default() };
    let refusal = bo.booking().book(request).await.unwrap_err();
    assert!(refusal.message().contains("did you mean \"steel\""), "{refusal:?}");
}

#[tokio::test(start_paused = true)]
async fn an_edit_through_any_node_changes_the_next_booking() {
    let cluster = alliance(3).await;
    let bo = cluster.client(0, "buyer:bo");
    bo.book(made_of("steel", "")).await;
    for node in 0..3 {
        let operator = cluster.operator(node);
        let known = operator.catalogue().get_catalogue(v1::GetCatalogueRequest::default()).await;
        let mut catalogue = known.unwrap().into_inner().catalogue.unwrap();
        let (class, grade) = (format!("kiln-{node}"), format!("XK-{node}"));
        catalogue.classes.push(v1::CatalogueEntry { id: class.clone(), ..Default::default() });
        catalogue.materials.push(v1::CatalogueEntry {
            id: grade.clone(),
            aliases: vec![],
            group: "steel".into(),
        });
        let expected_revision = catalogue.revision;
        let request =
            v1::PutCatalogueRequest { request_id: fresh(), catalogue: Some(catalogue), expected_revision };
        let first = operator.catalogue().put_catalogue(request.clone()).await.unwrap().into_inner();
        let again = operator.catalogue().put_catalogue(request).await.unwrap().into_inner();
        assert_eq!(first.catalogue, again.catalogue);
        assert_eq!(first.catalogue.unwrap().revision, first.header.unwrap().revision);
        bo.book(made_of(&grade, "")).await;
        lend(&operator, &class, &class, "steel").await;
        assert_eq!(bo.book(made_of(&grade, &class)).await.assignments[0].machine_id, class);
    }
}
