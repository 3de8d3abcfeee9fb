// Report a mistake: writes a report that lets somebody else see the same moment of the same run. It sends nothing itself.
import { SCRIPT_NOTE } from "./kit/address.js";
import { dialog, make, save } from "./kit/dom.js";

/** Issue trackers refuse addresses that are much longer. */
const ADDRESS_MAX = 7000;

/** The run as a link or, if it is too large for one, as data. */
function runOf(netsplit) {
  try {
    return netsplit.shareUrl();
  } catch {
    return JSON.stringify(netsplit.run({ comments: false }));
  }
}

function factsOf(netsplit) {
  const { lab, variant, seed, step, time_us, digest } = netsplit.getState();
  const { engine, revision } = netsplit.run();
  const tour = netsplit.getTour();
  const facts = [
    `Lab: ${lab} (${variant}), seed ${seed}`,
    tour && `Tour: ${tour.id}, step ${tour.index + 1} of ${tour.steps.length}`,
    `Step: ${step}, at ${time_us / 1000} ms`,
    `Digest: ${digest}`,
    `Version: netsplit ${netsplit.version}, engine ${engine}, lab revision ${revision}`,
    `Run: ${runOf(netsplit)}`,
  ];
  return facts.filter(Boolean).map((fact) => `- ${fact}\n`).join("");
}

/** The form for a new issue, if the page names one. */
function issueForm() {
  const address = document.querySelector('meta[name="netsplit-issues"]')?.content ?? "";
  return /^https?:\/\//.test(address) && URL.canParse(address) ? new URL(address) : undefined;
}

/** Outlives the dialog, so that one can close it for another look at the stage. */
let description = "";

export async function start() {
  const netsplit = await window.netsplit.ready;
  if (document.querySelector("dialog.report[open]")) return;
  netsplit.pause();
  const [{ lab }, facts, form] = [netsplit.getState(), factsOf(netsplit), issueForm()];
  const words = make("textarea", { rows: 4, autofocus: true, class: "prose", oninput: update }, description);
  const report = make("textarea", { rows: 9, readonly: true });
  const status = make("p", { role: "status" });
  const issue = form && make("a", { target: "_blank", rel: "noopener noreferrer" }, "Open an issue");

  function update() {
    description = words.value;
    const said = description.trim();
    report.value = said ? `${said}\n\n${facts}` : facts;
    status.textContent = "";
    if (!form) return;
    form.searchParams.set("title", `${lab}: ${said.split("\n")[0].slice(0, 80) || "a mistake"}`);
    form.searchParams.set("body", report.value);
    if (form.href.length > ADDRESS_MAX) {
      form.searchParams.set("body", "Paste or attach the report here.");
      status.textContent = "This report is too long to prefill. Copy or save it, then add it to the issue.";
    }
    issue.href = form.href;
  }

  async function copy() {
    try {
      await navigator.clipboard.writeText(report.value);
      status.textContent = "Report copied.";
    } catch {
      report.focus();
      report.select();
      status.textContent = "The browser blocked copying. The report is selected, so you can copy it yourself.";
    }
  }

  const download = () => save(`netsplit-report-${lab}.md`, new Blob([report.value], { type: "text/markdown" }));
  const next = form ? `You can review the issue on ${form.host} before you submit it.` : "Send it to whoever runs this site.";
  update();
  // The Share popover closes behind the dialog, so the focus has to return to its button.
  document.activeElement?.closest(".anchor")?.querySelector("button").focus();
  dialog(
    "Report a mistake",
    make("p", {}, `The report links to this exact moment of your run. ${next}`),
    netsplit.run().script && make("p", {}, SCRIPT_NOTE),
    make("label", {}, "What is wrong, and what did you expect?", words),
    make("label", {}, "Report", report),
    make(
      "div",
      { class: "addon-buttons" },
      issue,
      make("button", { class: !form && "primary", onclick: copy }, "Copy report"),
      make("button", { onclick: download }, "Save as file"),
    ),
    status,
  ).classList.add("addon-form", "report");
}
