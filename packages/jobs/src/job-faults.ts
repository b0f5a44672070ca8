// core: pure

import { rateText, slowdownText, stalledRankText } from "@ringrift/presentation/internal";
import { createFault, type Fault, type FaultKind, type OpenFault } from "@ringrift/protocol";
import { advise, jobText, jobUser, stopsWork } from "@ringrift/protocol/internal";
import { reachingFaults } from "./reaching-faults.ts";
import type { RunningJob } from "./running-jobs.ts";
import { runningJobPlan } from "./runs/job-advice.ts";
import { isAlertDeferred } from "./suspected-hangs.ts";

/** More jobs that stand still have one cause, which is another fault. */
const mostFaults = 50;
const mostNamed = 3;
const longestSummary = 300;

/** A fault of a node that ends or holds up its jobs is found at most so long before or after they stop. */
const causeSeconds = { before: 300, after: 50 } as const;

/** What is wrong with jobs and not with their nodes. */
export function jobFaults(
  jobs: Iterable<RunningJob>,
  faultsOf: (node: string) => readonly OpenFault[],
  now: number,
): readonly OpenFault[] {
  const found: OpenFault[] = [];
  const slow: OpenFault[] = [];
  for (const job of jobs) {
    if (found.length >= mostFaults) break;
    const fault = jobProblem(job, now);
    // Slow jobs must not displace a hang.
    if (fault?.kind === "job_slow") slow.push(fault);
    // The alert of that node names the job, and one cause is one alert.
    else if (fault !== null && causingFault(job, now - fault.ageSeconds, faultsOf, now) === null)
      found.push(fault);
  }
  return [...found, ...slow.sort((a, b) => b.ageSeconds - a.ageSeconds).slice(0, mostFaults)];
}

/** A job's hang, invalid loss or explained slowdown, whatever its cause. */
export function jobProblem(job: RunningJob, now: number): OpenFault | null {
  const fault = faultOf(job);
  if (fault === null || isAlertDeferred(job, now)) return null;
  const { since, invalidLossSince, speed } = job.judged;
  const began = (fault.kind === "loss_invalid" ? invalidLossSince : (speed?.slowSince ?? since)) ?? now;
  const user = jobUser(job.owner);
  return { ...fault, ...(user !== null && { user }), ageSeconds: Math.max(0, Math.round(now - began)) };
}

/** The node fault that explains a problem of the job that began at `began`. */
export function causingFault(
  job: RunningJob,
  began: number,
  faultsOf: (node: string) => readonly OpenFault[],
  now: number,
): ReturnType<typeof coincidingFault> {
  return coincidingFault(job, began, (node) => reachingFaults(job.run, node, faultsOf(node)), now);
}

/** Like {@link causingFault}, but the fault may be that of another job's GPU. */
export function coincidingFault(
  { nodes, run, judged: { heldUpBy } }: RunningJob,
  began: number,
  faultsOf: (node: string) => readonly OpenFault[],
  now: number,
): { readonly node: string; readonly fault: OpenFault } | null {
  const isCause = (one: OpenFault): boolean =>
    (stopsWork(one) || one.kind === "node_down") &&
    now - one.ageSeconds >= began - causeSeconds.before &&
    now - one.ageSeconds <= began + causeSeconds.after;
  // The job no longer runs on a node whose ranks have all exited.
  const suspects = heldUpBy?.node
    ? [heldUpBy.node]
    : new Set([...nodes, ...run.ranks.map(({ node }) => node)]);
  for (const node of suspects) {
    const fault = faultsOf(node).find(isCause);
    if (fault !== undefined) return { node, fault };
  }
  return null;
}

function nodesText(nodes: readonly string[]): string {
  const more = nodes.length - mostNamed;
  return more <= 1 ? nodes.join(", ") : `${nodes.slice(0, mostNamed).join(", ")} and ${more} more nodes`;
}

/** Whether a run has neither a scheduler job nor a GPU. Any local user can fake its hang, so that pages nobody. */
export function isUnallocated({ owner: { kind }, run }: RunningJob): boolean {
  return kind !== "slurm" && kind !== "kubernetes" && run.ranks.every(({ gpu }) => gpu === null);
}

function hangSeverity(job: RunningJob): Fault["severity"] {
  return isUnallocated(job) ? "warning" : "critical";
}

function faultOf(job: RunningJob): Fault | null {
  const { owner, judged, nodes } = job;
  const { motion, evidence, loss, work } = judged;
  const heldUpBy = judged.heldUpBy ?? judged.rasSuspect ?? null;
  const subject = `job:${owner.kind}:${owner.id}`;
  const name = jobText(owner);
  // A notification can be read long after it was sent, so it has only the next step.
  const { text, command } = runningJobPlan(job).find(({ isNext }) => isNext) ?? {};
  const who = heldUpBy === null ? "no stalled rank identified" : stalledRankText(heldUpBy);
  const isPlaced = nodes.length === 1 && (heldUpBy ?? judged.speed?.cause)?.node === nodes[0];
  const place = isPlaced ? [] : [`the job runs on ${nodesText(nodes)}`];
  const further = [...evidence.filter((each) => each !== who), ...speedEvidence(judged), ...place].join("; ");
  const more = {
    ...(further === "" ? {} : { evidence: further }),
    ...(text && { remedy: [command ? advise.task(text.replace(/\.$/, ":"), command) : advise.task(text)] }),
  };
  const fault = (kind: FaultKind, summary: string, severity?: Fault["severity"]): Fault => ({
    ...createFault(kind, subject, summary, { ...more, ...(severity && { severity }) }),
    // Names in Kubernetes are long. A summary of the usual length would end before the pod, or before its reason.
    ...(owner.kind === "kubernetes" && { summary: summary.slice(0, longestSummary) }),
  });
  if (motion === "stuck") return fault("job_stuck", `${name} is stuck: ${who}`, hangSeverity(job));
  if (motion === "may_be_stuck" && work !== undefined)
    return fault("job_may_be_stuck", `${name} is busy without progress: ${who}`);
  if (motion === "may_be_stuck") {
    const severity = heldUpBy === null ? "warning" : hangSeverity(job);
    const why = heldUpBy === null ? "its GPUs are busy at low power" : who;
    return fault("job_may_be_stuck", `${name} may be stuck: ${why}`, severity);
  }
  if (typeof loss === "string") return fault("loss_invalid", `${name} reports a loss of ${loss}`);
  return judged.speed?.cause ? fault("job_slow", `${name} is ${slowdownText(judged)}`) : null;
}

function speedEvidence({ speed }: RunningJob["judged"]): readonly string[] {
  if (!speed?.cause) return [];
  return [
    `${rateText(speed.stepsPerMinute)}, usually ${rateText(speed.usualStepsPerMinute)}`,
    speed.cause.evidence,
  ];
}
