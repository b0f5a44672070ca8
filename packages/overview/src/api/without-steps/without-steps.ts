// core: pure
import type { RunningJob } from "@ringrift/jobs";
import { gpusShowHang } from "@ringrift/jobs/internal";
import {
  type JobDetail,
  type JobRow,
  jobFaultText,
  type LiveHost,
  stateText,
  stateTone,
} from "@ringrift/protocol";
import { fetchModule, watchLines } from "../first-run/next-steps.ts";
import { liveHost, modelText } from "../live/live-host.ts";
import { agreeing, counted, gpusText, isIdle, type JobGpu, type JobPart } from "./job-parts.ts";

type WithoutSteps = NonNullable<JobDetail["withoutSteps"]>;
type Known = WithoutSteps["known"];

const mostHosts = 4;
const mostNamed = 3;
/** Loads in percent that differ by no more are even. */
const evenSpread = 20;

/** What is known of a job that reports no steps, and how it can report them. */
export function composeWithoutSteps(
  row: JobRow,
  job: RunningJob | undefined,
  parts: readonly JobPart[],
  wallSeconds: number,
): WithoutSteps {
  const gpus = parts.flatMap((part) => part.gpus);
  const ordered = oddFirst(parts);
  return {
    known: [
      ...ofNodes(parts),
      ...ofLoad(
        gpus,
        parts.every(({ isSilent, endedAt }) => !isSilent && endedAt === null),
      ),
      ...ofSharing(gpus),
      ofAlert(job),
    ],
    hosts: ordered.slice(0, mostHosts).map((part) => hostOf(part, wallSeconds)),
    moreHosts: Math.max(0, ordered.length - mostHosts),
    setup: setupOf(row, parts),
  };
}

/** @param areAll False where the GPUs of a node are missing. */
function ofLoad(gpus: readonly JobGpu[], areAll: boolean): Known {
  const measured = gpus.filter(({ use }) => use !== null).sort((a, b) => (a.use ?? 0) - (b.use ?? 0));
  const blind = gpus.filter(({ use, lostAt }) => use === null && lostAt === null);
  const unknown: Known =
    blind.length === 0 ? [] : [{ tone: "unknown", text: `Utilization of ${gpusText(blind)} is unknown.` }];
  const [least] = measured;
  if (least === undefined) return unknown;
  const [low, high] = [least.use ?? 0, measured.at(-1)?.use ?? 0];
  const range = low === high ? `${low}%` : `${low} to ${high}%`;
  const several = `${areAll && measured.length === gpus.length ? "All" : "The other"} ${measured.length} GPUs are`;
  const load = `${agreeing(measured, `${gpusText(measured)} is`, high - low > evenSpread ? `${measured.length} GPUs are` : several)} at ${range}.`;
  const waiting = measured.filter(({ waits }) => waits);
  const remarks = [
    ...(high - low > evenSpread ? [`${gpusText([least])} has the lowest utilization.`] : []),
    ...(waiting.length > 0
      ? [
          `${gpusText(waiting)} ${agreeing(waiting, "has", "have")} low power draw, which suggests busy-waiting.`,
        ]
      : []),
  ];
  const tone = remarks.length === 0 && !isIdle(least) ? "ok" : "unknown";
  return [...unknown, { tone, text: [load, ...remarks].join(" ") }];
}

function ofSharing(gpus: readonly JobGpu[]): Known {
  const shared = gpus.filter(({ jobs }) => (jobs?.length ?? 0) > 1);
  if (shared.length === 0) return [];
  return [
    { tone: "unknown", text: `Other jobs share ${gpusText(shared)}, so the metrics include their usage.` },
  ];
}

function ofNodes(parts: readonly JobPart[]): Known {
  const odd = parts.filter(isUnwell);
  if (odd.length === 0) {
    const who = agreeing(parts, `${parts[0]?.node.id} has no`, `None of the job's ${parts.length} nodes has`);
    return [{ tone: "ok", text: `${who} active faults.` }];
  }
  const named: Known = odd.slice(0, mostNamed).map((part) => {
    const { node, fault, isSilent } = part;
    if (fault !== null)
      return {
        tone: fault.severity === "info" ? "unknown" : fault.severity,
        text: `${node.id}: ${jobFaultText(part)}.`,
      };
    const state = isSilent ? "is not reporting" : `is ${stateText(node.state)}`;
    return { tone: "unknown", text: `${node.id} ${state}.` };
  });
  const more = odd.length - named.length;
  if (more === 0) return named;
  return [
    ...named,
    { tone: "unknown", text: `And ${counted(more, "more node")} with a fault or without data.` },
  ];
}

function isUnwell({ node, fault, isSilent }: JobPart): boolean {
  return fault !== null || isSilent || stateTone(node.state) !== "ok";
}

function ofAlert(job: RunningJob | undefined): Known[number] {
  const alive = job?.run.ranks.filter(({ process, isHeard }) => process !== "ended" && isHeard) ?? [];
  const text =
    job !== undefined && gpusShowHang(job.run, alive)
      ? "An alert fires if one GPU and its process are idle for 3 minutes while the others are fully utilized, or if all GPUs busy-wait at low power. Detecting other hangs requires ringrift.py."
      : "Hang detection for this job requires ringrift.py.";
  return { tone: "unknown", text };
}

/** Those with GPUs: first with a lost or an idle one, then with a fault, then with an unusual load. Small changes of load keep the order. */
function oddFirst(parts: readonly JobPart[]): readonly JobPart[] {
  const uses = parts.flatMap(({ gpus }) => gpus.flatMap(({ use }) => use ?? [])).sort((a, b) => a - b);
  const usual = uses[Math.floor(uses.length / 2)] ?? 0;
  const isOdd = ({ use }: JobGpu): boolean => use === null || Math.abs(use - usual) > evenSpread;
  const placeOf = (part: JobPart): number => {
    if (part.gpus.some(({ lostAt }) => lostAt !== null)) return 0;
    if (part.gpus.some((gpu) => isIdle(gpu) && isOdd(gpu))) return 1;
    return isUnwell(part) ? 2 : part.gpus.some(isOdd) ? 3 : 4;
  };
  return parts
    .filter(({ gpus }) => gpus.length > 0)
    .map((part) => ({ part, place: placeOf(part) }))
    .sort((a, b) => a.place - b.place)
    .map(({ part }) => part);
}

function hostOf({ node, gpus }: JobPart, wallSeconds: number): LiveHost {
  const own = (node.gpus ?? []).filter((gpu) => gpus.some(({ busId }) => busId === gpu.busId));
  return {
    ...liveHost(node, wallSeconds),
    model: modelText(own),
    gpus: gpus.map(({ node: _, waits: __, ...gpu }) => gpu),
  };
}

function setupOf({ kind }: JobRow, parts: readonly JobPart[]): WithoutSteps["setup"] {
  const node = (parts.find((part) => !isUnwell(part)) ?? parts[0])?.node;
  const folder = "/run/ringrift/runs";
  const mounts: Partial<Record<JobRow["kind"], WithoutSteps["setup"]>> = {
    container: [
      { text: "Mount this host directory in the container.", command: `--volume ${folder}:${folder}` },
    ],
    kubernetes: [
      {
        text: "Add this host directory to each pod's `volumes`.",
        command: `- { name: ringrift, hostPath: { path: ${folder} } }`,
      },
      {
        text: "Add it to the container's `volumeMounts`.",
        command: `- { name: ringrift, mountPath: ${folder} }`,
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
