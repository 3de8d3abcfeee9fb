//! The panel's state: the selected tab, the lenses that it shows, and on a phone whether it is expanded.

use lab::LabInfo;
use leptos::prelude::*;
use view::lens::LensKind;

use crate::app::tour::Tours;
use crate::components::space_time::Place;
use crate::platform::media;
use crate::playground::{Event, Playground};
use crate::reactive::{Effect, Memo, RwSignal};

/// The built-in lenses of the Inspect tab. The lab's own panes come before them.
const INSPECT: [LensKind; 6] =
    [LensKind::Inspector, LensKind::Metrics, LensKind::Wire, LensKind::Code, LensKind::SpaceTime, LensKind::Comparison];

/// The lenses that show messages between nodes.
const OF_NETWORK: [LensKind; 3] = [LensKind::Wire, LensKind::SpaceTime, LensKind::Comparison];

/// A tab of the panel.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tab {
    Script,
    System,
    Story,
    Checks,
    Inspect,
}

impl Tab {
    /// The tabs that every lab has.
    pub const COMMON: [Self; 3] = [Self::Story, Self::Checks, Self::Inspect];

    /// The tab with a lab's editor, if it has one.
    pub fn editor_of(lab: &LabInfo) -> Option<Self> {
        lab.lenses.iter().map(|&kind| Self::of(kind)).find(|tab| matches!(tab, Self::Script | Self::System))
    }

    /// The tab that holds a lens.
    fn of(kind: LensKind) -> Self {
        match kind {
            LensKind::Script => Self::Script,
            LensKind::System => Self::System,
            LensKind::Story => Self::Story,
            LensKind::Checks => Self::Checks,
            _ => Self::Inspect,
        }
    }

    pub const fn title(self) -> &'static str {
        match self {
            Self::Script => "Script",
            Self::System => "Edit",
            Self::Story => "Story",
            Self::Checks => "Checks",
            Self::Inspect => "Inspect",
        }
    }

    /// The id of the tab's button.
    pub const fn element_id(self) -> &'static str {
        match self {
            Self::Script => "tab-script",
            Self::System => "tab-system",
            Self::Story => "tab-story",
            Self::Checks => "tab-checks",
            Self::Inspect => "tab-inspect",
        }
    }
}

/// A handle to the panel's state.
#[derive(Clone, Copy)]
pub struct PanelState {
    playground: Playground,
    /// Whether the window has the phone layout.
    pub narrow: RwSignal<bool>,
    /// Whether the stage shows an imported log. Only the comparison of two events applies to one.
    pub logged: Memo<bool>,
    /// Whether the lab runs on one machine, which has no messages to show.
    pub one_machine: Memo<bool>,
    tab: RwSignal<Tab>,
    /// Lenses that the selected tab shows besides its own, because they were requested together.
    extra: RwSignal<Vec<LensKind>>,
    /// Whether the tab's content is open in the phone layout, which otherwise shows only the tabs and the latest sentence.
    expanded: RwSignal<bool>,
    /// Whether the reader has opened a tab, which then gets more of the column that it shares with a tour's words.
    pub is_opened: RwSignal<bool>,
}

impl PanelState {
    /// Creates the state, and makes it follow addresses, tours, violations and comparisons.
    pub fn new(playground: Playground, violated: Memo<bool>) -> Self {
        let narrow = RwSignal::new(media::is_narrow());
        if let Some(guard) = media::on_narrow_change(move |now| narrow.set(now)) {
            guard.keep();
        }
        let place = Place::of_lab();
        let (tab, extra) = (RwSignal::new(Tab::Story), RwSignal::new(Vec::new()));
        let logged = Memo::new(move |_| place.is_logged());
        let one_machine = Memo::new(move |_| playground.is_one_machine());
        let this = Self {
            playground,
            narrow,
            logged,
            one_machine,
            tab,
            extra,
            expanded: RwSignal::new(false),
            is_opened: RwSignal::new(false),
        };
        let tours = expect_context::<Tours>();
        let on_tour = Memo::new(move |_| tours.is_running());
        Effect::new(move |_| {
            let requested = playground.requested_lenses.get();
            if on_tour.get() {
                this.show_for_tour(requested, &playground.highlight.get());
            } else {
                this.show(requested);
            }
        });
        Effect::new(move |_| {
            if violated.get() {
                this.add(LensKind::Checks);
            }
        });
        let paired = Memo::new(move |_| playground.contrast.with(Option::is_some));
        Effect::new(move |_| {
            if paired.get() {
                this.add(LensKind::Metrics);
            }
        });
        // On a phone an explanation appears below the tabs, and needs their content's room.
        let explained = Memo::new(move |_| playground.explanation.with(Option::is_some));
        Effect::new(move |_| {
            if explained.get() {
                this.collapse();
            }
        });
        this
    }

    /// The selected tab.
    pub fn tab(self) -> Tab {
        if self.logged.get() { Tab::Inspect } else { self.tab.get() }
    }

    /// Whether the selected tab's content is visible.
    pub fn is_open(self) -> bool {
        !self.narrow.get() || self.expanded.get()
    }

    /// Whether a lens is visible.
    pub fn shows(self, kind: LensKind) -> bool {
        if !self.is_open() || !self.offers(kind) {
            return false;
        }
        let is_chosen = || Tab::of(kind) != Tab::Inspect || self.is_chosen(kind);
        self.logged.get()
            || self.extra.with(|extra| extra.contains(&kind))
            || Tab::of(kind) == self.tab() && is_chosen()
    }

    /// The lenses that the Inspect tab offers, in the order of their buttons.
    pub fn inspect_lenses(self) -> Vec<LensKind> {
        let panes = self.playground.lab.get().panes().map(LensKind::Pane);
        panes.chain(INSPECT).filter(|&kind| self.offers(kind)).collect()
    }

    /// Selects a tab. On a phone, selecting the open tab again closes it.
    pub fn select(self, tab: Tab) {
        let was_open = self.expanded.get_untracked() && self.tab.get_untracked() == tab;
        self.open(tab);
        if was_open && self.narrow.get_untracked() {
            self.collapse();
        }
    }

    /// Opens a tab with only its own lenses. Inspect never opens empty.
    pub fn open(self, tab: Tab) {
        self.tab.set(tab);
        self.extra.set(Vec::new());
        self.expanded.set(true);
        self.is_opened.set(true);
        if tab == Tab::Inspect {
            let offered = untrack(|| self.inspect_lenses());
            if let Some(&first) = offered.first()
                && !untrack(|| offered.iter().any(|&kind| self.is_chosen(kind)))
            {
                self.playground.send(Event::OpenLens(first));
            }
        }
    }

    /// Opens or closes a lens of the Inspect tab. A phone has room for one, which replaces the others.
    pub fn toggle(self, kind: LensKind) {
        if self.narrow.get_untracked() {
            self.extra.set(Vec::new());
            self.playground.send(Event::OpenOnlyLens(kind));
        } else if untrack(|| self.is_chosen(kind)) {
            self.extra.update(|extra| extra.retain(|other| *other != kind));
            self.playground.send(Event::CloseLens(kind));
        } else {
            self.playground.send(Event::OpenLens(kind));
        }
    }

    /// Closes the tab's content in the phone layout.
    pub fn collapse(self) {
        self.expanded.set(false);
    }

    fn offers(self, kind: LensKind) -> bool {
        self.playground.lab.with(|lab| lab.lenses.contains(&kind))
            && (kind == LensKind::Comparison || !self.logged.get())
            && !(self.one_machine.get() && OF_NETWORK.contains(&kind))
    }

    fn is_chosen(self, kind: LensKind) -> bool {
        self.playground.lenses.with(|open| open.contains(&kind))
    }

    /// Shows lenses together, in the tab of the first. Without any, the panel returns to the editor or the story.
    fn show(self, lenses: Vec<LensKind>) {
        let usual = Tab::editor_of(self.playground.lab.get_untracked()).unwrap_or(Tab::Story);
        self.tab.set(lenses.first().map_or(usual, |&first| Tab::of(first)));
        self.expanded.set(!lenses.is_empty());
        self.is_opened.set(false);
        self.extra.set(lenses);
    }

    /// Shows the lenses that a tour's step names or highlights. A step that names none refers to the lab's default lenses.
    fn show_for_tour(self, requested: Vec<LensKind>, highlighted: &[String]) {
        let lab = self.playground.lab.get_untracked();
        let is_default = requested.is_empty();
        let mut lenses = if is_default { lab.opening_lenses.to_vec() } else { requested };
        let highlighted: Vec<_> = highlighted.iter().filter_map(|name| lab.lens(name)).collect();
        for &kind in &highlighted {
            if !lenses.contains(&kind) {
                lenses.push(kind);
            }
        }
        self.show(lenses);
        // On a phone the default story and checks are not worth the stage's room.
        if is_default && highlighted.is_empty() && self.tab.get_untracked() != Tab::Inspect {
            self.collapse();
        }
    }

    /// Brings up a lens because of an event in the run. It replaces the story, leaves the editor its room, and joins anything
    /// else that the user has chosen.
    fn add(self, kind: LensKind) {
        self.playground.send(Event::OpenLens(kind));
        match self.tab.get_untracked() {
            Tab::Script | Tab::System => {}
            Tab::Story => self.tab.set(Tab::of(kind)),
            Tab::Checks | Tab::Inspect => self.extra.update(|extra| extra.push(kind)),
        }
    }
}

/// The panel's state, for the lenses inside it.
pub fn use_panel() -> PanelState {
    expect_context::<PanelState>()
}
