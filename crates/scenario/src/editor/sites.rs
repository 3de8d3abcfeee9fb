//! Writes the lines for a run's sites, and for their faults.

use lab::input::sites::{SiteFault, Sites, recognize};
use serde_json::Value;
use sim::{Command, LinkChange, Stamped};

use super::outline::Outline;
use crate::print;

fn name(sites: &Sites, site: usize) -> String {
    print::name(&sites.list()[site].name)
}

/// The set-up lines that give a scenario the sites of a run.
pub fn set_up(outline: &Outline) -> String {
    let sites = outline.run.sites();
    let server = |index: usize| print::name(outline.cast.unique_name(index));
    let mut lines = Vec::new();

    for (index, site) in sites.list().iter().enumerate() {
        let servers: Vec<String> = site.servers.iter().map(|node| server(node.index())).collect();
        lines.push(format!("site {}: {}", name(sites, index), servers.join(", ")).trim_end().to_owned());
    }
    for (a, b) in sites.pairs() {
        lines.push(format!(
            "latency {} - {} {}",
            name(sites, a),
            name(sites, b),
            print::duration(sites.latency_us(a, b))
        ));
    }
    lines.extend(sites.preferred.map(|site| format!("prefer {}", name(sites, site))));
    lines.join("\n") + "\n"
}

/// The lines for the commands of one instant, if they are all faults of whole sites that the language has.
pub fn faults(sites: &Sites, node_count: usize, instant: &[&Stamped<Value>]) -> Option<Vec<String>> {
    let commands: Vec<_> = instant.iter().map(|stamped| stamped.command.clone()).collect();
    let (faults, rest) = recognize(&commands, &sites.members(node_count));
    // A crash in the page also loses the site's messages.
    if faults.is_empty() || rest.iter().any(|command| !matches!(command, Command::Message { .. })) {
        return None;
    }

    let link = |a, b| format!("{} - {}", name(sites, a), name(sites, b));
    let line = |fault| match fault {
        SiteFault::Crash(site) => Some(format!("crash {}", name(sites, site))),
        SiteFault::Restart(site) => Some(format!("restart {}", name(sites, site))),
        SiteFault::Cut(a, b) => Some(format!("cut {}", link(a, b))),
        SiteFault::Heal(a, b) => Some(format!("heal {}", link(a, b))),
        SiteFault::Change(a, b, change) if change.resets() => Some(format!("heal {}", link(a, b))),
        SiteFault::Change(a, b, LinkChange { latency_us, .. }) => {
            Some(format!("slow {} {}", link(a, b), print::duration(latency_us?.1)))
        }
    };
    faults.into_iter().map(line).collect()
}
