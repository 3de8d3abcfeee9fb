//! A signal that every component can read and only the playground can write.

use std::sync::Arc;

use crate::reactive::RwSignal;

/// A read-only view of the player. Its methods are those of [`RwSignal`].
pub struct Published<T>(RwSignal<T>);

impl<T> Clone for Published<T> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<T> Copy for Published<T> {}

impl<T: Clone + Send + Sync + 'static> Published<T> {
    pub fn get(self) -> T {
        self.0.get()
    }

    pub fn get_untracked(self) -> T {
        self.0.get_untracked()
    }

    pub fn with<R>(self, read: impl FnOnce(&T) -> R) -> R {
        self.0.with(read)
    }

    pub fn with_untracked<R>(self, read: impl FnOnce(&T) -> R) -> R {
        self.0.with_untracked(read)
    }

    pub fn track(self) {
        self.0.track();
    }

    pub(super) fn new(value: T) -> Self {
        Self(RwSignal::new(value))
    }

    pub(super) fn empty() -> Self
    where
        T: Default,
    {
        Self::new(T::default())
    }

    pub(super) fn set(self, value: T) {
        self.0.set(value);
    }

    pub(super) fn notify(self) {
        self.0.notify();
    }

    /// Sets the value if it differs.
    pub(super) fn sync(self, value: &T)
    where
        T: PartialEq,
    {
        if self.with_untracked(|current| current != value) {
            self.set(value.clone());
        }
    }

    /// Shares a large value without copying it or notifying the readers. Returns whether it is a new one.
    pub(super) fn share(self, value: &Arc<T>) -> bool {
        let is_new = self.with_untracked(|current| !std::ptr::eq(current, &**value));
        if is_new {
            self.0.share_untracked(Arc::clone(value));
        }
        is_new
    }
}

impl<T: Clone + PartialEq + Send + Sync + 'static> Published<Option<T>> {
    /// Like [`Published::sync`], for a borrowed option.
    pub(super) fn sync_option(self, value: Option<&T>) {
        if self.with_untracked(|current| current.as_ref() != value) {
            self.set(value.cloned());
        }
    }
}
