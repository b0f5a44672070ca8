import {
  type MeshAgent,
  now,
  SimulatedDisk,
  SimulatedMesh,
  type SimulatedServer,
  startSimulatedServer,
  VirtualClock,
} from "@ringrift/health-server/test-kit";
import { createFault, type NodeReport } from "@ringrift/protocol";
import { saidOutright } from "@ringrift/protocol/internal";
import { type RecordingReceivers, receiverRules } from "./recording-receivers.ts";

export const nodeId = "gpu-1";
const lostGpu = saidOutright(createFault("gpu_lost", "gpu:0000:65:00.0", "GPU 5 fell off the bus (Xid 79)"));
const replicationSeconds = 0.01;
/** The agent connects to the servers within this time. */
const connectSeconds = 2;

/** Production servers with one agent, which notify the given receivers. Time is virtual until `stop`. */
export class NotifyingCluster {
  readonly clock: VirtualClock = new VirtualClock();
  readonly mesh: SimulatedMesh;
  readonly #receivers: RecordingReceivers;
  readonly #servers = new Map<string, SimulatedServer>();
  readonly #stops: Promise<void>[] = [];
  readonly #errors: unknown[] = [];
  readonly #agent: MeshAgent = {
    id: nodeId,
    report: () => this.#report(),
    respond: () => Promise.reject(new Error("This agent only reports.")),
  };
  #hasFault = false;
  #seq = 0;

  private constructor(ids: readonly string[], receivers: RecordingReceivers) {
    this.mesh = new SimulatedMesh(ids, replicationSeconds);
    this.#receivers = receivers;
  }

  /** The first server leads. */
  static async start(
    ids: readonly [string, ...string[]],
    receivers: RecordingReceivers,
  ): Promise<NotifyingCluster> {
    const cluster = new NotifyingCluster(ids, receivers);
    cluster.mesh.connectAgent(cluster.#agent);
    for (const id of ids) await cluster.#startServer(id);
    await cluster.clock.jump(connectSeconds);
    cluster.mesh.elect(ids[0]);
    return cluster;
  }

  /** The agent reports that it has lost a GPU, or that it is healthy. */
  report(hasFault: boolean): void {
    this.#hasFault = hasFault;
    this.mesh.report(this.#agent);
  }

  /** Advances time cheaply, in steps in which the agent reports and each due timer fires once. */
  async skip(seconds: number, stepSeconds: number): Promise<void> {
    for (let left = seconds; left > 0; left -= stepSeconds) {
      this.mesh.report(this.#agent);
      await this.clock.jump(Math.min(left, stepSeconds));
    }
  }

  kill(id: string): void {
    const server = this.#servers.get(id);
    this.#servers.delete(id);
    this.mesh.disconnectServer(id, "killed");
    if (server !== undefined) this.#stops.push(server.stop());
  }

  /** Throws if a server has logged an error. */
  async stop(): Promise<void> {
    for (const id of this.#servers.keys()) this.kill(id);
    // A server waits for its requests in progress.
    await this.clock.run(3);
    this.clock.uninstall();
    this.#receivers.close();
    await Promise.all(this.#stops);
    if (this.#errors.length > 0) throw new Error("A server logged an error.", { cause: this.#errors[0] });
  }

  async #startServer(id: string): Promise<void> {
    const server = await startSimulatedServer({
      id,
      mesh: this.mesh.endpoint(id),
      disk: new SimulatedDisk(),
      rules: receiverRules,
      uptimeSeconds: 3600,
      schedulerAdapters: [],
      onError: (error) => this.#errors.push(error),
    });
    this.#servers.set(id, server);
  }

  #report(): NodeReport {
    this.#seq += 1;
    return {
      full: true,
      seq: this.#seq,
      sentAt: now(),
      version: "1.0.0",
      startedAt: 0,
      checks: [],
      state: this.#hasFault ? "unhealthy" : "healthy",
      faults: this.#hasFault ? [{ ...lostGpu, ageSeconds: 0 }] : [],
    };
  }
}
