//! The ways to catch up, as text.

use crate::commands::billing;
use crate::commands::own::overtime;
use crate::commands::own::preview::{count, effects, totals};
use crate::commands::sections::section;
use crate::display;
use crate::failure::Failure;
use crate::output::{Output, Sheet};
use millpool_proto::v1::{
    OwnBottleneck, OwnDraft, OwnOrderStatus, OwnPackage, OwnPackagePurchase, OwnUnquoted,
};
use millpool_tables::values::Clock;

/// A draft's packages by number. Number 0 is the free replan, which lists only the orders that it makes late.
pub(super) fn packages(draft: &OwnDraft) -> Vec<OwnPackage> {
    let newly_late = draft.orders.iter().filter(|order| {
        order.status_before() == OwnOrderStatus::OnTime
            && matches!(order.status(), OwnOrderStatus::Late | OwnOrderStatus::Unplanned)
    });
    let replan = OwnPackage {
        after: draft.after,
        late_orders: newly_late.cloned().collect(),
        orders_newly_late: draft.orders_newly_late,
        ..Default::default()
    };

    let paid = draft.catch_up.iter().flat_map(|answer| answer.packages.iter().cloned());
    std::iter::once(replan).chain(paid).collect()
}

pub(super) fn print(draft: &OwnDraft, output: &mut Output) -> Result<(), Failure> {
    let Some(answer) = &draft.catch_up else { return Ok(()) };

    output.line(format!("Now: {}", totals(draft.before.unwrap_or_default())))?;
    titled("Bottlenecks, the most important first", &bottlenecks(&answer.bottlenecks), output)?;

    for (number, choice) in (0..).zip(packages(draft)) {
        if number == 0 && draft.changes_nothing {
            output.line("\nReplanning alone changes nothing.")?;
        } else {
            package(number, &choice, output)?;
            output.line(format!("\nTo apply it: {}", command(&draft.id, number, &choice)))?;
        }
    }

    titled("Orders without a quote", &unquoted(&answer.unquoted, &output.clock), output)?;

    let terms = billing::terms::rows(answer.commercial_terms);
    if !terms.is_empty() && answer.packages.iter().any(|package| !package.purchases.is_empty()) {
        output.line("\nTerms of the purchases")?;
        output.particulars(&terms)?;
    }

    if answer.packages.is_empty() {
        let after = draft.after.unwrap_or_default();
        output.line(match (after.late, after.unplanned) {
            (0, 0) => "\nNo overtime or purchase is needed.",
            (0, _) => "\nNo package helps. 'millpool own show ORDER' says why an order is unplanned.",
            _ => "\nNo package helps. Allow more with --evening, --days-off, --buy or --buy-late.",
        })?;
    }
    Ok(())
}

/// Prints a package. Its overtime and purchases are never cut short, because the user confirms them.
pub(super) fn package(number: u32, package: &OwnPackage, output: &mut Output) -> Result<(), Failure> {
    let cost = |fen| if fen == 0 { String::new() } else { display::money(fen) };

    output.line(match number {
        0 => "\nReplanning alone: free".to_owned(),
        _ => format!("\nPackage {number}: {}", display::money(package.total_fen)),
    })?;
    output.particulars(&[
        ("overtime", cost(package.overtime_fen)),
        ("purchases", cost(package.purchases_fen)),
        ("after", totals(package.after.unwrap_or_default())),
        ("newly late", count(package.orders_newly_late)),
    ])?;

    let periods = package.overtime.iter().map(|period| (period.machine_name.as_str(), period.window));
    titled("Overtime", &overtime::sheet(periods, &output.clock), output)?;
    titled("Purchases", &purchases(&package.purchases, &output.clock), output)?;

    let title = if number == 0 { "Newly late orders" } else { "Late orders" };
    Ok(section(title, package.late_orders.len(), &effects(&package.late_orders, output), output)?)
}

fn command(draft_id: &str, number: u32, package: &OwnPackage) -> String {
    let consent = if package.orders_newly_late > 0 { " --accept-late" } else { "" };
    format!("millpool own catch-up --draft {draft_id} --apply {number}{consent}")
}

fn titled(title: &str, sheet: &Sheet, output: &mut Output) -> std::io::Result<()> {
    if sheet.is_empty() {
        return Ok(());
    }
    output.line(format!("\n{title}"))?;
    output.sheet(sheet)
}

fn bottlenecks(groups: &[OwnBottleneck]) -> Sheet {
    let mut sheet = Sheet::new(&[">RANK", "MACHINES"]);
    for (rank, group) in (1..).zip(groups) {
        sheet.row([count(rank), group.machine_names.join(", ")]);
    }
    sheet
}

fn purchases(purchases: &[OwnPackagePurchase], clock: &Clock) -> Sheet {
    let mut sheet =
        Sheet::new(&["ORDER", ">FROM STEP", ">PIECES", "MATERIAL", "STOCK", "PROMISED BY", ">AT MOST"]);
    for purchase in purchases {
        let order = purchase.order.clone().unwrap_or_default();
        sheet.row([
            purchase.reference.clone(),
            count(purchase.from_step + 1),
            count(order.quantity),
            order.material.clone(),
            display::stock(&order),
            display::time(purchase.promised_by_s, clock),
            display::money(purchase.price_fen),
        ]);
    }
    sheet
}

fn unquoted(orders: &[OwnUnquoted], clock: &Clock) -> Sheet {
    let mut sheet = Sheet::new(&["ORDER", "REASON"]);
    for order in orders {
        let reason =
            order.refusal.as_ref().map(|refusal| display::legible(&refusal.message, &refusal.field, clock));
        sheet.row([order.reference.clone(), reason.unwrap_or_default()]);
    }
    sheet
}

#[cfg(test)]
mod tests {
    use super::*;
    use millpool_proto::v1::OwnCatchUp;

    #[test]
    fn only_a_package_that_makes_an_order_late_asks_for_consent() {
        let answer = OwnCatchUp { packages: vec![OwnPackage::default()], ..Default::default() };
        let draft = OwnDraft { orders_newly_late: 1, catch_up: Some(answer), ..Default::default() };

        let choices = packages(&draft);

        assert_eq!(command("d", 0, &choices[0]), "millpool own catch-up --draft d --apply 0 --accept-late");
        assert_eq!(command("d", 1, &choices[1]), "millpool own catch-up --draft d --apply 1");
    }
}
