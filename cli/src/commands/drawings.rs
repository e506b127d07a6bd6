//! `millpool drawings`: downloading a booking's drawings.

use super::Context;
use super::details::{has_drawing_extension, is_program_name};
use crate::client::Client;
use crate::client::drawings::is_content_of;
use crate::display;
use crate::failure::Failure;
use crate::output::printable;
use clap::{Args, Subcommand};
use millpool_proto::v1::{Drawing, GetBookingRequest, GetFulfilmentRequest, GetJobRequest};
use serde_json::json;
use std::fs::Permissions;
use std::io::{self, Write as _};
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use tonic::Code;

/// The longest file name before its extension, in bytes. File systems allow 255 in all.
const STEM_BYTES_MAX: usize = 200;

/// The commands for drawings.
#[derive(Subcommand, Debug)]
pub(crate) enum DrawingsCommand {
    /// Download a booking's drawings (the buyer and the assigned plants only)
    #[command(after_help = "\
Each file is verified against its SHA-256 before it is written. Existing files are never overwritten; one that already \
has the right content is skipped.

Examples:
  millpool drawings get b000042
  millpool drawings get b000042 bracket.pdf --output jobs/b000042")]
    Get(GetArgs),
}

/// The arguments of `drawings get`.
#[derive(Args, Debug)]
pub(crate) struct GetArgs {
    /// The booking, e.g. b000042, or an enquiry
    booking: String,
    /// Only the drawing with this file name [default: all]
    name: Option<String>,
    /// Also earlier revisions, and the photos and reports on the timeline
    #[arg(long)]
    all: bool,
    /// Folder to write to; created if it does not exist
    #[arg(long, value_name = "DIR", default_value = ".")]
    output: PathBuf,
}

/// Runs `drawings`.
pub(crate) async fn run(command: &DrawingsCommand, context: &mut Context<'_>) -> Result<(), Failure> {
    let DrawingsCommand::Get(args) = command;
    let (client, output) = (context.client()?, &mut context.output);
    let mut drawings = list(&client, &args.booking).await?;
    if args.all {
        let request = GetFulfilmentRequest { booking_id: args.booking.clone(), ..Default::default() };
        let booking = client.get_fulfilment(request).await?.fulfilment.unwrap_or_default();
        let revisions = booking.drawing_revisions.into_iter().flat_map(|revision| revision.drawings);
        for file in revisions.chain(booking.timeline.into_iter().flat_map(|event| event.files)) {
            if !drawings.contains(&file) {
                drawings.push(file);
            }
        }
    }
    // A dispatch list names a sub-lot "b000042-2". Drawings belong to the booking.
    let booking_id = args.booking.split('-').next().unwrap_or_default();
    let mut files = Vec::new();
    for Target { drawing, path, is_present } in targets(args, &drawings)? {
        if !is_present {
            let content = client.download_drawing(booking_id, drawing).await?;
            write_new(&args.output, &path, &content)
                .map_err(|error| format!("{}: {error}", path.display()))?;
        }
        let file = path.display().to_string();
        if !output.json {
            let state = if is_present { ", already downloaded" } else { "" };
            output.line(format!("{file}: {} bytes{state}", display::grouped(drawing.bytes)))?;
        }
        files.push(json!({
            "name": drawing.name, "sha256": drawing.sha256, "bytes": drawing.bytes, "file": file,
            "downloaded": !is_present,
        }));
    }
    if output.json {
        output.value(&json!({ "drawings": files }))?;
    } else if files.is_empty() {
        output.line(format!("{} has no drawings.", args.booking))?;
    }
    Ok(())
}

/// A booking's drawings. A plant may not read the booking, and gets them from its job.
async fn list(client: &Client, booking: &str) -> Result<Vec<Drawing>, Failure> {
    let booking_id = booking.to_owned();
    if booking.starts_with('q') {
        let request = millpool_proto::v1::GetEnquiryRequest { enquiry_id: booking_id, consistency: None };
        let enquiry = client.get_enquiry(request).await?.enquiry;
        return Ok(enquiry.and_then(|enquiry| enquiry.order?.details).unwrap_or_default().drawings);
    }
    let request = GetBookingRequest { booking_id: booking_id.clone(), consistency: None };
    let order = match client.get_booking(request).await {
        Ok(response) => response.booking.and_then(|booking| booking.order),
        Err(error) if error.details.code == Code::PermissionDenied => {
            let response = client.get_job(GetJobRequest { booking_id, consistency: None }).await?;
            response.job.and_then(|job| job.order)
        }
        Err(error) => return Err(error.into()),
    };
    Ok(order.and_then(|order| order.details).unwrap_or_default().drawings)
}

/// A drawing and where it goes.
struct Target<'a> {
    drawing: &'a Drawing,
    path: PathBuf,
    /// The file exists with this content.
    is_present: bool,
}

/// The requested drawings. Fails before anything is downloaded if a different file is in the way of one.
fn targets<'a>(args: &GetArgs, drawings: &'a [Drawing]) -> Result<Vec<Target<'a>>, Failure> {
    let mut targets = Vec::new();
    for (drawing, name) in drawings.iter().zip(file_names(drawings)) {
        if args.name.as_ref().is_some_and(|wanted| *wanted != drawing.name) {
            continue;
        }
        let path = args.output.join(name);
        let is_present = match path.symlink_metadata() {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(false),
            Err(error) => Err(error.to_string()),
            Ok(found)
                if found.is_file()
                    && found.len() == drawing.bytes
                    && std::fs::read(&path).is_ok_and(|content| is_content_of(drawing, &content)) =>
            {
                Ok(true)
            }
            Ok(_) => {
                Err("a different file exists; move it, or choose another folder with --output".to_owned())
            }
        };
        let is_present = is_present.map_err(|why| format!("{}: {why}", path.display()))?;
        targets.push(Target { drawing, path, is_present });
    }
    if let Some(wanted) = args.name.as_ref().filter(|_| targets.is_empty()) {
        let names: Vec<&str> = drawings.iter().map(|drawing| drawing.name.as_str()).collect();
        let has = if names.is_empty() { "none".to_owned() } else { names.join(", ") };
        return Err(format!("{} has no drawing '{wanted}'; it has {has}", args.booking).into());
    }
    Ok(targets)
}

/// A distinct local file name for each drawing.
fn file_names(drawings: &[Drawing]) -> Vec<String> {
    let mut names: Vec<String> = Vec::new();
    for drawing in drawings {
        let safe = safe_name(&drawing.name);
        let (mut name, mut copy) = (safe.clone(), 1);
        while names.iter().any(|taken| taken.eq_ignore_ascii_case(&name)) {
            copy += 1;
            name = format!("{copy}-{safe}");
        }
        names.push(name);
    }
    names
}

/// A name chosen by another company, reduced to one visible path component with a harmless extension.
fn safe_name(name: &str) -> String {
    let last = name.rsplit(['/', '\\']).next().unwrap_or_default();
    let is_unsafe =
        |c: char| c.is_control() || ":*?\"<>|".contains(c) || printable(&c.to_string()).contains('\\');
    let clean = last.replace(is_unsafe, "_");
    let (stem, extension) = match clean.rsplit_once('.') {
        Some(parts) if has_drawing_extension(&clean) || is_program_name(&clean) => parts,
        None => (clean.as_str(), "nc"),
        _ => (clean.as_str(), "bin"),
    };
    let mut stem = stem.trim_start_matches(['.', '-', ' ']).to_owned();
    while stem.len() > STEM_BYTES_MAX {
        stem.pop();
    }
    format!("{}.{extension}", if stem.is_empty() { "drawing" } else { &stem })
}

/// Writes a file in `folder` that appears complete or not at all, and replaces nothing.
fn write_new(folder: &Path, path: &Path, content: &[u8]) -> io::Result<()> {
    std::fs::create_dir_all(folder)?;
    // The umask applies, as it does to any new file.
    let mut file = tempfile::Builder::new().permissions(Permissions::from_mode(0o666)).tempfile_in(folder)?;
    file.write_all(content)?;
    file.as_file().sync_all()?;
    file.persist_noclobber(path)?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_becomes_one_harmless_path_component() {
        for (name, safe) in [
            ("支架 v2.STEP", "支架 v2.STEP"),
            ("../../a.pdf", "a.pdf"),
            ("C:\\drawings\\a.pdf", "a.pdf"),
            ("..", "drawing.bin"),
            (".profile", "profile.bin"),
            ("-rf.dxf", "rf.dxf"),
            ("a\u{1b}\u{202e}b.png", "a__b.png"),
        ] {
            assert_eq!(safe_name(name), safe);
        }
        assert_eq!(safe_name(&format!("{}.pdf", "图".repeat(146))), format!("{}.pdf", "图".repeat(66)));
    }

    #[test]
    fn equal_names_get_distinct_files() {
        let drawings =
            ["a.pdf", "2-a.pdf", "A.pdf"].map(|name| Drawing { name: name.to_owned(), ..Drawing::default() });
        assert_eq!(file_names(&drawings), ["a.pdf", "2-a.pdf", "3-A.pdf"]);
    }
}
