// core: pure
import type { SchedulerError } from "@ringrift/protocol/internal";

/** What follows for a node from its last order, which failed. */
export interface HeldOrder {
  /** In a sentence; null where people need not know yet. */
  readonly reason: string | null;
  /** False once it may be tried again. */
  readonly waits: boolean;
  /** No scheduler has this node. */
  readonly isUnscheduled?: true;
}

/** An order that the job scheduler did not carry out. */
export interface FailedOrder extends Pick<HeldOrder, "isUnscheduled"> {
  /** Why, in a sentence. */
  readonly reason: string;
  readonly retryAt: number;
  /** How many failed in a row. */
  readonly count: number;
  /** It lacks the right. Then the orders for all other nodes would fail too. */
  readonly isRefused: boolean;
}

const refusedSeconds = 600;
/** A node that needed no order for so long begins anew. */
const forgottenSeconds = 60;
const firstSeconds = 2;
const longestSeconds = 60;
/** A busy moment is nobody's business. */
const toldFrom = 4;

/** A missing right takes a person. All else is tried again within seconds, or when the job scheduler has asked for it. */
export function nextFailure(
  before: FailedOrder | undefined,
  { code, message, retryAfterSeconds, isForbidden: isRefused }: SchedulerError,
  now: number,
): FailedOrder {
  const count = (before?.count ?? 0) + 1;
  const growing = Math.min(longestSeconds, firstSeconds * 2 ** (count - 1));
  const seconds = isRefused ? refusedSeconds : Math.min(refusedSeconds, retryAfterSeconds ?? growing);
  const failure = { reason: message, retryAt: now + seconds, count, isRefused };
  return code === "NODE_NOT_SCHEDULED" ? { ...failure, isUnscheduled: true } : failure;
}

/** @param failed The last order for each node, where it failed. */
export function holdOrders(
  failed: ReadonlyMap<string, FailedOrder>,
  now: number,
): { readonly refusal: string | null; readonly failed: ReadonlyMap<string, HeldOrder> } {
  const held = [...failed].map(
    ([node, { reason, retryAt, count, isRefused, ...rest }]): [string, HeldOrder] => [
      node,
      { ...rest, reason: isRefused || count >= toldFrom ? reason : null, waits: now < retryAt },
    ],
  );
  const refusal = [...failed.values()].find(({ isRefused, retryAt }) => isRefused && now < retryAt);
  return { refusal: refusal?.reason ?? null, failed: new Map(held) };
}

export function isForgotten({ retryAt }: FailedOrder, now: number): boolean {
  return now > retryAt + forgottenSeconds;
}
