import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { member } from "@ringrift/cluster-state/test-kit";
import type { MemberView } from "@ringrift/mesh";
import type { WorkScheduler } from "@ringrift/recovery";
import { expect, it, onTestFinished } from "vitest";
import { now, ScriptedLeader } from "../../sim/index.ts";

function heapBytes(): number {
  setFlagsFromString("--expose-gc");
  runInNewContext("gc")();
  return process.memoryUsage().heapUsed;
}

it("20,000 planned departures beside 100 live nodes raise no alert, cost no points and free their memory", async () => {
  const members = new Map<string, MemberView>();
  const scores = new Set<number | null>();
  const scheduler: Partial<WorkScheduler> = {
    scheduler: "kubernetes",
    access: async () => null,
    drains: async () => [],
    nodeNames: async () => [...members.keys()].filter((id) => id.startsWith("scaled")),
    presence: async (names) => new Map(names.slice(0, 100).map((name) => [name, "leaving"])),
  };
  const leader = new ScriptedLeader();
  onTestFinished(() => leader.stop());
  await leader.start({
    rules: "",
    schedulerAdapters: [scheduler as WorkScheduler],
    agents: () => members.values(),
    mesh: {
      publishView: ({ score }) => void scores.add(score.score),
      forgetNodes: async (nodes) => {
        for (const id of nodes.keys()) members.delete(id);
        leader.overview.nodeTable.remove([...nodes.keys()], { origin: "", number: now() }, nodes);
      },
    },
  });
  const events = new Map<string, number>();
  leader.overview.events.onRecorded(({ name }) => events.set(name, (events.get(name) ?? 0) + 1));
  const named = (prefix: string, length: number): string[] =>
    Array.from({ length }, (_, index) => `${prefix}-${index}`);
  function setLinks(ids: readonly string[], link: MemberView["link"]): void {
    for (const id of ids) members.set(id, member(id, { link, lastSeenSeconds: link === "alive" ? 0 : null }));
  }
  const advance = (seconds: number): Promise<void> =>
    leader.step(seconds, () => {
      for (const { id, link } of members.values())
        if (link === "alive") leader.report(id, { ephemeral: id.startsWith("spot") });
    });

  setLinks(named("live", 100), "alive");
  await advance(1);
  leader.elect();
  await advance(1);
  const before = heapBytes();
  for (let wave = 0; wave < 50; wave += 1) {
    const [scaled, spot] = [named(`scaled-${wave}`, 200), named(`spot-${wave}`, 200)];
    setLinks([...scaled, ...spot], "alive");
    await advance(3600);
    setLinks(scaled, "suspect");
    setLinks(spot, "left");
    await advance(3);
    setLinks(
      scaled.filter((id) => members.has(id)),
      "down",
    );
    await advance(30);
  }
  await advance(3600);
  const growthMb = (heapBytes() - before) / 1e6;
  console.log(`heap growth: ${growthMb.toFixed(1)} MB`);
  expect(events.get("NODE_FORGOTTEN")).toBe(20_000);
  expect(events.get("ALERT_FIRING")).toBeUndefined();
  expect([...scores]).toEqual([100]);
  expect(leader.overview.toSave().nodes).toHaveLength(100);
  expect(growthMb).toBeLessThanOrEqual(20);
});
