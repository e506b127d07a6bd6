//! A time and a price from a blank alone. Both grow with its *size*: its volume to the power 2/3, in cm².
//!
//! `docs/benchmarks.md` has the accuracy.

use crate::capacity::registry::Size;

/// Loading one piece.
const HANDLING_MS: i64 = 30_000;
/// Cutting aluminium.
const CUTTING_MS_PER_CM2: i64 = 24_000;
const RATE_FEN_PER_HOUR: i64 = 12_000;
/// Setting up for any lot.
const LOT_FEN: i64 = 2000;
/// Programming, fixtures and the first piece. This constant was fitted to public prices.
const LOT_FEN_PER_CM2: i64 = 550;
/// Longer parts need machines at other rates.
const EDGE_MAX_MM: u32 = 1000;
/// A blank with less of a solid one's mass is a tube, a profile or a casting.
const SOLID_MIN_PERCENT: i64 = 65;

/// Typical values of a group in the catalogue.
struct Material {
    id: &'static str,
    /// Cutting time, relative to aluminium.
    time_percent: i64,
    mg_per_cm3: i64,
    fen_per_kg: i64,
}

const MATERIALS: [Material; 7] = [
    Material { id: "aluminium", time_percent: 100, mg_per_cm3: 2700, fen_per_kg: 3000 },
    Material { id: "plastic", time_percent: 80, mg_per_cm3: 1300, fen_per_kg: 4000 },
    Material { id: "copper", time_percent: 120, mg_per_cm3: 8700, fen_per_kg: 7000 },
    Material { id: "cast-iron", time_percent: 160, mg_per_cm3: 7200, fen_per_kg: 800 },
    Material { id: "steel", time_percent: 200, mg_per_cm3: 7850, fen_per_kg: 600 },
    Material { id: "stainless-steel", time_percent: 300, mg_per_cm3: 7930, fen_per_kg: 2200 },
    Material { id: "titanium", time_percent: 500, mg_per_cm3: 4500, fen_per_kg: 25_000 },
];

/// Why a blank has no estimate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoIndication {
    /// The formula has no values for its material.
    Material,
    /// It is too light to be solid.
    NotSolid,
    /// It is too long.
    TooLarge,
}

/// What a piece is cut from.
#[derive(Clone, Copy, Debug)]
pub struct Blank<'a> {
    /// The catalogue ids of its material.
    pub material_ids: &'a [String],
    /// Its outer size.
    pub size: Size,
    /// It is a round bar.
    pub is_round: bool,
    /// Its mass, if that is stated.
    pub mass_g: Option<u64>,
}

/// What the formula gives for a blank.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Estimate {
    /// The run time of one piece, over all operations.
    pub piece_ms: i64,
    /// What a lot costs, whatever its quantity.
    pub lot_fen: i64,
    /// What one blank costs.
    pub material_fen: i64,
}

impl Estimate {
    /// The price of setup and machining.
    pub fn work_fen(&self, quantity: i64) -> i64 {
        self.lot_fen + self.piece_ms * RATE_FEN_PER_HOUR / 3600 * quantity / 1000
    }
}

impl Blank<'_> {
    /// Applies the formula.
    pub fn estimate(&self) -> Result<Estimate, NoIndication> {
        let is_named = |material: &&Material| self.material_ids.iter().any(|id| id == material.id);
        let material = MATERIALS.iter().find(is_named).ok_or(NoIndication::Material)?;
        let volume_mm3 = self.volume_mm3().ok_or(NoIndication::TooLarge)?;

        let solid_mg = volume_mm3 * material.mg_per_cm3 / 1000;
        let least_g = solid_mg * SOLID_MIN_PERCENT / 100_000;
        if self.mass_g.is_some_and(|mass_g| mass_g < least_g as u64) {
            return Err(NoIndication::NotSolid);
        }

        let size_mm2 = cube_root(volume_mm3 * volume_mm3);
        Ok(Estimate {
            piece_ms: HANDLING_MS + CUTTING_MS_PER_CM2 * size_mm2 * material.time_percent / 10_000,
            lot_fen: LOT_FEN + LOT_FEN_PER_CM2 * size_mm2 / 100,
            material_fen: solid_mg * material.fen_per_kg / 1_000_000,
        })
    }

    fn volume_mm3(&self) -> Option<i64> {
        let edges = [self.size.x_mm, self.size.y_mm, self.size.z_mm];
        if edges.iter().any(|edge| *edge > EDGE_MAX_MM) {
            return None;
        }

        // 355 / 452 is π / 4.
        let block: i64 = edges.into_iter().map(i64::from).product();
        Some(if self.is_round { block * 355 / 452 } else { block })
    }
}

/// The cube root of a value below 2⁶⁰, rounded down.
fn cube_root(value: i64) -> i64 {
    let mut root = 0_i64;
    for bit in (0..20).rev() {
        let larger = root + (1 << bit);
        if larger.pow(3) <= value {
            root = larger;
        }
    }
    root
}
