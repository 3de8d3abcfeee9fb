//! Runs any set of the slow suites. A part is `lints`, `catalog`, `published`, `sizes`, `plain`, a feature, a family or a lab.

use super::features::{FEATURES, Feature, Suite};
use super::report::Report;
use super::{native, page};
use crate::build::{self, BuildProfile};
use crate::systems::{self, System};
use crate::{sandbox, setup};

/// The parts that belong to no lab or feature.
const GENERAL_PARTS: [&str; 5] = ["lints", "catalog", "published", "sizes", "plain"];

/// The parts that together cover all slow suites once. The families come first, because CI runs each of their labs least often.
pub fn all_parts() -> Result<Vec<String>, String> {
    let named = GENERAL_PARTS.into_iter().chain(FEATURES.iter().map(|feature| feature.name));
    Ok(systems::families(&systems::home())?.into_iter().chain(named.map(str::to_owned)).collect())
}

/// The suites to run.
pub struct Plan {
    lints: bool,
    catalog: bool,
    published: bool,
    sizes: bool,
    plain: bool,
    labs: Vec<System>,
    features: Vec<&'static Feature>,
}

impl Plan {
    pub fn of_parts(parts: &[impl AsRef<str>]) -> Result<Self, String> {
        let (known, mut labs) = (all_parts()?, systems::all()?);
        for part in parts.iter().map(AsRef::as_ref) {
            if !known.iter().any(|name| name == part) && !labs.iter().any(|lab| lab.id == part) {
                let known = known.join(", ");
                return Err(format!(
                    "there is no part `{part}`; name a lab or one of {known}, or see `cargo xtask help`"
                ));
            }
        }
        let has = |name: &str| parts.iter().any(|part| part.as_ref() == name);
        labs.retain(|lab| has(&lab.id) || has(&lab.family_name()));
        let features = FEATURES.iter().filter(|feature| has(feature.name)).collect();
        let [lints, catalog, published, sizes, plain] = GENERAL_PARTS.map(has);
        Ok(Self { lints, catalog, published, sizes, plain, labs, features })
    }

    pub fn run(&self, report: &mut Report) -> Result<(), String> {
        setup::check_tools()?;
        sandbox::build()?;
        let needs_page = self.published
            || self.sizes
            || !self.labs.is_empty()
            || self.features.iter().any(|feature| feature.needs_page());
        let page_is_ready =
            needs_page && report.act("page build", || build::page(BuildProfile::Publish)) && native::cli(report);
        // Browser tests often wait, and clippy's last crates use one core.
        report.in_parallel(
            |report| {
                if page_is_ready {
                    self.browser_suites(report);
                }
            },
            |report| self.native_suites(report),
        );
        for feature in &self.features {
            if let Suite::Exclusive(run) = feature.suite {
                run(report);
            }
        }
        Ok(())
    }

    fn native_suites(&self, report: &mut Report) {
        if self.lints {
            page::script_checks(report);
            native::lints(report);
            native::api_docs(report);
            page::wasm_lints(report);
        }
        if self.catalog {
            native::slow_catalog_tests(report);
        }
        if self.plain {
            native::plain_tests(report);
        }
        if !self.labs.is_empty() {
            native::slow_lab_tests(report, &self.labs);
        }
        for feature in &self.features {
            if let Suite::Native(run) = feature.suite {
                run(report);
            }
        }
    }

    fn browser_suites(&self, report: &mut Report) {
        let mut specs: Vec<&str> = self.features.iter().flat_map(|feature| feature.specs()).copied().collect();
        if self.published {
            page::parity_without_seeking(report);
            specs.extend(page::PUBLISHED);
        }
        if self.sizes {
            specs.extend(page::SIZES);
            if !build::has_final_sizes() {
                report.not_run(
                    "size limits",
                    "the page has no link-time optimization, so run: cargo xtask test full sizes",
                );
            }
        }
        if !specs.is_empty() {
            page::feature_journeys(report, &specs);
        }
        if !self.labs.is_empty() {
            page::lab_journeys(report, &self.labs);
        }
        for feature in &self.features {
            if let Suite::Page(run) = feature.suite {
                run(report);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn all_parts_cover_every_lab_and_feature() {
        let plan = Plan::of_parts(&all_parts().unwrap()).unwrap();
        assert!(plan.lints && plan.catalog && plan.published && plan.sizes && plan.plain);
        assert_eq!((plan.labs.len(), plan.features.len()), (systems::all().unwrap().len(), FEATURES.len()));
    }

    #[test]
    fn a_part_selects_nothing_else() {
        let plan = Plan::of_parts(&["paxos", "embed", "custom"]).unwrap();
        assert!(!plan.lints && !plan.catalog && !plan.published && !plan.sizes && !plan.plain);
        assert_eq!(systems::id_list(&plan.labs), "paxos,own-node,own-system");
        assert!(plan.features.iter().map(|feature| feature.name).eq(["embed"]));
        assert!(Plan::of_parts(&["paxo"]).is_err_and(|error| error.contains("no part `paxo`")));
    }

    #[test]
    fn no_two_parts_have_one_name() {
        let mut seen = BTreeSet::new();
        for name in all_parts().unwrap().into_iter().chain(systems::all().unwrap().into_iter().map(|lab| lab.id)) {
            assert!(seen.insert(name.clone()), "{name}");
        }
    }
}
