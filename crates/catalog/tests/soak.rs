//! Memory levels off in a long run of every lab. This test has its own binary, because it measures the whole heap.

extern crate netsplit_catalog as catalog;

#[path = "it/selection.rs"]
mod selection;
#[path = "it/views.rs"]
mod views;

use peak_alloc::PeakAlloc;
use session::Run;

#[global_allocator]
static HEAP: PeakAlloc = PeakAlloc;

const STEPS_PER_ROUND: u32 = 60_000;

/// Keyframes fill up first, later in some labs than in others. So the run doubles in length until that adds little memory.
/// Returns the heap's peaks in MB if it never does.
fn levels_off(mut play_round: impl FnMut()) -> Result<(), Vec<f32>> {
    HEAP.reset_peak_usage();
    let baseline = HEAP.current_usage_as_mb();
    let mut peaks = Vec::new();
    // The number of keyframes reaches its limit after nine rounds.
    for rounds in [1, 1, 2, 4, 8] {
        for _ in 0..rounds {
            play_round();
        }
        let peak = HEAP.peak_usage_as_mb() - baseline;
        if peaks.last().is_some_and(|before| peak <= before * 1.35 + 1.0) {
            return Ok(());
        }
        peaks.push(peak);
    }
    Err(peaks)
}

#[test]
fn memory_levels_off_in_a_long_run() {
    let mut leak = Vec::new();
    let leak_32_bytes_per_step = || leak.push(std::hint::black_box(vec![[0_u8; 32]; STEPS_PER_ROUND as usize]));
    assert!(levels_off(leak_32_bytes_per_step).is_err());

    let mut growing = Vec::new();
    for entry in selection::entries() {
        let mut run = Run::of_opening(entry).unwrap();
        if entry.info.takes_script() {
            // The default script keeps a set that grows. `cargo xtask bench scripts` measures its memory.
            run.settings.set(entry.info.params, "workload", "echo").unwrap();
        }
        let mut session = run.open().unwrap();
        let result = levels_off(|| {
            for _ in 0..STEPS_PER_ROUND {
                session.step();
            }
            views::compute_views(&session);
        });
        if let Err(peaks) = result {
            growing.push(format!("{}: {peaks:.1?} MB", entry.info.id));
        }
    }
    assert!(growing.is_empty(), "memory keeps growing:\n{}", growing.join("\n"));
}
