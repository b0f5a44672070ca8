// core: pure

import { isGpuBusy } from "@ringrift/cluster-monitor/internal";
import type { OwnHost } from "@ringrift/cluster-state/internal";
import { jobKey } from "@ringrift/jobs";
import type { JobCurves } from "@ringrift/jobs/internal";
import {
  jobState,
  needsAttention,
  setupNote,
  trainingTone,
  unmonitoredSources,
} from "@ringrift/presentation/internal";
import type { AlertRow, GpuStatus, JobRow, LiveHome, NodeHealth } from "@ringrift/protocol";
import { type LiveJob, naturalOrder } from "@ringrift/protocol/internal";
import { homeSteps } from "../first-run/next-steps.ts";
import { liveHost } from "./live-host.ts";
import { isSilent } from "./live-node.ts";

/** Larger clusters are shown as a map. */
const maxHosts = 6;
/** Enough for a separate job on every GPU of `maxHosts` nodes, with headroom. */
const maxHostJobs = 128;
const maxFleetJobs = 6;
const maxNodes = 8;

export interface ChartSource {
  readonly curves: Pick<JobCurves, "points" | "checkpoints" | "hasSeenSteps">;
  /** The offset of the host's clock from the clock of the chart data. */
  readonly aheadSeconds: number;
}

export interface HomeFacts extends ChartSource {
  /** Every agent that is not retired. */
  readonly nodes: readonly NodeHealth[];
  readonly jobs: readonly JobRow[];
  readonly alerts: readonly AlertRow[];
  readonly ownHost: OwnHost;
  readonly hasReceivers: boolean;
  readonly wallSeconds: number;
}

/** The home page's content other than faults: the nodes of a small cluster, jobs and next steps. */
export function composeLiveHome(facts: HomeFacts): LiveHome {
  const { nodes, wallSeconds } = facts;
  const isSmall = nodes.length <= maxHosts;
  const running = facts.jobs
    .filter(({ endedAt }) => endedAt === null)
    .sort(
      (a, b) =>
        Number(isStalled(b)) - Number(isStalled(a)) ||
        Number(trainingTone(b.progress) === "warning") - Number(trainingTone(a.progress) === "warning"),
    );
  return {
    hosts: isSmall
      ? nodes.toSorted((a, b) => naturalOrder(a.id, b.id)).map((node) => liveHost(node, wallSeconds))
      : null,
    jobs: running.slice(0, isSmall ? maxHostJobs : maxFleetJobs).map((job) => liveJob(job, facts)),
    runningJobs: running.length,
    gpus: gpuTotals(nodes),
    steps: homeSteps({ ...facts, hasSteps: facts.curves.hasSeenSteps }),
    alerts: facts.alerts.filter(needsAttention).length,
    hasPipeline: nodes.some(
      ({ stages, circuits, gateAsked }) => stages.length + circuits.length > 0 || gateAsked,
    ),
    setupNote: setupNote(nodes.map((node) => node.unmonitored ?? unmonitoredSources(node.checks))),
    hasDaemons: nodes.some(({ daemons }) => daemons.length > 0),
  };
}

export function isStalled({ progress, endedAt }: JobRow): boolean {
  return endedAt === null && (progress?.motion === "stuck" || progress?.motion === "may_be_stuck");
}

export function liveJob(job: JobRow, { curves, aheadSeconds }: ChartSource): LiveJob {
  const { nodes, memoryBytes: _, ...row } = job;
  const key = jobKey(job, nodes[0]?.node ?? "");
  const { tone, text } = jobState(job);
  const shown = (at: number): number => Math.round(at + aheadSeconds);
  return {
    ...row,
    key,
    tone,
    state: text,
    nodes: (isStalled(job) ? nodes : nodes.slice(0, maxNodes)).map(({ node }) => node).sort(naturalOrder),
    points: curves.points(key).map(([at, step, rate, loss]) => [shown(at), step, round(rate), round(loss)]),
    checkpoints: curves.checkpoints(key).map(({ step, at }) => ({ step, at: shown(at) })),
  };
}

/** Charts need only 4 significant digits. */
function round(value: number | null): number | null {
  return value === null ? null : Number(value.toPrecision(4));
}

function gpuTotals(nodes: readonly NodeHealth[]): LiveHome["gpus"] {
  const totals: Record<keyof LiveHome["gpus"], number | null> = { busy: null, watts: null, celsius: null };
  const add = (gpu: GpuStatus, node: NodeHealth): void => {
    const { utilizationRatio, powerWatts: watts, temperatureCelsius: celsius, state } = gpu;
    const isBusy = utilizationRatio === null && state !== "healthy" ? null : isGpuBusy(gpu, node);
    if (isBusy !== null) totals.busy = (totals.busy ?? 0) + Number(isBusy);
    if (watts !== null) totals.watts = (totals.watts ?? 0) + Math.round(watts);
    if (celsius !== null) totals.celsius = Math.max(totals.celsius ?? celsius, celsius);
  };
  for (const node of nodes) if (!isSilent(node)) for (const gpu of node.gpus ?? []) add(gpu, node);
  return totals;
}
