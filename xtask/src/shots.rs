//! Scripts that look at the page as it is published: `shots` takes screenshots of the states that e2e/shots.mjs lists, in
//! light, dark, on a phone and in a hall; `frames` measures what a frame costs.

use crate::{browser, build, proc};

/// `name` is that of the script.
pub fn command(name: &str, args: &[String]) -> Result<(), String> {
    build::page(build::BuildProfile::Publish)?;
    let mut script = browser::node(&[&format!("e2e/{name}.mjs")])?;
    script.args(args);
    proc::show(script, name)
}
