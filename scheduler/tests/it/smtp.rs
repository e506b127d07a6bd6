//! A real SMTP server on loopback.

pub mod provider;

use crate::harness::{eventually, free_ports};

#[derive(Clone, Copy)]
pub enum Security {
    None,
    Tls,
    Starttls,
}

pub struct Smtp {
    /// The path for `smtp-file`.
    pub settings: String,
    _server: tokio::process::Child,
    folder: tempfile::TempDir,
}

/// A certificate for loopback that is its own CA, and its key.
fn certificate() -> (String, String) {
    let made = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).unwrap();
    (made.cert.pem(), made.signing_key.serialize_pem())
}

impl Smtp {
    pub async fn start() -> Smtp {
        Smtp::with(Security::None).await
    }

    pub async fn with(security: Security) -> Smtp {
        let folder = tempfile::tempdir().unwrap();
        let address = std::net::SocketAddr::from(([127, 0, 0, 1], free_ports(1).unwrap()[0]));
        let (flags, lines) = match security {
            Security::None => ("", "security = 'none'"),
            Security::Tls => ("--smtpscert cert.pem --smtpskey key.pem", "ca_file = 'ca.pem'"),
            Security::Starttls => {
                ("--tlscert cert.pem --tlskey key.pem", "security = 'starttls'\nca_file = 'ca.pem'")
            }
        };
        let settings =
            format!("host = '127.0.0.1'\nport = {}\n{lines}\nfrom = 'pool@pool.invalid'", address.port());
        let (cert, key) = certificate();
        for (name, text) in
            [("smtp.toml", &settings), ("cert.pem", &cert), ("ca.pem", &cert), ("key.pem", &key)]
        {
            std::fs::write(folder.path().join(name), text).unwrap();
        }
        let _server = tokio::process::Command::new("aiosmtpd")
            .current_dir(&folder)
            .args(flags.split_whitespace())
            .args(["--nosetuid", "--listen", &address.to_string(), "--class", "aiosmtpd.handlers.Mailbox"])
            .arg(folder.path().join("mail"))
            .kill_on_drop(true)
            .spawn()
            .expect("aiosmtpd, which `make test-setup` installs");
        eventually("the SMTP server", async || std::net::TcpStream::connect(address).ok()).await;
        Smtp { settings: folder.path().join("smtp.toml").to_str().unwrap().to_owned(), _server, folder }
    }

    /// Replaces the content of the settings' `ca_file`.
    pub fn trust_another_ca(&self) {
        std::fs::write(self.folder.path().join("ca.pem"), certificate().0).unwrap();
    }

    pub async fn mail_with(&self, text: &str) -> String {
        eventually("the email", async || {
            let files = std::fs::read_dir(self.folder.path().join("mail/new")).ok()?;
            files
                .map(|file| std::fs::read_to_string(file.unwrap().path()).unwrap())
                .find(|mail| mail.contains(text))
        })
        .await
    }
}
