//! The player's behavior, driven as the page drives it but with a virtual clock.

mod actions;
mod address;
mod architecture;
mod by_hand;
mod caption;
mod commands;
mod comparison;
mod figure;
mod gestures;
mod glide;
mod history;
mod host_caption;
mod labs;
mod page;
mod playback;
mod pointer;
mod ring;
mod ring_input;
mod sites;
mod tour;
