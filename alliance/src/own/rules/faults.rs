//! Finding all faulty orders of a change, where applying it stops at the first.

use super::links::{Link, Search};
use super::orders::Editor;
use crate::base::refusal::{Reason, Refusal};
use crate::base::window::floor_tick;
use crate::own::book::Book;
use crate::own::edit::Edit;
use crate::own::order::OwnOrder;
use crate::own::plan::Plan;
use crate::own::rows::Rows;
use crate::state::State;
use millpool_messages::msg;
use std::collections::BTreeMap;
use std::sync::Arc;

impl State {
    /// The refusals of an edit's orders, by index, with those of the new orders that wait for them.
    /// Without all these, a stored order can turn out to be faulty too.
    pub fn own_order_faults(&self, edit: &Edit) -> Result<BTreeMap<usize, Refusal>, Refusal> {
        let member = &edit.member;
        let mut book =
            self.own.books.get(member).map_or_else(|| Book::new(member.clone()), |it| Book::clone(it));
        let mut plan =
            self.own.plans.get(member).map_or_else(|| Plan::new(member.clone()), |it| Plan::clone(it));
        self.assume_own_progress(&book, &mut plan);

        let mut state = self.clone();
        state.put_own_settings(&mut book, edit)?;
        let fleet = state.own_fleet(&book);
        let rows = Rows::of(&book, &plan);
        let mut editor = Editor::new(&state, &book, &fleet, &edit.change, floor_tick(self.now), rows);
        editor.give_numbers()?;

        let mut faults = Faults::new(&book, &edit.change.orders);
        let refused = editor.try_orders();
        if refused.is_empty() {
            faults.blame_for_links(&mut editor.rows)?;
        } else {
            faults.refuse_all(refused);
        }
        Ok(faults.found)
    }
}

/// The refused orders of a change. An index is a place in `orders`.
struct Faults<'a> {
    orders: &'a [Arc<OwnOrder>],
    /// The numbers that each stored order waits for, by reference.
    stored_links: BTreeMap<&'a str, &'a [u32]>,
    /// By the reference of a new order: the new orders that wait for it, each with the link's place.
    waiting: BTreeMap<&'a str, Vec<(usize, usize)>>,
    found: BTreeMap<usize, Refusal>,
}

impl<'a> Faults<'a> {
    fn new(book: &'a Book, orders: &'a [Arc<OwnOrder>]) -> Self {
        let records = book.orders.iter().filter(|record| record.sub_lot.is_none());
        let stored_links: BTreeMap<&str, &[u32]> =
            records.map(|record| (record.order.reference.as_str(), &record.waits_for[..])).collect();
        let is_new = |reference: &str| !stored_links.contains_key(reference);

        let mut waiting = BTreeMap::<&str, Vec<_>>::new();
        for (index, order) in orders.iter().enumerate().filter(|(_, order)| is_new(&order.reference)) {
            for (k, link) in order.links.iter().enumerate() {
                if link.booking.is_none() && is_new(&link.reference) {
                    waiting.entry(&link.reference).or_default().push((index, k));
                }
            }
        }
        Faults { orders, stored_links, waiting, found: BTreeMap::new() }
    }

    /// Refuses these orders, and every new order that waits for a new one of them. Returns all.
    fn refuse_all(&mut self, refusals: BTreeMap<usize, Refusal>) -> Vec<usize> {
        let mut refused: Vec<usize> = refusals.keys().copied().collect();
        self.found.extend(refusals);

        let mut followed = 0;
        while let Some(cause) = refused.get(followed) {
            let reference = self.orders[*cause].reference.as_str();
            followed += 1;

            for (index, k) in self.waiting.remove(reference).unwrap_or_default() {
                self.found.entry(index).or_insert_with(|| {
                    refused.push(index);
                    link_to_refused(k, reference)
                });
            }
        }
        refused
    }

    /// Refuses an order for each cycle, and for each chain that is too long.
    fn blame_for_links(&mut self, rows: &mut Rows) -> Result<(), Refusal> {
        let row_of = self.listed_rows(rows);
        let index_of: BTreeMap<usize, usize> = row_of.iter().map(|(index, row)| (*row, *index)).collect();
        let mut search = Search::new(rows);

        while let Some(fault) = search.next_fault(rows) {
            let mut new_links = fault.links.iter().filter(|link| self.is_new(rows, **link));
            let Some(blamed) = new_links.find_map(|link| index_of.get(&link.waiting)) else {
                return Err(fault.refusal);
            };

            for index in self.refuse_all(BTreeMap::from([(*blamed, fault.refusal)])) {
                let Some(&row) = row_of.get(&index) else { continue };
                let stored = self.stored_links_of(&self.orders[index].reference);

                Arc::make_mut(&mut rows.rows[row].record).waits_for = stored.to_vec();
                search.forget(row);
            }
        }
        Ok(())
    }

    /// The row of each index.
    fn listed_rows(&self, rows: &Rows) -> BTreeMap<usize, usize> {
        let indices: BTreeMap<&str, usize> =
            self.orders.iter().enumerate().map(|(index, order)| (order.reference.as_str(), index)).collect();
        let whole = rows.rows.iter().enumerate().filter(|(_, row)| row.record.sub_lot.is_none());

        whole.filter_map(|(at, row)| Some((*indices.get(row.record.order.reference.as_str())?, at))).collect()
    }

    fn stored_links_of(&self, reference: &str) -> &'a [u32] {
        self.stored_links.get(reference).copied().unwrap_or_default()
    }

    fn is_new(&self, rows: &Rows, link: Link) -> bool {
        let stored = self.stored_links_of(&rows.rows[link.waiting].record.order.reference);
        !stored.contains(&rows.rows[link.awaited].record.number)
    }
}

fn link_to_refused(k: usize, reference: &str) -> Refusal {
    let accepted = msg!("accepted-own-link-refused", "an order that is not refused; correct that one first");
    Refusal::of_field(Reason::InvalidField, &format!("links[{k}].reference"), reference, accepted)
}
