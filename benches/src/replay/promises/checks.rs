//! Which targets apply to a row. Each is checked only on the workload for which it is stated.

use super::case::Setting;
use super::row::Row;
use crate::args::{Condition, Contender, DueDates, OwnWork, PaidOvertime, Promises, Reports};
use crate::targets::{self, Outcome};

/// The outcomes of one of `rows`.
pub(super) fn outcomes(args: &Promises, row: &Row, rows: &[Row]) -> Vec<Outcome> {
    let (setting, totals) = (row.case.setting, &row.totals);
    let is_recommended =
        row.case.policy == Contender::Millpool && args.service_level.or(args.plant_change).is_none();
    let is_full_size = args.replay.machines == 60 && args.seeds >= 5 && totals.orders > 0;
    if !is_recommended || !is_full_size || args.time_error != 30 {
        return Vec::new();
    }
    let is_main = (setting.demand, setting.breakdown_days, setting.own_work) == (40, 21, OwnWork::Orders)
        && (setting.condition, setting.paid_overtime) == (Condition::Empirical, PaidOvertime::On);
    if !is_main {
        return Vec::new();
    }

    let is_rush = setting.due_dates == DueDates::Rush;
    let [kept, changed_plant, own_orders_lost] = if is_rush {
        [targets::RUSH_PROMISES_KEPT, targets::RUSH_CHANGED_PLANT, targets::RUSH_OWN_ORDERS_LOST]
    } else {
        [targets::PROMISES_KEPT, targets::CHANGED_PLANT, targets::OWN_ORDERS_LOST]
    };

    // A promise with days to spare is kept more often than the service level that it states.
    let mut figures = Vec::new();
    if is_rush {
        let error = totals.kept().zip(totals.stated()).map(|(kept, stated)| (kept - stated).abs());
        figures.push((targets::CONFIDENCE_ERROR, error));
    }
    match setting.reports {
        Reports::StartFinish => figures.push((targets::KEPT_WITHOUT_GUESSES, totals.kept())),
        Reports::Guesses => figures.extend([
            (kept, totals.kept()),
            (targets::LONG_ROUTES_KEPT, totals.long_kept()),
            (changed_plant, totals.changed_plant()),
            (targets::MOVES, totals.moves_each()),
        ]),
    }

    let find =
        |setting, policy| rows.iter().find(|it| (it.case.setting, it.case.policy) == (setting, policy));
    if let Some(alone) = find(Setting { own_work: OwnWork::Alone, ..setting }, Contender::Millpool) {
        let lost = alone.totals.own_on_time().zip(totals.own_on_time()).map(|(alone, pooled)| alone - pooled);
        figures.push((own_orders_lost, lost));
    }
    if let Some(first_come) = find(setting, Contender::Matched).or(find(setting, Contender::FirstCome)) {
        let saved = totals.paid().zip(first_come.totals.paid()).map(|(new, old)| 100.0 * (1.0 - new / old));
        figures.push((targets::MONEY_SAVED, saved));
    }

    figures.into_iter().map(|(target, figure)| target.check(figure.unwrap_or(f64::NAN))).collect()
}
