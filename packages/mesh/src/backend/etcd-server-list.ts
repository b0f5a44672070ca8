import { setTimeout as sleep } from "node:timers/promises";
import { maxServers } from "@ringrift/consensus/internal";
import type { MeshError, ServerAddress } from "@ringrift/mesh-link";
import { isLoopbackUrl, limits, peerKey } from "@ringrift/mesh-link/internal";
import { errorText } from "@ringrift/protocol/internal";
import type { ServersChange } from "../mesh.ts";
import { refusal, unconfirmed } from "../server/list-changes.ts";
import { urlOf, voterCalled } from "../server/list-orders.ts";
import { withServers } from "./etcd-plan.ts";
import type { GateOptions } from "./gated-elector.ts";
import type { ElectorStore, StoreContent } from "./store.ts";

/** How long a correction must have been due, so that servers have time to connect. */
const settleMs = 4_000;
/** A server that stops this long after it was deleted from the settings has failed, and stays listed. */
const scaleDownMs = 600_000;
const pollMs = 50;

interface Options extends GateOptions {
  readonly store: Pick<ElectorStore, "write">;
  readonly address: ServerAddress;
  /** Null while this server may not change the list. */
  readonly content: () => StoreContent | null;
  readonly unavailable: () => MeshError;
}

type Servers = readonly ServerAddress[];

/** Changes the server list in etcd after registration: on an operator's request, and to follow changed settings. */
export class EtcdServerList {
  readonly #options: Options;
  readonly #startedAt: number;
  #due: { readonly servers: string; readonly since: number } | null = null;

  constructor(options: Options) {
    this.#options = options;
    this.#startedAt = options.now();
  }

  /** @param unconfigured servers that were deleted from this server's `servers` setting */
  tick(unconfigured: readonly string[]): void {
    const { content, mesh, now } = this.#options;
    const current = content()?.list?.servers ?? [];
    const corrected = this.#corrected(current, now() - this.#startedAt < scaleDownMs ? unconfigured : []);
    const servers = JSON.stringify(corrected);
    if (servers === JSON.stringify(current) || corrected.length === 0) this.#due = null;
    else if (servers !== this.#due?.servers) this.#due = { servers, since: now() };
    else if (now() - this.#due.since >= settleMs) {
      this.#due = null;
      this.#write(() => corrected).then(
        () =>
          mesh.log("info", "updated the server list in etcd to match the settings", { servers: corrected }),
        (error: unknown) =>
          mesh.log("warn", "failed to update the server list in etcd", { error: errorText(error) }),
      );
    }
  }

  /** @throws MeshError as `Mesh.changeServers` */
  async change(change: ServersChange): Promise<void> {
    const { self, parts, content, unavailable } = this.#options;
    if (change === "reset")
      throw refusal(
        "SERVERS_FIXED",
        "A reset does not apply to etcd, where any single server can lead",
        "Check etcd with `ringrift leader`. To remove a failed server, run: ringrift servers remove NAME",
      );
    if (content() === null) throw unavailable();
    const removed = change.remove === undefined ? undefined : voterCalled(change.remove, parts());
    const added = change.add === undefined ? undefined : await this.#runningAt(urlOf(change.add));
    await this.#write((current) => {
      const kept = current.filter(({ voter }) => voter !== removed);
      const servers =
        added === undefined || kept.some(({ voter }) => voter === added.voter) ? kept : [...kept, added];
      if (!servers.some(({ voter }) => voter === self || parts().links.reaches(voter)))
        throw refusal(
          "SERVERS_UNSAFE",
          "Cannot remove the last running server",
          "Start another server first.",
        );
      if (servers.length > maxServers)
        throw refusal(
          "BAD_SERVERS",
          `The cluster already has the maximum of ${maxServers} servers`,
          "Remove a server first.",
        );
      return servers;
    });
  }

  #corrected(servers: Servers, unconfigured: readonly string[]): Servers {
    const { self, address, parts } = this.#options;
    const { links, roster } = parts();
    const open = links.allOfServers();
    const isWanted = (voter: string): boolean =>
      links.has(voter) || open.some(({ peer }) => roster.saidBy(peer)?.started.includes(voter));
    const kept = servers.filter(({ voter }) => !unconfigured.includes(voter) || isWanted(voter));
    // The listed address may be an alias that works. It is only replaced if no running server connects to it.
    const isUnreached = open.length > 0 && open.every(({ direction }) => direction === "out");
    const isRoutable = !isLoopbackUrl(address.url) || kept.every(({ url }) => isLoopbackUrl(url));
    const hasMoved = kept.length === 1 || (isUnreached && isRoutable);
    return kept.map((server) => (server.voter === self && hasMoved ? address : server));
  }

  async #runningAt(url: string): Promise<ServerAddress> {
    const { address, parts, now } = this.#options;
    const { links, roster } = parts();
    if (url === address.url) return address;
    for (const deadline = now() + limits.newServerMs; now() < deadline; await sleep(pollMs)) {
      const peer =
        links.serverAt(url) ?? links.servers().find((link) => roster.saidBy(link.peer)?.url === url)?.peer;
      if (peer !== undefined) return { voter: peerKey(peer), url };
    }
    throw refusal(
      "SERVER_NOT_READY",
      `No server has registered in etcd with the address ${url}`,
      "Start it with the same etcd settings, cluster ID and cluster key. It adds itself to the list.",
    );
  }

  async #write(next: (current: Servers) => Servers): Promise<void> {
    const { store, content, unavailable } = this.#options;
    const seen = content();
    if (seen?.list == null) throw unavailable();
    const isWritten = await store
      .write({ list: withServers(seen.list, next(seen.list.servers)) }, seen)
      .catch(() => {
        throw unconfirmed();
      });
    if (!isWritten) throw refusal("SERVERS_BUSY", "The server list was changed concurrently", "Try again.");
  }
}
