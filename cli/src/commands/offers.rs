//! `millpool offers`: machine time that members lend to the alliance.

use super::pages::{LimitArgs, gather, notice_rest};
use super::plant_time::{self, Period, Plants, WOULD_DISTURB, common, stretches, windows, zone_note};
use super::put::from_file;
use super::repeat::RepeatArgs;
use super::{Context, impact, machine_names};
use crate::client::Client;
use crate::display;
use crate::failure::Failure;
use crate::output::{Output, Sheet, Tone};
use clap::{Args, Subcommand};
use millpool_proto::v1::{
    CreateOfferRequest, ListOffersRequest, ListOffersResponse, Machine, Offer, OvertimeTerms, Shift, Window,
    WithdrawOfferRequest, WithdrawOfferResponse,
};
use millpool_tables::text::narrow;
use millpool_tables::values::{self, Clock, When, flag};
use std::path::PathBuf;

/// The highest premium that the API accepts, basis points.
const PREMIUM_BP_MAX: u64 = 100_000;

/// Windows of machines, lent to the alliance.
#[derive(Subcommand, Debug)]
pub(crate) enum OffersCommand {
    /// List offers
    List(ListOffersArgs),
    /// Offer a machine's time to the alliance
    #[command(after_help = "\
Times are in the plant's time zone. Shifts follow the plant's holidays and make-up workdays ('millpool calendar'), and end \
after 28 days unless you give --until or --standing. To keep some time for yourself, use 'millpool block'.

To change an offer, create its replacement first and then withdraw it, so that planned work stays where both overlap.

Examples:
  millpool offers create days-1 --machine maple-mill-1 --standing
  millpool offers create nights-1 --machine maple-mill-1 --shift 'mon-fri 18:00-06:00' \\
      --shift 'sat,sun 00:00-24:00' --from now --until +28d --notice 2h \\
      --except 'sat 08:00..+6h'
  millpool offers create mornings-1 --machine maple-mill-1 --shift 'mon-fri 06:00-08:00' \\
      --standing --premium 50% --notice 4h
  millpool offers create once-1 --machine maple-mill-1 --window 'tomorrow 08:00..+10h'")]
    Create(CreateOfferArgs),
    /// Take time out of an offer by replacing it with one that covers the rest
    #[command(after_help = "\
Only work planned in that time is displaced. If confirmed work is affected, the command stops unless you give \
--accept-disturbance. It changes one offer; 'millpool block' takes time out of all offers of a machine.

Example:
  millpool offers except nights-1 'sun 08:00..+6h' --as nights-2")]
    Except(ExceptOfferArgs),
    /// Withdraw an offer, or preview what that would displace
    #[command(after_help = "\
Examples:
  millpool offers withdraw nights-1 --preview
  millpool offers withdraw nights-1 --accept-disturbance")]
    Withdraw(WithdrawOfferArgs),
}

/// Which offers.
#[derive(Args, Debug)]
pub(crate) struct ListOffersArgs {
    /// Only offers of this machine
    #[arg(long, value_name = "MACHINE", default_value = "")]
    machine: String,
    /// Include withdrawn offers
    #[arg(long)]
    withdrawn: bool,
    #[command(flatten)]
    limit: LimitArgs,
}

/// An offer, as flags.
#[derive(Args, Debug)]
pub(crate) struct CreateOfferArgs {
    /// Offer id: lower-case letters, digits and dashes
    #[arg(required_unless_present = "file")]
    id: Option<String>,
    /// The machine to lend
    #[arg(long, value_name = "MACHINE", required_unless_present = "file")]
    machine: Option<String>,
    /// A weekly shift in the plant's time zone, e.g. 'mon-fri 18:00-06:00'; repeatable
    #[arg(long = "shift", value_name = "DAYS HOURS", value_parser = flag(values::shift))]
    shifts: Vec<Shift>,
    /// Start of the shifts; weekdays in --window and --except count from here [default: now]
    #[arg(long, value_name = "TIME", value_parser = flag(When::read))]
    from: Option<When>,
    /// End of the shifts, at most 92d after the start [default: 28d after the start]
    #[arg(long, value_name = "TIME", value_parser = flag(When::read))]
    until: Option<When>,
    /// Make the offer open-ended; without --shift, it uses the shifts of the plant's calendar
    #[arg(long, conflicts_with = "until")]
    standing: bool,
    /// A one-off window in addition to the shifts, e.g. 'tomorrow 08:00..+10h'
    #[arg(long = "window", value_name = "START..END", value_parser = flag(Period::read))]
    windows: Vec<Period>,
    /// A day or period taken out of this offer, e.g. 2027-01-01 or 'sat 00:00..mon 00:00'
    #[arg(long = "except", value_name = "START..END", value_parser = flag(Period::read))]
    except: Vec<Period>,
    /// Minimum notice between assigning work and starting it
    #[arg(long, value_name = "DURATION", value_parser = flag(values::duration_s))]
    notice: Option<u32>,
    /// Offer the time as overtime, at this much above the run rate, e.g. 50%; it is used only when work needs it
    #[arg(long, value_name = "PERCENT", value_parser = flag(premium_bp))]
    premium: Option<u32>,
    /// Let your late own orders use this overtime too
    #[arg(long, requires = "premium")]
    own_orders: bool,
    /// Accept a premium that is questioned as a likely typing error
    #[arg(long)]
    confirm: bool,
    /// Read the whole offer from a JSON or TOML file that uses the API's field names
    #[arg(long, value_name = "FILE", conflicts_with_all = [
        "id", "machine", "shifts", "from", "until", "windows", "except", "notice", "standing",
        "premium", "own_orders",
    ])]
    file: Option<PathBuf>,
    #[command(flatten)]
    repeat: RepeatArgs,
}

/// A premium in basis points. The sign is required, because `1.5` could mean 50 % more.
fn premium_bp(text: &str) -> Result<u32, String> {
    let text = narrow(text);
    let bp =
        text.strip_suffix('%').and_then(|number| values::scaled(number.trim(), 100, values::Rounding::Exact));
    bp.filter(|bp| *bp <= PREMIUM_BP_MAX)
        .map(|bp| bp as u32)
        .ok_or_else(|| "0% to 1000% with the sign and at most two decimals, e.g. 50%".to_owned())
}

/// Which offer is to lend less, and when.
#[derive(Args, Debug)]
pub(crate) struct ExceptOfferArgs {
    /// The offer: its id, or MACHINE/ID
    id: String,
    /// The periods to take out, in the plant's time zone, e.g. 2027-01-01 or 'sat 08:00..+6h'
    #[arg(required = true, value_name = "START..END", value_parser = flag(Period::read))]
    taken: Vec<Period>,
    /// Id of the replacement offer: lower-case letters, digits and dashes
    #[arg(long = "as", value_name = "ID")]
    successor: String,
    /// Proceed even if confirmed work is displaced
    #[arg(long)]
    accept_disturbance: bool,
    #[command(flatten)]
    repeat: RepeatArgs,
}

/// Which offer to withdraw, and how.
#[derive(Args, Debug)]
pub(crate) struct WithdrawOfferArgs {
    /// The offer: its id, or MACHINE/ID
    id: String,
    /// Show what would be displaced without changing anything
    #[arg(long, conflicts_with = "accept_disturbance")]
    preview: bool,
    /// Proceed even if confirmed work is displaced
    #[arg(long)]
    accept_disturbance: bool,
    #[command(flatten)]
    repeat: RepeatArgs,
}

/// Runs `offers`.
pub(crate) async fn run(command: &OffersCommand, context: &mut Context<'_>) -> Result<(), Failure> {
    match command {
        OffersCommand::List(args) => list(args, context).await,
        OffersCommand::Create(args) => create(args, context).await,
        OffersCommand::Except(args) => except(args, context).await,
        OffersCommand::Withdraw(args) => withdraw(args, context).await,
    }
}

async fn list(args: &ListOffersArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let client = context.client()?;
    let machine = machine_names::id(&client, &args.machine, "").await?;
    let all = list_offers(&client, &machine, args.withdrawn, args.limit).await?;
    let mut clocks = Vec::new();
    let mut machines = Vec::new();
    if !context.output.json && !all.offers.is_empty() {
        let plants = Plants::fetch(&client, context).await?;
        let clock = |offer: &Offer| plants.machine_clock(&offer.machine_id, &context.output.clock);
        clocks = all.offers.iter().map(clock).collect::<Result<_, _>>()?;
        machines = plants.machines;
    }
    context
        .output
        .answer("ListOffersResponse", &all, |output| show(&all.offers, &clocks, &machines, output))?;
    notice_rest(all.offers.len(), &all.next_page_token, &mut context.output)
}

async fn list_offers(
    client: &Client,
    machine: &str,
    include_withdrawn: bool,
    limit: LimitArgs,
) -> Result<ListOffersResponse, Failure> {
    let (header, offers, next_page_token) = gather(limit, async |page| {
        let request = ListOffersRequest {
            machine_id: machine.to_owned(),
            include_withdrawn,
            page: Some(page),
            consistency: None,
        };
        let answer = client.list_offers(request).await?;
        Ok((answer.header, answer.offers, answer.next_page_token))
    })
    .await?;
    Ok(ListOffersResponse { header, offers, next_page_token })
}

async fn create(args: &CreateOfferArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let read = |clock: &Clock| match &args.file {
        Some(path) => from_file("Offer", path, clock),
        None => offer(args, clock),
    };
    let machine = match &args.machine {
        Some(_) if args.shifts.is_empty() && args.windows.is_empty() && !args.standing => {
            let ways = "--shift 'mon-fri 18:00-06:00', --window 'tomorrow 08:00..+10h', or --standing for the plant's shifts";
            return Err(Failure::Usage(format!("the offer has no time; give {ways}")));
        }
        Some(machine) => machine.clone(),
        None => read(&context.output.clock)?.machine_id,
    };
    let client = context.client()?;
    let plants = Plants::fetch(&client, context).await?;
    let machine = machine_names::id_among(&plants.machines, &machine)?;
    context.output.clock = plants.machine_clock(&machine, &context.output.clock)?;
    let (request_id, clock) = context.request(&args.repeat);
    let offer = Offer { machine_id: machine.clone(), ..read(&clock)? };
    check_exceptions(&offer, &clock)?;
    let mut others = list_offers(&client, &machine, false, LimitArgs { limit: 0 }).await?.offers;
    others.retain(|other| other.machine_id == machine && plain(&other.id) != offer.id);
    let request = CreateOfferRequest { request_id, offer: Some(offer.clone()), confirmed: args.confirm };
    let answer = client.create_offer(request).await?;
    context.output.answer("CreateOfferResponse", &answer, |output| {
        show(answer.offer.as_slice(), std::slice::from_ref(&clock), &plants.machines, output)?;
        for offer in answer.offer.iter().filter(|offer| !offer.except.is_empty()) {
            output.line(format!("Not lent: {}", stretches(&offer.except, &output.clock)))?;
        }
        Ok(())
    })?;
    if !args.shifts.is_empty() && args.until.is_none() && !args.standing && !context.output.json {
        context
            .output
            .notice("The shifts end after 28 days; an offer created with --standing does not end.")?;
    }
    if let Some(stored) = &answer.offer {
        if stored.standing && stored.shifts.is_empty() && stored.open.is_empty() {
            context
                .output
                .notice("The offer has no time until the plant has shifts; see 'millpool calendar set'.")?;
        }
        notice_relent(stored, &others, &mut context.output)?;
        notice_no_premium(stored, &others, &mut context.output)?;
    }
    if answer.plant_unheard {
        context.output.notice(format!(
            "No agent has connected for this plant yet, so work booked on {} must be reported in the web app. Start \
             an agent to report it automatically.",
            offer.machine_id
        ))?;
    }
    notice_lent(&offer.except, others.iter(), &mut context.output)
}

/// An offer's id without the machine that lists put before an ambiguous one.
fn plain(id: &str) -> &str {
    id.split_once('/').map_or(id, |(_, id)| id)
}

/// The offer that `id` names, as ID or MACHINE/ID.
fn find<'a>(id: &str, known: &'a [Offer]) -> Result<&'a Offer, Failure> {
    let qualified = |offer: &Offer| format!("{}/{}", offer.machine_id, plain(&offer.id));
    let mut found = known.iter().filter(|offer| plain(&offer.id) == id || qualified(offer) == id);
    match (found.next(), found.next()) {
        (Some(offer), None) => Ok(offer),
        (Some(one), Some(other)) => Err(Failure::Usage(format!(
            "several offers have the id '{id}'; use MACHINE/ID, e.g. {} or {}",
            qualified(one),
            qualified(other)
        ))),
        (None, _) => Err(Failure::Usage(format!(
            "no offer '{id}' is active; 'millpool offers list' shows the active offers"
        ))),
    }
}

fn offer(args: &CreateOfferArgs, clock: &Clock) -> Result<Offer, Failure> {
    let from = args.from.clone().unwrap_or(When::In(0)).resolve_s(clock);
    let from_s = from.map_err(|error| format!("--from: {error}"))?;
    // They may begin together.
    let after_s = clock.now_s().max(from_s - 1);
    let mut offer = Offer {
        id: args.id.clone().unwrap_or_default(),
        machine_id: args.machine.clone().unwrap_or_default(),
        shifts: args.shifts.clone(),
        windows: windows("--window", &args.windows, after_s, clock)?,
        except: windows("--except", &args.except, after_s, clock)?,
        notice_s: args.notice.unwrap_or(0),
        standing: args.standing,
        overtime: args
            .premium
            .map(|premium_bp| OvertimeTerms { premium_bp, for_own_orders: args.own_orders }),
        ..Offer::default()
    };
    if offer.standing {
        offer.from_s = from_s;
    } else if !offer.shifts.is_empty() {
        offer.from_s = from_s;
        offer.until_s = match &args.until {
            Some(until) => {
                let until = until.resolve_after_s(offer.from_s, clock);
                until.map_err(|error| format!("--until: {error}"))?
            }
            None => offer.from_s + 28 * 86_400,
        };
    }
    Ok(offer)
}

/// Refuses an exception outside of what is lent: the time that it was meant to keep would be booked.
fn check_exceptions(offer: &Offer, clock: &Clock) -> Result<(), Failure> {
    let shifts =
        Window { start_s: offer.from_s, end_s: if offer.standing { i64::MAX } else { offer.until_s } };
    for except in &offer.except {
        let mut lent = offer.windows.iter().chain([&shifts]);
        if !lent.any(|lent| common(lent, except).is_some()) {
            return Err(Failure::Usage(format!(
                "except: {} to {} is outside the offer; it must overlap the period of the offer's shifts \
                 or one of its windows",
                display::time(except.start_s, clock),
                display::time(except.end_s, clock)
            )));
        }
    }
    Ok(())
}

/// Names the offers that lend what another one keeps for the plant: a machine is open whenever one of its offers says so.
fn notice_lent<'a>(
    kept: &[Window],
    others: impl Iterator<Item = &'a Offer>,
    output: &mut Output,
) -> Result<(), Failure> {
    for other in others {
        let lent = other.open.iter().find_map(|open| kept.iter().find_map(|kept| common(open, kept)));
        let Some(lent) = lent else { continue };
        output.notice(format!(
            "{} still lends {}: 'millpool block' takes time out of all offers of a machine.",
            other.id,
            stretches(&[lent], &output.clock)
        ))?;
    }
    Ok(())
}

/// Warns if a new offer lends time that was taken out of another offer of its machine.
fn notice_relent(new: &Offer, others: &[Offer], output: &mut Output) -> Result<(), Failure> {
    // A standing offer reaches every later time sooner or later.
    let later = new.standing.then_some(Window { start_s: new.until_s, end_s: i64::MAX });
    let is_kept = |time: &Window| new.except.iter().any(|except| common(except, time) == Some(*time));
    for other in others {
        let shared =
            |kept| new.open.iter().chain(&later).find_map(|open| common(open, kept).filter(|t| !is_kept(t)));
        let Some(lent) = other.except.iter().find_map(shared) else { continue };
        output.notice(format!(
            "{} lends {}, which {} leaves out. To keep that time, use 'millpool block'.",
            new.id,
            stretches(&[lent], &output.clock),
            other.id
        ))?;
    }
    Ok(())
}

/// Warns if overtime and an ordinary offer overlap, because the ordinary one prevails.
fn notice_no_premium(new: &Offer, others: &[Offer], output: &mut Output) -> Result<(), Failure> {
    for other in others.iter().filter(|other| other.overtime.is_some() != new.overtime.is_some()) {
        let shared = new.open.iter().find_map(|open| other.open.iter().find_map(|lent| common(open, lent)));
        let Some(shared) = shared else { continue };
        output.notice(format!(
            "Time that both {} and {} lend earns no premium, such as {}.",
            new.id,
            other.id,
            stretches(&[shared], &output.clock)
        ))?;
    }
    Ok(())
}

/// Lends the rest anew, and only then withdraws the offer: the machine stays open where planned work may stay.
async fn except(args: &ExceptOfferArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let client = context.client()?;
    // An earlier try may have withdrawn it.
    let known = list_offers(&client, "", args.repeat.is_repeated(), LimitArgs { limit: 0 }).await?.offers;
    let old = find(&machine_names::offer_id(&client, &args.id).await?, &known)?;
    let machine = old.machine_id.clone();
    context.output.clock =
        Plants::fetch(&client, context).await?.machine_clock(&machine, &context.output.clock)?;
    let (request_id, clock) = context.request(&args.repeat);
    let taken = windows("START..END", &args.taken, clock.now_s(), &clock)?;
    let rest = without(&taken, &args.successor, old, &clock)?;
    match known.iter().find(|other| plain(&other.id) == rest.id && other.machine_id == machine) {
        Some(there) if !there.withdrawn && as_asked(there, &clock) == rest => {}
        Some(_) => {
            let told = format!("--as {}: another offer has this id; choose a new one", rest.id);
            return Err(Failure::Usage(told));
        }
        None => {
            // The premium was accepted with the old offer.
            let confirmed = rest.overtime.is_some();
            let request = CreateOfferRequest { request_id: request_id.clone(), offer: Some(rest), confirmed };
            client.create_offer(request).await?;
        }
    }
    let request = WithdrawOfferRequest {
        request_id: request_id.clone(),
        offer_id: old.id.clone(),
        preview: false,
        accept_disturbance: args.accept_disturbance,
    };
    let answer = client.withdraw_offer(request).await;
    if answer.as_ref().is_err_and(|error| error.reason() == WOULD_DISTURB) {
        context.output.notice(format!(
            "No time has been taken out yet. 'millpool offers withdraw {} --preview' shows what would be \
             displaced. Repeat this command with --accept-disturbance, or undo it with 'millpool offers \
             withdraw {}'.",
            args.id, args.successor
        ))?;
    }
    // Something has happened by now: where nobody could be reached, too, it is to be repeated.
    let answer = answer.map_err(|error| Failure::Client(error).of_write(&request_id, true))?;
    context.output.answer("WithdrawOfferResponse", &answer, |output| {
        output.line(format!(
            "{} replaces {}, without {}.",
            args.successor,
            args.id,
            stretches(&taken, &output.clock)
        ))?;
        show_withdrawal(&args.id, false, &answer, output)?;
        Ok(output.notice(zone_note([&clock]))?)
    })?;
    let others = known.iter().filter(|other| other.machine_id == machine && !other.withdrawn);
    notice_lent(&taken, others.filter(|other| other.id != old.id), &mut context.output)
}

/// What is left of the offer that is meant, as an offer of its own.
fn without(taken: &[Window], successor: &str, offer: &Offer, clock: &Clock) -> Result<Offer, Failure> {
    let is_beyond_reach = |taken: &Window| offer.standing && taken.end_s > offer.until_s;
    let in_vain = |taken: &&Window| {
        !is_beyond_reach(taken) && !offer.open.iter().any(|open| common(open, taken).is_some())
    };
    if let Some(taken) = taken.iter().find(in_vain) {
        return Err(Failure::Usage(format!(
            "{} lends nothing from {}",
            offer.id,
            stretches(&[*taken], clock)
        )));
    }
    let except = [&offer.except[..], taken].concat();
    Ok(Offer { id: successor.to_owned(), except, ..as_asked(offer, clock) })
}

/// An offer without what the server says of it.
fn as_asked(offer: &Offer, clock: &Clock) -> Offer {
    let (from_s, until_s) = match offer.standing {
        true if offer.from_s > clock.now_s() + 60 => (offer.from_s, 0),
        true => (0, 0),
        false => (offer.from_s, offer.until_s),
    };
    let id = plain(&offer.id).to_owned();
    Offer { id, from_s, until_s, open: Vec::new(), withdrawn: false, revision: 0, ..offer.clone() }
}

async fn withdraw(args: &WithdrawOfferArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let (request_id, _) = match args.preview {
        // It writes nothing.
        true => args.repeat.request(&context.output.clock),
        false => context.request(&args.repeat),
    };
    let request = WithdrawOfferRequest {
        request_id,
        offer_id: machine_names::offer_id(&context.client()?, &args.id).await?,
        preview: args.preview,
        accept_disturbance: args.accept_disturbance,
    };
    let client = context.client()?;
    let answer = impact::withdraw_offer(&client, request).await?;
    // The withdrawal is done; if the plant's zone cannot be read now, the times still carry their UTC offset.
    if let Some(offer) =
        answer.offer.as_ref().filter(|_| !answer.disturbed.is_empty() && !context.output.json)
        && let Ok(plants) = Plants::fetch(&client, context).await
        && let Ok(clock) = plants.machine_clock(&offer.machine_id, &context.output.clock)
    {
        context.output.notice(zone_note([&clock]))?;
        context.output.clock = clock;
    }
    context.output.answer("WithdrawOfferResponse", &answer, |output| {
        show_withdrawal(&args.id, args.preview, &answer, output)
    })
}

fn show_withdrawal(
    id: &str,
    is_preview: bool,
    answer: &WithdrawOfferResponse,
    output: &mut Output,
) -> Result<(), Failure> {
    let count = answer.disturbed.len();
    let operations = plant_time::operations(count);
    output.line(match (is_preview, count) {
        (true, 0) => format!("Withdrawing {id} would displace nothing."),
        (true, _) => format!("Withdrawing {id} would displace {operations}:"),
        (false, 0) => format!("{id} is withdrawn; nothing was displaced."),
        (false, _) => format!("{id} is withdrawn; {operations} displaced:"),
    })?;
    plant_time::show_disturbed(&answer.disturbed, output)?;
    Ok(impact::print(answer.impact.as_ref(), output)?)
}

/// A table of offers, each in the zone of its clock.
fn show(
    offers: &[Offer],
    clocks: &[Clock],
    machines: &[Machine],
    output: &mut Output,
) -> Result<(), Failure> {
    let columns =
        ["OFFER", "MACHINE", "SHIFTS", "FROM", "UNTIL", ">WINDOWS", ">NOTICE", ">OPEN", ">PREMIUM", "STATE"];
    let mut sheet = Sheet::new(&columns);
    for (offer, clock) in offers.iter().zip(clocks) {
        let open_s: i64 = offer.open.iter().map(|window| window.end_s - window.start_s).sum();
        let shifts: Vec<String> = offer.shifts.iter().map(display::shift).collect();
        let shifts =
            if offer.standing && shifts.is_empty() { "plant calendar".to_owned() } else { shifts.join("; ") };
        let (first, last) = (offer.open.first(), offer.open.last());
        let until = match offer.standing {
            true => "standing".to_owned(),
            false => display::time(last.map_or(offer.until_s, |window| window.end_s), clock),
        };
        let state = match offer.overtime {
            _ if offer.withdrawn => (Tone::Faint, "withdrawn"),
            Some(terms) if terms.for_own_orders => (Tone::Good, "overtime, also for own orders"),
            Some(_) => (Tone::Good, "overtime"),
            None => (Tone::Good, "lent"),
        };
        sheet.toned(vec![
            (Tone::Strong, offer.id.clone()),
            (Tone::Plain, offer.machine_id.clone()),
            (Tone::Plain, shifts),
            (Tone::Plain, display::time(first.map_or(offer.from_s, |window| window.start_s), clock)),
            (Tone::Plain, until),
            (Tone::Plain, offer.open.len().to_string()),
            (Tone::Plain, display::duration(i64::from(offer.notice_s))),
            (Tone::Plain, format!("{} h", display::grouped(u64::try_from(open_s).unwrap_or(0) / 3600))),
            (
                Tone::Plain,
                offer.overtime.map_or_else(String::new, |terms| display::percent(terms.premium_bp)),
            ),
            (state.0, state.1.to_owned()),
        ]);
    }
    sheet.name_machines(machines);
    sheet.drop_if_empty(&["PREMIUM"]);
    output.sheet(&sheet)?;
    if !clocks.is_empty() {
        output.notice(zone_note(clocks))?;
    }
    Ok(())
}
