import { type Cluster, createCluster } from "./cluster.ts";
import { start } from "./faults.ts";
import { tryToAdd, tryToRemove } from "./operator.ts";
import type { SimulatedVoter } from "./simulated-voter.ts";

/** A cluster whose servers an operator starts, stops, adds and removes. */
export interface OperatedCluster extends Cluster {
  readonly server: (id: string) => SimulatedVoter;
  readonly start: (...ids: readonly string[]) => void;
  readonly stop: (id: string, disk?: "old" | "wiped") => void;
  readonly add: (id: string) => void;
  readonly remove: (id: string) => void;
  /** The leader writes a value, and a second passes. */
  readonly decide: (value: string) => void;
  /** Runs like `run`, and counts lease holders in each millisecond. */
  readonly watch: (ms: number) => void;
  /** Of all watched time, which includes that of `add` and `remove`. */
  readonly seen: { longestLeaderlessMs: number; mostLeaseHolders: number };
}

const retryMs = 50;
const giveUpMs = 20_000;

/** No server runs at first. `add` and `remove` throw a RangeError when the list does not change in 20 s. */
export function createOperatedCluster(
  seed: number,
  commands: Readonly<Record<string, readonly string[]>>,
): OperatedCluster {
  const cluster = createCluster(seed, new Map(Object.entries(commands)));
  const { voters, leader, run, network } = cluster;
  const seen = { longestLeaderlessMs: 0, mostLeaseHolders: 0 };
  let leaderlessMs = 0;

  const server = (id: string): SimulatedVoter => {
    const found = voters.find((voter) => voter.id === id);
    if (found === undefined) throw new RangeError(`There is no server "${id}".`);
    return found;
  };
  const watch = (ms: number): void => {
    for (let passed = 0; passed < ms; passed += 1) {
      run(1);
      const holders = voters.filter((voter) => voter.holdsLease()).length;
      leaderlessMs = holders === 0 ? leaderlessMs + 1 : 0;
      seen.longestLeaderlessMs = Math.max(seen.longestLeaderlessMs, leaderlessMs);
      seen.mostLeaseHolders = Math.max(seen.mostLeaseHolders, holders);
    }
  };
  const order = (attempt: typeof tryToAdd, id: string): void => {
    for (let waitedMs = 0; !attempt(leader(), id); waitedMs += retryMs) {
      if (waitedMs > giveUpMs) throw new RangeError(`The list does not change for "${id}".`);
      watch(retryMs);
    }
  };
  return {
    ...cluster,
    server,
    start: (...ids) => {
      for (const id of ids) start(server(id), voters);
    },
    stop: (id, disk = "old") => {
      server(id).crash(disk);
      network.forget(id);
      for (const voter of voters) voter.give({ type: "link", peer: id, up: false, refused: true });
    },
    add: (id) => order(tryToAdd, id),
    remove: (id) => order(tryToRemove, id),
    decide: (value) => {
      leader()?.give({ type: "write", value });
      run(1_000);
    },
    watch,
    seen,
  };
}
