import {
  after,
  type Disconnection,
  now,
  SimulatedDisk,
  type SimulatedServer,
  startSimulatedServer,
} from "@ringrift/health-server/test-kit";
import type { RecoveryLimits } from "@ringrift/recovery";
import type { Environment } from "./environment.ts";
import type { SlurmClient } from "./job-queue.ts";
import type { SimulatedScheduler } from "./scheduler.ts";

const electionSeconds: Readonly<Record<Disconnection, number>> = { left: 0.1, killed: 1, silent: 5 };
/** A server waits this long for its agents after a start. */
const startupSeconds = 60;

interface ServerProcess extends SimulatedServer {
  readonly startedAt: number;
  readonly client: SlurmClient;
  rejoin(): Promise<unknown>;
}

interface ServersOptions extends Environment {
  readonly ids: readonly string[];
  readonly rules: string;
  readonly limits: RecoveryLimits | undefined;
  readonly scheduler: SimulatedScheduler;
  readonly onError: (error: unknown) => void;
}

/** Starts, stops and elects the servers. At most one is down at a time. */
export class Servers {
  /** In the order in which they lead. */
  running: readonly ServerProcess[] = [];
  /** Since when there has been a leader that has finished its startup. */
  leaderSince: number = Number.POSITIVE_INFINITY;
  /** When the latest election outage ends. */
  leaderlessUntil = 0;
  frozenUntil = 0;
  /** Abrupt losses of leadership. */
  readonly crashes: number[] = [];
  readonly handovers: number[] = [];
  #isolated: ServerProcess | undefined;
  readonly #diskChanges: number[] = [];
  readonly #blackouts: (readonly [number, number])[] = [];
  readonly #options: ServersOptions;
  readonly #disks = new Map<string, SimulatedDisk>();
  readonly #stops: Promise<void>[] = [];

  constructor(options: ServersOptions) {
    this.#options = options;
    options.mesh.onHandover = (from, to) => {
      options.record({ type: "handover", from, to });
      this.handovers.push(now());
      this.leaderSince = Number.POSITIVE_INFINITY;
      this.running = this.running.toSorted((a, b) => Number(b.id === to) - Number(a.id === to));
      after(electionSeconds.left, () => this.#elect());
    };
  }

  get leaderId(): string | null {
    return this.#options.mesh.leaderId;
  }

  /** When the last full disk has space again; 0 if none was full. */
  get fullUntil(): number {
    return Math.max(0, ...this.#diskChanges);
  }

  /** The latest change of a disk or of the leader after the first disk became full; 0 if there was none. */
  get disturbedAt(): number {
    const [first = now()] = this.#diskChanges;
    const changes = [...this.#diskChanges, ...this.crashes, ...this.handovers];
    return Math.max(0, ...changes.filter((at) => at > first && at <= now()));
  }

  disk(id: string): SimulatedDisk {
    const disk = this.#disks.get(id) ?? new SimulatedDisk();
    this.#disks.set(id, disk);
    return disk;
  }

  /** Fills the disks of this many servers, starting with the leader's. */
  fillDisks(count: number, seconds: number): void {
    for (const { id } of this.running.slice(0, count)) this.disk(id).fill(seconds);
    this.#diskChanges.push(now(), now() + seconds);
  }

  async start(): Promise<void> {
    for (const id of this.#options.ids) await this.#start(id);
    this.#elect();
  }

  /** The leader exits, and starts again after this time. */
  restartLeader(how: Disconnection, seconds: number): void {
    const { mesh, ids, onError } = this.#options;
    const leader = this.running.find(({ id }) => id === mesh.leaderId);
    if (leader === undefined || this.running.length < ids.length) return;
    this.running = this.running.filter((each) => each !== leader);
    this.leaderSince = Number.POSITIVE_INFINITY;
    if (ids.length === 1) this.#blackouts.push([now() - 1, now() + seconds + 8]);
    if (how === "left") this.handovers.push(now());
    else {
      this.crashes.push(now());
      this.#disks.get(leader.id)?.crash();
      mesh.disconnectServer(leader.id, how);
    }
    this.#stops.push(leader.stop());
    const whenGone = (): void => {
      if (mesh.leaderId === leader.id) return void after(0.01, whenGone);
      after(electionSeconds[how], () => this.#elect());
      after(seconds, () => void this.#start(leader.id).then(() => this.#elect(), onError));
    };
    whenGone();
  }

  /** The servers keep running without a leader, as during an etcd outage. Then another one is elected. */
  suspendElections(seconds: number): void {
    const { mesh, ids } = this.#options;
    if (mesh.leaderId === null || this.running.length < Math.max(2, ids.length)) return;
    this.crashes.push(now());
    this.leaderSince = Number.POSITIVE_INFINITY;
    this.leaderlessUntil = now() + seconds;
    this.running = [...this.running.slice(1), ...this.running.slice(0, 1)];
    mesh.elect(null);
    after(seconds, () => this.#elect());
  }

  /** The leader loses the mesh for this time and is replaced, but it keeps running and still reaches Slurm. */
  partitionLeader(seconds: number): void {
    const { mesh, ids, onError } = this.#options;
    const leader = this.running.find(({ id }) => id === mesh.leaderId);
    if (leader === undefined || this.running.length < Math.max(2, ids.length)) return;
    this.#isolated = leader;
    this.running = this.running.filter((each) => each !== leader);
    this.crashes.push(now());
    this.leaderSince = Number.POSITIVE_INFINITY;
    mesh.elect(null);
    mesh.disconnectServer(leader.id, "silent");
    after(electionSeconds.silent, () => this.#elect());
    after(seconds, () => {
      this.#isolated = undefined;
      this.running = [...this.running, leader];
      leader.rejoin().catch(onError);
    });
  }

  /** Like a partition, and the leader's job requests return only afterward, with outdated responses. Its timers keep running. */
  freezeLeader(seconds: number): void {
    const leader = this.running.find(({ id }) => id === this.leaderId);
    if (leader === undefined || now() < this.frozenUntil) return;
    this.frozenUntil = now() + seconds;
    leader.client.frozenUntil = this.frozenUntil;
    this.partitionLeader(seconds);
  }

  /** Whether there was a moment in this period at which no server was connected. */
  wereAllDown(from: number, until: number | null): boolean {
    return this.#blackouts.some(([start, end]) => start <= (until ?? now()) && end >= from);
  }

  /** Returns what is still stopping. */
  stop(): Promise<unknown> {
    for (const { id } of this.running) this.#options.mesh.disconnectServer(id, "killed");
    return Promise.all([
      ...this.#stops,
      this.#isolated?.stop(),
      ...this.running.map((server) => server.stop()),
    ]);
  }

  async #start(id: string): Promise<void> {
    const { mesh, scheduler } = this.#options;
    const disk = this.disk(id);
    let process: ServerProcess | undefined;
    const endpoint = mesh.endpoint(id);
    const client: SlurmClient = {
      frozenUntil: 0,
      isRunning: () =>
        process === undefined ||
        process === this.#isolated ||
        this.running.includes(process) ||
        (mesh.leaderId === id && !this.running.some((each) => each.id === id)),
    };
    const server = await startSimulatedServer({
      ...this.#options,
      id,
      disk,
      mesh: endpoint,
      schedulerAdapters: [scheduler.adapter(client)],
    });
    process = { ...server, startedAt: now(), client, rejoin: () => endpoint.start() };
    this.running = [...this.running, process];
  }

  #elect(): void {
    const { mesh, trace } = this.#options;
    const [next] = this.running;
    if (mesh.leaderId !== null || next === undefined) return;
    trace(`${next.id} leads`);
    mesh.elect(next.id);
    this.leaderSince = Math.max(now(), next.startedAt + startupSeconds);
  }
}
