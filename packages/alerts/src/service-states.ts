// core: pure
import type { Drain, RecoveryMemory, Scheduler } from "@ringrift/protocol";
import {
  isManagedDrain,
  matchesGlob,
  type NodeStep,
  type OutOfService,
  type SchedulerReading,
} from "@ringrift/protocol/internal";
import { type CapacityRules, defaultCapacityRules } from "@ringrift/rules/internal";
import type { AlertNode } from "./visibility.ts";

/** GPU servers can take 30 minutes to boot. */
const maxBootSeconds = 45 * 60;

/** A node that is out of service, for any reason. */
export interface Unavailable {
  readonly node: string;
  readonly scheduler: Scheduler;
  readonly reason: string;
  /** Declared work. Silences and retirement are applied to the alerts. */
  readonly isPlanned: boolean;
  /** Its reboot or repair is advancing, or it is emptying for one. */
  readonly isAdvancing: boolean;
  readonly isBusy: boolean;
  /** Present if automation drained it or is repairing it. */
  readonly step: Pick<NodeStep, "reason"> | undefined;
}

interface Listing {
  readonly out: ReadonlyMap<string, OutOfService>;
  readonly unlisted: ReadonlySet<string>;
}

/** Where the schedulers start jobs, as the leader has last observed it. */
export class ServiceStates {
  readonly capacity: CapacityRules;
  readonly readings: readonly SchedulerReading[];
  readonly #drains: ReadonlyMap<string, Drain>;
  readonly #steps: ReadonlyMap<string, NodeStep>;
  readonly #listings = new Map<Scheduler, Listing>();

  constructor(
    { readings = [], drains, steps }: Pick<RecoveryMemory, "readings" | "drains" | "steps">,
    capacity: CapacityRules = defaultCapacityRules,
  ) {
    this.capacity = capacity;
    this.readings = readings;
    this.#drains = byNode(drains);
    this.#steps = byNode(steps ?? []);
    // The drains are listed again right after an undrain, and the other nodes only at the next poll.
    const isCurrent = ({ node, isManaged }: OutOfService): boolean => !isManaged || this.#drains.has(node);
    for (const { scheduler, nodes } of readings) {
      if (!nodes) continue;
      const out = byNode(nodes.outOfService.filter(isCurrent));
      this.#listings.set(scheduler, { out, unlisted: new Set(nodes.unlisted) });
    }
  }

  stepOf(node: string): NodeStep | undefined {
    return this.#steps.get(node);
  }

  /** Whether a scheduler is known to have the node. */
  isListed(node: string, scheduler?: Scheduler): boolean {
    return [...this.#listings].some(
      ([name, { unlisted }]) => (scheduler ?? name) === name && !unlisted.has(node),
    );
  }

  isOut(node: string): boolean {
    return this.#drains.has(node) || [...this.#listings.values()].some(({ out }) => out.has(node));
  }

  hasOutOfService(scheduler: Scheduler): boolean {
    return (this.#listings.get(scheduler)?.out.size ?? 0) > 0;
  }

  /** Undefined for a node that is not known to be out of service. @param only Ignores the other scheduler. */
  of(node: AlertNode, only?: Scheduler): Unavailable | undefined {
    const { id, jobs } = node;
    const drain = this.#drains.get(id);
    const [scheduler = only ?? drain?.scheduler, listing] =
      [...this.#listings].find(([name, { out }]) => (only ?? name) === name && out.has(id)) ?? [];
    const entry = listing?.out.get(id);
    if (scheduler === undefined || (entry === undefined && (only !== undefined || drain === undefined)))
      return undefined;
    const reason = entry?.reason ?? drain?.reason ?? "";
    const isManaged = drain !== undefined && isManagedDrain(drain);
    const isBusy = entry?.isBusy ?? (drain?.jobs ?? jobs?.length ?? 0) > 0;
    const step = this.#steps.get(id);
    return {
      node: id,
      scheduler,
      reason,
      // The drain of a manual repair is an operator's, but it is meant to end. Its entry outlasts it by a poll.
      isPlanned: isManaged
        ? !drain.manualRepair && entry?.isPlanned === true
        : (entry?.isPlanned === true && !entry.isManaged) || this.#isPlannedReason(reason),
      isAdvancing: step?.isAdvancing === true || (entry?.isRebooting === true && (isBusy || isBooting(node))),
      isBusy,
      step: isManaged || drain?.manualRepair ? (step ?? { reason: "" }) : undefined,
    };
  }

  #isPlannedReason(reason: string): boolean {
    return this.capacity.plannedReasons.some((pattern) =>
      matchesGlob(pattern.toLowerCase(), reason.toLowerCase()),
    );
  }
}

/** An agent that stays connected shows that the reboot is not happening. */
function isBooting({ link, lastSeenSeconds }: AlertNode): boolean {
  return link !== "alive" && (lastSeenSeconds ?? 0) < maxBootSeconds;
}

function byNode<Entry extends { readonly node: string }>(
  entries: readonly Entry[],
): ReadonlyMap<string, Entry> {
  return new Map(entries.map((entry) => [entry.node, entry]));
}
