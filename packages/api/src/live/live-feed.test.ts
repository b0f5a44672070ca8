import type { LiveSummary, NodeHealth } from "@ringrift/protocol";
import type { LiveNodes } from "@ringrift/protocol/internal";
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

/** The events sent to a client whose last event is `id`, by name. */
function updates(feed: LiveFeed, id?: string): Record<string, LiveNodes & LiveSummary> {
  const events = feed.since(id).matchAll(/^event: (\w+)\ndata: (.*)\n\n/gm);
  return Object.fromEntries([...events].map(([, name, data = ""]) => [name, JSON.parse(data)]));
}

it("sends a new client everything, then only changes", () => {
  const feed = new LiveFeed("1");
  feed.update("summary", summary("one"));
  const calm = busy("b", 0.1);
  Array.from(feed.updateNodes([busy("a", 0.5), calm]));
  expect(updates(feed)).toMatchObject({
    summary: summary("one"),
    nodes: { all: true, nodes: [{ id: "a", gpus: [[50, 50, 50, null, "ok"]] }, { id: "b" }] },
  });
  const { id } = feed;
  expect(feed.since(id)).toBe("");
  Array.from(feed.updateNodes([busy("a", 0.7), calm]));
  expect(updates(feed, id)).toEqual({ nodes: { all: false, nodes: [expect.objectContaining({ id: "a" })] } });
});

it("sends no update for a report that changes nothing on the map", () => {
  const feed = new LiveFeed("1");
  Array.from(feed.updateNodes([busy("a", 0.501)]));
  const { id } = feed;
  Array.from(feed.updateNodes([busy("a", 0.502)]));
  expect([feed.id, feed.since(id)]).toEqual([id, ""]);
});

it("sends an update when any field on the map changes, and the summary only when it changes", () => {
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
  Array.from(feed.updateNodes([node]));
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
    Array.from(feed.updateNodes([last]));
    const isShown = !("jobs" in change);
    expect([change, feed.since(id) !== ""]).toEqual([change, isShown]);
  }
  feed.update("summary", summary("one"));
  const { id } = feed;
  feed.update("summary", summary("one"));
  expect(feed.since(id)).toBe("");
});

it("sends a slow client everything since its last event, once", () => {
  const feed = new LiveFeed("1");
  Array.from(feed.updateNodes([busy("a", 0), busy("b", 0)]));
  const { id } = feed;
  Array.from(feed.updateNodes([busy("a", 0.1), busy("b", 0)]));
  feed.update("summary", summary("one"));
  feed.update("summary", summary("two"));
  Array.from(feed.updateNodes([busy("a", 0.2), busy("b", 0.3)]));
  const got = updates(feed, id);
  expect(got.summary?.headline.title).toBe("two");
  expect(got.nodes?.nodes.map((node) => [node.id, node.gpus?.[0]?.[0]])).toEqual([
    ["a", 20],
    ["b", 30],
  ]);
});

it("resends all nodes after a removal, and to clients of a previous server run", () => {
  const feed = new LiveFeed("2");
  Array.from(feed.updateNodes([busy("a", 0), busy("b", 0)]));
  const { id } = feed;
  Array.from(feed.updateNodes([busy("b", 0)]));
  expect(updates(feed, id).nodes).toMatchObject({ all: true, nodes: [{ id: "b" }] });
  for (const other of ["1.2", "2.99", "nonsense", ""]) expect(updates(feed, other).nodes?.all).toBe(true);
});
