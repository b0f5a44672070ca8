import { setTimeout as sleep } from "node:timers/promises";
import type { KubernetesEnv } from "@ringrift/kubernetes-client";
import { listObjects, loadCredentials, watchObjects } from "@ringrift/kubernetes-client/internal";
import type { z } from "zod";
import type { PollOptions } from "../adapter.ts";
import { bulkPauseSeconds, unlessSlow } from "../query-pacing.ts";
import { missingPermissions } from "./api.ts";

/** It limits how long a dead connection passes for a cluster without changes. */
const watchTimeoutSeconds = 30;
const minPollSeconds = 60;
/** The time between attempts to watch. The longer one applies after a list that no watch could follow. */
const retrySeconds = { normal: 60, afterList: 300 } as const;
/** A watch ends when nothing has read it for this long, as on a former leader. */
const idleSeconds = 330;

export interface CacheOptions extends PollOptions {
  readonly env: KubernetesEnv;
  /** Ends all watches. */
  readonly signal: AbortSignal;
}

export interface Collection<T> {
  readonly resource: "nodes" | "pods";
  readonly fieldSelector: string;
  readonly schema: z.ZodType<T>;
}

interface Listing<T> {
  readonly objects: Map<string, T>;
  version: string;
}

/** A copy of all objects of one kind: listed once and then watched, or polled if a watch is not possible. */
export class ObjectCache<T extends { readonly name: string }> {
  readonly #collection: Collection<T>;
  readonly #path: string;
  readonly #options: CacheOptions;
  /** Null unless a watch keeps it up to date. */
  #watched: Listing<T> | null = null;
  #polled: { readonly listing: Promise<Listing<T>>; readonly at: number; expiresAt: number } | null = null;
  #reconnection: PromiseWithResolvers<void> | null = null;
  #watchAfter = Number.NEGATIVE_INFINITY;
  #usedAt = 0;

  constructor(collection: Collection<T>, options: CacheOptions) {
    this.#collection = collection;
    this.#path = `/api/v1/${collection.resource}?fieldSelector=${encodeURIComponent(collection.fieldSelector)}`;
    this.#options = options;
  }

  /** Starts a watch in the background, or keeps it running. */
  keepWatching(): void {
    const { nowSeconds, intervalSeconds, signal } = this.#options;
    this.#usedAt = nowSeconds();
    if (intervalSeconds > 0 && !signal.aborted && nowSeconds() >= this.#watchAfter) void this.#listAndWatch();
  }

  /** Null if no watch is running, or if it has not yet reached this resource version. */
  watched(minVersion: string = "0"): readonly T[] | null {
    const listing = this.#watched;
    return listing === null || Number(listing.version) < Number(minVersion)
      ? null
      : [...listing.objects.values()];
  }

  /** @param maxAgeSeconds Without a watch, the objects can otherwise be minutes old. @throws SchedulerError */
  async all(maxAgeSeconds: number = Number.POSITIVE_INFINITY): Promise<readonly T[]> {
    this.keepWatching();
    if (this.#reconnection !== null) await unlessSlow(this.#reconnection.promise);
    return this.watched() ?? [...(await this.#poll(maxAgeSeconds)).objects.values()];
  }

  #poll(maxAgeSeconds: number): Promise<Listing<T>> {
    const { nowSeconds, intervalSeconds } = this.#options;
    const at = nowSeconds();
    const last = intervalSeconds === 0 ? null : this.#polled;
    if (last !== null && at < last.expiresAt && at - last.at < maxAgeSeconds) return last.listing;
    const poll = { listing: this.#list(), at, expiresAt: Number.POSITIVE_INFINITY };
    const pause = (): number => bulkPauseSeconds(nowSeconds() - at);
    this.#polled = poll;
    void poll.listing
      .then(
        () => Math.max(minPollSeconds, intervalSeconds, pause()),
        () => Math.min(minPollSeconds, pause()),
      )
      .then((seconds) => {
        poll.expiresAt = at + seconds;
      });
    return poll.listing;
  }

  async #list(): Promise<Listing<T>> {
    const { env, signal } = this.#options;
    const list = await listObjects(await loadCredentials(env), this.#collection.schema, this.#path, {
      signal,
    });
    return { objects: new Map(list.items.map((item) => [item.name, item])), version: list.resourceVersion };
  }

  async #listAndWatch(): Promise<void> {
    const { env, nowSeconds } = this.#options;
    const { resource } = this.#collection;
    const start = nowSeconds();
    let delaySeconds: number = retrySeconds.normal;
    this.#watchAfter = Number.POSITIVE_INFINITY;
    try {
      if ((await missingPermissions(env, [`list ${resource}`, `watch ${resource}`])).length > 0) return;
      // Only a list from this attempt: catching up from an older one would replay outdated states.
      const listing = await this.#poll(nowSeconds() - start + 1);
      const pause = Math.max(delaySeconds, bulkPauseSeconds(nowSeconds() - start));
      delaySeconds = retrySeconds.afterList;
      await this.#follow(listing, () => {
        delaySeconds = pause;
      });
    } catch {
      // Callers fall back to polling, which reports the error if it persists.
    } finally {
      this.#watched = null;
      this.#watchAfter = start + delaySeconds;
      this.#endReconnection();
    }
  }

  /** Resumes after a broken connection, but not after an outage: a restored etcd repeats resource versions. */
  async #follow(listing: Listing<T>, onOpen: () => void): Promise<void> {
    const { env, signal, nowSeconds } = this.#options;
    // A watch that keeps ending at once delivers nothing.
    for (
      let briefWatches = 0;
      briefWatches < 3 && !signal.aborted && nowSeconds() - this.#usedAt < idleSeconds;
    ) {
      if (briefWatches > 1) await sleep(1000, null, { ref: false });
      let openedAt: number | null = null;
      const end = await watchObjects(await loadCredentials(env), this.#collection.schema, this.#path, {
        resourceVersion: listing.version,
        timeoutSeconds: watchTimeoutSeconds,
        signal,
        onOpen: () => {
          openedAt = nowSeconds();
          [this.#watched, this.#polled] = [listing, null];
          this.#endReconnection();
          onOpen();
        },
        onEvent: (type, object) =>
          type === "DELETED" ? listing.objects.delete(object.name) : listing.objects.set(object.name, object),
        onVersion: (version) => {
          listing.version = version;
        },
      }).catch(() => "broken");
      if (end === "expired" || openedAt === null) return;
      briefWatches = nowSeconds() - openedAt < 5 ? briefWatches + 1 : 0;
      if (end === "broken") [this.#watched, this.#reconnection] = [null, Promise.withResolvers()];
    }
  }

  #endReconnection(): void {
    this.#reconnection?.resolve();
    this.#reconnection = null;
  }
}
