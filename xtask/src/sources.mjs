// Writes each lab's source and its index, for the code lens, as LAB.json: `node sources.mjs FOLDER`.
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { indexed } from "./labs.mjs";
import { indexOf } from "./sources/index.mjs";

const out = process.argv[2];
mkdirSync(out, { recursive: true });
for (const system of indexed) writeFileSync(join(out, `${system.id}.json`), JSON.stringify(indexOf(system)));
