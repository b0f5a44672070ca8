// core: pure

/**
 * The fixed values of a rank's `end`; any other value is the job's own error text. They are stored in events,
 * to which released servers allow no new field, so they never change.
 */
export const rankEnds = {
  unreported: "killed, or crashed outside Python",
  outOfMemory: "killed by the kernel: out of memory",
} as const;

/** Errors that a rank reports after another rank has exited. `TypeError` contains "peer" by accident. */
const consequence = /connection|(?<!ty)peer|broken pipe|socket|timed? ?out|nccl|gloo|SIGTERM/i;

/** Ranks an exit as a root cause: 0 for the rank's own error, 1 for none reported, 2 for one caused by another rank. */
export function endOrder(how: string | null | undefined): 0 | 1 | 2 {
  if (!how || how === rankEnds.unreported) return 1;
  return consequence.test(how) ? 2 : 0;
}
