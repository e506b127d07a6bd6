//! `millpool company`: addresses, review rules, exclusions and notification channels.

use super::words;
use crate::commands::Context;
use crate::commands::export::Lang;
use crate::commands::put::{lacks, set};
use crate::commands::repeat::RepeatArgs;
use crate::display;
use crate::failure::Failure;
use crate::output::{Output, Sheet};
use clap::{Args, Subcommand, ValueEnum};
use millpool_proto::v1::{
    Account, AccountKind, ChannelKind, Company, GetCompanyRequest, MemberName, NotificationChannel, Position,
    PutCompanyRequest, PutCompanyResponse, ReviewRule, Site,
};
use millpool_tables::values::{self, flag};
use std::path::PathBuf;

/// The flags with which an operator names a company.
#[derive(Args, Debug)]
#[group(multiple = false)]
pub(crate) struct CompanyArgs {
    /// Operators only: this buyer instead of your own company
    #[arg(long, value_name = "ID")]
    buyer: Option<String>,
    /// Operators only: this member instead of your own company
    #[arg(long, value_name = "ID")]
    member: Option<String>,
}

impl CompanyArgs {
    pub(super) fn account(&self) -> Option<Account> {
        let kind = if self.buyer.is_some() { AccountKind::Buyer } else { AccountKind::Member };
        Some(Account { kind: kind.into(), id: self.buyer.as_ref().or(self.member.as_ref())?.clone() })
    }
}

#[derive(Subcommand, Debug)]
pub(crate) enum CompanyCommand {
    /// Show the settings
    Show(CompanyArgs),
    /// Change a buyer's address, or a plant's address and review rule
    Site(Change<SiteArgs>),
    /// Buyers: keep all work away from these members, with their future plants
    Exclude(Change<MembersArgs>),
    /// Buyers: give work to these members only
    Allow(Change<MembersArgs>),
    /// Add, change or remove a notification channel
    Channel(Change<ChannelArgs>),
}

/// The arguments of a change.
#[derive(Args, Debug)]
pub(crate) struct Change<T: Args> {
    #[command(flatten)]
    values: T,
    #[command(flatten)]
    company: CompanyArgs,
    #[command(flatten)]
    repeat: RepeatArgs,
}

#[derive(Args, Debug)]
pub(crate) struct SiteArgs {
    /// The plant, if you have several
    plant: Option<String>,
    /// Street address and gate
    #[arg(long, value_name = "TEXT")]
    address: Option<String>,
    /// Whom to ask there
    #[arg(long, value_name = "NAME")]
    contact: Option<String>,
    /// The contact's phone number
    #[arg(long, value_name = "TEXT")]
    phone: Option<String>,
    /// Latitude and longitude in degrees, e.g. 29.56,106.55
    #[arg(long, value_name = "LAT,LON", allow_hyphen_values = true, value_parser = flag(position))]
    position: Option<Position>,
    /// The jobs that a person must accept: none, all, new-parts, or those that pay more than an amount in CNY
    #[arg(long, value_name = "RULE", value_parser = flag(review))]
    review: Option<(ReviewRule, i64)>,
}

fn position(text: &str) -> Result<Position, String> {
    let millionths = |text: &str, most: f64| {
        text.trim()
            .parse::<f64>()
            .ok()
            .filter(|degrees| degrees.abs() <= most)
            .map(|degrees| (degrees * 1e6).round() as i32)
    };
    let read = |(north, east)| {
        Some(Position { latitude_e6: millionths(north, 90.0)?, longitude_e6: millionths(east, 180.0)? })
    };
    text.split_once([',', '，'])
        .and_then(read)
        .ok_or_else(|| "latitude first, then longitude, in degrees, e.g. 29.56,106.55".to_owned())
}

fn review(text: &str) -> Result<(ReviewRule, i64), String> {
    Ok(match text {
        "none" => (ReviewRule::Unspecified, 0),
        "all" => (ReviewRule::All, 0),
        "new-parts" => (ReviewRule::NewParts, 0),
        _ => (
            ReviewRule::AboveAmount,
            values::some_money_fen(text).map_err(|_| "none, all, new-parts or an amount in CNY")?,
        ),
    })
}

impl SiteArgs {
    fn apply(&self, company: &mut Company) -> Result<(), Failure> {
        let is_buyer = company.account.as_ref().is_some_and(|account| account.kind() == AccountKind::Buyer);
        if is_buyer && company.sites.is_empty() {
            company.sites.push(Site::default());
        }
        let plants = company.sites.iter().map(|site| site.plant_id.as_str()).collect::<Vec<_>>().join(", ");
        let mut named =
            company.sites.iter_mut().filter(|site| self.plant.as_ref().is_none_or(|id| *id == site.plant_id));
        let (Some(site), None) = (named.next(), named.next()) else {
            return Err(Failure::Usage(match plants.as_str() {
                "" if is_buyer => "a buyer has one address; name no plant".to_owned(),
                "" => "this company has no plant; an operator names the company with --member or --buyer"
                    .to_owned(),
                _ => format!("name one of the company's plants: {plants}"),
            }));
        };
        set(&mut site.address, &self.address);
        set(&mut site.contact_name, &self.contact);
        set(&mut site.contact_phone, &self.phone);
        site.position = self.position.or(site.position);
        if let Some((rule, fen)) = self.review {
            (site.review, site.review_above_fen) = (rule.into(), fen);
        }
        Ok(())
    }
}

#[derive(Args, Debug)]
pub(crate) struct MembersArgs {
    /// Members' ids, as 'millpool company show' lists them
    #[arg(required = true, value_delimiter = ',')]
    members: Vec<String>,
    /// Take them off the list instead; an empty list limits nothing
    #[arg(long)]
    remove: bool,
}

impl MembersArgs {
    fn apply(&self, list: &mut Vec<String>) -> Result<(), Failure> {
        list.retain(|id| !self.members.contains(id));
        list.extend(self.members.iter().filter(|_| !self.remove).cloned());
        list.sort();
        list.dedup();
        Ok(())
    }
}

#[derive(Args, Debug)]
pub(crate) struct ChannelArgs {
    /// Your name for the channel
    name: String,
    /// Its kind
    #[arg(long, value_enum)]
    kind: Option<Kind>,
    /// A URL at one of the policy's webhook origins, or an email address
    #[arg(long, value_name = "URL")]
    target: Option<String>,
    /// File with the signing secret
    #[arg(long, value_name = "FILE")]
    secret_file: Option<PathBuf>,
    /// Language of its messages [default: zh]
    #[arg(long, value_enum)]
    lang: Option<Lang>,
    /// Remove the channel
    #[arg(long, conflicts_with_all = ["kind", "target", "secret_file", "lang"])]
    remove: bool,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum Kind {
    Wecom = ChannelKind::Wecom as isize,
    Dingtalk = ChannelKind::Dingtalk as isize,
    Feishu = ChannelKind::Feishu as isize,
    Signed = ChannelKind::Signed as isize,
    Email = ChannelKind::Email as isize,
}

impl ChannelArgs {
    fn apply(&self, company: &mut Company) -> Result<(), Failure> {
        let channels = &mut company.channels;
        if self.remove {
            channels.retain(|channel| channel.name != self.name);
            return Ok(());
        }
        let at = channels.iter().position(|channel| channel.name == self.name).unwrap_or(channels.len());
        if at == channels.len() {
            lacks(
                "channel",
                &self.name,
                &[("--kind", self.kind.is_none()), ("--target", self.target.is_none())],
            )?;
            channels.push(NotificationChannel { name: self.name.clone(), ..Default::default() });
        }
        let channel = &mut channels[at];
        set(&mut channel.kind, &self.kind.map(|kind| kind as i32));
        set(&mut channel.target, &self.target);
        set(
            &mut channel.language,
            &self.lang.map(|lang| if matches!(lang, Lang::Zh) { "zh-CN" } else { "en" }),
        );
        if let Some(path) = &self.secret_file {
            let text = millpool_files::text(path);
            channel.secret =
                text.map_err(|error| format!("--secret-file {}: {error}", path.display()))?.trim().to_owned();
        }
        Ok(())
    }
}

pub(crate) async fn run(command: &CompanyCommand, context: &mut Context<'_>) -> Result<(), Failure> {
    match command {
        CompanyCommand::Show(company) => {
            let request = GetCompanyRequest { account: company.account(), consistency: None };
            let response = context.client()?.get_company(request).await?;
            context.output.answer("GetCompanyResponse", &response, |output| {
                print(response.company.as_ref(), &response.members, output)
            })
        }
        CompanyCommand::Site(args) => change(args, SiteArgs::apply, context).await,
        CompanyCommand::Exclude(args) => {
            change(args, |ids, company| ids.apply(&mut company.excluded_members), context).await
        }
        CompanyCommand::Allow(args) => {
            change(args, |ids, company| ids.apply(&mut company.allowed_members), context).await
        }
        CompanyCommand::Channel(args) => change(args, ChannelArgs::apply, context).await,
    }
}

async fn change<T: Args>(
    args: &Change<T>,
    apply: fn(&T, &mut Company) -> Result<(), Failure>,
    context: &mut Context<'_>,
) -> Result<(), Failure> {
    let ((request_id, _), client) = (context.request(&args.repeat), context.client()?);
    let stored =
        client.get_company(GetCompanyRequest { account: args.company.account(), consistency: None }).await?;
    let mut company = stored.company.clone().unwrap_or_default();
    apply(&args.values, &mut company)?;
    let response = if stored.company.as_ref() == Some(&company) {
        context.output.notice("The settings are already as given.")?;
        PutCompanyResponse { header: stored.header, company: stored.company }
    } else {
        client.put_company(PutCompanyRequest { request_id, company: Some(company) }).await?
    };
    context.output.answer("PutCompanyResponse", &response, |output| {
        print(response.company.as_ref(), &stored.members, output)
    })
}

fn print(company: Option<&Company>, members: &[MemberName], output: &mut Output) -> Result<(), Failure> {
    let Some(company) = company else { return Ok(()) };
    let account = company.account.clone().unwrap_or_default();
    output.line(format!(
        "Settings of {}, revision {}",
        if account.id.is_empty() { "the operators" } else { &account.id },
        company.revision
    ))?;
    let mut choices = Sheet::new(&["MEMBER", "NAME", "PLANTS", "GETS WORK"]);
    for member in members.iter().filter(|_| account.kind() == AccountKind::Buyer) {
        let gets_work = if company.excluded_members.contains(&member.id) {
            "no: excluded"
        } else if company.allowed_members.is_empty() || company.allowed_members.contains(&member.id) {
            "yes"
        } else {
            "no: not allowed"
        };
        choices.row([member.id.as_str(), &member.name, &member.plant_ids.join(", "), gets_work]);
    }
    let mut channels = Sheet::new(&["CHANNEL", "KIND", "TARGET", "LANGUAGE", "LAST ERROR"]);
    for channel in &company.channels {
        let kind = words::name(channel.kind().as_str_name(), "CHANNEL_KIND_");
        channels.row([&channel.name, &kind, &channel.target, &channel.language, &channel.last_error]);
    }
    for sheet in [sites(&company.sites), choices, channels].iter().filter(|sheet| !sheet.is_empty()) {
        output.line("")?;
        output.sheet(sheet)?;
    }
    Ok(())
}

fn sites(sites: &[Site]) -> Sheet {
    let mut sheet = Sheet::new(&["PLANT", "ADDRESS", "CONTACT", "PHONE", "POSITION", "REVIEWS"]);
    for site in sites {
        let position = site
            .position
            .map(|at| format!("{},{}", f64::from(at.latitude_e6) / 1e6, f64::from(at.longitude_e6) / 1e6));
        let review = match site.review() {
            ReviewRule::Unspecified if !site.plant_id.is_empty() => "none".to_owned(),
            ReviewRule::AboveAmount => format!("above {}", display::money(site.review_above_fen)),
            rule => words::name(rule.as_str_name(), "REVIEW_RULE_"),
        };
        sheet.row([
            &site.plant_id,
            &site.address,
            &site.contact_name,
            &site.contact_phone,
            &position.unwrap_or_default(),
            &review,
        ]);
    }
    sheet.drop_if_empty(&["PLANT", "POSITION", "REVIEWS"]);
    sheet
}
