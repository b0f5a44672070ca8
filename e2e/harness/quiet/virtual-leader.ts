import { EventLog, MemoryStore } from "@ringrift/history";
import type { MemberView } from "@ringrift/mesh";
import { AlertMessages, completeReceiver } from "@ringrift/notify";
import { createOverview, type Overview } from "@ringrift/overview";
import { alertDelaySeconds, HealthThresholds, type LeaderView } from "@ringrift/protocol";
import { LeaderRecovery, recoveryLimits } from "@ringrift/recovery";
import type { VirtualSlurm } from "@ringrift/recovery/test-kit";
import { quietMember, quietMesh } from "../cluster/quiet-mesh.ts";
import type { Told } from "./real-faults.ts";
import type { Said } from "./virtual-agent.ts";

/** A node as it is, whoever knows of it. Times are seconds since 1970. */
export interface VirtualNode {
  readonly id: string;
  readonly rack: string;
  said: Said;
  /** Its agent has just started, and no check has run. */
  isStarting: boolean;
  startedAt: number;
  reportedAt: number;
  /** Since when no server hears it, and why; null while it is heard. */
  away: { readonly since: number; readonly how: "left" | "killed" | "silent" } | null;
}

/** Who hears of what the leader says. */
interface Listener {
  alert(told: Told): void;
  message(told: Told): void;
  pause(reasons: readonly string[]): void;
}

/** As the mesh has it: a killed process is down after 0.6 s, a silent one suspect after 3 s and down after 4.35 s. */
const killedDownSeconds = 0.6;
const [suspectSeconds, downSeconds] = [3, 4.35];
/** What is wrong with a node is reported at least so often. */
const reportEverySeconds = 60;
/** Steps in which the leader goes on while something is undecided. */
const [shortestStep, longestStep] = [1, 15];
const gatherSeconds = 40;
/** Also faults of the network, which a user should not let drain nodes. */
const drainedKinds = /^(?:gpu|nvlink|port|filesystem)/;
const servers = ["server-1", "server-2", "server-3"].map((id) => quietMember(id, "server"));

/** The leader's own code in virtual time: all but its mesh, which hears every node. */
export class VirtualLeader {
  readonly #nodes: readonly VirtualNode[];
  readonly #listener: Listener;
  readonly #now: () => number;
  readonly #members: Map<string, MemberView>;
  readonly #slurm: VirtualSlurm;
  #overview: Overview;
  #recovery: LeaderRecovery;
  #view: LeaderView | null = null;
  readonly #told = new Set<string>();
  #reports = 0;
  #term = 0;

  constructor(nodes: readonly VirtualNode[], now: () => number, listener: Listener, slurm: VirtualSlurm) {
    this.#nodes = nodes;
    this.#now = now;
    this.#listener = listener;
    this.#slurm = slurm;
    this.#members = new Map(nodes.map(({ id }) => [id, quietMember(id, "agent")]));
    this.#overview = this.#start(now() - 3600);
    this.#recovery = this.#startRecovery();
  }

  /** Another server leads from now on. It has run since `startedAt`, and goes on from what this one decided. */
  change(startedAt: number): void {
    const view = this.#view;
    this.#overview = this.#start(startedAt);
    if (view !== null) this.#overview.onMeshEvent({ type: "view", view });
    this.#recovery = this.#startRecovery();
  }

  report(node: VirtualNode): void {
    this.#reports += 1;
    node.reportedAt = this.#now();
    const { state, faults } = node.said;
    this.#overview.applyReport(node.id, {
      full: true,
      seq: this.#reports,
      sentAt: this.#now(),
      version: "1",
      startedAt: node.startedAt,
      checks: [],
      labels: { rack: node.rack },
      ...(node.isStarting ? { state: "unknown", faults: [], pendingChecks: ["gpu"] } : { state, faults }),
    });
  }

  /** Decides anew. Nodes with open alerts and others that are not well have reported in the meantime. */
  tick(): void {
    const open = new Set(this.#view?.alerts.map(({ node }) => node));
    for (const node of this.#nodes) {
      if (node.away !== null || this.#members.get(node.id)?.link !== "alive")
        this.#members.set(node.id, memberOf(node, this.#now()));
      const isDue = node.reportedAt < this.#now() - reportEverySeconds;
      if (isDue && node.away === null && (open.has(node.id) || node.said.state !== "healthy"))
        this.report(node);
    }
    this.#overview.tick();
    void this.#recovery.tick();
  }

  /** Seconds until the leader can decide something else though nothing happens; null when it cannot. */
  nextStep(): number | null {
    if (this.#view === null) return shortestStep;
    const { alerts, notifications, counts } = this.#view;
    const isGathering = notifications.some(
      ({ ageSeconds, deliveries }) => ageSeconds < gatherSeconds && deliveries.length === 0,
    );
    const isMoving = this.#nodes.some(
      ({ away }) => away !== null && this.#now() - away.since < 2 * downSeconds,
    );
    if (isGathering || isMoving || counts.takeWork < 0.8 * counts.total) return shortestStep;
    const waits = alerts
      .filter(({ state, goneSeconds }) => state === "pending" && goneSeconds === null)
      .map((alert) => (alertDelaySeconds(alert) ?? 0) - alert.presentSeconds);
    const { drains, undrained } = this.#overview.recovery();
    const isWell = (id: string): boolean =>
      this.#nodes.some((node) => node.id === id && node.away === null && node.said.state === "healthy");
    // Something holds up a drain for a while, or a repaired node shows for how long it is well.
    if (undrained.length > 0 || drains.some(({ node, alert }) => alert !== null && isWell(node)))
      waits.push(longestStep);
    return waits.length === 0 ? null : Math.max(shortestStep, Math.min(longestStep, ...waits));
  }

  #startRecovery(): LeaderRecovery {
    const recovery = new LeaderRecovery({
      cluster: this.#overview,
      schedulers: [this.#slurm],
      limits: recoveryLimits,
      nowSeconds: this.#now,
      wallSeconds: this.#now,
      mayDrain: (kind) => drainedKinds.test(kind),
      assertLeader: () => undefined,
      log: () => undefined,
    });
    recovery.lead(true);
    return recovery;
  }

  #start(startedAtSeconds: number): Overview {
    this.#term += 1;
    const id = `server-${1 + (this.#term % servers.length)}`;
    const now = this.#now;
    const mesh = () =>
      quietMesh({
        leaderId: id,
        isLeader: true,
        term: this.#term,
        epoch: `0.${this.#term}`,
        members: [...servers, ...this.#members.values()],
      });
    const overview = createOverview({
      identity: { id, role: "server", version: "1", startedAtSeconds, clusterId: "c", elector: "mesh" },
      mesh,
      expectedNodes: this.#nodes.length,
      // Healthy nodes say nothing here for days.
      thresholds: { ...HealthThresholds, REPORT_STALE_SECONDS: Number.MAX_SAFE_INTEGER },
      eventLog: new EventLog({ emitter: id, start: 1, store: new MemoryStore(), wallSeconds: now }),
      nowSeconds: now,
      publishView: (view) => this.#hear(view),
      receivers: () => messages.receivers(),
    });
    const settings = [
      { ...completeReceiver({ type: "webhook", target: "http://receiver.example.org" }), type: "people" },
    ];
    const messages = new AlertMessages({
      cluster: "c",
      nodeId: id,
      servers: mesh,
      alerts: () => overview,
      receivers: () => settings,
      pageUrl: null,
      nowSeconds: now,
      wallSeconds: now,
      file: { load: () => null, save: () => undefined },
      wait: () => Promise.resolve(),
      typeOf: (type) => ({
        type,
        target: "",
        example: "",
        remindSeconds: null,
        removesDoubles: false,
        gapMs: 0,
        mistakeIn: () => null,
        open: () => ({
          tell: async ({ reason, title, lines, source }) => {
            const text = `${title} ${lines.join(" ")}`;
            if (reason !== "over" && reason !== "reminder")
              this.#listener.message({ at: now(), node: source.node, kind: source.kind, text });
            return "taken";
          },
        }),
      }),
    });
    overview.onDecision(() => messages.run());
    this.#overview = overview;
    for (const node of this.#nodes) if (node.away === null) this.report(node);
    return overview;
  }

  #hear(view: LeaderView): void {
    if (view.gate.state === "paused" && this.#view?.gate.state !== "paused")
      this.#listener.pause(view.gate.reasons);
    this.#view = view;
    for (const { id, node, kind, subject, summary, evidence, state, told, explainedBy } of view.alerts) {
      if (state !== "firing" || !told || explainedBy !== null || this.#told.has(id)) continue;
      this.#told.add(id);
      this.#listener.alert({ at: this.#now(), node, kind, text: `${summary} ${subject} ${evidence ?? ""}` });
    }
  }
}

function memberOf({ id, away }: VirtualNode, now: number): MemberView {
  const member = quietMember(id, "agent");
  if (away === null) return member;
  const lastSeenSeconds = now - away.since;
  if (away.how === "left") return { ...member, link: "left", lastSeenSeconds };
  const isDown = lastSeenSeconds >= (away.how === "killed" ? killedDownSeconds : downSeconds);
  const isSuspect = away.how === "killed" || lastSeenSeconds >= suspectSeconds;
  return {
    ...member,
    link: isDown ? "down" : isSuspect ? "suspect" : "alive",
    lastSeenSeconds,
    // Of a killed process, the host closes the connections.
    ...(isDown && away.how === "killed" ? { hostAnswers: true } : {}),
  };
}
