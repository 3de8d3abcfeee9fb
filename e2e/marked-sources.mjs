// Sources with a marker in each comment and note, and the decoding that finds it in an output.
// `crates/cli/tests/it/readers.rs` has the table for the Rust program.
import { deflateRawSync, inflateRawSync } from "node:zlib";
import { expect } from "@playwright/test";

export const MARKER = "Acme";
export const SCENARIO = "# Acme\nraft: A, B, C # Acme\nsay: Watch. # Acme\n";
export const MERMAID = "sequenceDiagram\n%% Acme\nparticipant A\nA->>B: hello\n";
export const SYSTEM = "# Acme\n[client.Users]\nrate = 5 # Acme\ncalls = ['App']\n[service.App]\n";
/** A part of `SYSTEM` that readers get too. */
export const SYSTEM_PART = "[service.App]";
export const TOUR = `# Acme\nformat = 8\nid = "a"\ntitle = "A"\nsummary = "A."\nlab = "own-system"\nsystem = '''\n${SYSTEM}'''\n[[step]]\nwords = "One."\nnotes = "Ask Acme."\n`;
export const SYSTEM_RUN = { format: 9, lab: "own-system", system: SYSTEM };
export const SCRIPT_RUN = { format: 9, lab: "own-node", set: { workload: "echo" }, script: '// Acme\nnode.on("echo", ({ echo }) => ({ echo }));\n' };

/** @param {string} text */
export const packed = (text) => deflateRawSync(text).toString("base64url");

/** @param {object} run */
export const linkTo = (run) => `#v1.${packed(JSON.stringify(run))}`;

/**
 * A text together with all that is encoded in it, at any depth.
 * @param {string} text
 * @returns {string}
 */
export function decoded(text) {
  const unescaped = text.replace(/%([\da-f]{2})|\\u([\da-f]{4})/gi, (_, byte, unit) => String.fromCharCode(parseInt(byte ?? unit, 16)));
  const payloads = [...text.matchAll(/(?:#v1|#tour1|\.before)\.([\w-]+)/g)].map(([, payload]) => String(inflateRawSync(Buffer.from(payload, "base64url"))));
  return [text, ...[...payloads, ...(unescaped === text ? [] : [unescaped])].map(decoded)].join("\n");
}

/**
 * Expects an output to carry a source, of which `part` is a sample, without the comments and notes.
 * @type {(output: string, part: string, name: string) => void}
 */
export function expectForReaders(output, part, name) {
  expect.soft(decoded(output).includes(part), `${name} has its source`).toBe(true);
  expect.soft(decoded(output).includes(MARKER), `${name} has comments`).toBe(false);
}
