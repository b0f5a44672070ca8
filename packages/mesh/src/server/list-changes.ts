import { setTimeout as sleep } from "node:timers/promises";
import {
  difference,
  type ListGoal,
  majority,
  maxServers,
  names,
  nextList,
  votersOf,
} from "@ringrift/consensus/internal";
import { MeshError, type ServerAddress } from "@ringrift/mesh-link";
import { isLoopbackUrl, isOutdated, limits, peerKey } from "@ringrift/mesh-link/internal";
import { baselineVersion, type PeerIdentity, shellWord } from "@ringrift/protocol/internal";
import type { MeshElector } from "../elector/mesh-elector.ts";
import { problemOfOther } from "./differences.ts";
import { successors } from "./misplaced.ts";
import type { Roster } from "./roster.ts";
import type { ServerLinks } from "./server-links.ts";
import type { ServerViews } from "./server-views.ts";

/** An operator's change, with the server to remove as a voter id. */
export interface ListOrder {
  readonly add?: string | undefined;
  readonly remove?: string | undefined;
}

export interface ListChangesOptions {
  readonly self: string;
  readonly ballots: MeshElector;
  readonly roster: Roster;
  readonly links: ServerLinks;
  readonly views: ServerViews;
  /** Monotonic milliseconds. */
  readonly now: () => number;
}

const lookMs = 10;
/** A server that answers has answered a heartbeat by then, and a new leader has its lease. */
const settleMs = 3_000;

/** The leader's part in a change of the list: it carries out orders, and follows the start commands until the first one. */
export class ListChanges {
  readonly #options: ListChangesOptions;
  #isBusy = false;
  /** The address of the server that an order is to add. */
  #calling: string | null = null;

  constructor(options: ListChangesOptions) {
    this.#options = options;
  }

  get calling(): string | null {
    return this.#calling;
  }

  /** @throws MeshError `SERVERS_FIXED` while a server of the list counts by its start command */
  needAllToAgree(): void {
    const [peer] = this.#fixing();
    if (peer === undefined) return;
    throw new MeshError(
      `Cannot change the server list: ${peer.nodeId} uses a different elector and takes the list from its startup configuration.`,
      {
        code: "SERVERS_FIXED",
        nextStep: `Configure ${peer.nodeId} with the same elector as the other servers.`,
      },
    );
  }

  #fixing(): PeerIdentity[] {
    return this.#peers().filter((peer) => peer.timing.election === null);
  }

  #peers(): PeerIdentity[] {
    return this.#options.links.allOfServers().map(({ peer }) => peer);
  }

  /**
   * Doing it again changes nothing more.
   *
   * @throws MeshError as `changeServers`, and `LEADER_MOVED` where the next leader has to go on
   */
  async carryOut({ add, remove }: ListOrder): Promise<void> {
    if (this.#isBusy)
      throw new MeshError("Another server list change is in progress; nothing was changed.", {
        code: "SERVERS_BUSY",
        nextStep: "Try again in a moment.",
      });
    this.#isBusy = true;
    try {
      this.needAllToAgree();
      this.#needRoom({ add, remove });
      const coming = add === undefined ? [] : [await this.#welcome(add, remove)];
      await this.#reach({ add: coming, remove: remove === undefined ? [] : [remove] });
    } finally {
      this.#isBusy = false;
      this.#calling = null;
      this.#invite([]);
    }
  }

  #needRoom({ add, remove }: ListOrder): void {
    const servers = this.#options.roster.addresses();
    const staying = servers.filter(({ voter }) => voter !== remove);
    if (add === undefined) {
      if (staying.length === 0)
        throw refusal("SERVERS_UNSAFE", "Cannot remove the last server", "Add another server first.");
      return;
    }
    if (staying.length === maxServers && !staying.some(({ url }) => url === add))
      throw refusal(
        "BAD_SERVERS",
        `The cluster already has the maximum of ${maxServers} servers`,
        "Remove a server first.",
      );
    const hidden = isLoopbackUrl(add) ? undefined : staying.find(({ url }) => isLoopbackUrl(url));
    if (hidden !== undefined)
      throw refusal(
        "BAD_SERVERS",
        `Other hosts cannot reach ${this.#options.views.called(hidden.voter)} at ${hidden.url}`,
        "First set a routable address with `sudo ringrift up --address ADDRESS` or in RINGRIFT_SERVERS.",
      );
    if (isLoopbackUrl(add) && !staying.every(({ url }) => isLoopbackUrl(url)))
      throw refusal(
        "BAD_SERVERS",
        `Other hosts cannot reach ${add}`,
        "Specify an address that is reachable from the other hosts.",
      );
  }

  /** Calls the server at this address, and waits until it has learnt the list and the decisions. */
  async #welcome(url: string, replaced: string | undefined): Promise<ServerAddress> {
    const { roster, links, ballots, self, now } = this.#options;
    const listed = roster.addresses().find((server) => server.url === url);
    if (listed !== undefined && (listed.voter === self || links.reaches(listed.voter))) {
      const kept = roster.list.servers.find(({ voter }) => voter === listed.voter) ?? listed;
      return listed.voter === replaced ? await this.#onceReady(kept, now() + limits.newServerMs) : kept;
    }
    const deadline = now() + limits.newServerMs;
    this.#calling = url;
    await this.#until(() => links.outcomeOfCall(url) !== null, deadline);
    const outcome = links.outcomeOfCall(url);
    if (outcome === null)
      throw refusal(
        "SERVER_NOT_READY",
        `No server is responding at ${url}`,
        "Start the server first, and check its address and port.",
      );
    if ("refusal" in outcome && outcome.claimed !== null && isOutdated(outcome.claimed))
      throw refusal(
        "SERVER_NOT_READY",
        `The server at ${url} runs an unsupported version`,
        `Upgrade it to ${baselineVersion} first.`,
      );
    if ("refusal" in outcome)
      throw refusal(
        "SERVER_NOT_READY",
        `The handshake with the server at ${url} was rejected`,
        "It must have the same version, cluster key and cluster ID as the other servers, and a unique node ID and address.",
      );
    const voter = peerKey(outcome.peer);
    const known = ballots.list.servers.find((server) => server.voter === voter);
    if (known !== undefined && voter !== replaced && known.url !== url)
      throw refusal(
        "BAD_SERVERS",
        `${outcome.peer.nodeId} is already in the server list at ${known.url}`,
        `If its address has changed, run: ringrift servers replace ${shellWord(voter)} ${shellWord(url)}`,
      );
    if (known === undefined && listed !== undefined && listed.voter !== replaced)
      throw refusal(
        "BAD_SERVERS",
        `${url} is already used by ${this.#options.views.called(listed.voter)}`,
        `Run: ringrift servers replace ${shellWord(listed.voter)} ${shellWord(url)}`,
      );
    return await this.#onceReady({ voter, url }, deadline + limits.newServerMs / 2);
  }

  async #onceReady(server: ServerAddress, deadline: number): Promise<ServerAddress> {
    const { ballots, self, views } = this.#options;
    const { voter } = server;
    const isReady = (): boolean => {
      this.#needFree(voter);
      this.#invite([voter]);
      return voter === self || ballots.isReady(voter);
    };
    if (await this.#until(isReady, deadline)) {
      const difference = views.differenceOf(voter);
      if (difference === null) return server;
      const { summary, action } = problemOfOther(views.called(voter), difference);
      throw refusal("SERVER_NOT_READY", summary, action);
    }
    throw refusal(
      "SERVER_NOT_READY",
      `${views.called(voter)} has not synchronized the server list and replicated state`,
      "It must be able to reach a majority of servers and write to its disk. Run `ringrift leader` on it for details.",
    );
  }

  /** The command may have been given on the wrong side, so emptying that server is the last advice. */
  #needFree(voter: string): void {
    const { links, roster, self } = this.#options;
    const peer = links.of(voter)[0]?.peer;
    const other = peer === undefined ? null : roster.otherCluster(peer);
    if (peer === undefined || other === null) return;
    const [own, second] = roster.addresses();
    const join =
      own?.voter === self && second === undefined
        ? `To add this server to that cluster, run on ${peer.nodeId}: \`ringrift servers add ${shellWord(own.url)}\`. `
        : "";
    throw refusal(
      "SERVER_NOT_READY",
      `${peer.nodeId} belongs to another cluster with ${other.servers.length} servers`,
      `${join}If that cluster no longer exists, start ${peer.nodeId} with an empty data directory.`,
    );
  }

  async #reach(goal: ListGoal): Promise<void> {
    const { ballots, self, views, now } = this.#options;
    const isReady = (voter: string): boolean => ballots.isReady(voter);
    const isHeld = (voters: readonly string[]): boolean =>
      voters.filter(isReady).length >= majority(voters.length);
    for (;;) {
      const isSettled = (): boolean =>
        isHeld(votersOf(ballots.list)) && goal.add.every(({ voter }) => isReady(voter));
      if (!(await this.#until(isSettled, now() + settleMs))) throw unconfirmed();
      const next = nextList(ballots.list, goal, isReady);
      if (next === null) return;
      const voters = votersOf(next);
      if (!(await this.#until(() => isHeld(voters), now() + settleMs))) {
        const silent = voters.filter((voter) => !isReady(voter)).map((voter) => views.called(voter));
        const why = `The cluster would lose quorum because ${silent.join(" and ")} ${silent.length === 1 ? "is" : "are"} not responding`;
        throw refusal("SERVERS_UNSAFE", why, `Start or remove ${silent[0]} first.`);
      }
      this.needAllToAgree();
      if (voters.includes(self)) {
        const { version } = ballots.list;
        const isWritten = (): boolean => {
          ballots.give({ type: "change", change: { ...next, isOrdered: true } });
          return ballots.list.version > version;
        };
        if (!(await this.#until(isWritten, now() + settleMs))) throw unconfirmed();
        continue;
      }
      const lagging = voters.filter((voter) => !isReady(voter));
      ballots.give({ type: "transfer", unwanted: [...lagging, ...views.differences().keys()] });
      ballots.give({ type: "transfer", unwanted: lagging });
      throw leaderMoved();
    }
  }

  /** False when the time is over. @throws MeshError `LEADER_MOVED` */
  async #until(holds: () => boolean, deadline: number): Promise<boolean> {
    const { ballots, self, now } = this.#options;
    for (; now() < deadline; await sleep(lookMs)) {
      if (ballots.view().leader !== self) throw leaderMoved();
      if (holds()) return true;
    }
    return false;
  }

  /** Also those that have an address of the list: such a server must not lead alone. */
  #invite(voters: readonly string[]): void {
    const invited = [...voters, ...[...successors(this.#options).values()].map(peerKey)];
    for (const peer of this.#peers().map(peerKey))
      this.#options.ballots.give({ type: "invite", peer, isInvited: invited.includes(peer) });
  }

  /** Makes a step towards the list with which most servers were started. Call it about ten times a second. */
  followStartCommands(): void {
    const { ballots, roster, self } = this.#options;
    const { list } = ballots;
    if (this.#isBusy || !ballots.leaseHeld() || this.#fixing().length > 0) return;
    if (list.isOrdered === true) {
      this.#invite([]);
      return;
    }
    const started = new Map(this.#peers().map((peer) => [peerKey(peer), roster.saidBy(peer)?.started ?? []]));
    started.set(self, votersOf({ servers: roster.started }));
    const voters = votersOf(list);
    const sharing = (wish: readonly string[]): string[] =>
      [...started].flatMap(([id, each]) => (difference(each, wish) === 0 ? id : []));
    const isWish = (wish: readonly string[]): boolean =>
      sharing(wish).filter((id) => voters.includes(id) && wish.includes(id)).length >=
      majority(voters.length);
    const wish = [...started.values()].find(isWish) ?? voters;
    const wishing = sharing(wish);
    // Of two servers that are alone, one gives way.
    this.#invite(
      wishing.filter((id) => wish.includes(id) && !names(list, id) && (voters.length > 1 || self < id)),
    );
    if (difference(wish, voters) === 0) return;
    if (!wishing.includes(self) || !wish.includes(self)) {
      // Only a server with that start command has the addresses.
      const unwanted = voters.filter(
        (id) => !wishing.includes(id) || !wish.includes(id) || !ballots.isReady(id),
      );
      ballots.give({ type: "transfer", unwanted });
      return;
    }
    const add = roster.started.filter(({ voter }) => !names(list, voter));
    const remove = voters.filter((id) => !wish.includes(id));
    const next = nextList(list, { add, remove }, (voter) => ballots.isReady(voter));
    if (next !== null) ballots.give({ type: "change", change: next });
  }
}

export function refusal(code: string, why: string, nextStep: string): MeshError {
  return new MeshError(`${why}; nothing was changed.`, { code, nextStep });
}

export function leaderMoved(): MeshError {
  return new MeshError("The leader has changed.", { code: "LEADER_MOVED" });
}

export function unconfirmed(): MeshError {
  return new MeshError("The servers did not confirm the server list change.", {
    code: "NOT_AGREED",
    nextStep: "Check the current list with `ringrift servers` before retrying.",
  });
}
