import { execFileSync } from "node:child_process";
import { afterAll, expect, it, onTestFinished } from "vitest";
import { killLeftovers } from "../harness/cluster/program.ts";
import { output, startRepairCluster, until } from "../harness/recovery/repair-cluster.ts";

const node = "agent-1";

afterAll(killLeftovers);

it("drains a node, waits for its job, reboots it once, validates it and returns it to service", async () => {
  const cluster = await startRepairCluster({ servers: 1, agents: [{}], resumeTimeoutSeconds: 1800 });
  onTestFinished(cluster.stop);
  const { slurm, cli, timeline, reboots } = cluster;
  const job = await slurm.startJob("train");
  cluster.host(node).begin("lost", [5]);
  await until(() => timeline(node), /wait running/);
  expect(await cluster.stateOf(node)).toMatch(/^draining/);
  expect(await output(cli("validate", node), 3)).toContain(`Job ${job.id} is still running`);
  expect(reboots()).toBe("");

  await slurm.ask("scancel", job.id);
  await until(async () => (await cluster.firedKinds(node)).join(), /gpu_lost/);
  expect(await output(cli("status"), 0)).toContain("No manual drain or reboot is needed");
  await until(reboots, /slurm/);
  await until(() => timeline(node), /reboot running/);
  await cluster.agent(node).program.kill("SIGKILL");
  await cluster.boot(node);

  await until(() => timeline(node), /evidence done.*\nreboot done.*\nvalidate done.*\nundrain done/);
  expect(await cluster.stateOf(node)).toMatch(/^idle/);
  expect(reboots()).toBe("slurm\n");
  expect(cluster.host(node).testCalls()).toHaveLength(2);
  expect(await cluster.firedKinds(node)).toEqual(["gpu_lost"]);
  const evidence = (await cluster.detail(node)).node.maintenance?.evidence?.detail ?? "";
  expect(execFileSync("tar", ["-xzOf", evidence], { encoding: "utf8", maxBuffer: 1e8 })).toContain(
    "fallen off the bus",
  );
});
