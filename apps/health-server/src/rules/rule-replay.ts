import { eventSpans, replayAlerts, type Span } from "@ringrift/alerts/internal";
import type { EventLog, NodeSeriesName, SqliteStore } from "@ringrift/history";
import type { AlertRow, ListedEvent } from "@ringrift/protocol";
import { alertDelaySeconds, type RuleTest, type RuleTestNode } from "@ringrift/protocol/internal";
import type { AlertRule, EventCondition, LabeledNode, ReadingCondition } from "@ringrift/rules/internal";
import { matchesScope } from "@ringrift/rules/internal";
import { readResolvedAlerts } from "../alerts/resolved-alerts.ts";
import { prometheusQuery } from "./prometheus-query.ts";
import { describeRule, type TestedRule } from "./tested-rule.ts";

export interface ReplayParts {
  readonly store: Pick<SqliteStore, "runs">;
  readonly events: Pick<EventLog, "query" | "coverage">;
  /** The open alerts; null while this server does not know them. */
  readonly alerts: () => readonly AlertRow[] | null;
  readonly nodes: () => readonly LabeledNode[];
}

type Found = Pick<RuleTest, "note" | "prometheus"> & {
  readonly from: number;
  /** By node; null where the history does not have it. */
  readonly alerts: ReadonlyMap<string | null, readonly Span[]> | null;
};

const eventsPerPage = 1000;
const mostPages = 50;
const mostNodes = 1000;
/** The history keeps the readings of nodes for so long. */
const keptSeconds = 7 * 86_400;

/** What a rule would have done from a time until now. @throws HistoryError */
export async function replayRule(
  parts: ReplayParts,
  tested: TestedRule,
  { from, to }: Span,
): Promise<RuleTest> {
  const found = await find(parts, tested, { from, to });
  const nodes = [...(found.alerts ?? [])].flatMap(([node, alerts]): RuleTestNode[] => {
    const last = alerts.at(-1);
    const seconds = alerts.reduce((sum, alert) => sum + Math.min(alert.to, to) - alert.from, 0);
    return last === undefined
      ? []
      : [{ node, alerts: alerts.length, seconds: Math.round(seconds), lastAt: last.from }];
  });
  const total = (value: (node: RuleTestNode) => number): number | null =>
    found.alerts === null ? null : nodes.reduce((sum, node) => sum + value(node), 0);
  return {
    schema: "ringrift.rule-test/1",
    rule: describeRule(tested),
    from: found.from,
    to,
    alerts: total(({ alerts }) => alerts),
    seconds: total(({ seconds }) => seconds),
    nodeCount: total(() => 1),
    nodes: nodes.sort((a, b) => b.alerts - a.alerts || b.seconds - a.seconds).slice(0, mostNodes),
    prometheus: found.prometheus,
    note: `${found.note} ${parts.events.coverage.incomplete(found.from) ?? ""}`.trim(),
  };
}

async function find(parts: ReplayParts, tested: TestedRule, time: Span): Promise<Found> {
  if ("kind" in tested) return await findAlerts(parts, tested.kind, time);
  const { rule } = tested;
  const { condition } = rule;
  return condition.type === "event"
    ? await findEvents(parts, { ...rule, condition }, time)
    : await findReadings(parts, { ...rule, condition }, time);
}

/** The alerts that there were. */
async function findAlerts({ events, alerts }: ReplayParts, kind: string, { from, to }: Span): Promise<Found> {
  const open = (alerts() ?? []).filter(({ state }) => state === "firing");
  const past = await readResolvedAlerts(events, from, { kind });
  const rows = [...past.rows, ...open].filter((row) => row.kind === kind);
  const spans = rows.map((row) => ({
    node: row.node,
    from: Math.max(from, row.since),
    to: row.resolvedAt ?? to,
  }));
  const sorted = spans.sort((a, b) => a.from - b.from);
  const note = past.truncated
    ? `Based on the latest ${past.rows.length} recorded alerts only.`
    : "Based on recorded alerts.";
  return { from, alerts: Map.groupBy(sorted, ({ node }) => node), prometheus: null, note };
}

async function findEvents(
  { events, nodes }: ReplayParts,
  rule: AlertRule<EventCondition>,
  { from, to }: Span,
): Promise<Found> {
  const { condition } = rule;
  const all: ListedEvent[] = [];
  const first = from - condition.withinSeconds;
  let after = 0;
  let isComplete = false;
  for (let page = 0; page < mostPages && !isComplete; page += 1) {
    const found = await events.query({
      names: [condition.event],
      since: first,
      until: to,
      after,
      limit: eventsPerPage,
    });
    all.push(...found);
    after = found.at(-1)?.seq ?? after;
    isComplete = found.length < eventsPerPage;
  }
  const spans = new Map<string, readonly Span[]>();
  for (const [node, own] of Map.groupBy(all, ({ data }) => String(data.nodeId))) {
    const times = own.map(({ time }) => time);
    const current = eventSpans(times, condition).filter((span) => span.from >= from);
    spans.set(node, current);
  }
  const note = isComplete ? "" : `Only the first ${all.length} matching events were evaluated.`;
  return { from, alerts: alertsOf(spans, rule, 0, nodes()), prometheus: null, note };
}

async function findReadings(
  { store, nodes }: ReplayParts,
  rule: AlertRule<ReadingCondition>,
  time: Span,
): Promise<Found> {
  const { condition, severity } = rule;
  const delay = condition.forSeconds ?? alertDelaySeconds({ kind: "custom:test", severity }) ?? 0;
  const kept = seriesOf(condition);
  if (kept === null) {
    const note = "This metric is not stored in the history.";
    const prometheus = prometheusQuery(condition, delay, time.to - time.from);
    return { from: time.from, alerts: null, prometheus, note };
  }
  const { comparison, limit } = condition;
  const first = Math.max(time.from, time.to - keptSeconds);
  const { from, runs } = await store.runs({ name: kept.series, comparison, limit, from: first, to: time.to });
  const spans = Map.groupBy(runs, ({ node }) => node);
  const isShort = from > first;
  const note = isShort ? `${kept.note} Results are partial because the query timed out.` : kept.note;
  return { from, alerts: alertsOf(spans, rule, delay, nodes()), prometheus: null, note };
}

/** The curve of the history that says the same as the reading; null for none. */
function seriesOf({
  reading,
  comparison,
  labels,
}: ReadingCondition): { readonly series: NodeSeriesName; readonly note: string } | null {
  if (Object.keys(labels).length > 0) return null;
  if (reading === "cpu_utilization_ratio")
    return { series: "cpuUse", note: "Evaluated on 1-minute averages." };
  // Of the GPUs of a node, only the hottest is kept.
  return reading === "gpu_temperature_celsius" && comparison.startsWith(">")
    ? { series: "gpuTemperature", note: "Evaluated on 1-minute averages of each node's hottest GPU." }
    : null;
}

function alertsOf(
  spans: ReadonlyMap<string, readonly Span[]>,
  rule: AlertRule,
  delaySeconds: number,
  nodes: readonly LabeledNode[],
): ReadonlyMap<string, readonly Span[]> {
  const known = new Map(nodes.map((node) => [node.id, node]));
  const wanted = [...spans].filter(([id]) =>
    matchesScope(rule, known.get(id) ?? { id, labels: {}, provider: null, version: "" }),
  );
  return new Map(wanted.map(([id, present]) => [id, replayAlerts(present, delaySeconds)]));
}
