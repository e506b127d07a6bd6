//! A mesh that is small enough to send to a phone.

use crate::vector::{Bounds, Vector, sub};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde::{Serialize, Serializer};
use std::collections::HashMap;

const VERTICES_MAX: usize = 40_000;

/// An indexed mesh. In JSON, each list is little-endian 16-bit integers in Base64.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Preview {
    /// Vertices, scaled so that the longest side spans 0 to 65,535.
    #[serde(serialize_with = "packed")]
    pub positions: Vec<[u16; 3]>,
    /// Indices into `positions`.
    #[serde(serialize_with = "packed")]
    pub triangles: Vec<[u16; 3]>,
}

impl Preview {
    /// Merges the vertices in each cell of a grid, which grows coarser until few enough are left.
    pub(super) fn of(triangles: &[[Vector; 3]]) -> Self {
        let bounds = Bounds::of(triangles.iter().flatten().copied());
        let scale = f64::from(u16::MAX) / bounds.size().into_iter().fold(0.0, f64::max);
        let clustered = |cell_bits: u16| {
            let (mut mesh, mut cells) = (Preview::default(), HashMap::new());
            for triangle in triangles {
                let [a, b, c] = triangle.map(|point| {
                    let position = sub(point, bounds.low).map(|value| (value * scale).round() as u16);
                    *cells.entry(position.map(|value| value >> cell_bits)).or_insert_with(|| {
                        mesh.positions.push(position);
                        (mesh.positions.len() - 1) as u16
                    })
                });
                if a != b && b != c && c != a {
                    mesh.triangles.push([a, b, c]);
                }
                if mesh.positions.len() > VERTICES_MAX || mesh.triangles.len() > 3 * VERTICES_MAX {
                    return None;
                }
            }
            Some(mesh)
        };
        (0..16).find_map(clustered).unwrap_or_default()
    }
}

fn packed<S: Serializer>(values: &[[u16; 3]], serializer: S) -> Result<S::Ok, S::Error> {
    let bytes: Vec<u8> = values.iter().flatten().flat_map(|value| value.to_le_bytes()).collect();
    serializer.serialize_str(&STANDARD.encode(bytes))
}
