//! The dialogs of the header and the More menu. They load with the workbench.

use leptos::prelude::*;
use leptos::task::spawn_local;

use super::help::Help;
use super::lazy::lazy;
use super::share::Links;
use super::stage::tools::ask::AskForm;
use super::stage::tools::compare::CompareForm;
use super::stage::tools::settings::SettingsForm;
use super::stage::tools::split::SplitForm;
use crate::loader::split_point;
use crate::reactive::RwSignal;

split_point!(workbench: fn dialogs() -> fn(Dialog) -> AnyView = Dialog::content);

/// Starts to fetch the workbench, because the user is about to need it. A failure is reported only when it is needed.
pub fn prefetch_workbench() {
    spawn_local(async { _ = dialogs().load().await });
    spawn_local(super::panel::prefetch_diagram_sections());
}

/// Whether the help sheet is open, as context.
#[derive(Clone, Copy)]
pub struct HelpOpen(pub RwSignal<bool>);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Dialog {
    Split,
    Request,
    Settings,
    Compare,
    Share,
    Help,
}

impl Dialog {
    pub const fn title(self) -> &'static str {
        match self {
            Self::Split => "Split",
            Self::Request => "Request",
            Self::Settings => "Settings",
            Self::Compare => "Compare",
            Self::Share => "Share",
            Self::Help => "Help",
        }
    }

    pub fn show(self) -> AnyView {
        lazy(dialogs(), self)
    }

    fn content(self) -> AnyView {
        match self {
            Self::Split => view! { <SplitForm /> }.into_any(),
            Self::Request => view! { <AskForm of=None /> }.into_any(),
            Self::Settings => view! { <SettingsForm /> }.into_any(),
            Self::Compare => view! { <CompareForm /> }.into_any(),
            Self::Share => view! { <Links /> }.into_any(),
            Self::Help => view! { <Help open={expect_context::<HelpOpen>().0} /> }.into_any(),
        }
    }
}
