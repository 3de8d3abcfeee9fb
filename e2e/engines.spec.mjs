// Links of earlier engines. Building one takes minutes, so a stand-in is published in its place.
import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { sha256 } from "../xtask/src/site/built.mjs";
import { expect, open, settled, test } from "./fixtures.mjs";

const inRepository = (path) => fileURLToPath(new URL(`../${path}`, import.meta.url));
const [OLD] = readFileSync(inRepository("fixtures/links/v1/log-with-everything.txt"), "utf8").match(/#\S+/);
const offer = (page) => page.getByRole("link", { name: "Open this link in engine 1" });

test("a link that no longer reproduces leads to its engine, only if that is hosted", async ({ page, baseURL }, info) => {
  const visit = async () => {
    await page.goto("about:blank");
    await open(page, `?theme=dark${OLD}`);
    await expect(page.getByRole("alert")).toContainText("differs from its recording");
  };
  await visit();
  await expect(offer(page)).toHaveCount(0);

  const [site, old] = [info.outputPath("site"), info.outputPath("old")];
  cpSync(inRepository("dist"), site, { recursive: true });
  mkdirSync(old);
  writeFileSync(`${old}/index.html`, "<!doctype html><h1>Engine 1</h1>");
  execFileSync(process.execPath, [inRepository("xtask/src/engines.mjs"), site, "1", old]);
  expect(readFileSync(`${site}/sw.js`, "utf8"), "the offline copy still verifies").toContain(sha256(readFileSync(`${site}/index.html`), "base64"));
  let uploaded = false;
  const fileOf = (url) => new URL(url).pathname.slice(new URL(baseURL).pathname.length).replace(/(?<=^|\/)$/, "index.html");
  await page.route(
    (url) => /^(index\.html|engine\/)/.test(fileOf(url)),
    (route, request) => route.fulfill({ path: `${site}/${uploaded ? fileOf(request.url()) : "index.html"}` }),
  );
  await Promise.all([page.waitForResponse(/engine\.json/), visit()]);
  await settled(page);
  await expect(offer(page)).toHaveCount(0);

  uploaded = true;
  await visit();
  await expect(offer(page)).toBeVisible();
  await page.getByRole("alert").getByRole("button", { name: "Dismiss" }).click();
  await expect(offer(page)).toHaveCount(0);
  // Pasted into a page that is already open.
  await page.evaluate((hash) => (history.replaceState(null, "", "?theme=dark"), (location.hash = hash)), OLD);
  await offer(page).click();
  await expect(page.getByRole("heading")).toHaveText("Engine 1");
  await expect(page).toHaveURL(new URL(`engine/1/?theme=dark${OLD}`, baseURL).href);
});
