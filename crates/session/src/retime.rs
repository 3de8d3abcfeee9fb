//! Moves an event to another time. A delivery moves by holding the message or delivering it early,
//! and a command moves by being reissued.
//!
//! Later commands are reapplied at their original times. The edit is made on a new branch, so the
//! original history is preserved.

use serde_json::{Value, json};

use crate::session::Session;
use lab::InputError;

/// Moves the event at `step` to `at_us`, then seeks to the later of that time and the session's
/// previous time.
///
/// # Errors
///
/// Fails, leaving the run unchanged, if the event is neither a delivery nor a command, or if its
/// message is not in flight at that time. Also fails, after making the edit, if a later command no
/// longer applies.
pub fn retime(session: &mut Session, step: u64, at_us: u64) -> Result<(), InputError> {
    session.check_capacity(0)?;
    let (here_us, here) = (session.time_us(), session.step_count());
    let event = session.event(step).ok_or_else(|| InputError::new("", format!("there is no step {step}")))?;
    let original_us = event["time_us"].as_u64().unwrap_or(0);
    if original_us == at_us {
        return Ok(());
    }
    let message = (event["what"] == "deliver").then(|| event["message"].as_str().unwrap_or_default().to_owned());
    if message.is_none() && event["what"] != "command" {
        let problem = "only message deliveries and commands can be moved";
        return Err(InputError::new("", problem));
    }
    let act = |id: &str, act: &str| json!({"do": "message", "id": id, "act": act});
    // The commands to apply on the new branch, with their times.
    let mut timed: Vec<(u64, Value)> = Vec::new();
    match &message {
        Some(id) if at_us < original_us => {
            session.seek(at_us);
            if !is_in_flight(session, id) {
                restore_position(session, here, here_us);
                return Err(InputError::new("", format!("{id} is not in flight at that time")));
            }
            timed.push((at_us, act(id, "deliver")));
        }
        Some(id) => {
            session.seek_step(step - 1);
            if !is_in_flight(session, id) {
                restore_position(session, here, here_us);
                return Err(InputError::new("", format!("{id} is not in flight before that step")));
            }
            timed.push((0, act(id, "hold")));
            timed.push((at_us, act(id, "deliver")));
        }
        None if at_us < original_us => session.seek(at_us),
        None => session.seek_step(step - 1),
    }
    let applied = session.applied();
    let all = session.run().to_json()["commands"].as_array().cloned().unwrap_or_default();
    session.fork();
    // Commands scheduled beyond the furthest point played stay scheduled. The rest are reapplied.
    let planned = session.run().to_json()["commands"].as_array().map_or(0, Vec::len).saturating_sub(applied);
    let done = applied..all.len().saturating_sub(planned).max(applied);
    let mut moved = None;
    for command in &all[done] {
        let mut bare = command.clone();
        let command_us = bare["at_us"].as_u64().unwrap_or(0);
        if let Some(fields) = bare.as_object_mut() {
            fields.remove("at_us");
            fields.remove("after");
        }
        if message.is_none() && moved.is_none() && command_us == original_us && is_event_of(&bare, &event) {
            moved = Some(bare);
        } else if at_us < original_us && message.as_deref().is_some_and(|id| bare["id"] == id) {
            // The message has already arrived, so an earlier delay of it no longer applies.
        } else {
            timed.push((command_us, bare));
        }
    }
    timed.extend(moved.map(|command| (at_us, command)));
    timed.sort_by_key(|(timed_us, _)| *timed_us);
    let mut failed = 0;
    for (timed_us, command) in timed {
        if timed_us > session.time_us() {
            session.seek(timed_us);
        }
        // A command fails if the message that it refers to no longer exists.
        failed += u32::from(session.apply(&command).is_err());
    }
    session.seek(here_us.max(at_us));
    if failed > 0 {
        let problem = format!("{failed} of the later commands referred to messages that no longer exist");
        return Err(InputError::new("", problem));
    }
    Ok(())
}

/// Restores the session's position: after `step`, at `time_us`.
fn restore_position(session: &mut Session, step: u64, time_us: u64) {
    session.seek_step(step);
    session.seek(time_us);
}

fn is_in_flight(session: &Session, id: &str) -> bool {
    session.stage().messages.iter().any(|message| message.id == id)
}

/// Returns whether `event` is the application of `command`.
fn is_event_of(command: &Value, event: &Value) -> bool {
    *command == event["command"]
}
