//! The smallest block and bar around a set of points.
//!
//! For each likely axis, the points are projected along it; rotating calipers give the smallest rectangle around their hull, and
//! Welzl's algorithm the smallest circle. The result always encloses the points, but is not a proven minimum.

use crate::vector::{Vector, add, cross, dot, scale, unit};
use serde::Serialize;
use std::collections::BTreeMap;

/// How many of the faces' directions are tried, by area.
const DIRECTIONS: usize = 16;
/// How many of the best blocks are turned further about their other axes, and how often.
const REFINED: usize = 3;
const ROUNDS_MAX: usize = 8;

type Point = [f64; 2];

/// A cylinder.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub struct Bar {
    /// Its diameter.
    pub diameter_mm: f64,
    /// Its length.
    pub length_mm: f64,
}

impl Bar {
    pub(super) fn volume(&self) -> f64 {
        std::f64::consts::FRAC_PI_4 * self.diameter_mm.powi(2) * self.length_mm
    }
}

#[derive(Clone, Copy)]
pub(super) struct Block {
    /// Longest first.
    pub(super) edges: Vector,
    /// The two axes that the calipers found.
    sides: [Vector; 2],
}

impl Block {
    pub(super) fn volume(&self) -> f64 {
        self.edges.iter().product()
    }

    /// A slightly smaller block that lies askew is no use to a machinist.
    fn beats(&self, other: &Block) -> bool {
        self.volume() < 0.995 * other.volume()
    }
}

/// `axes` are the faces' directions with their areas.
pub(super) fn search(points: &[Vector], axes: &[(Vector, f64)]) -> (Block, Bar) {
    let mut bar = Bar { diameter_mm: f64::INFINITY, length_mm: f64::INFINITY };
    let mut fit = |axis: Vector| {
        let (block, round) = around(points, axis);
        if round.volume() < 0.999 * bar.volume() {
            bar = round;
        }
        block
    };
    let better = |best: Block, next: Block| if next.beats(&best) { next } else { best };
    let mut blocks: Vec<Block> = directions(axes).map(&mut fit).collect();
    let mut best = blocks.iter().copied().fold(blocks[0], better);
    blocks.sort_by(|a, b| a.volume().total_cmp(&b.volume()));
    for mut block in blocks.into_iter().take(REFINED) {
        for _ in 0..ROUNDS_MAX {
            let turned = block.sides.map(&mut fit).into_iter().fold(block, better);
            if !turned.beats(&block) {
                break;
            }
            block = turned;
        }
        best = better(best, block);
    }
    (best, bar)
}

/// The directions with the most area, then the file's axes.
fn directions(axes: &[(Vector, f64)]) -> impl Iterator<Item = Vector> {
    let mut groups = BTreeMap::new();
    for (axis, area) in axes {
        let cell = axis.map(|value| (value * 2000.0).round() as i64);
        groups.entry(cell.max(cell.map(i64::saturating_neg))).or_insert((*axis, 0.0)).1 += area;
    }
    let mut groups: Vec<(Vector, f64)> = groups.into_values().collect();
    groups.sort_by(|a, b| b.1.total_cmp(&a.1));
    groups.into_iter().take(DIRECTIONS).map(|(axis, _)| unit(axis)).chain([
        [1.0, 0.0, 0.0],
        [0.0, 1.0, 0.0],
        [0.0, 0.0, 1.0],
    ])
}

fn span(values: impl Iterator<Item = f64>) -> f64 {
    let (low, high) =
        values.fold((f64::MAX, f64::MIN), |(low, high), value| (low.min(value), high.max(value)));
    high - low
}

fn around(points: &[Vector], axis: Vector) -> (Block, Bar) {
    let u = unit(cross(axis, if axis[0].abs() < 0.7 { [1.0, 0.0, 0.0] } else { [0.0, 1.0, 0.0] }));
    let v = cross(axis, u);
    let height = span(points.iter().map(|point| dot(*point, axis)));
    let hull = hull(points.iter().map(|point| [dot(*point, u), dot(*point, v)]));
    let mut best = Block { edges: [f64::INFINITY; 3], sides: [u, v] };
    for (from, to) in hull.iter().zip(hull.iter().cycle().skip(1)) {
        let (sin, cos) = (to[1] - from[1]).atan2(to[0] - from[0]).sin_cos();
        let width = span(hull.iter().map(|[x, y]| x * cos + y * sin));
        let depth = span(hull.iter().map(|[x, y]| y * cos - x * sin));
        if width * depth * height < best.volume() {
            let side = add(scale(u, cos), scale(v, sin));
            best = Block { edges: [width, depth, height], sides: [side, cross(axis, side)] };
        }
    }
    best.edges.sort_by(|a, b| b.total_cmp(a));
    (best, Bar { diameter_mm: 2.0 * enclosing_radius(hull), length_mm: height })
}

/// The convex hull by Andrew's monotone chain, on a grid of 0.1 µm so that the arithmetic is exact.
fn hull(points: impl Iterator<Item = Point>) -> Vec<Point> {
    const PER_MM: f64 = 1e4;
    let mut points: Vec<(i64, i64)> =
        points.map(|[x, y]| ((x * PER_MM) as i64, (y * PER_MM) as i64)).collect();
    points.sort_unstable();
    points.dedup();
    let mut hull = Vec::new();
    for _ in 0..2 {
        let mut chain: Vec<(i64, i64)> = Vec::new();
        for &c in &points {
            while let [.., a, b] = chain[..]
                && i128::from(b.0 - a.0) * i128::from(c.1 - a.1)
                    <= i128::from(b.1 - a.1) * i128::from(c.0 - a.0)
            {
                chain.pop();
            }
            chain.push(c);
        }
        hull.extend(chain.iter().skip(1).map(|(x, y)| [*x as f64 / PER_MM, *y as f64 / PER_MM]));
        points.reverse();
    }
    hull
}

fn enclosing_radius(mut points: Vec<Point>) -> f64 {
    // The algorithm takes linear time only in a random order.
    points.sort_by_key(|[x, y]| {
        (x.to_bits() ^ y.to_bits().rotate_left(29)).wrapping_mul(0x9e37_79b9_7f4a_7c15)
    });
    let distance = |a: Point, b: Point| (a[0] - b[0]).hypot(a[1] - b[1]);
    let is_outside = |point: Point, (centre, radius): (Point, f64)| distance(point, centre) > radius + 1e-5;
    let mut circle = ([0.0; 2], -1.0);
    for (i, &a) in points.iter().enumerate() {
        if !is_outside(a, circle) {
            continue;
        }
        circle = (a, 0.0);
        for (j, &b) in points[..i].iter().enumerate() {
            if !is_outside(b, circle) {
                continue;
            }
            circle = ([a[0].midpoint(b[0]), a[1].midpoint(b[1])], distance(a, b) / 2.0);
            for &c in &points[..j] {
                if is_outside(c, circle) {
                    let centre = circumcentre(a, b, c);
                    circle = (centre, distance(centre, a));
                }
            }
        }
    }
    points.iter().map(|point| distance(*point, circle.0)).fold(0.0, f64::max)
}

fn circumcentre(a: Point, b: Point, c: Point) -> Point {
    let ([bx, by], [cx, cy]) = ([b[0] - a[0], b[1] - a[1]], [c[0] - a[0], c[1] - a[1]]);
    let (b2, c2, divisor) = (bx * bx + by * by, cx * cx + cy * cy, 2.0 * (bx * cy - by * cx));
    [a[0] + (cy * b2 - by * c2) / divisor, a[1] + (bx * c2 - cx * b2) / divisor]
}
