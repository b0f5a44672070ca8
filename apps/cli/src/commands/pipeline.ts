import { figureText } from "@ringrift/presentation/internal";
import {
  durationText,
  type PipelineAnswer,
  pipelineAnswerSchema,
  type StatusStage,
} from "@ringrift/protocol/internal";
import type { Command } from "commander";
import { getAnswer } from "../ask/client.ts";
import { type CommandLine, examples } from "../command-line.ts";
import { age, columnTable, stateWord } from "../screens/table.ts";

export function addPipeline(program: Command, line: CommandLine): void {
  program
    .command("pipeline")
    .description("Show the training gate and pipeline stages")
    .addHelpText("after", examples("ringrift pipeline --json"))
    .action(async () => {
      const { value } = await line.ask((server) => getAnswer("/v1/pipeline", pipelineAnswerSchema, server));
      line.print({ json: value, screen: pipelineScreen(value) });
    });
}

function pipelineScreen({ state, known, text, stages }: PipelineAnswer): string {
  const unknown =
    "Training is allowed by default: no gate decision for 1 minute (no leader or no reachable server).";
  const answer = !known ? unknown : state === "running" ? "Training is allowed." : text;
  if (stages.length === 0) return answer;
  const table = columnTable(
    [
      { heading: "STAGE", cell: ({ stage }) => stage },
      { heading: "NODE", cell: ({ node }) => node },
      { heading: "STATE", cell: (stage) => stateWord(stage.state) },
      { heading: "LAST SIGNAL", cell: ({ ageSeconds = null }) => age(ageSeconds) },
      { heading: "LIMIT", cell: ({ limitSeconds }) => (limitSeconds ? durationText(limitSeconds) : "") },
      { heading: "SOURCE", cell: ({ source = "" }) => source, spare: 1 },
      ...(stages.some(({ step, loss }) => step ?? loss) ? figureColumns : []),
      { heading: "REASON", cell: whyText },
    ],
    stages,
  );
  return `${answer}\n\n${table}`;
}

const figureColumns = [
  { heading: "STEP", cell: ({ step }: StatusStage) => figureWithAge(step) },
  { heading: "LOSS", cell: ({ loss }: StatusStage) => figureWithAge(loss) },
];

function figureWithAge(figure: StatusStage["loss"]): string {
  return figure === undefined ? "" : `${figureText(figure.value)} (${age(figure.ageSeconds)})`;
}

function whyText({ reason, failure }: StatusStage): string {
  const failed = failure === undefined ? "" : `failed ${age(failure.ageSeconds)}: ${failure.text}`;
  return [reason, failed.replace(/: $/, "")].filter((text) => text !== "").join("\n");
}
