//! Names the reader's requests, and reports the flushes and compactions that their writes have set off.

use lab::prelude::*;

use super::super::lab::LsmLab;
use super::super::words::count;
use super::super::{Note, Op, STORE};
use super::LsmScene;
use super::levels::Levels;

/// The work since a request that writes.
#[derive(Clone, Copy, Default)]
pub(super) struct WriteCost {
    requested_us: u64,
    is_bulk_load: bool,
    writes: u64,
    entries_written: u64,
    has_flushed: bool,
    /// The deepest level that a compaction has reached, from 0.
    deepest_level: Option<u32>,
}

impl WriteCost {
    /// Starts counting if a command is a write.
    pub fn after(command: &Command<Op>, time_us: u64) -> Option<Self> {
        let is_write = matches!(command, Command::Request { op: Op::Put(..) | Op::Delete(_) | Op::Fill(_), .. });
        let is_bulk_load = matches!(command, Command::Request { op: Op::Fill(_), .. });
        is_write.then(|| Self { requested_us: time_us, is_bulk_load, ..Self::default() })
    }

    pub fn observe(&mut self, note: &Note) {
        match note {
            Note::Written { .. } => self.writes += 1,
            Note::Merged { merged } => {
                self.entries_written += merged.entries_written;
                if merged.source.is_none() {
                    self.has_flushed = true;
                } else {
                    self.deepest_level = self.deepest_level.max(Some(merged.target));
                }
            }
            _ => {}
        }
    }

    fn finding(self, levels: &Levels<'_>) -> Finding {
        let (id, title, text) = match self.deepest_level {
            None => (
                "write-flushed",
                "The full memtable was flushed to level 1.".to_owned(),
                "A flush writes a run: files that are sorted by key, and never change.".to_owned(),
            ),
            Some(level) => (
                "write-compacted",
                format!("A flush set off compaction, down to level {}.", level + 1),
                format!(
                    "For {}, {} went to files. That is write amplification.",
                    count(self.writes, "write"),
                    count(self.entries_written, "entry")
                ),
            ),
        };
        let place = levels.place_of_level(self.deepest_level.unwrap_or(0));
        Finding::at(Target::Board(place), id, title, text).keyed(self.requested_us)
    }
}

impl Answers<LsmLab> for LsmScene {
    /// Unlike a merge's callout, this lasts until the next command.
    fn findings(&self, context: LabContext<'_, LsmLab>) -> Vec<Finding> {
        let LabContext { world, oracle, .. } = context;
        let (Some(cost), Some(store)) = (self.write_cost, world.node(STORE)) else { return Vec::new() };
        // Amid a background workload, a single write is not the cause of the next flush.
        let is_cause = cost.is_bulk_load || world.config().write_every_us == 0;
        if !cost.has_flushed || !is_cause || oracle.mismatch.is_some() {
            return Vec::new();
        }
        vec![cost.finding(&Levels::new(self, &store.tree, context))]
    }

    fn name_move(&self, made: UserMove<'_, Op>, _: LabContext<'_, LsmLab>) -> Option<String> {
        let mut ops = Vec::new();
        for command in made.commands() {
            let Command::Request { op, .. } = command else { return None };
            ops.push(op);
        }

        Some(match ops[..] {
            [Op::Get(key)] => format!("You looked up “{key}”."),
            [Op::Put(key, _)] => format!("You put “{key}”."),
            [Op::Fill(puts)] => format!("You put {}.", count(*puts, "key")),
            [Op::Delete(key)] => format!("You deleted “{key}”."),
            [Op::Delete(key), Op::Get(read)] if key == read => format!("You deleted “{key}”, and looked it up."),
            _ => return None,
        })
    }
}
