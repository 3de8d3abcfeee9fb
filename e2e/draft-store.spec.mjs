// The rules for drafts that all editors share, without a browser.
import { expect, test } from "@playwright/test";
import { CurrentDraft } from "../assets/addons/kit/current-draft.js";
import { DraftStore } from "../assets/addons/kit/drafts.js";

/** A browser's storage, which holds `room` characters. */
class Storage {
  room = Infinity;
  items = new Map();

  getItem(key) {
    return this.items.get(key) ?? null;
  }

  setItem(key, value) {
    if (value.length > this.room) throw new DOMException("", "QuotaExceededError");
    this.items.set(key, value);
  }
}

const FAKED = ["localStorage", "history", "addEventListener", "navigator"];
const originals = FAKED.map((name) => Object.getOwnPropertyDescriptor(globalThis, name));
const fake = (name, value) => Object.defineProperty(globalThis, name, { value, configurable: true });
let storage;

test.beforeEach(() => {
  storage = new Storage();
  fake("localStorage", storage);
  fake("history", { state: null, replaceState: (state) => (history.state = structuredClone(state)) });
  fake("addEventListener", () => {});
});

test.afterEach(() => {
  FAKED.forEach((name, index) => (originals[index] ? Object.defineProperty(globalThis, name, originals[index]) : delete globalThis[name]));
});

const newTab = () => new CurrentDraft(new DraftStore("drafts"), "text");
const sources = (store = new DraftStore("drafts")) => store.load().map(({ source }) => source).sort();

test("the first draft outlasts a hundred edited examples", () => {
  const tab = newTab();
  tab.edit("mine");
  for (let index = 0; index < 100; index += 1) {
    tab.openExample(`example ${index}`);
    tab.edit(`example ${index}!`);
  }
  expect(sources()).toHaveLength(101);
  expect(sources()).toContain("mine");
});

test("an edit changes its draft, and a replacement starts another", () => {
  const tab = newTab();
  tab.edit("on");
  tab.edit("one");
  tab.replace("");
  tab.edit("two");
  tab.replace("three");
  expect(sources()).toEqual(["one", "three", "two"]);
});

test("examples, blank texts and copies make no drafts", () => {
  const tab = newTab();
  tab.openExample("example");
  tab.edit("example!");
  tab.edit("example");
  tab.replace(" \n");
  for (const text of ["mine", "example", "mine"]) tab.replace(text);
  expect(sources()).toEqual(["mine"]);
});

test("typing past the text of another draft leaves that draft alone", () => {
  const tab = newTab();
  tab.edit("abc");
  tab.replace("a");
  for (const text of ["ab", "abc", "abcd"]) tab.edit(text);
  expect(sources()).toEqual(["abc", "abcd"]);
});

test("two tabs on one draft keep both texts, whether the second edits it or leaves it", () => {
  for (const [finish, expected] of [[(tab) => tab.edit("first"), "first"], [(tab) => tab.openExample("example"), "shared"]]) {
    storage.items.clear();
    const [first, second] = [newTab(), newTab()];
    first.edit("shared");
    second.open(second.store.load()[0]);
    second.edit("second");
    finish(first);
    expect(sources()).toEqual([expected, "second"].sort());
  }
});

test("a deleted draft stays deleted, even the open one", () => {
  const tab = newTab();
  tab.edit("unwanted");
  tab.remove(tab.store.load()[0]);
  newTab().resume();
  tab.replace("wanted");
  expect(sources()).toEqual(["wanted"]);
});

test("full storage is reported and harms nothing, and deleting a draft makes room", () => {
  const tab = newTab();
  tab.edit("old ".repeat(200));
  tab.replace("short");
  const before = storage.getItem("drafts");
  storage.room = before.length;

  tab.edit("short, and now longer");
  tab.replace("another");
  expect(tab.store.problem).toContain("storage is full");
  expect(storage.getItem("drafts")).toBe(before);
  expect(sources(tab.store)).toEqual(expect.arrayContaining(["short, and now longer", "another"]));

  tab.remove(tab.store.load().at(-1));
  expect(tab.store.problem).toBe("");
  expect(sources()).toEqual(["another", "short", "short, and now longer"]);
});

test("blocked storage is reported, and a reload still has the text", () => {
  Object.defineProperty(globalThis, "localStorage", { get: () => { throw new DOMException("", "SecurityError"); }, configurable: true });
  newTab().edit("mine");
  const reloaded = newTab();
  expect(reloaded.resume().source).toBe("mine");
  expect(reloaded.store.problem).toContain("blocks storage");
});

test("what cannot be read as a draft is not overwritten", () => {
  for (const stored of ['[{"id":"1","source":"precious', '[{"source":"precious"}]']) {
    storage.setItem("drafts", stored);
    newTab().edit("new");
    expect(sources()).toEqual(["new"]);
    expect(storage.getItem("drafts")).toContain("precious");
  }
});

test("an editor leaves the other fields of the history entry alone", () => {
  history.state = { talk: "kept" };
  newTab().edit("mine");
  expect(history.state).toMatchObject({ talk: "kept", text: { source: "mine" } });
});

for (const isGranted of [true, false]) {
  test(`the first stored draft asks once for persistent storage, which is ${isGranted ? "granted" : "refused"}`, async () => {
    let requests = 0;
    fake("navigator", { storage: { persist: async () => ((requests += 1), isGranted) } });
    const tab = newTab();
    tab.openExample("example");
    expect(requests).toBe(0);
    tab.edit("mine");
    tab.edit("mine!");
    expect([await tab.store.isPersistent, requests]).toEqual([isGranted, 1]);
  });
}
