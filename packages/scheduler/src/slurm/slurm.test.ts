import { describe, expect, it, onTestFinished, vi } from "vitest";
import { CommandFailure } from "./command-output.ts";
import { Controller } from "./controller.test.kit.ts";
import { readLocalNode } from "./local-node.ts";
import * as privacy from "./privacy.ts";

const alert = "k3f9x2m1aa";
const mark = `ringrift-repair:${alert}:0badcafe Xid 79`;
const node = { name: "n1", drain: null, isDown: false };

function withState(state: string, reason: string = mark): Controller {
  const controller = new Controller();
  Object.assign(controller.nodes.n1, { state, reason });
  return controller;
}

/** The job counts of a fresh read and of a poll. */
async function counts({ slurm }: Controller): Promise<unknown[]> {
  return [(await slurm.look("n1"))?.drain, ...(await slurm.drains())].map((drain) => drain?.jobs);
}

describe.each([22, 24])("the job count of a drained node in Slurm %d", (version) => {
  it.each([
    ["IDLE+DRAIN", { node: "n2" }, 0],
    ["IDLE+DRAIN", { node: "n2", state: "SUSPENDED" }, 0],
    ["DOWN+DRAIN+REBOOT_ISSUED", { node: "n2" }, 0],
    ["MIXED+DRAIN", {}, 1],
    ["IDLE+DRAIN", { state: "SUSPENDED", gpus: 0 }, 1],
    ["IDLE+COMPLETING+DRAIN", { state: "COMPLETING" }, 1],
    ["IDLE+COMPLETING+DRAIN", { node: "n2" }, null],
    ["UNFAMILIAR+DRAIN", { node: "n2" }, null],
    ["MIXED+DRAIN", { isHidden: true }, null],
    ["IDLE+DRAIN", { state: "SUSPENDED", gpus: 0, isHidden: true }, null],
  ])("in state %s with the job %j is %s", async (state, job, jobs) => {
    const controller = Object.assign(withState(state), { version });
    const spy = vi.spyOn(privacy, "areJobsHidden").mockResolvedValue(version === 22 && "isHidden" in job);
    onTestFinished(() => spy.mockRestore());
    controller.start(7, job);
    expect(await counts(controller)).toEqual([jobs, jobs]);
  });

  it("is unknown if squeue fails", async () => {
    const controller = Object.assign(withState("IDLE+DRAIN"), { version });
    controller.onQuery = (query) => query === "nodes" || Promise.reject(new Error("squeue failed"));
    expect(await counts(controller)).toEqual([null, null]);
  });

  it("includes a job that started and was suspended between two polls", async () => {
    const controller = Object.assign(withState("IDLE+DRAIN"), { version });
    expect(await counts(controller)).toEqual([0, 0]);
    controller.start(7, { state: "SUSPENDED", gpus: 0 });
    controller.nodes.n1.lastBusy += 1;
    expect(await counts(controller)).toEqual([1, 1]);
  });
});

it("a suspended job that resumes during a fresh read is not missed", async () => {
  const controller = withState("IDLE+DRAIN");
  controller.start(7, { state: "SUSPENDED", gpus: 0 });
  controller.onQuery = (query) => {
    if (query !== "states") return;
    controller.start(7);
    controller.nodes.n1.state = "MIXED+DRAIN";
  };
  expect((await controller.slurm.look("n1"))?.drain?.jobs).toBeNull();
});

it("a hung job query neither delays the drains nor leaves an outdated 0", async () => {
  const controller = withState("IDLE+DRAIN");
  await controller.slurm.drains();
  controller.start(7, { state: "SUSPENDED", gpus: 0 });
  controller.nodes.n1.lastBusy += 1;
  vi.useFakeTimers({ toFake: ["setTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  controller.onQuery = (query) => query === "states" && new Promise(() => vi.advanceTimersByTimeAsync(3000));
  expect(await controller.slurm.drains()).toMatchObject([{ jobs: null }]);
});

it("a local validation sees a suspended job, and matches its name like a server", async () => {
  const controller = withState("IDLE+DRAIN");
  const read = (id: string): Promise<unknown> => readLocalNode({ env: {} }, id, true);
  expect(await read("N1.example")).toMatchObject({ name: "n1", isDrained: true, hasJobs: false });
  controller.start(7, { state: "SUSPENDED" });
  expect(await read("n1")).toMatchObject({ hasJobs: true });
  await expect(read("n3")).rejects.toThrow("not found");
});

it("frequent checks query only their own node until it changes", async () => {
  const controller = withState("DOWN+DRAIN+REBOOT_ISSUED");
  const { slurm } = controller;
  await slurm.recheckDrains(["n1"]);
  controller.takeQueries();
  controller.now += 2;
  await slurm.recheckDrains(["n1"]);
  await slurm.presence(["n1"]);
  expect(controller.takeQueries()).toEqual(["node n1", "node n1"]);
  controller.nodes.n1.state = "DOWN";
  expect(await slurm.recheckDrains(["n1"])).toMatchObject([{ state: "down" }]);
});

it("drains with the mark, and reboots without ASAP, a next state or a new reason", async () => {
  const { slurm, changes } = withState("IDLE");
  await slurm.drain(node, { alert, repairBoot: "0badcafe", by: "", reason: "Xid 79" });
  await slurm.reboot(node);
  expect(changes).toEqual([`scontrol update nodename=n1 state=drain reason=${mark}`, "scontrol reboot n1"]);
});

it.each([
  ["IDLE+DRAIN", ["resume"]],
  ["DOWN", ["resume"]],
  ["IDLE+DRAIN+DEGRADED", ["resume_keep_tres"]],
  ["DOWN+DEGRADED", ["resume_keep_tres"]],
  ["IDLE+DEGRADED", []],
  ["MIXED+DRAIN+REBOOT_REQUESTED", ["undrain"]],
  ["DOWN+DRAIN+REBOOT_ISSUED", ["undrain"]],
  ["IDLE+NOT_RESPONDING", []],
  ["MIXED+REBOOT_REQUESTED", []],
])("undrains %s with %j, which cancels no reboot", async (state, updates) => {
  const { slurm, changes } = withState(state);
  await slurm.undrain(node);
  expect(changes).toEqual(updates.map((update) => `scontrol update nodename=n1 state=${update}`));
});

it.each([
  ["DOWN+DRAIN+REBOOT_ISSUED", 1e10, "resume"],
  ["DOWN+DRAIN+REBOOT_ISSUED", -100, "undrain"],
  ["MIXED+DRAIN+REBOOT_REQUESTED", 1e10, "undrain"],
])("undrains %s after a finished reboot from %d with %s", async (state, rebootAt, update) => {
  const { slurm, changes } = withState(state);
  await slurm.undrain(node, rebootAt);
  expect(changes).toEqual([`scontrol update nodename=n1 state=${update}`]);
});

it("refuses to resume a node with an invalid registration", async () => {
  const { slurm, changes } = withState("IDLE+DRAIN+INVALID_REG");
  await expect(slurm.undrain(node)).rejects.toMatchObject({ code: "SCHEDULER_FAILED" });
  expect(changes).toEqual([]);
});

it.each(["n[1-2]", "n", "ALL"])("does not mistake the name %s for a node that it selects", async (name) => {
  const { slurm, changes } = withState("IDLE+DRAIN");
  await slurm.undrain({ ...node, name });
  expect([await slurm.look(name), changes]).toEqual([null, []]);
});

it.each([
  ["DOWN", `${mark} : reboot timed out`, true],
  ["DOWN", mark, false],
  ["IDLE+FAIL", `${mark} : reboot timed out`, false],
  ["DOWN", `ringrift:${alert} Xid 79 : reboot timed out`, false],
])(
  "a node in state %s with the reason '%s' still belongs to its repair: %s",
  async (state, reason, isOwn) => {
    const [down] = await withState(state, reason).slurm.drains();
    expect([down?.alert, down?.repairBoot]).toEqual(isOwn ? [alert, "0badcafe"] : [null, undefined]);
    expect(down?.state).toBeDefined();
  },
);

it("does not take unrecognized output for deleted nodes", async () => {
  const controller = withState("");
  controller.nodes.n2.state = "";
  await expect(controller.slurm.presence(["n1"])).rejects.toThrow("unrecognized output");
});

it("Slurm without a configuration is not connected, unless it has responded before", async () => {
  const controller = new Controller();
  const sample = (isConfigured: boolean): Promise<unknown> => {
    controller.onQuery = () => isConfigured || Promise.reject(new CommandFailure("no configuration source"));
    controller.now += 10;
    return controller.slurm.allocations();
  };
  expect(await sample(false)).toEqual({ isConnected: false, problem: null });
  expect(await sample(true)).toMatchObject({ isConnected: true });
  await expect(sample(false)).rejects.toThrow("configuration source");
});

it.each(["MIXED+DRAIN", "IDLE+DRAIN"])(
  "a fresh read of a node in state %s does not download the queue",
  async (state) => {
    const controller = withState(state);
    controller.start(1, { state: "SUSPENDED" });
    for (let id = 2; id < 200; id += 1) controller.start(id, { node: "n2" });
    await controller.slurm.allocations();
    controller.takeQueries();
    expect((await controller.slurm.look("n1"))?.drain?.jobIds).toEqual(["1"]);
    expect(controller.takeQueries()).not.toContain("job all");
  },
);

it("a fresh read sees a drain that the last poll did not", async () => {
  const { slurm, nodes } = withState("IDLE");
  await slurm.drains();
  nodes.n1.state = "IDLE+DRAIN";
  expect(await slurm.look("n1")).toMatchObject({ drain: { jobs: 0 } });
});

it("an idle node with allocated GPUs is not empty, even if no job is listed", async () => {
  const controller = Object.assign(withState("IDLE+DRAIN"), { version: 22 });
  controller.start(7, { state: "SUSPENDED", isHidden: true });
  expect(await counts(controller)).toEqual([null, null]);
});

it("does not resume a node whose drain an operator has just taken over", async () => {
  const controller = withState("IDLE+DRAIN");
  const found = (await controller.slurm.look("n1")) ?? expect.fail();
  controller.nodes.n1.reason = "hold for vendor";
  await expect(controller.slurm.undrain(found)).rejects.toMatchObject({ code: "NODE_CHANGED" });
  expect(controller.changes).toEqual([]);
});

it.each([
  ["IDLE+DRAIN ResumeAfterTime=None", undefined],
  ["IDLE+DRAIN ResumeAfterTime=<time>1800000600", "timer"],
  ["MIXED+DRAIN+REBOOT_REQUESTED NextState=RESUME", "reboot"],
  ["MIXED+DRAIN+REBOOT_REQUESTED NextState=DOWN", undefined],
])("%s resumes after: %s, and a drain removes a timer", async (state, resumesAfter) => {
  const { slurm, changes } = withState(state, "kernel update");
  const found = (await slurm.look("n1")) ?? expect.fail();
  await slurm.drain(found, { alert: null, by: "", reason: "hold" });
  expect([found.resumesAfter, changes[0]?.endsWith("resumeafter=-1")]).toEqual([
    resumesAfter,
    resumesAfter === "timer",
  ]);
});
