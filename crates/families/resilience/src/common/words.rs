//! Narration for the steps that all labs of this family have.

use lab::prelude::*;
use sim::Protocol;

use crate::services::Service;

/// Narrates a change of a service's failure mode.
pub fn narrate_mode(mode: Service) -> Narration {
    match mode {
        Service::Works => event("works from now on").plural("work from now on"),
        Service::Fails => event("fails from now on").plural("fail from now on"),
        Service::Slow(_) => {
            let delay = lab::prelude::duration(mode.extra_delay_us());
            event(format!("now takes {delay} longer for each call"))
                .plural(format!("now take {delay} longer for each call"))
        }
    }
}

/// Narrates a step that has no note. `timer_action` describes the lab's timers.
pub fn narrate_event<P: Protocol>(
    record: &Record<P>,
    names: &Names,
    timer_action: fn(P::Timer) -> &'static str,
) -> Narration {
    match &record.event {
        Event::Boot(_) => routine("starts"),
        Event::Deliver { id, msg } => routine(format!("hears from {}", names.of(id.from))).because(msg.name()),
        Event::Timer { timer, .. } => routine(timer_action(*timer)),
        _ => routine("cannot do that"),
    }
}
