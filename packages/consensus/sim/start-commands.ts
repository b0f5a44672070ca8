import { maxServers } from "../src/core/server-list.ts";
import type { SeededRandom } from "./seeded-random.ts";

export function idsOf(count: number): string[] {
  return Array.from({ length: count }, (_, index) => `v${index + 1}`);
}

/** The voters that each server's start command names. The founders name one another; two or three spare servers may follow. */
export function drawStartCommands(
  founders: readonly string[],
  withSpares: boolean,
  random: SeededRandom,
): Map<string, readonly string[]> {
  const commands = new Map(founders.map((id) => [id, founders]));
  if (!withSpares) return commands;
  const pool = idsOf(Math.min(maxServers, Math.max(4, founders.length + (random.chance(0.7) ? 2 : 3))));
  for (const spare of pool.slice(founders.length)) {
    const any = pool.filter(() => random.chance(0.5));
    const drawn = random.pick([founders, [...founders, spare], any]);
    // Empty servers that are a majority of one command begin a cluster of their own unless they reach a member first.
    const isTaken = [...commands.values()].some((command) => command.join() === drawn.join());
    commands.set(spare, drawn.length < 2 || isTaken ? founders : drawn);
  }
  return commands;
}
