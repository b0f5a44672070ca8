// core: pure
import type { RunningJob } from "@ringrift/jobs";
import { gpusShowHang } from "@ringrift/jobs/internal";
import { jobFaultText, stateText, stateTone } from "@ringrift/presentation/internal";
import type { JobDetail, JobRow } from "@ringrift/protocol";
import { counted, type LiveHost } from "@ringrift/protocol/internal";
import { fetchModule, watchLines } from "../first-run/next-steps.ts";
import { liveHost, modelText } from "../live/live-host.ts";
import { gpusText, isIdle, type JobGpu, type JobPart, plural } from "./job-parts.ts";

type WithoutSteps = NonNullable<JobDetail["withoutSteps"]>;
type Known = WithoutSteps["known"];

const maxHosts = 4;
const maxNamed = 3;
/** Utilization is considered balanced within this many percentage points. */
const balancedSpread = 20;

const noLogTexts: Readonly<Record<NonNullable<WithoutSteps["noLogReason"]>, string>> = {
  no_step:
    "the files that the agent follows show no training step yet. Check that the steps go to a file, and set PYTHONUNBUFFERED=1",
  independent: "its processes may be separate trainings, because they share no MASTER_ADDR or process group",
  shared: "another job or job step has written to the same file",
  unreadable: "the agent cannot read the file with the job's permissions",
  disabled: "reading it is disabled (readJobOutput)",
  no_file: "it goes to a terminal, a pipe or a node without a rank, or the agent lacks CAP_SYS_PTRACE",
};

/** What is known about a job that reports no steps, and how to instrument it. */
export function composeWithoutSteps(
  row: JobRow,
  job: RunningJob | undefined,
  parts: readonly JobPart[],
  wallSeconds: number,
): WithoutSteps {
  const gpus = parts.flatMap((part) => part.gpus);
  const ordered = outliersFirst(parts);
  const noLogReason = row.progress?.log === undefined ? job?.run.noLogReason : undefined;
  const why = noLogReason && `No progress from the job's output: ${noLogTexts[noLogReason]}.`;
  return {
    noLogReason,
    known: [
      ...nodeFindings(parts),
      ...utilizationFindings(
        gpus,
        parts.every(({ isSilent, endedAt }) => !isSilent && endedAt === null),
      ),
      ...sharingFindings(gpus),
      ...(why ? [{ tone: "unknown", text: why } as const] : []),
      hangDetectionFinding(job),
    ],
    hosts: ordered.slice(0, maxHosts).map((part) => hostOf(part, wallSeconds)),
    moreHosts: Math.max(0, ordered.length - maxHosts),
    setup: setupOf(row, parts),
  };
}

/** @param isComplete False if the GPUs of a node are missing. */
function utilizationFindings(gpus: readonly JobGpu[], isComplete: boolean): Known {
  const measured = gpus.filter(({ use }) => use !== null).sort((a, b) => (a.use ?? 0) - (b.use ?? 0));
  const noData = gpus.filter(({ use, lostAt }) => use === null && lostAt === null);
  const unknown: Known =
    noData.length === 0 ? [] : [{ tone: "unknown", text: `Utilization of ${gpusText(noData)} is unknown.` }];
  const [least] = measured;
  if (least === undefined) return unknown;
  const [low, high] = [least.use ?? 0, measured.at(-1)?.use ?? 0];
  const range = low === high ? `${low}%` : `${low} to ${high}%`;
  const several = `${isComplete && measured.length === gpus.length ? "All" : "The other"} ${measured.length} GPUs are`;
  const utilization = `${plural(measured, `${gpusText(measured)} is`, high - low > balancedSpread ? `${measured.length} GPUs are` : several)} at ${range}.`;
  const waiting = measured.filter(({ isBusyWaiting }) => isBusyWaiting);
  const remarks = [
    ...(high - low > balancedSpread ? [`${gpusText([least])} has the lowest utilization.`] : []),
    ...(waiting.length > 0
      ? [
          `${gpusText(waiting)} ${plural(waiting, "has", "have")} low power draw, which suggests busy-waiting.`,
        ]
      : []),
  ];
  const tone = remarks.length === 0 && !isIdle(least) ? "ok" : "unknown";
  return [...unknown, { tone, text: [utilization, ...remarks].join(" ") }];
}

function sharingFindings(gpus: readonly JobGpu[]): Known {
  const shared = gpus.filter(({ jobs }) => (jobs?.length ?? 0) > 1);
  if (shared.length === 0) return [];
  return [
    { tone: "unknown", text: `Other jobs share ${gpusText(shared)}, so the metrics include their usage.` },
  ];
}

function nodeFindings(parts: readonly JobPart[]): Known {
  const affected = parts.filter(hasProblem);
  if (affected.length === 0) {
    const who = plural(parts, `${parts[0]?.node.id} has no`, `None of the job's ${parts.length} nodes has`);
    return [{ tone: "ok", text: `${who} active faults.` }];
  }
  const named: Known = affected.slice(0, maxNamed).map((part) => {
    const { node, fault, isSilent } = part;
    if (fault !== null)
      return {
        tone: fault.severity === "info" ? "unknown" : fault.severity,
        text: `${node.id}: ${jobFaultText(part)}.`,
      };
    const state = isSilent ? "is not reporting" : `is ${stateText(node.state)}`;
    return { tone: "unknown", text: `${node.id} ${state}.` };
  });
  const more = affected.length - named.length;
  if (more === 0) return named;
  return [
    ...named,
    { tone: "unknown", text: `And ${counted(more, "more node")} with a fault or without data.` },
  ];
}

function hasProblem({ node, fault, isSilent }: JobPart): boolean {
  return fault !== null || isSilent || stateTone(node.state) !== "ok";
}

function hangDetectionFinding(job: RunningJob | undefined): Known[number] {
  const alive = job?.run.ranks.filter(({ process, isHeard }) => process !== "ended" && isHeard) ?? [];
  const text =
    job !== undefined && gpusShowHang(job.run, alive)
      ? "An alert fires if one GPU and its process are idle for 3 minutes while the others are fully utilized, or if all GPUs busy-wait at low power. Detecting other hangs requires ringrift.py."
      : "Hang detection for this job requires ringrift.py.";
  return { tone: "unknown", text };
}

/** Sorts the nodes with GPUs: lost GPU, idle GPU, fault, unusual utilization. Stable under small changes. */
function outliersFirst(parts: readonly JobPart[]): readonly JobPart[] {
  const uses = parts.flatMap(({ gpus }) => gpus.flatMap(({ use }) => use ?? [])).sort((a, b) => a - b);
  const median = uses[Math.floor(uses.length / 2)] ?? 0;
  const isOutlier = ({ use }: JobGpu): boolean => use === null || Math.abs(use - median) > balancedSpread;
  const priorityOf = (part: JobPart): number => {
    if (part.gpus.some(({ lostAt }) => lostAt !== null)) return 0;
    if (part.gpus.some((gpu) => isIdle(gpu) && isOutlier(gpu))) return 1;
    return hasProblem(part) ? 2 : part.gpus.some(isOutlier) ? 3 : 4;
  };
  return parts
    .filter(({ gpus }) => gpus.length > 0)
    .map((part) => ({ part, priority: priorityOf(part) }))
    .sort((a, b) => a.priority - b.priority)
    .map(({ part }) => part);
}

function hostOf({ node, gpus }: JobPart, wallSeconds: number): LiveHost {
  const own = (node.gpus ?? []).filter((gpu) => gpus.some(({ busId }) => busId === gpu.busId));
  return {
    ...liveHost(node, wallSeconds),
    model: modelText(own),
    gpus: gpus.map(({ node: _, isBusyWaiting: __, ...gpu }) => gpu),
  };
}

function setupOf({ kind }: JobRow, parts: readonly JobPart[]): WithoutSteps["setup"] {
  const node = (parts.find((part) => !hasProblem(part)) ?? parts[0])?.node;
  const directory = "/run/ringrift/runs";
  const mount = `mount the host's ${directory}. If the script already uses ringrift.py, only this is missing.`;
  const mounts: Partial<Record<JobRow["kind"], WithoutSteps["setup"]>> = {
    slurm: [{ text: `In a container, also ${mount}`, command: null }],
    container: [{ text: `Also ${mount}`, command: `--volume ${directory}:${directory}` }],
    kubernetes: [
      {
        text: "Add this host directory to each pod's `volumes`, even if the script already uses ringrift.py.",
        command: `- { name: ringrift, hostPath: { path: ${directory} } }`,
      },
      {
        text: "Add it to the container's `volumeMounts`.",
        command: `- { name: ringrift, mountPath: ${directory} }`,
      },
    ],
  };
  return [
    {
      text: `On ${node?.id}, download this file to your script's directory.`,
      command: fetchModule(node?.endpoint?.host, node?.endpoint?.port),
    },
    { text: "Import it at the top of the script.", command: watchLines[0] },
    { text: "Wrap the data loader in your training loop.", command: watchLines[1] },
    ...(mounts[kind] ?? []),
    {
      text: "Restart the job when convenient. It will then report its steps, and a hang will show the stalled rank.",
      command: null,
    },
  ];
}
