//! Retry amplification across layers, and the numbers of Brooker's article.

mod goodput;
mod model;
mod oracle;
mod overload;
mod scene;

use testkit::Scenario;

use super::*;

fn retry() -> Scenario<RetryLab> {
    Scenario::new(&ENTRY)
}

/// Returns the run that the page opens with.
fn watched() -> Scenario<RetryLab> {
    Scenario::of_story(&ENTRY).set("layers=3 tries=3 base-ms=10 cap-ms=0 deadline-ms=5000")
}

/// Makes the database slow from 1 s to 4 s.
fn slowdown() -> Scenario<RetryLab> {
    watched().at_ms(1_000, set_mode(Service::Slow(1_000))).at_ms(4_000, set_mode(Service::Works))
}

fn set_mode(mode: Service) -> cmd::LabCommand {
    cmd::request("n1", Op::SetMode(mode))
}

fn fail_service() -> cmd::LabCommand {
    set_mode(Service::Fails)
}

/// Returns how many calls the failing service gets for a single request.
fn calls(settings: &str) -> u64 {
    let scenario = retry().set("call-every-ms=0").set(settings).at_ms(0, fail_service());
    let run = scenario.at_ms(1, cmd::request("c1", Op::Call)).run_until_ms(20_000);
    assert_eq!(run.metrics(["requests", "failed"]), [1, 1]);
    run.metric("calls")
}

#[test]
fn three_layers_of_three_tries_are_27_calls() {
    assert_eq!([1, 2, 3].map(|layers| calls(&format!("budget-reserve=1000 layers={layers}"))), [3, 9, 27]);
    assert!(calls("budget-reserve=2") <= 9, "each layer has two retries in reserve");
    assert_eq!(calls("inner-retries=off"), 3);
}

/// Lets clients race to update the row. Returns the writes and the mean and latest completion time in ms, averaged over 20 runs.
fn row(clients: u64, jitter: &str) -> [u64; 3] {
    let each = (1..=20).map(|seed| {
        let run =
            retry().seed(seed).set(&format!("scenario=row clients={clients} jitter={jitter}")).run_until_ms(600_000);
        assert_eq!(run.metric("succeeded"), clients);
        run.metrics(["calls", "completion-ms", "last-ms"])
    });
    each.fold([0; 3], |sum, run| [0, 1, 2].map(|at| sum[at] + run[at])).map(|sum| sum / 20)
}

#[test]
fn updates_of_a_row_cost_what_they_do_in_the_articles_simulation() {
    for jitter in ["none", "full", "equal", "decorrelated"] {
        let runs: Vec<_> = (0..100).map(|seed| model::contend(50, jitter, seed)).collect();
        let wanted = [0, 1, 2].map(|at| runs.iter().map(|run| run[at]).sum::<u64>() / 100);
        let found = row(50, jitter);
        for (found, wanted) in found.into_iter().zip(wanted) {
            assert!(found.abs_diff(wanted) * 10 < wanted, "{jitter}: {found} for {wanted}");
        }
    }
}

#[test]
fn jitter_saves_more_than_half_of_the_calls_of_a_hundred_clients() {
    assert!(row(100, "full")[0] * 2 < row(100, "none")[0]);
}
