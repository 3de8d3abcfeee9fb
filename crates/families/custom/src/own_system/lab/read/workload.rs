//! Reads the shape of the load: a client's users, and the popularity of a cache's keys.

use super::value::{Result, Table, Value};
use crate::own_system::system::ClosedLoop;
use crate::own_system::zipf::Zipf;

pub(super) const USERS_MAX: u32 = 10_000;
/// Without a pause, a user whose requests fail at once would send infinitely many.
const THINK_US_MIN: u64 = 1_000;
const SKEW_MILLI_MAX: u64 = 2_000;

pub(super) fn read_users(table: &Table<'_>) -> Result<Option<ClosedLoop>> {
    table.require("think", table.get("users").is_some(), "`users`")?;
    table.read("users", |users| {
        if table.get("rate").is_some() {
            return Err(users.error("a client cannot have both `rate` and `users`; remove one of them"));
        }
        let value = table
            .get("think")
            .ok_or_else(|| users.error("needs the pause after each answer, such as think = \"~1s\""))?;
        let think = value.takes()?;
        if think.typical_us() < THINK_US_MIN {
            return Err(value.expected("at least 1 ms"));
        }
        Ok(ClosedLoop { count: users.count(1, USERS_MAX)?, think })
    })
}

pub(super) fn read_skew(value: &Value<'_>, keys: u32) -> Result<Zipf> {
    match value.as_milli() {
        _ if keys == 1 => Err(value.error("has no effect without at least two `keys`")),
        Some(exponent_milli @ 0..=SKEW_MILLI_MAX) => Ok(Zipf::new(keys, exponent_milli)),
        _ => Err(value.expected("a Zipf exponent from 0 to 2, such as 0.9")),
    }
}
