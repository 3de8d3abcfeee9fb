// Adds the articles, the course guides and the manual to a draft of the page: `node draft-site.mjs FOLDER [--animate]`.
// Its figures are live, unless `--animate` draws them ahead as a published build does, which takes far longer.
// It must run before the files of older builds are added. The labs' own pages need pictures, so their addresses lead to the app.
import { readdirSync } from "node:fs";
import { plainName } from "../../packages/netsplit/contents.mjs";
import { labs } from "./labs.mjs";
import { drawAnimations } from "./site/animations.mjs";
import { folderOf, replaced } from "./site/built.mjs";
import { writeAssets } from "./site/layout.mjs";
import { animationJobs, writeReading } from "./site/reading.mjs";

const folder = process.argv[2];
const files = readdirSync(folder);
const page = { ...folderOf(folder), named: (/** @type {string} */ plain) => files.find((file) => plainName(file) === plain) };

/** @type {(path: string, tag: string) => void} */
function writeRedirect(path, tag) {
  page.write(`${path}index.html`, `<!doctype html><html lang="en">${tag}<title>netsplit</title></html>\n`);
}

const animations = await drawAnimations(process.argv.includes("--animate") ? animationJobs : [], folder);
writeReading(page, { labs: [], hasPictures: false, animations });
writeAssets(page);
writeRedirect("labs/", '<meta http-equiv="refresh" content="0; url=../?page=labs">');
// A refresh would lose the run of a shared link.
for (const { id } of labs) writeRedirect(`labs/${id}/`, `<script src="../forward.js" data-lab="${id}" data-always="1"></script>`);

// The app links to these pages only if the flag is set.
page.write("labs/articles.js", "window.netsplitArticles = true;\n");
page.write("index.html", replaced(page.text("index.html"), "</title>", '</title>\n    <script src="./labs/articles.js"></script>'));
