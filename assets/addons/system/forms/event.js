// The form of a scheduled event.
import { h } from "preact";
import { addEvent, changeEvent } from "../edits.js";
import { FIELDS, valueText } from "../fields.js";
import { componentNamed } from "../model.js";
import { remove } from "../toml.js";
import { choice, settings, textButton } from "./controls.js";
import { deleteButton } from "./shared.js";

/** @import { Editing } from "../editing.js" */
/** @import { Field } from "../fields.js" */
/** @import { Component, System } from "../model.js" */

const TIMES = ["2s", "5s", "10s", "15s", "20s", "30s", "45s", "1m"];
/** @type {Field[]} */
const SCHEDULE = [
  { key: "at", label: "From", values: ["0s", ...TIMES], unit: "s" },
  { key: "until", label: "Until", none: "the end", values: TIMES, unit: "s" },
];

/** @type {Record<string, string>} */
const EFFECTS = { takes: "slows down", errors: "fails", rate: "changes rate", users: "changes its users", down: "is down", cut: "is cut off", flush: "is flushed" };
const NO_EFFECT = Object.fromEntries(Object.keys(EFFECTS).map((key) => [key, undefined]));
/** A new event starts this long after the present moment, and lasts this long, in seconds. */
const [LEAD_S, LENGTH_S] = [2, 10];

/** @param {Record<string, any>} event */
const effectsOf = (event) => Object.keys(EFFECTS).filter((key) => key in event);

/** The components that call this one or are called by it. @param {System} system @param {string} name */
const neighbors = ({ calls }, name) => [...new Set(calls.flatMap(({ from, to }) => (to === name ? [from] : from === name ? [to] : [])))];

/** The effects that a component can have, each with a first value. @param {System} system @param {Component} component */
function effectsFor(system, { name, kind, fields }) {
  const load = "users" in fields ? "users" : "rate";
  const own = kind === "client" ? { [load]: fields[load] * 3 } : { takes: "3s", errors: "50%", down: true };
  return Object.entries({ ...own, cut: neighbors(system, name)[0], flush: kind === "cache" || undefined }).filter(([, value]) => value !== undefined);
}

/** @param {Record<string, any>} event */
const eventTitle = (event) => `${event.on} ${effectsOf(event).map((key) => EFFECTS[key]).join(" and ")}`;

/** A button that opens an event's form. @param {Editing} editing @param {number} index */
export function eventButton(editing, index) {
  const event = editing.system.events[index];
  const time = event.until ? `${valueText(event.at)} to ${valueText(event.until)}` : `at ${valueText(event.at)}`;
  return h("button", { class: "system-item", onClick: () => editing.select({ event: index }) }, h("span", {}, eventTitle(event)), " ", h("small", {}, time));
}

/** Adds an event that is about to happen. @param {Editing} editing @param {Component} component */
export function scheduleEvent(editing, component) {
  const [[key, value]] = effectsFor(editing.system, component);
  const startS = Math.ceil(netsplit.getState().time_us / 1e6) + LEAD_S;
  const event = { at: `${startS}s`, until: `${startS + LENGTH_S}s`, on: component.name, [key]: value };
  editing.change((text) => addEvent(text, event), { event: editing.system.events.length });
}

/** The runs of *Find a bug* have their events turned off. @param {Editing} editing */
export function eventsOffNote(editing) {
  const run = netsplit.run();
  const { events, ...set } = run.set;
  const turnOn = () => netsplit.load({ ...run, set }).then(() => editing.report(""), (/** @type {Error} */ error) => editing.report(error.message));
  return events === "off" && h("p", {}, "Scheduled events are off in this run. ", textButton("Turn them on", turnOn));
}

/** @param {Editing} editing @param {number} index @returns {import("./shared.js").Form} */
export function eventForm(editing, index) {
  const { system } = editing;
  const event = system.events[index];
  const component = /** @type {Component} */ (componentNamed(system, event.on));
  const [current, possible] = [effectsOf(event), effectsFor(system, component)];
  /** @param {object} fields */
  const change = (fields) => editing.change((text) => changeEvent(text, index, fields));

  /** @param {Component} other */
  function moveTo(other) {
    const effects = effectsFor(system, other);
    const fits = current.every((key) => key !== "cut" && effects.some(([allowed]) => allowed === key));
    change({ on: other.name, replica: undefined, ...(!fits && { ...NO_EFFECT, [effects[0][0]]: effects[0][1] }) });
  }
  /** @param {string} key */
  const setEffect = (key) => change({ ...NO_EFFECT, [key]: Object.fromEntries(possible)[key], ...(key === "flush" && { until: undefined }), ...(key === "cut" && { replica: undefined }) });

  const count = editing.machines.filter((machine) => machine.component === event.on).length;
  /** @type {Field[]} */
  const replica = count > 1 && !("cut" in event) ? [{ key: "replica", label: "Replica", none: "all", values: Array.from({ length: count }, (_, at) => at + 1) }] : [];
  const amounts = current.flatMap((key) => (key in FIELDS ? [{ ...FIELDS[key], none: undefined }] : []));
  const effects = [...new Set([...possible.map(([key]) => key), ...current])];
  const peers = [...new Set([event.cut, ...neighbors(system, event.on)])];
  const body = [
    eventsOffNote(editing),
    choice("Component", system.components.map((it) => [it, it.name]), component, moveTo),
    choice("What happens", effects.map((key) => [key, EFFECTS[key]]), current[0], setEffect),
    "cut" in event && choice("Cut off from", peers.map((name) => [name, name]), event.cut, (cut) => change({ cut })),
    settings([...amounts, ...replica, ...(current.join() === "flush" ? SCHEDULE.slice(0, 1) : SCHEDULE)], event, ([key], value) => change({ [key]: value })),
    deleteButton("Delete this event", () => editing.change((text) => remove(text, ["event", index]), { component: event.on })),
  ];
  return { title: eventTitle(event), body };
}
