//! Messages for people: a stable id and typed arguments, beside the API's English text.
//!
//! `millpool-locales` and the web app render a message from the catalogues in `support/locales`.
//!
//! ```
//! use millpool_messages::{Arg, msg};
//!
//! let machine = "m1";
//! let message = msg!("example", "{machine} is down for {hours} h", machine, hours = 2; until = 7200);
//! assert_eq!(message.to_string(), "m1 is down for 2 h");
//! assert_eq!(message.arg("until"), Some(&Arg::Number(7200)));
//! ```

mod by_name;
mod convert;
mod message;
mod metadata;
mod printable;

use workspace_hack as _;

pub use convert::{List, ToArg};
pub use message::{Arg, Message};
pub use printable::printable;

pub use convert::capture;

/// Builds a [`Message`] from an id, an English format string and named arguments.
///
/// Every placeholder must be listed. Arguments after a `;` are for translations only. A value without [`ToArg`] is
/// sent as its `Display` text.
#[macro_export]
macro_rules! msg {
    (@value $name:ident) => { $name };
    (@value $name:ident $value:expr) => { $value };
    ($id:literal, $text:literal $(, $name:ident $(= $value:expr)?)* $(,)? $(; $($extra:ident $(= $extra_value:expr)?),+ $(,)?)?) => {
        match ($(&$crate::msg!(@value $name $($value)?),)* $($(&$crate::msg!(@value $extra $($extra_value)?),)+)?) {
            ($($name,)* $($($extra,)+)?) => {
                #[allow(unused_imports)]
                use $crate::capture::{Displayed as _, Typed as _};
                // `concat!` turns off the implicit capture of variables, which would leave out an argument.
                $crate::Message::new($id, format!(concat!($text) $(, $name = $name)*))
                    $(.with(stringify!($name), (&$crate::capture::Value($name)).capture()))*
                    $($(.with(stringify!($extra), (&$crate::capture::Value($extra)).capture()))+)?
            }
        }
    };
}
