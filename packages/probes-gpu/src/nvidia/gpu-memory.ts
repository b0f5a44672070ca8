// core: pure

import { byteText, type Judgement, type Measure, nameGpu } from "@ringrift/probe-kit/internal";
import { createFault } from "@ringrift/protocol";
import { advise } from "@ringrift/protocol/internal";
import type { GpuFacts } from "./gpu-facts.ts";
import { isGuest } from "./gpu-model.ts";
import { isUnfamiliar } from "./smi-value.ts";

/** What a GPU and its driver use for themselves stays below this. */
export const ownMemoryBytes = 2 * 1024 ** 3;
/** What the host may keep of the memory of a virtual GPU. */
const hostShareRatio = 0.15;
const maxPidsListed = 8;

/** What the host knows of the processes that the driver lists. */
export interface ProcessView {
  /** False in a container with its own process numbers, where the driver lists no others. */
  readonly seesAll: boolean;
  /** Those that were listed and are not there any more, or have ended and were not collected. */
  readonly gone: ReadonlySet<number>;
  /** True where the driver is that of another system, as under WSL: its programs use the memory too. */
  readonly isForeignDriver?: boolean;
}

interface MemoryVerdict {
  /**
   * `held`: much memory is in use that belongs to no running process. `unread`: the check `gpu`
   * says why. `shared`: not only the GPU's processes use it, or it cannot be checked with this driver.
   */
  readonly kind: "fine" | "held" | "unknown" | "unread" | "shared";
  /** Why it is not known, or what is beside it; empty where nothing is. */
  readonly reason: string;
  /** Memory in use that belongs to no running process; null when it is not known. */
  readonly unownedBytes: number | null;
}

const readMemory = [
  advise.task(
    "Run `nvidia-smi -q -d MEMORY,PIDS` and check the kernel log for NVRM messages.",
    "nvidia-smi -q -d MEMORY,PIDS",
  ),
];
const seeAll = [
  advise.task(
    "Give the agent access to all host processes (hostPID in Kubernetes, --pid=host in Docker, CAP_SYS_PTRACE if /proc uses hidepid).",
  ),
];

/** Judges the memory of all GPUs: what is in use should belong to a running process. */
export function judgeGpuMemory(gpus: readonly GpuFacts[], view: ProcessView): Judgement {
  const judged = gpus.map((facts) => ({ facts, verdict: judgeMemoryOf(facts, view) }));
  const found = (kind: MemoryVerdict["kind"]) => judged.filter(({ verdict }) => verdict.kind === kind);
  const shared = found("shared");
  // One reason is enough: it is almost always the same for all GPUs.
  const [without] = [
    ...found("unknown"),
    ...found("unread"),
    ...(shared.length === judged.length ? shared : []),
  ];
  const count = `${judged.length} ${judged.length === 1 ? "GPU" : "GPUs"}`;
  return {
    faults: found("held").map(({ facts, verdict }) => {
      const { subject, name } = nameGpu(facts);
      const summary = `${name} has ${byteText(verdict.unownedBytes ?? 0)} allocated with no owning process`;
      const evidence = verdict.reason === "" ? {} : { evidence: verdict.reason };
      return createFault("gpu_memory_held", subject, summary, {
        ...evidence,
        gpuIndex: facts.number ?? facts.index,
      });
    }),
    ...(without === undefined
      ? { reason: `All used memory on ${count} belongs to running processes.` }
      : {
          absence: without.verdict.kind === "shared" ? "not_applicable" : "unknown",
          reason: `${nameGpu(without.facts).name}: ${without.verdict.reason}`,
          remedy: view.seesAll ? readMemory : seeAll,
          ...(without.verdict.kind === "unread" ? { reportedBy: "gpu" } : {}),
        }),
    // Access to processes would not help where memory is shared or the GPU does not respond.
    accesses:
      without === undefined || without.verdict.kind === "unknown"
        ? [{ source: "host processes", subject: "check:gpu-memory", isReadable: view.seesAll }]
        : [],
    details: {
      seesAll: view.seesAll,
      gone: [...view.gone].slice(0, maxPidsListed),
      unownedBytes: judged.map(({ facts, verdict }) => ({ busId: facts.busId, bytes: verdict.unownedBytes })),
    },
    measures: judged.map(
      ({ facts: { index, uuid }, verdict }): Measure => ({
        name: "gpu_memory_unowned_bytes",
        labels: { gpu: String(index), uuid },
        value: verdict.unownedBytes,
        ...(verdict.kind === "shared" ? { absence: "not_applicable" } : {}),
      }),
    ),
  };
}

function judgeMemoryOf(
  facts: GpuFacts,
  { seesAll, gone, isForeignDriver = false }: ProcessView,
): MemoryVerdict {
  const { processes, memoryUsedBytes, migEnabled, virtualization, fault } = facts;
  const used = memoryUsedBytes.value;
  const without = (kind: MemoryVerdict["kind"], reason: string): MemoryVerdict => ({
    kind,
    reason,
    unownedBytes: null,
  });
  const unknown = (reason: string): MemoryVerdict => without("unknown", reason);
  if (fault !== null) return without("unread", "not responding");
  if (memoryUsedBytes.absence === "not_applicable")
    return without(
      "shared",
      migEnabled ? "with MIG enabled, memory is reported per instance" : "memory is shared with the host",
    );
  if (isUnfamiliar(memoryUsedBytes)) return without("shared", "memory usage has an unrecognized format");
  if (used === null) return without("unread", "memory usage is unknown");
  if (isForeignDriver)
    return without("shared", "memory is shared with another operating system, such as Windows");
  const own = Math.max(ownMemoryBytes, hostShareBytes(facts));
  if (used <= own) return { kind: "fine", reason: "", unownedBytes: 0 };
  if (isSharedOut(virtualization)) return { kind: "fine", reason: "", unownedBytes: null };
  const living = processes?.filter(({ pid }) => !gone.has(pid)) ?? [];
  const sizes = living.map(({ memoryBytes }) => memoryBytes.value);
  const ofUnknownSize = sizes.includes(null);
  const owned = sizes.reduce<number>((sum, size) => sum + (size ?? 0), 0);
  const left = Math.max(0, used - owned);
  // A process of unknown size may be the owner of it all.
  if (ofUnknownSize || left <= own)
    return { kind: "fine", reason: "", unownedBytes: ofUnknownSize ? null : left };
  if (facts.isCoherent) return without("shared", "memory is also used by the kernel page cache");
  const text = `${byteText(left)} is allocated but not owned by any process`;
  if (migEnabled) return without("shared", "the driver does not list all processes");
  if (processes === null) return unknown(`${byteText(used)} is allocated, but the driver lists no processes`);
  if (!seesAll) return unknown(`${text} visible to the agent`);
  const reason = processes.length > living.length ? "The processes listed by the driver have exited" : "";
  return { kind: "held", reason, unownedBytes: left };
}

/** Drivers before 510 count the host's share of a virtual GPU too. */
function hostShareBytes({ virtualization, memoryTotalBytes }: GpuFacts): number {
  return isGuest(virtualization) ? (memoryTotalBytes.value ?? 0) * hostShareRatio : 0;
}

/** The host of virtual GPUs: its memory belongs to guests, whose processes are not visible here. */
function isSharedOut(virtualization: string | null): boolean {
  return virtualization !== null && /^host v/i.test(virtualization);
}
