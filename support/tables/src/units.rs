//! Units in column headers.

use crate::text::fold;

/// What a column's numbers measure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Dimension {
    Time,
    Length,
    Tolerance,
    Mass,
    Money,
    Rate,
    Power,
    Count,
    Ratio,
}

/// What a header says about the unit of its column.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Unit {
    /// The unit as the value parsers read it; empty if the header has none.
    pub symbol: &'static str,
    /// The values are per lot and not per piece.
    pub per_lot: bool,
    /// The unit cannot be used, such as inches or pieces per hour.
    pub unsupported: bool,
}

/// The words of units, each with its standard form.
const WORDS: &[(&str, &str)] = &[
    ("ms", "ms 毫秒"),
    ("s", "s sec secs second seconds 秒 秒钟"),
    ("min", "min mins minute minutes 分 分钟"),
    ("h", "h hr hrs hour hours 时 小时"),
    ("d", "d day days 天 日 天数"),
    ("w", "w watt watts 瓦"),
    ("week", "week weeks 周"),
    ("kw", "kw 千瓦"),
    ("um", "um μm micron microns 微米"),
    ("丝", "丝"),
    ("mm", "mm 毫米"),
    ("cm", "cm 厘米"),
    ("m", "m 米"),
    ("g", "g 克"),
    ("kg", "kg kgs 千克 公斤"),
    ("t", "t 吨"),
    ("元", "cny rmb yuan ¥ 元 人民币"),
    ("万", "万 万元 万件"),
    ("%", "%"),
    ("piece", "pc pcs piece pieces part unit ea each 件 个 只 单件 台"),
    ("lot", "lot batch 批 整批 批次"),
    ("", "per in 每 单位"),
    (
        "?",
        "inch inches lb lbs oz thou ft usd eur gbp jpy hkd fen $ € £ 英寸 磅 斤 美元 欧元 港币 千件 千元 班 shift 工作日 workdays",
    ),
];

/// The standard forms of the words of a text; None for an unknown word.
fn words(text: &str) -> Vec<Option<&'static str>> {
    let all =
        || WORDS.iter().flat_map(|(standard, names)| names.split(' ').map(move |name| (*standard, name)));
    let mut found = Vec::new();
    let mut rest = text;
    while let Some(first) = rest.chars().next() {
        let latin = |c: char| c.is_ascii_alphabetic() || c == 'μ';
        let (word, length) = if latin(first) {
            let length = rest.find(|c| !latin(c)).unwrap_or(rest.len());
            (all().find(|(_, name)| *name == &rest[..length]), length)
        } else {
            let word = all().filter(|(_, name)| rest.starts_with(name)).max_by_key(|(_, name)| name.len());
            (word, word.map_or(first.len_utf8(), |(_, name)| name.len()))
        };
        match word {
            // Not the "in" of "mass in kg".
            Some((_, "in")) if rest.len() == length => found.push(Some("?")),
            Some(("", _)) => {}
            Some((standard, _)) => found.push(Some(standard)),
            // A number after a unit changes it: min/100 pcs.
            None if first.is_ascii_digit() && found.iter().any(Option::is_some) => found.push(Some("?")),
            None if first.is_alphanumeric() => found.push(None),
            None => {}
        }
        rest = &rest[length..];
    }
    found
}

/// Whether a text is a unit and nothing else.
pub(crate) fn is_unit(text: &str) -> bool {
    text.len() < 40 && words(&fold(text)).iter().all(Option::is_some)
}

impl Unit {
    /// The unit in a part of a header. Other words in it, such as "required", are ignored.
    pub fn read(text: &str, dimension: Dimension) -> Self {
        use Dimension as D;
        let words = words(&fold(text));
        let known: Vec<&'static str> = words.iter().flatten().copied().collect();
        let symbol = match (dimension, &known[..]) {
            (_, []) | (D::Time, ["piece" | "lot"]) | (D::Count | D::Mass, ["piece"]) | (D::Money, ["元"]) => {
                Some("")
            }
            (D::Time, [unit] | [unit, "piece" | "lot"]) => match *unit {
                "m" => Some("min"),
                "ms" | "s" | "min" | "h" | "d" | "week" => Some(*unit),
                _ => None,
            },
            (D::Time, ["piece" | "lot", unit @ ("s" | "min" | "h")])
                if !text.contains('/') && !fold(text).starts_with("p") =>
            {
                Some(*unit)
            }
            // The W and H of "L x W x H, mm" are not units.
            (D::Length, ["w", "h"]) => Some(""),
            (D::Length, [unit @ ("mm" | "cm" | "m")] | ["w", "h", unit @ ("mm" | "cm" | "m")])
            | (D::Tolerance, [unit @ ("um" | "mm" | "丝")])
            | (D::Mass, [unit @ ("g" | "kg" | "t")] | [unit @ ("g" | "kg" | "t"), "piece"])
            | (D::Money | D::Count, [unit @ "万"])
            | (D::Power, [unit @ ("w" | "kw")])
            | (D::Ratio, [unit @ "%"])
            | (
                D::Rate,
                [unit @ ("h" | "min")] | ["元", unit @ ("h" | "min")] | ["元", "piece", unit @ "h"],
            ) => Some(*unit),
            (D::Rate, ["元"]) => Some(""),
            _ => None,
        };
        Self { symbol: symbol.unwrap_or(""), per_lot: known.contains(&"lot"), unsupported: symbol.is_none() }
    }
}
