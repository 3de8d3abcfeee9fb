//! Instances of the wasm module, on whichever engine runs it.

use std::cell::{Cell, RefCell};

/// The module's file, beside the page.
pub const FILE_NAME: &str = "sandbox.wasm";

/// The module's only function. Its name changes whenever its interface does, so that a stale file is refused.
pub const ENTRY: &str = "entry1";

/// One instance of the module.
pub trait Instance {
    /// Calls [`ENTRY`]. Returns `None` if it traps.
    fn call(&mut self, operation: u32, length: u32, fuel: u32, now_us: f64) -> Option<u32>;
    /// Copies from its memory. Returns false if the range is out of bounds.
    fn read(&self, address: u32, into: &mut [u8]) -> bool;
    /// Copies into its memory. Returns false if the range is out of bounds.
    fn write(&mut self, address: u32, bytes: &[u8]) -> bool;
}

type Instantiate = fn() -> Box<dyn Instance>;

thread_local! {
    static INSTANTIATE: Cell<Option<Instantiate>> = const { Cell::new(None) };
    /// Instances that no machine uses. Creating one is slow, and browsers limit their number.
    static IDLE: RefCell<Vec<Box<dyn Instance>>> = const { RefCell::new(Vec::new()) };
}

/// Sets the engine of this thread. Native programs need not call it.
pub fn install(instantiate: fn() -> Box<dyn Instance>) {
    INSTANTIATE.set(Some(instantiate));
}

fn engine() -> Result<Instantiate, String> {
    match INSTANTIATE.get() {
        Some(instantiate) => Ok(instantiate),
        #[cfg(not(target_family = "wasm"))]
        None => crate::native::load(),
        #[cfg(target_family = "wasm")]
        None => Err("the JavaScript interpreter is not loaded".into()),
    }
}

/// Checks that scripts can run.
///
/// # Errors
///
/// Says why they cannot, and how to get the module.
pub fn check_available() -> Result<(), String> {
    engine().map(drop)
}

/// Returns an instance with the module's initial memory.
pub(crate) fn fresh() -> Box<dyn Instance> {
    engine().expect("callers check that the module is available")()
}

/// Returns an instance whose memory may hold anything.
pub(crate) fn any() -> Box<dyn Instance> {
    IDLE.with_borrow_mut(Vec::pop).unwrap_or_else(fresh)
}

pub(crate) fn release(instance: Box<dyn Instance>) {
    // This fails only while the thread ends.
    let _ = IDLE.try_with(|idle| idle.borrow_mut().push(instance));
}
