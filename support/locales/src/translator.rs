//! A message as text in one language and time zone.

use crate::locale::Locale;
use crate::quantities;
use fluent_bundle::concurrent::FluentBundle;
use fluent_bundle::{FluentArgs, FluentResource, FluentValue};
use jiff::tz::TimeZone;
use millpool_messages::{Arg, Message, ToArg as _, msg};
use std::sync::{Arc, OnceLock, Weak};

type Bundle = FluentBundle<&'static FluentResource>;

/// A catalogue function that looks up other entries.
type Lookup = fn(&Translator, &str, &str) -> Option<String>;

pub(crate) const LOOKUPS: [(&str, Lookup); 3] = [
    ("TERM", |translator, table, key| translator.term(table, key)),
    ("FIELD", |translator, path, _| translator.field_label(path)),
    ("UNIT", |translator, path, value| translator.in_unit(path, value)),
];

/// Renders messages. A clone is cheap.
#[derive(Clone)]
pub struct Translator(Arc<Bundle>);

impl Translator {
    /// A translator that shows times in `zone`.
    pub fn new(locale: Locale, zone: TimeZone) -> Self {
        Self::showing(locale, move |function, value| quantities::show(function, value, locale, &zone))
    }

    /// The same with each time's offset from UTC, for readers who cannot know the zone.
    pub fn with_offsets(locale: Locale, zone: TimeZone) -> Self {
        Self::showing(locale, move |function, value| match function {
            "TIME" => quantities::time(value, &zone, "%Y-%m-%d %H:%M%:z"),
            _ => quantities::show(function, value, locale, &zone),
        })
    }

    /// A translator that applies the catalogue's number functions with `show`.
    pub(crate) fn showing(
        locale: Locale,
        show: impl Fn(&str, f64) -> String + Clone + Send + Sync + 'static,
    ) -> Self {
        Translator(Arc::new_cyclic(|this: &Weak<Bundle>| {
            let mut bundle =
                Bundle::new_concurrent(vec![locale.pick("en", "zh-CN").parse().expect("a language tag")]);
            bundle.set_use_isolating(false);
            bundle.add_resource_overriding(locale.resource());
            for name in quantities::FUNCTIONS {
                let show = show.clone();
                let added = bundle.add_function(name, move |values, options| {
                    let divisor = plain(options.get("by")).parse().unwrap_or(1.0);
                    let text = plain(values.first());
                    text.parse::<f64>().map_or(text, |value| show(name, value / divisor)).into()
                });
                added.expect("a distinct name");
            }
            for (name, lookup) in LOOKUPS {
                let this = this.clone();
                let added = bundle.add_function(name, move |values, _| {
                    let (first, last) = (plain(values.first()), plain(values.last()));
                    this.upgrade()
                        .and_then(|this| lookup(&Translator(this), &first, &last))
                        .unwrap_or(last)
                        .into()
                });
                added.expect("a distinct name");
            }
            bundle
        }))
    }

    /// A shared translator for messages without times, which it would show in UTC.
    pub fn of(locale: Locale) -> &'static Self {
        static SHARED: [OnceLock<Translator>; 2] = [const { OnceLock::new() }; 2];
        SHARED[locale as usize].get_or_init(|| Translator::new(locale, TimeZone::UTC))
    }

    /// The message in this language, or its English text if it comes from a later release.
    pub fn text(&self, message: &Message) -> String {
        self.translate(message).unwrap_or_else(|| message.to_string())
    }

    /// The entry `term-TABLE-KEY`, with the key in lower case.
    pub fn term(&self, table: &str, key: &str) -> Option<String> {
        self.translate(&Message::new(format!("term-{table}-{}", words(key).join("-")), ""))
    }

    pub(crate) fn translate(&self, message: &Message) -> Option<String> {
        let pattern = self.0.get_message(message.id())?.value()?;
        let mut args = FluentArgs::new();
        for (name, value) in message.args() {
            match value {
                // Fluent's numbers are floats.
                Arg::Number(number) if number.unsigned_abs() < 1 << 53 => args.set(name, *number),
                other => args.set(name, self.argument(other)?),
            }
        }
        if let (Some(Arg::Text(path)), Some(Arg::Text(typed))) =
            (message.arg("field_path"), message.arg("field_value"))
        {
            let value = self.in_unit(path, typed).unwrap_or_else(|| format!("“{typed}”"));
            let given = self.translate(&msg!("refused-value", " (it is {value})", value))?;
            args.set("given", if typed.is_empty() { String::new() } else { given });
            args.set("label", self.field_label(path).unwrap_or_else(|| path.clone()));
            args.set("value", value);
        }
        let mut errors = Vec::new();
        let text = self.0.format_pattern(pattern, Some(&args), &mut errors).into_owned();
        errors.is_empty().then_some(text)
    }

    fn argument(&self, value: &Arg) -> Option<String> {
        match value {
            Arg::Number(number) => Some(number.to_string()),
            Arg::Text(text) => Some(text.clone()),
            Arg::Message(message) => self.translate(message),
            Arg::List(items) => {
                let separator = match items.first() {
                    Some(Arg::Message(_)) => msg!("separator-clauses", "; "),
                    _ => msg!("separator-items", ", "),
                };
                let items = items.iter().map(|item| self.argument(item)).collect::<Option<Vec<_>>>()?;
                Some(items.join(&self.translate(&separator)?))
            }
        }
    }

    /// The entry for the longest known ending of a path such as `order.route[0].setup_s`.
    fn field_id(&self, path: &str) -> Option<String> {
        let mut words = words(path);
        words.retain(|word| word.parse::<u64>().is_err());
        (0..words.len())
            .map(|from| format!("field-{}", words[from..].join("-")))
            .find(|id| self.0.has_message(id))
    }

    fn field_label(&self, path: &str) -> Option<String> {
        let label = self.translate(&Message::new(self.field_id(path)?, ""))?;
        let index =
            path.split_once("route[").and_then(|(_, rest)| rest.split_once(']')?.0.parse::<u32>().ok());
        match index {
            Some(operation) => self.translate(&msg!(
                "label-of-operation",
                "{label} of operation {operation}",
                label,
                operation
            )),
            None => Some(label),
        }
    }

    pub(crate) fn in_unit(&self, path: &str, value: &str) -> Option<String> {
        let unit = self.0.get_message(&self.field_id(path)?)?.get_attribute("unit")?.value();
        let id = format!("unit-{}", self.0.format_pattern(unit, None, &mut Vec::new()));
        self.translate(&Message::new(id, "").with("n", value.parse::<i64>().ok()?.to_arg()))
    }
}

fn plain(value: Option<&FluentValue<'_>>) -> String {
    match value {
        Some(FluentValue::Number(number)) => number.value.to_string(),
        Some(FluentValue::String(text)) => text.to_string(),
        _ => String::new(),
    }
}

fn words(text: &str) -> Vec<String> {
    text.split(|c: char| !c.is_alphanumeric() && c != '_')
        .filter(|word| !word.is_empty())
        .map(str::to_lowercase)
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_refused_field_gets_its_label_and_unit() {
        let message = msg!("accepted-range", "{low} to {high}", low = 0, high = 7200;
            field_path = "order.route[1].setup_s", field_value = "9000");
        let text = Translator::of(Locale::Chinese).text(&message);
        assert!(
            text.starts_with("工序 2 的")
                && text.ends_with("应在 0 秒 至 2 小时 之间（当前为 2 小时 30 分钟）"),
            "{text}"
        );
    }

    #[test]
    fn unknown_ids_and_missing_arguments_fall_back_to_english() {
        let chinese = Translator::of(Locale::Chinese);
        assert_eq!(chinese.text(&msg!("from-a-later-release", "new")), "new");
        assert_eq!(chinese.text(&msg!("accepted-range", "a range")), "a range");
    }

    #[test]
    fn user_text_is_not_interpreted() {
        let text = "{ $text } { TIME(1) } 007";
        assert_eq!(Translator::of(Locale::Chinese).text(&Message::verbatim(text)), text);
    }
}
