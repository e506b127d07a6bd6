//! Billing as its users see it: the `millpool` command and the downloads, against a real coordinator.

mod audit;
mod files;
mod holidays;
mod jobs;
mod month_end;
mod overtime;
mod parts;
mod policy;
mod slots;
mod supplies;
mod trust;
mod vat;

use crate::harness::*;
use crate::http::*;
use millpool_cli::{Clock, Surroundings, connection::Environment};
use millpool_proto::v1;
use serde_json::{Value, json};

const BUYER: &str = "buyer:bo";
const MEMBER: &str = "member:acme";
const OPERATOR: &str = "operator:op";
/// An order reference that means something in a spreadsheet, a page and a journal.
const REFERENCE: &str = "=1+1 <b>法兰</b> ; month:1999-01";

/// An alliance in mid-January 2027, with a fee of 3 % and VAT of 13 %.
///
/// `b000001` is accepted: 450 CNY of work at `acme`, which also earns the trip of 65 CNY, and 270 CNY of work at `beta`.
struct Books {
    cluster: Cluster,
    folder: tempfile::TempDir,
}

const START_S: i64 = 1_800_000_000;
const WEEK_S: i64 = 7 * 86_400;

impl Books {
    async fn open() -> Self {
        let epoch_ms = ((2 * now_s() - START_S) * 1000).to_string();
        let settings = [("optimise-for-ms", "0"), ("clock-scale", "2"), ("clock-epoch-ms", &epoch_ms)];
        let books = Self { cluster: Cluster::with(1, &settings).await, folder: tempfile::tempdir().unwrap() };
        books.wait_for_log().await;
        use_plain_settings(&books.cluster.operator(0)).await;

        let mut capacity = books.cluster.operator(0).capacity();
        for (id, east_m, class) in
            [("acme", 0, v1::MachineClass::FiveAxis), ("beta", 10_000, v1::MachineClass::Lathe)]
        {
            let axes = if class == v1::MachineClass::FiveAxis { 5 } else { 2 };
            capacity.put_member(put_member(id)).await.unwrap();
            capacity.put_plant(put_plant(plant(id, id, east_m))).await.unwrap();
            capacity
                .put_machine(put_machine(v1::Machine {
                    class: class.into(),
                    axes,
                    changeover_default_s: 0,
                    ..mill(id, id)
                }))
                .await
                .unwrap();
            capacity.create_offer(create_offer(offer(id, id, START_S, START_S + WEEK_S))).await.unwrap();
        }
        books.ok(OPERATOR, "terms --fee 3% --vat 13%").await;
        let mut order = order_json();
        (order["reference"], order["dueS"]) = (REFERENCE.into(), (START_S + WEEK_S).into());
        order["route"] = json!([
            { "className": "five-axis", "setupS": 1800, "runSPerPiece": 360 },
            { "className": "lathe", "setupS": 1800, "runSPerPiece": 180 },
        ]);
        books.write("order.json", order.to_string());
        books.ok(BUYER, "book --order @order.json --fastest").await;
        for member in [MEMBER, "member:beta"] {
            books.ok(member, "report finish b000001 --good 10 --confirm").await;
            books.answer(member, "SEND", "send").await;
        }
        books.answer(BUYER, "RECEIVE", "receive").await;
        books.answer(BUYER, "INSPECT_PARTS", "accept-parts").await;
        books
    }

    /// Restarts the coordinator from a snapshot, with its clock `days` after the start.
    async fn restart_after(&mut self, days: i64) {
        self.cluster.operator(0).library().take_snapshot(Default::default()).await.unwrap();
        self.cluster.terminate(0).await;
        self.cluster.set("clock-epoch-ms", &((2 * now_s() - START_S - days * 86_400) * 1000).to_string());
        self.cluster.start_node(0);
        self.cluster.leader().await;
        self.wait_for_log().await;
    }

    async fn wait_for_log(&self) {
        eventually("the audit log", || async {
            (self.http(BUYER).get("/downloads/checkpoint.txt").await.status == 200).then_some(())
        })
        .await;
    }

    fn http(&self, token: &str) -> Http {
        Http::of(&self.cluster, 0).token(token)
    }

    fn path(&self, name: &str) -> String {
        self.folder.path().join(name).display().to_string()
    }

    fn read(&self, name: &str) -> String {
        std::fs::read_to_string(self.path(name)).unwrap()
    }

    fn write(&self, name: &str, bytes: impl AsRef<[u8]>) {
        std::fs::write(self.path(name), bytes).unwrap();
    }

    /// Runs a command line, in which `@NAME` is a file in the folder. Returns its output, or its errors unless `exit_code` is 0.
    async fn run(&self, token: &str, line: &str, exit_code: u8) -> String {
        let line = format!("millpool --endpoints 127.0.0.1:{} {line}", self.cluster.ports(0).0);
        let words = line
            .split(' ')
            .map(|word| word.strip_prefix('@').map_or(word.to_owned(), |name| self.path(name)));
        let (mut output, mut errors) = (Vec::new(), Vec::new());
        let around = Surroundings {
            answers: &mut output,
            notices: &mut errors,
            clock: Clock {
                now: jiff::Timestamp::from_second(START_S).unwrap(),
                zone: jiff::tz::TimeZone::UTC,
            },
            environment: Environment { token: Some(token.to_owned()), ..Default::default() },
            terminal: None,
            interrupted: Box::pin(std::future::pending()),
            follows_simulated_clock: false,
        };
        let exited = millpool_cli::run(words.collect(), around).await;
        let [output, errors] = [output, errors].map(|bytes| String::from_utf8(bytes).unwrap());
        println!("$ {line}\n{output:.3000}{errors}");
        assert_eq!(exited, exit_code, "{line}");
        if exited == 0 { output } else { errors }
    }

    async fn ok(&self, token: &str, line: &str) -> String {
        self.run(token, line, 0).await
    }

    async fn json(&self, token: &str, line: &str) -> Value {
        serde_json::from_str(&self.ok(token, &format!("{line} --json")).await).unwrap()
    }

    /// Waits for a line on a to-do list, and returns its booking and subject.
    async fn turn(&self, token: &str, kind: &str) -> String {
        eventually(kind, || async {
            let list = self.json(token, "todo").await;
            let line = list["todos"]
                .as_array()?
                .iter()
                .find(|line| line["kind"] == format!("TODO_KIND_{kind}") && line["is_waiting"] == false)?;
            Some(format!("{} {}", line["booking_id"].as_str()?, line["subject_id"]))
        })
        .await
    }

    async fn answer(&self, token: &str, kind: &str, action: &str) -> String {
        self.ok(token, &format!("act {action} {}", self.turn(token, kind).await)).await
    }

    async fn close(&self) -> String {
        self.ok(OPERATOR, "billing close --month 2027-01 --early").await
    }
}

/// Checks that a text has each part, whatever the spacing of its columns.
#[track_caller]
fn shows(text: &str, parts: &[&str]) {
    let plain = text.split_whitespace().collect::<Vec<_>>().join(" ");
    for part in parts {
        assert!(plain.contains(part), "no {part:?} in:\n{text}");
    }
}
