//! Presets for servers without the standard machine model.

use millpool_messages::{Message, msg};

pub(crate) const SINUMERIK: &str = "sinumerik";
/// The namespace by which a SINUMERIK server is recognised.
pub(crate) const SINUMERIK_NAMESPACE: &str = "SinumerikVarProvider";
pub(crate) const PRESETS: [(&str, &str); 1] = [(SINUMERIK, include_str!("../presets/sinumerik.toml"))];
/// A preset names its nodes in full, so the Objects folder can stand for the machine.
pub(crate) const MACHINE: &str = "nsu=http://opcfoundation.org/UA/;i=85";
/// The counter that does not return to zero at the machinist's target.
pub(crate) const TOTAL_PARTS: &str = "nsu=SinumerikVarProvider;s=/Channel/State/totalParts";

/// The remedy for a SINUMERIK variable without a value.
pub(crate) fn read_right_remedy() -> Message {
    msg!(
        "agent-sinumerik-rights-remedy",
        "check that the control is running, and that its OPC UA administrator has given this user \
         the right SinuReadAll"
    )
}
