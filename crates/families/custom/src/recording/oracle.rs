//! Reports the verdict that the test reached, at the moments of its anomalies. It checks nothing itself.

use std::rc::Rc;

use check::{At, Board, Names, Oracle, Property, Reason};
use sim::{Command, Event, Map, NodeId, Observer, Record, World};

use super::{Anomaly, Node, Note, Phase, Recording};

const CLAIM: &str = "netsplit test checked the whole history, and found no such anomaly up to this moment";

const NO_ANOMALY: Property = Property::always("no-anomaly", "No Anomaly", CLAIM);

/// Returns a property for each anomaly, or one for the whole test if it has none. Their names are never freed.
pub(super) fn properties(recording: &Recording) -> Rc<[Property]> {
    let property = |anomaly: &Anomaly| Property::always(anomaly.kind.clone().leak(), name(&anomaly.kind).leak(), CLAIM);
    if recording.anomalies.is_empty() {
        [NO_ANOMALY].into()
    } else {
        recording.anomalies.iter().map(property).collect()
    }
}

/// Names the property that an anomaly violates: "No Wrong Echo".
fn name(kind: &str) -> String {
    let noun = match kind {
        "not-linearizable" => return "Linearizability".into(),
        "never-succeeds" => return "Progress".into(),
        "unavailable" => return "Availability".into(),
        "lost" => "lost-value",
        "unexpected" => "unexpected-value",
        "unseen" => "unseen-message",
        "duplicate" => "duplicate-message",
        "setup-failed" => "failed-setup",
        "node-exited" => "node-exit",
        "node-hung" => "hung-node",
        // Adya's phenomena.
        _ if kind.starts_with('G') => return format!("No {kind}"),
        _ => kind,
    };
    let mut name = "No".to_owned();
    for word in noun.split('-') {
        let mut letters = word.chars();
        name.push(' ');
        name.extend(letters.next().map(|first| first.to_ascii_uppercase()).into_iter().chain(letters));
    }
    name
}

#[derive(Clone, Debug)]
pub(super) struct RecordedVerdict {
    board: Board,
    properties: Rc<[Property]>,
    /// The step of each client's latest request, and the node that it went to.
    requests: Map<NodeId, (u64, NodeId)>,
    /// The same for its latest operation that has ended.
    ended: Map<NodeId, (u64, NodeId)>,
    /// The step of each call that an anomaly is about, and that of the partition at its time.
    cited: Map<usize, [Option<u64>; 2]>,
    partition_step: Option<u64>,
}

impl RecordedVerdict {
    pub fn new(recording: &Recording, properties: Rc<[Property]>, names: Names) -> Self {
        let mut board = Board::new(&properties, names);
        if let Some(why) = &recording.inconclusive
            && recording.anomalies.is_empty()
        {
            board.concede(&NO_ANOMALY, At { step: 0, time_us: 0 }, "the verdict is unknown", |_| why.clone());
        }
        Self { board, properties, requests: Map::new(), ended: Map::new(), cited: Map::new(), partition_step: None }
    }
}

impl Observer<Node> for RecordedVerdict {
    fn observe(&mut self, record: &Record<Node>, _: &World<Node>) {
        let at = At::of(record);
        self.board.observe(at);
        if let Event::Command(command) = &record.event {
            self.partition_step = if matches!(command, Command::HealAll) { None } else { Some(at.step) };
        }
        for (node, note) in record.noted() {
            if let Note::Called(item) = note
                && item.recording.anomalies.iter().any(|anomaly| anomaly.calls.contains(&item.index))
            {
                self.cited.insert(item.index, [Some(at.step), self.partition_step]);
            }
            match note {
                Note::Called(item) if item.call().phase == Phase::Invoked => {
                    self.requests.insert(node, (at.step, item.call().server));
                }
                Note::Called(_) => self.ended.extend(self.requests.get(&node).map(|&request| (node, request))),
                Note::Reported(item) => {
                    let request = self.ended.get(&node).or(self.requests.get(&node));
                    let Anomaly { witness, calls, .. } = &item.recording.anomalies[item.index];
                    let earlier = calls.iter().filter_map(|call| self.cited.get(call)).flatten().flatten().copied();
                    let reason = Reason::new(witness.join("; "))
                        .blames(request.map(|&(_, server)| server))
                        .involves([node])
                        .cites(earlier.chain(request.map(|&(step, _)| step)));
                    self.board.violate_with(&self.properties[item.index], at, |_| reason);
                }
                Note::Logged(_) | Note::Sent(_) => {}
            }
        }
    }
}

impl Oracle<Node> for RecordedVerdict {
    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }

    fn basis(&self, _property: &Property, _now_us: u64) -> String {
        "as recorded".into()
    }
}
