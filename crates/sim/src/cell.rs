//! Typed reads of a disk's cells.

/// Reads a cell of a [`Disk`](crate::Disk) by its enum variant, so that a misspelled cell does not compile. The result
/// is `None` if the cell has never been saved.
///
/// A variant with one field yields a reference to that field. For any other variant, give a pattern and a result
/// expression.
///
/// ```text
/// let acceptor = cell!(disk, Cell::Acceptor).cloned().unwrap_or_default();
/// let term = cell!(disk, Cell::HardState { term, .. } => *term).unwrap_or(0);
/// ```
#[macro_export]
macro_rules! cell {
    ($disk:expr, $cell:ident::$variant:ident) => {
        $crate::cell!($disk, $cell::$variant(value) => value)
    };
    ($disk:expr, $cell:ident::$variant:ident $fields:tt => $value:expr) => {
        $disk.cells().iter().find_map(|cell| match cell {
            $cell::$variant $fields => Some($value),
            #[allow(unreachable_patterns)]
            _ => None,
        })
    };
}
