import { after, now } from "@ringrift/health-server/test-kit";
import * as fc from "fast-check";
import { BatchJob, type JobScript, ownerCommands } from "./world/batch-job.ts";
import { type FaultName, faultTypes, outage } from "./world/faults.ts";
import type { Host } from "./world/host.ts";
import { acknowledgeRack } from "./world/rack-acknowledgement.ts";
import { receiverNames } from "./world/receivers.ts";
import { plannedReason } from "./world/service-log.ts";
import { shortJobActions } from "./world/short-job-actions.ts";
import { TrainingJob } from "./world/training.ts";
import type { World } from "./world/world.ts";

/** One kind of step. An action that does not apply to the world's state does nothing, so any sequence is valid. */
export interface Action<Parameters = object> {
  readonly parameters: fc.Arbitrary<Parameters>;
  apply(world: World, parameters: Parameters): unknown;
}

function action<Parameters extends object>(
  fields: { [Key in keyof Parameters]: fc.Arbitrary<Parameters[Key]> },
  apply: Action<Parameters>["apply"],
): Action {
  return { parameters: fc.record(fields, { noNullPrototype: true }) as fc.Arbitrary<Parameters>, apply };
}

/** Most steps hit the same few nodes, so that they overlap. */
const node = fc.constantFrom(0, 0, 0, 0, 1, 1, 2, 3);
const count = fc.constantFrom(1, 1, 1, 2, 3, 20);
const seconds = fc.constantFrom(2, 8, 40, 90, 200, 500, 1200, 86_400);
const mode = fc.constantFrom("refuses", "timesOut");
const fault = fc.constantFrom(...(Object.keys(faultTypes) as FaultName[]));
const component = fc.nat(2);
/** An operator can use the words of Slurm. */
const reason = fc.constantFrom("new fans", "new fans", "Kill task failed");
const foreignReason = fc.oneof(
  fc.constantFrom(
    "NHC: check_fs_mount: /scratch not mounted",
    "maintenance",
    "slurmstepd: error",
    plannedReason,
  ),
  fc.stringMatching(/^[A-Z][a-z :=%]{0,20}[a-z]$/),
);

function hostsFrom(world: World, { node, count }: { node: number; count: number }): Host[] {
  return [...new Set(Array.from({ length: count }, (_, index) => world.host(node + index)))];
}

/** Only the scenarios with job restarts use these. */
export const restartActions: Readonly<Record<string, Action>> = {
  submit: action<JobScript & { node: number; count: number }>(
    {
      node,
      count: fc.constantFrom(...Array<number>(9).fill(1), 2, 7),
      consent: fc.constantFrom(3, 3, 3, 3, 3, 2, 1, 0),
      obstacle: fc.constantFrom(
        ...Array<null>(20).fill(null),
        "truncates",
        "noRequeue",
        "otherUser",
        "successor",
      ),
      problem: fc.oneof(
        fc.constantFrom("hang", "gpuFault"),
        fc.constantFrom("hang", "hang", "hangAndFail", "hangAndFail", "briefHang", "ownError", "nan"),
      ),
      repeats: fc.boolean(),
      savesCheckpoints: fc.boolean(),
      completingSeconds: fc.constantFrom(1, 1, 1, 5, 5, 35, 35, 400),
    },
    (world, { node, count, ...script }) => {
      const { queue } = world.scheduler;
      const hosts = queue.hostsFor({ excludedNodes: new Set() });
      for (let index = 0; index < count; index += 1) {
        const host = hosts[(node + index) % hosts.length];
        if (host !== undefined) queue.jobs.push(new BatchJob(world.jobs.length, script, host));
      }
    },
  ),
  owner: action(
    {
      command: fc.oneof(fc.constantFrom("hold", "cancel"), fc.constantFrom(...ownerCommands)),
    },
    ({ scheduler: { queue } }, { command }) => now() > queue.stalledUntil && queue.jobs.at(-1)?.obey(command),
  ),
  slowSlurm: action({ seconds: fc.constantFrom(0.5, 2, 4) }, ({ scheduler: { queue } }, { seconds }) => {
    queue.latencySeconds = Math.max(queue.latencySeconds, seconds);
  }),
  stallSlurm: action({ seconds: fc.constantFrom(8, 40, 200) }, ({ scheduler: { queue } }, { seconds }) => {
    if (now() > queue.stalledUntil) queue.stalledUntil = now() + seconds;
  }),
  partitionLeader: action({ seconds: fc.constantFrom(8, 40, 90) }, ({ servers }, { seconds }) =>
    servers.partitionLeader(seconds),
  ),
  freezeLeader: action({ seconds: fc.constantFrom(8, 40, 90) }, ({ servers }, { seconds }) =>
    servers.freezeLeader(seconds),
  ),
};

/** Only the scheduler scenarios use these. */
export const schedulerActions: Readonly<Record<string, Action>> = {
  removeNodes: action({ node, count, gap: fc.constantFrom(0, 0, 20, 100) }, (world, step) => {
    for (const [index, host] of hostsFrom(world, step).entries())
      after(index * step.gap, () => world.scheduler.remove(host, "Prolog error"));
  }),
  crashNode: action({ node, seconds: fc.constantFrom(40, 200) }, (world, { node, seconds }) => {
    const host = world.host(node);
    if (host.absence) return;
    host.powerOff("silent", seconds);
    after(seconds, () => world.scheduler.remove(host, "Node unexpectedly rebooted"));
  }),
  resumeNodes: action({ node, count }, (world, step) => {
    for (const host of hostsFrom(world, step))
      if (world.scheduler.drainOf(host) !== null) world.commands.scontrol(host, null);
  }),
  /** A health checker or a script, which may also replace our own drain. */
  foreignDrain: action({ node, count, reason: foreignReason }, (world, step) => {
    for (const host of hostsFrom(world, step)) world.commands.scontrol(host, step.reason);
  }),
  reserveNodes: action({ node, count, seconds }, (world, step) => {
    for (const host of hostsFrom(world, step)) world.scheduler.reserve(host, step.seconds);
  }),
  crashScheduler: action({ seconds: fc.constantFrom(5, 40, 200) }, ({ scheduler }, { seconds }) =>
    scheduler.crash(seconds),
  ),
  repeatElections: action(
    {
      how: fc.constantFrom("left", "killed"),
      gap: fc.constantFrom(45, 100, 170),
      times: fc.constantFrom(3, 8),
    },
    ({ servers }, { how, gap, times }) => {
      for (let index = 0; index < times; index += 1) after(index * gap, () => servers.restartLeader(how, 6));
    },
  ),
  acknowledgeNode: action({ node, index: fc.nat(1) }, (world, { node, index }) =>
    world.operator.acknowledge(index, world.host(node).id),
  ),
};

/** Only the fabric scenarios use these. */
export const fabricActions: Readonly<Record<string, Action>> = {
  slowPort: action({ node }, (world, { node }) =>
    Object.assign(world.host(node), { hasSlowPort: true, slowPortSince: now() }),
  ),
  fixPort: action({ node }, (world, { node }) => Object.assign(world.host(node), { hasSlowPort: false })),
  /** Names all nodes, whether they are drained or not. */
  testFabric: action({}, async ({ hosts, operator }) => {
    const run = `run-${Math.round(now())}`;
    for (const { id } of hosts) await operator.request("POST", `/v1/nodes/${id}/validate/fabric`, { run });
  }),
};

export const actions: Readonly<Record<string, Action>> = {
  ...shortJobActions,
  ...fabricActions,
  ...schedulerActions,
  ...restartActions,
  loseGpu: action({ node, component }, (world, { node, component }) =>
    world.host(node).inject(faultTypes.lostGpu, component),
  ),
  fault: action({ node, count, fault, component }, (world, step) => {
    for (const [index, host] of hostsFrom(world, step).entries())
      host.inject(faultTypes[step.fault], (step.component + index) % 3);
  }),
  failSwitch: action(
    { node, component, gap: fc.constantFrom(0, 0, 10, 70, 130), seconds, broken: fc.constantFrom(0, 0, 1) },
    (world, { node, component, gap, seconds, broken }) => {
      const [subject] = faultTypes.portDown.component(component);
      for (const [index, host] of world.hosts
        .filter(({ rack }) => rack === world.host(node).rack)
        .entries()) {
        after(index * gap, () => host.inject(faultTypes.portDown, component));
        if (index < broken) continue;
        after(2 * gap + seconds + 5 * index, () => {
          for (const fault of host.activeFaults) if (fault.subject === subject) host.clear(fault);
        });
      }
    },
  ),
  hardwareError: action({ node }, (world, { node }) => world.host(node).inject(faultTypes.memoryError, 0)),
  failUnderLoad: action({ node }, (world, { node }) =>
    Object.assign(world.host(node), { failsUnderLoad: true }),
  ),
  overload: action({ node, seconds }, (world, { node, seconds }) =>
    Object.assign(world.host(node).agent, { inspectionSeconds: Math.min(seconds, 90) }),
  ),
  recover: action({ index: fc.nat(5) }, ({ hosts }, { index }) => {
    const curable = hosts.flatMap((host) =>
      host.activeFaults.flatMap((fault) =>
        fault.type === outage || fault.type.reboot === "hides" ? [] : { host, fault },
      ),
    );
    const chosen = curable[index % curable.length];
    chosen?.host.clear(chosen.fault);
  }),
  shutDown: action({ node, count, seconds }, (world, step) => {
    for (const host of hostsFrom(world, step)) if (!host.absence) host.powerOff("left", step.seconds);
  }),
  shutDownRack: action({ node }, (world, { node }) => {
    for (const host of hostsFrom(world, { node, count: 3 })) if (!host.absence) host.powerOff("left", 600);
  }),
  cutPower: action({ node, count, seconds }, (world, step) => {
    for (const host of hostsFrom(world, step))
      if ((host.absence?.how ?? "silent") === "silent") host.powerOff("silent", step.seconds);
  }),
  disconnect: action(
    { node, count, how: fc.constantFrom("left", "killed", "silent"), seconds },
    (world, step) => {
      for (const host of hostsFrom(world, step)) host.disconnect(step.how, step.seconds);
    },
  ),
  upgradeAgents: action({ node, count }, (world, step) => {
    for (const host of hostsFrom(world, step)) host.disconnect("left", 10);
  }),
  depart: action({ node, count, seconds }, (world, step) => {
    for (const host of hostsFrom(world, step)) {
      if (host.absence || host.schedulerName === null || host.jobs > 0) continue;
      world.scheduler.leaving.add(host);
      host.powerOff("left", step.seconds, true);
      Object.assign(host, { isForgotten: true, removedAt: now() });
    }
  }),
  startJob: action({ node, count, seconds }, (world, step) => {
    for (const host of hostsFrom(world, step)) {
      if (!host.isPowered || host.isRebootPending || world.scheduler.drainOf(host) !== null) continue;
      const counter = host.schedulerName === null || step.count === 2 ? "strayProcesses" : "jobs";
      host[counter] += 1;
      after(step.seconds, () => host[counter]--);
    }
  }),
  train: action(
    {
      node,
      problem: fc.constantFrom("hung", "hung", "diverged", "training", "slow", "slow", "largerBatch"),
      seconds: fc.constantFrom(40, 90, 200),
      end: fc.constantFrom("failed", "failed", "canceled", "restart", "training", "resumeAndFail"),
    },
    (world, { node, problem, seconds, end }) => {
      const host = world.host(node);
      // More failures of one user would be held for an hourly summary.
      if (host.absence || world.jobs.length >= 6) return;
      const job = new TrainingJob(world.jobs.length, host.id, (outcome) => host.agent.recordJobEnd(outcome));
      host.training.push(job);
      // A slowdown needs a baseline, and takes minutes to confirm.
      const [from, until] =
        problem === "slow" || problem === "largerBatch" ? [240, 440 + seconds] : [20, 20 + seconds];
      after(from, () => job.become(problem));
      after(until, () =>
        end === "restart" ? job.restart() : job.become(end === "resumeAndFail" ? "training" : end),
      );
      if (end === "resumeAndFail") after(60 + until, () => job.become("failed"));
    },
  ),
  ownerOutage: action({ mode, seconds }, ({ ownerReceiver }, { mode, seconds }) =>
    ownerReceiver.outage.begin(mode, Math.min(seconds, 200)),
  ),
  acknowledge: action({ index: fc.nat(3) }, ({ operator }, { index }) => operator.acknowledge(index)),
  acknowledgeRack: action({ node }, (world, { node }) => acknowledgeRack(world, world.host(node).rack)),
  silence: action(
    { node, by: fc.constantFrom("node", "rack", "gpu_lost", "node_down"), seconds },
    (world, { node, by, seconds }) => {
      const { id, rack } = world.host(node);
      return world.operator.silence(
        by === "rack" ? { label: `rack=${rack}` } : { node: id, ...(by !== "node" && { kind: by }) },
        seconds,
      );
    },
  ),
  unsilence: action({}, ({ operator }) => operator.unsilence()),
  drain: action({ node, count, reason }, async (world, step) => {
    for (const host of hostsFrom(world, step).slice(0, 3)) await world.commands.drain(host, step.reason);
  }),
  undrain: action({ node }, (world, { node }) => world.commands.undrain(world.host(node))),
  pause: action({}, ({ operator }) => operator.pause()),
  resume: action({}, ({ operator }) => operator.resume()),
  repair: action({ node }, (world, { node }) => world.commands.repair(world.host(node))),
  cancelRepair: action({ node }, (world, { node }) => world.commands.cancelRepair(world.host(node))),
  abortValidation: action({ node }, (world, { node }) => world.commands.abortValidation(world.host(node))),
  scontrol: action(
    { node, reason: fc.constantFrom(null, "new fans", "Not responding since Monday") },
    (world, { node, reason }) => world.commands.scontrol(world.host(node), reason),
  ),
  slowUpdates: action({}, ({ scheduler }) => Object.assign(scheduler, { updateSeconds: 0.5 })),
  toggleRetired: action({ node }, async (world, { node }) => {
    const host = world.host(node);
    if (
      await world.operator.request("POST", `/v1/nodes/${host.id}/${host.isRetired ? "unretire" : "retire"}`)
    )
      Object.assign(host, { isRetired: !host.isRetired, removedAt: now() });
  }),
  forget: action({ node }, async (world, { node }) => {
    const host = world.host(node);
    const response = await world.operator.request<{ forgotten: string[] }>("POST", "/v1/nodes/forget", {
      nodes: [host.id],
    });
    if (response?.forgotten.length) Object.assign(host, { isForgotten: true, removedAt: now() });
  }),
  stopLeader: action({ seconds: fc.constantFrom(3, 20, 90) }, ({ servers }, { seconds }) =>
    servers.restartLeader("left", seconds),
  ),
  crashLeader: action(
    { how: fc.constantFrom("killed", "silent"), seconds: fc.constantFrom(6, 20, 90) },
    ({ servers }, { how, seconds }) => servers.restartLeader(how, seconds),
  ),
  electionOutage: action({ seconds: fc.constantFrom(4, 30, 200) }, ({ servers }, { seconds }) =>
    servers.suspendElections(seconds),
  ),
  fillDisks: action({ count, seconds }, ({ servers }, { count, seconds }) =>
    servers.fillDisks(count, seconds),
  ),
  schedulerOutage: action({ mode, seconds }, ({ scheduler }, { mode, seconds }) =>
    scheduler.outage.begin(mode, Math.min(seconds, 900)),
  ),
  receiverOutage: action(
    { receiver: fc.constantFrom(...receiverNames), mode, seconds },
    ({ receivers }, { receiver, mode, seconds }) =>
      receivers.find(({ name }) => name === receiver)?.outage.begin(mode, Math.min(seconds, 900)),
  ),
};
