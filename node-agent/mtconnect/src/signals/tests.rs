//! Tests of MTConnect signal mapping and state derivation.

use super::*;
use millpool_agent_core::mapping::SignalFile;

fn state_of(values: &[(Signal, &str)], fault: bool, has_mode: bool) -> MachineState {
    let values = values.iter().map(|(signal, value)| (*signal, (*value).to_owned())).collect();
    let mut signals = Signals { values, has_mode, ..Signals::default() };
    if fault {
        signals.take_condition("c", Level::Fault, ("7", ""), "no oil");
    }
    signals.state()
}

#[test]
fn the_state_is_derived_as_the_table_says() {
    use MachineState as State;
    use Signal::{Availability, EmergencyStop, Execution, FunctionalMode, Mode, PowerState};
    let auto = (Mode, "AUTOMATIC");
    let on = (Availability, "AVAILABLE");
    let cases: &[(&[(Signal, &str)], State)] = &[
        (&[], State::Unknown),
        (&[(Availability, "UNAVAILABLE"), (Execution, "ACTIVE"), auto], State::Unknown),
        (&[on, (PowerState, "OFF"), (Execution, "UNAVAILABLE")], State::Off),
        (&[on, (Execution, "UNAVAILABLE"), auto], State::Unknown),
        (&[on, (Execution, "ACTIVE"), auto], State::Producing),
        (&[(Execution, "WAIT"), auto], State::Producing),
        (&[on, (Execution, "ACTIVE"), (Mode, "SEMI_AUTOMATIC")], State::Producing),
        (&[on, (Execution, "ACTIVE"), (Mode, "MANUAL_DATA_INPUT")], State::Setup),
        (&[on, (Execution, "ACTIVE"), (Mode, "UNAVAILABLE")], State::Unknown),
        (&[on, (Execution, "ACTIVE"), auto, (EmergencyStop, "TRIGGERED")], State::Blocked),
        (&[on, (Execution, "ACTIVE"), auto, (EmergencyStop, "ARMED")], State::Producing),
        (&[on, (Execution, "ACTIVE"), auto, (FunctionalMode, "MAINTENANCE")], State::Maintenance),
        (&[on, (Execution, "READY"), auto, (FunctionalMode, "TEARDOWN")], State::Setup),
        (&[on, (Execution, "FEED_HOLD"), auto], State::Held),
        (&[on, (Execution, "INTERRUPTED"), auto], State::Held),
        (&[on, (Execution, "OPTIONAL_STOP"), auto], State::Held),
        (&[on, (Execution, "PROGRAM_COMPLETED"), auto], State::Idle),
        (&[on, (Execution, "STOPPED"), (Mode, "MANUAL")], State::Idle),
        (&[on, (Execution, "DANCING"), auto], State::Unknown),
    ];
    for (values, state) in cases {
        assert_eq!(state_of(values, false, true), *state, "{values:?}");
    }
    assert_eq!(state_of(&[on, (Execution, "ACTIVE"), auto], true, true), State::Blocked);
    assert_eq!(state_of(&[on, (Execution, "UNAVAILABLE"), auto], true, true), State::Unknown);
    assert_eq!(state_of(&[on, (Execution, "ACTIVE")], false, false), State::Producing);
}

#[test]
fn a_fault_stands_until_its_code_or_the_whole_condition_is_normal() {
    let mut signals = Signals::default();
    signals.take_condition("c", Level::Fault, ("1", ""), "a");
    signals.take_condition("c", Level::Fault, ("2", ""), "b");
    assert_eq!(signals.faults().unwrap().english(), "1 a; 2 b");
    signals.take_condition("c", Level::Normal, ("1", ""), "");
    assert_eq!(signals.faults().unwrap().english(), "2 b");
    signals.take_condition("d", Level::Warning, ("9", ""), "");
    signals.take_condition("c", Level::Normal, ("", ""), "");
    assert_eq!(signals.faults(), None);
    // A limit that is passed twice has no code, and is a warning again on its way back.
    signals.take_condition("c", Level::Fault, ("", ""), "hot");
    signals.take_condition("c", Level::Warning, ("", ""), "warm");
    assert_eq!(signals.faults(), None);
}

#[test]
fn a_fault_without_a_code_or_a_text_is_named_by_its_item() {
    let mut signals = Signals::default();
    signals.take_condition("link", Level::Fault, ("", ""), "");
    assert_eq!(signals.faults().unwrap().english(), "fault in link");

    signals.take_condition("oil", Level::Fault, ("7", ""), "no oil");
    assert_eq!(signals.faults().unwrap().english(), "7 no oil; link");
}

#[test]
fn what_is_not_mapped_is_read_in_the_models_unit_or_not_at_all() {
    let item = |kind: &str, units: Option<&str>| DataItem {
        id: kind.to_owned(),
        kind: kind.to_owned(),
        category: "SAMPLE".to_owned(),
        units: units.map(str::to_owned),
        ..DataItem::default()
    };
    let read = |kind: &str, units: Option<&str>| {
        let device = Device { items: vec![item("EXECUTION", None), item(kind, units)], ..Device::default() };
        let mapping = resolve(&device, &BTreeMap::new(), None).unwrap();
        let (signal, scale) = mapping.items.get(kind)?;
        Some((*signal, scaled("7200", *scale)))
    };
    let energy = |wh: &str| Some((Signal::Energy, wh.to_owned()));
    assert_eq!(read("ELECTRICAL_ENERGY", Some("WATT_SECOND")), energy("2"));
    assert_eq!(read("ELECTRICAL_ENERGY", None), energy("2"), "as the standard has it");
    assert_eq!(read("ELECTRICAL_ENERGY", Some("WATT_HOUR")), energy("7200"));
    assert_eq!(read("ELECTRICAL_ENERGY", Some("KILOWATT_HOUR")), energy("7200000"));
    assert_eq!(read("WATT_SECOND", None), energy("2"));
    assert_eq!(read("ELECTRICAL_ENERGY", Some("CALORIE")), None);
    assert_eq!(read("WATTAGE", None), Some((Signal::Power, "7200".to_owned())));
    assert_eq!(read("WATTAGE", Some("HORSEPOWER")), None);
    assert_eq!(read("PART_COUNT", None), Some((Signal::PartCount, "7200".to_owned())));
}

#[test]
fn what_is_remembered_of_a_mapping_is_the_same_in_every_version() {
    let items = [("e1".to_owned(), (Signal::Execution, 1.0))].into();
    let conditions = [("hot".to_owned(), "Spindle too hot".to_owned())].into();
    assert_eq!(Mapping { items, conditions, ..Mapping::default() }.checksum(), 0x3fe4_e8a1);
}

#[test]
fn a_mapped_name_that_is_not_there_is_refused_with_what_is() {
    let item = |id: &str, kind: &str| DataItem {
        id: id.to_owned(),
        kind: kind.to_owned(),
        category: "EVENT".to_owned(),
        ..DataItem::default()
    };
    let device = Device { items: vec![item("e1", "EXECUTION"), item("m1", "MESSAGE")], ..Device::default() };
    let wanted = SignalTable::from(SignalFile::Source("counter".to_owned()));
    let refused = resolve(&device, &[(Signal::PartCount, wanted)].into(), None);
    let Err(MappingError::NoItem { there, .. }) = refused else { panic!("{refused:?}") };
    assert_eq!(there, "e1, m1");
    let conditions = ["hot".to_owned()];
    assert!(resolve(&device, &BTreeMap::new(), Some(&conditions)).is_err());
    assert!(resolve(&device, &BTreeMap::new(), None).unwrap().has(Signal::Execution));
    let bare = Device { items: vec![item("m1", "MESSAGE")], ..Device::default() };
    assert!(matches!(resolve(&bare, &BTreeMap::new(), None), Err(MappingError::NoExecution { .. })));
}
