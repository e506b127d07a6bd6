//! Start-up check that the other nodes will accept this node's certificate.
//!
//! It is looked at as both ends of a connection between nodes do: by the same authority, today, and by the name under which the
//! others reach this node.

use crate::config::Config;
use rustls::client::WebPkiServerVerifier;
use rustls::client::danger::ServerCertVerifier as _;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::WebPkiClientVerifier;
use rustls::{CertificateError, RootCertStore};
use std::error::Error;
use std::path::Path;
use std::sync::Arc;

/// Tells why other nodes would not take this one's certificate, if they would not.
pub fn check(config: &Config) -> Result<(), String> {
    let Some(tls) = config.tls.as_ref().filter(|_| !config.single) else { return Ok(()) };
    let Some(authority) = &tls.peer_ca else { return Ok(()) };
    // Of a node that joins later only its cluster is told where it is.
    let listed = config.initial_cluster.iter().find(|member| member.node_id == config.node_id);
    let address = listed.map(|member| member.peer_address.as_str());
    let host = address.map(|at| at.rsplit_once(':').map_or(at, |(host, _)| host).trim_matches(['[', ']']));
    verify(&tls.cert, authority, host).map_err(|why| {
        format!(
            "tls_cert {}, by peer_ca {}: {why}. Accepted: a valid certificate from that certificate authority (CA), for \
             this node's address, and for both serverAuth and clientAuth",
            tls.cert.display(),
            authority.display()
        )
    })
}

fn verify(cert: &Path, authority: &Path, host: Option<&str>) -> Result<(), Box<dyn Error>> {
    let (cert, authority) = (millpool_files::read(cert)?, millpool_files::read(authority)?);
    let chain = CertificateDer::pem_slice_iter(&cert).collect::<Result<Vec<_>, _>>()?;
    let (own, between) = chain.split_first().ok_or("there is no certificate in it")?;
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(CertificateDer::pem_slice_iter(&authority).filter_map(Result::ok));
    let (roots, provider) = (Arc::new(roots), Arc::new(millpool_tls::provider()));
    let now = UnixTime::now();
    let members_only =
        WebPkiClientVerifier::builder_with_provider(roots.clone(), provider.clone()).build()?;
    members_only.verify_client_cert(own, between, now)?;
    let of_members = WebPkiServerVerifier::builder_with_provider(roots, provider).build()?;
    let name = ServerName::try_from(host.unwrap_or("unknown.invalid").to_owned())?;
    match of_members.verify_server_cert(own, between, &name, &[], now) {
        // Its name is looked at last.
        Err(rustls::Error::InvalidCertificate(
            CertificateError::NotValidForName | CertificateError::NotValidForNameContext { .. },
        )) if host.is_none() => Ok(()),
        verified => Ok(verified.map(drop)?),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::Flags;
    use clap::Parser as _;
    use rcgen::{CertificateParams, DnType, ExtendedKeyUsagePurpose, Issuer, KeyPair, date_time_ymd};
    use std::path::Path;

    /// What is told of a node at `10.0.0.1` that has this certificate, signed by the peers' authority or by another; and of one
    /// that joins later.
    fn told(
        name: &str,
        purposes: &[ExtendedKeyUsagePurpose],
        ends: i32,
        is_ours: bool,
    ) -> [Result<(), String>; 2] {
        let folder = tempfile::tempdir().unwrap();
        let authority = |file: &str| {
            let (mut params, key) =
                (CertificateParams::new(Vec::new()).unwrap(), KeyPair::generate().unwrap());
            params.is_ca = rcgen::IsCa::Ca(rcgen::BasicConstraints::Unconstrained);
            params.distinguished_name.push(DnType::CommonName, file);
            std::fs::write(folder.path().join(file), params.self_signed(&key).unwrap().pem()).unwrap();
            Issuer::new(params, key)
        };
        let (ours, other) = (authority("ca.pem"), authority("other.pem"));
        let (mut params, key) =
            (CertificateParams::new(vec![name.to_owned()]).unwrap(), KeyPair::generate().unwrap());
        params.extended_key_usages = purposes.to_vec();
        params.not_after = date_time_ymd(ends, 1, 1);
        let signed = params.signed_by(&key, if is_ours { &ours } else { &other }).unwrap();
        std::fs::write(folder.path().join("node.pem"), signed.pem()).unwrap();
        std::fs::write(folder.path().join("node.key"), key.serialize_pem()).unwrap();
        let at = |file: &str| Path::join(folder.path(), file).display().to_string();
        let flags = ["--tls-cert", &at("node.pem"), "--tls-key", &at("node.key"), "--peer-ca", &at("ca.pem")];
        [&["--initial-cluster", "1=10.0.0.1:7401/10.0.0.1:7400"][..], &[]].map(|listed| {
            let flags = ["millpool-scheduler", "--node-id", "1"].iter().chain(&flags).chain(listed);
            check(&Config::load(Flags::parse_from(flags)).unwrap())
        })
    }

    #[test]
    fn a_certificate_that_no_other_node_would_take_is_told() {
        use ExtendedKeyUsagePurpose::{ClientAuth, ServerAuth};
        let both = [ServerAuth, ClientAuth];
        assert_eq!(told("10.0.0.1", &both, 2100, true), [Ok(()), Ok(())]);
        assert_eq!(told("10.0.0.1", &[], 2100, true), [Ok(()), Ok(())], "good for everything");
        let [named, joins] = told("10.0.0.2", &both, 2100, true);
        assert!(named.as_ref().is_err_and(|why| why.contains("not valid for name")), "{named:?}");
        assert_eq!(joins, Ok(()), "nobody knows its name yet");
        for (wrong, why) in [
            (told("10.0.0.1", &both, 2001, true), "certificate expired"),
            (told("10.0.0.1", &both, 2100, false), "UnknownIssuer"),
            (told("10.0.0.1", &[ServerAuth], 2100, true), "extended key usage"),
            (told("10.0.0.1", &[ClientAuth], 2100, true), "extended key usage"),
        ] {
            for told in wrong {
                assert!(told.as_ref().is_err_and(|told| told.contains(why)), "{why}: {told:?}");
            }
        }
    }
}
