import { diagnoseJob } from "@ringrift/diagnosis/internal";
import { composePastJob } from "@ringrift/jobs/internal";
import {
  compact,
  HourOutcomes,
  hourOf,
  type NodeSample,
  UsageRecorder,
  UsageStore,
} from "@ringrift/usage/internal";
import { driverRollout, interruptedAttempt, olderFaults, olderJob, type PastOutage } from "./past-faults.ts";
import { hangOf, outcomesOf, pastJobPlans, runningJobPlan } from "./past-jobs.ts";

const weekHours = 7 * 24 + 1;
/** A month, and the one that a reliability report compares it with. */
const historyDays = 61;
const stepHours = 1 / 6;
const xid = { name: "Xid 79", isDiagnosed: true };
/** The event history has the same ones. */
export const gpuLosses: readonly { nodes: string[]; hoursAgo: number; hours: number }[] = [
  { nodes: ["gpu-11"], hoursAgo: 140, hours: 29 },
  { nodes: ["gpu-11"], hoursAgo: 70, hours: 20 },
  { nodes: ["gpu-11"], hoursAgo: 3, hours: 7 / 6 },
];
const olderOutages = [...olderFaults, driverRollout];
const outages: readonly PastOutage[] = [
  ...olderOutages,
  ...gpuLosses.map((loss) => ({ ...loss, cause: xid })),
  {
    nodes: ["gpu-05", "gpu-06", "gpu-07", "gpu-08"],
    hoursAgo: 19,
    hours: 0.7,
    cause: { name: "Node down", isDiagnosed: false },
  },
  { nodes: ["gpu-09"], hoursAgo: 7.5, hours: 0.4, cause: { name: "Disk full", isDiagnosed: true } },
];
const salloc = { kind: "slurm", id: "87990", name: "interactive", user: "research" } as const;

/** Writes two simulated months into the ledger of a server that has not started yet. */
export async function writePastUsage(
  path: string,
  nodes: readonly string[],
  gpus: number,
  now: number,
): Promise<void> {
  const store = new UsageStore({ path, onReplaced: console.error });
  const recorder = new UsageRecorder(store);
  const sampled = (id: string, index: number, ago: number): NodeSample => ({
    ...nodeAt(id, gpus, ago, now),
    profile: { rack: `r${Math.floor(index / 4) + 1}`, model: "H100 80GB HBM3" },
  });
  for (const ago of sampleHours()) {
    const at = now - Math.round(ago * 3600);
    const samples = nodes.map((id, index) => sampled(id, index, ago + stepHours / 2));
    await recorder.addSample({ at, maxGapSeconds: 86_400, nodes: samples, schedulerProblem: null });
    const fault = olderFaults.find(({ hoursAgo, hours }) => hoursAgo - hours === ago);
    if (fault === undefined) continue;
    const [attempt, outcomes] = [interruptedAttempt(fault, now), new HourOutcomes()];
    // As a shared failure, it leaves the repeat offenders of the last week as they are.
    outcomes.add(attempt, true, fault.isAutomatic);
    await recorder.setOutcomes(hourOf(attempt.endedAt), outcomes);
    await recorder.flush();
    await compact(store, at);
  }
  const ended = pastJobPlans.map((plan) =>
    composePastJob(outcomesOf(plan, now), (ends) => diagnoseJob(ends, hangOf(plan, now) ?? undefined)),
  );
  for (const [hour, jobs] of Map.groupBy(ended, ({ endedAt }) => hourOf(endedAt)))
    await recorder.setEndedJobs(hour, jobs);
  await recorder.flush();
  await store.close();
}

/** In hours ago, oldest first. Before the last week, only once a day and when something changes. */
function sampleHours(): number[] {
  const days = Array.from({ length: historyDays - 7 }, (_, index) => 24 * (index + 8));
  const changes = olderOutages.flatMap(({ hoursAgo, hours }) => [hoursAgo, hoursAgo - hours]);
  const week = Array.from({ length: Math.round(weekHours / stepHours) + 1 }, (_, step) => step * stepHours);
  return [...new Set([...days, ...changes, ...week])].sort((a, b) => b - a);
}

function nodeAt(id: string, gpus: number, ago: number, now: number): NodeSample {
  const free: NodeSample = {
    id,
    gpus,
    expectedGpus: null,
    shares: [],
    rest: "free",
    hasScheduler: true,
    cause: null,
  };
  const outage = outages.find(
    ({ nodes, hoursAgo, hours }) => nodes.includes(id) && ago < hoursAgo && ago > hoursAgo - hours,
  );
  if (outage !== undefined) return { ...free, rest: "unavailable", cause: outage.cause };
  const repair = olderFaults.findLast(
    (each) => each.isAutomatic && each.nodes[0] === id && each.hoursAgo > ago,
  );
  const repairedAt = repair && now - (repair.hoursAgo - repair.hours) * 3600;
  if (ago > weekHours) return { ...free, repairedAt, shares: [{ job: olderJob, gpus, class: "inUse" }] };
  if (["gpu-09", "gpu-10"].includes(id) && ago < 100 && ago > 69)
    return { ...free, shares: [{ job: salloc, gpus, class: "idle" }] };
  if (id === "gpu-12" && ago < 34 && ago > 30) return { ...free, rest: "unknown" };
  const plan = [...pastJobPlans, runningJobPlan].find(
    ({ nodes, hoursAgo, hours }) => id in nodes && ago > hoursAgo && ago < hoursAgo + hours,
  );
  if (plan === undefined) return free;
  const { name, user, hoursAgo, hours, hungHours = 0 } = plan;
  const hang =
    ago < hoursAgo + hungHours ? { since: now - (hoursAgo + hungHours) * 3600, fault: null } : undefined;
  const isStarting = ago > hoursAgo + hours - stepHours;
  return {
    ...free,
    shares: [
      { job: { kind: "slurm", id: plan.id, name, user }, gpus, class: isStarting ? "idle" : "inUse", hang },
    ],
  };
}
