// core: pure

interface ArrivingNode {
  readonly id: string;
  readonly role: string;
  readonly link: string;
  readonly state: string;
  readonly gpus: { readonly total: number } | null;
  readonly faults: readonly { readonly summary: string; readonly severity: string }[];
}

/** A node whose checks take longer is shown as it is. */
const patienceMs = 20_000;

/** Tells of each node that connects, once, when its first checks have run. */
export class Arrivals {
  readonly #told: Set<string>;
  readonly #firstSeen = new Map<string, number>();

  constructor(present: readonly ArrivingNode[]) {
    this.#told = new Set(agentsAlive(present).map(({ id }) => id));
  }

  lines(nodes: readonly ArrivingNode[], nowMs: number): readonly string[] {
    const lines: string[] = [];
    for (const node of agentsAlive(nodes).filter(({ id }) => !this.#told.has(id))) {
      const since = this.#firstSeen.get(node.id) ?? nowMs;
      this.#firstSeen.set(node.id, since);
      if ((node.state === "unknown" || node.gpus === null) && nowMs - since < patienceMs) continue;
      this.#told.add(node.id);
      lines.push(
        `${node.id} has joined: ${gpusText(node)}, ${stateText(node)} (${this.#told.size} connected)`,
      );
    }
    return lines;
  }
}

function agentsAlive(nodes: readonly ArrivingNode[]): readonly ArrivingNode[] {
  return nodes.filter(({ role, link }) => role === "agent" && link === "alive");
}

function gpusText({ gpus }: ArrivingNode): string {
  if (gpus === null) return "GPUs unknown";
  return gpus.total === 1 ? "1 GPU" : `${gpus.total || "no"} GPUs`;
}

function stateText({ state, faults }: ArrivingNode): string {
  return (
    faults
      .find(({ severity }) => severity !== "info")
      ?.summary.replace(/\p{Cc}/gu, " ")
      .replace(/\.$/, "") ?? state
  );
}
