// core: pure

/**
 * Waits between attempts in milliseconds: full jitter below a limit that doubles from `firstMs` to
 * `capMs`.
 */
export interface BackOff {
  readonly firstMs: number;
  readonly capMs: number;
  /** For a host that responds, but whose server is not running. */
  readonly ofEnded?: BackOff;
}

/** Servers try often: without links between them there is no quorum. */
export const serverBackOff: BackOff = { firstMs: 100, capMs: 1_000, ofEnded: { firstMs: 100, capMs: 250 } };
/** A server whose list is only itself listens for this long before it leads. By then those that count it as one of them have called. */
export const listenFirstMs = 400;
/**
 * Thousands of agents may connect to a server that has just started, and it accepts a few hundred a
 * second.
 */
export const agentBackOff: BackOff = { firstMs: 500, capMs: 30_000 };
/**
 * A full server accepts a few hundred a second, so even thousands of agents wait only for seconds.
 */
export const busyBackOff: BackOff = { firstMs: 500, capMs: 4_000 };
/** A peer that refused this node will refuse it again, so the waits are longer. */
export const refusedBackOff: BackOff = { firstMs: 2_000, capMs: 30_000 };
/** A refusal counts for this long: a peer that goes on has tried again by then. */
export const refusalLastsMs: number = refusedBackOff.capMs + 10_000;
/**
 * A connection that ends sooner counts as a failure, so that a peer that accepts and closes is not
 * tried all the time.
 */
export const stableLinkMs = 5_000;

/** The wait after `failures` in a row, 0 or more; `random` is in [0, 1). */
export function backOffMs({ firstMs, capMs }: BackOff, failures: number, random: number): number {
  return Math.floor(random * Math.min(capMs, firstMs * 2 ** Math.min(failures, 20)));
}
