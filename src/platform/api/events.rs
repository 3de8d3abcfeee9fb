//! The events of `netsplit.on`: listeners, re-entrancy and rate limiting.

use std::cell::{Cell, RefCell};
use std::collections::VecDeque;

use js_sys::{Error, Function};
use lab::InputError;
use serde_json::Value;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};

use super::convert::{describe, to_js};
use crate::platform::timers;

/// The most [`Topic::Step`] events within [`STEP_WINDOW_MS`].
const STEP_EVENTS_MAX: usize = 10;
const STEP_WINDOW_MS: f64 = 1_000.0;

/// The most events in one dispatch, including those that listeners cause. More than this means an endless loop.
const DISPATCH_MAX: usize = 2_000;

struct Listener {
    id: u32,
    topic: Topic,
    function: Function,
}

thread_local! {
    static LISTENERS: RefCell<Vec<Listener>> = const { RefCell::new(Vec::new()) };
    static LAST_ID: Cell<u32> = const { Cell::new(0) };
    /// The events that are waiting during a dispatch. `None` between dispatches.
    static QUEUE: RefCell<Option<VecDeque<(Topic, JsValue)>>> = const { RefCell::new(None) };
    /// The times of the latest step events.
    static STEP_TIMES_MS: RefCell<VecDeque<f64>> = const { RefCell::new(VecDeque::new()) };
    /// Whether a delayed step event is scheduled.
    static STEP_SCHEDULED: Cell<bool> = const { Cell::new(false) };
}

/// A kind of event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Topic {
    /// The run moved.
    Step,
    /// A node wrote a note while the run played or was stepped.
    Note,
    /// A verdict changed.
    Verdict,
    /// Another branch is shown, or one was added.
    Branch,
    /// A tour's step or its status changed, or the tour ended.
    Tour,
    /// The page reported an error.
    Error,
    /// The words for the host have changed, or playback has started or stopped. Only in place of a figure's picture.
    Caption,
}

impl Topic {
    fn parse(name: &str) -> Option<Self> {
        Some(match name {
            "step" => Self::Step,
            "note" => Self::Note,
            "verdict" => Self::Verdict,
            "branch" => Self::Branch,
            "tour" => Self::Tour,
            "error" => Self::Error,
            "caption" => Self::Caption,
            _ => return None,
        })
    }
}

/// The method `netsplit.on(event, fn)`. It returns a function that unsubscribes.
pub(super) fn subscribe_method() -> Function {
    Closure::<dyn Fn(JsValue, JsValue) -> Result<JsValue, JsValue>>::new(subscribe).into_js_value().unchecked_into()
}

fn subscribe(topic: JsValue, function: JsValue) -> Result<JsValue, JsValue> {
    let wrong = |place: &str, expected: &str, found: &JsValue| {
        Error::new(&InputError::expected(place, expected, describe(found)).to_string())
    };
    let known = topic.as_string().and_then(|name| Topic::parse(&name));
    let topic = known.ok_or_else(|| wrong("event", "step, note, verdict, branch, tour or error", &topic))?;
    let function = function.dyn_into().map_err(|other| wrong("fn", "a function", &other))?;
    let id = LAST_ID.get() + 1;
    LAST_ID.set(id);
    LISTENERS.with_borrow_mut(|listeners| listeners.push(Listener { id, topic, function }));
    let unsubscribe = move || LISTENERS.with_borrow_mut(|listeners| listeners.retain(|listener| listener.id != id));
    Ok(Closure::<dyn Fn()>::new(unsubscribe).into_js_value())
}

/// Whether a script listens to a topic.
pub fn has_listener(topic: Topic) -> bool {
    LISTENERS.with_borrow(|listeners| listeners.iter().any(|listener| listener.topic == topic))
}

/// Emits an event. Listeners may call back into the page, so the caller must not hold a borrow of its state. Events that
/// listeners cause are queued, which keeps the stack flat.
pub fn emit(topic: Topic, payload: impl FnOnce() -> Value) {
    if has_listener(topic) {
        dispatch(topic, to_js(&payload()));
    }
}

fn dispatch(topic: Topic, payload: JsValue) {
    let is_nested = QUEUE.with_borrow_mut(|queue| {
        let is_nested = queue.is_some();
        let queue = queue.get_or_insert_default();
        if queue.len() < DISPATCH_MAX {
            queue.push_back((topic, payload));
        }
        is_nested
    });
    if is_nested {
        return;
    }
    let mut count = 0;
    while let Some((topic, payload)) = QUEUE.with_borrow_mut(|queue| queue.as_mut()?.pop_front()) {
        count += 1;
        if count > DISPATCH_MAX {
            let problem =
                format!("netsplit: listeners call back without end; after {DISPATCH_MAX} events the rest is left out");
            web_sys::console::error_1(&problem.into());
            break;
        }
        call_listeners(topic, &payload);
    }
    QUEUE.set(None);
}

fn call_listeners(topic: Topic, payload: &JsValue) {
    let functions: Vec<Function> = LISTENERS.with_borrow(|listeners| {
        listeners.iter().filter(|listener| listener.topic == topic).map(|listener| listener.function.clone()).collect()
    });
    for function in functions {
        if let Err(error) = function.call1(&JsValue::NULL, payload) {
            web_sys::console::error_2(&"a listener of netsplit failed:".into(), &error);
        }
    }
}

/// Emits a step event, at most ten times a second. An event over the limit is delayed, and its payload is computed then.
pub fn emit_step(payload: impl FnOnce() -> Value + 'static) {
    if STEP_SCHEDULED.get() || !has_listener(Topic::Step) {
        return;
    }
    let wait_ms = STEP_TIMES_MS.with_borrow(|times| match times.front() {
        Some(oldest_ms) if times.len() >= STEP_EVENTS_MAX => oldest_ms + STEP_WINDOW_MS - timers::now_ms(),
        _ => 0.0,
    });
    if wait_ms <= 0.0 {
        return emit_step_now(payload);
    }
    STEP_SCHEDULED.set(true);
    timers::after_ms(wait_ms, move || {
        STEP_SCHEDULED.set(false);
        emit_step_now(payload);
    });
}

fn emit_step_now(payload: impl FnOnce() -> Value) {
    STEP_TIMES_MS.with_borrow_mut(|times| {
        if times.len() >= STEP_EVENTS_MAX {
            times.pop_front();
        }
        times.push_back(timers::now_ms());
    });
    emit(Topic::Step, payload);
}
