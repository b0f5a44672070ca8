import type { ScoreComponent } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { summary } from "../live.ts";

const names = {
  nodeAvailability: "Nodes",
  circuitHealth: "Circuit breakers",
  errorRate: "Errors",
  recovery: "Recovery",
};

/** The health score and its components. */
export function ScoreCard(): JSX.Element {
  const { score, partial, reasons = [], components = {} } = summary.value ?? {};
  const parts = Object.entries(components) as [keyof typeof names, ScoreComponent][];
  // Most reasons are those of the parts.
  const details = new Set(parts.map(([, { detail }]) => detail));
  return (
    <section class="card" aria-labelledby="score">
      <h2 id="score">Health score: {score ?? "unknown"}</h2>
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
    </section>
  );
}
