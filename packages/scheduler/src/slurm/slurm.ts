import { setTimeout as sleep } from "node:timers/promises";
import type { Drain } from "@ringrift/protocol";
import { SchedulerError } from "@ringrift/protocol/internal";
import { type Presence, type ScheduledNode, type SchedulerAdapter, uncached } from "../adapter.ts";
import type { SchedulerAllocations } from "../allocations/allocation-source.ts";
import { isSameDrain, markedReason, nodeChanged } from "../drain-mark.ts";
import { unlessSlow } from "../query-pacing.ts";
import { notConfigured, slurmAccess } from "./access.ts";
import { ActiveJobs, type ActiveJobsOptions } from "./active-jobs.ts";
import { failedWith, runSlurm, type SlurmCall } from "./commands.ts";
import { drainedGpus } from "./drained-tres.ts";
import { createFinishedJobReader } from "./finished-job-reader.ts";
import { readFreshJobs } from "./fresh-jobs.ts";
import { type JobList, jobsOn } from "./job-list.ts";
import {
  acceptsJobs,
  hasJobActivity,
  hasMissedBoot,
  hasPendingReboot,
  hasState,
  isBusy,
  isLeaving,
  isUnresponsive,
  outOfService,
  type SlurmNode,
  type SlurmNodes,
  scheduledNode,
} from "./node.ts";
import { allocationsOf } from "./node-allocations.ts";
import { NodeList } from "./node-list.ts";
import { rebootWarnings } from "./reboot-settings.ts";
import { RequestBudget } from "./request-budget.ts";
import { createJobControl } from "./requeue/job-control.ts";
import { restartWarnings } from "./restart-settings.ts";
import { createSharedJobs } from "./shared-jobs.ts";
import { readTopology } from "./topology.ts";

/** A resumed node must register again, which takes a second or two. */
const registration = { attempts: 10, delayMs: 500 } as const;
/** The jobs on a draining node are counted at least this often, even if its counters do not change. */
const recountSeconds = 60;
/** A node can be undrained without knowing its jobs. */
const freshJobsWaitMs = 10_000;
const drainStates = ["DRAIN", "DOWN", "FAIL"];

export type SlurmAdapter = Required<Omit<SchedulerAdapter, "isReadOnly">>;

/** Slurm through its commands, as the user of this process. */
export function createSlurm(
  base: SlurmCall,
  options: ActiveJobsOptions = { ...uncached, readsAllocations: false },
): SlurmAdapter {
  const readConfig = (): Promise<string> => runSlurm(base, "scontrol", "show", "config");
  // Without polling, nothing runs in the background.
  const call =
    options.intervalSeconds === 0
      ? base
      : { ...base, budget: new RequestBudget(readConfig, options.nowSeconds) };
  const background = { ...call, isBackground: true };
  const nodeList = new NodeList(call, options);
  const tracker = new ActiveJobs(background, options);

  async function drainsAmong(nodes: SlurmNodes): Promise<readonly Drain[]> {
    const listed = [...nodes.values()].filter((node) => hasState(node, ...drainStates));
    const isOutdated = (node: SlurmNode): boolean =>
      hasJobActivity(tracker.latest?.nodes.get(node.name), node) ||
      (jobsOn(node, tracker.latest).jobs !== 0 && tracker.ageSeconds() >= recountSeconds);
    if (options.intervalSeconds === 0 && listed.length > 0) await tracker.refresh(nodes);
    else if (listed.some(isOutdated)) await unlessSlow(tracker.refresh(nodes));
    return listed.flatMap((node) => {
      const { drain, down } = withJobs(node, tracker.latest);
      return drain ?? down ?? [];
    });
  }

  async function look(name: string): Promise<ScheduledNode | null> {
    const nodes = await nodeList.read();
    const node =
      nodes.get(name) ?? [...nodes.values()].find((each) => each.name.toLowerCase() === name.toLowerCase());
    if (node === undefined) return null;
    const found = scheduledNode(node);
    if (found.drain === null && !found.isDown) return found;
    // A busy node is never empty, so its count authorizes nothing.
    const isPolled = isBusy(node) && tracker.isIncremental();
    const query = isPolled ? tracker.refresh(nodes) : readFreshJobs(call, node);
    // Under a rate limit, the tracker can be waiting for tokens.
    const jobs =
      (await unlessSlow(query, isPolled && call.budget?.limit ? undefined : freshJobsWaitMs)) ?? null;
    // The job query can take seconds.
    const now = (await nodeList.read()).get(node.name);
    return now === undefined ? null : withJobs(now, jobs);
  }

  async function change(...args: string[]): Promise<void> {
    await runSlurm(call, "scontrol", ...args).finally(() => nodeList.expire());
  }

  async function undrain({ name, drain }: ScheduledNode, finishedRebootAt?: number): Promise<void> {
    const node = (await nodeList.read()).get(name);
    if (node === undefined) return;
    if (hasState(node, "INVALID_REG", "INVAL"))
      throw new SchedulerError(
        `Node ${name} has an invalid registration in Slurm: ${node.reason}. Restart slurmd on the node.`,
        {
          code: "SCHEDULER_FAILED",
          nextStep: "The node's resources must match its definition in slurm.conf.",
        },
      );
    // A node that is only unresponsive returns by itself.
    if (!hasState(node, ...drainStates)) return;
    if (drain !== null && !isSameDrain(scheduledNode(node).drain, drain)) throw nodeChanged(name, "slurm");
    // "resume" would cancel the reboot, and return the drained GPUs. Only versions that can drain GPUs report DEGRADED.
    const resume = hasState(node, "DEGRADED") ? "resume_keep_tres" : "resume";
    const isRebooting = hasPendingReboot(node) && !hasMissedBoot(node, finishedRebootAt);
    await change("update", `nodename=${name}`, `state=${isRebooting ? "undrain" : resume}`);
    for (let attempt = 0; attempt < registration.attempts; attempt += 1) {
      const now = (await nodeList.recheck([name])).get(name);
      if (now === undefined || !isUnresponsive(now) || hasPendingReboot(now)) return;
      await sleep(registration.delayMs);
    }
  }

  async function presence(names: readonly string[]): Promise<ReadonlyMap<string, Presence>> {
    const among = (nodes: SlurmNodes): (readonly [string, Presence])[] =>
      names.map((name) => {
        const node = nodes.get(name);
        return [name, node === undefined ? "deleted" : isLeaving(node) ? "leaving" : "present"];
      });
    const polled = among(await nodeList.recheck(names));
    // A departure resolves alerts, so it needs a fresh read.
    return new Map(polled.every(([, each]) => each === "present") ? polled : among(await nodeList.read()));
  }

  async function allocations(): Promise<SchedulerAllocations> {
    try {
      // Samples are not exactly one interval apart.
      const recent = tracker.ageSeconds() < 0.8 * options.intervalSeconds ? tracker.latest : null;
      const { nodes, byNode } = recent ?? (await tracker.refresh(await nodeList.recent(1)));
      const current = options.intervalSeconds === 0 ? nodes : await nodeList.recent();
      return {
        isConnected: true,
        nodes: new Map(
          Array.from(current, ([name, node]) => [
            name,
            allocationsOf(nodes.get(name) ?? node, byNode.get(name) ?? [], node),
          ]),
        ),
      };
    } catch (error) {
      // Configless Slurm reports the same error during an outage.
      if (tracker.latest === null && failedWith(error, notConfigured))
        return { isConnected: false, problem: null };
      throw error;
    }
  }

  return {
    scheduler: "slurm",
    access: () => slurmAccess(call),
    drains: async () => await drainsAmong(await nodeList.read()),
    recheckDrains: async (names) => await drainsAmong(await nodeList.recheck(names)),
    inService: async (names) => {
      const nodes = [...(await nodeList.recent(10)).values()];
      const accepting = new Set(nodes.filter(acceptsJobs).map(({ name }) => name.toLowerCase()));
      return names.filter((name) => accepting.has(name.toLowerCase()));
    },
    serviceStates: async () => {
      const nodes = [...(await nodeList.recent()).values()];
      return {
        inService: nodes.filter(acceptsJobs).map(({ name }) => name),
        outOfService: nodes.filter((node) => !acceptsJobs(node)).map(outOfService),
        drainedGpus: nodes.flatMap(({ name, drainedTres, configured }) =>
          drainedTres === undefined
            ? []
            : drainedGpus(drainedTres, configured).map((gpu) => ({ ...gpu, node: name })),
        ),
      };
    },
    nodeNames: async () => [...(await nodeList.recent(2)).keys()],
    presence,
    allocations,
    topology: () => readTopology(background),
    jobControl: createJobControl(call),
    queryJob: createSharedJobs(background, options.nowSeconds),
    finishedJobs: createFinishedJobReader(background, options.nowSeconds),
    look,
    drain: ({ name, resumesAfter }, order) => {
      const timer = resumesAfter === "timer" ? ["resumeafter=-1"] : [];
      return change("update", `nodename=${name}`, "state=drain", `reason=${markedReason(order)}`, ...timer);
    },
    undrain,
    rebootWarnings: async () => rebootWarnings(await runSlurm(call, "scontrol", "show", "config")),
    restartWarnings: async () =>
      restartWarnings(await runSlurm(call, "scontrol", "show", "config"), process.getuid?.() ?? 0),
    // A reason would replace our mark, and ASAP or a next state would return the node before its validation.
    reboot: ({ name }) => change("reboot", name),
  };
}

function withJobs(node: SlurmNode, jobs: JobList | null): ScheduledNode {
  const { drain, down, ...rest } = scheduledNode(node);
  const count = jobsOn(node, jobs);
  return { ...rest, drain: drain && { ...drain, ...count }, ...(down && { down: { ...down, ...count } }) };
}
