//! Icons, as paths in a box of 24 by 24 units. All are stroked unless they say otherwise.

use view::scene::StatusKind;

pub const CLOCK: &str = "M3 12a9 9 0 1 0 18 0a9 9 0 1 0-18 0zM12 7v5.5l3.5 2";
pub const CLOCK_HANDS: &str = "M12 5v7.5l5 3";
pub const STOPWATCH: &str = "M4 13.5a8 8 0 1 0 16 0a8 8 0 1 0-16 0zM12 9v4.5l3 2M9.5 2h5";
pub const WARNING: &str = "M12 3.5L22 20.5H2zM12 10v4.5M12 17.5v.1";
pub const CHECK: &str = "M5 12.5l5 5 9-10.5";
pub const CROSS: &str = "M6 6l12 12M18 6L6 18";
pub const LOCKED: &str = "M5 11h14v10H5zM8 11V7.5a4 4 0 0 1 8 0V11M12 15v2";
pub const UNLOCKED: &str = "M5 11h14v10H5zM8 11V6.5a4 4 0 0 1 7.8-1.3M12 15v2";
/// Filled while it is valid.
pub const CROWN: &str = "M4 19L2.5 7l5.5 5 4-8 4 8 5.5-5L20 19z";
/// Filled.
pub const BOLT: &str = "M14 2L5 14h6l-1 8 9-12h-6z";

pub const fn of_status(kind: StatusKind) -> &'static str {
    match kind {
        StatusKind::Done => CHECK,
        StatusKind::Crashed => BOLT,
        StatusKind::Trouble => WARNING,
        StatusKind::Paused => "M8.5 5v14M15.5 5v14",
        StatusKind::Blocked => "M6 3h12M6 21h12M7.5 3c0 7 9 11 9 18M16.5 3c0 7-9 11-9 18",
        StatusKind::Idle => "M4 12h1M11.5 12h1M19 12h1",
    }
}
