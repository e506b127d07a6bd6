//! Input files.

use millpool_messages::{Message, msg};
use std::borrow::Cow;

/// The largest file that is analysed.
pub const FILE_BYTES_MAX: u64 = 100 << 20;

/// A file's name and content.
#[derive(Clone, Debug)]
pub struct File {
    pub(crate) name: String,
    /// An archive, or else text in UTF-8.
    pub(crate) bytes: Vec<u8>,
}

impl File {
    /// Takes an archive, or text in any encoding. Subprogram calls are matched against the name, which has no folder.
    pub fn new(name: impl Into<String>, bytes: Vec<u8>) -> Self {
        let mut file = File { name: name.into(), bytes };
        if file.is_archive() {
            return file;
        }

        match millpool_files::decode_lossy(&file.bytes) {
            // A large file that is already plain UTF-8 is not copied.
            Cow::Borrowed(text) if text.len() == file.bytes.len() => {}
            text => file.bytes = text.into_owned().into_bytes(),
        }

        // Tapes and serial transfers are padded with zero bytes, which a control ignores.
        file.bytes.retain(|byte| *byte != 0);
        file
    }

    /// Whether the content is STEP or an archive, which only STEP may come in, whatever the name.
    pub fn is_step(&self) -> bool {
        contains(self.head(), b"ISO-10303-21") || self.is_archive()
    }

    /// Whether the content is in zip or gzip format.
    pub fn is_archive(&self) -> bool {
        matches!(self.bytes[..], [b'P', b'K', 3, 4, ..] | [0x1f, 0x8b, ..])
    }

    pub(crate) fn head(&self) -> &[u8] {
        &self.bytes[..self.bytes.len().min(4096)]
    }

    pub(crate) fn check(&self) -> Result<(), Message> {
        if self.bytes.trim_ascii().is_empty() {
            return Err(msg!("inspect-empty", "the file is empty; export it again"));
        }
        check_length(self.bytes.len() as u64)
    }
}

/// Refuses input over [`FILE_BYTES_MAX`].
pub fn check_length(bytes: u64) -> Result<(), Message> {
    if bytes <= FILE_BYTES_MAX {
        return Ok(());
    }
    Err(msg!(
        "inspect-too-large",
        "the input has {bytes} bytes, and at most {most} (100 MB) are analysed; split it",
        bytes,
        most = FILE_BYTES_MAX
    ))
}

/// The start of a text from a file, without control characters, for quoting.
pub(crate) fn excerpt(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).trim().chars().filter(|c| !c.is_control()).take(60).collect()
}

pub(crate) fn contains(text: &[u8], part: &[u8]) -> bool {
    text.windows(part.len()).any(|window| window == part)
}
