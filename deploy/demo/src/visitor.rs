//! The demo's sign-ins for the web app, and the tasks that wait for a visitor.

use crate::{drawings, hourly, names};
use anyhow::ensure;
use millpool_cli::client::Client;
use millpool_demo::alliance::{Alliance, DAY_S};
use millpool_demo::cluster::Cluster;
use millpool_demo::setup;
use millpool_proto::v1::{self, MaterialSupply, Role, TodoKind};

/// The buyer company of whoever visits the demo.
pub(crate) const BUYER: &str = "visitor";
pub(crate) const BUYER_NAME: &str = "岚鸢机器人";
/// The visitor's machine shop. Its member has the same id.
pub(crate) const PLANT: &str = "maple";
/// The booking that waits for the plant's review. `web/src/demo/stops.ts` links to it.
pub(crate) const TO_REVIEW: &str = "b000002";
/// The booking that waits for the buyer's material. The banner links to it too.
const TO_SEND: &str = "b000003";
/// The prepared tasks are due after this time, which is five and a half hours on the default clock.
const WAIT_S: i64 = 14 * DAY_S;
/// The same in working time, with the past week: fifteen days of ten hours.
const WAIT_WORKING_S: u32 = 150 * 3600;
const REVIEW_ABOVE_FEN: i64 = 200_000;
const PASSWORD: &str = "millpool-demo";
/// Each person's login, name, role and company.
const LOGINS: [(&str, &str, Role, &str); 5] = [
    ("buyer", "采购部", Role::Buyer, BUYER),
    ("plant", "生产计划科", Role::Member, PLANT),
    ("operator", "联盟运营部", Role::Operator, ""),
    ("auditor", "审计部", Role::Auditor, ""),
    ("machinist", "机加车间", Role::Member, hourly::PLANT),
];

/// Books an order that waits for the plant's review and one that waits for the buyer's material, and adds a person for each
/// role. The visitor arrives at `start_s`.
pub(crate) async fn prepare(cluster: &Cluster, start_s: i64) -> anyhow::Result<()> {
    let (operator, buyer) =
        (cluster.client("operator:demo", 0)?, cluster.client(&format!("buyer:{BUYER}"), 0)?);
    let plant = cluster.client(&format!("member:{PLANT}"), 0)?;
    set_day_shift(&plant, PLANT).await?;

    let details = v1::OrderDetails {
        drawings: vec![drawings::upload(&buyer, "法兰.pdf", &drawings::flange()).await?],
        diameter_mm: 125,
        ..names::details(BUYER, "法兰 FL-120")
    };
    let order = |reference: &str, quantity, classes: [&str; 2], options| {
        let operation = |class: &str| v1::Operation {
            class_name: class.into(),
            setup_s: 1200,
            run_s_per_piece: 180,
            pause: v1::PauseRule::BetweenPieces.into(),
            ..Default::default()
        };
        v1::Order {
            reference: reference.into(),
            quantity,
            material: "6061-T6".into(),
            size: Some(v1::Size { x_mm: 125, y_mm: 125, z_mm: 20 }),
            mass_g: 850,
            route: classes.map(operation).into(),
            due_s: start_s + WAIT_S + 7 * DAY_S,
            details: Some(details.clone()),
            options: Some(v1::OrderOptions {
                handover: v1::Handover::Deliver.into(),
                fix_plants: true,
                ..options
            }),
            ..Default::default()
        }
    };
    let book = |order| buyer.book(v1::BookRequest { order: Some(order), ..Default::default() });

    // A job keeps the review time that the policy had when it was offered.
    let usual_s = set_review_time(&operator, WAIT_WORKING_S).await?;
    let at_plant = v1::OrderOptions {
        material_supply: MaterialSupply::AtPlant.into(),
        material_plant_id: PLANT.into(),
        ..Default::default()
    };
    set_review_rule(&plant, v1::ReviewRule::NewParts, 0).await?;
    book(v1::Order { release_s: start_s + WAIT_S, ..order("CG-10232", 24, ["lathe", "mill"], at_plant) })
        .await?;
    set_review_rule(&plant, v1::ReviewRule::AboveAmount, REVIEW_ABOVE_FEN).await?;
    set_review_time(&operator, usual_s).await?;

    // Material can leave only for an accepted job, so this order avoids the plant that reviews it.
    let to_be_sent = v1::OrderOptions {
        material_supply: MaterialSupply::BuyerSends.into(),
        excluded_members: vec![PLANT.into()],
        ..Default::default()
    };
    book(v1::Order { release_s: start_s + WAIT_S, ..order("CG-10233", 60, ["lathe", "mill"], to_be_sent) })
        .await?;

    let due_s = waiting_tasks(cluster).await?;
    ensure!(
        due_s.len() == 2 && due_s.iter().all(|due_s| *due_s >= start_s + WAIT_S - 3 * DAY_S),
        "two tasks must wait for the visitor from {start_s}, but those that do are due at {due_s:?}"
    );

    for (login, name, role, company_id) in LOGINS {
        let person = v1::Person {
            login: login.into(),
            name: name.into(),
            role: role.into(),
            company_id: company_id.into(),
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

async fn set_review_rule(plant: &Client, rule: v1::ReviewRule, above_fen: i64) -> anyhow::Result<()> {
    let mut company = plant.get_company(Default::default()).await?.company;
    for site in company.iter_mut().flat_map(|company| &mut company.sites) {
        site.set_review(rule);
        site.review_above_fen = above_fen;
    }

    plant.put_company(v1::PutCompanyRequest { company, ..Default::default() }).await?;
    Ok(())
}

/// Gives a plant the shifts that its planning board asks for. Its lent machines have their own.
async fn set_day_shift(plant: &Client, plant_id: &str) -> anyhow::Result<()> {
    let request = v1::GetCalendarRequest { plant_id: plant_id.into(), ..Default::default() };
    let mut calendar = plant.get_calendar(request).await?.calendar.unwrap_or_default();
    calendar.shifts =
        vec![v1::Shift { weekdays: (1..=5).collect(), start_minute: 8 * 60, end_minute: 18 * 60 }];

    let expected_revision = calendar.revision;
    plant
        .put_calendar(v1::PutCalendarRequest {
            calendar: Some(calendar),
            expected_revision,
            ..Default::default()
        })
        .await?;
    Ok(())
}

/// Sets the policy's review time, and returns the previous one.
async fn set_review_time(operator: &Client, review_s: u32) -> anyhow::Result<u32> {
    let mut previous_s = 0;
    setup::change_policy(operator, |mut policy| {
        previous_s = std::mem::replace(&mut policy.fulfilment.get_or_insert_default().review_s, review_s);
        policy
    })
    .await?;
    Ok(previous_s)
}

/// The due times of the prepared tasks that the visitor can still do.
pub(crate) async fn waiting_tasks(cluster: &Cluster) -> anyhow::Result<Vec<i64>> {
    let mut due_s = Vec::new();
    for (token, booking_id, kind) in [
        (format!("member:{PLANT}"), TO_REVIEW, TodoKind::ReviewJob),
        (format!("buyer:{BUYER}"), TO_SEND, TodoKind::Send),
    ] {
        let request = v1::GetFulfilmentRequest { booking_id: booking_id.into(), ..Default::default() };
        let todos =
            cluster.client(&token, 0)?.get_fulfilment(request).await?.fulfilment.unwrap_or_default().todos;
        due_s
            .extend(todos.iter().find(|todo| todo.kind() == kind && !todo.is_waiting).map(|todo| todo.due_s));
    }
    Ok(due_s)
}

/// Where to begin.
pub(crate) fn sign_ins(web_url: &str) -> String {
    format!(
        "the web app is ready:\n\n  {web_url}/sign-in?demo=start\n\n  Its banner switches roles. The logins are {}, with the password {PASSWORD}.\n",
        LOGINS.map(|(login, ..)| login).join(", ")
    )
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
