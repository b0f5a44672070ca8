import type { WorkScheduler } from "./work-scheduler.ts";

const maxAgeMs = 60_000;
const listings = new WeakMap<WorkScheduler, { readonly names: readonly string[]; readonly at: number }>();

/** The names of a scheduler's nodes. If it cannot list them, the last list, so that known conflicts still count. */
export async function listNames(scheduler: WorkScheduler): Promise<readonly string[]> {
  const names = (await scheduler.nodeNames?.().catch(() => null)) ?? listings.get(scheduler)?.names ?? [];
  listings.set(scheduler, { names, at: performance.now() });
  return names;
}

/** For polling, which must not list a large cluster every few seconds. */
export async function recentNames(scheduler: WorkScheduler): Promise<readonly string[]> {
  const last = listings.get(scheduler);
  return last !== undefined && performance.now() - last.at < maxAgeMs
    ? last.names
    : await listNames(scheduler);
}
