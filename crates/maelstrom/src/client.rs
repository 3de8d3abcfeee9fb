//! A client: it has one request open at a time, and reports each to the history.

use sim::Fx;
use workloads::{Completion, Generator, Request};

use crate::node::{Invocation, Node, Note, Timer};
use crate::protocol::Message;

/// The most requests of one client's final phase, in case a log never ends.
const FINAL_REQUESTS_MAX: u32 = 100;

/// RNG stream ids.
const DRAW_PAUSE: u32 = 1;
const DRAW_REQUEST: u32 = 2;

#[derive(Clone, Copy, Debug, Hash)]
enum State {
    Idle,
    /// Sending the load. `due_us` is the time of the latest request, or of the next once that is scheduled.
    Loading {
        due_us: u64,
    },
    Final {
        requests: u32,
    },
}

#[derive(Clone, Debug, Hash)]
pub(crate) struct Client {
    index: u32,
    state: State,
    generator: Generator,
    /// The id of the latest request.
    msg_id: u64,
    open: Option<Request>,
}

impl Client {
    pub fn new(index: u32) -> Self {
        Self { index, state: State::Idle, generator: Generator::new(index, 0), msg_id: 0, open: None }
    }

    pub fn start(&mut self, fx: &mut Fx<'_, Node>) {
        self.state = State::Loading { due_us: fx.monotonic_us() };
        self.continue_after_request(fx);
    }

    pub fn stop(&mut self, fx: &mut Fx<'_, Node>) {
        self.state = State::Idle;
        fx.cancel_timer(Timer::NextRequest);
    }

    pub const fn move_keys(&mut self, first_key: u64) {
        self.generator.first_key = first_key;
    }

    pub fn read_finally(&mut self, fx: &mut Fx<'_, Node>) {
        self.state = State::Final { requests: 1 };
        let request = self.generator.final_request(&fx.config().mix(), 0);
        self.send(request, fx);
    }

    pub fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Node>) {
        match (timer, self.state) {
            (Timer::NextRequest, State::Loading { .. }) => {
                let request =
                    self.generator.next(&fx.config().mix(), &mut |low, high| fx.draw(DRAW_REQUEST, low, high));
                self.send(request, fx);
            }
            (Timer::NextRequest, _) => {}
            (Timer::Timeout, _) => self.complete(Completion::Timeout, fx),
        }
    }

    pub fn on_message(&mut self, message: &Message, fx: &mut Fx<'_, Node>) {
        // A reply to an earlier request came after its timeout, or twice.
        let Some(request) = self.open.as_ref().filter(|_| message.body["in_reply_to"] == self.msg_id) else { return };
        let completion = workloads::interpret(fx.config().workload, request, &message.body);
        if let Completion::Ok(result) = &completion {
            self.generator.on_result(request, result);
        }
        fx.cancel_timer(Timer::Timeout);
        self.complete(completion, fx);
    }

    fn send(&mut self, request: Request, fx: &mut Fx<'_, Node>) {
        self.msg_id += 1;
        let is_final = matches!(self.state, State::Final { .. });
        fx.note(Note::Invoked(Invocation { f: request.f, value: request.value.clone(), is_final }));
        fx.send(fx.config().server_of(self.index), Message::new(fx.me(), request.body(self.msg_id)));
        fx.set_timer(Timer::Timeout, fx.config().timeout_us());
        self.open = Some(request);
    }

    fn complete(&mut self, completion: Completion, fx: &mut Fx<'_, Node>) {
        self.open = None;
        fx.note(Note::Completed(completion));
        self.continue_after_request(fx);
    }

    fn continue_after_request(&mut self, fx: &mut Fx<'_, Node>) {
        match (&mut self.state, fx.config().interval_us) {
            (State::Loading { due_us }, Some(interval_us)) => {
                // Pauses count from the previous invocation, so that latency does not lower the rate.
                let pause_us = fx.draw(DRAW_PAUSE, 1, 2 * interval_us * u64::from(fx.config().clients));
                *due_us = fx.monotonic_us().max(*due_us + pause_us);
                fx.set_timer(Timer::NextRequest, *due_us - fx.monotonic_us());
            }
            (State::Final { requests: requests @ ..FINAL_REQUESTS_MAX }, _) => {
                *requests += 1;
                if let Some(request) = self.generator.next_final_request() {
                    self.send(request, fx);
                }
            }
            _ => {}
        }
    }
}
