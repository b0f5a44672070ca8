// core: pure

interface JoiningNode {
  readonly id: string;
  readonly role: string;
  readonly link: string;
  readonly state: string;
  readonly gpus: { readonly total: number } | null;
  readonly faults: readonly { readonly summary: string; readonly severity: string }[];
}

/** After this time, a node is reported with incomplete results. */
const firstChecksTimeoutMs = 20_000;

/** Reports each node that connects once, after its first checks. */
export class JoinedNodes {
  readonly #reported: Set<string>;
  readonly #firstSeen = new Map<string, number>();

  constructor(present: readonly JoiningNode[]) {
    this.#reported = new Set(connectedAgents(present).map(({ id }) => id));
  }

  lines(nodes: readonly JoiningNode[], nowMs: number): readonly string[] {
    const lines: string[] = [];
    for (const node of connectedAgents(nodes).filter(({ id }) => !this.#reported.has(id))) {
      const since = this.#firstSeen.get(node.id) ?? nowMs;
      this.#firstSeen.set(node.id, since);
      if ((node.state === "unknown" || node.gpus === null) && nowMs - since < firstChecksTimeoutMs) continue;
      this.#reported.add(node.id);
      lines.push(
        `${node.id} has joined: ${gpusText(node)}, ${stateText(node)} (${this.#reported.size} connected)`,
      );
    }
    return lines;
  }
}

function connectedAgents(nodes: readonly JoiningNode[]): readonly JoiningNode[] {
  return nodes.filter(({ role, link }) => role === "agent" && link === "alive");
}

function gpusText({ gpus }: JoiningNode): string {
  if (gpus === null) return "GPUs unknown";
  return gpus.total === 1 ? "1 GPU" : `${gpus.total || "no"} GPUs`;
}

function stateText({ state, faults }: JoiningNode): string {
  return (
    faults
      .find(({ severity }) => severity !== "info")
      ?.summary.replace(/\p{Cc}/gu, " ")
      .replace(/\.$/, "") ?? state
  );
}
