import { ScriptedLeader } from "@ringrift/health-server/test-kit";
import { expect, it, onTestFinished } from "vitest";
import { flappingNotifications } from "../harness/alerts/flapping-check.ts";
import { NotifyingCluster } from "../harness/alerts/notifying-cluster.ts";
import { RecordingReceivers, receiverRules } from "../harness/alerts/recording-receivers.ts";
import { quietMember } from "../harness/cluster/quiet-mesh.ts";

it("notifies that a fault has returned, and then no more while it flaps 20 times", async () => {
  const notifications = await flappingNotifications(120);
  expect(notifications.map(({ title }) => title)).toEqual(
    ["CRITICAL", "RESOLVED", "CRITICAL"].map((word) => expect.stringMatching(`^${word} gpu-1: GPU 5`)),
  );
});

it("sends one notification for 2,000 nodes that go down together, with their count and 5 names", async () => {
  const ids = Array.from({ length: 2000 }, (_, index) => `gpu-${index}`);
  let members = ids.map((id) => quietMember(id, "agent"));
  const [leader, receivers] = [new ScriptedLeader(), new RecordingReceivers()];
  onTestFinished(() => leader.stop().finally(receivers.close));
  await leader.start({ rules: receiverRules, schedulerAdapters: [], agents: () => members, mesh: {} });
  for (const id of ids) leader.report(id, {});
  leader.elect();
  await leader.step(2, () => undefined);
  members = ids.map((id) => quietMember(id, "agent", false));
  for (let step = 0; step < 10; step += 1) await leader.step(8, () => undefined);
  expect(receivers.notifications.map(({ title }) => title)).toEqual([
    expect.stringMatching(/^CRITICAL ringrift: 2000 nodes went down together/),
  ]);
  expect(receivers.notifications[0]?.text).toMatch(/Currently down: (gpu-\d+, ){4}gpu-\d+ and 1995 more/);
});

it("notifies once per server of an hour without a leader, and afterward of the faults in that hour", async () => {
  const receivers = new RecordingReceivers();
  const cluster = await NotifyingCluster.start(["a", "b"], receivers);
  onTestFinished(() => cluster.stop());
  await cluster.skip(20, 10);
  cluster.mesh.elect(null);
  await cluster.skip(100, 2);
  await cluster.skip(480, 30);
  cluster.report(true);
  await cluster.skip(3020, 30);
  cluster.mesh.elect("b");
  await cluster.skip(280, 5);
  const titles = receivers.notifications.map(
    ({ title, isMarkedDuplicate }) => `${title.split(",")[0]}${isMarkedDuplicate ? " (duplicate)" : ""}`,
  );
  expect(titles.toSorted()).toEqual([
    "CRITICAL gpu-1: GPU 5 fell off the bus (Xid 79)",
    "CRITICAL ringrift: the cluster has no leader",
    "CRITICAL ringrift: the cluster has no leader (duplicate)",
    "RESOLVED ringrift: the cluster has no leader",
    "RESOLVED ringrift: the cluster has no leader (duplicate)",
  ]);
});
