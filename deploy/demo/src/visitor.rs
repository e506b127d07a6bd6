//! The demo's sign-ins for the web app, and a few orders so that the buyer's pages are not empty.

use millpool_cli::client::Client;
use millpool_demo::alliance::{Alliance, DAY_S};
use millpool_demo::cluster::Cluster;
use millpool_proto::v1::{self, Role, report_work_request::Report};

/// The buyer company of whoever visits the demo.
pub(crate) const BUYER: &str = "visitor";
const PASSWORD: &str = "millpool-demo";
const LOGINS: [(&str, &str, Role); 4] = [
    ("buyer", "Demo buyer", Role::Buyer),
    ("plant", "Demo planner", Role::Member),
    ("operator", "Demo operator", Role::Operator),
    ("auditor", "Demo auditor", Role::Auditor),
];

/// Books the sample orders, and adds a person for each role. The planner's plant has the first order.
pub(crate) async fn prepare(cluster: &Cluster, alliance: &Alliance, now_s: i64) -> anyhow::Result<()> {
    let (operator, buyer) =
        (cluster.client("operator:demo", 0)?, cluster.client(&format!("buyer:{BUYER}"), 0)?);
    let details = v1::OrderDetails {
        drawings: vec![buyer.upload_drawing("法兰 flange.pdf", flange_pdf().into()).await?],
        contact_name: "采购部 Purchasing".into(),
        delivery_address: "重庆市两江新区 示例路 1 号".into(),
        ..Default::default()
    };
    let (mut plants, mut first_order) = (Vec::new(), None);
    for (reference, quantity, classes) in
        [("FLANGE-120", 24, ["mill", "cmm"]), ("FLANGE-120B", 60, ["lathe", "mill"])]
    {
        let operation = |class: &str| v1::Operation {
            class_name: class.into(),
            setup_s: 1200,
            run_s_per_piece: 180,
            pause: v1::PauseRule::BetweenPieces.into(),
            ..Default::default()
        };
        let order = v1::Order {
            reference: reference.into(),
            quantity,
            material: "6061-T6".into(),
            size: Some(v1::Size { x_mm: 125, y_mm: 125, z_mm: 20 }),
            mass_g: 850,
            route: classes.map(operation).into(),
            due_s: now_s + 5 * DAY_S,
            details: Some(details.clone()),
            ..Default::default()
        };
        let booked = buyer.book(v1::BookRequest { order: Some(order.clone()), ..Default::default() }).await?;
        plants.extend(booked.booking.unwrap_or_default().assignments.into_iter().map(|at| at.plant_id));
        first_order.get_or_insert(order);
    }
    let others = alliance.plants.iter().map(|plant| plant.id.clone()).filter(|id| plants.first() != Some(id));
    let mut sample = v1::Order {
        reference: "FLANGE-120 sample".into(),
        quantity: 6,
        excluded_plants: others.collect(),
        ..first_order.unwrap_or_default()
    };
    sample.route.truncate(1);
    deliver(&buyer, &operator, sample).await?;
    let member =
        alliance.plants.iter().find(|plant| plants.first() == Some(&plant.id)).map(|plant| &plant.member_id);
    for (login, name, role) in LOGINS {
        let (company_id, company_name) = match role {
            Role::Buyer => (BUYER.to_owned(), "示例机器人 Demo Robotics".to_owned()),
            Role::Member => (member.cloned().unwrap_or_default(), String::new()),
            _ => Default::default(),
        };
        let person = v1::Person {
            login: login.into(),
            name: name.into(),
            role: role.into(),
            company_id,
            company_name,
            ..Default::default()
        };
        operator
            .invite_person(v1::InvitePersonRequest {
                person: Some(person),
                password: PASSWORD.into(),
                ..Default::default()
            })
            .await?;
    }
    Ok(())
}

/// Books an order and reports it finished, so that the buyer and the plant have a statement from the start.
async fn deliver(buyer: &Client, operator: &Client, order: v1::Order) -> anyhow::Result<()> {
    let pieces_good = order.quantity;
    let booking = buyer
        .book(v1::BookRequest { order: Some(order), ..Default::default() })
        .await?
        .booking
        .unwrap_or_default();
    for v1::Assignment { machine_id, operation, .. } in booking.assignments {
        let started = v1::OperationStarted { booking_id: booking.id.clone(), operation };
        let finished = v1::OperationFinished {
            booking_id: booking.id.clone(),
            operation,
            pieces_good,
            ..Default::default()
        };
        for report in [Report::Started(started), Report::Finished(finished)] {
            operator
                .report_work(v1::ReportWorkRequest {
                    machine_id: machine_id.clone(),
                    report: Some(report),
                    ..Default::default()
                })
                .await?;
        }
    }
    Ok(())
}

/// Where to sign in as each role.
pub(crate) fn sign_ins(cluster: &Cluster) -> String {
    let lines =
        LOGINS.map(|(login, ..)| format!("\n  {login:<9} {}/sign-in?login={login}", cluster.web_url(0)));
    format!("the web app is ready; every login has the password {PASSWORD}\n{}\n", lines.concat())
}

/// The alliance with its plants and machines as they are now, because a visitor may have edited them.
pub(crate) async fn as_edited(operator: &Client, alliance: &Alliance) -> anyhow::Result<Alliance> {
    let page = Some(v1::Page { size: 1000, token: String::new() });
    let plants = operator
        .list_plants(v1::ListPlantsRequest { page: page.clone(), ..Default::default() })
        .await?
        .plants;
    let machines =
        operator.list_machines(v1::ListMachinesRequest { page, ..Default::default() }).await?.machines;
    Ok(Alliance { plants, machines, ..alliance.clone() })
}

/// A one-page drawing of a flange with six holes.
fn flange_pdf() -> Vec<u8> {
    let circle = |x: f64, y: f64, r: f64| {
        let point = |step: u32| f64::from(step * 5).to_radians().sin_cos();
        let sides = (1..=72).map(point).map(|(sin, cos)| format!("{:.1} {:.1} l ", x + r * cos, y + r * sin));
        format!("{:.1} {y:.1} m {}S\n", x + r, sides.collect::<String>())
    };
    let holes = (0..6)
        .map(|k| f64::from(k * 60).to_radians().sin_cos())
        .map(|(sin, cos)| circle(280.0 + 135.0 * cos, 320.0 + 135.0 * sin, 13.5));
    let page = format!(
        "1.5 w 20 20 802 555 re S 520 20 302 70 re S 600 140 54 360 re S\n{}{}{}\
         0.4 w [12 3 2 3] 0 d {}80 320 m 680 320 l 280 120 m 280 520 l S\n\
         BT /F 16 Tf 535 62 Td (FLANGE 120 x 18, 6061-T6) Tj /F 10 Tf 0 -24 Td (Bore 40 H7. Six holes 9 on 90. Sample drawing.) Tj ET",
        circle(280.0, 320.0, 180.0),
        circle(280.0, 320.0, 60.0),
        holes.collect::<String>(),
        circle(280.0, 320.0, 135.0),
    );
    let objects = [
        "<</Type/Catalog/Pages 2 0 R>>".to_owned(),
        "<</Type/Pages/Kids[3 0 R]/Count 1>>".to_owned(),
        "<</Type/Page/Parent 2 0 R/MediaBox[0 0 842 595]/Contents 4 0 R/Resources<</Font<</F 5 0 R>>>>>>"
            .to_owned(),
        format!("<</Length {}>>stream\n{page}\nendstream", page.len()),
        "<</Type/Font/Subtype/Type1/BaseFont/Helvetica>>".to_owned(),
    ];
    let (mut file, mut index) = ("%PDF-1.4\n".to_owned(), "xref\n0 6\n0000000000 65535 f \n".to_owned());
    for (object, number) in objects.iter().zip(1..) {
        index += &format!("{:010} 00000 n \n", file.len());
        file += &format!("{number} 0 obj\n{object}\nendobj\n");
    }
    format!("{file}{index}trailer<</Size 6/Root 1 0 R>>\nstartxref\n{}\n%%EOF\n", file.len()).into_bytes()
}
