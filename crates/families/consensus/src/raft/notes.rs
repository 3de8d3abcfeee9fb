//! The events that nodes report, for oracles, the narration and the scene. They have no effect on the protocol.

use sim::{Named, NodeId};

use super::{Conflict, Entry, KvOp, KvRet, LogEnd, Members, Origin, Term};

/// An event at a server or a client.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Named)]
pub enum Note {
    /// A server started a pre-vote.
    BecamePreCandidate {
        /// The term that it would start.
        next_term: Term,
    },
    /// A server started an election.
    BecameCandidate {
        /// The new term.
        term: Term,
    },
    /// A candidate won its election.
    BecameLeader {
        /// The leader's term.
        term: Term,
        /// The number of votes that it received.
        votes: u32,
    },
    /// A leader, candidate or pre-candidate became a follower.
    SteppedDown {
        /// The server's term from now on.
        term: Term,
        /// Whether the server was a leader.
        was_leader: bool,
        /// The reason for stepping down.
        reason: StepDownReason,
    },
    /// A server granted its vote to another. A candidate's vote for itself has no note.
    GrantedVote {
        /// The term of the election.
        term: Term,
        /// The server that got the vote.
        candidate: NodeId,
        /// Whether this was only a pre-vote.
        pre_vote: bool,
        /// The end of the voter's log, then the end of the candidate's.
        log_ends: [LogEnd; 2],
    },
    /// A server refused a vote request.
    RefusedVote {
        /// The voter's term.
        term: Term,
        /// The server that asked for the vote.
        candidate: NodeId,
        /// The reason for refusing.
        reason: VoteRefusal,
        /// Whether this was only a pre-vote.
        pre_vote: bool,
    },
    /// A follower learned the leader of its term.
    FollowsLeader {
        /// The term.
        term: Term,
        /// The leader.
        leader: NodeId,
    },
    /// A leader appended a new entry to its log.
    Proposed {
        /// The entry's index.
        index: u64,
    },
    /// A follower appended entries from its leader.
    Appended {
        /// The first new index.
        from: u64,
        /// The last new index.
        to: u64,
    },
    /// A follower deleted entries that conflict with its leader's log.
    Truncated {
        /// The first deleted index.
        from: u64,
        /// The last deleted index.
        to: u64,
        /// False only with a bug that deletes entries without comparing them.
        is_conflict: bool,
    },
    /// A follower's consistency check failed: the preceding entry is missing or has another term.
    RejectedEntries {
        /// A hint that tells the leader how far to back up.
        conflict: Conflict,
    },
    /// A server applied a committed entry to its state machine.
    Applied {
        /// The entry.
        entry: Entry,
    },
    /// A server compacted its log into a snapshot.
    TookSnapshot {
        /// The last index that the snapshot includes.
        index: u64,
    },
    /// A follower installed its leader's snapshot.
    InstalledSnapshot {
        /// The last index that the snapshot includes.
        index: u64,
    },
    /// A server switched to another configuration.
    MembersChanged {
        /// The new configuration.
        members: Members,
    },
    /// A leader started a leadership transfer.
    Transferring {
        /// The target of the transfer.
        to: NodeId,
    },
    /// An operation started.
    Invoked {
        /// The operation's id.
        origin: Origin,
        /// The operation.
        op: KvOp,
    },
    /// An operation completed.
    Answered {
        /// The operation's id.
        origin: Origin,
        /// The operation's result.
        ret: KvRet,
    },
    /// A client resent its request.
    Retried {
        /// The operation's id.
        origin: Origin,
        /// The server that the client tries now.
        server: NodeId,
    },
    /// A server made itself the only member of its cluster.
    ForcedNewCluster,
}

/// The reason for refusing a vote or a pre-vote.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum VoteRefusal {
    /// The candidate's term is out of date.
    OldTerm,
    /// The voter has already voted for this other candidate in the term.
    VotedFor(NodeId),
    /// The voter's log is more up to date than the candidate's (§5.4.1).
    LogBehind {
        /// The end of the voter's log.
        own: LogEnd,
        /// The end of the candidate's log.
        candidate: LogEnd,
    },
    /// The voter is the leader, or has recently heard from one.
    HearsLeader,
}

/// The reason for becoming a follower.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum StepDownReason {
    /// The server learned of a newer term.
    NewerTerm,
    /// Another server leads the current term.
    LeaderOfTerm,
    /// The leader no longer hears from a majority.
    QuorumLost,
    /// The leader's removal from the cluster has committed.
    Removed,
    /// The server restarts with an empty disk.
    Wiped,
    /// The server starts a new cluster by force.
    ForcedRecovery,
}
