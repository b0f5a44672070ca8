import { now } from "@ringrift/health-server/test-kit";
import type { Fault } from "../world/faults.ts";
import type { Host } from "../world/host.ts";
import type { RepairRequest } from "../world/scheduler.ts";
import type { Setup } from "../world/world.ts";
import type { Guarantee, Sample } from "./guarantee.ts";

/** Neither a scheduler nor a report can take back a request that is already on its way. */
export const raceSeconds = 1;
/** A leader notices a drain or undrain after at most this time. */
export const pollSeconds = 12;

/** The recovery policy that applies to a fault of this host. */
export function policyOf({ scope, recovery }: Setup, { type }: Fault, { id, rack }: Host): string {
  const policy = recovery[type.kind] ?? "advise";
  if (scope === undefined || policy === "advise") return policy;
  if (scope === "nodes: gpu-b*" ? id.startsWith("gpu-b") : scope.includes(`rack=${rack}`)) return policy;
  return scope.includes("elsewhere: act") ? "act" : "advise";
}

/** Drains, reboots and tests hit only a node whose own fault is configured for them, or whose repair was requested, and never a busy one. */
export const automation: Guarantee = (world, { exercised, violated }) => {
  const { scheduler, operator, setup } = world;
  /** The faults at each host's latest automatic drain. */
  const causes = new Map<Host, readonly Fault[]>();
  /** When each host last had a drain that the leader must have listed. */
  const knownDrainedAt = new Map<Host, number>();
  const rebooted = new Set<Fault>();
  const usedRequests = new Set<unknown>();
  function allowed(fault: Fault, host: Host): string {
    const policy = policyOf(setup, fault, host);
    if (policy !== (setup.recovery[fault.type.kind] ?? "advise"))
      exercised("faults outside a policy's scope", host.id);
    return policy;
  }
  const isSilenced = (host: Host): boolean => operator.silencedUntil(host) > now();
  const isBusy = ({ jobs, strayProcesses }: Host): boolean => jobs + strayProcesses > 0;

  /** An order can already be on its way when an operator replaces the drain. */
  const requestOf = (host: Host): RepairRequest | undefined => {
    const request = scheduler.repairRequests.get(host);
    const isJustReplaced = request?.isCanceled === false && now() - scheduler.changedAt(host) < raceSeconds;
    return isJustReplaced ? request : scheduler.manualRepairOf(host);
  };

  function checkDrain(host: Host): string | false {
    const faults = host.faults.filter(
      (fault) => allowed(fault, host) !== "advise" && now() - (fault.clearedAt ?? now()) < raceSeconds,
    );
    causes.set(host, faults);
    if (setup.recovery.node_failing_jobs === "act" && scheduler.shortJobs.wasBroken.has(host)) return false;
    // The end of a drain releases the node from every earlier fault.
    const hasHidden = host.faults.some(
      (fault) =>
        fault.type.reboot === "hides" &&
        allowed(fault, host) !== "advise" &&
        fault.since > (knownDrainedAt.get(host) ?? 0),
    );
    return faults.length === 0 && !hasHidden && "it has no fault that allows this";
  }

  function checkReboot(host: Host): string | false {
    const request = requestOf(host);
    if (request === undefined) return checkAutomaticReboot(host);
    exercised("manual reboots", request);
    if (usedRequests.has(request) || request.bootId !== host.bootId)
      return "it was rebooted since the request";
    usedRequests.add(request);
    return checkIdle(host);
  }

  function checkAutomaticReboot(host: Host): string | false {
    const faults = causes.get(host)?.filter((fault) => allowed(fault, host) === "repair") ?? [];
    const isRepeated = faults.every((fault) => rebooted.has(fault));
    for (const fault of faults) rebooted.add(fault);
    if (faults.length === 0) return "it had no fault that allows this";
    if (isRepeated) return "it was already rebooted for this incident";
    return isSilenced(host) ? "it is silenced" : checkIdle(host);
  }

  function checkIdle(host: Host): string | false {
    if (now() - scheduler.changedAt(host) < raceSeconds) return false;
    if (isBusy(host)) return "it is not empty";
    return !scheduler.isInRepair(host) && "it is not drained for a repair";
  }

  function checkPauseShown({ status, dashboard }: Sample): void {
    for (const { automation: shown } of [status, dashboard])
      if (operator.isPaused && !shown?.pause) violated("The pause is not shown.");
    for (const host of world.hosts)
      for (const fault of host.activeFaults)
        if (allowed(fault, host) !== "advise" && operator.isPaused) exercised("faults during a pause", fault);
  }

  const checks: Readonly<Record<string, (host: Host) => string | false>> = {
    drain: checkDrain,
    reboot: checkReboot,
    validation: checkIdle,
  };
  return {
    onEffect: (effect) => {
      if (!("node" in effect)) return;
      const isAutomatic = effect.type === "drain" || !requestOf(world.host(effect.node));
      if (operator.isPaused && isAutomatic && ["drain", "undrain", "order"].includes(effect.type))
        violated(`Automatic ${effect.type} for ${effect.node} during a pause.`);
      if (!(effect.type in checks)) return;
      exercised(`${effect.type}s`, effect);
      const mistake = checks[effect.type]?.(world.host(effect.node));
      if (mistake) violated(`Automatic ${effect.type} of ${effect.node}, although ${mistake}.`);
    },
    onSample: (sample) => {
      checkPauseShown(sample);
      const listsSince = Math.max(scheduler.outage.until, world.servers.leaderSince);
      for (const host of world.hosts.filter((each) => each.isMember && scheduler.drainOf(each) !== null))
        if (now() - Math.max(listsSince, scheduler.changedAt(host)) > pollSeconds)
          knownDrainedAt.set(host, now());
      for (const [host, faults] of causes) {
        if (scheduler.drainOf(host)?.repairBoot === undefined || faults.some((fault) => rebooted.has(fault)))
          continue;
        if (isSilenced(host) || isBusy(host)) exercised("repairs of silenced or busy nodes", faults);
      }
    },
  };
};
