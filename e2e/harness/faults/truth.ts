import type { StatusDocument } from "@ringrift/protocol";
import type { Member } from "../cluster/cluster.ts";

/** How an agent's process is, since when in milliseconds of `performance.now()`. */
interface Life {
  readonly isRunning: boolean;
  readonly since: number;
}

/** A statement that is not true, in words. */
export interface WrongStatement {
  readonly by: string;
  readonly says: string;
}

/** So long after a process changed, both old and new are true enough: a frozen agent is down after 4.5 s, and an alert 10 s later. */
const graceMs = 17_000;

/** Knows which agents run, because it hears of each kill and start, and compares that with what programs say. */
export class Truth {
  readonly #agents = new Map<string, Life>();
  readonly #wrong: WrongStatement[] = [];
  #asked = 0;

  constructor(agents: readonly Member[]) {
    for (const { id } of agents) this.#agents.set(id, { isRunning: true, since: performance.now() });
  }

  /** An agent's process runs from now on, or does not. */
  note(id: string, isRunning: boolean): void {
    this.#agents.set(id, { isRunning, since: performance.now() });
  }

  /** All statements that were wrong so far, and how many answers were read. */
  get result(): { readonly asked: number; readonly wrong: readonly WrongStatement[] } {
    return { asked: this.#asked, wrong: this.#wrong };
  }

  /** How many agents are dead; null while one of them has changed a moment ago. */
  get dead(): number | null {
    const known = this.#known(performance.now());
    return known.length < this.#agents.size ? null : known.filter(([, { isRunning }]) => !isRunning).length;
  }

  /** Reads the status and the metrics of these programs once; one that does not answer says nothing wrong. */
  async ask(members: readonly Member[]): Promise<void> {
    const from = performance.now();
    await Promise.all(
      members.map(async (member) => {
        const status = await member.status(2_000).catch(() => null);
        if (status !== null) this.#take(member.id, this.#judge(status, from));
        const nodes = member.url === undefined ? null : await nodesInMetrics(member.url).catch(() => null);
        if (nodes !== null)
          this.#take(
            `${member.id}/metrics`,
            this.#known(from).flatMap(([id, life]) => judgeNode(nodes, id, life)),
          );
      }),
    );
  }

  /** Takes down what a program said that is not true. */
  #take(by: string, wrong: readonly string[]): void {
    this.#asked += 1;
    const time = new Date().toISOString().slice(11, 23);
    for (const text of wrong) this.#wrong.push({ by, says: `${time} ${text}` });
  }

  #known(now: number): (readonly [string, Life])[] {
    return [...this.#agents].filter(([, { since }]) => now - since > graceMs);
  }

  #judge(status: StatusDocument, now: number): string[] {
    const known = this.#known(now);
    const down = known.filter(([, { isRunning }]) => !isRunning).length;
    const isSettled = known.length === this.#agents.size && status.headline.severity !== "unknown";
    return [
      ...known.flatMap(([id, life]) => judgeNode(status.nodes, id, life)),
      ...(isSettled ? judgeCluster(status, down, this.#agents.size) : []),
    ];
  }
}

/** A node with its state, as any page names it. */
type NamedState = Pick<StatusDocument["nodes"][number], "id" | "state">;

async function nodesInMetrics(url: string): Promise<NamedState[]> {
  const text = await (await fetch(`${url}/metrics`, { signal: AbortSignal.timeout(2000) })).text();
  return [...text.matchAll(/^ringrift_node_state\{node="([^"]+)",state="([^"]+)"\} 1$/gm)].map(
    ([, id = "", state = ""]) => ({ id, state: state as NamedState["state"] }),
  );
}

function judgeNode(nodes: readonly NamedState[], id: string, { isRunning }: Life): string[] {
  const node = nodes.find((each) => each.id === id);
  // A server that has just started may not know a node yet, which is no statement about it.
  if (node === undefined || node.state === "unknown") return [];
  const takesWork = node.state === "healthy" || node.state === "degraded";
  const life = isRunning ? "runs" : "is dead";
  return takesWork === isRunning ? [] : [`${id} is ${node.state}, and its agent ${life}`];
}

function judgeCluster(status: StatusDocument, down: number, all: number): string[] {
  const { node, headline, pipeline, score, level } = status;
  const needing = Number(/(\d+) of \d+ nodes? needs? attention/.exec(headline.title)?.[1] ?? 0);
  const found: string[] = [];
  if (node.role === "server" && needing !== down)
    found.push(`"${headline.title}", and ${down} agents are dead`);
  const isPausedNow = pipeline.text.startsWith("Training is paused:");
  if (isPausedNow && 2 * down < all) found.push(pipeline.text);
  if (down === 0 && level !== "HEALTHY" && pipeline.state === "running")
    found.push(`score ${score}, ${level}`);
  return found;
}
