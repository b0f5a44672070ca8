// core: pure

/** What a rank says when another one has left it. */
const consequence = /connection|peer|broken pipe|socket|timed? ?out|nccl|gloo|SIGTERM/i;

/**
 * How little the end of a rank explains those of the others: 0 for an error of its own, 1 for an end without a word, and 2 for
 * one that another rank has caused.
 */
export function endOrder(how: string | null | undefined): 0 | 1 | 2 {
  if (!how || how.startsWith("killed, ")) return 1;
  return consequence.test(how) ? 2 : 0;
}
