import { busKey } from "@ringrift/probes-gpu/internal";

/** What the kernel log says of one error of a GPU (Xid) or of an NVSwitch (SXid). */
export interface XidLine {
  readonly kind: "xid" | "sxid";
  readonly code: number;
  /** As sysfs spells it: `0000:3b:00.0`. */
  readonly busId: string;
  /** `nvidia-nvswitch3` of an SXid; null for a GPU. */
  readonly device: string | null;
  readonly pid: number | null;
  readonly processName: string | null;
  /** The GPU instance of MIG that the error stayed within; null where the line names none. */
  readonly gpuInstance: number | null;
  /** The text of the driver, without code, process and bus id. */
  readonly text: string;
}

const pci = "(?:PCI:)?((?:[0-9a-f]{4,8}:)?[0-9a-f]{2}:[0-9a-f]{2}(?:\\.[0-7])?)";
const xidShape = new RegExp(
  `^NVRM: Xid \\(${pci}(?: GPU-I:(\\d+))?(?: GPU-CI:\\d+)?\\): (\\d{1,5})(?:,\\s*|\\s|$)(.*)$`,
  "is",
);
const sxidShape = new RegExp(
  `^(nvidia-nvswitch\\d+):? SXid \\(${pci}\\): (\\d{1,5})(?:,\\s*|\\s|$)(.*)$`,
  "is",
);
/** Drivers that report a lost GPU without a number. */
const fellShape = new RegExp(
  `^NVRM: (?:GPU (?:at )?${pci}(?::| has) ((?:GPU has )?fallen off the bus.*)|The NVIDIA v?GPU ${pci} .*has (fallen off the bus.*))$`,
  "is",
);
const identityShape = new RegExp(`^NVRM: GPU at ${pci}: (GPU-[0-9a-f-]{36})`, "i");
const fellCode = 79;
const maxTextLength = 300;

/** The error in a message, in every shape that drivers since 2012 write; null for any other message. */
export function parseXidLine(message: string): XidLine | null {
  const xid = xidShape.exec(message);
  if (xid !== null) {
    const [, busId = "", instance, code, rest = ""] = xid;
    return {
      kind: "xid",
      code: Number(code),
      busId: keyOf(busId),
      device: null,
      ...processOf(rest),
      gpuInstance: instance === undefined ? null : Number(instance),
    };
  }
  const sxid = sxidShape.exec(message);
  if (sxid !== null) {
    const [, device = "", busId = "", code, rest = ""] = sxid;
    // Two more lines follow the first, with registers for support.
    if (/^(severity \d|data \{)/i.test(rest)) return null;
    const noProcess = { pid: null, processName: null, gpuInstance: null };
    return { kind: "sxid", code: Number(code), busId: keyOf(busId), device, ...noProcess, text: cut(rest) };
  }
  const fell = fellShape.exec(message);
  if (fell === null) return null;
  const [, busId, text = "", deadAtStart = "", textAtStart = ""] = fell;
  return {
    kind: "xid",
    code: fellCode,
    busId: keyOf(busId ?? deadAtStart),
    device: null,
    pid: null,
    processName: null,
    gpuInstance: null,
    text: cut(text || textAtStart),
  };
}

/** Since version 620, the driver marks the Xid of a test event. Only the end counts, because a process can have any name. */
export function isSimulated(record: string): boolean {
  return /(?:^|\s)\[SIMULATED\](?: caused by previous Xid \d+)?$/.test(record.trimEnd());
}

/** The line with which drivers say which GPU a bus id is, just before its first Xid. */
export function parseGpuIdentity(message: string): { readonly busId: string; readonly uuid: string } | null {
  const match = identityShape.exec(message);
  return match === null ? null : { busId: keyOf(match[1] ?? ""), uuid: match[2] ?? "" };
}

/** Drivers before about 450 name no process; `pid='<unknown>'` is none either. */
function processOf(rest: string): Pick<XidLine, "pid" | "processName" | "text"> {
  const pid = /^pid='?(\d{1,10}|<unknown>|N\/A)'?(?:,\s*|$)/.exec(rest);
  const afterPid = pid === null ? rest : rest.slice(pid[0].length);
  // A process may have a comma in its name, but not one with a blank behind it that matters here.
  const name = /^name=(.*?)(?:,\s+|$)/s.exec(afterPid);
  const said = name?.[1] ?? "";
  return {
    pid: /^\d/.test(pid?.[1] ?? "") ? Number(pid?.[1]) : null,
    processName: said === "" || said === "<unknown>" ? null : said.slice(0, 64),
    text: cut(name === null ? afterPid : afterPid.slice(name[0].length)),
  };
}

/** Old drivers leave out the domain. */
function keyOf(busId: string): string {
  return busKey(/^[0-9a-f]{2}:/i.test(busId) ? `0000:${busId}` : busId);
}

function cut(text: string): string {
  return text.trim().slice(0, maxTextLength);
}
