/** One line of the kernel log. */
export interface KernelLine {
  /** Where it stands in its log; with the boot it names the line for ever. */
  readonly position: string;
  readonly bootId: string;
  /** When the kernel wrote it, seconds since 1970; null where the line does not say. */
  readonly at: number | null;
  readonly message: string;
  /** How many equal lines it stands for: 1 unless given. */
  readonly times?: number;
}

/** The same moment in seconds since 1970 and in seconds of the kernel's monotonic clock. */
export interface Moment {
  readonly wall: number;
  readonly monotonic: number;
}

/** Time of a stamp in seconds since boot, never later than now. */
export function wallTime(sinceBoot: number, now: Moment): number {
  return Math.min(now.wall, now.wall - (now.monotonic - sinceBoot));
}
