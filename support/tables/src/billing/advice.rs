//! What a statement says about its payment.

use super::{decimal, percent};
use crate::write::{Language, bilingual};
use millpool_messages::msg;
use millpool_proto::v1::{BillingProfile, MemberInvoiceRate, PaymentAdvice, Statement};

/// Labelled texts.
type Rows = Vec<(&'static str, String)>;

fn numeral(value: u64) -> String {
    const DIGITS: [char; 10] = ['零', '壹', '贰', '叁', '肆', '伍', '陆', '柒', '捌', '玖'];
    const PLACES: [(u64, char); 5] =
        [(100_000_000, '亿'), (10_000, '万'), (1000, '仟'), (100, '佰'), (10, '拾')];
    let Some((size, name)) = PLACES.into_iter().find(|(size, _)| value >= *size) else {
        return DIGITS[value as usize].to_string();
    };
    let rest = match value % size {
        0 => String::new(),
        rest if rest < size / 10 => format!("零{}", numeral(rest)),
        rest => numeral(rest),
    };
    format!("{}{name}{rest}", numeral(value / size))
}

/// An amount in Chinese financial numerals, as on a bank slip.
fn in_capitals(fen: u64) -> String {
    let part = |value, unit| if value == 0 { String::new() } else { format!("{}{unit}", numeral(value)) };
    match (fen / 100, fen / 10 % 10, fen % 10) {
        (yuan, 0, 0) => format!("{}元整", numeral(yuan)),
        (yuan @ 1.., 0, hundredths) => format!("{}元零{}分", numeral(yuan), numeral(hundredths)),
        (yuan, tenths, hundredths) => [part(yuan, '元'), part(tenths, '角'), part(hundredths, '分')].concat(),
    }
}

/// A party's details. `name` stands in for a registered name that was not entered.
pub(super) fn profile(profile: Option<&BillingProfile>, name: &str) -> Rows {
    let BillingProfile { legal_name, tax_number, address, bank_name, bank_account, .. } =
        profile.cloned().unwrap_or_default();
    vec![
        (
            bilingual(msg!("label-advice-name", "Name")),
            if legal_name.is_empty() { name.to_owned() } else { legal_name },
        ),
        (bilingual(msg!("label-advice-tax-number", "Tax number")), tax_number),
        (bilingual(msg!("label-advice-address", "Address")), address),
        (bilingual(msg!("label-advice-bank", "Bank")), bank_name),
        (bilingual(msg!("label-advice-account", "Account number")), bank_account),
    ]
}

/// The issuer and the company, each with its heading.
pub(super) fn parties(statement: &Statement, advice: &PaymentAdvice) -> [(&'static str, Rows); 2] {
    [
        (bilingual(msg!("label-advice-issuer", "Issuer")), profile(advice.issuer.as_ref(), "")),
        (
            bilingual(msg!("label-advice-company", "Company")),
            profile(advice.company.as_ref(), &statement.name),
        ),
    ]
}

/// Who pays how much by when.
pub(super) fn terms(statement: &Statement, advice: &PaymentAdvice) -> Rows {
    let direction = match advice.payable_fen {
        0 => bilingual(msg!("label-advice-nothing", "To pay on this statement")),
        ..0 => bilingual(msg!("label-advice-alliance-pays", "The alliance pays")),
        1.. => bilingual(msg!("label-advice-company-pays", "You pay the alliance")),
    };
    let if_payable = |text: String| if advice.payable_fen == 0 { String::new() } else { text };
    let taxed = |it: &MemberInvoiceRate| {
        format!("{} × {} = {}", percent(it.vat_bp), decimal(it.net_fen, 2), decimal(it.vat_fen, 2))
    };
    // A member with its own rate needs that one for its invoice, not the buyers'.
    let rates = match &statement.invoice {
        Some(invoice) => invoice.rates.iter().map(taxed).collect::<Vec<_>>().join("; "),
        None => advice.vat_bp.iter().copied().map(percent).collect::<Vec<_>>().join(", "),
    };
    let id = statement.account.as_ref().map_or("", |account| account.id.as_str());
    let mut rows = vec![
        (
            bilingual(msg!("label-advice-set-off", "Set-off")),
            if advice.set_off_fen == 0 {
                String::new()
            } else {
                decimal(advice.set_off_fen.saturating_neg(), 2)
            },
        ),
        (direction, decimal(advice.payable_fen.saturating_abs(), 2)),
        (
            bilingual(msg!("label-advice-capitals", "In capitals")),
            format!("人民币{}", in_capitals(advice.payable_fen.unsigned_abs())),
        ),
        (bilingual(msg!("label-advice-due", "Due date")), if_payable(advice.due_date.clone())),
        (
            bilingual(msg!("label-advice-reference", "Payment reference")),
            if_payable(format!("{} {id}", statement.month)),
        ),
        (bilingual(msg!("label-advice-vat-rate", "VAT rate")), rates),
    ];
    rows.retain(|(_, value)| !value.is_empty());
    rows
}

/// A statement's payment terms and parties as labels and texts, without the empty ones.
pub fn payment_details(statement: &Statement, language: Language) -> Vec<(String, String)> {
    let Some(advice) = &statement.advice else { return Vec::new() };
    let terms =
        terms(statement, advice).into_iter().map(|(label, value)| (language.choose(label).to_owned(), value));
    let parties = parties(statement, advice).into_iter().flat_map(|(party, rows)| {
        rows.into_iter().map(move |(label, value)| {
            (format!("{} · {}", language.choose(party), language.choose(label)), value)
        })
    });
    terms.chain(parties).filter(|(_, value)| !value.is_empty()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn capitals() {
        for (fen, words) in [
            (0, "零元整"),
            (5, "伍分"),
            (1000, "壹拾元整"),
            (140_950, "壹仟肆佰零玖元伍角"),
            (600_714, "陆仟零柒元壹角肆分"),
            (1_640_902, "壹万陆仟肆佰零玖元零贰分"),
            (10_000_000_100, "壹亿零壹元整"),
        ] {
            assert_eq!(in_capitals(fen), words);
        }
    }
}
