// core: pure
import type { CheckReport, NodeReport } from "@ringrift/protocol";
import {
  type CheckSeries,
  maxChecksPerReport,
  minColumnReadings,
  nextReportChain,
  type ReportUpdate,
  SeriesPool,
  toColumns,
  toReadings,
  withColumns,
} from "@ringrift/protocol/internal";
import { SharedDetails } from "./shared-details.ts";

interface KnownCheck {
  readonly series: CheckSeries;
  details: CheckReport["details"];
}

interface Connection {
  readonly checks: Map<string, KnownCheck>;
  chain: number;
  requestedAt: number;
}

const requestIntervalMs = 2000;

/** The series that each connection has delivered, from which a server restores the reports that omit them. */
export class ReceivedSeries {
  readonly #connections = new WeakMap<object, Connection>();
  readonly #pool = new SeriesPool();
  readonly #details = new SharedDetails();

  /** Call it for each report that includes its series. */
  record(link: object, report: NodeReport): void {
    const connection = this.#connectionOf(link);
    const { checks } = connection;
    if (report.full) checks.clear();
    for (const check of report.checks)
      if (checks.size < maxChecksPerReport || checks.has(check.check))
        checks.set(check.check, {
          series: this.#pool.seriesOf(check, checks.get(check.check)?.series),
          details: this.#details.share(check.check, check.details),
        });
    connection.chain = nextReportChain(connection.chain, report);
  }

  /** Null if an earlier report was lost. Its values could then belong to other series. */
  restore(link: object, chain: number, update: ReportUpdate): NodeReport | null {
    const connection = this.#connectionOf(link);
    if (chain !== connection.chain) return null;
    const checks: CheckReport[] = [];
    for (const each of update.checks) {
      const { check, state, reason, observedAt, durationSeconds } = each;
      const known = connection.checks.get(check);
      if (known?.series.layout.series.length !== each.values.length) return null;
      if (each.details !== undefined) known.details = this.#details.share(check, each.details);
      const { details } = known;
      const times = each.times[0]?.[0] === 0 ? each.times : [[0, observedAt] as const, ...each.times];
      const columns = toColumns(known.series, each.values, times);
      checks.push(
        each.values.length < minColumnReadings
          ? { check, state, reason, details, readings: toReadings(columns), observedAt, durationSeconds }
          : withColumns({ check, state, reason, details, observedAt, durationSeconds }, columns),
      );
    }
    connection.chain = nextReportChain(chain, update);
    return { ...update, checks };
  }

  /** Limits the requests for a full report after `restore` has failed. */
  mayRequestFull(link: object, now: number): boolean {
    const connection = this.#connectionOf(link);
    if (now - connection.requestedAt < requestIntervalMs) return false;
    connection.requestedAt = now;
    return true;
  }

  #connectionOf(link: object): Connection {
    const known = this.#connections.get(link);
    if (known !== undefined) return known;
    const connection: Connection = { checks: new Map(), chain: 0, requestedAt: Number.NEGATIVE_INFINITY };
    this.#connections.set(link, connection);
    return connection;
  }
}
