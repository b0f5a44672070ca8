import type { LiveNodes, LiveSummary, NodeHealth } from "@ringrift/protocol";
import { node as nodeHealth } from "@ringrift/protocol/test-kit";
import { expect, it } from "vitest";
import { LiveFeed } from "./live-feed.ts";

const summary = (title: string): LiveSummary => ({ headline: { severity: "ok", title } }) as LiveSummary;
const busy = (id: string, utilizationRatio: number): NodeHealth =>
  nodeHealth({
    id,
    gpus: [
      {
        index: 0,
        uuid: "u",
        busId: "b",
        name: "NVIDIA H100",
        state: "healthy",
        reason: "",
        utilizationRatio,
        memoryUsedBytes: 1,
        memoryTotalBytes: 2,
        temperatureCelsius: 50.4,
        powerWatts: null,
      },
    ],
  });

/** What a reader that has `id` gets: event names with their data. */
function news(feed: LiveFeed, id?: string): Record<string, LiveNodes & LiveSummary> {
  const events = feed.since(id).matchAll(/^event: (\w+)\ndata: (.*)\n\n/gm);
  return Object.fromEntries([...events].map(([, name, data = ""]) => [name, JSON.parse(data)]));
}

it("gives a new reader all, and then only what changed", () => {
  const feed = new LiveFeed("1");
  feed.takeSummary(summary("one"));
  const calm = busy("b", 0.1);
  feed.takeNodes([busy("a", 0.5), calm]);
  expect(news(feed)).toMatchObject({
    summary: summary("one"),
    nodes: { all: true, nodes: [{ id: "a", gpus: [[50, 50, 50, null, "ok"]] }, { id: "b" }] },
  });
  const { id } = feed;
  expect(feed.since(id)).toBe("");
  feed.takeNodes([busy("a", 0.7), calm]);
  expect(news(feed, id)).toEqual({ nodes: { all: false, nodes: [expect.objectContaining({ id: "a" })] } });
});

it("does not tell of a report that changes nothing on the map", () => {
  const feed = new LiveFeed("1");
  feed.takeNodes([busy("a", 0.501)]);
  const { id } = feed;
  feed.takeNodes([busy("a", 0.502)]);
  expect([feed.id, feed.since(id)]).toEqual([id, ""]);
});

it("tells of each thing that the map shows, when it changes, and of a summary only then", () => {
  const feed = new LiveFeed("1");
  const node = busy("a", 0.5);
  const fault = {
    kind: "disk_full",
    subject: "mount:/",
    severity: "warning",
    summary: "full",
    action: "",
    ageSeconds: 0,
  } as const;
  feed.takeNodes([node]);
  const changes: Partial<NodeHealth>[] = [
    { faults: [fault] },
    { faults: [{ ...fault, severity: "critical" }] },
    { faults: [{ ...fault, summary: "fuller" }] },
    { state: "evicted" },
    { labels: { rack: "r1" } },
    { provider: "one" },
    { jobs: [] },
    { expectedGpus: 2 },
  ];
  let last = node;
  for (const change of changes) {
    const { id } = feed;
    last = { ...last, ...change };
    feed.takeNodes([last]);
    const isShown = !("jobs" in change);
    expect([change, feed.since(id) !== ""]).toEqual([change, isShown]);
  }
  feed.takeSummary(summary("one"));
  const { id } = feed;
  feed.takeSummary(summary("one"));
  expect(feed.since(id)).toBe("");
});

it("gives a slow reader everything since its last event, once", () => {
  const feed = new LiveFeed("1");
  feed.takeNodes([busy("a", 0), busy("b", 0)]);
  const { id } = feed;
  feed.takeNodes([busy("a", 0.1), busy("b", 0)]);
  feed.takeSummary(summary("one"));
  feed.takeSummary(summary("two"));
  feed.takeNodes([busy("a", 0.2), busy("b", 0.3)]);
  const got = news(feed, id);
  expect(got.summary?.headline.title).toBe("two");
  expect(got.nodes?.nodes.map((node) => [node.id, node.gpus?.[0]?.[0]])).toEqual([
    ["a", 20],
    ["b", 30],
  ]);
});

it("gives every node again where one is gone, and to readers of an earlier start", () => {
  const feed = new LiveFeed("2");
  feed.takeNodes([busy("a", 0), busy("b", 0)]);
  const { id } = feed;
  feed.takeNodes([busy("b", 0)]);
  expect(news(feed, id).nodes).toMatchObject({ all: true, nodes: [{ id: "b" }] });
  for (const other of ["1.2", "2.99", "nonsense", ""]) expect(news(feed, other).nodes?.all).toBe(true);
});
