//! The script that a lab's nodes run, for the editor.

use std::rc::Rc;

/// A query for the [`Script`].
#[derive(Clone, Copy, Debug)]
pub struct Query;

/// A script, and its state in a run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Script {
    /// The source.
    pub source: Rc<str>,
    /// The id of the workload that tests the script.
    pub workload: &'static str,
    /// The first error so far.
    pub error: Option<Error>,
}

/// An error that stopped a node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Error {
    /// The node and the cause.
    pub message: String,
    /// The line and the column, both from 1, if they are known.
    pub position: Option<(u32, u32)>,
}
