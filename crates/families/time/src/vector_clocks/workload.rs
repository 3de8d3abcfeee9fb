//! The background load: each process posts, replies, writes or sends a message at random intervals.

use sim::{Fx, NodeId};

use super::{Answered, DRAW_KIND, DRAW_PAUSE, DRAW_PEER, DRAW_WORD, EventKind, Process, Timer};

/// The texts of posts and replies, and the keys of registers.
const TEXTS: [&str; 6] = ["photo", "news", "hello", "lunch?", "rain", "a song"];
const ANSWERS: [&str; 4] = ["nice", "yes", "why?", "thanks"];
const KEYS: [&str; 2] = ["account", "plan"];

/// The times at which the first three processes speak in the opening chat, in µs.
const CHAT_US: [u64; 3] = [300_000, 480_000, 330_000];

impl Process {
    pub(super) fn schedule_chat(fx: &mut Fx<'_, Self>) {
        if let Some(&at_us) = CHAT_US.get(fx.me().index())
            && fx.config().chat
        {
            fx.set_timer(Timer::Chat, at_us);
        }
    }

    /// Alice asks, Carol posts before she has heard of that, and Bob replies if the question has reached him.
    pub(super) fn chat(&mut self, fx: &mut Fx<'_, Self>) {
        let question = self.feed.posts().iter().find(|post| post.id.author == NodeId(0));
        let question = question.map(|post| Answered { id: post.id, text: post.text.clone() });
        let (text, answered) = match fx.me().0 {
            0 => ("Lunch?", None),
            1 if question.is_some() => ("Yes, at noon", question),
            1 => return,
            _ => ("I’m out", None),
        };
        self.post(text.to_owned(), answered, fx);
    }

    /// Sets the timer for the next event, unless it is running or the load is off.
    pub(super) fn schedule_next_action(&mut self, fx: &mut Fx<'_, Self>) {
        let act_us = fx.config().act_us;
        if !self.acting && act_us > 0 {
            self.acting = true;
            let after_us = fx.draw(DRAW_PAUSE, act_us / 2, act_us + act_us / 2);
            fx.set_timer(Timer::Act, after_us.max(1));
        }
    }

    /// Has a random event, unless the load has been switched off.
    pub(super) fn on_workload_timer(&mut self, fx: &mut Fx<'_, Self>) {
        self.acting = false;
        if fx.config().act_us > 0 {
            self.random_event(fx);
        }
    }

    fn random_event(&mut self, fx: &mut Fx<'_, Self>) {
        let word = |list: &[&str], fx: &mut Fx<'_, Self>| {
            list[fx.draw(DRAW_WORD, 0, list.len() as u64 - 1) as usize].to_owned()
        };
        let answered = self.newest_of_others();
        match (fx.draw(DRAW_KIND, 0, 9), answered) {
            (0..=3, Some(answered)) => {
                let text = word(&ANSWERS, fx);
                self.post(text, Some(answered), fx);
            }
            (0..=5, _) => {
                let text = word(&TEXTS, fx);
                self.post(text, None, fx);
            }
            (6..=7, _) => {
                let key = word(&KEYS, fx);
                let value = fx.draw(DRAW_WORD, 1, 20) * 10;
                self.write(&key, value, fx);
            }
            (8, _) if fx.nodes() > 1 => {
                let peers: Vec<NodeId> = fx.peers().collect();
                let peer = peers[fx.draw(DRAW_PEER, 0, peers.len() as u64 - 1) as usize];
                self.tell(&[peer], fx);
            }
            _ => drop(self.record_event(EventKind::Local, None, fx)),
        }
    }
}
