//! `millpool members` and `millpool plants`: listing, creating and updating members and their plants.

use super::invite_plant::{InvitePlantArgs, invite};
use super::pages::{LimitArgs, gather, notice_rest};
use super::put::{PutArgs, from_file, lacks, set};
use super::{Context, agents, json_of, json_of_all};
use crate::client::Client;
use crate::failure::Failure;
use crate::output::{Output, Sheet, Tone};
use clap::{Args, Subcommand};
use millpool_locales::Locale;
use millpool_proto::v1::{
    ListMembersRequest, ListMembersResponse, ListPlantsRequest, ListPlantsResponse, Member, Plant,
    PlantAgent, PutMemberRequest, PutMemberResponse, PutPlantRequest, PutPlantResponse,
};
use millpool_tables::values::Clock;

/// The members of the alliance.
#[derive(Subcommand, Debug)]
pub(crate) enum MembersCommand {
    /// List members
    List(LimitArgs),
    /// Create or update a member
    #[command(
        after_help = "Example:\n  millpool members put liangjiang-precision --name 'Liangjiang Precision'"
    )]
    Put(PutMemberArgs),
}

/// A member, as flags.
#[derive(Args, Debug)]
pub(crate) struct PutMemberArgs {
    /// Id: lower-case letters, digits and dashes
    #[arg(required_unless_present = "file")]
    id: Option<String>,
    /// Display name
    #[arg(long, value_name = "TEXT")]
    name: Option<String>,
    #[command(flatten)]
    put: PutArgs,
}

/// Runs `members`.
pub(crate) async fn members(command: &MembersCommand, context: &mut Context<'_>) -> Result<(), Failure> {
    let client = context.client()?;
    match command {
        MembersCommand::List(limit) => {
            let all = list_members(&client, *limit).await?;
            context
                .output
                .answer("ListMembersResponse", &all, |output| show_members(&all.members, output))?;
            notice_rest(all.members.len(), &all.next_page_token, &mut context.output)
        }
        MembersCommand::Put(args) => {
            let (request_id, clock) = context.request(&args.put.repeat);
            let (member, there) = member(args, &client, &clock).await?;
            let answer = if args.put.was_done(&there.member, &member) {
                there
            } else {
                let expected_revision = args.put.expected(member.revision);
                let request = PutMemberRequest { request_id, expected_revision, member: Some(member) };
                client.put_member(request).await?
            };
            context
                .output
                .answer("PutMemberResponse", &answer, |output| show_members(answer.member.as_slice(), output))
        }
    }
}

async fn list_members(client: &Client, limit: LimitArgs) -> Result<ListMembersResponse, Failure> {
    let (header, members, next_page_token) = gather(limit, async |page| {
        let request = ListMembersRequest { page: Some(page), consistency: None };
        let answer = client.list_members(request).await?;
        Ok((answer.header, answer.members, answer.next_page_token))
    })
    .await?;
    Ok(ListMembersResponse { header, members, next_page_token })
}

/// The member as it is to be, and as it is there.
async fn member(
    args: &PutMemberArgs,
    client: &Client,
    clock: &Clock,
) -> Result<(Member, PutMemberResponse), Failure> {
    let mut there = PutMemberResponse::default();
    let mut member: Member = match (&args.put.file, &args.id) {
        (Some(path), _) => from_file("Member", path, clock)?,
        (None, id) => {
            let id = id.clone().unwrap_or_default();
            let known = list_members(client, LimitArgs { limit: 0 }).await?;
            there.header = known.header;
            there.member = known.members.into_iter().find(|member| member.id == id);
            match &there.member {
                Some(member) => member.clone(),
                None => {
                    lacks("member", &id, &[("--name", args.name.is_none())])?;
                    Member { id, ..Member::default() }
                }
            }
        }
    };
    set(&mut member.id, &args.id);
    set(&mut member.name, &args.name);
    Ok((member, there))
}

fn show_members(members: &[Member], output: &mut Output) -> Result<(), Failure> {
    let mut sheet = Sheet::new(&["MEMBER", "NAME", ">REVISION"]);
    for member in members {
        sheet.row([member.id.clone(), member.name.clone(), member.revision.to_string()]);
    }
    Ok(output.sheet(&sheet)?)
}

/// The plants of the members.
#[derive(Subcommand, Debug)]
pub(crate) enum PlantsCommand {
    /// List plants, with each agent's state, last contact, version and faults
    List(ListPlantsArgs),
    /// Create or update a plant
    #[command(after_help = "\
Example:
  millpool plants put yubei-2 --member liangjiang-precision --name 'Yubei, hall 2' \\
      --time-zone Asia/Shanghai --east 3200 --north -1500 --grid-region CN-CQ")]
    Put(PutPlantArgs),
    /// Create a single-use token with which the plant's agent joins
    #[command(after_help = "Example:\n  millpool plants invite yubei-2 --valid 3d")]
    Invite(InvitePlantArgs),
    /// Show a plant's page: its machines, certificates, supplies and record
    Show {
        /// The plant
        plant: String,
    },
}

/// Which plants.
#[derive(Args, Debug)]
pub(crate) struct ListPlantsArgs {
    /// Only plants of this member
    #[arg(long, value_name = "MEMBER", default_value = "")]
    member: String,
    #[command(flatten)]
    limit: LimitArgs,
}

/// A plant, as flags.
#[derive(Args, Debug)]
pub(crate) struct PutPlantArgs {
    /// Id: lower-case letters, digits and dashes
    #[arg(required_unless_present = "file")]
    id: Option<String>,
    /// The member that owns it
    #[arg(long, value_name = "MEMBER")]
    member: Option<String>,
    /// Display name
    #[arg(long, value_name = "TEXT")]
    name: Option<String>,
    /// IANA time zone of its shifts, e.g. Asia/Shanghai
    #[arg(long, value_name = "ZONE")]
    time_zone: Option<String>,
    /// Position on the alliance's map grid, metres east
    #[arg(long, value_name = "METRES", allow_hyphen_values = true)]
    east: Option<i64>,
    /// Position on the alliance's map grid, metres north
    #[arg(long, value_name = "METRES", allow_hyphen_values = true)]
    north: Option<i64>,
    /// Electricity grid region, e.g. CN-CQ
    #[arg(long, value_name = "REGION")]
    grid_region: Option<String>,
    #[command(flatten)]
    put: PutArgs,
}

/// Runs `plants`. The agents' faults are shown in `locale`.
pub(crate) async fn plants(
    command: &PlantsCommand,
    locale: Locale,
    context: &mut Context<'_>,
) -> Result<(), Failure> {
    let client = context.client()?;
    match command {
        PlantsCommand::List(args) => {
            let all = list_plants(&client, &args.member, args.limit).await?;
            let mut agents = match agents::list(&client, &args.member).await {
                Ok(agents) => agents,
                Err(Failure::Client(error)) if error.is_denied() => Vec::new(),
                Err(error) => {
                    context.output.notice(format!("The agents could not be read: {error}"))?;
                    Vec::new()
                }
            };
            agents.retain(|agent| all.plants.iter().any(|plant| plant.id == agent.plant_id));
            if context.output.json {
                let mut json = json_of("ListPlantsResponse", &all)?;
                json["agents"] = json_of_all("PlantAgent", &agents)?;
                context.output.value(&json)?;
            } else {
                show_plants(&all.plants, &agents, &mut context.output)?;
                agents::print_faults(&agents, &context.translator(locale), &mut context.output)?;
            }
            notice_rest(all.plants.len(), &all.next_page_token, &mut context.output)
        }
        PlantsCommand::Show { plant } => super::plant_profile::show(plant, context).await,
        PlantsCommand::Invite(args) => invite(args, context).await,
        PlantsCommand::Put(args) => {
            let (request_id, clock) = context.request(&args.put.repeat);
            let (plant, there) = plant(args, &client, &clock).await?;
            let is_new = args.put.expected(plant.revision) == 0;
            let answer = if args.put.was_done(&there.plant, &plant) {
                there
            } else {
                let expected_revision = args.put.expected(plant.revision);
                let request = PutPlantRequest { request_id, expected_revision, plant: Some(plant) };
                client.put_plant(request).await?
            };
            context.output.answer("PutPlantResponse", &answer, |output| {
                show_plants(answer.plant.as_slice(), &[], output)
            })?;
            if let Some(plant) = answer.plant.as_ref().filter(|_| is_new) {
                context.output.notice(site_warning(plant))?;
            }
            Ok(())
        }
    }
}

/// How to complete a plant that was created without a site.
fn site_warning(plant: &Plant) -> String {
    let Plant { id, member_id, .. } = plant;
    let position = if (plant.east_m, plant.north_m) == (0, 0) { " --position LAT,LON" } else { "" };
    format!(
        "warning: {id} can get work, but has no address or contact to send material to. Add them (operators also give \
         --member {member_id}):\n  millpool company site {id} --address TEXT --contact NAME --phone TEXT{position}"
    )
}

async fn list_plants(client: &Client, member: &str, limit: LimitArgs) -> Result<ListPlantsResponse, Failure> {
    let (header, plants, next_page_token) = gather(limit, async |page| {
        let request = ListPlantsRequest { member_id: member.to_owned(), page: Some(page), consistency: None };
        let answer = client.list_plants(request).await?;
        Ok((answer.header, answer.plants, answer.next_page_token))
    })
    .await?;
    Ok(ListPlantsResponse { header, plants, next_page_token })
}

/// The plant as it is to be, and as it is there.
async fn plant(
    args: &PutPlantArgs,
    client: &Client,
    clock: &Clock,
) -> Result<(Plant, PutPlantResponse), Failure> {
    let mut there = PutPlantResponse::default();
    let mut plant: Plant = match (&args.put.file, &args.id) {
        (Some(path), _) => from_file("Plant", path, clock)?,
        (None, id) => {
            let id = id.clone().unwrap_or_default();
            let known = list_plants(client, "", LimitArgs { limit: 0 }).await?;
            there.header = known.header;
            there.plant = known.plants.into_iter().find(|plant| plant.id == id);
            match &there.plant {
                Some(plant) => plant.clone(),
                None => {
                    let needed = [
                        ("--member", args.member.is_none()),
                        ("--name", args.name.is_none()),
                        ("--time-zone", args.time_zone.is_none()),
                        ("--grid-region", args.grid_region.is_none()),
                    ];
                    lacks("plant", &id, &needed)?;
                    Plant { id, ..Plant::default() }
                }
            }
        }
    };
    set(&mut plant.id, &args.id);
    set(&mut plant.member_id, &args.member);
    set(&mut plant.name, &args.name);
    set(&mut plant.time_zone, &args.time_zone);
    set(&mut plant.east_m, &args.east);
    set(&mut plant.north_m, &args.north);
    set(&mut plant.grid_region, &args.grid_region);
    Ok((plant, there))
}

fn show_plants(plants: &[Plant], agents: &[PlantAgent], output: &mut Output) -> Result<(), Failure> {
    let columns = ["PLANT", "NAME", "MEMBER", "TIME ZONE", ">EAST M", ">NORTH M", "GRID", ">REVISION"];
    let mut sheet = Sheet::new(&[&columns[..], &agents::COLUMNS].concat());
    for plant in plants {
        let own = [
            plant.id.clone(),
            plant.name.clone(),
            plant.member_id.clone(),
            plant.time_zone.clone(),
            plant.east_m.to_string(),
            plant.north_m.to_string(),
            plant.grid_region.clone(),
            plant.revision.to_string(),
        ];
        let agent = agents.iter().find(|agent| agent.plant_id == plant.id);
        let of_agent = agent.into_iter().flat_map(|agent| agents::cells(agent, &output.clock));
        sheet.toned(own.into_iter().map(|text| (Tone::Plain, text)).chain(of_agent).collect());
    }
    sheet.drop_if_empty(&agents::COLUMNS);
    Ok(output.sheet(&sheet)?)
}
