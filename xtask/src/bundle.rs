//! Makes the page's files: cargo compiles, `tools/split/` cuts and binds, binaryen shrinks, and everything is named by
//! what it holds, because a name with a hash in it is cached for ever.
//!
//! `index.html` says what the page needs in lines with `data-trunk`, so that `trunk serve` works from the same file.
//!
//! A published build has these steps:
//!
//! 1. cargo compiles the page with `--cfg split`.
//! 2. `tools/split` cuts the wasm into chunks and generates the JavaScript bindings. The tool is built once into a
//!    per-user cache, keyed by its source. For a draft it is built without the splitter, or not at all if a matching
//!    wasm-bindgen is on the PATH or comes from cargo-binstall.
//! 3. Binaryen shrinks the wasm, and esbuild the scripts and styles, for the browsers in `xtask/browsers.json`. Similar
//!    functions are put next to each other, which compresses better.
//! 4. Files are named by their content hash. `dist/` keeps the last three builds (`builds.txt`) for tabs that are still
//!    open.
//! 5. `xtask/src/notices.mjs` adds the third-party licenses, and `site.mjs` the static pages, the manual with its
//!    search index, the manifest and the service worker. The page's own wasm draws all posters, stills and animations,
//!    in Node.js (`src/jobs/site/` and `xtask/src/site/animations.mjs`).

use std::fs;
use std::path::{Path, PathBuf};
use std::thread;

use crate::build::{self, BuildProfile};
use crate::hash::Fnv;
use crate::setup::binder::{self, Steps};
use crate::{files, paths, proc, sandbox, setup, stopwatch, symbols, systems};

/// What shrinks wasm.
const SHRINKER: &str = "xtask/src/shrink.mjs";

const TARGET: &str = "wasm32-unknown-unknown";

/// What the glue imports the loaders of chunks from, until that file has its final name.
const LOADER: &str = "./chunks.js";

/// The list of what the newest builds are made of, beside the page.
const BUILDS: &str = "builds.txt";

/// The license notices of the Rust crates in the page.
const NOTICES: &str = "THIRD-PARTY-NOTICES.txt";

/// How many builds' files are kept: a page that is still open somewhere asks for chunks of the build that it is of.
const BUILDS_KEPT: usize = 3;

/// Makes the page's files in a fresh folder, and says where that is.
pub fn make(profile: BuildProfile) -> Result<PathBuf, String> {
    // Fail at once on a tool that we cannot install. The others are installed while cargo compiles.
    setup::check_node()?;
    let binder = proc::in_background(move || Binder::install(profile));
    let interpreter = proc::in_background(sandbox::build);
    setup::wasm_target()?;
    let wasm = compile(profile)?;
    let interpreter = files::read(&interpreter()?)?;
    // Binding uses one core.
    let indexing = proc::in_background(move || index_sources(&profile.work().join("sources")));
    let (binder, bound) = (binder()?, profile.work().join("bound"));
    stopwatch::time("splitting and binding", || binder.bind(&wasm, &bound, profile))?;
    if profile == BuildProfile::Publish {
        check(&bound)?;
    }
    indexing()?;
    let fresh = profile.work().join("fresh");
    files::remove_dir(&fresh)?;
    let mut page = Page { fresh, named: Vec::new(), profile };
    let code = page.code(&bound, profile)?;
    page.named("sandbox", "wasm", &interpreter)?;
    // The command line and drafts look for it under its plain name.
    files::write(&page.fresh.join(sandbox::FILE_NAME), &interpreter)?;
    let first = match profile {
        BuildProfile::Publish => Some(stopwatch::time("pictures", || page.first(&code))?),
        // The pictures alone, as posters of embeds.
        BuildProfile::Unsplit => page.first(&code).map(|_| None)?,
        BuildProfile::Draft | BuildProfile::Starter => None,
    };
    page.html(&code, first.as_deref())?;
    let mut embed = proc::command("node");
    embed.arg("xtask/src/embed.mjs").arg(&page.fresh);
    proc::show(embed, "making the embed loader and posters")?;
    systems::gather(&page.fresh)?;
    if matches!(profile, BuildProfile::Draft | BuildProfile::Starter) {
        let mut node = proc::command("node");
        node.arg("xtask/src/draft-site.mjs").arg(&page.fresh);
        stopwatch::time("static pages", || proc::show(node, "writing the articles and the manual"))?;
    }
    page.keep_older_builds(&paths::dist(), profile)?;
    if profile == BuildProfile::Publish {
        let mut notices = proc::command("node");
        notices.arg("xtask/src/notices.mjs").arg(page.fresh.join(NOTICES));
        proc::show(notices, "collecting the crates' license notices")?;
        // Last, because the service worker knows the page's files by their content.
        let mut node = proc::command("node");
        node.arg("xtask/src/site.mjs").arg(&page.fresh).arg(profile.work().join("pictures/labs.json"));
        stopwatch::time("static pages", || proc::show(node, "writing the labs' pages and the service worker"))?;
    }
    Ok(page.fresh)
}

/// Compiles the page, and returns the path of its wasm.
fn compile(profile: BuildProfile) -> Result<PathBuf, String> {
    let cargo_profile = profile.cargo_profile();
    let mut cargo = proc::cargo(&["build", "--locked", "--package", "netsplit-app", "--target", TARGET]);
    cargo.args(["--profile", cargo_profile]);
    if profile == BuildProfile::Starter {
        // The draft that follows has other features, so it could not reuse an incremental build.
        cargo.args(["--no-default-features", "--config=profile.draft.package.netsplit-app.incremental=false"]);
    }
    if let Ok(strip) = std::env::var("CARGO_PROFILE_DRAFT_STRIP") {
        // The variable does not reach a package that has settings of its own.
        cargo.arg(format!("--config=profile.draft.package.netsplit-app.strip='{strip}'"));
    }
    // Leptos then builds views from boxed parts instead of one type for each: a tenth less of wasm, and it compiles faster.
    let mut flags = vec!["--cfg".to_owned(), "erase_components".to_owned()];
    if profile == BuildProfile::Publish {
        // The splitter goes by what the linker knew; and symbols name the types that generic code is made for, so that
        // code in the wrong file is seen.
        let split = ["--cfg", "split", "-Clink-args=--emit-relocs", "-Csymbol-mangling-version=v0"];
        flags.extend(split.map(str::to_owned));
        // Values are copied 16 bytes at a time, in fewer instructions; vectorized loops would only be larger.
        flags.extend(["-Ctarget-feature=+simd128", "-Cno-vectorize-loops", "-Cno-vectorize-slp"].map(str::to_owned));
        // By default level "s" inlines whatever says `#[inline]` up to a cost of 325, derived clones and hashes included.
        flags.push("-Cllvm-args=-inlinehint-threshold=60".to_owned());
        // Where somebody's files lie is nobody's business, and two machines make the same page.
        for (place, name) in [(paths::root(), "netsplit"), (cargo_home()?, "cargo")] {
            flags.push(format!("--remap-path-prefix={}={name}", place.display()));
        }
        cargo.env("NETSPLIT_SANDBOX_FILE", hashed_name("sandbox", "wasm", &files::read(&sandbox::build()?)?));
    } else {
        // wasm-bindgen reads this section, which stripping would remove.
        flags.push("-Clink-arg=--keep-section=target_features".to_owned());
    }
    cargo.env_remove("RUSTFLAGS").env("CARGO_ENCODED_RUSTFLAGS", flags.join("\u{1f}"));
    if !stopwatch::time("compiling", || proc::compile(cargo, "compiling the page", |line| println!("{line}")))?.ok {
        return Err("compiling the page failed".into());
    }
    Ok(paths::target().join(TARGET).join(cargo_profile).join("netsplit-app.wasm"))
}

/// Writes each lab's source and its index for the Code lens into a folder.
fn index_sources(folder: &Path) -> Result<(), String> {
    files::remove_dir(folder)?;
    let mut node = proc::command("node");
    node.arg("xtask/src/sources.mjs").arg(folder);
    proc::show(node, "indexing the labs' sources")
}

fn hashed_name(stem: &str, ending: &str, content: &[u8]) -> String {
    format!("{stem}-{}.{ending}", Fnv::new().field(content).hex())
}

/// The hash in a [`hashed_name`]. The loader derives the rest of the name, which keeps its tables small.
fn hash_in(name: &str) -> &str {
    name.rsplit(['-', '.']).nth(1).unwrap_or(name)
}

fn cargo_home() -> Result<PathBuf, String> {
    let set = std::env::var_os("CARGO_HOME").filter(|home| !home.is_empty()).map(PathBuf::from);
    let usual = || Some(std::env::home_dir()?.join(".cargo"));
    set.or_else(usual).ok_or("there is no home directory, and CARGO_HOME is not set".into())
}

/// The program that generates the page's JavaScript bindings.
enum Binder {
    WasmBindgen(&'static Path),
    Splitter(PathBuf),
}

impl Binder {
    fn install(profile: BuildProfile) -> Result<Self, String> {
        if matches!(profile, BuildProfile::Draft | BuildProfile::Starter)
            && let Some(program) = binder::wasm_bindgen()
        {
            return Ok(Self::WasmBindgen(program));
        }
        let steps = if profile == BuildProfile::Publish { Steps::BindAndSplit } else { Steps::Bind };
        binder::own_tool(steps).map(Self::Splitter)
    }

    fn bind(&self, wasm: &Path, out: &Path, profile: BuildProfile) -> Result<(), String> {
        files::remove_dir(out)?;
        fs::create_dir_all(out).map_err(|error| format!("{} cannot be written: {error}", out.display()))?;
        let command = match self {
            Self::WasmBindgen(program) => {
                let mut command = proc::command(program);
                command.args(["--target", "web", "--no-typescript", "--out-name", "netsplit", "--out-dir"]);
                command.arg(out).arg(wasm);
                command
            }
            Self::Splitter(program) => {
                let mut command = proc::command(program);
                command.arg(wasm).arg(out).arg("netsplit").args((profile == BuildProfile::Publish).then_some(LOADER));
                command
            }
        };
        proc::show(command, "binding the page")
    }
}

/// Refuses a page whose files hold what they should not: a lab's code anywhere but in its family's chunks, or a place on
/// this machine.
fn check(bound: &Path) -> Result<(), String> {
    let mut families: Vec<String> = systems::all()?.iter().map(systems::System::family_name).collect();
    families.dedup();
    let mut wrong = Vec::new();
    for file in files::below(bound)? {
        let (name, content) = (files::name(&file), files::read(&file)?);
        // Without link-time optimization, many small functions stay apart from their callers, and are folded across families.
        if name.ends_with(".wasm") && build::has_final_sizes() {
            let chunk = name.strip_prefix("split_").and_then(|rest| rest.strip_suffix(".wasm"));
            wrong.extend(symbols::misplaced(&content, &families, chunk));
        }
        // With what follows in the path of a source: a clone may lie in a folder whose name alone stands for nothing.
        let root = paths::root();
        for place in [root.join("crates/"), root.join("src/"), cargo_home()?.join("registry/")] {
            let place = place.display().to_string();
            if content.windows(place.len()).any(|window| window == place.as_bytes()) {
                wrong.push(format!("{name} names the folder {place}"));
            }
        }
    }
    if wrong.is_empty() { Ok(()) } else { Err(wrong.join("; ")) }
}

/// What a page's start-up script is told.
struct Code {
    js: String,
    wasm: String,
    /// The loader of chunks, where the page is split.
    chunks: Option<String>,
    /// The files of add-ons, with spaces between them.
    addons: String,
}

/// A page that is being made.
struct Page {
    fresh: PathBuf,
    /// The files that are named by what they hold.
    named: Vec<String>,
    profile: BuildProfile,
}

impl Page {
    /// Writes a file under a name that follows from its content.
    fn named(&mut self, stem: &str, ending: &str, content: &[u8]) -> Result<String, String> {
        let content = self.minified(ending, content)?;
        let name = hashed_name(stem, ending, &content);
        files::write(&self.fresh.join(&name), &content)?;
        self.named.push(name.clone());
        Ok(name)
    }

    /// Scripts and styles as they are published: without what only their authors read.
    fn minified(&self, ending: &str, content: &[u8]) -> Result<Vec<u8>, String> {
        match (self.profile, ending) {
            (BuildProfile::Publish, "js" | "css") => minify(ending, content),
            _ => Ok(content.to_vec()),
        }
    }

    fn code(&mut self, bound: &Path, profile: BuildProfile) -> Result<Code, String> {
        if profile == BuildProfile::Publish {
            stopwatch::time("wasm-opt", || shrink(bound))?;
        }
        let mut chunks = Vec::new();
        for file in files::below(bound)? {
            let name = files::name(&file);
            if let Some(point) = name.strip_prefix("split_").and_then(|rest| rest.strip_suffix(".wasm")) {
                let content = files::read(&file)?;
                let mut chunk = Chunk { point: point.to_owned(), file: String::new(), bytes: content.len() };
                chunk.file = self.named(&chunk.own().replace('_', "-"), "wasm", &content)?;
                chunks.push(chunk);
            }
        }
        let main = files::read(&bound.join("netsplit_bg.wasm"))?;
        let wasm = self.named("netsplit", "wasm", &main)?;
        let mut glue = files::read_text(&bound.join("netsplit.js"))?.replace("netsplit_bg.wasm", &wasm);
        let chunks = match profile {
            BuildProfile::Publish => {
                let tours = self.tours()?;
                let text = loader(&files::read_text(&paths::root().join("assets/chunks.js"))?, &chunks, &tours)?;
                let name = self.named("chunks", "js", text.as_bytes())?;
                glue = import_loader_once(&glue);
                // The wasm itself knows the loader by its first name; only where it is imported from changes.
                for quote in ['"', '\''] {
                    glue = glue.replace(&format!("from {quote}{LOADER}{quote}"), &format!("from \"./{name}\""));
                }
                Some(name)
            }
            BuildProfile::Draft | BuildProfile::Starter | BuildProfile::Unsplit => None,
        };
        let addons = stopwatch::time("add-ons", || self.addons())?;
        Ok(Code { js: self.named("netsplit", "js", glue.as_bytes())?, wasm, chunks, addons })
    }

    /// Bundles the add-ons, and says what their files are called.
    fn addons(&mut self) -> Result<String, String> {
        let bundled = self.profile.work().join("addons");
        files::remove_dir(&bundled)?;
        let mut node = proc::command("node");
        node.arg("xtask/src/addons.mjs").arg(&bundled);
        proc::show(node, "bundling the add-ons")?;
        self.sources(&bundled.join("code.js"))?;
        let mut names = Vec::new();
        for file in files::below(&bundled)? {
            if let Some((stem, ending)) = files::name(&file).rsplit_once('.') {
                names.push(self.named(stem, ending, &files::read(&file)?)?);
            }
        }
        Ok(names.join(" "))
    }

    /// Writes each lab's indexed source, and lists those files in the add-on that shows them.
    fn sources(&mut self, addon: &Path) -> Result<(), String> {
        let indexed = self.profile.work().join("sources");
        let mut names = Vec::new();
        for file in files::below(&indexed)? {
            if let Some(lab) = files::name(&file).strip_suffix(".json") {
                let name = self.named(&format!("source-{lab}"), "json", &files::read(&file)?)?;
                names.push(format!("\"{lab}\": \"{name}\""));
            }
        }
        let mut script = files::read_text(addon)?;
        fill_in(&mut script, "SOURCES = {};", &format!("SOURCES = {{ {} }};", names.join(", ")))?;
        files::write(addon, script.as_bytes())
    }

    /// Writes the texts of the tours on the shelf; how the loader lists each: its file, the length, the lab.
    fn tours(&mut self) -> Result<Vec<String>, String> {
        let mut tours = Vec::new();
        for system in systems::all()? {
            let files = system.tours()?;
            if files.is_empty() {
                return Err(format!("the lab {} needs a tour; the loader finds its chunk through it", system.id));
            }
            for (id, file) in files {
                let text = files::read(&file)?;
                let name = self.named(&format!("tour-{id}"), "toml", &text)?;
                tours.push(format!("\"{id}\": [\"{}\", {}, \"{}\"]", hash_in(&name), text.len(), system.id));
            }
        }
        Ok(tours)
    }

    /// Makes what is shown before the code is there: the labs' pictures, and the script that knows them. A draft's wasm is
    /// too slow to draw them, so it does without.
    fn first(&mut self, code: &Code) -> Result<String, String> {
        let drawn = self.profile.work().join("pictures");
        files::remove_dir(&drawn)?;
        let mut draw = proc::command("node");
        draw.arg("xtask/src/site/draw-posters.mjs").args([&drawn, &self.fresh]);
        draw.args([&code.js, &code.wasm]).args(&code.chunks);
        proc::show(draw, "drawing the labs' pictures")?;
        let (mut pictures, mut contents) = (Vec::new(), Vec::new());
        for file in files::below(&drawn)? {
            if let Some(stem) = files::name(&file).strip_suffix(".svg") {
                pictures.push(stem.to_owned());
                contents.push(files::read(&file)?);
            }
        }
        // The pictures share one hash: a list of hashes would add 3 KB to every first screen.
        let hash = Fnv::new().field(&contents.concat()).hex();
        for (stem, content) in pictures.iter().zip(contents) {
            let name = format!("{stem}-{hash}.svg");
            files::write(&self.fresh.join(&name), &content)?;
            self.named.push(name);
        }
        let mut text = files::read_text(&paths::root().join("assets/first.js"))?;
        for (name, file) in [
            ("LABS", "labs.json"),
            ("SUBJECTS", "subjects.json"),
            ("EDITORS", "editors.json"),
            ("PAGES", "pages.json"),
            ("HOME_STAGES", "home-stages.json"),
        ] {
            let json = files::read_text(&drawn.join(file))?;
            fill_in(&mut text, &format!("const {name} = [];"), &format!("const {name} = {json};"))?;
        }
        fill_in(&mut text, "const PICTURES_HASH = \"\";", &format!("const PICTURES_HASH = \"{hash}\";"))?;
        self.named("first", "js", text.as_bytes())
    }

    /// Writes the script that warns about an old browser. It is not minified, which could introduce newer syntax.
    fn browser_check(&mut self) -> Result<String, String> {
        let minimums = files::read_text(&paths::root().join("xtask/browsers.json"))?;
        let mut script = files::read_text(&paths::root().join("assets/browser-check.js"))?;
        fill_in(&mut script, "MINIMUMS = {};", &format!("MINIMUMS = {};", minimums.trim()))?;
        let name = hashed_name("browser-check", "js", script.as_bytes());
        files::write(&self.fresh.join(&name), script.as_bytes())?;
        self.named.push(name.clone());
        Ok(name)
    }

    /// Writes `index.html` and what it names.
    fn html(&mut self, code: &Code, first: Option<&str>) -> Result<(), String> {
        let source = strip_comments(&files::read_text(&paths::root().join("index.html"))?);
        let (mut lines, mut styles, mut styles_at) = (Vec::new(), String::new(), None);
        let mut fonts = Vec::new();
        for line in source.lines() {
            let file = || attribute(line, "href").map(|href| paths::root().join(href));
            let wanted = if line.contains(" data-trunk ") { Some(attribute(line, "rel")?) } else { None };
            match wanted {
                None => lines.push(line.to_owned()),
                Some("css") => {
                    styles_at.get_or_insert(lines.len());
                    styles.push_str(&files::read_text(&file()?)?);
                    styles.push('\n');
                }
                Some("icon") => {
                    lines.extend(first.map(|name| format!("    <script src=\"./{name}\"></script>")));
                    let icon = file()?;
                    let name = self.named("icon", "svg", &files::read(&icon)?)?;
                    lines.push(format!("    <link rel=\"icon\" href=\"./{name}\">"));
                }
                Some("copy-file") => {
                    let file = file()?;
                    let name = files::name(&file);
                    let (stem, ending) = name.rsplit_once('.').unwrap_or_default();
                    if ending == "woff2" {
                        fonts.push((self.named(stem, ending, &files::read(&file)?)?, name));
                        continue;
                    }
                    files::write(&self.fresh.join(&name), &self.minified(ending, &files::read(&file)?)?)?;
                }
                // The add-ons as they are written, for Trunk.
                Some("copy-dir") => {}
                Some("rust") => {
                    lines.extend(start(code));
                    lines.push(format!("    <script src=\"./{}\" async></script>", self.browser_check()?));
                    if self.profile == BuildProfile::Starter {
                        let name =
                            self.named("starter", "js", &files::read(&paths::root().join("assets/starter.js"))?)?;
                        lines.push(format!("    <script type=\"module\" src=\"./{name}\"></script>"));
                    }
                }
                Some(other) => return Err(format!("index.html: unknown rel=\"{other}\"")),
            }
        }
        for (named, plain) in fonts {
            fill_in(&mut styles, &format!("url(\"{plain}\")"), &format!("url(\"./{named}\")"))?;
        }
        // All styles are one file: each file is a request.
        let name = self.named("netsplit", "css", styles.as_bytes())?;
        lines.insert(styles_at.unwrap_or_default(), format!("    <link rel=\"stylesheet\" href=\"./{name}\">"));
        lines.push(String::new());
        files::write(&self.fresh.join("index.html"), lines.join("\n").as_bytes())
    }

    /// Takes over what the builds before consist of, as far as they are kept, from where the page is published.
    fn keep_older_builds(&mut self, dist: &Path, profile: BuildProfile) -> Result<(), String> {
        let list = fs::read_to_string(dist.join(BUILDS)).unwrap_or_default();
        let mut builds = read_builds(&list);
        if profile == BuildProfile::Publish {
            self.named.sort();
            builds.retain(|build| *build != self.named);
            builds.insert(0, self.named.clone());
        }
        builds.truncate(BUILDS_KEPT);
        for name in builds.iter().flatten() {
            let (old, new) = (dist.join(name), self.fresh.join(name));
            if !new.exists() && old.is_file() {
                files::write(&new, &files::read(&old)?)?;
            }
        }
        files::write(&self.fresh.join(BUILDS), write_builds(&builds).as_bytes())
    }
}

/// A file of code that comes when it is needed.
struct Chunk {
    /// The split point that it begins at: its name, and behind `_on_` what it builds on.
    point: String,
    file: String,
    bytes: usize,
}

impl Chunk {
    fn own(&self) -> &str {
        self.grounds().next().unwrap_or_default()
    }

    /// Its name, that of the chunk that it builds on, that of the one which that builds on, and so forth.
    fn grounds(&self) -> impl Iterator<Item = &str> {
        self.point.split("_on_")
    }
}

/// The loader of chunks, with what there is to load.
fn loader(source: &str, chunks: &[Chunk], tours: &[String]) -> Result<String, String> {
    let mut text = source.to_owned();
    let list = chunks.iter().map(|chunk| {
        // A family with one lab has nothing that several of its labs need.
        let is_there = |ground: &&str| chunks.iter().any(|other| other.own() == *ground);
        let ground = chunk.grounds().skip(1).find(is_there).map(|ground| format!(", \"{ground}\"")).unwrap_or_default();
        format!("{}: [\"{}\", {}{ground}]", chunk.own(), hash_in(&chunk.file), chunk.bytes)
    });
    let list = list.collect::<Vec<_>>().join(", ");
    for (name, content) in [("CHUNKS", list), ("TOURS", tours.join(", "))] {
        fill_in(&mut text, &format!("const {name} = {{}};"), &format!("const {name} = {{ {content} }};"))?;
    }
    Ok(text)
}

/// Puts what only the build knows where a script or a style leaves room for it.
fn fill_in(script: &mut String, empty: &str, full: &str) -> Result<(), String> {
    if !script.contains(empty) {
        return Err(format!("a source of the page has no `{empty}` to fill in"));
    }
    *script = script.replace(empty, full);
    Ok(())
}

/// The lines of a page that start its code, and have the browser fetch it early.
fn start(Code { js, wasm, chunks, addons }: &Code) -> Vec<String> {
    let version = env!("CARGO_PKG_VERSION");
    let split = chunks.as_ref().map_or(String::new(), |file| format!(" data-chunks=\"./{file}\""));
    let mut lines = vec![
        format!("    <link rel=\"preload\" href=\"./{wasm}\" as=\"fetch\" type=\"application/wasm\" crossorigin>"),
        format!("    <link rel=\"modulepreload\" href=\"./{js}\">"),
    ];
    lines.extend(chunks.as_ref().map(|file| format!("    <link rel=\"modulepreload\" href=\"./{file}\">")));
    lines.push(format!(
        "    <script src=\"./boot.js\" data-js=\"./{js}\" data-wasm=\"./{wasm}\"{split} data-addons=\"{addons}\" data-version=\"{version}\"></script>"
    ));
    lines
}

/// wasm-bindgen imports the loader as a module once for each chunk. This keeps the first of those imports and its use, and
/// takes the loader's `imports` in place of the module.
fn import_loader_once(glue: &str) -> String {
    let (import_end, use_start) = (format!(" from \"{LOADER}\""), format!("\"{LOADER}\": import"));
    let (mut has_import, mut has_use) = (false, false);
    let is_kept = |line: &&str| match line.trim() {
        line if line.starts_with("import * as") && line.ends_with(&import_end) => {
            !std::mem::replace(&mut has_import, true)
        }
        line if line.starts_with(&use_start) => !std::mem::replace(&mut has_use, true),
        _ => true,
    };
    let rewrite = |line: &str| match line.strip_prefix("import * as ").and_then(|rest| rest.split_once(&import_end)) {
        Some((name, end)) => format!("import {{ imports as {name} }}{import_end}{end}"),
        None => line.to_owned(),
    };
    glue.split_inclusive('\n').filter(is_kept).map(rewrite).collect()
}

/// Removes the comments from HTML, with the whitespace before each.
fn strip_comments(mut html: &str) -> String {
    let mut stripped = String::new();
    while let Some((before, comment)) = html.split_once("<!--")
        && let Some((_, after)) = comment.split_once("-->")
    {
        stripped.push_str(before.trim_end());
        html = after;
    }
    stripped + html
}

/// What an attribute of an element is, in a line of HTML that has it on it.
fn attribute<'a>(line: &'a str, name: &str) -> Result<&'a str, String> {
    let begin = format!(" {name}=\"");
    let found = line.split_once(&begin).and_then(|(_, rest)| Some(rest.split_once('"')?.0));
    found.ok_or(format!("index.html: a line has no {name}: {}", line.trim()))
}

/// Builds as lists of files, newest first.
fn read_builds(text: &str) -> Vec<Vec<String>> {
    let builds = text.split("\nbuild\n").skip(1);
    builds.map(|build| build.lines().filter(|line| !line.is_empty()).map(str::to_owned).collect()).collect()
}

fn write_builds(builds: &[Vec<String>]) -> String {
    let mut text = "The files of the newest builds. Pages that are still open ask for those of theirs.\n".to_owned();
    for build in builds {
        text.push_str(&format!("\nbuild\n{}\n", build.join("\n")));
    }
    text
}

/// Makes a script or a style sheet small.
fn minify(ending: &str, content: &[u8]) -> Result<Vec<u8>, String> {
    const SCRIPT: &str = "import { transformSync } from 'esbuild'; import { readFileSync } from 'node:fs';
        import { target } from './xtask/src/targets.mjs';
        process.stdout.write(transformSync(readFileSync(0), { minify: true, target, loader: process.argv[1] }).code);";
    let mut node = proc::command("node");
    node.args(["--input-type=module", "--eval", SCRIPT, ending]);
    proc::filter(node, content, "esbuild")
}

/// Shrinks all wasm in a folder, with a process for each core. Results are kept by content, because this takes longer than
/// everything but compiling.
fn shrink(folder: &Path) -> Result<(), String> {
    let read = |path: &str| files::read(&paths::root().join(path));
    let recipe = [read(SHRINKER)?, read("xtask/src/order.mjs")?, read("node_modules/binaryen/package.json")?].concat();
    let mut all = Vec::new();
    for file in files::below(folder)? {
        if file.extension().is_some_and(|ending| ending == "wasm") {
            let content = files::read(&file)?;
            let key = Fnv::new().field(&content).field(&recipe).hex();
            all.push((content.len(), file, BuildProfile::Publish.work().join(format!("opt-{key}.wasm"))));
        }
    }
    let mut missing: Vec<_> = all.iter().filter(|(_, _, kept)| !kept.is_file()).collect();
    missing.sort_by_key(|(length, ..)| std::cmp::Reverse(*length));
    // Whoever has least to do takes the next one.
    let mut shares = vec![(0, Vec::new()); thread::available_parallelism().map_or(1, usize::from)];
    for (length, file, kept) in missing {
        let Some(share) = shares.iter_mut().min_by_key(|(load, _)| *load) else { break };
        share.0 += length;
        share.1.extend([file, kept]);
    }
    thread::scope(|scope| {
        let work = |(_, files): (usize, Vec<&PathBuf>)| {
            println!("build: shrinking {} files", files.len() / 2);
            let mut node = proc::command("node");
            node.arg(SHRINKER).args((!build::has_final_sizes()).then_some("--strip-only")).args(files);
            scope.spawn(|| proc::show(node, "shrinking the wasm"))
        };
        let busy = shares.into_iter().filter(|(_, files)| !files.is_empty());
        let workers: Vec<_> = busy.map(work).collect();
        let ends = workers.into_iter().map(|worker| worker.join().map_err(|_| "shrinking ended unexpectedly")?);
        ends.collect::<Result<(), String>>()
    })?;
    for (_, file, kept) in &all {
        files::write(file, &files::read(kept)?)?;
    }
    forget_others(&all.into_iter().map(|(_, _, kept)| kept).collect::<Vec<_>>())
}

/// Results for earlier contents are of no use any more.
fn forget_others(used: &[PathBuf]) -> Result<(), String> {
    for old in files::below(&BuildProfile::Publish.work())? {
        if files::name(&old).starts_with("opt-") && !used.contains(&old) {
            fs::remove_file(&old).map_err(|error| format!("{} cannot be removed: {error}", old.display()))?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn comments_are_stripped_with_their_lines() {
        let html = "<head>\n  <!-- one\n  two -->\n  <link>\n  <!-- three -->\n</head>\n";
        assert_eq!(strip_comments(html), "<head>\n  <link>\n</head>\n");
    }

    #[test]
    fn the_list_of_builds_is_read_as_it_was_written() {
        let builds = vec![vec!["a-1.js".to_owned(), "b-2.wasm".to_owned()], vec!["c-3.css".to_owned()]];
        assert_eq!(read_builds(&write_builds(&builds)), builds);
        assert_eq!(read_builds(""), Vec::<Vec<String>>::new());
    }

    #[test]
    fn the_files_of_three_builds_are_kept() {
        let work = paths::target().join("tmp/builds");
        files::remove_dir(&work).expect("a folder to work in");
        let dist = work.join("dist");
        for turn in 1..=5 {
            let mut page = Page { fresh: work.join("fresh"), named: Vec::new(), profile: BuildProfile::Draft };
            files::remove_dir(&page.fresh).expect("it can be removed");
            // What does not change is the same file in each build.
            page.named("style", "css", b"same").expect("it can be written");
            page.named("code", "js", format!("turn {turn}").as_bytes()).expect("it can be written");
            // A draft leaves the list as it is.
            let profile = if turn == 4 { BuildProfile::Draft } else { BuildProfile::Publish };
            page.keep_older_builds(&dist, profile).expect("they can be kept");
            files::remove_dir(&dist).expect("it can be removed");
            files::copy_tree(&page.fresh, &dist).expect("it can be copied");
        }
        let code = |turn: u32| format!("code-{}.js", Fnv::new().field(format!("turn {turn}").as_bytes()).hex());
        let there = |turn| dist.join(code(turn)).is_file();
        assert_eq!([1, 2, 3, 4, 5].map(there), [false, true, true, false, true]);
        let builds = read_builds(&files::read_text(&dist.join(BUILDS)).expect("the list"));
        assert_eq!(builds.iter().map(|build| build[0].clone()).collect::<Vec<_>>(), [code(5), code(3), code(2)]);
        assert!(builds.iter().all(|build| dist.join(&build[1]).is_file()), "what they share is there");
    }

    #[test]
    fn the_loader_is_told_what_there_is() {
        let source = files::read_text(&paths::root().join("assets/chunks.js")).expect("the loader");
        let chunk = |point: &str, file: &str, bytes| Chunk { point: point.into(), file: file.into(), bytes };
        let chunks = [
            chunk("time", "time-0123.wasm", 7),
            chunk("clocks_on_time", "clocks-4567.wasm", 8),
            chunk("hash_ring_on_partitioning", "hash-ring-89ab.wasm", 9),
        ];
        let tour = "\"three-nodes\": [\"4567\", 9, \"vector-clocks\"]".to_owned();
        let text = loader(&source, &chunks, &[tour]).expect("it can be filled in");
        assert!(text.contains("const TOURS = { \"three-nodes\": ["), "{text}");
        let list = "time: [\"0123\", 7], clocks: [\"4567\", 8, \"time\"], \
                    hash_ring: [\"89ab\", 9]";
        assert!(text.contains(&format!("const CHUNKS = {{ {list} }};")), "{text}");
        assert!(loader("nothing", &[], &[]).is_err());
    }

    #[test]
    fn the_glue_takes_the_loaders_imports_once() {
        let glue = "import * as import1 from \"./chunks.js\"\nimport * as import2 from \"./chunks.js\"\n\
                    \"./chunks.js\": import1,\n\"./chunks.js\": import2,\n";
        let expected = "import { imports as import1 } from \"./chunks.js\"\n\"./chunks.js\": import1,\n";
        assert_eq!(import_loader_once(glue), expected);
    }

    #[test]
    fn the_scripts_and_the_page_open_the_same_lab() {
        let after = |path: &str, begin: &str| {
            let text = files::read_text(&paths::root().join(path)).expect("a source");
            let rest = text.split_once(begin).expect("the constant").1.to_owned();
            rest.split('"').nth(1).expect("a text").to_owned()
        };
        for script in ["assets/chunks.js", "assets/first.js"] {
            assert_eq!(
                after(script, "const LAB_DEFAULT"),
                after("crates/catalog/src/address.rs", "const DEFAULT_LAB"),
                "{script}"
            );
        }
    }

    #[test]
    fn the_first_frame_and_the_page_keep_the_same_display_params() {
        let params = |path: &str, constant: &str| {
            let text = files::read_text(&paths::root().join(path)).expect("a source");
            let list = text.split_once(constant).and_then(|(_, rest)| rest.split_once("= [")).expect("the list").1;
            list.split_once(']').expect("its end").0.to_owned()
        };
        assert_eq!(
            params("assets/first.js", "const LOOKS"),
            params("crates/catalog/src/address.rs", "const DISPLAY_PARAMS")
        );
    }

    #[test]
    fn a_script_without_room_is_refused() {
        let mut script = "const LABS = [];".to_owned();
        assert!(fill_in(&mut script, "const PICTURES = {};", "").is_err());
        assert_eq!(fill_in(&mut script, "[]", "[1]").map(|()| script), Ok("const LABS = [1];".to_owned()));
    }

    #[test]
    fn an_attribute_is_found_in_its_line() {
        let line = "<link data-trunk rel=\"css\" href=\"style/a.css\">";
        assert_eq!(attribute(line, "rel"), Ok("css"));
        assert_eq!(attribute(line, "href"), Ok("style/a.css"));
        assert!(attribute(line, "src").is_err());
    }
}
