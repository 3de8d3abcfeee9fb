//! The player's behavior, driven as the page drives it but with a virtual clock.

mod commands;
mod comparison;
mod gestures;
mod glide;
mod history;
mod page;
mod playback;
mod pointer;
