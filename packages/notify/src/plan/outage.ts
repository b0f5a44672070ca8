// core: pure

import { createFault, type Fault, type Notification } from "@ringrift/protocol";
import { advise } from "@ringrift/protocol/internal";
import { newNotification } from "./notification-log.ts";

/** Without a leader for this long, each server tells people itself. */
const leaderlessSeconds = 60;
/** With these digits of the epoch, an id has at most 20 characters. */
const epochDigits = 11;

export interface OutageFacts {
  /** How long this server has known of no leader; null while there is one. */
  readonly missingSeconds: number | null;
  /** What this server sees of the others. */
  readonly evidence: string;
  /** Names the cause, where one is known. */
  readonly summary?: string | undefined;
  readonly action?: string | undefined;
  /** @internal The cause needs a new election, so the epoch identifies the outage. */
  readonly endsEpoch?: boolean | undefined;
  /** Epoch of the last leader: another one each time, and the same for all servers. */
  readonly epoch: string;
  readonly wallSeconds: number;
}

/** The one notification that needs no leader: there is none. Every server makes the same, so that receivers can tell that it is one. */
export function stepOutage(
  before: Notification | null,
  facts: OutageFacts,
  elapsedSeconds: number,
): Notification | null {
  const { missingSeconds, wallSeconds } = facts;
  if (missingSeconds !== null && missingSeconds >= leaderlessSeconds) {
    const aged = before === null ? newOutage(missingSeconds, facts) : older(before, elapsedSeconds);
    // Since its own start, a server knows only of a part of it.
    const lastedSeconds = Math.max(missingSeconds, wallSeconds - aged.since);
    // The cause can change. It disappears just before the election, and the resolution must still name it.
    const texts = facts.summary === undefined ? {} : faultOf(facts);
    return { ...aged, ...texts, lastedSeconds, isOver: false };
  }
  if (before === null) return null;
  const isAwaited = before.deliveries.some(({ state }) => state !== "ended");
  // A leader may be gone again in a moment, as when a third server keeps restarting.
  return isAwaited ? { ...older(before, elapsedSeconds), isOver: missingSeconds === null } : null;
}

function faultOf({ summary, action, evidence }: OutageFacts): Fault {
  return {
    ...createFault("no_leader", "cluster", "", {
      evidence,
      ...(action !== undefined && { remedy: [advise.task(action)] }),
    }),
    summary: summary ?? "the cluster has no leader, so alerting is suspended",
  };
}

function newOutage(missingSeconds: number, facts: OutageFacts): Notification {
  const { epoch, summary, endsEpoch, wallSeconds } = facts;
  const since = Math.max(0, Math.round(wallSeconds - missingSeconds));
  // A leader keeps its epoch across an etcd outage, so the epoch cannot tell two of them apart.
  const id = `noleader-${summary === undefined || endsEpoch ? epoch.slice(-epochDigits) : since}`;
  return { ...newNotification(faultOf(facts), id, null, since), lastedSeconds: missingSeconds };
}

function older(notification: Notification, elapsedSeconds: number): Notification {
  return { ...notification, ageSeconds: notification.ageSeconds + Math.max(0, elapsedSeconds) };
}
