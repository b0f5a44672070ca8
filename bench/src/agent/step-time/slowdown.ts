import { mean } from "../../figure.ts";

/** Seconds of the monotonic clock. */
export type Span = readonly [from: number, to: number];

export interface Turn {
  readonly withAgent: Span;
  readonly without: Span;
}

export interface Slowdown {
  /** How much longer a step takes with the agent; 0.01 is 1 %. */
  readonly share: number;
  /** The true share is below this, with 95 % confidence. It needs 30 turns or more. */
  readonly bound: number;
  readonly stepSeconds: number;
}

const oneSided95 = 1.7;

/** By all steps and not by their median, so that rare long ones count. @param ends when each step ended, in order */
export function slowdownOf(ends: readonly number[], turns: readonly Turn[]): Slowdown {
  const rateIn = ([from, to]: Span): number => (stepsUntil(ends, to) - stepsUntil(ends, from)) / (to - from);
  const rate = mean(turns.map(({ withAgent }) => rateIn(withAgent)));
  const shares = turns.map(({ withAgent, without }) => (rateIn(without) - rateIn(withAgent)) / rate);
  const share = mean(shares);
  const error = Math.sqrt(mean(shares.map((each) => (each - share) ** 2)) / (shares.length - 1));
  return { share, bound: share + oneSided95 * error, stepSeconds: 1 / rate / (1 + share) };
}

/** With the part of the step that runs then. */
function stepsUntil(ends: readonly number[], at: number): number {
  let [next, high] = [0, ends.length];
  while (next < high) {
    const middle = (next + high) >> 1;
    if ((ends[middle] ?? 0) > at) high = middle;
    else next = middle + 1;
  }
  const [from, to] = [ends[next - 1], ends[next]];
  if (from === undefined || to === undefined) throw new Error("the job did not train all the time");
  return next + (at - from) / (to - from);
}
