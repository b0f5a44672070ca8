import { repairCause, repairTimeline, repairTitle, signs } from "@ringrift/presentation/internal";
import type { Repair } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { nodeLink } from "../address.ts";
import { Advice } from "../advice.tsx";
import { timeText } from "../words.ts";

const maxNamedNodes = 8;

/** A node has no fault on the overview while it reboots or is validated. */
export function RepairBanner({ nodes }: { nodes: readonly string[] }): JSX.Element | null {
  return nodes.length === 0 ? null : (
    <p class="say neutral">
      Repair in progress:{" "}
      {nodes.slice(0, maxNamedNodes).map((node, index) => (
        <span key={node}>
          {index > 0 && ", "}
          <a href={nodeLink(node)}>{node}</a>
        </span>
      ))}
      {nodes.length > maxNamedNodes && ` and ${nodes.length - maxNamedNodes} more`}
    </p>
  );
}

export function RepairCard({ repair }: { repair: Repair }): JSX.Element {
  return (
    <section class="card" aria-labelledby="repair">
      <div class="head">
        <h2 id="repair" class={repair.state === "failed" ? "critical" : ""}>
          {repairTitle(repair)}
        </h2>
        <span class="dim">{repairCause(repair).join(" · ")}</span>
      </div>
      <ol class="timeline">
        {repairTimeline(repair).map(({ label, state, tone, at, detail }) => (
          <li key={label} class={tone} aria-current={(state === "running" || state === "waiting") && "step"}>
            <b>{label}</b>
            <div>
              <span aria-hidden="true">{signs[tone]}</span> {state}{" "}
              {at !== null && <time class="dim">{timeText(at)}</time>}
            </div>
            <small class="dim">
              <Advice text={detail} />
            </small>
          </li>
        ))}
      </ol>
    </section>
  );
}
