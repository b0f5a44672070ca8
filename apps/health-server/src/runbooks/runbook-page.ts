// core: pure
import { type FaultKind, faultCatalog } from "@ringrift/protocol";
import { faultsByPart, type Runbook, runbookOf } from "@ringrift/protocol/internal";
import { escapeHtml, inline, type PlainPage } from "../api/plain-page.ts";

/** Only valid names match, because the page repeats the name in its advice. */
const customKind = /^custom:([\w-]{1,50})$/;

/** The manual pages that runbooks link to. */
const manualTitles = {
  training: "Training progress",
  pipeline: "Pipeline stages",
  daemons: "Process supervision",
  "custom-checks": "Custom checks",
  rules: "Alert rules",
  recovery: "Draining, repair and automation",
  checks: "Checks and metrics",
  alerts: "Alerts and silences",
} as const;
type RelatedPage = keyof typeof manualTitles;

/** The runbook of a fault kind; null if this version does not know the kind. */
export function runbookPage(kind: string): PlainPage | null {
  const name = customKind.exec(kind)?.[1];
  if (name !== undefined) return pageOf(kind, customRunbook(name), ["custom-checks", "rules", "alerts"]);
  if (!Object.hasOwn(faultCatalog, kind)) return null;
  return pageOf(kind, runbookOf(kind as FaultKind), relatedPages(kind as FaultKind));
}

/** Custom checks and rules share their kinds. The page is public, so it does not reveal which of them exist. */
function customRunbook(name: string): Runbook {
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
        heading: "Recommended action",
        text: "Follow the alert's recommended action. If there is none, review the check or rule, or contact its author. Rules can specify one in the `action` field.",
      },
    ],
  };
}

function relatedPages(kind: FaultKind): RelatedPage[] {
  const { severity, drainAdvice, stopsWork, lookAgainSeconds } = faultCatalog[kind];
  const isRelated: Record<RelatedPage, boolean> = {
    training: kind in (faultsByPart.Jobs ?? {}),
    pipeline: kind.startsWith("stage_"),
    daemons: kind.startsWith("daemon_"),
    "custom-checks": kind.startsWith("metric_file_"),
    recovery: stopsWork === true || drainAdvice === "drain",
    checks: lookAgainSeconds !== undefined,
    alerts: severity !== "info",
    rules: true,
  };
  return (Object.keys(isRelated) as RelatedPage[]).filter((page) => isRelated[page]);
}

function pageOf(kind: string, { title, parts }: Runbook, next: readonly RelatedPage[]): PlainPage {
  const sections = parts.map(({ heading, text }) => `<h2>${heading}</h2><p>${linked(inline(text))}</p>`);
  const links = next.map((page) => `<li><a href="/manual/${page}">${manualTitles[page]}</a></li>`);
  const main = `<div class="runbook"><p class="crumb"><a href="/runbooks">Runbooks</a></p>
<h1>${escapeHtml(title)}</h1><p class="dim"><code>${escapeHtml(kind)}</code></p>
${sections.join("\n")}
<h2>See also</h2><ul>${links.join("")}</ul></div>`;
  return { title, main, nav: relatedFaults(kind) };
}

/** Fault descriptions also appear in terminals, so they refer to manual pages by command. */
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
