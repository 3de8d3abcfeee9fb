//! The slow suites that belong to no single lab, each with the sources that it covers.

use super::report::Report;
use super::{native, page};

/// A group of slow tests. CI finishes a feature that it has started, so keep each to a few minutes.
pub struct Feature {
    pub name: &'static str,
    pub suite: Suite,
    /// Prefixes of the paths that it covers, besides its specs.
    sources: &'static [&'static str],
}

#[derive(Clone, Copy)]
pub enum Suite {
    /// The files `e2e/NAME.spec.mjs`, without their per-lab tests.
    Specs(&'static [&'static str]),
    /// Other tests that need the published page.
    Page(fn(&mut Report)),
    /// Tests that need no page.
    Native(fn(&mut Report)),
    /// Tests that run alone, because they edit the sources or build with another tool.
    Exclusive(fn(&mut Report)),
}

pub const FEATURES: &[Feature] = &[
    Feature {
        name: "shell",
        suite: Suite::Specs(&["shell", "home", "cards", "sent", "sound", "restyle", "pixels"]),
        sources: &[
            "src/",
            "assets/",
            "index.html",
            "crates/catalog/src/",
            "style/header",
            "style/status",
            "crates/catalog/subjects/",
            "style/home",
            "style/catalog",
            "style/lab-picker",
        ],
    },
    Feature {
        name: "api",
        suite: Suite::Specs(&["api", "manual", "memory"]),
        sources: &[
            "src/platform/api/",
            "src/app/scripting",
            "src/reactive",
            "crates/session/src/",
            "docs/PAGE-API",
            "xtask/src/reference",
        ],
    },
    Feature {
        name: "stage",
        suite: Suite::Specs(&["hands", "actions", "by-hand", "distance", "partition", "scene", "board"]),
        sources: &[
            "src/components/stage/",
            "src/playground/",
            "crates/player/",
            "src/platform/canvas",
            "crates/render/",
            "crates/view/",
            "style/stage",
            "style/scene",
            "style/board",
            "style/tools",
        ],
    },
    Feature {
        name: "layout",
        suite: Suite::Specs(&["layout", "screen", "guide", "css-zoom", "css-zoom-legacy"]),
        sources: &[
            "src/platform/measure",
            "e2e/css-zoom",
            "style/",
            "crates/render/",
            "e2e/overlaps",
            "fixtures/stage-sizes",
        ],
    },
    Feature {
        name: "guide",
        suite: Suite::Specs(&["goal", "free-play", "try-again", "suspended"]),
        sources: &[
            "src/components/guide/",
            "src/components/first_visit",
            "src/components/panel/summary",
            "style/caption",
            "style/causes",
            "crates/lab/",
        ],
    },
    Feature {
        name: "ring",
        suite: Suite::Specs(&["ring"]),
        sources: &[
            "src/components/ring/",
            "style/ring",
            "crates/view/src/lens/ring",
            "crates/render/src/diagrams/ring/",
            "crates/families/partitioning/src/hash_ring/",
        ],
    },
    Feature {
        name: "diagrams",
        suite: Suite::Specs(&["space-time", "conversation", "snapshot-cut", "physical-clocks"]),
        sources: &[
            "src/components/space_time/",
            "style/space-time",
            "crates/view/src/lens/space_time",
            "crates/render/src/diagrams/space_time/",
            "crates/session/src/space_time",
            "crates/formats/src/shiviz/",
            "crates/families/time/src/",
        ],
    },
    Feature {
        name: "lenses",
        suite: Suite::Specs(&["lenses", "panes", "log", "stores", "labs"]),
        sources: &[
            "src/components/lenses/",
            "src/components/pane",
            "style/lenses",
            "style/pane",
            "crates/view/src/pane/",
            "crates/render/src/diagrams/pane/",
            "crates/view/src/lens/",
            "crates/families/consensus/src/raft",
        ],
    },
    Feature {
        name: "lab-actions",
        suite: Suite::Specs(&["consensus"]),
        sources: &[
            "crates/families/consensus/src/classic_election/",
            "crates/families/consensus/src/pbft/",
            "crates/session/src/session/lab_actions",
        ],
    },
    Feature {
        name: "story",
        suite: Suite::Specs(&["story", "explain", "pair"]),
        sources: &[
            "src/components/lenses/story",
            "src/components/lenses/commands",
            "src/components/lenses/differences",
            "src/components/lenses/explanation",
            "src/components/timeline/",
            "src/components/second_stage",
            "crates/player/src/comparison",
            "crates/player/src/branch_preview",
            "crates/player/src/player/compare",
            "src/components/comparison_bar",
            "style/explain",
            "style/pair",
        ],
    },
    Feature {
        name: "code",
        suite: Suite::Specs(&["code", "code-bugs", "code-fold", "code-index"]),
        sources: &["assets/addons/code", "src/components/lenses/code", "xtask/src/sources"],
    },
    Feature {
        name: "sites",
        suite: Suite::Specs(&["sites"]),
        sources: &[
            "crates/player/src/player/sites",
            "crates/session/src/sites/",
            "src/components/sites/",
            "style/sites",
        ],
    },
    Feature {
        name: "scenarios",
        suite: Suite::Specs(&["scenario", "make", "open-animation", "sequence"]),
        sources: &[
            "assets/addons/make",
            "crates/scenario/",
            "crates/player/src/tour/",
            "src/app/tour/",
            "src/components/guide/scenario",
            "src/components/stage/sequence",
            "src/jobs/scenario",
            "style/scenario",
        ],
    },
    Feature {
        name: "tours",
        suite: Suite::Specs(&["tours", "explainer", "tour-schema"]),
        sources: &[
            "crates/player/src/tour/",
            "src/app/tour/",
            "src/components/tour/",
            "src/components/guide/tour",
            "src/components/guide/explainer",
            "src/components/ghost_finger",
            "style/explainer",
            "style/tour",
            "style/lesson",
            "style/highlight",
            "crates/tours/",
            "docs/tour.schema",
        ],
    },
    Feature {
        name: "challenges",
        suite: Suite::Specs(&["challenges"]),
        sources: &[
            "src/app/challenge",
            "src/app/progress",
            "src/components/challenge_list",
            "src/components/guide/challenge",
            "src/components/home/challenges",
            "style/challenge",
            "crates/tours/src/challenge/",
            "crates/tours/src/completion",
            "crates/catalog/challenges/",
        ],
    },
    Feature {
        name: "authoring",
        suite: Suite::Specs(&["editor", "present", "export"]),
        sources: &[
            "assets/addons/editor",
            "assets/addons/present",
            "assets/addons/export",
            "assets/addons/report",
            "assets/addons/kit/",
            "src/app/export",
            "crates/formats/src/export",
            "style/print",
        ],
    },
    Feature {
        name: "drafts",
        suite: Suite::Specs(&["drafts", "draft-store", "back"]),
        sources: &[
            "assets/addons/kit/",
            "assets/addons/make",
            "assets/addons/editor",
            "assets/addons/script",
            "assets/addons/system",
            "src/app/",
            "src/platform/location",
            "src/platform/storage",
            "e2e/editors",
        ],
    },
    Feature {
        name: "analysis",
        suite: Suite::Specs(&["search", "statistics", "history"]),
        sources: &[
            "assets/addons/search",
            "assets/addons/statistics",
            "assets/addons/history",
            "assets/addons/kit/",
            "src/jobs/",
            "crates/search/",
            "crates/histories/",
            "crates/histories/src/workloads/",
            "crates/formats/src/jepsen/",
            "crates/render/src/diagrams/pane/",
        ],
    },
    Feature {
        name: "scripts",
        suite: Suite::Specs(&["script"]),
        sources: &[
            "assets/addons/script",
            "assets/addons/kit/code-editor",
            "assets/addons/kit/draft",
            "assets/addons/kit/current-draft",
            "assets/addons/recording",
            "src/app/recording",
            "src/components/lenses/script",
            "src/platform/sandbox",
            "crates/sandbox/",
            "crates/histories/src/workloads/",
            "crates/maelstrom/",
            "crates/families/custom/src/",
            "xtask/src/sandbox",
        ],
    },
    Feature {
        name: "systems",
        suite: Suite::Specs(&["system", "system-text"]),
        sources: &[
            "assets/addons/system",
            "assets/addons/kit/",
            "assets/addons/search/faults",
            "src/components/lenses/system",
            "crates/families/custom/src/own_system/",
            "crates/render/src/diagrams/architecture/",
            "fixtures/systems/",
            "docs/system.schema",
        ],
    },
    Feature {
        name: "embed",
        suite: Suite::Specs(&["embed", "embed-dialog", "embed-fuzz", "embed-published", "embed-types"]),
        sources: &[
            "packages/embed/",
            "assets/addons/bridge",
            "assets/addons/snippet",
            "xtask/src/embed",
            "e2e/hosts",
            "e2e/embed-helpers",
        ],
    },
    Feature {
        name: "figures",
        suite: Suite::Specs(&["fence", "figure", "live"]),
        sources: &["packages/embed/fence", "assets/addons/figure", "crates/tours/src/figure", "src/app/figure.rs"],
    },
    Feature {
        name: "player",
        suite: Suite::Specs(&["player", "player-decks", "player-fences", "player-file"]),
        sources: &["packages/embed/player", "packages/embed/fence", "packages/embed/deck", "e2e/player-helpers"],
    },
    Feature {
        name: "publishing",
        suite: Suite::Specs(&["publishing", "render", "render-animated", "animation-pixels"]),
        sources: &[
            "packages/embed/fence",
            "packages/embed/still",
            "packages/netsplit/",
            "src/jobs/still",
            "crates/figures/src/still",
            "crates/figures/src/animation/",
            "crates/render/src/output/animation/",
        ],
    },
    Feature {
        name: "articles",
        suite: Suite::Specs(&["articles", "article-pages", "site-manual"]),
        sources: &["assets/articles/", "assets/site/", "xtask/src/site", "src/jobs/site/"],
    },
    Feature {
        name: "courses",
        suite: Suite::Specs(&["courses"]),
        sources: &["assets/courses/", "assets/site/", "xtask/src/site"],
    },
    Feature {
        name: "overlay",
        suite: Suite::Specs(&["chord"]),
        sources: &["crates/render/src/diagrams/ring/overlay/", "src/components/ring/lookup_field"],
    },
    Feature { name: "slides", suite: Suite::Specs(&["slides"]), sources: &["assets/addons/slides"] },
    Feature {
        name: "embed-hosts",
        suite: Suite::Specs(&["embed-hosts", "posts"]),
        sources: &["packages/embed/", "assets/addons/snippet", "docs/examples/"],
    },
    Feature {
        name: "loading",
        suite: Suite::Specs(&["browser-check", "chunks", "first", "loading"]),
        sources: &[
            "src/loader/",
            "src/components/lazy",
            "src/platform/chunks",
            "assets/boot",
            "assets/browser-check",
            "xtask/browsers",
            "xtask/src/targets",
            "assets/chunks",
            "assets/first",
            "style/first",
            "crates/catalog/build/",
            "tools/split/",
            "xtask/src/bundle",
        ],
    },
    Feature {
        name: "hosting",
        suite: Suite::Specs(&["package", "offline", "single", "small-copy", "site", "written-files"]),
        sources: &[
            "package",
            "assets/sw",
            "assets/addons/offline",
            "assets/subset",
            "assets/single",
            "assets/site/",
            "xtask/src/pack",
            "xtask/src/single",
            "xtask/src/site",
            "xtask/src/notices",
        ],
    },
    Feature {
        name: "deployment",
        suite: Suite::Specs(&["deploy"]),
        sources: &["xtask/src/deploy", "xtask/src/freeze", "assets/addons/kit/release"],
    },
    Feature { name: "chaos", suite: Suite::Specs(&["chaos"]), sources: &["src/reactive", "e2e/chaos", "e2e/random"] },
    Feature { name: "seeking", suite: Suite::Page(page::parity), sources: &["e2e/parity", "crates/session/src/"] },
    Feature {
        name: "browsers",
        suite: Suite::Page(page::other_browsers),
        sources: &["e2e/firefox", "e2e/webkit", "xtask/src/shrink", "xtask/src/setup/browsers"],
    },
    Feature {
        name: "first-start",
        suite: Suite::Page(page::first_start),
        sources: &[
            "assets/starter",
            "crates/catalog/src/placeholder",
            "e2e/starter",
            "xtask/src/build",
            "xtask/src/run",
        ],
    },
    Feature { name: "trunk", suite: Suite::Exclusive(page::trunk), sources: &["Trunk.toml"] },
    Feature {
        name: "engine",
        suite: Suite::Native(native::slow_engine_tests),
        sources: &[
            "crates/sim/",
            "crates/check/",
            "crates/algorithms/",
            "crates/lab/src/runtime/",
            "crates/search/",
            "crates/session/src/",
        ],
    },
    Feature {
        name: "recipes",
        suite: Suite::Native(native::sweep_recipes),
        sources: &[
            "xtask/src/recipes",
            "docs/examples/clusters",
            "crates/cli/src/commands/sweep",
            "crates/cli/src/commands/explore",
        ],
    },
    Feature {
        name: "template",
        suite: Suite::Exclusive(native::template),
        sources: &["xtask/templates/", "xtask/src/lab.rs", "crates/testkit/", "crates/lab/"],
    },
];

impl Feature {
    pub fn specs(&self) -> &'static [&'static str] {
        match self.suite {
            Suite::Specs(specs) => specs,
            _ => &[],
        }
    }

    pub fn needs_page(&self) -> bool {
        matches!(self.suite, Suite::Specs(_) | Suite::Page(_))
    }

    /// The length of its longest prefix of a path.
    fn match_length(&self, path: &str) -> Option<usize> {
        if self.specs().iter().any(|spec| path == page::spec_file(spec)) {
            return Some(path.len());
        }
        self.sources.iter().filter(|prefix| path.starts_with(**prefix)).map(|prefix| prefix.len()).max()
    }
}

/// The names of the features that cover a file: those with the longest matching prefix.
pub fn covering(path: &str) -> Vec<&'static str> {
    let Some(longest) = FEATURES.iter().filter_map(|feature| feature.match_length(path)).max() else {
        return Vec::new();
    };
    FEATURES.iter().filter(|feature| feature.match_length(path) == Some(longest)).map(|feature| feature.name).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{files, paths};

    #[test]
    fn every_spec_runs_in_exactly_one_place() {
        let listed = FEATURES
            .iter()
            .flat_map(Feature::specs)
            .copied()
            .chain(page::CORE)
            .chain(page::PUBLISHED)
            .chain(page::SIZES);
        let mut listed: Vec<_> = listed.map(|spec| paths::root().join(page::spec_file(spec))).collect();
        for file in files::below(&paths::root().join("e2e")).unwrap() {
            if files::name(&file).ends_with(".spec.mjs") {
                let index = listed.iter().position(|spec| *spec == file);
                listed
                    .remove(index.unwrap_or_else(|| panic!("add {} to a feature in {}", files::name(&file), file!())));
            }
        }
        assert!(listed.is_empty(), "missing or listed twice: {listed:?}");
    }

    #[test]
    fn every_prefix_matches_a_file() {
        for prefix in FEATURES.iter().flat_map(|feature| feature.sources) {
            let (folder, start) = prefix.rsplit_once('/').unwrap_or((".", prefix));
            let mut entries = std::fs::read_dir(paths::root().join(folder)).expect(prefix);
            assert!(entries.any(|entry| files::name(&entry.unwrap().path()).starts_with(start)), "{prefix}");
        }
    }
}
