//! Runs with [sites](lab::input::sites): setting them up, showing them, and their faults.

mod edit;
mod words;

use lab::InputError;
use lab::commands::ADDED_MAX;
use lab::info::SiteInfo;
use lab::input::json::kind_of;
use lab::input::sites::{SiteFault, Sites, losses_of_crash};
use serde_json::Value;
use sim::{Command, NodeId};
use view::Stage;
use view::scene::Flow;
use view::sites::{Site, SiteLink};

pub use edit::{LEARNERS_KEY, SiteEdit};

use crate::operation::changes_membership;
use crate::{Run, Session};

/// The cluster that sites open with: two data centers, and a third that has no server yet.
const OPENING: [(&str, &[u32]); 3] = [("Frankfurt", &[0, 1, 2]), ("Dublin", &[3, 4]), ("Virginia", &[])];
const OPENING_LATENCIES_MS: [(usize, usize, u64); 3] = [(0, 1, 12), (0, 2, 45), (1, 2, 35)];

impl Run {
    #[must_use]
    pub const fn sites(&self) -> &Sites {
        &self.settings.sites
    }

    /// The lab's part in runs with sites.
    ///
    /// # Errors
    ///
    /// If the lab takes no sites.
    pub fn site_info(&self) -> Result<&'static SiteInfo, InputError> {
        let lab = self.entry.info;
        let problem = || format!("{} takes no sites; the Raft labs, quorum and hash-ring do", lab.id);
        lab.capabilities.sites.ok_or_else(|| InputError::new("sites", problem()))
    }

    /// Validates and sets the sites, which decide the numbers of servers and clients.
    pub fn set_sites(&mut self, sites: Sites) -> Result<(), InputError> {
        if !self.site_info()?.has_leader && sites.preferred.is_some() {
            return Err(InputError::new(
                "sites",
                format!("{} has no leader, so it prefers no site", self.entry.info.id),
            ));
        }
        sites.check_size()?;
        self.settings.sites = sites;
        Ok(())
    }

    /// Reads the field `added_to`, which gives the sites of the servers that commands add: `{"n4": "Dublin"}`.
    pub(crate) fn read_added_to(&mut self, value: &Value) -> Result<(), InputError> {
        let table = value.as_object().ok_or_else(|| InputError::expected("", "an object", kind_of(value)))?;
        if self.sites().is_empty() {
            return Err(InputError::new("", "the run has no sites"));
        }

        let initial = self.initial_names();
        for (id, site) in table {
            let server = initial.with_added(ADDED_MAX).find(id)?;
            if server.index() < initial.len() {
                return Err(InputError::new(id.as_str(), "is there from the start, so `sites` decides its site"));
            }
            let name = site.as_str().ok_or_else(|| InputError::expected(id.as_str(), "a string", kind_of(site)))?;
            let site = self.sites().find(name).map_err(|error| error.within(id))?;
            self.settings.sites.place_added(server, site);
        }
        Ok(())
    }

    pub(crate) fn added_to_json(&self) -> Value {
        let ids = self.initial_names().with_added(ADDED_MAX);
        let mut table = serde_json::Map::new();
        for (&server, &site) in self.sites().added() {
            table.insert(ids.of(server).to_owned(), self.sites().list()[site].name.as_str().into());
        }
        table.into()
    }

    /// Applies the settings that sites open with, except those in `chosen`.
    pub fn apply_site_settings(&mut self, chosen: &[&str]) -> Result<(), InputError> {
        for (key, value) in self.site_info()?.settings.iter().filter(|(key, _)| !chosen.contains(key)) {
            self.settings.set(self.entry.info.params, key, value)?;
        }
        Ok(())
    }

    /// Explains that the sites decide a setting, if the run gives it another value.
    #[must_use]
    pub fn overridden_by_sites(&self, key: &str) -> Option<String> {
        let info = self.entry.info;
        let value = self.sites().fixed_setting(key, info.scenario.size)?;
        let param = info.params.iter().find(|param| param.key == key)?;
        let given = self.settings.get(self.variant.overrides, param);
        (given.low != value)
            .then(|| format!("the sites set {key} to {value}, so the value {} has no effect", given.low))
    }

    /// The run with which the page opens sites in this run's lab and variant.
    pub fn with_opening_sites(&self) -> Result<Self, InputError> {
        let mut sites = Sites::default();
        for (name, servers) in OPENING {
            let site = sites.add_site(name)?;
            servers.iter().for_each(|&server| sites.place(NodeId(server), site));
        }
        for (a, b, latency_ms) in OPENING_LATENCIES_MS {
            sites.set_latency(a, b, latency_ms * 1_000)?;
        }

        let mut run = Self { seed: self.seed, variant: self.variant, ..Self::of_opening(self.entry)? };
        run.set_sites(sites)?;
        run.apply_site_settings(&[])?;
        for (number, name) in (1..).zip(["A", "B", "C", "D", "E"]) {
            run.set_name(&format!("n{number}"), name)?;
        }
        Ok(run)
    }
}

impl Session {
    #[must_use]
    pub fn sites(&self) -> &Sites {
        self.run_as_opened().sites()
    }

    /// Whether a command so far has asked for other members than the run began with. The survival table is about those.
    #[must_use]
    pub fn has_changed_membership(&self) -> bool {
        self.applied_commands().iter().any(|stamped| match &stamped.command {
            Command::Request { op, .. } => changes_membership(op),
            command => matches!(command, Command::RemoveNode(_)),
        })
    }

    /// The nodes of each site.
    #[must_use]
    pub fn site_members(&self) -> Vec<Vec<NodeId>> {
        self.sites().members(self.core().net().machine_count())
    }

    /// Applies faults or repairs to sites now, as one step for [`Session::undo`].
    pub fn apply_site_faults(&mut self, faults: &[SiteFault]) -> Result<(), InputError> {
        let members = self.site_members();
        let mut commands = Vec::new();
        for &fault in faults {
            commands.extend(fault.commands(&members));
            if let SiteFault::Crash(site) = fault {
                commands.extend(self.drops_of_messages_from(&members[site]));
            }
        }
        self.execute_as_gesture(commands)
    }

    /// Crashes a server now. Its messages in flight are lost too, which is the worst case for its data.
    pub fn crash_abruptly(&mut self, server: NodeId) -> Result<(), InputError> {
        self.execute_as_gesture([vec![Command::Crash(server)], self.drops_of_messages_from(&[server])].concat())
    }

    fn drops_of_messages_from(&self, senders: &[NodeId]) -> Vec<Command<Value>> {
        losses_of_crash(senders, self.core().in_flight(None).into_iter().map(|message| message.flight.id).collect())
    }

    /// Adds the sites to a stage that has its scene. `shown` has the id of each of its nodes.
    pub(crate) fn add_sites(&self, stage: &mut Stage, shown: &[NodeId]) {
        let (sites, net) = (self.sites(), self.core().net());
        let members = self.site_members();
        for (index, site) in sites.list().iter().enumerate() {
            let nodes = members[index].iter().filter_map(|node| shown.binary_search(node).ok()).collect();
            stage.sites.list.push(Site {
                name: site.name.clone(),
                nodes,
                is_preferred: sites.preferred == Some(index),
            });
        }

        for (a, b) in sites.pairs() {
            let mut links = members[a].iter().flat_map(|&from| members[b].iter().map(move |&to| (from, to)));
            let is_cut = links.all(|(from, to)| !net.link_up(from, to) && !net.link_up(to, from));
            // Only a fault of the whole link reaches the one between the sites' clients.
            let profile = net.link_profile(sites.client(a), sites.client(b));
            let latency_us = u64::midpoint(profile.latency_us.0, profile.latency_us.1);
            let is_degraded = latency_us != sites.latency_us(a, b) || profile.loss_ppm > 0;
            stage.sites.links.push(SiteLink { a, b, latency_us, is_degraded, is_cut });
        }

        if let Some(scene) = &mut stage.scene {
            // The boxes take the place of tiers and groups.
            scene.flow = Flow::Mesh;
            scene.groups.clear();
        }
    }
}
