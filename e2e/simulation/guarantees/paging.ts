import { now } from "@ringrift/health-server/test-kit";
import type { BatchJob } from "../world/batch-job.ts";
import type { NotifiedAlert, WebhookPayload } from "../world/environment.ts";
import type { Fault } from "../world/faults.ts";
import type { Host } from "../world/host.ts";
import type { World } from "../world/world.ts";
import { bounds, Durations, mentions, problemsOf } from "./expectations.ts";
import type { Guarantee } from "./guarantee.ts";

/** A fault that one check sees is drained after this time, and so is the obstacle of a hang confirmed. */
const confirmationSeconds = 60;
/** A page waits this long for a drain. */
const drainSeconds = 180;

/** Something that needs attention unless automation is handling it. */
interface Candidate {
  readonly name: string;
  readonly identity: unknown;
  isReportedBy(text: string): boolean;
  /** @param firedAt When the chat receiver got its alert. */
  mayBeHandled(firedAt: number): boolean;
}

/** A receiver that waits for automation gets every alert that needs attention, no other, and closings only for those. */
export const paging: Guarantee = (world, { exercised, violated }) => {
  const [undelivered, paged, withheld] = [new Durations(), new Set<string>(), new Set<unknown>()];
  const firedAt = new Map<unknown, number>();
  /** By node: when the chat receiver last learned that a repair has failed. */
  const failedAt = new Map<string | null, number>();
  function checkPage({ data }: WebhookPayload): void {
    const { hosts, scheduler } = world;
    const hasDrain = (host: Host): boolean =>
      scheduler.drainOf(host) !== null ||
      now() - scheduler.knownUndrainedSince(host) < 2 * confirmationSeconds;
    if (data.lines.some((line) => line.includes("does not repair a node that")) && !hosts.some(hasDrain))
      violated(`"${data.title}" describes a drain that no longer exists.`);
    for (const alert of data.alerts) {
      if (data.reason !== "over") paged.add(alert.id);
      // A group's closing also lists the members that resolved before they were due.
      else if (data.alerts.every(({ id }) => !paged.has(id)))
        violated(`The pager got "${data.title}" without the alert.`);
      if (alert.state === "firing" && isUndisturbed(world, alert))
        violated(`The pager got "${data.title}", although automation is handling it.`);
    }
  }
  function isDue({ identity, isReportedBy, mayBeHandled }: Candidate): boolean {
    const { pager, receivers, operator, servers, deadlineSeconds } = world;
    const open = receivers[0]?.open.filter(({ text, isCritical }) => isCritical && isReportedBy(text)) ?? [];
    if (open.length === 0 && !firedAt.has(identity)) return false;
    const since = firedAt.get(identity) ?? now();
    // The deadline of a node that stays faulty after a shared incident counts from its own alert.
    if (open.some(({ text }) => !text.startsWith("shared_fault"))) firedAt.set(identity, since);
    if (pager.open.some(({ text }) => isReportedBy(text))) {
      if (withheld.has(identity)) exercised("escalations", identity);
      return false;
    }
    if (operator.isPaused || now() - since > deadlineSeconds || !mayBeHandled(since)) return true;
    withheld.add(identity);
    exercised("withheld alerts", identity);
    for (const at of [...servers.crashes, ...servers.handovers])
      if (at > since) exercised("leader changes with a withheld alert", at);
    return false;
  }
  return {
    onEffect: (effect) => {
      if (effect.type === "page") checkPage(effect.payload);
      if (effect.type !== "notification") return;
      for (const { kind, node, state } of effect.payload.data.alerts)
        if (kind === "repair_failed" && state === "firing") failedAt.set(node, now());
    },
    onSample: () => {
      const hasFailed = (host: Host): boolean =>
        (failedAt.get(host.id) ?? 0) > world.scheduler.changedAt(host);
      const due = [...ofNodes(world, hasFailed), ...ofJobs(world)].filter(isDue);
      const overdue = undelivered.exceeding(bounds.delivery, due);
      if (now() - world.servers.leaderSince < bounds.delivery) return;
      for (const { name } of overdue) violated(`${name} has not reached the pager.`);
    },
  };
};

function ofNodes(world: World, hasFailed: (host: Host) => boolean): Candidate[] {
  const mayBeHandled =
    (host?: Host, fault?: Fault) =>
    (firedAt: number): boolean =>
      host !== undefined &&
      fault !== undefined &&
      !hasFailed(host) &&
      mayBeRepaired(world, host, fault, firedAt);
  const present = problemsOf(world)
    .filter(({ needsAttention }) => needsAttention)
    .map((problem) => {
      const [host] = problem.hosts;
      return {
        ...problem,
        mayBeHandled: mayBeHandled(
          host,
          host?.faults.find((fault) => fault === problem.identity),
        ),
      };
    });
  const cleared = world.hosts.flatMap((host) => {
    const fault = unfinishedRepair(world, host);
    const isReportedBy = (text: string): boolean => mentions(text, host) || text.includes(" cluster:");
    const name = `the unfinished repair of ${host.id}`;
    return fault === undefined
      ? []
      : { name, identity: fault, isReportedBy, mayBeHandled: mayBeHandled(host, fault) };
  });
  return [...present, ...cleared];
}

function ofJobs(world: World): Candidate[] {
  const {
    scheduler: { queue },
    setup,
    operator,
    pager,
  } = world;
  const isHung = ({ state, training, attempt, isSuspended }: BatchJob): boolean =>
    state === "running" && training.current.state === "hung" && !attempt.host.absence && !isSuspended;
  // The page for a lost GPU stands for the hangs on its node.
  const isInhibited = ({ attempt }: BatchJob): boolean =>
    pager.open.some(({ text }) => text.startsWith("gpu_lost") && mentions(text, attempt.host));
  if (operator.acknowledgements.length > 0) return [];
  return queue.jobs
    .filter((job) => isHung(job) && !isInhibited(job))
    .map((job) => ({
      name: `the hang of job ${job.id}`,
      identity: job.attempt,
      isReportedBy: (text) => text.startsWith("job_stuck") && text.includes(job.id),
      mayBeHandled: () => {
        const isEligible =
          job.consent > 0 && job.hold === null && [null, "successor"].includes(job.script.obstacle);
        // The leader learns of a change from its next read.
        const isUnread = now() < Math.max(job.changedAt, queue.unavailableUntil) + confirmationSeconds;
        return setup.requeue === "act" && (isEligible || isUnread);
      },
    }));
}

function mayBeRepaired({ scheduler, setup }: World, host: Host, { type }: Fault, firedAt: number): boolean {
  if (type.reboot === "hides" || type.kind === "node_down") return false;
  const drain = scheduler.drainOf(host);
  // The leader cannot see a change while the scheduler is down.
  if (scheduler.changedAt(host) > firedAt - confirmationSeconds && now() < scheduler.outage.until)
    return true;
  if (drain !== null) return drain.repairBoot !== undefined;
  return setup.recovery[type.kind] === "repair" && now() < firedAt + drainSeconds;
}

/** The fault of a node that is still drained for its automatic repair. */
function unfinishedRepair({ scheduler, operator }: World, host: Host): Fault | undefined {
  const isMuted =
    operator.acknowledgements.length > 0 ||
    host.faults.some(({ type }) => operator.silencedUntil(host, type.kind) > 0);
  if (isMuted || host.removedAt > 0 || !scheduler.isInRepair(host) || scheduler.manualRepairOf(host))
    return undefined;
  const isCause = ({ component, confirmedAt, clearedAt }: Fault): boolean =>
    confirmedAt > 0 &&
    clearedAt !== null &&
    component !== "" &&
    scheduler.drainOf(host)?.reason.includes(component) === true;
  return host.faults.findLast(isCause);
}

/** Whether the alert is the only thing that has happened to a cluster with automation for it. */
function isUndisturbed(world: World, { kind, node }: NotifiedAlert): boolean {
  const { hosts, scheduler, operator, setup, commands, servers } = world;
  const faults = hosts.flatMap((host) => host.faults);
  const isQuiet =
    !operator.isPaused &&
    operator.resumedAt + scheduler.outage.until + scheduler.repairRequests.size + commands.aborted.size ===
      0 &&
    hosts.every((host) => host.removedAt === 0 && host.absences.every(({ isPlanned }) => isPlanned));
  if (!isQuiet) return false;
  if (kind === "job_stuck") {
    const [job, other] = scheduler.queue.jobs;
    if (job === undefined || other !== undefined || setup.requeue !== "act" || faults.length > 0)
      return false;
    const { consent, script, attempts, changedAt, attempt } = job;
    const isEligible =
      consent > 0 && script.obstacle === null && script.completingSeconds < 300 && attempts.length === 1;
    return (
      isEligible &&
      changedAt + scheduler.queue.unavailableUntil + servers.frozenUntil === 0 &&
      scheduler.queue.latencySeconds < 2 &&
      servers.crashes.length + servers.handovers.length < 2 &&
      now() < attempt.startedAt + world.deadlineSeconds
    );
  }
  const host = hosts.find(({ id }) => id === node);
  const [fault, other] = faults;
  if (host === undefined || fault === undefined || other !== undefined || host.failsUnderLoad) return false;
  const isEnabled =
    setup.recovery[kind] === "repair" && setup.scope === undefined && host.schedulerName !== null;
  const drain = scheduler.drainOf(host);
  const isUntouched = drain === null ? scheduler.changedAt(host) === 0 : drain.repairBoot !== undefined;
  const hasRebootMethod = host.boots.length === 0 && !host.agent.hasApprovedReboot;
  return (
    isEnabled &&
    !hasStalled(world, host) &&
    isUntouched &&
    hasRebootMethod &&
    !commands.holds.has(host) &&
    host.absences.length === 0 &&
    fault.type.reboot === "fixes" &&
    now() < fault.since + world.deadlineSeconds
  );
}

/** Nothing has worked on the node for almost 5 minutes, or servers were starting when it should have been drained. */
function hasStalled({ service, servers }: World, host: Host): boolean {
  return (
    service.losses.some((loss) => loss.host === host && (loss.until ?? now()) - loss.since > 240) ||
    servers.crashes.length + servers.handovers.length > 1 ||
    servers.leaderlessUntil > 0
  );
}
