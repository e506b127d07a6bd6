//! Named conversions that several tables use after `as`.

use super::{Mapped, narrow, nonzero, read_format};
use bytes::Bytes;
use millpool_alliance::window::LATEST;
use millpool_alliance::{Format, Reason, Refusal, Window, Windows};
use millpool_messages::{Message, msg};
use millpool_proto::v1;
use std::ops::RangeInclusive;

/// A message whose absence is refused under the name `field`.
pub(super) mod present {
    use super::*;

    pub(crate) use or_default::wire;

    pub(crate) fn read<W, T: Mapped<W>>(wire: Option<W>, field: &str) -> Result<T, Refusal> {
        T::read(crate::wire::required(field, wire)?)
    }
}

/// A message that is always written, and read as an empty one if it is absent.
pub(super) mod or_default {
    use super::*;

    pub(crate) fn wire<W, T: Mapped<W>>(own: &T) -> Option<W> {
        Some(own.wire())
    }

    pub(crate) fn read<W: Default, T: Mapped<W>>(wire: Option<W>) -> Result<T, Refusal> {
        T::read(wire.unwrap_or_default())
    }
}

/// A message that is left out while the value is the default, so that older formats keep their bytes.
pub(super) mod unless_default {
    use super::*;

    pub(crate) use or_default::read;

    pub(crate) fn wire<W, T: Mapped<W> + Default + PartialEq>(own: &T) -> Option<W> {
        (*own != T::default()).then(|| own.wire())
    }
}

/// A value in a `Box`.
pub(super) mod boxed {
    use super::*;

    pub(crate) fn wire<W, T: Mapped<W>>(own: &impl std::ops::Deref<Target = T>) -> W {
        T::wire(own)
    }

    pub(crate) fn read<W, T: Mapped<W>>(wire: W) -> Result<Box<T>, Refusal> {
        T::read(wire).map(Box::new)
    }
}

map!(mod unsigned, i64 => u32, |own| narrow(*own), |wire| Ok(wire.into()));
map!(mod optional, Option<i64> => i64, |own| own.unwrap_or(0), |wire| Ok(nonzero(wire)));
map! {
    mod known_format(what: &str, known: RangeInclusive<Format>), Format => u32,
    |own| own.number(),
    |number| read_format(what, number, known)
}

// A message of which only the English text is stored.
map!(mod english, Message => String, |own| own.to_string(), |text| Ok(Message::verbatim(text)));

// The typed form beside an English text. A malformed one is dropped, and the text remains.
map! {
    mod tolerant, Option<Message> => Option<v1::TypedMessage>,
    |own| own.as_ref().map(Into::into),
    |wire| Ok(wire.and_then(|typed| typed.to_message()))
}

map! {
    mod bytes_32(field: &str), [u8; 32] => Bytes,
    |own| Bytes::copy_from_slice(own),
    |bytes| bytes[..].try_into().map_err(|_| {
        Refusal::of_field(Reason::InvalidField, field, bytes.len(), msg!("accepted-exactly", "{count}", count = 32))
    })
}

// A start and an end, stored as a required window.
map! {
    mod span(field: &str), i64, i64 => Option<v1::Window>,
    |start, end| Some(v1::Window { start_s: *start, end_s: *end }),
    |wire| crate::wire::required(field, wire).map(|window| (window.start_s, window.end_s))
}

map! {
    mod windows(field: &str), Windows => Vec<v1::Window>,
    |own| own.iter().map(Mapped::wire).collect(),
    |wire| {
        wire.iter().try_for_each(|window| check_window(field, window))?;
        Ok(Windows::union(wire.iter().map(|window| Window::new(window.start_s, window.end_s))))
    }
}

/// Refuses a window that is empty or outside the supported range of times.
pub(super) fn check_window(field: &str, &v1::Window { start_s, end_s }: &v1::Window) -> Result<(), Refusal> {
    if 0 <= start_s && start_s < end_s && end_s <= LATEST {
        return Ok(());
    }
    let accepted =
        msg!("accepted-window", "start_s before end_s, both seconds since 1970, before the year 10000");
    Err(Refusal::of_field(Reason::InvalidField, field, format!("[{start_s}, {end_s})"), accepted))
}
