import { dayOf, daySeconds, hourOf } from "../ledger/periods.ts";
import type { Row } from "../ledger/rows.ts";
import { blocksOf, sumScope } from "../store/scan.ts";
import type { Reader, UsageStore } from "../store/usage-store.ts";
import type { NodeFailures } from "./repeat-offenders.ts";

const offenderDays = 30;
const columns = ["jobs", "failures", "jobSeconds", "jobShares"] as const;
const nodeRows = { section: "node", columns, where: "jobs > 0" } as const;

/** Every report that ends now needs the same past hours, whatever its start and grouping. */
const lastSums = new WeakMap<UsageStore, { readonly versions: string; readonly rows: readonly Row[] }>();

/** Each node's jobs and failures in the 30 days before `to`. */
export async function nodeFailures(
  store: UsageStore,
  reader: Reader,
  to: number,
  now: number,
): Promise<NodeFailures[]> {
  const past = { ...nodeRows, from: dayOf(to) - offenderDays * daySeconds, to: Math.min(to, hourOf(now)) };
  const snapshot = await reader();
  const blocks = blocksOf(snapshot, past);
  const versions = JSON.stringify(snapshot.headers.filter(({ id }) => blocks.includes(id)));
  const last = lastSums.get(store);
  const rows = last?.versions === versions ? last.rows : await sumScope(reader, past);
  lastSums.set(store, { versions, rows });
  const current = await sumScope(reader, { ...nodeRows, from: past.to, to });
  return Array.from(
    Map.groupBy([...rows, ...current], ({ key }) => key),
    ([node, parts]) => {
      const sum = (name: (typeof columns)[number]): number =>
        parts.reduce((total, row) => total + row[name], 0);
      return {
        node,
        jobs: sum("jobs"),
        failures: sum("failures"),
        jobSeconds: sum("jobSeconds"),
        jobShares: sum("jobShares"),
      };
    },
  );
}
