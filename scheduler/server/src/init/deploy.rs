//! `deploy`: installs and starts the nodes, over SSH or on this host.

use super::{Host, Manifest, node_folder, quoted};
use crate::setup::Deploy;
use anyhow::{Context as _, Result, ensure};
use std::path::Path;
use std::process::{Command, Stdio};

impl Deploy {
    pub(super) fn run(&self) -> Result<String> {
        let nodes = self.nodes()?;
        if let Some(package) = &self.package {
            ensure!(
                package.is_file() && package.extension().is_some_and(|end| end == "deb"),
                "--package is {package:?}; accepted: an existing .deb file"
            );
        }
        if self.local {
            ensure!(
                nodes.len() == 1,
                "--local installs one node, and the folder has {}; choose it with --node",
                nodes.len()
            );
            ensure!(rustix::process::geteuid().is_root(), "--local needs root; run it with sudo");
        }
        for (_, host) in &nodes {
            ensure!(
                self.run_on(host, "true", Stdio::null())?,
                "cannot run commands as root on {}, so no host was changed; check SSH and --user, or run init with a new folder if the name is wrong",
                host.name
            );
        }
        for (id, host) in &nodes {
            eprintln!("Installing node {id} on {}", host.name);
            self.install(*id, host)?;
        }
        Ok(format!(
            "Started. Check with: millpool --config {} doctor",
            quoted(self.folder.join("cli.toml").display())
        ))
    }

    fn nodes(&self) -> Result<Vec<(usize, Host)>> {
        let manifest = Manifest::read(&self.folder)?;
        ensure!(
            !manifest.in_place,
            "these nodes run in place; start each with --config node-N/scheduler.toml"
        );
        ensure!(
            self.node.is_some() || !manifest.has_later_nodes,
            "nodes were added since init, and a replaced one must not start again; choose one with --node"
        );
        let count = manifest.hosts.len();
        let ids = self.node.map_or(1..=count, |id| id..=id);
        ids.map(|id| {
            ensure!(
                (1..=count).contains(&id) && node_folder(&self.folder, id).is_dir(),
                "the folder has no node {id}; create one with init-node"
            );
            Ok((id, Host::parse(&manifest.hosts[id - 1])?))
        })
        .collect()
    }

    fn install(&self, id: usize, host: &Host) -> Result<()> {
        let mut tar = Command::new("tar");
        tar.args(["-chf", "-"]);
        for path in [node_folder(&self.folder, id)].iter().chain(&self.package) {
            let path = std::path::absolute(path)?;
            let (parent, name) = path.parent().zip(path.file_name()).context("a path has no file name")?;
            tar.arg("-C").arg(parent).arg(Path::new(".").join(name));
        }
        let mut tar = tar.stdout(Stdio::piped()).spawn().context("cannot run tar")?;
        let files = tar.stdout.take().context("tar has no output")?;
        let installed = self.run_on(host, include_str!("deploy.sh"), files.into());
        let packed = tar.wait()?.success();
        ensure!(
            installed? && packed,
            "node {id} did not start on {}; correct the cause above, and run this command again",
            host.name
        );
        Ok(())
    }

    /// Runs a script as root, and returns whether it succeeded.
    fn run_on(&self, host: &Host, script: &str, input: Stdio) -> Result<bool> {
        if self.local {
            return Ok(Command::new("sh")
                .args(["-c", script])
                .stdin(input)
                .status()
                .context("cannot run sh")?
                .success());
        }
        let sudo = if self.user == "root" { "" } else { "sudo -n " };
        let remote = format!("{sudo}sh -c {}", quoted(script));
        let status = Command::new("ssh").args(["-l", &self.user, &host.name, &remote]).stdin(input).status();
        Ok(status.context("cannot run ssh; install openssh-client")?.success())
    }
}
