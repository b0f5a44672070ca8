import { now } from "@ringrift/health-server/test-kit";
import type { Fault } from "../world/faults.ts";
import type { Host } from "../world/host.ts";
import type { Guarantee } from "./guarantee.ts";

/** Neither a scheduler nor a report can take back a request that is already on its way. */
export const raceSeconds = 1;

/** Drains, reboots and tests hit only a node whose own fault is configured for them, and never a busy or silenced one. */
export const automation: Guarantee = (world, { exercised, violated }) => {
  const { scheduler, operator, setup } = world;
  /** The faults at each host's latest automatic drain. */
  const causes = new Map<Host, readonly Fault[]>();
  const rebooted = new Set<Fault>();
  const policyOf = ({ type }: Fault): string => setup.recovery[type.kind] ?? "advise";
  const isSilenced = (host: Host): boolean => operator.silencedUntil(host) > now();
  const isBusy = ({ jobs, strayProcesses }: Host): boolean => jobs + strayProcesses > 0;

  function checkDrain(host: Host): string | false {
    const faults = host.faults.filter(
      (fault) => policyOf(fault) !== "advise" && now() - (fault.clearedAt ?? now()) < raceSeconds,
    );
    causes.set(host, faults);
    return faults.length === 0 && "it has no fault that allows this";
  }

  function checkReboot(host: Host): string | false {
    const faults = causes.get(host)?.filter((fault) => policyOf(fault) === "repair") ?? [];
    const isRepeated = faults.every((fault) => rebooted.has(fault));
    for (const fault of faults) rebooted.add(fault);
    if (faults.length === 0) return "it had no fault that allows this";
    if (isRepeated) return "it was already rebooted for this incident";
    return isSilenced(host) ? "it is silenced" : checkIdle(host);
  }

  function checkIdle(host: Host): string | false {
    if (now() - scheduler.changedAt(host) < raceSeconds) return false;
    if (isBusy(host)) return "it is not empty";
    return scheduler.drainOf(host)?.repairBoot === undefined && "it is not drained for a repair";
  }

  const checks: Readonly<Record<string, (host: Host) => string | false>> = {
    drain: checkDrain,
    reboot: checkReboot,
    validation: checkIdle,
  };
  return {
    onEffect: (effect) => {
      if (!("node" in effect) || !(effect.type in checks)) return;
      exercised(`${effect.type}s`, effect);
      const mistake = checks[effect.type]?.(world.host(effect.node));
      if (mistake) violated(`Automatic ${effect.type} of ${effect.node}, although ${mistake}.`);
    },
    onSample: () => {
      for (const [host, faults] of causes) {
        if (scheduler.drainOf(host)?.repairBoot === undefined || faults.some((fault) => rebooted.has(fault)))
          continue;
        if (isSilenced(host) || isBusy(host)) exercised("repairs of silenced or busy nodes", faults);
      }
    },
  };
};
