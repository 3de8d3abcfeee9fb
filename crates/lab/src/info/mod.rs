//! Lab metadata, as printed by `list` and shown on the page. It does not depend on any algorithm's types.
//!
//! [`LabInfo`] is the root, and a [`RunConfig`] adds a run's variant and settings to it. [`hints`] are the guide, and each waits
//! for a [`predicate`]. [`purposes`] say what its parts are for. [`scenario`] has its words in scenarios, and [`pace`] its display times.

pub mod display_options;
pub mod hints;
pub mod pace;
pub mod predicate;
pub mod purposes;
mod run_config;
pub mod scenario;
pub(crate) mod verdict;

use serde_json::Value;
use sim::{NodeId, Stamped};
use view::lens::LensKind;
use view::{PaneInfo, Picture};

pub use run_config::RunConfig;

use crate::commands::Schema;
use crate::commands::ops::OpInfo;
use crate::info::hints::{Action, Hint};
use crate::info::purposes::Purpose;
use crate::info::scenario::{Pairs, ScenarioInfo};
use crate::input::error::InputError;
use crate::input::given::GivenField;
use crate::input::identifiers::IdentifierInfo;
use crate::input::names::Names;
use crate::input::params::{ParamInfo, Setting};
use crate::input::positions::Positions;
use crate::input::sites::SiteProbe;

/// The static description of a lab.
///
/// - A variant is a `bug` if a check catches it, and a `cost` if it only performs worse. If its flaw is a setting, mark
///   that with [`VariantInfo::with_flaw`]. If its code disables a setting, name that with [`VariantInfo::ignoring`].
/// - Restrict an operation with `.sent_to(&["n1"])` and `at_most`. Other nodes then never get it. Mark a harmful one
///   with `.fault()`, so that it counts against a challenge's budget.
#[derive(Clone, Copy, Debug)]
pub struct LabInfo {
    /// Stable kebab-case identifier.
    pub id: &'static str,
    /// Incremented when a change to the protocol, setup or random draws changes the lab's runs. Each run stores the
    /// revision that recorded it.
    pub revision: u64,
    pub title: &'static str,
    /// Its entry in the catalog and in search.
    pub listing: ListingInfo,
    /// The variants: `correct` first, then the classic bugs.
    pub variants: &'static [VariantInfo],
    pub params: &'static [ParamInfo],
    /// The operations that clients can request.
    pub ops: &'static [OpInfo],
    /// The names of the metrics that a run reports.
    pub metrics: &'static [&'static str],
    /// The prompt and hints that lead a new user.
    pub guide: GuideInfo,
    /// Its first screen, on the page and in embeds.
    pub opening: OpeningInfo,
    /// Its set-up and words in scenarios.
    pub scenario: ScenarioInfo,
    /// The features that only some labs have.
    pub capabilities: Capabilities,
}

/// A lab's entry in the catalog and in search.
#[derive(Clone, Copy, Debug)]
pub struct ListingInfo {
    /// The title of the lab's family.
    pub family: &'static str,
    /// A one-sentence description.
    pub summary: &'static str,
    /// Search keywords: related concepts and products.
    pub topics: &'static [&'static str],
    /// Alternative kebab-case names, accepted wherever the id is.
    pub aliases: &'static [&'static str],
    /// The aliases that name one of the lab's algorithms, each with the settings that select it, as key and value text.
    pub alias_settings: &'static [(&'static str, Pairs)],
}

impl ListingInfo {
    pub const DEFAULT: Self = Self { family: "", summary: "", topics: &[], aliases: &[], alias_settings: &[] };
}

/// The guide that leads a new user through a lab.
///
/// `hints` lead on from the first action, and need a way through them in `crates/catalog/tests/it/goals.rs`. Any command that a
/// hint does not offer or list with `allowing` leads to free play. `within_ms` gives a slow hint more time.
#[derive(Clone, Copy, Debug)]
pub struct GuideInfo {
    /// The opening prompt: a heading and a sentence or two.
    pub prompt: (&'static str, &'static str),
    /// The prompt's buttons: at most two.
    pub actions: &'static [Action],
    /// The hints shown after the user follows the prompt.
    pub hints: &'static [Hint],
    /// The commands that keep the opening prompt true, besides those of its buttons: see [`Hint::allows`].
    pub prompt_allows: &'static [&'static str],
    /// The purpose of each role, link, live setting and control. The first that applies to a node or link counts.
    pub purposes: &'static [Purpose],
    /// The button that gives an idle lab something to do, so that a move can show its effect.
    pub workload: Option<Action>,
    /// The settings that the opening holds back for the guide, such as the traffic. A bug has no guide, so it gets these values.
    pub holds_back: Pairs,
}

impl GuideInfo {
    pub const DEFAULT: Self = Self {
        prompt: ("", ""),
        actions: &[],
        hints: &[],
        prompt_allows: &[],
        purposes: &[],
        workload: None,
        holds_back: &[],
    };
}

/// A lab's first screen. It is free to change: a run stores its settings, and scenarios have [their own](ScenarioInfo::settings).
#[derive(Clone, Copy, Debug)]
pub struct OpeningInfo {
    /// The settings that suit the guide better than the defaults do, as key and value text.
    pub settings: Pairs,
    /// The names of n1, n2 and so on, including servers that are added later. An address that describes a run keeps the ids.
    pub names: &'static [&'static str],
    /// The default playback speed, in simulated seconds per real second.
    pub speed: f64,
    /// The stage's view.
    pub picture: Picture,
    /// The lenses that the panel opens with.
    pub lenses: &'static [LensKind],
}

impl OpeningInfo {
    pub const DEFAULT: Self =
        Self { settings: &[], names: &[], speed: 1.0, picture: Picture::Network, lenses: &[LensKind::Checks] };
}

/// The features that only some labs have.
#[derive(Clone, Copy, Debug)]
pub struct Capabilities {
    /// The available lenses, in display order: see [`lenses!`](crate::lenses).
    pub lenses: &'static [LensKind],
    /// The names of the leadership roles, if the lab has a leader.
    pub roles: Option<&'static Roles>,
    /// The setting `identifiers`, if the algorithm tells its nodes apart by numbers.
    pub identifiers: Option<&'static IdentifierInfo>,
    /// The state that a run can give its nodes, if any.
    pub given: Option<&'static GivenInfo>,
    /// The lab's part in runs that place servers and keys on a ring, if it takes such positions.
    pub positions: Option<&'static PositionInfo>,
    /// The lab's part in runs with sites, if it takes any.
    pub sites: Option<&'static SiteInfo>,
    /// The file that the lab can export, if any. [`Lab::query`](crate::definition::Lab::query) gets this value, and returns a `String`.
    pub export: Option<ExportInfo>,
    /// A liveness property of work outside the client ledger, such as a subscriber's, and the summary's warning while it is suspended.
    pub background_work: Option<(check::Property, &'static str)>,
    /// Whether a restarted machine is a new process with no knowledge of its past.
    pub forgets_on_restart: bool,
    /// Whether its bugs run the correct protocol outside that protocol's assumptions. The correct variant fails in the same run.
    pub bugs_break_assumptions: bool,
    /// The time at which a replay of a recorded test ends, in µs. It is 0 in a simulation.
    pub recorded_until_us: u64,
}

impl Capabilities {
    pub const DEFAULT: Self = Self {
        lenses: crate::lenses![],
        roles: None,
        identifiers: None,
        given: None,
        positions: None,
        sites: None,
        export: None,
        background_work: None,
        forgets_on_restart: false,
        bugs_break_assumptions: false,
        recorded_until_us: 0,
    };
}

/// A file of a lab's data, in a format that other tools read.
#[derive(Clone, Copy, Debug)]
pub struct ExportInfo {
    /// The format's name in `netsplit trace --format`: `otlp`.
    pub format: &'static str,
    /// The contents and format: `Traces (OTLP JSON)`.
    pub title: &'static str,
    /// The suggested file name: `traces.otlp.json`.
    pub file_name: &'static str,
}

/// The part of a [`LabInfo`] that is available before its code is loaded.
#[derive(Clone, Copy, Debug)]
pub struct Card {
    pub id: &'static str,
    pub title: &'static str,
    pub aliases: &'static [&'static str],
    pub family: &'static str,
    pub summary: &'static str,
    pub topics: &'static [&'static str],
    /// The titles of all variants except the first, which is the correct one.
    pub mistakes: &'static [&'static str],
    /// How many of those variants are bugs. The rest are only less efficient.
    pub bugs: usize,
}

impl Card {
    /// Whether `name` is the lab's id or one of its aliases.
    #[must_use]
    pub fn is_called(&self, name: &str) -> bool {
        self.id == name || self.aliases.contains(&name)
    }
}

/// A lab's terms for leadership, used in timeline bands, jump targets and the action that isolates the leader.
#[derive(Debug, PartialEq, Eq)]
pub struct Roles {
    /// The role of the node in charge: `leader`. The stage identifies that node ([`view::Node::in_charge`]).
    pub holder: &'static str,
    /// The band label for a node that holds the role: empty, or `in doubt`.
    pub holds: &'static str,
    /// The role of a node that competes for leadership or waits to hear from the leader: `candidate`. The stage draws
    /// its ring dashed ([`view::Node::contends`]).
    pub seeker: &'static str,
    /// The band label for a node that seeks the role: `stands`.
    pub seeks: &'static str,
    /// The name of the counter that numbers the bands: `term`.
    pub number: &'static str,
    /// The name of the jump target at the start of a band: `Election`.
    pub turning: &'static str,
}

impl LabInfo {
    /// Whether the lab's nodes send messages, which is so if a setting or a system gives their latency.
    #[must_use]
    pub fn has_network(&self) -> bool {
        self.takes_system() || self.params.iter().any(|param| param.id() == sim::ParamKey::LATENCY_MS)
    }

    /// Whether the lab's nodes run a script that the user can replace.
    #[must_use]
    pub fn takes_script(&self) -> bool {
        self.capabilities.lenses.iter().any(|lens| matches!(lens, LensKind::Script))
    }

    /// Whether the lab simulates a system that the user can replace.
    #[must_use]
    pub fn takes_system(&self) -> bool {
        self.capabilities.lenses.iter().any(|lens| matches!(lens, LensKind::System))
    }

    /// Defaults for the fields that a lab leaves out: `..LabInfo::BASE`.
    pub const BASE: Self = Self {
        id: "",
        revision: 1,
        title: "",
        listing: ListingInfo::DEFAULT,
        variants: &[],
        params: &[],
        ops: &[],
        metrics: &[],
        guide: GuideInfo::DEFAULT,
        opening: OpeningInfo::DEFAULT,
        scenario: ScenarioInfo::DEFAULT,
        capabilities: Capabilities::DEFAULT,
    };

    /// Returns the lab's card, with [`Card::mistakes`] left empty.
    #[must_use]
    pub const fn card(&self) -> Card {
        let Self { id, title, variants, .. } = *self;
        let ListingInfo { family, summary, topics, aliases, .. } = self.listing;
        let mut bugs = 0;
        let mut at = 0;
        while at < variants.len() {
            bugs += matches!(variants[at].kind, VariantKind::Bug) as usize;
            at += 1;
        }
        Card { id, title, aliases, family, summary, topics, mistakes: &[], bugs }
    }

    /// Returns the titles of all variants except the first, which is the correct one.
    #[must_use]
    pub const fn mistakes<const COUNT: usize>(&self) -> [&'static str; COUNT] {
        let mut titles = [""; COUNT];
        let mut at = 0;
        while at < COUNT {
            titles[at] = self.variants[at + 1].title;
            at += 1;
        }
        titles
    }

    /// Returns this lab's declaration of a parameter, which may have a different default, or `param` itself if the lab
    /// does not offer it.
    #[must_use]
    pub fn param<'a>(&'a self, param: &'a ParamInfo) -> &'a ParamInfo {
        self.params.iter().find(|known| known.key == param.key).unwrap_or(param)
    }

    /// The declarations against which the lab's commands are read and written.
    #[must_use]
    pub fn schema(&self) -> Schema {
        Schema { params: self.params, ops: self.ops, has_network: self.has_network() }
    }

    /// Returns the panes among the lab's lenses.
    pub fn panes(&self) -> impl Iterator<Item = &'static PaneInfo> {
        self.capabilities.lenses.iter().filter_map(|kind| match kind {
            LensKind::Pane(info) => Some(*info),
            _ => None,
        })
    }

    /// Finds a lens by id, among the lab's own and all built-in lenses.
    #[must_use]
    pub fn lens(&self, id: &str) -> Option<LensKind> {
        self.capabilities.lenses.iter().copied().find(|kind| kind.id() == id).or_else(|| LensKind::parse(id))
    }

    pub fn variant(&'static self, id: &str) -> Result<&'static VariantInfo, InputError> {
        self.variants.iter().find(|variant| variant.id == id).ok_or_else(|| {
            let known: Vec<_> = self.variants.iter().map(|variant| variant.id).collect();
            InputError::unknown("variant", "variant", id, &known)
        })
    }
}

/// A variant of a lab's algorithm.
#[derive(Debug)]
pub struct VariantInfo {
    /// Stable kebab-case identifier.
    pub id: &'static str,
    pub title: &'static str,
    /// A one-sentence description of how the variant behaves.
    pub summary: &'static str,
    /// Whether it is correct, a bug or only less efficient.
    pub kind: VariantKind,
    /// Parameter defaults that this variant overrides.
    pub overrides: &'static [(&'static str, Setting)],
    /// The keys of the overrides that are the flaw itself. The others only set its scene, so a comparison gives them to the
    /// correct variant too.
    pub flaw: &'static [&'static str],
    /// The keys of the settings that have no effect in this variant. They get no control, which would contradict it.
    pub ignored: &'static [&'static str],
}

impl VariantInfo {
    /// Sets the parameter defaults that the variant overrides.
    #[must_use]
    pub const fn with(self, overrides: &'static [(&'static str, Setting)]) -> Self {
        Self { overrides, ..self }
    }

    /// Marks the overrides that are the flaw itself.
    #[must_use]
    pub const fn with_flaw(self, flaw: &'static [&'static str]) -> Self {
        Self { flaw, ..self }
    }

    /// Names the settings that have no effect in this variant.
    #[must_use]
    pub const fn ignoring(self, ignored: &'static [&'static str]) -> Self {
        Self { ignored, ..self }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum VariantKind {
    Correct,
    /// A bug that an oracle detects.
    Bug,
    /// Correct, but less efficient.
    Cost,
    /// Another system to start from, in a lab that takes one.
    Example,
}

impl VariantKind {
    /// The serialized name.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Correct => "correct",
            Self::Bug => "bug",
            Self::Cost => "cost",
            Self::Example => "example",
        }
    }
}

/// Builds a lab's lens list: its own lenses, followed by those that every lab offers.
#[macro_export]
macro_rules! lenses {
    ($($own:expr),* $(,)?) => {{
        use ::view::lens::LensKind;
        &[
            $($own,)*
            LensKind::Checks,
            LensKind::Metrics,
            LensKind::Inspector,
            LensKind::SpaceTime,
            LensKind::Wire,
            LensKind::Code,
            LensKind::Story,
        ]
    }};
}

/// Opens a probe for some settings, a seed and commands.
type OpenProbe = fn(RunConfig<'_>, u64, &[Stamped<Value>]) -> Result<Box<dyn SiteProbe>, InputError>;

/// A lab's part in runs with sites.
#[derive(Clone, Copy, Debug)]
pub struct SiteInfo {
    /// The settings that sites open with, as key and value text.
    pub settings: &'static [(&'static str, &'static str)],
    /// The settings that the survival table's runs have in addition.
    pub probe_settings: &'static [(&'static str, &'static str)],
    /// The keys on which the table tries each operation, by their indices. Together they must meet every fault.
    pub probe_keys: fn(RunConfig<'_>) -> Vec<usize>,
    /// The quorum that a client needs for each of those keys. The table's results come from runs; this only explains them.
    pub quorums: fn(RunConfig<'_>, client: NodeId, keys: &[usize]) -> Vec<crate::input::sites::KeyQuorum>,
    /// The lab's [`open_probe`](crate::runtime::erased::open_probe).
    pub open_probe: OpenProbe,
    /// The operation that writes a value to the key with an index.
    pub write: fn(key: usize, value: i64) -> Value,
    /// The operation that reads that key.
    pub read: fn(key: usize) -> Value,
    /// Whether the lab has a leader, which the operation `transfer` moves. A site can then be preferred for it.
    pub has_leader: bool,
    /// The setting, in ms, that must be longer than a round trip between sites.
    pub timeout_key: &'static str,
    /// The things that the model leaves out, as a sentence.
    pub limits: &'static str,
}

/// A lab's code for [positions on a ring](crate::input::positions). Runs call it through pointers, so it loads with the lab.
#[derive(Clone, Copy, Debug)]
pub struct PositionInfo {
    pub read: fn(&serde_json::Value, &Names) -> Result<Positions, InputError>,
    pub write: fn(&Positions, &Names) -> serde_json::Value,
    /// Refuses positions that do not fit each other or the settings, and gives the reason.
    pub check: fn(&Positions, RunConfig<'_>, &Names) -> Result<(), String>,
    /// The keys of the settings that positions depend on. A search leaves them alone.
    pub settings: &'static [&'static str],
}

/// The given state that a lab takes.
#[derive(Clone, Copy, Debug)]
pub struct GivenInfo {
    pub fields: &'static [GivenField],
    /// The settings that an exercise with given state opens with, as key and value text. A lab may lack some of them.
    pub settings: &'static [(&'static str, &'static str)],
    /// Whether a node can have given state.
    pub is_for: fn(RunConfig<'_>, NodeId) -> bool,
    /// Refuses a state that breaks a rule of the algorithm, and names the rule.
    pub check: fn(RunConfig<'_>, &Names) -> Result<(), String>,
}
