import type { SignalState } from "@ringrift/protocol";
import { conclude, type Judgement } from "./judgement.ts";

export interface Conclusion extends Judgement {
  readonly state: SignalState;
}

/** A judgement with the state and the reason that follow from it, as the check reports them. */
export function conclusionOf(judgement: Judgement): Conclusion {
  return { ...judgement, ...conclude("test", judgement) };
}

/** The judge that gives conclusions. */
export function concluded<Args extends readonly unknown[]>(
  judge: (...args: Args) => Judgement,
): (...args: Args) => Conclusion {
  return (...args) => conclusionOf(judge(...args));
}
