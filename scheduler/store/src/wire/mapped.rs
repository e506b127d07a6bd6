//! The mapping trait, and its implementations for scalars, ids and containers.

use millpool_alliance::family::Family;
use millpool_alliance::ledger::Month;
use millpool_alliance::{BookingId, MachineId, MemberId, OfferId, PlantId, PrincipalId, Refusal, SessionId};
use std::collections::BTreeSet;
use std::sync::Arc;

/// A value that is written as `W`.
pub trait Mapped<W>: Sized {
    /// Writes it.
    fn wire(&self) -> W;
    /// Reads it.
    fn read(wire: W) -> Result<Self, Refusal>;
}

macro_rules! plain {
    ($($own:ty),*) => {$(map!($own => $own, |own| own.to_owned(), |wire| Ok(wire));)*};
}
plain!(bool, i32, i64, u32, u64, String);

macro_rules! texts {
    ($($own:ty),* => |$id:ident| $write:expr) => {$(
        map!($own => String, |$id| $write, |text| Self::parse(&text));
        map!(
            Option<$own> => String,
            |own| own.as_ref().map(Mapped::wire).unwrap_or_default(),
            |text| (!text.is_empty()).then(|| <$own>::parse(&text)).transpose()
        );
    )*};
}
texts!(MachineId, MemberId, PlantId, PrincipalId => |id| id.as_str().to_owned());
texts!(BookingId, SessionId, Month => |id| id.to_string());
map!(OfferId => String, |own| own.to_string(), |text| Self::parse_qualified(&text));
map!(Family => String, |own| own.as_str().to_owned(), |text| Ok(text.as_str().into()));

impl<W, T: Mapped<W>> Mapped<W> for Arc<T> {
    fn wire(&self) -> W {
        T::wire(self)
    }

    fn read(wire: W) -> Result<Self, Refusal> {
        T::read(wire).map(Arc::new)
    }
}

impl<W, T: Mapped<W>> Mapped<Option<W>> for Option<T> {
    fn wire(&self) -> Option<W> {
        self.as_ref().map(T::wire)
    }

    fn read(wire: Option<W>) -> Result<Self, Refusal> {
        wire.map(T::read).transpose()
    }
}

impl<W, T: Mapped<W>> Mapped<Vec<W>> for Vec<T> {
    fn wire(&self) -> Vec<W> {
        self.iter().map(T::wire).collect()
    }

    fn read(wire: Vec<W>) -> Result<Self, Refusal> {
        // `collect` would keep the messages' larger allocation.
        let mut all = Vec::with_capacity(wire.len());
        for item in wire {
            all.push(T::read(item)?);
        }
        Ok(all)
    }
}

impl<W, T: Mapped<W>> Mapped<Vec<W>> for Arc<[T]> {
    fn wire(&self) -> Vec<W> {
        self.iter().map(T::wire).collect()
    }

    fn read(wire: Vec<W>) -> Result<Self, Refusal> {
        Vec::read(wire).map(Arc::from)
    }
}

impl<W, T: Mapped<W> + Ord> Mapped<Vec<W>> for BTreeSet<T> {
    fn wire(&self) -> Vec<W> {
        self.iter().map(T::wire).collect()
    }

    fn read(wire: Vec<W>) -> Result<Self, Refusal> {
        let mut all = BTreeSet::new();
        for item in wire {
            all.insert(T::read(item)?);
        }
        Ok(all)
    }
}
