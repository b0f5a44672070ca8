import { asksForDrain, type LiveNeed } from "@ringrift/protocol";
import type { JSX } from "preact";
import { useId } from "preact/hooks";
import { link, nodeLink } from "../address.ts";
import { Advice, typed } from "../advice.tsx";
import { CopyButton } from "../copy-button.tsx";
import { DrainButtons, DrainedText } from "../drain.tsx";
import { ClusterOrJob } from "../job/cluster-or-job.tsx";
import { now, summary } from "../live.ts";
import { openRow, rowKey } from "../open-row.ts";
import { RespondButtons } from "../respond.tsx";
import { Sign } from "../sign.tsx";
import { counted, span, timeText } from "../words.ts";

/** One row for each cause, the worst first. */
export function Needs(): JSX.Element | null {
  const { needs = [], moreNeeds = 0 } = summary.value ?? {};
  if (needs.length === 0) return null;
  return (
    <section class="card needs" aria-labelledby="needs">
      <h2 id="needs">
        {headingOf(needs)} <small>one row for each cause, worst first</small>
      </h2>
      {needs.map((need) => (
        <Need key={rowKey(need)} need={need} />
      ))}
      {moreNeeds > 0 && (
        <a href={link(["alerts"])}>and {counted(moreNeeds, "more row")} on the page of alerts</a>
      )}
    </section>
  );
}

function headingOf(needs: readonly LiveNeed[]): string {
  const open = needs.filter(({ handled }) => handled === null);
  if (open.length === 0) return "Taken care of";
  return open.some(({ phase }) => phase === undefined) ? "Needs you" : "Being watched";
}

function Need({ need }: { need: LiveNeed }): JSX.Element {
  const { node, nodes = [], shared, fault, since, others, jobs, command, alerts, handled, phase } = need;
  const of = node === null ? nodes : [node];
  // Older servers do not tell them, and the page reads from any.
  const { drains = [] } = need;
  const key = rowKey(need);
  const isOpen = openRow.value === key;
  const namesId = useId();
  const tone = handled !== null || fault.severity === "info" || phase === "back" ? "unknown" : fault.severity;
  return (
    <article class={handled === null ? "need" : "need handled"}>
      <Sign tone={tone} />
      <b class="who">
        {node !== null && <a href={nodeLink(node)}>{node}</a>}
        {node === null && nodes.length === 0 && <ClusterOrJob subject={fault.subject} />}
        {nodes.length > 0 && (
          <button
            type="button"
            aria-expanded={isOpen}
            aria-controls={namesId}
            onClick={() => {
              openRow.value = isOpen ? "" : key;
            }}
          >
            {counted(nodes.length, "node")}
          </button>
        )}
        {tone !== "unknown" && (
          <small class={tone} aria-hidden="true">
            {fault.severity}
          </small>
        )}
      </b>
      <div class="what">
        {[fault.summary, ...jobs].join(", ")}
        {others.length > 0 && <div class="dim">also: {others.join("; ")}</div>}
        {node === null && fault.evidence !== undefined && <div class="dim">{fault.evidence}</div>}
        {shared !== undefined && <div class="dim">All with {shared}.</div>}
        <div class="dim">{handled === null ? <Advice text={fault.action} /> : handledText(handled)}</div>
        <DrainedText nodes={of} drains={drains} />
      </div>
      <time class="dim" title={timeText(since)}>
        {phase === "new" && fault.severity !== "info" && "new, "}
        {phase !== "back" && span(since, now.value)}
      </time>
      {nodes.length > 0 && (
        <div class="names" id={namesId} hidden={!isOpen}>
          {isOpen &&
            nodes.map((name) => (
              <a key={name} href={nodeLink(name)}>
                {name}
              </a>
            ))}
          <p class="dim">A node that joins later is a new alert.</p>
        </div>
      )}
      <div class="acts">
        {(alerts.length > 0 || phase === undefined) && (
          <RespondButtons
            to={{ alerts, node, nodes, shared, kind: fault.kind, summary: fault.summary }}
            isHandled={handled?.how === "acknowledged"}
          />
        )}
        <DrainButtons nodes={of} drains={drains} canDrain={asksForDrain(fault)} />
        {command !== null && handled === null && <CopyButton command={typed(command)} />}
      </div>
    </article>
  );
}

function handledText({ how, by, reason, until }: NonNullable<LiveNeed["handled"]>): string {
  const end = until === null ? "" : ` until ${timeText(until)}`;
  return `${how}${by === "" ? "" : ` by ${by}`}${end}${reason === "" ? "" : `: ${reason}`}`;
}
