//! Order details: drawings, contact and delivery address.

use crate::base::features::Feature;
use crate::base::format::Format;
use crate::base::refusal::{Reason, Refusal, text, within};
use crate::orders::nc_program::{self, is_program_name};
use crate::shopfloor::program::Sha256;
use millpool_messages::msg;

/// Most drawings of an order.
pub const DRAWINGS_MAX: usize = 10;
/// Largest drawing, bytes.
pub const DRAWING_BYTES_MAX: u64 = 100 << 20;
/// The endings of a drawing's name. None is a type that a browser or an operating system executes.
const EXTENSIONS: [&str; 12] =
    ["pdf", "step", "stp", "dxf", "png", "jpg", "jpeg", "gif", "webp", "bmp", "tif", "tiff"];
/// The endings of CAD files, programs and archives that are stored without being read, from format 18 on.
const OPAQUE_EXTENSIONS: [&str; 25] = [
    "dwg",
    "igs",
    "iges",
    "x_t",
    "x_b",
    "sldprt",
    "sldasm",
    "slddrw",
    "prt",
    "asm",
    "catpart",
    "catproduct",
    "catdrawing",
    "ipt",
    "iam",
    "idw",
    "par",
    "psm",
    "exb",
    "stl",
    "stpz",
    "i",
    "zip",
    "7z",
    "rar",
];

/// What a plant needs besides the route.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Details {
    /// Uploaded files.
    pub drawings: Vec<Drawing>,
    /// Whom to ask.
    pub contact_name: String,
    /// The contact's phone number or email address.
    pub contact_phone: String,
    /// Where the parts go.
    pub delivery_address: String,
    /// Instructions for the plant.
    pub note: String,
    /// The buyer's part number or name.
    pub part: String,
    /// Tells apart imported lines with the same reference and part.
    pub line: String,
    /// The diameter of round stock, mm; 0 for a block.
    pub diameter_mm: u32,
    /// The part's revision.
    pub part_revision: String,
}

/// An uploaded file. Its content is in the object store.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Drawing {
    /// Hash of the content.
    pub sha256: Sha256,
    /// File name.
    pub name: String,
    /// Length of the content.
    pub bytes: u64,
}

impl Details {
    /// Refuses details that break a limit.
    pub fn check(&self) -> Result<(), Refusal> {
        self.check_in(Format::NEWEST)
    }

    /// The same with the file types of `format`.
    pub(crate) fn check_in(&self, format: Format) -> Result<(), Refusal> {
        within("order.details.drawings (count)", self.drawings.len() as i64, 0, DRAWINGS_MAX as i64)?;
        for (k, drawing) in self.drawings.iter().enumerate() {
            check_drawing_name_in(format, &format!("order.details.drawings[{k}].name"), &drawing.name)?;
            let bytes = i64::try_from(drawing.bytes).unwrap_or(i64::MAX);
            within(format_args!("order.details.drawings[{k}].bytes"), bytes, 1, DRAWING_BYTES_MAX as i64)?;
        }
        text("order.details.contact_name", &self.contact_name, 0, 100)?;
        text("order.details.contact_phone", &self.contact_phone, 0, 100)?;
        text("order.details.part", &self.part, 0, 100)?;
        text("order.details.line", &self.line, 0, 100)?;
        text("order.details.part_revision", &self.part_revision, 0, 20)?;
        let one_line = |lines: &str| lines.replace(['\r', '\n', '\t'], " ");
        text("order.details.delivery_address", &one_line(&self.delivery_address), 0, 300)?;
        text("order.details.note", &one_line(&self.note), 0, 1000)
    }
}

fn ends_in(name: &str, extensions: &[&str]) -> bool {
    name.rsplit_once('.')
        .is_some_and(|(_, ending)| extensions.iter().any(|known| ending.eq_ignore_ascii_case(known)))
}

/// Whether a file is only stored and downloaded, and never shown, unpacked or analysed.
pub fn is_opaque_name(name: &str) -> bool {
    let is_creo_version = |(stem, version): (&str, &str)| {
        version.parse::<u16>().is_ok() && ends_in(stem, &["prt", "asm", "drw"])
    };
    ends_in(name, &OPAQUE_EXTENSIONS) || name.rsplit_once('.').is_some_and(is_creo_version)
}

/// The kind of a file, if formats before 18 refuse its name. They take Creo's `part.prt.3` for a numbered NC program.
pub(crate) fn file_of_format_18(name: &str) -> Option<&'static str> {
    ends_in(name, &OPAQUE_EXTENSIONS).then_some("a CAD file, an archive or a .i program")
}

/// Refuses a name that is a path, has an unsupported ending, or could be displayed with another ending than it has.
pub fn check_drawing_name(field: &str, name: &str) -> Result<(), Refusal> {
    check_drawing_name_in(Format::NEWEST, field, name)
}

/// The same with the file types of `format`.
pub(crate) fn check_drawing_name_in(format: Format, field: &str, name: &str) -> Result<(), Refusal> {
    text(field, name, 1, 150)?;
    let is_forbidden = |c| matches!(c, '/' | '\\' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    let opaque: &[&str] = if format.has(Feature::CadFiles) { &OPAQUE_EXTENSIONS } else { &[] };
    let is_known = ends_in(name, &EXTENSIONS) || ends_in(name, opaque) || is_program_name(name);
    if is_known && !name.contains(is_forbidden) {
        return Ok(());
    }
    let accepted = msg!(
        "accepted-drawing-name",
        "a file name without a folder that ends in .{extensions}",
        extensions = [&EXTENSIONS[..], &nc_program::EXTENSIONS[..], opaque].concat().join(", .")
    );
    Err(Refusal::of_field(Reason::InvalidField, field, name, accepted))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn older_formats_refuse_cad_files_in_their_own_words() {
        for name in OPAQUE_EXTENSIONS.map(|ending| format!("part.{ending}")) {
            assert_eq!(check_drawing_name_in(Format::V18, "name", &name), Ok(()));
            let refusal = check_drawing_name_in(Format::V17, "name", &name).unwrap_err();
            assert!(refusal.accepted.ends_with(".ncc, .h, .txt"), "{refusal}");
        }
        for name in ["part.dwg.exe", "../part.zip"] {
            assert!(check_drawing_name("name", name).is_err(), "{name}");
        }
    }

    #[test]
    fn a_creo_version_is_opaque_and_needs_no_new_format() {
        assert_eq!(["part.PRT.3", "O1001.3", "part.h"].map(is_opaque_name), [true, false, false]);
        assert_eq!(file_of_format_18("part.prt.3"), None);
        assert_eq!(check_drawing_name_in(Format::V17, "name", "part.prt.3"), Ok(()));
    }
}
