//! From `init` to a cluster with a plant, and through a renewal of its certificates.

use crate::harness::*;
use crate::http::{self, PASSWORD, Reply};
use serde_json::{Value, json};
use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use tokio::process::{Child, Command};

/// A folder in which command lines are run.
pub struct Shell(tempfile::TempDir);

/// Loopback addresses that no other test has, so that the ports can be fixed.
pub fn loopback_hosts() -> [String; 4] {
    let [high, low] = free_ports(1).unwrap()[0].to_be_bytes();
    [1, 2, 3, 4].map(|node| format!("127.{high}.{low}.{node}"))
}

impl Shell {
    pub fn new() -> Self {
        Shell(tempfile::tempdir().unwrap())
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    fn command(&self, line: &str) -> Command {
        let mut words = line.split_whitespace();
        let mut command = Command::new(
            Path::new(env!("CARGO_BIN_EXE_millpool-scheduler")).with_file_name(words.next().unwrap()),
        );
        command.args(words).current_dir(&self.0).env("MILLPOOL_CLI_CONFIG", "a/cli.toml").kill_on_drop(true);
        command
    }

    pub async fn ok(&self, line: &str) -> String {
        let output = self.command(line).output().await.unwrap();
        assert!(output.status.success(), "{line}: {output:?}");
        String::from_utf8(output.stdout).unwrap()
    }

    async fn fails(&self, line: &str, remedy: &str) {
        let output = self.command(line).output().await.unwrap();
        assert!(
            !output.status.success() && String::from_utf8_lossy(&output.stderr).contains(remedy),
            "{line}: {output:?}"
        );
    }

    pub async fn until(&self, line: &str) {
        eventually(line, async || self.command(line).output().await.unwrap().status.success().then_some(()))
            .await;
    }

    pub async fn doctor_says(&self, text: &str) {
        eventually(text, async || {
            let output = self.command("millpool doctor").output().await.unwrap();
            String::from_utf8_lossy(&output.stdout).contains(text).then_some(())
        })
        .await;
    }

    fn node(&self, id: usize) -> Child {
        self.node_with(id, "")
    }

    pub fn node_with(&self, id: usize, flags: &str) -> Child {
        let log = fs::File::create(self.path(&format!("{id}.log"))).unwrap();
        self.command(&format!("millpool-scheduler --config a/node-{id}/scheduler.toml {flags}"))
            .stderr(log)
            .spawn()
            .unwrap()
    }

    pub fn log(&self, id: usize) -> String {
        fs::read_to_string(self.path(&format!("{id}.log"))).unwrap()
    }

    pub async fn logs(&self, id: usize, text: &str) {
        eventually(text, async || self.log(id).contains(text).then_some(())).await;
    }
}

#[tokio::test]
async fn init_names_the_remedy_and_overwrites_nothing() {
    let shell = Shell::new();
    for (words, remedy) in [
        ("init a n1 n2", "accepted: 1, 3"),
        ("init a n1 N1 n2", "different hosts"),
        ("init a https://n1", "HOST:PORT"),
        ("init a 0.0.0.0", "DNS name"),
        ("init a n1 --node-id 2", "omit it"),
        ("init a n1 --backups ftp://n1", "s3://"),
        ("init a localhost n2 n3", "name on the network"),
        ("init a n1:7400 n1:7500 n1:7600", "--in-place"),
        ("init a n1 --public-listen 0.0.0.0:9000", "HOST:PORT"),
        ("init a n1 --backups backups", "absolute path"),
        ("init a n1 n2 n3 --acme", "--web-url"),
        ("init a 10.0.0.1 --acme", "DNS name"),
        ("deploy a", "init created"),
        ("renew a", "init created"),
    ] {
        shell.fails(&format!("millpool-scheduler {words}"), remedy).await;
        assert_eq!(fs::read_dir(&shell.0).unwrap().count(), 0);
    }
    shell.ok("millpool-scheduler init a [::1]:9000 --in-place").await;
    let keys = || ["a/ca.key", "a/node-1/node.key"].map(|name| fs::read(shell.path(name)).unwrap());
    let before = keys();
    shell.fails("millpool-scheduler init a localhost", "never overwritten").await;
    shell.ok("millpool-scheduler renew a").await;
    shell.ok("millpool-scheduler --config a/node-1/scheduler.toml --check-config").await;
    assert_eq!(keys(), before);
    assert_eq!(shell.path("a/ca.key").metadata().unwrap().permissions().mode() & 0o077, 0);

    shell.fails("millpool-scheduler deploy a", "run in place").await;
    shell.ok("millpool-scheduler init b localhost").await;
    shell.fails("millpool-scheduler deploy b --node 0", "no node 0").await;
    shell.fails("millpool-scheduler deploy b --package b.deb", "existing .deb").await;
    assert!(shell.ok("millpool-scheduler init-node b localhost").await.contains("--node 2"));
    shell.fails("millpool-scheduler deploy b --package b.deb", "--node").await;
    fs::copy(shell.path("a/ca.pem"), shell.path("b/ca.pem")).unwrap();
    shell.fails("millpool-scheduler renew b", "your own CA").await;
}

#[tokio::test]
async fn init_takes_settings_from_a_file_and_names_each_cluster_differently() {
    let shell = Shell::new();
    let init = |name| format!("millpool-scheduler init {name} localhost --in-place --config s.toml");
    fs::write(shell.path("s.toml"), b"\n# \xff").unwrap();
    shell.fails(&init("a"), "line 2 is not UTF-8, and").await;
    fs::write(shell.path("s.toml"), "backups = 'kept'\nweb_listen = '127.0.0.1:8443'").unwrap();
    let mut names = Vec::new();
    for name in ["a", "b"] {
        assert!(shell.ok(&init(name)).await.contains("https://localhost:8443/invitation"));
        let settings = fs::read_to_string(shell.path(name).join("node-1/scheduler.toml")).unwrap();
        assert!(settings.contains("backups = \"/"), "{settings}");
        names.extend(settings.lines().find(|line| line.starts_with("cluster_id")).map(str::to_owned));
    }
    assert_ne!(names[0], names[1]);
}

#[tokio::test]
async fn init_turns_backups_on_and_keeps_the_drawings_of_an_older_folder() {
    let shell = Shell::new();
    let text = |file: &str| fs::read_to_string(shell.path(file)).unwrap();
    for (folder, words) in
        [("a", "n1 n2 n3 --backup-keep 5"), ("b", "n1 --backups nodes"), ("c", "n1 --in-place")]
    {
        shell.ok(&format!("millpool-scheduler init {folder} {words}")).await;
        shell.ok(&format!("millpool-scheduler init-node {folder} n4")).await;
        for node in [1, if folder == "a" { 4 } else { 2 }] {
            let settings = text(&format!("{folder}/node-{node}/scheduler.toml"));
            assert!(settings.contains("backups = \"nodes\"") && !settings.contains("drawings"), "{settings}");
        }
        assert!(text(&format!("{folder}/cli.toml")).contains("\"n4:7400\""));
    }
    shell.fails("millpool-scheduler deploy a --local --node 5", "no node 5").await;
    shell.ok("millpool-scheduler init d n1 n2 n3").await;
    shell.fails("millpool-scheduler deploy d --local", "choose it with --node").await;

    fs::write(
        shell.path("c/alliance.toml"),
        text("c/alliance.toml").replace("keeps_files_on_nodes = true", ""),
    )
    .unwrap();
    fs::write(shell.path("c/cli.toml"), "endpoints = ['balancer:7400']").unwrap();
    shell.ok("millpool-scheduler init-node c n5").await;
    let settings = text("c/node-3/scheduler.toml");
    assert!(settings.contains("c/drawings\"") && !settings.contains("backups"), "{settings}");
    assert_eq!(text("c/cli.toml"), "endpoints = ['balancer:7400']");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_new_cluster_admits_its_operator_and_a_plant_and_renews_its_certificates() {
    let shell = Shell::new();
    let hosts = loopback_hosts();
    let report = shell
        .ok(&format!(
            "millpool-scheduler init a {} --in-place --optimise-for-ms 0 --backups kept --cluster-id east",
            hosts[..3].join(",")
        ))
        .await;
    // As a Windows editor saves them.
    for node in 1..=3 {
        for name in ["ca.pem", "node.key", "operator-token"] {
            let path = shell.path(&format!("a/node-{node}/{name}"));
            fs::write(&path, format!("\u{feff}{}", fs::read_to_string(&path).unwrap().replace('\n', "\r\n")))
                .unwrap();
        }
    }
    let _nodes = [1, 2, 3].map(|id| shell.node(id));
    shell.ok("millpool members put acme --name Acme --timeout 60s").await;
    shell.fails("millpool-scheduler --config a/node-1/scheduler.toml", "change public_listen").await;

    let ca = reqwest::Certificate::from_pem(&fs::read(shell.path("a/ca.pem")).unwrap()).unwrap();
    let address = format!("{}:7480", hosts[0]).parse().unwrap();
    let web = http::client().tls_certs_only([ca]).resolve("pool.invalid", address).build().unwrap();
    let post = |path: &str, body: Value| {
        let request = web.post(format!("https://{address}/{path}")).header("x-requested-with", "test");
        request.header("content-type", "application/json").body(body.to_string())
    };
    eventually("the invitation", async || {
        shell.ok("millpool people list").await.contains("operator").then_some(())
    })
    .await;
    let policy = shell.ok("millpool policy get --json").await;
    assert!(policy.contains("webhook_origins"), "a new alliance has the recommended rules: {policy}");
    let accept = json!({ "invitation": report.trim().rsplit('#').next(), "password": PASSWORD });
    Reply::of(post("auth/accept", accept.clone())).await.ok();
    assert_eq!(Reply::of(post("auth/accept", accept)).await.status, 401);

    shell.ok("millpool plants put hall --member acme --name Hall --time-zone UTC --grid-region CN-CQ").await;
    shell.fails("millpool plants invite hall", "import its machines").await;
    shell.ok("millpool template machines m.csv").await;
    shell.ok("millpool import machines m.csv --plant hall").await;
    let operator = fs::read_to_string(shell.path("a/operator-token")).unwrap();
    let rpc = |name: &str, token: &str, body| {
        Reply::of(post(&format!("millpool.v1.{name}"), body).bearer_auth(token.trim()))
    };
    let created =
        rpc("JoinService/CreateJoinToken", &operator, json!({ "plantId": "hall", "validS": 600 })).await.ok();
    assert!(
        created["token"]["caPem"].as_str().unwrap().starts_with("-----BEGIN CERTIFICATE"),
        "for the web app"
    );
    assert_eq!(
        rpc("AdminService/GetStatus", created["token"]["secret"].as_str().unwrap(), json!({})).await.status,
        401
    );
    let invite = async |flags: &str| {
        let report = shell.ok(&format!("millpool plants invite hall {flags}")).await;
        report.trim().rsplit("sudo ").next().unwrap().to_owned()
    };
    let (replaced, join) = (invite("").await, invite("").await);
    let into = |line: &str, name: &str| format!("{line} --config {name}.toml --data-dir {name}");
    shell.fails(&into(&replaced, "x"), "was replaced").await;
    shell.fails(&into(&join[..join.len() - 9], "x"), "copy all of it").await;
    shell.fails(&into(&format!("{join} --start"), "x"), "omit --config").await;
    // An interrupted join can be repeated, at a follower too.
    for host in &hosts[..3] {
        let _ = fs::remove_file(shell.path("plant.toml"));
        shell.ok(&into(&format!("{join} --coordinators {host}:7400"), "plant")).await;
    }
    shell.fails(&into(&join, "plant"), "never overwritten").await;
    shell.fails(&into(&join, "x"), "already used").await;
    let _agent = shell
        .command(&format!(
            "millpool-node-agent -c plant.toml --log error --coordinators {}:7400",
            hosts[..3].join(":7400,")
        ))
        .spawn()
        .unwrap();
    eventually("the agent", async || {
        let status = rpc("ShopFloorService/GetAgentStatus", &operator, json!({ "plantId": "hall" })).await;
        (status.json()["agentId"] == "agent").then_some(())
    })
    .await;

    fs::copy(shell.path("a/node-2/node.pem"), shell.path("a/node-1/node.pem")).unwrap();
    shell.logs(1, "the previous certificate stays in use").await;
    let status = format!("millpool status --endpoints {}:7400", hosts[0]);
    shell.ok(&status).await;
    eventually("the remedy for a wrong name", async || {
        let output =
            shell.command(&format!("{status} --tls-server-name pool.invalid --timeout 1s")).output().await;
        String::from_utf8_lossy(&output.unwrap().stderr).contains("renew --name").then_some(())
    })
    .await;
    let by_new_name = async || web.get("https://pool.invalid:7480/auth/session").send().await.ok();
    assert!(by_new_name().await.is_none());
    shell.ok("millpool-scheduler renew a --days 10 --name pool.invalid").await;
    eventually("the new certificate", by_new_name).await;
    for id in 1..=3 {
        shell.logs(id, "reloaded tls_cert").await;
    }
    shell.ok(&format!("{status} --tls-server-name pool.invalid")).await;
    let metrics =
        web.get(format!("http://{}:7402/metrics", hosts[0])).send().await.unwrap().text().await.unwrap();
    let expiry = metrics.lines().find_map(|line| {
        line.strip_prefix("millpool_certificate_expiry_timestamp_seconds{setting=\"tls_cert\"} ")
    });
    assert_eq!((expiry.unwrap().parse::<i64>().unwrap() - now_s() + 3600) / 86_400, 10);
    shell.doctor_says("tls_cert expires in 9 days").await;
    shell.doctor_says("millpool-scheduler renew").await;

    shell.until("millpool-scheduler fetch-backup 1.backup --backups kept --cluster-id east").await;
    shell.fails("millpool-scheduler fetch-backup 2.backup --backups kept", r#"one of ["east"]"#).await;

    let report = shell.ok(&format!("millpool-scheduler init-node a {}", hosts[3])).await;
    let _fourth = shell.node(4);
    shell.until(report.lines().last().unwrap()).await;
}
