//! `init`, `init-node`, `deploy` and `renew`: the folder with an alliance's CA and each node's files.

mod acme;
mod authority;
mod deploy;
mod host;
mod shared;

use crate::invitation::Invitation;
pub use crate::setup::Setup;

use crate::clock::Clock;
use crate::config::{Config, Flags, Settings};
use crate::durable::{sync_name, write_new};
use crate::setup::DAYS_DEFAULT;
use crate::tls::new_key;
use crate::tokens::random_token;
use anyhow::{Context as _, Result, ensure};
use host::{Host, METRICS, PEER, PUBLIC, WEB, certificate_name};
use rcgen::KeyPair;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::fs;
use std::io::Write as _;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};

const MANIFEST: &str = "alliance.toml";

/// What later commands need to know of `init`.
#[derive(Serialize, Deserialize)]
struct Manifest {
    ca_name: String,
    /// By node id, from 1.
    hosts: Vec<String>,
    names: BTreeSet<String>,
    in_place: bool,
    /// `init-node` was used.
    #[serde(default)]
    has_later_nodes: bool,
    /// False if 0.1 created the folder. A new node must then match its peers: no backups by default, and in place one folder
    /// of drawings.
    #[serde(default)]
    keeps_files_on_nodes: bool,
    settings: Settings,
}

impl Setup {
    /// Runs the command, and returns what to print.
    pub fn run(&self, flags: Flags) -> Result<String> {
        match self {
            Setup::Init { folder, hosts, operator, name, in_place } => {
                let tag = &random_token()?[..8];
                let mut settings = shared::settings(flags, *in_place)?;
                // Backups are stored under this name, so a second cluster with the same one would prune the first one's.
                settings.cluster_id.get_or_insert(format!("millpool-{tag}"));
                let mut manifest = Manifest {
                    ca_name: format!("Millpool CA {tag}"),
                    hosts: hosts.clone(),
                    names: BTreeSet::new(),
                    in_place: *in_place,
                    has_later_nodes: false,
                    keeps_files_on_nodes: true,
                    settings,
                };
                manifest.add_names(name)?;
                init(&std::path::absolute(folder)?, manifest, operator)
            }
            Setup::Deploy(deploy) => deploy.run(),
            Setup::InitNode { folder, host } => init_node(&std::path::absolute(folder)?, host, flags),
            Setup::Renew { folder, days, name } => renew(folder, *days, name),
        }
    }
}

fn init(folder: &Path, mut manifest: Manifest, operator: &str) -> Result<String> {
    let hosts = manifest.first_hosts()?;
    let login = millpool_alliance::people::login("--operator", operator)?;
    if manifest.settings.acme == Some(true) && manifest.settings.web_url.is_none() {
        manifest.settings.web_url = Some(acme::default_url(&hosts)?);
    }
    if let Some(host) = manifest.web_host() {
        manifest.add_names(&[host])?;
    }
    let (secret, ca_key) = (random_token()?, new_key()?);
    let members: Vec<_> = hosts
        .iter()
        .zip(1..)
        .map(|(host, id)| format!("{id}={}/{}", host.address(PEER), host.address(PUBLIC)))
        .collect();
    let first = Settings {
        initial_cluster: Some(members.join(",")),
        operator_invitation: Some(Invitation::setting(&login, &secret, Clock::wall().now_s())),
        ..Settings::default()
    };
    let endpoints: Vec<_> = hosts.iter().map(|host| host.address(PUBLIC)).collect();
    let [ca, token_file] = ["ca.pem", "operator-token"].map(|name| folder.join(name).display().to_string());
    let cli = toml::toml! { endpoints = endpoints ca = ca token_file = token_file };
    create_folder(folder, |new| {
        write(new, "ca.key", ca_key.serialize_pem())?;
        write(new, "ca.pem", authority::root(&manifest.ca_name, &ca_key)?)?;
        write(new, "operator-token", random_token()? + "\n")?;
        if acme::needs_key(&manifest.settings) {
            write(new, acme::KEY_FILE, new_key()?.serialize_pem())?;
        }
        write(new, "cli.toml", cli.to_string())?;
        write(new, MANIFEST, toml::to_string(&manifest)?)?;
        (1..=hosts.len()).try_for_each(|id| manifest.write_node(new, folder, id, first.clone()))
    })?;

    let at = folder.display();
    let mut report = format!(
        "Created {at}. Keep it safe and off the nodes: it holds the CA's key and the operator's token.\n\nStart the nodes:\n"
    );
    report += &manifest.start_commands(folder, None);
    if hosts.len() == 1 && !manifest.in_place {
        report +=
            &format!("or, if this is that host:\n  sudo millpool-scheduler deploy {} --local\n", quoted(at));
    }
    if let Some(name) = manifest.web_host().filter(|_| manifest.settings.acme == Some(true)) {
        report +=
            &format!("For the certificate, {name} must lead to the nodes, with ports 80 and 443 open.\n");
    }
    let web_port = manifest.settings.web_listen.unwrap_or(hosts[0].listen(WEB)).port();
    let own_url = format!("https://{}", hosts[0].with_port(web_port).trim_end_matches(":443"));
    let url = manifest.settings.web_url.unwrap_or(own_url);
    Ok(format!(
        "{report}\nFor the command line:\n  export MILLPOOL_CLI_CONFIG={}\n\n\
         Invitation for {login}, valid once and for 7 days:\n  {}/invitation#{secret}",
        quoted(folder.join("cli.toml").display()),
        url.trim_end_matches('/')
    ))
}

fn init_node(folder: &Path, host: &str, flags: Flags) -> Result<String> {
    let mut manifest = Manifest::read(folder)?;
    manifest.hosts.push(host.to_owned());
    manifest.has_later_nodes = true;
    manifest.settings = shared::settings(flags, manifest.in_place)?.or(manifest.settings);
    let (id, host) = (manifest.hosts.len(), Host::parse(host)?);
    manifest.write_node(folder, folder, id, Settings::default())?;
    replace(folder, MANIFEST, &toml::to_string(&manifest)?)?;
    add_endpoint(folder, &manifest, &host)?;
    let web_host = manifest.web_host();
    let is_web_host = |host: &Host| Some(&host.name) == web_host.as_ref();
    let note = match manifest.hosts.iter().flat_map(|host| Host::parse(host)).find(is_web_host) {
        Some(Host { name, .. }) => {
            format!("{name} is both a node's name and the web app's, so it must lead to that node only.\n")
        }
        None => String::new(),
    };
    Ok(format!(
        "{note}Start node {id}, and add it:\n{}  millpool nodes add {id} --peer {} --public {}",
        manifest.start_commands(folder, Some(id)),
        host.address(PEER),
        host.address(PUBLIC)
    ))
}

/// Adds a node to the endpoints in `cli.toml`, unless they were changed to something else than the nodes, such as a load balancer.
fn add_endpoint(folder: &Path, manifest: &Manifest, host: &Host) -> Result<()> {
    let Some(mut cli) = read(folder, "cli.toml").ok().and_then(|text| text.parse::<toml::Table>().ok())
    else {
        return Ok(());
    };
    let nodes = manifest.hosts.iter().flat_map(|host| Host::parse(host));
    let nodes: Vec<toml::Value> = nodes.map(|node| node.address(PUBLIC).into()).collect();
    let new = host.address(PUBLIC).into();
    match cli.get_mut("endpoints").and_then(toml::Value::as_array_mut) {
        Some(list) if !list.contains(&new) && list.iter().all(|known| nodes.contains(known)) => {
            list.push(new)
        }
        _ => return Ok(()),
    }
    replace(folder, "cli.toml", &cli.to_string())
}

fn renew(folder: &Path, days: u32, names: &[String]) -> Result<String> {
    let mut manifest = Manifest::read(folder)?;
    manifest.add_names(names)?;
    let mut report = format!("Renewed for {days} days:\n");
    for (host, id) in manifest.hosts.iter().zip(1..).filter(|(_, id)| node_folder(folder, *id).exists()) {
        let node = node_folder(folder, id);
        let certificate = manifest.issue(folder, &Host::parse(host)?, &read_key(&node, "node.key")?, days)?;
        replace(&node, "node.pem", &certificate)?;
        report += &format!("  {} for {host}\n", node.join("node.pem").display());
    }
    replace(folder, MANIFEST, &toml::to_string(&manifest)?)?;
    Ok(report + "A node loads its certificate within seconds once it replaces the file that tls_cert names.")
}

impl Manifest {
    fn read(folder: &Path) -> Result<Self> {
        toml::from_str(&read(folder, MANIFEST)?).context(MANIFEST)
    }

    fn web_host(&self) -> Option<String> {
        Some(reqwest::Url::parse(self.settings.web_url.as_ref()?).ok()?.host_str()?.to_owned())
    }

    fn add_names(&mut self, names: &[String]) -> Result<()> {
        for name in names {
            self.names.insert(certificate_name(name)?);
        }
        Ok(())
    }

    fn first_hosts(&self) -> Result<Vec<Host>> {
        let hosts = self.hosts.iter().map(|host| Host::parse(host)).collect::<Result<Vec<_>>>()?;
        let count = hosts.len();
        ensure!(
            [1, 3, 5].contains(&count),
            "{count} hosts follow the folder's name; accepted: 1, 3 to survive the loss of one, or 5 of two"
        );
        let mut used = BTreeSet::new();
        for address in
            hosts.iter().flat_map(|host| [PUBLIC, PEER, METRICS, WEB].map(|listener| host.address(listener)))
        {
            ensure!(
                used.insert(address.clone()),
                "two nodes would use {address}; give them different hosts, or ports 100 apart"
            );
        }
        ensure!(
            hosts.iter().all(Host::is_loopback) || !hosts.iter().any(Host::is_loopback),
            "other hosts cannot reach a node on loopback; give each node its name on the network"
        );
        ensure!(
            self.in_place || BTreeSet::from_iter(hosts.iter().map(|host| &host.name)).len() == count,
            "two nodes on one host would share /var/lib/millpool; give them different hosts, or add --in-place"
        );
        Ok(hosts)
    }

    fn issue(&self, folder: &Path, host: &Host, key: &KeyPair, days: u32) -> Result<String> {
        let mut names = self.names.clone();
        names.insert(host.name.clone());
        let ca_key = read_key(folder, "ca.key")?;
        ensure!(
            authority::trusts(&read(folder, "ca.pem")?, &ca_key),
            "ca.pem does not belong to ca.key; if you use your own CA, get the certificate from it"
        );
        Ok(authority::issue((&self.ca_name, &ca_key), key, Vec::from_iter(names), days)?)
    }

    /// Writes a node's files under `folder`, whose final name is `home`.
    fn write_node(&self, folder: &Path, home: &Path, id: usize, extra: Settings) -> Result<()> {
        let host = Host::parse(&self.hosts[id - 1])?;
        let (etc, data_dir) = match self.in_place {
            true => (node_folder(home, id), node_folder(home, id).join("data")),
            false => ("/etc/millpool".into(), "/var/lib/millpool".into()),
        };
        let settings = self.settings.clone().or(Settings {
            node_id: Some(id as u64),
            data_dir: Some(data_dir),
            public_listen: Some(host.listen(PUBLIC)),
            peer_listen: Some(host.listen(PEER)),
            metrics_listen: Some(host.listen(METRICS)),
            web_listen: Some(acme::web_listen(&self.settings, &host)),
            acme_key_file: acme::needs_key(&self.settings).then(|| etc.join(acme::KEY_FILE)),
            public_address: Some(host.address(PUBLIC)),
            peer_address: Some(host.address(PEER)),
            drawings: (self.in_place && !self.keeps_files_on_nodes)
                .then(|| home.join("drawings").display().to_string()),
            backups: self.keeps_files_on_nodes.then(|| shared::BACKUPS_ON_NODES.to_owned()),
            tls_cert: Some(etc.join("node.pem")),
            tls_key: Some(etc.join("node.key")),
            peer_ca: Some(etc.join("ca.pem")),
            operator_token_file: Some(etc.join("operator-token")),
            ..extra
        });
        Config::of(settings.clone())?;
        let key = new_key()?;
        create_folder(&node_folder(folder, id), |new| {
            write(
                new,
                "scheduler.toml",
                format!(
                    "# millpool-scheduler --help describes every setting.\n{}",
                    toml::to_string(&settings)?
                ),
            )?;
            write(new, "node.key", key.serialize_pem())?;
            write(new, "node.pem", self.issue(folder, &host, &key, DAYS_DEFAULT)?)?;
            ["ca.pem", "operator-token"]
                .into_iter()
                .chain(acme::needs_key(&self.settings).then_some(acme::KEY_FILE))
                .try_for_each(|name| write(new, name, read(folder, name)?))
        })
    }

    /// The lines that start one node, or all.
    fn start_commands(&self, folder: &Path, only: Option<usize>) -> String {
        if !self.in_place {
            let (folder, node) =
                (quoted(folder.display()), only.map(|id| format!(" --node {id}")).unwrap_or_default());
            return format!(
                "  millpool-scheduler deploy {folder}{node} --package millpool-scheduler_*.deb\n"
            );
        }
        let start = |id| {
            let config = node_folder(folder, id).join("scheduler.toml");
            format!("  millpool-scheduler --config {}\n", quoted(config.display()))
        };
        only.map_or(1..=self.hosts.len(), |id| id..=id).map(start).collect()
    }
}

fn node_folder(folder: &Path, id: usize) -> PathBuf {
    folder.join(format!("node-{id}"))
}

/// A text as one word of a shell command.
fn quoted(text: impl ToString) -> String {
    format!("'{}'", text.to_string().replace('\'', r"'\''"))
}

/// Creates a private folder with all of its files, or nothing.
fn create_folder(folder: &Path, fill: impl FnOnce(&Path) -> Result<()>) -> Result<()> {
    let at = folder.display();
    ensure!(
        !folder.exists(),
        "{at} exists, and keys and data are never overwritten; choose a new folder, or use renew or init-node"
    );
    let parent = folder.parent().unwrap_or(folder);
    let new = fs::create_dir_all(parent)
        .and_then(|()| tempfile::tempdir_in(parent))
        .with_context(|| format!("cannot create {at}"))?;
    fs::set_permissions(&new, fs::Permissions::from_mode(0o700))?;
    fill(new.path())?;
    fs::rename(&new, folder).and_then(|()| sync_name(folder)).with_context(|| format!("cannot create {at}"))
}

fn read(folder: &Path, name: &str) -> Result<String> {
    millpool_files::text(&folder.join(name)).with_context(|| {
        format!("cannot read {name} in {}, which must be a folder that init created", folder.display())
    })
}

fn read_key(folder: &Path, name: &str) -> Result<KeyPair> {
    KeyPair::from_pem(&read(folder, name)?).with_context(|| format!("{name} in {}", folder.display()))
}

fn write(folder: &Path, name: &str, text: String) -> Result<()> {
    write_new(&folder.join(name), &[text.into()]).with_context(|| format!("cannot write {name}"))
}

/// Atomically replaces a file that holds no secret.
fn replace(folder: &Path, name: &str, text: &str) -> Result<()> {
    let mut file = tempfile::NamedTempFile::new_in(folder)?;
    file.write_all(text.as_bytes())?;
    file.as_file().set_permissions(fs::Permissions::from_mode(0o644))?;
    file.as_file().sync_all()?;
    file.persist(folder.join(name))?;
    Ok(())
}
