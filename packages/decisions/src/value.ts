// core: pure

import type { ReceiverSettings, Silence } from "@ringrift/protocol";
import type { AutomationPause, ManualRepair, RequeueIntent, Revocations } from "@ringrift/protocol/internal";
import { readAcknowledgements, type StoredAcknowledgement } from "./acknowledgements.ts";
import { readReceivers } from "./receivers.ts";
import type { Retirement } from "./retirements.ts";
import { readRevocations } from "./revocations.ts";
import { readSilences } from "./silences.ts";
import { readStored } from "./stored-decisions.ts";
import { readTokens, type StoredToken } from "./tokens.ts";

/** What operators decided. It is read once, when the servers have agreed on it. */
export interface OperatorDecisions {
  /** By node. */
  readonly retired: ReadonlyMap<string, Retirement>;
  readonly revocations?: Revocations;
  /** Open orders to accept the parts that a node has, by node. */
  readonly accepts: ReadonlyMap<string, string>;
  /** @internal */
  readonly pause?: AutomationPause | undefined;
  /** @internal Open manual repairs, by node. */
  readonly repairs?: ReadonlyMap<string, ManualRepair> | undefined;
  /** @internal Job restarts that are open, or began in the last 10 minutes. */
  readonly requeues?: readonly RequeueIntent[] | undefined;
  /** Named API tokens, including expired ones. */
  readonly tokens?: readonly StoredToken[];
  /** By alert. */
  readonly acknowledged: ReadonlyMap<string, StoredAcknowledgement>;
  /** With those that have ended and are not removed yet. */
  readonly silences: readonly Silence[];
  readonly receivers: readonly ReceiverSettings[];
}

/**
 * Reads the text that the servers agree on; what was read already is given back as it is.
 *
 * @throws RingRiftError `DECISIONS_UNREADABLE`
 */
export function readDecisions(value: OperatorDecisions | string): OperatorDecisions {
  if (typeof value !== "string") return value;
  const stored = readStored(value);
  return {
    retired: new Map(Object.entries(stored.retired)),
    revocations: readRevocations(stored),
    accepts: new Map(Object.entries(stored.accepts ?? {})),
    pause: stored.pause,
    repairs: stored.repairs && new Map(Object.entries(stored.repairs)),
    requeues: stored.requeues,
    tokens: readTokens(stored),
    acknowledged: readAcknowledgements(stored),
    silences: readSilences(stored),
    receivers: readReceivers(stored),
  };
}

// One part of the text, for programs that keep the text.
export const acknowledgements = (value: string): OperatorDecisions["acknowledged"] =>
  readDecisions(value).acknowledged;
export const silences = (value: string): OperatorDecisions["silences"] => readDecisions(value).silences;
export const receivers = (value: string): OperatorDecisions["receivers"] => readDecisions(value).receivers;
