import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { TrainingHost } from "@ringrift/local/training-host";
import type { Alert } from "@ringrift/protocol";
import { nodeDetailSchema } from "@ringrift/protocol/internal";
import { expect, it, onTestFinished } from "vitest";
import { startSink } from "../harness/alerts/sink.ts";
import { startCluster } from "../harness/cluster/cluster.ts";

it("a removed drive and a stopped ext4 on another drive are one alert and one notification each", async () => {
  const sink = await startSink();
  onTestFinished(() => sink.close());
  let root = "";
  let host: TrainingHost | undefined;
  const cluster = await startCluster({
    servers: 1,
    agents: 1,
    hostOf: (name, directory) => {
      root = directory;
      host = new TrainingHost(root, { name, gpus: 0 });
      return host;
    },
  });
  onTestFinished(() => cluster.stop());
  const get = async (path: string) => (await fetch(`${cluster.servers[0]?.url}/v1/${path}`)).json();
  const node = async () => nodeDetailSchema.parse(await get("nodes/agent-1")).node;
  const mentions = (text: string) => sink.calls.filter((call) => call.text.includes(text));
  const patience = { timeout: 60_000, interval: 300 };
  const addReceiver = () =>
    fetch(`${cluster.servers[0]?.url}/v1/receivers`, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify({ type: "webhook", target: sink.url }),
    });
  await expect.poll(addReceiver, patience).toHaveProperty("ok", true);
  await expect.poll(async () => (await node()).checks.map(({ check }) => check), patience).toContain("parts");

  rmSync(join(root, "sys/class/nvme/nvme1"), { recursive: true });
  host?.log("XFS (nvme1n1): Block device removal (0x20) detected. Shutting down filesystem.");
  host?.log("Buffer I/O error on dev nvme1n1, logical block 0, lost sync page write");
  const table = join(root, "proc/1/mountinfo");
  writeFileSync(table, readFileSync(table, "utf8").replace(/.*nvme1n1.*\n/, ""), "utf8");
  host?.log("EXT4-fs (disk6): Remounting filesystem read-only");
  writeFileSync(join(root, "sys/fs/ext4/disk6/errors_count"), "1", { flag: "r+" });

  await expect
    .poll(() => [mentions("it held /scratch/nvme1").length, mentions("mount:/home").length], patience)
    .toEqual([1, 1]);
  const { alerts } = (await get("alerts")) as { alerts: Alert[] };
  // The simulated mounts have the free space of the test machine.
  const ofStorage = alerts.filter(({ kind }) => /^(?:drive|filesystem|mount|disk_errors)/.test(kind));
  expect(ofStorage.map(({ severity, kind, subject }) => `${severity} ${kind} ${subject}`).sort()).toEqual([
    "critical drive_missing drive:S00000000001",
    "critical filesystem_read_only mount:/home",
  ]);
}, 150_000);
