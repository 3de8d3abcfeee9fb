//! Reads a family's `catalog.json`, which declares its chunks and experiments. docs/BUILD.md describes the fields.

use std::collections::BTreeMap;
use std::path::Path;

use serde_json::Value;

/// The declarations of one family.
pub struct Manifest {
    /// The name of the family's split point, which lists the chunks that it builds on.
    chunk: String,
    labs: BTreeMap<String, LabOptions>,
}

/// The declarations of one lab.
#[derive(Clone, Default)]
pub struct LabOptions {
    /// A chunk between the family's and the lab's, for code that only some labs share.
    group: Option<String>,
    /// Whether the group's labs share one chunk of panes.
    group_panes: bool,
    /// Whether the page loads the board's code with the lab.
    pub board: bool,
    /// Whether the lab has a folder `experiments`.
    pub experiments: bool,
}

/// The split points of one lab.
pub struct Chunks {
    pub lab: String,
    pub panes: String,
}

impl Manifest {
    /// Reads the file. `modules` are the family's labs.
    pub fn read(path: &Path, family: &str, modules: &[String]) -> Self {
        Self::parse(&crate::read(path), family, modules).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
    }

    fn parse(text: &str, family: &str, modules: &[String]) -> Result<Self, String> {
        let json: Value =
            serde_json::from_str(text.trim_start_matches('\u{feff}')).map_err(|error| error.to_string())?;
        let base = json["base"].as_str().ok_or("`base` must name a split point, such as \"kit_on_engine\"")?;
        let mut labs = BTreeMap::new();
        for (id, fields) in json["labs"].as_object().ok_or("`labs` must be an object")? {
            let module = id.replace('-', "_");
            if !modules.contains(&module) {
                return Err(format!("labs.{id}: this family has no such lab"));
            }
            labs.insert(module, LabOptions::parse(fields).map_err(|error| format!("labs.{id}: {error}"))?);
        }
        Ok(Self { chunk: format!("{family}_on_{base}"), labs })
    }

    pub fn options(&self, module: &str) -> LabOptions {
        let mut options = self.labs.get(module).cloned().unwrap_or_default();
        options.board |= self.chunk.split("_on_").any(|chunk| chunk == "board");
        options
    }

    pub fn chunks(&self, module: &str) -> Chunks {
        let LabOptions { group, group_panes, .. } = self.options(module);
        let base = match &group {
            Some(group) => format!("{group}_on_{}", self.chunk),
            None => self.chunk.clone(),
        };
        let lab = format!("{module}_on_{base}");
        let panes = match group {
            Some(group) if group_panes => format!("{group}_panes_on_{base}"),
            _ => format!("{module}_panes_on_{lab}"),
        };
        Chunks { lab, panes }
    }
}

impl LabOptions {
    fn parse(fields: &Value) -> Result<Self, String> {
        let mut options = Self::default();
        for (key, value) in fields.as_object().ok_or("expected an object")? {
            let flag = || value.as_bool().ok_or(format!("`{key}` must be true or false"));
            match key.as_str() {
                "group" => options.group = Some(value.as_str().ok_or("`group` must be a string")?.to_owned()),
                "group_panes" => options.group_panes = flag()?,
                "board" => options.board = flag()?,
                "experiments" => options.experiments = flag()?,
                _ => return Err(format!("unknown field `{key}`; expected group, group_panes, board or experiments")),
            }
        }
        Ok(options)
    }
}
