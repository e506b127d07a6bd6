//! Size-limited reading of user-supplied files: settings, certificates, keys, tokens and orders. The limit,
//! [`BYTES_MAX`], is enforced while reading, because a pipe has no length and a device may have no end.
//!
//! [`decode`] turns the bytes of every such file into text.

mod encoding;

pub use encoding::{decode, decode_lossy};

use std::fs::File;
use std::io::{self, ErrorKind, Read};
use std::path::Path;

/// The longest such file, bytes.
pub const BYTES_MAX: u64 = 16 << 20;

/// A file's bytes, without a UTF-8 byte order mark. Fails as the system does, or with [`ErrorKind::FileTooLarge`]; no error names
/// the file.
pub fn read(path: &Path) -> io::Result<Vec<u8>> {
    read_up_to(path, BYTES_MAX).map(without_bom)
}

/// A file's exact bytes, with another limit than [`read`]'s.
pub fn read_up_to(path: &Path, bytes_max: u64) -> io::Result<Vec<u8>> {
    let file = File::open(path)?;
    check_length(file.metadata()?.len(), bytes_max)?;
    whole(file, bytes_max)
}

/// A file's text. Fails as [`read`] does, or with [`ErrorKind::InvalidData`] around the message of [`decode`].
pub fn text(path: &Path) -> io::Result<String> {
    text_of(File::open(path)?)
}

/// The text of what stands for a file, such as standard input. Fails as [`text`] does.
pub fn text_of(source: impl Read) -> io::Result<String> {
    let bytes = bytes_of(source)?;
    let text = decode(&bytes).map_err(|message| io::Error::new(ErrorKind::InvalidData, message))?;
    Ok(text.into_owned())
}

/// The bytes of what stands for a file, such as standard input. Fails as [`read`] does.
pub fn bytes_of(source: impl Read) -> io::Result<Vec<u8>> {
    whole(source, BYTES_MAX)
}

/// Windows editors add the mark, which would spoil a password or a PEM header.
fn without_bom(bytes: Vec<u8>) -> Vec<u8> {
    bytes.strip_prefix("\u{feff}".as_bytes()).map(<[u8]>::to_vec).unwrap_or(bytes)
}

fn whole(source: impl Read, bytes_max: u64) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    check_length(source.take(bytes_max + 1).read_to_end(&mut bytes)? as u64, bytes_max)?;
    Ok(bytes)
}

fn check_length(length: u64, bytes_max: u64) -> io::Result<()> {
    if length > bytes_max {
        return Err(io::Error::new(
            ErrorKind::FileTooLarge,
            format!("too long: at most {bytes_max} bytes are read"),
        ));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_longest_is_read_whole_and_one_byte_more_is_refused() {
        let of = |bytes| text_of(io::repeat(b'x').take(bytes));
        assert_eq!(of(BYTES_MAX).unwrap().len() as u64, BYTES_MAX);
        assert_eq!(of(BYTES_MAX + 1).unwrap_err().to_string(), "too long: at most 16777216 bytes are read");
    }

    #[test]
    fn a_device_without_an_end_is_refused() {
        let endless = Path::new("/dev/zero");
        assert_eq!(read(endless).unwrap_err().kind(), ErrorKind::FileTooLarge);
        assert_eq!(text(endless).unwrap_err().kind(), ErrorKind::FileTooLarge);
    }

    #[test]
    fn what_is_no_text_is_refused() {
        assert_eq!(text_of(b"a\xff".as_slice()).unwrap_err().kind(), ErrorKind::InvalidData);
    }
}
