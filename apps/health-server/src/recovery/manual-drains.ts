import { problemText, schedulerNames } from "@ringrift/presentation/internal";
import { RingRiftError } from "@ringrift/protocol";
import { type DrainResponse, shellWord } from "@ringrift/protocol/internal";
import { hasLastingDrain, isRebootPending, keepOwn } from "@ringrift/recovery/internal";
import {
  type DrainOrder,
  isForeignDrain,
  manualReason,
  type NodeRef,
  nodeChanged,
  withoutSlurmText,
} from "@ringrift/scheduler/internal";
import { assertAgent, propose } from "../decisions/proposals.ts";
import { type ManualParts, manualRepairOf, nodeToChange } from "./manual-repairs.ts";

type Result = Pick<DrainResponse, "changed" | "drain" | "canceledRepair" | "warnings">;

interface DrainRequest {
  readonly by: string;
  readonly reason: string;
}

const maxWrites = 3;
/** Slurm has no conditional updates, so a change that the leader has already sent can overwrite ours. */
const leaderChangeMs = 2000;

/**
 * Gives the node a drain that only an operator ends, and cancels its repair. Another operator's or tool's drain is kept.
 *
 * @throws RingRiftError
 */
export async function drainManually(
  parts: ManualParts,
  found: NodeRef,
  request: DrainRequest,
): Promise<Result> {
  const { cluster } = parts;
  const { id } = found;
  const { alert, manualRepair, repairBoot } = withMark(parts, found) ?? {};
  const repair = cluster.recovery().repairs?.find(({ node }) => node === id);
  const hasEnded = repair?.alert === (manualRepair?.id ?? alert) && repair?.state !== "running";
  const isRepairing = (manualRepair ?? repairBoot) !== undefined && !hasEnded;
  const now = await addHold(parts, await writeDrain(parts, found, request), request);
  const isReplaced = now !== found;
  // A replaced drain has already canceled the repair, and the leader removes its request too.
  if (manualRepair !== undefined && (isReplaced || isRepairing))
    await propose(parts, { type: "end_repair", node: id, id: manualRepair.id }).catch((error: unknown) => {
      if (now.drain?.manualRepair === undefined) return;
      throw new RingRiftError(
        `Node ${id} is drained, but its repair was not canceled. ${problemText(error)}`,
        {
          code: "REPAIR_UNCONFIRMED",
          nextStep: `Run: ringrift repair --cancel ${shellWord(id)}`,
        },
      );
    });
  const drain = now.drain ?? now.down ?? null;
  const warnings = drainWarnings(parts, now);
  return {
    changed: isReplaced || isRepairing,
    drain: drain && { ...drain, node: id, ...(isRepairing && { manualRepair: undefined }) },
    ...(isRepairing && { canceledRepair: true }),
    ...(warnings.length > 0 && { warnings }),
  };
}

/** The node stays drained. An automatic drain becomes a manual one, because its policy could start the repair again. */
export async function cancelRepair(parts: ManualParts, node: string, by: string): Promise<Result> {
  const { cluster, inventory } = parts;
  assertAgent(cluster.orchestrator, node);
  const request = manualRepairOf(cluster, node);
  const isAutomatic = cluster.recovery().drains.some((each) => each.node === node && each.alert !== null);
  // A manual repair under a manual drain can be canceled without the scheduler.
  const found = isAutomatic ? await nodeToChange(parts, node) : await inventory.read(node).catch(() => null);
  const drain = found && withMark(parts, found);
  const hold = async (ref: NodeRef, reason: string): Promise<Result> => {
    const { canceledRepair: _, ...result } = await drainManually(parts, ref, { by, reason });
    return result;
  };
  if (found && drain?.alert && (drain.manualRepair ?? drain.repairBoot) !== undefined)
    return await hold(found, `Repair canceled: ${drain.reason}`);
  if (request === undefined) return { changed: false, drain: null };
  await propose(parts, { type: "end_repair", node, id: request.id });
  if (found?.drain && !request.keepsDrain) {
    // The repair's undrain may already have been on its way.
    const now = await readAfterLeader(parts, found);
    if (now.drain === null && now.down === undefined) return await hold(now, "Repair canceled");
  }
  return { changed: true, drain: null };
}

function withMark({ cluster }: ManualParts, { id, drain, down }: NodeRef): Result["drain"] {
  const before = cluster.recovery().drains.find(({ node }) => node === id);
  return drain ? keepOwn(drain, before) : (down ?? null);
}

/** @returns the same reference if the node already had a lasting drain */
async function writeDrain(parts: ManualParts, first: NodeRef, request: DrainRequest): Promise<NodeRef> {
  const { cluster, inventory } = parts;
  const { id } = first;
  const isLasting = (found: NodeRef): boolean =>
    hasLastingDrain(found, cluster.leaderView() && cluster.recovery().drains.find(({ node }) => node === id));
  let found = first;
  for (let writes = 0; !isLasting(found); writes += 1) {
    if (writes === maxWrites) {
      if (found.drain === null) break;
      throw nodeChanged(found.name, found.in.scheduler);
    }
    const conflict = await inventory.drain(found, drainOrder(found, request)).catch((error: unknown) => {
      if (error instanceof RingRiftError && error.code === "NODE_CHANGED") return error;
      throw error;
    });
    found = await readAfterLeader(parts, found);
    // Only automation is overruled. Another operator's drain stands.
    if (conflict !== undefined && isLasting(found)) throw conflict;
  }
  if (found !== first) parts.onChange();
  return found;
}

/** Another person's hold is kept, or a drain would let its author reboot their node. */
function drainOrder({ drain, down }: NodeRef, { by, reason }: DrainRequest): DrainOrder {
  const found = drain ?? (down?.scheduler === "slurm" ? down : null);
  // The drain of a repair is taken over, whoever started it.
  const held = found && isForeignDrain(found) && found.repairBoot === undefined ? found : null;
  const text = withoutSlurmText(held?.reason ?? "");
  if (held === null || held.owner === by || (text === "" && held.owner === undefined))
    return { reason: manualReason(reason), by, alert: null, isManual: true };
  return {
    reason: text,
    by: held.owner ?? "",
    alert: null,
    addedHold: `also held${by && ` by ${by}`}: ${reason}`,
  };
}

/** The owner of a drain may repair under it, which a second person's drain must prevent. */
async function addHold(parts: ManualParts, found: NodeRef, request: DrainRequest): Promise<NodeRef> {
  if ((found.drain?.owner ?? request.by) === request.by) return found;
  await parts.inventory.drain(found, drainOrder(found, request));
  parts.onChange();
  return await nodeToChange(parts, found.id);
}

/** Reads a node again, after any change that the leader may have begun. On the leader, the inventory waits for it. */
async function readAfterLeader(parts: ManualParts, { id, drain, isDown }: NodeRef): Promise<NodeRef> {
  const { cluster, isLeader, mayDrain } = parts;
  const faults = cluster.orchestrator.getNodeHealth(id)?.faults ?? [];
  const mayChange = drain !== null || isDown || faults.some(({ kind }) => mayDrain(kind, id));
  if (mayChange && !isLeader()) await new Promise((resolve) => setTimeout(resolve, leaderChangeMs));
  return await nodeToChange(parts, id);
}

function drainWarnings({ cluster }: ManualParts, { id, name, resumesAfter, in: from }: NodeRef): string[] {
  const { bootId, maintenance } = cluster.orchestrator.getNodeHealth(id) ?? {};
  const repair = cluster.recovery().repairs?.find(({ node }) => node === id);
  // The agent's approval precedes the leader's record of the request.
  const isApproved =
    repair?.rebootAt === undefined &&
    repair?.state === "running" &&
    maintenance?.reboot?.alert === repair.alert;
  const mayReboot =
    isApproved || (repair !== undefined && isRebootPending(repair, bootId, cluster.wallSeconds()));
  return [
    mayReboot && "The repair had already requested a reboot, which is not canceled.",
    maintenance?.validation?.result === null &&
      `A validation is still running. To stop it: ringrift validate --abort ${shellWord(id)}`,
    resumesAfter === "reboot" &&
      `${schedulerNames[from.scheduler]} will remove this drain after the node's pending reboot. Drain it again afterward, or first run: scontrol cancel_reboot ${shellWord(name)}`,
  ].filter((text) => typeof text === "string");
}
