// core: pure

/** A fault of which people must hear, and what they heard. Times are seconds since 1970. */
export interface RealFault {
  readonly name: string;
  readonly nodes: readonly string[];
  /** What alerts about it may be called. */
  readonly kinds: RegExp;
  readonly withinSeconds: number;
  readonly from: number;
  /** When its last alert was over; absent while it is there. */
  until?: number;
  /** When people heard of it; null where they never did, absent while nothing is known of that. */
  toldAt?: number | null;
  alerts?: number;
}

/** An alert or a message. */
export interface Told {
  readonly at: number;
  /** Null for what concerns the cluster. */
  readonly node: string | null;
  readonly kind: string;
  readonly text: string;
}

/** What people heard in some time. Each text names one thing that should not be. */
export interface Heard {
  readonly falseAlerts: readonly string[];
  readonly falseMessages: readonly string[];
  readonly pauses: readonly string[];
  /** Real faults that were told late or never. */
  readonly late: readonly string[];
  readonly faults: readonly RealFault[];
}

/** The real faults of a campaign. What people hear beside them is false. */
export class RealFaults {
  readonly all: RealFault[] = [];
  readonly #spareSeconds: number;

  /** @param spareSeconds What a busy machine may add to the time in which people must hear of a fault */
  constructor(spareSeconds = 0) {
    this.#spareSeconds = spareSeconds;
  }

  begin(fault: RealFault): RealFault {
    this.all.push(fault);
    return fault;
  }

  /** Whether a real fault is what this speaks of. */
  explain(told: Told): boolean {
    return this.#faultOf(told) !== undefined;
  }

  /** Counts an alert. Unless a message came first, people heard of its fault now. @returns false for one without a fault */
  takeAlert(told: Told): boolean {
    const fault = this.#faultOf(told);
    if (fault === undefined) return false;
    fault.alerts = (fault.alerts ?? 0) + 1;
    if (fault.toldAt === undefined) fault.toldAt = told.at;
    return true;
  }

  late(): readonly string[] {
    return this.all.flatMap(({ name, nodes, from, toldAt = null, withinSeconds }) => {
      const seconds = toldAt === null ? null : toldAt - from;
      if (seconds !== null && seconds <= withinSeconds + this.#spareSeconds) return [];
      const when = seconds === null ? "never" : `after ${seconds.toFixed(1)} s`;
      return [`${name} (${nodes[0]}): told ${when}, wanted within ${withinSeconds} s`];
    });
  }

  #faultOf({ at, node, kind, text }: Told): RealFault | undefined {
    return this.all.findLast(
      ({ nodes, kinds, from, until = at }) =>
        (node === null ? nodes.some((id) => text.includes(id)) : nodes.includes(node)) &&
        kinds.test(kind) &&
        at >= from &&
        at <= until,
    );
  }
}
