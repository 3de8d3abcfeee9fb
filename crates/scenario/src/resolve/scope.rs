//! Everything that a line can refer to: the lab's nodes, roles and facts, and the requests of earlier lines.

use std::sync::Arc;

use lab::info::LabInfo;
use lab::info::scenario::{MessageNames, NoteNames, OwnerOf, StoredAt};
use lab::input::positions::Positions;
use session::Session;
use session::run::Run;
use sim::NodeId;
use view::lens::ring::Scale;

use crate::parse::syntax::List;
use crate::parse::token::{Words, locate, text};
use crate::problem::Problem;
use crate::story::Dialect;
use crate::story::action::{Action, Keys, RingAction};
use crate::story::cast::{Cast, LEADER, PEER, SERVER, is_same_role};
use crate::story::claim::{Claim, Word};
use crate::story::datum::Datum;
use crate::story::hand::Hand;
use crate::story::nodes::{Node, Nodes};
use crate::story::request::Kind;
use crate::words::{self, after, after_any, is_listed, skip, unquoted};

/// The units of work of every lab.
pub const NOUNS: &str = "request|call|message";
/// The time after its opening at which a lab's nodes have their usual roles, in seconds at its speed.
const SETTLED_SECONDS: u64 = 2;

/// A run without commands, at a time when its nodes have their usual roles.
pub fn settled_session(run: &Run) -> Result<Session, Problem> {
    let mut session = run.open()?;
    session.seek(session.opening_us() + SETTLED_SECONDS * run.entry.info.scenario.second_us());
    Ok(session)
}

#[derive(Clone)]
pub struct Scope {
    pub info: &'static LabInfo,
    pub dialect: Dialect,
    /// The nodes at time 0, and those that earlier lines add.
    pub cast: Cast,
    pub roles: Vec<String>,
    pub notes: Vec<&'static str>,
    pub metrics: Vec<&'static str>,
    pub properties: Vec<&'static str>,
    /// Whether some node stores data.
    pub has_data: bool,
    /// Whether its nodes own keys that are numbers.
    pub has_numbered_keys: bool,
    /// The positions that the set-up gives on a ring.
    pub positions: Option<Arc<Positions>>,
    /// The lab's own claims, as (wordings, meaning).
    pub lab_claims: Vec<(&'static str, Claim)>,
    /// The lab's own lines, as (wordings, meaning).
    pub lab_lines: Vec<(&'static str, Action)>,
    /// The midpoints of the lab's phrases, as (text, meaning).
    pub midpoints: Vec<(&'static str, Claim)>,
    /// Whether an earlier line is a fault.
    pub has_faults: bool,
    /// Whether an earlier line may have removed a node from the cluster.
    pub has_removals: bool,
    /// The names of the lab's types of message.
    pub message_types: Vec<&'static str>,
    /// Whether `by hand` is in effect.
    pub is_by_hand: bool,
    /// The size of a majority, in a lab with quorums.
    pub majority: Option<u64>,
    requests: Vec<(Kind, Datum)>,
}

impl Scope {
    pub fn new(run: &Run) -> Result<Self, Problem> {
        let (info, cast) = (run.entry.info, Cast::of(run)?);
        let session = settled_session(run)?;

        let mut roles: Vec<String> = cast.members.iter().map(|member| member.role.clone()).collect();
        roles.extend(session.stage().nodes.iter().map(|node| node.role.to_lowercase()));
        roles.extend(info.capabilities.roles.iter().flat_map(|it| [it.holder, it.seeker]).map(str::to_owned));
        if roles.iter().any(|role| is_listed(LEADER, role)) {
            roles.push("follower".to_owned());
        }
        roles.retain(|role| !role.is_empty());
        roles.sort_unstable();
        roles.dedup();

        let mut notes = session.ask(&NoteNames).unwrap_or_default();
        notes.sort_unstable();
        notes.dedup();

        let size =
            info.params.iter().find(|param| param.key == info.scenario.size && !info.scenario.majorities.is_empty());
        let has_data = cast.present().any(|node| session.ask(&StoredAt(NodeId(node as u32))).is_some());
        Ok(Self {
            info,
            dialect: Dialect::of(info),
            roles,
            notes,
            metrics: run.entry.metrics(),
            properties: session.verdicts().iter().map(|verdict| verdict.property).collect(),
            has_data,
            has_numbered_keys: session.ask(&OwnerOf(0)).is_some(),
            cast,
            positions: run.settings.positions.clone(),
            lab_claims: Vec::new(),
            lab_lines: Vec::new(),
            midpoints: Vec::new(),
            has_faults: false,
            has_removals: false,
            message_types: session.ask(&MessageNames).unwrap_or_default(),
            is_by_hand: false,
            majority: size.map(|param| u64::from(run.config().count(param)) / 2 + 1),
            requests: Vec::new(),
        })
    }

    /// Lets later lines refer to the servers that an action adds, and to the data that it writes.
    pub fn record(&mut self, action: &Action) {
        for part in action.parts() {
            self.has_faults |= part.is_fault();
            self.has_removals |= matches!(part, Action::Remove(_) | Action::Ring(RingAction::Remove(_)))
                || part.request().is_some_and(|it| it.op.id.starts_with("remove") || it.op.id == "leave");
            match part {
                Action::Request(request) if !request.is_fault() => {
                    self.requests.push((request.kind_in_claims(), request.data()))
                }
                Action::Look(_, key) => self.requests.push((Kind::Read, Datum::new(key, ""))),
                Action::Ring(RingAction::LookUp(key) | RingAction::Read(key)) => {
                    self.requests.push((Kind::Read, Datum::new(key, "")))
                }
                Action::Ring(RingAction::Write(key, value)) => {
                    self.requests.push((Kind::Write, Datum::new(key, &value.to_string())))
                }
                Action::Ring(RingAction::AddKeys(Keys::Named(keys))) => self.record_keys(keys),
                Action::Before(action, _) => self.record(action),
                Action::Hand(hand @ (Hand::Start | Hand::Stop)) => self.is_by_hand = matches!(hand, Hand::Start),
                Action::Add(..) | Action::Ring(RingAction::Add(..) | RingAction::AddAt { .. }) => {
                    part.plan_servers(&mut self.cast)
                }
                _ => {}
            }
        }
    }

    /// Lets later lines refer to the keys that a `keys` line stores on a ring.
    pub fn record_keys(&mut self, keys: &[String]) {
        self.requests.extend(keys.iter().map(|key| (Kind::Other, Datum::new(key, ""))));
    }

    /// The numbering of a ring's positions.
    pub fn scale(&self) -> Scale {
        self.positions.as_ref().map(|positions| positions.scale).unwrap_or_default()
    }

    /// Whether all nodes with data should have the same data. The servers of a ring have different keys.
    pub fn has_full_copies(&self) -> bool {
        self.has_data && self.dialect != Dialect::Ring
    }

    pub fn is_role(&self, word: &str) -> bool {
        self.roles.iter().any(|role| is_same_role(role, word))
    }

    /// Whether a word is a unit of work, in the singular or the plural.
    pub fn is_noun(&self, word: &str) -> bool {
        let singulars = [word.to_owned(), word.strip_suffix('s').unwrap_or(word).to_owned(), word.replace("ies", "y")];
        singulars.iter().any(|it| is_listed(NOUNS, it) || is_listed(self.info.scenario.nouns, it))
    }

    /// A note under the lab's own word for it, if it has one.
    pub fn note_word(&self, name: &'static str) -> Word {
        let entry = self.info.scenario.events.iter().find(|(_, meaning)| *meaning == name);
        entry.map_or(Word { text: name, meaning: name }, Word::of)
    }

    pub fn is_key(&self, key: &str) -> bool {
        self.requests.iter().any(|(_, datum)| datum.key == key)
    }

    pub fn is_value(&self, value: &str) -> bool {
        self.requests.iter().any(|(_, datum)| datum.value == value)
    }

    /// The latest value that a line has written.
    pub fn last_write(&self) -> Option<&Datum> {
        self.requests
            .iter()
            .rfind(|(kind, datum)| *kind == Kind::Write && !datum.value.is_empty())
            .map(|(_, datum)| datum)
    }

    /// Fails unless an earlier line writes the datum. Otherwise a typo would make `x=1 is lost` true.
    pub fn check_written(&self, datum: &Datum) -> Result<(), Problem> {
        let is_written = self.requests.iter().any(|(_, it)| it.has_key(&datum.key) && it.value == datum.value);
        if is_written && !datum.value.is_empty() {
            Ok(())
        } else {
            Err(Problem::new(format!("no earlier line writes \"{}\"", datum.text())))
        }
    }

    /// Reads a name, an id or a role.
    pub fn find(&self, text: &str) -> Result<Node, Problem> {
        let cast = &self.cast;
        // In `A B`, the first word is a node and no article.
        let begins_with_name = cast.members.iter().any(|it| text.split(' ').next() == Some(&it.name));
        let bare = if begins_with_name { text } else { skip(text, &["the", "a", "an", "one", "another", "any"]) };
        let spellings = [text, bare, skip(bare, &["node", "server"])];
        if let Some(node) = spellings.into_iter().find_map(|name| cast.named(name)) {
            return Ok(Node::Named(node));
        }
        // Where one node is needed, a site means its client: `Dublin writes x=1`.
        if let Some(&[.., client]) = cast.site(text) {
            return Ok(Node::Named(client));
        }
        let is_one_token = |key: &str| !key.contains(' ') || unquoted(key) != key;
        if self.dialect == Dialect::Ring
            && let Some(key) = after(bare, "owner of").filter(|key| !key.is_empty() && is_one_token(key))
        {
            return Ok(Node::Owner(unquoted(key).to_owned()));
        }

        let former = after_any(bare, &["old", "former"]);
        let role = former.unwrap_or_else(|| skip(bare, &["new", "current"])).to_lowercase();
        if former.is_some() && is_listed(LEADER, &role) && self.is_role(&role) {
            return Ok(Node::OldLeader);
        }
        let is_held = !role.is_empty() && cast.members.iter().any(|it| it.has_role(&role));
        if self.is_role(&role) || is_listed(SERVER, &role) || is_held {
            return Ok(Node::Role(role));
        }
        cast.with_alias(&role).map(Node::Named).ok_or_else(|| self.unknown_node(text))
    }

    pub fn missing_node(&self) -> Problem {
        Problem::new(format!("a node is missing, such as {}", self.cast[0].name))
    }

    fn unknown_node(&self, text: &str) -> Problem {
        if text.is_empty() {
            return self.missing_node();
        }
        let has_sites = !self.cast.sites.is_empty();
        let sites = self.cast.sites.iter().map(|(name, _)| name.as_str());
        let nodes = self.cast.members.iter().filter(|it| !has_sites || !it.is_client).map(|it| it.name.as_str());
        Problem::unknown(if has_sites { "site or node" } else { "node" }, text, &sites.chain(nodes).collect::<Vec<_>>())
    }

    /// Reads `everyone`, `all nodes` or `the followers`.
    pub fn group(&self, text: &str) -> Option<Nodes> {
        let noun = skip(skip(text, &["all", "both", "every", "each"]), &["the"]).to_lowercase();
        let role = noun.trim_end_matches('s');
        let is_bare_quantifier = noun.is_empty() && !text.is_empty() && !text.eq_ignore_ascii_case("the");
        if is_bare_quantifier || is_listed("everyone|everybody|everything|node|server|cluster", role) {
            return Some(Nodes::Servers);
        }

        let is_clients = role == "client" && self.cast.members.iter().any(|it| it.is_client);
        if self.is_role(role) || is_clients {
            // A bare singular, such as `follower`, means one node.
            (!text.eq_ignore_ascii_case(role)).then(|| Nodes::Role(role.to_owned()))
        } else {
            (is_listed(PEER, role) && role != noun).then_some(Nodes::Servers)
        }
    }

    /// Reads `two followers`.
    pub fn some_of_group(&self, text: &str) -> Option<Nodes> {
        let (number, noun) = text.split_once(' ')?;
        Some(Nodes::Some(words::count(number).filter(|count| *count > 0)?, Box::new(self.group(noun)?)))
    }

    pub fn node(&self, words: Words<'_>) -> Result<Node, Problem> {
        self.find(&text(words)).map_err(|problem| locate(problem, words))
    }

    /// Reads the longest prefix that names a node, and returns that node and the remaining tokens.
    pub fn leading_node<'a>(&self, words: Words<'a>) -> Option<(Node, Words<'a>)> {
        (1..=words.len()).rev().find_map(|end| Some((self.node(&words[..end]).ok()?, &words[end..])))
    }

    /// Reads a node, or a site as all of its nodes.
    pub fn node_or_site(&self, words: Words<'_>) -> Result<Vec<Node>, Problem> {
        match self.cast.site(&text(words)) {
            Some(nodes) => Ok(nodes.iter().copied().map(Node::Named).collect()),
            None => Ok(vec![self.node(words)?]),
        }
    }

    /// Reads a list of nodes, or a group.
    pub fn nodes(&self, list: &List<'_>) -> Result<Nodes, Problem> {
        let nodes = list.iter().map(|words| self.node_or_site(words)).collect::<Result<Vec<_>, _>>();
        let nodes = nodes.map(|items| Nodes::List(items.concat()));
        match &list[..] {
            [only] => nodes.or_else(|problem| self.group(&text(only)).ok_or(problem)),
            _ => nodes,
        }
    }

    /// The same after `any` or `no`, where `follower` means the whole group.
    pub fn any_of(&self, list: &List<'_>) -> Result<Nodes, Problem> {
        match &list[..] {
            [only] if self.cast.named(&text(only)).is_none() => {
                self.group(&format!("all {}", text(only))).map_or_else(|| self.nodes(list), Ok)
            }
            _ => self.nodes(list),
        }
    }
}
