//! A client: it has one request open at a time, and reports each to the history.

use histories::{Completion, Generator, Request, Workload, quote};
use sim::Fx;

use crate::final_polls::FinalPolls;
use crate::node::{Invocation, Node, Note, Timer};
use crate::protocol::Message;

/// A client gives up its final reads after this long without progress.
const STALL_US: u64 = 10_000_000;
/// The pause before final reads that made no progress are repeated.
const RETRY_US: u64 = 100_000;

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
    /// Reading the final state. `progress_us` is the time of the last poll with new messages, or else of the start.
    Final {
        progress_us: u64,
        has_round_advanced: bool,
    },
}

#[derive(Clone, Debug, Hash)]
pub(crate) struct Client {
    index: u32,
    state: State,
    generator: Generator,
    final_polls: FinalPolls,
    /// The id of the latest request.
    msg_id: u64,
    open: Option<Request>,
}

impl Client {
    pub fn new(index: u32, workload: Workload) -> Self {
        Self {
            index,
            state: State::Idle,
            generator: Generator::for_workload(index, workload),
            final_polls: FinalPolls::default(),
            msg_id: 0,
            open: None,
        }
    }

    pub fn start(&mut self, fx: &mut Fx<'_, Node>) {
        self.state = State::Loading { due_us: fx.monotonic_us() };
        self.continue_load(fx);
    }

    pub fn stop(&mut self, fx: &mut Fx<'_, Node>) {
        self.state = State::Idle;
        fx.cancel_timer(Timer::NextRequest);
    }

    pub const fn move_keys(&mut self, first_key: u64) {
        self.generator.first_key = first_key;
    }

    pub fn read_finally(&mut self, polls: FinalPolls, fx: &mut Fx<'_, Node>) {
        self.state = State::Final { progress_us: fx.monotonic_us(), has_round_advanced: false };
        self.final_polls = polls;
        self.send_final_request(fx);
    }

    fn send_final_request(&mut self, fx: &mut Fx<'_, Node>) {
        let request = match fx.config().workload {
            Workload::Kafka if self.final_polls.is_caught_up() => return fx.note(Note::Finished),
            Workload::Kafka => self.final_polls.next_request(),
            _ => self.generator.final_request(&fx.config().mix(), 0),
        };
        self.send(request, fx);
    }

    fn continue_final_reads(&mut self, request: &Request, completion: &Completion, fx: &mut Fx<'_, Node>) {
        let State::Final { progress_us, has_round_advanced } = &mut self.state else { return };
        match completion {
            Completion::Ok(result) if request.f == "poll" => {
                if self.final_polls.on_result(request, result) {
                    (*progress_us, *has_round_advanced) = (fx.monotonic_us(), true);
                }
                if !self.final_polls.is_round_over() || std::mem::take(has_round_advanced) {
                    return self.send_final_request(fx);
                }
            }
            Completion::Ok(_) | Completion::Malformed(_) => return fx.note(Note::Finished),
            Completion::Error(_) | Completion::Timeout => {}
        }
        if fx.monotonic_us() < *progress_us + STALL_US {
            fx.set_timer(Timer::NextRequest, RETRY_US);
        } else {
            fx.note(Note::Finished);
        }
    }

    pub fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Node>) {
        match (timer, self.state) {
            (Timer::NextRequest, State::Loading { .. }) => {
                let request =
                    self.generator.next(&fx.config().mix(), &mut |low, high| fx.draw(DRAW_REQUEST, low, high));
                self.send(request, fx);
            }
            (Timer::NextRequest, State::Final { .. }) => self.send_final_request(fx),
            (Timer::NextRequest, State::Idle) => {}
            (Timer::Timeout, _) => self.complete(Completion::Timeout, fx),
        }
    }

    pub fn on_message(&mut self, message: &Message, fx: &mut Fx<'_, Node>) {
        // A reply to an earlier request came after its timeout, or twice.
        let Some(request) = self.open.as_ref().filter(|_| message.body["in_reply_to"] == self.msg_id) else { return };
        let (workload, reply) = (fx.config().workload, &*message.body);
        let mut completion = histories::interpret(workload, request, reply);
        if matches!(completion, Completion::Ok(_))
            && reply["type"] != "error"
            && let Some(field) = histories::extra_field(workload, request.f, reply)
        {
            completion =
                Completion::Malformed(format!("the field {} is not allowed: {}", quote(&field.into()), quote(reply)));
        }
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
        let Some(request) = self.open.take() else { return };
        fx.note(Note::Completed(completion.clone()));
        match self.state {
            State::Idle => {}
            State::Loading { .. } => self.continue_load(fx),
            State::Final { .. } => self.continue_final_reads(&request, &completion, fx),
        }
    }

    fn continue_load(&mut self, fx: &mut Fx<'_, Node>) {
        if let (State::Loading { due_us }, Some(interval_us)) = (&mut self.state, fx.config().interval_us) {
            // Pauses count from the previous invocation, so that latency does not lower the rate.
            let pause_us = fx.draw(DRAW_PAUSE, 1, 2 * interval_us * u64::from(fx.config().clients));
            *due_us = fx.monotonic_us().max(*due_us + pause_us);
            fx.set_timer(Timer::NextRequest, *due_us - fx.monotonic_us());
        }
    }
}
