//! A stand-in for the page: it sends events, runs frames and timers, and records outputs.

use lab::commands::NamedCommand;
use netsplit_player::ring::RingEvent;
use netsplit_player::{Event, Host, Output, Player, Side, Timer, Update};
use serde_json::{Value, json};
use session::{Run, Session};
use view::Stage;
use view::geometry::Point;

pub struct Page {
    pub player: Player,
    pub host: Host,
    pub frame_ms: f64,
    pub outputs: Vec<Output>,
    timers: Vec<(f64, Timer)>,
}

pub fn run(json: &Value) -> Run {
    Run::from_json(catalog::catalog(), json).unwrap()
}

pub fn crash(node: &str) -> Event {
    Event::Execute(NamedCommand::Crash(node.to_owned()))
}

/// A run that ends in a violation.
pub fn buggy_run() -> Value {
    serde_json::from_str(include_str!("../../../families/consensus/src/raft_election/bugs/forgets-vote.json")).unwrap()
}

impl Page {
    pub fn open(json: &Value) -> Self {
        let player = Player::new(catalog::catalog(), &run(json)).unwrap();
        let mut page = Self { player, host: Host::default(), frame_ms: 20.0, outputs: Vec::new(), timers: Vec::new() };
        page.send(Event::GoToStart(None));
        page
    }

    /// Raft with a leader, paused at 1 s, at a constant speed of 1.
    pub fn raft() -> Self {
        let mut page = Self::open(&json!({"lab": "raft-election"}));
        page.send(Event::Seek(1_000_000)).send(Event::SetSpeed(Some(1.0))).wait(200);
        page
    }

    pub fn handle(&mut self, side: Side, event: Event) -> Update {
        let update = self.player.handle(side, event, self.host);
        for output in update.outputs.clone() {
            match output {
                Output::SetTimer { after_ms, timer } => self.timers.push((self.host.now_ms + after_ms, timer)),
                other => self.outputs.push(other),
            }
        }
        update
    }

    #[track_caller]
    pub fn send(&mut self, event: Event) -> &mut Self {
        self.handle(Side::First, event).result.unwrap();
        self
    }

    #[track_caller]
    pub fn error_of(&mut self, event: Event) -> String {
        self.handle(Side::First, event).result.unwrap_err().to_string()
    }

    /// Starts playback with its first frame, which covers no time.
    pub fn play(&mut self) -> &mut Self {
        self.send(Event::Play).send(Event::Frame)
    }

    pub fn frame(&mut self) -> Update {
        self.host.now_ms += self.frame_ms;
        let due: Vec<_> = self.timers.extract_if(.., |(due_ms, _)| *due_ms <= self.host.now_ms).collect();
        for (_, timer) in due {
            self.send(Event::Timer(timer));
        }
        self.handle(Side::First, Event::Frame)
    }

    pub fn wait(&mut self, ms: u32) -> &mut Self {
        for _ in 0..ms / self.frame_ms as u32 {
            self.frame();
        }
        self
    }

    pub fn session(&self) -> &Session {
        self.player.run(Side::First).session()
    }

    pub fn stage(&self) -> &Stage {
        self.player.run(Side::First).stage()
    }

    pub fn time_us(&self) -> u64 {
        self.session().time_us()
    }

    pub fn is_playing(&self) -> bool {
        self.player.playback().is_playing()
    }

    pub fn story(&self) -> Vec<String> {
        self.player.run(Side::First).log().iter().map(|sentence| sentence.text.clone()).collect()
    }

    pub fn commands(&self) -> Vec<Value> {
        self.session().run().to_json()["commands"].as_array().cloned().unwrap_or_default()
    }

    /// Drags a node to a spot. On a ring, that moves its token.
    pub fn drag(&mut self, id: &str, spot: Point) -> &mut Self {
        let node = id.to_owned();
        let center = self.center(id);
        if self.player.ring_target(Side::First, Some(id), center).is_none() {
            return self.send(Event::DragNode { node, spot }).send(Event::DropNode);
        }
        let grab = RingEvent::Grab { node: Some(node), spot: center };
        self.send(Event::Ring(grab)).send(Event::Ring(RingEvent::Drag(spot))).send(Event::Ring(RingEvent::Drop))
    }

    pub fn center(&self, id: &str) -> Point {
        let position = self.stage().nodes.iter().find(|node| node.id == id).unwrap().position;
        Point::new(position.x.into(), position.y.into())
    }
}
