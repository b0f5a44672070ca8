import { dayOf, daySeconds, hourOf, type Period } from "../ledger/periods.ts";
import { addAmounts, nodeOfRow, type Row } from "../ledger/rows.ts";
import { blocksOf, sumScope } from "../store/scan.ts";
import type { Reader, UsageStore } from "../store/usage-store.ts";
import type { NodeFailures } from "./repeat-offenders.ts";

const offenderDays = 30;
const columns = ["jobs", "failures", "jobSeconds", "jobShares"] as const;

type Sums = Readonly<Record<"nodes" | "unconfirmed", readonly Row[]>>;

/** Every report that ends now needs the same past hours, whatever its start and grouping. */
const lastSums = new WeakMap<UsageStore, { readonly versions: string; readonly sums: Sums }>();

/** Each node's jobs and failures in the 30 days before `to`. Those without node evidence count once per user. */
export async function nodeFailures(
  store: UsageStore,
  reader: Reader,
  to: number,
  now: number,
): Promise<NodeFailures[]> {
  const past = { from: dayOf(to) - offenderDays * daySeconds, to: Math.min(to, hourOf(now)) };
  const snapshot = await reader();
  const blocks = blocksOf(snapshot, past);
  const versions = JSON.stringify(snapshot.headers.filter(({ id }) => blocks.includes(id)));
  const last = lastSums.get(store);
  const sums = last?.versions === versions ? last.sums : await readSums(reader, past);
  lastSums.set(store, { versions, sums });
  const current = await readSums(reader, { from: past.to, to });
  const nodes = byKey([...sums.nodes, ...current.nodes]);
  for (const ofUser of byKey([...sums.unconfirmed, ...current.unconfirmed]).values()) {
    const node = nodes.get(nodeOfRow(ofUser));
    if (node === undefined) continue;
    for (const name of columns) {
      const repeated = ofUser[name] - ofUser[name] / ofUser.failures;
      node[name] = Math.max(0, node[name] - repeated);
    }
  }
  return Array.from(nodes, ([node, { jobs, failures, jobSeconds, jobShares }]) => ({
    node,
    jobs,
    failures,
    jobSeconds,
    jobShares,
  }));
}

async function readSums(reader: Reader, period: Period): Promise<Sums> {
  const scope = { ...period, columns, where: "jobs > 0" };
  return {
    nodes: await sumScope(reader, { ...scope, section: "node" }),
    unconfirmed: await sumScope(reader, { ...scope, section: "detail" }),
  };
}

function byKey(rows: readonly Row[]): Map<string, Row> {
  const sums = new Map<string, Row>();
  for (const row of rows) {
    const known = sums.get(row.key);
    if (known === undefined) sums.set(row.key, { ...row });
    else addAmounts(known, row);
  }
  return sums;
}
