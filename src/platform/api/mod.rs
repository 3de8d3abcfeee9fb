//! `window.netsplit`: the page's programming interface.
//!
//! Bad input throws an `Error` whose message names the field, and the run stays as it was. `load`, `loadTour`, `explain` and `export`
//! return a promise, because code may have to come first, and reject it with such an error.

mod convert;
mod events;
mod ready;

use std::rc::Rc;

use js_sys::{Error, Function, Promise, Reflect};
use lab::InputError;
use lab::input::json::Fields;
use serde_json::Value;
use session::Audience;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};

use super::timers;

pub use convert::placed;
use convert::{describe, from_js, text, to_js, whole};
pub use events::{Topic, emit, emit_step, has_listener};
pub use ready::{delay_ready, is_starting, set_ready};

/// The methods of `window.netsplit` that the app implements. Those that need a run fail until one is open.
pub trait Api: Clone + 'static {
    /// Opens a run from JSON or a link. Calls `opened` with the result, now or later.
    fn load(&self, run: &Value, opened: impl Fn(Result<(), InputError>) + Clone + 'static);
    /// The run.
    fn run(&self, audience: Audience) -> Result<Value, InputError>;
    /// The state.
    fn state(&self) -> Result<Value, InputError>;
    /// Plays.
    fn play(&self) -> Result<(), InputError>;
    /// Pauses.
    fn pause(&self) -> Result<(), InputError>;
    /// Pauses and executes so many steps, at least one.
    fn step(&self, count: u64) -> Result<(), InputError>;
    /// Pauses and goes to a time, in µs.
    fn seek(&self, time_us: u64) -> Result<(), InputError>;
    /// Sets simulated seconds per real second. `None` restores the lab's speed and automatic pacing.
    fn set_speed(&self, speed: Option<f64>) -> Result<(), InputError>;
    /// Applies a command without a time, now.
    fn apply(&self, command: &Value) -> Result<(), InputError>;
    /// Takes the newest command back; whether there was one.
    fn undo(&self) -> Result<bool, InputError>;
    /// Shows another branch.
    fn set_branch(&self, id: &str) -> Result<(), InputError>;
    /// Replaces the run's system, and keeps its faults.
    fn set_system(&self, text: &str) -> Result<(), InputError>;
    /// Replays the run beside the same run under an earlier system.
    fn compare_system(&self, before: &str) -> Result<(), InputError>;
    /// The link to the run.
    fn share_url(&self) -> Result<String, InputError>;
    /// The stage as a text of SVG that stands alone.
    fn export_svg(&self) -> Result<String, InputError>;
    /// A picture of any moment, stage or pane, or a trace.
    fn export(&self, options: &Value, settle: Settle) -> Result<(), InputError>;
    /// Pauses just before the first violation and shows what led to it.
    fn explain(&self, settle: Settle) -> Result<(), InputError>;
    /// What there can be a picture of: the id and the title of each.
    fn exportable(&self) -> Result<Value, InputError>;
    /// `light`, `dark`, or `auto` for the system's.
    fn set_theme(&self, theme: &str) -> Result<(), InputError>;
}

/// The tour methods of `window.netsplit`.
pub trait TourApi: Copy + 'static {
    /// Opens a tour, given as its text, its link or its name, at a step from 0.
    fn load(&self, text: String, step: usize, settle: Settle);
    /// Plays a scenario to its end. Returns false if there is only the run to play.
    fn play_scenario(&self) -> bool;
    /// Queries or controls the running tour.
    fn call(&self, call: TourCall) -> Result<Value, InputError>;
}

/// The methods of `window.netsplitFigure`, which only the add-on `figure` calls.
pub trait FigureApi: Copy + 'static {
    /// Opens the figure with these fields, paused. Returns whether it should play once it is in view.
    fn open(&self, fields: &Value) -> Result<bool, InputError>;
    /// Performs `replay`, or one of the figure's own actions.
    fn act(&self, name: &str) -> Result<(), InputError>;
    /// The payload of [`Topic::Caption`].
    fn caption(&self) -> Value;
    /// The run with its branches, as JSON text.
    fn save(&self) -> Option<String>;
    /// Shows a run that was saved, and keeps the figure and its tour.
    fn restore(&self, saved: &str) -> Result<(), InputError>;
}

/// A call to the running tour.
#[derive(Clone, Copy)]
pub enum TourCall {
    Describe,
    Link { has_notes: bool },
    GoTo(usize),
    Next,
    Previous,
    End,
}

/// Fulfils a promise, or rejects it with a message.
pub type Settle = Rc<dyn Fn(Result<Value, String>)>;

/// Most steps that one call executes.
const STEPS_MAX: u64 = 1_000_000;

/// Installs the methods on `window.netsplit`.
pub fn install(api: impl Api, tours: impl TourApi) {
    let netsplit = Reflect::get(&js_sys::global(), &"netsplit".into()).unwrap_or_default();
    let method = |name: &str, function: Function| {
        let _ = Reflect::set(&netsplit, &name.into(), &function);
    };
    // Each closure owns a handle of its own.
    macro_rules! own {
        ($api:ident => $body:expr) => {{
            let $api = api.clone();
            $body
        }};
    }
    method(
        "load",
        own!(api => promise(Box::new(move |run, _, settle| {
            let opened = move |opened: Result<(), _>| settle(opened.map(|()| Value::Null).map_err(|error| placed(error, "run").to_string()));
            from_js(run, "run").map(|run| api.load(&run, opened))
        }))),
    );
    method(
        "run",
        own!(api => answer_to(move |options| {
            let audience = if read_flag(&options, "comments", true)? { Audience::Author } else { Audience::Readers };
            api.run(audience).map(|run| to_js(&run))
        })),
    );
    method("getState", own!(api => answer_or_throw(move || api.state().map(|state| to_js(&state)))));
    method("play", own!(api => act(move || if tours.play_scenario() { Ok(()) } else { api.play() })));
    method("pause", own!(api => act(move || api.pause())));
    method(
        "step",
        own!(api => act_on(move |count| {
            api.step(if count.is_undefined() { 1 } else { whole(&count, "n", STEPS_MAX)? })
        })),
    );
    method("seek", own!(api => act_on(move |time| api.seek(whole(&time, "us", lab::commands::TIME_US_MAX)?))));
    method(
        "setSpeed",
        own!(api => act_on(move |speed| {
            if speed.as_string().as_deref() == Some("auto") {
                return api.set_speed(None);
            }
            let wrong = || InputError::expected("speed", "a number or \"auto\"", describe(&speed));
            api.set_speed(Some(speed.as_f64().ok_or_else(wrong)?))
        })),
    );
    method("apply", own!(api => act_on(move |command| api.apply(&from_js(&command, "command")?))));
    method("undo", own!(api => answer_or_throw(move || api.undo().map(JsValue::from))));
    method("setBranch", own!(api => act_on(move |id| api.set_branch(&text(&id, "branch")?))));
    method("setSystem", own!(api => act_on(move |system| api.set_system(&text(&system, "system")?))));
    method("compareSystem", own!(api => act_on(move |system| api.compare_system(&text(&system, "system")?))));
    method("shareUrl", own!(api => answer_or_throw(move || api.share_url().map(JsValue::from))));
    method("exportSvg", own!(api => answer_or_throw(move || api.export_svg().map(JsValue::from))));
    method(
        "export",
        own!(api => promise(Box::new(move |options, _, settle| {
            let options = if options.is_undefined() { serde_json::json!({}) } else { from_js(options, "options")? };
            api.export(&options, settle).map_err(|error| placed(error, "options"))
        }))),
    );
    method("explain", own!(api => promise(Box::new(move |_, _, settle| api.explain(settle)))));
    method("exportable", own!(api => answer_or_throw(move || api.exportable().map(|all| to_js(&all)))));
    method("setTheme", own!(api => act_on(move |theme| api.set_theme(&text(&theme, "theme")?))));
    let step =
        |step: &JsValue| whole(step, "step", u64::MAX >> 11).map(|step| usize::try_from(step).unwrap_or(usize::MAX));
    method(
        "loadTour",
        promise(Box::new(move |tour, at, settle| {
            tours.load(text(tour, "tour")?, if at.is_undefined() { 0 } else { step(at)? }, settle);
            Ok(())
        })),
    );
    method("goToStep", act_on(move |at| tours.call(TourCall::GoTo(step(&at)?)).map(drop)));
    method(
        "tourUrl",
        answer_to(move |options| {
            let has_notes = read_flag(&options, "notes", false)?;
            tours.call(TourCall::Link { has_notes }).map(|link| to_js(&link))
        }),
    );
    method(
        "tourText",
        answer_to(|link| tours::link::decode(&text(&link, "link")?).map(|text| JsValue::from_str(&text))),
    );
    for (name, call) in [
        ("getTour", TourCall::Describe),
        ("nextStep", TourCall::Next),
        ("previousStep", TourCall::Previous),
        ("endTour", TourCall::End),
    ] {
        method(name, answer_or_throw(move || tours.call(call).map(|answer| to_js(&answer))));
    }
    method("labs", answer(|| to_js(&catalog::catalog().describe())));
    method("on", events::subscribe_method());
}

/// Reads the options of a method that has only this one.
fn read_flag(options: &JsValue, name: &'static str, default: bool) -> Result<bool, InputError> {
    if options.is_undefined() || options.is_null() {
        return Ok(default);
    }
    let read = || {
        let options = from_js(options, "options")?;
        let mut fields = Fields::of(&options, "options")?;
        let flag = fields.flag(name, default)?;
        fields.finish()?;
        Ok(flag)
    };
    read().map_err(|error| placed(error, "options"))
}

/// Installs `window.netsplitFigure`.
pub fn install_figure(figure: impl FigureApi) {
    let open = promise(Box::new(move |fields, _, settle| {
        settle(Ok(figure.open(&from_js(fields, "figure")?)?.into()));
        Ok(())
    }));
    let act = promise(Box::new(move |name, _, settle| {
        figure.act(&text(name, "action")?)?;
        settle(Ok(Value::Null));
        Ok(())
    }));

    let methods = js_sys::Object::new();
    for (name, function) in [
        ("open", open),
        ("act", act),
        ("caption", answer(move || to_js(&leptos::prelude::untrack(|| figure.caption())))),
        ("save", answer(move || figure.save().into())),
        ("restore", act_on(move |saved| figure.restore(&text(&saved, "saved")?))),
    ] {
        let _ = Reflect::set(&methods, &name.into(), &function);
    }
    let _ = Reflect::set(&js_sys::global(), &"netsplitFigure".into(), &methods);
}

/// The body of an async method with two arguments. It fails at once or settles later.
type Begin = Box<dyn Fn(&JsValue, &JsValue, Settle) -> Result<(), InputError>>;

/// A method that returns a promise.
fn promise(begin: Begin) -> Function {
    let closure = Closure::<dyn Fn(JsValue, JsValue) -> Promise>::new(move |first: JsValue, second: JsValue| {
        Promise::new(&mut |resolve, reject| {
            let settle: Settle = Rc::new(move |outcome| {
                let (then, value) = match outcome {
                    Ok(Value::Null) => (resolve.clone(), JsValue::UNDEFINED),
                    Ok(value) => (resolve.clone(), to_js(&value)),
                    Err(message) => (reject.clone(), Error::new(&message).into()),
                };
                // The page is drawn in microtasks, so a caller who goes on in the next task finds it up to date.
                timers::in_next_task(move || drop(then.call1(&JsValue::NULL, &value)));
            });
            if let Err(error) = begin(&first, &second, settle.clone()) {
                settle(Err(error.to_string()));
            }
        })
    });
    closure.into_js_value().unchecked_into()
}

fn thrown(error: InputError) -> JsValue {
    Error::new(&error.to_string()).into()
}

/// A method without an argument that answers.
fn answer(call: impl Fn() -> JsValue + 'static) -> Function {
    Closure::<dyn Fn() -> JsValue>::new(call).into_js_value().unchecked_into()
}

/// A method without an argument that answers or throws.
fn answer_or_throw(call: impl Fn() -> Result<JsValue, InputError> + 'static) -> Function {
    let closure = Closure::<dyn Fn() -> Result<JsValue, JsValue>>::new(move || call().map_err(thrown));
    closure.into_js_value().unchecked_into()
}

/// A method with an argument that answers or throws.
fn answer_to(call: impl Fn(JsValue) -> Result<JsValue, InputError> + 'static) -> Function {
    let closure =
        Closure::<dyn Fn(JsValue) -> Result<JsValue, JsValue>>::new(move |argument| call(argument).map_err(thrown));
    closure.into_js_value().unchecked_into()
}

/// A method without an argument and without an answer, which may throw.
fn act(call: impl Fn() -> Result<(), InputError> + 'static) -> Function {
    answer_or_throw(move || call().map(|()| JsValue::UNDEFINED))
}

/// A method with an argument that may be wrong.
fn act_on(call: impl Fn(JsValue) -> Result<(), InputError> + 'static) -> Function {
    answer_to(move |argument| call(argument).map(|()| JsValue::UNDEFINED))
}
