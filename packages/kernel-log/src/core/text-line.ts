import { type Moment, wallTime } from "./kernel-line.ts";
import { parseKmsgRecord } from "./kmsg-record.ts";
import { type LogStamp, readStamp } from "./log-stamp.ts";

/** A line of a plain file: the kernel's message, and when it was written where the line says so. */
export interface TextLine extends LogStamp {
  readonly message: string;
  /** Only for a line that stands for several equal ones. */
  readonly times?: number;
  /**
   * `kernel`: what stands before the message shows that the kernel wrote it. `dated`: only a date does.
   * `bare`: nothing does. `strange`: the line does not begin as any message does.
   */
  readonly form: "kernel" | "dated" | "bare" | "strange";
}

const maxHeadLength = 200;
// biome-ignore lint/suspicious/noControlCharactersInRegex: these are what is taken out.
const noise = /\0|\x1b\[[\d;]*[A-Za-z]/g;
const level = /^<\d{1,3}>(?:1 )?/;
/** rsyslog writes equal lines once. */
const repeated = /^(.{0,80}\bkernel: )?message repeated (\d+) times: \[ ?(.*)\]$/;
/** As syslog, journalctl and their kin write it before a message of the kernel. */
const tag = /(?:^|\s)kernel(?:(?:\[\d+\])?: ?| \S+ \S+ (?:-|\[[^\]]*\]) )\ufeff?/;
/** Ends the name of a program: what follows are that program's words. */
const programEnd = /:(?:\s|$)/;
/** `dmesg -x`, and Talos with the name of the node. */
const facility =
  /^(?:\S+: )?(?:kern|user|daemon|syslog|auth|authpriv|local\d) *: *(?:emerg|alert|crit|err|warn|notice|info|debug)\w* *: */;
/** Ends in a time of day, with which no address of a device is mixed up. */
const date =
  /^(?:[^:[\]"=|;]{0,40}\d ?[\sT])?\d\d?:\d\d:\d\d(?:[.,]\d+)?(?:Z|[+-]\d\d:?\d\d)?(?:\s+|$)(?:std(?:out|err) [FP] )?/;
/** `dmesg --time-format iso` has a comma where others have a point. */
const ofDmesg = /^\S+,\d{6}[+-]/;
const host = /^\S+ (?=\[ *\d+\.\d{6}\])/;
/** `[   12.345678]`, `[  +0.000012]`, `[<    0.000012>]`, `[  T123]`, `[   C5]`, `[error]`, or with a date in it. */
const bracket =
  /^\[(?: *[TC]\d+| *[+<]? *\d+\.\d+[\s\d<>.]*|kern\w*|err\w*|warn\w*|info|[^[\]]*(?<!\d)\d\d:\d\d(?!\d)[^[\]]*)\]:?\s*/i;

/** Reads a line as dmesg, syslog, journalctl or `cat /dev/kmsg` write it, in any of their forms. */
export function parseTextLine(text: string, now: Moment): TextLine {
  const plain = cleaned(text);
  const record = parseKmsgRecord(plain);
  if (record !== null) {
    const at = wallTime(record.microseconds / 1e6, now);
    return { at, isLocal: false, message: record.message, form: "kernel" };
  }
  const entry = plain.startsWith("{") ? readFields(plain) : readField(plain);
  const written = (entry?.message ?? plain).replace(level, "");
  const times = repeated.exec(written)?.[2];
  const whole = times === undefined ? written : written.replace(repeated, "$1$3");
  let rest = whole;
  const head = whole.slice(0, maxHeadLength);
  const found = tag.exec(head);
  const isTagged = found !== null && !programEnd.test(head.slice(0, found.index));
  if (isTagged) rest = whole.slice(found.index + found[0].length);
  const cut = (...shapes: readonly RegExp[]): boolean => {
    const before = rest.length;
    for (const shape of shapes) rest = rest.slice(shape.exec(rest.slice(0, maxHeadLength))?.[0].length ?? 0);
    return rest.length < before;
  };
  const isDated = !isTagged && cut(facility, date, host);
  const isKernel = cut(bracket, bracket, bracket) || isTagged || entry !== null || ofDmesg.test(whole);
  const form = isKernel ? "kernel" : isStrange(rest, isDated) ? "strange" : isDated ? "dated" : "bare";
  const stamp = readStamp(
    whole.slice(0, whole.length - rest.length) || (entry?.stamp.slice(0, maxHeadLength) ?? ""),
    now,
  );
  // So rsyslog and /dev/kmsg write the end of a line. The lines of a program are none of the kernel.
  const message = form === "dated" ? rest : rest.replace(/#012|\\x0a/g, "\n");
  return { ...stamp, message, form, ...(times === undefined ? {} : { times: Number(times) }) };
}

/**
 * Without colours, byte order mark and stray bytes at the ends. Zero bytes are half of UTF-16, and the
 * beginning of a file that was cut off while it was written.
 */
function cleaned(text: string): string {
  const plain = text.includes("\0") || text.includes("\x1b") ? text.replace(noise, "") : text;
  return plain
    .replaceAll("\u00a0", " ")
    .replace(/^[\s\ufeff\ufffd]+/, "")
    .trimEnd();
}

interface Entry {
  readonly message: string;
  readonly stamp: string;
}

/** A field on a line of its own, as `journalctl -o export`, `-o verbose` and `dmesg --json` write it. */
function readField(text: string): Entry | null {
  if (text.startsWith("MESSAGE=")) return { message: text.slice("MESSAGE=".length), stamp: "" };
  return /^"(?:msg|MESSAGE)"/.test(text) ? readFields(`{${text.replace(/,$/, "")}}`) : null;
}

/** An entry of the journal, or of a program that keeps logs as JSON; null for anything else. */
function readFields(text: string): Entry | null {
  try {
    const fields = new Map(Object.entries(JSON.parse(text) as object));
    const first = (...names: readonly string[]): string =>
      String(names.map((name) => fields.get(name)).find((value) => typeof value === "string") ?? "");
    const message = first("MESSAGE", "message", "msg", "log").trim();
    const program = first("SYSLOG_IDENTIFIER") || "kernel";
    const microseconds = first("__REALTIME_TIMESTAMP");
    const stamp = microseconds.replace(/(?=\d{6}$)/, ".") || first("time", "timestamp", "@timestamp", "ts");
    return message === ""
      ? null
      : {
          message: program === "kernel" ? message : `${program}: ${message.replaceAll("\n", " ")}`,
          stamp,
        };
  } catch {
    return null;
  }
}

/** True for a table, a packed file, or any other text that no kernel writes. */
function isStrange(text: string, isDated: boolean): boolean {
  const start = text.slice(0, maxHeadLength);
  const isOdd = /^[^:]*[\p{Cc}\ufffd|;{}"]|^\w+=/u.test(start);
  return isOdd || (isDated ? /^[^:]*\bkernel\s/ : /^\d/).test(start);
}
