//! Lists and fixed sets of names.

use super::expected;
use crate::text::fold;
use millpool_messages::{Message, msg};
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

/// One of the five built-in machine classes. The server resolves all other names in the catalogue.
pub fn class(text: &str) -> Result<MachineClass, Message> {
    match fold(text).as_str() {
        "lathe" | "turning" => Ok(MachineClass::Lathe),
        "mill" | "3-axis" | "three-axis" => Ok(MachineClass::Mill),
        "five-axis" | "5-axis" | "5axis" | "fiveaxis" => Ok(MachineClass::FiveAxis),
        "grinder" => Ok(MachineClass::Grinder),
        "cmm" => Ok(MachineClass::Cmm),
        _ => Err(expected::built_in_class()),
    }
}

/// A principal's role.
pub fn role(text: &str) -> Result<Role, Message> {
    match fold(text).as_str() {
        "buyer" => Ok(Role::Buyer),
        "member" => Ok(Role::Member),
        "agent" => Ok(Role::Agent),
        "operator" => Ok(Role::Operator),
        "auditor" => Ok(Role::Auditor),
        _ => Err(msg!("table-expected-role", "buyer, member, agent, operator or auditor")),
    }
}

/// When an operation may pause.
pub fn pause_rule(text: &str) -> Result<PauseRule, Message> {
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
        _ => Err(expected::pause_rule()),
    }
}
