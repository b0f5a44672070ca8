import { setTimeout as sleep } from "node:timers/promises";
import { names } from "@ringrift/consensus/internal";
import { MeshError, parseServers } from "@ringrift/mesh-link";
import { type Link, limits, readSentError, toSentError } from "@ringrift/mesh-link/internal";
import { RingRiftError } from "@ringrift/protocol";
import { type Frame, shellWord } from "@ringrift/protocol/internal";
import type { MeshElector } from "../elector/mesh-elector.ts";
import type { ServersChange } from "../mesh.ts";
import { type ListChanges, type ListOrder, leaderMoved, unconfirmed } from "./list-changes.ts";
import type { Roster } from "./roster.ts";
import type { ServerLinks } from "./server-links.ts";
import type { ServerViews } from "./server-views.ts";

type OrderFrame = Extract<Frame, { type: "change_servers" | "changed_servers" }>;

export interface ListOrdersOptions {
  readonly self: string;
  readonly ballots: MeshElector;
  readonly changes: ListChanges;
  readonly roster: Roster;
  readonly links: ServerLinks;
  readonly views: ServerViews;
  /** Monotonic milliseconds. */
  readonly now: () => number;
}

const lookMs = 20;
/** The next leader is known by then, also after a crash. */
const leaderMs = 4_000;

/** Takes an operator's change of the list to the leader, and to the next one where the lead moves meanwhile. */
export class ListOrders {
  readonly #options: ListOrdersOptions;
  /** By id; null until the answer is there. */
  readonly #answers = new Map<number, { readonly link: Link; answer: OrderFrame | null }>();
  #nextId = 0;

  constructor(options: ListOrdersOptions) {
    this.#options = options;
  }

  async give(change: ServersChange): Promise<void> {
    const { ballots, changes, roster, views, now } = this.#options;
    changes.needAllToAgree();
    if (change === "reset") return await this.#reset();
    const order = {
      add: change.add === undefined ? undefined : urlOf(change.add),
      remove: change.remove === undefined ? undefined : voterCalled(change.remove, this.#options),
    };
    const there = roster.addresses().find(({ url, voter }) => url === order.add && voter !== order.remove);
    if (there !== undefined && order.remove !== undefined)
      throw new MeshError(
        `${views.called(there.voter)} is already in the server list; nothing was changed.`,
        {
          code: "BAD_SERVERS",
          nextStep: `To remove the old server without a replacement, run: ringrift servers remove ${shellWord(views.called(order.remove))}`,
        },
      );
    const deadline = now() + limits.listOrderMs;
    let askedAt: number | null = null;
    for (
      const began = now();
      now() < Math.min(deadline, (askedAt ?? began) + leaderMs);
      await sleep(lookMs)
    ) {
      const { leader } = ballots.view();
      if (leader === null) continue;
      try {
        return await this.#ask(leader, order, deadline);
      } catch (error) {
        if (!(error instanceof RingRiftError) || error.code !== "LEADER_MOVED") throw error;
        askedAt = now();
        await sleep(5 * lookMs);
      }
    }
    if (askedAt !== null) throw unconfirmed();
    throw new MeshError("This server has no known leader; nothing was changed.", {
      code: "NO_LEADER",
      nextStep:
        "Start more servers, or try another server. If a majority is permanently lost, run: ringrift servers reset",
    });
  }

  receive(link: Link, frame: OrderFrame): void {
    const { id } = frame;
    if (frame.type === "changed_servers") {
      const waiting = this.#answers.get(id);
      if (waiting?.link === link) waiting.answer = frame;
      return;
    }
    this.#lead(frame).then(
      () => link.send({ type: "changed_servers", id }),
      (error: unknown) =>
        link.send({
          type: "changed_servers",
          id,
          error: toSentError(error instanceof RingRiftError ? error : unconfirmed()),
        }),
    );
  }

  async #lead(order: ListOrder): Promise<void> {
    const { ballots, changes, self } = this.#options;
    if (ballots.view().leader !== self) throw leaderMoved();
    await changes.carryOut(order);
  }

  async #ask(leader: string, order: ListOrder, deadline: number): Promise<void> {
    const { self, links, now } = this.#options;
    if (leader === self) return await this.#lead(order);
    const id = this.#nextId;
    this.#nextId += 1;
    const link = links.of(leader).find((each) => each.send({ type: "change_servers", id, ...order }));
    if (link === undefined) throw leaderMoved();
    const waiting = { link, answer: null as OrderFrame | null };
    this.#answers.set(id, waiting);
    while (waiting.answer === null && link.isOpen && now() < deadline) await sleep(lookMs);
    this.#answers.delete(id);
    if (waiting.answer?.type !== "changed_servers") throw leaderMoved();
    if (waiting.answer.error !== undefined) throw readSentError(waiting.answer.error);
  }

  async #reset(): Promise<void> {
    const { ballots, roster, links, self } = this.#options;
    const { leader, quorum } = ballots.view();
    const isAlone = leader === self && ballots.list.servers.length === 1;
    const wasLed = links.servers().some((link) => link.view().says?.leaderId != null);
    const isAboutToElect = quorum.held && !ballots.isJoining && names(ballots.list, self);
    if (!isAlone && leader !== null)
      throw new MeshError("The cluster still has a leader; nothing was changed.", {
        code: "SERVERS_UNSAFE",
        nextStep: "To remove a server from a working cluster, run: ringrift servers remove NAME",
      });
    if (!isAlone && (wasLed || isAboutToElect))
      throw new MeshError("Other servers responded recently and may have a leader; nothing was changed.", {
        code: "SERVERS_UNSAFE",
        nextStep: "Check with `ringrift servers`. If they are permanently lost, retry in 30 s.",
      });
    const own = [...roster.addresses(), ...roster.started].find(({ voter }) => voter === self);
    if (own === undefined)
      throw new MeshError("This server's address is not in any server list; nothing was changed.", {
        code: "BAD_SERVERS",
        nextStep: "Add the server's own address to RINGRIFT_SERVERS, and restart it.",
      });
    await ballots.reset(own);
  }
}

/** @throws MeshError `BAD_SERVERS` */
export function urlOf(text: string): string {
  const [only, second] = parseServers(text);
  if (only !== undefined && second === undefined && only.url.length <= 400) return only.url;
  throw new MeshError(`"${text.slice(0, 100)}" is not a single server address.`, {
    code: "BAD_SERVERS",
    nextStep: "Add one server at a time.",
  });
}

/** Resolves a node ID, voter ID or address. @throws MeshError `SERVER_UNKNOWN` */
export function voterCalled(name: string, { views }: Pick<ListOrdersOptions, "views">): string {
  const listed = views.all(null).filter(({ isListed }) => isListed);
  const isAt = (url: string): boolean => {
    const { host, hostname } = new URL(url);
    return [url, host, hostname].includes(name) || (URL.canParse(name) && new URL(name).host === host);
  };
  const named = listed.filter((server) => server.voter === name || server.name === name);
  const [only, second] = named.length > 0 ? named : listed.filter(({ url }) => url !== null && isAt(url));
  if (only !== undefined && second === undefined) return only.voter;
  const all = listed.map((server) => server.name ?? server.voter).join(", ");
  throw new MeshError(
    `${only === undefined ? "No server" : "More than one server"} in the list is named ${name}.`,
    {
      code: "SERVER_UNKNOWN",
      nextStep: `Specify one of: ${all}.`,
    },
  );
}
