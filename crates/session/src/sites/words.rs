//! Names the moves on sites: "You crashed Frankfurt."

use lab::input::sites::{SiteFault, Sites, recognize};
use serde_json::Value;
use sim::{Command, LinkChange};

use crate::Session;

impl Session {
    /// Names a move that consists of faults or repairs of whole sites.
    pub(crate) fn name_site_move(&self, commands: &[Command<Value>]) -> Option<String> {
        let sites = self.sites();
        let (faults, mut rest) = recognize(commands, &self.site_members());
        // A crash also drops the messages in flight.
        rest.retain(|command| !matches!(command, Command::Message { .. }));
        if faults.is_empty() || !rest.is_empty() {
            return None;
        }

        if let Some(site) = isolated_site(&faults, sites) {
            return Some(format!("You cut off {}.", sites.list()[site].name));
        }
        // A repair both heals a link and resets it.
        let is_repeated = |fault: &&SiteFault| match **fault {
            SiteFault::Change(a, b, change) => change.resets() && faults.contains(&SiteFault::Heal(a, b)),
            _ => false,
        };
        let clauses: Vec<String> = faults.iter().filter(|it| !is_repeated(it)).map(|&it| clause(it, sites)).collect();
        (clauses.len() <= 2).then(|| format!("You {}.", clauses.join(" and ")))
    }
}

/// The site whose several links are all that some faults cut.
fn isolated_site(faults: &[SiteFault], sites: &Sites) -> Option<usize> {
    let count = sites.list().len();
    let is_around =
        |&site: &usize| faults.iter().all(|it| matches!(*it, SiteFault::Cut(a, b) if a == site || b == site));
    (0..count).find(is_around).filter(|_| count > 2 && faults.len() == count - 1)
}

fn clause(fault: SiteFault, sites: &Sites) -> String {
    let name = |site: usize| &sites.list()[site].name;
    let on_link = |verb: &str, a, b| format!("{verb} {} – {}", name(a), name(b));
    match fault {
        SiteFault::Crash(site) => format!("crashed {}", name(site)),
        SiteFault::Restart(site) => format!("restarted {}", name(site)),
        SiteFault::Cut(a, b) => on_link("cut", a, b),
        SiteFault::Heal(a, b) => on_link("healed", a, b),
        SiteFault::Change(a, b, change) if change.resets() => on_link("repaired", a, b),
        SiteFault::Change(a, b, LinkChange { latency_us: None, .. }) => on_link("degraded", a, b),
        SiteFault::Change(a, b, _) => on_link("changed the latency of", a, b),
    }
}
