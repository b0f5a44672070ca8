// core: pure
import type { Alert, NodeHealth } from "@ringrift/protocol";
import {
  alertDelaySeconds,
  domainLabels,
  isShareable,
  sharedWindowSeconds,
} from "@ringrift/protocol/internal";

export type PeerNode = Pick<NodeHealth, "id" | "labels" | "faults">;

/** The longest default interval of the checks and file polls that find these faults. Each node has its own offset in it. */
const checkIntervalSeconds = 30;
/** Also covers failures that are a few seconds apart, and the report. */
const firstSignSeconds = checkIntervalSeconds + 10;
/** After the alert delay. With the group wait, a critical alert is still delivered within 90 s. */
const maxWaitSeconds = { critical: 45, warning: 120 } as const;

/** Relates, during one step, the alerts of faults that can hit many nodes at once. It indexes the nodes on demand. */
export class SpreadingFaults {
  readonly #nodes: readonly PeerNode[];
  readonly #alerts: readonly Alert[];
  #upcoming: ReadonlySet<string> | undefined;
  #byId: ReadonlyMap<string | null, PeerNode> | undefined;

  constructor(nodes: readonly PeerNode[], alerts: readonly Alert[]) {
    this.#nodes = nodes;
    this.#alerts = alerts;
  }

  /** Whether the alert should open no notification yet, because other nodes may be about to alert on the same fault. */
  awaitsPeers(alert: Alert): boolean {
    const { kind, severity, ageSeconds } = alert;
    // Configuration management distributes one file to many hosts.
    if (!isShareable(kind) && kind !== "reload_rejected") return false;
    const delaySeconds = alertDelaySeconds(alert) ?? 0;
    const maxWait = maxWaitSeconds[severity === "critical" ? severity : "warning"];
    if (this.#nodes.length < 2 || ageSeconds >= delaySeconds + maxWait) return false;
    // A shorter delay is an operator's choice, or belongs to a kernel error, which all nodes report immediately.
    const mayBeUnseen = delaySeconds >= checkIntervalSeconds && ageSeconds < firstSignSeconds;
    return mayBeUnseen || this.#isUpcoming(kind);
  }

  /** Whether both alerts can become members of one shared incident. */
  arePeers(a: Alert, b: Alert): boolean {
    const isSame = a.kind === b.kind && (a.subject === b.subject || !a.subject.startsWith("port:"));
    if (!isSame || !isShareable(a.kind) || a.node === b.node) return false;
    if (Math.abs(a.ageSeconds - b.ageSeconds) > sharedWindowSeconds) return false;
    this.#byId ??= new Map(this.#nodes.map((node) => [node.id, node]));
    const [first, second] = [this.#byId.get(a.node)?.labels, this.#byId.get(b.node)?.labels];
    if (first === undefined || second === undefined) return false;
    const smallest = domainLabels.find((label) => first[label] ?? second[label]);
    return smallest === undefined || first[smallest] === second[smallest];
  }

  /** Whether a node has a new fault of this kind that is not firing yet. An unconfirmed one has severity info. */
  #isUpcoming(kind: string): boolean {
    if (this.#upcoming === undefined) {
      const firing = this.#alerts.filter(({ state }) => state === "firing");
      const known = new Set(firing.map((alert) => `${alert.node} ${alert.kind}`));
      const upcoming = this.#nodes.flatMap(({ id, faults }) =>
        faults.filter((fault) => fault.ageSeconds < sharedWindowSeconds && !known.has(`${id} ${fault.kind}`)),
      );
      this.#upcoming = new Set(upcoming.map((fault) => fault.kind));
    }
    return this.#upcoming.has(kind);
  }
}
