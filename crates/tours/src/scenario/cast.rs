//! The nodes of a scenario's run, and the ways in which a line can name them.

use lab::identifiers::number_in;
use lab::info::LabInfo;
use session::run::Run;
use view::scene::NodeKind;
use view::{Condition, Node, Stage};

use super::card::CardTexts;
use super::phrase::{self, after_any, skip};
use super::problem::Problem;
use super::vocabulary::{count, is_listed};

/// The words for the node in charge, whatever the lab calls it.
const LEADER: &[&str] = &["leader", "primary", "master", "active"];
/// The words for the servers that follow it.
const FOLLOWER: &[&str] = &["follower", "replica", "secondary", "backup", "standby", "fallback"];

/// The index of a [`Member`].
pub(super) type MemberId = usize;

/// A node that is or was in the run.
#[derive(Clone, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub(super) struct Member {
    pub id: String,
    pub name: String,
    /// Its role when it last ran.
    pub role: String,
    pub condition: Condition,
    pub is_client: bool,
    /// Whether it is one of the servers that the first line names.
    pub takes_name: bool,
    pub card: CardTexts,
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
        let are_synonyms = |words: &[&str]| words.contains(&role) && words.contains(&self.role.as_str());
        self.role == role || are_synonyms(LEADER) || are_synonyms(FOLLOWER) || role == "client" && self.is_client
    }

    /// Whether a word is its name, or says what it is.
    pub fn is_called(&self, word: &str) -> bool {
        if self.is_client {
            is_listed("client|user|browser|customer|app", word)
        } else {
            self.name.eq_ignore_ascii_case(word)
        }
    }

    /// Whether both play the same part in the lab.
    pub fn is_like(&self, other: &Self) -> bool {
        self.takes_name && other.takes_name || self.role == other.role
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

/// Whether a node only uses the cluster. The people of a clock diagram are its servers.
pub(super) fn is_client(node: &Node) -> bool {
    node.identity.kind == NodeKind::Client && node.id.starts_with('c')
}

/// The nodes at the current line.
#[derive(Clone)]
pub(super) struct Cast {
    pub info: &'static LabInfo,
    pub members: Vec<Member>,
    /// The nodes that have led, oldest first.
    pub leaders: Vec<MemberId>,
}

impl Cast {
    /// The nodes at the start of a run.
    pub fn of(run: &Run) -> Result<Self, Problem> {
        let (mut cast, mut session) =
            (Self { info: run.entry.info, members: Vec::new(), leaders: Vec::new() }, run.open()?);
        session.seek(0);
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
            let has_led = member.has_role("leader");
            (member.condition, member.side) = (node.condition, stage.sides.of(place));
            member.card = CardTexts::of(stage, place);
            if member.is_running() {
                member.role = node.role.to_lowercase();
            }
            if member.has_role("leader") && !has_led {
                self.leaders.push(index);
            }
        }
    }

    fn add(&mut self, node: &Node, name: &str) -> MemberId {
        let scenario = &self.info.scenario;
        let is_server = match scenario.named {
            "" => !is_client(node),
            letters => node.id.trim_end_matches(char::is_numeric) == letters,
        };
        self.members.push(Member {
            takes_name: is_server && !scenario.infrastructure.contains(&node.id.as_str()),
            card: CardTexts::default(),
            id: node.id.clone(),
            name: name.to_owned(),
            role: String::new(),
            condition: node.condition,
            is_client: is_client(node),
            is_removed: false,
            side: None,
            server: None,
            is_used: false,
        });
        self.members.len() - 1
    }

    pub fn with_id(&self, id: &str) -> Option<MemberId> {
        self.members.iter().position(|member| member.id == id)
    }

    pub fn present(&self) -> impl Iterator<Item = MemberId> + Clone {
        (0..self.members.len()).filter(|&index| !self[index].is_removed)
    }

    /// Whether all nodes run, on one side.
    pub fn is_whole(&self) -> bool {
        self.present().all(|node| self[node].is_running() && self[node].side == self[0].side)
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
        phrase::listed(&nodes.iter().map(|&node| self[node].name.as_str()).collect::<Vec<_>>())
    }

    /// The newest of the running nodes that consider themselves the leader.
    pub fn leader(&self) -> Option<MemberId> {
        self.leaders.iter().copied().rfind(|&node| self[node].is_running() && self[node].has_role("leader"))
    }

    /// Finds a node by its name or id.
    pub fn named(&self, text: &str) -> Option<MemberId> {
        let (text, lowercase) = (phrase::unquoted(text), phrase::unquoted(text).to_lowercase());
        let exact = self.members.iter().position(|member| member.name == text);
        exact
            .or_else(|| {
                self.members.iter().position(|member| super::text::plain(&member.name).to_lowercase() == lowercase)
            })
            .or_else(|| self.with_identifier(text))
            .or_else(|| self.with_id(&lowercase))
    }

    /// Whether a text has the form `N28` or `Node 28`, in a lab where that is an identifier.
    pub fn is_identifier(&self, text: &str) -> bool {
        let number = text.strip_prefix('N').filter(|rest| rest.parse::<u32>().is_ok()).or(phrase::after(text, "node"));
        self.info.identifiers.is_some() && number.is_some_and(|number| number.parse::<u32>().is_ok())
    }

    /// Finds the node that `N28` or `Node 28` means, however its name writes the number.
    fn with_identifier(&self, text: &str) -> Option<MemberId> {
        let number = number_in(text).filter(|_| self.is_identifier(text))?;
        let mut nodes = (0..self.members.len()).filter(|&node| number_in(&self[node].name) == Some(number));
        nodes.next().filter(|_| nodes.next().is_none())
    }

    /// Finds a node by its name, its id or its present role.
    pub fn find(&self, text: &str) -> Result<MemberId, Problem> {
        let bare = skip(text, &["the", "a", "an", "one", "another", "any"]);
        if let Some(node) = [text, bare, skip(bare, &["node", "server"])].into_iter().find_map(|name| self.named(name))
        {
            return Ok(node);
        }
        let former = after_any(bare, &["old", "former"]);
        let role = former.unwrap_or_else(|| skip(bare, &["new", "current"])).to_lowercase();
        let found = match former {
            _ if !LEADER.contains(&role.as_str()) => self.with_role(&role),
            Some(_) => {
                self.leaders.iter().copied().rfind(|&node| Some(node) != self.leader()).or_else(|| self.leader())
            }
            None => self.leader(),
        };
        let found =
            found.or_else(|| self.present().find(|&node| role.split(' ').all(|word| self.is_alias(&self[node], word))));
        found.ok_or_else(|| {
            if text.is_empty() {
                Problem::new(format!("a node is missing, such as {}", self[0].name))
            } else if self.is_role(&role) {
                Problem::in_run(format!("no node is {role} here: {}", self.describe()))
            } else {
                Problem::unknown("node", text, &self.present().map(|node| self[node].name.as_str()).collect::<Vec<_>>())
            }
        })
    }

    /// A running node with a role, on the largest side if there is one.
    fn with_role(&self, role: &str) -> Option<MemberId> {
        let fits = |member: &Member| {
            member.is_running() && (member.has_role(role) || ["node", "server"].contains(&role) && !member.is_client)
        };
        let side_size = |node: MemberId| self.present().filter(|&other| self[other].side == self[node].side).count();
        self.present()
            .filter(|&node| fits(&self[node]))
            .min_by_key(|&node| (!self[node].has_role(role), std::cmp::Reverse(side_size(node))))
    }

    pub fn is_role(&self, role: &str) -> bool {
        LEADER.contains(&role)
            || FOLLOWER.contains(&role)
            || role == "candidate"
            || self.members.iter().any(|member| member.role == role)
    }

    /// Finds a list of nodes, separated by commas, "and" or spaces.
    pub fn find_all(&self, text: &str) -> Result<Vec<MemberId>, Problem> {
        let problem = match self.find(text) {
            Ok(node) => return Ok(vec![node]),
            Err(problem) => problem,
        };
        if let Some(nodes) = self.group(text) {
            return Ok(nodes);
        }
        let mut nodes = Vec::new();
        for item in phrase::items(&text.replace(" and ", ",")) {
            let words = || item.split(' ').map(|word| self.named(word)).collect::<Option<Vec<_>>>();
            nodes.extend(self.find(item).map(|node| vec![node]).or_else(|problem| words().ok_or(problem))?);
        }
        if nodes.is_empty() { Err(problem) } else { Ok(nodes) }
    }

    /// Like [`find_all`](Self::find_all), but `two followers` picks the last two that run.
    pub fn pick(&self, text: &str) -> Result<Vec<MemberId>, Problem> {
        self.find_all(text).or_else(|problem| {
            let counted = text.split_once(' ').and_then(|(number, noun)| Some((count(number)?, self.group(noun)?)));
            let (count, mut nodes) = counted.filter(|(count, _)| *count > 0).ok_or(problem)?;
            nodes.retain(|&node| self[node].is_running());
            let spare = nodes.len().checked_sub(count);
            spare
                .map(|spare| nodes.split_off(spare))
                .ok_or_else(|| Problem::in_run(format!("there are no {text}: {}", self.describe())))
        })
    }

    /// Finds `everyone`, `all nodes` or `the followers`.
    fn group(&self, text: &str) -> Option<Vec<MemberId>> {
        let noun = skip(skip(text, &["all", "both", "every", "each"]), &["the"]).to_lowercase();
        let role = noun.trim_end_matches('s');
        let is_all = role.is_empty() && !text.is_empty() && noun.is_empty()
            || is_listed("everyone|everybody|everything|node|server|cluster", role);
        let with_role: Vec<_> = self.present().filter(|&node| !role.is_empty() && self[node].has_role(role)).collect();
        if is_all || with_role.is_empty() && is_listed("replica|worker|region|device|subscriber", role) && role != noun
        {
            return Some(self.present().filter(|&node| self[node].takes_name).collect());
        }
        (!with_role.is_empty() && !text.eq_ignore_ascii_case(role)).then_some(with_role)
    }

    /// Like [`find_all`](Self::find_all), but a group leaves out the nodes that are down, unless all are.
    pub fn find_running(&self, text: &str) -> Result<Vec<MemberId>, Problem> {
        let mut nodes = self.find_all(text)?;
        if self.group(text).is_some() && nodes.iter().any(|&node| self[node].is_running()) {
            nodes.retain(|&node| self[node].condition != Condition::Crashed);
        }
        Ok(nodes)
    }

    /// Like [`find_all`](Self::find_all), but a role means the stopped node that had it: `restart leader`.
    pub fn find_stopped(&self, text: &str) -> Result<Vec<MemberId>, Problem> {
        let role = skip(skip(text, &["the"]), &["old", "former"]).to_lowercase();
        match self.present().find(|&node| !self[node].is_running() && self[node].has_role(&role)) {
            Some(node) if self.named(text).is_none() => Ok(vec![node]),
            _ => self.find_all(text),
        }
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
