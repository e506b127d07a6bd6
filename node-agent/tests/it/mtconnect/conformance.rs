//! Conformance tests of the MTConnect adapter on public data: NIST's recordings and the reference agent's device files.

use super::*;
use crate::gateways::machines;
use crate::support::day::public;
use millpool_agent_runtime::protocols::Adapter;

/// The state changes from the interval that starts at `first` to the one that starts at `last`. The intervals were derived
/// from the recordings by other means, and ignore conditions.
fn intervals(device: &str, first: &str, last: &str) -> Stretches {
    let (text, day) = (public(&format!("nist/state_intervals_{device}.csv.gz")), ms(first)..=ms(last));
    let rows = text.lines().skip(1).map(|row| row.split(',').collect::<Vec<_>>());
    stretches(rows.filter(|fields| day.contains(&ms(fields[0]))).map(|fields| {
        let names = ["avail", "mode", "execution", "estop"];
        let values =
            names.iter().zip(&fields[2..]).map(|(name, value)| ((*name).to_owned(), (*value).to_owned()));
        (ms(fields[0]), state_of(&values.collect(), false))
    }))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs public data: make conformance DATA=DIR"]
async fn a_recorded_day_gives_the_states_that_its_lines_give() {
    check_states_against_lines(&Day::gf_agie01()).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs public data: make conformance DATA=DIR"]
async fn recorded_days_give_the_states_of_the_derived_intervals() {
    for (day, speed, first, last) in [
        (Day::gf_agie01(), 20_000.0, "2016-10-05T20:02:19.616Z", "2016-10-06T19:22:43.835Z"),
        (Day::mazak03(), 5_000.0, "2016-12-20T16:04:26.568Z", "2016-12-20T18:05:23.014Z"),
    ] {
        let (events, _) = play(&day, speed, |options| options.conditions = Some(Vec::new())).await;
        assert_same(&told(&events), &intervals(day.device, first, last), day.device);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs public data: make conformance DATA=DIR"]
async fn a_day_whose_availability_is_never_updated_gives_its_91_state_changes() {
    let day = Day::mazak01();
    let block = r#"[[agent.machine]]
        id = "m"
        adapter = "mtconnect"
        mtconnect = { url = "http://127.0.0.1:5000", ignore = ["availability"] }"#;
    let Adapter::Mtconnect(ignoring) = machines(block).unwrap().remove(0).adapter else { panic!("{block}") };
    let (events, report) = play(&day, 2_000.0, |options| options.signals = ignoring.signals).await;
    let states =
        |events: &[AgentEvent]| -> Vec<_> { told(events).into_iter().map(|(_, state)| state).collect() };
    let expected = states(&events);
    assert_eq!((expected[0], expected.len() - 1), (MachineState::Unknown, 91));
    // The recording ends with the execution state unavailable.
    let [unavailable] = &report.faults[..] else { panic!("{report:?}") };
    assert_eq!(unavailable.code, "no_value");

    let (events, report) = play(&day, 2_000.0, |_| {}).await;
    assert_eq!(states(&events), expected);
    assert!(report.faults.contains(unavailable), "{report:?}");
    let others: Vec<_> = report.faults.iter().filter(|fault| *fault != unavailable).collect();
    let [fault] = others[..] else { panic!("{report:?}") };
    assert_eq!(fault.code, "availability_not_updated");
    assert!(fault.remedy.english().contains(r#"ignore = ["availability"]"#), "{fault}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs public data: make conformance DATA=DIR"]
async fn activity_is_bound_to_the_due_operation() {
    let (from_ms, until_ms, done) = play_operation(&Day::mazak03(), "2016-12-20T16:20:00Z", 1_800, 1).await;
    // From the first ACTIVE after 16:20 to the last. 40 minutes of INTERRUPTED and three drop-outs do not end the job.
    assert_eq!((from_ms, until_ms), (ms("2016-12-20T16:22:36.515Z"), ms("2016-12-20T17:50:35.115Z")));
    assert_eq!((done.pieces_good, done.energy_measured), (1, false));
    assert!((900..1600 * 60).contains(&done.measured_s) && done.energy_wh > 1000, "{done:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs public data: make conformance DATA=DIR"]
async fn an_absence_leaves_a_gap_or_is_made_up() {
    check_absence(&Day::gf_agie01(), 6_000.0, 500).await;
}

#[test]
#[ignore = "needs public data: make conformance DATA=DIR"]
fn each_model_is_read_with_its_own_signals() {
    let expected = [
        (
            "haas",
            "Haas_1",
            "part_count=PartCount availability=avail mode=c1 program=c2 execution=c3 emergency_stop=estop 2 conditions",
        ),
        (
            "fanuc",
            "Fanuc-4Axis",
            "availability=avail load=c4 mode=cn3 program=cn5 execution=cn6 emergency_stop=estop 18 conditions",
        ),
        (
            "SimpleDevlce",
            "SimpleCnc",
            "execution=a01c7f30 part_count=d2e9e4a0 availability=d5b078a0 mode=if36ff60 program=k8dd9030 load=r1841b70 emergency_stop=x7ca94e0 6 conditions",
        ),
        (
            "SimpleDevlce",
            "SampleDevice2",
            "the device has no data item of type EXECUTION; map `execution` to one of avail, yef53bc0, p5c01a20",
        ),
        (
            "data_set",
            "LinuxCNC",
            "the device has no data item of type EXECUTION; map `execution` to one of alarm, d_asset_chg, d_asset_rem, Sspeed, Smode, vars, coils, vars2, mode, line, program, wpo, power",
        ),
    ];
    let of_nist = [
        (
            "GFAgie01",
            "availability=dtop_1 emergency_stop=dtop_2 execution=path_basic_2 mode=path_basic_3 program=path_basic_4 8 conditions",
        ),
        // Its B axis tilts; the spindle is on C.
        (
            "Mazak01",
            "load=C_1 emergency_stop=controller_4 availability=dtop_1 power_state=electric_1 program=path_1 execution=path_13 mode=path_14 part_count=path_6 21 conditions",
        ),
        (
            "Mazak03",
            "load=S_3 availability=dtop_1 power_state=electric_2 execution=path_10 mode=path_11 program=path_3 part_count=path_96 25 conditions",
        ),
        (
            "Hurco04",
            "emergency_stop=controller_1 availability=dtop_1 program=path_2 part_count=path_4 execution=path_5 0 conditions",
        ),
    ];
    for (file, name, words) in expected {
        assert_eq!(described(&public(&format!("cppagent/{file}.xml")), name), words);
    }
    for (name, words) in of_nist {
        let described = described(&public("nist/smstestbed_Devices.xml"), name);
        assert_eq!(described.replace(&format!("{name}-"), ""), words);
    }
}
