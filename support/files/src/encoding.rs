//! Bytes as text, in the encoding that their byte order mark names, or else the one that `chardetng` guesses.

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::{BIG5, Encoding, GBK, UTF_8, UTF_16BE, UTF_16LE};
use millpool_messages::{Message, msg};
use std::borrow::Cow;
use std::collections::BTreeSet;

/// The detector's hint. Singapore's domain expects both GB18030 and Big5, and prefers the first.
/// With `cn` every Big5 table is taken for GB18030, and with none many short texts are not Chinese.
const TOP_LEVEL_DOMAIN: &[u8] = b"sg";
/// The detector is slow, so it sees at most this many words of at most this many characters.
const WORDS_MAX: usize = 1000;
const WORD_CHARS_MAX: usize = 32;
/// `GBK` decodes all of GB18030. Any bytes are valid in the detector's single-byte encodings, so
/// accepting those would garble a damaged file instead of refusing it.
const ACCEPTED: [&Encoding; 5] = [UTF_8, UTF_16LE, UTF_16BE, GBK, BIG5];
/// Exports pad a few values with zero bytes. Binary data has more than one in this many.
const BYTES_PER_ZERO_MIN: usize = 50;

/// Decodes UTF-8, GB18030, Big5, or UTF-16 with a byte order mark, and removes the mark.
///
/// The error gives the cause and the remedy, but does not name the file.
pub fn decode(bytes: &[u8]) -> Result<Cow<'_, str>, Message> {
    let (text, encoding, has_errors) = guess(bytes).decode(bytes);

    if text.matches('\0').count() * BYTES_PER_ZERO_MIN > text.len() {
        return Err(msg!(
            "file-not-text",
            "the file is not text, or is UTF-16 without a byte order mark; save it as UTF-8"
        ));
    }
    if has_errors || !ACCEPTED.contains(&encoding) {
        return Err(msg!(
            "file-encoding",
            "line {line} is not UTF-8, and the file is not UTF-16, GB18030 or Big5 either; save it as UTF-8",
            line = bytes[..Encoding::utf8_valid_up_to(bytes)].split(|byte| *byte == b'\n').count()
        ));
    }
    Ok(text)
}

/// Like [`decode`], for a file whose other bytes can only be in names and comments.
///
/// It accepts any encoding, and replaces what does not decode with U+FFFD.
pub fn decode_lossy(bytes: &[u8]) -> Cow<'_, str> {
    guess(bytes).decode(bytes).0
}

/// The detector's guess. A byte order mark overrides it in [`Encoding::decode`].
fn guess(bytes: &[u8]) -> &'static Encoding {
    if str::from_utf8(bytes).is_ok() {
        return UTF_8;
    }

    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    for word in words(bytes) {
        detector.feed(word, false);
        detector.feed(b" ", false);
    }
    detector.guess(Some(TOP_LEVEL_DOMAIN), Utf8Detection::Deny)
}

/// The distinct runs of two or more double-byte characters.
///
/// The detector is made for prose, and tables repeat symbols. GB18030's `Φ` is a common character in Big5, so five
/// diameters such as `Φ50` would outweigh a Chinese header.
fn words(mut rest: &[u8]) -> BTreeSet<&[u8]> {
    let mut words = BTreeSet::new();
    while !rest.is_empty() && words.len() < WORDS_MAX {
        let pairs = rest.as_chunks().0.iter().take(WORD_CHARS_MAX);
        let chars = pairs.take_while(|[lead, trail]| !lead.is_ascii() && *trail >= b'@').count();
        if chars > 1 {
            words.insert(&rest[..2 * chars]);
        }

        rest = &rest[(2 * chars).max(1)..];
        rest = &rest[Encoding::ascii_valid_up_to(rest)..];
    }
    words
}

#[cfg(test)]
mod tests {
    use super::*;
    use encoding_rs::{GB18030, WINDOWS_1252};

    fn assert_reads(encoding: &'static Encoding, text: &str) {
        let (bytes, _, has_errors) = encoding.encode(text);
        assert!(!has_errors, "{text} is not in {}", encoding.name());
        assert_eq!(decode(&bytes).as_deref(), Ok(text));
        assert_eq!(decode_lossy(&bytes), text);
    }

    fn with_one_cell(cell: &str) -> String {
        format!("id,class,material\r\nm1,lathe,{cell}\r\n")
    }

    fn refusal(bytes: &[u8]) -> String {
        decode(bytes).unwrap_err().to_string()
    }

    #[test]
    fn a_byte_order_mark_names_the_encoding_and_is_removed() {
        let text = "一车间,铝合金,Φ50\r\n";
        let marked = format!("\u{feff}{text}");
        for bytes in [
            text.as_bytes().to_vec(),
            marked.as_bytes().to_vec(),
            marked.encode_utf16().flat_map(u16::to_le_bytes).collect(),
            marked.encode_utf16().flat_map(u16::to_be_bytes).collect(),
        ] {
            assert_eq!(decode(&bytes).as_deref(), Ok(text), "{bytes:x?}");
        }
    }

    #[test]
    fn short_tables_in_gb18030_are_read() {
        assert_reads(GB18030, "一车间,铝合金,Φ50\r\n");
        assert_reads(GB18030, "订单号,数量,材料\r\nA-1,20,45#\r\n");
        assert_reads(GB18030, "訂單號,數量,材料\r\nA-1,20,45#\r\n");
        assert_reads(GB18030, "日期,备注\r\n2027-01-01,元旦\r\n");
        assert_reads(GB18030, "图号,尺寸,客户\r\nP-1,Ø50×20,𠮷田精机\r\n");
        assert_reads(GB18030, r#"{"reference":"支架","quantity":20}"#);
        for cell in ["钢", "铝", "支架", "车床", "法兰", "铝合金", "不锈钢", "45号钢", "一车间"]
        {
            assert_reads(GB18030, &with_one_cell(cell));
        }
    }

    #[test]
    fn short_tables_in_big5_are_read_whatever_their_headers() {
        assert_reads(BIG5, "訂單號,數量,材料\r\nA-1,20,45#\r\n");
        assert_reads(BIG5, "機台,類型,材質\r\nm1,車床,鋁合金\r\n");
        assert_reads(BIG5, "工單,工序,工時\r\nA-1,10,5\r\n");
        assert_reads(BIG5, "品名,交期\r\nP-1,2027-01-15\r\n");
        for cell in ["支架", "車床", "法蘭", "鋁合金", "不鏽鋼", "一車間"] {
            assert_reads(BIG5, &with_one_cell(cell));
        }
    }

    #[test]
    fn a_column_of_symbols_does_not_outweigh_the_header() {
        for size in ["Φ50x200", "φ50×200", "圆钢Φ50", "直径Ø50"] {
            let rows: String = (0..200).map(|order| format!("A-{order},20,45#,{size}\r\n")).collect();
            assert_reads(GB18030, &format!("订单号,数量,材料,毛坯尺寸\r\n{rows}"));
        }
        assert_reads(GB18030, &with_one_cell("Φ50x200"));
        assert_reads(BIG5, &format!("訂單號,毛坯尺寸\r\n{}", "A-1,Φ50×200\r\n".repeat(200)));
    }

    #[test]
    fn chinese_is_found_at_the_end_of_a_long_file() {
        let english = "m1,lathe,steel\n".repeat(100_000);
        assert_reads(BIG5, &format!("{english}m2,車床,鋁合金\n"));
    }

    #[test]
    fn a_file_that_does_not_decode_is_refused_with_its_line() {
        let cut_utf_8 = ["订单号,数量\nA-1,2\n支".as_bytes(), b"\xe6\x9e,3\n"].concat();
        assert!(refusal(&cut_utf_8).starts_with("line 3 is not UTF-8"));

        let cut_gb18030 = [&GB18030.encode("订单号,数量\n支").0[..], b"\xbc,3\n"].concat();
        assert!(refusal(&cut_gb18030).ends_with("GB18030 or Big5 either; save it as UTF-8"));

        assert!(refusal(&WINDOWS_1252.encode(&with_one_cell("Ø50")).0).starts_with("line 2 is not UTF-8"));
    }

    #[test]
    fn zero_bytes_are_refused_unless_they_are_few() {
        let unmarked: Vec<u8> = "订单号,qty\nA-1,2\n".encode_utf16().flat_map(u16::to_le_bytes).collect();
        for bytes in [&unmarked[..], b"i\0d\0", b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR"] {
            assert!(
                refusal(bytes).contains("not text, or is UTF-16 without a byte order mark"),
                "{bytes:x?}"
            );
        }
        assert_reads(UTF_8, &format!("{}\0", with_one_cell("steel").repeat(2)));
    }

    #[test]
    fn stray_bytes_in_comments_leave_the_rest_as_it_is() {
        let text = decode_lossy(b"(45\xb0 CHAMFER \xd8.128 \xff\x81)\nG1 X5\n");
        assert!(text.starts_with("(45") && text.ends_with(")\nG1 X5\n"), "{text}");
    }
}
