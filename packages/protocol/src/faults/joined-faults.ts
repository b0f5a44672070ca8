// core: pure

import { commonXid } from "./common-summary.ts";
import type { Fault, OpenFault } from "./fault.ts";
import { catalogEntry, type FaultKind } from "./fault-catalog.ts";
import { byUrgency } from "./fault-severity.ts";
import { remedyOf } from "./remedy.ts";
import { gpuIndexOf, xidOf } from "./summary-facts.ts";

/** What a lost GPU causes elsewhere on its node. */
const causedByLostGpu: ReadonlySet<string> = new Set<FaultKind>(["gpus_missing", "nvlink_down"]);
const maxEvidenceLength = 500;

/**
 * Merges a node's faults of the same kind on several GPUs. Consequences of a lost GPU are downgraded to `info`, as
 * are stuck processes if the fault that blocks them is listed.
 *
 * @param gpus The node's GPU count, or null if unknown.
 */
export function joinGpuFaults(faults: readonly OpenFault[], gpus: number | null): readonly OpenFault[] {
  const holds = faults.some(
    ({ kind, severity }) => severity !== "info" && catalogEntry(kind)?.holdsProcesses,
  );
  const own = faults.filter(isOfGpu);
  if (own.length === 0 && !holds) return faults;
  const lost = new Set(own.filter(({ kind }) => kind === "gpu_lost").map(({ subject }) => subject));
  const follows = (fault: Fault): boolean =>
    (fault.kind !== "gpu_lost" && (lost.has(fault.subject) || (lost.size > 0 && isCausedByLostGpu(fault)))) ||
    (holds && fault.kind === "process_stuck");
  const downgraded = faults.map((fault) =>
    follows(fault) ? { ...fault, severity: "info" as const } : fault,
  );
  const groups = Map.groupBy(downgraded, (fault) =>
    isOfGpu(fault) && catalogEntry(fault.kind)?.plural ? `${fault.kind} ${fault.severity === "info"}` : fault,
  );
  return [...groups.values()].map((group) => joined(group, gpus));
}

/** Once a GPU is lost, nvidia-smi requests a reboot for each of the others. An Xid is a failure of their own. */
export function isCausedByLostGpu(fault: Fault): boolean {
  if (fault.kind !== "gpu_needs_reset") return causedByLostGpu.has(fault.kind);
  return xidOf(fault) === undefined && remedyOf(fault).some(({ type }) => type === "reboot");
}

function joined(group: readonly OpenFault[], gpus: number | null): OpenFault {
  const sorted = group.toSorted((a, b) => byUrgency(a, b) || a.subject.localeCompare(b.subject, "en"));
  const [worst] = sorted as [OpenFault];
  if (sorted.length === 1) return worst;
  const delays = sorted.flatMap(({ alertAfterSeconds }) => alertAfterSeconds ?? []);
  const xid = commonXid(sorted);
  const count = `${sorted.length}${gpus === null ? "" : ` of ${Math.max(gpus, sorted.length)}`}`;
  const each =
    (xid === undefined ? null : gpuNames(sorted)) ?? sorted.map(({ summary }) => summary).join("; ");
  const { backSeconds: _back, gpuIndex: _index, xid: _xid, ...first } = worst;
  const clearedSeconds = sorted.flatMap(({ backSeconds }) => backSeconds ?? []);
  return {
    ...first,
    ...(clearedSeconds.length === sorted.length ? { backSeconds: Math.min(...clearedSeconds) } : {}),
    subject: sorted.map(({ subject }) => subject).sort()[0] ?? worst.subject,
    summary: `${count} GPUs ${catalogEntry(worst.kind)?.plural}${xid === undefined ? "" : ` (Xid ${xid})`}`,
    evidence: each.slice(0, maxEvidenceLength),
    ...(xid === undefined ? {} : { xid }),
    ageSeconds: Math.max(...sorted.map(({ ageSeconds }) => ageSeconds)),
    ...(delays.length === 0 ? {} : { alertAfterSeconds: Math.min(...delays) }),
    parts: sorted.length,
  };
}

/** "GPU 0, GPU 3"; null if an index is unknown. */
function gpuNames(faults: readonly Fault[]): string | null {
  const indices = faults.flatMap((fault) => gpuIndexOf(fault) ?? []).sort((a, b) => a - b);
  return indices.length < faults.length ? null : indices.map((index) => `GPU ${index}`).join(", ");
}

type Identity = Pick<Fault, "kind" | "subject" | "parts">;

/** A fault of several GPUs stays the same while their number changes. */
export function isSameFault(a: Identity, b: Identity): boolean {
  if (a.kind !== b.kind || a.subject === b.subject) return a.kind === b.kind;
  return (a.parts ?? b.parts) !== undefined && isOfGpu(a) && isOfGpu(b);
}

function isOfGpu({ subject }: Pick<Fault, "subject">): boolean {
  return subject.startsWith("gpu:");
}
