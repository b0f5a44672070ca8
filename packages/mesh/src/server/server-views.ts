import { majority, names } from "@ringrift/consensus/internal";
import { type LocalPeer, peerKey } from "@ringrift/mesh-link/internal";
import type { MeshElector } from "../elector/mesh-elector.ts";
import type { MeshStatus } from "../mesh.ts";
import {
  type Difference,
  listDifference,
  notListed,
  type Problem,
  problemOfOther,
  problemOfSelf,
  refusalDifference,
  settingsDifference,
} from "./differences.ts";
import type { MemberTable } from "./member-table.ts";
import { misplacement, successors } from "./misplaced.ts";
import type { RefusedNodes } from "./refused-nodes.ts";
import type { Roster } from "./roster.ts";
import type { ServerLinks } from "./server-links.ts";

type ServerView = NonNullable<MeshStatus["servers"]>[number];

export interface ServerViewsOptions {
  readonly local: LocalPeer;
  readonly voter: string;
  readonly roster: Roster;
  readonly links: ServerLinks;
  readonly refused: RefusedNodes;
  readonly memberTable: MemberTable;
  readonly ballots: MeshElector | null;
  readonly gate: {
    readonly isActive: boolean;
    readonly waiting: Problem | undefined;
    waitingPeer(voter: string): { readonly problem?: Problem | undefined } | undefined;
  } | null;
}

/** Says how each server stands, and who is set otherwise than the majority. */
export class ServerViews {
  readonly #options: ServerViewsOptions;

  constructor(options: ServerViewsOptions) {
    this.#options = options;
  }

  /** The other servers of the list that differ from this one. */
  differences(): Map<string, Difference> {
    const { roster, voter } = this.#options;
    const others = roster.list.servers.map((server) => server.voter).filter((id) => id !== voter);
    return new Map(
      others.flatMap((id) => {
        const difference = this.differenceOf(id);
        return difference === null ? [] : [[id, difference]];
      }),
    );
  }

  /** The difference that a majority of the list has with this server; null where they have none in common. */
  ofMajority(differences = this.differences()): Difference | null {
    const all = [...differences.values()];
    const need = majority(this.#options.roster.list.servers.length);
    return all.find(({ other }) => all.filter((each) => each.other.has === other.has).length >= need) ?? null;
  }

  all(leader: string | null): ServerView[] {
    const { roster, links, gate, voter: self } = this.#options;
    const { list } = roster;
    const differences = this.differences();
    const agreeing = list.servers.filter(
      ({ voter }) => voter === self || (links.reaches(voter) && !differences.has(voter)),
    );
    const isWithMajority = agreeing.length >= majority(list.servers.length);
    const disputed = new Map([...differences].filter(([, { isOutdated }]) => !isWithMajority && !isOutdated));
    const problemOf = (voter: string): Problem | null => {
      if (voter === self) return this.#ownProblem(disputed);
      // A server that is waiting itself reports the common cause once, in its own row.
      const announced = gate?.isActive === true ? gate.waitingPeer(voter)?.problem : undefined;
      if (announced !== undefined) return announced;
      const difference = differences.get(voter);
      return difference !== undefined && !disputed.has(voter)
        ? problemOfOther(this.called(voter), difference)
        : misplacement(this.#options, voter, this.called(voter));
    };
    const stateOf = (voter: string, problem: Problem | null): ServerView["state"] => {
      if (voter === leader) return "leader";
      if (!names(list, voter)) return "waiting";
      if (problem !== null || differences.has(voter)) return "differs";
      if (voter !== self && !links.reaches(voter)) return "unreachable";
      return this.#isLearning(voter) ? "learning" : "voting";
    };
    const said = links.allOfServers().flatMap(({ peer }) => {
      const url = roster.saidBy(peer)?.url;
      return url === undefined ? [] : { voter: peerKey(peer), url };
    });
    const urls = new Map(
      [...said, ...roster.started, ...roster.addresses()].map(({ voter, url }) => [voter, url]),
    );
    const linked = this.#comers();
    return [...new Set([...list.servers.map(({ voter }) => voter), self, ...linked])].map((voter) => {
      const problem = problemOf(voter);
      const [isSelf, isListed] = [voter === self, names(list, voter)];
      const url = urls.get(voter) ?? null;
      return {
        voter,
        ...this.#identityOf(voter),
        url,
        isSelf,
        isListed,
        state: stateOf(voter, problem),
        problem,
      };
    });
  }

  /** The linked servers that could be added as they are. */
  #comers(): string[] {
    const { links, roster } = this.#options;
    const toReplace = this.#successors();
    return links
      .allOfServers()
      .flatMap(({ peer }) => (roster.otherCluster(peer) === null ? peerKey(peer) : []))
      .filter((voter) => !toReplace.includes(voter));
  }

  #successors(): string[] {
    return [...successors(this.#options).values()].map(peerKey);
  }

  #isLearning(voter: string): boolean {
    const { ballots, links, gate, voter: self } = this.#options;
    if (voter === self ? gate?.isActive === false : gate?.waitingPeer(voter) !== undefined) return true;
    // A server without a vote has no term.
    return voter === self
      ? ballots?.isJoining === true
      : /\.0$/.test(links.of(voter)[0]?.view().says?.epoch ?? "");
  }

  #ownProblem(differences: Map<string, Difference>): Problem | null {
    const { roster, voter, local, gate } = this.#options;
    if (gate?.waiting !== undefined) return gate.waiting;
    const common = this.ofMajority(differences);
    if (common !== null) return problemOfSelf(local.nodeId, common, null);
    const [[other, difference] = []] = differences;
    if (other !== undefined && difference !== undefined)
      return problemOfSelf(local.nodeId, difference, this.called(other));
    // The row of the server whose address it has says what to do.
    if (gate?.isActive === false || names(roster.list, voter) || this.#successors().includes(voter))
      return null;
    return notListed(
      local.nodeId,
      roster.list,
      roster.list.servers.map((each) => this.called(each.voter)),
      roster.started.find((each) => each.voter === voter)?.url ?? null,
    );
  }

  differenceOf(voter: string): Difference | null {
    const { local, roster, links, refused } = this.#options;
    const peer = links.of(voter)[0]?.peer;
    if (peer === undefined)
      return refused.refuses(voter)
        ? refusalDifference({ ...local, list: roster.list }, refused.claimOf(voter))
        : null;
    const said = roster.saidBy(peer);
    const isStranger = said !== null && roster.standingOf(peer) === "stranger";
    return isStranger ? listDifference(roster.list, said.list) : settingsDifference(local, peer);
  }

  #identityOf(voter: string): Pick<ServerView, "name" | "version"> {
    const { links, memberTable, refused } = this.#options;
    const peer = links.of(voter)[0]?.peer;
    if (peer !== undefined) return { name: peer.nodeId, version: peer.programVersion };
    const known = memberTable.nameOf(voter);
    if (known !== null) return { name: known.nodeId, version: known.version || null };
    const said = refused.refusingServers().find((each) => each.voter === voter)?.name;
    return { name: said === undefined || said === voter ? null : said, version: null };
  }

  /** What people call it. */
  called(voter: string): string {
    return this.#identityOf(voter).name ?? this.#options.refused.claimOf(voter)?.peer.nodeId ?? voter;
  }
}
