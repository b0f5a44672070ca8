import type { ScoreComponent } from "@ringrift/protocol";
import type { JSX } from "preact";
import { Dialog, show } from "../dialog.tsx";
import { summary } from "../live.ts";

const names = {
  nodeAvailability: "Nodes",
  circuitHealth: "Circuit breakers",
  errorRate: "Errors",
  recovery: "Recovery",
};

/** The score; a click says where it comes from. */
export function Score(): JSX.Element | null {
  if (summary.value === null) return null;
  return (
    <button type="button" onClick={() => show(ScoreDialog)}>
      Score {summary.value.score ?? "unknown"}
    </button>
  );
}

function ScoreDialog(): JSX.Element {
  const { score, partial, reasons = [], components = {} } = summary.value ?? {};
  const parts = Object.entries(components) as [keyof typeof names, ScoreComponent][];
  // Most reasons are those of the parts.
  const details = new Set(parts.map(([, { detail }]) => detail));
  return (
    <Dialog title={`Health score: ${score ?? "unknown"}`}>
      {partial && <p>Components without data are excluded from the score.</p>}
      {parts.map(([key, part]) => (
        <p key={key}>
          <b>{part.score === null ? "unknown" : Math.round(part.score)}</b> {names[key]},{" "}
          {Math.round(part.weight * 100)}% of the score
          <br />
          <span class="dim">{part.detail}</span>
        </p>
      ))}
      {reasons
        .filter((reason) => !details.has(reason))
        .map((reason) => (
          <p key={reason}>{reason}</p>
        ))}
    </Dialog>
  );
}
