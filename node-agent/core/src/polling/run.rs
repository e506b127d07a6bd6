//! The polling loop for the machines on one connection.

use super::mapping::Mapping;
use super::replay;
use super::sampling::{Sampling, Verdict};
use super::watch::{Sample, Watch};
use crate::context::{AdapterContext, Monitor, Running, Visibility};
use crate::fault::Fault;
use crate::outbox::OutboxError;
use crate::recording;
use std::time::Duration;
use tokio::time::{Instant, sleep_until};
use tokio_util::sync::CancellationToken;

/// Longest delay between attempts to reach a lost machine, s. The delay grows by a second with each failure.
const RETRY_MAX_S: u32 = 10;
/// After a failed attempt on a lost machine, the connection serves only responding ones for this many times as long. So
/// timeouts take at most a fifth of its time, however many units are switched off.
const RETRY_PAUSE_FACTOR: u32 = 4;

/// A connection that serves one or more machines, one poll at a time.
pub trait Device: Send + 'static {
    /// What is read for one machine.
    type Query: Send + 'static;
    /// Consecutive failed polls after which a machine is lost.
    const FAILURES_MAX: u32 = 1;

    /// Reads a machine's values within its timeouts.
    fn poll(&mut self, query: &mut Self::Query) -> impl Future<Output = Result<Sample, Fault>> + Send;
}

struct Machine<D: Device> {
    monitor: Monitor<Watch>,
    query: D::Query,
    sampling: Option<Sampling>,
    due: Instant,
    failures: u32,
    visibility: Visibility,
}

/// Polls the machines, given with their ids, until `stop`.
pub fn run<D: Device>(
    device: D,
    machines: Vec<(String, (Mapping, D::Query))>,
    mut context: AdapterContext,
    stop: CancellationToken,
) -> Running {
    Box::pin(async move {
        let mut machines: Vec<_> = machines
            .into_iter()
            .map(|(id, (mapping, query))| Machine::<D>::new(id, mapping, query, &context))
            .collect();
        for machine in &mut machines {
            machine.monitor.lose("the agent was started", &context).await?;
        }
        let polling = poll(device, &mut machines, &mut context);
        stop.run_until_cancelled(polling).await.unwrap_or(Ok(()))
    })
}

async fn poll<D: Device>(
    mut device: D,
    machines: &mut [Machine<D>],
    context: &mut AdapterContext,
) -> Result<(), OutboxError> {
    let mut retry_at = Instant::now();
    // Between two timeouts, the other machines must be watched for more than a whole blink.
    let blink =
        machines.iter().filter_map(|machine| machine.monitor.watch.mapping.blink).max().unwrap_or_default();
    loop {
        let turns = machines.iter().enumerate().map(|(at, machine)| {
            (if machine.is_lost() { machine.due.max(retry_at) } else { machine.due }, machine.due, at)
        });
        let Some((due, _, next)) = turns.min() else { return Ok(()) };
        let report = tokio::select! {
            biased;
            report = context.next_report() => Some(report),
            () = sleep_until(due) => None,
        };
        if let Some(list) = context.new_list() {
            machines.iter_mut().for_each(|machine| machine.monitor.take_list(&list));
        }
        if let Some(report) = report {
            if let Some(machine) = machines.iter_mut().find(|machine| machine.monitor.id == report.machine_id)
            {
                machine.monitor.apply_report(report, machine.visibility, context).await?;
            }
            continue;
        }
        let (machine, started) = (&mut machines[next], Instant::now());
        machine.due = started + machine.monitor.watch.mapping.interval;
        match device.poll(&mut machine.query).await {
            Ok(sample) => machine.succeed(sample, context).await?,
            Err(fault) => {
                if machine.is_lost() {
                    retry_at = Instant::now() + (started.elapsed() * RETRY_PAUSE_FACTOR).max(blink * 2);
                }
                machine.fail(fault, context).await?;
            }
        }
    }
}

impl<D: Device> Machine<D> {
    fn new(id: String, mapping: Mapping, query: D::Query, context: &AdapterContext) -> Self {
        let inputs = mapping.state_rules.sources().iter().map(|(name, _)| name.as_str());
        let names: Vec<_> = mapping.signals.keys().copied().chain(inputs).collect();
        context.health.machine(&id, |report| report.capability = format!("mapped: {}", names.join(", ")));
        let sampling = mapping.blink.map(Sampling::new);
        let watch = Watch::new(mapping, context.outbox.mark(&id).as_deref());
        Self {
            monitor: Monitor::new(id, watch),
            query,
            sampling,
            due: Instant::now(),
            failures: 0,
            visibility: Visibility::Lost,
        }
    }

    fn is_lost(&self) -> bool {
        self.failures >= D::FAILURES_MAX
    }

    async fn succeed(&mut self, sample: Sample, context: &AdapterContext) -> Result<(), OutboxError> {
        self.failures = 0;
        let (watch, now_ms) = (&mut self.monitor.watch, context.clock.now_ms());
        watch.too_slow = match self.sampling.as_mut().map(|sampling| sampling.judge(Instant::now())) {
            Some(Verdict::First) => return Ok(()),
            Some(Verdict::TooSlow(fault)) => Some(fault),
            Some(Verdict::Late(window)) => {
                watch.mapping.state_rules.hold_until(now_ms + window.as_millis() as i64);
                None
            }
            Some(Verdict::OnTime) | None => None,
        };
        self.visibility = Visibility::Seen;
        metrics::counter!("millpool_agent_observations_total", "machine" => self.monitor.id.clone())
            .increment(sample.values.iter().flatten().count() as u64);
        recording::note(|| replay::entry(&sample, watch));
        let events = watch.take(sample, now_ms);
        self.monitor.record(events, self.visibility, context).await
    }

    async fn fail(&mut self, fault: Fault, context: &AdapterContext) -> Result<(), OutboxError> {
        self.failures = self.failures.saturating_add(1);
        if self.is_lost() {
            self.visibility = Visibility::Lost;
            self.due = Instant::now() + Duration::from_secs((self.failures - 1).clamp(1, RETRY_MAX_S).into());
            self.monitor.watch.mapping.state_rules.forget();
            self.sampling = self.monitor.watch.mapping.blink.map(Sampling::new);
            self.monitor.lose(fault.message.english(), context).await?;
            self.monitor.show_fault(fault, context);
        }
        Ok(())
    }
}
