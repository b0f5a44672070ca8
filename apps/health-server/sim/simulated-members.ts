import { member } from "@ringrift/cluster-state/test-kit";
import type { MemberView, MeshEvent, MeshStatus } from "@ringrift/mesh";
import type { LinkState, NodeRole } from "@ringrift/protocol";
import { after, now } from "./virtual-clock.ts";

/** `left`: a clean exit. `killed`: the host closed the connection. `silent`: a power or network failure. */
export type Disconnection = "left" | "killed" | "silent";

// The timing of the real failure detector.
const suspectSeconds = { killed: 0, silent: 3 };
const downSeconds = { killed: 0.6, silent: 4.35 };
const massFailureSeconds = 30;

interface Member {
  readonly id: string;
  readonly role: NodeRole;
  link: LinkState;
  readonly away?: { readonly how: Disconnection; readonly since: number };
}

/** The link states on which the servers agree. */
export class SimulatedMembers {
  readonly #members = new Map<string, Member>();
  readonly #emit: (event: MeshEvent) => void;
  #massFailureSince: number | null = null;

  constructor(emit: (event: MeshEvent) => void) {
    this.#emit = emit;
  }

  views(): MemberView[] {
    return [...this.#members.values()].map(viewOf);
  }

  massFailure(): MeshStatus["massFailure"] {
    const since = this.#massFailureSince;
    return since === null ? null : { ...this.#count(), ageSeconds: now() - since };
  }

  isAlive(id: string): boolean {
    return this.#members.get(id)?.link === "alive";
  }

  connect(id: string, role: NodeRole): void {
    this.#set({ id, role, link: "alive" }, "alive");
  }

  disconnect(id: string, how: Disconnection): void {
    const known = this.#members.get(id);
    if (known === undefined) return;
    const gone: Member = { ...known, away: { how, since: now() } };
    this.#set(gone, how === "left" ? "left" : known.link);
    if (how === "left") return;
    const isCurrent = (): boolean => this.#members.get(id) === gone;
    const markDown = (): void => {
      if (!isCurrent()) return;
      if (now() - (this.#massFailureSince ?? 0) < massFailureSeconds) after(1, markDown);
      else this.#set(gone, "down");
    };
    after(suspectSeconds[how], () => isCurrent() && this.#set(gone, "suspect"));
    after(downSeconds[how], markDown);
  }

  forget(id: string): void {
    this.#members.delete(id);
  }

  /** When the last server stops, nothing remembers the disconnected members. */
  dropDisconnected(): void {
    for (const { id, away } of this.#members.values()) if (away !== undefined) this.forget(id);
    this.#massFailureSince = null;
  }

  #set(changed: Member, link: LinkState): void {
    const previous = this.#members.get(changed.id)?.link ?? null;
    changed.link = link;
    this.#members.set(changed.id, changed);
    if (link === previous) return;
    this.#emit({ type: "member", member: viewOf(changed), previous });
    if (link !== "suspect" && this.#massFailureSince === null) return;
    const { agents, suspects } = this.#count();
    const before = this.massFailure();
    if (suspects >= Math.max(3, agents / 4) === (before !== null)) return;
    this.#massFailureSince = before === null ? now() : null;
    this.#emit({ type: "mass_failure", failure: this.massFailure(), previous: before });
  }

  #count(): { agents: number; suspects: number } {
    const agents = [...this.#members.values()].filter(
      ({ role, link }) => role === "agent" && (link === "alive" || link === "suspect"),
    );
    const suspects = agents.filter(({ link, away }) => link === "suspect" && away?.how === "silent");
    return { agents: agents.length, suspects: suspects.length };
  }
}

function viewOf({ id, role, link, away }: Member): MemberView {
  return member(id, {
    role,
    link,
    version: "1.0.0",
    ...(away && { lastSeenSeconds: now() - away.since }),
    ...(link === "down" && away?.how === "killed" && { hostAnswers: true }),
  });
}
