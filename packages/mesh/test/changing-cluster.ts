import { rmSync } from "node:fs";
import type { ServerAddress } from "@ringrift/mesh-link";
import type { MeshOptions } from "../src/mesh.ts";
import { states } from "./formed-cluster.ts";
import { eventually, LocalCluster, type LocalNode } from "./local-cluster.ts";

const words = (value: string): string[] => value.split(" ").filter((word) => word !== "");
/** The value is a list of words, and a proposal adds one. */
const ofWords: Partial<MeshOptions> = {
  applyProposal: (value, word) => [...new Set([...words(value), word])].sort().join(" "),
  missingProposals: (own, agreed) => words(own).filter((word) => !words(agreed).includes(word)),
};

/** Servers by number that come and go. It looks all the time who may act as leader. */
export class ChangingCluster {
  readonly local = new LocalCluster();
  /** The servers that held the lease at one instant, each time that there were several. */
  readonly overlaps: string[] = [];
  readonly #running = new Map<number, LocalNode>();
  readonly #watch = setInterval(() => this.#look(), 5);

  static async of(onFinished: (close: () => Promise<void>) => void): Promise<ChangingCluster> {
    const cluster = new ChangingCluster();
    onFinished(async () => {
      clearInterval(cluster.#watch);
      await cluster.local.close();
    });
    await cluster.local.reserve(5);
    return cluster;
  }

  list(numbers: readonly number[]): ServerAddress[] {
    return numbers.flatMap((number) => this.local.servers[number - 1] ?? []);
  }

  url(number: number): string {
    return this.list([number])[0]?.url ?? "";
  }

  /** Starts a server, or starts it again, with these servers in its start command. */
  async start(
    number: number,
    list: readonly number[],
    changes: Partial<MeshOptions> = {},
  ): Promise<LocalNode> {
    await this.stop(number);
    const node = await this.local.server(number, { ...ofWords, servers: this.list(list), ...changes });
    this.#running.set(number, node);
    return node;
  }

  async stop(number: number, disk: "kept" | "lost" = "kept"): Promise<void> {
    const node = this.#running.get(number);
    await node?.mesh.stop();
    this.#running.delete(number);
    if (node !== undefined && disk === "lost") rmSync(node.options.dataDir, { recursive: true });
  }

  node(number: number): LocalNode {
    const node = this.#running.get(number);
    if (node === undefined) throw new Error(`server ${number} is not running`);
    return node;
  }

  /** Starts them with one list, and has them agree on two words. */
  async form(numbers: readonly number[]): Promise<void> {
    for (const number of numbers) await this.start(number, numbers);
    await this.settled(numbers, "");
    for (const word of ["receiver", "silence"]) await this.node(this.leader()).mesh.propose(word);
    await this.settled(numbers);
  }

  /** 0 where none may act. */
  leader(): number {
    return this.#holders()[0] ?? 0;
  }

  /** Waits until these are the list on each of them, one of them leads, and all have this value. */
  settled(numbers: readonly number[], value = "receiver silence"): Promise<void> {
    const voters = numbers.map((number) => `v${number}`).sort();
    const nodes = numbers.map((number) => this.node(number));
    const holds = ({ mesh }: LocalNode): boolean => {
      const { agreed, quorum } = mesh.status();
      const reached = quorum.voters.flatMap(({ id, reachable }) => (reachable ? id : "?")).sort();
      return agreed?.confirmed === true && agreed.value === value && reached.join() === voters.join();
    };
    const isSettled = (): boolean => nodes.every(holds) && numbers.includes(this.leader());
    return eventually(`${voters} agree on "${value}"`, isSettled, () => states(nodes));
  }

  #holders(): number[] {
    return [...this.#running].flatMap(([number, { mesh }]) => {
      try {
        mesh.assertLeader();
        return number;
      } catch {
        return [];
      }
    });
  }

  #look(): void {
    const holders = this.#holders();
    if (holders.length > 1) this.overlaps.push(holders.join(" and "));
  }
}

/** Waits until the node has these servers, and a leader. */
export function knows(node: LocalNode, numbers: readonly number[]): Promise<void> {
  const { mesh } = node;
  const voters = numbers.map((number) => `v${number}`).sort();
  const has = (): string[] =>
    mesh
      .servers()
      .map(({ voter }) => voter)
      .sort();
  const holds = (): boolean => has().join() === voters.join() && mesh.status().leaderId !== null;
  return eventually(`it follows ${voters}`, holds, () => states([node]));
}
