// core: pure

import { isLed, isNewer, isOneCluster, majority, names, votersOf } from "@ringrift/consensus/internal";
import type { ServerAddress } from "@ringrift/mesh-link";
import { hostOfVoter, withOwnAddresses } from "@ringrift/mesh-link/internal";
import type { ServerList } from "@ringrift/protocol";

/** What an agent keeps over a restart. */
export interface Remembered {
  readonly list: ServerList;
  /** The addresses of its settings, each with the voter that it has led to. */
  readonly found: readonly ServerAddress[];
}

/** The servers as an agent knows them: at first from its settings, then from the list that they agree on. */
export class KnownServers {
  readonly #hints: readonly ServerAddress[];
  readonly #requiresTls: boolean;
  #list: ServerList | null = null;
  /** By the URL of a hint: the voter that answered there. An agent may have other addresses than the servers. */
  readonly #found = new Map<string, string>();
  /** The list of each linked server. */
  readonly #said = new Map<string, ServerList>();

  constructor(hints: readonly ServerAddress[], requiresTls: boolean = false) {
    this.#hints = hints;
    this.#requiresTls = requiresTls;
  }

  /** Identifies the cluster; undefined until a list is known. */
  get origin(): ServerList["origin"] | undefined {
    return this.#list?.origin;
  }

  addresses(): readonly ServerAddress[] {
    return this.#list === null ? this.#hints : withOwnAddresses(this.#list, this.#named(), this.#requiresTls);
  }

  /**
   * Addresses of the settings that are to be tried beside the list. Those that never answered may be another way to a server of the
   * list. Those of removed servers may lead to a cluster that has begun anew.
   */
  otherHints(linked: { readonly any: boolean; readonly all: boolean }): readonly ServerAddress[] {
    const list = this.#list;
    if (list === null || linked.all) return [];
    const others = this.#named().filter(({ voter }) => !names(list, voter));
    return others.filter(({ url }) => !linked.any || !this.#found.has(url));
  }

  /** Whose certificate the server at this address must have; null for that of the voter that it claims to be. */
  meantAt(url: string): string | null {
    const meant = this.#hints.find((hint) => hint.url === url)?.voter;
    if (meant === undefined) return null;
    const isReplaced = this.#list?.servers.some((each) => each.url === url && each.voter !== meant) === true;
    return isReplaced && hostOfVoter(meant) === null ? null : meant;
  }

  saidBy(voter: string): ServerList | null {
    return this.#said.get(voter) ?? null;
  }

  found(url: string, voter: string): void {
    if (this.#hints.some((hint) => hint.url === url)) this.#found.set(url, voter);
  }

  forget(voter: string): void {
    this.#said.delete(voter);
  }

  /** Takes the list that a server has. */
  hear(voter: string, list: ServerList): "kept" | "newer" | "other_cluster" {
    this.#said.set(voter, list);
    const known = this.#list;
    if (!isLed(list)) return "kept";
    const isOwn = known === null || isOneCluster(known, list);
    if (known !== null && !(isOwn ? isNewer(list, known) : this.#takesOver(known, list))) return "kept";
    this.#list = list;
    const isReset = list.isReset === true && list.servers.length === 1 && list.version !== known?.version;
    return known === null || (known.origin === list.origin && !isReset) ? "newer" : "other_cluster";
  }

  /** A server that has lost its disk and leads alone is no majority of the cluster that it was in. */
  #takesOver(known: ServerList, other: ServerList): boolean {
    const isHeard = [...this.#said.values()].some((said) => said.origin === known.origin);
    if (hasMajorityOf(known, votersOf(other))) return true;
    return !isHeard && (other.isReset === true || known.servers.length === 1);
  }

  /** Whether the server has a list of another cluster, or one from an old data folder with which it is alone. */
  isStranger(voter: string): boolean {
    const [known, said] = [this.#list, this.#said.get(voter)];
    if (known === null || said === undefined || !isLed(said)) return false;
    return !isOneCluster(known, said) || (isNewer(known, said) && !hasMajorityOf(known, votersOf(said)));
  }

  /** Whether the word of this server counts that a majority of these voters has elected a leader. */
  trusts(voter: string, voters: readonly { readonly id: string }[]): boolean {
    const [known, said] = [this.#list, this.#said.get(voter)];
    if (said !== undefined && isLed(said)) return !this.isStranger(voter);
    // It counts by its start command.
    return (
      known === null ||
      known.servers.length === 1 ||
      hasMajorityOf(
        known,
        voters.map(({ id }) => id),
      )
    );
  }

  /** Of the linked servers that it does not follow, in sentences. */
  warnings(): string[] {
    const own = this.addresses()
      .map(({ voter }) => voter)
      .join(", ");
    return [...this.#said.keys()]
      .filter((voter) => this.isStranger(voter))
      .map(
        (voter) =>
          `Ignoring ${voter}: it is not in the same cluster as ${own}. If the original cluster is permanently lost, run \`ringrift servers reset\` on ${voter}`,
      );
  }

  differsFromHints(): boolean {
    const urls = (servers: readonly ServerAddress[]): string =>
      servers
        .map(({ url }) => url)
        .sort()
        .join();
    return urls(this.addresses()) !== urls(this.#hints);
  }

  /** Null where the settings say all: one server, at the address that they have. */
  toRemember(): (Remembered & { readonly servers: readonly ServerAddress[] }) | null {
    if (this.#list === null || (this.#list.servers.length === 1 && !this.differsFromHints())) return null;
    const found = [...this.#found].map(([url, voter]) => ({ voter, url }));
    return { servers: this.addresses(), list: this.#list, found };
  }

  remember({ list, found }: Remembered): void {
    this.#list = list;
    for (const { url, voter } of found) this.found(url, voter);
  }

  /** Applies a saved list as if it had been known before the connected servers sent theirs. */
  rememberLate(saved: Remembered): void {
    if (this.#list !== null && isOneCluster(this.#list, saved.list) && !isNewer(saved.list, this.#list))
      return;
    this.remember({ ...saved, found: saved.found.filter(({ url }) => !this.#found.has(url)) });
    for (const [voter, list] of [...this.#said]) this.hear(voter, list);
  }

  #named(): ServerAddress[] {
    return this.#hints.map(({ voter, url }) => ({ voter: this.#found.get(url) ?? voter, url }));
  }
}

function hasMajorityOf(list: ServerList, voters: readonly string[]): boolean {
  return voters.filter((id) => names(list, id)).length >= majority(list.servers.length);
}
