import { createHost, member, start } from "@ringrift/overview/test-kit";
import { createFault, noRecovery } from "@ringrift/protocol";
import { expect, it } from "vitest";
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
    overview: () => host.overview,
    file: { load: () => null, save: () => undefined },
    forgetOfflineSeconds: null,
    nowSeconds: host.overview.wallSeconds,
    warn: (text) => expect.fail(text),
  });
  const tasks = createTestRunner();
  leadWith(tasks, { expiry: (_, task) => ({ tick: () => departures.forgetExpired(task) }) });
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
