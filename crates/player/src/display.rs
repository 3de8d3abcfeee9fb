//! The display options that are not part of a run: the selection, the picture, the zoom and the open lenses.

use lab::{InputError, LabInfo, Map};
use view::lens::LensKind;
use view::pane::{Id, PaneQuery};
use view::zoom::Zoom;
use view::{Picture, Stage};

/// The selected item on the stage, by id.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Selection {
    Node(String),
    /// A link, by its ends in the order of the stage.
    Link(String, String),
    /// A message in flight.
    Message(String),
    /// A site, by its index.
    Site(usize),
    /// The link between two sites, with the lower index first.
    SiteLink(usize, usize),
}

impl Selection {
    /// The index of the node, if it is one that the stage has.
    pub fn node_on(&self, stage: &Stage) -> Option<usize> {
        let Self::Node(id) = self else { return None };
        stage.nodes.iter().position(|node| node.id == *id)
    }

    pub(crate) fn is_on(&self, stage: &Stage) -> bool {
        let has_node = |id: &String| stage.nodes.iter().any(|node| node.id == *id);
        match self {
            Self::Node(id) => has_node(id),
            Self::Link(a, b) => has_node(a) && has_node(b),
            Self::Message(id) => stage.messages.iter().any(|message| message.id == *id),
            Self::Site(site) | Self::SiteLink(_, site) => *site < stage.sites.list.len(),
        }
    }
}

/// [`Stage::card_name`], by id.
pub fn node_name<'a>(stage: &'a Stage, id: &'a str) -> &'a str {
    stage.nodes.iter().position(|node| node.id == id).map_or(id, |index| stage.card_name(index))
}

/// The display options. Two runs side by side share them.
pub struct Display {
    pub picture: Picture,
    pub zoom: Zoom,
    pub selected: Option<Selection>,
    /// The item under the pointer, on the stage or in a pane. It lights up wherever it is shown.
    pub pointed: Option<Id>,
    /// The names that a tour highlights: nodes, links such as `n1-n2`, controls and lenses.
    pub highlight: Vec<String>,
    /// The reader's choices in each pane, by its id.
    pub asks: Map<&'static str, PaneQuery>,
    /// The open lenses. The panel shows those of its selected tab.
    pub lenses: Vec<LensKind>,
    /// The lenses that an address, a tour or a pane has asked for. The panel shows them together.
    pub requested_lenses: Vec<LensKind>,
    has_lens_request: bool,
}

impl Display {
    pub(crate) fn new(lab: &LabInfo) -> Self {
        Self {
            picture: lab.opening.picture,
            zoom: Zoom::default(),
            selected: None,
            pointed: None,
            highlight: Vec::new(),
            asks: Map::new(),
            lenses: lab.opening.lenses.to_vec(),
            requested_lenses: Vec::new(),
            has_lens_request: false,
        }
    }

    /// Forgets what referred to the previous run. The picture and the lenses stay unless the lab has changed.
    pub(crate) fn on_run_replaced(&mut self, previous_lab: &LabInfo, lab: &LabInfo) {
        (self.selected, self.pointed, self.asks) = (None, None, Map::new());
        if previous_lab.id != lab.id {
            self.picture = lab.opening.picture;
            self.open_default_lenses(lab);
        }
    }

    pub(crate) fn ask_pane(&mut self, pane: &'static str, name: String, value: Option<String>) {
        let args = &mut self.asks.entry(pane).or_default().args;
        match value {
            Some(value) => args.insert(name, value),
            None => args.remove(&name),
        };
    }

    pub(crate) fn open_lens(&mut self, lens: LensKind) {
        if !self.lenses.contains(&lens) {
            self.lenses.push(lens);
        }
    }

    pub(crate) fn open_default_lenses(&mut self, lab: &LabInfo) {
        self.request_lenses(Vec::new());
        self.lenses = lab.opening.lenses.to_vec();
    }

    pub(crate) fn request_lenses(&mut self, lenses: Vec<LensKind>) {
        self.lenses.clone_from(&lenses);
        (self.requested_lenses, self.has_lens_request) = (lenses, true);
    }

    pub(crate) fn request_named_lenses(&mut self, names: &[String], lab: &LabInfo) -> Result<(), InputError> {
        self.request_lenses(names.iter().filter_map(|name| lab.lens(name)).collect());
        let unknown: Vec<_> = names.iter().map(String::as_str).filter(|name| lab.lens(name).is_none()).collect();
        if unknown.is_empty() {
            return Ok(());
        }
        let known: Vec<_> = lab.capabilities.lenses.iter().map(|kind| kind.id()).collect();
        Err(InputError::new(
            "lens",
            format!("unknown lens {}; expected one of {}", unknown.join(", "), known.join(", ")),
        ))
    }

    pub(crate) fn take_lens_request(&mut self) -> bool {
        std::mem::take(&mut self.has_lens_request)
    }
}
