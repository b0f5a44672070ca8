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
