// core: pure
import type { LinkState, NodeFacts, OpenFault } from "@ringrift/protocol";
import { type Departures, durationText } from "@ringrift/protocol/internal";

/** Restarting an agent must not resolve its alerts and then fire them again. */
const restartGraceSeconds = 30;

export interface DisconnectedAgent {
  readonly id: string;
  readonly link: LinkState;
  readonly lastSeenSeconds: number | null;
  readonly ephemeral?: boolean | undefined;
  /** Set if the agent is running but its connections are rejected. */
  readonly refusal?: OpenFault | undefined;
}

/**
 * The nodes to forget without asking a scheduler.
 *
 * @param forgetOfflineSeconds Null keeps offline nodes.
 */
export function expiredNodes(
  nodes: readonly DisconnectedAgent[],
  forgetOfflineSeconds: number | null,
): Departures {
  const departures = new Map<string, string>();
  for (const { id, link, lastSeenSeconds, ephemeral, refusal } of nodes) {
    if (lastSeenSeconds === null || refusal !== undefined || link === "suspect") continue;
    if (ephemeral === true && link === "left" && lastSeenSeconds >= restartGraceSeconds)
      departures.set(id, "The ephemeral node shut down cleanly.");
    else if (forgetOfflineSeconds !== null && lastSeenSeconds >= forgetOfflineSeconds)
      departures.set(id, `The node was forgotten after ${durationText(forgetOfflineSeconds)} offline.`);
  }
  return departures;
}

interface LastReport extends Pick<NodeFacts, "jobs" | "gpus"> {
  /** Null if the node has not reported since this server started. Its jobs are not saved. */
  readonly reportAgeSeconds: number | null;
}

/** Whether an agent disconnected uncleanly while its GPUs may have been running jobs. */
export function hasCrashed({ link, jobs, gpus, reportAgeSeconds }: DisconnectedAgent & LastReport): boolean {
  return link !== "left" && (reportAgeSeconds === null || (jobs ?? gpus ?? []).length > 0);
}
