//! API messages as JSON, with the field names of the .proto files, and reading them from JSON or TOML files.
//!
//! Written: every field, also those at their default, 64-bit integers as numbers, enums by their names
//! in the contract. Read: the same, as JSON or TOML; and where the contract wants a number or a box, the
//! form that a person would write on the command line is understood too: `"due_s": "+5d"`,
//! `"setup_s": "20m"`, `"size": "200x120x60"`, `"class": "five-axis"`.

use crate::route;
use millpool_messages::Message;
use millpool_tables::text::narrow;
use millpool_tables::values::{self, Clock, When};
use prost_reflect::{
    DescriptorPool, DeserializeOptions, DynamicMessage, EnumDescriptor, FieldDescriptor, Kind,
    MessageDescriptor, SerializeOptions,
};
use serde_json::{Map, Value};
use std::path::Path;
use std::sync::OnceLock;

fn descriptor(name: &str) -> Result<MessageDescriptor, String> {
    static POOL: OnceLock<Option<DescriptorPool>> = OnceLock::new();
    POOL.get_or_init(|| DescriptorPool::decode(millpool_proto::BARE_DESCRIPTORS).ok())
        .as_ref()
        .and_then(|pool| pool.get_message_by_name(&format!("millpool.v1.{name}")))
        .ok_or_else(|| format!("the API has no message {name}"))
}

/// A message as JSON. `name` is its name in the contract, e.g. "Booking".
pub fn show<M: prost::Message>(name: &str, message: &M) -> Result<Value, String> {
    let mut dynamic = DynamicMessage::new(descriptor(name)?);
    dynamic.transcode_from(message).map_err(|error| error.to_string())?;
    let options = SerializeOptions::new()
        .use_proto_field_name(true)
        .skip_default_fields(false)
        .stringify_64_bit_integers(false);
    dynamic.serialize_with_options(serde_json::value::Serializer, &options).map_err(|error| error.to_string())
}

/// A message from JSON.
pub fn read<M: prost::Message + Default>(name: &str, mut value: Value, clock: &Clock) -> Result<M, String> {
    let descriptor = descriptor(name)?;
    understand(&descriptor, &mut value, clock, "")?;
    let options = DeserializeOptions::new().deny_unknown_fields(true);
    let dynamic = DynamicMessage::deserialize_with_options(descriptor, value, &options)
        .map_err(|error| error.to_string())?;
    dynamic.transcode_to().map_err(|error| error.to_string())
}

/// A message from standard protobuf JSON, without the forms that people type.
pub fn read_exact<M: prost::Message + Default>(name: &str, text: &str) -> Result<M, String> {
    let mut source = serde_json::Deserializer::from_str(text);
    let dynamic =
        DynamicMessage::deserialize(descriptor(name)?, &mut source).map_err(|error| error.to_string())?;
    source.end().map_err(|error| error.to_string())?;
    dynamic.transcode_to().map_err(|error| error.to_string())
}

/// The content of a file: TOML if its name ends in `.toml`, and JSON otherwise. "-" reads JSON from standard input.
pub(crate) fn file(path: &Path) -> Result<Value, String> {
    let (source, text) = match path == Path::new("-") {
        true => ("standard input".to_owned(), millpool_files::text_of(std::io::stdin())),
        false => (path.display().to_string(), millpool_files::text(path)),
    };
    let text = text.map_err(|error| format!("{source}: {error}"))?;

    if path.extension().is_some_and(|ending| ending.eq_ignore_ascii_case("toml")) {
        return toml::from_str(&text).map(from_toml).map_err(|error| format!("{source}: {error}"));
    }
    serde_json::from_str(&text)
        .map_err(|error| format!("{source}: invalid JSON: {error}; a TOML file's name must end in .toml"))
}

/// The first of these fields that a file of a message leaves out.
pub(crate) fn left_out<'a>(name: &str, value: &Value, needed: &[&'a str]) -> Option<&'a str> {
    let fields = descriptor(name).ok()?;
    let has = |key: &str| {
        let other = fields.get_field_by_name(key).map(|field| field.json_name().to_owned());
        value.get(key).is_some() || other.is_some_and(|other| value.get(&other).is_some())
    };
    needed.iter().copied().find(|key| !has(key))
}

fn from_toml(value: toml::Value) -> Value {
    match value {
        toml::Value::String(text) => Value::from(text),
        toml::Value::Integer(number) => Value::from(number),
        toml::Value::Float(number) => Value::from(number),
        toml::Value::Boolean(yes) => Value::from(yes),
        toml::Value::Datetime(time) => Value::from(time.to_string()),
        toml::Value::Array(items) => items.into_iter().map(from_toml).collect(),
        toml::Value::Table(table) => {
            Value::Object(table.into_iter().map(|(key, value)| (key, from_toml(value))).collect())
        }
    }
}

/// Turns what a person would write into what the contract wants, wherever a message holds it.
fn understand(message: &MessageDescriptor, value: &mut Value, clock: &Clock, at: &str) -> Result<(), String> {
    let Value::Object(fields) = value else { return Ok(()) };
    name_class(message, fields);
    split_run_time(fields, at)?;
    for (key, value) in fields {
        let Some(field) = message.get_field_by_name(key).or_else(|| message.get_field_by_json_name(key))
        else {
            continue; // refused with its name when the message is read
        };
        let at = if at.is_empty() { key.clone() } else { format!("{at}.{key}") };
        let at = at.as_str();
        match value {
            Value::Array(items) => {
                for (index, item) in items.iter_mut().enumerate() {
                    understand_one(&field, item, clock, &format!("{at}[{index}]"))?;
                }
            }
            one => understand_one(&field, one, clock, at)?,
        }
    }
    Ok(())
}

/// Moves a `class` that is not built in to `class_name`, for the server to resolve.
fn name_class(message: &MessageDescriptor, fields: &mut Map<String, Value>) {
    let Some(Value::String(text)) = fields.get("class") else { return };
    let Some(Kind::Enum(classes)) = message.get_field_by_name("class").map(|field| field.kind()) else {
        return;
    };
    let is_named =
        ["class_name", "className"].iter().any(|key| fields.get(*key).is_some_and(|name| name != ""));
    if is_named || classes.get_value_by_name(&enum_name(&classes, text)).is_some() {
        return;
    }
    let (class, class_name) = route::class(text);
    fields.remove("className");
    fields.extend([
        ("class".to_owned(), class.as_str_name().into()),
        ("class_name".to_owned(), class_name.into()),
    ]);
}

/// Moves a `run_s_per_piece` that is not whole seconds to `run_ms_per_piece`.
fn split_run_time(fields: &mut Map<String, Value>, at: &str) -> Result<(), String> {
    for key in ["run_s_per_piece", "runSPerPiece"] {
        let text = match fields.get(key) {
            Some(Value::Number(seconds)) if seconds.is_f64() => format!("{seconds}s"),
            Some(Value::String(text)) if narrow(text).parse::<f64>().is_ok() => format!("{text}s"),
            Some(Value::String(text)) => text.clone(),
            _ => continue,
        };
        let (seconds, ms) =
            route::run_time(&text).map_err(|accepted| format!("{at}.{key} '{text}' is not {accepted}"))?;
        fields.insert(key.to_owned(), seconds.into());
        if ms > 0 {
            fields.insert("run_ms_per_piece".to_owned(), ms.into());
        }
    }
    Ok(())
}

fn understand_one(field: &FieldDescriptor, value: &mut Value, clock: &Clock, at: &str) -> Result<(), String> {
    let Value::String(text) = &*value else {
        return match field.kind() {
            Kind::Message(inner) => understand(&inner, value, clock, at),
            // A phone number is often typed without quotes.
            Kind::String if field.name() == "contact_phone" && value.is_u64() => {
                *value = value.to_string().into();
                Ok(())
            }
            _ => Ok(()),
        };
    };
    let read = match field.kind() {
        Kind::Enum(of) if of.name() == "PauseRule" && of.get_value_by_name(text).is_none() => {
            values::pause_rule(text).map(|rule| rule.as_str_name().into())
        }
        Kind::Enum(of) => Ok(Value::from(enum_name(&of, text))),
        Kind::Message(inner) if inner.name() == "Size" => values::workpiece(text)
            .map(|size| serde_json::json!({"x_mm": size.x_mm, "y_mm": size.y_mm, "z_mm": size.z_mm})),
        Kind::Message(inner) if inner.name() == "Drawing" => {
            Err(Message::verbatim("an uploaded drawing; attach files with --drawing"))
        }
        Kind::Uint32 | Kind::Uint64 | Kind::Int64
            if text.parse::<i64>().is_err() || is_ambiguous(field, text) =>
        {
            number(field, text, clock)
        }
        _ => return Ok(()),
    };
    *value = read.map_err(|accepted| format!("{at} '{text}' is not {accepted}"))?;
    Ok(())
}

fn is_money(field: &FieldDescriptor) -> bool {
    field.name().ends_with("_fen") || field.name().contains("_fen_per_")
}

/// Whether digits mean one thing where they are typed, and another in the contract: CNY and fen, a date and seconds.
fn is_ambiguous(field: &FieldDescriptor, text: &str) -> bool {
    let text = &narrow(text);
    let is_bare = !text.contains(|c: char| c.is_alphabetic() || "¥￥-+:".contains(c));
    // Seconds since 1970 have ten digits since 2001, and a date has eight.
    let is_date = field.name().ends_with("_s")
        && field.kind() == Kind::Int64
        && text.len() < 10
        && !text.contains(['/', '.']);
    is_bare && text != "0" && (is_money(field) || is_date)
}

/// What is written in a field of numbers. In the contract, 64-bit `_s` are times and 32-bit `_s` are
/// durations.
fn number(field: &FieldDescriptor, text: &str, clock: &Clock) -> Result<Value, Message> {
    let (name, kind) = (field.name(), field.kind());
    if is_ambiguous(field, text) {
        let accepted = match is_money(field) {
            true => "a clear amount: write fen without quotes, or add the unit, as in '320 CNY'",
            false => "a clear time: write a Unix timestamp without quotes, or a date such as 2026-11-28",
        };
        return Err(Message::verbatim(accepted));
    }
    // As on the command line: who ends with a day means all of it, and a duration counts from the start.
    if name == "end_s" && (!text.contains(':') || text.trim_start().starts_with('+')) {
        return Err(Message::verbatim("an end time with a time of day, such as '2026-11-28 17:00'"));
    }
    if name.ends_with("_s") && kind == Kind::Int64 {
        When::read(text)?.resolve_s(clock).map(Value::from)
    } else if ["_s", "_s_per_lot"].iter().any(|end| name.ends_with(end))
        || ["seconds", "s_per_km"].contains(&name)
    {
        values::duration_s(text).map(Value::from)
    } else if ["run_ms_per_piece", "cycle_ms"].contains(&name) {
        values::duration_ms(text).map(Value::from)
    } else if name == "machines_max" {
        route::machines_max(text).map(Value::from)
    } else if is_money(field) {
        values::money_fen(text).map(Value::from)
    } else if name.starts_with("mass") {
        values::mass_g(text).map(Value::from)
    } else if name.ends_with("_um") {
        values::tolerance_um(text).map(Value::from)
    } else {
        values::count(text).map(Value::from)
    }
}

/// An enum value's name in the contract, from that name or from its distinguishing part:
/// "five-axis" is MACHINE_CLASS_FIVE_AXIS.
fn enum_name(of: &EnumDescriptor, text: &str) -> String {
    if of.get_value_by_name(text).is_some() {
        return text.to_owned();
    }
    let wanted = format!("_{}", text.to_uppercase().replace(['-', ' '], "_"));
    let mut values = of.values();
    values
        .find(|value| value.name().ends_with(&wanted))
        .map_or_else(|| text.to_owned(), |value| value.name().to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;
    use jiff::tz::TimeZone;
    use millpool_proto::v1::{MachineClass, Offer, Order, Policy};
    use serde_json::json;

    fn clock() -> Clock {
        Clock { now: "2026-11-25T02:30:00Z".parse().unwrap(), zone: TimeZone::UTC }
    }

    #[test]
    fn an_order_is_read_as_people_write_it() {
        let value = json!({
            "reference": "bracket", "quantity": 20, "material": "aluminium",
            "size": "60x200x120", "mass_g": "3kg", "due_s": "+5d", "budget_fen": "5,000 CNY",
            "route": [{"class": "five-axis", "setup_family": "F1", "setup_s": "20m",
                       "run_s_per_piece": 360, "tolerance_um": "0.02mm"}],
        });
        let order: Order = read("Order", value, &clock()).unwrap();
        assert_eq!(order.size.unwrap().x_mm, 200);
        assert_eq!(order.mass_g, 3000);
        assert_eq!(order.due_s, clock().now_s() + 432_000);
        assert_eq!(order.budget_fen, 500_000);
        assert_eq!(order.route[0].class(), MachineClass::FiveAxis);
        assert_eq!((order.route[0].setup_s, order.route[0].tolerance_um), (1200, 20));
    }

    #[test]
    fn a_stretch_of_time_ends_with_a_time_of_day() {
        for (end, is_read) in [("2026-12-26 00:00", true), ("2026-12-26", false), ("+6h", false)] {
            let offer = json!({"except": [{"start_s": "2026-12-24 00:00", "end_s": end}]});
            assert_eq!(read::<Offer>("Offer", offer, &clock()).is_ok(), is_read, "{end}");
        }
    }

    #[test]
    fn what_is_written_is_read_back() {
        let value = json!({"quantity": 3, "material": "steel", "due_s": 1_800_000_000,
            "route": [{"class": "MACHINE_CLASS_CMM", "run_s_per_piece": 90}]});
        let order: Order = read("Order", value, &clock()).unwrap();
        let shown = show("Order", &order).unwrap();
        assert_eq!(shown["due_s"], 1_800_000_000);
        assert_eq!(shown["budget_fen"], 0, "fields at their default are written too");
        assert_eq!(shown["route"][0]["class"], "MACHINE_CLASS_CMM");
        assert_eq!(read::<Order>("Order", shown, &clock()).unwrap(), order);
    }

    #[test]
    fn the_name_of_a_file_decides_its_format() {
        let folder = tempfile::tempdir().unwrap();
        let read_as = |name: &str, text: &str| {
            let path = folder.path().join(name);
            std::fs::write(&path, text).unwrap();
            file(&path)
        };

        assert_eq!(read_as("order.TOML", "quantity = 3"), Ok(json!({"quantity": 3})));
        assert_eq!(read_as("order", r#"{"quantity": 3}"#), Ok(json!({"quantity": 3})));
        assert!(read_as("order.txt", "quantity = 3").unwrap_err().ends_with("must end in .toml"));
    }

    #[test]
    fn a_file_without_an_end_is_refused() {
        let refused = file(Path::new("/dev/zero")).unwrap_err();
        assert_eq!(refused, "/dev/zero: too long: at most 16777216 bytes are read");
    }

    #[test]
    fn bad_files_name_the_field_the_value_and_what_is_accepted() {
        let cases = [
            ("Order", json!({"quantty": 3}), "quantty"),
            ("Order", json!({"due_s": "whenever"}), "due_s 'whenever' is not +5d"),
            ("Order", json!({"route": [{"setup_s": "20"}, {"setup_s": "x"}]}), "route[1].setup_s 'x'"),
            ("Order", json!({"route": [{"pause": "often"}]}), "route[0].pause 'often' is not never"),
            ("Order", json!({"quantity": "many"}), "quantity 'many' is not a whole number"),
            ("Order", json!({"size": "big"}), "size 'big' is not three edges"),
            (
                "Order",
                json!({"budget_fen": "320"}),
                "budget_fen '320' is not a clear amount: write fen without quotes",
            ),
            ("Order", json!({"due_s": "20261223"}), "due_s '20261223' is not a clear time"),
            ("Order", json!(["an order?"]), ""),
            ("Policy", json!({"transport": {"base_s": "soon"}}), "transport.base_s 'soon'"),
        ];
        for (name, value, told) in cases {
            let shown = value.to_string();
            let error = match name {
                "Policy" => read::<Policy>(name, value, &clock()).unwrap_err(),
                _ => read::<Order>(name, value, &clock()).unwrap_err(),
            };
            assert!(error.contains(told), "{shown}: {error}");
        }
    }
}
