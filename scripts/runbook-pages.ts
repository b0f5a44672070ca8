import {
  alertDelaySeconds,
  durationText,
  type FaultKind,
  faultCatalog,
  faultsByPart,
  runbookOf,
} from "@ringrift/protocol";
import { type GeneratedPage, markdownTable } from "./generated-page.ts";

const source =
  "Written by `scripts/generate-docs.ts` from `packages/protocol/src/faults`: change the texts there.";

/** `docs/runbooks`: a page for each kind of fault, and the list of all. */
export function runbookPages(): GeneratedPage[] {
  return [listPage(), ...(Object.keys(faultCatalog) as FaultKind[]).map(runbookPage)];
}

export function runbookPage(kind: FaultKind): GeneratedPage {
  const { title, parts } = runbookOf(kind);
  const sections = parts.map(({ heading, text }) => `## ${heading}\n\n${text}`);
  return {
    path: `docs/runbooks/${kind}.md`,
    text: `${[`# ${title}`, ...sections, `\`${kind}\` · [all runbooks](README.md) · written from \`packages/protocol/src/faults\``].join("\n\n")}\n`,
  };
}

function listPage(): GeneratedPage {
  const tables = Object.entries(faultsByPart).map(([part, faults]) => {
    const rows = Object.entries(faults).map(([kind, { severity, meaning, ...fault }]) => {
      const delay = alertDelaySeconds({ kind, severity, ...fault });
      return [`[\`${kind}\`](${kind}.md)`, severity, delay === null ? "never" : durationText(delay), meaning];
    });
    return `## ${part}\n\n${markdownTable(["kind", "severity", "alert after", "meaning"], rows)}`;
  });
  return {
    path: "docs/runbooks/README.md",
    text: `${[
      "# Faults and their runbooks",
      source,
      "A fault says what is wrong with one thing. `critical` needs a person now, `warning` needs one this week, `info` needs nobody. Each kind has a page that says how to confirm it and what to do. Every health-server serves the same pages at `/runbooks/KIND`.",
      "A check can report a fault with another severity or a more exact action than its page. Your own [checks](../custom-checks.md) and [rules](../rules.md) report faults of the kind `custom:NAME`.",
      "A check looks again before a fault counts, as its page says. Until then the fault has the severity `info`. What the kernel or a driver reports itself, such as Xid 79, counts at once and is an alert after the time of its severity: 10 s for `critical`, 60 s for `warning`. A fault that comes for the third time within 10 minutes counts at once too, and is an alert at once, unless it is of a kind that comes and goes with the load.",
      'A fault becomes an alert when it has been there for the time under "alert after". A break starts this time anew. For a node that does not answer, the time begins when the servers agree that it is down.',
      ...tables,
    ].join("\n\n")}\n`,
  };
}
