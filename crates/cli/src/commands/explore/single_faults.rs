//! `netsplit explore --single-faults`.

use std::io::Write;

use console::style;
use search::single_faults::{FAULT_FROM_US, FAULT_UNTIL_US, Finding, SingleFaults};
use serde_json::json;
use session::{Run, link};

use crate::exit::{self, Failure};
use crate::output::Output;

pub fn search(base: &Run, as_json: bool, out: &mut Output) -> Result<u8, Failure> {
    let faults = SingleFaults::new(base)?;
    if !faults.has_objectives() {
        return Err(Failure::input("no client has an objective; add one, such as objective = { success = \"99%\" }"));
    }
    let mut violations = 0;
    for index in 0..faults.count() {
        let Finding { fault, broken, recovers, run } = faults.try_fault(index)?;
        violations += u64::from(!broken.is_empty());
        let link = link::encode(&run).ok();
        if as_json {
            let line = json!({"kind": "fault", "fault": fault, "broken": broken, "recovers": recovers, "run": link});
            writeln!(out, "{line}")?;
        } else if broken.is_empty() {
            writeln!(out, "{:<15} {fault}", style("tolerated").green())?;
        } else {
            let result = if recovers { style("recovers").yellow() } else { style("never recovers").red().bold() };
            writeln!(out, "{result:<15} {fault}: breaks {}", broken.join(", "))?;
        }
    }
    if as_json {
        writeln!(out, "{}", json!({"kind": "summary", "tried": faults.count(), "violations": violations}))?;
    } else {
        let [from, until, judged] = [FAULT_FROM_US, FAULT_UNTIL_US, faults.judged_us()].map(view::duration);
        writeln!(
            out,
            "Each fault lasts from {from} to {until}, and recovery is judged at {judged}. --json gives each run's link."
        )?;
    }
    Ok(exit::verdict(violations > 0))
}
