import { EventLog, MemoryStore } from "@ringrift/history";
import type { MeshStatus } from "@ringrift/mesh";
import { AlertMessages, completeReceiver, type Message, type ReceiverType } from "@ringrift/notify";
import { createOverview, type Overview } from "@ringrift/overview";
import { createFault, HealthThresholds, type LeaderView, type NodeReport } from "@ringrift/protocol";
import { saidOutright } from "@ringrift/protocol/internal";
import { quietMember, quietMesh } from "./quiet-mesh.ts";

/** One message, as people see it. */
export interface Shown {
  readonly title: string;
  readonly text: string;
  readonly isEnd: boolean;
  readonly isMarked: boolean;
}

const startSeconds = 1_800_000_000;

/** Events in the order of their time; between two of them, everything that waits for a promise goes on. */
export class VirtualTime {
  now = 0;
  readonly #events: { readonly at: number; readonly act: () => void }[] = [];

  at(second: number, act: () => void): void {
    this.#events.push({ at: Math.max(second, this.now), act });
  }

  wait(seconds: number): Promise<void> {
    return new Promise((resolve) => this.at(this.now + seconds, resolve));
  }

  async run(): Promise<void> {
    while (this.#events.length > 0) {
      this.#events.sort((a, b) => a.at - b.at);
      const next = this.#events.shift();
      if (next === undefined) return;
      this.now = next.at;
      next.act();
      await new Promise((resolve) => setImmediate(resolve));
    }
  }
}

/** A chat that shows every message, and a service that keeps one incident for each key. */
export class VirtualReceivers {
  readonly chat: Shown[] = [];
  incidents = 0;
  isOpen = false;
  underWay = 0;
  readonly #time: VirtualTime;
  readonly #random: () => number;
  readonly #isCounted: (node: string | null) => boolean;

  /** @param isCounted whether a message about this node counts */
  constructor(time: VirtualTime, random: () => number, isCounted: (node: string | null) => boolean) {
    this.#time = time;
    this.#random = random;
    this.#isCounted = isCounted;
  }

  /** What was sent arrives, also when its sender is killed a moment later; only the answer is lost then. */
  type(type: string, sender: VirtualServer): ReceiverType {
    return {
      type,
      target: "",
      example: "",
      remindSeconds: null,
      removesDoubles: type === "pages",
      gapMs: 0,
      mistakeIn: () => null,
      open: () => ({
        tell: async (message) => {
          if (!sender.isAlive) return new Promise<string>(() => undefined);
          this.underWay += 1;
          await this.#time.wait(this.#random() * 0.2);
          this.#take(type, message);
          await this.#time.wait(this.#random() * 0.2);
          this.underWay -= 1;
          return sender.isAlive ? "taken" : new Promise<string>(() => undefined);
        },
      }),
    };
  }

  #take(type: string, { reason, title, lines, source }: Message): void {
    if (!this.#isCounted(source.node)) return;
    const isEnd = reason === "over";
    if (type === "chat") {
      this.chat.push({
        title,
        text: lines.join(" "),
        isEnd,
        isMarked: lines.some((line) => line.startsWith("This may be a duplicate")),
      });
      return;
    }
    if (!isEnd && !this.isOpen) this.incidents += 1;
    this.isOpen = !isEnd;
  }
}

/** A server with its own overview and messages; only the mesh is the test's. */
export class VirtualServer {
  isAlive = true;
  others: readonly VirtualServer[] = [];
  readonly #id: string;
  readonly #time: VirtualTime;
  readonly #overview: Overview;
  readonly #messages: AlertMessages;
  readonly #agents: readonly string[];
  #leaderId: string | null = "a";
  #reports = 0;
  #silent: ReadonlySet<string> = new Set();

  constructor(id: string, time: VirtualTime, receivers: VirtualReceivers, agents: readonly string[]) {
    this.#id = id;
    this.#agents = agents;
    this.#time = time;
    const now = (): number => startSeconds + time.now;
    const eventLog = new EventLog({ emitter: id, start: 1, store: new MemoryStore(), wallSeconds: now });
    this.#overview = createOverview({
      identity: {
        id,
        role: "server",
        version: "1",
        startedAtSeconds: startSeconds - 3600,
        clusterId: "c",
        elector: "mesh",
      },
      mesh: () => this.#mesh(),
      expectedNodes: 0,
      thresholds: HealthThresholds,
      eventLog,
      nowSeconds: now,
      publishView: (view) => this.#publish(view),
      receivers: () => this.#messages.receivers(),
    });
    const settings = ["chat", "pages"].map((name) => ({
      ...completeReceiver({ type: "webhook", target: "http://receiver.example.org" }),
      name,
      type: name,
    }));
    this.#messages = new AlertMessages({
      cluster: "c",
      nodeId: id,
      servers: () => this.#mesh(),
      alerts: () => this.#overview,
      receivers: () => settings,
      pageUrl: null,
      nowSeconds: now,
      wallSeconds: now,
      file: { load: () => null, save: () => undefined },
      wait: (milliseconds) => time.wait(milliseconds / 1000),
      typeOf: (type) => receivers.type(type, this),
    });
    this.#overview.onDecision(() => {
      if (this.isAlive) this.#messages.run();
    });
  }

  /** @param leaderId null while there is no leader */
  follow(leaderId: string | null): void {
    this.#leaderId = leaderId;
    if (this.isAlive)
      this.#overview.onMeshEvent({ type: "leader", leaderId, previous: null, term: this.#mesh().term });
  }

  /**
   * A moment of a server: reports and a tick.
   *
   * @param faulty nodes that have lost a GPU
   * @param silent nodes that are down
   */
  hear(faulty: readonly string[], silent: ReadonlySet<string> = new Set()): void {
    if (!this.isAlive) return;
    this.#silent = silent;
    const fault = saidOutright(
      createFault("gpu_lost", "gpu:0000:65:00.0", "GPU 5 fell off the bus (Xid 79)"),
    );
    for (const id of this.#agents) {
      if (silent.has(id)) continue;
      this.#reports += 1;
      const isFaulty = faulty.includes(id);
      const report: NodeReport = {
        full: true,
        seq: this.#reports,
        sentAt: 0,
        version: "1",
        startedAt: 0,
        checks: [],
        state: isFaulty ? "unhealthy" : "healthy",
        faults: isFaulty ? [{ ...fault, ageSeconds: 0 }] : [],
      };
      this.#overview.applyReport(id, report);
    }
    this.#overview.tick();
  }

  #publish(view: LeaderView): void {
    const text = JSON.stringify(view);
    this.#time.at(this.#time.now + 0.01, () => {
      for (const other of this.others)
        if (other.isAlive) other.#overview.onMeshEvent({ type: "view", view: JSON.parse(text) });
    });
  }

  #mesh(): MeshStatus {
    const term = this.#leaderId === "a" ? 1 : 2;
    return quietMesh({
      leaderId: this.#leaderId,
      isLeader: this.#leaderId === this.#id,
      term,
      epoch: `0.${term}`,
      members: [
        quietMember(this.#id, "server"),
        ...this.others.map((other) => quietMember(other.#id, "server", other.isAlive)),
        ...this.#agents.map((agent) => quietMember(agent, "agent", !this.#silent.has(agent))),
      ],
    });
  }
}
