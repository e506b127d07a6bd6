//! Name matching: lookup keys, compound material names, and suggestions.
//!
//! [`key`] and [`material`] are inputs to replay from format 16 on. A change to either needs a new format.

use super::{Item, Section};
use unicode_normalization::UnicodeNormalization as _;

/// Longer text is no name and is not examined, bytes.
const TEXT_BYTES_MAX: usize = 160;
/// Most suggestions for one name.
const SUGGESTIONS_MAX: usize = 3;
/// Standards that may precede a grade, as in "AISI 1045", "SUS304" and "EN AW-6061".
const STANDARDS: [&str; 12] =
    ["a", "aa", "aisi", "astm", "aw", "din", "en", "enaw", "gb", "jis", "sae", "sus"];
/// Stock forms and conditions that may follow a material's name.
const SUFFIXES: &str = "# 号 板 棒 管 料 材 件 圆 圆棒 型材 锻件 铸件 合金 调质 正火 退火 淬火 热轧 冷轧 冷拉 \
                        bar rod round plate sheet tube alloy annealed hardened";

/// The form in which names are compared: NFKC, lower case, without spaces, hyphens, underscores and brackets.
pub fn key(text: &str) -> String {
    let is_ignored = |c: char| {
        matches!(c, ' ' | '\t' | '-' | '_' | '(' | ')' | '\u{200b}' | '\u{2010}'..='\u{2015}' | '\u{2212}')
    };
    if text.is_ascii() {
        return text.chars().filter(|c| !is_ignored(*c)).map(|c| c.to_ascii_lowercase()).collect();
    }
    let mut key = String::with_capacity(text.len());
    for c in text.nfkc().filter(|c| !is_ignored(*c)) {
        // Latin, Greek and Cyrillic only: other scripts still gain case mappings with new compilers.
        if c < '\u{530}' {
            key.extend(c.to_lowercase());
        } else {
            key.push(c);
        }
    }
    key
}

/// The key of `text`, unless it is empty or too long to be a name.
pub(super) fn bounded_key(text: &str) -> Option<String> {
    (text.len() <= TEXT_BYTES_MAX).then(|| key(text)).filter(|key| (1..=TEXT_BYTES_MAX).contains(&key.len()))
}

/// The material that `key` names: a listed name, optionally with a standard or one of its groups before it, and with a
/// temper, a stock form or one of its groups after it.
pub(super) fn material<'a>(materials: &'a Section, key: &str) -> Option<&'a Item> {
    if let Some(item) = materials.get(key) {
        return Some(item);
    }
    let cuts: Vec<usize> = key.char_indices().map(|(at, _)| at).chain([key.len()]).collect();
    // The most specific reading wins: "黄铜H62" is the grade H62, not brass in a temper.
    let mut best: Option<(usize, &Item)> = None;
    for (i, &start) in cuts.iter().enumerate() {
        let head = &key[..start];
        let is_neutral = head.is_empty() || STANDARDS.contains(&head);
        let group = materials.get(head);
        if !is_neutral && group.is_none() {
            continue;
        }
        for &end in cuts[i + 1..].iter().rev() {
            let name = &key[start..end];
            let Some(item) = materials.get(name) else { continue };
            let lineage: Vec<&Item> = materials.lineage(item).collect();
            let head_fits = match group {
                Some(group) => lineage[1..].contains(&group),
                // A standard precedes a designation, not a word: "apc" is not PC.
                None => head.is_empty() || name.contains(|c: char| c.is_ascii_digit()),
            };
            if head_fits
                && is_qualifier(materials, &lineage, name, &key[end..])
                && best.is_none_or(|(depth, _)| lineage.len() > depth)
            {
                best = Some((lineage.len(), item));
            }
        }
    }
    best.map(|(_, item)| item)
}

/// Whether `tail` only qualifies `name`, whose item and groups are `lineage`.
fn is_qualifier(materials: &Section, lineage: &[&Item], name: &str, tail: &str) -> bool {
    let is_steel = lineage.iter().any(|item| item.id.ends_with("steel"));
    let is_word = |at: usize, word: &str| {
        let is_temper = word.strip_prefix(['t', 'h']).is_some_and(|digits| {
            (1..=5).contains(&digits.len()) && digits.bytes().all(|b| b.is_ascii_digit())
        });
        // As in Q235B, 316L and 6061-O.
        let is_variant = at == 0
            && name.ends_with(|c: char| c.is_ascii_digit())
            && matches!(word.as_bytes(), [letter] if letter.is_ascii_lowercase());
        (is_temper && !is_steel)
            || is_variant
            || (is_steel && matches!(word, "钢" | "steel"))
            || SUFFIXES.split(' ').any(|suffix| suffix == word)
            || (word != name && materials.get(word).is_some_and(|item| lineage.contains(&item)))
    };
    // Byte offsets up to which the tail is a sequence of such words.
    let mut reached = vec![0];
    for end in tail.char_indices().map(|(at, c)| at + c.len_utf8()) {
        if reached.iter().any(|&at| is_word(at, &tail[at..end])) {
            reached.push(end);
        }
    }
    reached.last() == Some(&tail.len())
}

/// The names closest to `text`, best first. Each candidate is a list of synonyms, of which at most one is suggested.
pub(crate) fn closest<'a, Synonyms>(text: &str, candidates: impl Iterator<Item = Synonyms>) -> Vec<String>
where
    Synonyms: IntoIterator<Item = &'a String>,
{
    let Some(asked) = bounded_key(text) else { return Vec::new() };
    let length = asked.chars().count();
    // Two Chinese characters or three letters are enough to recognise a name inside another.
    let is_part =
        |part: &str, of: &str| part.len() >= if part.is_ascii() { 3 } else { 6 } && of.contains(part);
    let scored = |name: &'a String| {
        let known = key(name);
        let distance = strsim::osa_distance(&asked, &known);
        let is_typo = distance * 3 <= length.max(known.chars().count());
        (is_typo || is_part(&known, &asked) || is_part(&asked, &known)).then_some((distance, name))
    };
    let best =
        |synonyms: Synonyms| synonyms.into_iter().filter_map(scored).min_by_key(|(distance, _)| *distance);
    let mut found: Vec<(usize, &String)> = candidates.filter_map(best).collect();
    found.sort_by_key(|(distance, _)| *distance);
    let mut names: Vec<String> = Vec::new();
    for (_, name) in found {
        if names.len() < SUGGESTIONS_MAX && names.iter().all(|other| key(other) != key(name)) {
            names.push(name.clone());
        }
    }
    names
}
