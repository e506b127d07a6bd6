//! Baskets: the time to price ten parts at four quantities each.

use crate::args::Args;
use crate::report::Results;
use crate::stage::Stage;
use crate::targets;
use anyhow::{Context as _, ensure};
use millpool_cli::client::Client;
use millpool_demo::setup;
use millpool_demo::small::Orders;
use millpool_proto::v1::quotation_service_client::QuotationServiceClient;
use millpool_proto::v1::{Basket, BasketLine, BookRequest, Order, PriceBasketRequest, PricedBasket};
use std::time::{Duration, Instant};
use tonic::transport::{Channel, Endpoint};

pub(crate) const TOKEN: &str = "buyer:basket";
const PARTS: usize = 10;
const QUANTITIES: [u32; 4] = [10, 25, 50, 100];
/// About two hours for each operation.
const CHOSEN: u32 = 50;
const DUE_IN_S: i64 = 14 * 86_400;
const FORMAT_WAIT: Duration = Duration::from_secs(30);

/// Books one order for each machine, and then prices `count` different baskets one after another.
pub(crate) async fn run(
    stage: &Stage,
    args: &Args,
    count: usize,
    results: &mut Results,
) -> anyhow::Result<()> {
    setup::wait_for_format(&stage.client("operator:load", 0)?, FORMAT_WAIT).await?;
    let (client, start_s) = (stage.client(TOKEN, 0)?, stage.alliance.blueprint.start_s);
    let mut orders = Orders::new(args.seed, 0, start_s, "basket")
        .with_supplies(args.everyday)
        .with_operations(args.operations.or(Some(3)));
    let mut next =
        || Some(Order { quantity: CHOSEN, release_s: 0, due_s: start_s + DUE_IN_S, ..orders.order() });
    let mut booked = 0;
    for _ in 0..args.machines {
        booked += usize::from(client.book(BookRequest { order: next(), ..Default::default() }).await.is_ok());
    }

    let mut service = connect(&client).await?;
    let (mut took_s, mut priced) = (Vec::new(), 0);
    for _ in 0..count {
        let lines = (0..PARTS).map(|_| BasketLine { order: next(), quantities: QUANTITIES.into() }).collect();
        let began = Instant::now();
        let basket = price(&mut service, lines).await?;
        took_s.push(began.elapsed().as_secs_f64());
        priced +=
            basket.lines.iter().flat_map(|line| &line.prices).filter(|cell| cell.price.is_some()).count();
    }
    let cells = count * PARTS * QUANTITIES.len();
    ensure!(2 * priced > cells, "only {priced} of {cells} quantities have a price");
    took_s.sort_by(f64::total_cmp);
    results.note(format!(
        "{count} baskets of {PARTS} parts among {booked} bookings: {priced} of {cells} quantities priced; median {:.2} s",
        took_s[count / 2]
    ));
    results.check(&targets::BASKET, took_s[count - 1]);
    Ok(())
}

pub(crate) async fn connect(client: &Client) -> anyhow::Result<QuotationServiceClient<Channel>> {
    let address = client.preferred_endpoint().trim_start_matches("http://");
    Ok(QuotationServiceClient::new(Endpoint::from_shared(format!("http://{address}"))?.connect().await?))
}

pub(crate) async fn price(
    service: &mut QuotationServiceClient<Channel>,
    lines: Vec<BasketLine>,
) -> anyhow::Result<PricedBasket> {
    let mut request =
        tonic::Request::new(PriceBasketRequest { basket: Some(Basket { lines, ..Default::default() }) });
    request.metadata_mut().insert("authorization", format!("Bearer {TOKEN}").parse()?);

    service.price_basket(request).await?.into_inner().basket.context("the response has no basket")
}
