//! Loading the demo through the spreadsheet importer, as plant planners and buyers do.

use crate::alliance::{Alliance, DAY_S, TIME_ZONE};
use crate::ledger::Ledger;
use crate::patience::PATIENCE;
use crate::setup;
use anyhow::{Context as _, ensure};
use futures::{StreamExt as _, TryStreamExt as _, stream};
use jiff::{Timestamp, tz::TimeZone};
use millpool_cli::client::Client;
use millpool_cli::json;
use millpool_proto::v1::{BlockTimeRequest, BookRequest, Booking, Machine, Offer};
use millpool_tables::export;
use millpool_tables::values::Clock;
use millpool_tables::write::{Format, Language, Table, Value};
use std::path::{Path, PathBuf};
use std::time::Instant;

/// The buyer whose orders come from a spreadsheet.
pub const BUYER: &str = "tern";

const ORDER_COLUMNS: [&str; 10] = [
    "订单号",
    "数量",
    "材料",
    "毛坯尺寸（mm）",
    "单重（kg）",
    "交期",
    "工序名称",
    "准备时间（分钟）",
    "单件工时（分钟）",
    "等待时间（小时）",
];

/// Large lots, routes with outside steps, and rush orders. The sixth cell is the due date in hours from now.
const ORDER_ROWS: [&str; 12] = [
    "安装板-01; 500; 6061-T6; 150x80x25; 0.8; 120; 加工中心; 30; 7.5; ",
    "销轴-02; 800; 45#; Φ40x90; 0.9; 144; 数控车床; 25; 4.5; ",
    "输出轴-03; 20; 40Cr; Φ50x200; 3.1; 240; 数控车床; 20; 12; ",
    "; ; ; ; ; ; 热处理; ; ; 48",
    "; ; ; ; ; ; 磨床; 20; 8; ",
    "盖板-04; 40; 铝合金; 180x120x12.5; 0.7; 216; 加工中心; 25; 5; ",
    "; ; ; ; ; ; 阳极氧化; ; ; 36",
    "; ; ; ; ; ; 三坐标; 10; 1.5; ",
    "急件-05; 12; 7075; 120x90x40; 1.2; 20; 五轴加工中心; 30; 15; ",
    "急件-06; 30; 45#; Φ30x120; 0.7; 24; 数控车床; 20; 6; ",
    "急件-07; 16; 铝合金; 200x100x30; 1.6; 28; 加工中心; 20; 10; ",
    "; ; ; ; ; ; 三坐标; 10; 2; ",
];

/// Runs `millpool import` on the workbooks that it writes.
#[derive(Clone, Debug)]
pub struct Importer {
    /// The `millpool` binary.
    pub program: PathBuf,
    /// The coordinators.
    pub endpoints: Vec<String>,
    /// Where the workbooks are written.
    pub folder: PathBuf,
}

impl Importer {
    /// Creates the alliance: each plant imports its machine list, and blocks the time of its own work.
    pub async fn alliance(&self, operator: &Client, alliance: &Alliance) -> anyhow::Result<()> {
        setup::create_plants(operator, alliance).await?;
        let standing = |offer: &Offer| Offer { id: "imported".into(), standing: true, ..offer.clone() };
        let offers: Vec<Offer> = alliance.offers.iter().map(standing).collect();
        let imports = alliance.plants.iter().map(async |plant| {
            let machines: Vec<Machine> = alliance.machines_of(&plant.id).cloned().collect();
            let table = export::machines(&machines, &offers, Language::Chinese);
            let file = self.save(&format!("machines-{}.xlsx", plant.id), &table)?;
            self.import(&format!("member:{}", plant.member_id), &["machines", "--plant", &plant.id], &file)
                .await
                .map(drop)
        });
        stream::iter(imports).buffer_unordered(4).try_collect::<()>().await?;
        let blocks = alliance.offers.iter().filter(|offer| !offer.except.is_empty()).map(|offer| {
            let request = BlockTimeRequest {
                machine_ids: vec![offer.machine_id.clone()],
                windows: offer.except.clone(),
                reason: "本厂订单".to_owned(),
                ..BlockTimeRequest::default()
            };
            operator.block_time(request)
        });
        Ok(stream::iter(blocks).buffer_unordered(8).map_ok(drop).try_collect().await?)
    }

    /// Books [`BUYER`]'s order list at `now_s` on the alliance's clock, and imports it again, which must add nothing.
    pub async fn orders(&self, now_s: i64) -> anyhow::Result<(Ledger, Vec<Booking>)> {
        let clock = Clock { now: Timestamp::from_second(now_s)?, zone: TimeZone::get(TIME_ZONE)? };
        let file = self.save("orders.xlsx", &order_list(&clock)?)?;
        let (token, words) = (format!("buyer:{BUYER}"), ["orders", "--book"]);
        let began = Instant::now();
        let first = loop {
            match self.import(&token, &words, &file).await {
                // Time can outdate a preview. The order is then refused, and importing again books it.
                Err(error) if began.elapsed() < PATIENCE && error.to_string().contains("_TERMS)") => {}
                result => break result?,
            }
        };
        let second = self.import(&token, &words, &file).await?;
        let (ledger, mut bookings) = (Ledger::default(), Vec::new());
        for (at, order) in first["orders"].as_array().context("the imported orders")?.iter().enumerate() {
            let booking: Booking =
                json::read("Booking", order["booking"].clone(), &clock).map_err(anyhow::Error::msg)?;
            let again = &second["orders"][at];
            ensure!(again["outcome"] == "already_booked", "the second import gave {again}");
            ledger.booked(
                BUYER,
                BookRequest { order: booking.order.clone(), ..BookRequest::default() },
                &booking,
            );
            bookings.push(booking);
        }
        Ok((ledger, bookings))
    }

    fn save(&self, name: &str, table: &Table) -> anyhow::Result<PathBuf> {
        let file = self.folder.join(name);
        let bytes = table.write(Format::Xlsx).map_err(anyhow::Error::msg)?;
        std::fs::create_dir_all(&self.folder)
            .and_then(|()| std::fs::write(&file, bytes))
            .with_context(|| format!("writing {}", file.display()))?;
        Ok(file)
    }

    async fn import(&self, token: &str, words: &[&str], file: &Path) -> anyhow::Result<serde_json::Value> {
        let output = tokio::process::Command::new(&self.program)
            .args(["--timeout", &format!("{}s", PATIENCE.as_secs())])
            .args(["--json", "--endpoints", &self.endpoints.join(","), "import"])
            .args(words)
            .arg(file)
            .env("MILLPOOL_TOKEN", token)
            .env("TZ", TIME_ZONE)
            .kill_on_drop(true)
            .output()
            .await
            .context("starting millpool import")?;
        let error = String::from_utf8_lossy(&output.stderr);
        ensure!(output.status.success(), "millpool import {}: {}", file.display(), error.trim());
        Ok(serde_json::from_slice(&output.stdout)?)
    }
}

fn order_list(clock: &Clock) -> anyhow::Result<Table> {
    let cell = |(column, text): (usize, &str)| -> anyhow::Result<Value> {
        Ok(match (column, text.trim().parse::<f64>()) {
            (5, Ok(hours)) => {
                let due = Timestamp::from_second(clock.now_s() + hours as i64 * DAY_S / 24)?;
                Value::Time(due.to_zoned_datetime(clock.zone.clone()).datetime())
            }
            (2, _) | (_, Err(_)) => text.trim().into(),
            (_, Ok(number)) => Value::Number(number),
        })
    };
    let rows = ORDER_ROWS.iter().map(|row| row.split(';').enumerate().map(cell).collect());
    Ok(Table {
        rows: rows.collect::<anyhow::Result<_>>()?,
        ..Table::new("订单", &ORDER_COLUMNS, Language::Chinese)
    })
}
