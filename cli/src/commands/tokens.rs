//! `millpool tokens`, and the flags for rights that it shares with `people`.

use super::Context;
use super::companies::CompanyArgs;
use super::pages::{LimitArgs, gather, notice_rest};
use super::repeat::RepeatArgs;
use crate::display;
use crate::failure::Failure;
use crate::output::{Output, Sheet};
use clap::{Args, Subcommand};
use millpool_proto::v1::{
    AccessToken, CreateTokenRequest, Duty, ListTokensRequest, ListTokensResponse, RevokeTokenRequest, Rights,
};
use millpool_tables::values::flag;

/// The first name of a duty is the one that is shown.
const DUTIES: [(&str, Duty); 6] = [
    ("administrator", Duty::Administrator),
    ("admin", Duty::Administrator),
    ("planner", Duty::Planner),
    ("purchaser", Duty::Planner),
    ("shop-floor", Duty::ShopFloor),
    ("finance", Duty::Finance),
];

#[derive(Args, Debug)]
pub(crate) struct RightsArgs {
    /// Roles in the company: administrator, planner (or purchaser), shop-floor, finance
    #[arg(long, value_name = "DUTY,...", value_delimiter = ',', value_parser = flag(duty))]
    duties: Vec<Duty>,
    /// Limit the duties to one plant of a member
    #[arg(long, value_name = "ID", requires = "duties")]
    plant: Option<String>,
}

impl RightsArgs {
    pub(super) fn rights(&self) -> Option<Rights> {
        let duties = self.duties.iter().map(|duty| i32::from(*duty)).collect();
        (!self.duties.is_empty()).then(|| Rights { duties, plant_id: self.plant.clone().unwrap_or_default() })
    }
}

fn duty(text: &str) -> Result<Duty, String> {
    let known = DUTIES.iter().find(|(name, _)| text.trim().eq_ignore_ascii_case(name));
    known
        .map(|(_, duty)| *duty)
        .ok_or_else(|| "administrator, planner, purchaser, shop-floor or finance".to_owned())
}

pub(super) fn rights_text(rights: &Rights) -> String {
    let names = rights.duties().filter_map(|held| DUTIES.iter().find(|(_, duty)| *duty == held));
    let names = names.map(|(name, _)| *name).collect::<Vec<_>>().join(", ");
    if rights.plant_id.is_empty() || names.is_empty() {
        names
    } else {
        format!("{names} at {}", rights.plant_id)
    }
}

#[derive(Subcommand, Debug)]
pub(crate) enum TokensCommand {
    /// List your company's API, agent and join tokens; operators see all
    List(LimitArgs),
    /// Issue an API token, which is shown only once
    #[command(after_help = "Example:\n  millpool tokens create erp --duties purchaser --days 365")]
    Create {
        /// A name that says what uses it
        name: String,
        #[command(flatten)]
        rights: RightsArgs,
        /// How many days it is valid, at most 730
        #[arg(long, value_name = "N", default_value_t = 90)]
        days: u32,
        #[command(flatten)]
        company: CompanyArgs,
        #[command(flatten)]
        repeat: RepeatArgs,
    },
    /// Revoke one token; the company keeps its other access
    Revoke {
        /// The id from 'tokens list'
        id: String,
        #[command(flatten)]
        repeat: RepeatArgs,
    },
}

pub(crate) async fn run(command: &TokensCommand, context: &mut Context<'_>) -> Result<(), Failure> {
    let client = context.client()?;
    match command {
        TokensCommand::List(limit) => {
            let (header, tokens, next_page_token) = gather(*limit, async |page| {
                let response = client.list_tokens(ListTokensRequest { page: Some(page) }).await?;
                Ok((response.header, response.tokens, response.next_page_token))
            })
            .await?;
            let all = ListTokensResponse { header, tokens, next_page_token };
            context.output.answer("ListTokensResponse", &all, |output| show(&all.tokens, output))?;
            notice_rest(all.tokens.len(), &all.next_page_token, &mut context.output)
        }
        TokensCommand::Create { name, rights, days, company, repeat } => {
            let rights =
                rights.rights().ok_or_else(|| "say what the token may do with --duties".to_owned())?;
            let request = CreateTokenRequest {
                request_id: context.request(repeat).0,
                account: company.account(),
                name: name.clone(),
                rights: Some(rights),
                valid_days: *days,
            };
            let response = client.create_token(request).await?;
            context.output.notice(match response.token.is_empty() {
                true => "An earlier attempt issued the token, and it cannot be shown again. Revoke it and create another.",
                false => "Save this token now; it is shown only once.",
            })?;
            context.output.answer(
                "CreateTokenResponse",
                &response,
                |output| Ok(output.line(&response.token)?),
            )
        }
        TokensCommand::Revoke { id, repeat } => {
            let response = client
                .revoke_token(RevokeTokenRequest { request_id: context.request(repeat).0, id: id.clone() })
                .await?;
            context
                .output
                .answer("RevokeTokenResponse", &response, |output| Ok(output.line(format!("Revoked {id}."))?))
        }
    }
}

pub(super) fn show(tokens: &[AccessToken], output: &mut Output) -> Result<(), Failure> {
    let mut sheet = Sheet::new(&["ID", "KIND", "NAME", "COMPANY", "DUTIES", "EXPIRES", "MADE BY"]);
    for token in tokens {
        sheet.row([
            token.id.clone(),
            format!("{:?}", token.kind()).to_lowercase(),
            token.name.clone(),
            token.account.clone().unwrap_or_default().id,
            token.account.as_ref().and(token.rights.as_ref()).map(rights_text).unwrap_or_default(),
            display::time(token.expires_at_s, &output.clock),
            token.created_by.clone(),
        ]);
    }
    Ok(output.sheet(&sheet)?)
}
