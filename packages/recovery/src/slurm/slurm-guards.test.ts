import * as commands from "@ringrift/scheduler/internal";
import { expect, it, onTestFinished, vi } from "vitest";
import type { WorkScheduler } from "../work-scheduler.ts";
import { createSlurm } from "./slurm.ts";

const alert = "k3f9x2m1aa";
const mark = `ringrift-repair:${alert}:0badcafe Xid 79`;
const node = { name: "gpu-1", drain: null, isDown: false };

/** Slurm with gpu-1 in a hidden partition. @param queue The output of squeue, or null if it fails. */
function slurmWith(
  state: string,
  reason: string = mark,
  queue: string | null = "",
): [WorkScheduler, string[]] {
  const changes: string[] = [];
  const spy = vi.spyOn(commands, "runSlurm").mockImplementation(async (_, command, ...args) => {
    if (command === "scontrol") changes.push(args.join(" "));
    if (!args.includes("--all")) return "";
    if (command === "squeue") return queue ?? Promise.reject(new Error("squeue failed"));
    const isExcluded = args.includes("--states=drain") && !state.startsWith("drain");
    return isExcluded ? "" : `gpu-1|${state}|root|Unknown|${reason}\n`;
  });
  onTestFinished(() => spy.mockRestore());
  return [createSlurm({}), changes];
}

it("drains with the mark, and reboots without ASAP, a next state or a new reason", async () => {
  const [slurm, changes] = slurmWith("idle");
  await slurm.drain(node, { alert, repairBoot: "0badcafe", by: "", reason: "Xid 79" });
  await slurm.reboot?.(node);
  expect(changes).toEqual([`update nodename=gpu-1 state=drain reason=${mark}`, "reboot gpu-1"]);
});

it.each([
  ["", 0],
  ["7|gpu-10\n8|\n", 0],
  ["7|gpu-1\n8|cpu-1,gpu-[1-4]\n", 2],
  ["7|gpu-1\n".repeat(9), 9],
])("counts the queue %j as %d jobs on a draining node", async (queue, jobs) => {
  const [slurm] = slurmWith("draining", mark, queue);
  expect([(await slurm.look("gpu-1"))?.drain, ...(await slurm.drains())]).toMatchObject([{ jobs }, { jobs }]);
});

it("does not report a draining node as empty if squeue fails", async () => {
  const [slurm] = slurmWith("draining", mark, null);
  await expect(slurm.look("gpu-1")).rejects.toThrow("squeue failed");
  await expect(slurm.drains()).rejects.toThrow("squeue failed");
});

it.each([
  ["drained", false],
  ["drained*", true],
  ["inval", true],
  ["unknown", true],
  ["future", true],
  ["reboot", true],
])("lists a node in state %s once, and as down: %s", async (state, isDown) => {
  const [slurm] = slurmWith(state);
  expect(await slurm.look("gpu-1")).toMatchObject({ isDown });
  expect(await slurm.drains()).toHaveLength(1);
});

it.each([
  ["down", `${mark} : reboot timed out`, true],
  ["down", mark, false],
  ["fail", `${mark} : reboot timed out`, false],
  ["down", `ringrift:${alert} Xid 79 : reboot timed out`, false],
])(
  "a node in state %s with the reason '%s' still belongs to its repair: %s",
  async (state, reason, isOwn) => {
    const [down] = await slurmWith(state, reason)[0].drains();
    expect([down?.alert, down?.repairBoot]).toEqual(isOwn ? [alert, "0badcafe"] : [null, undefined]);
    expect(down?.state).toBeDefined();
  },
);

it.each(["idle", "idle*", "allocated", "mixed@", "completing"])(
  "does not resume a node in state %s",
  async (state) => {
    const [slurm, changes] = slurmWith(state);
    await slurm.undrain(node);
    expect(changes).toEqual([]);
  },
);

it("refuses to resume a node with an invalid registration", async () => {
  const [slurm, changes] = slurmWith("inval");
  await expect(slurm.undrain(node)).rejects.toMatchObject({ code: "SCHEDULER_FAILED" });
  expect(changes).toEqual([]);
});

it.each(["gpu-[1-2]", "gpu", "ALL"])(
  "does not mistake the name %s for a node that it selects",
  async (name) => {
    const [slurm, changes] = slurmWith("drained");
    await slurm.undrain({ ...node, name });
    expect([await slurm.look(name), changes]).toEqual([null, []]);
  },
);
