//! Requests with a list far over its limit: the time until each is refused, while buyers book as fast as they can.

use crate::args::Args;
use crate::calls::book_during;
use crate::report::Results;
use crate::sample::{Done, Sample};
use crate::stage::Stage;
use crate::targets;
use anyhow::{Context as _, bail, ensure};
use futures::future::BoxFuture;
use millpool_cli::client::{Client, ClientError, ErrorKind};
use millpool_demo::small::Orders;
use millpool_proto::{path, v1};
use serde_json::json;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;

const BUYERS: usize = 16;
/// How often each request is sent.
const ROUNDS: usize = 3;
/// How long a refusal may take before the run fails.
const PATIENCE: Duration = Duration::from_secs(300);
const TOKEN: &str = "operator:load";

/// Sends a request, and returns how long its refusal took.
type Sender = Box<dyn Fn() -> BoxFuture<'static, anyhow::Result<Duration>>>;

pub(crate) async fn run(args: &Args, items: usize, results: &mut Results) -> anyhow::Result<()> {
    if let Some(baseline) = args.for_baseline() {
        let slowest_s = measure(&baseline, items, "baseline: ", results).await?;
        results.note(format!("baseline: the slowest refusal took {slowest_s:.2} s"));
    }
    let slowest_s = measure(args, items, "", results).await?;
    results.check(&targets::LONG_LIST, slowest_s);
    Ok(())
}

/// Returns the time of the slowest refusal, seconds.
async fn measure(args: &Args, items: usize, prefix: &str, results: &mut Results) -> anyhow::Result<f64> {
    let mut stage = Stage::set_up(args).await?;
    let mut requests = over_grpc(&stage, items)?;
    requests.extend(over_http(&mut stage, items).await?);
    let refusals = async {
        let mut slowest_ms = 0.0_f64;
        for (name, send) in &requests {
            let mut sample = Sample::new()?;
            for _ in 0..ROUNDS {
                let took = tokio::spawn(send()).await?.with_context(|| format!("sending {name}"))?;
                sample.count(took, Done::Well);
                sample.elapsed += took;
            }
            results.add(&format!("{prefix}refusing {name}"), 1, &sample);
            slowest_ms = slowest_ms.max(sample.ms(1.0));
        }
        Ok(slowest_ms / 1000.0)
    };
    let (booked, slowest_s) = book_during(&stage.buyers(BUYERS)?, Duration::ZERO, refusals).await?;
    results.add(&format!("{prefix}book meanwhile"), BUYERS, &booked);
    stage.tear_down().await?;
    Ok(slowest_s)
}

/// Distinct ids. Items are small, so that 100,000 of them are within the size limit of a request.
fn ids(items: usize) -> Vec<String> {
    (0..items).map(|number| format!("x{number:x}")).collect()
}

fn over_grpc(stage: &Stage, items: usize) -> anyhow::Result<Vec<(&'static str, Sender)>> {
    let client = stage.client(TOKEN, 0)?.with_patience(PATIENCE, PATIENCE);
    let (alliance, ids) = (&stage.alliance, ids(items));
    let order = Orders::new(alliance.blueprint.seed, 0, alliance.blueprint.start_s, "long").order();
    let step =
        v1::Operation { class: v1::MachineClass::Mill.into(), run_s_per_piece: 60, ..Default::default() };
    let long_route = Some(v1::Order { route: vec![step; items], ..order.clone() });
    let quote = v1::QuoteRequest { order: long_route.clone(), ..Default::default() };
    let book = v1::BookRequest { order: long_route, ..Default::default() };
    let options = Some(v1::OrderOptions { excluded_members: ids.clone(), ..Default::default() });
    let excluding = v1::BookRequest { order: Some(v1::Order { options, ..order }), ..Default::default() };
    let orders = vec![v1::ListedOrder::default(); items];
    let list = v1::PlanOrderListRequest { list_id: "long".into(), orders, ..Default::default() };
    let machine = v1::Machine { id: "long".into(), materials: ids.clone(), ..alliance.machines[0].clone() };
    let machine = v1::PutMachineRequest { machine: Some(machine), confirmed: true, ..Default::default() };
    let windows = vec![v1::Window { start_s: 60, end_s: 120 }; items];
    let offer = v1::Offer { id: "long".into(), windows, ..alliance.offers[0].clone() };
    let offer = v1::CreateOfferRequest { offer: Some(offer), ..Default::default() };
    let block = v1::BlockTimeRequest { machine_ids: ids.clone(), ..Default::default() };
    let materials = ids.into_iter().map(|id| v1::CatalogueEntry { id, ..Default::default() }).collect();
    let catalogue = Some(v1::Catalogue { materials, ..Default::default() });
    let catalogue = v1::PutCatalogueRequest { catalogue, ..Default::default() };
    Ok(vec![
        ("Quote, route", call(&client, quote, Client::quote)),
        ("Book, route", call(&client, book, Client::book)),
        ("Book, excluded members", call(&client, excluding, Client::book)),
        ("PlanOrderList, orders", call(&client, list, Client::plan_order_list)),
        ("PutMachine, materials", call(&client, machine, Client::put_machine)),
        ("CreateOffer, windows", call(&client, offer, Client::create_offer)),
        ("BlockTime, machines", call(&client, block, Client::block_time)),
        ("PutCatalogue, materials", call(&client, catalogue, Client::put_catalogue)),
    ])
}

fn call<Q: Clone + Send + 'static, A: 'static>(
    client: &Client,
    request: Q,
    method: fn(&Client, Q) -> BoxFuture<'_, Result<A, ClientError>>,
) -> Sender {
    let client = client.clone();
    Box::new(move || {
        let (client, request) = (client.clone(), request.clone());
        Box::pin(async move {
            let began = Instant::now();
            match method(&client, request).await {
                Err(error) if error.kind == ErrorKind::Refused => Ok(began.elapsed()),
                Err(error) => Err(error.into()),
                Ok(_) => bail!("the request was accepted"),
            }
        })
    })
}

async fn over_http(stage: &mut Stage, items: usize) -> anyhow::Result<Vec<(&'static str, Sender)>> {
    let cluster = stage.cluster()?;
    let leader = cluster.leader().await.context("the cluster has no leader")?;
    let address = cluster.web_url(leader).replace("http://", "");
    let route = vec![json!({ "class": v1::MachineClass::Mill as i32, "runSPerPiece": 60 }); items];
    let order = json!({ "size": {}, "route": route });
    let block = json!({ "requestId": "long", "machineIds": ids(items) });
    Ok(vec![
        ("Quote, route, JSON", post(&address, path::Quote, &json!({ "order": order }))),
        ("BlockTime, machines, JSON", post(&address, path::BlockTime, &block)),
    ])
}

fn post(address: &str, rpc: &str, body: &serde_json::Value) -> Sender {
    let (address, body) = (address.to_owned(), body.to_string());
    let request: Arc<str> = format!(
        "POST {rpc} HTTP/1.0\r\nHost: {address}\r\nAuthorization: Bearer {TOKEN}\r\nContent-Type: application/json\r\n\
         Content-Length: {}\r\n\r\n{body}",
        body.len()
    )
    .into();
    Box::new(move || {
        let (address, request) = (address.clone(), request.clone());
        Box::pin(async move {
            let (began, mut response) = (Instant::now(), String::new());
            let exchange = async {
                let mut stream = TcpStream::connect(address).await?;
                stream.write_all(request.as_bytes()).await?;
                stream.read_to_string(&mut response).await
            };
            tokio::time::timeout(PATIENCE, exchange).await??;
            ensure!(response.contains("INVALID_FIELD"), "unexpected response: {response:.500}");
            Ok(began.elapsed())
        })
    })
}
