//! The numbers that shops give their steps.

use crate::text::fold;
use crate::values::{self, Rounding};

/// A step number, such as `10`, `0010`, `OP10` or `10.5`, in thousandths.
pub(crate) fn number(text: &str) -> Option<u64> {
    let text = fold(text);
    let bare = ["op", "step", "工序", "第", "#"]
        .iter()
        .fold(text.as_str(), |text, word| text.trim_start_matches(word));
    values::scaled(bare.trim_matches([' ', '-', '序', '道']), 1000, Rounding::Exact)
}
