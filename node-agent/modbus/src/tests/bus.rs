//! The adapter on a simulated serial bus behind a transparent device server, on a paused clock.

use super::{LIGHT, configure};
use crate::connection::{Connection, Dial};
use crate::poll::plan;
use crate::socket::Socket;
use millpool_agent_core::clock::Clock;
use millpool_agent_core::context::AdapterContext;
use millpool_agent_core::environment::Environment;
use millpool_agent_core::health::{Health, MachineReport};
use millpool_agent_core::{outbox, polling};
use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _, DuplexStream, duplex};
use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, sleep, sleep_until};
use tokio_util::sync::CancellationToken;

/// An idle machine whose counter has the value that means producing.
const PLC: &str = "signals.state = { register = 'holding:0', values = { 1 = 'idle', 2 = 'producing' } }
    signals.part_count = 'holding:100'";

fn now_ms() -> i64 {
    thread_local!(static START: Instant = Instant::now());
    START.with(|start| start.elapsed().as_millis() as i64 + 1)
}

#[derive(Clone, Copy)]
struct Bus {
    /// The value at an address.
    register: fn(u8) -> u8,
    /// Higher unit ids are switched off.
    units: u8,
    exchange_ms: u64,
    /// The number of a request that takes longer, and its time.
    late: (u32, u64),
    /// A request that arrives during an exchange is answered afterwards.
    queues: bool,
    /// A request that follows a response sooner is ignored.
    recovery_ms: u64,
    /// The server closes the socket this long after each response.
    closes_after_ms: Option<u64>,
    /// The exception for the request with this number.
    exception: fn(u32) -> Option<u8>,
}

const BUS: Bus = Bus {
    register: |address| if address == 0 { 1 } else { 2 },
    units: 8,
    exchange_ms: 70,
    late: (0, 0),
    queues: true,
    recovery_ms: 0,
    closes_after_ms: None,
    exception: |_| None,
};

fn blinking<const LAMP: u8>(address: u8) -> u8 {
    u8::from(address == LAMP && now_ms() % 1000 < 500)
}

impl Bus {
    fn response(self, [unit, function, _, address, _, count, ..]: [u8; 8], number: u32) -> Vec<u8> {
        let words = (address..address + count).flat_map(|at| [0, (self.register)(at)]);
        let mut frame = match (self.exception)(number) {
            Some(code) => vec![unit, function | 0x80, code],
            None => [unit, function, count * 2].into_iter().chain(words).collect(),
        };
        let crc = frame.iter().fold(0xffff_u16, |crc, byte| {
            (0..8).fold(crc ^ u16::from(*byte), |crc, _| (crc >> 1) ^ ((crc & 1) * 0xa001))
        });
        frame.extend(crc.to_le_bytes());
        frame
    }

    /// Sends each response to whoever is connected when it is ready.
    async fn serve(self, mut clients: mpsc::UnboundedReceiver<DuplexStream>) {
        let (mut client, mut request, mut number) = (duplex(1).0, [0; 8], 0);
        let mut pending = VecDeque::<(Instant, Vec<u8>)>::new();
        let mut ready_at = Instant::now();
        loop {
            let due = pending.front().map(|(due, _)| *due);
            tokio::select! {
                biased;
                Some(next) = clients.recv() => client = next,
                () = sleep_until(due.unwrap_or(ready_at)), if due.is_some() => {
                    let _ = client.write_all(&pending.pop_front().unwrap().1).await;
                    ready_at = Instant::now() + Duration::from_millis(self.recovery_ms);
                    if let Some(ms) = self.closes_after_ms {
                        sleep(Duration::from_millis(ms)).await;
                        client = duplex(1).0;
                    }
                }
                Ok(_) = client.read_exact(&mut request) => {
                    number += 1;
                    if request[0] <= self.units && ready_at <= Instant::now() && (self.queues || due.is_none()) {
                        let ms = if number == self.late.0 { self.late.1 } else { self.exchange_ms };
                        let start = pending.back().map_or(Instant::now(), |(due, _)| *due);
                        pending.push_back((start + Duration::from_millis(ms), self.response(request, number)));
                    }
                }
                else => return,
            }
        }
    }

    fn dial(self) -> Dial {
        let (connect, clients) = mpsc::unbounded_channel();
        tokio::spawn(self.serve(clients));
        Box::new(move |_| {
            let (ours, theirs) = duplex(512);
            connect.send(theirs).unwrap();
            Box::pin(async { Ok(Socket::new(ours)) })
        })
    }

    /// Polls `count` equal machines for 90 s. Returns the first one's successive states from `from_s` on, and its last report.
    async fn observe(self, settings: &str, count: u8, from_s: u64) -> (String, MachineReport) {
        let folder = tempfile::tempdir().unwrap();
        let environment =
            Environment::Simulation { seed: 0, dial: Arc::new(|_| Box::pin(std::future::pending())) };
        let options = outbox::Options { dir: folder.path().into(), bytes_max: outbox::BYTES_MAX_DEFAULT };
        let (outbox, health) = (outbox::open(&options, &environment).unwrap(), Health::new("p", "a"));
        let (context, _) = AdapterContext::open(
            Clock::default().read_by(now_ms),
            outbox,
            watch::channel(Arc::default()).1,
            health.clone(),
        );
        let machine = |unit: u8| configure(&format!("unit_id = {unit}\n{settings}")).unwrap().options;
        let machines = plan((1..=count).map(|unit| (unit.to_string(), machine(unit))).collect());
        let connection = Connection::with_dial(machine(1).endpoint, self.dial());
        let adapter = tokio::spawn(polling::run(connection, machines, context, CancellationToken::new()));
        sleep(Duration::from_secs(from_s)).await;
        let mut states = Vec::new();
        for _ in from_s * 20..90 * 20 {
            sleep(Duration::from_millis(50)).await;
            health.machine("1", |report| states.push(report.machine_state.clone()));
        }
        adapter.abort();
        states.dedup();
        (states.join(" "), health.report().machines.remove("1").unwrap())
    }
}

#[tokio::test(start_paused = true)]
async fn a_bus_that_is_too_slow_for_its_lamps_gives_a_fault_and_no_state() {
    let bus = Bus { register: blinking::<1>, ..BUS };
    for hold_ms in ["1500", "10000"] {
        let (states, report) = bus.observe(&LIGHT.replace("1500", hold_ms), 8, 0).await;
        assert_eq!((states.as_str(), report.faults[0].code.as_str()), ("unknown", "polling_too_slow"));
    }
    assert_eq!(BUS.observe(&format!("{LIGHT}\nblink_ms = 0"), 8, 2).await.0, "blocked");
}

#[tokio::test(start_paused = true)]
async fn counters_and_silent_units_do_not_hide_a_blink() {
    let settings = format!("{LIGHT}\nsignals.part_count = 'holding:100'");
    for (register, state) in [(blinking::<0> as fn(u8) -> u8, "blocked"), (blinking::<1>, "held")] {
        for (units, count) in [(4, 4), (1, 3)] {
            let (states, report) = Bus { register, units, ..BUS }.observe(&settings, count, 15).await;
            assert_eq!((states.as_str(), report.trouble), (state, None), "{units} of {count} units");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_late_response_is_never_taken_for_another() {
    for late_ms in [1_005, 1_300, 2_050, 2_900, 4_200, 9_500] {
        for (queues, exchange_ms) in [(false, 70), (true, 20), (true, 150)] {
            let bus = Bus { late: (20, late_ms), queues, exchange_ms, ..BUS };
            let (states, _) = bus.observe(PLC, 1, 1).await;
            let expected = if late_ms < 2_000 { &["idle"][..] } else { &["idle", "idle unknown idle"] };
            assert!(expected.contains(&states.as_str()), "{late_ms} ms, {exchange_ms} ms: {states}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_device_gets_the_pause_that_it_needs() {
    let bus = Bus { recovery_ms: 40, ..BUS };
    assert!(bus.observe(PLC, 1, 1).await.1.faults[0].remedy.english().contains("pause_ms"));
    assert_eq!(bus.observe(&format!("{PLC}\npause_ms = 50"), 1, 1).await.0, "idle");
}

#[tokio::test(start_paused = true)]
async fn a_signal_on_another_unit_has_its_own_order_and_fails_alone() {
    let settings = format!(
        "{PLC}\nsignals.program = {{ register = 'holding:0:u32', unit_id = 2, word_order = 'little' }}"
    );
    assert_eq!(BUS.observe(&settings, 1, 1).await.1.program, Some(0x2_0001.to_string()));
    let (states, report) = Bus { units: 1, ..BUS }.observe(&settings, 1, 5).await;
    assert_eq!(
        (states.as_str(), report.faults[0].message.english()),
        ("idle", "Modbus unit 2 does not respond")
    );
}

#[tokio::test(start_paused = true)]
async fn a_server_may_close_after_each_response() {
    for ms in [0, 30] {
        assert_eq!(Bus { closes_after_ms: Some(ms), ..BUS }.observe(PLC, 1, 5).await.0, "idle");
    }
}

#[tokio::test(start_paused = true)]
async fn a_busy_device_is_forgiven_once() {
    let twice = |number| [(21, 5), (42, 6)].into_iter().find(|(at, _)| *at == number).map(|(_, code)| code);
    assert_eq!(Bus { exception: twice, ..BUS }.observe(PLC, 1, 1).await.0, "idle");
    let (states, report) = Bus { exception: |_| Some(6), ..BUS }.observe(PLC, 1, 1).await;
    assert_eq!((states.as_str(), report.faults[0].message.english()), ("unknown", "Modbus unit 1 is busy"));
}
