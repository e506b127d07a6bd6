//! File types of drawings, recognised by their first bytes.

/// How many bytes [`media_type`] needs.
pub(super) const HEAD_BYTES: usize = 4096;

const IMAGE_TYPES: [&str; 5] = ["image/png", "image/jpeg", "image/gif", "image/webp", "image/bmp"];

/// The media type that a file's name and content agree on, if it is a drawing's. Any image may have any image ending, because
/// phones and chat programs rename them freely.
pub fn media_type(name: &str, head: &[u8]) -> Option<&'static str> {
    let head = &head[..head.len().min(HEAD_BYTES)];
    let has = |text: &[u8]| head.windows(text.len()).any(|window| window == text);
    if millpool_alliance::details::is_opaque_name(name) {
        // Many of these formats have no signature, or start with free text.
        return (!head.is_empty()).then_some("application/octet-stream");
    }
    if millpool_alliance::nc_program::is_program_name(name) {
        // Any dialect may be attached, but nothing that a computer runs.
        let is_executable = [&b"#!"[..], b"MZ", b"\x7fELF", b"<svg", b"<html", b"<!"]
            .iter()
            .any(|start| head.starts_with(start));
        return (!is_executable && !head.is_empty()).then_some("text/x-gcode");
    }
    match name.rsplit_once('.')?.1.to_ascii_lowercase().as_str() {
        "pdf" => has(b"%PDF-").then_some("application/pdf"),
        "step" | "stp" => has(b"ISO-10303-21").then_some("model/step"),
        "dxf" => (has(b"SECTION") || has(b"AutoCAD Binary DXF")).then_some("image/vnd.dxf"),
        _ if is_tiff(head) => Some("image/tiff"),
        _ => infer::get(head).map(|kind| kind.mime_type()).filter(|found| IMAGE_TYPES.contains(found)),
    }
}

/// Shows `infer` only the 8 bytes of a TIFF's header. It would refuse a file whose data starts with `C`, or has `R` next, as if
/// either letter alone were the mark of a Canon raw file.
fn is_tiff(head: &[u8]) -> bool {
    let Some(header) = head.get(..8) else { return false };
    infer::image::is_tiff(&[header, &[0; 2]].concat()) && !infer::image::is_cr2(head)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_content_must_be_what_the_name_says() {
        assert_eq!(media_type("法兰.PDF", b"%PDF-1.7"), Some("application/pdf"));
        assert_eq!(media_type("a.stp", b"\xef\xbb\xbfISO-10303-21;"), Some("model/step"));
        assert_eq!(media_type("a.dxf", b"  0\r\nSECTION\r\n"), Some("image/vnd.dxf"));
        assert_eq!(media_type("a.png", b"\xff\xd8\xff\xe0"), Some("image/jpeg"));
        assert_eq!(media_type("O1001", b"%\nO1001"), Some("text/x-gcode"));
        assert_eq!(media_type("a.nc", b"#!/bin/sh"), None);
        for name in ["a.pdf", "a.step", "a.dxf", "a.png", "a"] {
            assert_eq!(media_type(name, b"<svg onload=alert(1)>"), None, "{name}");
        }
    }

    #[test]
    fn a_tiff_may_start_with_any_pixels_but_a_canon_raw_file_is_no_drawing() {
        for header in [b"II*\0\x20\0\0\0", b"MM\0*\0\0\0\x20"] {
            for data in [b"\0\0\0", b"C\0\0", b"\0R\0", b"CR\0"] {
                assert_eq!(
                    media_type("a.tif", &[&header[..], data].concat()),
                    Some("image/tiff"),
                    "{data:?}"
                );
            }
        }

        assert_eq!(media_type("a.tif", b"II*\0\x10\0\0\0CR\x02\0"), None);
    }
}
