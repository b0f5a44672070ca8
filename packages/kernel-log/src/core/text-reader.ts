import type { KernelLine, Moment } from "./kernel-line.ts";
import { zoneShift } from "./log-stamp.ts";
import { parseTextLine } from "./text-line.ts";

/** A line of the kernel in a file, with its place among the lines that were given. */
interface ReadLine extends Pick<KernelLine, "at" | "message" | "times"> {
  readonly index: number;
}

/** Reads the lines of one file in their order. */
export interface TextReader {
  /**
   * Leaves out lines that are older than this boot.
   * @param writtenAt When the last of them was written, if that is known.
   */
  read(texts: readonly string[], now: Moment, writtenAt: number | null): readonly ReadLine[];
  /** True when most lines have an unknown form, and none is known to be of the kernel. */
  isStrange(): boolean;
}

/** Slack between the clock of the boot and that of the log's writer. */
const bootSlackSeconds = 120;

/** @param hasPast Whether lines stand in the file that were there before it was followed. */
export function createTextReader(hasPast: boolean): TextReader {
  const counts = { kernel: 0, dated: 0, bare: 0, strange: 0 };
  let isPast = hasPast;
  let isOfProgram = false;
  return {
    read: (texts, now, writtenAt) => {
      const lines = texts.flatMap((text, index) => {
        const line = parseTextLine(text, now);
        if (line.message === "") return [];
        counts[line.form] += 1;
        // What a program says in several lines may quote the kernel.
        const goesOn = line.form === "bare" && /^\s/.test(text);
        isOfProgram = goesOn ? isOfProgram : line.form === "dated";
        return goesOn && isOfProgram ? [] : [{ ...line, index }];
      });
      const last = lines.findLast(({ isLocal, at }) => isLocal && at !== null);
      // The writer may have another time zone than this process. What was just written is of now.
      const shift = writtenAt === null || last?.at == null ? 0 : zoneShift(last.at, writtenAt);
      const wasPast = isPast;
      if (writtenAt !== null) isPast = false;
      let before: number | null = null;
      // NVLink messages end with a newline, which puts the mark of a simulated one on its own line.
      const real = lines.filter((_, position) => lines[position + 1]?.message.trim() !== "[SIMULATED]");
      return real.flatMap(({ at, isLocal, index, message, times }) => {
        const shifted = at === null || !isLocal ? at : wasPast ? Math.min(at + shift, now.wall) : now.wall;
        // `dmesg -e` has a date only where the minute changes.
        before = shifted ?? before;
        const time = wasPast ? before : shifted;
        const isOld = time !== null && time < now.wall - now.monotonic - bootSlackSeconds;
        return isOld ? [] : [{ index, at: time, message, ...(times === undefined ? {} : { times }) }];
      });
    },
    isStrange: () => counts.kernel === 0 && counts.strange > counts.dated + counts.bare,
  };
}
