//! An independent model of the experiment in Brooker's "Exponential Backoff And Jitter": clients race to update one row under
//! optimistic concurrency control. It shares only random numbers with the lab.

use std::collections::BTreeSet;

use sim::random::{Domain, Stream};

const BASE_US: u64 = 5_000;
const CAP_US: u64 = 2_000_000;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Arrival {
    Read,
    Write { version: u64 },
}

/// A one-way delay with mean 10 ms and standard deviation 2 ms. The sum of twelve uniform draws is close to normal.
fn delay_us(random: &mut Stream) -> u64 {
    (0..12).map(|_| random.range(0, 2_000)).sum::<u64>().saturating_sub(2_000)
}

fn backoff_us(jitter: &str, conflicts: u32, last_us: u64, random: &mut Stream) -> u64 {
    let exponential_us = (BASE_US << conflicts.min(20)).min(CAP_US);
    match jitter {
        "none" => exponential_us,
        "full" => random.range(0, exponential_us),
        "equal" => random.range(exponential_us / 2, exponential_us),
        "decorrelated" => random.range(BASE_US, 3 * last_us).min(CAP_US),
        other => panic!("unknown jitter {other}"),
    }
}

/// One run: the number of writes, and the mean and the latest completion time in ms.
pub fn contend(clients: u32, jitter: &str, seed: u64) -> [u64; 3] {
    let random = &mut Stream::new(seed, Domain::Workload, 0);
    // Requests on their way to the server: arrival time, client, request, conflicts so far, last backoff.
    let mut in_flight: BTreeSet<_> =
        (0..clients).map(|client| (delay_us(random), client, Arrival::Read, 0, BASE_US)).collect();
    let (mut version, mut writes, mut total_us, mut latest_us) = (0, 0, 0, 0);
    while let Some((at_us, client, arrival, conflicts, last_us)) = in_flight.pop_first() {
        let answered_us = at_us + delay_us(random);
        let Arrival::Write { version: read } = arrival else {
            in_flight.insert((answered_us + delay_us(random), client, Arrival::Write { version }, conflicts, last_us));
            continue;
        };
        writes += 1;
        if read == version {
            version += 1;
            total_us += answered_us;
            latest_us = latest_us.max(answered_us);
        } else {
            let wait_us = backoff_us(jitter, conflicts + 1, last_us, random);
            in_flight.insert((answered_us + wait_us + delay_us(random), client, Arrival::Read, conflicts + 1, wait_us));
        }
    }
    [writes, total_us / u64::from(clients) / 1_000, latest_us / 1_000]
}
