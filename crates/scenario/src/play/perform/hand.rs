//! Delivers, drops and holds messages, and fires timers.

use lab::commands::{MessageAct, NamedCommand};
use session::WaitingMessage;
use sim::NodeId;

use super::Performer;
use crate::play::selection::Trap;
use crate::print;
use crate::problem::Problem;
use crate::story::cast::MemberId;
use crate::story::hand::{Hand, Messages};
use crate::words::{kebab, listed};

/// The most rounds of replies that `deliver all` delivers.
const ROUNDS_MAX: usize = 100;
/// The names of the timer that `time out` means if a node has several.
const TIMEOUTS: [&str; 2] = ["election", "timeout"];

impl Performer {
    pub(super) fn play_hand(&mut self, hand: &Hand) -> Result<(), Problem> {
        let first_step = self.playhead.session.step_count() + 1;
        let fallback = match hand {
            Hand::Start => {
                self.playhead.execute_by_hand(&[NamedCommand::ByHand])?;
                "Messages and timers now wait for their turn.".to_owned()
            }
            Hand::Stop => return self.resume_delivery(),
            Hand::DeliverAll => self.deliver_all()?,
            Hand::Act(act, messages) => self.act_on_messages(*act, messages)?,
            Hand::TimeOut(node, name) => self.time_out(self.playhead.node(node)?, name)?,
        };

        // Outside `by hand`, the next steps need not be this line's.
        let is_narrated = matches!(hand, Hand::DeliverAll | Hand::TimeOut(..) | Hand::Act(MessageAct::Deliver, _));
        let narration = if is_narrated { self.playhead.session.weightiest_since(first_step) } else { None };
        self.descriptions.push(narration.map_or(fallback, |sentence| format!("{}.", sentence.text)));
        self.playhead.play_for(if self.playhead.session.is_by_hand() { 0 } else { self.playhead.second_us() })
    }

    fn resume_delivery(&mut self) -> Result<(), Problem> {
        let playhead = &mut self.playhead;
        let is_holding = playhead.traps.iter().any(|trap| trap.act == MessageAct::Hold);
        if !playhead.session.is_by_hand() && !is_holding {
            return Err(Problem::new("no earlier line says `by hand` or `hold`"));
        }

        playhead.traps.retain(|trap| trap.act != MessageAct::Hold);
        let held = playhead.session.waiting_messages().into_iter().filter(|message| message.is_held);
        let mut commands: Vec<_> =
            held.map(|it| playhead.session.message_command(it.id, MessageAct::Release)).collect();
        commands.extend(playhead.session.is_by_hand().then_some(NamedCommand::Automatic));
        playhead.mark_fault();
        playhead.execute_by_hand(&commands)?;

        self.descriptions.push("Messages and timers run by themselves again.".to_owned());
        self.play_repair()
    }

    fn deliver_all(&mut self) -> Result<String, Problem> {
        let everything = Messages { is_next: false, kind: String::new(), from: None, to: None };
        let mut waiting = self.playhead.select(&everything)?;
        for _ in 0..ROUNDS_MAX {
            self.apply_to(MessageAct::Deliver, &waiting)?;
            waiting = self.playhead.waiting();
            if waiting.is_empty() || !self.playhead.session.is_by_hand() {
                return Ok("All messages are delivered.".to_owned());
            }
        }
        Err(Problem::new(format!(
            "replies keep coming after {ROUNDS_MAX} rounds; select the messages, or write `automatic`"
        )))
    }

    /// Outside `by hand`, only `deliver` is about messages that are already on their way.
    fn act_on_messages(&mut self, act: MessageAct, messages: &Messages) -> Result<String, Problem> {
        let fate = match act {
            MessageAct::Drop => "lost",
            MessageAct::Duplicate => "duplicated",
            MessageAct::Hold => "held",
            MessageAct::Deliver | MessageAct::Release => "delivered",
        };
        if self.playhead.session.is_by_hand() || act == MessageAct::Deliver {
            let found = self.playhead.select(messages)?;
            let groups = self.playhead.describe_messages(&found);
            self.apply_to(act, &found)?;
            let verb = if groups.len() == 1 { "is" } else { "are" };
            return Ok(format!("{} {verb} {fate}.", listed(&groups.iter().map(String::as_str).collect::<Vec<_>>())));
        }

        if act != MessageAct::Hold && !messages.is_next {
            let example =
                print::hand(&Hand::Act(act, Messages { is_next: true, ..messages.clone() }), &self.playhead.cast);
            return Err(Problem::new(format!("no message waits outside `by hand`; write `{example}`")));
        }
        let selection = self.playhead.selection(messages)?;
        self.playhead.traps.push(Trap { selection, act, is_once: messages.is_next, has_caught: false });
        let subject = if messages.is_next { "The next" } else { "Each" };
        let kind = if messages.kind.is_empty() { "message".to_owned() } else { format!("“{}”", messages.kind) };
        Ok(format!("{subject} {kind}{} will be {fate}.", print::ends(messages, &self.playhead.cast)))
    }

    fn apply_to(&mut self, act: MessageAct, messages: &[WaitingMessage]) -> Result<(), Problem> {
        let commands: Vec<_> = messages.iter().map(|it| self.playhead.session.message_command(it.id, act)).collect();
        self.playhead.execute_by_hand(&commands)
    }

    fn time_out(&mut self, node: MemberId, name: &str) -> Result<String, Problem> {
        let timers = self.playhead.session.waiting_timers(NodeId(node as u32));
        let owner = self.name(node);
        let position = |wanted: &str| timers.iter().position(|timer| *timer == wanted);
        let index = match kebab(name).trim_end_matches("-timer") {
            _ if timers.is_empty() => return Err(Problem::new(format!("{owner} has no timer running"))),
            "" if timers.len() == 1 => Some(0),
            "" => TIMEOUTS.into_iter().find_map(position),
            name => position(name),
        };
        let Some(index) = index else {
            let example = format!("time out {} {}", print::name(&owner), timers[0]);
            return Err(Problem::new(format!("the timers of {owner} are: {}; write `{example}`", timers.join(", "))));
        };

        self.playhead.execute_by_hand(&[NamedCommand::Fire { node: self.id(node), index: index as u32 }])?;
        Ok(format!("The {} timer of {owner} will fire once it runs.", timers[index]))
    }
}
