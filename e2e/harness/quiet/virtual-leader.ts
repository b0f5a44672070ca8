import { interceptHttp, now, ScriptedLeader } from "@ringrift/health-server/test-kit";
import type { MemberView } from "@ringrift/mesh";
import type { Message } from "@ringrift/notify";
import { faultCatalog, type LeaderView } from "@ringrift/protocol";
import { alertDelaySeconds } from "@ringrift/protocol/internal";
import type { VirtualSlurm } from "@ringrift/recovery/test-kit";
import { quietMember } from "../cluster/quiet-mesh.ts";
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
const rules = `receivers:
  webhook: http://receiver.invalid/
faults:
${Object.keys(faultCatalog)
  .flatMap((kind) => (drainedKinds.test(kind) ? `  ${kind}: { recovery: act }` : []))
  .join("\n")}`;
/** The longest that can be configured. Healthy nodes report only twice in this time. */
const staleSeconds = 86_400;

/** A production server that leads all nodes. Time is virtual until `stop`. */
export class VirtualLeader {
  readonly #leader = new ScriptedLeader();
  readonly #restoreHttp = interceptHttp(async (_, body) => this.#receive(body));
  readonly #nodes: readonly VirtualNode[];
  readonly #listener: Listener;
  readonly #members: Map<string, MemberView>;
  readonly #slurm: VirtualSlurm;
  #view: LeaderView | null = null;
  readonly #told = new Set<string>();
  /** The uptime of the server that takes over at the next step. */
  #successorUptime: number | null = 3600;

  constructor(nodes: readonly VirtualNode[], listener: Listener, slurm: VirtualSlurm) {
    this.#nodes = nodes;
    this.#listener = listener;
    this.#slurm = slurm;
    this.#members = new Map(nodes.map(({ id }) => [id, quietMember(id, "agent")]));
  }

  /** Another server takes over, starting from the last view. */
  change(uptimeSeconds: number): void {
    this.#successorUptime = uptimeSeconds;
  }

  report(node: VirtualNode): void {
    node.reportedAt = now();
    const { state, faults } = node.said;
    this.#leader.report(node.id, {
      startedAt: node.startedAt,
      labels: { rack: node.rack },
      ...(node.isStarting ? { state: "unknown", faults: [], pendingChecks: ["gpu"] } : { state, faults }),
    });
  }

  /** Jumps ahead, applies the changes to the nodes, sends the due reports and evaluates. */
  async step(seconds: number, changeNodes: () => void): Promise<void> {
    if (this.#successorUptime !== null) await this.#start(this.#successorUptime);
    let before = this.#view;
    await this.#leader.step(seconds, () => {
      changeNodes();
      const open = new Set(this.#view?.alerts.map(({ node }) => node));
      const at = now();
      for (const node of this.#nodes) {
        if (node.away !== null || this.#members.get(node.id)?.link !== "alive")
          this.#members.set(node.id, memberOf(node, at));
        const isAffected = open.has(node.id) || node.said.state !== "healthy";
        if (node.away === null && at - node.reportedAt > (isAffected ? reportEverySeconds : staleSeconds / 2))
          this.report(node);
      }
      before = this.#view;
    });
    // `nextStep` needs a current view, even after a step that is shorter than the server's tick.
    if (this.#view === before) this.#leader.overview.tick();
  }

  stop(): Promise<void> {
    return this.#leader.stop().finally(this.#restoreHttp);
  }

  /** Seconds until the leader can decide something else though nothing happens; null when it cannot. */
  nextStep(): number | null {
    if (this.#view === null) return shortestStep;
    const { alerts, notifications, counts } = this.#view;
    const isGathering = notifications.some(
      ({ ageSeconds, deliveries }) => ageSeconds < gatherSeconds && deliveries.length === 0,
    );
    const isMoving = this.#nodes.some(({ away }) => away !== null && now() - away.since < 2 * downSeconds);
    if (isGathering || isMoving || counts.takeWork < 0.8 * counts.total) return shortestStep;
    const waits = alerts
      .filter(({ state, goneSeconds }) => state === "pending" && goneSeconds === null)
      .map((alert) => (alertDelaySeconds(alert) ?? 0) - alert.presentSeconds);
    const { drains, undrained } = this.#leader.overview.recovery();
    const isWell = (id: string): boolean =>
      this.#nodes.some((node) => node.id === id && node.away === null && node.said.state === "healthy");
    // Something holds up a drain for a while, or a repaired node shows for how long it is well.
    if (undrained.length > 0 || drains.some(({ node, alert }) => alert !== null && isWell(node)))
      waits.push(longestStep);
    return waits.length === 0 ? null : Math.max(shortestStep, Math.min(longestStep, ...waits));
  }

  async #start(uptimeSeconds: number): Promise<void> {
    this.#successorUptime = null;
    await this.#leader.start({
      rules,
      uptimeSeconds,
      env: { RINGRIFT_EXPECTED_NODES: `${this.#nodes.length}`, RINGRIFT_REPORT_STALE: `${staleSeconds}` },
      view: this.#view,
      schedulerAdapters: [this.#slurm],
      agents: () => this.#members.values(),
      mesh: { publishView: (view) => this.#hear(view) },
    });
    for (const node of this.#nodes) if (node.away === null) this.report(node);
    this.#leader.elect();
  }

  #receive(body: unknown): number {
    const { reason, title, lines, node, kind } = (body as { data: Message & Message["source"] }).data;
    if (reason !== "over" && reason !== "reminder")
      this.#listener.message({ at: now(), node, kind, text: `${title} ${lines.join(" ")}` });
    return 200;
  }

  #hear(view: LeaderView): void {
    if (view.gate.state === "paused" && this.#view?.gate.state !== "paused")
      this.#listener.pause(view.gate.reasons);
    this.#view = view;
    for (const { id, node, kind, subject, summary, evidence, state, told, explainedBy } of view.alerts) {
      if (state !== "firing" || !told || explainedBy !== null || this.#told.has(id)) continue;
      this.#told.add(id);
      this.#listener.alert({ at: now(), node, kind, text: `${summary} ${subject} ${evidence ?? ""}` });
    }
  }
}

function memberOf({ id, away }: VirtualNode, at: number): MemberView {
  const member = quietMember(id, "agent");
  if (away === null) return member;
  const lastSeenSeconds = at - away.since;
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
