//! Lists and fixed sets of names.

use crate::text::fold;
use millpool_proto::v1::{MachineClass, PauseRule, Role};

/// The items of a list, separated by `,` `，` `、` `;` `；` or line breaks. Empty and repeated items are dropped.
pub fn list(text: &str) -> Vec<String> {
    let mut seen = std::collections::BTreeSet::new();
    text.split([',', '，', '、', '､', ';', '；', '\n', '\r'])
        .map(str::trim)
        .filter(|item| !item.is_empty() && seen.insert(*item))
        .map(str::to_owned)
        .collect()
}

/// What a machine class may look like.
pub const CLASS: &str = "lathe, mill, five-axis, grinder or cmm";

/// One of the five built-in machine classes. The server resolves all other names in the catalogue.
pub fn class(text: &str) -> Result<MachineClass, String> {
    match fold(text).as_str() {
        "lathe" | "turning" => Ok(MachineClass::Lathe),
        "mill" | "3-axis" | "three-axis" => Ok(MachineClass::Mill),
        "five-axis" | "5-axis" | "5axis" | "fiveaxis" => Ok(MachineClass::FiveAxis),
        "grinder" => Ok(MachineClass::Grinder),
        "cmm" => Ok(MachineClass::Cmm),
        _ => Err(CLASS.to_owned()),
    }
}

/// A principal's role.
pub fn role(text: &str) -> Result<Role, String> {
    match fold(text).as_str() {
        "buyer" => Ok(Role::Buyer),
        "member" => Ok(Role::Member),
        "agent" => Ok(Role::Agent),
        "operator" => Ok(Role::Operator),
        "auditor" => Ok(Role::Auditor),
        _ => Err("buyer, member, agent, operator or auditor".to_owned()),
    }
}

/// What a pause rule may look like.
pub const PAUSE_RULE: &str = "never, between-pieces or anywhere";

/// When an operation may pause.
pub fn pause_rule(text: &str) -> Result<PauseRule, String> {
    let name = fold(text).replace(['-', '_', ' '], "");
    match name.strip_prefix("pauserule").unwrap_or(&name) {
        "never" | "no" | "不可" | "不可暂停" | "不可中断" | "不暂停" | "不允许" | "连续" | "否" => {
            Ok(PauseRule::Never)
        }
        "betweenpieces" | "pieces" | "piece" | "件间" | "件间暂停" | "按件" => {
            Ok(PauseRule::BetweenPieces)
        }
        "anywhere" | "anytime" | "随时" | "随时暂停" | "任意" => Ok(PauseRule::Anywhere),
        "auto" | "automatic" | "自动" => Ok(PauseRule::Automatic),
        _ => Err(PAUSE_RULE.to_owned()),
    }
}
