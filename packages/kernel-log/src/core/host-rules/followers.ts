import { unnamed } from "../fault-rule.ts";
import type { KeptFault } from "../kernel-memory.ts";
import { mayBeBehind } from "../pcie-recovery.ts";
import { isNear, weightOf } from "../xid-followers.ts";
import { storageName } from "./file-systems.ts";

const nearSeconds = 600;
/** A port and the device behind it fail at once. */
const atOnceSeconds = 60;
const address = /^[0-9a-f]{4,8}:[0-9a-f]{2}:[0-9a-f]{2}/;

/** A fault with the first key follows from one with the second. */
type Pair = readonly [follower: RegExp, cause: RegExp];

/** Two lines of one event, of which only the second shows how much it weighs. It may be the lighter one. */
const ofOneEvent: readonly Pair[] = [
  [/^machine_check\/System Fatal/, /^hardware_reset\//],
  // A connection does not say whose disk it serves. Each disk that fails with it has lines of its own.
  [/^volume\/(?:session|\d)/, /^volume\/sd/],
  [/^volume\/nvme\d+$/, /^volume\/nvme\d+n/],
];

/** Of two equally heavy faults that fit both sides, the first stays. */
const causes: readonly Pair[] = [
  // What the first one waits for is what the others wait for.
  [
    /^hung_task\//,
    /^(?:hung_task|network_mount|volume|kernel_bug|disk_controller|pool_full|gpu_hang|gpu_hardware)\//,
  ],
  [/^kernel_bug\//, /^kernel_bug\/(?!Kernel panic)/],
  [/^kernel_bug\/Kernel panic/, /^(?:machine_check|cpu_stall|pcie_uncorrected)\//],
  [/^cpu_stall\//, /^(?:cpu_stall\/|kernel_bug\/(?!Kernel panic))/],
  [/^board_error\//, /^kernel_bug\/Kernel panic/],
  [/^work_stall\//, /^(?:cpu_stall|kernel_bug)\//],
  [/^machine_check\//, /^machine_check\//],
  [/^memory_corrected\//, /^(?:machine_check\/|memory_corrected\/MC)/],
  [/^memory_corrected\/(?!MC)/, /^memory_corrected\/(?!MC)/],
  [/^limit\/kernel_memory/, /^oom_kill\//],
  // A port or what lies on top, where a drive has a fault too. The log does not say which drive is theirs.
  [/^io_error\/(?:ata|\d)/, /^io_error\/[sh]d/],
  [/^io_error\/(?:dm-|md)/, /^io_error\/(?:nvme\d+[cn]|x?[shv]d)/],
  [/^io_error\/(?:sd|\d)/, /^disk_controller\//],
  [/^volume\/nvme\d+$/, /^volume\/nvme\d+$/],
  [/^network_mount\/MGC/, /^network_mount\/.*-(?:MDT|OST)/],
  [/^port_hung\//, /^cpu_stall\//],
  [/^volume\/session/, /^volume\/\d/],
  [/^port_hung\/[0-9a-f]{4}:/, /^port_hung\/(?![0-9a-f]{4}:)/],
  [new RegExp(`^iommu_\\w+/${unnamed}$`), /^iommu_\w+\/[0-9a-f]{4}/],
];

/** Faults of one device, the one that says most first. */
const ofOneDevice = [
  /^gpu_/,
  /^card_heat\//,
  /^(?:pcie_lost|card_failed)\//,
  /^(?:pcie_uncorrected|no_addresses)\//,
  /^(?:card_driver|pcie_corrected|slot_down|iommu_timeout)\//,
];

/**
 * True for a fault that follows from another one of the host, or says less of the same thing.
 * A lighter fault explains no heavier one.
 * @param brokenGpus Errors of GPUs that need a reset or more.
 */
export function followsInHost(
  fault: KeptFault,
  faults: readonly KeptFault[],
  brokenGpus: readonly KeptFault[] = [],
): boolean {
  const { key, subject } = fault;
  const isToldBetter = ([follower, cause]: Pair): boolean =>
    follower.test(key) && faults.some((other) => cause.test(other.key) && isNear(other, fault, nearSeconds));
  if (ofOneEvent.some(isToldBetter)) return true;
  const all = faults.filter((other) => weightOf(other) >= weightOf(fault));
  const has = (otherKey: string): boolean => all.some((other) => other.key === otherKey);
  if (key.startsWith("filesystem_error/")) return has(`read_only/${subject}`);
  if (key.startsWith("bond_link_down/")) return has(`link_down/${subject}`);
  if (key.startsWith("card_power/")) return has(`card_cable/${subject}`);
  if (key.startsWith("network_mount/") && all.find((other) => isOfStorage(other, subject)) !== fault)
    return true;
  if (key.startsWith("array_degraded/")) return has(`array_failed/${subject}`);
  if (key.startsWith("hung_task/") && brokenGpus.some((gpu) => isNear(gpu, fault, nearSeconds))) return true;
  const near = all.filter((other) => other !== fault && isNear(other, fault, nearSeconds));
  // No controller causes a bad sector.
  if (/^io_error\/sd/.test(key) && /medium error|unrecovered read/i.test(fault.reason)) return false;
  if (/^(?:io_error|lost_completion)\/nvme\d+$/.test(key))
    return near.some((other) => other.key.startsWith("io_error/") && controllerOf(other) === subject);
  const isLater = (other: KeptFault): boolean =>
    weightOf(other) === weightOf(fault) && all.indexOf(other) > all.indexOf(fault);
  const isCause = (other: KeptFault, follower: RegExp, cause: RegExp): boolean =>
    cause.test(other.key) && !(follower.test(other.key) && cause.test(key) && isLater(other));
  return (
    causes.some(
      ([follower, cause]) => follower.test(key) && near.some((other) => isCause(other, follower, cause)),
    ) || followsOnBus(fault, near, brokenGpus)
  );
}

function followsOnBus(
  fault: KeptFault,
  near: readonly KeptFault[],
  brokenGpus: readonly KeptFault[],
): boolean {
  const { key, reason } = fault;
  if (key.startsWith("port_hung/"))
    return near.some(
      (other) =>
        /^(?:card_failed|pcie_lost)\//.test(other.key) &&
        (reason.includes(other.subject) || other.reason.includes(` ${fault.subject}: `)),
    );
  // The RDMA device of a port has lines of its own, with the same driver and address.
  if (key.startsWith("link_down/") && reason.includes(": Port: ")) {
    const start = reason.split(" ", 2).join(" ");
    return near.some(
      (other) =>
        other.key.startsWith("link_down/") &&
        other.reason.startsWith(start) &&
        !other.reason.includes(": Port: "),
    );
  }
  const rank = rankOf(fault);
  const device = deviceOf(fault);
  if (rank <= 0 || device === undefined) return false;
  if (
    key.startsWith("pcie_lost/") &&
    reason.startsWith("nvme ") &&
    near.some((other) => other.key.startsWith("io_error/nvme") && isNear(other, fault, atOnceSeconds))
  )
    return true;
  const isWorse = (other: KeptFault): boolean => rankOf(other) >= 0 && rankOf(other) < rank;
  const isFirstFunction = (other: KeptFault): boolean =>
    rankOf(other) === rank && other.subject < fault.subject;
  if (
    [...brokenGpus, ...near.filter(isWorse), ...near.filter(isFirstFunction)].some(
      (other) => deviceOf(other) === device,
    )
  )
    return true;
  // Both ends of a noisy link count its errors.
  const isOtherEnd = (other: KeptFault): boolean =>
    [key, other.key].every((name) => name.startsWith("pcie_corrected/"));
  const behind = near.filter(
    (other) =>
      (/^(?:pcie_lost|pcie_uncorrected|card_failed|gpu_\w+)\/[0-9a-f]{4}/.test(other.key) ||
        isOtherEnd(other)) &&
      !isOfPort(other),
  );
  return (
    isOfPort(fault) &&
    [...brokenGpus, ...behind].some(
      (other) => mayBeBehind(other.subject, fault.subject) && isNear(fault, other, atOnceSeconds),
    )
  );
}

const isOfStorage = ({ key, subject }: KeptFault, server: string): boolean =>
  key.startsWith("network_mount/") && storageName(subject) === storageName(server);
/** A disk with several paths has the number of its controller behind the `c`. */
const controllerOf = ({ subject }: KeptFault): string | undefined =>
  /^nvme\d+/.exec(subject.replace(/^nvme\d+c/, "nvme"))?.[0];
const rankOf = ({ key }: KeptFault): number => ofOneDevice.findIndex((shape) => shape.test(key));
/** Without its function. */
const deviceOf = ({ subject }: KeptFault): string | undefined => address.exec(subject)?.[0];
/** A port of the bus that speaks of itself, for want of the device behind it. */
const isOfPort = ({ subject, reason }: KeptFault): boolean =>
  /^(?:pcieport|pciehp|dpc) /.test(reason) && reason.split(" ", 2)[1]?.startsWith(subject) === true;
