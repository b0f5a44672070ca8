// core: pure
import type { Fault, OpenFault } from "../faults/fault.ts";
import type { FaultKind } from "../faults/fault-catalog.ts";
import { byUrgency } from "../faults/fault-severity.ts";
import { naturalOrder } from "./natural-order.ts";

/** What is wrong with several GPUs: "3 of 8 GPUs" stands before it. */
const several: Partial<Readonly<Record<FaultKind, string>>> = {
  gpu_lost: "are lost",
  gpu_needs_reset: "need a reset or a reboot",
  gpu_broken: "have hardware failures",
  gpu_memory_errors: "had uncorrectable ECC errors",
  gpu_repair_pending: "have repairs pending a reset",
  gpu_overheating: "are overheating",
  gpu_slowed: "are throttled",
  gpu_pcie_lanes_missing: "have reduced PCIe link width",
  gpu_pcie_slow: "have reduced PCIe link speed",
  gpu_differs: "differ from their peers",
  gpu_odd: "are outliers among their peers",
  gpu_driver_failed: "failed driver initialization",
  gpu_inforom_corrupt: "have a corrupt infoROM",
  gpu_unlicensed: "have no vGPU license",
  nvlink_errors: "have NVLink data errors",
  nvlink_down: "have inactive NVLinks",
  nvlink_fabric_error: "have NVLink fabric errors",
  gpu_memory_held: "have leaked memory",
  gpu_fails_programs: "are causing repeated application failures",
};
/** What a lost GPU causes elsewhere on its node. */
const causedByLostGpu: ReadonlySet<string> = new Set<FaultKind>(["gpus_missing", "nvlink_down"]);
/** What does not answer, and holds the processes that use it. */
const holdsProcesses: ReadonlySet<string> = new Set<FaultKind>([
  "disk_hung",
  "gpu_driver_hung",
  "network_mount_down",
]);
const longestEvidence = 500;

/**
 * The faults of one node, with one fault for GPUs with the same trouble. Faults that follow from a
 * lost GPU have severity info, and so have stuck processes beside what they wait for.
 *
 * @param gpus How many GPUs the node has; null where that is not known.
 */
export function joinGpuFaults(faults: readonly OpenFault[], gpus: number | null): readonly OpenFault[] {
  const holds = faults.some(({ kind, severity }) => severity !== "info" && holdsProcesses.has(kind));
  const own = faults.filter(isOfGpu);
  if (own.length === 0 && !holds) return faults;
  const lost = new Set(own.filter(({ kind }) => kind === "gpu_lost").map(({ subject }) => subject));
  const follows = ({ kind, subject, summary }: Fault): boolean =>
    (kind !== "gpu_lost" && (lost.has(subject) || (lost.size > 0 && isCausedByLostGpu(kind, summary)))) ||
    (holds && kind === "process_stuck");
  const weighed = faults.map((fault) => (follows(fault) ? { ...fault, severity: "info" as const } : fault));
  const groups = Map.groupBy(weighed, (fault) =>
    isOfGpu(fault) && fault.kind in several ? `${fault.kind} ${fault.severity === "info"}` : fault,
  );
  return [...groups.values()].map((group) => joined(group, gpus));
}

/** Once a GPU is lost, the driver asks for a reboot in the name of each other one. The summary quotes its request. */
function isCausedByLostGpu(kind: string, summary: string): boolean {
  return causedByLostGpu.has(kind) || (kind === "gpu_needs_reset" && /"[^"]*reboot/i.test(summary));
}

function joined(group: readonly OpenFault[], gpus: number | null): OpenFault {
  const sorted = group.toSorted((a, b) => byUrgency(a, b) || a.subject.localeCompare(b.subject, "en"));
  const [worst] = sorted as [OpenFault];
  if (sorted.length === 1) return worst;
  const delays = sorted.flatMap(({ alertAfterSeconds }) => alertAfterSeconds ?? []);
  const shared = sharedText(sorted);
  const each = shared === null ? sorted.map(({ summary }) => summary) : [gpuNames(sorted)];
  const { backSeconds: _, ...first } = worst;
  const backs = sorted.flatMap(({ backSeconds }) => backSeconds ?? []);
  return {
    ...first,
    ...(backs.length === sorted.length ? { backSeconds: Math.min(...backs) } : {}),
    subject: sorted.map(({ subject }) => subject).sort()[0] ?? worst.subject,
    summary: `${sorted.length}${gpus === null ? "" : ` of ${Math.max(gpus, sorted.length)}`} GPUs ${shared ?? several[worst.kind as FaultKind]}`,
    evidence: each.join("; ").slice(0, longestEvidence),
    ageSeconds: Math.max(...sorted.map(({ ageSeconds }) => ageSeconds)),
    ...(delays.length === 0 ? {} : { alertAfterSeconds: Math.min(...delays) }),
    parts: sorted.length,
  };
}

/** "fell off the bus (Xid 79)", where all say so and it is right of several as well. */
function sharedText(faults: readonly Fault[]): string | null {
  const [text = "", ...others] = new Set(
    faults.map(({ summary }) => summary.replace(/^GPU \S+ (\([^)]*\) )?/, "")),
  );
  return others.length === 0 && text.startsWith("fell ") ? text : null;
}

/** "GPU 0, GPU 3" */
function gpuNames(faults: readonly Fault[]): string {
  const names = faults.map(({ summary }) => /^GPU \S+/.exec(summary)?.[0] ?? "");
  return names.sort(naturalOrder).join(", ");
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
