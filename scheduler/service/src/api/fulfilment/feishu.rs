//! Feishu channels in the API. The stored [`ChannelKind`] cannot gain a variant, so their URL identifies them.

use crate::wire::Mapped as _;
use millpool_alliance::fulfilment::{Channel, ChannelKind};
use millpool_alliance::ledger::Account;
use millpool_alliance::{Feature, Reason, Refusal, State};
use millpool_messages::msg;
use millpool_proto::v1;

fn stored<'a>(state: &'a State, account: &Account, name: &str) -> Option<&'a Channel> {
    state.companies().get(account)?.channels.iter().find(|channel| channel.name == name)
}

/// Gives a response's Feishu channels their kind, once every node accepts that kind in a request.
pub(super) fn shown(state: &State, account: &Account, mut company: v1::Company) -> v1::Company {
    for channel in &mut company.channels {
        if state.has(Feature::FeishuChannels)
            && stored(state, account, &channel.name).is_some_and(Channel::is_feishu)
        {
            channel.set_kind(v1::ChannelKind::Feishu);
        }
    }
    company
}

/// Checks a request's Feishu channels, and gives them a kind that can be stored.
pub(super) fn store(state: &State, account: &Account, company: &mut v1::Company) -> Result<(), Refusal> {
    let channels = company.channels.iter_mut().enumerate();
    for (index, given) in channels.filter(|(_, given)| given.kind() == v1::ChannelKind::Feishu) {
        state.require(Feature::FeishuChannels, "a Feishu channel")?;
        let kept = stored(state, account, &given.name).filter(|known| known.shown_target() == given.target);
        // A DingTalk channel has the same rules: an allowed URL and an optional secret.
        given.kind = ChannelKind::Dingtalk.wire();
        let channel = kept.cloned().map_or_else(|| Channel::read(given.clone()), Ok)?;
        if !channel.is_feishu() {
            let accepted = msg!(
                "accepted-feishu-url",
                "a Feishu robot's URL, whose path begins with {path}",
                path = Channel::FEISHU_PATH
            );
            let field = format!("company.channels[{index}].target");
            return Err(Refusal::of_field(Reason::InvalidField, &field, channel.shown_target(), accepted));
        }
        given.kind = channel.kind.wire();
    }
    Ok(())
}
