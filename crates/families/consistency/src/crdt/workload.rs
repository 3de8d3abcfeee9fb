//! The updates that replicas generate on their own.

use sim::Fx;

use super::{DRAW_PLACE, DRAW_UPDATE, DRAW_WORD, Op, Replica, Timer, Type};

/// The shortest mean interval between generated updates, in µs.
const UPDATE_MIN_US: u64 = 50_000;
/// The generated words: a shopping list.
pub(super) const WORDS: [&str; 6] = ["tea", "rice", "salt", "figs", "oil", "jam"];
/// The words of each replica under `own-words`. Replicas beyond the ninth start over.
const OWN_WORDS: [[&str; 2]; 9] = [
    ["rice", "salt"],
    ["figs", "oil"],
    ["jam", "ham"],
    ["kale", "nuts"],
    ["peas", "soap"],
    ["corn", "tofu"],
    ["oats", "lime"],
    ["buns", "mint"],
    ["cod", "feta"],
];
/// Once a text has this many generated words, the next update deletes one.
const WORDS_MAX: usize = 4;

impl Replica {
    pub(super) fn on_update_timer(&mut self, fx: &mut Fx<'_, Self>) {
        self.updates = false;
        if fx.config().update_us > 0 {
            let op = self.random_update(fx);
            self.update(op, fx);
        }
    }

    /// Picks a random update of the type that is shown.
    fn random_update(&self, fx: &mut Fx<'_, Self>) -> Op {
        let has_own_words = fx.config().own_words && fx.config().shown == Type::Text;
        let words: &[&str] = if has_own_words { &OWN_WORDS[fx.me().index() % OWN_WORDS.len()] } else { &WORDS };
        let word = words[fx.draw(DRAW_WORD, 0, words.len() as u64 - 1) as usize].to_owned();
        match fx.config().shown {
            Type::Text => {
                let text = self.value(Type::Text);
                // Find the word boundaries and the generated words. Words that a user typed are never deleted.
                let (mut starts, mut generated, mut end) = (Vec::new(), Vec::new(), 0);
                for other in text.split_inclusive(' ') {
                    let length = other.chars().count() as u64;
                    if has_own_words && other.trim_end() == word {
                        return Op::Delete(end, length);
                    }
                    starts.push(end);
                    generated.extend(WORDS.contains(&other.trim_end()).then_some((end, length)));
                    end += length;
                }
                starts.extend((text.is_empty() || text.ends_with(' ')).then_some(end));
                let mut any = |all: usize| fx.draw(DRAW_PLACE, 0, all as u64 - 1) as usize;
                if has_own_words || generated.len() < WORDS_MAX {
                    Op::Insert(starts[any(starts.len())], word + " ")
                } else {
                    let (at, count) = generated[any(generated.len())];
                    Op::Delete(at, count)
                }
            }
            Type::Counter => Op::Add(fx.draw(DRAW_PLACE, 1, 9) as i64),
            Type::Set if self.state.has(&word) => Op::RemoveItem(word),
            Type::Set => Op::AddItem(word),
            Type::Register => Op::Write(word),
        }
    }

    /// Sets the update timer, unless it is already running.
    pub(super) fn schedule_update(&mut self, fx: &mut Fx<'_, Self>) {
        let update_us = fx.config().update_us;
        if update_us > 0 && !self.updates {
            let update_us = update_us.max(UPDATE_MIN_US);
            let after_us = fx.draw(DRAW_UPDATE, update_us / 2, update_us + update_us / 2);
            fx.set_timer(Timer::Update, after_us);
            self.updates = true;
        }
    }
}
