//! `millpool value`: what sharing is worth to a member or a buyer.

use super::MonthArgs;
use crate::commands::{Context, put::set};
use crate::display::{amount, duration, grouped, money, percent, share};
use crate::failure::Failure;
use crate::output::{Output, Sheet};
use clap::{Args, Subcommand};
use millpool_proto::v1::{
    CompareOwnershipRequest, CompareOwnershipResponse, GetMachineIncomeRequest, MachineIncome, RateSource,
};
use millpool_tables::values::{self, flag};

/// A share of less available time says nothing about a month.
const AVAILABLE_MIN_S: i64 = 3600;

const GAINED_NOTE: &str =
    "GAINED is SHARED over AVAILABLE so far. It includes running work, which is not charged yet.";

#[derive(Subcommand, Debug)]
pub(crate) enum ValueCommand {
    Income(IncomeArgs),
    Ownership(OwnershipArgs),
}

pub(crate) async fn run(command: &ValueCommand, context: &mut Context<'_>) -> Result<(), Failure> {
    match command {
        ValueCommand::Income(args) => income(args, context).await,
        ValueCommand::Ownership(args) => ownership(args, context).await,
    }
}

/// Show a member's income and the utilisation gained, per machine.
#[derive(Args, Debug)]
pub(crate) struct IncomeArgs {
    #[command(flatten)]
    month: MonthArgs,
    /// The member [default: your own company]
    #[arg(long, value_name = "ID")]
    member: Option<String>,
}

async fn income(args: &IncomeArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let request = GetMachineIncomeRequest {
        member_id: args.member.clone().unwrap_or_default(),
        month: args.month.get(),
        consistency: None,
    };
    let income = context.client()?.get_machine_income(request).await?;
    context.output.answer("GetMachineIncomeResponse", &income, |output| {
        let mut sheet = Sheet::new(&[
            "MACHINE",
            "NAME",
            ">INCOME",
            ">HOURS CHARGED",
            ">OWN UTILISATION",
            ">GAINED",
            ">SHARED",
            ">AVAILABLE",
        ]);
        for machine in &income.machines {
            sheet.row(income_row(machine));
        }
        output.sheet(&sheet)?;

        output.line(GAINED_NOTE)?;
        Ok(output.line(format!("Net income in {}: {}", income.month, money(income.total_fen)))?)
    })
}

fn income_row(machine: &MachineIncome) -> [String; 8] {
    [
        machine.machine_id.clone(),
        machine.name.clone(),
        money(machine.income_fen),
        format!("{:.1}", machine.charged_s as f64 / 3600.0),
        utilisation(machine.own_s, machine.available_s),
        utilisation(machine.shared_s, machine.available_s),
        duration(machine.shared_s),
        duration(machine.available_s),
    ]
}

fn utilisation(used_s: i64, available_s: i64) -> String {
    if available_s < AVAILABLE_MIN_S { "–".to_owned() } else { share(used_s, available_s) }
}

/// Compare the cost of a shared five-axis hour with owning the machine.
#[derive(Args, Debug)]
#[command(after_help = "\
The default assumptions are illustrative, and are printed with the result.

Example:
  millpool value ownership --purchase 1,800,000 --years 8 --hours 200 1000 3000")]
pub(crate) struct OwnershipArgs {
    /// The buyer whose charges give the shared rate [default: your own company]
    #[arg(long, value_name = "ID")]
    buyer: Option<String>,
    /// Hours of use per year to compare at
    #[arg(long, value_name = "N", num_args = 1.., value_parser = flag(values::count))]
    hours: Vec<u32>,
    /// Use this cost of a shared hour
    #[arg(long, value_name = "CNY", value_parser = flag(values::some_money_fen))]
    rate: Option<i64>,
    /// The machine's price with installation
    #[arg(long, value_name = "CNY", value_parser = flag(values::money_fen))]
    purchase: Option<i64>,
    /// Years of depreciation
    #[arg(long, value_name = "N")]
    years: Option<u32>,
    /// Its value after those years, as a share of the price
    #[arg(long, value_name = "PERCENT", value_parser = flag(values::percent_bp))]
    residual: Option<u32>,
    /// Yearly interest on the average capital
    #[arg(long, value_name = "PERCENT", value_parser = flag(values::percent_bp))]
    interest: Option<u32>,
    /// Yearly maintenance and insurance, as a share of the price
    #[arg(long, value_name = "PERCENT", value_parser = flag(values::percent_bp))]
    maintenance: Option<u32>,
    /// Staff, floor space and software per year
    #[arg(long, value_name = "CNY", value_parser = flag(values::money_fen))]
    fixed: Option<i64>,
    /// Power, tools and coolant per hour
    #[arg(long, value_name = "CNY", value_parser = flag(values::money_fen))]
    running: Option<i64>,
}

async fn ownership(args: &OwnershipArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let client = context.client()?;
    let request = CompareOwnershipRequest {
        buyer_id: args.buyer.clone().unwrap_or_default(),
        hours_per_year: args.hours.clone(),
        shared_fen_per_hour: args.rate.unwrap_or(0),
        ..Default::default()
    };
    let mut result = client.compare_ownership(request.clone()).await?;
    let mut assumed = result.assumptions.unwrap_or_default();
    set(&mut assumed.purchase_fen, &args.purchase);
    set(&mut assumed.life_years, &args.years);
    set(&mut assumed.residual_bp, &args.residual);
    set(&mut assumed.interest_bp, &args.interest);
    set(&mut assumed.maintenance_bp, &args.maintenance);
    set(&mut assumed.fixed_fen_per_year, &args.fixed);
    set(&mut assumed.running_fen_per_hour, &args.running);
    if result.assumptions != Some(assumed) {
        result = client
            .compare_ownership(CompareOwnershipRequest { assumptions: Some(assumed), ..request })
            .await?;
    }
    context.output.answer("CompareOwnershipResponse", &result, |output| print_comparison(&result, output))
}

fn print_comparison(result: &CompareOwnershipResponse, output: &mut Output) -> Result<(), Failure> {
    let (assumed, rate) = (result.assumptions.unwrap_or_default(), money(result.shared_fen_per_hour));
    let shared = match result.rate_source() {
        RateSource::Unspecified => "unknown, because the alliance has no five-axis machine".to_owned(),
        RateSource::Charges => format!("{rate} a shared hour, from the last 12 months' charges"),
        RateSource::List => format!("{rate} a shared hour, the alliance's mean five-axis rate"),
        RateSource::Given => format!("{rate} a shared hour"),
    };
    output.line("Assumptions")?;
    output.particulars(&[
        ("--purchase", money(assumed.purchase_fen)),
        ("--years", assumed.life_years.to_string()),
        ("--residual", percent(assumed.residual_bp)),
        ("--interest", format!("{} a year", percent(assumed.interest_bp))),
        ("--maintenance", format!("{} a year", percent(assumed.maintenance_bp))),
        ("--fixed", format!("{} a year", money(assumed.fixed_fen_per_year))),
        ("--running", format!("{} an hour", money(assumed.running_fen_per_hour))),
        ("--rate", shared),
    ])?;
    output.line("")?;
    let mut sheet = Sheet::new(&[">HOURS A YEAR", ">OWNED CNY/H", ">SHARING COSTS"]);
    for (point, label) in
        result.points.iter().map(|point| (point, "")).chain(result.actual.as_ref().zip(Some("your use: ")))
    {
        let difference = match point.saving_bp {
            _ if result.rate_source() == RateSource::Unspecified => "–".to_owned(),
            bp => format!("{} {}", share(bp.saturating_abs(), 10_000), if bp < 0 { "more" } else { "less" }),
        };
        sheet.row([
            format!("{label}{}", grouped(point.hours_per_year.into())),
            amount(point.owned_fen_per_hour),
            difference,
        ]);
    }
    output.sheet(&sheet)?;
    if result.break_even_hours > 0 {
        output.line(format!(
            "Owning breaks even at {} hours a year.",
            grouped(result.break_even_hours.into())
        ))?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn utilisation_needs_an_hour_and_comes_with_its_times() {
        let just_started = MachineIncome { shared_s: 4, available_s: 4, ..Default::default() };
        assert_eq!(income_row(&just_started)[3..], ["0.0", "–", "–", "4 s", "4 s"]);

        let running = MachineIncome { own_s: 900, shared_s: 1800, available_s: 3600, ..Default::default() };
        assert_eq!(income_row(&running)[3..], ["0.0", "25.0 %", "50.0 %", "30 min", "1 h"]);
    }
}
