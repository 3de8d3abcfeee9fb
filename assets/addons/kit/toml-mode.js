// TOML highlighting for the code editor.
import { StreamLanguage } from "@codemirror/language";
import { toml } from "@codemirror/legacy-modes/mode/toml";

// Quotes are not closed automatically: that would add a fourth to the three that start or end a multi-line string.
export const tomlMode = StreamLanguage.define({ ...toml, languageData: { ...toml.languageData, closeBrackets: { brackets: ["[", "{"] } } });
