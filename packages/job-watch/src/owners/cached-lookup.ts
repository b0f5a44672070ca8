import { setTimeout as sleep } from "node:timers/promises";

const maxEntries = 1024;
const maxQueued = 64;

interface LookupOptions<T> {
  /** Must settle, and must not reject. */
  readonly read: (key: string) => Promise<T>;
  readonly maxAgeSeconds: (value: T) => number;
  readonly nowSeconds: () => number;
  /** How long after the start of a query its callers still wait for it. */
  readonly waitMs?: number;
}

interface Entry<T> {
  value: T | undefined;
  expiresAt: number;
  ready?: Promise<unknown>;
}

/** Returns the previous value, or undefined, while a query is slow. */
export type Lookup<T> = (key: string) => Promise<T | undefined>;

/** Caches queries to a service that can hang, and runs one at a time. */
export function createLookup<T>({
  read,
  maxAgeSeconds,
  nowSeconds,
  waitMs = 1000,
}: LookupOptions<T>): Lookup<T> {
  const entries = new Map<string, Entry<T>>();
  let queue = Promise.resolve();
  let queued = 0;

  function refresh(key: string, entry: Entry<T>): void {
    queued += 1;
    entry.expiresAt = Infinity;
    queue = queue.then(async () => {
      const value = await read(key);
      entry.value = value;
      entry.expiresAt = nowSeconds() + maxAgeSeconds(value);
      queued -= 1;
    });
    entry.ready = Promise.race([queue, sleep(waitMs, undefined, { ref: false })]);
  }

  return async (key) => {
    const entry = entries.get(key) ?? { value: undefined, expiresAt: -Infinity };
    // The first entry is the least recently used.
    entries.delete(key);
    entries.set(key, entry);
    if (entries.size > maxEntries) entries.delete(entries.keys().next().value ?? "");
    if (nowSeconds() >= entry.expiresAt && queued < maxQueued) refresh(key, entry);
    await entry.ready;
    return entry.value;
  };
}
