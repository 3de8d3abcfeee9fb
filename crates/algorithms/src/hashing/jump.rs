//! Jump consistent hash: maps a key to a numbered bucket without any table. Only the last bucket can be removed.
//!
//! John Lamping and Eric Veach, "A Fast, Minimal Memory, Consistent Hash Algorithm", arXiv:1406.2294, 2014. The paper
//! uses floating-point division, and this code uses exact integer division. With at most 2²⁰ buckets, a double is
//! precise enough that both divisions give the same result, which the tests check.

/// The maximum number of buckets.
pub const BUCKETS_MAX: u32 = 1 << 20;

/// Returns a key's bucket, from 0. The number of `buckets` is clamped to between 1 and [`BUCKETS_MAX`].
#[must_use]
pub fn bucket(mut key: u64, buckets: u32) -> u32 {
    let buckets = u64::from(buckets.clamp(1, BUCKETS_MAX));
    let mut bucket = 0;
    let mut next = 0;
    while next < buckets {
        bucket = next;
        key = key.wrapping_mul(2_862_933_555_777_941_757).wrapping_add(1);
        next = ((bucket + 1) << 31) / ((key >> 33) + 1);
    }
    bucket as u32
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The vectors were computed by the paper's C++ code, and come from the tests of github.com/dgryski/go-jump. Each
    /// lists a key's bucket when there are 1, 2, 3, … buckets.
    #[test]
    fn buckets_match_the_reference_implementation() {
        let vectors: [(u64, &[u32]); 4] = [
            (0, &[0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0]),
            (1, &[0, 0, 0, 0, 0, 0, 6, 6, 6, 6, 6, 6, 6, 6, 6, 6, 6, 17, 17]),
            (0xdead_beef, &[0, 1, 2, 3, 3, 5, 5, 5, 5, 5, 5, 5, 5, 5, 5, 5, 16, 16, 16]),
            (0x0ddc_0ffe_ebad_f00d, &[0, 1, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 15, 15, 15, 15]),
        ];
        for (key, expected) in vectors {
            for (buckets, &expected) in (1..).zip(expected) {
                assert_eq!(bucket(key, buckets), expected, "{key:#x} among {buckets}");
            }
        }

        // The example of the Python package `jump_consistent_hash`.
        assert_eq!(bucket(256, 1024), 520);
    }

    /// The paper's algorithm, with floating-point division.
    // float-ok: a reference implementation in a test
    fn bucket_with_floats(mut key: u64, buckets: u32) -> u32 {
        let mut bucket = 0i64;
        let mut next = 0i64;
        while next < i64::from(buckets) {
            bucket = next;
            key = key.wrapping_mul(2_862_933_555_777_941_757).wrapping_add(1);
            // float-ok: a reference implementation in a test
            next = ((bucket + 1) as f64 * ((1u64 << 31) as f64 / ((key >> 33) + 1) as f64)) as i64;
        }
        bucket as u32
    }

    #[test]
    fn integer_and_floating_point_division_give_the_same_buckets() {
        for number in 0..20_000u64 {
            let key = sim::hash::mix(number);
            for buckets in [2, 3, 10, 1_000, 65_536, BUCKETS_MAX] {
                assert_eq!(bucket(key, buckets), bucket_with_floats(key, buckets), "{key} among {buckets}");
            }
        }
    }

    #[test]
    fn a_new_bucket_takes_its_share_and_no_other_keys_move() {
        let mut moved = 0u32;
        for number in 0..11_000u64 {
            let key = sim::hash::mix(number);
            let before = bucket(key, 10);
            let after = bucket(key, 11);
            assert!(after == before || after == 10);
            moved += u32::from(after != before);
        }
        assert!((850..1_150).contains(&moved), "{moved}");
    }
}
