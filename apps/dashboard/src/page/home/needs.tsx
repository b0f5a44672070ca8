import {
  briefSteps,
  deliveryText,
  isAutomated,
  recurrenceText,
  textBesideCommand,
} from "@ringrift/presentation/internal";
import { capitalized, jobOfSubject, type LiveNeed, type StateTone } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { jobLink, link, nodeLink } from "../address.ts";
import { Advice } from "../advice.tsx";
import { CommandLine } from "../copy-button.tsx";
import { DrainButtons, DrainedText } from "../drain.tsx";
import { dataTime, runbookLink } from "../live.ts";
import { openRow, rowKey } from "../open-row.ts";
import { RespondButtons } from "../respond.tsx";
import { Sign } from "../sign.tsx";
import { StepButton } from "../step-button.tsx";
import { counted, span, timeText } from "../words.ts";
import { costText } from "./cost-text.ts";
import { whyUntold } from "./untold.tsx";

/** One row for each cause, the worst first. @param here The node of which the screen is, so that rows need not name it. */
export function Needs(props: {
  needs: readonly LiveNeed[];
  more?: number;
  here?: string | undefined /** Each row is folded, and what it costs is said elsewhere. */;
  isBrief?: boolean;
}): JSX.Element | null {
  const { needs, more = 0, here, isBrief = false } = props;
  if (needs.length === 0) return null;
  return (
    <section class="card needs" aria-label={headingOf(needs)}>
      {needs.map((need) => (
        <Need key={rowKey(need)} need={need} here={here} isBrief={isBrief} />
      ))}
      {more > 0 && <a href={link(["alerts"])}>and {counted(more, "more alert group")} on the Alerts page</a>}
    </section>
  );
}

function headingOf(needs: readonly LiveNeed[]): string {
  const open = needs.filter(({ handled }) => handled === null);
  if (open.length === 0) return "Acknowledged or silenced";
  if (open.every(isAutomated)) return "Handled by automation";
  return open.some(({ phase }) => phase === undefined) ? "Needs attention" : "Pending or recovering";
}

export function toneOf({ handled, fault, phase }: LiveNeed): StateTone {
  return handled !== null || fault.severity === "info" || phase === "back" ? "unknown" : fault.severity;
}

function Need({
  need,
  here,
  isBrief,
}: {
  need: LiveNeed;
  here: string | undefined;
  isBrief: boolean;
}): JSX.Element {
  const { node, nodes, fault, handled } = need;
  const head = (
    <>
      <Sign tone={toneOf(need)} />
      <h2>
        {node !== null && node !== here && (
          <>
            <a href={nodeLink(node)}>{node}</a>:{" "}
          </>
        )}
        {isBrief ? nodes && `${counted(nodes.length, "node")}: ` : <NodesButton need={need} />}
        {jobOfSubject(fault.subject ?? "") === null ? fault.summary : capitalized(fault.summary)}
        <AutomationTag need={need} />
      </h2>
      <Age need={need} />
    </>
  );
  const body = <NeedBody need={need} isBrief={isBrief} />;
  const look = handled === null ? "need" : "need handled";
  return isBrief ? (
    <details class="fold">
      <summary class={look}>{head}</summary>
      {body}
    </details>
  ) : (
    <article class={look}>
      {head}
      {body}
    </article>
  );
}

export function AutomationTag({ need }: { need: LiveNeed }): JSX.Element | null {
  return isAutomated(need) ? (
    <>
      {" "}
      <span class="tag">Automation is handling this</span>
    </>
  ) : null;
}

/** For a fault of several nodes: it shows their names in the body. */
export function NodesButton({ need }: { need: LiveNeed }): JSX.Element | null {
  const key = rowKey(need);
  const isOpen = openRow.value === key;
  return need.nodes === undefined ? null : (
    <>
      <button
        type="button"
        class="nodes-button"
        aria-expanded={isOpen}
        onClick={() => {
          openRow.value = isOpen ? "" : key;
        }}
      >
        {counted(need.nodes.length, "node")}
      </button>{" "}
    </>
  );
}

/** What a fault costs, what to do, who knows of it, and the buttons. */
export function NeedBody({ need, isBrief }: { need: LiveNeed; isBrief?: boolean }): JSX.Element {
  const { node, nodes = [], shared, fault, handled, drains } = need;
  const of = node === null ? nodes : [node];
  const job = jobOfSubject(fault.subject ?? "");
  // With a drain, the button stays in place after an undrain, until the server reports the new state.
  const canDrain = need.canDrain || drains.length > 0;
  const otherSteps = need.steps.filter(({ type }) => type === "repair" || type === "validate");
  return (
    <div class="body">
      {nodes.length > 0 && (isBrief || openRow.value === rowKey(need)) && (
        <div class="node-names">
          {nodes.map((name) => (
            <a key={name} href={nodeLink(name)}>
              {name}
            </a>
          ))}
          <p class="dim">Nodes that are affected later raise a new alert.</p>
        </div>
      )}
      <p>
        {shared !== undefined && `Common label: ${shared}. `}
        {!isBrief && <Cost need={need} />}
      </p>
      <DrainedText nodes={of} drains={drains} schedulable={need.schedulable} />
      <p class="dim">{[fault.user && `User: ${fault.user}`, fault.evidence].filter(Boolean).join(" · ")}</p>
      <p>{`${recurrenceText(need)} ${need.condition?.text ?? ""} ${need.automation?.text ?? ""}`.trim()}</p>
      {handled === null ? <ToDo need={need} /> : <p>{handledText(handled)}</p>}
      <Also need={need} />
      {(need.told !== undefined || need.untold === "not_sent") && (
        <p class="dim">
          <Told need={need} />
        </p>
      )}
      <div class="acts">
        <Answers need={need} />
        {job !== null && (
          <a class="button main" href={jobLink(job)}>
            View job
          </a>
        )}
        {fault.kind === "messages_not_taken" && (
          <a class="button main" href={link(["messages"])}>
            Fix receiver
          </a>
        )}
        <DrainButtons nodes={of} drains={drains} canDrain={canDrain} />
        {otherSteps.map((step) => (
          <StepButton key={step.type} step={step} />
        ))}
      </div>
    </div>
  );
}

export function Age({ need: { since, phase, fault } }: { need: LiveNeed }): JSX.Element {
  return (
    <time class="dim" title={timeText(since)}>
      {phase === "new" && fault.severity !== "info" && "new, "}
      {phase !== "back" && span(since, dataTime.value)}
    </time>
  );
}

function Cost({ need }: { need: LiveNeed }): JSX.Element {
  return <>{costText(need, dataTime.value)}</>;
}

export function Told({ need }: { need: LiveNeed }): JSX.Element {
  const { untold } = need;
  return (
    <>
      {untold === undefined
        ? deliveryText(need, dataTime.value)
        : `No notification ${need.phase === "new" ? "will be" : "was"} delivered. ${whyUntold[untold]}`}
    </>
  );
}

/** Buttons to acknowledge and to silence it, and the way to its runbook. */
export function Answers({ need }: { need: LiveNeed }): JSX.Element {
  const { node, nodes = [], shared, fault, alerts, handled } = need;
  const { kind, summary, severity } = fault;
  return (
    <>
      {alerts.length > 0 && (
        <RespondButtons
          to={{ alerts, node, nodes, shared, kind, subject: need.fault.subject, summary }}
          isHandled={handled?.how === "acknowledged"}
        />
      )}
      {severity !== "info" && (
        <a class="button" href={runbookLink(kind)}>
          Runbook
        </a>
      )}
    </>
  );
}

/** The steps up to the next one, its command, and the rest. */
function ToDo({ need }: { need: LiveNeed }): JSX.Element {
  const steps = briefSteps(need.steps);
  const place = steps.findIndex(({ isNext, command }) => isNext && command !== null);
  const command = steps[place]?.command ?? null;
  const [first = "", rest = ""] = [steps.slice(0, place + 1), steps.slice(place + 1)].map(textBesideCommand);
  return (
    <div class="todo">
      {first !== "" && (
        <p>
          <Advice text={first} />
        </p>
      )}
      {command !== null && <CommandLine command={command} />}
      {rest !== "" && (
        <p class={first === "" ? "" : "dim"}>
          <Advice text={rest} />
        </p>
      )}
    </div>
  );
}

/** The other faults of the node, each with what to do. */
function Also({ need: { node, others, also } }: { need: LiveNeed }): JSX.Element | null {
  if (others.length === 0) return null;
  const rest = others.slice(also.length).join("; ");
  return (
    <ul class="also" aria-label="Other faults">
      {also.map(({ severity, summary, action }) => (
        <li key={summary}>
          <Sign tone={severity === "info" ? "unknown" : severity} /> {summary.replace(/\.?$/, ".")}{" "}
          <span class="dim">
            <Advice text={action} />
          </span>
        </li>
      ))}
      {rest !== "" && <li>and {node === null ? rest : <a href={nodeLink(node)}>{rest}</a>}</li>}
    </ul>
  );
}

export function handledText({ how, by, reason, until }: NonNullable<LiveNeed["handled"]>): string {
  const end = until === null ? "" : ` until ${timeText(until)}`;
  return `${capitalized(how)}${by === "" ? "" : ` by ${by}`}${end}${reason === "" ? "" : `: ${reason}`}`;
}
