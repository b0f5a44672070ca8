import type { Verdict } from "@ringrift/protocol/internal";

/**
 * - `cause`: explains the failure and decides the verdict.
 * - `symptom`: the process failed by itself, but hardware and software can both produce the message.
 * - `consequence`: the process may be the victim of another one.
 * - `exit`: a launcher or scheduler reports that a process ended.
 * - `success`: training finished.
 */
export type Role = "cause" | "symptom" | "consequence" | "exit" | "success";

export interface Rule {
  /** Stored and transmitted, so it never changes. */
  readonly id: string;
  readonly role: Role;
  /** Only a cause has one. */
  readonly verdict?: Verdict;
  /** The line must contain one of these ASCII strings, in any case. Empty if the scanner applies the rule. */
  readonly phrases: readonly string[];
  /** The line must also match this. */
  readonly when?: RegExp;
  readonly unless?: RegExp;
  /** Named groups: `rank`, `pid`, `host`, `size` with `unit`; any other becomes one of the numbers. */
  readonly captures?: readonly RegExp[];
  /** The process that prints the message is not shown to be the one at fault. */
  readonly namesNoRank?: true;
  /** A dead peer can produce the message too, so any process's own failure overrides it. */
  readonly isWeak?: true;
  /** The message identifies the component, so it leads among the errors that only follow from it or wrap it. */
  readonly isSpecific?: true;
  /** The message also counts in a warning, provided that the job then fails without another cause. */
  readonly countsInWarnings?: true;
  /** The message is a regular report, whatever its log level. */
  readonly ignoresLevel?: true;
  /** Its action is to resubmit the job. The verdicts `node` and `scheduler` imply that. */
  readonly resubmits?: true;
  readonly summary: string;
  readonly action: string;
}
