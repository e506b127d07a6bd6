//! The languages and their embedded catalogues.

use fluent_bundle::FluentResource;
use std::sync::OnceLock;

/// A language with a catalogue.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Locale {
    /// English.
    #[default]
    English,
    /// Simplified Chinese.
    Chinese,
}

impl Locale {
    pub(crate) fn pick<T>(self, english: T, chinese: T) -> T {
        match self {
            Locale::English => english,
            Locale::Chinese => chinese,
        }
    }

    pub(crate) fn source(self) -> &'static str {
        self.pick(
            include_str!(concat!(env!("OUT_DIR"), "/en.ftl")),
            include_str!(concat!(env!("OUT_DIR"), "/zh-CN.ftl")),
        )
    }

    /// The parsed catalogue. A test rejects syntax errors; here they would lose only their own entries.
    pub(crate) fn resource(self) -> &'static FluentResource {
        static PARSED: [OnceLock<FluentResource>; 2] = [const { OnceLock::new() }; 2];
        PARSED[self as usize].get_or_init(|| {
            FluentResource::try_new(self.source().to_owned()).unwrap_or_else(|(rest, _)| rest)
        })
    }
}
