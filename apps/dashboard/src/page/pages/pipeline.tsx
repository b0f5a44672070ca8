import { figureText } from "@ringrift/presentation/internal";
import type { PipelineAnswer, StatusStage } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { nodeLink } from "../address.ts";
import { useAnswer } from "../ask.ts";
import { State } from "../sign.tsx";
import { type Column, Table } from "../table.tsx";
import { span } from "../words.ts";
import { Page } from "./page.tsx";

function figureWithAge(figure: StatusStage["loss"]): JSX.Element | string {
  if (figure === undefined) return "";
  return (
    <>
      {figureText(figure.value)} <span class="dim">{span(0, figure.ageSeconds)} ago</span>
    </>
  );
}

const columns: readonly Column<StatusStage>[] = [
  { name: "Stage", value: ({ stage }) => stage, choice: true },
  { name: "Node", value: ({ node }) => node, show: ({ node }) => <a href={nodeLink(node)}>{node}</a> },
  { name: "State", value: ({ state }) => state, show: ({ state }) => <State state={state} />, choice: true },
  {
    name: "Last signal",
    value: ({ ageSeconds }) => ageSeconds ?? Number.POSITIVE_INFINITY,
    show: ({ ageSeconds }) => (ageSeconds == null ? "never" : `${span(0, ageSeconds)} ago`),
  },
  {
    name: "Timeout",
    value: ({ limitSeconds }) => limitSeconds ?? null,
    show: ({ limitSeconds }) => (limitSeconds === undefined ? "unknown" : span(0, limitSeconds)),
  },
  { name: "Source", value: ({ source }) => source ?? null },
  { name: "Step", value: ({ step }) => step?.value ?? null, show: ({ step }) => figureWithAge(step) },
  { name: "Loss", value: ({ loss }) => loss?.value ?? null, show: ({ loss }) => figureWithAge(loss) },
  {
    name: "Reason",
    isText: true,
    value: ({ reason, failure }) => `${reason} ${failure?.text ?? ""}`,
    show: ({ reason, failure }) => (
      <>
        {reason}
        {failure !== undefined && (
          <div>
            Failed {span(0, failure.ageSeconds)} ago{failure.text !== "" && `: ${failure.text}`}
          </div>
        )}
      </>
    ),
  },
];

/** Whether training may run, and how old the last signal of each stage is. */
export function PipelinePage(): JSX.Element {
  const answer = useAnswer<PipelineAnswer>("v1/pipeline", 3);
  const { state, known, text, stages = [] } = answer.value ?? {};
  return (
    <Page title="Pipeline" answer={answer}>
      <p class={state === "paused" ? "critical" : ""}>
        {state === "paused" ? text : "The training gate is open."}
        {known === false && " No leader has evaluated it for 1 minute."}
      </p>
      <Table
        label="stages"
        columns={columns}
        rows={stages}
        keyOf={({ node, stage }) => `${node} ${stage}`}
        empty="No stages have reported yet."
      />
    </Page>
  );
}
