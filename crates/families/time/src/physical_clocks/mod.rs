//! Clock synchronization with Cristian's algorithm, Berkeley, NTP and a two-step protocol like PTP.
//!
//! [`algorithms::physical_clocks`] cites the papers and has the formulas, the filter and the slewed clock. The first
//! node is the time server (Berkeley's coordinator, PTP's master), and the others are its clients. Nothing is stored on
//! disk: after a crash, a node measures its offset again. Asymmetric paths come from the network
//! (`LinkProfile::towards`), not the protocol.
//!
//! | File | Contents |
//! | --- | --- |
//! | `node.rs` | a node's state and handlers |
//! | `cristian.rs`, `berkeley.rs`, `ntp.rs`, `ptp.rs` | the four protocols |
//! | `exchange.rs` | the time request and reply that Cristian, Berkeley and NTP share |
//! | `clock.rs` | hardware and software clocks |
//! | `discipline.rs` | slewing and stepping a clock, and its error bound |
//! | `outbox.rs` | queueing in the sender's operating system |
//! | `config.rs`, `messages.rs`, `notes.rs` | settings and bugs; messages, timers and operations; notes |
//! | `oracle/`, `client_model.rs` | the checks against true time |
//! | `lab.rs`, `words.rs`, `scene.rs`, `panes.rs` | the lab definition, narration, scene and error chart |
//!
//! Tolerates: crashes, pauses, partitions, clock jumps and drift, and lost, duplicated or delayed messages. A
//! measurement is always accurate to half its round trip, but the error gets small only on symmetric paths. Left out:
//! several time servers, frequency discipline, leap seconds, Cristian's retries for a fast reply, and PTP's master
//! election, peer delays and transparent clocks.
//! A client follows one exchange at a time. PTP therefore needs a poll interval above the round trip, and Berkeley ignores a
//! correction that the next round's request has overtaken.

mod berkeley;
mod client_model;
mod clock;
mod config;
mod cristian;
mod discipline;
mod exchange;
mod lab;
mod messages;
mod node;
mod notes;
mod ntp;
mod oracle;
mod outbox;
mod panes;
mod ptp;
mod purposes;
mod scene;
mod words;

use clock::{Correction, HardwareClock};
use config::{Bugs, Config, SERVER, Scheme};
use discipline::ErrorEstimate;
use exchange::TIMEOUT_US;
use messages::{Cell, Msg, Op, Ret, Timer};
use node::Node;
use notes::Note;

pub use lab::ENTRY;
