import { durationText, type Reliability, type UsageNote, usageClasses } from "@ringrift/protocol/internal";
import type { NodeProfile } from "../ledger/node-profile.ts";
import { isPlanned } from "../ledger/outages.ts";
import { hourSeconds, previousPeriod } from "../ledger/periods.ts";
import { sumOf } from "../ledger/rows.ts";
import { notesOf } from "../report/notes.ts";
import { type Selection, select, type UsageQuery } from "../report/selection.ts";
import { latestState } from "../store/latest-state.ts";
import { sumScope } from "../store/scan.ts";
import type { Reader, UsageStore } from "../store/usage-store.ts";
import { sum } from "./figures.ts";
import { PeriodRecords, type PeriodRows } from "./period-records.ts";
import { trendOf } from "./trend.ts";

export interface ReliabilityQuery extends UsageQuery {
  /** Null for a node that has departed. */
  readonly currentProfile: (node: string) => NodeProfile | null;
}

const relevantNotes = ["no_data", "partial_period", "rounded_period", "stale"];

/** The response of `GET /v1/usage/reliability`. @throws RingRiftError */
export function reliabilityReport(store: UsageStore, query: ReliabilityQuery): Promise<Reliability> {
  return store.query(async (reader) => {
    const { now, limit, currentProfile } = query;
    const selection = await select(reader, query);
    const earlier = await select(reader, { ...query, ...previousPeriod(selection) });
    const [rows, earlierRows] = [await readRows(reader, selection), await readRows(reader, earlier)];
    const records = new PeriodRecords(rows, currentProfile);
    const [hasRecords, hasEarlier] = [rows.node.length > 0, earlierRows.node.length > 0];
    const latest = await latestState(await reader(), now);
    const open = latest?.nodes.filter(([, gpus, cause]) => gpus > 0 && cause && !isPlanned(cause.name));
    return {
      schema: "ringrift.reliability/1",
      current: hasRecords ? records.total() : null,
      previous: hasEarlier ? new PeriodRecords(earlierRows, currentProfile).total() : null,
      openOutages: open !== undefined && selection.to >= now ? open.length : null,
      by: {
        fault: records.breakdown("fault", limit),
        rack: records.breakdown("rack", limit),
        model: records.breakdown("model", limit),
        node: records.breakdown("node", limit),
      },
      ...(await trendOf(reader, selection)),
      notes: [
        ...notesOf(query, selection, hasRecords ? sumOf(rows.node) : null, latest).filter(({ code }) =>
          relevantNotes.includes(code),
        ),
        ...(hasRecords && hasEarlier ? coverageNotes(earlier, earlierRows) : []),
        ...(await versionNotes(reader, earlier.from, selection.to)),
      ],
      timestamp: now,
    };
  }, query.signal);
}

async function readRows(reader: Reader, { from, to, recorded, headers }: Selection): Promise<PeriodRows> {
  const scope = { from, to, columns: ["unavailable", "incidents", "failed"] } as const;
  return {
    ...recorded,
    recordedSeconds: sum(headers, (header) => header.recorded),
    node: await sumScope(reader, { from, to, section: "node", columns: usageClasses }),
    fault: await sumScope(reader, { ...scope, section: "fault" }),
    verdict: await sumScope(reader, { ...scope, section: "verdict" }),
    detail: await sumScope(reader, { ...scope, section: "detail", where: "incidents + failed > 0" }),
  };
}

function coverageNotes({ from, to }: Selection, { recordedSeconds }: PeriodRows): UsageNote[] {
  const text = `Records cover only ${durationText(recordedSeconds)} of the previous period. Compare its rates, not its counts.`;
  return to - from - recordedSeconds > hourSeconds ? [{ code: "partial_previous", text }] : [];
}

/** Version 0.3.0 recorded no node profiles. */
async function versionNotes(reader: Reader, from: number, to: number): Promise<UsageNote[]> {
  const blocks = await sumScope(reader, { from, to, section: "node", group: "block", columns: ["unknown"] });
  const last = Math.max(0, ...blocks.map(({ key, label }) => (label === "" ? Number(key) : 0)));
  const text = `Some records up to ${new Date(last * 1000).toISOString().slice(0, 10)} UTC were written by version 0.3.0 or earlier. It recorded no times to return to service, no automation results, and only the faults that made GPUs unavailable. For that time, the report uses the nodes' current racks and GPU models.`;
  return last === 0 ? [] : [{ code: "older_records", text }];
}
