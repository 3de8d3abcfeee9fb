//! Draws a service on the stage.

use sim::Named;

use crate::services::Service;

/// Returns a service's label: its failure mode, or nothing while it is healthy.
pub fn mode_label(mode: Service) -> String {
    if mode == Service::Works { String::new() } else { mode.name().into() }
}
