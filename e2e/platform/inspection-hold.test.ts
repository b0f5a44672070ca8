import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, expect, it, onTestFinished } from "vitest";
import { killLeftovers } from "../harness/cluster/program.ts";
import { output, startRepairCluster, until } from "../harness/recovery/repair-cluster.ts";

const node = "agent-1";

afterAll(killLeftovers);

it("waits for a silence, holds a node whose memory error the reboot hid, and records a later crash", async () => {
  const cluster = await startRepairCluster({ servers: 1, agents: [{}], resumeTimeoutSeconds: 1800 });
  onTestFinished(cluster.stop);
  const { timeline, reboots } = cluster;
  const run = async (...args: string[]): Promise<string> =>
    (await output(cluster.cli(...args), 0)).replaceAll(/\s+/g, " ");
  const fired = async (): Promise<string> => (await cluster.firedKinds(node)).toSorted().join();
  await run("silence", "--node", node, "--for", "1h");
  cluster.host(node).log("Memory failure: 0x10a2f3: recovery action for dirty LRU page: Recovered");
  cluster.host(node).begin("lost", [5]);
  await until(() => timeline(node), /reboot waiting: Silence/);
  expect(await run("node", node)).toContain("Have the hardware inspected");
  expect(reboots()).toBe("");

  await run("unsilence", /Silence (\w+)/.exec(await timeline(node))?.[1] ?? "");
  await until(() => timeline(node), /reboot running/);
  await until(reboots, /slurm/);
  await cluster.agent(node).program.kill("SIGKILL");
  await cluster.boot(node);
  await until(fired, /inspection_required/);
  await run("validate", node);
  expect(await run("node", node)).toContain(`ringrift undrain ${node}`);
  expect(await cluster.stateOf(node)).toMatch(/^drained/);
  expect(await fired()).toBe("gpu_lost,hardware_error,inspection_required");

  await run("undrain", node);
  await until(() => run("alerts", "--since", "1h"), /\(removed\)\. A reboot only cleared the evidence/);
  expect(await run("alerts", "--since", "1h")).toContain("(Xid 79) (repaired)");
  expect(await run("events")).not.toContain("Unexpected reboot");

  await cluster.agent(node).program.kill("SIGKILL");
  cluster.host(node).reboot();
  cluster.agent(node).start();
  await until(() => run("events"), /Unexpected reboot/);
  expect(reboots()).toBe("slurm\n");
});

it("warns before the undrain of a manually drained node whose memory error a reboot hid", async () => {
  const cluster = await startRepairCluster({ servers: 1, agents: [{}], resumeTimeoutSeconds: 1800 });
  onTestFinished(cluster.stop);
  const run = (...args: string[]): Promise<string> => output(cluster.cli(...args), 0);
  await run("drain", node, "--reason", "firmware");
  cluster.host(node).log("Memory failure: 0x10a2f3: recovery action for dirty LRU page: Recovered");
  await until(async () => (await cluster.firedKinds(node)).join(), /hardware_error/);

  await cluster.agent(node).program.kill("SIGKILL");
  cluster.host(node).reboot();
  cluster.agent(node).start();
  await until(() => run("alerts", "--since", "1h"), /\(removed\)/);
  // A new drain has a later time than the alert's resolution.
  await run("undrain", node);
  await sleep(2000);
  await run("drain", node, "--reason", "cabling");
  expect(await run("undrain", node)).toMatch(
    /warning: agent-1 had a fault that needs an inspection.*0x10a2f3/,
  );
});
