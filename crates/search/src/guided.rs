//! Coverage-guided search. The corpus holds a short, recent plan for each situation, and plans that
//! reach rare situations are mutated.
//!
//! A situation is a note, whether its node is the newest leader or an older one, and how a returning leader's log
//! compares with the others; without leaders, how many servers the node reaches and what the last move waited for.
//!
//! Most plans repeat a move or keep partitioning the newest leader off. Faults are of the kinds in the lab's fault
//! model, though they may last longer than blind ones, and requests are those of its sweeps. Compound faults do not
//! feed the corpus. Quorums, timeouts and switches never vary.

use sim::random::{Domain, Stream};

use crate::coverage::{Event, SLOTS, Visit};
use crate::plan::{Move, Plan};
use crate::player::play;
use crate::replay::{Hit, RunOutcome, replay};
use crate::shrink::shrink;
use crate::space::{Space, choose, vary};
use lab::InputError;
use session::run::{Run, SEED_MAX};

/// A hit with at most this many commands ends the search.
pub const SMALL_HIT_COMMANDS: usize = 12;

/// The number of steps spent looking for a small hit after the first hit.
const PATIENCE_STEPS: u64 = 20_000_000;

/// The share of plans that append one move to a corpus plan, and the share that mutate one. The
/// rest are generated from scratch.
const FOLLOW_UP_PERCENT: u64 = 30;
const MUTATED_PERCENT: u64 = 20;

/// Compound faults start after this many steps. By then most bugs have been found and the lab's
/// events have been sampled.
const COMPOUND_AFTER_STEPS: u64 = 100_000;

/// The share of compound-fault runs that play a sweep's full plan, in parts per million.
const FULL_PLAN_PPM: u32 = 50_000;

/// The size of the event sample.
const EVENTS_MAX: usize = 256;

/// Counters of the work a search has done.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Totals {
    /// Runs tried, not counting shrinking.
    pub runs: u64,
    /// Steps executed, including shrinking.
    pub steps: u64,
    /// Faults, repairs and requests in the runs tried.
    pub commands: u64,
    /// Runs that violated a property.
    pub hits: u64,
}

/// A shrunk hit.
#[derive(Clone, Debug)]
pub struct ShrunkHit {
    /// The violation and the run that reproduces it.
    pub hit: Hit,
    /// The number of commands before shrinking.
    pub shrunk_from: usize,
}

/// A strategy for generating runs. Each has its own RNG draws and its own share of the steps, so
/// that one does not dilute another.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Strategy {
    /// A seed's plan of single faults. Good at bugs that need many faults.
    Blind,
    /// A reactive plan, either new or derived from the corpus.
    Guided,
    /// Compound faults: usually in a short reactive plan, occasionally in a sweep's full plan,
    /// which may be long.
    Compound,
}

/// A plan in the corpus, truncated at the point where it reached its situation.
struct CorpusEntry {
    plan: Plan,
    visit: Visit,
    /// The number of times the situation has been reached.
    runs: u64,
    /// The fewest moves that any plan needed to reach it.
    fewest_moves: usize,
    /// Whether a fault has been injected at the exact moment this plan reaches it.
    followed_up: bool,
}

/// A search in progress. It is deterministic given its base run and seed.
pub struct Search {
    base: Run,
    random: Stream,
    /// The settings tried so far, starting with those of `base`.
    spaces: Vec<Space>,
    /// A sample of recent events, so that moves mostly wait for events that do occur.
    events: Vec<Event>,
    corpus: Vec<CorpusEntry>,
    /// Maps each situation's slot to its index in the corpus.
    slots: Vec<Option<u16>>,
    blind_seed: u64,
    blind_steps: u64,
    compound_random: Stream,
    compound_steps: u64,
    totals: Totals,
    /// A hit waiting to be shrunk, with its reactive plan if it has one.
    unshrunk: Option<(Hit, Option<Plan>, Strategy)>,
    best: Option<ShrunkHit>,
    best_plan: Option<Plan>,
    /// The step count at which the search settles for a large hit.
    deadline: u64,
}

impl Search {
    /// Starts a search of the lab, variant and settings of `base`.
    #[must_use]
    pub fn new(base: &Run, seed: u64) -> Self {
        let base = crate::for_search(base);
        Self {
            base: base.clone(),
            random: Stream::new(seed, Domain::Faults, u64::MAX),
            spaces: vec![Space::of(base)],
            events: Vec::new(),
            corpus: Vec::new(),
            slots: vec![None; SLOTS],
            blind_seed: seed,
            blind_steps: 0,
            compound_random: Stream::new(seed, Domain::Faults, u64::MAX - 2),
            compound_steps: 0,
            totals: Totals::default(),
            unshrunk: None,
            best: None,
            best_plan: None,
            deadline: u64::MAX,
        }
    }

    /// Returns the work done so far.
    #[must_use]
    pub const fn totals(&self) -> Totals {
        self.totals
    }

    /// Returns the number of distinct situations seen.
    #[must_use]
    pub const fn situations(&self) -> usize {
        self.corpus.len()
    }

    /// Returns the smallest hit so far.
    #[must_use]
    pub const fn best(&self) -> Option<&ShrunkHit> {
        self.best.as_ref()
    }

    /// Returns whether the best hit is small, or the search has given up on a smaller one.
    #[must_use]
    pub fn is_done(&self) -> bool {
        self.best()
            .is_some_and(|best| best.hit.run.commands.len() <= SMALL_HIT_COMMANDS || self.totals.steps >= self.deadline)
    }

    /// Searches until done or until `steps` steps have run in total. The last run always completes,
    /// and is shrunk if it is a hit.
    pub fn run(&mut self, steps: u64) -> Result<(), InputError> {
        while !self.is_done() && (self.totals.steps < steps || self.unshrunk.is_some()) {
            self.advance()?;
        }
        Ok(())
    }

    /// Tries one run, or shrinks the previous run's hit.
    pub fn advance(&mut self) -> Result<(), InputError> {
        if let Some((hit, plan, strategy)) = self.unshrunk.take() {
            let steps = self.shrink(hit, plan);
            self.charge_steps(strategy, steps);
            return Ok(());
        }
        let strategy = self.next_strategy();
        let (outcome, plan) = match strategy {
            Strategy::Blind => (self.try_blind()?, None),
            Strategy::Guided => self.try_guided()?,
            Strategy::Compound => self.try_compound()?,
        };
        self.charge_steps(strategy, outcome.steps);
        self.totals.runs += 1;
        self.totals.commands += outcome.commands;
        self.totals.hits += u64::from(outcome.hit.is_some());
        self.unshrunk = outcome.hit.map(|hit| (hit, plan, strategy));
        Ok(())
    }

    /// After the warm-up, compound faults get a third of the steps. Of the rest, blind seeds get
    /// half at first and an eighth later.
    fn next_strategy(&self) -> Strategy {
        let other_steps = self.totals.steps - self.compound_steps;
        if self.compound_steps < other_steps.saturating_sub(COMPOUND_AFTER_STEPS) / 2 {
            Strategy::Compound
        } else if self.blind_steps <= (other_steps / 2).min(200_000 + other_steps / 8) {
            Strategy::Blind
        } else {
            Strategy::Guided
        }
    }

    const fn charge_steps(&mut self, strategy: Strategy, steps: u64) {
        self.totals.steps += steps;
        match strategy {
            Strategy::Blind => self.blind_steps += steps,
            Strategy::Compound => self.compound_steps += steps,
            Strategy::Guided => {}
        }
    }

    fn try_blind(&mut self) -> Result<RunOutcome, InputError> {
        let seed = self.blind_seed & SEED_MAX;
        self.blind_seed += 1;
        let (model, nodes, requests) = (self.base.entry.workload)(self.base.config(), seed);
        replay(&Run { seed, commands: model.plan_around(seed, nodes, requests), ..self.base.clone() }, model.horizon_us)
    }

    fn try_guided(&mut self) -> Result<(RunOutcome, Option<Plan>), InputError> {
        let plan = self.next_plan();
        let (outcome, visits) = play(&plan, &self.spaces[plan.space])?;
        visits.into_iter().for_each(|visit| self.record_visit(&plan, visit));
        Ok((outcome, Some(plan)))
    }

    fn try_compound(&mut self) -> Result<(RunOutcome, Option<Plan>), InputError> {
        let random = &mut self.compound_random;
        let seed = random.range(0, 9_999);
        if random.happens(FULL_PLAN_PPM) {
            return Ok((crate::seeds::try_own_plan(&self.base, seed)?, None));
        }
        let space = random.range(0, self.spaces.len() as u64 - 1) as usize;
        let mut plan = Plan { space, seed, moves: Vec::new(), full_length: false };
        for _ in 0..random.range(1, 3) {
            plan.push_compound(&self.spaces[space], &self.events, random);
        }
        Ok((play(&plan, &self.spaces[space])?.0, Some(plan)))
    }

    fn next_plan(&mut self) -> Plan {
        let (space, random) = (self.draw_space(), &mut self.random);
        let seed = random.range(0, 9_999);
        let mut plan = Plan { space, seed, moves: Vec::new(), full_length: false };
        let (mut count, mut next) = (random.range(2, 7), None);
        let roll = random.range(0, 99);
        if roll < FOLLOW_UP_PERCENT {
            // Inject a fault in the rarest situation whose current plan has not had a follow-up.
            if let Some(parent) =
                self.corpus.iter_mut().filter(|entry| !entry.followed_up).min_by_key(|entry| entry.runs)
            {
                parent.followed_up = true;
                (plan, count, next) = (parent.plan.clone(), 1, Some(parent.visit.event));
            }
        } else if roll < FOLLOW_UP_PERCENT + MUTATED_PERCENT {
            // Mutate a plan that reached a rare situation, or whose hit was too large.
            let rare = (0..2).filter_map(|_| choose(&self.corpus, random)).min_by_key(|entry| entry.runs);
            let best = self.best_plan.as_ref().filter(|_| random.happens(500_000));
            if let Some(parent) = best.or(rare.map(|entry| &entry.plan)) {
                (plan, count) = (parent.clone(), random.range(0, 2));
                match random.range(0, 3) {
                    0 => plan.space = space,
                    1 => plan.mutate(&self.spaces[plan.space], &self.events, random),
                    _ => plan.seed = seed,
                }
            }
        }
        plan.full_length = random.happens(10_000);
        plan.extend(count, next, &self.spaces[plan.space], &self.events, random);
        plan
    }

    fn draw_space(&mut self) -> usize {
        let run = vary(&self.base, &mut self.random);
        self.spaces.iter().position(|space| space.run.settings == run.settings).unwrap_or_else(|| {
            self.spaces.push(Space::of(run));
            self.spaces.len() - 1
        })
    }

    fn record_visit(&mut self, plan: &Plan, visit: Visit) {
        if self.events.len() < EVENTS_MAX {
            self.events.push(visit.event);
        } else {
            self.events[self.random.range(0, EVENTS_MAX as u64 - 1) as usize] = visit.event;
        }
        let truncated = || Plan { moves: plan.moves[..visit.moves].to_vec(), ..*plan };
        if let Some(index) = self.slots[visit.slot] {
            let entry = &mut self.corpus[usize::from(index)];
            // A plan revisits the situations of its parent. Those visits do not count.
            if (entry.plan.seed, entry.visit.step) != (plan.seed, visit.step) {
                entry.runs += 1;
                entry.fewest_moves = entry.fewest_moves.min(visit.moves);
                if visit.moves <= entry.fewest_moves + 2 {
                    (entry.plan, entry.visit, entry.followed_up) = (truncated(), visit, false);
                }
            }
            return;
        }
        self.slots[visit.slot] = Some(self.corpus.len() as u16);
        self.corpus.push(CorpusEntry {
            plan: truncated(),
            visit,
            runs: 1,
            fewest_moves: visit.moves,
            followed_up: false,
        });
    }

    /// Shrinks a hit and keeps it if it is the smallest so far. Returns the steps spent.
    fn shrink(&mut self, mut hit: Hit, mut plan: Option<Plan>) -> u64 {
        let (shrunk_from, mut steps) = (hit.run.commands.len(), 0);
        // Shrink moves first: unlike timed commands, the remaining moves adapt to the new timing.
        if let Some(plan) = &mut plan {
            let mut fails = |moves: &[Move]| {
                let Ok((outcome, _)) = play(&Plan { moves: moves.to_vec(), ..*plan }, &self.spaces[plan.space]) else {
                    return false;
                };
                steps += outcome.steps;
                outcome.hit.filter(|new| new.verdict.property == hit.verdict.property).map(|new| hit = new).is_some()
            };
            let moves = check::shrink(&plan.moves, &mut fails);
            let steady: Vec<_> = moves.iter().map(|&old| Move { drifts: false, ..old }).collect();
            plan.moves = if fails(&steady) { steady } else { moves };
        }
        let (hit, more_steps) = shrink(hit, &self.base);
        steps += more_steps;
        self.deadline = self.deadline.min(self.totals.steps + steps + PATIENCE_STEPS);
        if self.best().is_none_or(|best| hit.run.commands.len() < best.hit.run.commands.len()) {
            self.best = Some(ShrunkHit { hit, shrunk_from });
            self.best_plan = plan;
        }
        steps
    }
}
