//! The nodes of a run at one moment, and the nodes that a reference means then.

use std::rc::Rc;

use lab::commands::ADDED_MAX;
use lab::info::LabInfo;
use lab::input::identifiers::number_in;
use lab::input::names::Names;
use session::custom_names::NAME_CHARS_MAX;
use session::run::Run;
use sim::NodeId;
use view::scene::NodeKind;
use view::{Condition, Stage};

pub use super::nodes::MemberId;
use super::nodes::{Node, Nodes};
use crate::problem::Problem;
use crate::words::{self, after, is_listed, plain, unquoted};

/// The words for the node in charge, whatever the lab calls it.
pub const LEADER: &str = "leader|primary|master|active";
/// The words for the servers that follow it.
pub const FOLLOWER: &str = "follower|replica|secondary|backup|standby|fallback";
/// The words for a server of any role.
pub const SERVER: &str = "node|server";
/// The words whose plural means all servers, if no node has such a role.
pub const PEER: &str = "replica|worker|region|device|subscriber";

/// Finds the node that a reference means.
pub type Find<'a> = &'a dyn Fn(&Node) -> Result<MemberId, Problem>;

/// Whether two words name the same role.
pub fn is_same_role(first: &str, second: &str) -> bool {
    first == second || [LEADER, FOLLOWER].iter().any(|list| is_listed(list, first) && is_listed(list, second))
}

/// A node that is or was in the run.
#[derive(Clone, Debug, Default)]
pub struct Member {
    pub id: String,
    pub name: String,
    /// Its role when it last ran.
    pub role: String,
    pub condition: Condition,
    pub is_client: bool,
    /// Whether it is one of the servers that the first line names.
    pub takes_name: bool,
    pub is_removed: bool,
    /// Its side of a partition.
    pub side: Option<usize>,
    /// The server that a client last used.
    pub server: Option<MemberId>,
    /// Whether a line or a message has involved it.
    pub is_used: bool,
}

impl Member {
    pub fn has_role(&self, role: &str) -> bool {
        let is_client_role = role == "client" && self.is_client;
        is_client_role || is_same_role(&self.role, role)
    }

    /// Whether a word is this server's name, or for a client a generic word such as `user`.
    pub fn is_called(&self, word: &str) -> bool {
        if self.is_client {
            is_listed("client|user|browser|customer|app", word)
        } else {
            self.name.eq_ignore_ascii_case(word)
        }
    }

    /// Whether both are the same kind of node.
    pub fn is_like(&self, other: &Self) -> bool {
        let are_listed_servers = self.takes_name && other.takes_name;
        are_listed_servers || self.role == other.role
    }

    pub fn is_running(&self) -> bool {
        self.condition == Condition::Up && !self.is_removed
    }

    /// Its role, or why it has none.
    pub fn state(&self) -> &str {
        match self.condition {
            _ if self.is_removed => "removed",
            Condition::Up => &self.role,
            Condition::Paused => "paused",
            Condition::Crashed => "down",
        }
    }
}

/// Whether a node is a client. The processes of a clock diagram are drawn as clients, but count as servers.
pub fn is_client(node: &view::Node) -> bool {
    node.identity.kind == NodeKind::Client && node.id.starts_with('c')
}

/// The nodes at the current line.
#[derive(Clone)]
pub struct Cast {
    pub info: &'static LabInfo,
    pub members: Vec<Member>,
    /// The nodes that have led, oldest first.
    pub leaders: Vec<MemberId>,
    /// The name of each site, and its nodes. Its client is the last.
    pub sites: Vec<(String, Vec<MemberId>)>,
    /// The ids of all nodes that the run may get.
    ids: Rc<Names>,
}

impl Cast {
    /// The nodes at the start of a run.
    pub fn of(run: &Run) -> Result<Self, Problem> {
        let mut session = run.open()?;
        session.seek(0);
        let sites = run.sites().list().iter().zip(session.site_members());
        let sites =
            sites.map(|(site, nodes)| (site.name.clone(), nodes.iter().map(|it| it.index()).collect())).collect();

        let ids = Rc::new(run.names().with_added(ADDED_MAX));
        let mut cast = Self { info: run.entry.info, members: Vec::new(), leaders: Vec::new(), sites, ids };
        cast.update(&session.stage());
        Ok(cast)
    }

    pub fn update(&mut self, stage: &Stage) {
        for member in &mut self.members {
            member.is_removed = !stage.nodes.iter().any(|node| node.id == member.id);
        }
        for (place, node) in stage.nodes.iter().enumerate() {
            let index = self.with_id(&node.id).unwrap_or_else(|| self.add(node, stage.name(place)));
            let member = &mut self.members[index];
            let was_leader = member.has_role("leader");
            (member.condition, member.side) = (node.condition, stage.sides.of(place));
            if member.is_running() {
                member.role = node.role.to_lowercase();
            }
            if member.has_role("leader") && !was_leader {
                self.leaders.push(index);
            }
        }
    }

    fn add(&mut self, node: &view::Node, name: &str) -> MemberId {
        let scenario = &self.info.scenario;
        let is_server = match scenario.named {
            "" => !is_client(node),
            letters => node.id.trim_end_matches(char::is_numeric) == letters,
        };
        self.members.push(Member {
            takes_name: is_server && !scenario.infrastructure.contains(&node.id.as_str()),
            id: node.id.clone(),
            name: name.to_owned(),
            condition: node.condition,
            is_client: is_client(node),
            ..Member::default()
        });
        self.members.len() - 1
    }

    /// Lets later steps name servers that will be added to a site.
    pub fn plan_servers(&mut self, names: &[String], site: usize) {
        for name in names {
            let index = self.members.len();
            if index < self.ids.len() && !self.has_name(name) {
                let id = self.ids.of(NodeId(index as u32)).to_owned();
                let name = if name.is_empty() { id.clone() } else { name.clone() };
                self.members.push(Member { id, name, takes_name: true, ..Member::default() });
                self.join_site(index, site);
            }
        }
    }

    /// Puts an added server into a site, if the run has any.
    pub fn join_site(&mut self, server: MemberId, site: usize) {
        if let Some((_, nodes)) = self.sites.get_mut(site) {
            nodes.insert(nodes.len() - 1, server);
        }
    }

    /// The index of a node's site. It is 0 without sites.
    pub fn site_of(&self, node: MemberId) -> usize {
        self.sites.iter().position(|(_, nodes)| nodes.contains(&node)).unwrap_or(0)
    }

    /// The words " in Dublin", or none without sites.
    pub fn in_site(&self, site: usize) -> String {
        self.sites.get(site).map(|(name, _)| format!(" in {name}")).unwrap_or_default()
    }

    pub fn with_id(&self, id: &str) -> Option<MemberId> {
        self.members.iter().position(|member| member.id == id)
    }

    pub fn present(&self) -> impl Iterator<Item = MemberId> + Clone {
        (0..self.members.len()).filter(|&index| !self[index].is_removed)
    }

    /// Whether all nodes are running, and there is no partition.
    pub fn is_whole(&self) -> bool {
        self.present().all(|node| self[node].is_running() && self[node].side == self[0].side)
    }

    /// Whether a partition separates a node from all servers.
    pub fn is_isolated(&self, node: MemberId) -> bool {
        let mut others = self.present().filter(|&other| other != node && !self[other].is_client);
        self.members.get(node).is_some_and(|it| it.side.is_some() && others.all(|other| self[other].side != it.side))
    }

    pub fn is_alias(&self, member: &Member, word: &str) -> bool {
        self.info.scenario.aliases.iter().any(|(id, words)| *id == member.id && is_listed(words, word))
    }

    /// A node's name, or its id if another has the same.
    pub fn unique_name(&self, node: MemberId) -> &str {
        let Member { name, id, .. } = &self[node];
        if self.members.iter().filter(|it| it.name == *name).count() == 1 { name } else { id }
    }

    pub fn names(&self, nodes: &[MemberId]) -> String {
        words::listed(&self.each_name(nodes, |node| &self[node].name))
    }

    /// The names of some nodes. If they include a whole site, the site's name replaces those of its nodes.
    pub fn each_name<'a>(&'a self, nodes: &[MemberId], name_of: impl Fn(MemberId) -> &'a str) -> Vec<&'a str> {
        let mut names = Vec::new();
        for &node in nodes {
            let is_included = |all: &[MemberId]| all.contains(&node) && all.iter().all(|it| nodes.contains(it));
            match self.sites.iter().find(|(_, all)| is_included(all)) {
                Some((site, _)) if names.contains(&site.as_str()) => {}
                Some((site, _)) => names.push(site),
                None => names.push(name_of(node)),
            }
        }
        names
    }

    /// The nodes of the site with this name.
    pub fn site(&self, text: &str) -> Option<&[MemberId]> {
        let name = unquoted(words::skip(text, &["site", "zone", "rack"])).to_lowercase();
        let is_called = |site: &str| [&name, &text.to_lowercase()].contains(&&plain(site).to_lowercase());
        self.sites.iter().find(|(site, _)| is_called(site)).map(|(_, nodes)| &nodes[..])
    }

    /// The server beside which a client stays when the network splits: one of its site, or else the one that it last used.
    pub fn companion(&self, client: MemberId) -> Option<MemberId> {
        let site = self.sites.iter().find(|(_, nodes)| nodes.len() > 1 && nodes.last() == Some(&client));
        site.map(|(_, nodes)| nodes[0]).or(self[client].server)
    }

    /// The newest of the running nodes that consider themselves the leader.
    pub fn leader(&self) -> Option<MemberId> {
        self.leaders.iter().copied().rfind(|&node| self[node].is_running() && self[node].has_role("leader"))
    }

    /// Finds a node by its name or id.
    pub fn named(&self, text: &str) -> Option<MemberId> {
        // Most texts that are tried here are far too long for a name, even with its punctuation written out.
        const NAME_BYTES_MAX: usize = 4 * NAME_CHARS_MAX;
        let text = unquoted(text);
        if text.len() > NAME_BYTES_MAX {
            return None;
        }

        let lowercase = text.to_lowercase();
        let exact = self.members.iter().position(|member| member.name == text);
        exact
            .or_else(|| self.members.iter().position(|member| plain(&member.name).to_lowercase() == lowercase))
            .or_else(|| self.with_identifier(text))
            .or_else(|| self.with_id(&lowercase))
    }

    /// Whether a text has the form `N28` or `Node 28`, in a lab where that is an identifier.
    pub fn is_identifier(&self, text: &str) -> bool {
        let number = text.strip_prefix('N').filter(|rest| rest.parse::<u32>().is_ok()).or(after(text, "node"));
        self.info.capabilities.identifiers.is_some() && number.is_some_and(|number| number.parse::<u32>().is_ok())
    }

    /// Finds the node that `N28` or `Node 28` means, however its name writes the number.
    fn with_identifier(&self, text: &str) -> Option<MemberId> {
        if !self.is_identifier(text) {
            return None;
        }
        let number = number_in(text)?;
        let mut nodes = (0..self.members.len()).filter(|&node| number_in(&self[node].name) == Some(number));
        let first = nodes.next()?;
        nodes.next().is_none().then_some(first)
    }

    /// Whether a name is taken. In a lab with identifiers, the name `N5` does not clash with the id `n5`.
    pub fn has_name(&self, name: &str) -> bool {
        self.named(name).is_some_and(|node| !self.is_identifier(name) || self[node].name.eq_ignore_ascii_case(name))
    }

    /// The node that a word such as `lb` stands for.
    pub fn with_alias(&self, text: &str) -> Option<MemberId> {
        self.present().find(|&node| text.split(' ').all(|word| self.is_alias(&self[node], word)))
    }

    /// The node that a reference means now. Only a session knows the owner of a key.
    pub fn find(&self, node: &Node) -> Result<MemberId, Problem> {
        let (found, role) = match node {
            Node::Named(node) if *node < self.members.len() => return Ok(*node),
            Node::Named(_) => return Err(Problem::in_run("that node has not joined yet")),
            Node::Owner(key) => return Err(Problem::in_run(format!("no server owns {key}"))),
            Node::OldLeader => {
                let earlier = self.leaders.iter().copied().rfind(|&node| Some(node) != self.leader());
                (earlier.or_else(|| self.leader()), "leader")
            }
            Node::Role(role) if is_listed(LEADER, role) => (self.leader(), role.as_str()),
            Node::Role(role) => (self.with_role(role), role.as_str()),
        };
        found.or_else(|| self.with_alias(role)).ok_or_else(|| self.nobody_is(role))
    }

    /// The nodes of a list or a group. A crashed node has the role that it had last.
    pub fn select(&self, nodes: &Nodes, find: Find<'_>) -> Result<Vec<MemberId>, Problem> {
        Ok(match nodes {
            Nodes::List(nodes) => nodes.iter().map(find).collect::<Result<_, _>>()?,
            Nodes::Servers => self.servers().collect(),
            Nodes::Everyone => self.present().collect(),
            Nodes::Role(role) => match self.present().filter(|&node| self[node].has_role(role)).collect::<Vec<_>>() {
                nodes if !nodes.is_empty() => nodes,
                _ if is_listed(PEER, role) => self.servers().collect(),
                _ => return Err(self.nobody_is(role)),
            },
            Nodes::Some(count, group) => {
                let mut nodes = self.select(group, find)?;
                nodes.retain(|&node| self[node].is_running());
                let too_few = || Problem::in_run(format!("fewer than {count} such nodes run: {}", self.describe()));
                nodes.split_off(nodes.len().checked_sub(*count).ok_or_else(too_few)?)
            }
        })
    }

    fn nobody_is(&self, role: &str) -> Problem {
        Problem::in_run(format!("no node is {role} here: {}", self.describe()))
    }

    /// A running node with a role, on the largest side if there is one.
    fn with_role(&self, role: &str) -> Option<MemberId> {
        let fits = |member: &Member| {
            let fits_as_server = is_listed(SERVER, role) && !member.is_client;
            member.is_running() && (member.has_role(role) || fits_as_server)
        };
        let side_size = |node: MemberId| self.present().filter(|&other| self[other].side == self[node].side).count();
        self.present()
            .filter(|&node| fits(&self[node]))
            .min_by_key(|&node| (!self[node].has_role(role), std::cmp::Reverse(side_size(node))))
    }

    /// The servers that the first line names, and those that have joined them.
    pub fn servers(&self) -> impl Iterator<Item = MemberId> + Clone {
        self.present().filter(|&node| self[node].takes_name)
    }

    /// The servers' states, for an error.
    pub fn describe(&self) -> String {
        const LISTED_MAX: usize = 9;
        let servers = self.members.iter().filter(|member| !member.is_client).take(LISTED_MAX);
        servers.map(|member| format!("{} is {}", member.name, member.state())).collect::<Vec<_>>().join(", ")
    }
}

impl std::ops::Index<MemberId> for Cast {
    type Output = Member;

    fn index(&self, index: MemberId) -> &Member {
        &self.members[index]
    }
}
