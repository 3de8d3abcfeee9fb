//! A running script as a value. A clone is a snapshot of its memory, and shares the blocks that have not changed.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use crate::effects::{Effect, Event, ScriptError};
use crate::instance::{self, Instance};

const PRELUDE: &str = include_str!("prelude.js");

/// The address of the module's state; see `xtask/src/sandbox/glue.wat`.
const STATE: u32 = 1_048_448;
/// The address of the heap's limit.
const HEAP_END_MAX: u32 = STATE + 20;
const BLOCK_BYTES: usize = 1024;
/// The start of a snapshot. Below it is the C stack, which is empty between events.
const BASE: u32 = (1 << 20) - BLOCK_BYTES as u32;

/// The fuel for compiling a script, and for naming the line at which one has trapped.
const COMPILE_FUEL: u32 = 10_000_000;
const TRACE_FUEL: u32 = 2_000_000;
/// The most bytes that one event may produce.
const OUTPUT_BYTES_MAX: u32 = 1 << 20;
/// The number of compiled scripts that a thread keeps.
const CACHED_MAX: usize = 8;

/// The first argument of the module's function.
#[derive(Clone, Copy)]
enum Operation {
    /// Grows the memory to an address.
    Reserve,
    /// Returns the address for an input of some length.
    Input,
    /// Creates the interpreter.
    Start,
    Prelude,
    Compile,
    Boot,
    Event,
    /// Reports the stack after a trap.
    Trace,
}

/// The first fields of the module's state.
struct Status {
    output: u32,
    output_length: u32,
    fuel_used: u32,
    heap_end: u32,
    /// The limit that the script has hit: 0 for none, 1 for fuel, 2 for memory, 3 for depth.
    stop: u32,
    heap_end_max: u32,
}

impl Status {
    fn read(instance: &dyn Instance) -> Self {
        let mut words = [[0; 4]; 6];
        instance.read(STATE, words.as_flattened_mut());
        let [output, output_length, fuel_used, heap_end, stop, heap_end_max] = words.map(u32::from_le_bytes);
        Self { output, output_length, fuel_used, heap_end, stop, heap_end_max }
    }

    fn read_output(&self, instance: &dyn Instance) -> Option<String> {
        let mut bytes = vec![0; self.output_length.min(OUTPUT_BYTES_MAX) as usize];
        let is_whole = self.output_length <= OUTPUT_BYTES_MAX && instance.read(self.output, &mut bytes);
        is_whole.then(|| String::from_utf8_lossy(&bytes).into_owned())
    }
}

/// The result of an event.
#[derive(Clone, Debug)]
pub struct Output {
    /// The effects as text. Together with the events, it stands for the script's state in hashes.
    pub text: String,
    /// The fuel that the event took.
    pub fuel_used: u32,
    /// The limit that stopped the script.
    limit: Option<ScriptError>,
}

impl Output {
    /// Iterates over the effects. After [`Effect::Fail`], the machine must not be used again.
    pub fn effects(&self) -> impl Iterator<Item = Effect<'_>> {
        self.text.split_terminator('\n').map(Effect::parse).chain(self.limit.clone().map(Effect::Fail))
    }

    fn error(&self) -> Option<ScriptError> {
        self.effects().find_map(|effect| if let Effect::Fail(error) = effect { Some(error) } else { None })
    }

    /// Replaces the effects with the error of a limit. It keeps the position of any error among them.
    fn stopped(self, message: String) -> Self {
        let position = self.error().and_then(|error| error.position);
        Self { text: String::new(), limit: Some(ScriptError::at(message, position)), ..self }
    }
}

type Blocks = Rc<[Rc<[u8]>]>;

struct Compiled {
    source: Rc<str>,
    heap_bytes_max: u32,
    result: Result<Machine, ScriptError>,
}

thread_local! {
    /// The latest compiled scripts. A search opens the same one thousands of times.
    static COMPILED: RefCell<Vec<Compiled>> = const { RefCell::new(Vec::new()) };
}

/// A script and its state.
pub struct Machine {
    /// The memory at the latest snapshot.
    blocks: RefCell<Blocks>,
    /// The instance that has the current memory. A clone gets one when it first runs.
    instance: Option<Box<dyn Instance>>,
    has_changed: Cell<bool>,
    /// The memory right after compiling, which all nodes share.
    pristine: Blocks,
}

impl Machine {
    /// Compiles a script without running it.
    ///
    /// # Errors
    ///
    /// Fails for a syntax error.
    ///
    /// # Panics
    ///
    /// Unless [`check_available`](crate::check_available) succeeds.
    pub fn compile(source: &Rc<str>, heap_bytes_max: u32) -> Result<Self, ScriptError> {
        COMPILED.with_borrow_mut(|cache| {
            let known = cache.iter().position(|it| it.heap_bytes_max == heap_bytes_max && it.source == *source);
            let compiled = known.map(|index| cache.remove(index)).unwrap_or_else(|| Compiled {
                source: Rc::clone(source),
                heap_bytes_max,
                result: Self::compile_anew(source, heap_bytes_max),
            });
            let result = compiled.result.clone();
            cache.truncate(CACHED_MAX - 1);
            cache.insert(0, compiled);
            result
        })
    }

    fn compile_anew(source: &str, heap_bytes_max: u32) -> Result<Self, ScriptError> {
        let mut instance = instance::fresh();
        let started = instance.call(Operation::Start as u32, BASE + heap_bytes_max, COMPILE_FUEL, 0.0);
        started.ok_or_else(|| ScriptError::new("the interpreter cannot start"))?;
        let mut machine = Self {
            blocks: RefCell::default(),
            instance: Some(instance),
            has_changed: Cell::new(true),
            pristine: Blocks::default(),
        };
        // The prelude's text must not depend on a checkout's line ends.
        for (operation, text) in [(Operation::Prelude, &*PRELUDE.replace('\r', "")), (Operation::Compile, source)] {
            if let Some(error) = machine.run(operation, text, COMPILE_FUEL, 0).error() {
                return Err(error);
            }
        }
        machine.pristine = machine.snapshot();
        Ok(machine.clone())
    }

    /// Runs an event and the promise jobs that follow from it. `now_us` is the time for `Date`, and at least minus one day.
    pub fn handle(&mut self, event: Event<'_>, fuel: u32, now_us: i64) -> Output {
        let operation = if matches!(event, Event::Boot(_)) { Operation::Boot } else { Operation::Event };
        self.run(operation, &event.to_line(), fuel, now_us)
    }

    /// Returns the bytes of its latest snapshot that it does not share with a newly compiled script.
    #[must_use]
    pub fn private_bytes(&self) -> usize {
        let blocks = self.blocks.borrow();
        let shared = blocks.iter().zip(&*self.pristine).filter(|(own, pristine)| Rc::ptr_eq(own, pristine)).count();
        (blocks.len() - shared) * BLOCK_BYTES + size_of_val(&**blocks)
    }

    fn run(&mut self, operation: Operation, input: &str, fuel: u32, now_us: i64) -> Output {
        self.has_changed.set(true);
        let instance = &mut **self.instance.get_or_insert_with(|| restore(&self.blocks.borrow()));
        let length = input.len() as u32;
        let address = instance.call(Operation::Input as u32, length, fuel, 0.0);
        let has_finished = address.is_some_and(|address| instance.write(address, input.as_bytes()))
            && instance.call(operation as u32, length, fuel, now_us as f64).is_some();
        let status = Status::read(instance);
        let text = if has_finished { status.read_output(instance) } else { trace(instance, &status) };
        let limit = match status.stop {
            2 => Some(format!("out of memory: a node has {} KiB", (status.heap_end_max - BASE) / 1024)),
            0 | 3 if !has_finished => Some("too much recursion".into()),
            stop if stop == 1 || status.fuel_used > fuel => {
                // The interpreter notes its position only at calls, so it may have gone on to a loop without any.
                Some("out of fuel: the script computes for too long, here or in a later loop".into())
            }
            _ if text.is_none() => Some(format!("more than {} KiB of output in one event", OUTPUT_BYTES_MAX / 1024)),
            _ => None,
        };
        let output = Output { text: text.unwrap_or_default(), fuel_used: status.fuel_used, limit: None };
        match limit {
            Some(message) => Output { fuel_used: fuel, ..output }.stopped(message),
            None => output,
        }
    }

    fn snapshot(&self) -> Blocks {
        if let Some(instance) = &self.instance
            && self.has_changed.replace(false)
        {
            let mut bytes = vec![0; Status::read(&**instance).heap_end.saturating_sub(BASE) as usize];
            instance.read(BASE, &mut bytes);
            let old = self.blocks.take();
            let block = |(index, new): (usize, &[u8])| match old.get(index) {
                Some(same) if **same == *new => Rc::clone(same),
                _ => new.into(),
            };
            self.blocks.replace(bytes.chunks(BLOCK_BYTES).enumerate().map(block).collect());
        }
        Rc::clone(&self.blocks.borrow())
    }
}

/// Returns an instance with this memory.
fn restore(blocks: &Blocks) -> Box<dyn Instance> {
    let (mut instance, bytes) = (instance::any(), blocks.concat());
    instance.call(Operation::Reserve as u32, BASE + bytes.len() as u32, 0, 0.0);
    assert!(instance.write(BASE, &bytes), "there is no memory left for a script");
    instance
}

/// Asks an instance that has trapped for an error with its stack. That fails if the trap has left its heap inconsistent.
fn trace(instance: &mut dyn Instance, status: &Status) -> Option<String> {
    instance.write(HEAP_END_MAX, &(status.heap_end_max + (1 << 18)).to_le_bytes());
    instance.call(Operation::Trace as u32, 0, TRACE_FUEL, 0.0)?;
    Status::read(instance).read_output(instance)
}

impl Clone for Machine {
    fn clone(&self) -> Self {
        let blocks = RefCell::new(self.snapshot());
        Self { blocks, instance: None, has_changed: Cell::new(false), pristine: Rc::clone(&self.pristine) }
    }
}

impl Drop for Machine {
    fn drop(&mut self) {
        if let Some(instance) = self.instance.take() {
            instance::release(instance);
        }
    }
}
