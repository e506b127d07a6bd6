//! `millpool own`, `dispatch` and `report` against real coordinators.

use super::*;
use millpool_cli::{Clock, Surroundings, connection::Environment};
use serde_json::Value;
use std::io::{self, Write};

/// Runs a command line as `acme`, and returns its exit code and output. A `_` is a space inside a word.
async fn millpool(port: u16, line: &str, notices: &mut (dyn Write + Send)) -> (u8, String) {
    let (line, mut answers) =
        (format!("millpool --endpoints 127.0.0.1:{port} --timeout 2m {line}"), Vec::new());
    let around = Surroundings {
        answers: &mut answers,
        notices,
        clock: Clock { now: jiff::Timestamp::now(), zone: jiff::tz::TimeZone::UTC },
        environment: Environment { token: Some("member:acme".into()), ..Default::default() },
        terminal: None,
        interrupted: Box::pin(std::future::pending()),
        follows_simulated_clock: false,
    };
    let words =
        line.split(' ').map(|word| if word.starts_with('/') { word.into() } else { word.replace('_', " ") });
    (millpool_cli::run(words.collect(), around).await, String::from_utf8(answers).unwrap())
}

impl Shop {
    /// Checks each command's exit code, and a part of what it prints.
    async fn types(&self, script: &[(&str, u8, &str)]) {
        for (line, exit_code, expected) in script {
            let mut notices = Vec::new();
            let (exited, answers) = millpool(self.cluster.ports(self.node).0, line, &mut notices).await;
            let printed = answers + &String::from_utf8(notices).unwrap();
            println!("$ millpool {line}\n{printed}");
            assert!(exited == *exit_code && printed.contains(expected), "{line} exited with {exited}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_planner_enters_pins_reports_and_buys_own_work() {
    let (shop, folder) = (Shop::of(Cluster::start(1).await).await, tempfile::tempdir().unwrap());
    shop.link_buyer().await;
    let [toml, change, drawing, csv] =
        ["a.toml", "b.json", "c.pdf", "d.csv"].map(|name| folder.path().join(name).display().to_string());
    std::fs::write(
        &toml,
        "quantity = 5\ndue_s = '+9d'\n[[steps]]\nchoices = [{ name = 'mill' }]\ncycle_ms = '6m'",
    )
    .unwrap();
    std::fs::write(&change, r#"{"remove": ["WO-2"]}"#).unwrap();
    std::fs::write(&drawing, "%PDF-1.7\n").unwrap();
    let quote = "own buy WO-1 --material steel --size 50x50x50 --mass 1kg";
    let buy = format!("{quote} --book --drawing {drawing} --request-id once");
    shop.types(&[
        ("own machine 锯床 --groups 下料 --shift daily_00:00-24:00", 0, "new machines"),
        ("own settings --progress reported", 0, "Applied."),
        ("own settings", 0, "下料"),
        ("own add WO-1 --quantity 60", 2, "missing --due, --step"),
        ("own add WO-1 --quantity 60 --due +4d --step 钻床_run=1m --error-lang zh", 1, "本厂没有名为"),
        (
            "own add WO-1 --quantity 60 --due +4d --part 轴 --step 下料_run=1m --step mill_name=rough_run=3m",
            0,
            "1 on time",
        ),
        ("own add WO-1", 2, "millpool own edit"),
        (&format!("own add WO-2 --file {toml} --after WO-1@2h"), 0, "2 on time"),
        ("own edit WO-2 --customer 长安 --quantity 8", 0, "changed orders"),
        ("own priority w000002 high --json", 0, "OWN_DRAFT_STATUS_APPLIED"),
        ("own list 长安", 0, "high"),
        ("own pin WO-1 3", 2, "steps 1 to 2"),
        ("own pin WO-2 1 --machine mill-2", 0, "Applied."),
        ("own board", 0, "pinned"),
        ("own unpin WO-2 1", 0, "Applied."),
        ("own pin WO-1 2 --start +6d --dry-run", 0, "newly late"),
        ("own pin WO-1 2 --start +6d", 1, "add --accept-late"),
        ("own list --status late", 0, "No orders."),
        ("own pin WO-1 2 --start +6d --accept-late", 0, "1 late"),
        ("own show WO-1", 0, "Step 2 of WO-1 waits for its pinned start"),
        ("own replan --seconds 1", 0, "proven gap"),
        ("own progress WO-1 1 --done 20 --running", 0, "Applied."),
        ("dispatch", 0, "running"),
        ("dispatch", 0, "锯床"),
        ("report finish w000001 --good 40", 2, "name one of your operations"),
        ("report finish w000001 --op 0 --good 40", 0, "Reported."),
        ("own load --weeks 1", 0, "WITH POOL"),
        ("machines list", 0, "锯床"),
        ("machines list", 0, "(own work only)"),
        (&format!("export machines {csv}"), 0, "3 rows"),
        (&format!("export plan {csv}"), 0, "2 rows"),
        (quote, 0, "60 pieces of WO-1, from step 2"),
        (&format!("{quote} --book --at-most 1"), 1, "nothing was booked"),
        (&buy, 0, "c.pdf"),
        (&buy, 0, "b000001"),
        ("own remove WO-1", 1, "WO-2"),
        ("own finish WO-2", 0, "1 on time, 0 late"),
        ("own priority WO-2 low", 2, "is complete"),
        (&format!("own apply {change}"), 0, "Applied."),
        ("own show WO-2", 1, "UNKNOWN_ID"),
    ])
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_planner_holds_moves_and_follows_an_order() {
    let shop = Shop::of(Cluster::start(1).await).await;
    let order = "own add A --part FL-2207 --quantity 100 --due +6d \
                 --step 车床1_number=10_name=精车_setup=30m_run=6m_wait=2d_outside=电镀 --step 车床1_number=20_run=1m";

    shop.types(&[
        ("own machine 车床1 --shift daily_00:00-24:00", 0, "Applied."),
        ("own machine 车床2 --shift daily_00:00-24:00", 0, "Applied."),
        (order, 0, "1 on time"),
        ("own when FL-2207 --quantity 10", 0, "Complete by"),
        ("own edit A --step 车床1_run=5m --step 车床1", 0, "Applied."),
        ("own sheet --machine 车床1 --day now..+8h", 0, "10 精车"),
        ("own sheet --machine 车床9", 2, "no machine '车床9'"),
        ("block 车床1 +1h..+9d --dry-run", 0, "Delayed own orders: 1, of which 1 newly late"),
        ("block 车床1 +1h..+9d", 0, "Delayed own orders: 1, of which 1 newly late"),
        ("block 车床1 now..+10d --undo", 0, "Unblocked 车床1"),
        ("own hold A", 0, "1 on hold"),
        ("own edit A --note 去毛刺", 0, "Applied."),
        ("own list --status held", 0, "FL-2207"),
        ("export plan - --lang zh", 0, "已暂停,w000001,A,1,100,,电镀,FL-2207,10,精车,"),
        ("own resume A", 0, "1 on time"),
        ("own progress A op10 --done 20 --scrapped 3 --running", 0, "Applied."),
        ("own list", 0, "3 short"),
        ("own interrupt A 精车 --done 25 --dry-run", 0, "Running steps that are interrupted"),
        ("report down 车床1 --reason spindle --until +11d", 0, "Reported."),
        ("own board", 0, "车床1 is down"),
        ("own move A 1 --to 车床2 --done 30", 0, "Applied."),
        ("own sheet --machine 车床2 --day now..+8h", 0, " 67 "),
        ("own pin A op20 --machine 车床2", 1, "车床2"),
        ("own pin A op20 --machine 车床2 --any-machine --dry-run", 0, "1 on time"),
        ("own stand-in 车床2 --for 车床1", 0, "1 on time"),
        ("own stand-in", 0, "车床2"),
        ("own vendors", 0, "No parts are at a vendor."),
        ("own outside A 2 --sent", 2, "no outside step follows step '20'"),
        ("own outside A 电镀 --sent --expected +8d", 1, "add --accept-late"),
        ("own outside A 电镀 --sent --expected +3d", 0, "Applied."),
        ("own vendors", 0, "sent"),
        ("export own-orders - --lang zh", 0, ",按期,,3,电镀,"),
        ("own outside A op10 --returned", 0, "Applied."),
        ("own show A", 0, "returned"),
    ])
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn one_step_in_mid_route_is_bought() {
    let shop = Shop::of(Cluster::start(1).await).await;
    shop.link_buyer().await;
    commit(&shop.api, adding([shop.order("A", 400, &[("mill-1", 1), ("mill-2", 30), ("mill-1", 1)])])).await;
    let quote = "own buy A --from-step 2 --steps 1 --material steel --size 50x50x50 --mass 1kg";

    shop.types(&[(quote, 0, "ORDER COMPLETE"), (&format!("{quote} --book --accept-late"), 0, "b000001")])
        .await;

    let statuses: Vec<_> = view(&shop.api, "A").await.steps.iter().map(|step| step.status()).collect();
    assert_eq!(statuses, [OwnStepStatus::Waiting, OwnStepStatus::Bought, OwnStepStatus::Waiting]);
}

#[tokio::test(flavor = "multi_thread")]
async fn exports_go_beyond_a_page_and_a_dispatch_list() {
    let shop = Shop::of(Cluster::start(1).await).await;
    let orders: Vec<_> =
        (0..510).map(|n| shop.order(&format!("WO-{n}"), 4000, &[("mill-1", 1), ("mill-2", 1)])).collect();
    let mut request = v1::PlanOwnWorkRequest { seconds: 1, ..planning(adding(orders)) };
    apply(&shop.api, &shop.api.await_own_draft(&mut request, |_| {}).await.unwrap()).await.unwrap();

    for (line, rows) in [("export plan -", 1020), ("export own-orders -", 510)] {
        let (_, csv) = millpool(shop.cluster.ports(shop.node).0, line, &mut io::sink()).await;
        assert_eq!(csv.matches("WO-").count(), rows, "{line}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_planner_sets_resources_overtime_and_constraints() {
    let shop = Shop::of(Cluster::start(1).await).await;
    let order = "--quantity 10 --release +1d --due +9d --part P --seconds 1 \
                 --step saw_setup=1h_run=1m_share=yes_fixture=J1_setter=Li_pause=no";
    let large = "own add C --quantity 600 --due +40h --step lathes_setup=10m_run=6m_machines=2 --seconds 1";

    shop.types(&[
        ("own machine saw --shift daily_08:00-16:00", 0, "Applied."),
        ("own resource", 0, "No resources."),
        ("own resource set J1", 0, "Applied."),
        ("own resource set Li --shift daily_08:00-12:00", 0, "Applied."),
        ("own resource set Li --units 2", 0, "Applied."),
        ("own resource list", 0, "08:00-12:00"),
        (&format!("own add A {order}"), 0, "1 on time"),
        (&format!("own add B {order}"), 0, "2 on time"),
        ("own show A", 0, "J1, Li (setup)"),
        ("own board", 0, "setup kept"),
        ("own machine L1 --groups lathes --shift daily_00:00-24:00", 0, "Applied."),
        ("own machine L2 --groups lathes --shift daily_00:00-24:00", 0, "Applied."),
        (large, 0, "3 on time"),
        ("own show C", 0, "Runs of step 1"),
        ("own overtime add saw tomorrow_16:00..+3h", 0, "Applied."),
        ("own overtime list", 0, "19:00"),
        ("own overtime remove saw tomorrow_16:00..+3h", 0, "Applied."),
        ("own overtime", 0, "No overtime."),
        ("own resource remove J2", 2, "no resource 'J2'"),
        ("own resource remove J1 --accept-late", 0, "2 unplanned"),
    ])
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn catching_up_applies_only_the_package_that_was_shown() {
    let shop = Shop::of(Cluster::start(1).await).await;
    let late = "own add A --quantity 100 --release tomorrow_08:00 --due tomorrow_20:00 --step saw_run=6m";
    shop.types(&[
        ("own machine saw --shift daily_08:00-16:00", 0, "Applied."),
        (&format!("{late} --accept-late"), 0, "1 late"),
        ("own catch-up --seconds 1 --evening 0h", 0, "No package helps"),
    ])
    .await;

    let port = shop.cluster.ports(shop.node).0;
    let (_, printed) = millpool(port, "own catch-up --seconds 1 --json", &mut Vec::new()).await;
    let draft: Value = serde_json::from_str(&printed).unwrap();
    let show = format!("own catch-up --draft {}", draft["id"].as_str().unwrap());
    let apply = format!("{show} --apply 1");

    shop.types(&[
        (&show, 0, &apply),
        ("own catch-up --apply 1", 2, "--draft"),
        (&format!("{apply} --days-off"), 2, "cannot be used with"),
        (&format!("{show} --apply 4"), 2, "no such package"),
        ("own catch-up --draft lost --apply 1", 1, "Run 'millpool own catch-up' again"),
        ("own overtime", 0, "No overtime."),
        (&apply, 0, "Applied."),
        (&apply, 0, "already applied"),
        ("own overtime", 0, "saw"),
        ("own list", 0, "1 on time, 0 late"),
    ])
    .await;
}

/// A stream of notices that kills a node when the first one is written.
struct Killer<'a>(&'a mut Cluster, usize);

impl Write for Killer<'_> {
    fn write(&mut self, notice: &[u8]) -> io::Result<usize> {
        self.0.kill(self.1);
        Ok(notice.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_command_plans_again_when_its_leader_dies() {
    let mut shop = Shop::of(Cluster::start(3).await).await;
    // A long search that cannot prove its plan keeps the command's draft waiting for the member's turn.
    let late = |n: u32| {
        shop.order(
            &n.to_string(),
            (n % 9).into(),
            &[("mill-1", 1 + n % 5), ("mill", 1 + n % 3), ("mill-2", 1 + n % 7)],
        )
    };
    let long = v1::PlanOwnWorkRequest { seconds: 120, ..planning(adding(Vec::from_iter((0..60).map(late)))) };
    assert_eq!(shop.api.plan_own_work(long).await.unwrap().draft.unwrap().status(), OwnDraftStatus::Planning);
    let leader = shop.cluster.leader().await;
    let port = shop.cluster.ports((leader + 1) % 3).0;
    let line = "own add a --quantity 1 --due +5d --step mill_run=1h --seconds 1 --json";
    let (exited, answer) = millpool(port, line, &mut Killer(&mut shop.cluster, leader)).await;
    assert_eq!((exited, shop.cluster.is_up(leader)), (0, false));
    assert_eq!(serde_json::from_str::<Value>(&answer).unwrap()["orders_added"], 1);
    assert_eq!(references(&Client::of(port, "member:acme").library()).await, ["a"]);
}
