//! The background load: each process posts, replies, writes or sends a message at random intervals.

use sim::{Fx, NodeId};

use super::{EventKind, Parent, Process, Timer};

// RNG stream ids. The module `anti_entropy` defines another.
const DRAW_INTERVAL: u32 = 1;
const DRAW_KIND: u32 = 2;
const DRAW_WORD: u32 = 3;
const DRAW_PEER: u32 = 4;

/// The texts of posts.
const TEXTS: [&str; 6] = ["photo", "news", "hello", "lunch?", "rain", "a song"];
/// The texts of replies.
const REPLIES: [&str; 4] = ["nice", "yes", "why?", "thanks"];
/// The keys of registers.
const KEYS: [&str; 2] = ["account", "plan"];

/// The times at which the first three processes speak in the opening chat, in µs.
const CHAT_US: [u64; 3] = [300_000, 480_000, 330_000];

impl Process {
    /// Schedules this process's chat message, if the run starts with a chat.
    pub(super) fn schedule_chat(fx: &mut Fx<'_, Self>) {
        if let Some(&at_us) = CHAT_US.get(fx.me().index())
            && fx.config().chat
        {
            fx.set_timer(Timer::Chat, at_us);
        }
    }

    /// Posts this process's chat message. Alice asks a question, Carol posts before the question reaches her, and Bob
    /// replies if he has received the question.
    pub(super) fn chat(&mut self, fx: &mut Fx<'_, Self>) {
        let question = self.feed.posts().iter().find(|post| post.id.author == NodeId(0));
        let question = question.map(|post| Parent { id: post.id, text: post.text.clone() });

        let (text, parent) = match fx.me().0 {
            0 => ("Lunch?", None),
            1 if question.is_some() => ("Yes, at noon", question),
            1 => return,
            _ => ("I’m out", None),
        };
        self.broadcast_post(text.to_owned(), parent, fx);
    }

    /// Sets the timer for the next event, unless the timer is already running or the load is off.
    pub(super) fn schedule_random_event(&mut self, fx: &mut Fx<'_, Self>) {
        let interval_us = fx.config().event_interval_us;
        if !self.is_workload_scheduled && interval_us > 0 {
            self.is_workload_scheduled = true;
            let after_us = fx.draw(DRAW_INTERVAL, interval_us / 2, interval_us + interval_us / 2);
            fx.set_timer(Timer::Workload, after_us.max(1));
        }
    }

    /// Runs a random event, unless the load has been switched off.
    pub(super) fn on_workload_timer(&mut self, fx: &mut Fx<'_, Self>) {
        self.is_workload_scheduled = false;
        if fx.config().event_interval_us > 0 {
            self.random_event(fx);
        }
    }

    fn random_event(&mut self, fx: &mut Fx<'_, Self>) {
        match (fx.draw(DRAW_KIND, 0, 9), self.newest_post_by_others()) {
            (0..=3, Some(parent)) => {
                let text = random_word(&REPLIES, fx);
                self.broadcast_post(text, Some(parent), fx);
            }
            (0..=5, _) => {
                let text = random_word(&TEXTS, fx);
                self.broadcast_post(text, None, fx);
            }
            (6..=7, _) => {
                let key = random_word(&KEYS, fx);
                let value = fx.draw(DRAW_WORD, 1, 20) * 10;
                self.write_locally(&key, value, fx);
            }
            (8, _) if fx.nodes() > 1 => {
                let peers: Vec<NodeId> = fx.peers().collect();
                let peer = peers[fx.draw(DRAW_PEER, 0, peers.len() as u64 - 1) as usize];
                self.send_along(&[peer], fx);
            }
            _ => {
                self.record_event(EventKind::Local, fx);
            }
        }
    }
}

fn random_word(words: &[&str], fx: &mut Fx<'_, Process>) -> String {
    words[fx.draw(DRAW_WORD, 0, words.len() as u64 - 1) as usize].to_owned()
}
