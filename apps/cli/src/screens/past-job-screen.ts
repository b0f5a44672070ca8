import { endedJobState, figureText, restartText } from "@ringrift/presentation/internal";
import type { PastJob, PastJobList } from "@ringrift/protocol";
import { counted, durationText, type JobDiagnosis, jobText, jobUser } from "@ringrift/protocol/internal";
import { adviceText, nameText } from "./job-screen.ts";
import { age, columnTable, dateTime, signed, wrap } from "./table.ts";

/** The screen of `ringrift job ID` for a job that has ended. */
export function pastJobScreen(job: PastJob, now: number, wasRequeued: boolean = false): string {
  const { startedAt, endedAt, nodes, gpus, why, step, loss, checkpoint, lostGpuHours } = job;
  const { tone, text: state } = endedJobState(job);
  const ran = startedAt === null ? "" : `, after ${durationText(Math.max(0, endedAt - startedAt))}`;
  const lines = [
    signed(
      tone,
      `${nameText(job)} ${state} ${age(Math.max(0, now - endedAt))} (${dateTime(endedAt)})${ran}${wasRequeued ? ", and was requeued" : ""}`,
    ),
    why === "" && job.outcome === undefined ? "Exit status unknown." : why,
    `user ${jobUser(job) ?? "unknown"}, ${counted(gpus, "GPU")} on ${nodes.join(", ")}`,
    [
      ...(job.restarts ? [restartText(job)] : []),
      ...(step === null
        ? []
        : [`last step ${step}${job.log?.epoch == null ? "" : ` of epoch ${job.log.epoch}`}`]),
      ...(loss === null ? [] : [`loss ${figureText(loss)}`]),
      ...(checkpoint === null
        ? []
        : [`last checkpoint at step ${checkpoint.step}, ${dateTime(checkpoint.at)}`]),
      ...(lostGpuHours === null ? [] : [`${figureText(lostGpuHours)} GPU-hours lost`]),
    ].join(", ") + (job.log === undefined ? "" : " (from log)"),
  ];
  const head = lines.filter((text) => text !== "").map((text, at) => wrap(text, at === 0 ? 0 : 2));
  return [head.join("\n"), ...(job.diagnosis === undefined ? [] : diagnosisBlocks(job.diagnosis))].join(
    "\n\n",
  );
}

function diagnosisBlocks({
  verdict,
  summary,
  rank,
  node,
  evidence,
  advice,
}: JobDiagnosis): readonly string[] {
  const facts = [
    `Verdict: ${verdict}`,
    `Cause: ${summary}`,
    `First failing rank: ${rank === null ? "not identified" : `${rank}${node === null ? "" : ` on ${node}`}`}`,
  ];
  return [
    facts.map((text) => wrap(text, 0)).join("\n"),
    ...(evidence.length === 0 ? [] : [["Evidence:", ...evidence.map((text) => wrap(text, 2))].join("\n")]),
    ...(advice.length === 0 ? [] : [adviceText(advice, "$ ")]),
  ];
}

/** The screen of `ringrift jobs --ended`. */
export function pastJobsScreen(
  jobs: readonly PastJob[],
  now: number,
  { truncated, recordedSince }: Partial<Pick<PastJobList, "truncated" | "recordedSince">> = {},
): string {
  if (jobs.length === 0) {
    if (truncated) return "No ended jobs were found in the available history.";
    return recordedSince === undefined
      ? "No jobs ended in the last 30 days."
      : `No jobs ended since records began at ${dateTime(recordedSince)}.`;
  }
  return columnTable<PastJob>(
    [
      { heading: "JOB", cell: jobText },
      { heading: "NAME", cell: ({ kind, name }) => (kind === "slurm" ? name : ""), spare: 1 },
      { heading: "USER", cell: (job) => jobUser(job) ?? "?", spare: 3 },
      {
        heading: "STATE",
        cell: (job) => signed(endedJobState(job).tone, endedJobState(job).text),
      },
      { heading: "VERDICT", cell: ({ diagnosis }) => diagnosis?.verdict ?? "" },
      { heading: "ENDED", cell: ({ endedAt }) => age(Math.max(0, now - endedAt)) },
      ...(jobs.some(({ restarts }) => restarts)
        ? [{ heading: "RESTARTS", cell: ({ restarts }: PastJob) => String(restarts ?? 0) }]
        : []),
      { heading: "GPUS", cell: ({ gpus }) => String(gpus) },
      { heading: "STEP", cell: ({ step }) => figureText(step) },
      {
        heading: "CHECKPOINT",
        cell: ({ checkpoint }) => (checkpoint === null ? "" : `step ${checkpoint.step}`),
        spare: 2,
      },
      {
        heading: "GPU-HOURS LOST",
        cell: ({ failed, lostGpuHours }) => figureText(lostGpuHours ?? (failed ? "unknown" : null)),
        spare: 2,
      },
      { heading: "REASON", cell: ({ why }) => why },
    ],
    jobs,
  );
}
