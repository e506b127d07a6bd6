//! Renders messages from the Fluent catalogues in `en` and `zh-CN`, which the web app reads too. README.md
//! has their rules.

#[cfg(test)]
mod coverage;
mod dates;
mod locale;
mod quantities;
mod translator;

pub use dates::dated;
pub use locale::Locale;
pub use translator::Translator;
