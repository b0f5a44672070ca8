import type { GpuRoster } from "@ringrift/probes-gpu/internal";
import { createFault, type Fault, type FaultKind } from "@ringrift/protocol";
import { clip } from "@ringrift/protocol/internal";
import { unnamed } from "./fault-rule.ts";
import { ruleOf } from "./host-fault.ts";
import { hostRemedy } from "./host-remedy.ts";
import { storageName } from "./host-rules/file-systems.ts";
import type { KeptFault } from "./kernel-memory.ts";
import type { SuspectGpu } from "./program-failures.ts";
import {
  causeOfCleanup,
  fellOffTheBus,
  recoveryChange,
  workRemoved,
  type XidEntry,
  xidEntry,
} from "./xid-catalog.ts";
import { xidRemedy } from "./xid-remedy.ts";

const busId = /^[0-9a-f]{4,8}:[0-9a-f]{2}:[0-9a-f]{2}/;
const maxSummary = 80;
const maxExpiryNoticeSeconds = 1800;

const severities = { info: "info", warning: "warning", error: "critical", critical: "critical" } as const;

/** A fault of the host, as the check reports it. */
export function reportedHostFault(kept: KeptFault): Fault {
  const rule = ruleOf(kept);
  // Another version of the agent may have saved a kind that this one does not know.
  if (rule === undefined)
    return createFault("kernel_fault", "node", kept.reason, { ...partsOf(kept), action: kept.advice });
  const { kind } = rule;
  // The disks check identifies a file system by its mount point, and both must report the same fault.
  const part = kept.mountPoint === undefined ? rule.part : "mount";
  const name = part === "server" ? storageName(kept.subject) : (kept.mountPoint ?? kept.subject);
  // A program can have any name.
  const isNamed = name !== unnamed || part === "process";
  // The driver may fail as a whole. Then its line has a message in place of a bus id.
  const isOfNode = part === undefined || !isNamed || (part === "gpu" && !busId.test(name));
  const subject = isOfNode ? "node" : `${part}:${name}`;
  const remedy = hostRemedy(kept);
  return createFault(kind, subject, filled(kept.summary ?? rule.summary, isNamed ? name : null), {
    ...partsOf(kept),
    ...(remedy === undefined ? { action: kept.advice } : { remedy }),
  });
}

/** A long name is cut, so that the sentence keeps its end. */
function filled(summary: string, name: string | null): string {
  if (name !== null)
    return summary.replace("%", () => clip(name, Math.max(8, maxSummary + 1 - summary.length)));
  return summary
    .replace(/ \([^()]*%[^()]*\)/, "")
    .replace(/^%/, "A device")
    .replace(/ ?%/, "");
}

/** An error of a GPU or of an NVSwitch, as the check reports it. */
export function reportedGpuFault(kept: KeptFault, roster: GpuRoster): Fault {
  const [log, , code = ""] = kept.key.split("/");
  const parts = {
    ...partsOf(kept),
    remedy: xidRemedy(kept),
    needsInspection: kept.action === "inspect_hardware" ? true : undefined,
  };
  if (log === "sxid") {
    const summary = filled(kept.summary ?? `NVSwitch % reported an error (SXid ${code})`, kept.subject);
    return createFault("nvlink_fabric_error", `nvswitch:${kept.subject}`, summary, parts);
  }
  const entry = xidEntry(Number(code));
  const name = `GPU ${roster.nameOf(kept.subject)}`;
  const kind = kindOf(Number(code), entry, kept);
  const summary = kept.summary?.replace("GPU %", name) ?? gpuSummary(name, Number(code), entry, kept);
  // A cleanup stands for the error that caused it, as in its summary.
  const cause = Number(code) === workRemoved ? causeOfCleanup(kept.reason) : null;
  return createFault(kind, `gpu:${kept.subject}`, summary, { ...parts, xid: cause?.code ?? Number(code) });
}

/** Lets the servers tell an expiry from a recovery. The notice outlasts an election or a short network outage. */
export function withExpiry(fault: Fault, { lastAt, windowSeconds }: KeptFault, nowSeconds: number): Fault {
  const noticeSeconds = Math.min(windowSeconds / 2, maxExpiryNoticeSeconds);
  return nowSeconds > lastAt + windowSeconds - noticeSeconds ? { ...fault, isExpiring: true } : fault;
}

/** A GPU on which program after program fails. */
export function suspectGpuFault({ busId: subject, programs }: SuspectGpu, roster: GpuRoster): Fault {
  const summary = `${programs.length} different applications failed on GPU ${roster.nameOf(subject)} within a week`;
  return createFault("gpu_fails_programs", `gpu:${subject}`, summary, { evidence: programs.join(", ") });
}

function kindOf(code: number, entry: XidEntry | null, { action, severity }: KeptFault): FaultKind {
  if (entry?.ofProgram === true && severity === "info") return "gpu_program_error";
  if (code === fellOffTheBus) return "gpu_lost";
  if (action === "inspect_hardware") return "gpu_broken";
  return action === "reset_gpu" || action === "reboot" ? "gpu_needs_reset" : "gpu_error";
}

function gpuSummary(
  gpu: string,
  code: number,
  entry: XidEntry | null,
  { action, reason }: KeptFault,
): string {
  if (entry === null) return `${gpu} reported an unrecognized error (Xid ${code})`;
  if (entry.ofProgram === true) return `Application error on ${gpu} (Xid ${code})`;
  if (code === recoveryChange && action === "restart_app")
    return `${gpu} needs manual recovery: ${/to \w+ \(([^)]+)/.exec(reason)?.[1] ?? "see the kernel log"} (Xid ${code})`;
  if (code === recoveryChange && action !== "ignore")
    return `${gpu} needs a ${action === "reboot" ? "node reboot" : "reset"} (Xid ${code})`;
  return entry.predicate !== undefined
    ? `${gpu} ${entry.predicate} (Xid ${code})`
    : `Xid ${code} on ${gpu}: ${entry.name}`;
}

function partsOf({ severity, reason, count }: KeptFault): Pick<Fault, "severity" | "evidence"> {
  const times = count > 1 ? ` (${count} times)` : "";
  return { severity: severities[severity], evidence: `${clip(reason, 400)}${times}` };
}
