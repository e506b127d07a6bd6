//! Ledger entries in hledger's journal format.

use super::{decimal, kinds, labels, local_time};
use crate::write::Language;
use millpool_proto::v1::{Account, AccountKind, EntryKind, LedgerEntry};
use std::collections::BTreeSet;

/// An account's name in the journal. Different accounts have different names.
fn journal_account(account: &Account) -> String {
    let escape = |c: char| {
        if c.is_alphanumeric() || "-_.".contains(c) { c.to_string() } else { c.escape_unicode().to_string() }
    };
    let id: String = account.id.chars().map(escape).collect();
    match account.kind() {
        AccountKind::Buyer => format!("assets:buyers:{id}"),
        AccountKind::Member => format!("liabilities:members:{id}"),
        AccountKind::Transport => "liabilities:transport".to_owned(),
        AccountKind::Tax => "liabilities:tax".to_owned(),
        AccountKind::Fee => "income:fee".to_owned(),
        AccountKind::Bank => "assets:bank".to_owned(),
        AccountKind::Unspecified => format!("other:{}:{id}", account.kind),
    }
}

/// The format has no escapes, so characters that would end a description are replaced.
fn description(text: &str) -> String {
    let inert = |c: char| match c {
        ';' => '；',
        '|' => '｜',
        '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}' => ' ',
        c if c.is_control() => ' ',
        c => c,
    };
    text.chars().map(inert).collect::<String>().split_whitespace().collect::<Vec<_>>().join(" ")
}

/// One transaction per entry, tagged with its billing month. There are no opening balances, so journals can be concatenated.
pub fn journal(entries: &[LedgerEntry], utc_offset_s: i32) -> String {
    let (mut accounts, mut transactions) = (BTreeSet::new(), String::new());
    for entry in entries {
        let item = entry.item.clone().unwrap_or_default();
        let kind = kinds::name(item.kind(), entry.detail.as_ref(), Language::English);
        let note = kinds::note(&item.note, entry.detail.as_ref());
        let text = description(&format!("{kind} {} {} {note}", labels::job(&item), item.reference));
        let date = local_time(entry.posted_at_s, utc_offset_s).date();
        let refers = if item.refers_to == 0 { String::new() } else { format!(", refers:{}", item.refers_to) };
        let value_date =
            if item.value_date.is_empty() { String::new() } else { format!("={}", item.value_date) };
        transactions +=
            &format!("\n{date}{value_date} ({}) {text}  ; month:{}{refers}\n", entry.id, entry.month);
        for posting in &entry.postings {
            let posted = posting.account.clone().unwrap_or_default();
            let is_input_vat = (item.kind(), posted.kind()) == (EntryKind::InputVat, AccountKind::Tax);
            let account = journal_account(&posted) + if is_input_vat { ":input" } else { "" };
            transactions += &format!("    {account:<40}  {:>14} CNY\n", decimal(posting.amount_fen, 2));
            accounts.insert(format!("account {account}\n"));
        }
    }
    format!("commodity 1,000.00 CNY\n{}{transactions}", String::from_iter(accounts))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_cannot_end_a_description_or_an_account_name() {
        assert_eq!(description("a ; b:1\r\ninclude\u{2028}x"), "a ； b:1 include x");
        let account = Account { kind: AccountKind::Buyer.into(), id: "a: 1".into() };
        assert_eq!(journal_account(&account), r"assets:buyers:a\u{3a}\u{20}1");
    }
}
