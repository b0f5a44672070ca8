import {
  figureText,
  jobFaultText,
  jobState,
  partialExitText,
  restartText,
  slowdownText,
  stalledRankText,
} from "@ringrift/presentation/internal";
import type { JobList, JobRow } from "@ringrift/protocol";
import { type JobNode, jobText, jobUser } from "@ringrift/protocol/internal";
import { age, columnTable, megabytes, signed, table } from "./table.ts";
import { unknownNodesText } from "./unknown-nodes.ts";

/** The screen of `ringrift jobs`: one line a job, as they came; `more` were left out. */
export function jobsScreen({ jobs, unknownNodes, timestamp }: JobList, more = 0): string {
  const blocks = [
    jobs.length === 0
      ? "No jobs found."
      : columnTable<JobRow>(
          [
            { heading: "JOB", cell: jobText },
            {
              heading: "NAME",
              cell: (job) => (job.kind === "slurm" && job.name !== "" ? job.name : job.command),
              spare: 1,
            },
            { heading: "USER", cell: (job) => jobUser(job) ?? "?", spare: 4 },
            {
              heading: "STATE",
              cell: (job) => {
                const { tone, text } = jobState(job);
                return signed(tone, text);
              },
            },
            { heading: "STEP", cell: ({ progress }) => String(progress?.step ?? "") },
            { heading: "STEPS/MIN", cell: ({ progress }) => figureText(progress?.stepsPerMinute ?? null) },
            { heading: "LOSS", cell: ({ progress }) => figureText(progress?.loss ?? null), spare: 3 },
            ...(jobs.some(({ progress }) => progress?.log)
              ? [{ heading: "FROM LOG", cell: (job: JobRow) => logAge(job, timestamp) }]
              : []),
            { heading: "GPUS", cell: ({ gpus }) => String(gpus) },
            {
              heading: "MEMORY",
              cell: ({ memoryBytes }) => (memoryBytes === null ? "" : megabytes(memoryBytes)),
              spare: 6,
            },
            { heading: "NODES", cell: ({ nodes }) => nodesText(nodes), spare: 2 },
            { heading: "STARTED", cell: (job) => startText(job, timestamp), spare: 5 },
            { heading: "REASON", cell: whyText },
          ],
          jobs,
        ),
  ];
  if (more > 0) blocks.push(`and ${more} more`);
  if (unknownNodes.length > 0) blocks.push(unknownNodesText("jobs", unknownNodes));
  return blocks.join("\n\n");
}

/** The screen of `ringrift job ID`: the job, then each of its nodes, the worst first. */
export function jobScreen(job: JobRow, timestamp: number): string {
  const name = job.kind === "slurm" && job.name !== "" ? ` (${job.name})` : "";
  return [
    `${jobText(job)}${name}, user ${jobUser(job) ?? "unknown"}, ${job.gpus} ${job.gpus === 1 ? "GPU" : "GPUs"}, started ${startText(job, timestamp)}`,
    jobNodesTable(job),
  ].join("\n\n");
}

export function jobNodesTable(job: JobRow): string {
  return table(
    ["NODE", "STATE", "GPUS", "MEMORY", "REASON"],
    job.nodes.map((on) => [
      on.node,
      stateOn(on, job),
      String(on.gpus),
      on.memoryBytes === null ? "" : megabytes(on.memoryBytes),
      jobFaultText(on),
    ]),
  );
}

function stateOn(on: JobNode, job: JobRow): string {
  const { tone, text } = jobState({ ...job, nodes: [on] });
  return signed(tone, on.endedAt !== null && job.endedAt === null ? "exited" : text);
}

function nodesText(nodes: readonly JobNode[]): string {
  const [first = "", ...others] = nodes.map(({ node }) => node);
  return others.length === 0 ? first : `${first} and ${others.length} more`;
}

function logAge({ progress }: JobRow, timestamp: number): string {
  if (progress?.log === undefined) return "";
  const at = progress.stepAt ?? progress.log.lossAt;
  return at === null ? "?" : age(Math.max(0, timestamp - at));
}

function startText({ startedAt }: JobRow, timestamp: number): string {
  return startedAt === null ? "?" : age(Math.max(0, timestamp - startedAt));
}

/** Which rank holds it up, and what is wrong with its nodes. */
function whyText(job: JobRow): string {
  const { nodes, progress } = job;
  const held = progress?.heldUpBy ?? null;
  const rank = held === null ? (progress?.work ?? "") : stalledRankText(held);
  return [restartText(job), partialExitText(job), rank, slowdownText(progress), job.why ?? faultsText(nodes)]
    .filter((text) => text !== "")
    .join("; ");
}

function faultsText(nodes: readonly JobNode[]): string {
  const [worst, ...others] = nodes.filter(({ fault }) => fault !== null);
  if (worst === undefined) return "";
  const more = others.length === 0 ? "" : `, and ${others.length} more with a fault`;
  return `${worst.node}: ${jobFaultText(worst)}${more}`;
}
