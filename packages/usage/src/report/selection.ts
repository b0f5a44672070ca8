import { jobKinds } from "@ringrift/protocol";
import { type UsageGrouping, usageClasses } from "@ringrift/protocol/internal";
import type { BlockHeader } from "../ledger/block.ts";
import {
  coveringBlocks,
  dayOf,
  daySeconds,
  hourlySince,
  hourOf,
  hourSeconds,
  isDay,
  retainedSince,
} from "../ledger/periods.ts";
import { sections } from "../ledger/rows.ts";
import { type SumQuery, totalSql } from "../store/sums.ts";
import type { Snapshot } from "../store/usage-store.ts";
import type { ReportContext } from "./amounts.ts";

export interface UsageQuery extends ReportContext {
  readonly from: number;
  readonly to: number;
  readonly now: number;
  readonly by?: UsageGrouping | undefined;
  /** A job's ID, array task ID or `kind:id`. */
  readonly job?: string | undefined;
  readonly limit: number;
}

/** What a query reads. */
export interface Selection {
  /** Widened to the stored resolution. */
  readonly from: number;
  readonly to: number;
  readonly headers: readonly BlockHeader[];
  readonly blocks: readonly number[];
  readonly jobKeys: readonly string[] | undefined;
  readonly stepSeconds: number;
  readonly series: SumQuery;
  readonly table: (SumQuery & { readonly section: UsageGrouping }) | null;
}

export async function select(snapshot: Snapshot, query: UsageQuery): Promise<Selection> {
  const { now, job, limit } = query;
  const ids = snapshot.headers.map(({ id }) => id);
  const hourly = hourlySince(now);
  const start = Math.max(query.from, retainedSince(now));
  const from = start < hourly ? dayOf(start) : hourOf(start);
  const endStep = query.to < hourly ? daySeconds : hourSeconds;
  const to = Math.ceil(Math.min(query.to, now) / endStep) * endStep;
  const blocks = coveringBlocks(ids, from, to);
  const isHourly = (blocks[0] ?? from) >= hourly;
  const stepSeconds = isHourly ? hourSeconds : daySeconds;
  const keys = job === undefined ? undefined : await jobKeys(snapshot, blocks, job);
  const by = job === undefined ? query.by : "job";
  return {
    from,
    to,
    blocks,
    headers: snapshot.headers.filter(({ id }) => blocks.includes(id)),
    jobKeys: keys,
    stepSeconds,
    series: {
      section: job === undefined ? "cluster" : "job",
      blocks: isHourly
        ? coveringBlocks(
            ids.filter((id) => !isDay(id)),
            from,
            to,
          )
        : blocks,
      keys,
      group: `block - block % ${stepSeconds}`,
    },
    table:
      by === undefined
        ? null
        : {
            section: by,
            blocks,
            keys,
            limit,
            columns: [...usageClasses, "lost", "failed", "unmarked", "incidents"],
            group: by === "fault" ? "label" : "key",
            order: `unavailable + hung + idle + lost desc, ${totalSql} desc`,
          },
  };
}

async function jobKeys(
  { run }: Snapshot,
  blocks: readonly number[],
  name: string,
): Promise<readonly string[]> {
  const arrayId = /^(?:slurm:)?(\d+_\d+)$/.exec(name)?.[1];
  if (arrayId === undefined) return [name, ...jobKinds.map((kind) => `${kind}:${name}`)];
  const sql = `select key from amount where block in (select value from json_each(?))
    and section = ${sections.indexOf("job")} and instr(label, ?) order by block desc limit 1`;
  // Quotes inside a job's name are escaped, so only the field itself matches.
  const [found] = await run([{ sql, values: [JSON.stringify(blocks), `"arrayId":"${arrayId}"`] }]);
  return (found?.key ?? []).map(String);
}
