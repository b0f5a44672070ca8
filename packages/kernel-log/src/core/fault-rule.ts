import type { Fault, FaultKind } from "@ringrift/protocol";
import type { Remedy } from "@ringrift/protocol/internal";

/** How the lines of one kind of fault read, and what the check says of them. */
export interface FaultRule {
  /** One series of a metric. */
  readonly name: string;
  readonly kind: FaultKind;
  /** What it is about: `disk` for `disk:sda`. Absent for the node itself. */
  readonly part?: "array" | "disk" | "gpu" | "limit" | "pci" | "port" | "process" | "server";
  /** `%` stands for the thing that the line names. Where it names none, brackets with `%` are left out. */
  readonly summary: string;
  /** The first group that fits is the thing it is about. */
  readonly shapes: readonly RegExp[];
  /** Those of the catalogue unless given. */
  readonly severity?: Fault["severity"];
  readonly remedy?: Remedy;
  readonly windowSeconds: number;
  /** Events within the window from which on it is a fault: 1 unless given. */
  readonly needed?: number;
  /** Its first group is the number of events that a line stands for. A line is one event unless it fits. */
  readonly events?: RegExp;
  /** The functions whose `NAME: 7 callbacks suppressed` counts the lines of this rule and no others. */
  readonly limitedBy?: readonly string[];
  /** What this line says better than the rule. @param groups Those of the shape that fits, from the first on. */
  readonly words?: (groups: readonly (string | undefined)[], message: string) => Wording;
}

/** What a line may say otherwise than its rule. */
export type Wording = Partial<Pick<FaultRule, "summary" | "remedy" | "severity" | "needed">> & {
  readonly subject?: string;
};

/** The subject of a fault whose line names nothing. */
export const unnamed = "host";

export const minute = 60;
export const hour = 3600;
export const day = 86_400;
