//! Runs the hash ring's test scripts. They have these commands in addition to the standard ones of `testkit`:
//!
//! ```text
//! cluster N seed S          N servers and an administrator, a1; three replicas, two of which make a quorum
//!   … clients N             N clients, from c1
//!   … spare N               N servers outside the ring
//!   … bug NAME              enables a bug
//! put c1 x 5                and get c1 x
//! add-server a1 n5          and remove-server
//! expect x n1 5             the value of x on n1, or "nothing"
//! expect server n1          and client, administrator
//! ```

use check::Names;
use testkit::{Options, Script, Setup, plain};

use super::oracles::test_config;
use super::{Bugs, Config, HashRing, HashRingOracle, Note, Ret};

struct HashRingScript;

impl Script for HashRingScript {
    type Protocol = HashRing;
    type Oracle = HashRingOracle;

    fn cluster(&self, options: &mut Options<'_>) -> Setup<Self> {
        let bugs: Bugs = options.bugs();
        let servers = options.number("cluster").expect("a script must start with a `cluster` line");
        let config = Config { servers, clients: options.number("clients").unwrap_or(1), bugs, ..test_config() };
        let names = Names::servers_and_clients(config.servers, config.clients).and("a1");
        let spare = options.number("spare").unwrap_or(0);

        Setup {
            oracle: HashRingOracle::new(&config, names.clone()),
            cluster: options.machines(config.servers + config.clients + 1 + spare),
            sound: bugs == Bugs::default(),
            config,
            names,
        }
    }

    fn note(note: &Note, names: &Names) -> Option<String> {
        match note {
            Note::Invoked { .. } | Note::Answered { .. } => None,
            _ => Some(plain(note, names)),
        }
    }

    fn reply(ret: &Ret, _: &Names) -> Option<String> {
        Some(match ret {
            Ret::Value(None) => "found nothing".to_owned(),
            Ret::Value(Some(value)) => format!("found {value}"),
            Ret::Refused(reason) => format!("refuses: {reason:?}"),
            Ret::TimedOut => "times out".to_owned(),
            Ret::Written | Ret::Forwarded | Ret::Changed | Ret::Superseded => format!("is done: {ret:?}"),
        })
    }

    fn see(node: &HashRing, key: &str, _: &Names) -> Option<String> {
        // `expect server n1` checks a role, so `server` is not a key.
        if key == "server" {
            return None;
        }
        let stored = node.server()?.state.keys.get(key);
        Some(stored.map_or_else(|| "nothing".to_owned(), |stored| stored.value.to_string()))
    }

    fn role(node: &HashRing) -> &'static str {
        match node {
            HashRing::Server(_) => "server",
            HashRing::Client(_) => "client",
            HashRing::Admin(_) => "administrator",
        }
    }
}

#[test]
fn scripts() {
    testkit::check_folder(&HashRingScript, "src/hash_ring/scripts");
}
