//! The blocks of a program's files, without comments, and searches among them.
//!
//! Files stay bytes: no byte of a longer UTF-8 character equals a parenthesis, a semicolon or a line end.

use super::continuation::Continuation;
use super::fault::{BLOCK_BYTES_MAX, Fault, Result, STEPS_MAX};
use super::report::Dialect;
use crate::File;
use std::collections::HashMap;

/// The start of a block.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Cursor {
    pub(super) file: usize,
    pub(super) offset: usize,
    /// From 0.
    pub(super) line: u32,
}

/// The start of a block, and of the one after it.
pub(super) type Found = (Cursor, Cursor);

pub(super) struct Source<'a> {
    pub(super) files: Vec<&'a File>,
    /// Parentheses are syntax, and spaces separate names.
    has_names: bool,
    /// A tilde continues a block.
    wraps: bool,
    steps: u64,
    searches: HashMap<(Cursor, String), Option<Found>>,
}

impl<'a> Source<'a> {
    pub(super) fn new(files: Vec<&'a File>, dialect: Dialect) -> Self {
        Source {
            files,
            has_names: !dialect.is_iso(),
            wraps: dialect == Dialect::Heidenhain,
            steps: 0,
            searches: HashMap::new(),
        }
    }

    /// Puts the block at `cursor` into `text`, in upper case, and advances. Returns false at the end of the file.
    pub(super) fn read(&mut self, cursor: &mut Cursor, text: &mut Vec<u8>) -> Result<bool> {
        let start = cursor.offset;
        let has_block = self.read_line(cursor, text)?;
        if self.wraps {
            self.read_continuations(start, cursor, text)?;
        }
        Ok(has_block)
    }

    /// Appends the lines that continue the one from `start` to `cursor`.
    fn read_continuations(&mut self, mut start: usize, cursor: &mut Cursor, text: &mut Vec<u8>) -> Result {
        let bytes = &self.files[cursor.file].bytes;
        let mut state = Continuation::Words;
        let mut line = Vec::new();

        while let Some(next) = state.after(&bytes[start..cursor.offset], &bytes[cursor.offset..]) {
            state = next;
            start = cursor.offset;
            self.read_line(cursor, &mut line)?;

            if state == Continuation::Words && text.len() <= BLOCK_BYTES_MAX {
                text.retain(|byte| *byte != b'~');
                text.push(b' ');
                text.extend(&line);
            }
        }
        Ok(())
    }

    fn read_line(&mut self, cursor: &mut Cursor, text: &mut Vec<u8>) -> Result<bool> {
        let rest = &self.files[cursor.file].bytes[cursor.offset..];
        let mut end = self.clean(rest, text);
        if !text.is_ascii() {
            // An input method types full-width letters, spaces and parentheses.
            let narrow = |c| match c {
                '！'..='～' => char::from((u32::from(c) - 0xfee0) as u8),
                '\u{3000}' | '\u{a0}' | '\u{feff}' => ' ',
                '−' => '-',
                _ => c,
            };
            self.clean(
                String::from_utf8_lossy(&rest[..end]).chars().map(narrow).collect::<String>().as_bytes(),
                text,
            );
        }
        let line_end = match rest[end..] {
            // A Fanuc control punches LF CR CR.
            [b'\n', b'\r', b'\r', ..] | [b'\r', b'\r', b'\n', ..] => 3,
            [b'\r', b'\n', ..] => 2,
            [b'\r' | b'\n', ..] => 1,
            _ => 0,
        };
        end += line_end;
        cursor.line += u32::from(line_end > 0);
        cursor.offset += end;
        self.steps += 1 + end as u64 / 64;
        if self.steps > STEPS_MAX { Err(Fault::Steps(STEPS_MAX)) } else { Ok(!rest.is_empty()) }
    }

    /// Returns the length of the block in `rest`.
    fn clean(&self, rest: &[u8], text: &mut Vec<u8>) -> usize {
        text.clear();
        let (mut depth, mut is_remark, mut is_quoted) = (0, false, false);
        let plain = if self.has_names { copy_spaced(rest, text) } else { copy_plain(rest, text) };
        for (at, &byte) in rest.iter().enumerate().skip(plain) {
            match byte {
                b'\n' | b'\r' => return at,
                _ if is_remark || text.len() > BLOCK_BYTES_MAX => {}
                b'(' if !self.has_names => depth += 1,
                b')' if depth > 0 => depth -= 1,
                _ if depth > 0 => {}
                b'"' if self.has_names => {
                    is_quoted = !is_quoted;
                    text.push(byte);
                }
                _ if is_quoted => text.push(byte),
                b';' if !self.has_names && !text.is_empty() && starts_block(&rest[at + 1..]) => {
                    return at + 1;
                }
                b';' => is_remark = true,
                // Block delete is taken to be off.
                b'/' if text.is_empty() => {}
                b'1'..=b'9' if text.is_empty() && rest[..at].ends_with(b"/") => {}
                b' ' | b'\t' if self.has_names && !text.is_empty() => text.push(b' '),
                0..=b' ' => {}
                _ => text.push(byte.to_ascii_uppercase()),
            }
        }
        rest.len()
    }

    /// The first block from `from` on that `matches`. The answer is remembered under `name`.
    pub(super) fn find(
        &mut self,
        from: Cursor,
        name: &str,
        mut matches: impl FnMut(&[u8]) -> bool,
    ) -> Result<Option<Found>> {
        let key = (from, name.to_owned());
        if let Some(known) = self.searches.get(&key) {
            return Ok(*known);
        }
        let (mut next, mut text) = (from, Vec::new());
        let found = loop {
            let at = next;
            if !self.read(&mut next, &mut text)? {
                break None;
            }
            if matches(&text) {
                break Some((at, next));
            }
        };
        self.searches.insert(key, found);
        Ok(found)
    }
}

/// Copies the leading capitals and numbers without their spaces, and returns how many bytes that took. Most blocks have nothing else.
fn copy_plain(rest: &[u8], text: &mut Vec<u8>) -> usize {
    const PLAIN: u128 = (((1 << 26) - 1) << b'A') | (0x3ff << b'0') | (1 << b'.') | (1 << b'-') | (1 << b' ');
    let (mut copy, mut kept, mut taken) = ([0; 128], 0, 0);
    for &byte in rest.iter().take(copy.len()).take_while(|byte| byte.is_ascii() && (PLAIN >> **byte) & 1 == 1)
    {
        copy[kept] = byte;
        kept += usize::from(byte != b' ');
        taken += 1;
    }
    text.extend_from_slice(&copy[..kept]);
    taken
}

/// The same for dialects that keep their spaces, except at the start of a block.
fn copy_spaced(rest: &[u8], text: &mut Vec<u8>) -> usize {
    if rest.first() == Some(&b' ') {
        return 0;
    }

    let is_plain = |byte: &&u8| matches!(byte, b'A'..=b'Z' | b'0'..=b'9' | b'.' | b'-' | b'+' | b' ');
    let taken = rest[..rest.len().min(BLOCK_BYTES_MAX)].iter().take_while(is_plain).count();
    text.extend_from_slice(&rest[..taken]);
    taken
}

/// Whether a semicolon is followed by another block that ends in one, and not by a remark.
fn starts_block(rest: &[u8]) -> bool {
    let rest = &rest[..rest.len().min(BLOCK_BYTES_MAX)];
    let end = rest.iter().position(|byte| b";\r\n".contains(byte)).filter(|end| rest[*end] == b';');
    end.is_some_and(|end| {
        matches!(rest[..end].trim_ascii(), [b'A'..=b'Z' | b'#', b'0'..=b'9' | b'-' | b'.', ..])
    })
}

/// The whole number after `letter` at the start of a block, and the rest.
pub(super) fn numbered(letter: u8, text: &[u8]) -> Option<(u32, &[u8])> {
    let text = text.strip_prefix(&[letter])?;
    let (digits, rest) = text.split_at(text.iter().take_while(|byte| byte.is_ascii_digit()).count());
    Some((str::from_utf8(digits).ok()?.parse().ok()?, rest))
}

/// A block without its sequence number.
pub(super) fn statement(text: &[u8]) -> &[u8] {
    let text = numbered(b'N', text).map_or(text, |(_, rest)| rest).trim_ascii();
    text.strip_prefix(b"/").unwrap_or(text)
}
