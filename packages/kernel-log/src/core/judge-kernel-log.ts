import type { Judgement, Measure } from "@ringrift/probe-kit/internal";
import type { GpuRoster } from "@ringrift/probes-gpu/internal";
import { advise, clip } from "@ringrift/protocol/internal";
import type { SourceProblem } from "../source.ts";
import type { KernelFaults } from "./kernel-faults.ts";
import type { KeptFault } from "./kernel-memory.ts";
import { withoutFollowers } from "./one-cause.ts";
import { reportedGpuFault, reportedHostFault, suspectGpuFault, withExpiry } from "./reported-fault.ts";
import { withoutFollowingXids } from "./xid-followers.ts";

/** What is known of the kernel log after a poll. */
export interface KernelLogEvidence {
  readonly faults: KernelFaults;
  /** Where it is read from, for people. */
  readonly from: string;
  readonly problem: SourceProblem | null;
  /** Why what was read could not be remembered, or was forgotten; null while all is well. */
  readonly memoryProblem: string | null;
  readonly linesRead: number;
  readonly linesLost: number;
}

/** `logWanted`: the operator named a log. `gpus`: the host has or should have NVIDIA hardware. */
export interface KernelLogExpectation {
  readonly logWanted: boolean;
  readonly gpus: boolean;
}

const maxListed = 32;

/** Judges the errors of GPUs and NVSwitches (Xid, SXid). */
export function judgeXids(
  evidence: KernelLogEvidence,
  expected: KernelLogExpectation,
  roster: GpuRoster,
  nowSeconds: number,
): Judgement {
  const kept = evidence.faults.gpuFaults(nowSeconds);
  const suspects = evidence.faults.suspectGpus(nowSeconds);
  const measures: Measure[] = evidence.faults
    .errorCounts()
    .map(({ kind, busId, code, count }) =>
      kind === "xid"
        ? { name: "gpu_xid_errors_total", labels: { ...roster.labels(busId), xid: code }, value: count }
        : { name: "nvswitch_sxid_errors_total", labels: { switch: busId, sxid: code }, value: count },
    );
  if (
    kept.length + suspects.length === 0 &&
    !expected.gpus &&
    (evidence.problem === null || !expected.logWanted)
  )
    return {
      faults: [],
      absence: "not_applicable",
      reason: `no NVIDIA hardware found${evidence.problem === null ? ", and no GPU errors in the kernel log" : ""}`,
      measures,
    };
  const faults = [
    ...suspects.map((suspect) => suspectGpuFault(suspect, roster)),
    ...withoutFollowingXids(kept).map((fault) =>
      withExpiry(reportedGpuFault(fault, roster), fault, nowSeconds),
    ),
  ];
  const { problem } = evidence;
  const isReportedBefore = problem !== null && (expected.logWanted || !problem.absent);
  return {
    ...whatIsKnown(evidence, expected.logWanted || expected.gpus, "No active GPU errors in the kernel log."),
    ...(isReportedBefore ? { reportedBy: "kernel-log" } : {}),
    faults,
    details: detailsOf(evidence, kept, nowSeconds),
    measures,
  };
}

/** Judges the faults of the host in the log, without those of its GPUs. */
export function judgeKernelLog(
  evidence: KernelLogEvidence,
  expected: Pick<KernelLogExpectation, "logWanted">,
  nowSeconds: number,
): Judgement {
  const { faults, problem } = evidence;
  const kept = withoutFollowers(
    faults.hostFaults(nowSeconds).filter(({ count, needed }) => count >= needed),
    faults.gpuFaults(nowSeconds),
  );
  const read = problem === null;
  const total = (name: string, value: number, labels: Readonly<Record<string, string>> = {}): Measure =>
    read || value > 0 ? { name, labels, value } : { name, labels, value: null, absence: "unknown" };
  const measures = [
    ...Object.entries(faults.kindCounts()).map(([kind, count]) =>
      total("kernel_log_faults_total", count, { kind }),
    ),
    total("kernel_log_lines_total", evidence.linesRead),
    total("kernel_log_lost_lines_total", evidence.linesLost),
    total("kernel_log_suppressed_errors_total", faults.unreported),
    // Its old name, for dashboards that were made before.
    total("kernel_log_untold_errors_total", faults.unreported),
  ];
  return {
    ...whatIsKnown(evidence, expected.logWanted, "No active faults in the kernel log."),
    faults: kept.map((fault) => withExpiry(reportedHostFault(fault), fault, nowSeconds)),
    details: detailsOf(evidence, kept, nowSeconds),
    measures,
  };
}

/** @param isWanted Whether a log that does not exist here is a problem. */
function whatIsKnown(
  { problem }: KernelLogEvidence,
  isWanted: boolean,
  quiet: string,
): Pick<Judgement, "reason" | "absence" | "remedy"> {
  if (problem === null) return { reason: quiet };
  const { reason, action, absent } = problem;
  if (!absent || isWanted) return { reason, remedy: [advise.task(action)], absence: "unknown" };
  return {
    reason: `${reason}. The kernel log is not available in a container; the agent on the host monitors it`,
    absence: "not_applicable",
  };
}

function detailsOf(
  { from, memoryProblem, linesLost }: KernelLogEvidence,
  kept: readonly KeptFault[],
  nowSeconds: number,
): Readonly<Record<string, unknown>> {
  return {
    from,
    linesLost,
    memoryProblem,
    faults: kept.slice(0, maxListed).map((fault) => listed(fault, nowSeconds)),
    faultsLeftOut: Math.max(0, kept.length - maxListed),
  };
}

function listed(fault: KeptFault, nowSeconds: number): Record<string, unknown> {
  const { subject, severity, action, reason, advice, count, firstAt, lastAt, bootId } = fault;
  const ageSeconds = Math.max(0, Math.round(nowSeconds - lastAt));
  return {
    subject,
    severity,
    action,
    reason: clip(reason, 400),
    advice,
    count,
    firstAt,
    lastAt,
    ageSeconds,
    bootId,
  };
}
