//! Volume, enclosing block and bar, stock and a preview from a STEP file.
//!
//! `stepmesh` parses the file and triangulates each face. Its own whole-solid reader is not used: it refuses a part for one
//! imprecise edge, and needs a very fine mesh for an accurate volume.

mod archive;
mod enclosure;
mod face;
mod preview;
mod projector;
mod shells;
mod solid;
mod structure;
mod syntax;

pub use enclosure::Bar;
pub use preview::Preview;

use crate::vector::{Vector, length, rounded, sub};
use crate::{File, Progress, Warning};
use millpool_messages::{Message, msg};
use serde::Serialize;
use solid::{Solid, check_triangles};
use structure::Structure;

/// The default machining allowance on each side, mm.
pub const ALLOWANCE_MM: f64 = 2.0;
/// The share of the volume that may be in doubt without a warning.
const DOUBT_MAX: f64 = 0.005;

/// The measurements of all solids in a file together.
#[derive(Clone, Debug, Serialize)]
pub struct Model {
    /// The number of solids, counting every instance.
    pub solids: usize,
    /// The file places several components.
    pub assembly: bool,
    /// The volume.
    pub volume_mm3: f64,
    /// The smallest enclosing block that was found, longest edge first.
    pub box_mm: [f64; 3],
    /// The smallest enclosing cylinder that was found.
    pub bar: Bar,
    /// The bar has less volume than the block.
    pub round: bool,
    /// Geometry is missing or damaged, so the figures may be wrong.
    pub incomplete: bool,
    /// What the reader should know.
    pub warnings: Vec<Warning>,
    /// A mesh to display.
    #[serde(skip)]
    pub preview: Preview,
}

/// Raw material in whole millimetres.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub struct Stock {
    /// Length, width and height. A bar's last two are its diameter.
    pub size_mm: [f64; 3],
    /// The volume.
    pub volume_mm3: f64,
}

impl Model {
    /// The smaller of block and bar, with an allowance on each side.
    pub fn stock(&self, allowance_mm: f64) -> Stock {
        let Bar { diameter_mm, length_mm } = self.bar;
        let (edges, fill) = match self.round {
            true => ([length_mm, diameter_mm, diameter_mm], std::f64::consts::FRAC_PI_4),
            false => (self.box_mm, 1.0),
        };
        // A hundredth of a millimetre is noise, and must not cost a whole one.
        let size_mm = edges.map(|edge| (edge + 2.0 * allowance_mm - 0.01).ceil().max(1.0));
        Stock { size_mm, volume_mm3: rounded(fill * size_mm.iter().product::<f64>()) }
    }
}

/// Measures the solids and closed surfaces of a STEP file, which may be compressed. Open surfaces, curves and annotations are ignored.
pub fn measure(file: &File, progress: Progress) -> Result<Model, Message> {
    file.check()?;
    let unpacked = file.is_archive().then(|| archive::unpack(file)).transpose()?;
    let Structure { bodies, components, missing, surface_bodies, open_size_mm } =
        Structure::read(&unpacked.as_ref().unwrap_or(file).bytes)?;
    let faces: usize = bodies.iter().flat_map(|(brep, _)| &brep.shells).map(|shell| shell.faces.len()).sum();
    let (mut all, mut solids, mut done) = (Solid::default(), 0, 0.0);
    let (mut volumes, mut surfaces) = (Vec::new(), 0_usize);
    for (brep, placements) in &bodies {
        let solid = Solid::mesh(brep, &mut || {
            done += 1.0;
            progress(0.1 + 0.8 * done / faces as f64);
        })?;
        if !surface_bodies.contains(&brep.id) {
            volumes.push(solid.volume);
        } else if volumes.iter().any(|volume| (solid.volume / volume - 1.0).abs() < 1e-4) {
            // Some exporters write a solid a second time, as surfaces.
            continue;
        } else {
            surfaces += placements.len();
        }
        for placement in placements {
            check_triangles(all.triangles.len() + solid.triangles.len())?;
            let place = |point: Vector| placement.apply(point);
            all.triangles.extend(solid.triangles.iter().map(|triangle| triangle.map(place)));
            all.points.extend(solid.points.iter().copied().map(place));
            all.axes
                .extend(solid.axes.iter().map(|(axis, area)| (sub(place(*axis), place([0.0; 3])), *area)));
            all.volume += solid.volume;
            all.doubt += solid.doubt;
            solids += 1;
        }
    }
    if !(1e-9..1e18).contains(&all.volume) || !all.points.iter().flatten().all(|value| value.abs() < 1e12) {
        return Err(structure::no_solid());
    }
    let (block, bar) = enclosure::search(&all.points, &all.axes);
    let is_doubtful = all.doubt > DOUBT_MAX * all.volume || all.volume > 1.02 * block.volume();
    let assembly = components + missing > 1;
    // Closed surfaces beside solids may be only construction geometry.
    let is_mixed = surfaces > 0 && surfaces < solids;
    let remarks = [
        is_mixed.then(|| msg!("step-surface-bodies", "closed surface bodies are measured together with the solids: {count}; check that they belong to the part", count = surfaces)),
        (open_size_mm > 1.1 * length(block.edges)).then(|| msg!("step-surfaces-left-out", "open surfaces reach beyond the solids and are left out; if they belong to the part, export it as one solid")),
        assembly.then(|| msg!("step-assembly", "this is an assembly of {solids} solids, measured together; export each part to be made by itself", solids)),
        (!assembly && !is_mixed && solids > 1).then(|| msg!("step-solids", "the part has {solids} solids, which are measured together", solids)),
        (missing > 0).then(|| msg!("step-components-missing", "components without a solid in this file are left out: {missing}", missing)),
        is_doubtful.then(|| msg!("step-approximate", "some faces are damaged or could not be read, so check the size and mass against the drawing")),
    ];
    Ok(Model {
        solids,
        assembly,
        volume_mm3: rounded(all.volume),
        box_mm: block.edges.map(rounded),
        bar: Bar { diameter_mm: rounded(bar.diameter_mm), length_mm: rounded(bar.length_mm) },
        round: bar.volume() < block.volume(),
        incomplete: is_doubtful || is_mixed || missing > 0,
        warnings: remarks
            .into_iter()
            .flatten()
            .map(|remark| Warning::new(&file.name, None, remark))
            .collect(),
        preview: Preview::of(&all.triangles),
    })
}
