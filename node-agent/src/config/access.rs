//! Validation of the security settings for MTConnect agents and OPC UA servers.

use super::broker::identity;
use super::machines::{MtconnectFile, OpcuaFile};
use super::{Found, is_loopback};
use crate::adapter::mtconnect::{self, Access};
use crate::adapter::opcua::{Policy, Security};

pub(super) fn mtconnect(field: &str, own: &MtconnectFile, found: &mut Found) -> Option<Access> {
    let plain = own.url.strip_prefix("http://");
    let ca_field = format!("{field}.ca_file");
    let ca_pem = match (plain, &own.ca_file) {
        (Some(_), None) => None,
        (Some(_), Some(path)) => found.wrong(&ca_field, path, "no ca_file with http://; use https://")?,
        (None, None) => found.wrong(
            &ca_field,
            "none",
            "a PEM file with the server's CA certificate, which https:// requires",
        )?,
        (None, Some(path)) => match found.file(&ca_field, path)? {
            pem if mtconnect::endpoint::is_authority(&pem) => Some(pem),
            _ => found.wrong(&ca_field, path, "a PEM file with at least one certificate")?,
        },
    };
    let is_remote = |rest: &&str| !rest.split('/').next().is_some_and(is_loopback);
    let readable = plain.filter(is_remote).map(|_| "http:// to another host");
    Some(Access {
        ca_pem,
        identity: identity(field, own.user.as_deref(), own.password_file.as_deref(), readable, found)?,
    })
}

pub(super) fn opcua(field: &str, own: &OpcuaFile, found: &mut Found) -> Option<Security> {
    // Controls write these names with capitals, dashes and underscores.
    let plain = |name: &String| name.to_lowercase().replace(['_', '-'], "");
    let mode_field = format!("{field}.security_mode");
    let sign_only = match own.security_mode.as_ref().map(plain).as_deref() {
        None | Some("signandencrypt") => false,
        Some("sign") => true,
        Some(other) => found.wrong(&mode_field, other, "sign_and_encrypt or sign")?,
    };
    let pinned = own.pinned_certificate.unwrap_or(false);
    let policy = match own.security.as_ref().map(plain).as_deref() {
        Some("none") if own.security_mode.is_some() => {
            found.wrong(&mode_field, &own.security_mode, "no security_mode with security = \"none\"")?
        }
        Some("none") => return Some(Security::None),
        None | Some("basic256sha256") if !sign_only => return Some(Security::Basic256Sha256 { pinned }),
        None | Some("basic256sha256") => Policy::Any,
        Some("aes128sha256rsaoaep") => Policy::Aes128,
        Some("aes256sha256rsapss") => Policy::Aes256,
        Some(other) => found.wrong(
            &format!("{field}.security"),
            other,
            "basic256sha256, aes128sha256rsaoaep, aes256sha256rsapss or none",
        )?,
    };
    Some(Security::Chosen { policy, sign_only, pinned })
}
