//! The saved login: the configuration file, with a token and a CA beside it.

use super::{CONFIG_FILE, ConfigFile, ConnectionArgs, Environment};
use crate::client::ClientOptions;
use crate::failure::Failure;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

pub(crate) struct SavedLogin {
    pub(crate) path: PathBuf,
    file: ConfigFile,
}

impl SavedLogin {
    /// Reads the configuration file, which need not exist.
    pub(crate) fn open(flags: &ConnectionArgs, environment: &Environment) -> Result<Self, Failure> {
        let usual = environment.config_home.as_ref().map(|home| home.join(CONFIG_FILE));
        let Some(path) = flags.config.clone().or(usual) else {
            return Err(Failure::Usage(
                "HOME is not set; name a configuration file with --config".to_owned(),
            ));
        };

        let path = std::path::absolute(&path).map_err(|error| failure(&path, &error))?;
        let file = if path.exists() { flags.config_file(environment)? } else { ConfigFile::default() };
        Ok(Self { path, file })
    }

    /// The settings for a new login. They never have the saved token, or another cluster's CA.
    pub(crate) fn options(
        &self,
        flags: &ConnectionArgs,
        environment: &Environment,
    ) -> Result<ClientOptions, Failure> {
        let mut file = ConfigFile { token_file: None, ..self.file.clone() };
        let is_same_cluster = flags.endpoints.is_empty()
            || file.endpoints.is_empty()
            || flags.endpoints.iter().any(|endpoint| file.endpoints.contains(endpoint));

        if !is_same_cluster {
            file.ca = None;
            file.tls_server_name = None;
        }
        flags.options_with(file, environment)
    }

    pub(crate) fn save(&mut self, options: &ClientOptions) -> Result<(), Failure> {
        let tls = options.tls.as_ref();
        self.file.endpoints.clone_from(&options.endpoints);
        self.file.tls_server_name = tls.and_then(|tls| tls.server_name.clone());
        self.file.ca = self.save_beside("ca.pem", tls.map(|tls| tls.ca_pem.as_slice()))?;
        self.file.token_file = self.save_beside("token", options.token.as_deref().map(str::as_bytes))?;

        self.write()
    }

    /// Returns whether there was a token. A token file that `login` did not write is not deleted.
    pub(crate) fn forget_token(&mut self) -> Result<bool, Failure> {
        let Some(token_file) = self.file.token_file.take() else { return Ok(false) };

        if token_file == self.beside("token") && token_file.exists() {
            std::fs::remove_file(&token_file).map_err(|error| failure(&token_file, &error))?;
        }
        self.write()?;
        Ok(true)
    }

    fn beside(&self, suffix: &str) -> PathBuf {
        let mut name = self.path.clone().into_os_string();
        name.push(format!(".{suffix}"));
        name.into()
    }

    fn save_beside(&self, suffix: &str, content: Option<&[u8]>) -> Result<Option<PathBuf>, Failure> {
        let Some(content) = content else { return Ok(None) };
        let path = self.beside(suffix);

        write_private(&path, content).map_err(|error| failure(&path, &error))?;
        Ok(Some(path))
    }

    fn write(&self) -> Result<(), Failure> {
        let text = toml::to_string(&self.file).map_err(io::Error::other);
        text.and_then(|text| write_private(&self.path, text.as_bytes()))
            .map_err(|error| failure(&self.path, &error))
    }
}

/// Replaces a file atomically with one that only its owner can read.
fn write_private(path: &Path, content: &[u8]) -> io::Result<()> {
    let folder = path.parent().unwrap_or(path);
    std::fs::create_dir_all(folder)?;

    let mut file = tempfile::NamedTempFile::new_in(folder)?;
    file.write_all(content)?;
    file.as_file().sync_all()?;
    file.persist(path)?;
    Ok(())
}

fn failure(path: &Path, error: &io::Error) -> Failure {
    Failure::Usage(format!("{}: {error}; --config chooses another place", path.display()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::client::TlsOptions;
    use std::os::unix::fs::PermissionsExt as _;

    #[test]
    fn a_login_is_private_and_serves_only_its_cluster_until_logout() {
        let home = tempfile::tempdir().unwrap();
        let environment = Environment { config_home: Some(home.path().into()), ..Default::default() };
        let flags = ConnectionArgs::default();
        let mut login = SavedLogin::open(&flags, &environment).unwrap();
        let options = ClientOptions {
            endpoints: vec!["a:1".into()],
            token: Some("mp_secret".into()),
            tls: Some(TlsOptions { ca_pem: b"PEM".into(), server_name: None }),
            ..Default::default()
        };

        login.save(&options).unwrap();
        let read = flags.options(&environment).unwrap();
        assert_eq!(read.endpoints, options.endpoints);
        assert_eq!(read.token, options.token);
        assert_eq!(read.tls.unwrap().ca_pem, b"PEM");
        assert_eq!(login.beside("token").metadata().unwrap().permissions().mode() & 0o777, 0o600);

        let elsewhere = ConnectionArgs { endpoints: vec!["b:1".into()], ..Default::default() };
        let next = login.options(&elsewhere, &environment).unwrap();
        assert!(next.token.is_none() && next.tls.is_none());

        assert!(login.forget_token().unwrap());
        assert!(!login.beside("token").exists());
        assert_eq!(flags.options(&environment).unwrap().token, None);
    }
}
