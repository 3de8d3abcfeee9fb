//! The shapes of messages on the stage.

use lab::prelude::*;

use crate::commitment::Msg;

pub(super) const fn message_shape(msg: &Msg) -> MessageShape {
    match msg {
        Msg::Prepare { .. } | Msg::DecisionRequest { .. } | Msg::Elect { .. } | Msg::StateRequest { .. } => {
            MessageShape::Triangle
        }
        Msg::PreCommit { .. } | Msg::Heartbeat { .. } => MessageShape::Circle,
        Msg::Vote { yes: true, .. } | Msg::Decision { commit: true, .. } => MessageShape::Diamond,
        Msg::Vote { yes: false, .. } | Msg::Decision { commit: false, .. } => MessageShape::Square,
        Msg::Ack { .. } | Msg::InDoubtToo { .. } | Msg::PreCommitted { .. } | Msg::Recovered { .. } => {
            MessageShape::Ring
        }
    }
}
