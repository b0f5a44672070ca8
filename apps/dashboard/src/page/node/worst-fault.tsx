import type { AlertRow } from "@ringrift/protocol";
import type { LiveNeed } from "@ringrift/protocol/internal";
import type { ComponentChildren, JSX } from "preact";
import { link } from "../address.ts";
import { costText } from "../home/cost-text.ts";
import { Age, Answers, handledText, Told, toneOf } from "../home/needs.tsx";
import { dataTime } from "../live.ts";
import { Sign } from "../sign.tsx";
import { StepList } from "../step-list.tsx";
import { timeText } from "../words.ts";

/** The worst fault of a node in full: what is known of it, and each step. @param alerts of the node, also past ones */
export function WorstFault({ need, alerts }: { need: LiveNeed; alerts: readonly AlertRow[] }): JSX.Element {
  const { fault, handled, told, untold } = need;
  const { steps } = need;
  const messages = (
    <>
      {untold !== undefined && <Sign tone="warning" />} <Told need={need} />{" "}
      {untold !== undefined && <a href={link(["messages"])}>Configure notifications</a>}
    </>
  );
  const facts: readonly (readonly [string, ComponentChildren])[] = [
    ["Since", timeText(need.since)],
    ["Evidence", fault.evidence],
    ["Impact", costText(need, dataTime.value)],
    ["History", beforeText(need, alerts)],
    ["Delivery", (told ?? untold) !== undefined && messages],
    ["Response", handled && handledText(handled)],
  ];
  return (
    <article class="card worst">
      <div>
        <h2>
          <Sign tone={toneOf(need)} /> {fault.summary} <Age need={need} />
        </h2>
        <dl>
          {facts
            .filter(([, fact]) => fact)
            .map(([name, fact]) => (
              <div key={name}>
                <dt>{name}</dt>
                <dd>{fact}</dd>
              </div>
            ))}
        </dl>
        <div class="acts">
          <Answers need={need} />
        </div>
      </div>
      {steps.length > 0 && (
        <div>
          <h2>Recommended actions</h2>
          <StepList steps={steps} />
        </div>
      )}
    </article>
  );
}

function beforeText({ alerts: ids, fault }: LiveNeed, alerts: readonly AlertRow[]): string {
  const { subject } = alerts.find(({ id }) => ids.includes(id)) ?? {};
  const earlier = alerts.filter(({ kind, state }) => kind === fault.kind && state === "resolved");
  const same = earlier.filter((alert) => alert.subject === subject);
  const of = same.length > 0 ? same : earlier;
  if (of.length === 0) return "";
  const what =
    same.length > 0 && subject !== "node"
      ? "This component had the same fault"
      : "This node had the same kind of fault";
  const last = timeText(Math.max(...of.map(({ since }) => since)));
  return `${what} ${of.length === 1 ? "once" : `${of.length} times`} in the last 30 days. Most recent: ${last}.`;
}
