import type { Overview } from "@ringrift/api/internal";
import { member, meshStatus } from "@ringrift/cluster-state/test-kit";
import type { MemberView, MeshEvent } from "@ringrift/mesh";
import type { ServerMesh } from "@ringrift/mesh/internal";
import type { LeaderView, NodeReport } from "@ringrift/protocol";
import { tickMs } from "../src/tasks/task-runner.ts";
import { SimulatedDisk } from "./simulated-disk.ts";
import {
  type SimulatedServer,
  type SimulatedServerOptions,
  startSimulatedServer,
} from "./simulated-server.ts";
import { stubMesh } from "./stub-mesh.ts";
import { now, VirtualClock } from "./virtual-clock.ts";

const id = "server-1";

interface LeaderOptions extends Omit<SimulatedServerOptions, "id" | "mesh" | "disk" | "onError"> {
  readonly agents: () => Iterable<MemberView>;
  readonly mesh: Partial<ServerMesh>;
  /** For a test that expects logged errors. By default, they fail the step. */
  readonly onError?: SimulatedServerOptions["onError"];
  /** The last view that arrived from the previous leader. */
  readonly view?: LeaderView | null | undefined;
}

/** One production server, whose mesh and clock the test controls step by step. Time is virtual until `stop`. */
export class ScriptedLeader {
  readonly #clock = new VirtualClock();
  disk: SimulatedDisk = new SimulatedDisk();
  readonly #listeners = new Set<(event: MeshEvent) => void>();
  readonly #errors: unknown[] = [];
  readonly #stops: (Promise<void> | undefined)[] = [];
  #server: SimulatedServer | undefined;
  #leaderId: string | null = null;
  #term = 0;
  #seq = 0;
  #beforeTick: (() => void) | null = null;

  constructor() {
    // It is older than the server's timer, so it fires first.
    setInterval(() => this.#prepareTick(), tickMs);
  }

  get server(): SimulatedServer {
    if (this.#server === undefined) throw new Error("The server has not started.");
    return this.#server;
  }

  get overview(): Overview {
    return this.server.overview;
  }

  /** Replaces the running server with a follower that has an empty disk. Send it reports, then `elect` it. */
  async start({ agents, mesh, view, ...options }: LeaderOptions): Promise<void> {
    this.#stops.push(this.#server?.stop());
    this.#listeners.clear();
    this.#leaderId = null;
    this.disk = new SimulatedDisk();
    const serverOptions: SimulatedServerOptions = {
      uptimeSeconds: 3600,
      onError: (error) => this.#errors.push(error),
      ...options,
      id,
      disk: this.disk,
      mesh: stubMesh({
        servers: () => [{ voter: id, url: `ws://${id}.invalid/mesh` }],
        status: () =>
          meshStatus({
            leaderId: this.#leaderId,
            isLeader: this.#leaderId === id,
            term: this.#term,
            epoch: `0.${this.#term}`,
            members: [member(id, { role: "server", version: "1.0.0" }), ...agents()],
          }),
        onEvent: (listener) => {
          this.#listeners.add(listener);
          return () => void this.#listeners.delete(listener);
        },
        ...mesh,
      }),
    };
    this.#server = await startSimulatedServer(serverOptions);
    this.emit({ type: "agreed", agreed: { value: "", stamp: "1.1", confirmed: true } });
    if (view) this.emit({ type: "view", view });
  }

  emit(event: MeshEvent): void {
    for (const listener of this.#listeners) listener(event);
  }

  elect(leaderId: string | null = id): void {
    const previous = this.#leaderId;
    this.#leaderId = leaderId;
    this.#term += 1;
    this.emit({ type: "leader", leaderId, previous, term: this.#term });
  }

  report(nodeId: string, fields: Partial<NodeReport>): void {
    this.#seq += 1;
    const header = { full: true, seq: this.#seq, sentAt: now(), version: "1.0.0", startedAt: 0 };
    const state = fields.faults?.length ? "unhealthy" : "healthy";
    this.emit({ type: "report", nodeId, report: { ...header, checks: [], faults: [], state, ...fields } });
  }

  /** Jumps ahead, calls `beforeTick`, and runs each due task once. Throws if the server has logged an error. */
  async step(seconds: number, beforeTick: () => void): Promise<void> {
    this.#beforeTick = beforeTick;
    await this.#clock.jump(seconds);
    // No tick was due in a short step.
    this.#prepareTick();
    if (this.#errors.length > 0) throw new Error("The server logged an error.", { cause: this.#errors[0] });
  }

  async stop(): Promise<void> {
    this.#stops.push(this.#server?.stop());
    // A server waits for its requests in progress.
    await this.#clock.run(3);
    this.#clock.uninstall();
    await Promise.all(this.#stops);
  }

  #prepareTick(): void {
    const action = this.#beforeTick;
    this.#beforeTick = null;
    action?.();
  }
}
