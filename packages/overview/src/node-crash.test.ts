import { createHost, type Host } from "@ringrift/api/test-kit";
import { member, start } from "@ringrift/cluster-state/test-kit";
import type { MemberView } from "@ringrift/mesh";
import type { JobOutcome } from "@ringrift/protocol/internal";
import { beforeEach, expect, it } from "vitest";
import { end, logged, recordOf, report, safety, tick } from "./job-interruptions.test.kit.ts";

const peerLost = logged("peer_lost");
const interruption = { since: start + 20, faultyNode: null, isCrash: true, ...safety };
let host: Host;

beforeEach(async () => {
  host = createHost();
  setUnresponsive([]);
  for (const node of ["a", "b"]) report(host, node, 0);
  await tick(host, 0);
});

function setUnresponsive(nodes: readonly string[]): void {
  const outOfService = nodes.map((node) => ({ node, reason: "Not responding", isUnresponsive: true }));
  const readings = [{ scheduler: "slurm", state: "listed", nodes: { outOfService, unlisted: [] } }] as const;
  host.overview.setRecovery({ ...host.overview.recovery(), readings }, []);
}

async function setLink(fields: Partial<MemberView>, second: number): Promise<void> {
  host.mesh.members = [member("a"), member("b", fields)];
  await tick(host, second);
}

async function boot(bootId: string, second: number): Promise<void> {
  await setLink({}, second);
  host.report("b", { runs: [], bootId });
  await tick(host, second + 1);
}

/** The agent no longer knows how the ranks that it remembers opened their output. */
function recall(second: number): void {
  end(host, "b", second, { nodeLoss: "restarted", lastSeenAt: start - 3600, requeue: { appends: false } });
}

it.each([
  ["a lost connection", peerLost],
  ["output that went to the crashed node", { output: "not_a_file" } as const],
])("interrupts a job that failed with %s once its node has rebooted", async (_, fields) => {
  await setLink({ link: "down" }, 20);
  end(host, "a", 30, fields);
  await tick(host, 600);
  expect(recordOf(host)?.interruption).toBeUndefined();
  await boot("second", 620);
  expect(recordOf(host)?.interruption).toEqual(interruption);
  recall(640);
  expect(recordOf(host)).toMatchObject({ interruption, job: { diagnosis: { verdict: "node", node: "b" } } });
});

it("confirms the loss once Slurm cannot reach the node either, and the job has ended on the others", async () => {
  const losses = (): unknown[] => host.overview.events.newest.flatMap(({ data }) => data.confirmedLoss ?? []);
  await setLink({ link: "down" }, 20);
  setUnresponsive(["b"]);
  await tick(host, 40);
  expect(losses()).toEqual([]);
  setUnresponsive([]);
  end(host, "a", 50, peerLost);
  await tick(host, 60);
  expect(losses()).toEqual([]);
  setUnresponsive(["b"]);
  for (const second of [80, 100]) await tick(host, second);
  expect([losses(), recordOf(host)?.interruption]).toEqual([["gone"], interruption]);
});

it.each<[string, Partial<MemberView>, string]>([
  ["a planned reboot", { link: "left" }, "second"],
  ["a network outage", { link: "down" }, "first"],
  ["an agent crash", { link: "down", hostAnswers: true }, "first"],
])("does not count %s", async (_, absence, bootId) => {
  await setLink(absence, 20);
  end(host, "a", 30, peerLost);
  await boot(bootId, 300);
  if (bootId === "second") recall(320);
  expect(recordOf(host)?.job.failed).toBe(true);
  expect(recordOf(host)?.interruption).toBeUndefined();
});

it.each<[string, number, Partial<JobOutcome>]>([
  ["by its own error", 30, logged("exception", { exception: "KeyError" })],
  [
    "by its own error, although Slurm blames the node",
    30,
    { ...logged("gpu_oom"), scheduler: { state: "node_fail" } },
  ],
  ["with an invalid loss", 30, { ...peerLost, loss: "NaN" }],
  ["before the crash", -60, peerLost],
  ["an hour after the node fell silent", 3620, peerLost],
])("does not interrupt a job that failed %s", async (_, second, fields) => {
  await setLink({ link: "down" }, 20);
  end(host, "a", second, fields);
  await boot("second", 3700);
  expect(recordOf(host)?.job.nodes).toEqual(["a", "b"]);
  expect(recordOf(host)?.interruption).toBeUndefined();
});
