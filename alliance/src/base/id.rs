//! Typed ids: cheap to clone, ordered, at most 40 characters.
//!
//! A booking's is a number, since bookings are what there are many of, and every line and table compares their ids.

use crate::base::name::Name;
use crate::base::refusal::{Reason, Refusal};
use millpool_messages::msg;

/// Longest id, characters.
pub const ID_LENGTH_MAX: usize = 40;

macro_rules! ids {
    ($($(#[$doc:meta])* $name:ident, $field:literal;)*) => {$(
        $(#[$doc])*
        #[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub struct $name(Name);

        impl $name {
            /// Checks that `text` is an id: 1 to 40 lower-case letters, digits and dashes.
            pub fn parse(text: &str) -> Result<Self, Refusal> {
                check($field, text).map(|()| Self(text.into()))
            }

            /// An id that is known to be one: read back from the log, or made by the state machine.
            pub fn trusted(text: &str) -> Self {
                Self(text.into())
            }

            /// The id as text.
            pub fn as_str(&self) -> &str {
                self.0.as_str()
            }
        }

        impl std::fmt::Display for $name {
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                f.write_str(self.as_str())
            }
        }

        impl std::fmt::Debug for $name {
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                f.write_str(self.as_str())
            }
        }
    )*};
}

ids! {
    /// A company of the alliance.
    MemberId, "member_id";
    /// A place where machines stand.
    PlantId, "plant_id";
    /// A machine.
    MachineId, "machine_id";
    /// Windows of a machine, lent.
    OfferId, "offer_id";
    /// Somebody who may call: for a buyer the buyer's id.
    PrincipalId, "principal_id";
}

/// A lot of a booking: the number that the state machine gave the booking, and the lot's index in it. The first lot has the
/// booking's own id, `b000001`; further sub-lots are `b000001-2` and on, and sort right after it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct BookingId(pub(crate) u64, pub(crate) u8);

/// The high bit and the lot of an own order's id. No booking has either.
const OWN_BIT: u64 = 1 << 63;
const OWN_LOT: u8 = u8::MAX;

impl BookingId {
    /// The id of a member's own order in dispatch lists and reports: `w000001` and on, within each company.
    pub fn of_own_order(number: u32) -> Self {
        Self(OWN_BIT | u64::from(number), OWN_LOT)
    }

    /// The number of the own order that it names, if it names one.
    pub fn own_number(self) -> Option<u32> {
        (self.1 == OWN_LOT && self.0 & OWN_BIT != 0).then_some(self.0 as u32)
    }

    /// [`BookingId::parse`] that also reads the id of an own order.
    pub fn parse_reported(text: &str) -> Result<Self, Refusal> {
        let own = text.strip_prefix('w').and_then(|digits| digits.parse().ok()).map(Self::of_own_order);
        own.filter(|id| id.to_string() == text).map_or_else(|| Self::parse(text), Ok)
    }

    /// The booking given as the `number`-th.
    pub fn numbered(number: u64) -> Self {
        Self(number, 0)
    }

    /// The booking's number.
    pub fn number(self) -> u64 {
        self.0
    }

    /// The id of the whole booking, which is also that of its first lot.
    pub fn whole(self) -> Self {
        Self(self.0, 0)
    }

    /// The same booking's lot at `index`, from 0.
    pub fn with_lot(self, index: u8) -> Self {
        Self(self.0, index)
    }

    /// The lot's index in its booking, from 0.
    pub fn lot(self) -> u8 {
        self.1
    }

    /// Reads an id as it was given; another way to write the same number is not one.
    pub fn parse(text: &str) -> Result<Self, Refusal> {
        let read = || {
            let digits = text.strip_prefix('b')?;
            let (number, lot) = digits.split_once('-').unwrap_or((digits, "1"));
            Some(Self(number.parse().ok()?, lot.parse::<u8>().ok()?.checked_sub(1)?))
        };
        read().filter(|id| id.to_string() == text).ok_or_else(|| {
            Refusal::of_field(
                Reason::InvalidField,
                "booking_id",
                text,
                msg!("accepted-booking-id", "a booking id, such as b000001"),
            )
        })
    }
}

impl Refusal {
    /// A booking that nobody knows, or that the caller may not know of.
    pub fn unknown_booking(id: &BookingId) -> Self {
        let accepted = msg!(
            "accepted-known-booking",
            "the id of a booking that you may see, and that is not over for longer than the policy's \
                        history_keep_s"
        );
        Refusal::of_field(Reason::UnknownId, "booking_id", id, accepted)
    }
}

impl std::fmt::Display for BookingId {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        if let Some(number) = self.own_number() {
            return write!(f, "w{number:06}");
        }
        match self.1 {
            0 => write!(f, "b{:06}", self.0),
            lot => write!(f, "b{:06}-{}", self.0, u32::from(lot) + 1),
        }
    }
}

impl std::fmt::Debug for BookingId {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{self}")
    }
}

/// A right to operate a machine remotely, by the number that the state machine gave it: `s000001` and on. Numbers only
/// grow, so that of two sessions of a machine the higher one counts.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct SessionId(u64);

impl SessionId {
    /// The session given as the `number`-th.
    pub fn numbered(number: u64) -> Self {
        Self(number)
    }

    /// Its number.
    pub fn number(self) -> u64 {
        self.0
    }

    /// Reads an id as it was given; another way to write the same number is not one.
    pub fn parse(text: &str) -> Result<Self, Refusal> {
        let number = text.strip_prefix('s').and_then(|digits| digits.parse().ok()).map(Self);
        number.filter(|id| id.to_string() == text).ok_or_else(|| {
            Refusal::of_field(
                Reason::InvalidField,
                "session_id",
                text,
                msg!("accepted-session-id", "a session id, such as s000001"),
            )
        })
    }
}

impl std::fmt::Display for SessionId {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "s{:06}", self.0)
    }
}

impl std::fmt::Debug for SessionId {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{self}")
    }
}

fn check(field: &str, text: &str) -> Result<(), Refusal> {
    let fine = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-';
    if text.is_empty() || text.len() > ID_LENGTH_MAX || !text.chars().all(fine) {
        return Err(Refusal::of_field(
            Reason::InvalidField,
            field,
            text,
            msg!("accepted-id", "1 to 40 lower-case letters, digits and dashes"),
        ));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::digest::hash_of;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn ids_are_ordered_and_hashed_like_their_texts(one in "[a-b0-]{1,40}", other in "[a-b0-]{1,40}") {
            let ids = [&one, &other].map(|text| MachineId::parse(text).expect("an id"));
            prop_assert_eq!(ids[0].cmp(&ids[1]), one.cmp(&other));
            prop_assert_eq!(ids[0] == ids[1], one == other);
            prop_assert_eq!(hash_of(&ids[0]), hash_of(&one));
        }
    }

    #[test]
    fn a_bookings_id_is_read_as_it_was_given_and_no_other_way() {
        for number in [1, 999_999, 1_000_000, u64::MAX] {
            let id = BookingId::numbered(number);
            assert_eq!(BookingId::parse(&id.to_string()), Ok(id));
        }
        assert_eq!(BookingId::numbered(42).to_string(), "b000042");
        assert!(BookingId::numbered(999_999) < BookingId::numbered(1_000_000));
        for other in
            ["", "b", "42", "b42", "b0000042", "b+00042", "B000042", "b000042 ", "b18446744073709551616"]
        {
            let refusal = BookingId::parse(other).unwrap_err();
            assert_eq!((refusal.field.as_str(), refusal.value.as_str()), ("booking_id", other));
        }
    }
}
