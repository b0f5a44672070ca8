// core: pure
import { type FaultKind, faultCatalog, faultsByPart, type Runbook, runbookOf } from "@ringrift/protocol";
import { escapeHtml, inline, type PlainPage } from "../api/plain-page.ts";

/** Only what can be a name, since the page repeats it within its advice. */
const ownKind = /^custom:([\w-]{1,50})$/;

/** What the pages of the manual answer, to which runbooks lead on. */
const questions = {
  training: "Training job monitoring",
  pipeline: "Pipeline stages",
  daemons: "Process supervision",
  "custom-checks": "Custom checks",
  rules: "Alert rules",
  recovery: "Draining and remediation",
  checks: "Checks and metrics",
  alerts: "Alerts and silences",
} as const;
type NextPage = keyof typeof questions;

/** The page of a kind of fault; null for a kind that this version does not know. */
export function runbookPage(kind: string): PlainPage | null {
  const name = ownKind.exec(kind)?.[1];
  if (name !== undefined) return pageOf(kind, ownRunbook(name), ["custom-checks", "rules", "alerts"]);
  if (!Object.hasOwn(faultCatalog, kind)) return null;
  return pageOf(kind, runbookOf(kind as FaultKind), nextPages(kind as FaultKind));
}

/** Checks and rules share their kinds. The page is open to everybody, so it does not say which of them exist. */
function ownRunbook(name: string): Runbook {
  return {
    title: `Custom check or rule: ${name}`,
    parts: [
      {
        heading: "Meaning",
        text: "A custom check or alert rule for this cluster detected a fault.",
      },
      {
        heading: "Diagnosis",
        text: `Run \`ringrift node NODE\` for details. If the output lists the \`custom.${name}\` check, that check raised the fault. Otherwise, it was raised by the \`${name}\` rule in the servers' rules file.`,
      },
      {
        heading: "Remediation",
        text: "Follow the alert's recommended action. If there is none, review the check or rule, or contact its author. Rules can specify one in the `action` field.",
      },
    ],
  };
}

function nextPages(kind: FaultKind): NextPage[] {
  const { severity, action, stopsWork, lookAgainSeconds } = faultCatalog[kind];
  const fits: Record<NextPage, boolean> = {
    training: kind in (faultsByPart.Jobs ?? {}),
    pipeline: kind.startsWith("stage_"),
    daemons: kind.startsWith("daemon_"),
    "custom-checks": kind.startsWith("metric_file_"),
    recovery: stopsWork === true || /\bdrain\b/i.test(action),
    checks: lookAgainSeconds !== undefined,
    alerts: severity !== "info",
    rules: true,
  };
  return (Object.keys(fits) as NextPage[]).filter((page) => fits[page]);
}

function pageOf(kind: string, { title, parts }: Runbook, next: readonly NextPage[]): PlainPage {
  const sections = parts.map(({ heading, text }) => `<h2>${heading}</h2><p>${linked(inline(text))}</p>`);
  const links = next.map((page) => `<li><a href="/manual/${page}">${questions[page]}</a></li>`);
  const main = `<div class="runbook"><p class="crumb"><a href="/runbooks">Runbooks</a></p>
<h1>${escapeHtml(title)}</h1><p class="dim"><code>${escapeHtml(kind)}</code></p>
${sections.join("\n")}
<h2>See also</h2><ul>${links.join("")}</ul></div>`;
  return { title, main, nav: relatedFaults(kind) };
}

/** The texts of faults name pages by the command that prints them, since terminals show them too. */
function linked(html: string): string {
  return html.replace(/<code>ringrift manual ([a-z-]+)<\/code>/g, '<a href="/manual/$1">$&</a>');
}

function relatedFaults(kind: string): string {
  const [part, faults] = Object.entries(faultsByPart).find(([, own]) => kind in own) ?? [];
  if (faults === undefined) return "";
  const links = Object.keys(faults).map(
    (other) =>
      `<li><a href="/runbooks/${other}"${other === kind ? ' aria-current="page"' : ""}>${runbookOf(other as FaultKind).title}</a></li>`,
  );
  return `<h2>Related runbooks: ${part}</h2><ul>${links.join("")}</ul>`;
}
