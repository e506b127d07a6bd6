//! `millpool people`: the users who sign in to the web app.

use super::Context;
use super::pages::{LimitArgs, gather, notice_rest};
use super::repeat::RepeatArgs;
use crate::display;
use crate::failure::Failure;
use crate::output::{Output, Sheet, Tone};
use crate::parse::{self, flag};
use clap::{Args, Subcommand};
use millpool_proto::v1::{
    InvitePersonRequest, ListPeopleRequest, ListPeopleResponse, Person, PersonAction, PersonStatus, Role,
    UpdatePersonRequest, UpdatePersonResponse,
};

/// The commands for web app users.
#[derive(Subcommand, Debug)]
pub enum PeopleCommand {
    /// List users and applicants; buyers and members see only their own company's
    List(LimitArgs),
    /// Add a user and print a single-use invitation link, valid for 7 days
    #[command(after_help = "\
Examples:
  millpool people invite purchasing@acme.example --name Purchasing --role buyer \\
      --company acme --company-name 'Acme Pumps' --web-url https://pool.example
  millpool people invite planner --name Planning --role member --company liangjiang")]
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
    /// Remove a user's password and OpenID Connect identity, end their sessions and print a new invitation link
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
    /// Delete a user or decline an application; the company's bookings are kept
    Remove(PersonArgs),
}

/// The user that a command changes.
#[derive(Args, Debug)]
pub struct PersonArgs {
    /// The user's login: an email address, phone number or user name
    login: String,
    #[command(flatten)]
    repeat: RepeatArgs,
}

/// How an invitation link is printed.
#[derive(Args, Debug)]
pub struct LinkArgs {
    /// Address of the web app, to print a complete link [default: print only the path]
    #[arg(long, value_name = "URL", value_parser = flag(web_url))]
    web_url: Option<String>,
}

/// A new user.
#[derive(Args, Debug)]
pub struct InviteArgs {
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
    link: LinkArgs,
}

fn role(text: &str) -> Result<Role, String> {
    let role = parse::role(text).ok().filter(|role| *role != Role::Agent);
    role.ok_or_else(|| "buyer, member, operator or auditor".to_owned())
}

fn web_url(text: &str) -> Result<String, String> {
    let url = text.trim_end_matches('/');
    let has_scheme = url.starts_with("https://") || url.starts_with("http://");
    if has_scheme && !url.contains(|c: char| c.is_whitespace() || matches!(c, '#' | '?')) {
        return Ok(url.to_owned());
    }
    Err("the web app's address, e.g. https://pool.example".to_owned())
}

/// Runs `people`.
pub async fn run(command: &PeopleCommand, context: &mut Context<'_>) -> Result<(), Failure> {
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
        PeopleCommand::Remove(person) => (person, action(PersonAction::Remove)),
    };
    update(person, request, context).await.map(drop)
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
    let is_removal = request.action() == PersonAction::Remove;
    let (request_id, _) = context.request(&args.repeat);
    let request = UpdatePersonRequest { request_id, login: args.login.clone(), ..request };
    let response = context.client()?.update_person(request).await?;
    context.output.answer("UpdatePersonResponse", &response, |output| match is_removal {
        true => Ok(output.line(format!("Removed {}.", args.login))?),
        false => show(response.person.as_slice(), output),
    })?;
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
        sheet.toned(vec![
            (Tone::Strong, person.login.clone()),
            (Tone::Plain, person.name.clone()),
            (Tone::Plain, display::role(person.role()).to_owned()),
            (Tone::Plain, person.company_id.clone()),
            (Tone::Plain, person.company_name.clone()),
            (tone, status.to_owned()),
            (Tone::Plain, display::time(person.signed_in_at_s, &output.clock)),
            (Tone::Plain, person.sessions.to_string()),
            (Tone::Plain, person.application_note.clone()),
        ]);
    }
    sheet.drop_if_empty(&["COMPANY NAME", "APPLICATION"]);
    Ok(output.sheet(&sheet)?)
}
