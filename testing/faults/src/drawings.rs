//! Drawings in a rolling upgrade: uploads to nodes of either release must survive it.

use crate::check::broken;
use crate::stage::{ANSWERS_WITHIN, Stage};
use anyhow::{Context as _, Result, ensure};
use millpool_cli::client::Client;
use millpool_demo::cluster::NODES;
use millpool_demo::small::Orders;
use millpool_proto::v1::{Drawing, OrderDetails};
use std::time::{Duration, Instant};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;

const BUYER: &str = "designer";
/// More than one message of an upload or a download.
const FILE_BYTES: usize = 600 << 10;
/// Nodes look for files without a second copy at least once a minute.
const COPIED_WITHIN: Duration = Duration::from_secs(150);
const SINGLE_COPY: &str = "millpool_drawings_single_copy ";

/// The acknowledged drawings.
pub(crate) struct Drawings {
    client: Client,
    orders: Orders,
    uploads: usize,
    /// Those that no order has yet.
    unbooked: Vec<Drawing>,
    /// The others, each with its booking.
    booked: Vec<(String, Drawing)>,
}

impl Drawings {
    pub(crate) async fn new(stage: &mut Stage) -> Result<Self> {
        stage.acquaint(BUYER).await?;
        let blueprint = &stage.alliance.blueprint;
        Ok(Drawings {
            client: stage.cluster.client(&format!("buyer:{BUYER}"), 0)?,
            orders: Orders::new(blueprint.seed, 0, blueprint.start_s, BUYER),
            uploads: 0,
            unbooked: Vec::new(),
            booked: Vec::new(),
        })
    }

    /// Every node acknowledges an upload. The leader's can be booked and read there, which needs no replication.
    pub(crate) async fn upload_to_each_node(&mut self, stage: &mut Stage) -> Result<()> {
        for index in 0..NODES {
            let drawing = self.upload(stage, index).await?;
            self.unbooked.push(drawing);
        }
        loop {
            let leader = stage.leader().await?;
            let drawing = self.upload(stage, leader).await?;
            match self.book(stage, &drawing).await {
                Ok(booking) => return self.read(stage, leader, &booking, &drawing).await,
                Err(_) if stage.leader().await? != leader => self.unbooked.push(drawing),
                Err(error) => return Err(error),
            }
        }
    }

    /// Right after the format has risen, every node serves the first booked drawing, which only a former leader took.
    pub(crate) async fn are_served_at_once(&self, stage: &Stage) -> Result<()> {
        let (booking, drawing) = self.booked.first().context("no drawing is booked")?;
        for index in 0..NODES {
            self.read(stage, index, booking, drawing).await?;
        }
        Ok(())
    }

    /// Once no node reports a single copy, each node in turn is killed, and the others serve every drawing. Until then the
    /// drawings are not read or booked, because that could copy them too.
    pub(crate) async fn survive_each_loss(&mut self, stage: &mut Stage) -> Result<()> {
        let copied_in = wait_for_copies(stage).await?;
        for drawing in self.unbooked.iter().chain(self.booked.iter().map(|(_, drawing)| drawing)) {
            is_on_two_disks(stage, drawing)?;
        }
        for lost in 0..NODES {
            let began = Instant::now();
            stage.check_alive()?;
            stage.cluster.kill_node(lost).await?;
            stage.leader().await?;
            for drawing in std::mem::take(&mut self.unbooked) {
                self.book(stage, &drawing).await?;
            }
            for index in (0..NODES).filter(|index| *index != lost) {
                for (booking, drawing) in &self.booked {
                    self.read(stage, index, booking, drawing).await?;
                }
            }
            stage.cluster.start_node(lost)?;
            stage.recovers(began, Instant::now()).await?;
        }
        stage.account.notes.push(format!(
            "{} drawings had a second copy after {copied_in:.1?} more, and were served without each node in turn",
            self.booked.len()
        ));
        Ok(())
    }

    fn at(&self, stage: &Stage, index: usize) -> Result<Client> {
        Ok(self.client.at(&stage.cluster.endpoints()[index])?)
    }

    async fn upload(&mut self, stage: &Stage, index: usize) -> Result<Drawing> {
        self.uploads += 1;
        let name = format!("drawing-{}.pdf", self.uploads);
        let content: Vec<u8> = format!("%PDF-1.7 {name}\n").bytes().cycle().take(FILE_BYTES).collect();
        let uploaded = self.at(stage, index)?.upload_drawing(&name, content.into()).await;
        uploaded.map_err(|error| broken(format!("node {} did not acknowledge {name}: {error}", index + 1)))
    }

    /// Returns the booking's id.
    async fn book(&mut self, stage: &Stage, drawing: &Drawing) -> Result<String> {
        let mut request = self.orders.request();
        let details = OrderDetails { drawings: vec![drawing.clone()], ..Default::default() };
        request.order.get_or_insert_default().details = Some(details);
        let booked = self.client.book(request.clone()).await;
        let booked =
            booked.map_err(|error| broken(format!("{} could not be booked: {error}", drawing.name)))?;
        let booking = booked.booking.context("no booking")?;
        stage.book().ledger.booked(BUYER, request, &booking);
        self.booked.push((booking.id.clone(), drawing.clone()));
        Ok(booking.id)
    }

    /// The client verifies the content against its hash.
    async fn read(&self, stage: &Stage, index: usize, booking: &str, drawing: &Drawing) -> Result<()> {
        let read = self.at(stage, index)?.download_drawing(booking, drawing).await;
        let lacking = |error| broken(format!("node {} does not serve {}: {error}", index + 1, drawing.name));
        read.map(drop).map_err(lacking)
    }
}

fn is_on_two_disks(stage: &Stage, drawing: &Drawing) -> Result<()> {
    let file = |index| stage.cluster.folder(index).join("drawings").join(BUYER).join(&drawing.sha256);
    match (0..NODES).filter(|index| file(*index).exists()).count() {
        2.. => Ok(()),
        copies => Err(broken(format!("no node reports a single copy, but {} has {copies}", drawing.name))),
    }
}

/// Returns how long it took until every node reported that all its drawings have a second copy.
async fn wait_for_copies(stage: &Stage) -> Result<Duration> {
    let began = Instant::now();
    for index in 0..NODES {
        loop {
            let page = tokio::time::timeout(ANSWERS_WITHIN, metrics(stage.cluster.metrics_address(index)));
            let page = page.await?.context("reading a node's metrics")?;
            let single = page.lines().find_map(|line| line.strip_prefix(SINGLE_COPY));
            if single == Some("0") {
                break;
            }
            if began.elapsed() > COPIED_WITHIN {
                let (node, single) = (index + 1, single.unwrap_or("not set"));
                return Err(broken(format!(
                    "after {COPIED_WITHIN:?}, {SINGLE_COPY}of node {node} is {single}"
                )));
            }
            tokio::time::sleep(Duration::from_millis(200)).await;
        }
    }
    Ok(began.elapsed())
}

async fn metrics(address: &str) -> Result<String> {
    let (mut stream, mut page) = (TcpStream::connect(address).await?, String::new());
    stream.write_all(format!("GET /metrics HTTP/1.0\r\nHost: {address}\r\n\r\n").as_bytes()).await?;
    stream.read_to_string(&mut page).await?;
    ensure!(page.contains("millpool_"), "unexpected metrics page: {page:.100}");
    Ok(page)
}
