//! The canonical encoding behind the state hash and the size of idempotency records.
//!
//! Coordinators of different releases compare state hashes and must refuse the same entries, so this encoding is part of
//! every storage format. It depends neither on the compiler nor on the order in which fields and variants are declared.
//!
//! | Value | Encoding |
//! |---|---|
//! | integer | one word |
//! | `bool`, `u8` | one byte |
//! | text | its UTF-8 bytes, then the byte `0xff` |
//! | list, set, map | its length, then its items in order; the items of a byte list are packed |
//! | `Option` | the word 0, or the word 1 and the value |
//! | struct, tuple | its fields in the listed order, then its `later` fields |
//! | enum | the variant's listed number, then its fields |
//! | `later` field | nothing at its default value; otherwise a tag word and the value |
//!
//! `replication/encoding` lists every stored type. Patterns are exhaustive, so a new field or variant does not compile until it is listed:
//!
//! ```text
//! encode! { struct Order { reference, quantity } later { 1: note, 2: machines_max } }
//! encode! { struct BookingId(number) later { 1: lot } }
//! encode! { enum Reply { Done = 0, Plan(moved) = 8, Moved { from, to } later { 1: why } = 11 } }
//! ```
//!
//! A new field of a released type goes under `later` with an unused tag, and must keep its default value in older formats.
//! Never reorder, renumber or remove what a release has listed.

mod primitives;

use crate::base::digest::Fold;
use std::hash::Hasher as _;

/// Receives an encoding.
pub trait Sink {
    /// A number.
    fn word(&mut self, word: u64);
    /// A flag, or the end of a text.
    fn byte(&mut self, byte: u8);
    /// Packed bytes.
    fn bytes(&mut self, bytes: &[u8]);
}

/// A value with a canonical encoding.
pub trait Encode {
    /// Writes the value to `sink`.
    fn encode<S: Sink>(&self, sink: &mut S);

    /// Writes the items of a list, without its length.
    fn encode_items<S: Sink>(items: &[Self], sink: &mut S)
    where
        Self: Sized,
    {
        for item in items {
            item.encode(sink);
        }
    }
}

/// The hash of a value's encoding. It is the same in every release and on every platform.
pub fn checksum(value: &(impl Encode + ?Sized)) -> u64 {
    let mut fold = Fold::default();
    value.encode(&mut fold);
    fold.finish()
}

/// The approximate memory of a value and all that it owns or shares, in bytes. It is the same on every node.
pub(crate) fn bytes_of(value: &impl Encode) -> usize {
    let mut count = ByteCount(0);
    value.encode(&mut count);
    count.0
}

impl Sink for Fold {
    #[inline]
    fn word(&mut self, word: u64) {
        self.write_u64(word);
    }

    #[inline]
    fn byte(&mut self, byte: u8) {
        self.write_u8(byte);
    }

    #[inline]
    fn bytes(&mut self, bytes: &[u8]) {
        self.write(bytes);
    }
}

struct ByteCount(usize);

impl Sink for ByteCount {
    fn word(&mut self, _: u64) {
        self.0 += 8;
    }

    /// The end of a text stands for its pointer, length and capacity. A flag counts the same.
    fn byte(&mut self, _: u8) {
        self.0 += 24;
    }

    fn bytes(&mut self, bytes: &[u8]) {
        self.0 += bytes.len().next_multiple_of(8);
    }
}

/// Whether a `later` field still has the value that it has in older formats.
pub(crate) trait Unset {
    fn is_unset(&self) -> bool;
}

impl<T: Default + PartialEq> Unset for T {
    fn is_unset(&self) -> bool {
        *self == T::default()
    }
}

/// The high bits of a tag word. They keep a tag apart from the length, time or amount that may follow a struct.
pub(crate) const TAG: u64 = 0xa11e_d000_0000_0000;

/// Writes a `later` field.
pub(crate) fn later<S: Sink>(tag: u64, field: &(impl Encode + Unset), sink: &mut S) {
    if !field.is_unset() {
        sink.word(TAG | tag);
        field.encode(sink);
    }
}

/// Fails compilation if a tag or a variant's number is used twice.
pub(crate) const fn assert_distinct(mut numbers: &[u64]) {
    while let [first, rest @ ..] = numbers {
        let mut at = 0;
        while at < rest.len() {
            assert!(rest[at] != *first, "a tag or variant number is used twice");
            at += 1;
        }
        numbers = rest;
    }
}

/// Implements [`Encode`]; the module's documentation has the syntax. `with |sink, fields| { .. }` encodes the named fields by
/// hand, between the listed and the `later` ones. `skip { .. }` leaves out derived fields.
macro_rules! encode {
    (
        struct $name:ident { $($field:ident),* $(,)? }
        $(with |$sink:ident $(, $special:ident)* $(,)?| $body:block)?
        $(later { $($tag:literal: $later:ident),* $(,)? })?
        $(skip { $($skipped:ident),* $(,)? })?
    ) => {
        const _: () = $crate::base::encoding::assert_distinct(&[$($($tag),*)?]);
        impl $crate::base::encoding::Encode for $name {
            fn encode<S: $crate::base::encoding::Sink>(&self, sink: &mut S) {
                let $name { $($field,)* $($($special,)*)? $($($later,)*)? $($($skipped: _,)*)? } = self;
                $($crate::base::encoding::Encode::encode($field, sink);)*
                $({
                    let $sink = &mut *sink;
                    $body
                })?
                $($($crate::base::encoding::later($tag, $later, sink);)*)?
            }
        }
    };
    (struct $name:ident($($field:ident),*) $(later { $($tag:literal: $later:ident),* $(,)? })?) => {
        const _: () = $crate::base::encoding::assert_distinct(&[$($($tag),*)?]);
        impl $crate::base::encoding::Encode for $name {
            fn encode<S: $crate::base::encoding::Sink>(&self, sink: &mut S) {
                let $name($($field,)* $($($later,)*)?) = self;
                $($crate::base::encoding::Encode::encode($field, sink);)*
                $($($crate::base::encoding::later($tag, $later, sink);)*)?
            }
        }
    };
    (
        enum $name:ident {$(
            $variant:ident
            $(($($item:ident),*))?
            $({ $($field:ident),* $(,)? } $(later { $($tag:literal: $later:ident),* $(,)? })?)?
            = $number:literal
        ),* $(,)?}
    ) => {
        const _: () = {
            $crate::base::encoding::assert_distinct(&[$($number),*]);
            $($($($crate::base::encoding::assert_distinct(&[$($tag),*]);)?)?)*
        };
        impl $crate::base::encoding::Encode for $name {
            fn encode<S: $crate::base::encoding::Sink>(&self, sink: &mut S) {
                match self {$(
                    $name::$variant $(($($item),*))? $({ $($field,)* $($($later,)*)? })? => {
                        sink.word($number);
                        $($($crate::base::encoding::Encode::encode($item, sink);)*)?
                        $(
                            $($crate::base::encoding::Encode::encode($field, sink);)*
                            $($($crate::base::encoding::later($tag, $later, sink);)*)?
                        )?
                    }
                )*}
            }
        }
    };
}
pub(crate) use encode;
