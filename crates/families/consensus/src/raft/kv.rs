//! The replicated state machine: a map from keys to numbers, with client sessions.
//!
//! Sessions ensure that a retried command is applied only once (§8; diss. §6.3). Each command carries its session and a
//! serial number, and the state machine saves each session's latest result. Sessions are never dropped here; a real
//! system expires them.

use sim::{Map, NodeId, RequestId};

/// The operations on the key-value store, and their results.
pub use check::models::{MapOp as KvOp, MapRet as KvRet};

/// The maximum length of a key.
pub const KEY_BYTES_MAX: usize = 16;

/// An operation's id, which also says where to send the result.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Origin {
    /// An operation in a client's session. It is retried until it is answered, and applied only once.
    Session {
        /// The client's node.
        client: NodeId,
        /// The session id, which the client draws at each boot.
        session: u64,
        /// The operation's serial number within the session, from 1.
        number: u64,
    },
    /// An operation that was submitted directly to a server, and is never retried.
    Direct(RequestId),
}

/// The key-value store and the client sessions.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Kv {
    values: Map<String, i64>,
    /// The latest serial number and result of each session, by client and session id.
    sessions: Map<(NodeId, u64), (u64, KvRet)>,
}

impl Kv {
    /// Returns the keys and their values.
    #[must_use]
    pub const fn values(&self) -> &Map<String, i64> {
        &self.values
    }

    /// Applies an operation. A duplicate returns the saved result instead.
    pub fn apply(&mut self, origin: Origin, op: &KvOp) -> KvRet {
        if let Some(ret) = self.cached_result(origin) {
            return ret.clone();
        }

        let ret = self.execute(op);
        if let Origin::Session { client, session, number } = origin {
            self.sessions.insert((client, session), (number, ret.clone()));
        }
        ret
    }

    /// Returns the saved result, if the operation has already been applied.
    #[must_use]
    pub fn cached_result(&self, origin: Origin) -> Option<&KvRet> {
        let Origin::Session { client, session, number } = origin else { return None };
        // A session has one operation at a time. An older serial number is therefore a late duplicate whose result the
        // client ignores, so the latest result will do.
        self.sessions.get(&(client, session)).filter(|(newest, _)| number <= *newest).map(|(_, ret)| ret)
    }

    /// Reads a key without updating any session.
    #[must_use]
    pub fn read(&self, op: &KvOp) -> KvRet {
        KvRet::Value(self.values.get(op.key()).copied())
    }

    fn execute(&mut self, op: &KvOp) -> KvRet {
        match op {
            KvOp::Put { key, value } => {
                self.values.insert(key.clone(), *value);
                KvRet::Done
            }
            KvOp::Get { .. } => self.read(op),
            KvOp::Add { key, by } => {
                let value = self.values.entry(key.clone()).or_insert(0);
                *value = value.wrapping_add(*by);
                KvRet::Value(Some(*value))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_retried_addition_applies_once() {
        let mut kv = Kv::default();
        let origin = |number| Origin::Session { client: NodeId(5), session: 9, number };
        let add = KvOp::Add { key: "x".into(), by: 1 };

        assert_eq!(kv.apply(origin(1), &add), KvRet::Value(Some(1)));
        assert_eq!(kv.apply(origin(1), &add), KvRet::Value(Some(1)));
        assert_eq!(kv.apply(origin(2), &add), KvRet::Value(Some(2)));
        assert_eq!(kv.apply(origin(1), &add), KvRet::Value(Some(2)), "a late duplicate changes nothing");
        assert_eq!(kv.values()["x"], 2);
    }

    #[test]
    fn separate_sessions_and_direct_requests_are_not_deduplicated() {
        let mut kv = Kv::default();
        let add = KvOp::Add { key: "x".into(), by: 1 };
        let session = |session| Origin::Session { client: NodeId(5), session, number: 1 };
        let direct = Origin::Direct(RequestId { at_us: 0, node: NodeId(0), ordinal: 0 });

        for origin in [session(1), session(2), direct, direct] {
            kv.apply(origin, &add);
        }

        assert_eq!(kv.values()["x"], 4);
    }
}
