//! Follows the user's latest request through the client ledger.

use sim::NodeId;

use crate::clients::{ClientLedger, Service};

/// A unit of work that a request command began.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FollowedRequest {
    pub client: NodeId,
    /// The ledger's noun for it: "write".
    pub kind: &'static str,
    /// The step of the command.
    pub step: u64,
    id: u64,
    pub result: Option<RequestResult>,
}

/// The end of a [`FollowedRequest`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RequestResult {
    pub service: Service,
    pub latency_us: u64,
    /// The step in which the ledger recorded it.
    pub step: u64,
}

impl FollowedRequest {
    /// Finds the work that a request command at `client` has just begun, if it is a client's work.
    pub(crate) fn begun(ledger: &ClientLedger, client: NodeId, step: u64, time_us: u64) -> Option<Self> {
        let (id, kind) = match ledger.waiting(client).last() {
            Some((id, kind, began_us)) if began_us == time_us => (id, kind),
            _ => {
                let ended = ledger.completions().iter().rfind(|it| it.flow.client == client && it.latency_us == 0)?;
                (ended.id, ended.flow.kind)
            }
        };
        Some(Self { client, kind, step, id, result: None })
    }

    /// Looks for the result among the work that the latest step ended.
    pub(crate) fn observe(&mut self, ledger: &ClientLedger, step: u64) {
        if self.result.is_none() {
            let ended = ledger.completions().iter().find(|it| it.flow.client == self.client && it.id == self.id);
            self.result = ended.map(|it| RequestResult { service: it.service, latency_us: it.latency_us, step });
        }
    }

    /// Whether the ledger still has it as unfinished work. A client may withdraw work without a result.
    pub(crate) fn is_waiting(&self, ledger: &ClientLedger) -> bool {
        ledger.waiting(self.client).any(|(id, ..)| id == self.id)
    }
}
