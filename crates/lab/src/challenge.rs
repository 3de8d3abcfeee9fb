//! What a lab dares people to do: a verdict to reach with few faults, in one of its variants.
//!
//! A challenge is data beside the lab's goal ([`LabInfo::challenges`](crate::info::LabInfo::challenges)). Whoever has reached it
//! is told by the lab's own verdicts.

/// Something to achieve in a lab.
#[derive(Clone, Copy, Debug)]
pub struct Challenge {
    /// Stable kebab-case identifier, unique within its lab.
    pub id: &'static str,
    /// What there is to do, in one line.
    pub title: &'static str,
    /// The variant in which it is done.
    pub variant: &'static str,
    /// The property that tells.
    pub property: &'static str,
    /// How that has to stand, such as `violated`.
    pub status: &'static str,
    /// Most faults that it may take.
    pub faults_max: usize,
}

/// A challenge in the variant `correct`.
#[must_use]
pub const fn challenge(
    id: &'static str,
    title: &'static str,
    (property, status): (&'static str, &'static str),
    faults_max: usize,
) -> Challenge {
    Challenge { id, title, variant: "correct", property, status, faults_max }
}

impl Challenge {
    /// The same in another variant.
    #[must_use]
    pub const fn within(self, variant: &'static str) -> Self {
        Self { variant, ..self }
    }
}
