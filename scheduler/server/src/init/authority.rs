//! The alliance's certificate authority (CA).

use rcgen::{
    BasicConstraints, CertificateParams, DnType, Error, ExtendedKeyUsagePurpose, IsCa, Issuer, KeyPair,
    KeyUsagePurpose,
};
use rustls::pki_types::{CertificateDer, pem::PemObject as _};
use std::time::{Duration, SystemTime};
use x509_cert::der::Decode as _;

const CA_DAYS: u32 = 7300;
const DAY: Duration = Duration::from_secs(86_400);

fn params(common_name: &str, names: Vec<String>, days: u32) -> Result<CertificateParams, Error> {
    let (mut params, now) = (CertificateParams::new(names)?, SystemTime::now());
    params.distinguished_name.push(DnType::CommonName, common_name);
    // A day early, for hosts whose clock is behind.
    (params.not_before, params.not_after) = ((now - DAY).into(), (now + DAY * days).into());
    // The default serial number depends on the key alone, and browsers refuse one that a renewal repeats.
    let mut serial = vec![1; 17];
    getrandom::fill(&mut serial[1..]).map_err(|_| Error::RingUnspecified)?;
    params.serial_number = Some(serial.into());
    Ok(params)
}

fn ca_params(name: &str) -> Result<CertificateParams, Error> {
    let mut params = params(name, Vec::new(), CA_DAYS)?;
    params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
    params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
    Ok(params)
}

/// The CA's own certificate, PEM.
pub(super) fn root(name: &str, key: &KeyPair) -> Result<String, Error> {
    Ok(ca_params(name)?.self_signed(key)?.pem())
}

/// Whether one of the certificates in `ca_pem` is that of `key`.
pub(super) fn trusts(ca_pem: &str, key: &KeyPair) -> bool {
    CertificateDer::pem_slice_iter(ca_pem.as_bytes())
        .flatten()
        .flat_map(|der| x509_cert::Certificate::from_der(&der))
        .any(|ca| {
            ca.tbs_certificate().subject_public_key_info().subject_public_key.raw_bytes()
                == key.public_key_raw()
        })
}

/// A node's certificate, PEM.
pub(super) fn issue(
    (ca_name, ca_key): (&str, &KeyPair),
    key: &KeyPair,
    names: Vec<String>,
    days: u32,
) -> Result<String, Error> {
    let mut params = params("Millpool coordinator", names, days)?;
    params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
    params.extended_key_usages =
        vec![ExtendedKeyUsagePurpose::ServerAuth, ExtendedKeyUsagePurpose::ClientAuth];
    params.use_authority_key_identifier_extension = true;
    Ok(params.signed_by(key, &Issuer::new(ca_params(ca_name)?, ca_key))?.pem())
}
