//! Election Safety, one vote per term, and split votes.

use check::{Board, Property, Reason};
use sim::{Map, NodeId, Record, World};

use super::{At, Note, Raft, Term, count_of};
use crate::raft::{AppendEntries, Members, Msg, VoteRefusal};

/// Each term has at most one leader (Figure 3, "Election Safety").
pub const ELECTION_SAFETY: Property =
    Property::always("election-safety", "Election Safety", "At most one leader per term");

/// A server votes at most once in a term, whether or not it crashes in between (§5.2).
pub const ONE_VOTE_PER_TERM: Property =
    Property::always("one-vote-per-term", "One Vote per Term", "At most one vote per server and term");

/// An election ends without a leader because the votes were split (§5.2): a server refused one candidate because it had
/// voted for another, and no candidate got a majority.
pub const SPLIT_VOTE: Property =
    Property::sometimes("split-vote", "Split Vote", "Two candidates divide a term's votes");

/// One term's election.
#[derive(Clone, Debug, Default)]
struct Election {
    /// The candidates, each with the configuration in which it needs a majority.
    candidates: Map<NodeId, Members>,
    /// Whether a server refused a candidate because it had voted for another.
    contested: bool,
    /// The winner, and the step at which it was first seen leading.
    leader: Option<(NodeId, u64)>,
}

/// The number of recent terms that are kept. A server's term survives a restart, so no server returns to an older term.
const TERMS_KEPT: usize = 256;

/// The state of the election oracles. Its size is bounded by `TERMS_KEPT`.
#[derive(Clone, Debug, Default)]
pub(super) struct Elections {
    elections: Map<Term, Election>,
    /// The candidate and the step of each vote, by term and voter.
    votes: Map<(Term, NodeId), (NodeId, u64)>,

    // Totals, which include the forgotten terms.
    term_count: u64,
    candidate_count: u64,
    leader_count: u64,
    vote_count: u64,
}

impl Elections {
    pub(super) fn leaders(&self) -> impl Iterator<Item = (Term, NodeId)> {
        self.elections.iter().filter_map(|(&term, election)| election.leader.map(|(leader, _)| (term, leader)))
    }

    pub(super) const fn candidate_count(&self) -> u64 {
        self.candidate_count
    }

    pub(super) const fn leader_count(&self) -> u64 {
        self.leader_count
    }

    fn is_forgotten(&self, term: Term) -> bool {
        self.elections.len() >= TERMS_KEPT && self.elections.first_key_value().is_some_and(|(&oldest, _)| term < oldest)
    }

    /// Returns a term's election, and creates it if it is new. The oldest term is dropped to make room.
    fn election(&mut self, term: Term) -> &mut Election {
        if !self.elections.contains_key(&term) {
            self.term_count += 1;
            if self.elections.len() >= TERMS_KEPT
                && let Some((oldest, _)) = self.elections.pop_first()
            {
                self.votes.retain(|(term, _), _| *term > oldest);
            }
        }
        self.elections.entry(term).or_default()
    }

    /// Records the votes sent in a step, and the messages that only a leader sends.
    pub(super) fn observe_messages(&mut self, board: &mut Board, at: At, record: &Record<Raft>, world: &World<Raft>) {
        for (id, msg) in record.sent(world) {
            match *msg {
                // A vote request implies a vote for oneself, unless the sender has voted for another server.
                Msg::RequestVote { term, .. } => {
                    let server =
                        world.node(id.from).and_then(Raft::server).filter(|server| server.current_term == term);
                    if server.is_none_or(|server| server.voted_for == Some(id.from)) {
                        self.on_vote(board, at, id.from, term, id.from);
                    }
                }
                Msg::RequestVoteReply { term, vote_granted: true } => self.on_vote(board, at, id.from, term, id.to),
                Msg::AppendEntries(AppendEntries { term, .. }) | Msg::InstallSnapshot { term, .. }
                    if !self.is_forgotten(term) =>
                {
                    self.on_leader(board, at, id.from, term);
                }
                _ => {}
            }
        }
    }

    pub(super) fn observe_note(&mut self, board: &mut Board, at: At, node: NodeId, note: &Note, world: &World<Raft>) {
        match note {
            Note::BecameCandidate { term } => {
                let server = world.node(node).and_then(Raft::server);
                let members = server.map(|server| server.log.members().clone()).unwrap_or_default();
                self.on_candidate(board, at, node, *term, members);
            }
            Note::RefusedVote { term, reason: VoteRefusal::VotedFor(_), pre_vote: false, .. } => {
                self.on_contested(*term)
            }
            Note::BecameLeader { term, .. } => self.on_leader(board, at, node, *term),
            _ => {}
        }
    }

    fn on_contested(&mut self, term: Term) {
        self.election(term).contested = true;
    }

    /// Whether a quorum of `members` voted for a candidate.
    fn has_votes(&self, candidate: NodeId, term: Term, members: &Members) -> bool {
        members.quorum().is_met_by(|voter| self.votes.get(&(term, voter)).is_some_and(|(other, _)| *other == candidate))
    }

    /// Whether a known candidate has too few votes for its configuration.
    fn lacks_majority(&self, candidate: NodeId, term: Term) -> bool {
        let members = self.elections.get(&term).and_then(|election| election.candidates.get(&candidate));
        members.is_some_and(|members| !self.has_votes(candidate, term, members))
    }

    /// Records a candidate with its configuration, and checks whether the previous term ended in a split vote.
    fn on_candidate(&mut self, board: &mut Board, at: At, node: NodeId, term: Term, members: Members) {
        if let Some((&previous_term, election)) = self.elections.range(..term).next_back()
            && election.leader.is_none()
            && election.contested
            && election.candidates.len() > 1
            && !election.candidates.iter().any(|(&node, members)| self.has_votes(node, previous_term, members))
        {
            board.see(&SPLIT_VOTE, at, |names| {
                let candidates: Vec<_> = election.candidates.keys().map(|&node| names.of(node)).collect();
                format!(
                    "term {previous_term} ends without a leader: its votes were split among {}",
                    candidates.join(", ")
                )
            });
        }

        let is_new = self.election(term).candidates.insert(node, members).is_none();
        self.candidate_count += u64::from(is_new);
    }

    /// Records a term's leader, and checks Election Safety.
    fn on_leader(&mut self, board: &mut Board, at: At, node: NodeId, term: Term) {
        let election = self.election(term);
        match election.leader {
            None => {
                election.leader = Some((node, at.step));
                self.leader_count += 1;
            }
            Some((other, step)) if other != node => {
                // Only a server's first vote is recorded, so after a double vote the tallies cannot show which leader
                // lacks a majority.
                let tallies_hold = board.evidence(&ONE_VOTE_PER_TERM).is_none();

                board.violate_with(&ELECTION_SAFETY, at, |names| {
                    let second = names.of(node);
                    let first = names.of(other);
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

    /// Records a vote, and checks that the voter has cast no other in the term.
    fn on_vote(&mut self, board: &mut Board, at: At, voter: NodeId, term: Term, candidate: NodeId) {
        match self.votes.get(&(term, voter)) {
            None => {
                self.votes.insert((term, voter), (candidate, at.step));
                self.vote_count += 1;
            }
            Some(&(other, step)) if other != candidate => {
                board.violate_with(&ONE_VOTE_PER_TERM, at, |names| {
                    let [voter_name, second, first] = [voter, candidate, other].map(|node| names.of(node));
                    Reason::new(format!(
                        "{voter_name} votes for {second} in term {term}, but its vote went to {first} at step {step}"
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
        count_of(self.term_count, ("term", "terms"), "checked")
    }

    pub(super) fn votes_basis(&self) -> String {
        count_of(self.vote_count, ("vote", "votes"), "checked")
    }
}

#[cfg(test)]
mod tests {
    use super::super::test_board;
    use super::*;
    use check::{Names, Status};
    use sim::Set;

    const AT: At = At { step: 9, time_us: 9_000 };
    const N1: NodeId = NodeId(0);
    const N2: NodeId = NodeId(1);
    const N3: NodeId = NodeId(2);

    /// Returns a configuration of three servers, in which two are a majority.
    fn three_servers() -> Members {
        Set::from([N1, N2, N3]).into()
    }

    #[test]
    fn two_leaders_in_one_term_are_rejected() {
        let mut elections = Elections::default();
        let mut board = test_board();

        elections.on_leader(&mut board, AT, N1, 1);
        elections.on_leader(&mut board, AT, N2, 2);
        assert_eq!(board.status(&ELECTION_SAFETY, 0), Status::Holds);

        elections.on_leader(&mut board, AT, N3, 2);
        assert_eq!(board.status(&ELECTION_SAFETY, 0), Status::Violated);
        assert!(board.violated());
    }

    #[test]
    fn evidence_calls_an_added_server_by_its_display_name() {
        let names = Names::servers_and_clients(5, 2);
        let mut elections = Elections::default();
        let mut board = Board::new(&[ELECTION_SAFETY, ONE_VOTE_PER_TERM], names);

        elections.on_leader(&mut board, AT, N1, 1);
        elections.on_leader(&mut board, AT, NodeId(7), 1);

        let reason = &board.evidence(&ELECTION_SAFETY).unwrap().reason;
        assert_eq!(reason, "n6 becomes leader of term 1, which n1 has led since step 9");
    }

    #[test]
    fn old_terms_are_forgotten_but_counted() {
        let mut elections = Elections::default();
        let mut board = test_board();
        for term in 1..=1_000 {
            elections.on_candidate(&mut board, AT, N1, term, three_servers());
            elections.on_vote(&mut board, AT, N1, term, N1);
            elections.on_leader(&mut board, AT, N1, term);
        }

        assert_eq!(
            (elections.candidate_count(), elections.leader_count(), elections.leaders().count()),
            (1_000, 1_000, TERMS_KEPT)
        );
        assert!(elections.votes.len() <= TERMS_KEPT && elections.votes_basis() == "1000 votes checked");

        elections.on_leader(&mut board, AT, N2, 800);
        assert_eq!(board.status(&ELECTION_SAFETY, 0), Status::Violated);
    }

    #[test]
    fn two_votes_in_one_term_are_rejected() {
        let mut elections = Elections::default();
        let mut board = test_board();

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
        let mut elections = Elections::default();
        let mut board = test_board();
        for node in [N1, N2] {
            elections.on_candidate(&mut board, AT, node, 1, three_servers());
            elections.on_vote(&mut board, AT, node, 1, node);
        }
        elections.on_vote(&mut board, AT, N3, 1, N2);

        elections.on_leader(&mut board, AT, N1, 1);
        elections.on_leader(&mut board, AT, N2, 1);

        let cited = board.citations(&ELECTION_SAFETY, 0).unwrap();
        assert_eq!((cited.at_fault, cited.involved), (vec![N1], vec![N2]));
    }

    /// Starts two candidates in term 1, runs `between`, and starts term 2. Returns the status of `SPLIT_VOTE`.
    fn two_candidates(between: impl FnOnce(&mut Elections, &mut Board)) -> Status {
        let mut elections = Elections::default();
        let mut board = test_board();
        for node in [N1, N2] {
            elections.on_candidate(&mut board, AT, node, 1, three_servers());
            elections.on_vote(&mut board, AT, node, 1, node);
        }

        between(&mut elections, &mut board);
        assert_eq!(board.status(&SPLIT_VOTE, 0), Status::Unseen);

        elections.on_candidate(&mut board, AT, N1, 2, three_servers());
        board.status(&SPLIT_VOTE, 0)
    }

    #[test]
    fn a_split_vote_is_seen_when_the_next_term_begins() {
        assert_eq!(two_candidates(|elections, _| elections.on_contested(1)), Status::Met);
    }

    #[test]
    fn candidates_whose_requests_are_lost_cause_no_split_vote() {
        assert_eq!(two_candidates(|_, _| {}), Status::Unseen);
    }

    #[test]
    fn a_candidate_that_crashes_with_a_majority_causes_no_split_vote() {
        let crashes = |elections: &mut Elections, board: &mut Board| {
            elections.on_vote(board, AT, N3, 1, N1);
            elections.on_contested(1);
        };
        assert_eq!(two_candidates(crashes), Status::Unseen);
    }

    #[test]
    fn a_majority_of_the_new_members_alone_elects_nobody() {
        let split_vote_status = |members: Members| {
            let mut elections = Elections::default();
            let mut board = test_board();
            for (node, term) in [(N1, 1), (N2, 1), (N1, 2)] {
                elections.on_vote(&mut board, AT, node, term, node);
                elections.on_vote(&mut board, AT, N3, term, N1);
                elections.on_contested(term);
                elections.on_candidate(&mut board, AT, node, term, members.clone());
            }
            board.status(&SPLIT_VOTE, 0)
        };

        assert_eq!(split_vote_status(three_servers()), Status::Unseen);
        assert_eq!(split_vote_status(Members::joint(&[N1, N2].into(), &[N1, N3].into())), Status::Met);
    }

    #[test]
    fn a_term_with_one_candidate_is_no_split_vote() {
        let mut elections = Elections::default();
        let mut board = test_board();

        elections.on_candidate(&mut board, AT, N1, 1, three_servers());
        elections.on_candidate(&mut board, AT, N1, 2, three_servers());
        elections.on_candidate(&mut board, AT, N2, 2, three_servers());
        elections.on_leader(&mut board, AT, N2, 2);
        elections.on_candidate(&mut board, AT, N1, 3, three_servers());

        assert_eq!(board.status(&SPLIT_VOTE, 0), Status::Unseen);
    }
}
