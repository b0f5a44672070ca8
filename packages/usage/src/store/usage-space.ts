import { type DatabaseSpace, databaseSpace } from "@ringrift/history/internal";
import { foldedVersion, isFolded } from "../ledger/folded-days.ts";
import { dayOf, daySeconds, hourlySince, isDay } from "../ledger/periods.ts";
import { columns, overflowKey, sections } from "../ledger/rows.ts";
import type { Snapshot, UsageStore } from "./usage-store.ts";

/** Lets a disk budget drop per-job usage. Totals by cluster, node, user and fault always stay. */
export interface UsageSpace extends DatabaseSpace {
  /** Folds the jobs of the oldest day before this time into one row. Returns false if there is no such day. */
  foldJobs(before: number, now: number): Promise<boolean>;
  /** The end of the latest folded day. */
  foldedUntil(): Promise<number | undefined>;
}

const isJob = `section = ${sections.indexOf("job")}`;
const isNamedJob = `${isJob} and key > '${overflowKey}'`;

export function usageSpace(store: UsageStore): UsageSpace {
  return {
    ...databaseSpace((steps) => store.exclusive(({ run }) => run(steps))),
    // A leader still revises hours, and its folded copy would then replace the complete ones of its peers.
    foldJobs: (before, now) =>
      store.exclusive((snapshot) => foldOldestDay(snapshot, Math.min(dayOf(before), hourlySince(now)))),
    foldedUntil: async () => {
      const latest = (await store.headers()).findLast(isFolded);
      return latest && dayOf(latest.id) + daySeconds;
    },
  };
}

async function foldOldestDay({ headers, run }: Snapshot, before: number): Promise<boolean> {
  const days = headers.filter(({ id, revision }) => isDay(id) && id < before && revision > 0);
  const sql = `select value from json_each(?) as day
    where exists (select 1 from amount where block = day.value and ${isNamedJob}) limit 1`;
  const [found] = await run([{ sql, values: [JSON.stringify(days.map(({ id }) => id))] }]);
  const day = days.find(({ id }) => id === found?.value?.[0]);
  if (day === undefined) return false;
  const { id, revision, nonce } = foldedVersion(day);
  await run([
    {
      sql: `insert or replace into amount select block, section, '${overflowKey}', '', ${columns.map((name) => `sum(${name})`)}
        from amount where block = ? and ${isJob}`,
      values: [id],
      freesSpace: true,
    },
    { sql: `delete from amount where block = ? and ${isNamedJob}`, values: [id] },
    { sql: "update block set revision = ?, nonce = ? where id = ?", values: [revision, nonce, id] },
  ]);
  return true;
}
