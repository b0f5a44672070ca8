import type { KeptFault } from "./kernel-memory.ts";
import { fellOffTheBus, recoveryChange, workRemoved } from "./xid-catalog.ts";
import { withXidAdvice } from "./xid-remedy.ts";

const nearSeconds = 600;
/** Both ends of a link see at once that it broke. */
const linkSeconds = 60;
/** Errors that a GPU or switch gets from the other end of a link, and the work that these end. */
const ofLink = /^sxid\/|\/(?:45|74|137|14[4-9]|150)$/;

const weights = { info: 0, warning: 1, error: 2, critical: 2 } as const;
const actions: readonly KeptFault["action"][] = [
  "ignore",
  "restart_app",
  "reset_gpu",
  "reboot",
  "inspect_hardware",
];

/** 0 for a note, 1 for a warning, 2 for what stops the node. */
export function weightOf({ severity }: Pick<KeptFault, "severity">): number {
  return weights[severity];
}

export function isNear(a: KeptFault, b: KeptFault, seconds: number = nearSeconds): boolean {
  return a.firstAt - b.lastAt <= seconds && b.firstAt - a.lastAt <= seconds;
}

/** True for an Xid or SXid after which the GPU cannot work. */
export function isBroken({ action }: KeptFault): boolean {
  return action !== "ignore" && action !== "restart_app";
}

const codeOf = ({ key }: KeptFault): number => Number(key.split("/")[2]);
const isXid = (fault: KeptFault, code: number): boolean =>
  fault.key.startsWith("xid/") && codeOf(fault) === code;

/** One error for each event: its cause, with the numbers of those that followed on the same GPU. */
export function withoutFollowingXids(faults: readonly KeptFault[]): readonly KeptFault[] {
  const causes: { readonly cause: KeptFault; readonly followers: KeptFault[] }[] = [];
  for (const fault of faults.toSorted((a, b) => rankOf(b) - rankOf(a) || a.firstAt - b.firstAt)) {
    const found =
      causes.find(({ cause }) => cause.subject === fault.subject && isNear(cause, fault)) ??
      causes.find(({ cause }) => spreadsTo(cause, fault));
    if (found === undefined) causes.push({ cause: fault, followers: [] });
    else found.followers.push(fault);
  }
  return causes
    .sort((a, b) => faults.indexOf(a.cause) - faults.indexOf(b.cause))
    .map(({ cause, followers }) => withFollowers(cause, followers));
}

/** The worst comes first. Of equal ones, those that only say what follows from another come last. */
function rankOf(fault: KeptFault): number {
  if (isXid(fault, fellOffTheBus)) return 100;
  const isEcho = isXid(fault, recoveryChange) || isXid(fault, workRemoved);
  return weightOf(fault) * 10 + (isEcho ? 0 : 1 + (isBroken(fault) ? actions.indexOf(fault.action) : 0));
}

/** Whether the error of another GPU or switch follows from this one. */
function spreadsTo(cause: KeptFault, fault: KeptFault): boolean {
  if (!isBroken(cause) || !isNear(cause, fault, linkSeconds)) return false;
  // The driver asks for a reboot of the node on every GPU.
  if (isXid(fault, recoveryChange)) return fault.action === "reboot" && !isXid(cause, recoveryChange);
  if (!ofLink.test(fault.key) || fault.severity === "info") return false;
  return isXid(cause, fellOffTheBus) || !isBroken(fault);
}

function withFollowers(cause: KeptFault, followers: readonly KeptFault[]): KeptFault {
  if (followers.length === 0) return cause;
  const codes = [...new Set(followers.map(codeOf))].slice(0, 8);
  const reason = `${cause.reason.slice(0, 340)}; related errors: ${codes.join(", ")}`;
  const needsReboot = cause.action === "reset_gpu" && followers.some(({ action }) => action === "reboot");
  return needsReboot ? withXidAdvice({ ...cause, reason, action: "reboot" }) : { ...cause, reason };
}
