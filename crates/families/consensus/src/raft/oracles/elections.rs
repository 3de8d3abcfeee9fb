//! Election Safety, one vote per term, and split votes.

use check::{Board, Property, Reason};
use sim::{Map, NodeId, Record, World};

use super::{At, Note, Raft, Term, count_of};
use crate::raft::{Members, Msg, Refusal};

/// At most one leader in a term (Figure 3, "Election Safety").
pub const ELECTION_SAFETY: Property =
    Property::always("election-safety", "Election Safety", "At most one leader per term");

/// A server votes at most once in a term, whether or not it crashes in between (§5.2).
pub const ONE_VOTE_PER_TERM: Property =
    Property::always("one-vote-per-term", "One Vote per Term", "At most one vote per server and term");

/// An election ends without a leader because the votes were split (§5.2): a server refused one
/// candidate because another had its vote, and neither got a majority.
pub const SPLIT_VOTE: Property =
    Property::sometimes("split-vote", "Split Vote", "Two candidates divide a term's votes");

/// One term's election.
#[derive(Clone, Debug, Default)]
struct Election {
    /// The candidates, and the configuration by which each needs its votes.
    candidates: Map<NodeId, Members>,
    /// A server refused one of them because its vote was another's.
    contested: bool,
    leader: Option<(NodeId, u64)>,
}

/// The latest terms that are remembered: nobody goes back further, as who restarts has its term on disk.
const TERMS_KEPT: usize = 256;

/// The state of the oracles about elections. Its maps grow with the run, at or near their ends, up to a bound.
#[derive(Clone, Debug, Default)]
pub(super) struct Elections {
    elections: Map<Term, Election>,
    votes: Map<(Term, NodeId), (NodeId, u64)>,
    /// What is forgotten counts as well: terms, candidates, leaders, votes.
    terms: u64,
    started: u64,
    led: u64,
    voted: u64,
}

impl Elections {
    pub(super) fn leaders(&self) -> impl Iterator<Item = (Term, NodeId)> {
        self.elections.iter().filter_map(|(&term, election)| election.leader.map(|(leader, _)| (term, leader)))
    }

    pub(super) const fn started(&self) -> u64 {
        self.started
    }

    pub(super) const fn led(&self) -> u64 {
        self.led
    }

    fn is_forgotten(&self, term: Term) -> bool {
        self.elections.len() >= TERMS_KEPT && self.elections.first_key_value().is_some_and(|(&oldest, _)| term < oldest)
    }

    /// What is known of a term, which may be new. The oldest make room.
    fn election(&mut self, term: Term) -> &mut Election {
        if !self.elections.contains_key(&term) {
            self.terms += 1;
            if self.elections.len() >= TERMS_KEPT
                && let Some((oldest, _)) = self.elections.pop_first()
            {
                self.votes.retain(|(term, _), _| *term > oldest);
            }
        }
        self.elections.entry(term).or_default()
    }

    /// Looks at the votes that leave in a step, and at the messages that only a leader sends.
    pub(super) fn sent(&mut self, board: &mut Board, at: At, record: &Record<Raft>, world: &World<Raft>) {
        for (id, msg) in record.sent(world) {
            match *msg {
                // Asking for votes is voting for oneself, unless the vote is somebody else's.
                Msg::RequestVote { term, .. } => {
                    let server = world.node(id.from).and_then(Raft::server).filter(|server| server.term == term);
                    if server.is_none_or(|server| server.voted_for == Some(id.from)) {
                        self.on_vote(board, at, id.from, term, id.from);
                    }
                }
                Msg::RequestVoteReply { term, granted: true } => self.on_vote(board, at, id.from, term, id.to),
                Msg::AppendEntries { term, .. } | Msg::InstallSnapshot { term, .. } if !self.is_forgotten(term) => {
                    self.on_leader(board, at, id.from, term);
                }
                _ => {}
            }
        }
    }

    pub(super) fn noted(&mut self, board: &mut Board, at: At, node: NodeId, note: &Note, world: &World<Raft>) {
        match note {
            Note::BecameCandidate { term } => {
                let server = world.node(node).and_then(Raft::server);
                let members = server.map(|server| server.log.members().clone()).unwrap_or_default();
                self.on_candidate(board, at, node, *term, members);
            }
            Note::RefusedVote { term, why: Refusal::VotedFor(_), pre: false, .. } => self.on_contested(*term),
            Note::BecameLeader { term, .. } => self.on_leader(board, at, node, *term),
            _ => {}
        }
    }

    fn on_contested(&mut self, term: Term) {
        self.election(term).contested = true;
    }

    /// Whether enough of these members voted for a candidate.
    fn has_votes(&self, candidate: NodeId, term: Term, members: &Members) -> bool {
        members.quorum().agrees(|voter| self.votes.get(&(term, voter)).is_some_and(|(other, _)| *other == candidate))
    }

    /// Whether a known candidate has too few votes for its configuration.
    fn lacks_majority(&self, candidate: NodeId, term: Term) -> bool {
        let members = self.elections.get(&term).and_then(|election| election.candidates.get(&candidate));
        members.is_some_and(|members| !self.has_votes(candidate, term, members))
    }

    /// A candidate that needs the votes of these members.
    fn on_candidate(&mut self, board: &mut Board, at: At, node: NodeId, term: Term, members: Members) {
        if let Some((&before, election)) = self.elections.range(..term).next_back()
            && election.leader.is_none()
            && election.contested
            && election.candidates.len() > 1
            && !election.candidates.iter().any(|(&node, members)| self.has_votes(node, before, members))
        {
            board.see(&SPLIT_VOTE, at, |names| {
                let candidates: Vec<_> = election.candidates.keys().map(|&node| names.of(node)).collect();
                format!("term {before} ends without a leader: its votes were split among {}", candidates.join(", "))
            });
        }
        let new = self.election(term).candidates.insert(node, members).is_none();
        self.started += u64::from(new);
    }

    fn on_leader(&mut self, board: &mut Board, at: At, node: NodeId, term: Term) {
        let election = self.election(term);
        match election.leader {
            None => {
                election.leader = Some((node, at.step));
                self.led += 1;
            }
            Some((other, step)) if other != node => {
                // Only a server's first vote is recorded, so after a double vote the tallies prove nothing.
                let tallies_hold = board.evidence(&ONE_VOTE_PER_TERM).is_none();
                board.violate_with(&ELECTION_SAFETY, at, |names| {
                    let (second, first) = (names.of(node), names.of(other));
                    let unelected = |&leader: &NodeId| tallies_hold && self.lacks_majority(leader, term);
                    Reason::new(format!(
                        "{second} becomes leader of term {term}, which {first} has led since step {step}"
                    ))
                    .involves([node, other])
                    .blames([node, other].into_iter().filter(unelected))
                    .cites([step])
                });
            }
            Some(_) => {}
        }
    }

    fn on_vote(&mut self, board: &mut Board, at: At, voter: NodeId, term: Term, candidate: NodeId) {
        match self.votes.get(&(term, voter)) {
            None => {
                self.votes.insert((term, voter), (candidate, at.step));
                self.voted += 1;
            }
            Some(&(other, step)) if other != candidate => {
                board.violate_with(&ONE_VOTE_PER_TERM, at, |names| {
                    let [who, second, first] = [voter, candidate, other].map(|node| names.of(node));
                    Reason::new(format!(
                        "{who} votes for {second} in term {term}, but its vote went to {first} at step {step}"
                    ))
                    .blames([voter])
                    .involves([candidate, other])
                    .cites([step])
                });
            }
            Some(_) => {}
        }
    }

    pub(super) fn terms_basis(&self) -> String {
        count_of(self.terms, ("term", "terms"), "checked")
    }

    pub(super) fn votes_basis(&self) -> String {
        count_of(self.voted, ("vote", "votes"), "checked")
    }
}

#[cfg(test)]
mod tests {
    use super::super::some_board;
    use super::*;
    use check::{Names, Status};
    use sim::Set;

    const AT: At = At { step: 9, time_us: 9_000 };
    const N1: NodeId = NodeId(0);
    const N2: NodeId = NodeId(1);
    const N3: NodeId = NodeId(2);

    /// Of whom two are a majority.
    fn three() -> Members {
        Set::from([N1, N2, N3]).into()
    }

    #[test]
    fn two_leaders_in_one_term_are_rejected() {
        let (mut elections, mut board) = (Elections::default(), some_board());
        elections.on_leader(&mut board, AT, N1, 1);
        elections.on_leader(&mut board, AT, N2, 2);
        assert_eq!(board.status(&ELECTION_SAFETY, 0), Status::Holds);
        elections.on_leader(&mut board, AT, N3, 2);
        assert_eq!(board.status(&ELECTION_SAFETY, 0), Status::Violated);
        assert!(board.violated());
    }

    #[test]
    fn a_server_that_was_added_is_called_as_everywhere() {
        let names = Names::servers_and_clients(5, 2);
        let (mut elections, mut board) =
            (Elections::default(), Board::new(&[ELECTION_SAFETY, ONE_VOTE_PER_TERM], names));
        elections.on_leader(&mut board, AT, N1, 1);
        elections.on_leader(&mut board, AT, NodeId(7), 1);
        let reason = &board.evidence(&ELECTION_SAFETY).unwrap().reason;
        assert_eq!(reason, "n6 becomes leader of term 1, which n1 has led since step 9");
    }

    #[test]
    fn old_terms_are_forgotten_but_counted() {
        let (mut elections, mut board) = (Elections::default(), some_board());
        for term in 1..=1_000 {
            elections.on_candidate(&mut board, AT, N1, term, three());
            elections.on_vote(&mut board, AT, N1, term, N1);
            elections.on_leader(&mut board, AT, N1, term);
        }
        assert_eq!((elections.started(), elections.led(), elections.leaders().count()), (1_000, 1_000, TERMS_KEPT));
        assert!(elections.votes.len() <= TERMS_KEPT && elections.votes_basis() == "1000 votes checked");
        elections.on_leader(&mut board, AT, N2, 800);
        assert_eq!(board.status(&ELECTION_SAFETY, 0), Status::Violated);
    }

    #[test]
    fn two_votes_in_one_term_are_rejected() {
        let (mut elections, mut board) = (Elections::default(), some_board());
        elections.on_vote(&mut board, AT, N1, 1, N2);
        elections.on_vote(&mut board, AT, N1, 1, N2);
        elections.on_vote(&mut board, AT, N1, 2, N3);
        assert_eq!(board.status(&ONE_VOTE_PER_TERM, 0), Status::Holds);
        elections.on_vote(&mut board, AT, N1, 2, N1);
        assert_eq!(board.status(&ONE_VOTE_PER_TERM, 0), Status::Violated);
        let cited = board.citations(&ONE_VOTE_PER_TERM, 0).unwrap();
        assert_eq!((cited.at_fault, cited.involved, cited.steps), (vec![N1], vec![N3], vec![AT.step]));
    }

    #[test]
    fn of_two_leaders_the_one_without_a_majority_is_blamed() {
        let (mut elections, mut board) = (Elections::default(), some_board());
        for node in [N1, N2] {
            elections.on_candidate(&mut board, AT, node, 1, three());
            elections.on_vote(&mut board, AT, node, 1, node);
        }
        elections.on_vote(&mut board, AT, N3, 1, N2);
        elections.on_leader(&mut board, AT, N1, 1);
        elections.on_leader(&mut board, AT, N2, 1);
        let cited = board.citations(&ELECTION_SAFETY, 0).unwrap();
        assert_eq!((cited.at_fault, cited.involved), (vec![N1], vec![N2]));
    }

    /// Two candidates of term 1, each with its own vote, and then one of term 2.
    fn two_candidates(between: impl FnOnce(&mut Elections, &mut Board)) -> Status {
        let (mut elections, mut board) = (Elections::default(), some_board());
        for node in [N1, N2] {
            elections.on_candidate(&mut board, AT, node, 1, three());
            elections.on_vote(&mut board, AT, node, 1, node);
        }
        between(&mut elections, &mut board);
        assert_eq!(board.status(&SPLIT_VOTE, 0), Status::Unseen);
        elections.on_candidate(&mut board, AT, N1, 2, three());
        board.status(&SPLIT_VOTE, 0)
    }

    #[test]
    fn a_split_vote_is_seen_when_the_next_term_begins() {
        assert_eq!(two_candidates(|elections, _| elections.on_contested(1)), Status::Met);
    }

    #[test]
    fn candidates_whose_requests_nobody_gets_divide_no_votes() {
        assert_eq!(two_candidates(|_, _| {}), Status::Unseen);
    }

    #[test]
    fn a_candidate_that_fails_with_a_majority_has_split_no_votes() {
        let crashes = |elections: &mut Elections, board: &mut Board| {
            elections.on_vote(board, AT, N3, 1, N1);
            elections.on_contested(1);
        };
        assert_eq!(two_candidates(crashes), Status::Unseen);
    }

    #[test]
    fn a_majority_of_the_new_members_alone_elects_nobody() {
        let story = |members: Members| {
            let (mut elections, mut board) = (Elections::default(), some_board());
            for (node, term) in [(N1, 1), (N2, 1), (N1, 2)] {
                elections.on_vote(&mut board, AT, node, term, node);
                elections.on_vote(&mut board, AT, N3, term, N1);
                elections.on_contested(term);
                elections.on_candidate(&mut board, AT, node, term, members.clone());
            }
            board.status(&SPLIT_VOTE, 0)
        };
        assert_eq!(story(three()), Status::Unseen);
        assert_eq!(story(Members::joint(&[N1, N2].into(), &[N1, N3].into())), Status::Met);
    }

    #[test]
    fn a_term_with_one_candidate_is_no_split_vote() {
        let (mut elections, mut board) = (Elections::default(), some_board());
        elections.on_candidate(&mut board, AT, N1, 1, three());
        elections.on_candidate(&mut board, AT, N1, 2, three());
        elections.on_candidate(&mut board, AT, N2, 2, three());
        elections.on_leader(&mut board, AT, N2, 2);
        elections.on_candidate(&mut board, AT, N1, 3, three());
        assert_eq!(board.status(&SPLIT_VOTE, 0), Status::Unseen);
    }
}
