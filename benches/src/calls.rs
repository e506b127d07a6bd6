//! Bookings, quotes and reads, plus watches at a fixed rate.

use crate::args::{Calls, Length};
use crate::buyer::{Buyer, Made};
use crate::pace::{Pace, drive};
use crate::report::Results;
use crate::sample::{Done, Sample};
use crate::stage::Stage;
use crate::targets;
use crate::watches::Watches;
use anyhow::Context as _;
use futures::future::try_join_all;
use futures::stream::StreamExt as _;
use millpool_proto::v1::{Consistency, GetBookingRequest, ListBookingsRequest, Page, QuoteRequest};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Mutex, PoisonError};
use std::time::Instant;

/// Bookings of a measurement that are cancelled at the same time afterwards.
const CANCELLED_AT_ONCE: usize = 32;
/// Clients that make the bookings of a measurement that needs some.
const FILLING: usize = 16;
/// Clients at which the most is got done.
pub(crate) const PEAK_CLIENTS: usize = 64;
/// Of the peak, where it is to be seen how long bookings take beside something else: nothing queues up by itself.
const EASY: f64 = 0.5;

/// Measures bookings, quotes and reads at every number of clients.
pub(crate) async fn run(stage: &Stage, args: &Calls, results: &mut Results) -> anyhow::Result<()> {
    for &clients in &args.load.clients {
        measure(stage, args, clients, results).await?;
    }
    Ok(())
}

/// Measures them at one number of clients, and gives the time back.
async fn measure(stage: &Stage, args: &Calls, clients: usize, results: &mut Results) -> anyhow::Result<()> {
    let pace = Pace { rate: args.rate.map(f64::from), ..Pace::of(args.load.length) };
    let buyers = stage.buyers(clients)?;
    let watches = match pace.rate {
        Some(_) => Some(Watches::open(&buyers).await?),
        None => None,
    };
    let (booked, made) = book_and_keep(pace, &buyers).await?;
    results.add(&pace.name("book"), clients, &booked);
    if let Some(watches) = watches {
        results.add("booking response to watch event", clients, &watches.told(&made).await?);
    }
    for (name, serializable) in [("quote", false), ("quote, serializable", true)] {
        let quoted = drive(pace, &buyers, async |buyer| {
            let consistency = Some(Consistency { serializable, min_revision: 0 });
            match buyer.client.quote(QuoteRequest { order: Some(buyer.order()), consistency }).await {
                Ok(quote) if quote.options.is_empty() => Done::Refused("NO_CAPACITY".to_owned()),
                answer => answer.into(),
            }
        });
        let quoted = quoted.await?;
        results.add(&pace.name(name), clients, &quoted);
        if args.setup.offer_overtime
            && !serializable
            && (clients, args.setup.operations, args.setup.machines) == (1, Some(8), 300)
        {
            results
                .check(&targets::OVERTIME_QUOTE, if quoted.rate() > 0.0 { quoted.ms(0.5) } else { f64::NAN });
        }
    }
    read(pace, &buyers, &made, results).await?;
    cancel(made).await;
    Ok(())
}

/// Measures how many bookings are made at most in a second, and gives the time back.
pub(crate) async fn peak(stage: &Stage, length: Length, results: &mut Results) -> anyhow::Result<f64> {
    let (pace, buyers) = (Pace::of(length), stage.buyers(PEAK_CLIENTS)?);
    let over = Instant::now() + pace.lasts();
    let (booked, made) = book_and_keep(pace, &buyers).await?;
    results.add("book", PEAK_CLIENTS, &booked);
    let peak = rate(&made, over, pace);
    cancel(made).await;
    Ok(peak)
}

/// Bookings a second that were answered while it was measured, whenever they were asked for: under overload they wait for a good
/// part of a measurement, and what is made once nothing arrives any more would flatter it.
pub(crate) fn rate(made: &[Made], over: Instant, pace: Pace) -> f64 {
    let within = made.iter().filter(|made| (over - pace.measured..over).contains(&made.at));
    within.count() as f64 / pace.measured.as_secs_f64()
}

/// Measures the peak, and answers with a pace that leaves room.
pub(crate) async fn easy_pace(stage: &Stage, length: Length, results: &mut Results) -> anyhow::Result<Pace> {
    Ok(Pace::of(length).at(EASY * peak(stage, length, results).await?))
}

/// Measures bookings alone, and gives the time back.
pub(crate) async fn book(stage: &Stage, pace: Pace, clients: usize) -> anyhow::Result<Sample> {
    let (booked, made) = book_and_keep(pace, &stage.buyers(clients)?).await?;
    cancel(made).await;
    Ok(booked)
}

/// Makes `count` bookings, which stay.
pub(crate) async fn fill(stage: &Stage, count: usize) -> anyhow::Result<()> {
    eprintln!("making {count} bookings");
    let buyers = stage.buyers(FILLING)?;
    let fill = buyers.iter().enumerate().map(|(number, buyer)| async move {
        for _ in (number..count).step_by(FILLING) {
            buyer.book().await.context("making a booking")?;
        }
        anyhow::Ok(())
    });
    try_join_all(fill).await.map(drop)
}

/// Measures bookings, which stay.
pub(crate) async fn book_and_keep(pace: Pace, buyers: &[Buyer]) -> anyhow::Result<(Sample, Vec<Made>)> {
    let made = Mutex::new(Vec::new());
    let booked = drive(pace, buyers, async |buyer| {
        let booked = buyer.book().await;
        booked.map(|booking| made.lock().unwrap_or_else(PoisonError::into_inner).push(booking)).into()
    });
    let booked = booked.await?;
    Ok((booked, made.into_inner().unwrap_or_else(PoisonError::into_inner)))
}

async fn read(pace: Pace, buyers: &[Buyer], made: &[Made], results: &mut Results) -> anyhow::Result<()> {
    for (name, serializable) in [("read, linearizable", false), ("read, serializable", true)] {
        let turn = AtomicUsize::new(0);
        let sample = drive(pace, buyers, async |buyer| {
            let at = turn.fetch_add(1, Ordering::Relaxed);
            let consistency = Some(Consistency { serializable, min_revision: 0 });
            match made.get(at % made.len().max(1)) {
                Some(Made { client, id, .. }) => {
                    let request = GetBookingRequest { booking_id: id.clone(), consistency };
                    client.get_booking(request).await.into()
                }
                None => {
                    let page = Some(Page { size: 1, ..Page::default() });
                    let request = ListBookingsRequest { page, ..ListBookingsRequest::default() };
                    buyer.client.list_bookings(request).await.into()
                }
            }
        });
        results.add(&pace.name(name), buyers.len(), &sample.await?);
    }
    Ok(())
}

/// Gives the time of a measurement's bookings back to the pool.
pub(crate) async fn cancel(made: Vec<Made>) {
    let cancelled = made.into_iter().map(Made::cancel);
    futures::stream::iter(cancelled).buffer_unordered(CANCELLED_AT_ONCE).collect::<()>().await;
}
