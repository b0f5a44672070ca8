import { unnamed } from "../fault-rule.ts";
import type { KeptFault } from "../kernel-memory.ts";
import { fellOffTheBus } from "../xid-catalog.ts";
import { isBroken, isNear, weightOf } from "../xid-followers.ts";

/** Names of rules. Each says more than those behind it, or is their cause. */
const order = [
  "gpu_lost",
  "gpu_worn",
  "gpu_unsupported",
  "gpu_start",
  "gpu_module",
  "gpu_taken",
  "gpu_driver",
  "gpu_hardware",
  "gpu_reset",
  "gpu_fabric",
  "gpu_links",
  "gpu_held",
  "gpu_hang",
  "gpu_restarted",
  "gpu_page_fault",
];
/** What a driver also writes of a GPU that has an Xid. */
const besideXid = /^gpu_(?:lost|driver|reset|links|hang)\//;
/** From the cause to the line that the GPU did not start. */
const startSeconds = 10;

const nameOf = ({ key }: KeptFault): string => key.slice(0, key.indexOf("/"));
const isNamed = ({ subject }: KeptFault): boolean => /^[0-9a-f]{4,8}:/.test(subject);
const isCause = ({ key }: KeptFault): boolean => /^gpu_(?:start|unsupported)\//.test(key);

/** The driver often writes why a start failed in one line, and which GPU it was in the next. */
export function withStartCauses(faults: readonly KeptFault[]): readonly KeptFault[] {
  const causes = faults.filter(isCause);
  if (causes.length === 0) return faults;
  const failures = faults.filter(({ key }) => key.startsWith("gpu_driver/"));
  return faults.map((fault) => {
    if (isCause(fault)) {
      // A GPU without support matters little while the driver runs others.
      const subject = fault.key.startsWith("gpu_start/") ? fault.subject : "initialized";
      const hasFailed = failures.some((other) => other.subject === subject && isNear(other, fault));
      return hasFailed ? { ...fault, severity: "critical" } : fault;
    }
    const { subject } = fault;
    if (!failures.includes(fault) || !isNamed(fault) || causes.some((own) => own.subject === subject))
      return fault;
    const cause = causes.find(
      (other) => !isNamed(other) && weightOf(other) >= weightOf(fault) && isNear(other, fault, startSeconds),
    );
    return cause === undefined ? fault : { ...cause, key: `${nameOf(cause)}/${subject}`, subject };
  });
}

/** True for a fault of a GPU's driver that follows from another one, or says less of the same thing. */
export function followsInDriver(
  fault: KeptFault,
  all: readonly KeptFault[],
  xids: readonly KeptFault[],
): boolean {
  if (!order.includes(nameOf(fault))) return false;
  if (!isNamed(fault) && besideXid.test(fault.key) && xids.some((xid) => explains(xid, fault))) return true;
  return all.some(
    (other, index) =>
      other !== fault && isNear(other, fault) && saysMore(other, fault, index < all.indexOf(fault)),
  );
}

function explains(xid: KeptFault, fault: KeptFault): boolean {
  // Every later call to a lost GPU fails too.
  if (xid.key.endsWith(`/${fellOffTheBus}`) && fault.key.startsWith("gpu_lost/")) return true;
  return isNear(xid, fault) && (isBroken(xid) || (fault.key.startsWith("gpu_hang/") && weightOf(xid) > 0));
}

function saysMore(other: KeptFault, fault: KeptFault, isEarlier: boolean): boolean {
  const [place, own] = [order.indexOf(nameOf(other)), order.indexOf(nameOf(fault))];
  if (place < 0) return false;
  if (weightOf(other) < weightOf(fault) && !isRefusalOf(other, fault)) return false;
  if (other.subject === fault.subject) return place < own;
  if (!isNamed(fault))
    return isNamed(other) || place < own || (place === own && isVague(fault) && !isVague(other));
  // AMD's driver resets all GPUs that are linked to the one that failed, and that one first.
  if (!/^gpu_(?:hang|restarted)\//.test(fault.key)) return false;
  return (
    nameOf(other) === "gpu_hardware" ||
    (nameOf(other) === "gpu_hang" && place < own) ||
    (nameOf(other) === "gpu_restarted" && place === own && isEarlier)
  );
}

/** True for the other lines with which the driver passes over a GPU that it does not support. */
function isRefusalOf(unsupported: KeptFault, { key }: KeptFault): boolean {
  const keys = [
    `gpu_driver/${unsupported.subject}`,
    "gpu_driver/probe routine",
    `gpu_unsupported/${unnamed}`,
  ];
  return nameOf(unsupported) === "gpu_unsupported" && isNamed(unsupported) && keys.includes(key);
}

function isVague({ subject }: KeptFault): boolean {
  return subject === unnamed || subject === "initialized" || subject === "nvidia_uvm";
}
