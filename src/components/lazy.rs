//! Shows a component whose code is in another chunk. If that fails to load, the rest of the page keeps working.

use leptos::prelude::*;
use leptos::task::spawn_local;
use session::{Lazy, LoadError};

use crate::app::use_app;
use crate::reactive::{Effect, RwSignal};

/// The latest failure to load a component, as context.
#[derive(Clone, Copy)]
pub struct LazyLoads {
    problem: RwSignal<Option<String>>,
    /// Notifies the waiting components when the user tries again.
    retry: RwSignal<()>,
}

impl LazyLoads {
    pub fn new() -> Self {
        Self { problem: RwSignal::new(None), retry: RwSignal::new(()) }
    }
}

/// Renders a component once its code has loaded. From then on this is synchronous, so the layout and the focus do not move.
pub fn lazy<P: Copy + Send + 'static>(code: &'static Lazy<fn(P) -> AnyView>, props: P) -> AnyView {
    if let Some(render) = code.get() {
        return render(props);
    }
    let (loads, loaded) = (expect_context::<LazyLoads>(), RwSignal::new(None));
    Effect::new(move |_| {
        loads.retry.track();
        spawn_local(async move {
            match code.load().await {
                Ok(render) if loaded.try_with_untracked(Option::is_none) == Some(true) => loaded.set(Some(render)),
                Ok(_) => {}
                Err(LoadError(problem)) => loads.problem.set(Some(problem)),
            }
        });
    });
    (move || loaded.get().map(|render| render(props))).into_any()
}

/// One notice for all components that failed to load.
#[component]
pub fn LazyLoadNotice() -> impl IntoView {
    let (app, loads) = (use_app(), expect_context::<LazyLoads>());
    let retry = move |_| {
        loads.problem.set(None);
        loads.retry.notify();
    };
    move || {
        loads.problem.get().map(|problem| {
            view! {
                <div class="problem download" role="alert">
                    <span>{format!("A part of the page could not be loaded: {problem}.")}</span>
                    <span class="space"></span>
                    <button class="quiet" on:click=retry>"Try again"</button>
                    <button class="quiet" on:click=move |_| app.reload()>"Reload"</button>
                </div>
            }
        })
    }
}
