//! A small cache of placement tables, so that all nodes that learn of a view share one table.
//!
//! A table depends only on the configuration and the members, so the cache cannot affect a run.

use std::cell::RefCell;
use std::rc::Rc;

use algorithms::bounded::LastN;

use super::{Config, Members, Table};

/// The number of cached tables. A membership change needs two (old and new), and seeking needs two more.
const CAPACITY: usize = 4;

/// A table and the inputs that it was built from.
struct CachedTable {
    config: Config,
    members: Members,
    table: Rc<Table>,
}

thread_local! {
    static CACHE: RefCell<LastN<CachedTable, CAPACITY>> = const { RefCell::new(LastN::new()) };
}

/// Returns the table for these members, and builds it only if it is not cached.
pub(super) fn shared_table(config: &Config, members: &Members) -> Rc<Table> {
    CACHE.with_borrow_mut(|cache| {
        if let Some(cached) = cache.iter().find(|cached| cached.members == *members && cached.config == *config) {
            return cached.table.clone();
        }

        let table = Rc::new(Table::new(config, members));
        cache.push(CachedTable { config: config.clone(), members: members.clone(), table: table.clone() });
        table
    })
}
