//! `millpool people`: the users who sign in to the web app.

use super::Context;
use super::pages::{LimitArgs, gather, notice_rest};
use super::repeat::RepeatArgs;
use super::tokens::{self, RightsArgs};
use crate::display;
use crate::failure::Failure;
use crate::output::{Output, Sheet, Tone};
use clap::{Args, Subcommand};
use millpool_proto::v1::{
    EditPersonRequest, InvitePersonRequest, ListPeopleRequest, ListPeopleResponse, Person, PersonAction,
    PersonStatus, RemovePersonRequest, Role, UpdatePersonRequest, UpdatePersonResponse,
};
use millpool_tables::values::{self, flag};
use url::Url;

/// The commands for web app users.
#[derive(Subcommand, Debug)]
pub(crate) enum PeopleCommand {
    /// List users and applicants; buyers and members see only their own company's
    List(LimitArgs),
    /// Add a user and print a single-use invitation link, valid for 7 days
    #[command(after_help = "\
Examples:
  millpool people invite purchasing@acme.example --name Purchasing --role buyer \\
      --company acme --company-name 'Acme Pumps' --web-url https://pool.example
  millpool people invite planner --name Planning --role member --company liangjiang --duties planner

Only an operator can omit --duties; the user is then an administrator.")]
    Invite(InviteArgs),
    /// Approve a buyer's application
    Approve {
        /// The applicant.
        #[command(flatten)]
        person: PersonArgs,
        /// Id of the buyer company: lower-case letters, digits and dashes
        #[arg(long, value_name = "ID")]
        company: String,
        /// Add the applicant to an existing company, whose bookings they will see
        #[arg(long)]
        join_existing: bool,
    },
    /// Remove a user's password, second factor and OpenID Connect identity, end their sessions and print a new invitation link
    Reset {
        /// The user.
        #[command(flatten)]
        person: PersonArgs,
        /// How to print the link.
        #[command(flatten)]
        link: LinkArgs,
    },
    /// End all of a user's sessions
    SignOut(PersonArgs),
    /// End a user's sessions and block sign-in
    Disable(PersonArgs),
    /// Allow a disabled user to sign in again
    Enable(PersonArgs),
    /// Delete a user or decline an application, and list the tokens that they made; the company's bookings are kept
    Remove(RemoveArgs),
    /// Change a user's roles, plant limit or email address
    Edit(EditArgs),
}

/// The user that a command changes.
#[derive(Args, Debug)]
pub(crate) struct PersonArgs {
    /// The user's login: an email address, phone number or user name
    login: String,
    #[command(flatten)]
    repeat: RepeatArgs,
}

/// The user to remove, and what goes with them.
#[derive(Args, Debug)]
pub(crate) struct RemoveArgs {
    #[command(flatten)]
    person: PersonArgs,
    /// Also revoke the API and join tokens that they made
    #[arg(long)]
    revoke_tokens: bool,
    /// Remove even the last administrator of a company, or the last operator
    #[arg(long)]
    confirm_last: bool,
}

/// The changes to a user.
#[derive(Args, Debug)]
pub(crate) struct EditArgs {
    #[command(flatten)]
    person: PersonArgs,
    #[command(flatten)]
    rights: RightsArgs,
    /// Remove the limit to one plant
    #[arg(long, requires = "duties", conflicts_with = "plant")]
    all_plants: bool,
    /// Where a password reset is sent
    #[arg(long, value_name = "ADDRESS", required_unless_present = "duties")]
    email: Option<String>,
}

/// How an invitation link is printed.
#[derive(Args, Debug)]
pub(crate) struct LinkArgs {
    /// Address of the web app, to print a complete link [default: print only the path]
    #[arg(long, value_name = "URL", value_parser = flag(web_url))]
    web_url: Option<String>,
}

/// A new user.
#[derive(Args, Debug)]
pub(crate) struct InviteArgs {
    #[command(flatten)]
    person: PersonArgs,
    /// Display name
    #[arg(long, value_name = "TEXT")]
    name: String,
    /// buyer, member, operator or auditor
    #[arg(long, value_name = "ROLE", value_parser = flag(role))]
    role: Role,
    /// Id of the buyer or member; not needed for operators and auditors
    #[arg(long, value_name = "ID")]
    company: Option<String>,
    /// Name of a buyer company that does not exist yet
    #[arg(long, value_name = "TEXT", requires = "company")]
    company_name: Option<String>,
    #[command(flatten)]
    rights: RightsArgs,
    /// Where a password reset is sent [default: the login]
    #[arg(long, value_name = "ADDRESS")]
    email: Option<String>,
    #[command(flatten)]
    link: LinkArgs,
}

fn role(text: &str) -> Result<Role, String> {
    let role = values::role(text).ok().filter(|role| *role != Role::Agent);
    role.ok_or_else(|| "buyer, member, operator or auditor".to_owned())
}

fn web_url(text: &str) -> Result<String, String> {
    let is_base = |url: &Url| {
        matches!(url.scheme(), "http" | "https") && url.query().is_none() && url.fragment().is_none()
    };
    let url =
        Url::parse(text).ok().filter(is_base).ok_or("the web app's address, e.g. https://pool.example")?;

    Ok(url.as_str().trim_end_matches('/').to_owned())
}

/// Runs `people`.
pub(crate) async fn run(command: &PeopleCommand, context: &mut Context<'_>) -> Result<(), Failure> {
    let (person, request) = match command {
        PeopleCommand::List(limit) => return list(*limit, context).await,
        PeopleCommand::Invite(args) => return invite(args, context).await,
        PeopleCommand::Approve { person, company, join_existing } => {
            let (company_id, join_existing) = (company.clone(), *join_existing);
            (person, UpdatePersonRequest { company_id, join_existing, ..action(PersonAction::Approve) })
        }
        PeopleCommand::Reset { person, link } => {
            let response = update(person, action(PersonAction::Reset), context).await?;
            return link.print(&person.login, &response.invitation, &mut context.output);
        }
        PeopleCommand::SignOut(person) => (person, action(PersonAction::SignOut)),
        PeopleCommand::Disable(person) => (person, action(PersonAction::Disable)),
        PeopleCommand::Enable(person) => (person, action(PersonAction::Enable)),
        PeopleCommand::Remove(args) => return remove(args, context).await,
        PeopleCommand::Edit(args) => return edit(args, context).await,
    };
    update(person, request, context).await.map(drop)
}

async fn edit(args: &EditArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let (client, login) = (context.client()?, &args.person.login);

    let mut rights = args.rights.rights();
    if let Some(rights) = rights.as_mut().filter(|rights| rights.plant_id.is_empty() && !args.all_plants) {
        // An edit without changes returns the person.
        let unchanged = EditPersonRequest { login: login.clone(), ..Default::default() };
        let person = client.edit_person(unchanged).await?.person;
        rights.plant_id = person.and_then(|person| person.rights).unwrap_or_default().plant_id;
    }

    let request = EditPersonRequest {
        request_id: context.request(&args.person.repeat).0,
        login: login.clone(),
        rights,
        email: args.email.clone(),
    };
    let response = client.edit_person(request).await?;
    context.output.answer("EditPersonResponse", &response, |output| show(response.person.as_slice(), output))
}

async fn remove(args: &RemoveArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let request = RemovePersonRequest {
        request_id: context.request(&args.person.repeat).0,
        login: args.person.login.clone(),
        preview: false,
        revoke_tokens: args.revoke_tokens,
        confirm_last: args.confirm_last,
    };
    let response = context.client()?.remove_person(request).await?;

    context.output.answer("RemovePersonResponse", &response, |output| {
        output.line(format!("Removed {}.", args.person.login))?;
        if response.tokens.is_empty() {
            return Ok(());
        }
        output.line(match args.revoke_tokens {
            true => "They made these tokens. All but the agents' are revoked:",
            false => "They made these tokens, which work until you run 'millpool tokens revoke ID':",
        })?;
        tokens::show(&response.tokens, output)
    })
}

fn action(action: PersonAction) -> UpdatePersonRequest {
    UpdatePersonRequest { action: action.into(), ..UpdatePersonRequest::default() }
}

async fn list(limit: LimitArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let client = context.client()?;
    let (header, people, next_page_token) = gather(limit, async |page| {
        let response = client.list_people(ListPeopleRequest { page: Some(page) }).await?;
        Ok((response.header, response.people, response.next_page_token))
    })
    .await?;
    let all = ListPeopleResponse { header, people, next_page_token };
    context.output.answer("ListPeopleResponse", &all, |output| show(&all.people, output))?;
    notice_rest(all.people.len(), &all.next_page_token, &mut context.output)
}

async fn invite(args: &InviteArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    if args.company.is_none() && matches!(args.role, Role::Buyer | Role::Member) {
        return Err(format!("--role {0} needs --company with the {0}'s id", display::role(args.role)).into());
    }
    let person = Person {
        login: args.person.login.clone(),
        name: args.name.clone(),
        role: args.role.into(),
        company_id: args.company.clone().unwrap_or_default(),
        company_name: args.company_name.clone().unwrap_or_default(),
        rights: args.rights.rights(),
        email: args.email.clone().unwrap_or_default(),
        ..Person::default()
    };
    let (request_id, _) = context.request(&args.person.repeat);
    let request = InvitePersonRequest { request_id, person: Some(person), password: String::new() };
    let response = context.client()?.invite_person(request).await?;
    context
        .output
        .answer("InvitePersonResponse", &response, |output| show(response.person.as_slice(), output))?;
    args.link.print(&args.person.login, &response.invitation, &mut context.output)
}

/// Sends `request` for the user, and prints the result.
async fn update(
    args: &PersonArgs,
    request: UpdatePersonRequest,
    context: &mut Context<'_>,
) -> Result<UpdatePersonResponse, Failure> {
    let (request_id, _) = context.request(&args.repeat);
    let request = UpdatePersonRequest { request_id, login: args.login.clone(), ..request };
    let response = context.client()?.update_person(request).await?;
    context
        .output
        .answer("UpdatePersonResponse", &response, |output| show(response.person.as_slice(), output))?;
    Ok(response)
}

impl LinkArgs {
    /// Prints the link for an invitation's secret. JSON output has the secret already.
    fn print(&self, login: &str, secret: &str, output: &mut Output) -> Result<(), Failure> {
        if secret.is_empty() {
            output.notice(format!(
                "This request's invitation is no longer open. Run 'millpool people reset {login}' to get a new one."
            ))?;
        } else if !output.json {
            let url = self.web_url.as_deref().unwrap_or_default();
            let what = if url.is_empty() { "path, to append to the web app's address" } else { "link" };
            output.line(format!("\nInvitation {what} (shown only once):\n{url}/invitation#{secret}"))?;
        }
        Ok(())
    }
}

fn show(people: &[Person], output: &mut Output) -> Result<(), Failure> {
    let mut sheet = Sheet::new(&[
        "LOGIN",
        "NAME",
        "ROLE",
        "COMPANY",
        "COMPANY NAME",
        "STATUS",
        "LAST SIGN-IN",
        ">SESSIONS",
        "DUTIES",
        "APPLICATION",
    ]);
    for person in people {
        let (tone, status) = match person.status() {
            PersonStatus::Unspecified => (Tone::Faint, "unspecified"),
            PersonStatus::Applied => (Tone::Warn, "applied"),
            PersonStatus::Invited => (Tone::Plain, "invited"),
            PersonStatus::Active => (Tone::Good, "active"),
            PersonStatus::Disabled => (Tone::Bad, "disabled"),
        };
        let rights = person.rights.as_ref().filter(|_| matches!(person.role(), Role::Buyer | Role::Member));
        sheet.toned(vec![
            (Tone::Strong, person.login.clone()),
            (Tone::Plain, person.name.clone()),
            (Tone::Plain, display::role(person.role()).to_owned()),
            (Tone::Plain, person.company_id.clone()),
            (Tone::Plain, person.company_name.clone()),
            (tone, status.to_owned()),
            (Tone::Plain, display::time(person.signed_in_at_s, &output.clock)),
            (Tone::Plain, person.sessions.to_string()),
            (Tone::Plain, rights.map(tokens::rights_text).unwrap_or_default()),
            (Tone::Plain, person.application_note.clone()),
        ]);
    }
    sheet.drop_if_empty(&["COMPANY NAME", "DUTIES", "APPLICATION"]);
    Ok(output.sheet(&sheet)?)
}
