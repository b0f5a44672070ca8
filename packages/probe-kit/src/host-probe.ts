import { type Judgement, toFinding } from "./judgement.ts";
import type { Probe, ProbeOutcome } from "./probe.ts";
import { systemSeconds } from "./system-clock.ts";

/** A probe of this host: its description, and one function that reads and judges. */
export interface HostProbe extends Omit<Probe, "run" | "poll" | "close" | "rules"> {
  readonly rules?: Probe["rules"];
  check(signal: AbortSignal): Promise<Checked>;
}

/** What one look has found. */
export interface Checked extends Omit<ProbeOutcome, "report" | "faults"> {
  readonly judgement: Judgement;
}

/** The probe that reports what `check` found. */
export function hostProbe(parts: HostProbe, nowSeconds: () => number = systemSeconds): Probe {
  const { check, rules = [], ...described } = parts;
  return {
    ...described,
    rules,
    async run(signal) {
      const startedAt = nowSeconds();
      return outcomeOf(parts, await check(signal), startedAt, nowSeconds());
    },
  };
}

export function outcomeOf(
  { name, reads }: Pick<Probe, "name" | "reads">,
  { judgement, ...rest }: Checked,
  startedAt: number,
  now: number,
): ProbeOutcome {
  return { ...toFinding(name, reads, judgement, now, startedAt), ...rest };
}
