//! Order details: the flags for drawings, contact, delivery address and note, their validation and their display.

use crate::client::Client;
use crate::client::drawings::{DRAWING_BYTES_MAX, sha256};
use crate::display;
use crate::failure::Failure;
use crate::output::{Output, printable};
use clap::Args;
use millpool_proto::v1::{Drawing, Order};
use std::fs::File;
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

/// The most drawings on one order.
const DRAWINGS_MAX: usize = 10;
/// The longest file name of a drawing, in characters.
const NAME_CHARS_MAX: usize = 150;
/// The file types that the API accepts.
const EXTENSIONS: [&str; 12] =
    ["pdf", "step", "stp", "dxf", "png", "jpg", "jpeg", "gif", "webp", "bmp", "tif", "tiff"];
const PROGRAM_EXTENSIONS: [&str; 14] =
    ["nc", "cnc", "ngc", "tap", "gcode", "mpf", "spf", "eia", "min", "ptp", "prg", "ncc", "h", "txt"];
/// The types that it stores without reading them.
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

/// Derives the flags, their length checks and the printed labels from one row per text field of `OrderDetails`.
macro_rules! text_details {
    ($($(#[$help:meta])* $flag:ident $value:literal => $field:ident, $label:literal, $chars_max:literal;)*) => {
        /// What a plant needs besides the route.
        #[derive(Args, Clone, Debug)]
        #[command(next_help_heading = "Details for the plant")]
        pub(super) struct DetailsArgs {
            /// A drawing to attach: a PDF, CAD file, image, NC program or archive, at most 100 MB; repeat for up to 10. Uploaded when you book or amend
            #[arg(long = "drawing", value_name = "FILE")]
            pub(super) drawings: Vec<PathBuf>,
            $($(#[$help])* #[arg(long, value_name = $value)] $flag: Option<String>,)*
        }

        impl DetailsArgs {
            /// The argument ids, for a clap group that requires one of them.
            pub(super) const IDS: &[&str] = &["drawings", $(stringify!($flag)),*];

            /// Sets the text fields that were given, and leaves the others as they are.
            pub(super) fn apply(&self, order: &mut Order) -> Result<(), Failure> {
                $(if let Some(text) = &self.$flag {
                    check_text(stringify!($flag), text, $chars_max)?;
                    order.details.get_or_insert_default().$field.clone_from(text);
                })*
                Ok(())
            }
        }

        /// An order's details as labels and texts. A text is empty if it is not set, and may have several lines.
        pub(super) fn fields(order: &Order) -> Vec<(&'static str, String)> {
            let details = order.details.clone().unwrap_or_default();
            vec![("drawings", drawing_lines(&details.drawings)), $(($label, details.$field)),*]
        }
    };
}

text_details! {
    /// The part's number or name. Without --op or --order, the rest of a new order comes from your part library
    part "TEXT" => part, "part", 100;
    /// The part's revision [default for a repeat order: the highest]
    part_revision "TEXT" => part_revision, "part revision", 20;
    /// The line of your purchase order, if its --reference has several
    line "TEXT" => line, "line", 100;
    /// Who the plant should contact about the order
    contact "NAME" => contact_name, "contact", 100;
    /// The contact's phone number or email address
    phone "TEXT" => contact_phone, "phone", 100;
    /// Delivery address
    deliver_to "ADDRESS" => delivery_address, "deliver to", 300;
    /// Instructions for the plant
    note "TEXT" => note, "note", 1000;
}

fn check_text(id: &str, text: &str, chars_max: usize) -> Result<(), String> {
    let (flag, chars) = (id.replace('_', "-"), text.chars().count());
    if chars > chars_max {
        return Err(format!("--{flag} has {chars} characters; shorten it to at most {chars_max}"));
    }
    Ok(())
}

fn drawing_lines(drawings: &[Drawing]) -> String {
    let line = |drawing: &Drawing| format!("{} ({} bytes)", drawing.name, display::grouped(drawing.bytes));
    drawings.iter().map(line).collect::<Vec<_>>().join("\n")
}

fn ends_in(name: &str, extensions: &[&str]) -> bool {
    name.rsplit_once('.')
        .is_some_and(|(_, end)| extensions.iter().any(|known| end.eq_ignore_ascii_case(known)))
}

/// Whether a file name ends in a supported drawing type.
pub(super) fn has_drawing_extension(name: &str) -> bool {
    ends_in(name, &EXTENSIONS) || ends_in(name, &OPAQUE_EXTENSIONS)
}

/// Whether an import takes a file from its folder. Native models and archives go to a plant only if the buyer names them.
pub(super) fn is_taken_from_folder(name: &str) -> bool {
    ends_in(name, &EXTENSIONS)
}

/// Whether a file name is an NC program's, which may also have no ending or a number.
pub(super) fn is_program_name(name: &str) -> bool {
    name.rsplit_once('.').is_none_or(|(_, end)| {
        end.parse::<u16>().is_ok() || PROGRAM_EXTENSIONS.iter().any(|known| end.eq_ignore_ascii_case(known))
    })
}

/// Local drawing files that have been checked, each with its file name.
pub(super) struct DrawingFiles<'a> {
    flag: &'static str,
    files: Vec<(&'a Path, &'a str)>,
}

impl<'a> DrawingFiles<'a> {
    /// Checks every file, so that a bad one is found before any is uploaded.
    pub(super) fn check(paths: &'a [PathBuf]) -> Result<Self, Failure> {
        if paths.len() > DRAWINGS_MAX {
            let count = paths.len();
            return Err(format!(
                "--drawing is given {count} times; an order has at most {DRAWINGS_MAX} drawings"
            )
            .into());
        }
        Self::of_flag("--drawing", paths)
    }

    /// The same for the files of any flag, without a limit on their number.
    pub(super) fn of_flag(flag: &'static str, paths: &'a [PathBuf]) -> Result<Self, Failure> {
        let mut files: Vec<(&Path, &str)> = Vec::new();
        for path in paths {
            let name = checked_name(path).map_err(|why| invalid(flag, path, why))?;
            if files.iter().any(|(_, other)| *other == name) {
                return Err(invalid(
                    flag,
                    path,
                    "another drawing has the same file name; rename one of them",
                ));
            }
            files.push((path, name));
        }
        Ok(Self { flag, files })
    }

    /// Uploads the files and makes them the order's drawings. Without files, the order keeps the drawings it has.
    pub(super) async fn upload(&self, order: &mut Order, client: &Client) -> Result<(), Failure> {
        if !self.files.is_empty() {
            order.details.get_or_insert_default().drawings = self.store(client).await?;
        }
        Ok(())
    }

    /// The order as it will be after [`Self::upload`], for a quote. Nothing is uploaded.
    pub(super) fn named_in(&self, mut order: Order) -> Result<Order, Failure> {
        let mut drawings = Vec::new();
        for (path, name) in &self.files {
            let content = read(path).map_err(|why| invalid(self.flag, path, why))?;
            let bytes = content.len() as u64;
            drawings.push(Drawing { sha256: sha256(&content), name: (*name).to_owned(), bytes });
        }

        if !drawings.is_empty() {
            order.details.get_or_insert_default().drawings = drawings;
        }
        Ok(order)
    }

    /// Uploads the files.
    pub(super) async fn store(&self, client: &Client) -> Result<Vec<Drawing>, Failure> {
        let mut drawings = Vec::new();
        for (path, name) in &self.files {
            let content = read(path).map_err(|why| invalid(self.flag, path, why))?;
            drawings.push(client.upload_drawing(name, content.into()).await?);
        }
        Ok(drawings)
    }
}

fn invalid(flag: &str, path: &Path, why: impl std::fmt::Display) -> Failure {
    Failure::Usage(format!("{flag} {}: {why}", path.display()))
}

/// The file name of a readable drawing of a supported type and size.
fn checked_name(path: &Path) -> io::Result<&str> {
    let metadata = path.metadata()?;
    if !metadata.is_file() {
        return Err(io::Error::other("not a regular file"));
    }
    let name = path.file_name().and_then(|name| name.to_str()).unwrap_or_default();
    if !has_drawing_extension(name) && !is_program_name(name) {
        let known = [&EXTENSIONS[..], &PROGRAM_EXTENSIONS[..], &OPAQUE_EXTENSIONS[..]].concat().join(", .");
        return Err(io::Error::other(format!("unsupported file type; the name must end in .{known}")));
    }
    if name.chars().count() > NAME_CHARS_MAX || name.contains(['\\', '\n', '\t']) || printable(name) != name {
        return Err(io::Error::other(format!(
            "rename the file: at most {NAME_CHARS_MAX} characters, without backslashes or control characters"
        )));
    }
    check_length(metadata.len())?;
    File::open(path)?;
    Ok(name)
}

fn check_length(bytes: u64) -> io::Result<()> {
    match bytes {
        0 => Err(io::Error::other("the file is empty")),
        1..=DRAWING_BYTES_MAX => Ok(()),
        _ => Err(io::Error::other("the file is larger than the limit of 100 MB")),
    }
}

/// The content is read once, so that every attempt of an upload sends the same bytes.
fn read(path: &Path) -> io::Result<Vec<u8>> {
    let mut content = Vec::new();
    File::open(path)?.take(DRAWING_BYTES_MAX + 1).read_to_end(&mut content)?;
    check_length(content.len() as u64)?;
    Ok(content)
}

/// Prints an order's details, if it has any.
pub(super) fn print(order: &Order, output: &mut Output) -> Result<(), Failure> {
    let mut rows = Vec::new();
    for (label, text) in fields(order).into_iter().chain(super::order_options::fields(order)) {
        let labels = std::iter::once(label).chain(std::iter::repeat(""));
        rows.extend(labels.zip(text.lines().filter(|line| !line.is_empty()).map(printable)));
    }
    if !rows.is_empty() {
        output.line("\nDetails")?;
        output.particulars(&rows)?;
    }
    Ok(())
}
