import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { findNode, findSchedulers } from "@ringrift/recovery";
import { afterEach, expect, it, vi } from "vitest";
import { writeSlurm } from "./slurm.ts";

const folder = mkdtempSync(join(tmpdir(), "ringrift-slurm-"));
afterEach(() => rmSync(folder, { recursive: true, force: true }));

it("the nodes of the demo can be drained, while their jobs run on, and get new jobs again", async () => {
  const { path } = writeSlurm(
    folder,
    new Map([
      ["gpu-01", [{ id: 88121, name: "train", gpus: 4 }]],
      ["gpu-02", [{ id: 88122, name: "train", gpus: 4 }]],
    ]),
  );
  vi.stubEnv("PATH", `${path}:${process.env.PATH}`);
  const schedulers = findSchedulers({ PATH: path });
  const look = async () => {
    const node = await findNode(schedulers, "gpu-02");
    if (node === null) throw new Error("there is no such node");
    return node;
  };
  const node = await look();
  expect(node.drain).toBeNull();
  expect(await node.in.access()).toMatchObject({ problem: null });
  expect(await node.in.inService?.(["gpu-01", "gpu-02", "gpu-99"])).toEqual(["gpu-01", "gpu-02"]);
  // Root may always drain, so check what lets any other user do it.
  expect(execFileSync(join(path, "scontrol"), ["show", "config"], { encoding: "utf8" })).toMatch(
    new RegExp(`^SlurmUser = \\w+\\(${process.getuid?.()}\\)`),
  );
  await node.in.drain(node, { reason: "new fans", by: "anna", alert: null });
  expect((await look()).drain).toMatchObject({ by: "anna", reason: "new fans", jobs: 1, jobIds: ["88122"] });
  expect(await node.in.drains()).toHaveLength(1);
  await node.in.undrain(node);
  expect(await node.in.drains()).toEqual([]);
  expect(await findNode(schedulers, "gpu-99")).toBeNull();
});

it("a drained node becomes empty, and stays drained when it is rebooted", async () => {
  const slurm = writeSlurm(folder, new Map([["gpu-01", [{ id: 88121, name: "train", gpus: 4 }]]]));
  const schedulers = findSchedulers({ PATH: `${slurm.path}:${process.env.PATH}` });
  slurm.drain("gpu-01", "spare");
  slurm.setJobs("gpu-01", []);
  const node = await findNode(schedulers, "gpu-01");
  await node?.in.reboot?.(node);
  expect([slurm.takeRebootRequest("gpu-01"), slurm.takeRebootRequest("gpu-01")]).toEqual([true, false]);
  expect(await node?.in.drains()).toMatchObject([{ reason: "spare", jobs: 0 }]);
});
