import { diagnoseJob } from "@ringrift/diagnosis/internal";
import { composePastJob } from "@ringrift/jobs/internal";
import { hourOf, type NodeSample, UsageRecorder, UsageStore } from "@ringrift/usage/internal";
import { outcomesOf, pastJobPlans, runningJobPlan } from "./past-jobs.ts";

const weekHours = 7 * 24 + 1;
const stepHours = 1 / 6;
const xid = { name: "Xid 79", isDiagnosed: true };
/** The event history has the same ones. */
export const gpuLosses: readonly { nodes: string[]; hoursAgo: number; hours: number }[] = [
  { nodes: ["gpu-11"], hoursAgo: 140, hours: 29 },
  { nodes: ["gpu-11"], hoursAgo: 70, hours: 20 },
  { nodes: ["gpu-11"], hoursAgo: 3, hours: 7 / 6 },
];
const outages = [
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

/** Writes a simulated week into the ledger of a server that has not started yet. */
export async function writePastUsage(
  path: string,
  nodes: readonly string[],
  gpus: number,
  now: number,
): Promise<void> {
  const store = new UsageStore({ path, onReplaced: console.error });
  const recorder = new UsageRecorder(store);
  for (let step = Math.round(weekHours / stepHours); step >= 0; step -= 1)
    await recorder.addSample({
      at: now - Math.round(step * stepHours * 3600),
      maxGapSeconds: 3600,
      nodes: nodes.map((id) => nodeAt(id, gpus, (step + 0.5) * stepHours, now)),
      schedulerProblem: null,
    });
  const ended = pastJobPlans.map((plan) => composePastJob(outcomesOf(plan, now), diagnoseJob));
  for (const [hour, jobs] of Map.groupBy(ended, ({ endedAt }) => hourOf(endedAt)))
    await recorder.setEndedJobs(hour, jobs);
  await recorder.flush();
  await store.close();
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
