//! Each check of the breaker oracle, shown a mutant or a trace that breaks it.

use check::testing::at;

use super::*;
use crate::circuit_breaker::lab::BreakerLab;
use crate::circuit_breaker::{ENTRY, Op};
use crate::services::Service;
use crate::testing::Rig;

const CLOSED: State = State::Closed { failures: 0 };
const OPEN: State = State::Open { until_us: 0 };
const HALF_OPEN: State = State::HalfOpen { begun: 0, succeeded: 0 };

/// A breaker for n2 that opens after two failures for 5 ms, and has two probes.
struct Trace(BreakerOracle, Config);

impl Trace {
    fn new() -> Self {
        let config = Config { failures: 2, open_us: 5_000, probes: 2, ..Config::default() };
        Self(BreakerOracle::new(Names::servers(3)), config)
    }

    fn passes(&mut self, at_us: u64, number: u64) -> &mut Self {
        self.0.passes(at(at_us), SERVICES[0], CallId { arrived_us: 0, number }, &self.1);
        self
    }

    fn ends(&mut self, number: u64, outcome: Outcome) -> &mut Self {
        let [service, client] = SERVICES;
        let call = Call { id: CallId { arrived_us: 0, number }, client, service, doomed: false };
        self.0.ends(0, call, outcome, &self.1);
        self
    }

    fn turns(&mut self, at_us: u64, state: State) -> &mut Self {
        self.0.turns(at(at_us), at_us, SERVICES[0], state, &self.1);
        self
    }

    /// It opens at 1 ms, while call 3 is under way.
    fn opens(&mut self) -> &mut Self {
        self.passes(0, 1)
            .passes(0, 2)
            .passes(0, 3)
            .ends(1, Outcome::Failed)
            .ends(2, Outcome::TimedOut)
            .turns(1_000, OPEN)
    }

    /// The reason why a property is violated; all was well before the last thing that happened.
    fn reason(&self, property: &Property) -> &str {
        &self.0.board.evidence(property).expect("it is violated").reason
    }
}

#[test]
fn a_call_that_passes_an_open_breaker_is_rejected() {
    let mut trace = Trace::new();
    assert!(!trace.opens().ends(4, Outcome::Rejected).0.violated());
    trace.passes(2_000, 5);
    assert_eq!(trace.reason(&FAIL_FAST), "n1 makes call #5, but its breaker for n2 is open");
    let mut trace = Trace::new();
    trace.opens().turns(5_999, HALF_OPEN);
    assert_eq!(trace.reason(&FAIL_FAST), "n1’s breaker for n2 goes from open to half-open too early");
}

#[test]
fn a_probe_too_many_is_rejected() {
    let mut trace = Trace::new();
    assert!(!trace.opens().turns(6_000, HALF_OPEN).passes(6_000, 4).passes(7_000, 5).0.violated());
    trace.ends(4, Outcome::Succeeded).passes(8_000, 6);
    assert_eq!(trace.reason(&LIMITED_PROBES), "n1 makes call #6, but its breaker for n2 has no probe left");
}

#[test]
fn a_late_result_that_counts_is_rejected() {
    let mut trace = Trace::new();
    trace.opens().ends(3, Outcome::Succeeded).turns(2_000, CLOSED);
    let reason = "n1’s breaker for n2 goes from open to closed because of an earlier call";
    assert_eq!(trace.reason(&GENERATIONS), reason);
    // While half-open, neither a late success nor a late failure is one of a probe.
    for (outcome, state) in [(Outcome::Succeeded, CLOSED), (Outcome::Failed, OPEN)] {
        let mut trace = Trace::new();
        trace.opens().turns(6_000, HALF_OPEN).passes(6_000, 4).ends(4, Outcome::Succeeded);
        assert!(!trace.ends(3, outcome).0.violated());
        trace.turns(7_000, state);
        assert!(trace.0.board.evidence(&GENERATIONS).is_some() && trace.0.board.evidence(&RECOVERY).is_none());
    }
}

#[test]
fn a_breaker_that_does_as_it_should_is_not() {
    let mut trace = Trace::new();
    trace.opens().turns(6_000, HALF_OPEN).passes(6_000, 4).passes(6_000, 5);
    trace.ends(4, Outcome::Succeeded).ends(5, Outcome::Succeeded).turns(7_000, CLOSED);
    assert!(!trace.0.violated());
    assert_eq!(trace.reason(&RECOVERY), "n1’s breaker for n2 goes from half-open to closed");
}

/// n2 fails for ten seconds behind a breaker that was built with `built`, while the oracle expects `key` to be `expected`.
fn outage(built: &str, key: &str, expected: u64) -> Rig<BreakerLab> {
    let mut rig = Rig::new(&ENTRY, "correct", built);
    rig.set(key, expected).command(Command::Request { node: SERVICES[0], op: Op::SetMode(Service::Fails) });
    rig.run_until_ms(10_000);
    rig
}

#[test]
fn violates_trips_when_the_breaker_never_opens() {
    assert!(!outage("failures=3", "failures", 3).violated());
    let reason = outage("failures=100", "failures", 3).violation(&TRIPS);
    assert_eq!(reason, "n1’s breaker for n2 is still closed after 3 failures in a row");
}

#[test]
fn violates_fail_fast_when_the_breaker_probes_too_early() {
    assert!(!outage("open-ms=5000", "open-ms", 5_000).violated());
    let reason = outage("open-ms=1000", "open-ms", 5_000).violation(&FAIL_FAST);
    assert_eq!(reason, "n1’s breaker for n2 goes from open to half-open too early");
}

#[test]
fn violates_fail_fast_when_calls_pass_an_open_breaker() {
    let mut rig = Rig::<BreakerLab>::new(&ENTRY, "correct", "open-ms=1000");
    // The breaker seems to stay open while its probes pass.
    rig.tamper(|record| {
        let probes = |outcome: &_| {
            matches!(outcome, sim::Outcome::Noted(Note::Transition { state: State::HalfOpen { .. }, .. }))
        };
        record.outcomes.retain(|outcome| !probes(outcome));
    });
    rig.command(Command::Request { node: SERVICES[0], op: Op::SetMode(Service::Fails) }).run_until_ms(5_000);
    assert!(rig.violation(&FAIL_FAST).ends_with("but its breaker for n2 is open"));
}

#[test]
fn violates_admission_when_the_breaker_stays_open() {
    assert!(!outage("open-ms=2000", "open-ms", 2_000).violated());
    assert!(outage("open-ms=60000", "open-ms", 2_000).violation(&ADMISSION).contains("though it has been open for 2"));
}
