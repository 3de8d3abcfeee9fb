//! Sites in a run file: `[{"name": "Dublin", "servers": ["n1"], "latency_us": {"Frankfurt": 12000}, "preferred": true}]`.

use serde_json::{Value, json};
use sim::NodeId;

use super::{SERVERS_MAX, Sites};
use crate::input::error::{InputError, Quoted};
use crate::input::json::{Fields, kind_of, list, object};

impl Sites {
    /// Reads the list of sites. Their servers must be n1, n2 and so on, without gaps.
    pub fn from_json(value: &Value) -> Result<Self, InputError> {
        let items = list(value, "sites")?;
        let within = |index: usize| move |error: InputError| error.within(&format!("sites[{index}]"));

        // A latency may name a later site.
        let mut sites = Self::default();
        for (index, item) in items.iter().enumerate() {
            sites.read_site(item).map_err(within(index))?;
        }
        for (index, item) in items.iter().enumerate() {
            let Some(latencies) = item.get("latency_us") else { continue };
            sites
                .read_latencies(index, latencies)
                .map_err(|error| error.within("latency_us"))
                .map_err(within(index))?;
        }

        sites.check_size().map_err(|error| error.within("sites"))?;
        let is_placed = |node: &u32| sites.list.iter().any(|site| site.servers.contains(&NodeId(*node)));
        match (0..sites.server_count() as u32).find(|node| !is_placed(node)) {
            Some(missing) => Err(InputError::new("sites", format!("n{} is in no site", missing + 1))),
            None => Ok(sites),
        }
    }

    fn read_site(&mut self, item: &Value) -> Result<(), InputError> {
        let mut fields = Fields::of(item, "a site")?;
        let site = self.add_site(fields.text("name")?)?;

        for id in list(fields.need("servers")?, "servers")? {
            let server = read_server(id)?;
            if let Some(other) = self.list.iter().find(|other| other.servers.contains(&server)) {
                return Err(InputError::new("servers", format!("n{} is already in {}", server.0 + 1, other.name)));
            }
            self.place(server, site);
        }

        if fields.flag("preferred", false)? && self.preferred.replace(site).is_some() {
            return Err(InputError::new("preferred", "only one site can be preferred"));
        }

        // Marks the field as known. It is read once all sites exist.
        fields.get("latency_us");
        fields.finish()
    }

    fn read_latencies(&mut self, site: usize, value: &Value) -> Result<(), InputError> {
        for (name, latency) in object(value)? {
            let other = self.find(name)?;
            let latency_us =
                latency.as_u64().ok_or_else(|| InputError::expected(name.as_str(), "a whole number", latency))?;
            if self.latencies_us.get(&(site.min(other), site.max(other))).is_some_and(|&known| known != latency_us) {
                return Err(InputError::new(name.as_str(), "that site gives another latency for the same link"));
            }
            self.set_latency(site, other, latency_us).map_err(|error| error.within(name))?;
        }
        Ok(())
    }

    /// Writes the list. Each site has its latencies to the earlier ones.
    #[must_use]
    pub fn to_json(&self) -> Value {
        let mut items = Vec::new();
        for (index, site) in self.list.iter().enumerate() {
            let servers: Value = site.servers.iter().map(|node| format!("n{}", node.0 + 1)).collect();
            let mut item = json!({"name": site.name, "servers": servers});
            for (earlier, other) in self.list[..index].iter().enumerate() {
                item["latency_us"][&other.name] = self.latency_us(earlier, index).into();
            }
            if self.preferred == Some(index) {
                item["preferred"] = true.into();
            }
            items.push(item);
        }
        items.into()
    }
}

fn read_server(id: &Value) -> Result<NodeId, InputError> {
    let expected = format!("a server from n1 to n{SERVERS_MAX}");
    let text = id.as_str().ok_or_else(|| InputError::expected("servers", &expected, kind_of(id)))?;
    let index = (0..SERVERS_MAX as u32).find(|index| format!("n{}", index + 1) == text);
    index.map(NodeId).ok_or_else(|| InputError::expected("servers", &expected, Quoted(text)))
}
