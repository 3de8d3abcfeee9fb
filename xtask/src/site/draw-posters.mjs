// Draws the labs' posters and the home page's lists: `node draw-posters.mjs OUTPUT PAGE GLUE WASM [LOADER]`.
import { drawPosters } from "./stills.mjs";

const [output, page, ...code] = process.argv.slice(2);
await drawPosters(output, page, code);
