import { now } from "@ringrift/health-server/test-kit";
import type { AlertRow } from "@ringrift/protocol";
import type { Host } from "../world/host.ts";
import type { World } from "../world/world.ts";

/** A poll of the scheduler, a report and the replication of the result. */
export const noticeSeconds = 35;

/** Measures how long conditions have held. An election does not restart a clock; it only stops while nobody can observe. */
export class ObservedDurations<Key> {
  readonly #world: World;
  #seconds: ReadonlyMap<Key, number> = new Map();
  #at = now();

  constructor(world: World) {
    this.#world = world;
  }

  /** Takes the conditions that hold now, once per sample. */
  step(keys: readonly Key[]): ReadonlyMap<Key, number> {
    const { servers, scheduler } = this.#world;
    const elapsed = Math.max(0, now() - Math.max(this.#at, servers.leaderSince, scheduler.outage.until));
    this.#at = now();
    this.#seconds = new Map(
      keys.map((key) => [key, this.#seconds.has(key) ? (this.#seconds.get(key) ?? 0) + elapsed : 0]),
    );
    return this.#seconds;
  }
}

/** The host's firing alerts, and the incidents that stand for them. */
export function alertsAbout({ id }: Host, alerts: readonly AlertRow[]): AlertRow[] {
  const firing = alerts.filter(({ state }) => state === "firing");
  const own = firing.filter(({ node }) => node === id);
  return [
    ...own,
    ...firing.filter(
      (alert) => alert.node === null && own.some(({ explainedBy }) => explainedBy === alert.id),
    ),
  ];
}
