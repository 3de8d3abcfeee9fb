//! The panel's state: the selected tab, the lenses that it shows, and whether it is open.

use catalog::address::Chrome;
use lab::LabInfo;
use leptos::prelude::*;
use view::lens::LensKind;

use crate::app::Router;
use crate::components::space_time::Place;
use crate::platform::{dom, focus, media, storage};
use crate::playground::{Event, Playground};
use crate::reactive::{Effect, Memo, RwSignal};

/// The key in local storage of the reader's choice: `open` or `closed`.
const STORAGE_KEY: &str = "netsplit-panel";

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
        lab.capabilities
            .lenses
            .iter()
            .map(|&kind| Self::of(kind))
            .find(|tab| matches!(tab, Self::Script | Self::System))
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
    router: Router,
    /// Whether the window has the phone layout.
    pub narrow: RwSignal<bool>,
    /// Whether the stage shows an imported log. Only the comparison of two events applies to one.
    pub logged: Memo<bool>,
    /// Whether the lab runs on one machine, which has no messages to show.
    pub one_machine: Memo<bool>,
    pub violated: Memo<bool>,
    tab: RwSignal<Tab>,
    /// Lenses that the selected tab shows besides its own, because they were requested together.
    extra: RwSignal<Vec<LensKind>>,
    visibility: RwSignal<Visibility>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Visibility {
    Closed,
    /// Only the requested lenses, beside the picture of a tour or a figure.
    Lenses,
    Tabs,
}

impl PanelState {
    /// Creates the state, and makes it follow addresses, tours, violations and comparisons.
    pub fn new(playground: Playground, router: Router) -> Self {
        let narrow = RwSignal::new(media::is_narrow());
        if let Some(guard) = media::on_narrow_change(move |now| narrow.set(now)) {
            guard.keep();
        }
        let place = Place::of_lab();
        let (tab, extra) = (RwSignal::new(Tab::Story), RwSignal::new(Vec::new()));
        let logged = Memo::new(move |_| place.is_logged());
        let one_machine = Memo::new(move |_| playground.is_one_machine());
        let violated = Memo::new(move |_| {
            playground.verdicts.with(|verdicts| verdicts.iter().any(|verdict| verdict.status == "violated"))
        });
        let visibility = RwSignal::new(Visibility::Closed);
        let this = Self { playground, router, narrow, logged, one_machine, violated, tab, extra, visibility };
        let on_tour = Memo::new(move |_| router.tours().is_running());
        Effect::new(move |_| {
            let requested = playground.requested_lenses.get();
            if on_tour.get() {
                this.show_for_tour(requested, &playground.highlight.get());
            } else {
                untrack(|| this.show_for_lab(requested));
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
        let is_needed = Memo::new(move |_| logged.get() || playground.explanation.with(Option::is_some));
        Effect::new(move |_| {
            if is_needed.get() {
                visibility.set(Visibility::Tabs);
            }
        });
        Effect::new(move |_| {
            dom::set_root_attribute(
                "data-panel",
                this.is_open().then(|| if this.has_tabs() { "tabs" } else { "lenses" }),
            )
        });
        on_cleanup(|| dom::set_root_attribute("data-panel", None));
        this
    }

    /// The selected tab.
    pub fn tab(self) -> Tab {
        if self.logged.get() { Tab::Inspect } else { self.tab.get() }
    }

    /// Whether the panel is on screen. An embed or a talk shows it only without its tabs.
    pub fn is_open(self) -> bool {
        self.visibility.get() == Visibility::Lenses || self.has_tabs()
    }

    pub fn has_tabs(self) -> bool {
        self.visibility.get() == Visibility::Tabs && self.router.has_panel()
    }

    /// Opens or closes the panel at the reader's request, and remembers that choice.
    pub fn set_open(self, is_open: bool) {
        self.visibility.set(if is_open { Visibility::Tabs } else { Visibility::Closed });
        if !self.router.embedded {
            storage::set(STORAGE_KEY, if is_open { "open" } else { "closed" });
        }
        if is_open {
            focus::when_rendered(untrack(|| self.tab()).element_id());
        } else if self.playground.explanation.with_untracked(Option::is_some) {
            self.playground.send(Event::CloseExplanation);
        }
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

    /// Opens a tab with only its own lenses. Inspect never opens empty.
    pub fn open(self, tab: Tab) {
        self.tab.set(tab);
        self.extra.set(Vec::new());
        self.visibility.set(Visibility::Tabs);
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
            dom::scroll_to_child(format!(".lens-list .lens-{}", kind.id()));
        }
    }

    fn offers(self, kind: LensKind) -> bool {
        self.playground.lab.with(|lab| lab.capabilities.lenses.contains(&kind))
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
        self.extra.set(lenses);
    }

    /// Opens for requested lenses. Where there is room, it also opens for an editor, and for a reader who left it open.
    fn show_for_lab(self, requested: Vec<LensKind>) {
        let is_remembered = !self.router.embedded && storage::get(STORAGE_KEY).is_some_and(|it| it == "open");
        let is_wanted =
            Tab::editor_of(self.playground.lab.get()).is_some() || is_remembered && !self.router.in_lesson();
        self.visibility.set(if !requested.is_empty() && self.router.chrome != Chrome::Full {
            Visibility::Lenses
        } else if !requested.is_empty() || is_wanted && !self.narrow.get() {
            Visibility::Tabs
        } else {
            Visibility::Closed
        });
        self.show(requested);
    }

    /// Shows the lenses that a tour's step names or highlights. Without any, the closed panel holds the lab's default lenses.
    fn show_for_tour(self, mut lenses: Vec<LensKind>, highlighted: &[String]) {
        let lab = self.playground.lab.get_untracked();
        for kind in highlighted.iter().filter_map(|name| lab.lens(name)) {
            if !lenses.contains(&kind) {
                lenses.push(kind);
            }
        }
        let is_named = !lenses.is_empty();
        self.show(if is_named { lenses } else { lab.opening.lenses.to_vec() });
        self.visibility.set(if is_named { Visibility::Lenses } else { Visibility::Closed });
    }

    /// Brings up a lens because of an event in the run. It replaces the story, leaves the editor its room, and joins anything
    /// else that the user has chosen.
    fn add(self, kind: LensKind) {
        if self.visibility.get_untracked() == Visibility::Lenses {
            return;
        }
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
