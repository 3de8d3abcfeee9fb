//! The timeline of a run: leadership periods, commands, violations and branches.

use std::sync::Arc;

/// Formats a time for a label: `5.642 s`.
#[must_use]
pub fn seconds(time_us: u64) -> String {
    format!("{}.{:03} s", time_us / 1_000_000, time_us / 1_000 % 1_000)
}

/// The timeline of the current branch, including its future as far as that has been simulated.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Strip {
    /// The periods in which a node held or sought a role, ordered by start.
    pub bands: Vec<Band>,
    /// Commands and violations, ordered by time.
    pub marks: Arc<[Mark]>,
    /// The start and end of each node pause, in µs. The end is `None` if no resume is scheduled.
    pub pauses_us: Vec<(u64, Option<u64>)>,
    /// All branches, in order of creation.
    pub branches: Vec<Branch>,
}

/// The kind of a [`Band`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BandKind {
    /// A node holds a role, such as leader or lock owner.
    Holder,
    /// A node seeks that role, as a candidate does.
    Contender,
    /// Old bands that were merged, because there were too many to keep.
    Merged,
}

/// A period in which a node held or sought a role.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Band {
    /// The kind.
    pub kind: BandKind,
    /// The label: "n1 · term 1".
    pub label: String,
    /// The label for a narrow band: "n1".
    pub short: String,
    /// The hue of the band's number, such as its term.
    pub hue: Option<u32>,
    /// The lane, counted from 0. Overlapping bands of one kind are in different lanes.
    pub lane: u32,
    /// The number of lanes in this band's cluster: the bands that overlap it, directly or transitively.
    pub lanes: u32,
    /// The step at which the band starts.
    pub from_step: u64,
    /// The start time, in µs.
    pub from_us: u64,
    /// The step and the time, in µs, at which the band ends, or `None` while it is open.
    pub to: Option<(u64, u64)>,
}

impl Band {
    /// Whether the band includes a time. An open band is taken to end at `end_us`.
    #[must_use]
    pub fn covers(&self, at_us: u64, end_us: u64) -> bool {
        (self.from_us..=self.to.map_or(end_us, |(_, to_us)| to_us)).contains(&at_us)
    }
}

/// The kind of a [`Mark`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum MarkKind {
    /// A fault was injected.
    Fault,
    /// A fault was repaired.
    Repair,
    /// A request was made, or a setting changed.
    Request,
    /// A property was violated.
    Violation,
}

/// A command or a violation on the timeline.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mark {
    /// The kind.
    pub kind: MarkKind,
    /// A label of one or two words.
    pub short: String,
    /// The full description.
    pub text: String,
    /// The first step after which the event is visible, or `None` while it is only scheduled.
    pub step: Option<u64>,
    /// The time, in µs.
    pub at_us: u64,
}

/// A branch of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Branch {
    /// The branch's letter.
    pub id: String,
    /// The branch that this one forked from.
    pub parent: Option<String>,
    /// The time of the fork, in µs.
    pub at_us: u64,
    /// The time up to which the branch has been simulated, in µs.
    pub explored_us: u64,
    /// Whether this is the current branch.
    pub shown: bool,
    /// A command that this branch has and its parent lacks: "cut n3 off". The root is compared with its first child.
    pub name: String,
    /// The times of the commands given after the fork, in µs.
    pub marks_us: Vec<u64>,
}

/// The kinds of event that the user can jump to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum JumpKind {
    /// The start of a band: a node seeks a role, or takes it without seeking it first.
    Role,
    /// A fault.
    Fault,
    /// A violation.
    Violation,
    /// Any mark, and the start or end of any band.
    Any,
}

/// The destination of a jump.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Target {
    /// The time, in µs.
    pub at_us: u64,
    /// The first step after which the event is visible, or `None` while it is only scheduled.
    pub step: Option<u64>,
}

impl Strip {
    /// Returns the last target before `now`, which is a time in µs and a step.
    #[must_use]
    pub fn before(&self, kind: JumpKind, now: (u64, u64)) -> Option<Target> {
        self.targets(kind).filter(|target| Self::compare(target, now).is_lt()).max()
    }

    /// Returns the first target after `now`, which is a time in µs and a step.
    #[must_use]
    pub fn after(&self, kind: JumpKind, now: (u64, u64)) -> Option<Target> {
        self.targets(kind).filter(|target| Self::compare(target, now).is_gt()).min()
    }

    fn compare(target: &Target, (now_us, now_step): (u64, u64)) -> std::cmp::Ordering {
        match target.step {
            Some(step) => step.cmp(&now_step),
            // A command that is scheduled for the current time applies at the next step.
            None if target.at_us == now_us => std::cmp::Ordering::Greater,
            None => target.at_us.cmp(&now_us),
        }
    }

    fn targets(&self, kind: JumpKind) -> impl Iterator<Item = Target> {
        let any = kind == JumpKind::Any;
        let bands = self.bands.iter().flat_map(move |band| {
            let starts = any || (kind == JumpKind::Role && self.starts_role_change(band));
            let from = starts.then_some((band.from_step, band.from_us));
            let to = if any { band.to } else { None };
            from.into_iter().chain(to).map(|(step, at_us)| Target { at_us, step: Some(step) })
        });

        let marks = self.marks.iter().filter(move |mark| match kind {
            JumpKind::Any => true,
            JumpKind::Role => false,
            JumpKind::Fault => mark.kind == MarkKind::Fault,
            JumpKind::Violation => mark.kind == MarkKind::Violation,
        });
        bands.chain(marks.map(|mark| Target { at_us: mark.at_us, step: mark.step }))
    }

    /// Whether a band starts a change of roles. A contender's band always does. A holder's band does unless it starts
    /// exactly where a contender's band ends.
    fn starts_role_change(&self, band: &Band) -> bool {
        match band.kind {
            BandKind::Contender => true,
            BandKind::Holder => !self
                .bands
                .iter()
                .any(|other| other.kind == BandKind::Contender && other.to == Some((band.from_step, band.from_us))),
            BandKind::Merged => false,
        }
    }
}

/// Gives each band the lowest lane that is free at its start. Contenders' bands have separate lanes from the other
/// bands. `bands` must be ordered by start. Appending a band never moves an earlier band to another lane.
pub fn assign_lanes(bands: &mut [Band]) {
    for seeking in [false, true] {
        // The current cluster of overlapping bands, and the end step of each lane's last band (`None` while open).
        let mut cluster: Vec<usize> = Vec::new();
        let mut ends: Vec<Option<u64>> = Vec::new();

        for index in 0..bands.len() {
            if (bands[index].kind == BandKind::Contender) != seeking {
                continue;
            }

            let from_step = bands[index].from_step;
            let is_free = |end: &Option<u64>| end.is_some_and(|end| end <= from_step);
            if ends.iter().all(is_free) {
                cluster.clear();
                ends.clear();
            }

            let lane = ends.iter().position(is_free).unwrap_or_else(|| {
                ends.push(None);
                ends.len() - 1
            });
            ends[lane] = bands[index].to.map(|(step, _)| step);
            bands[index].lane = lane as u32;

            cluster.push(index);
            for &member in &cluster {
                bands[member].lanes = ends.len() as u32;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn band(kind: BandKind, from_step: u64, to_step: Option<u64>) -> Band {
        let to = to_step.map(|step| (step, step * 1_000));
        Band {
            kind,
            label: String::new(),
            short: String::new(),
            hue: None,
            lane: 9,
            lanes: 9,
            from_step,
            from_us: from_step * 1_000,
            to,
        }
    }

    fn mark(kind: MarkKind, step: Option<u64>, at_us: u64) -> Mark {
        Mark { kind, short: String::new(), text: String::new(), step, at_us }
    }

    #[test]
    fn bands_that_overlap_are_in_different_lanes() {
        let mut bands = [
            band(BandKind::Contender, 1, Some(3)),
            band(BandKind::Holder, 3, Some(5)),
            band(BandKind::Holder, 5, None),
            band(BandKind::Contender, 5, Some(8)),
            band(BandKind::Contender, 6, Some(7)),
            band(BandKind::Holder, 8, None),
        ];

        assign_lanes(&mut bands);

        let lanes = bands.map(|band| (band.lane, band.lanes));
        assert_eq!(lanes, [(0, 1), (0, 1), (0, 2), (0, 2), (1, 2), (1, 2)]);
    }

    #[test]
    fn a_jump_finds_the_nearest_target_in_each_direction() {
        let strip = Strip {
            bands: vec![
                band(BandKind::Contender, 10, Some(14)),
                band(BandKind::Holder, 14, Some(30)),
                // No election precedes this band.
                band(BandKind::Holder, 40, None),
            ],
            marks: Arc::new([
                mark(MarkKind::Fault, Some(20), 20_000),
                mark(MarkKind::Violation, Some(35), 35_000),
                mark(MarkKind::Fault, None, 90_000),
            ]),
            ..Strip::default()
        };
        let step = |target: Option<Target>| target.map(|target| target.step);
        let at = |step: u64| (step * 1_000, step);

        assert_eq!(step(strip.after(JumpKind::Role, at(0))), Some(Some(10)));
        assert_eq!(step(strip.after(JumpKind::Role, at(10))), Some(Some(40)));
        assert_eq!(step(strip.before(JumpKind::Role, at(10))), None);
        assert_eq!(step(strip.before(JumpKind::Role, at(50))), Some(Some(40)));
        assert_eq!(step(strip.after(JumpKind::Fault, at(20))), Some(None));
        assert_eq!(step(strip.before(JumpKind::Violation, at(40))), Some(Some(35)));
        assert_eq!(step(strip.after(JumpKind::Any, at(14))), Some(Some(20)));
        assert_eq!(step(strip.before(JumpKind::Any, at(35))), Some(Some(30)));

        // A command that is scheduled for the current time is still ahead.
        assert_eq!(step(strip.after(JumpKind::Fault, (90_000, 60))), Some(None));
    }
}
