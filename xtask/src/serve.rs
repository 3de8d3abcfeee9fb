//! Serves a built page on loopback, with the server of the npm package.

use std::path::Path;

use crate::proc::{self, Service};
use crate::setup;

/// Asks the operating system for a free port.
pub const ANY_PORT: Option<u16> = Some(0);

/// A server that runs until xtask exits.
pub struct Server {
    pub url: String,
    service: Service,
}

impl Server {
    /// Starts a server. Without a port, it takes the first free one from 8080 on.
    pub fn start(root: &Path, port: Option<u16>) -> Result<Self, String> {
        setup::node_packages()?;
        let mut node = proc::command("node");
        node.arg("xtask/src/serve.mjs").arg(root).args(port.map(|port| port.to_string()));
        let (service, line) = Service::start(node, "the server")?;
        if line.starts_with("http://") { Ok(Self { url: line, service }) } else { Err(line) }
    }

    /// Blocks for as long as the server runs.
    pub fn wait(self) -> Result<(), String> {
        self.service.wait()
    }
}

#[cfg(test)]
mod tests {
    use std::net::{Ipv4Addr, TcpListener};

    use super::*;
    use crate::paths;

    #[test]
    fn a_port_in_use_is_named() {
        let taken = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
        let port = taken.local_addr().unwrap().port();
        let error = Server::start(&paths::dist(), Some(port)).err();
        assert_eq!(error, Some(format!("port {port} is in use; choose another with --port")));
    }
}
