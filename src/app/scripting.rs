//! Implements `window.netsplit` for the open run. Of two runs side by side, it acts on the first.

use catalog::address;
use formats::export::Subject;
use lab::InputError;
use player::Player;
use serde_json::{Value, json};
use session::Audience;
use session::explanation::Explanation;
use view::lens::LensKind;

use super::export::{self, ExportRequest};
use super::state::AppState;
use crate::platform::api::{Api, Settle, placed};
use crate::platform::theme;
use crate::playground::{Event, Playground};

impl AppState {
    pub(super) fn require_run(self) -> Result<Playground, InputError> {
        self.current_run().ok_or_else(|| InputError::new("", "no run is open"))
    }

    fn send(self, event: Event) -> Result<(), InputError> {
        self.require_run()?.try_send(event)
    }
}

impl Api for AppState {
    fn load(&self, run: &Value, opened: impl Fn(Result<(), InputError>) + Clone + 'static) {
        self.open_for_script(run.clone(), opened);
    }

    fn run(&self, audience: Audience) -> Result<Value, InputError> {
        let run = self.require_run()?.read(session::Session::run);
        Ok(match audience {
            Audience::Readers => run.for_readers().to_json(),
            Audience::Author => run.to_json(),
        })
    }

    fn state(&self) -> Result<Value, InputError> {
        let playground = self.require_run()?;
        let (open, asks) = (playground.lenses.get_untracked(), playground.asks.get_untracked());
        let mut state = playground.read(|session| {
            let panes = session.run_as_opened().entry.info.panes().filter(|info| open.contains(&LensKind::Pane(info)));
            let ask = |id| asks.get(id).cloned().unwrap_or_default();
            let panes =
                panes.filter_map(|info| Some((info.id.to_owned(), json!(session.pane(info.id, &ask(info.id))?))));
            let panes: serde_json::Map<_, _> = panes.collect();
            let mut state = json!(session.state());
            state["panes"] = panes.into();
            let stage = session.stage();
            for (index, node) in stage.nodes.iter().enumerate() {
                let name = if node.identity.name.is_empty() { &node.id } else { &node.identity.name };
                state["nodes"][index]["name"] = json!(name);
                state["nodes"][index]["kind"] = json!(node.identity.kind);
            }
            if let Some(scene) = stage.scene {
                state["scene"] = json!(scene);
            }
            state
        });
        state["playing"] = playground.playing.get_untracked().into();
        state["speed"] = playground.speed.get_untracked().into();
        Ok(state)
    }

    fn play(&self) -> Result<(), InputError> {
        self.send(Event::Play)
    }

    fn pause(&self) -> Result<(), InputError> {
        self.send(Event::Pause)
    }

    fn step(&self, count: u64) -> Result<(), InputError> {
        self.send(Event::Step(count))
    }

    fn seek(&self, time_us: u64) -> Result<(), InputError> {
        self.send(Event::Seek(time_us))
    }

    fn set_speed(&self, speed: Option<f64>) -> Result<(), InputError> {
        self.require_run()?.try_send(Event::SetSpeed(speed.map(address::check_speed).transpose()?))
    }

    fn apply(&self, command: &Value) -> Result<(), InputError> {
        self.require_run()?.try_send(Event::ExecuteJson(command.clone())).map_err(|error| placed(error, "command"))
    }

    fn undo(&self) -> Result<bool, InputError> {
        let can_undo = self.require_run()?.query(Player::can_undo);
        self.send(Event::Undo).map(|()| can_undo)
    }

    fn set_branch(&self, id: &str) -> Result<(), InputError> {
        self.send(Event::ShowBranch(id.to_owned()))
    }

    fn set_system(&self, text: &str) -> Result<(), InputError> {
        self.send(Event::SetSystem(text.to_owned()))
    }

    fn compare_system(&self, before: &str) -> Result<(), InputError> {
        self.send(Event::CompareSystem(before.to_owned()))
    }

    fn share_url(&self) -> Result<String, InputError> {
        self.require_run()?.share_url()
    }

    fn export_svg(&self) -> Result<String, InputError> {
        self.require_run().map(Playground::export_svg)
    }

    fn export(&self, options: &Value, settle: Settle) -> Result<(), InputError> {
        let request = ExportRequest::read(options, self.require_run()?)?;
        leptos::task::spawn_local(async move { settle(request.fulfill().await.map_err(|error| error.to_string())) });
        Ok(())
    }

    fn explain(&self, settle: Settle) -> Result<(), InputError> {
        self.send(Event::Explain)?;
        settle(Ok(self.require_run()?.query(|player| player.explanation().map_or(Value::Null, describe_explanation))));
        Ok(())
    }

    fn exportable(&self) -> Result<Value, InputError> {
        let all = Subject::all(self.require_run()?.lab.get_untracked());
        // The lab's own stage is listed once.
        let once = all.iter().filter(|(id, subject)| *id == "stage" || *subject != all[0].1);
        let named = once.map(|(id, subject)| match subject {
            Subject::Stage(view::Picture::Sequence) => json!({"id": id, "title": "Sequence diagram"}),
            Subject::Stage(stage) => json!({"id": id, "title": stage.title()}),
            Subject::Pane(pane) => json!({"id": id, "title": pane.heading}),
        });
        Ok(Value::Array(named.collect()))
    }

    fn set_theme(&self, name: &str) -> Result<(), InputError> {
        theme::set(export::parse_theme(name)?.map(view::Theme::name));
        self.theme_changed();
        Ok(())
    }
}

fn describe_explanation(Explanation { violation, story, .. }: &Explanation) -> Value {
    let story = story.iter().map(|it| json!({"step": it.step, "time_us": it.time_us, "text": it.text}));
    json!({
        "name": violation.property.name,
        "reason": violation.reason,
        "step": violation.step,
        "time_us": violation.time_us,
        "story": story.collect::<Value>(),
    })
}
