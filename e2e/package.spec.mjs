// The npm package: packed from dist/, installed without Rust or a registry, served and copied into a site.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import serveStatic from "serve-static";
import { built } from "../xtask/src/site/built.mjs";
import { expect, test } from "./fixtures.mjs";

const ROOT = fileURLToPath(new URL("..", import.meta.url));
const STALE = "stale-0123456789abcdef.wasm";
const LEADER = { name: /^n\d, (Tokyo, )?leader, term \d+, holds a crown/ };

const read = (...path) => readFileSync(join(...path), "utf8");
const filesIn = (folder) => readdirSync(folder, { recursive: true }).filter((path) => statSync(join(folder, path)).isFile()).sort();
const snapshot = (folder) => Object.fromEntries(filesIn(folder).map((path) => [path, read(folder, path)]));

function write(folder, files) {
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), content, { mode: 0o755 });
  }
}

let work;
let env;

/** An environment in which npm is offline with an empty cache, and no folder on the PATH has cargo. */
function withoutRust() {
  const folders = process.env.PATH.split(delimiter);
  const bin = join(work, "bin");
  mkdirSync(bin);
  // These may share a folder with cargo.
  for (const program of ["node", "npm", "npx", "git", "sh"]) {
    symlinkSync(folders.map((folder) => join(folder, program)).find(existsSync), join(bin, program));
  }
  const PATH = [bin, ...folders.filter((folder) => !existsSync(join(folder, "cargo")))].join(delimiter);
  const inherited = Object.entries(process.env).filter(([name]) => !/^(npm_|FORCE_COLOR$)/i.test(name));
  return { ...Object.fromEntries(inherited), PATH, npm_config_offline: "true", npm_config_cache: join(work, "npm-cache") };
}

async function run(cwd, [program, ...args], variables = {}) {
  const child = spawn(program, args, { cwd, env: { ...env, ...variables }, stdio: ["ignore", "pipe", "pipe"] });
  let output = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (text) => (output += text));
  const [status] = await once(child, "close");
  return { status, output };
}

async function succeed(...args) {
  const { status, output } = await run(...args);
  expect(status, output).toBe(0);
  return output;
}

function project(name) {
  write(join(work, name), { "package.json": "{}" });
  return join(work, name);
}

// One worker, so that the package is packed and installed once.
test.describe.configure({ mode: "default" });

test.beforeAll(() => {
  work = mkdtempSync(join(tmpdir(), "netsplit-package-"));
  env = withoutRust();
});

test.afterAll(() => rmSync(work, { recursive: true, force: true }));

test.describe("installed from the packed file", () => {
  let home;
  let installed;
  let server;
  let url;
  const netsplit = (...args) => run(home, ["node_modules/.bin/netsplit", ...args]);

  test.beforeAll(async () => {
    const dist = join(work, "dist");
    cpSync(join(ROOT, "dist"), dist, { recursive: true });
    write(dist, { [STALE]: "" });
    appendFileSync(join(dist, "builds.txt"), `\nbuild\n${STALE}\n${built(dist).named("icon.svg")}\n`);
    await succeed(ROOT, ["node", "xtask/src/pack.mjs", dist, join(work, "netsplit.tgz")]);
    home = project("home");
    await succeed(home, ["npm", "install", "../netsplit.tgz"]);
    installed = join(home, "node_modules/netsplit");

    server = spawn("node_modules/.bin/netsplit", ["--port", "0"], { cwd: home, env, stdio: ["ignore", "pipe", "inherit"] });
    [url] = String(await once(server.stdout, "data")).match(/http:\/\/127\.0\.0\.1:\d+\//);
  });

  test.afterAll(() => server?.kill());

  /** Starts another site, on its own origin, that serves a folder for as long as `use` runs. */
  async function withSite(folder, { page, complaints }, use) {
    const files = serveStatic(folder);
    const site = createServer((request, response) => files(request, response, () => response.writeHead(404).end()));
    await once(site.listen(0, "127.0.0.1"), "listening");
    const address = `http://127.0.0.1:${site.address().port}/`;
    complaints.allow(new RegExp(`^request to another origin: ${address}`));
    try {
      await use(address);
    } finally {
      await page.close();
      site.close();
      site.closeAllConnections();
    }
  }

  test("it has the newest build only, its licenses and no install script", () => {
    const hashed = (files) => files.filter((file) => /-[0-9a-f]{16}\./.test(file)).sort();
    expect(hashed(filesIn(join(installed, "dist")))).toEqual(hashed(built(join(ROOT, "dist")).files));
    const expected = ["LICENSE-MIT", "LICENSE-APACHE", "assets/fonts/LICENSE-OFL.txt", "dist/embed.js", "dist/sw.js", "dist/labs/index.html"];
    expect(filesIn(installed)).toEqual(expect.arrayContaining(expected));
    const notices = read(installed, "dist/THIRD-PARTY-NOTICES.txt");
    for (const crate of ["leptos", "serde_json", "talc", "wasm-bindgen"]) expect(notices).toMatch(new RegExp(`^${crate} v\\S+: .*MIT`, "m"));
    for (const text of ["Permission is hereby granted", "Apache License"]) expect(notices).toContain(text);
    expect(notices, "crates that the page does not contain").not.toMatch(/^(clap|leptos_macro|netsplit-\w+) v/m);
    expect(read(installed, "README.md")).toBe(read(ROOT, "packages/netsplit/README.md"));
    const manifest = JSON.parse(read(installed, "package.json"));
    for (const field of ["private", "scripts", "workspaces", "devDependencies"]) expect(manifest).not.toHaveProperty(field);
  });

  test("it has nothing of the linters' workspace, which a fresh clone has not installed", () => {
    expect(["tools", "node_modules/netsplit-checks"].filter((path) => existsSync(join(installed, path)))).toEqual([]);
  });

  test("it serves with compression, types, caching and the policy", async ({ request, baseURL }) => {
    const policy = (await request.get(baseURL)).headers()["content-security-policy"];
    const wasm = built(join(ROOT, "dist")).named("netsplit.wasm");
    for (const [path, type, cache] of [
      ["index.html", "text/html; charset=utf-8", "no-cache"],
      ["sw.js", "text/javascript; charset=utf-8", "no-cache"],
      [wasm, "application/wasm", "public, max-age=31536000, immutable"],
    ]) {
      for (const [accepted, encoding] of [["gzip, deflate, br, zstd", "br"], ["gzip", "gzip"], ["identity", undefined]]) {
        const response = await request.get(url + path, { headers: { "accept-encoding": accepted } });
        expect(response.headers()["content-encoding"], path).toBe(encoding);
        expect(response.headers()).toMatchObject({
          "content-type": type,
          "cache-control": cache,
          "content-security-policy": policy,
          "access-control-allow-origin": "*",
          "x-content-type-options": "nosniff",
          vary: "Accept-Encoding",
        });
        expect((await response.body()).equals(readFileSync(join(ROOT, "dist", path))), path).toBe(true);
      }
    }
    expect((await request.get(`${url}labs/paxos?seed=7`)).url()).toBe(`${url}labs/paxos/?seed=7`);
    for (const [path, status] of [[STALE, 404], ["posters/", 404], ["..%2fpackage.json", 403], ["%ff", 400]]) {
      expect((await request.get(url + path)).status(), path).toBe(status);
    }
    expect((await request.post(url)).status()).toBe(405);
  });

  test("Raft elects a leader in the served page, and in embeds on another origin", async ({ page, complaints }) => {
    complaints.allow(new RegExp(`^request to another origin: ${url}`));
    await page.goto(`${url}?lab=raft-election`);
    await expect(page.getByRole("button", LEADER)).toBeVisible();

    write(join(work, "blog"), {
      "favicon.ico": "",
      "element.html": `<!doctype html><script src="${url}embed.js"></script><netsplit-lab lab="raft-election"></netsplit-lab>`,
      "sandbox.html": `<!doctype html><iframe sandbox="allow-scripts" width="800" height="600" src="${url}?lab=raft-election&embed=1"></iframe>`,
    });
    await withSite(join(work, "blog"), { page, complaints }, async (site) => {
      for (const path of ["element.html", "sandbox.html"]) {
        await page.goto(site + path);
        await expect(page.locator("iframe").contentFrame().getByRole("button", LEADER)).toBeVisible();
      }
    });
  });

  test("Raft elects a leader in a copy below a site's root", async ({ page, complaints }) => {
    await succeed(home, ["npx", "netsplit", "copy", "public/netsplit"]);
    expect(read(home, "public/netsplit/LICENSE-OFL.txt")).toContain("SIL Open Font License");
    expect(read(home, "public/netsplit/THIRD-PARTY-NOTICES.txt")).toContain("leptos");
    await withSite(join(home, "public"), { page, complaints }, async (site) => {
      await page.goto(`${site}netsplit/?lab=raft-election`);
      await expect(page.getByRole("button", LEADER)).toBeVisible();
    });
  });

  test("it makes a copy of chosen labs, and the same single file as a checkout", async () => {
    expect(await succeed(home, ["npx", "netsplit", "copy", "small", "--labs", "synod"])).toContain("MB, with paxos");
    write(home, { "my talk.toml": 'format = 1\ntitle = "T"\n[[part]]\nlab = "paxos"\n' });
    expect(await succeed(home, ["npx", "netsplit", "bundle", "my talk.toml", "--labs", "synod,saga"])).toContain("MB, with paxos, saga");
    await succeed(ROOT, ["node", "xtask/src/single.mjs", "dist", join(work, "single.html"), "paxos", "saga", join(home, "my talk.toml")]);
    expect(readFileSync(join(home, "netsplit.html")).equals(readFileSync(join(work, "single.html")))).toBe(true);
  });

  test("it draws the fences of a post", async () => {
    write(home, { "post.md": read(ROOT, "docs/examples/posts/post.md") });
    expect(await succeed(home, ["npx", "netsplit", "render", "post.md"])).toContain("3 pictures");
    expect(read(home, "post.rendered-1.svg")).toContain("x=7 is lost");
  });

  test("errors name their cause", async () => {
    const { port } = new URL(url);
    for (const [args, status, message] of [
      [["--help"], 0, "npx netsplit copy DIR"],
      [["--port", port], 1, `port ${port} is in use`],
      [["--port", "70000"], 2, "`70000` is not a port"],
      [["--port"], 2, "--port needs a number"],
      [["--prot", "3000"], 2, "no option `--prot`"],
      [["run", "paxos", "--seed", "7"], 2, "the Rust program"],
      [["copy"], 2, "needs one folder"],
      [["copy", "package.json"], 1, "package.json is not a folder"],
      [["copy", "out", "--labs", "saga,Paxso"], 2, "no lab `Paxso`; did you mean `paxos`?"],
      [["copy", "out", "--labs", "raft"], 2, "did you mean `raft-election` or `raft-log`?"],
      [["copy", "out", "--labs", "zzzzzz"], 2, "the labs are amdahl, "],
      [["copy", "out", "--labs", "paxos,", "saga"], 2, "separate labs with commas"],
      [["copy", "out", "--labs="], 2, "--labs needs a list"],
      [["copy", "out", "--port", "1"], 2, "`copy` has no option --port"],
      [["--labs", "paxos"], 2, "`serve` has no option --labs"],
      [["bundle", "-o"], 2, "-o needs a file name"],
      [["bundle", "-o", "talk.toml"], 2, "-o needs the name of the HTML file"],
      [["bundle", "talk.html"], 2, "name the output with -o"],
      [["bundle", "gone.toml", "-o", "out"], 1, "there is no file `gone.toml`"],
    ]) {
      expect(await netsplit(...args)).toEqual({ status, output: expect.stringContaining(message) });
    }
    expect(existsSync(join(home, "out"))).toBe(false);
  });

  test("copies of later versions replace and remove only their own unedited files", async () => {
    const other = join(work, "versions");
    cpSync(installed, other, { recursive: true, filter: (path) => path !== join(installed, "dist") });
    const site = join(work, "site");
    const chunk = (version) => `app-${String(version).repeat(16)}.wasm`;
    function copy(version, files = {}) {
      rmSync(join(other, "dist"), { recursive: true, force: true });
      write(join(other, "dist"), { "index.html": `v${version}`, [chunk(version)]: `v${version}`, ...files });
      return run(work, ["node", "versions/packages/netsplit/cli.mjs", "copy", "site"]);
    }
    async function expectRefusal(message, ...version) {
      const before = snapshot(site);
      expect(await copy(...version)).toEqual({ status: 1, output: expect.stringContaining(message) });
      expect(snapshot(site)).toEqual(before);
    }
    const chunks = () => filesIn(site).filter((file) => file.endsWith(".wasm"));

    write(site, { "index.html": "mine", "labs/mine.toml": "mine" });
    await expectRefusal("site/index.html", 1);
    rmSync(join(site, "index.html"));
    expect((await copy(1, { "labs/gone/index.html": "v1", "edited.txt": "v1" })).status).toBe(0);

    write(site, { "edited.txt": "mine" });
    await expectRefusal("site/edited.txt", 2, { "edited.txt": "v2" });
    await expectRefusal("site/labs/mine.toml", 2, { "labs/mine.toml/index.html": "v2" });
    await copy(2);
    expect(snapshot(site)).toMatchObject({ "index.html": "v2", "edited.txt": "mine", "labs/mine.toml": "mine" });
    expect(existsSync(join(site, "labs/gone"))).toBe(false);
    expect((await copy(2)).output).toContain("0 files written");
    expect(chunks()).toEqual([chunk(1), chunk(2)]);
    await copy(3);
    expect(chunks()).toEqual([chunk(2), chunk(3)]);

    write(site, { "netsplit-files.json": JSON.stringify({ files: { "../elsewhere": "" }, retained: {} }) });
    await expectRefusal("../elsewhere is outside the folder", 4);
  });
});

test("an install from git builds once, a checkout's `npm ci` never, and without Rust the error says so", async () => {
  // The real manifest and scripts without dependencies, which would need a registry.
  const repository = join(work, "repository");
  const manifest = { ...JSON.parse(read(ROOT, "package.json")), dependencies: {}, devDependencies: {} };
  write(repository, { "package.json": JSON.stringify(manifest), ".gitignore": read(ROOT, ".gitignore") });
  cpSync(join(ROOT, "packages/netsplit"), join(repository, "packages/netsplit"), { recursive: true });
  // Like xtask, this cargo runs `npm ci` and writes dist/. It refuses to run inside itself.
  write(join(work, "rust"), {
    cargo: `#!/usr/bin/env node
      const fs = require("node:fs");
      fs.appendFileSync(process.env.CALLS, [...process.argv.slice(2), process.env.CARGO_TARGET_DIR].join(" ") + "\\n");
      if (process.env.INSIDE) throw new Error("the build started itself");
      require("node:child_process").execSync("npm ci", { env: { ...process.env, INSIDE: "1" } });
      fs.mkdirSync("dist");
      fs.writeFileSync("dist/index.html", "built");`,
  });
  const withRust = { PATH: join(work, "rust") + delimiter + env.PATH, CALLS: join(work, "calls"), CARGO_TARGET_DIR: "cache" };
  await succeed(repository, ["npm", "install"], withRust);
  const git = "git -c user.name=test -c user.email=test@example.org -c commit.gpgsign=false";
  await succeed(repository, ["sh", "-c", `git init && git add . && ${git} commit --message test`]);

  const home = project("from-git");
  const install = ["npm", "install", "--allow-git=all", `git+file://${repository}`];
  const failed = await run(home, install);
  expect(failed.status).not.toBe(0);
  expect(failed.output).toContain("needs Rust, and `cargo` is not on the PATH");
  await succeed(home, install, withRust);
  expect(read(work, "calls")).toMatch(/^xtask pack \S.*\/from-git\/cache\n$/);
  expect(read(home, "node_modules/netsplit/dist/index.html")).toBe("built");
  expect(existsSync(join(home, "node_modules/.bin/netsplit"))).toBe(true);
});
