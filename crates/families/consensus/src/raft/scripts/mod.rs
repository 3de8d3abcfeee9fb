//! Runs the scripts in this folder. Raft adds these lines to the common script language of `testkit`:
//!
//! ```text
//! cluster N seed S          N servers; timeouts 150–300 ms
//! quiet N seed S            the same, but no server times out by itself
//!   … clients N             after either: N clients, c1 and so on
//!   … spare N               N machines outside the configuration
//!   … snapshots N           a snapshot every N entries
//!   … pre-vote, check-quorum, vote-guard, lease
//!   … bug NAME              enables that bug
//! time-out n1
//! put n1 x 5                and get n1 x, add n1 x 5; sent to a server or a client
//! transfer n1 n2            and add-server, remove-server: sent to n1, with n2 as the target
//! expect leader n1          and candidate, pre-candidate, follower
//! expect term n1 2          and commit n1 2
//! expect vote n1 n3         or "none"
//! expect log n1 1 1 2       the terms of its entries; after a snapshot: [7] 2 2
//! expect map n1 x=5 y=2
//! change-members n1 n1 n4   asks n1 to make n1 and n4 the members
//! expect members n1 n1 n2 n3
//!                           a joint configuration, old and new: n1 n2 n3 & n1 n4
//! ```

use check::Names;
use sim::NodeId;
use testkit::{Options, Script, Setup};

use super::common::words::members_text;
use super::{Bugs, Config, Msg, Note, Payload, Raft, RaftOracle, Reads, RefusalReason, Ret, Role, VoteRefusal};

struct RaftScript;

impl Script for RaftScript {
    type Protocol = Raft;
    type Oracle = RaftOracle;

    fn cluster(&self, options: &mut Options<'_>) -> Setup<Self> {
        let (servers, is_quiet) = match options.number("quiet") {
            Some(servers) => (servers, true),
            None => (options.number("cluster").expect("a script begins with its cluster"), false),
        };

        let config = Config {
            servers,
            clients: options.number("clients").unwrap_or(0),
            election_timeout_us: if is_quiet { (60_000_000, 90_000_000) } else { (150_000, 300_000) },
            heartbeat_us: 50_000,
            pre_vote: options.flag("pre-vote"),
            check_quorum: options.flag("check-quorum"),
            vote_guard: options.flag("vote-guard"),
            reads: if options.flag("lease") { Reads::Lease } else { Reads::ReadIndex },
            snapshot_every: options.number("snapshots").unwrap_or(0).into(),
            bugs: options.bugs(),
            ..Config::default()
        };

        let spare = options.number("spare").unwrap_or(0);
        let names = Names::servers_and_clients(config.servers, config.clients);
        Setup {
            oracle: RaftOracle::new(&config, names.clone()),
            names,
            cluster: options.machines(config.servers + config.clients + spare),
            sound: config.bugs == Bugs::default(),
            config,
        }
    }

    fn note(note: &Note, names: &Names) -> Option<String> {
        let name = |node: &NodeId| names.of(*node);
        Some(match note {
            Note::BecamePreCandidate { next_term } => format!("asks whether it could win term {next_term}"),
            Note::BecameCandidate { term } => format!("becomes candidate of term {term}"),
            Note::BecameLeader { term, votes } => format!("becomes leader of term {term} with {votes} votes"),
            Note::SteppedDown { term, was_leader: true, reason } => format!("stops leading: {reason:?}, term {term}"),
            Note::SteppedDown { term, was_leader: false, .. } => format!("gives up its candidacy: term {term}"),
            Note::GrantedVote { term, candidate, pre_vote: true, .. } => {
                format!("would vote for {} in term {term}", name(candidate))
            }
            Note::GrantedVote { term, candidate, pre_vote: false, .. } => {
                format!("votes for {} in term {term}", name(candidate))
            }
            Note::RefusedVote { term, candidate, reason, .. } => match reason {
                VoteRefusal::OldTerm => format!("refuses {}: it is in term {term} already", name(candidate)),
                VoteRefusal::VotedFor(other) => {
                    format!("refuses {}: it voted for {} in term {term}", name(candidate), name(other))
                }
                VoteRefusal::LogBehind { .. } => format!("refuses {}: its own log is more up to date", name(candidate)),
                VoteRefusal::HearsLeader => format!("refuses {}: it hears a leader", name(candidate)),
            },
            Note::FollowsLeader { term, leader } => format!("follows {} in term {term}", name(leader)),
            Note::ForcedNewCluster => "forces a new cluster".to_owned(),
            Note::Proposed { index } => format!("puts entry {index} into its log"),
            Note::Appended { from, to } if from == to => format!("appends entry {from}"),
            Note::Appended { from, to } => format!("appends entries {from} to {to}"),
            Note::Truncated { from, to, .. } => format!("drops entries {from} to {to}"),
            Note::RejectedEntries { conflict } => match conflict.term {
                None => format!("refuses entries: its log ends before {}", conflict.index),
                Some(term) => format!("refuses entries: it has term {term} there, from {} on", conflict.index),
            },
            Note::Applied { entry } => match &entry.payload {
                Payload::Noop => format!("applies entry {}", entry.index),
                Payload::Command { op, .. } => format!("applies entry {}: {op}", entry.index),
                Payload::Members(members) => {
                    format!("applies entry {}: members {}", entry.index, members_text(members, names, " ", " & "))
                }
            },
            Note::TookSnapshot { index } => format!("takes a snapshot up to {index}"),
            Note::InstalledSnapshot { index } => format!("installs a snapshot up to {index}"),
            Note::MembersChanged { members } => {
                format!("goes by the members {}", members_text(members, names, " ", " & "))
            }
            Note::Transferring { to } => format!("hands over to {}", name(to)),
            Note::Invoked { .. } => return None,
            Note::Answered { ret, .. } => format!("has the answer: {ret}"),
            Note::Retried { server, .. } => format!("asks {} instead", name(server)),
        })
    }

    fn reply(ret: &Ret, _: &Names) -> Option<String> {
        match ret {
            Ret::Refused(reason) => Some(format!("refuses: {}", refusal_text(*reason))),
            Ret::Unknown => Some("does not know what comes of a request".into()),
            Ret::Changed => Some("has changed the members".into()),
            _ => None,
        }
    }

    /// Heartbeats to a crashed machine are left out of the transcript.
    fn is_routine(msg: &Msg) -> bool {
        matches!(msg, Msg::AppendEntries(request) if request.entries.is_empty())
    }

    fn see(node: &Raft, field: &str, names: &Names) -> Option<String> {
        let server = node.server()?;
        Some(match field {
            "term" => server.current_term.to_string(),
            "commit" => server.commit_index.to_string(),
            "vote" => server.voted_for.map_or("none", |node| names.of(node)).to_owned(),
            "log" => {
                let log = &server.log;
                let snapshot_index = log.snapshot().index;
                let snapshot = (snapshot_index > 0).then(|| format!("[{snapshot_index}]"));
                let terms = log.entries().iter().map(|entry| entry.term.to_string());
                snapshot.into_iter().chain(terms).collect::<Vec<_>>().join(" ")
            }
            "map" => {
                let pairs = server.kv.values().iter().map(|(key, value)| format!("{key}={value}"));
                pairs.collect::<Vec<_>>().join(" ")
            }
            "members" => members_text(server.log.members(), names, " ", " & "),
            _ => return None,
        })
    }

    fn role(node: &Raft) -> &'static str {
        match node.server().map(|server| &server.role) {
            None => "client",
            Some(Role::Follower { .. }) => "follower",
            Some(Role::PreCandidate { .. }) => "pre-candidate",
            Some(Role::Candidate { .. }) => "candidate",
            Some(Role::Leader(_)) => "leader",
        }
    }
}

/// Spells out a variant's name: `NotLeader` becomes "not leader".
fn refusal_text(reason: RefusalReason) -> String {
    let text = format!("{reason:?}");
    let mut words = String::new();
    for letter in text.chars() {
        if letter.is_uppercase() && !words.is_empty() {
            words.push(' ');
        }
        words.extend(letter.to_lowercase());
    }
    words
}

#[test]
fn scripts_match_their_transcripts() {
    testkit::check_folder(&RaftScript, "src/raft/scripts");
}
