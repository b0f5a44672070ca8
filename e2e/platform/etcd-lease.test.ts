import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { createEtcdElector } from "@ringrift/elector-etcd";
import { expect, it, onTestFinished } from "vitest";
import { startEtcd } from "../harness/services/etcd.ts";

it("an elector whose lease no longer exists stops without a warning", async () => {
  const etcd = await startEtcd(1);
  const dataDir = mkdtempSync(join(tmpdir(), "ringrift-lease-"));
  onTestFinished(async () => {
    await etcd.stop();
    rmSync(dataDir, { recursive: true });
  });
  const endpoints = etcd.members.map(({ url }) => url);
  const warnings: string[] = [];
  const elector = createEtcdElector({
    self: "a",
    voters: ["a"],
    clusterId: "test",
    endpoints,
    dataDir,
    log: (level, message) => {
      if (level === "warn") warnings.push(message);
    },
  });
  await elector.start(() => undefined);
  await expect.poll(() => elector.view().leader).toBe("a");
  const lease = (await etcd.etcdctl("lease", "list")).trim().split("\n").at(-1) ?? "";
  // Synchronous, so that the elector cannot notice the loss before it stops.
  execFileSync("etcdctl", [`--endpoints=${endpoints}`, "lease", "revoke", lease]);
  await elector.resign();
  // Stopping cancels the request, so give etcd time to respond.
  await sleep(1_000);
  await elector.stop();
  expect(warnings).toEqual([]);
});
