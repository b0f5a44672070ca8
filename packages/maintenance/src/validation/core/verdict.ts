import type { GpuResult, ValidationOutcome, ValidationResult } from "@ringrift/protocol/internal";

export interface TestedGpu {
  readonly index: number;
  readonly uuid: string;
  readonly serial: string | null;
  readonly name: string;
  readonly busId?: string;
  readonly migEnabled?: boolean;
}

export type GpuSpeed = Pick<GpuResult, "gigaflops" | "pcieBytesPerSecond">;

/** What a test program left behind. */
export interface ToolOutput {
  /** Null if it was killed. */
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface Finding {
  readonly outcome: ValidationOutcome;
  readonly summary: string;
  readonly nextStep?: string | undefined;
  readonly mayRetry?: boolean;
}

/** The result of one test. Its texts are not yet bounded. */
export interface Verdict extends Finding {
  readonly notes?: readonly string[];
  /** By GPU index. Absent if the test does not tell GPUs apart. */
  readonly gpus?: ReadonlyMap<number, Finding>;
  readonly speeds?: ReadonlyMap<number, GpuSpeed>;
  readonly bandwidth?: ValidationResult["bandwidth"];
}

const repairStep =
  "Keep the node drained and have it repaired. For a vendor ticket, run `sudo ringrift bundle` on the node.";

export function passed(summary: string): Finding {
  return { outcome: "passed", summary };
}

export function failed(summary: string, nextStep: string = repairStep): Finding {
  return { outcome: "failed", summary, nextStep };
}

export function untested(summary: string, nextStep: string): Finding {
  return { outcome: "could_not_test", summary, nextStep };
}

/** The node was only too busy or too slow, so a repair validates it again. */
export function postponed(summary: string, nextStep: string): Finding {
  return { ...untested(summary, nextStep), mayRetry: true };
}

/** The first failure, or else the first finding that could not be tested. */
export function worstProblem<T extends Finding>(findings: readonly T[]): T | undefined {
  return (
    findings.find(({ outcome }) => outcome === "failed") ??
    findings.find(({ outcome }) => outcome === "could_not_test")
  );
}
