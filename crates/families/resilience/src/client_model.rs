//! Feeds the client ledger in labs whose responses name no request.

use algorithms::bounded::keep_last;
use lab::clients::sent_id;
use lab::prelude::*;
use sim::{Map, Protocol};

/// The server that takes all requests.
const FRONTEND: NodeId = NodeId(0);
/// More than the requests in one message.
const IDS_PER_MESSAGE: u64 = 1_024;
/// The most calls, and the most responses, that are followed at once.
const FOLLOWED_MAX: usize = 16_384;

/// The request that a response belongs to.
pub enum Answered {
    /// The one with this number. The frontend counts the requests that it accepts, from 1 after each boot.
    Call(u64),
    /// The one that has just arrived, and gets no number.
    Unnumbered,
}

/// A protocol whose clients talk only to its first node, and send nothing in answer to a response.
pub trait Frontend: Protocol {
    /// Clients have the ids from this one on.
    const SERVERS: u32;

    /// The kind and number of the requests in a client's message.
    fn requests(msg: &Self::Msg) -> Option<(&'static str, u32)>;

    /// The result that a response brings to its client.
    fn service(msg: &Self::Msg) -> Option<Service>;

    /// Reads the note that accompanies a response. It only identifies the request: the result comes from the delivered message.
    fn answered(note: &Self::Note) -> Option<Answered>;
}

/// Matches each response to its request.
#[derive(Clone, Default)]
pub struct RequestMatcher {
    call_count: u64,
    /// The ledger's id of each call at the frontend.
    calls: Map<u64, u64>,
    /// The ledger's id of each response in flight, by the step that sent it, its client and its message number.
    responses: Map<(u64, NodeId, u64), u64>,
}

impl RequestMatcher {
    /// Enters a step in the ledger.
    #[inline]
    pub fn feed<P: Frontend>(&mut self, record: &Record<P>, world: &World<P>, ledger: &mut ClientLedger) {
        match &record.event {
            Event::Deliver { id, msg } if id.to == FRONTEND => {
                self.accept(id.number, P::requests(msg).map_or(0, |(_, count)| count));
                self.follow_responses(record);
            }
            Event::Deliver { id, msg } => {
                if let Some(service) = P::service(msg)
                    && let Some(request) = self.responses.remove(&(record.cause.unwrap_or(0), id.to, id.number))
                {
                    ledger.end(id.to, request, service);
                }
            }
            event => match event.node() {
                Some(FRONTEND) if !world.is_up(FRONTEND) => (self.call_count, self.calls) = (0, Map::new()),
                Some(FRONTEND) => self.follow_responses(record),
                Some(client) if client.0 >= P::SERVERS => begin_requests(client, record, world, ledger),
                _ => {}
            },
        }
    }

    /// Numbers the requests in a message as the frontend does.
    #[inline]
    fn accept(&mut self, message: u64, count: u32) {
        for index in 0..u64::from(count) {
            self.call_count += 1;
            self.calls.insert(self.call_count, message * IDS_PER_MESSAGE + index);
            keep_last(&mut self.calls, FOLLOWED_MAX);
        }
    }

    /// Pairs the frontend's responses in a step with its notes, in order.
    fn follow_responses<P: Frontend>(&mut self, record: &Record<P>) {
        let mut outcomes = record.outcomes.iter();
        for note in record.notes() {
            let Some(answered) = P::answered(note) else { continue };
            let Some(id) = outcomes.find_map(|it| sent_id(it).filter(|id| id.to.0 >= P::SERVERS)) else { return };
            let number = match answered {
                Answered::Call(number) => number,
                Answered::Unnumbered => {
                    let latest = self.call_count;
                    self.call_count = latest.saturating_sub(1);
                    latest
                }
            };
            if let Some(request) = self.calls.remove(&number) {
                self.responses.insert((record.step, id.to, id.number), request);
                keep_last(&mut self.responses, FOLLOWED_MAX);
            }
        }
    }
}

fn begin_requests<P: Frontend>(client: NodeId, record: &Record<P>, world: &World<P>, ledger: &mut ClientLedger) {
    for (id, msg) in record.sent(world) {
        let Some((kind, count)) = P::requests(msg) else { continue };
        for index in 0..u64::from(count) {
            ledger.begin(client, id.number * IDS_PER_MESSAGE + index, kind);
        }
    }
}

impl crate::services::Service {
    /// Checks that a call which normally takes `call_us` succeeds before its timeout, with a margin for clock drift.
    pub const fn check_call(self, call_us: u64, timeout_us: u64) -> Result<(), Cause> {
        if matches!(self, Self::Fails) {
            Err(Cause::Other("a service returns errors"))
        } else if call_us * 5 / 4 >= timeout_us {
            Err(Cause::Other("the timeout is too short for a call"))
        } else if (call_us + self.extra_delay_us()) * 5 / 4 >= timeout_us {
            Err(Cause::Other("a service is too slow"))
        } else {
            Ok(())
        }
    }
}
