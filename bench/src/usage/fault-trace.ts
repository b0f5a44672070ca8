import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createFault, type FaultKind } from "@ringrift/protocol";
import type { ReliabilityFigures } from "@ringrift/protocol/internal";
import { compact, reliabilityReport, sampleNodes, UsageRecorder, UsageStore } from "@ringrift/usage/internal";
import { reportedNode } from "@ringrift/usage/test-kit";
import { type Figure, median } from "../figure.ts";

interface TraceEvent {
  readonly node_id: string;
  /** In days. */
  readonly event_time: number;
  readonly event_type: "fault_start" | "fault_end";
  readonly fault_type: { readonly Class: string };
}

interface Outage {
  readonly node: string;
  readonly kind: FaultKind;
  readonly from: number;
  readonly to: number;
}

const day = 86_400;
const start = 20_000 * day;
const end = start + 350 * day;
const nodeCount = 400;
/** The leader's sampling interval for 400 nodes. */
const intervalSeconds = 40;
/** Any other class takes the node down. */
const kinds: Readonly<Record<string, FaultKind>> = {
  GPU: "gpu_lost",
  NIC: "port_down",
  "Parameter Plane Cable": "port_down",
};

/** Replays `fault_trace.json` of InfiniteHBD-Trace, and compares the report with the trace itself. */
export async function replayTrace(path: string, directory: string): Promise<Figure[]> {
  const outages = outagesOf(JSON.parse(readFileSync(path, "utf8")));
  const store = new UsageStore({ path: join(directory, "trace.db"), onReplaced: console.error });
  await record(store, outages);
  const query = { from: start, to: end, now: end, limit: 100, price: null, hasNode: () => true };
  const { current } = await reliabilityReport(store, { ...query, currentProfile: () => null });
  await store.close();
  const durations = outages.map(({ from, to }) => to - from);
  const downSeconds = durations.reduce((sum, seconds) => sum + seconds);
  const brief = durations.filter((seconds) => seconds < intervalSeconds).length;
  // Whether a shorter outage is sampled is chance.
  const seen = outages
    .filter(({ from, to }) => sampleAfter(from) < sampleAfter(to))
    .map(({ from, to }) => to - from);
  const figure = (
    name: string,
    unit: string,
    key: keyof ReliabilityFigures,
    truth: number,
    scale: number = 1,
  ): Figure => ({
    name: `trace_${name}`,
    unit,
    value: Number(current?.[key]) * scale,
    note: `trace: ${+(truth * scale).toFixed(4)}`,
  });
  console.error(
    `The trace has ${outages.length} outages, of which ${brief} are shorter than a sampling interval.`,
  );
  return [
    figure("faults", "faults", "faults", seen.length),
    figure("returns", "returns", "returns", seen.length),
    figure("median_return_s", "s", "medianReturnSeconds", median(seen)),
    figure("mean_return_s", "s", "meanReturnSeconds", downSeconds / seen.length),
    figure("availability", "%", "availability", 1 - downSeconds / (nodeCount * (end - start)), 100),
  ];
}

/** Overlapping faults of a node are one outage. */
function outagesOf(events: readonly TraceEvent[]): Outage[] {
  return [...Map.groupBy(events, (event) => event.node_id)].flatMap(([node, own]) => {
    const outages: Outage[] = [];
    let [open, first] = [0, own[0] as TraceEvent];
    for (const event of own) {
      if (open === 0) first = event;
      open += event.event_type === "fault_start" ? 1 : -1;
      const [from, to] = [start + first.event_time * day, start + event.event_time * day];
      if (open === 0) outages.push({ node, kind: kinds[first.fault_type.Class] ?? "node_down", from, to });
    }
    return outages;
  });
}

function sampleAfter(time: number): number {
  return Math.ceil(time / intervalSeconds) * intervalSeconds;
}

/** Skips the samples between two changes, which are all equal. */
async function record(store: UsageStore, outages: readonly Outage[]): Promise<void> {
  const faulty = [...new Set(outages.map(({ node }) => node))];
  const ids = Array.from({ length: nodeCount }, (_, index) => faulty[index] ?? `spare-${index}`);
  const changes = outages.flatMap(({ from, to }) => [from, to].map(sampleAfter));
  const days = Array.from({ length: (end - start) / day + 1 }, (_, index) => start + index * day);
  const times = new Set([...days, ...changes, ...changes.map((at) => at - intervalSeconds)]);
  const recorder = new UsageRecorder(store);
  for (const at of [...times].sort((a, b) => a - b)) {
    const open = new Map(
      outages.filter(({ from, to }) => from <= at && at < to).map((each) => [each.node, each]),
    );
    const nodes = sampleNodes({
      nodes: ids.map((id) => nodeAt(id, at, open.get(id)?.kind)),
      allocations: new Map(),
      drains: Array.from(open.keys(), (node) => ({ node })).filter(
        ({ node }) => open.get(node)?.kind !== "node_down",
      ),
      now: at,
      wall: at,
    });
    await recorder.addSample({ at, maxGapSeconds: day, nodes, schedulerProblem: null });
    if (at % day !== 0) continue;
    await recorder.flush();
    await compact(store, at);
  }
}

function nodeAt(id: string, now: number, kind: FaultKind | undefined): ReturnType<typeof reportedNode> {
  const node = reportedNode(id, now);
  if (kind === undefined) return node;
  const faults = [
    { ...createFault(kind, "node", "from the trace"), severity: "critical", ageSeconds: 0 } as const,
  ];
  return { ...node, status: "unhealthy", faults, ...(kind === "node_down" && { link: "down", gpus: null }) };
}
