import { type Member, startCluster } from "@ringrift/e2e/cluster";
import { type EtcdCluster, type EtcdMember, startEtcd } from "@ringrift/e2e/etcd";
import { Observers } from "@ringrift/e2e/observers";
import { waitFor } from "@ringrift/e2e/program";
import { type Figure, median } from "../figure.ts";
import { Moment, runsPerFigure, sleep, versionOf } from "../timed.ts";

type Signal = "SIGKILL" | "SIGSTOP" | "SIGTERM";
type Series = Readonly<Record<Signal, readonly number[]>>;

/** How many runs each signal gets. On a slow machine its series ends early, after `mostSeconds`. */
const plans: Readonly<Record<Signal, { readonly runs: number; readonly mostSeconds: number }>> = {
  SIGKILL: { runs: 50, mostSeconds: 150 },
  SIGSTOP: { runs: runsPerFigure, mostSeconds: 85 },
  SIGTERM: { runs: runsPerFigure, mostSeconds: 30 },
};

/** From a signal to the leader of three until a majority names one other leader. etcd runs at the same time. */
export async function run(): Promise<Figure[]> {
  const version = versionOf("etcd", "--version");
  const etcd = version === null ? null : await startEtcd(3);
  const cluster = await startCluster({ servers: 3, agents: 0 });
  try {
    const servers = new OwnServers(cluster.servers);
    const again: number[] = [];
    const ownFailover = async (signal: Signal): Promise<number> => {
      if (signal !== "SIGSTOP") return await servers.failover(signal);
      // Servers that have seen a leader stall wait longer the next time.
      await servers.restart();
      const seconds = await servers.failover(signal);
      again.push(await servers.failover(signal));
      return seconds;
    };
    const [ours, theirs] = await Promise.all([
      allSeries("our leader", ownFailover),
      etcd === null ? null : allSeries("etcd's leader", (signal) => etcdFailover(etcd, signal)),
    ]);
    const figure = (name: string, signal: Signal, of = median, runs = ours[signal]): Figure => {
      const own = { name, unit: "s", value: of(runs), runs };
      if (theirs === null || version === null) return { ...own, note: "etcd is not installed" };
      const peer = `etcd with default settings, ${theirs[signal].length} runs`;
      return { ...own, peer: { name: peer, version, value: of(theirs[signal]) } };
    };
    return [
      figure("leader_sigkill_failover_seconds", "SIGKILL"),
      figure("leader_sigkill_slowest_failover_seconds", "SIGKILL", (runs) => Math.max(...runs)),
      figure("leader_sigstop_failover_seconds", "SIGSTOP"),
      figure("next_leader_sigstop_failover_seconds", "SIGSTOP", median, again),
      figure("leader_sigterm_failover_seconds", "SIGTERM"),
    ];
  } finally {
    await cluster.stop();
    await etcd?.stop();
  }
}

async function allSeries(whom: string, failover: (signal: Signal) => Promise<number>): Promise<Series> {
  const series = async (signal: Signal): Promise<number[]> => {
    console.error(`  ${signal} to ${whom}`);
    const { runs, mostSeconds } = plans[signal];
    const endAt = performance.now() + mostSeconds * 1000;
    const seconds: number[] = [];
    do seconds.push(await failover(signal));
    while (seconds.length < runs && performance.now() < endAt);
    return seconds;
  };
  return {
    SIGKILL: await series("SIGKILL"),
    SIGSTOP: await series("SIGSTOP"),
    SIGTERM: await series("SIGTERM"),
  };
}

/** So that faults fall anywhere in a heartbeat of the leader. */
async function anyHeartbeatMoment(): Promise<void> {
  await sleep(500 + Math.random() * 400);
}

/** Our servers, as their logs tell of them. */
export class OwnServers {
  readonly #servers: readonly Member[];
  readonly #observers: Observers;

  constructor(servers: readonly Member[]) {
    this.#servers = servers;
    this.#observers = new Observers(servers);
  }

  /** Seconds from the signal to the next leader. The old one then goes on, or is started again. */
  async failover(signal: Signal): Promise<number> {
    const observers = this.#observers;
    await this.#leader();
    await observers.everyoneAlive();
    await anyHeartbeatMoment();
    const leader = await this.#leader();
    const moment = new Moment("a majority to agree on a new leader");
    observers.onChange = () => {
      const next = observers.leader();
      if (next !== null && next !== leader.id) moment.done();
    };
    const from = performance.now();
    leader.program.process.kill(signal);
    const seconds = ((await moment.reached) - from) / 1000;
    if (observers.termsWithTwoLeaders().length > 0) throw new Error("two leaders were elected in one term");
    if (signal === "SIGSTOP") leader.program.process.kill("SIGCONT");
    else {
      await leader.program.exited;
      this.#start(leader);
    }
    return seconds;
  }

  async restart(): Promise<void> {
    await Promise.all(this.#servers.map(({ program }) => program.kill("SIGKILL")));
    for (const server of this.#servers) this.#start(server);
  }

  #start(server: Member): void {
    server.start();
    this.#observers.listen(server);
  }

  #leader(): Promise<Member> {
    return waitFor("all servers to agree on a leader", async () => {
      const leader = this.#observers.unanimous();
      return this.#servers.find(({ id }) => id === leader) ?? null;
    });
  }
}

/** Every survivor is asked every 10 ms for the leader that it knows. */
async function etcdFailover(etcd: EtcdCluster, signal: Signal): Promise<number> {
  await etcd.settled();
  await anyHeartbeatMoment();
  const leader = await etcd.settled();
  const others = etcd.members.filter((member) => member !== leader);
  const before = (await leader.status())?.leader ?? "";
  const from = performance.now();
  leader.program.process.kill(signal);
  await agreed(others, before);
  const seconds = (performance.now() - from) / 1000;
  if (signal === "SIGSTOP") leader.program.process.kill("SIGCONT");
  else {
    await leader.program.kill("SIGKILL");
    leader.start();
  }
  return seconds;
}

async function agreed(members: readonly EtcdMember[], before: string): Promise<void> {
  const deadline = performance.now() + 60_000;
  while (performance.now() < deadline) {
    const leaders = (await Promise.all(members.map((member) => member.status()))).map(
      (status) => status?.leader ?? "0",
    );
    const [first = "0"] = leaders;
    if (first !== "0" && first !== before && leaders.every((leader) => leader === first)) return;
    await sleep(10);
  }
  throw new Error("timed out after 1 minute waiting for a new etcd leader");
}
