//! Runs scripts that drive the page in Chromium, with our own server behind them.

use std::path::Path;
use std::process::Command;

use crate::serve::{ANY_PORT, Server};
use crate::setup::browsers;
use crate::{paths, proc};

/// A node command that knows where the page and the browser are. The server ends with this process.
pub fn node(args: &[&str]) -> Result<Command, String> {
    node_serving(&paths::dist(), args)
}

/// The same for a page in another folder than dist/.
pub fn node_serving(page: &Path, args: &[&str]) -> Result<Command, String> {
    let mut node = proc::command("node");
    node.args(args);
    serving(page, node)
}

/// Serves a page, and tells the command where it, Chromium and the command line are.
pub fn serving(page: &Path, mut command: Command) -> Result<Command, String> {
    let server = Server::start(page, ANY_PORT)?;
    command
        .env("NETSPLIT_URL", server.url)
        .env("NETSPLIT_CHROMIUM", browsers::chromium()?)
        .env("NETSPLIT_CLI", paths::cli("debug"))
        // Colors would get in the way of parsing the output.
        .env_remove("FORCE_COLOR");
    Ok(command)
}
