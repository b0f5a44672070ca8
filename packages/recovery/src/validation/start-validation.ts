import { randomBytes } from "node:crypto";
import { runningJobsText, schedulerNames } from "@ringrift/presentation/internal";
import { type Drain, type Fault, type FaultKind, RingRiftError } from "@ringrift/protocol";
import {
  asRepairDrain,
  type MaintenanceAnswer,
  type MaintenanceOrder,
  shellWord,
  type ValidationRequest,
  validationLimits,
} from "@ringrift/protocol/internal";
import type { NodeRef, SchedulerInventory } from "@ringrift/scheduler/internal";
import { keepOwn } from "../core/own-drain.ts";
import type { RecoveryCluster } from "../leader-recovery.ts";

/** They keep a node drained, and its own checks cannot find them. */
const clusterKinds: ReadonlySet<string> = new Set<FaultKind>([
  "node_differs",
  "node_outdated",
  "inspection_required",
]);

/** How a server reaches the schedulers and the agents. */
export interface MaintenanceLinks {
  readonly cluster: Pick<RecoveryCluster, "recovery">;
  readonly inventory: SchedulerInventory;
  /** @throws RingRiftError */
  readonly send: (node: string, order: MaintenanceOrder) => Promise<MaintenanceAnswer>;
}

export interface EmptyNode {
  readonly ref: NodeRef;
  readonly drain: Drain;
}

/**
 * Queries the scheduler now, because the leader's list of drains can be out of date.
 *
 * @returns null if no scheduler of this server manages the node
 * @throws RingRiftError `NODE_NOT_DRAINED` or `NODE_NOT_EMPTY`, or a SchedulerError
 */
export async function findEmptyNode(links: MaintenanceLinks, node: string): Promise<EmptyNode | null> {
  const found = await links.inventory.read(node);
  if (found === null) return null;
  if (found.drain === null)
    throw new RingRiftError(`Node ${node} is not drained in ${schedulerNames[found.in.scheduler]}.`, {
      code: "NODE_NOT_DRAINED",
      nextStep: `Drain it first: ringrift drain ${shellWord(node)} --reason validation`,
    });
  if (found.drain.jobs !== 0)
    throw new RingRiftError(`Node ${node} must be empty. ${runningJobsText(found.drain)}`, {
      code: "NODE_NOT_EMPTY",
      nextStep:
        found.drain.jobs === null
          ? "Check that the server can list its jobs: ringrift manual schedulers"
          : "Try again when its jobs have finished.",
    });
  const before = links.cluster.recovery().drains.find((drain) => drain.node === node);
  return { ref: found, drain: asRepairDrain(keepOwn(found.drain, before)) };
}

/** @param empty The result of {@link findEmptyNode}. Given null, an agent under a scheduler refuses. */
export async function startValidation(
  { send }: MaintenanceLinks,
  node: string,
  empty: EmptyNode | null,
  by: string,
  faults: readonly Fault[] = [],
): Promise<MaintenanceAnswer> {
  const clusterFaults = faults
    .filter(({ kind, severity }) => clusterKinds.has(kind) && severity !== "info")
    .slice(0, validationLimits.notes);
  return await send(node, {
    type: "validate",
    request: requestOf(empty, by),
    ...(clusterFaults.length > 0 && { clusterFaults }),
  });
}

/** It has no alert, because a repair needs the GPU tests and must not take this result for its own. */
export async function startFabricTest(
  { send }: MaintenanceLinks,
  node: string,
  empty: EmptyNode | null,
  by: string,
  run: string,
): Promise<MaintenanceAnswer> {
  return await send(node, {
    type: "validate_fabric",
    request: { ...requestOf(empty, by), alert: null },
    run,
  });
}

function requestOf(empty: EmptyNode | null, by: string): ValidationRequest {
  const { alert = null, scheduler = null } = empty?.drain ?? {};
  return { id: randomBytes(8).toString("hex"), by, alert, scheduler };
}
