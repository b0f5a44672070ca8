import type { KeptFault, LoggedFault } from "./kernel-memory.ts";
import {
  causeOfCleanup,
  type ErrorAction,
  recoveryChange,
  severityOf,
  switchHot,
  workRemoved,
  xidEntry,
} from "./xid-catalog.ts";
import { weightOf } from "./xid-followers.ts";
import type { XidLine } from "./xid-line.ts";
import { withXidAdvice } from "./xid-remedy.ts";

const minute = 60;
const day = 86_400;

/** How long a fault stays open after its last line, unless a reset or a reboot ends it before. */
const windowsSeconds: Readonly<Record<ErrorAction, number>> = {
  ignore: 10 * minute,
  restart_app: 10 * minute,
  reset_gpu: day,
  reboot: 7 * day,
  inspect_hardware: 7 * day,
};

const switchCooled = 10_005;
/** Fatal without the word: shut down by heat, no I/O, no firmware, and a processor (SOE) that stopped. */
const switchStopped: ReadonlySet<number> = new Set([
  10_006, 10_007, 10_008, 26_001, 26_002, 26_006, 26_007, 26_008,
]);

/** What one error line means: the fault it stands for, with what to do. */
export function gpuFault(line: XidLine): LoggedFault {
  const {
    action,
    title,
    summary,
    ofProgram = false,
    isForPerson = false,
  } = line.kind === "sxid" ? switchMeaning(line) : gpuMeaning(line);
  const where = line.device === null ? line.busId : `${line.device} (${line.busId})`;
  const who = line.processName === null ? "" : `, process ${line.processName}${pidText(line)}`;
  const said = line.text === "" ? "" : `: ${line.text}`;
  const inside = line.gpuInstance === null ? "" : ` in GPU instance ${line.gpuInstance}`;
  return withXidAdvice({
    key: `${line.kind}/${line.busId}/${line.code}`,
    subject: line.busId,
    severity: ofProgram ? "info" : severityOf(action),
    action,
    reason: `${where}${inside}: ${title}${who}${said}`,
    ...(summary === undefined ? {} : { summary }),
    windowSeconds: isForPerson ? day : windowsSeconds[action],
    needed: 1,
  });
}

/** A harmless error of one code does not end a fatal one of the same code. Xid 154 is a state, so its last line holds. */
export function worseOf(known: KeptFault | undefined, fault: LoggedFault): LoggedFault {
  const isState = fault.key.endsWith(`/${recoveryChange}`);
  return known !== undefined && !isState && weightOf(known) > weightOf(fault) ? known : fault;
}

/** A saved fault by this catalogue: older versions blamed the host for errors of programs. */
export function judgedAnew(fault: KeptFault): KeptFault {
  const code = /^xid\/.*\/(\d+)$/.exec(fault.key)?.[1];
  const ofProgram =
    code !== undefined && xidEntry(Number(code))?.ofProgram === true && fault.summary === undefined;
  return ofProgram ? { ...fault, severity: "info" } : fault;
}

function pidText({ pid }: XidLine): string {
  return pid === null ? "" : ` (pid ${pid})`;
}

interface Meaning {
  readonly action: ErrorAction;
  readonly title: string;
  /** Where the catalogue does not say it. `%` stands for the name of the GPU or switch. */
  readonly summary?: string;
  readonly ofProgram?: boolean | undefined;
  /** The driver wants something that no action of ours does. */
  readonly isForPerson?: boolean;
}

function gpuMeaning(line: XidLine): Meaning {
  const entry = xidEntry(line.code);
  if (entry === null) return { action: "restart_app", title: `Xid ${line.code} (unrecognized)` };
  if (line.text.startsWith("fallen off the bus and"))
    return {
      action: entry.action,
      title: "not responding during driver initialization",
      summary: "GPU % fell off the bus and is not responding",
    };
  const title = `Xid ${entry.code}, ${entry.name}`;
  const wanted = line.code === recoveryChange ? recoveryAction(line.text) : null;
  if (line.code === recoveryChange && wanted === null)
    return { action: "restart_app", title, isForPerson: true };
  // From Blackwell on, NVLink errors say themselves whether they broke anything.
  const harmless = entry.code >= 144 && entry.code <= 150 && /\bnon-?fatal\b/i.test(line.text);
  const action = wanted ?? (harmless ? "ignore" : entry.action);
  return ownMeaning(line, title) ?? { action, title, ofProgram: entry.ofProgram };
}

/** Where the text of an error says more than its code. */
function ownMeaning({ code, text }: XidLine, title: string): Meaning | null {
  if (code === 94 && text.includes("RST: Yes")) return { action: "reset_gpu", title };
  const found = code === workRemoved ? causeOfCleanup(text) : null;
  if (found === null) return null;
  const { code: cause, mayBeOfPeer } = found;
  const entry = xidEntry(cause);
  return {
    action: entry === null || entry.action === "ignore" || mayBeOfPeer ? "restart_app" : entry.action,
    title: `Xid ${code}, preemptive cleanup after Xid ${cause}`,
    summary: `GPU % aborted its workload after ${mayBeOfPeer || cause === 149 ? "an NVLink error" : "an error"} (Xid ${cause})`,
  };
}

function switchMeaning(line: XidLine): Meaning {
  const title = `SXid ${line.code}`;
  if (/^non-?fatal\b/i.test(line.text)) return { action: "ignore", title: `${title}, non-fatal` };
  if (line.code === switchCooled) return { action: "ignore", title: `${title}, temperature back to normal` };
  if (line.code === switchHot)
    return {
      action: "restart_app",
      title: `${title}, overheating`,
      summary: `NVSwitch % is thermally throttled (${title})`,
    };
  if (/^fatal\b/i.test(line.text) || switchStopped.has(line.code))
    return { action: "reset_gpu", title: `${title}, fatal` };
  return { action: "restart_app", title: `${title}, unknown severity` };
}

/**
 * What the driver wants done, from `… changed from 0x0 (None) to 0x1 (GPU Reset Required)`; null where none of
 * our actions does it.
 */
export function recoveryAction(text: string): ErrorAction | null {
  const wanted = /\bto 0x[0-9a-f]+ \(([^)]*)\)/i.exec(text)?.[1];
  if (wanted === undefined) return null;
  if (/reboot|bus reset/i.test(wanted)) return "reboot";
  if (/reset|flr|drain/i.test(wanted)) return "reset_gpu";
  return /none/i.test(wanted) ? "ignore" : null;
}

/** True when the driver says that the GPU needs nothing more: it was reset. */
export function tellsRecovered(line: XidLine): boolean {
  return line.kind === "xid" && line.code === recoveryChange && recoveryAction(line.text) === "ignore";
}
