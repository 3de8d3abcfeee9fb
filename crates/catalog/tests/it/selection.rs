//! The labs under test.

use lab::Entry;

/// The labs in the comma-separated list `NETSPLIT_LAB`, or all labs.
pub fn entries() -> Vec<&'static Entry> {
    let catalog = catalog::catalog();
    let list = std::env::var("NETSPLIT_LAB").unwrap_or_default();
    if list.is_empty() {
        return catalog.iter().map(|lab| lab.entry().unwrap()).collect();
    }
    let find =
        |id| catalog.find(id).and_then(|lab| lab.entry()).unwrap_or_else(|error| panic!("NETSPLIT_LAB: {error}"));
    list.split(',').map(find).collect()
}
