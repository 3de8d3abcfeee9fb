//! The icons: one set, 24 units square, drawn with the colour of the text around them.

use leptos::prelude::*;

/// An icon; decoration, since every button has a name of its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Icon {
    Play,
    Pause,
    Step,
    StepBack,
    Reset,
    Undo,
    Before,
    Dice,
    Scissors,
    Heal,
    Ruler,
    Sun,
    Moon,
    Check,
    Cross,
    Clock,
    Disk,
    Trash,
    Sliders,
    Split,
    Beside,
    Ask,
    Search,
    Back,
    On,
    Down,
    Dots,
    Bug,
    Flag,
    Screen,
    Code,
    Help,
    Branch,
    Warning,
}

/// Draws an icon.
#[component]
pub fn Glyph(icon: Icon) -> impl IntoView {
    let path = match icon {
        Icon::Play => "M8 5l11 7-11 7z",
        Icon::Pause => "M8 5v14M16 5v14",
        Icon::Step => "M6 5l9 7-9 7zM19 5v14",
        Icon::StepBack => "M18 5l-9 7 9 7zM5 5v14",
        Icon::Reset => "M4 11a8 8 0 1 1 2 6M4 5v6h6",
        Icon::Undo => "M8 5L4 9l4 4M4 9h10a5 5 0 0 1 0 10h-4",
        Icon::Before => "M4.5 13a8 8 0 1 0 2-6.5L4 9M4 4v5h5M12.5 8.5v4.5l3 2",
        Icon::Dice => "M5 4h14v16H5zM9 8.5v.01M15 8.5v.01M12 12v.01M9 15.5v.01M15 15.5v.01",
        Icon::Scissors => {
            "M8 8l11 9M8 16l11-9M8 6.5a2.5 2.5 0 1 1-5 0 2.5 2.5 0 0 1 5 0zM8 17.5a2.5 2.5 0 1 1-5 0 2.5 2.5 0 0 1 5 0z"
        }
        Icon::Heal => "M10 14a4 4 0 0 0 6 0l3-3a4 4 0 0 0-6-6l-1 1M14 10a4 4 0 0 0-6 0l-3 3a4 4 0 0 0 6 6l1-1",
        Icon::Ruler => "M2 8h20v8H2zM6 8v3M10 8v4M14 8v3M18 8v4",
        Icon::Sun => {
            "M12 8a4 4 0 1 1 0 8 4 4 0 0 1 0-8zM12 2v2M12 20v2M2 12h2M20 12h2M5 5l1.5 1.5M17.5 17.5L19 19M5 19l1.5-1.5M17.5 6.5L19 5"
        }
        Icon::Moon => "M20 14A8 8 0 1 1 10 4a6.5 6.5 0 0 0 10 10z",
        Icon::Check => "M5 12.5l4.5 4.5L19 7.5",
        Icon::Cross => "M6 6l12 12M18 6L6 18",
        Icon::Clock => "M12 4a8 8 0 1 1 0 16 8 8 0 0 1 0-16zM12 8v4l3 2",
        Icon::Disk => "M5 7c0-4 14-4 14 0v10c0 4-14 4-14 0zM5 7c0 4 14 4 14 0M5 12c0 4 14 4 14 0",
        Icon::Trash => "M5 7h14M10 7V4h4v3M7 7l1 13h8l1-13",
        Icon::Sliders => {
            "M4 7h8M18 7h2M4 17h2M12 17h8M12 7a3 3 0 1 0 6 0 3 3 0 0 0-6 0zM6 17a3 3 0 1 0 6 0 3 3 0 0 0-6 0z"
        }
        Icon::Split => "M12 3v3M12 9v3M12 15v3M12 21v.01M4 9a3 3 0 1 1 0 6M20 9a3 3 0 1 0 0 6",
        Icon::Beside => "M4 5h6v14H4zM14 5h6v14h-6z",
        Icon::Ask => "M4 5h16v11H10l-4 4v-4H4z",
        Icon::Search => "M10.5 4a6.5 6.5 0 1 1 0 13 6.5 6.5 0 0 1 0-13zM15.5 15.5L20 20",
        Icon::Back => "M14.5 6l-6 6 6 6",
        Icon::On => "M9.5 6l6 6-6 6",
        Icon::Down => "M6 9.5l6 6 6-6",
        Icon::Dots => "M5 11a1 1 0 1 0 .01 0M12 11a1 1 0 1 0 .01 0M19 11a1 1 0 1 0 .01 0",
        Icon::Bug => {
            "M8 9h8v6a4 4 0 0 1-8 0zM9 9V8a3 3 0 0 1 6 0v1M3 13h5M16 13h5M4 7l4 3M20 7l-4 3M4 20l4.5-3M20 20l-4.5-3"
        }
        Icon::Flag => "M5 21V4h14l-3 4.5 3 4.5H5",
        Icon::Screen => "M3 5h18v11H3zM12 16v4M8 20h8",
        Icon::Code => "M8 7l-5 5 5 5M16 7l5 5-5 5",
        Icon::Help => "M12 3a9 9 0 1 1 0 18 9 9 0 0 1 0-18zM9.5 9.5a2.5 2.5 0 1 1 3.5 2.3c-.7.4-1 .8-1 1.7M12 17v.01",
        Icon::Warning => "M12 4l9.5 16h-19zM12 10v4M12 17v.01",
        Icon::Branch => "M3 8h18M6 8c6 0 3 9 9 9h6",
    };
    let filled = matches!(icon, Icon::Play);
    view! {
        <svg class="icon" class:filled=filled viewBox="0 0 24 24" aria-hidden="true">
            <path d=path></path>
        </svg>
    }
}
