import { member } from "@ringrift/cluster-state/test-kit";
import { deflateView, inflateView } from "@ringrift/mesh/internal";
import type { CheckReport, LeaderView } from "@ringrift/protocol";
import { nodeDetailSchema, type TopologyLabels } from "@ringrift/protocol/internal";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { ScriptedLeader } from "../../sim/scripted-leader.ts";

const uuid = "7b968a6d-c8aa-45e1-9e07-e1e51be99c31";
const topology = vi.fn<() => Promise<ReadonlyMap<string, TopologyLabels>>>();
const none = async (): Promise<null> => null;
const adapter = {
  scheduler: "kubernetes",
  access: none,
  look: none,
  drains: async () => [],
  drain: vi.fn(),
  undrain: vi.fn(),
  topology,
} as const;
let leader: ScriptedLeader;
let links: Record<string, "alive" | "down">;

const respond = (labels: Record<string, TopologyLabels>): unknown =>
  topology.mockResolvedValue(new Map(Object.entries(labels)));
const labelsOf = (id: string): unknown => leader.overview.node(id)?.labels;
const start = (view?: LeaderView | null): Promise<void> =>
  leader.start({
    agents: () => Object.entries(links).map(([id, link]) => member(id, { link })),
    mesh: {},
    rules: "",
    schedulerAdapters: [adapter],
    view,
  });

async function wait(seconds: number): Promise<void> {
  for (const step of [seconds, 1]) await leader.step(step, () => undefined);
}

beforeEach(async () => {
  leader = new ScriptedLeader();
  links = { a: "alive", b: "alive" };
  topology.mockReset();
  respond({ "A.example": { rack: "r1" }, b: { rack: "r1", zone: "z" } });
  await start();
  leader.report("a", {});
  leader.report("b", { labels: { rack: "mine" } });
  leader.elect();
  await wait(1);
});
afterEach(() => leader.stop());

it("adds discovered labels unless a manual one exists, and never saves them as manual", () => {
  expect(labelsOf("a")).toEqual({ rack: "r1" });
  expect(labelsOf("b")).toEqual({ rack: "mine", zone: "z" });
  expect(leader.overview.node("b")?.labelSources).toEqual({ zone: "kubernetes" });
  expect(leader.overview.toSave().nodes.map(({ labels }) => labels)).toEqual([undefined, { rack: "mine" }]);
  leader.report("b", {});
  expect(labelsOf("b")).toEqual({ rack: "r1", zone: "z" });
});

it("removes a label only after a successful query, and only from an online node", async () => {
  links.b = "down";
  topology.mockRejectedValue(new Error("timeout"));
  await wait(60);
  expect(labelsOf("a")).toEqual({ rack: "r1" });
  respond({});
  await wait(60);
  expect([labelsOf("a"), labelsOf("b")]).toEqual([{}, { rack: "mine", zone: "z" }]);
});

it("queries once a minute, sooner for a new node, and never as a follower", async () => {
  await wait(30);
  expect(topology).toHaveBeenCalledTimes(1);
  links.c = "alive";
  await wait(1);
  leader.elect("server-2");
  await wait(120);
  expect(topology).toHaveBeenCalledTimes(2);
});

it("a new server has all labels before it leads, also after a view without labels and without a scheduler", async () => {
  links.b = "down";
  await wait(1);
  const view = inflateView(
    (await deflateView(leader.overview.leaderView() as LeaderView)) as Buffer,
  ) as LeaderView;
  topology.mockRejectedValue(new Error("timeout"));
  await start(view);
  leader.emit({ type: "view", view: { ...view, topology: undefined } });
  expect(labelsOf("b")).toEqual({ rack: "mine", zone: "z" });
  expect(leader.overview.toSave().decided?.whole?.topology).toEqual(view.topology);
  leader.elect();
  await wait(1);
  expect(leader.overview.leaderView()?.topology).toEqual(view.topology);
});

it("keeps the NVLink domain of either source while the fabric is down, also after a reboot", async () => {
  const gpu = (details: object): CheckReport[] => [
    { check: "gpu", state: "healthy", reason: "", readings: [], details } as unknown as CheckReport,
  ];
  leader.report("a", { checks: gpu({ nvlinkDomain: uuid }) });
  respond({ b: { nvlink_domain: uuid } });
  await wait(60);
  leader.report("a", { startedAt: 5, checks: gpu({}) });
  respond({ b: {} });
  await wait(60);
  for (const id of ["a", "b"]) expect(labelsOf(id)).toMatchObject({ nvlink_domain: uuid });
});

it("stays within the label limits of released CLIs", async () => {
  leader.report("a", {
    labels: Object.fromEntries(Array.from({ length: 19 }, (_, index) => [`k${index}`, "v"])),
  });
  respond({ a: { zone: "z", rack: "r".repeat(63) } });
  await wait(60);
  const response = await leader.server.request("GET", "/v1/nodes/a");
  expect(nodeDetailSchema.parse(await response.json()).node.labelSources).toEqual({ rack: "kubernetes" });
});

it("drops the labels of a forgotten node", async () => {
  links = {};
  leader.overview.orchestrator.forget(["a", "b"]);
  await wait(1);
  expect(leader.overview.leaderView()?.topology).toEqual([]);
});

it("discards a response that arrives after its term", async () => {
  topology.mockImplementation(async () => {
    leader.elect("server-2");
    return new Map([["a", { rack: "outdated" }]]);
  });
  await wait(60);
  expect([topology.mock.calls.length, labelsOf("a")]).toEqual([2, { rack: "r1" }]);
});
