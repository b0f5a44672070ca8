import { type FaultKind, faultCatalog } from "@ringrift/protocol";
import { type CatalogedReading, statusOfFaults } from "@ringrift/protocol/internal";
import type { Coverage } from "./coverage.ts";
import { type Checked, hostProbe, outcomeOf } from "./host-probe.ts";
import type { CheckRule, Probe } from "./probe.ts";

type Described = Omit<Probe, "rules" | "confirmRuns" | "isOutdated" | "ready" | "run" | "poll" | "close">;

/**
 * A check of ours. The manual's page of checks and the servers' catalogue of readings are made of it.
 *
 * @typeParam Needs What it takes of the `Host`. What is optional there and no part of `Host` is for tests.
 */
export interface Check<Needs> extends Described {
  /** The kinds that it reports. Their words stand in the catalogue of faults. */
  readonly faults: readonly FaultKind[];
  readonly readings: readonly CatalogedReading[];
  /** What else its entry in the manual should say. */
  readonly notes?: string;
  /** Called once for a host, so that it can keep what it saw between runs. */
  readonly start: (host: Needs) => Started;
}

/** A check at work on one host. */
export interface Started
  extends Pick<Probe, "isSaidOutright" | "isOutdated" | "ready" | "close" | "keepsInterval"> {
  /** Overrides the default interval of the check. */
  readonly intervalSeconds?: number;
  check(signal: AbortSignal): Promise<Checked>;
  /** What cannot wait for the next run; null when there is nothing new. */
  poll?(): Promise<Checked | null>;
}

/** What every check gets. */
export interface Clock {
  /** Wall clock, seconds since 1970. */
  readonly nowSeconds: () => number;
}

/** @param labels Those beside `node`. */
export function reading(name: string, meaning: string, ...labels: string[]): CatalogedReading {
  return { name, labels, meaning };
}

/** A reading that each GPU has. */
export function gpuReading(name: string, meaning: string, ...labels: string[]): CatalogedReading {
  return reading(`gpu_${name}`, meaning, "gpu", "uuid", ...labels);
}

/** The check, started on a host. */
export function probeOf<Needs>(
  check: Check<Needs>,
  host: NoInfer<Needs> & Clock,
  coverage?: Coverage,
): Probe {
  const { faults, readings: _, notes: __, start, ...described } = check;
  const { poll, ...started } = start(host);
  const covered = (checked: Checked): Checked =>
    coverage === undefined ? checked : { ...checked, judgement: coverage.apply(checked.judgement) };
  const probe = hostProbe(
    {
      ...described,
      ...started,
      check: (signal) => started.check(signal).then(covered),
      rules: faults.map(ruleOf),
    },
    host.nowSeconds,
  );
  if (poll === undefined) return probe;
  return {
    ...probe,
    async poll() {
      const startedAt = host.nowSeconds();
      const checked = await poll();
      return checked === null ? null : outcomeOf(check, covered(checked), startedAt, host.nowSeconds());
    },
  };
}

function ruleOf(kind: FaultKind): CheckRule {
  const fault = faultCatalog[kind];
  return { state: statusOfFaults([fault]), when: fault.meaning, advice: fault.action };
}
