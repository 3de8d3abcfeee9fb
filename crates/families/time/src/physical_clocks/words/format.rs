//! Formats times and durations.

use sim::clock::since_start_us;

/// Formats a clock reading as `12:00:01.234`. A run starts at noon.
pub fn time_of_day(reading_us: u64) -> String {
    let ms = (since_start_us(reading_us).div_euclid(1_000) + 12 * 3_600_000).rem_euclid(24 * 3_600_000);
    format!("{:02}:{:02}:{:02}.{:03}", ms / 3_600_000, ms / 60_000 % 60, ms / 1_000 % 60, ms % 1_000)
}

/// Formats an offset as `+12.3 ms`, with a typographic minus sign. See [`plain_ms`] for the precision.
pub fn signed_ms(us: i64) -> String {
    let tenths = (us.unsigned_abs() + 50) / 100;
    let sign = match us {
        _ if tenths == 0 => "",
        0.. => "+",
        _ => "−",
    };
    format!("{sign}{}", plain_ms(us.unsigned_abs()))
}

/// Like [`signed_ms`], but shorter: from 10 ms on, it uses whole milliseconds, as in `+12 ms`.
pub fn short_ms(us: i64) -> String {
    match us.unsigned_abs() {
        9_950..9_999_500 => format!("{}{} ms", if us < 0 { '−' } else { '+' }, (us.unsigned_abs() + 500) / 1_000),
        _ => signed_ms(us),
    }
}

/// Formats a duration as `12.3 ms`. It uses whole milliseconds from 100 ms on, and whole seconds from 10 s on.
pub fn plain_ms(us: u64) -> String {
    let tenths = (us.saturating_add(50)) / 100;
    match tenths {
        0..1_000 => format!("{}.{} ms", tenths / 10, tenths % 10),
        1_000..100_000 => format!("{} ms", us.saturating_add(500) / 1_000),
        _ => format!("{} s", us.saturating_add(500_000) / 1_000_000),
    }
}

#[cfg(test)]
mod tests {
    use sim::clock::WALL_AT_START_US;

    use super::*;

    #[test]
    fn a_run_starts_at_noon() {
        assert_eq!(time_of_day(WALL_AT_START_US + 61_234_000), "12:01:01.234");
        assert_eq!(time_of_day(WALL_AT_START_US - 60_000), "11:59:59.940");
    }

    #[test]
    fn offsets_are_signed_and_lose_precision_as_they_grow() {
        let signed: Vec<String> =
            [0, 49, 50, -49, -12_345, 25_000, 99_949, 99_950, -1_234_567, 12_000_000].map(signed_ms).to_vec();
        let expected = [
            "0.0 ms",
            "0.0 ms",
            "+0.1 ms",
            "0.0 ms",
            "−12.3 ms",
            "+25.0 ms",
            "+99.9 ms",
            "+100 ms",
            "−1235 ms",
            "+12 s",
        ];
        assert_eq!(signed, expected);

        let short: Vec<String> = [0, -9_949, 9_950, -12_345, 99_600, 9_999_499, 20_000_000].map(short_ms).to_vec();
        assert_eq!(short, ["0.0 ms", "−9.9 ms", "+10 ms", "−12 ms", "+100 ms", "+9999 ms", "+20 s"]);

        assert_eq!(plain_ms(35_040), "35.0 ms");
        // Extreme values must not overflow.
        assert!(plain_ms(u64::MAX).ends_with(" s"));
        assert!(signed_ms(i64::MIN).ends_with(" s") && signed_ms(i64::MAX).ends_with(" s"));
    }
}
