//! Requests with very long lists: each list is refused by its count before the request is decoded, with the limit of the rule
//! that owns it, unless a release accepted it at any length.

use crate::harness::*;
use crate::http::Http;
use bytes::{Buf, BufMut};
use millpool_alliance::registry::Role;
use millpool_proto::{path, v1};
use millpool_scheduler_service::api::{OPERATIONS, Operation, SCHEMA};
use prost::encoding::{self, DecodeContext, WireType};
use prost::{DecodeError, Message};
use prost_reflect::{FieldDescriptor, Kind, MessageDescriptor};
use serde_json::{Value, json};
use tonic::codegen::http::uri::PathAndQuery;
use tonic::{Code, Request, Status};

/// Lists that only their handlers judge, as `RPC field`: some requests are accepted however long these are, or their limit
/// depends on the rest of the request. `*` is any RPC. What lies inside such a field is left to the handler too.
const LEFT_TO_HANDLERS: [&str; 22] = [
    "* order.material_ids",
    "* order.options.planned_permille",
    "* rights.duties",
    "InvitePerson person.rights.duties",
    "PutPart order.options.preferred_plant_ids",
    "Book option",
    "BuyOwnOrder option",
    "PlanOwnWork change.finish",
    "AmendBooking base_order",
    "PlanOrderList orders.order",
    "PutMachine machine.material_ids",
    "ImportMachines machines.machine",
    "ImportMachines machines.shifts",
    "CreateOffer offer.open",
    "PutCalendar calendar.blocks",
    "ListJobs stages",
    "ReportWork down.typed_reason",
    "ReportAgentFaults faults",
    // These two are counted unless the rest of the request makes the handler ignore them.
    "Act times",
    "PutPolicy policy.fulfilment.webhook_origins",
    // The messages of a stream are not counted before they are decoded.
    "Attach hello.machines",
    "Attach events.events",
];

/// An encoded request.
#[derive(Debug, Default)]
struct Encoded(Vec<u8>);

impl Message for Encoded {
    fn encode_raw(&self, to: &mut impl BufMut) {
        to.put_slice(&self.0);
    }

    fn merge_field(
        &mut self,
        _: u32,
        _: WireType,
        _: &mut impl Buf,
        _: DecodeContext,
    ) -> Result<(), DecodeError> {
        unreachable!("it is only sent")
    }

    fn encoded_len(&self) -> usize {
        self.0.len()
    }

    fn clear(&mut self) {
        self.0.clear();
    }
}

fn token(rpc: &str) -> &'static str {
    let roles = Operation::of(rpc).unwrap().roles;
    let known = [(Role::Operator, "operator:op"), (Role::Member, "member:acme"), (Role::Buyer, "buyer:bo")];
    known.into_iter().find(|(role, _)| roles.contains(role)).map_or("agent:p-1", |(_, token)| token)
}

async fn send(cluster: &Cluster, rpc: &'static str, request: Vec<u8>) -> Result<(), Status> {
    let mut client = tonic::client::Grpc::new(cluster.client(0, token(rpc)).line());
    client.ready().await.unwrap();
    let codec = tonic_prost::ProstCodec::<Encoded, ()>::default();
    client.unary(Request::new(Encoded(request)), PathAndQuery::from_static(rpc), codec).await.map(drop)
}

/// The fields from a request down to one of its lists.
type Chain = Vec<FieldDescriptor>;

fn find_lists(message: &MessageDescriptor, outer: &[FieldDescriptor], found: &mut Vec<Chain>) {
    for field in message.fields().filter(|field| !outer.contains(field)) {
        let chain = [outer, std::slice::from_ref(&field)].concat();
        if field.is_list() || field.is_map() {
            found.push(chain.clone());
        }
        if let (Kind::Message(inner), false) = (field.kind(), field.is_map()) {
            find_lists(&inner, &chain, found);
        }
    }
}

fn lists_of(rpc: &str) -> Vec<Chain> {
    let (service, name) = rpc[1..].split_once('/').unwrap();
    let service = SCHEMA.get_service_by_name(service).unwrap();
    let mut found = Vec::new();
    find_lists(&service.methods().find(|method| method.name() == name).unwrap().input(), &[], &mut found);
    found
}

fn ids(count: usize) -> Vec<String> {
    (0..count).map(|number| format!("x{number:x}")).collect()
}

/// A request with nothing but one list of distinct or empty items.
fn encoded(chain: &[FieldDescriptor], count: usize) -> Vec<u8> {
    let (list, outer) = chain.split_last().unwrap();
    let mut items = Vec::new();
    match list.kind() {
        Kind::Message(_) => {
            encoding::string::encode_repeated(list.number(), &vec![String::new(); count], &mut items)
        }
        Kind::String | Kind::Bytes => {
            encoding::string::encode_repeated(list.number(), &ids(count), &mut items)
        }
        _ => encoding::uint64::encode_packed(list.number(), &Vec::from_iter(0..count as u64), &mut items),
    }
    outer.iter().rev().fold(items, |inner, field| {
        let mut message = Vec::new();
        encoding::bytes::encode(field.number(), &inner, &mut message);
        message
    })
}

/// The same as JSON.
fn as_json(chain: &[FieldDescriptor], count: usize) -> Value {
    let (list, outer) = chain.split_last().unwrap();
    let items = match list.kind() {
        Kind::Message(entry) if list.is_map() => {
            let value = match entry.map_entry_value_field().kind() {
                Kind::Message(_) => json!({}),
                Kind::String | Kind::Bytes => json!(""),
                _ => json!(0),
            };
            Value::Object((0..count).map(|key| (key.to_string(), value.clone())).collect())
        }
        Kind::Message(_) => json!(vec![json!({}); count]),
        Kind::String | Kind::Bytes => json!(ids(count)),
        _ => json!(Vec::from_iter(0..count)),
    };
    outer.iter().rev().fold(
        json!({ list.json_name(): items }),
        |inner, field| json!({ field.json_name(): if field.is_list() { json!([inner]) } else { inner } }),
    )
}

#[tokio::test(flavor = "multi_thread")]
async fn every_list_of_every_request_is_counted_before_it_is_decoded() {
    let cluster = Cluster::start(1).await;
    found_alliance(&cluster.operator(0)).await;
    let (mut counted, mut unused) = (0, Vec::from(LEFT_TO_HANDLERS));
    for rpc in OPERATIONS.iter().map(|operation| operation.path) {
        let name = rpc.rsplit('/').next().unwrap();
        for chain in lists_of(rpc) {
            let field = chain.iter().map(FieldDescriptor::name).collect::<Vec<_>>().join(".");
            let covers = |row: &&str| {
                let (of, outer) = row.split_once(' ').unwrap();
                ["*", name].contains(&of) && format!("{field}.").starts_with(&format!("{outer}."))
            };
            if LEFT_TO_HANDLERS.iter().any(covers) {
                unused.retain(|row| !covers(row));
                continue;
            }
            // No decoder accepts the last byte.
            let request = [encoded(&chain, 100_000), vec![0xff]].concat();
            let refusal = said(&send(&cluster, rpc, request).await.unwrap_err());
            let what = format!("{name} {field}: {refusal:?}");
            assert_eq!(
                (refusal.code, &*refusal.reason, &*refusal.value),
                (Code::InvalidArgument, "INVALID_FIELD", "100000"),
                "{what}"
            );
            assert!(chain.iter().any(|field| refusal.field.contains(field.name())), "{what}");
            assert!(refusal.accepted.contains(" to "), "{what}");

            // Enough to pass the default limit; JSON takes longer to build.
            let http = Http::of(&cluster, 0).token(token(rpc));
            let reply = http.post(rpc, "application/json", as_json(&chain, 10_001).to_string()).await;
            assert_eq!(reply.refusal(), format!("400 INVALID_FIELD {}", refusal.field), "{what}");
            let message = reply.json()["message"].to_string();
            assert!(message.contains("10001") && message.contains(&refusal.accepted), "{message}");
            counted += 1;
        }
    }
    assert_eq!(unused, [""; 0]);
    assert!(counted > 80, "{counted}");
}

fn plain() -> v1::Order {
    order(vec![operation("a", 60)])
}

fn booking(edit: impl FnOnce(&mut v1::Order)) -> (&'static str, Vec<u8>) {
    let mut order = plain();
    edit(&mut order);
    (
        path::Book,
        v1::BookRequest { request_id: fresh(), order: Some(order), ..Default::default() }.encode_to_vec(),
    )
}

fn options(edit: impl FnOnce(&mut v1::OrderOptions)) -> (&'static str, Vec<u8>) {
    booking(|order| edit(order.options.get_or_insert_default()))
}

fn machine(edit: impl FnOnce(&mut v1::Machine)) -> (&'static str, Vec<u8>) {
    let mut machine = mill(&format!("m-{}", fresh()), "p-1");
    edit(&mut machine);
    (path::PutMachine, put_machine(machine).encode_to_vec())
}

fn lending(edit: impl FnOnce(&mut v1::Offer)) -> (&'static str, Vec<u8>) {
    let mut offer = offer(&format!("o-{}", fresh()), "mill-1", minutes(60), minutes(120));
    (offer.from_s, offer.until_s) = (minutes(0), minutes(10_000));
    edit(&mut offer);
    (path::CreateOffer, create_offer(offer).encode_to_vec())
}

fn calendar(edit: impl FnOnce(&mut v1::Calendar)) -> (&'static str, Vec<u8>) {
    let mut calendar = v1::Calendar { plant_id: "p-1".into(), ..Default::default() };
    edit(&mut calendar);
    let request = v1::PutCalendarRequest { calendar: Some(calendar), preview: true, ..Default::default() };
    (path::PutCalendar, request.encode_to_vec())
}

fn holidays(days: Vec<v1::CalendarDay>) -> (&'static str, Vec<u8>) {
    let holidays = Some(v1::Holidays { days, ..Default::default() });
    (
        path::PutHolidays,
        v1::PutHolidaysRequest { holidays, preview: true, ..Default::default() }.encode_to_vec(),
    )
}

fn blocking(edit: impl FnOnce(&mut v1::BlockTimeRequest)) -> (&'static str, Vec<u8>) {
    let (machine_ids, windows) = (vec!["mill-2".into()], vec![soon()]);
    let mut request = v1::BlockTimeRequest { machine_ids, windows, preview: true, ..Default::default() };
    edit(&mut request);
    (path::BlockTime, request.encode_to_vec())
}

fn company(edit: impl FnOnce(&mut v1::Company)) -> (&'static str, Vec<u8>) {
    let account = Some(v1::Account { kind: v1::AccountKind::Buyer.into(), id: "bo".into() });
    let mut company = v1::Company { account, ..Default::default() };
    edit(&mut company);
    (path::PutCompany, v1::PutCompanyRequest { request_id: fresh(), company: Some(company) }.encode_to_vec())
}

fn policy(current: &v1::Policy, edit: impl FnOnce(&mut v1::Policy)) -> (&'static str, Vec<u8>) {
    let (mut policy, expected_revision) = (current.clone(), current.revision);
    edit(&mut policy);
    let request = v1::PutPolicyRequest { request_id: fresh(), policy: Some(policy), expected_revision };
    (path::PutPolicy, request.encode_to_vec())
}

fn soon() -> v1::Window {
    v1::Window { start_s: minutes(600), end_s: minutes(660) }
}

fn shift(weekdays: Vec<u32>) -> v1::Shift {
    v1::Shift { weekdays, start_minute: 480, end_minute: 960 }
}

/// Requests that are valid but for one list of `n` items.
fn with_lists_of(n: usize, current: &v1::Policy) -> Vec<(&'static str, Vec<u8>)> {
    let files = vec![v1::Drawing { sha256: "0".repeat(64), name: "a.pdf".into(), bytes: 1 }; n];
    let act = |action: v1::Action| v1::ActRequest {
        request_id: fresh(),
        booking_id: "b000001".into(),
        action: action.into(),
        files: files.clone(),
        ..Default::default()
    };
    let channel = v1::NotificationChannel { kind: v1::ChannelKind::Email.into(), ..Default::default() };
    let entries = ids(n).into_iter().map(|id| v1::CatalogueEntry { id, ..Default::default() }).collect();
    let catalogue = Some(v1::Catalogue { materials: entries, ..Default::default() });
    let catalogue = v1::PutCatalogueRequest { request_id: fresh(), catalogue, ..Default::default() };
    let day = v1::CalendarDay { date: "2030-01-01".into(), ..Default::default() };
    let limit = v1::CreditLimit { buyer_id: "bo".into(), limit_fen: 1 };
    let enquiry = v1::OpenEnquiryRequest { request_id: fresh(), order: Some(plain()), plant_ids: ids(n) };
    let import = v1::ImportMachinesRequest {
        machines: vec![Default::default(); n],
        preview: true,
        ..Default::default()
    };
    let points = v1::CompareOwnershipRequest { hours_per_year: vec![1; n], ..Default::default() };
    let basket = |lines| {
        let basket = Some(v1::Basket { lines, ..Default::default() });
        (path::PriceBasket, v1::PriceBasketRequest { basket }.encode_to_vec())
    };
    let choices = v1::RepriceQuotationRequest { choices: vec![Default::default(); n], ..Default::default() };
    let offers = v1::BookQuotationRequest { offers: vec![Default::default(); n], ..Default::default() };
    let rates: Vec<_> = ids(n)
        .into_iter()
        .map(|name| v1::SupplyRate { name, fen_per_kg: 800, ..Default::default() })
        .collect();
    let price_list = |materials, outside_steps| {
        let price_list = Some(v1::PriceList { materials, outside_steps, ..Default::default() });
        let request = v1::PutPriceListRequest {
            request_id: fresh(),
            plant_id: "p-1".into(),
            price_list,
            ..Default::default()
        };
        (path::PutPriceList, request.encode_to_vec())
    };
    vec![
        booking(|order| order.route = vec![operation("a", 1); n]),
        booking(|order| order.route[0].certificates = ids(n)),
        booking(|order| order.details.get_or_insert_default().drawings.clone_from(&files)),
        options(|options| options.preferred_plant_ids = ids(n)),
        options(|options| options.excluded_members = ids(n)),
        options(|options| options.allowed_members = ids(n)),
        options(|options| options.programs = vec![Default::default(); n]),
        machine(|machine| machine.materials = ids(n)),
        machine(|machine| machine.certificates = ids(n)),
        machine(|machine| machine.setup_families = ids(n)),
        lending(|offer| offer.windows = vec![soon(); n]),
        lending(|offer| offer.except = vec![soon(); n]),
        lending(|offer| offer.shifts = vec![shift(vec![1]); n]),
        lending(|offer| offer.shifts = vec![shift((0..n as u32).collect())]),
        calendar(|calendar| calendar.shifts = vec![shift(vec![1]); n]),
        calendar(|calendar| calendar.shifts = vec![shift((0..n as u32).collect())]),
        holidays(vec![day.clone(); n]),
        calendar(|calendar| calendar.days = vec![day; n]),
        blocking(|request| request.machine_ids = ids(n)),
        blocking(|request| request.windows = vec![soon(); n]),
        company(|company| company.excluded_members = ids(n)),
        company(|company| company.allowed_members = ids(n)),
        company(|company| company.channels = vec![channel; n]),
        policy(current, |policy| policy.grid_factors = vec![Default::default(); n]),
        policy(current, |policy| policy.commercial.get_or_insert_default().credit_limits = vec![limit; n]),
        policy(current, |policy| policy.fulfilment.as_mut().unwrap().webhook_origins = ids(n)),
        (path::Act, act(v1::Action::Message).encode_to_vec()),
        (path::Act, act(v1::Action::AttachInspection).encode_to_vec()),
        (path::PutCatalogue, catalogue.encode_to_vec()),
        (path::OpenEnquiry, enquiry.encode_to_vec()),
        (path::ImportMachines, import.encode_to_vec()),
        (path::CompareOwnership, points.encode_to_vec()),
        basket(vec![Default::default(); n]),
        basket(vec![v1::BasketLine { order: Some(plain()), quantities: vec![1; n] }]),
        (path::RepriceQuotation, choices.encode_to_vec()),
        (path::BookQuotation, offers.encode_to_vec()),
        price_list(rates.clone(), Vec::new()),
        price_list(Vec::new(), rates),
    ]
}

/// A list of up to 4,096 items reaches the rule that owns its limit.
#[tokio::test(flavor = "multi_thread")]
async fn an_early_refusal_says_what_the_rule_says() {
    let cluster = Cluster::start(1).await;
    let operator = cluster.operator(0);
    found_alliance(&operator).await;
    let current = operator.admin().get_policy(v1::GetPolicyRequest::default()).await.unwrap();
    let current = current.into_inner().policy.unwrap();
    let mut refusals = Vec::new();
    for n in [4096, 4097] {
        let mut of_n = Vec::new();
        for (rpc, request) in with_lists_of(n, &current) {
            let Said { reason, field, value, accepted, .. } =
                said(&send(&cluster, rpc, request).await.unwrap_err());
            of_n.push(format!("{rpc} {reason} {field} {} {accepted}", value.replace(&n.to_string(), "N")));
        }
        refusals.push(of_n);
    }
    let different: Vec<_> =
        refusals[0].iter().zip(&refusals[1]).filter(|(rule, early)| rule != early).collect();
    assert!(different.is_empty(), "{different:#?}");

    let (rpc, request) = booking(|order| order.route = vec![operation("a", 1); 150_000]);
    let too_large = said(&send(&cluster, rpc, request).await.unwrap_err());
    assert_eq!((&*too_large.field, &*too_large.accepted), ("request (bytes)", "0 to 1048576"));
}

#[tokio::test(flavor = "multi_thread")]
async fn long_lists_that_releases_accepted_are_still_accepted() {
    const N: usize = 12_000;
    let cluster = Cluster::start(1).await;
    let operator = cluster.operator(0);
    found_alliance(&operator).await;
    let same = |text: &str| vec![text.to_owned(); N];
    let long_route = Some(order(vec![operation("a", 1); N]));
    let row = v1::ListedOrder { request_id: fresh(), order: long_route.clone() };
    let list = v1::PlanOrderListRequest { list_id: fresh(), orders: vec![row], ..Default::default() };
    let booking_id = operator.book(plain()).await.id;
    let row = v1::ImportedMachine { shifts: vec![shift(vec![1]); N], ..Default::default() };
    let import = v1::ImportMachinesRequest {
        plant_id: "p-1".into(),
        machines: vec![row],
        preview: true,
        ..Default::default()
    };
    let faults = v1::ReportAgentFaultsRequest { plant_id: "p-1".into(), faults: vec![Default::default(); N] };
    let requests = [
        booking(|order| order.excluded_plants = same("p-2")),
        booking(|order| order.material_ids = ids(N)),
        machine(|machine| machine.materials = same("steel")),
        machine(|machine| machine.material_ids = ids(N)),
        lending(|offer| offer.shifts = vec![shift(vec![1; N])]),
        lending(|offer| offer.open = vec![soon(); N]),
        calendar(|calendar| calendar.blocks = vec![Default::default(); N]),
        blocking(|request| request.machine_ids = same("mill-2")),
        (path::PlanOrderList, list.encode_to_vec()),
        (path::Explain, v1::ExplainRequest { booking_id, order: long_route }.encode_to_vec()),
        (path::ImportMachines, import.encode_to_vec()),
        (path::ReportAgentFaults, faults.encode_to_vec()),
    ];
    for (index, (rpc, request)) in requests.into_iter().enumerate() {
        send(&cluster, rpc, request).await.unwrap_or_else(|status| panic!("{index}, {rpc}: {status}"));
    }
}
