import type { BlockState } from "../ledger/block.ts";
import { isDay } from "../ledger/periods.ts";
import type { Snapshot } from "./usage-store.ts";

/** The state after the latest sample, and that sample's time. */
export async function latestState(
  { headers, run }: Snapshot,
  now: number,
): Promise<(BlockState & { readonly until: number }) | null> {
  const latest = headers.findLast(({ id }) => !isDay(id) && id <= now);
  if (latest === undefined) return null;
  const [found] = await run([{ sql: "select json from state where block = ?", values: [latest.id] }]);
  return { ...JSON.parse(String(found?.json?.[0])), until: latest.until };
}
