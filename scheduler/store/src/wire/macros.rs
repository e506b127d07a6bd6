//! The tables that generate both directions of a mapping.
//!
//! | Macro | Maps |
//! |---|---|
//! | `structs!` | Structs and tuples to messages |
//! | `oneof!` | An enum with data to a protobuf `oneof` |
//! | `variants!` | An enum without data to an enumeration's number |
//! | `map!` | Anything else, with one expression for each direction |
//!
//! A mapping implements `Mapped`, unless it starts with `mod name(parameters),`. It is then a named conversion: a
//! module with the functions `wire` and `read`, of which `read` takes the parameters. `Mapped` is public, and callers
//! infer its types, so give a type's second mapping a name.
//!
//! A list of fields has these forms. The compiler demands every field of both types.
//!
//! | Form | Meaning |
//! |---|---|
//! | `name` | The same name on both sides, converted by `Mapped` |
//! | `at: at_s` | The Rust name, then the protobuf name |
//! | `size as present("order.size")` | A named conversion, whose arguments may use the fields before it |
//! | `start & end: window as span(..)` | Several fields, on either side, that are converted together |
//! | `; request_id, total_fen = function` | Fields that are never read, and are written as their default or computed |
//!
//! Fields are read in the order listed, so that order decides which of several faults is reported.

/// Defines a mapping from two expressions. A `message` can also be a required field, with that name in the refusal.
macro_rules! map {
    (
        mod $name:ident $(($($parameters:tt)*))?, $($own:ty),+ => $wire:ty,
        |$($a:pat_param),+| $write:expr, |$b:pat_param| $read:expr
    ) => {
        #[allow(unused_parens, clippy::double_parens, reason = "one form serves all fields")]
        #[allow(clippy::ptr_arg, clippy::borrowed_box, reason = "a field is borrowed as it is")]
        pub(super) mod $name {
            use super::*;

            pub(crate) fn wire($($a: &$own),+) -> $wire {
                $write
            }

            pub(crate) fn read($b: $wire, $($($parameters)*)?) -> Result<($($own),+), Refusal> {
                $read
            }
        }
    };
    (message $name:expr, $own:ty => $wire:ty, $($both:tt)*) => {
        map!($own => $wire, $($both)*);

        // Few of these are called, and an inline function is compiled only where it is.
        impl Mapped<Option<$wire>> for $own {
            #[inline]
            fn wire(&self) -> Option<$wire> {
                Some(self.wire())
            }

            #[inline]
            fn read(wire: Option<$wire>) -> Result<Self, Refusal> {
                Self::read($crate::wire::required($name, wire)?)
            }
        }
    };
    ($own:ty => $wire:ty, |$a:pat_param| $write:expr, |$b:pat_param| $read:expr) => {
        #[allow(unused_parens, clippy::double_parens, reason = "one form serves all fields")]
        impl Mapped<$wire> for $own {
            fn wire(&self) -> $wire {
                let $a = self;
                $write
            }

            fn read($b: $wire) -> Result<Self, Refusal> {
                $read
            }
        }
    };
}

/// Maps structs as `Own => package::Message { fields }`. A tuple names its items: `(plant: PlantId, since: i64)`.
macro_rules! structs {
    (mod $name:ident $(($($parameters:tt)*))?, $own:ident => $wire:path { $($fields:tt)* }) => {
        structs!(@one [mod $name $(($($parameters)*))?] $own, $wire, { $($fields)* });
    };
    (@one $head:tt $own:ident, $wire:path, $fields:tt) => {
        structs!(@map $head $own, [fields!((shape $own) $fields)] $wire, $fields);
    };
    (@one $head:tt ($($item:ident: $own:ty),+), $wire:path, $fields:tt) => {
        structs!(@map $head ($($own),+), [($($item),+)] $wire, $fields);
    };
    (@map [$($head:tt)*] $own:ty, [$($shape:tt)*] $wire:path, $fields:tt) => {
        map!(
            $($head)*, $own => $wire,
            |own| {
                let $($shape)* = own;
                fields!((write own, $wire) $fields)
            },
            |wire| fields!((read wire, $($shape)*) $fields)
        );
    };
    ($($own:tt => $package:ident::$wire:ident $fields:tt)*) => {
        $(structs!(@one [message stringify!($wire)] $own, $package::$wire, $fields);)*
    };
}

/// Maps an enum to a required `oneof`, as a named conversion. `: Name` before the arrow renames a variant.
///
/// | Form | Meaning |
/// |---|---|
/// | `Pay`, `Planning as boxed` | One value on both sides |
/// | `Cancel => v1::Cancel { fields }` | The variant's fields are a message's |
/// | `Remote(session, nonce) => pb::Remote { fields }` | The same, with a pattern that names them |
/// | `Arrange { change, layout } => change & layout as arrange` | What the pattern binds becomes one value |
macro_rules! oneof {
    (mod $name:ident $(($($parameters:tt)*))?, $field:literal, $own:ident => $wire:ident { $($rows:tt)* }) => {
        oneof!([$name ($($($parameters)*)?) $field $wire] $own [] $($rows)*);
    };
    // The next four rules each move one row to `done`, as its name, shape and two expressions.
    ($head:tt $own:ident $done:tt $variant:ident $(as $via:ident $(($argument:expr))?)?, $($rows:tt)*) => {
        oneof!($head $own $done $variant(value) => value $(as $via $(($argument))?)?, $($rows)*);
    };
    (
        $head:tt $own:ident [$($done:tt)*]
        $variant:ident $(: $other:ident)? => $package:ident::$wire:ident $fields:tt, $($rows:tt)*
    ) => {
        oneof!($head $own [$($done)* {
            $($other)? $variant, fields!((shape $own::$variant) $fields),
            fields!((write (), $package::$wire) $fields),
            |_wire| fields!((read _wire, fields!((shape $own::$variant) $fields)) $fields)
        }] $($rows)*);
    };
    (
        $head:tt $own:ident [$($done:tt)*]
        $variant:ident $shape:tt $(: $other:ident)? => $package:ident::$wire:ident $fields:tt, $($rows:tt)*
    ) => {
        oneof!($head $own [$($done)* {
            $($other)? $variant, $own::$variant $shape,
            fields!((write (), $package::$wire) $fields),
            |wire| fields!((read wire, $own::$variant $shape) $fields)
        }] $($rows)*);
    };
    (
        $head:tt $own:ident [$($done:tt)*]
        $variant:ident $shape:tt $(: $other:ident)? => $($value:ident)&+ $(as $via:ident $(($argument:expr))?)?,
        $($rows:tt)*
    ) => {
        oneof!($head $own [$($done)* {
            $($other)? $variant, $own::$variant $shape,
            call!($($via)? Mapped, wire($($value),+)),
            |wire| {
                let ($($value),+) = call!($($via)? Mapped, read(wire, $($($argument)?)?));
                Ok($own::$variant $shape)
            }
        }] $($rows)*);
    };
    (
        [$name:ident $parameters:tt $field:literal $wire:ident] $own:ident
        [$({ $variant:ident $($_renamed:ident)?, $shape:pat, $write:expr, |$value:ident| $read:expr })*]
    ) => {
        map!(
            mod $name $parameters, $own => Option<$wire>,
            |own| Some(match own { $($shape => $wire::$variant($write)),* }),
            |wire| match $crate::wire::required($field, wire)? { $($wire::$variant($value) => $read),* }
        );
    };
}

/// Maps an enum to the enumeration with the same variants. Another number is refused, or read by the final expression.
macro_rules! variants {
    ($own:ident => $wire:ty { $($variant:ident),* $(,)? }) => {
        variants!($own => $wire { $($variant),* }, |other| {
            Err($crate::wire::unknown_enum(stringify!($own), other, stringify!($($variant),*)))
        });
    };
    ($own:ident => $wire:ty { $($variant:ident),* $(,)? }, |$other:pat_param| $otherwise:expr) => {
        map!(
            $own => i32,
            |own| match own { $($own::$variant => <$wire>::$variant as i32),* },
            |wire| match wire {
                $(_ if wire == <$wire>::$variant as i32 => Ok($own::$variant),)*
                $other => $otherwise,
            }
        );
    };
}

/// Defines public functions that only call `Mapped`. The signature selects a writer, a reader or an enumeration's writer.
macro_rules! functions {
    () => {};
    ($(#[$doc:meta])* pub fn $name:ident(&$own:ty) -> $wire:ty; $($rest:tt)*) => {
        $(#[$doc])*
        pub fn $name(value: &$own) -> $wire {
            value.wire()
        }
        functions!($($rest)*);
    };
    ($(#[$doc:meta])* pub fn $name:ident($wire:ty) -> Result<$own:ty, Refusal>; $($rest:tt)*) => {
        $(#[$doc])*
        pub fn $name(wire: $wire) -> Result<$own, Refusal> {
            Mapped::read(wire)
        }
        functions!($($rest)*);
    };
    ($(#[$doc:meta])* pub fn $name:ident($own:ty) -> $wire:ty; $($rest:tt)*) => {
        $(#[$doc])*
        pub fn $name(value: $own) -> $wire {
            <$wire>::try_from(value.wire()).unwrap_or_default()
        }
        functions!($($rest)*);
    };
}

/// Expands a list of fields for `structs!` and `oneof!`, with one local variable for each field.
///
/// `shape` is the Rust value as a pattern or an expression, `write` builds the message, and `read` builds the result.
macro_rules! fields {
    // Each protobuf name and conversion is followed by its default, and the rules below take the first.
    ($part:tt {
        $($($own:ident)&+ $(: $($wire:ident)&+)? $(as $via:ident $(($($argument:expr),+))?)?),* $(,)?
        $(; $($unread:tt)*)?
    }) => {
        fields!(
            $part [$($($unread)*)?]
            $([$($own)+] [$(($($wire)+))? ($($own)+)] [$($via)? Mapped] [$($($($argument),+)?)?])*
        )
    };
    ((shape $($name:ident)::+) $_unread:tt $([$($own:ident)+] $_wire:tt $_via:tt $_arguments:tt)*) => {
        $($name)::+ { $($($own,)+)* }
    };
    (
        (write $whole:expr, $message:path) [$($unread:ident $(= $compute:path)?),* $(,)?]
        $([$($own:ident)+] [($($wire:ident)+) $($_default:tt)?] [$($via:ident)+] $_arguments:tt)*
    ) => {{
        $(let ($($wire),+) = call!($($via)+, wire($($own),+));)*
        $message { $($($wire,)+)* $($unread: fields!(@unread $($compute($whole))?),)* }
    }};
    (
        (read $message:ident, $result:expr) $_unread:tt
        $([$($own:ident)+] [($($wire:ident)+) $($_default:tt)?] [$($via:ident)+] [$($arguments:tt)*])*
    ) => {{
        $(let ($($own),+) = call!($($via)+, read(($($message.$wire),+), $($arguments)*));)*
        Ok($result)
    }};
    (@unread) => { Default::default() };
    (@unread $computed:expr) => { $computed };
}

/// Calls the first conversion named, and returns from the function if it refuses.
macro_rules! call {
    ($via:ident $($_default:ident)?, wire $arguments:tt) => { $via::wire $arguments };
    // `?` would instantiate two generic functions for each type, and call one for each field in unoptimised builds.
    ($via:ident $($_default:ident)?, read $arguments:tt) => {
        match $via::read $arguments {
            Ok(value) => value,
            Err(refusal) => return Err(refusal),
        }
    };
}
