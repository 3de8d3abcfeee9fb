//! `netsplit trace`: every step for other programs to read, one after the other.

use std::io::Write;

use labs::Run;
use labs::export::{self, TraceFormat};

use crate::args::Failure;

/// Prints a run up to the horizon: an object for each step, two lines for each event, or a diagram of it all.
pub fn trace(run: &Run, horizon_us: u64, format: TraceFormat, out: &mut impl Write) -> Result<u8, Failure> {
    let write = |text: &str| out.write_all(text.as_bytes()).map_err(Failure::Output);
    let left_out = export::trace(run, horizon_us, format, write)?;
    if left_out > 0 {
        crate::say(&format!("the diagram leaves {left_out} messages and notes out; --for ends the run sooner"));
    }
    Ok(0)
}
