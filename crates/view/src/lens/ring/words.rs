//! Formats the ring's numbers.

/// Formats parts per million: `37.2 %`.
#[must_use]
pub fn percent(ppm: u32) -> String {
    format!("{}.{} %", ppm / 10_000, ppm / 1_000 % 10)
}

/// Formats a position as a share of the way around the ring.
#[must_use]
pub fn position_percent(position: u32) -> String {
    percent(((u64::from(position) * 1_000_000) >> 32) as u32)
}

/// Formats a count with its noun: `1 key`, `10,000 keys`.
#[must_use]
pub fn count(number: usize, noun: &str) -> String {
    format!("{} {noun}{}", grouped(number), if number == 1 { "" } else { "s" })
}

/// Formats a number with commas.
#[must_use]
pub fn grouped(number: usize) -> String {
    if number < 1_000 { number.to_string() } else { format!("{},{:03}", grouped(number / 1_000), number % 1_000) }
}
