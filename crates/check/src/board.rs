//! Collects the findings of a system's oracles and turns them into verdicts.
//!
//! Declare the properties as [`Property`] constants in display order, and report to a [`Board`] while observing a run.
//! The board keeps the first evidence for each property, tracks violations and liveness deadlines, and produces the
//! verdicts.
//!
//! ```
//! use check::{At, Board, Names, Property, Status};
//! use sim::NodeId;
//! # extern crate netsplit_check as check;
//!
//! const AGREEMENT: Property =
//!     Property::always("agreement", "Atomic Commitment", "No node commits while another aborts");
//! const DECIDED: Property =
//!     Property::eventually("decided", "Termination", "Every node decides");
//!
//! let mut board = Board::new(&[AGREEMENT, DECIDED], Names::servers(3));
//! let at = At { step: 7, time_us: 7_000 };
//! board.observe(at); // Call this first at every step, so that deadlines can expire.
//! board.wait(&DECIDED, at, 1_000_000, "all nodes have been healthy", "n2 has not decided");
//! board.violate(&AGREEMENT, at, |names| format!("{} commits, {} has aborted", names.of(NodeId(0)), names.of(NodeId(2))));
//! let verdicts = board.verdicts(8_000, |property| match *property {
//!     AGREEMENT => "1 transaction checked".to_owned(),
//!     _ => String::new(),
//! });
//! assert_eq!(verdicts[0].status, Status::Violated);
//! assert_eq!(verdicts[0].evidence.as_ref().unwrap().reason, "n1 commits, n3 has aborted");
//! assert_eq!((verdicts[1].status, verdicts[1].basis.as_str()), (Status::Pending, "waiting for 1 of 1000 ms"));
//! ```
//!
//! Each kind of property has its own methods:
//!
//! - *Always* (safety) holds until [`Board::violate`]. Use [`Board::concede`] for a failure outside the protocol's
//!   fault model: the verdict becomes pending, with a reason, and is not a violation.
//! - *Sometimes* (coverage) is unseen until [`Board::see`].
//! - *Eventually* (liveness) starts out met. [`Board::wait`] starts a deadline, [`Board::meet`] clears it, and
//!   [`Board::excuse`] suspends the check while its premise is false. An oracle that tracks its own deadline, because
//!   its goal changes, calls [`Board::lack`] while it waits, and [`Board::miss`] if the deadline passes.
//!
//! [`Board::violate_with`], [`Board::miss_with`] and [`Board::wait_for`] also record the nodes and steps that a
//! violation concerns, as [`Citations`]. Tools that explain a violation read the citations, and never parse the
//! reason's text.

use std::rc::Rc;

use sim::NodeId;

use crate::names::Names;
use crate::property::{At, Evidence, Kind, Property, Status, Verdict};
use crate::reason::{Citations, NodeBits, Reason};

/// The state of a liveness check. A safety property is `Suspended` after it is conceded, and `Met` otherwise.
#[derive(Clone, Debug)]
enum Progress {
    Met,
    /// A deadline is running. It started at `step`, at the time `since_us`.
    Waiting {
        since_us: u64,
        bound_us: u64,
        premise: &'static str,
        missing: &'static str,
        step: u64,
        nodes: NodeBits,
    },
    /// The property is not met yet, and the oracle tracks the deadline itself.
    Pending,
    /// The premise does not hold, for the given reason.
    Suspended(&'static str),
}

/// The board's record of one property.
#[derive(Clone, Debug)]
struct Entry {
    property: Property,
    evidence: Option<Rc<CitedEvidence>>,
    progress: Progress,
}

/// The first evidence for a property, with its citations.
#[derive(Debug)]
struct CitedEvidence {
    evidence: Evidence,
    citations: Citations,
}

impl CitedEvidence {
    fn new(at: At, reason: Reason) -> Self {
        Self { evidence: at.evidence(reason.text), citations: reason.citations }
    }
}

impl Entry {
    /// Returns the evidence of a missed deadline, if the deadline has passed at `at`.
    fn overdue(&self, at: At) -> Option<CitedEvidence> {
        let Progress::Waiting { since_us, bound_us, premise, missing, step, nodes } = self.progress else {
            return None;
        };
        if at.time_us <= since_us.saturating_add(bound_us) {
            return None;
        }

        let since_ms = since_us / 1_000;
        let bound_ms = bound_us / 1_000;
        let text = format!("{premise} since {since_ms} ms, and {bound_ms} ms later {missing}");
        Some(CitedEvidence::new(at, Reason::new(text).involves(nodes.iter()).cites([step])))
    }
}

/// The status, evidence and deadlines of a set of properties. See the [module documentation](self).
///
/// # Examples
///
/// ```
/// # extern crate netsplit_check as check;
/// use check::{Board, Names, Property, Status, testing::at};
///
/// const ELECTED: Property = Property::eventually("elected", "Election", "A leader is elected");
///
/// let mut board = Board::new(&[ELECTED], Names::servers(3));
/// board.wait(&ELECTED, at(1_000), 5_000, "a majority has been up", "there is no leader");
/// assert_eq!(board.status(&ELECTED, 6_000), Status::Pending);
/// board.observe(at(7_000));
/// assert!(board.violated());
/// ```
#[derive(Clone, Debug)]
pub struct Board {
    entries: Vec<Entry>,
    names: Names,
    violated: bool,
    /// The earliest time at which a deadline may expire.
    next_deadline_us: u64,
    last_step: u64,
}

impl Board {
    /// Creates a board that reports `properties` in the given order and refers to nodes by `names`.
    #[must_use]
    pub fn new(properties: &[Property], names: Names) -> Self {
        let entry = |&property: &Property| Entry { property, evidence: None, progress: Progress::Met };
        let entries = properties.iter().map(entry).collect();
        Self { entries, names, violated: false, next_deadline_us: u64::MAX, last_step: 0 }
    }

    /// Returns the nodes' display names.
    #[must_use]
    pub const fn names(&self) -> &Names {
        &self.names
    }

    /// Returns whether any property is violated.
    #[must_use]
    pub const fn violated(&self) -> bool {
        self.violated
    }

    /// Returns the evidence for a property, if there is any.
    #[must_use]
    pub fn evidence(&self, property: &Property) -> Option<&Evidence> {
        let entry = self.entries.iter().find(|entry| entry.property.id == property.id)?;
        Some(&entry.evidence.as_ref()?.evidence)
    }

    /// Returns the nodes and steps behind the evidence that [`Board::verdicts`] gives for a property at `now_us`.
    #[must_use]
    pub fn citations(&self, property: &Property, now_us: u64) -> Option<Citations> {
        let entry = self.entries.iter().find(|entry| entry.property.id == property.id)?;
        match &entry.evidence {
            Some(cited) => Some(cited.citations.clone()),
            None => Some(entry.overdue(self.moment(now_us))?.citations),
        }
    }

    /// Advances to a step and marks expired deadlines as violated.
    ///
    /// Call it at the start of every step. It normally costs one comparison.
    #[inline]
    pub fn observe(&mut self, at: At) {
        self.last_step = at.step;
        if at.time_us > self.next_deadline_us {
            self.expire(at);
        }
    }

    /// Records a violation of a safety property. Only the first violation is kept, and later ones do not call `reason`.
    pub fn violate(&mut self, property: &Property, at: At, reason: impl FnOnce(&Names) -> String) {
        self.violate_with(property, at, |names| Reason::new(reason(names)));
    }

    /// Like [`Board::violate`], with a [`Reason`] that cites nodes and steps.
    pub fn violate_with(&mut self, property: &Property, at: At, reason: impl FnOnce(&Names) -> Reason) {
        if self.begin_violation(property) {
            self.store_evidence(property, at, reason(&self.names.placeholders()));
        }
    }

    /// Records that a safety property failed outside the protocol's fault model, as explained by `why`.
    ///
    /// This is not a violation, and a later [`Board::violate`] overrides it.
    #[doc(alias = "waive")]
    pub fn concede(&mut self, property: &Property, at: At, why: &'static str, reason: impl FnOnce(&Names) -> String) {
        self.concede_with(property, at, why, |names| Reason::new(reason(names)));
    }

    /// Like [`Board::concede`], with a [`Reason`] that cites nodes and steps.
    pub fn concede_with(
        &mut self,
        property: &Property,
        at: At,
        why: &'static str,
        reason: impl FnOnce(&Names) -> Reason,
    ) {
        if self.lacks_evidence(property, Kind::Always) {
            self.store_concession(property, at, why, reason(&self.names.placeholders()));
        }
    }

    /// Marks a coverage property as seen. Only the first occurrence is kept, and later ones do not call `reason`.
    pub fn see(&mut self, property: &Property, at: At, reason: impl FnOnce(&Names) -> String) {
        if self.lacks_evidence(property, Kind::Sometimes) {
            self.store_evidence(property, at, Reason::new(reason(&self.names.placeholders())));
        }
    }

    /// Starts a deadline of `bound_us` for a liveness property, unless one is already running.
    ///
    /// Call it when the premise holds but the property does not. If the deadline passes, the reason is built from
    /// `premise` ("everything has been working") and `missing` ("keys are still on the move").
    pub fn wait(&mut self, property: &Property, at: At, bound_us: u64, premise: &'static str, missing: &'static str) {
        self.wait_for(property, at, bound_us, premise, missing, []);
    }

    /// Like [`Board::wait`], with citations: a missed deadline lists `nodes` as involved, and cites the step at which
    /// the wait began. `nodes` is only iterated when a wait begins, and nothing is allocated.
    pub fn wait_for(
        &mut self,
        property: &Property,
        at: At,
        bound_us: u64,
        premise: &'static str,
        missing: &'static str,
        nodes: impl IntoIterator<Item = NodeId>,
    ) {
        let entry = self.liveness_entry(property);
        if !matches!(entry.progress, Progress::Waiting { .. }) && entry.evidence.is_none() {
            let nodes = NodeBits::of(nodes);
            entry.progress =
                Progress::Waiting { since_us: at.time_us, bound_us, premise, missing, step: at.step, nodes };
            self.next_deadline_us = self.next_deadline_us.min(at.time_us.saturating_add(bound_us));
        }
    }

    /// Marks a liveness property as pending without starting a deadline.
    ///
    /// The oracle tracks the deadline itself, and reports progress in the verdict's basis.
    #[doc(alias = "pending")]
    pub fn lack(&mut self, property: &Property) {
        self.liveness_entry(property).progress = Progress::Pending;
    }

    /// Records that a liveness property missed a deadline tracked by the oracle. Only the first miss is kept, and later
    /// ones do not call `reason`.
    pub fn miss(&mut self, property: &Property, at: At, reason: impl FnOnce(&Names) -> String) {
        self.miss_with(property, at, |names| Reason::new(reason(names)));
    }

    /// Like [`Board::miss`], with a [`Reason`] that cites nodes and steps.
    pub fn miss_with(&mut self, property: &Property, at: At, reason: impl FnOnce(&Names) -> Reason) {
        if self.lacks_evidence(property, Kind::Eventually) {
            self.store_evidence(property, at, reason(&self.names.placeholders()));
        }
        self.violated = true;
    }

    /// Marks a liveness property as currently met and clears its deadline.
    pub fn meet(&mut self, property: &Property) {
        self.liveness_entry(property).progress = Progress::Met;
    }

    /// Suspends a liveness check because its premise does not hold, as explained by `why`.
    #[doc(alias = "suspend")]
    pub fn excuse(&mut self, property: &Property, why: &'static str) {
        self.liveness_entry(property).progress = Progress::Suspended(why);
    }

    /// Returns the reason that a property is excused or conceded, if any.
    #[must_use]
    pub fn suspension(&self, property: &Property) -> Option<&'static str> {
        let entry = self.entries.iter().find(|entry| entry.property.id == property.id)?;
        let missed = entry.property.kind == Kind::Eventually && entry.evidence.is_some();
        match entry.progress {
            Progress::Suspended(why) if !missed => Some(why),
            _ => None,
        }
    }

    /// Returns an [`At`] with the last observed step and `time_us`. The time must not be earlier than that step.
    #[must_use]
    pub const fn moment(&self, time_us: u64) -> At {
        At { step: self.last_step, time_us }
    }

    /// Returns the verdicts at `now_us`, in declaration order.
    ///
    /// `basis` describes what was checked ("2 terms checked") and may return an empty string. It is not called for
    /// liveness properties that are waiting, excused or violated.
    #[must_use]
    pub fn verdicts(&self, now_us: u64, basis: impl Fn(&Property) -> String) -> Vec<Verdict> {
        self.verdicts_with(now_us, &basis)
    }

    /// The body of [`Board::verdicts`], which all oracles share.
    fn verdicts_with(&self, now_us: u64, basis: &dyn Fn(&Property) -> String) -> Vec<Verdict> {
        let now = self.moment(now_us);
        let verdict = |entry: &Entry| {
            let property = entry.property;
            let evidence = match &entry.evidence {
                Some(cited) => Some(cited.evidence.clone()),
                None => entry.overdue(now).map(|cited| cited.evidence),
            };

            let (status, basis) = match (property.kind, &evidence, &entry.progress) {
                (Kind::Always, None, _) => (Status::Holds, basis(&property)),
                (Kind::Always, Some(_), Progress::Suspended(_)) => (Status::Pending, basis(&property)),
                (Kind::Always, Some(_), _) => (Status::Violated, basis(&property)),
                (Kind::Sometimes, None, _) => (Status::Unseen, basis(&property)),
                (Kind::Sometimes, Some(_), _) => (Status::Met, basis(&property)),
                (Kind::Eventually, Some(_), _) => (Status::Violated, String::new()),
                (Kind::Eventually, None, Progress::Met) => (Status::Met, basis(&property)),
                (Kind::Eventually, None, Progress::Pending) => (Status::Pending, basis(&property)),
                (Kind::Eventually, None, Progress::Suspended(why)) => (Status::Pending, (*why).to_owned()),
                (Kind::Eventually, None, Progress::Waiting { since_us, bound_us, .. }) => {
                    let waited_ms = now_us.saturating_sub(*since_us) / 1_000;
                    (Status::Pending, format!("waiting for {waited_ms} of {} ms", bound_us / 1_000))
                }
            };
            Verdict { property, status, evidence, basis }
        };

        self.entries.iter().map(verdict).collect()
    }

    /// Returns the status of one property at `now_us`.
    ///
    /// # Panics
    ///
    /// If the property was not passed to [`Board::new`].
    #[must_use]
    pub fn status(&self, property: &Property, now_us: u64) -> Status {
        let verdicts = self.verdicts(now_us, |_| String::new());
        let verdict = verdicts.iter().find(|verdict| verdict.property == *property);
        verdict.unwrap_or_else(|| panic!("{} was not declared", property.id)).status
    }

    /// Marks a safety property as violated, and returns whether it needs evidence.
    fn begin_violation(&mut self, property: &Property) -> bool {
        // A violation replaces the evidence of a concession.
        let entry = entry_mut(&mut self.entries, property);
        if matches!(entry.progress, Progress::Suspended(_)) {
            entry.progress = Progress::Met;
            entry.evidence = None;
        }

        self.violated = true;
        self.lacks_evidence(property, Kind::Always)
    }

    fn lacks_evidence(&mut self, property: &Property, kind: Kind) -> bool {
        debug_assert_eq!(property.kind, kind, "{}", property.id);
        entry_mut(&mut self.entries, property).evidence.is_none()
    }

    #[cold]
    fn store_evidence(&mut self, property: &Property, at: At, reason: Reason) {
        entry_mut(&mut self.entries, property).evidence = Some(Rc::new(CitedEvidence::new(at, reason)));
    }

    #[cold]
    fn store_concession(&mut self, property: &Property, at: At, why: &'static str, reason: Reason) {
        let text = format!("{}; {why}, so nothing is promised", reason.text);
        self.store_evidence(property, at, Reason { text, ..reason });
        entry_mut(&mut self.entries, property).progress = Progress::Suspended(why);
    }

    fn liveness_entry(&mut self, property: &Property) -> &mut Entry {
        debug_assert_eq!(property.kind, Kind::Eventually, "{}", property.id);
        entry_mut(&mut self.entries, property)
    }

    /// Records the expired deadlines as violations, and finds the next deadline.
    #[cold]
    fn expire(&mut self, at: At) {
        self.next_deadline_us = u64::MAX;
        for entry in &mut self.entries {
            if let Some(evidence) = entry.overdue(at) {
                entry.evidence.get_or_insert_with(|| Rc::new(evidence));
                entry.progress = Progress::Met;
                self.violated = true;
            }
            if let Progress::Waiting { since_us, bound_us, .. } = entry.progress {
                self.next_deadline_us = self.next_deadline_us.min(since_us.saturating_add(bound_us));
            }
        }
    }
}

fn entry_mut<'a>(entries: &'a mut [Entry], property: &Property) -> &'a mut Entry {
    let entry = entries.iter_mut().find(|entry| entry.property.id == property.id);
    entry.unwrap_or_else(|| panic!("{} was not declared", property.id))
}

#[cfg(test)]
mod tests {
    use crate::testing::at;

    use super::*;

    const SAFE: Property = Property::always("safe", "Safe", "Nothing bad happens");
    const LIVE: Property = Property::eventually("live", "Live", "Something good happens");
    const COVERED: Property = Property::sometimes("covered", "Covered", "A rare case occurs");

    fn board() -> Board {
        Board::new(&[SAFE, LIVE, COVERED], Names::servers(2))
    }

    fn statuses(board: &Board, now_us: u64) -> Vec<Status> {
        board.verdicts(now_us, |_| String::new()).iter().map(|verdict| verdict.status).collect()
    }

    #[test]
    fn only_the_first_evidence_is_kept() {
        let mut board = board();
        assert_eq!(statuses(&board, 0), [Status::Holds, Status::Met, Status::Unseen]);

        for time_us in [3_000, 5_000] {
            board.violate(&SAFE, at(time_us), |names| format!("{} at {time_us}", names.of(NodeId(1))));
            board.see(&COVERED, at(time_us), |_| format!("seen at {time_us}"));
        }

        assert_eq!(statuses(&board, 9_000), [Status::Violated, Status::Met, Status::Met]);
        let Evidence { step, time_us, reason, .. } = board.evidence(&SAFE).unwrap();
        assert_eq!((*step, *time_us, reason.as_str()), (3, 3_000, "n2 at 3000"));
        assert_eq!(board.evidence(&COVERED).unwrap().reason, "seen at 3000");
        assert!(board.violated());
    }

    #[test]
    fn seeing_a_coverage_property_is_not_a_violation() {
        let mut board = board();
        board.see(&COVERED, at(1), |_| String::new());
        assert!(!board.violated());
    }

    #[test]
    fn a_deadline_expires_at_the_first_query_or_step_after_its_bound() {
        let mut waiting = board();
        waiting.wait(&LIVE, at(1_000), 10_000, "the cluster has been healthy", "no response has arrived");
        waiting.wait(&LIVE, at(9_000), 10_000, "the cluster has been healthy", "no response has arrived");
        waiting.observe(at(11_000));
        assert_eq!(statuses(&waiting, 11_000)[1], Status::Pending);
        assert_eq!(waiting.verdicts(6_500, |_| "unused".into())[1].basis, "waiting for 5 of 10 ms");

        // A query between steps and an observed step give the same reason.
        let queried = waiting.verdicts(12_000, |_| String::new()).remove(1);
        waiting.observe(at(12_000));
        assert!(waiting.violated());
        let observed = waiting.verdicts(20_000, |_| String::new()).remove(1);
        assert_eq!((queried.status, observed.status), (Status::Violated, Status::Violated));
        let reason = "the cluster has been healthy since 1 ms, and 10 ms later no response has arrived";
        assert_eq!(queried.evidence, Some(At { step: 11, time_us: 12_000 }.evidence(reason.into())));
        assert_eq!(observed.evidence, Some(At { step: 12, time_us: 12_000 }.evidence(reason.into())));

        // Meeting the property later does not undo the violation.
        waiting.meet(&LIVE);
        assert_eq!(statuses(&waiting, 30_000)[1], Status::Violated);
    }

    #[test]
    fn a_deadline_restarts_after_the_property_is_met_or_excused() {
        for end in [Board::meet as fn(&mut Board, &Property), |board, property| board.excuse(property, "a link is cut")]
        {
            let mut board = board();
            board.wait(&LIVE, at(0), 10_000, "", "");
            end(&mut board, &LIVE);
            board.observe(at(50_000));

            board.wait(&LIVE, at(50_000), 10_000, "", "");
            board.observe(at(60_000));
            assert_eq!(statuses(&board, 60_000)[1], Status::Pending);
            assert_eq!(statuses(&board, 60_001)[1], Status::Violated);
        }

        let mut board = board();
        board.excuse(&LIVE, "a link is cut");
        let verdict = board.verdicts(1 << 60, |_| String::new()).remove(1);
        assert_eq!((verdict.status, verdict.basis.as_str()), (Status::Pending, "a link is cut"));
    }

    #[test]
    fn a_deadline_tracked_by_the_oracle_stays_pending_until_the_oracle_reports_a_miss() {
        let mut board = board();
        board.lack(&LIVE);
        let verdict = board.verdicts(1 << 60, |_| "1 of 2 delivered".into()).remove(1);
        assert_eq!((verdict.status, verdict.basis.as_str()), (Status::Pending, "1 of 2 delivered"));
        board.observe(at(5_000));
        assert!(!board.violated());

        for late in [5_000, 6_000] {
            board.miss(&LIVE, at(late), |names| format!("{} is late at {late}", names.of(NodeId(1))));
        }
        board.meet(&LIVE);
        let verdict = board.verdicts(9_000, |_| "unused".into()).remove(1);
        assert_eq!((verdict.status, verdict.basis.as_str(), board.violated()), (Status::Violated, "", true));
        let reason = format!("{} is late at 5000", crate::template::node("n2"));
        assert_eq!(verdict.evidence, Some(At { step: 5, time_us: 5_000 }.evidence(reason)));
    }

    #[test]
    fn a_concession_is_not_a_violation_and_a_violation_overrides_it() {
        let mut board = board();
        board.concede(&SAFE, at(3_000), "links were cut", |names| format!("{} is not safe", names.of(NodeId(0))));
        assert_eq!((statuses(&board, 4_000)[0], board.violated()), (Status::Pending, false));
        let conceded = format!("{} is not safe; links were cut, so nothing is promised", crate::template::node("n1"));
        assert_eq!(board.evidence(&SAFE), Some(&At { step: 3, time_us: 3_000 }.evidence(conceded)));

        board.violate(&SAFE, at(5_000), |_| "with all links up".into());
        board.violate(&SAFE, at(6_000), |_| "again".into());
        assert_eq!((statuses(&board, 7_000)[0], board.violated()), (Status::Violated, true));
        assert_eq!(board.evidence(&SAFE).unwrap().reason, "with all links up");

        board.concede(&SAFE, at(8_000), "links were cut", |_| "once more".into());
        assert_eq!(statuses(&board, 9_000)[0], Status::Violated, "a concession does not undo a violation");
    }

    #[test]
    fn only_an_excused_or_conceded_property_is_suspended() {
        let mut board = board();
        board.wait(&LIVE, at(0), 10_000, "", "");
        assert_eq!([SAFE, LIVE, COVERED].map(|property| board.suspension(&property)), [None; 3]);

        board.excuse(&LIVE, "a link is cut");
        board.concede(&SAFE, at(1_000), "a clock drifts", |_| String::new());
        assert_eq!(
            [SAFE, LIVE].map(|property| board.suspension(&property)),
            ["a clock drifts", "a link is cut"].map(Some)
        );

        board.violate(&SAFE, at(2_000), |_| String::new());
        board.miss(&LIVE, at(2_000), |_| String::new());
        assert_eq!([SAFE, LIVE].map(|property| board.suspension(&property)), [None; 2]);
    }

    #[test]
    fn citations_come_from_the_first_violation() {
        let [n1, n2] = [0, 1].map(NodeId);
        let mut board = board();
        assert_eq!(board.citations(&SAFE, 0), None);

        board.concede_with(&SAFE, at(3_000), "links were cut", |_| Reason::new("conceded").blames([n1]));
        let first = Reason::new("first").blames([n2]).involves([n1]).cites([2]);
        board.violate_with(&SAFE, at(5_000), |_| first.clone());
        board.violate_with(&SAFE, at(6_000), |_| unreachable!("only the first reason is built"));

        assert_eq!(board.citations(&SAFE, 9_000).as_ref(), Some(first.citations()));
        assert_eq!(board.evidence(&SAFE).unwrap().reason, "first");
    }

    #[test]
    fn a_missed_deadline_cites_its_nodes_and_the_start_of_the_wait() {
        let mut board = board();
        board.wait_for(&LIVE, at(2_000), 10_000, "", "", [NodeId(1)]);
        board.wait_for(&LIVE, at(3_000), 10_000, "", "", [NodeId(0)]);
        assert_eq!(board.citations(&LIVE, 12_000), None);

        let expected = Some(Citations { at_fault: vec![], involved: vec![NodeId(1)], steps: vec![2] });
        assert_eq!(board.citations(&LIVE, 12_001), expected, "between steps");
        board.observe(at(13_000));
        assert_eq!(board.citations(&LIVE, 13_000), expected, "after a step");
    }

    #[test]
    fn a_clone_is_independent_of_the_original() {
        let mut board = board();
        let before = board.clone();
        board.violate(&SAFE, at(1), |_| String::new());
        assert!(board.violated() && !before.violated() && before.evidence(&SAFE).is_none());
    }
}
