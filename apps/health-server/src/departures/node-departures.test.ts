import { setImmediate } from "node:timers/promises";
import { createHost } from "@ringrift/api/test-kit";
import { member, start } from "@ringrift/cluster-state/test-kit";
import type { MeshEvent } from "@ringrift/mesh";
import { createFault } from "@ringrift/protocol";
import { noRecovery } from "@ringrift/protocol/internal";
import { expect, it, vi } from "vitest";
import { leadWith } from "../leader/leadership.test.kit.ts";
import { createTestRunner } from "../tasks/task-runner.test.kit.ts";
import { NodeDepartures } from "./node-departures.ts";

it("forgets an ephemeral node after a clean shutdown, unless a repair is rebooting it or it awaits an inspection", () => {
  const nodes = ["rebooting", "held", "taken-over", "drained", "terminated"];
  const host = createHost({ members: nodes.map((id) => member(id)) });
  const forgotten = new Set<string>();
  const departures = new NodeDepartures({
    mesh: {
      onEvent: () => () => undefined,
      forgetNodes: async (departed) => {
        for (const id of departed.keys()) forgotten.add(id);
      },
    },
    file: { load: () => null, save: () => undefined },
    forgetOfflineSeconds: null,
    nowSeconds: host.overview.wallSeconds,
    warn: (text) => expect.fail(text),
  });
  const tasks = createTestRunner();
  leadWith(tasks, { expiry: (_, task) => ({ tick: () => departures.forgetExpired(host.overview, task) }) });
  const faults = [{ ...createFault("hardware_error", "node", "memory error"), ageSeconds: 100 }];
  for (const second of [0, 1000]) {
    host.at(second);
    for (const id of nodes)
      host.report(id, {
        ephemeral: true,
        bootId: "1",
        faults: id === "rebooting" || id === "drained" ? [] : faults,
      });
  }
  host.at(1000);
  const drain = {
    scheduler: "slurm",
    alert: "2",
    by: "",
    reason: "",
    since: start,
    jobs: 0,
    jobIds: [],
  } as const;
  const drains = ["held", "taken-over", "drained"].map((node) => ({ ...drain, node }));
  const steps = [{ step: "reboot", state: "running", at: start, detail: "" }] as const;
  const repair = { node: "rebooting", alert: "1", kind: "gpu_lost", state: "running", steps } as const;
  host.overview.setRecovery({ ...noRecovery, drains, repairs: [repair] }, []);
  host.report("taken-over", { ephemeral: true, bootId: "2", faults: [] });
  for (const second of [1001, 1002]) host.at(second);
  const manual = drains.map((each) => (each.node === "taken-over" ? { ...each, alert: null } : each));
  host.overview.setRecovery({ ...host.overview.recovery(), drains: manual }, []);
  for (const lastSeenSeconds of [1, 30, 2400]) {
    host.mesh.members = nodes.map((id) => member(id, { link: "left", lastSeenSeconds }));
    host.at(1002 + lastSeenSeconds);
    tasks.tick();
  }
  expect([...forgotten]).toEqual(["drained", "terminated"]);
});

/** A leader whose only node has disconnected, and whose scheduler has not responded to the query yet. */
async function duringQuery() {
  const host = createHost({ members: [member("a")] });
  const onEvent = vi.fn<(listener: (event: MeshEvent) => void) => () => void>();
  const forgetNodes = vi.fn(async () => undefined);
  const response = Promise.withResolvers<ReadonlyMap<string, "deleted">>();
  const departures = new NodeDepartures({
    mesh: { onEvent, forgetNodes },
    file: { load: () => null, save: () => undefined },
    forgetOfflineSeconds: null,
    nowSeconds: host.overview.wallSeconds,
    warn: (text) => expect.fail(text),
  });
  const tasks = createTestRunner();
  const slurm = { scheduler: "slurm", nodeNames: async () => ["a"], presence: () => response.promise };
  departures.addTasks(tasks, host.overview, { allSchedulers: [slurm as never] });
  const elect = leadWith(tasks, {
    queries: (term, task) => departures.startQueries(host.overview, "slurm", term, task),
  });
  const down = member("a", { link: "down", lastSeenSeconds: 5 });
  for (const second of [0, 10]) {
    host.at(second);
    tasks.tick();
    await setImmediate();
    host.mesh.members = [down];
  }
  onEvent.mock.calls[0]?.[0]({ type: "member", member: down, previous: "alive" });
  return { host, departures, elect, response, forgetNodes };
}

it.each([true, false])("forgets a deleted node only within the query's term: %s", async (isSameTerm) => {
  const { elect, response, forgetNodes } = await duringQuery();
  if (!isSameTerm) elect(true);
  response.resolve(new Map([["a", "deleted"]]));
  await setImmediate();
  expect(forgetNodes).toHaveBeenCalledTimes(Number(isSameTerm));
});

it("keeps a node suspect for at most 8 s while the scheduler does not respond", async () => {
  const { host, departures } = await duringQuery();
  const links = [18, 19].map((second) => {
    host.at(second);
    return departures.holdAll(host.mesh).members[0]?.link;
  });
  expect(links).toEqual(["suspect", "down"]);
});
