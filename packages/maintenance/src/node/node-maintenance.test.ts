import { setImmediate as settle } from "node:timers/promises";
import { createFault, RingRiftError } from "@ringrift/protocol";
import type { MaintenanceOrder, ValidationResult } from "@ringrift/protocol/internal";
import { describe, expect, it, vi } from "vitest";
import type { HostActions, HostInspection } from "../host-actions.ts";
import type { MaintenanceRecord } from "./maintenance-record.ts";
import { NodeMaintenance } from "./node-maintenance.ts";

const approve = { type: "approve_reboot", alert: "a1", bootId: "first", scheduler: "slurm" } as const;
const reboot = { type: "reboot", alert: "a1" } as const;
const saveEvidence = { type: "save_evidence", alert: "a1" } as const;
const request = { id: "v1", by: "", alert: null, scheduler: "slurm" } as const;
const validate = { type: "validate", request } as const;
const unscheduled = { ...validate, request: { ...request, scheduler: null } };
const passed: ValidationResult = { outcome: "passed", summary: "new", nextStep: "", tests: [], gpus: [] };
const measured = (busBytesPerSecond: number): ValidationResult => ({
  ...passed,
  bandwidth: { busBytesPerSecond, setup: "" },
});

interface Conditions extends Partial<HostInspection> {
  readonly bootId?: string | null;
  readonly diskProblem?: string | undefined;
  readonly record?: MaintenanceRecord;
}

/** An agent on an idle Slurm node. Its tests and support bundles run until they are settled. */
function startAgent({ bootId = "first", diskProblem, record = { version: 1 }, ...found }: Conditions = {}) {
  const state = { now: 1000, record, diskProblem };
  const [tests, bundle] = [Promise.withResolvers<ValidationResult>(), Promise.withResolvers<string>()];
  const host = {
    inspect: vi.fn<HostActions["inspect"]>(async () => ({
      occupied: null,
      scheduler: "slurm",
      hostsServer: false,
      hasRebootCommand: true,
      ...found,
    })),
    validate: vi.fn<HostActions["validate"]>(() => tests.promise),
    saveEvidence: vi.fn(() => bundle.promise),
    reboot: vi.fn(async () => {}),
  };
  const onFinished = vi.fn();
  const maintenance = new NodeMaintenance({
    ...{ host, bootId, onFinished, nowSeconds: () => state.now, wallSeconds: () => 0 },
    record: () => state.record,
    update: async (change) => {
      state.record = { ...state.record, ...change };
      return state.diskProblem ?? null;
    },
  });
  return {
    ...{ state, host, tests, bundle, onFinished, maintenance },
    /** Resolves with the response, or with the code of the refusal. */
    execute: (order: MaintenanceOrder): Promise<string | undefined> =>
      maintenance
        .execute(order)
        .catch((error) => error.code ?? String(error))
        .finally(settle),
    wait: (seconds: number): void => {
      state.now += seconds;
      maintenance.tick();
    },
    isAborted: () => host.validate.mock.lastCall?.[1].aborted,
    outcome: () => settle().then(() => state.record.validation?.result?.outcome),
  };
}

describe("a reboot", () => {
  it.each(["slurm", "kubernetes"] as const)(
    "runs once, up to 30 s after its approval, in %s",
    async (scheduler) => {
      const { execute, wait, host } = startAgent();
      expect(await execute({ ...approve, scheduler })).toBe("node");
      expect(host.reboot).not.toHaveBeenCalled();
      wait(30);
      expect([await execute(reboot), await execute(reboot)]).toEqual([undefined, "REBOOT_UNAVAILABLE"]);
      expect(host.reboot).toHaveBeenCalledExactlyOnceWith("first");
    },
  );

  it.each<[string, string, Conditions, MaintenanceOrder?]>([
    ["the node has rebooted", "REBOOT_REPEATED", { bootId: "second" }],
    ["the boot ID is unknown", "REBOOT_REPEATED", { bootId: null }],
    [
      "it was approved before a restart",
      "REBOOT_REPEATED",
      { record: { version: 1, reboot: { alert: "a1" } } },
    ],
    ["the node hosts a server", "REBOOT_UNAVAILABLE", { hostsServer: true }],
    ["a server cannot be ruled out yet", "NODE_BUSY", { hostsServer: null }],
    ["the approval cannot be stored", "APPROVAL_NOT_SAVED", { diskProblem: "The disk is full." }],
    ["a job is running", "NODE_BUSY", { occupied: "A job is running." }],
    ["a validation is running", "NODE_BUSY", {}, validate],
    ["a support bundle is being saved", "NODE_BUSY", {}, saveEvidence],
  ])("is refused if %s", async (_, code, conditions, earlier) => {
    for (const hasRebootCommand of [true, false]) {
      const { execute, host } = startAgent({ ...conditions, hasRebootCommand });
      if (earlier !== undefined) await execute(earlier);
      expect([await execute(approve), await execute(reboot)]).toEqual([code, "REBOOT_UNAVAILABLE"]);
      expect(host.reboot).not.toHaveBeenCalled();
    }
  });

  it("is refused for another alert than the approved one", async () => {
    const { execute, host } = startAgent();
    await execute(approve);
    expect(await execute({ ...reboot, alert: "a2" })).toBe("REBOOT_UNAVAILABLE");
    expect(host.reboot).not.toHaveBeenCalled();
  });

  it("is approved once when a full disk has space again", async () => {
    const { execute, state } = startAgent({ diskProblem: "The disk is full." });
    await execute(approve);
    expect(state.record.reboot).toMatchObject({ error: expect.stringContaining("full"), mayRetry: true });
    state.diskProblem = undefined;
    expect([await execute(approve), await execute(approve)]).toEqual(["node", "REBOOT_REPEATED"]);
  });

  it("needs a new approval after 30 s", async () => {
    const { execute, wait, host } = startAgent();
    await execute(approve);
    wait(30.001);
    await execute(reboot);
    expect(host.reboot).not.toHaveBeenCalled();
    expect(await execute(approve)).toBe("node");
  });

  it.each([
    ["NODE_BUSY", "node"],
    ["WORKER_UNAVAILABLE", "node"],
    ["WORKER_FAILED", "REBOOT_REPEATED"],
    ["REBOOT_FAILED", "REBOOT_REPEATED"],
  ])("is approved again only if its command has not started: %s", async (code, expected) => {
    const { execute, host } = startAgent();
    host.reboot.mockRejectedValue(new RingRiftError("Simulated failure.", { code }));
    for (const order of [approve, reboot]) await execute(order);
    expect([await execute(approve), await execute(approve)]).toEqual([expected, "REBOOT_REPEATED"]);
  });

  it("inspects the host again for each retry, which remains possible after a cancellation", async () => {
    const { execute, host, state } = startAgent();
    host.reboot.mockRejectedValue(new RingRiftError("Busy.", { code: "NODE_BUSY" }));
    for (const order of [approve, reboot, approve]) await execute(order);
    await execute({ type: "cancel_reboot", alert: "a1" });
    expect([host.inspect.mock.calls.length, state.record.reboot?.mayRetry]).toEqual([2, true]);
  });

  it("is approved once per alert, even if two leaders ask at once", async () => {
    const { execute } = startAgent();
    expect(await Promise.all([approve, approve].map(execute))).toEqual(["node", "REBOOT_REPEATED"]);
    expect(await execute({ ...approve, alert: "a2" })).toBe("node");
  });

  it("can be approved again only if its approval was canceled unused", async () => {
    const { execute, host } = startAgent();
    const cancel = { type: "cancel_reboot", alert: "a1" } as const;
    const results = [];
    for (const order of [approve, cancel, reboot, approve, reboot, cancel, approve])
      results.push(await execute(order));
    const refused = "REBOOT_UNAVAILABLE";
    expect(results).toEqual(["node", undefined, refused, "node", undefined, refused, "REBOOT_REPEATED"]);
    expect(host.reboot).toHaveBeenCalledOnce();
  });

  it("is left only to Slurm, once, if the node has no reboot command", async () => {
    const { execute } = startAgent({ hasRebootCommand: false });
    expect(await execute({ ...approve, scheduler: "kubernetes" })).toBe("REBOOT_UNAVAILABLE");
    expect(await execute(approve)).toBe("scheduler");
    expect([await execute(reboot), await execute(approve)]).toEqual([
      "REBOOT_UNAVAILABLE",
      "REBOOT_REPEATED",
    ]);
  });

  it.each([
    [{ hasRebootCommand: false, scheduler: "slurm" }, "scheduler"],
    [{ hasRebootCommand: false, scheduler: null }, "REBOOT_UNAVAILABLE"],
    [{ hasRebootCommand: false, scheduler: "kubernetes" }, "REBOOT_UNAVAILABLE"],
    [{ hasRebootCommand: true, scheduler: null }, "node"],
  ] as const)("uses an inferred Slurm name only on a host with slurmd: %j", async (host, result) => {
    expect(await startAgent(host).execute({ ...approve, isNameInferred: true })).toBe(result);
  });

  it("needs no slurmd on the host for a name that was not inferred", async () => {
    expect(await startAgent({ hasRebootCommand: false, scheduler: null }).execute(approve)).toBe("scheduler");
  });

  it("is reported and not approved again if it fails", async () => {
    const { execute, host, state } = startAgent();
    host.reboot.mockRejectedValue(new Error("inhibited"));
    for (const order of [approve, reboot]) await execute(order);
    expect(state.record.reboot?.error).toContain("inhibited");
    expect(await execute(approve)).toBe("REBOOT_REPEATED");
  });

  it.each(["saved", "failed"])("is possible once the alert's only support bundle is %s", async (end) => {
    const { execute, host, bundle, state } = startAgent();
    for (const alert of ["a1", "a2"]) await execute({ ...saveEvidence, alert });
    expect(await execute(approve)).toBe("NODE_BUSY");
    expect(startAgent(state).state.record.evidence?.state).toBe("failed");
    bundle[end === "saved" ? "resolve" : "reject"]("detail");
    await settle();
    await execute(saveEvidence);
    expect(host.saveEvidence).toHaveBeenCalledExactlyOnceWith("a1");
    expect(startAgent(state).state.record.evidence?.state).toBe(end);
    expect(await execute(approve)).toBe("node");
  });
});

it.each([approve, validate])("refuses $type if the host cannot be inspected", async (order) => {
  const { execute, host, state } = startAgent();
  host.inspect.mockRejectedValue({ code: "WORKER_FAILED" });
  expect([await execute(order), state.record]).toEqual(["WORKER_FAILED", { version: 1 }]);
});

it.each([
  [validate, approve],
  [validate, validate],
  [approve, validate],
])("does not reuse the inspection of $type for the next order (%#)", async (first, second) => {
  const { execute, host, tests } = startAgent();
  tests.resolve(passed);
  await execute(first);
  host.inspect.mockResolvedValue({ ...(await host.inspect()), occupied: "A job is running." });
  expect(await execute(second)).toBe("NODE_BUSY");
});

it("closes the interrupted operations of a record that becomes readable", async () => {
  for (const order of [validate, saveEvidence]) {
    const [earlier, agent] = [startAgent(), startAgent()];
    await earlier.execute(order);
    agent.maintenance.restore(earlier.state.record);
    expect(await agent.execute(approve)).toBe("node");
  }
});

describe("a slow inspection", () => {
  /** Sends the order, and finishes the inspection 60 s after the response. */
  async function inspectSlowly(
    order: MaintenanceOrder,
    conditions: Conditions = {},
    ...more: MaintenanceOrder[]
  ) {
    const agent = startAgent(conditions);
    const [found, inspection] = [await agent.host.inspect(), Promise.withResolvers<HostInspection>()];
    agent.host.inspect.mockClear().mockReturnValueOnce(inspection.promise);
    const first = agent.execute(order);
    agent.wait(5);
    const responses = [await first, ...(await Promise.all(more.map(agent.execute)))];
    agent.wait(60);
    expect(agent.host.validate).not.toHaveBeenCalled();
    inspection.resolve(found);
    await settle();
    return { ...agent, responses };
  }

  it.each([
    [30, 1],
    [31, 2],
  ])("approves only a repeated order, which after %i s has needed %i inspections", async (seconds, count) => {
    const { responses, state, wait, execute, host } = await inspectSlowly(approve, {}, approve);
    expect([responses, state.record.reboot]).toEqual([
      ["INSPECTION_PENDING", "INSPECTION_PENDING"],
      undefined,
    ]);
    wait(seconds);
    expect(await execute(approve)).toBe("node");
    expect(host.inspect).toHaveBeenCalledTimes(count);
  });

  it("delays the tests, but not the response", async () => {
    const { responses, host } = await inspectSlowly(validate);
    expect([responses, host.validate.mock.calls.length]).toEqual([[undefined], 1]);
  });

  it.each<[string, boolean | undefined, ...Parameters<typeof inspectSlowly>]>([
    ["A job", true, validate, { occupied: "A job is running." }],
    ["cannot confirm", true, unscheduled],
    ["Undrained", undefined, validate, {}, { type: "abort", id: "v1", reason: "Undrained." }],
  ])("starts no test, and reports: %s", async (reason, mayRetry, ...steps) => {
    const { host, state } = await inspectSlowly(...steps);
    const result = state.record.validation?.result;
    expect([result?.summary, result?.mayRetry]).toEqual([expect.stringContaining(reason), mayRetry]);
    expect(host.validate).not.toHaveBeenCalled();
  });
});

describe("a validation", () => {
  it.each<[string, Conditions, MaintenanceOrder[], string?]>([
    ["starts on a node without a scheduler", { scheduler: null }, [unscheduled]],
    ["is refused if the server cannot confirm the drain", {}, [unscheduled], "NO_SCHEDULER"],
    ["is refused if a job is running", { occupied: "A job is running." }, [validate], "NODE_BUSY"],
    ["is refused while a support bundle is being saved", {}, [saveEvidence, validate], "NODE_BUSY"],
  ])("%s", async (_, conditions, orders, code) => {
    const { execute, host } = startAgent(conditions);
    expect((await Promise.all(orders.map(execute))).at(-1)).toBe(code);
    expect(host.validate).toHaveBeenCalledTimes(code === undefined ? 1 : 0);
  });

  it.each([
    ["node_differs", "failed"],
    ["inspection_required", "passed"],
  ] as const)("names the server's fault %s, and has %s", async (kind, expected) => {
    const { execute, tests, outcome, state } = startAgent();
    tests.resolve(passed);
    await execute({ ...validate, clusterFaults: [createFault(kind, "node", "the reason")] });
    expect(await outcome()).toBe(expected);
    expect(JSON.stringify(state.record.validation)).toContain("the reason");
  });

  it("starts once, even if two leaders ask at once", async () => {
    const { execute, host } = startAgent();
    expect(await Promise.all([validate, validate].map(execute))).toEqual([undefined, undefined]);
    expect(host.validate).toHaveBeenCalledOnce();
  });

  it("is joined by a new leader's order, although its tests occupy the host", async () => {
    const { execute, host } = startAgent();
    await execute(validate);
    host.inspect.mockResolvedValue({ ...(await host.inspect()), occupied: "A validation is running." });
    expect(await execute({ ...validate, request: { ...request, id: "v2" } })).toBeUndefined();
    expect(host.validate).toHaveBeenCalledOnce();
  });

  it("is aborted 120 s after the last renewal of its own lease", async () => {
    const { execute, wait, isAborted } = startAgent();
    await execute(validate);
    for (const id of ["v1", "other"]) {
      wait(119);
      await execute({ type: "renew", id });
    }
    await execute({ type: "abort", id: "other", reason: "" });
    expect(isAborted()).toBe(false);
    wait(1);
    expect(isAborted()).toBe(true);
  });

  it.each([
    ["could_not_test", false, true],
    ["could_not_test", true, undefined],
    ["failed", false, undefined],
  ] as const)(
    "that outlasts its lease and ends as %s (aborted first: %s) may be retried: %s",
    async (outcome, isAborted, mayRetry) => {
      const agent = startAgent();
      await agent.execute(validate);
      if (isAborted) void agent.execute({ type: "abort", id: "v1", reason: "Undrained." });
      agent.wait(120);
      agent.tests.resolve({ ...passed, outcome });
      expect([await agent.outcome(), agent.state.record.validation?.result?.mayRetry]).toEqual([
        outcome,
        mayRetry,
      ]);
    },
  );

  it.each([
    ["WORKER_UNAVAILABLE", true],
    ["WORKER_FAILED", undefined],
  ])("may be retried after %s: %s", async (code, mayRetry) => {
    const { execute, host, outcome, state } = startAgent();
    host.validate.mockRejectedValue(new RingRiftError("Simulated failure.", { code }));
    await execute(validate);
    expect([await outcome(), state.record.validation?.result?.mayRetry]).toEqual([
      "could_not_test",
      mayRetry,
    ]);
  });

  it.each([
    ["passed", "could_not_test"],
    ["failed", "failed"],
  ] as const)(
    "confirms an abort only when its tests have stopped, and reports %s as %s",
    async (tested, expected) => {
      const { execute, tests, isAborted, outcome } = startAgent();
      await execute(validate);
      const aborted = execute({ type: "abort", id: "v1", reason: "Undrained." });
      expect(await Promise.race([aborted, settle().then(() => settle("pending"))])).toBe("pending");
      expect(isAborted()).toBe(true);
      tests.resolve({ ...measured(100), outcome: tested });
      await aborted;
      expect(await outcome()).toBe(expected);
    },
  );

  it.each([
    [80, 100, "passed"],
    [79.9, 100, "failed"],
    [1, null, "passed"],
  ])("with a bandwidth of %d and a peer median of %s has %s", async (own, median, expected) => {
    const { execute, tests, outcome, state } = startAgent();
    tests.resolve(measured(own));
    await execute(validate);
    await execute({ type: "compare", id: "other", peers: null });
    expect(state.record.validation).toMatchObject({ result: null, comparing: { busBytesPerSecond: own } });
    await execute({
      type: "compare",
      id: "v1",
      peers: median === null ? null : { nodes: 3, medianBytesPerSecond: median },
    });
    expect(await outcome()).toBe(expected);
    expect(state.record.validation?.result?.summary.includes("not judged")).toBe(median === null);
  });

  it.each<[string, string | undefined, ValidationResult?]>([
    ["passed", undefined, passed],
    ["failed", "new", { ...measured(1), outcome: "failed" }],
    ["could_not_test", "old"],
  ])("with the outcome %s leaves the failure %s, also after a restart", async (expected, failure, result) => {
    const { execute, tests, outcome, state, onFinished } = startAgent({
      record: { version: 1, failure: "old" },
    });
    await execute(validate);
    if (result === undefined) tests.reject(new Error("The worker was killed."));
    else tests.resolve(result);
    expect([await outcome(), state.record.failure]).toEqual([expected, failure]);
    expect(onFinished).toHaveBeenCalledExactlyOnceWith(state.record.validation);
    expect(startAgent(state).state.record).toEqual(state.record);
  });

  it.each(["first", "second"])("does not pass if the agent restarts in the %s boot", async (bootId) => {
    const { execute, state } = startAgent();
    await execute(validate);
    expect(await startAgent({ ...state, bootId }).outcome()).toBe("could_not_test");
  });
});

describe("a fabric test", () => {
  const fabric = { type: "validate_fabric", request, run: "r1" } as const;
  const endpoint = { address: "10.0.0.1", setup: "", ports: [] };
  const listen = { type: "fabric_step", id: "v1", step: { role: "listen", ports: [0] } } as const;
  async function ready() {
    const agent = startAgent();
    await agent.execute(fabric);
    const [link, onStep] = [agent.host.validate.mock.lastCall?.[2], vi.fn()];
    link?.onStep(onStep);
    link?.report({ endpoint });
    return { ...agent, onStep };
  }

  it("follows only the steps of its own validation, which extend its lease", async () => {
    const { execute, wait, onStep, isAborted } = await ready();
    wait(100);
    await execute({ ...listen, id: "v0" });
    await execute(listen);
    wait(100);
    expect([onStep.mock.calls, isAborted()]).toEqual([[[listen.step]], false]);
    wait(20);
    expect(isAborted()).toBe(true);
  });

  it("stores its ports, but not its address, and leaves both out of the event", async () => {
    const { execute, tests, outcome, state, onFinished, onStep } = await ready();
    const ports = [{ rail: 0, port: "mlx5_0/1", outcome: "passed", summary: "" }] as const;
    await execute({ ...listen, step: { role: "finish", ports } });
    await execute(listen);
    tests.resolve(passed);
    expect([await outcome(), onStep.mock.calls.length]).toEqual(["passed", 1]);
    expect(state.record.validation?.fabric).toEqual({ run: "r1", ports });
    expect(onFinished.mock.lastCall?.[0]).not.toHaveProperty("fabric");
  });

  it.each([
    [fabric, fabric, undefined],
    [fabric, validate, "NODE_BUSY"],
    [validate, fabric, "NODE_BUSY"],
  ])("is joined only by its own kind (%#)", async (first, second, response) => {
    const { execute, host } = startAgent();
    await execute(first);
    expect([await execute(second), host.validate.mock.calls.length]).toEqual([response, 1]);
  });

  it("is refused on a node with a job, or whose drain is not confirmed", async () => {
    expect(await startAgent({ occupied: "A job is running." }).execute(fabric)).toBe("NODE_BUSY");
    expect(await startAgent().execute({ ...fabric, request: unscheduled.request })).toBe("NO_SCHEDULER");
  });
});
