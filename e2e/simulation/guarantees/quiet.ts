import { now } from "@ringrift/health-server/test-kit";
import type { NotifiedAlert, WebhookPayload } from "../world/environment.ts";
import { type Absence, type Host, shutdownSeconds } from "../world/host.ts";
import { alertText } from "../world/receivers.ts";
import type { World } from "../world/world.ts";
import { policyOf, raceSeconds } from "./automation.ts";
import { bounds } from "./expectations.ts";
import type { Guarantee } from "./guarantee.ts";
import { schedulerIncidents } from "./scheduler.ts";

/** A flapping alert, the wait before its resolved notification, and the delivery. */
const closingSeconds = bounds.flapping + 120 + bounds.delivery;
const upgradeSeconds = 60;

/** Each notification has a cause and is sent once. Routine operations neither notify nor pause training. */
export const quiet: Guarantee = (world, { exercised, violated }) => {
  const { hosts, servers, receivers } = world;
  const alertIds = new Map<string, Set<string>>();
  const sent = new Set<string>();
  function checkRepeats({ data }: WebhookPayload): void {
    const news = data.alerts.map((alert) => `${alert.id} ${alert.state} ${alert.severity} ${alert.summary}`);
    // An announced action that does not start is corrected, once.
    if (data.lines[0]?.startsWith("Automation is not handling"))
      news.push(`${data.alerts.map(({ id }) => id)} declined`);
    // One GPU has failed in place of another.
    if (data.alerts.some(({ summary }) => / of 8 GPUs /.test(summary)))
      news.push(
        `${data.alerts.map(({ id }) => id)} ${hosts.flatMap(({ faults }) => faults.filter(({ type }) => type.kind === "gpu_lost")).length}`,
      );
    // An alert that has become worse is notified again.
    const [condition] =
      /able to receive jobs|GPUs are out of service|is stranded/.exec(data.lines.join()) ?? [];
    if (condition !== undefined || world.operator.acknowledgements.length > 0)
      news.push(
        `${data.alerts.map(({ id }) => id)} ${hosts.map((host) => world.scheduler.changedAt(host))} ${world.service.returns} ${condition} ${world.operator.acknowledgements.length}`,
      );
    if (news.every((each) => sent.has(each))) violated(`"${data.title}" was sent twice.`);
    for (const each of news) sent.add(each);
    for (const { id, node, kind } of data.alerts) {
      const ids = (alertIds.get(`${node} ${kind}`) ?? new Set()).add(id);
      alertIds.set(`${node} ${kind}`, ids);
      if (ids.size > occurrences(world, node, kind))
        violated(`One ${kind} on ${node} was notified as several alerts.`);
    }
  }
  return {
    onEffect: (effect) => {
      if (effect.type !== "notification") return;
      const { data } = effect.payload;
      for (const alert of data.alerts)
        if (!hasCause(world, alert)) violated(`Nothing explains "${alertText(alert)}".`);
      const mayRepeat = servers.crashes.length > 0 || receivers.some(({ outage }) => outage.until > 0);
      if (!mayRepeat && data.reason !== "reminder") checkRepeats(effect.payload);
    },
    onSample: ({ status }) => {
      for (const { absence } of hosts)
        if (absence?.isPlanned) exercised("planned departures and ordered reboots", absence);
      for (const at of servers.handovers) exercised("graceful leader changes", at);
      const troubleUntil = lastTrouble(world);
      if (troubleUntil === 0 && status.pipeline.state === "paused")
        violated(`Training is paused: ${status.pipeline.text}`);
      if (now() - Math.max(troubleUntil, servers.leaderSince) < closingSeconds) return;
      exercised("healthy periods", troubleUntil);
      for (const { name, open } of [...receivers, world.standby])
        if (open.length > 0 && (name !== "webhook" || servers.crashes.length === 0))
          violated(`"${open[0]?.text}" is still open in ${name}.`);
    },
  };
};

/** How often a fault has begun, or has come back into monitoring. */
function occurrences(world: World, node: string | null, kind: string): number {
  const affected = world.hosts.filter(({ id }) => node === null || node === id);
  if (affected.some(({ removedAt }) => removedAt > 0)) return Number.POSITIVE_INFINITY;
  const ofScheduler = schedulerIncidents(world, node, kind);
  if (ofScheduler !== undefined) return ofScheduler;
  if (kind === "node_failing_jobs") return Number.POSITIVE_INFINITY;
  if (/^(?:node|agent)/.test(kind)) return affected.flatMap(({ absences }) => absences).length;
  return (
    affected.flatMap(({ faults }) => faults).filter(({ type }) => type.kind === kind).length ||
    Number.POSITIVE_INFINITY
  );
}

/** Whether anything but routine operations has happened to a repair of this host. */
function wasRepairDisturbed({ scheduler, servers, commands }: World, host: Host): boolean {
  const { faults, absences, failsUnderLoad, strayProcesses, removedAt } = host;
  const hasClearedItself = faults.some(
    ({ clearedAt }) => clearedAt !== null && clearedAt !== host.boots[0]?.at,
  );
  const isCurable =
    faults.length === 1 && faults[0]?.type.reboot === "fixes" && !hasClearedItself && !failsUnderLoad;
  const disturbances =
    scheduler.outage.until + servers.crashes.length + strayProcesses + removedAt + host.slowPortSince;
  return (
    !(isCurable || (faults.length === 0 && !failsUnderLoad)) ||
    disturbances > 0 ||
    commands.aborted.has(host) ||
    absences.some(({ isPlanned }) => !isPlanned)
  );
}

/** 0 if there have only been routine operations. */
function lastTrouble(world: World): number {
  const ofHosts = world.hosts.flatMap((host) => [
    ...host.faults.map(({ clearedAt }) => clearedAt),
    ...host.absences.filter((absence) => !isRoutine(world, absence)).map(({ until }) => until),
    // Alerts cannot resolve while the node is unreachable.
    ...host.absences.map(({ until }) => (host.faults.length > 0 ? until : 0)),
    host.failsUnderLoad ||
    host.slowPortSince > 0 ||
    (world.scheduler.drainOf(host) !== null && host.faults.some(({ type }) => type.reboot === "hides")) ||
    host.faults.some(
      (fault) => fault.type.reboot === "hides" && policyOf(world.setup, fault, host) !== "advise",
    ) ||
    world.scheduler.drainOf(host)?.alert != null ||
    (world.scheduler.isInRepair(host) && wasRepairDisturbed(world, host))
      ? null
      : 0,
    host.faults.length > 0 ? world.scheduler.changedAt(host) : 0,
  ]);
  const ofServices = [world.scheduler, ...world.receivers].map(({ outage }) => outage.until);
  return Math.max(
    ...ofHosts.map((until) => until ?? now()),
    ...ofServices,
    ...world.service.losses.flatMap(({ since, until }) =>
      until !== null && until - since < 120 ? [] : (until ?? now()),
    ),
    ...world.jobs.map(({ current }) => (/hung|diverged/.test(current.state) ? now() : current.at)),
    world.scheduler.shortJobs.wasBroken.size > 0 ? now() : 0,
    world.servers.leaderlessUntil,
    world.servers.fullUntil,
  );
}

function isRoutine({ scheduler, servers }: World, { how, isPlanned, since, until }: Absence): boolean {
  if (how !== "left") return false;
  if ((until ?? now()) - since < upgradeSeconds) return true;
  // The only server crashed before it had saved its reboot request, and then missed the shutdown.
  const isOrderLost =
    servers.wereAllDown(since, since) &&
    servers.crashes.some((at) => Math.abs(since - shutdownSeconds - at) < raceSeconds);
  // Only the scheduler knows that a departure is planned.
  return isPlanned && !isOrderLost && Math.max(scheduler.outage.until, servers.leaderlessUntil) < since;
}

function hasCause(world: World, { node, kind, subject }: NotifiedAlert): boolean {
  const hosts = world.hosts.filter(({ id }) => node === null || node === id);
  const wasAway = (host: Host, how: Absence["how"], seconds: number): boolean =>
    host.absences.some((absence) => {
      const { since, until } = absence;
      // A server that was not running cannot know how an agent disconnected.
      const isMatch =
        absence.how === how ||
        (how === "silent" && world.servers.wereAllDown(since, absence.how === "left" ? since : until));
      return isMatch && !isRoutine(world, absence) && (until ?? now()) - since >= seconds;
    });
  switch (kind) {
    case "node_down":
    case "many_nodes_silent":
      return hosts.some((host) => wasAway(host, "silent", 4));
    case "nodes_down_together":
      return hosts.filter((host) => wasAway(host, "silent", 4) || wasAway(host, "left", 240)).length >= 2;
    case "shared_fault":
      return (
        hosts.filter(({ faults }) =>
          faults.some(({ type, component }) => subject.startsWith(`${type.kind}:${component}`)),
        ).length >= 3
      );
    case "node_not_back":
      return hosts.some((host) => wasAway(host, "left", 180));
    case "agent_stopped":
      return hosts.some((host) => wasAway(host, "killed", 0));
    case "job_stuck":
    case "job_may_be_stuck":
    case "job_slow":
    case "loss_invalid":
      return world.jobs.some(
        ({ id, history }) =>
          subject.endsWith(id) &&
          history.some(
            ({ state }) =>
              state ===
              { job_stuck: "hung", job_may_be_stuck: "hung", job_slow: "slow", loss_invalid: "diverged" }[
                kind
              ],
          ),
      );
    case "job_crash_loop":
      return world.scheduler.queue.jobs.some(
        ({ id, attempts, script }) => subject.endsWith(id) && attempts.length > 3 && !script.savesCheckpoints,
      );
    case "requeue_stalled":
      return world.scheduler.queue.jobs.some(
        ({ id, script }) =>
          subject.endsWith(id) &&
          (script.completingSeconds >= 300 || world.scheduler.queue.unavailableUntil > 0),
      );
    case "scheduler_unresponsive":
    case "node_out_of_service":
    case "nodes_out_of_service":
      return schedulerIncidents(world, node, kind) !== 0;
    case "node_failing_jobs":
      return hosts.some((host) => world.scheduler.shortJobs.wasBroken.has(host));
    case "server_cannot_save":
      return world.servers.fullUntil > 0;
    case "no_leader":
      return world.servers.leaderlessUntil > 0;
    case "messages_not_taken":
      return world.receivers.some(({ outage }) => outage.until > 0);
    case "validation_failed":
      return hosts.some(({ failsUnderLoad, slowPortSince }) => failsUnderLoad || slowPortSince > 0);
    case "repair_failed":
      return hosts.some(
        (host) =>
          (host.faults.length > 0 || world.scheduler.repairRequests.has(host)) &&
          wasRepairDisturbed(world, host),
      );
    case "inspection_required":
      return hosts.some(({ faults }) =>
        faults.some(({ type, clearedAt }) => type.reboot === "hides" && clearedAt !== null),
      );
    default:
      return hosts.some(({ faults }) => faults.some(({ type }) => type.kind === kind));
  }
}
