import { randomBytes } from "node:crypto";
import { type Drain, RingRiftError, schedulerNames } from "@ringrift/protocol";
import {
  type MaintenanceAnswer,
  type MaintenanceOrder,
  runOnText,
  shellWord,
} from "@ringrift/protocol/internal";
import { agentIdsOf, type KnownAgents } from "../agent-ids.ts";
import { keepOwn } from "../core/own-drain.ts";
import type { RecoveryCluster } from "../leader-recovery.ts";
import { type FoundNode, findNode } from "../schedulers.ts";
import type { WorkScheduler } from "../work-scheduler.ts";

/** How a server reaches the schedulers and the agents. */
export interface MaintenanceLinks extends KnownAgents {
  readonly cluster: Pick<RecoveryCluster, "recovery" | "fleet">;
  readonly schedulers: readonly WorkScheduler[];
  /** @throws RingRiftError */
  readonly send: (node: string, order: MaintenanceOrder) => Promise<MaintenanceAnswer>;
}

export interface EmptyNode extends FoundNode {
  readonly drain: Drain;
}

/**
 * Queries the scheduler now, because the leader's list of drains can be 10 s old.
 *
 * @returns null if no scheduler of this server manages the node
 * @throws RingRiftError `NODE_NOT_DRAINED` or `NODE_NOT_EMPTY`, or a SchedulerError
 */
export async function findEmptyNode(links: MaintenanceLinks, node: string): Promise<EmptyNode | null> {
  const found = await findNode(links.schedulers, node, agentIdsOf(links));
  if (found === null) return null;
  if (found.drain === null)
    throw new RingRiftError(`Node ${node} is not drained in ${schedulerNames[found.in.scheduler]}.`, {
      code: "NODE_NOT_DRAINED",
      nextStep: `Drain it first: ringrift drain ${shellWord(node)} --reason validation`,
    });
  if (found.drain.jobs !== 0)
    throw new RingRiftError(`Node ${node} must be empty. ${runOnText(found.drain)}`, {
      code: "NODE_NOT_EMPTY",
      nextStep: "Try again when its jobs have finished.",
    });
  const before = links.cluster.recovery().drains.find((drain) => drain.node === node);
  return { ...found, drain: keepOwn(found.drain, before) };
}

/** @param empty The result of {@link findEmptyNode}. Given null, an agent under a scheduler refuses. */
export async function startValidation(
  { send }: MaintenanceLinks,
  node: string,
  empty: EmptyNode | null,
  by: string,
): Promise<MaintenanceAnswer> {
  const { alert = null, scheduler = null } = empty?.drain ?? {};
  return await send(node, {
    type: "validate",
    request: { id: randomBytes(8).toString("hex"), by, alert, scheduler },
  });
}
