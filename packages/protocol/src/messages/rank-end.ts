// core: pure

/**
 * The fixed values of a rank's `end`; any other value is the job's own error text. They are stored in events,
 * to which released servers allow no new field, so they never change.
 */
export const rankEnds = {
  unreported: "killed, or crashed outside Python",
  outOfMemory: "killed by the kernel: out of memory",
} as const;

/** What a rank says when another one has left it. `TypeError` contains "peer" by accident. */
const consequence = /connection|(?<!ty)peer|broken pipe|socket|timed? ?out|nccl|gloo|SIGTERM/i;

/**
 * How little the end of a rank explains those of the others: 0 for an error of its own, 1 for an end without a word, and 2 for
 * one that another rank has caused.
 */
export function endOrder(how: string | null | undefined): 0 | 1 | 2 {
  if (!how || how === rankEnds.unreported) return 1;
  return consequence.test(how) ? 2 : 0;
}
