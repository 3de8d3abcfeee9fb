//! Tests of whole runs.

mod checks;
mod crashes;
mod figures;
mod scans;
mod scene;

use lab::cmd::{self, LabCommand};
use testkit::Scenario;

use super::super::Op;
use super::{ENTRY, LsmLab};

fn scenario(settings: &str) -> Scenario<LsmLab> {
    Scenario::new(&ENTRY).set(settings)
}

fn request(op: Op) -> LabCommand {
    cmd::request("n1", op)
}

fn get(key: &str) -> LabCommand {
    request(Op::Get(key.into()))
}

fn delete(key: &str) -> LabCommand {
    request(Op::Delete(key.into()))
}
