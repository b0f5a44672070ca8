import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as client from "@ringrift/kubernetes-client";
import { expect, it, onTestFinished, vi } from "vitest";
import { uncached } from "./adapter.ts";
import { type ConnectionOptions, SchedulerConnection } from "./connection.ts";
import { ApiServer } from "./kubernetes/api-server.test.kit.ts";
import { Controller } from "./slurm/controller.test.kit.ts";

const connect = (options: Partial<ConnectionOptions>): SchedulerConnection =>
  new SchedulerConnection({
    ...uncached,
    env: { KUBECONFIG: "/nowhere" },
    readsAllocations: true,
    jobLabels: [],
    workerLabels: [],
    agentIds: () => ["N1.example"],
    agentJobs: async () => null,
    ...options,
  });

it("detects Slurm that appears after the start, once", async () => {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-slurm-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const connection = connect({ env: { PATH: directory, KUBECONFIG: "/nowhere" } });
  const detect = async (): Promise<string> => {
    await connection.detectSlurm();
    return connection.inventory.schedulers.map(({ scheduler }) => scheduler).join();
  };
  expect(await detect()).toBe("kubernetes");
  writeFileSync(join(directory, "scontrol"), "");
  expect([await detect(), await detect()]).toEqual(["slurm,kubernetes", "slurm,kubernetes"]);
});

it.each([
  [{}, 1],
  [{ SERVICE_ACCOUNT_CAN_CORDON: "true" }, 1],
  [{ SERVICE_ACCOUNT_CAN_CORDON: "false" }, 0],
  [{ SERVICE_ACCOUNT_CAN_CORDON: "false", KUBECONFIG: "/nowhere" }, 1],
])("a pod with %j reads Kubernetes, and drains in %d schedulers", (env, count) => {
  const spy = vi.spyOn(client, "hasKubernetes").mockReturnValue(true);
  const { inventory } = connect({ env });
  spy.mockRestore();
  expect([inventory.allSchedulers.length, inventory.schedulers.length]).toEqual([1, count]);
});

it("without allocations, still counts the jobs in a worker pod through its node's agent", async () => {
  const api = new ApiServer();
  api.nodes = [{ metadata: { name: "n1" }, spec: { unschedulable: true }, status: {}, cells: ["n1"] }];
  api.pods = [{ metadata: { name: "worker", labels: { app: "slurmd" } }, spec: { nodeName: "n1" } }];
  const agentJobs = vi.fn(async () => ["42"]);
  const connection = connect({ readsAllocations: false, workerLabels: ["app=slurmd"], agentJobs });
  expect([await connection.allocations(["N1.example"]), api.lists]).toEqual([
    { nodes: new Map(), problem: null },
    [],
  ]);
  expect((await connection.inventory.read("N1.example"))?.drain).toMatchObject({ jobs: 1, jobIds: ["42"] });
  expect(agentJobs).toHaveBeenCalledWith("N1.example");
});

it("reads a job only for an agent whose node is in the server's Slurm cluster", async () => {
  const controller = new Controller();
  controller.start(7);
  const connection = connect({ adapters: [controller.slurm], agentIds: () => ["N1.example", "other"] });
  const query = { job: "7", topic: "end" };
  expect(await connection.queryJob("N1.example", query)).toEqual(["RUNNING"]);
  expect(await connection.queryJob("other", query)).toBe("unavailable");
  expect(await connect({ adapters: [] }).queryJob("N1.example", query)).toBe("unavailable");
});
