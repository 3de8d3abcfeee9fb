//! The simulator's view of a test: every participant is a [`Node`].

use histories::{Completion, SERVICES, Service};
use serde_json::Value;
use sim::{Disk, Fx, Named, NodeId, ParamKey, Params, Protocol, RequestId};

use crate::client::Client;
use crate::final_polls::FinalPolls;
use crate::protocol::Message;
use crate::settings::{Role, Test};

/// RNG stream ids.
const DRAW_STALENESS: u32 = 1;

#[derive(Clone, Debug, Hash)]
pub(crate) enum Node {
    /// A stand-in for a node that lives outside the simulator. It only sends what [`Op::Send`] tells it to.
    External,
    Service(Service),
    Client(Box<Client>),
}

#[derive(Clone, Debug, Hash, Named)]
pub(crate) enum Op {
    /// Sends a message from an external node, or one that it forwards in a client's name.
    Send(NodeId, Message),
    /// Starts a client's load.
    Start,
    /// Sets the lowest key that a client uses.
    MoveKeys(u64),
    /// Lets a client finish its open request and send no more.
    Stop,
    /// Starts a client's final reads.
    FinalRead(FinalPolls),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Named)]
pub(crate) enum Timer {
    NextRequest,
    Timeout,
}

/// A client's contribution to the history.
#[derive(Clone, Debug, Hash, Named)]
pub(crate) enum Note {
    Invoked(Invocation),
    Completed(Completion),
    /// The client has completed its final reads, or given up.
    Finished,
}

#[derive(Clone, Debug, Hash)]
pub(crate) struct Invocation {
    pub f: &'static str,
    pub value: Value,
    pub is_final: bool,
}

/// No node writes to the simulated disk.
#[derive(Clone, Debug, Hash, Named)]
pub(crate) enum Cell {}

impl Params for Test {
    const KEYS: &'static [&'static str] = &[];

    fn set(&mut self, _: ParamKey, _: (u64, u64)) -> bool {
        false
    }
}

impl Protocol for Node {
    type Config = Test;
    type Msg = Message;
    type Timer = Timer;
    type Op = Op;
    type Ret = ();
    type Cell = Cell;
    type Entry = ();
    type Note = Note;

    fn boot(_: &Disk<Self>, fx: &mut Fx<'_, Self>) -> Self {
        match fx.config().role(fx.me()) {
            Role::Server(_) | Role::Setup => Self::External,
            Role::Service(index) => Self::Service(Service::named(SERVICES[index])),
            Role::Client(index) => Self::Client(Box::new(Client::new(index, fx.config().workload))),
        }
    }

    fn on_message(&mut self, _: NodeId, message: Message, fx: &mut Fx<'_, Self>) {
        match self {
            Self::External => {}
            Self::Service(service) => {
                let reply =
                    service.handle(message.src.0, &message.body, |low, high| fx.draw(DRAW_STALENESS, low, high));
                fx.send(message.src, Message::new(fx.me(), reply));
            }
            Self::Client(client) => client.on_message(&message, fx),
        }
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Self>) {
        if let Self::Client(client) = self {
            client.on_timer(timer, fx);
        }
    }

    fn on_request(&mut self, _: RequestId, op: Op, fx: &mut Fx<'_, Self>) {
        match (self, op) {
            (_, Op::Send(dest, message)) => fx.send(dest, message),
            (Self::Client(client), Op::Start) => client.start(fx),
            (Self::Client(client), Op::MoveKeys(first_key)) => client.move_keys(first_key),
            (Self::Client(client), Op::Stop) => client.stop(fx),
            (Self::Client(client), Op::FinalRead(polls)) => client.read_finally(polls, fx),
            _ => {}
        }
    }
}
