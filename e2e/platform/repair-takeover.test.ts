import { afterAll, beforeAll, expect, it } from "vitest";
import { openPage, startBrowser } from "../harness/browser/browser.ts";
import { agreedLeader } from "../harness/cluster/agreement.ts";
import { killLeftovers } from "../harness/cluster/program.ts";
import { output, type RepairCluster, startRepairCluster, until } from "../harness/recovery/repair-cluster.ts";

let cluster: RepairCluster;

beforeAll(async () => {
  // Slurm drops the drain when this timeout expires.
  cluster = await startRepairCluster({ servers: 3, agents: [{}, {}], resumeTimeoutSeconds: 15 });
});
afterAll(() => cluster?.stop() ?? killLeftovers());

it("the dashboard of a follower takes over a drain that waits for a job", async () => {
  const { slurm, servers, timeline, stateOf } = cluster;
  const job = await slurm.startJob("train", "sleep 1000", "agent-2");
  await output(cluster.cli("repair", "agent-2"), 0);
  await until(() => timeline("agent-2"), /wait running/);
  const { id } = await agreedLeader(servers, servers);
  await using browser = await startBrowser();
  const { page } = await openPage(
    browser,
    `${servers.find((server) => server.id !== id)?.url}/#/nodes/agent-2`,
  );
  await page.getByRole("button", { name: "Take over drain…" }).click();
  const dialog = page.getByRole("dialog");
  await dialog.getByLabel("Reason").fill("hold for vendor");
  await dialog.getByRole("button", { name: "Drain", exact: true }).click();
  await dialog.getByText(/^Repair canceled\. Drained .*hold for vendor/).waitFor();
  await slurm.ask("scancel", job.id);
  await until(() => timeline("agent-2"), /wait skipped/);
  await until(() => stateOf("agent-2"), /^drained\|hold for vendor/);

  await dialog.getByRole("button", { name: "Done" }).click();
  await page.getByRole("button", { name: "Repair…", exact: true }).click();
  await dialog.getByRole("button", { name: "Repair", exact: true }).click();
  await dialog.getByText(/is held .*hold for vendor/).waitFor();
  await dialog.getByRole("button", { name: "Override hold and reboot" }).click();
  await page.getByRole("button", { name: "Cancel repair…" }).waitFor();
  await output(cluster.cli("repair", "--cancel", "agent-2"), 0);
});

it("a drain during an automatic repair's reboot outlasts Slurm's timeout and the boot", async () => {
  const { timeline, stateOf, reboots } = cluster;
  cluster.host("agent-1").begin("lost", [5]);
  await until(() => timeline("agent-1"), /reboot running/);
  await until(reboots, /slurm/);
  const text = await output(cluster.cli("drain", "agent-1", "--reason", "hold for vendor"), 0);
  expect(text).toMatch(/Repair canceled.*already requested a reboot/s);
  await cluster.agent("agent-1").program.kill("SIGTERM");
  await until(() => stateOf("agent-1"), /^drained.*hold for vendor : reboot timed out/);
  await cluster.boot("agent-1");
  await until(async () => (await cluster.detail("agent-1")).node.state, /^healthy/);
  expect(await stateOf("agent-1")).toMatch(/^drained.*hold for vendor/);
  expect(await timeline("agent-1")).toMatch(/reboot skipped/);
  expect([reboots(), cluster.host("agent-1").testCalls()]).toEqual(["slurm\n", []]);
});
