import { member } from "@ringrift/cluster-state/test-kit";
import { createFault } from "@ringrift/protocol";
import { expect, it, onTestFinished } from "vitest";
import { ScriptedLeader } from "../../sim/scripted-leader.ts";

it("lists open faults, and states its period and what it omits", async () => {
  const leader = new ScriptedLeader();
  onTestFinished(() => leader.stop());
  await leader.start({ agents: () => [member("a")], mesh: {}, rules: "", schedulerAdapters: [] });
  const get = async (path: string): Promise<unknown> => (await leader.server.request("GET", path)).json();
  const { events, wallSeconds } = leader.overview;
  const since = wallSeconds() - 3600;
  const gpus = [{ busId: "b", index: 0, uuid: "GPU-1", serial: "S1", model: "H100" }];
  const record = (): unknown =>
    events.record({ name: "GPU_INVENTORY", data: { nodeId: "a", driver: "580", gpus } }, since, null);
  record();
  leader.report("a", { faults: [{ ...createFault("gpu_lost", "gpu:b", "GPU 0 is lost"), ageSeconds: 100 }] });
  leader.elect();
  await leader.step(1, () => undefined);
  expect(await get("/v1/nodes/a/faults")).toMatchObject({
    since,
    gpus: [{ serial: "S1", faults: [{ resolvedAt: null, driver: "580" }] }],
    truncated: false,
    incomplete: expect.stringContaining("usage database"),
  });
  expect(JSON.stringify(await get("/v1/events"))).not.toContain("GPU_INVENTORY");
  expect(await get("/v1/nodes/b/faults")).toMatchObject({ status: 404 });
  for (let count = 0; count < 2000; count += 1) record();
  expect(await get("/v1/nodes/a/faults")).toMatchObject({ truncated: true });
});
