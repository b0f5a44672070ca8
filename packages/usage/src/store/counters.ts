import type { SqlStep } from "@ringrift/history/internal";
import { usageClasses } from "@ringrift/protocol/internal";
import { coveringBlocks } from "../ledger/periods.ts";
import { type Section, sections } from "../ledger/rows.ts";
import type { UsageStore } from "./usage-store.ts";

const rowsOf = (section: Section): string =>
  `amount where block in blocks and section = ${sections.indexOf(section)}`;
const totalsSql = `with blocks as (select value from json_each(?))
  select 'lost:' || key as name, sum(lost) as value from ${rowsOf("verdict")} group by key having sum(failed) > sum(unmarked)
  ${usageClasses.map((name) => `union all select '${name}', sum(${name}) from ${rowsOf("cluster")}`).join(" ")}`;

/** Keeps the totals of blocks that are about to be deleted. */
export function expireStep(ids: readonly number[]): SqlStep {
  return {
    sql: `insert into counter (name, expired) select * from (${totalsSql}) where value is not null
      on conflict do update set expired = expired + excluded.expired`,
    values: [JSON.stringify(ids)],
  };
}

/**
 * All-time GPU-seconds by class, and lost work under `lost:VERDICT`. Prometheus takes any decrease for a
 * reset, so a counter whose time is reclassified pauses until the ledger has caught up with it.
 */
export function readCounters(store: UsageStore): Promise<ReadonlyMap<string, number>> {
  return store.exclusive(async ({ run, headers }) => {
    const ids = coveringBlocks(
      headers.map(({ id }) => id),
      0,
      Number.POSITIVE_INFINITY,
    );
    const [, { name = [], published = [] } = {}] = await run([
      {
        sql: `insert into counter (name, published) select * from (${totalsSql}) where value is not null
          on conflict do update set published = max(published, expired + excluded.published)`,
        values: [JSON.stringify(ids)],
      },
      { sql: "select name, round(published) as published from counter" },
    ]);
    return new Map(name.map((each, index) => [String(each), Number(published[index])]));
  });
}
