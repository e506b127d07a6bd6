//! Overtime for late own orders, where the plant allows it. It only adds working time: nothing is bought or posted.
//!
//! The choice starts from all overtime on offer, and takes away what makes no order less late: first whole periods, and
//! then their ends, both by bisection.

use crate::base::id::MachineId;
use crate::base::window::{Window, Windows, ceil_tick};
use crate::ledger::Account;
use crate::overtime::{Period, STEP_S};
use crate::own::book::Book;
use crate::own::plan::{Outlook, Plan};
use crate::own::timing::Trigger;
use crate::schedule::line::Station;
use crate::state::State;
use millpool_messages::msg;

/// How far ahead overtime is planned.
const AHEAD_S: i64 = 7 * 86_400;
/// Overtime is chosen again this long before it becomes firm.
const REVIEW_S: i64 = 900;
/// Limit on trials times steps, which bounds the time to apply an entry.
const EFFORT_MAX: usize = 200_000;
/// The least and the most trials.
const TRIALS: (usize, usize) = (16, 128);

/// Overtime on the machine at an index.
type Evening = (usize, Window);

fn weighted_lateness_s(book: &Book, plan: &Plan, now: i64) -> i64 {
    let orders = plan.outlooks.iter().zip(&book.orders).filter(|(_, record)| record.sub_lot.is_none());
    let open = orders.filter_map(|(outlook, record)| {
        Some((outlook.completes_at.filter(|end| *end > now)?, &record.order))
    });
    open.map(|(end, order)| (end - order.due).max(0) * order.priority.weight()).sum()
}

fn add(plan: &mut Plan, evenings: &[Evening]) {
    for of_machine in evenings.chunk_by(|a, b| a.0 == b.0) {
        let working = &mut plan.working[of_machine[0].0];
        for windows in [&mut working.windows, &mut working.overtime] {
            *windows =
                Windows::union(windows.iter().copied().chain(of_machine.iter().map(|(_, window)| *window)));
        }
    }
}

impl State {
    /// A member's overtime that has not ended, by machine.
    pub fn own_overtime<'a>(
        &'a self,
        book: &'a Book,
        plan: &'a Plan,
    ) -> impl Iterator<Item = (&'a MachineId, Period)> {
        book.machines.iter().zip(&plan.working).flat_map(move |(machine, working)| {
            working.overtime.ending_after(self.now).iter().filter_map(move |&window| {
                let period = self.overtime_periods(&machine.id, window).first()?;
                Some((
                    &machine.id,
                    Period { window, notice_s: period.notice_s.max(self.policy.lead_s), ..*period },
                ))
            })
        })
    }

    /// When each part of it is chosen for the last time.
    pub(super) fn overtime_reviews<'a>(
        &'a self,
        book: &'a Book,
        plan: &'a Plan,
    ) -> impl Iterator<Item = i64> {
        self.own_overtime(book, plan).map(|(_, period)| period.firm_at() - REVIEW_S)
    }

    /// Whether an order has become late, or overtime is about to become firm.
    pub(super) fn overtime_needs_review(&self, book: &Book, plan: &Plan, before: &[Outlook]) -> bool {
        let mut orders = plan.outlooks.iter().zip(before).zip(&book.orders);
        orders.any(|((new, old), record)| {
            old.completes_at <= Some(record.order.due) && Some(record.order.due) < new.completes_at
        }) || self.overtime_reviews(book, plan).any(|at| (at..=at + REVIEW_S).contains(&self.now))
    }

    /// The part of a machine's `chosen` overtime that is still on offer, less outages.
    pub(super) fn still_allowed(&self, station: &Station, chosen: &Windows) -> Windows {
        let periods = self.overtime_periods(station.id(), Window::new(self.now, self.now + AHEAD_S));
        let allowed = periods.iter().filter(|period| period.terms.for_own_orders);
        Windows::union(allowed.flat_map(|period| chosen.between(period.window.start, period.window.end)))
            .without(self.own_outage(station))
    }

    /// Chooses the overtime that is not firm again, and tells the member of a change. Returns whether there is one.
    pub(super) fn choose_overtime(
        &mut self,
        book: &Book,
        plan: &mut Plan,
        trigger: Trigger,
        from: i64,
    ) -> bool {
        if !self.has_overtime() {
            return false;
        }
        let before = plan.working.clone();
        let loose = self.own_overtime(book, plan).filter(|(_, period)| self.now <= period.firm_at());
        for (m, window) in
            loose.filter_map(|(id, it)| Some((book.machine_index(id)?, it.window))).collect::<Vec<_>>()
        {
            let working = &mut plan.working[m as usize];
            (working.windows, working.overtime) =
                (working.windows.without([window]), working.overtime.without([window]));
        }
        let chosen = self.useful_overtime(book, plan, trigger, from);
        add(plan, &chosen);
        if plan.working != before {
            let summary = msg!(
                "overtime-alert-own",
                "The overtime for your own orders has changed. The work page lists the evenings to staff"
            );
            self.alert(&Account::Member(book.member.clone()), &summary, |_| {});
        }
        plan.working != before
    }

    fn useful_overtime(&self, book: &Book, plan: &Plan, trigger: Trigger, from: i64) -> Vec<Evening> {
        let mut chosen: Vec<Evening> = Vec::new();
        for (m, station) in self.own_fleet(book).stations.into_iter().enumerate() {
            let periods =
                station.into_iter().flat_map(|station| self.available_overtime(station, self.now + AHEAD_S));
            let allowed = Windows::union(periods.filter(|it| it.terms.for_own_orders).map(|it| it.window));
            chosen.extend(
                allowed.without(plan.working[m].windows.iter().copied()).iter().map(|window| (m, *window)),
            );
        }
        let with = |evenings: &[Evening]| {
            let mut trial = plan.clone();
            add(&mut trial, evenings);
            self.own_timing(book, &trial).forward(&mut trial, trigger, ceil_tick(from));
            (weighted_lateness_s(book, &trial, self.now), trial)
        };
        let late_s = if chosen.is_empty() { 0 } else { with(&[]).0 };
        let Some((least_s, best)) =
            (late_s > 0).then(|| with(&chosen)).filter(|(least_s, _)| *least_s < late_s)
        else {
            return Vec::new();
        };
        chosen.retain(|(m, window)| {
            best.tasks.iter().any(|task| {
                task.machine == Some(*m as u32) && task.window().is_some_and(|it| it.overlaps(window))
            })
        });
        let mut groups = std::collections::VecDeque::from([chosen.clone()]);
        let mut trials = 0..(EFFORT_MAX / plan.tasks.len().max(1)).clamp(TRIALS.0, TRIALS.1);
        for _ in trials.by_ref() {
            let Some(mut group) = groups.pop_front() else { break };
            let rest: Vec<Evening> =
                chosen.iter().filter(|it| group.binary_search(it).is_err()).copied().collect();
            if with(&rest).0 <= least_s {
                chosen = rest;
            } else if group.len() > 1 {
                // Earlier evenings go first, because later ones can still be dropped.
                let later = group.split_off(group.len() / 2);
                groups.extend([group, later]);
            }
        }
        for index in 0..chosen.len() {
            let mut too_soon = chosen[index].1.start;
            while chosen[index].1.end - too_soon > STEP_S && trials.next().is_some() {
                let mut shorter = chosen.clone();
                shorter[index].1.end =
                    too_soon + ((chosen[index].1.end - too_soon) / STEP_S / 2).max(1) * STEP_S;
                match with(&shorter).0 <= least_s {
                    true => chosen = shorter,
                    false => too_soon = shorter[index].1.end,
                }
            }
        }
        chosen
    }
}
