//! Plays the reads and writes of a ring's client.

use lab::commands::NamedOp;

use super::Performer;
use crate::play::history::Attempt;
use crate::play::judge::Judge;
use crate::play::playhead::Playhead;
use crate::play::trace::{Delivery, receivers};
use crate::problem::Problem;
use crate::story::cast::MemberId;
use crate::story::datum::{Datum, Kind};

/// The value of a key that a `keys` line stores.
const KEY_VALUE: i64 = 1;

/// The server that has got a request. The client chooses it, and may skip the key's owner.
enum Route {
    AnsweredBy(MemberId),
    SentTo(MemberId),
    NotSent,
}

impl Performer {
    pub(super) fn look_up(&mut self, key: &str) -> Result<String, Problem> {
        let attempt = Attempt { is_incidental: true, ..self.attempt(Kind::Read, Datum::new(key, "")) };
        let route = self.ask_ring(attempt, NamedOp::new("get").text(key))?;
        Ok(match (self.playhead.owner(key), route) {
            (Ok(owner), Route::AnsweredBy(server)) if server != owner => {
                format!("{key} belongs to {}, but {} answers.", self.name(owner), self.name(server))
            }
            (Ok(owner), Route::AnsweredBy(_)) => format!("{key} belongs to {}.", self.name(owner)),
            (Ok(owner), _) => format!("The client looks up {key}, which belongs to {}.", self.name(owner)),
            (Err(_), _) => format!("The client looks up {key}, which belongs to no server."),
        })
    }

    pub(super) fn read_key(&mut self, key: &str) -> Result<String, Problem> {
        let route = self.ask_ring(self.attempt(Kind::Read, Datum::new(key, "")), NamedOp::new("get").text(key))?;
        Ok(format!("The read of {key} {}.", self.describe_route(&route)))
    }

    pub(super) fn write_key(&mut self, key: &str, value: i64) -> Result<String, Problem> {
        let stored = self.playhead.cast.servers().filter_map(|server| self.playhead.stored(server)).flatten();
        let found = stored.filter(|datum| datum.key == key).collect();
        let attempt = Attempt { found, ..self.attempt(Kind::Write, Datum::new(key, &value.to_string())) };
        let route = self.ask_ring(attempt, NamedOp::new("put").text(key).number(value))?;
        Ok(format!("{key}={value} {}.", self.describe_route(&route)))
    }

    pub(super) fn write_keys(&mut self, keys: &[String]) -> Result<(), Problem> {
        for key in keys {
            let datum = Datum::new(key, &KEY_VALUE.to_string());
            let attempt = Attempt { is_incidental: true, ..self.attempt(Kind::Write, datum) };
            let Route::AnsweredBy(_) = self.ask_ring(attempt, NamedOp::new("put").text(key).number(KEY_VALUE))? else {
                return Err(Problem::in_run(format!("no server stores {key}: {}", self.playhead.cast.describe())));
            };
        }
        Ok(())
    }

    /// A request of the first client that runs.
    fn attempt(&self, kind: Kind, datum: Datum) -> Attempt {
        let members = &self.playhead.cast.members;
        let clients = (0..members.len()).filter(|&node| members[node].is_client);
        let client = clients.min_by_key(|&node| !members[node].is_running()).expect("a ring has a client");
        Attempt::new(kind, client, self.playhead.now_us(), datum)
    }

    /// Makes a request, and plays until it is answered or the lab's patience ends.
    fn ask_ring(&mut self, attempt: Attempt, op: NamedOp) -> Result<Route, Problem> {
        let client_id = self.id(attempt.node);
        let playhead = &mut self.playhead;
        let index = playhead.history.attempts.len();
        playhead.history.forget_notes();
        playhead.history.attempts.push(attempt);
        playhead.request(client_id, op)?;
        playhead.history.follow_latest_request(&playhead.session);
        let asked = receivers(&playhead.latest_record()).next();

        // The client may first answer other requests, such as those of the traffic.
        playhead.play_until(|it| {
            it.history.has_new_note("answered") && !Judge::for_wait(it).is_waiting(&it.history.attempts[index])
        })?;
        Ok(match (answering_server(playhead, &playhead.history.attempts[index]), asked) {
            (Some(server), _) => Route::AnsweredBy(server),
            (None, Some(server)) => Route::SentTo(server),
            (None, None) => Route::NotSent,
        })
    }

    fn describe_route(&self, route: &Route) -> String {
        match *route {
            Route::AnsweredBy(server) => format!("goes to {}", self.name(server)),
            Route::SentTo(server) => format!("is sent to {}", self.name(server)),
            Route::NotSent => "stays at the client".to_owned(),
        }
    }
}

/// The server whose reply has completed the latest request.
fn answering_server(playhead: &Playhead, attempt: &Attempt) -> Option<MemberId> {
    let end = attempt.end.filter(|_| attempt.is_served())?;
    let notes = &playhead.history.notes[playhead.history.old_notes..];
    let answers = notes.iter().filter(|note| note.name == "answered" && note.node == attempt.node);
    let mut replies = answers.filter_map(|note| Delivery::of(&playhead.session.look(note.step)?));
    replies.find(|reply| reply.time_us == end.time_us).map(|reply| reply.from)
}
