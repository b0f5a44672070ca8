// core: pure
import type { NodeRecord } from "@ringrift/cluster-monitor";
import type { EventOccurrence, Fault, LeaderView, LinkState } from "@ringrift/protocol";
import {
  bootTag,
  isSameFault,
  needsInspection,
  type RebootCause,
  rebootCauseSchema,
  rebootCauseText,
} from "@ringrift/protocol/internal";

const maxFaults = 16;
/** Shorter than the retention of a resolved alert, which prevents a second alert for the same fault. */
const earlierFaultSeconds = 300;
/** A leader that is still sending views after this time has processed the reboot. */
const handoverSeconds = 30;

export interface SavedBoot {
  readonly node: string;
  readonly boot: string;
  /** How the agent's connection ended. Absent while it is connected. */
  readonly end?: "left" | "down" | undefined;
  /** The reported faults that need an inspection. */
  readonly faults: readonly Fault[];
}

export interface EarlierFault extends Fault {
  readonly boot: string;
}

interface Boot extends SavedBoot {
  /** The node has not reported to this process yet. */
  readonly isRestored: boolean;
  /** The latest boot that ended unexpectedly. */
  readonly crashed?: string | undefined;
  /** What the BMC logged at the end of that boot. */
  readonly cause?: RebootCause;
}

/**
 * Each agent's current boot. Every server derives it from reports and link states, so a new leader knows about reboots
 * and faults that the previous leader's last view lacks.
 */
export class NodeBoots {
  readonly #boots = new Map<string, Boot>();
  readonly #earlier = new Map<string, { readonly at: number; readonly faults: readonly EarlierFault[] }>();
  /** Increases when {@link save} changes in a way that must survive a crash. */
  revision = 0;

  save(): SavedBoot[] {
    return [...this.#boots.values()].map(({ isRestored, crashed, cause, ...saved }) => saved);
  }

  restore(saved: readonly SavedBoot[]): void {
    for (const boot of saved)
      if (!this.#boots.has(boot.node)) this.#boots.set(boot.node, { ...boot, isRestored: true });
  }

  /** The leader knows how nodes went offline while this server was not running. */
  followLeader({ nodes, alerts }: LeaderView, now: number): void {
    for (const { id, state } of nodes) {
      const known = this.#boots.get(id);
      if (known?.isRestored && state === "offline") this.#boots.set(id, { ...known, end: "left" });
    }
    for (const { node, kind, boot, goneSeconds } of alerts) {
      if (node === null || boot === undefined || goneSeconds !== null || !isUncleanAbsence(kind)) continue;
      const known = this.#boots.get(node);
      if (known?.isRestored === false) continue;
      const faults = known?.boot === boot ? known.faults : [];
      this.#boots.set(node, { node, boot, end: "down", faults, isRestored: true });
    }
    for (const [node, { at }] of this.#earlier) if (now - at > handoverSeconds) this.#earlier.delete(node);
  }

  applyLink(node: string, link: LinkState): void {
    const known = this.#boots.get(node);
    if (known === undefined || known.end === "left") return;
    if (link === "left" || (link === "down" && !known.isRestored)) this.#set({ ...known, end: link });
  }

  /** @returns the event of an unexpected reboot */
  applyReport(
    record: NodeRecord,
    now: number,
    wasOrdered: (boot: string) => boolean,
  ): EventOccurrence | null {
    const { id: node, bootId, role, link } = record;
    if (role !== "agent" || bootId === undefined) return null;
    const boot = bootTag(bootId);
    const known = this.#boots.get(node);
    if (known === undefined || known.boot === boot) {
      // Another server can relay a report after the agent has exited.
      const end = link === "left" ? link : undefined;
      const isUnchanged = known?.isRestored === false && known.end === end;
      if (isUnchanged && known.faults.length + record.faults.length === 0) return null;
      this.#set({
        ...known,
        node,
        boot,
        end,
        faults: faultsToInspect(record, known?.faults),
        isRestored: false,
      });
      return null;
    }
    const earlier = [
      ...known.faults.map((fault) => ({ ...fault, boot: known.boot })),
      ...this.earlierFaults(node, now).filter(
        (old) => !known.faults.some((fault) => isSameFault(old, fault)),
      ),
    ];
    if (earlier.length > 0) this.#earlier.set(node, { at: now, faults: earlier.slice(0, maxFaults) });
    const crashed = known.end === "left" || wasOrdered(known.boot) ? undefined : known.boot;
    this.#set({ node, boot, crashed, faults: faultsToInspect(record), isRestored: false });
    if (crashed === undefined) return null;
    const wasObserved = !known.isRestored || known.end === "down";
    const reason = wasObserved
      ? "The node rebooted unexpectedly. Check its previous kernel log and its BMC event log."
      : "The node rebooted while the server was not running. No clean shutdown was recorded.";
    return { name: "UNEXPECTED_REBOOT", data: { nodeId: node, reason, bootId, wasObserved } };
  }

  /**
   * Call after {@link applyReport}. The BMC is read after the first report of a boot, so the cause arrives later.
   *
   * @returns the event of a newly found cause
   */
  applyCause({ id: node, bootId, checks }: NodeRecord): EventOccurrence | null {
    const known = this.#boots.get(node);
    if (known?.crashed === undefined || known.cause !== undefined || bootId === undefined) return null;
    const reported = checks.find(({ check }) => check === "bmc")?.details.rebootCause;
    const cause = reported === undefined ? undefined : rebootCauseSchema.safeParse(reported).data;
    if (cause === undefined || bootTag(cause.bootId) !== known.crashed) return null;
    this.#set({ ...known, cause });
    const reason = rebootCauseText(cause);
    return { name: "REBOOT_CAUSE", data: { nodeId: node, reason, bootId, cause: cause.type } };
  }

  current(node: string): string | undefined {
    return this.#boots.get(node)?.boot;
  }

  /** Whether the node has not reported since it was last disconnected. */
  isOutdated(node: string): boolean {
    const known = this.#boots.get(node);
    return known !== undefined && (known.isRestored || known.end !== undefined);
  }

  crashed(node: string): string | undefined {
    return this.#boots.get(node)?.crashed;
  }

  crashCause(node: string): RebootCause | undefined {
    return this.#boots.get(node)?.cause;
  }

  /** The faults that needed an inspection just before a recent reboot. */
  earlierFaults(node: string, now: number): readonly EarlierFault[] {
    const earlier = this.#earlier.get(node);
    return earlier !== undefined && now - earlier.at < earlierFaultSeconds ? earlier.faults : [];
  }

  keepOnly(isKnown: (node: string) => boolean): void {
    for (const table of [this.#boots, this.#earlier])
      for (const node of table.keys()) if (!isKnown(node)) table.delete(node);
  }

  #set(next: Boot): void {
    const known = this.#boots.get(next.node);
    if (known?.boot !== next.boot || known.end !== next.end || known.faults.length !== next.faults.length)
      this.revision += 1;
    this.#boots.set(next.node, next);
  }
}

/** True for the fault of an agent that disconnected without a clean exit. */
export function isUncleanAbsence(kind: string): boolean {
  return kind === "node_down" || kind === "agent_stopped";
}

function faultsToInspect(record: NodeRecord, before: readonly Fault[] = []): readonly Fault[] {
  const reported = record.faults
    .filter((fault) => needsInspection(fault) && fault.backSeconds === undefined)
    .map(({ ageSeconds, ...fault }) => fault);
  const isComplete = record.hasFullReport && record.pendingChecks.length === 0;
  const unchecked = isComplete
    ? []
    : before.filter((old) => !reported.some((fault) => isSameFault(old, fault)));
  return [...reported, ...unchecked].slice(0, maxFaults);
}
