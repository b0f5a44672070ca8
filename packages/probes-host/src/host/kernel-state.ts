import { join } from "node:path";
import { isPresent } from "@ringrift/files/internal";
import {
  badInput,
  type Check,
  type Clock,
  followLinks,
  type HostTrees,
  type Judgement,
  parseCount,
  reading,
  requireKernelFile,
  type Started,
} from "@ringrift/probe-kit/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import { findKernelCrashes, type KernelCrash } from "../storage/kernel-crashes.ts";

/** Bits of the kernel's taint mask that mean a fault. Foreign modules (bits 0, 12, 13), as GPU drivers are, do not. */
const faultBits: readonly (readonly [bit: number, meaning: string])[] = [
  [4, "A machine check exception has occurred since boot"],
  [5, "The kernel has detected a bad memory page since boot"],
  [7, "A kernel oops has occurred since boot"],
  [14, "A CPU soft lockup has occurred since boot"],
];
const warnings: readonly (readonly [bit: number, meaning: string])[] = [
  [1, "a module was force-loaded"],
  [9, "the kernel issued a warning"],
  [11, "a firmware bug workaround is active"],
];

/** What the taint mask says: faults since boot, and facts that are none. */
function readTaints(mask: number): { readonly faults: string[]; readonly notes: string[] } {
  // The mask has more than 31 bits, so it is divided and not shifted.
  const has = ([bit]: readonly [number, string]): boolean => Math.floor(mask / 2 ** bit) % 2 === 1;
  return {
    faults: faultBits.filter(has).map(([, meaning]) => meaning),
    notes: warnings.filter(has).map(([, meaning]) => meaning),
  };
}

/** Older ones no longer say how the node is. */
export const crashDays = 7;
/** Records come at boot, and a person moves them away. */
const lookAtCrashesSeconds = 300;

function crashFaults([last, ...earlier]: readonly KernelCrash[]): Fault[] {
  if (last === undefined) return [];
  const when = `${new Date(last.atSeconds * 1000).toISOString().slice(0, 16).replace("T", " ")} UTC`;
  const before = earlier.length === 0 ? "" : `; ${earlier.length} more in the last ${crashDays} days`;
  const reason = last.reason === "" ? "" : `: ${last.reason}`;
  return [
    createFault("kernel_crashed", "node", `The kernel crashed${reason}`, {
      evidence: `${when}, recorded in ${last.path}${before}`,
    }),
  ];
}

export function judgeKernel(
  mask: number,
  rebootRequired: boolean,
  crashes: readonly KernelCrash[] = [],
): Judgement {
  const taints = readTaints(mask);
  const notes = [...taints.notes, ...(rebootRequired ? ["reboot required for updates"] : [])];
  return {
    faults: [
      ...taints.faults.map((summary) =>
        createFault("kernel_fault", "node", summary, { severity: "warning" }),
      ),
      ...crashFaults(crashes),
    ],
    reason: notes.length > 0 ? notes.join("; ") : "no kernel faults since boot",
    details: { taintMask: mask, notes, rebootRequired },
    measures: [
      { name: "kernel_taint_mask", value: mask },
      { name: "reboot_required", value: rebootRequired ? 1 : 0 },
    ],
  };
}

export type KernelPlaces = Pick<HostTrees, "procRoot" | "sysRoot" | "runRoot" | "stateRoot" | "hostRoot">;

export const kernelCheck: Check<KernelPlaces & Clock> = {
  name: "kernel",
  title: "Kernel state",
  reads:
    "/proc/sys/kernel/tainted, /run/reboot-required, and crash records in /sys/fs/pstore, /var/lib/systemd/pstore and /var/crash: kernel faults since boot, earlier crashes, and pending reboots (not a fault)",
  intervalSeconds: 60,
  timeoutSeconds: 5,
  cost: "under 0.1 ms",
  faults: ["kernel_fault", "kernel_crashed"],
  readings: [
    reading("kernel_taint_mask", "kernel taint mask (0 if untainted)"),
    reading("reboot_required", "1 if updates require a reboot"),
  ],
  start,
};

function start(places: KernelPlaces & Clock): Started {
  const { nowSeconds } = places;
  const { procRoot, sysRoot, runRoot, stateRoot, hostRoot } = places;
  const pstore = [join(sysRoot, "fs/pstore"), join(stateRoot, "systemd/pstore")];
  const kdump = followLinks(hostRoot, join(hostRoot, "var/crash"));
  let crashes: readonly KernelCrash[] = [];
  let lookedAt = Number.NEGATIVE_INFINITY;
  return {
    async check(signal) {
      const mask = parseCount((await requireKernelFile(join(procRoot, "sys/kernel/tainted"), signal)).trim());
      if (mask === null) throw badInput("/proc/sys/kernel/tainted", "one number");
      const rebootRequired =
        isPresent(join(runRoot, "reboot-required")) || isPresent(join(runRoot, "reboot-needed"));
      const now = nowSeconds();
      if (now - lookedAt >= lookAtCrashesSeconds || now < lookedAt) {
        const found = await findKernelCrashes(pstore, kdump, now - crashDays * 86_400);
        // A record dated in the future would never age out. A day covers a hardware clock in local time.
        crashes = found.filter(({ atSeconds }) => atSeconds <= now + 86_400);
        lookedAt = now;
      }
      return { judgement: judgeKernel(mask, rebootRequired, crashes) };
    },
  };
}
