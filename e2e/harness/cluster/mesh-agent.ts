import { join } from "node:path";
import { EventExchange, EventLog, FileStore } from "@ringrift/history";
import { createMesh, type Mesh, parseServers } from "@ringrift/mesh";
import type { EventOccurrence, OpenFault, RecordedEvent } from "@ringrift/protocol";

export interface MeshAgentOptions {
  readonly id: string;
  /** Addresses of the servers, as `RINGRIFT_SERVERS` names them. */
  readonly servers: string;
  readonly dataDir: string;
  /** 1 unless given. */
  readonly heartbeatSeconds?: number;
  readonly faults?: readonly OpenFault[];
}

/** One run of an agent: what ends with its process. */
interface Run {
  readonly mesh: Mesh;
  readonly log: EventLog;
  readonly timer: ReturnType<typeof setInterval>;
}

/** An agent within the test's own process: hundreds of them take less than a few real ones. Its connections and its file of events are real. */
export class MeshAgent {
  readonly #options: MeshAgentOptions;
  readonly #recorded: RecordedEvent[] = [];
  readonly #startedAt = Date.now() / 1000;
  #run: Run | null = null;
  #reports = 0;

  constructor(options: MeshAgentOptions) {
    this.#options = options;
  }

  /** All that it has recorded, in all of its runs. */
  get recorded(): readonly RecordedEvent[] {
    return this.#recorded;
  }

  async start(): Promise<void> {
    const { id, servers, dataDir, heartbeatSeconds = 1 } = this.#options;
    const wallSeconds = (): number => Date.now() / 1000;
    const store = new FileStore(join(dataDir, id, "events.jsonl"), {
      onProblem: (problem) => {
        throw new Error(problem);
      },
    });
    const log = new EventLog({ emitter: id, start: Date.now(), store, wallSeconds, inMemory: 100 });
    log.onRecorded((event) => this.#recorded.push(event));
    const mesh = createMesh({
      clusterId: "ringrift",
      nodeId: id,
      role: "agent",
      version: "test",
      servers: parseServers(servers),
      self: null,
      dataDir: join(dataDir, id),
      keyring: null,
      heartbeatIntervalMs: heartbeatSeconds * 1000,
      fullReport: () => this.#report(),
      log: () => undefined,
    });
    const exchange = new EventExchange({
      log,
      send: (message, to) => mesh.sendHistory(message, to),
      wallSeconds,
    });
    mesh.onEvent((event) => {
      if (event.type === "connected") void exchange.greet(event.nodeId);
      else if (event.type === "history") void exchange.receive(event.nodeId, event.role, event.message);
    });
    void log.open();
    await mesh.start();
    // What a node said a minute ago says nothing of how it is now.
    const timer = setInterval(() => mesh.sendReport({ ...this.#report(), full: false }), 20_000);
    this.#run = { mesh, log, timer };
  }

  record(event: EventOccurrence): void {
    this.#run?.log.record(event, Date.now() / 1000, null);
  }

  async stop(): Promise<void> {
    if (this.#run === null) return;
    const { mesh, log, timer } = this.#run;
    this.#run = null;
    clearInterval(timer);
    await log.close();
    await mesh.stop();
  }

  #report(): Parameters<Mesh["sendReport"]>[0] {
    const { id, faults = [] } = this.#options;
    this.#reports += 1;
    const sentAt = Date.now() / 1000;
    const ageSeconds = sentAt - this.#startedAt;
    return {
      full: true,
      seq: this.#reports,
      sentAt,
      version: "test",
      startedAt: this.#startedAt,
      checks: [
        {
          check: "cpu",
          state: "healthy",
          reason: id,
          details: {},
          readings: [],
          observedAt: sentAt,
          durationSeconds: 0,
        },
      ],
      state: faults.length === 0 ? "healthy" : "degraded",
      faults: faults.map((fault) => ({ ...fault, ageSeconds: fault.ageSeconds + ageSeconds })),
    };
  }
}
