import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { makeUnreadable, scratchDirectory } from "@ringrift/files/test-kit";
import * as maintenance from "@ringrift/maintenance/internal";
import { createClock } from "@ringrift/program/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import { expect, it, onTestFinished, vi } from "vitest";
import { createAgentMaintenance } from "./agent-maintenance.ts";
import { createStateFiles } from "./state-files.ts";

const approve = { type: "approve_reboot", alert: "a1", bootId: "first", scheduler: "slurm" } as const;
const reboot = { type: "reboot", alert: "a1" } as const;
const validate = {
  type: "validate",
  request: { id: "v1", by: "", alert: null, scheduler: "slurm" },
} as const;

/** An idle host whose tests run until they are aborted, and have then failed. */
function setUp() {
  const hostRoot = mkdtempSync(join(tmpdir(), "ringrift-maintenance-"));
  onTestFinished(() => rmSync(hostRoot, { recursive: true }));
  const bootFile = join(hostRoot, "proc/sys/kernel/random/boot_id");
  mkdirSync(dirname(bootFile), { recursive: true });
  writeFileSync(bootFile, "first\n");
  const state = { now: 0, isTesting: false, faults: [] as Fault[] };
  const actions: maintenance.HostActions = {
    inspect: async () => ({ occupied: null, scheduler: "slurm", hostsServer: false, hasRebootCommand: true }),
    validate: async (_, signal) => {
      state.isTesting = true;
      await once(signal, "abort");
      state.isTesting = false;
      return { outcome: "failed", summary: "GPU 3 failed.", nextStep: "", tests: [], gpus: [] };
    },
    saveEvidence: vi.fn(),
    reboot: vi.fn(async () => {}),
  };
  vi.spyOn(maintenance, "createHostActions").mockReturnValue(actions);
  vi.spyOn(maintenance, "createValidationCheck").mockReturnValue(() => state.isTesting);
  const clock = { ...createClock(), nowSeconds: () => state.now };
  const startAgent = (dataDir: string = hostRoot) => {
    const host = { set: vi.fn(), setFaults: vi.fn(), emit: vi.fn(), report: { faults: () => state.faults } };
    const memory = { files: createStateFiles(dataDir, { clock, onProblem: vi.fn() }) };
    return {
      host,
      ...createAgentMaintenance(
        { hostRoot, nodeId: "gpu-1" } as never,
        clock,
        memory as never,
        host as never,
      ),
    };
  };
  return { state, actions, bootFile, startAgent };
}

it("stores a reboot approval before it responds, so that a restart allows no second reboot", async () => {
  const { startAgent, actions } = setUp();
  const agent = startAgent();
  expect(agent.host.set).toHaveBeenCalledWith({ bootId: "first" });
  expect(await agent.answer(approve)).toEqual({ rebootBy: "node", maintenance: { reboot: { alert: "a1" } } });
  const restarted = startAgent();
  await expect(restarted.answer(approve)).rejects.toMatchObject({ code: "REBOOT_REPEATED" });
  await expect(restarted.answer(reboot)).rejects.toMatchObject({ code: "REBOOT_UNAVAILABLE" });
  await agent.answer(reboot);
  expect(actions.reboot).toHaveBeenCalledExactlyOnceWith("first");
});

it("stores a cancellation before it responds, so that a restart allows a new approval", async () => {
  const { startAgent } = setUp();
  const agent = startAgent();
  await agent.answer(approve);
  await agent.answer({ type: "cancel_reboot", alert: "a1" });
  expect(await startAgent().answer(approve)).toMatchObject({ rebootBy: "node" });
});

it("approves no reboot for the previous boot", async () => {
  const { startAgent, bootFile } = setUp();
  writeFileSync(bootFile, "second\n");
  await expect(startAgent().answer(approve)).rejects.toMatchObject({ code: "REBOOT_REPEATED" });
});

it("lists the Slurm jobs of its own host", async () => {
  const { startAgent, bootFile } = setUp();
  const step = join(bootFile, "../../../../7");
  mkdirSync(step);
  writeFileSync(`${step}/stat`, `7 (slurmstepd) S 1 7 7${" 0".repeat(20)}`);
  writeFileSync(`${step}/cmdline`, "slurmstepd: [42.0]");
  expect(await startAgent().answer({ type: "list_slurm_jobs" })).toMatchObject({ slurmJobs: ["42"] });
});

it.each([
  ["passed", []],
  ["failed", [createFault("nvlink_errors", "node", "NVLink errors", { severity: "critical" })]],
])("a validation whose tests pass has %s with the agent's faults (%#)", async (outcome, faults) => {
  const { startAgent, state, actions } = setUp();
  state.faults = faults;
  vi.spyOn(actions, "validate").mockResolvedValue({ outcome: "passed", summary: "", tests: [], gpus: [] });
  const agent = startAgent();
  await agent.answer(validate);
  await setImmediate();
  await agent.stop();
  expect(agent.host.emit.mock.lastCall?.[1].data.result.outcome).toBe(outcome);
});

it("approves no reboot without a writable data directory", async () => {
  const { startAgent, bootFile } = setUp();
  await expect(startAgent(bootFile).answer(approve)).rejects.toMatchObject({ code: "APPROVAL_NOT_SAVED" });
});

it.each(["empty", "missing"])("approves no reboot if the boot ID is %s", async (problem) => {
  const { startAgent, bootFile } = setUp();
  if (problem === "empty") writeFileSync(bootFile, "");
  else rmSync(bootFile);
  await expect(startAgent().answer({ ...approve, bootId: "" })).rejects.toMatchObject({
    code: "REBOOT_REPEATED",
  });
});

it("stops a validation whose lease has expired", async () => {
  const { startAgent, state } = setUp();
  const agent = startAgent();
  await agent.answer(validate);
  state.now += 120;
  agent.tick();
  expect(agent.host.set.mock.lastCall?.[0].maintenance).not.toHaveProperty("isTestingLocally");
  await setImmediate();
  expect(state.isTesting).toBe(false);
  await agent.acceptFailure();
});

it("stops a validation on shutdown, and reports its failure across restarts until it is accepted", async () => {
  const { startAgent, state } = setUp();
  const agent = startAgent();
  await agent.answer(validate);
  await agent.stop();
  expect(state.isTesting).toBe(false);
  expect(agent.host.emit).toHaveBeenCalledExactlyOnceWith(
    "event",
    expect.objectContaining({ name: "VALIDATION_FINISHED" }),
  );
  // Unlike the shutdown, this waits for the disk without a timeout.
  await agent.answer(approve);
  const faults = () => [agent, startAgent()].map(({ host }) => host.setFaults.mock.lastCall?.[1]);
  expect(faults()).toMatchObject(Array(2).fill([{ kind: "validation_failed" }]));
  await agent.acceptFailure();
  expect(faults()).toEqual([[], []]);
});

it("reports a local validation while it runs", () => {
  const { startAgent, state } = setUp();
  const agent = startAgent();
  for (const isTesting of [true, true, false]) {
    state.isTesting = isTesting;
    agent.tick();
    expect(agent.host.set).toHaveBeenLastCalledWith({
      maintenance: isTesting ? { isTestingLocally: true } : {},
    });
  }
});

it("approves no reboot while its record is unreadable, and then restores the approval and the failure", async () => {
  const { startAgent, actions } = setUp();
  const path = join(scratchDirectory(), "maintenance.json");
  writeFileSync(path, JSON.stringify({ version: 1, reboot: { alert: "a1" }, failure: "GPU 3 failed." }));
  const restore = makeUnreadable(path);
  const agent = startAgent(dirname(path));
  for (const alert of ["a1", "a2"])
    await expect(agent.answer({ ...approve, alert })).rejects.toMatchObject({ code: "NODE_BUSY" });
  vi.spyOn(actions, "validate").mockRejectedValue(new Error("inconclusive"));
  await agent.answer(validate);
  await vi.waitFor(() => expect(agent.host.emit).toHaveBeenCalled());
  restore();
  await vi.waitFor(() =>
    expect(agent.host.setFaults.mock.lastCall?.[1]).toMatchObject([{ kind: "validation_failed" }]),
  );
  await expect(agent.answer(approve)).rejects.toMatchObject({ code: "REBOOT_REPEATED" });
  expect(await agent.answer({ ...approve, alert: "a2" })).toMatchObject({
    maintenance: { validation: { id: "v1" } },
  });
});
