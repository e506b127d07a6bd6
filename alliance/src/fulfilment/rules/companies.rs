//! Companies' settings and outboxes.

use super::*;
use crate::base::id::PrincipalId;
use crate::capacity::lending::mismatch;
use crate::capacity::registry::{Plant, Role};
use crate::ledger::AMOUNT_MAX_FEN;
use crate::orders::options::MEMBERS_MAX;
use millpool_messages::List;

const CHANNELS_MAX: i64 = 8;
/// Most alerts that wait for one company; a further one drops the oldest.
const ALERTS_MAX: u64 = 1000;

impl State {
    /// The companies that have stored settings.
    pub fn companies(&self) -> &Table<Account, Arc<Company>> {
        &self.fulfilment.companies
    }

    /// The address of a company's plant, or of a buyer.
    pub fn site(&self, company: &Account, plant: Option<&PlantId>) -> Option<&Site> {
        self.companies().get(company)?.sites.iter().find(|site| site.plant.as_ref() == plant)
    }

    /// A company's stored alerts after the one with this number.
    pub fn alerts_after<'a>(
        &'a self,
        account: &Account,
        number: u64,
    ) -> impl Iterator<Item = &'a Arc<Alert>> + use<'a> {
        let account = account.clone();
        let later = self.fulfilment.alerts.from((account.clone(), number.saturating_add(1)));
        later.map(|(_, alert)| alert).take_while(move |alert| alert.account == account)
    }

    /// Whether a company's webhook may have this URL. The slash after the origin leaves no way to name another host.
    pub fn allows_webhook(&self, url: &str) -> bool {
        let is_below =
            |origin: &String| url.strip_prefix(origin.as_str()).is_some_and(|path| path.starts_with('/'));
        url.chars().all(|c| c.is_ascii_graphic())
            && self.fulfilment_rules().webhook_origins.iter().any(is_below)
    }

    pub(crate) fn put_company(&mut self, caller: &Caller, mut company: Company) -> Result<(), Refusal> {
        let account = company.account.clone();
        let exists = match &account {
            Account::Member(id) => self.members().get(id).is_some(),
            other => other.is_buyer() || *other == Account::Fee,
        };
        if !exists || (caller.role != Role::Operator && Account::of(caller).as_ref() != Some(&account)) {
            return Err(Refusal::unknown("company.account", account.id()));
        }
        let old =
            self.companies().get(&account).cloned().unwrap_or_else(|| Company::new(account.clone()).into());
        if old.revision != company.revision {
            return Err(mismatch("company", old.revision, company.revision));
        }
        for (field, members) in [
            ("company.excluded_members", &company.excluded_members),
            ("company.allowed_members", &company.allowed_members),
        ] {
            within(
                format_args!("{field} (count)"),
                members.len() as i64,
                0,
                if account.is_buyer() { MEMBERS_MAX } else { 0 },
            )?;
            self.check_members(field, members)?;
        }
        for (index, site) in company.sites.iter().enumerate() {
            let is_repeated = company.sites[..index].iter().any(|other| other.plant == site.plant);
            self.put_site(caller, &account, &format!("company.sites[{index}]"), site, is_repeated)?;
        }
        let has_new_channel = self.merge_channels(&old, &mut company.channels)?;
        company.revision = self.revision;
        self.fulfilment.companies.put(account.clone(), Arc::new(company));
        self.publish_drafts();
        if has_new_channel {
            self.alert(&account, &msg!("event-channel-test", "Notifications are set up"), |_| ());
        }
        self.trim_alerts(&account);
        if let Account::Buyer(buyer) = &account {
            self.apply_exclusions(buyer);
            self.on_company_changed(&account);
        }
        Ok(())
    }

    /// Checks a site, and moves its plant to a new position.
    pub(super) fn put_site(
        &mut self,
        caller: &Caller,
        account: &Account,
        field: &str,
        site: &Site,
        is_repeated: bool,
    ) -> Result<(), Refusal> {
        let plant = site.plant.as_ref().and_then(|id| self.plants().get(id)).cloned();
        let is_own = match account {
            Account::Member(id) => plant.as_ref().is_some_and(|plant| plant.member == *id),
            _ => site.plant.is_none(),
        };
        if is_repeated || !is_own {
            let accepted =
                msg!("accepted-own-site", "each of your plants once; a buyer has one site without a plant");
            let given = site.plant.as_ref().map_or("", PlantId::as_str);
            return Err(Refusal::of_field(
                Reason::InvalidField,
                &format!("{field}.plant_id"),
                given,
                accepted,
            ));
        }
        lines(&format!("{field}.address"), &site.address, 0, 300)?;
        text(format_args!("{field}.contact_name"), &site.contact_name, 0, 100)?;
        text(format_args!("{field}.contact_phone"), &site.contact_phone, 0, 100)?;
        within(format_args!("{field}.review_above_fen"), site.review_above_fen, 0, AMOUNT_MAX_FEN)?;
        let Some(position) = site.position else { return Ok(()) };
        position.check(&format!("{field}.position"))?;
        let has_moved =
            self.site(account, site.plant.as_ref()).is_none_or(|old| old.position != site.position);
        if let Some(plant) = plant.filter(|_| has_moved) {
            let (east_m, north_m) = position.on_grid(&self.fulfilment_rules().grid_origin);
            self.put_plant(caller, Plant { east_m, north_m, ..Plant::clone(&plant) }, plant.revision)?;
        }
        Ok(())
    }

    /// Gives the channels with a Feishu robot's URL their own kind.
    pub(crate) fn migrate_feishu_channels(&mut self) {
        let affected = self.companies().values().filter(|it| it.channels.iter().any(Channel::has_feishu_url));

        for mut company in affected.map(|it| Company::clone(it)).collect::<Vec<_>>() {
            for channel in company.channels.iter_mut().filter(|it| it.has_feishu_url()) {
                channel.kind = ChannelKind::Feishu;
            }
            self.fulfilment.companies.put(company.account.clone(), Arc::new(company));
        }
    }

    /// Checks channels, and restores what responses leave out. Returns whether one is new or changed.
    fn merge_channels(&self, old: &Company, channels: &mut [Channel]) -> Result<bool, Refusal> {
        within("company.channels (count)", channels.len() as i64, 0, CHANNELS_MAX)?;
        let (mut names, mut has_new) = (std::collections::BTreeSet::new(), false);
        for (index, channel) in channels.iter_mut().enumerate() {
            let field = format!("company.channels[{index}]");
            if !names.insert(channel.name.clone()) {
                let accepted = msg!("accepted-channel-name", "a name that no other channel has");
                return Err(Refusal::of_field(
                    Reason::InvalidField,
                    &format!("{field}.name"),
                    &channel.name,
                    accepted,
                ));
            }
            let known = old.channels.iter().find(|known| known.name == channel.name);
            if let Some(known) =
                known.filter(|known| known.target == channel.target || known.shown_target() == channel.target)
            {
                channel.target.clone_from(&known.target);
                if channel.secret.is_empty() {
                    channel.secret.clone_from(&known.secret);
                }
            }
            if channel.has_feishu_url() && self.has(Feature::FeishuKind) {
                channel.kind = ChannelKind::Feishu;
            }
            channel.delivered = known.map_or_else(|| self.last_alert(old), |known| known.delivered);
            channel.last_error = known.map(|known| known.last_error.clone()).unwrap_or_default();
            if known != Some(&*channel) {
                self.check_channel(&field, channel)?;
                channel.last_error.clear();
                has_new = true;
            }
        }
        Ok(has_new)
    }

    fn check_channel(&self, field: &str, channel: &Channel) -> Result<(), Refusal> {
        let refuse = |name, value: &str, accepted| {
            Err(Refusal::of_field(Reason::InvalidField, &format!("{field}.{name}"), value, accepted))
        };
        text(format_args!("{field}.name"), &channel.name, 1, 40)?;
        within(format_args!("{field}.target (bytes)"), channel.target.len() as i64, 1, 500)?;
        let needs_secret = channel.kind == ChannelKind::Signed;
        within(
            format_args!("{field}.secret (bytes)"),
            channel.secret.len() as i64,
            needs_secret.into(),
            200,
        )?;
        if !["", "zh-CN", "en"].contains(&channel.language.as_str()) {
            return refuse(
                "language",
                &channel.language,
                msg!("accepted-one-of", "{choices}", choices = "zh-CN, en"),
            );
        }
        let is_atom = |part: &str| {
            !part.is_empty() && part.chars().all(|c| c.is_ascii_alphanumeric() || ".-_+'".contains(c))
        };
        match channel.kind {
            ChannelKind::Email
                if channel
                    .target
                    .split_once('@')
                    .is_some_and(|(user, host)| is_atom(user) && is_atom(host)) =>
            {
                Ok(())
            }
            ChannelKind::Email => {
                refuse("target", &channel.target, msg!("accepted-channel-email", "one email address"))
            }
            ChannelKind::Feishu if !channel.has_feishu_url() => {
                let accepted = msg!(
                    "accepted-feishu-url",
                    "a Feishu robot's URL, whose path begins with {path}",
                    path = Channel::FEISHU_PATH
                );
                refuse("target", &channel.shown_target(), accepted)
            }
            _ if self.allows_webhook(&channel.target) => Ok(()),
            _ => {
                let origins = List::new(&self.fulfilment_rules().webhook_origins, ", ");
                let accepted = msg!(
                    "accepted-channel-url",
                    "a whole URL below {origins}; the operator can allow other hosts",
                    origins
                );
                refuse("target", &channel.shown_target(), accepted)
            }
        }
    }

    /// Takes a buyer's provisional jobs from the companies that it has excluded.
    fn apply_exclusions(&mut self, buyer: &PrincipalId) {
        let open = self.bookings_of(buyer, BookingId::numbered(0)).filter(|lot| lot.is_open());
        let jobs = open.filter_map(|lot| Some((lot.id, self.traveller(lot.id)?))).flat_map(|(lot, t)| {
            t.jobs
                .iter()
                .enumerate()
                .filter(move |(_, job)| job.lot == lot && job.stage == JobStage::Provisional)
        });
        let excluded: Vec<_> = jobs
            .filter(|(_, job)| !self.buyer_admits(buyer, &job.member))
            .map(|(j, job)| (job.lot, j))
            .collect();
        for (lot, j) in excluded {
            self.edit_traveller(lot, |state, t| {
                if state.applies(BookingRule::DeferredFees, lot) {
                    state.defer_fees(lot, t.lot_mut(lot).id, &t.jobs[j].operations);
                }
                state.give_up(t, j, EndCause::Amended)
            });
        }
    }

    fn last_alert(&self, company: &Company) -> u64 {
        let delivered = company.channels.iter().map(|channel| channel.delivered).max().unwrap_or(0);
        let last = self.fulfilment.alerts.last_until((company.account.clone(), u64::MAX));
        last.filter(|alert| alert.account == company.account).map_or(delivered, |alert| alert.number)
    }

    /// Tells a company through its feed and its channels.
    pub(crate) fn alert(&mut self, account: &Account, summary: &Message, fill: impl FnOnce(&mut Alert)) {
        let mut alert = self.blank_alert(account, summary);
        fill(&mut alert);

        if let Some(number) = self.next_alert(account) {
            alert.number = number;
            self.queue_alert(alert.clone());
        }
        self.feed_alert(alert);
    }

    /// The same for news that people have had. Only the feed gets it, unless a program reads one of the channels.
    pub(crate) fn alert_programs(
        &mut self,
        account: &Account,
        summary: &Message,
        fill: impl FnOnce(&mut Alert),
    ) {
        let mut channels = self.companies().get(account).into_iter().flat_map(|company| &company.channels);
        if channels.any(|channel| channel.kind == ChannelKind::Signed && !channel.has_feishu_url()) {
            return self.alert(account, summary, fill);
        }

        let mut alert = self.blank_alert(account, summary);
        fill(&mut alert);
        self.feed_alert(alert);
    }

    fn blank_alert(&self, account: &Account, summary: &Message) -> Alert {
        Alert {
            account: account.clone(),
            number: 0,
            at: self.now,
            booking: None,
            enquiry: String::new(),
            reference: String::new(),
            summary: summary.bare(),
            text: String::new(),
        }
    }

    /// The number of a company's next alert; None if no channel would get it.
    fn next_alert(&self, account: &Account) -> Option<u64> {
        let company = self.companies().get(account)?;
        (!company.channels.is_empty() && self.gets_alerts(account)).then(|| self.last_alert(company) + 1)
    }

    fn queue_alert(&mut self, alert: Alert) {
        self.fulfilment.alerts.take(&(alert.account.clone(), alert.number.saturating_sub(ALERTS_MAX)));
        self.fulfilment.alerts.put((alert.account.clone(), alert.number), Arc::new(alert));
    }

    /// Tells a traveller's new events to all who see them. An author's own channels are left out.
    pub(super) fn alert_parties(&mut self, old: &Traveller, t: &Traveller) {
        for event in t.timeline.iter().filter(|event| event.number > old.events_given) {
            let members = event.members.iter().map(|id| (Account::Member(id.clone()), t.was_offered_to(id)));
            for (account, knows_order) in members.chain([(t.account(), true)]) {
                let number = self.next_alert(&account).filter(|_| event.author.as_ref() != Some(&account));
                if let Some(number) = number {
                    self.queue_alert(Alert {
                        number,
                        booking: Some(t.booking),
                        reference: if knows_order { t.reference.clone() } else { String::new() },
                        text: event.text.clone(),
                        ..self.blank_alert(&account, &event.summary)
                    });
                }
                self.feed_timeline_event(t, event, account, number.unwrap_or(0));
            }
        }

        let awaits_escalation = self.applies(BookingRule::EscalatedDisputes, t.booking);
        let for_operators = |t: &Traveller| {
            t.todos
                .iter()
                .filter(|todo| {
                    todo.account == Account::Fee
                        && !(awaits_escalation && todo.is_waiting && todo.kind == TodoKind::ResolveDispute)
                })
                .count()
        };
        if for_operators(t) > for_operators(old) {
            let summary = msg!("event-needs-operator", "An order needs an operator's attention");
            self.alert(&Account::Fee, &summary, |alert| alert.booking = Some(t.booking));
        }
    }

    pub(crate) fn note_delivered(
        &mut self,
        Delivered { account, channel, number, error }: &Delivered,
    ) -> Result<(), Refusal> {
        let last = self.companies().get(account).map_or(0, |company| self.last_alert(company));
        let company = self.fulfilment.companies.get_mut(account).map(Arc::make_mut);
        let found =
            company.and_then(|company| company.channels.iter_mut().find(|known| known.name == *channel));
        let found = found.ok_or_else(|| Refusal::unknown("channel", channel))?;
        found.delivered = found.delivered.max(last.min(*number));
        found.last_error = error.chars().filter(|c| !c.is_control()).take(200).collect();
        self.trim_alerts(account);
        Ok(())
    }

    fn trim_alerts(&mut self, account: &Account) {
        let channels = self.companies().get(account).into_iter().flat_map(|company| &company.channels);
        let passed = channels.map(|channel| channel.delivered).min().unwrap_or(u64::MAX);
        let numbers =
            self.alerts_after(account, 0).map(|alert| alert.number).take_while(|number| *number <= passed);
        for number in numbers.collect::<Vec<_>>() {
            self.fulfilment.alerts.take(&(account.clone(), number));
        }
    }
}
