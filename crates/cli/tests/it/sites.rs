//! `explore FILE --single-faults` for a cluster with sites. The table's results are tested in the catalog.

use crate::calls::{call, write};

const TWO_SITES: &str = "raft\nsite Frankfurt: A, B\nsite Dublin: C\nwait for leader\n";

#[test]
fn the_survival_table_has_a_row_for_each_site() {
    write("two-sites.netsplit", TWO_SITES);

    let (_, out, err) = call("explore two-sites.netsplit --single-faults");

    let row =
        |site: &str| out.lines().find(|line| line.trim().starts_with(site)).unwrap_or_else(|| panic!("{out}{err}"));
    assert!(row("Frankfurt ").contains("stop"), "{out}");
    assert!(!row("Dublin ").contains("stop"), "{out}");
}

#[test]
fn a_server_in_two_sites_is_refused() {
    write("twice.netsplit", &TWO_SITES.replace("Dublin: C", "Dublin: B"));

    let (code, _, err) = call("explore twice.netsplit --single-faults");

    assert!(code == 2 && err.contains("line 3: B is already in Frankfurt"), "{err}");
}
