import type { AlertRow, LiveSummary, StatusDocument } from "@ringrift/protocol";
import type { Effect } from "../world/environment.ts";
import type { World } from "../world/world.ts";

/** One server's responses at one moment. */
export interface Sample {
  readonly server: string;
  readonly status: StatusDocument;
  /** Null while the server says that it does not know them yet. */
  readonly alerts: readonly AlertRow[] | null;
  readonly dashboard: LiveSummary;
}

export interface Verdicts {
  /** Counts a situation that put the guarantee to the test, once for each subject. */
  exercised(situation: string, subject: unknown): void;
  violated(description: string): void;
}

interface Checker {
  onSample?(sample: Sample): void;
  onEffect?(effect: Effect): void;
  onEnd?(): Promise<void>;
}

/** Derives what must happen from the world alone. The servers' output is only ever the thing that is checked. */
export type Guarantee = (world: World, verdicts: Verdicts) => Checker;

/** A guarantee with several independent parts. */
export function allOf(...parts: readonly Guarantee[]): Guarantee {
  return (world, verdicts) => {
    const checkers = parts.map((part) => part(world, verdicts));
    return {
      onSample: (sample) => {
        for (const checker of checkers) checker.onSample?.(sample);
      },
      onEffect: (effect) => {
        for (const checker of checkers) checker.onEffect?.(effect);
      },
      onEnd: async () => {
        for (const checker of checkers) await checker.onEnd?.();
      },
    };
  };
}
