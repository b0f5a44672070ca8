// core: pure
import type { CheckReport, NodeReport, Reading } from "@ringrift/protocol";
import {
  maxChecksPerReport,
  nextReportChain,
  type ReportUpdate,
  timeDecoder,
} from "@ringrift/protocol/internal";

/** For each reading of a check: its name, its source and the index of its label set. Similar nodes share one layout. */
type Layout = readonly { readonly name: string; readonly source: string; readonly labelIndex: number }[];

interface KnownCheck {
  readonly layout: Layout;
  readonly labelSets: readonly Reading["labels"][];
  details: CheckReport["details"];
}

interface Connection {
  readonly checks: Map<string, KnownCheck>;
  chain: number;
  requestedAt: number;
}

const maxLayouts = 256;
const requestIntervalMs = 2000;

/** The series that each connection has delivered, from which a server restores the reports that omit them. */
export class ReceivedSeries {
  readonly #connections = new WeakMap<object, Connection>();
  readonly #layouts = new Map<string, Layout>();

  /** Call it for each report that includes its series. */
  record(link: object, report: NodeReport): void {
    const connection = this.#connectionOf(link);
    const { checks } = connection;
    if (report.full) checks.clear();
    for (const check of report.checks)
      if (checks.size < maxChecksPerReport || checks.has(check.check))
        checks.set(check.check, this.#known(check));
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
      if (known?.layout.length !== each.values.length) return null;
      known.details = each.details ?? known.details;
      checks.push({
        check,
        state,
        reason,
        details: known.details,
        readings: readingsOf(known, each),
        observedAt,
        durationSeconds,
      });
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

  #known({ check, readings, details }: CheckReport): KnownCheck {
    const indexes = new Map<Reading["labels"], number>();
    const own = readings.map(({ name, source, labels }) => {
      const labelIndex = indexes.get(labels) ?? indexes.size;
      indexes.set(labels, labelIndex);
      return { name, source, labelIndex };
    });
    const key = `${own.length} ${check}`;
    const similar = this.#layouts.get(key);
    const layout = similar !== undefined && isSameLayout(similar, own) ? similar : own;
    if (this.#layouts.size >= maxLayouts) this.#layouts.clear();
    this.#layouts.set(key, layout);
    return { layout, labelSets: [...indexes.keys()], details };
  }

  #connectionOf(link: object): Connection {
    const known = this.#connections.get(link);
    if (known !== undefined) return known;
    const connection: Connection = { checks: new Map(), chain: 0, requestedAt: Number.NEGATIVE_INFINITY };
    this.#connections.set(link, connection);
    return connection;
  }
}

function isSameLayout(one: Layout, other: Layout): boolean {
  return one.every(({ name, source, labelIndex }, index) => {
    const series = other[index];
    return series?.name === name && series.source === source && series.labelIndex === labelIndex;
  });
}

function readingsOf({ layout, labelSets }: KnownCheck, update: ReportUpdate["checks"][number]): Reading[] {
  const { values } = update;
  const timeAt = timeDecoder(update.times, update.observedAt);
  return layout.map(({ name, source, labelIndex }, index) => {
    const labels = labelSets[labelIndex] ?? {};
    const observedAt = timeAt(index);
    const value = values[index] ?? "unknown";
    return typeof value === "number"
      ? { name, labels, source, observedAt, value }
      : { name, labels, source, observedAt, value: null, absence: value };
  });
}
