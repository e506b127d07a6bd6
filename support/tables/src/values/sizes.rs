//! Work envelopes and workpieces: boxes and round stock.

use super::expected;
use super::numbers::{Rounding, number, scaled};
use super::{skip, take};
use crate::text::fold;
use millpool_messages::Message;
use millpool_proto::v1::{Order, Size};

const DIAMETER: [&str; 9] = ["φ", "ϕ", "ф", "ø", "⌀", "∅", "d", "dia", "直径"];
const LABELS: [&str; 9] = ["x", "y", "z", "l", "w", "h", "长", "宽", "高"];
const UNITS: [(&str, u64); 6] = [("mm", 1), ("毫米", 1), ("cm", 10), ("厘米", 10), ("m", 1000), ("米", 1000)];

/// A work envelope, X Y Z as written. Fractions of a millimetre are rounded down.
pub fn size(text: &str) -> Result<Size, Message> {
    let [x_mm, y_mm, z_mm] = edges(&fold(text), Rounding::Down).ok_or_else(expected::size)?;
    Ok(Size { x_mm, y_mm, z_mm })
}

/// The box around a workpiece, longest edge first. Fractions of a millimetre are rounded up.
pub fn workpiece(text: &str) -> Result<Size, Message> {
    let mut edges = edges(&fold(text), Rounding::Up).ok_or_else(expected::size)?;
    edges.sort_unstable();
    let [z_mm, y_mm, x_mm] = edges;
    Ok(Size { x_mm, y_mm, z_mm })
}

/// The outer diameter of round stock, rounded up as in [`workpiece`]; 0 for any other text.
pub fn diameter_mm(text: &str) -> u32 {
    let text = fold(text);
    edges(&text, Rounding::Up)
        .filter(|_| DIAMETER.iter().any(|mark| text.contains(mark)))
        .map_or(0, |[diameter, ..]| diameter)
}

/// The diameter and length of an order's stock, if it is round.
pub fn round_stock(order: &Order) -> Option<(u32, u32)> {
    let (diameter, Size { x_mm, y_mm, z_mm }) = (order.details.as_ref()?.diameter_mm, order.size?);
    let mut edges = [x_mm, y_mm, z_mm];
    edges.sort_by_key(|edge| *edge != diameter);
    (diameter > 0 && edges[1] == diameter).then_some((diameter, edges[2]))
}

fn edges(mut rest: &str, rounding: Rounding) -> Option<[u32; 3]> {
    let mut written = Vec::new();
    while !rest.is_empty() && written.len() < 3 {
        let separated = !written.is_empty() && skip(&mut rest, &["x", "×", "✕", "*", "/"]);
        let round = skip(&mut rest, &DIAMETER);
        let labelled = skip(&mut rest, &LABELS);
        if labelled {
            skip(&mut rest, &[":", "="]);
        }
        if !(written.is_empty() || separated || labelled) {
            return None;
        }
        written.push((round, number(&mut rest), take(&mut rest, &UNITS)));
    }
    // A unit after the last edge applies to the edges that have none.
    let last_unit = written.last().filter(|_| rest.is_empty())?.2.unwrap_or(1);
    let mm = |&(round, number, unit): &(bool, &str, Option<u64>)| {
        let mm = u32::try_from(scaled(number, unit.unwrap_or(last_unit), rounding)?).ok()?;
        (mm > 0).then_some((round, mm))
    };
    match written.iter().map(mm).collect::<Option<Vec<_>>>()?[..] {
        [(false, x), (false, y), (false, z)] => Some([x, y, z]),
        [(true, diameter), (false, length)] | [(false, length), (true, diameter)] => {
            Some([diameter, diameter, length])
        }
        // A tube: outer diameter, then the wall or the inner diameter, then the length.
        [(true, outer), (_, inner), (false, length)] if inner < outer => Some([outer, outer, length]),
        _ => None,
    }
}
