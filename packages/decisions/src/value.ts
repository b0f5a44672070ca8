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

/** Operator decisions, parsed once per change of the replicated state. */
export interface OperatorDecisions {
  /** By node. */
  readonly retired: ReadonlyMap<string, Retirement>;
  readonly revocations?: Revocations;
  /** Pending baseline updates, by node. */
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
  /** Includes expired silences that have not been removed yet. */
  readonly silences: readonly Silence[];
  readonly receivers: readonly ReceiverSettings[];
}

/** Parses the replicated state, unless it is already parsed. @throws RingRiftError `DECISIONS_UNREADABLE` */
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
