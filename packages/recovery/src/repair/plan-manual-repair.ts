// core: pure

import { schedulerNames } from "@ringrift/presentation/internal";
import { type Drain, type NodeHealth, type RecoveryMemory, RingRiftError } from "@ringrift/protocol";
import {
  bootTag,
  type ManualRepair,
  NodeHeldError,
  shellWord,
  unknownBoot,
} from "@ringrift/protocol/internal";
import { holdId, isForeignDrain, type NodeRef } from "@ringrift/scheduler/internal";
import { clusterOutage } from "../core/brakes.ts";
import { keepOwn } from "../core/own-drain.ts";
import { maxDrained, type RecoveryLimits } from "../core/recovery-limits.ts";
import { repeatVeto, serverVeto } from "./reboot-veto.ts";

interface RequestFacts {
  readonly found: Pick<NodeRef, "id" | "drain" | "down">;
  readonly nodes: readonly NodeHealth[];
  readonly memory: RecoveryMemory;
  /** From the scheduler, because `memory` can miss the last few seconds. */
  readonly drains: RecoveryMemory["drains"];
  readonly limits: RecoveryLimits;
  readonly hostsServer: (node: NodeHealth) => boolean;
  readonly by: string;
  readonly confirmed: boolean;
  /** The IDs of the holds that the operator overrides. */
  readonly overrideHolds: readonly string[];
  /** Other nodes in the same batch. */
  readonly others: readonly string[];
  readonly newId: string;
}

/**
 * Checks an operator's request before anything changes.
 *
 * @returns null if a manual repair is already in progress
 * @throws RingRiftError `REPAIR_REFUSED`, `NODE_HELD`, or `MANY_DRAINED` if the operator must confirm
 */
export function planManualRepair(facts: RequestFacts): Omit<ManualRepair, "drain"> | null {
  const { found, memory, by } = facts;
  const latest = memory.repairs?.find(({ node }) => node === found.id);
  const drain =
    found.drain &&
    keepOwn(
      found.drain,
      memory.drains.find(({ node }) => node === found.id),
    );
  const earlier = drain?.manualRepair;
  if (earlier !== undefined && (latest?.alert !== earlier.id || latest.state === "running")) return null;
  const keepsDrain = earlier?.keepsDrain ?? (drain !== null && isForeignDrain(drain));
  const node = facts.nodes.find(({ id }) => id === found.id);
  const refusal = refusalOf(node, facts) ?? (keepsDrain ? null : repeatVeto(found.id, memory, facts.limits));
  if (refusal !== null)
    throw new RingRiftError(`Node ${found.id} cannot be repaired. ${refusal}`, { code: "REPAIR_REFUSED" });
  if (drain !== null && isHold(drain, keepsDrain, by)) assertOverridden(drain, facts);
  const question = facts.confirmed ? "" : questionOf(facts);
  if (question !== "") throw new RingRiftError(question, { code: "MANY_DRAINED" });
  // Continuing an automatic repair under its ID keeps its limit of one reboot.
  const continues = latest?.state === "running" && latest.alert === drain?.alert;
  return continues && drain.repairBoot !== undefined
    ? { id: latest.alert, boot: drain.repairBoot, by, keepsDrain }
    : { id: facts.newId, boot: bootTag(node?.bootId), by, keepsDrain };
}

/** Slurm's user proves no ownership, because operators and tools share root. */
function isHold({ alert, owner, manualRepair }: Drain, keepsDrain: boolean, by: string): boolean {
  if (keepsDrain) return owner !== by;
  // Anyone may retry a failed repair, but the drain of a canceled one was left there on purpose.
  return alert === null && manualRepair === undefined && (owner ?? "") !== by;
}

function assertOverridden(drain: Drain, { found: { id }, overrideHolds }: RequestFacts): void {
  const hold = holdId(id, drain);
  if (overrideHolds.includes(hold)) return;
  const { owner, by, scheduler, reason } = drain;
  const origin = owner ? `by ${owner}` : `in ${schedulerNames[scheduler]}${by && ` (${by})`}`;
  throw new NodeHeldError(
    `Node ${id} is held ${origin}${reason && `: "${reason}"`}. No repair was started.`,
    hold,
    `If the holder agrees to a reboot, run: ringrift repair ${shellWord(id)} --override-hold ${hold}`,
  );
}

function refusalOf(node: NodeHealth | undefined, { found, hostsServer }: RequestFacts): string | null {
  if (node === undefined) return `It is retired. First run: ringrift unretire ${shellWord(found.id)}`;
  if (node.link !== "alive") return "Its agent is not connected. Check the node's power and console.";
  if (bootTag(node.bootId) === unknownBoot)
    return "Its agent has not reported a boot ID. Check that it can read /proc.";
  if (hostsServer(node)) return serverVeto;
  if (found.drain === null && found.down !== undefined)
    return `Its scheduler state is "${found.down.state}"${found.down.reason && ` (${found.down.reason})`}. Unless someone is holding it, first run: ringrift drain ${shellWord(found.id)} --reason repair`;
  return null;
}

/** The cluster-wide limits of automatic repairs defer to an operator, so here they ask for confirmation. */
function questionOf({ found, others, nodes, drains, limits }: RequestFacts): string {
  const active = new Set(nodes.map(({ id }) => id));
  const drained = drains.map(({ node }) => node).filter((id) => active.has(id));
  const { size } = new Set([...drained, found.id, ...others]);
  const isOverLimit = size > drained.length && size > maxDrained(nodes.length, limits);
  const outage = clusterOutage(nodes, limits);
  const reasons = [
    isOverLimit && `${size} of ${nodes.length} nodes would be out of service.`,
    outage && `${outage}.`,
  ];
  return reasons.filter(Boolean).join(" ");
}
