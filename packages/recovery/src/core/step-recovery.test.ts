import { createFault, type Drain, type OpenFault, type RecoveryMemory } from "@ringrift/protocol";
import { noRecovery } from "@ringrift/protocol/internal";
import { describe, expect, it } from "vitest";
import type { RecoveryFacts } from "./decision.ts";
import type { RecoveryNode } from "./node-signs.ts";
import { recoveryLimits } from "./recovery-limits.ts";
import { type RecoveryStep, stepRecovery } from "./step-recovery.ts";

const now = 1_800_000_000;
const subject = "gpu:0000:3b:00.0";
const summary = "GPU 5 fell off the bus (Xid 79)";
const lost: OpenFault = { ...createFault("gpu_lost", subject, summary), signs: 2, ageSeconds: 5 };
const alertId = "k3f9x2m1aa";
const well = (id: string): RecoveryNode => ({
  id,
  link: "alive",
  state: "healthy",
  faults: [],
  pendingChecks: [],
});
const sick = (id: string, fault: Partial<OpenFault> = {}): RecoveryNode => ({
  ...well(id),
  state: "unhealthy",
  faults: [{ ...lost, ...fault }],
});
const drainOf = (node: string, fields: Partial<Drain> = {}): Drain => ({
  ...{ node, scheduler: "slurm", by: "root", reason: summary, since: now - 100, alert: alertId },
  ...{ jobs: 0, jobIds: [] },
  ...fields,
});
const known: RecoveryMemory = { ...noRecovery, isKnown: true };
const others = (count: number): RecoveryNode[] =>
  Array.from({ length: count }, (_, index) => well(`b-${index}`));

interface Case extends Partial<RecoveryFacts> {
  readonly memory?: Partial<RecoveryMemory>;
  readonly wellSince?: ReadonlyMap<string, number>;
}

function step({ memory, wellSince = new Map(), ...facts }: Case): RecoveryStep {
  return stepRecovery(
    { memory: { ...known, ...memory }, wellSince },
    {
      now,
      leadsForSeconds: 3600,
      nodes: [sick("a"), ...others(19)],
      drains: [],
      alerts: () => [{ id: alertId, node: "a", kind: "gpu_lost", subject, state: "pending" }],
      refusal: null,
      scheduler: "slurm",
      mayAct: ({ kind }) => kind === "gpu_lost",
      ...facts,
    },
    recoveryLimits,
  );
}
const whyNot = (facts: Case): string | undefined => {
  const { order, memory } = step(facts);
  expect(order).toBeNull();
  return memory.undrained[0]?.why;
};
const names = ({ events }: RecoveryStep): string[] => events.map(({ name }) => name);

describe("a node with a fault", () => {
  it("is drained once two checks see the fault, with the id of its alert", () => {
    expect(step({}).order).toEqual({ type: "drain", node: "a", alert: alertId, reason: summary });
  });

  it("is drained only after a minute where one check sees the fault", () => {
    const seen = (ageSeconds: number) =>
      step({ nodes: [sick("a", { signs: undefined, ageSeconds }), ...others(19)] });
    expect(seen(59).order).toBeNull();
    expect(seen(60).order).toMatchObject({ type: "drain" });
    const slow = (ageSeconds: number) => {
      const fault = { signs: undefined, alertAfterSeconds: 300, ageSeconds };
      return step({ nodes: [sick("a", fault), ...others(19)] }).order;
    };
    expect([slow(299), slow(300)?.type]).toEqual([null, "drain"]);
  });

  it("is not drained for an informational fault", () => {
    expect(step({ nodes: [sick("a", { severity: "info" })] }).order).toBeNull();
  });

  it.each([{ state: "resolved" }, { node: "b-1" }, { kind: "drive_missing" }, { subject: "gpu:1" }] as const)(
    "is not drained if the only alert has %j",
    (fields) => {
      const alert = {
        id: alertId,
        node: "a",
        kind: "gpu_lost",
        subject,
        state: "firing",
        ...fields,
      } as const;
      expect(step({ alerts: () => [alert] }).order).toBeNull();
    },
  );

  it("is left to people unless the user wants it drained, and they are told once", () => {
    const first = step({ mayAct: () => false });
    expect(first.order).toBeNull();
    expect(first.events).toEqual([
      {
        name: "RECOVERY_ADVISED",
        data: {
          nodeId: "a",
          reason: `Drain recommended: ${summary}.`,
          command: `scontrol update nodename=a state=drain reason='${summary}'`,
        },
      },
    ]);
    expect(step({ mayAct: () => false, memory: first.memory }).events).toEqual([]);
    // Nobody gives it jobs.
    expect(step({ mayAct: () => false, scheduler: null }).events).toEqual([]);
  });

  it("is left as it is where somebody has drained it, whatever the reason", () => {
    const drain = drainOf("a", { alert: null, by: "anna", reason: "new fans" });
    const { order, events } = step({ drains: [drain] });
    expect(order).toBeNull();
    expect(events).toEqual([
      { name: "NODE_DRAINED", data: { nodeId: "a", scheduler: "slurm", reason: "anna: new fans" } },
    ]);
  });

  it("is not drained while the job scheduler does not answer", () => {
    expect(step({ drains: null }).order).toBeNull();
    // Nor does a drained node work again then, and what runs on it is unknown.
    const { memory, events } = step({ drains: null, memory: { drains: [drainOf("b-1", { jobs: 2 })] } });
    expect(memory.drains).toMatchObject([{ node: "b-1", jobs: null }]);
    expect(events).toEqual([]);
  });
});

describe("the brakes", () => {
  const past = (fields: object) => ({
    past: [{ node: "a", drainedAt: [], backAt: null, byPerson: false, ...fields }],
  });

  it("hold while the job scheduler refuses orders, and people are told why", () => {
    const refusal = "Slurm rejected the request: Access denied.";
    expect(whyNot({ refusal })).toBe("refused");
    expect(step({ refusal }).events[0]?.data).toMatchObject({ reason: `Not drained. ${refusal}` });
    const drains = [drainOf("a")];
    const { order, events } = step({
      refusal,
      drains,
      nodes: [well("a")],
      wellSince: new Map([["a", 3540]]),
    });
    expect(order).toBeNull();
    expect(events.at(-1)?.data).toMatchObject({
      reason: `The node has recovered but remains drained. ${refusal}`,
    });
  });

  it("do not hold after a change of leader", () => {
    expect(step({ leadsForSeconds: 0 }).order).not.toBeNull();
  });

  it("hold for a day after a person let a drained node work again, though the fault is new", () => {
    expect(whyNot({ memory: past({ backAt: now - 86_399, byPerson: true }) })).toBe("person");
    expect(step({ memory: past({ backAt: now - 86_400, byPerson: true }) }).order).not.toBeNull();
  });

  it("hold where the fault is older than the last repair", () => {
    expect(whyNot({ memory: past({ backAt: now - 3 }) })).toBe("old_fault");
    expect(step({ memory: past({ backAt: now - 4 }) }).order).not.toBeNull();
  });

  it("hold while more than a fifth of all nodes are ill, and of up to ten nodes more than two", () => {
    const ill = (count: number, all: number): RecoveryNode[] => [
      ...Array.from({ length: count }, (_, index) => ({
        ...sick(index === 0 ? "a" : `c-${index}`),
        faults: [],
      })),
      ...others(all - count),
    ];
    const withFault = (nodes: RecoveryNode[]) => nodes.map((node) => (node.id === "a" ? sick("a") : node));
    expect(whyNot({ nodes: withFault(ill(5, 20)) })).toBe("many_ill");
    expect(step({ nodes: withFault(ill(4, 20)) }).order).not.toBeNull();
    expect(whyNot({ nodes: withFault(ill(3, 10)) })).toBe("many_ill");
    expect(step({ nodes: withFault(ill(2, 3)) }).order).not.toBeNull();
  });

  it("hold where several nodes got the fault together: they share its cause", () => {
    const nodes = [sick("a"), sick("c", { ageSeconds: 50 }), sick("d", { ageSeconds: 65 }), ...others(27)];
    expect(whyNot({ nodes })).toBe("one_cause");
    expect(step({ nodes: nodes.slice(1).concat(sick("a", { ageSeconds: 300 })) }).order).not.toBeNull();
  });

  it.each([{ ageSeconds: 66 }, { kind: "drive_missing" }, { severity: "info" }] as const)(
    "assume no common cause if the third fault has %j",
    (fields) => {
      const nodes = [sick("a"), sick("c"), sick("d", fields), ...others(27)];
      expect(step({ nodes }).order).toMatchObject({ node: "a" });
    },
  );

  it.each([
    [{ link: "down", state: "offline" }, true],
    [{ link: "left", state: "offline" }, false],
    [{ state: "unknown" }, false],
  ] as const)("count nodes with %j toward an outage: %s", (fields, counts) => {
    const nodes = [sick("a"), ...others(2).map((node) => ({ ...node, ...fields }))];
    expect(step({ nodes }).order === null).toBe(counts);
  });

  it("ignore the history of other nodes", () => {
    const drainedAt = [now - 9000, now - 8000, now - 7000];
    const memory = past({ node: "b-1", drainedAt, backAt: now - 1, byPerson: true });
    const recovered = { nodes: [well("a")], drains: [drainOf("a")], wellSince: new Map([["a", 0]]) };
    expect([step({ memory }).order?.type, step({ memory, ...recovered }).order?.type]).toEqual([
      "drain",
      "undrain",
    ]);
  });

  it("let at most a tenth of all nodes be drained at once, but always one", () => {
    const drains = [drainOf("b-1"), drainOf("b-2")];
    expect(whyNot({ drains })).toBe("drained");
    expect(step({ drains: drains.slice(1) }).order).not.toBeNull();
    // Those of people do not count, and a share is rounded down.
    const byPerson = drainOf("b-3", { alert: null });
    expect(step({ drains: [...drains.slice(1), byPerson] }).order).not.toBeNull();
    expect(whyNot({ nodes: [sick("a"), ...others(28)], drains })).toBe("drained");
    expect(step({ nodes: [sick("a"), ...others(2)] }).order).not.toBeNull();
    expect(whyNot({ nodes: [sick("a"), ...others(2)], drains: drains.slice(1) })).toBe("drained");
  });

  it("let six nodes be drained in an hour", () => {
    const drainedAt = Array.from({ length: 6 }, (_, index) => now - 600 * index - 599);
    const of = (times: number[]) => ({
      past: [{ node: "x", drainedAt: times, backAt: null, byPerson: false }],
    });
    expect(whyNot({ memory: of(drainedAt) })).toBe("hour");
    expect(step({ memory: of(drainedAt.slice(1)) }).order).not.toBeNull();
    expect(step({ memory: of([...drainedAt.slice(0, 5), now - 3600]) }).order).not.toBeNull();
  });
});

describe("a drained node", () => {
  const nodes = [well("a"), ...others(19)];
  const drains = [drainOf("a")];

  it("works again once it has been well for a minute", () => {
    const first = step({ nodes, drains });
    expect(first.order).toBeNull();
    const at = (seconds: number) =>
      step({ nodes, drains, leadsForSeconds: 3600 + seconds, wellSince: first.wellSince });
    expect(at(59).order).toBeNull();
    expect(at(60).order).toEqual({ type: "undrain", node: "a", alert: alertId });
  });

  it("stays drained while a part is missing, a check has not run, or nobody hears it", () => {
    const missing = { ...createFault("drive_missing", "drive:nvme3", "a drive is missing"), ageSeconds: 1 };
    const full = {
      ...createFault("disk_full", "mount:/", "/ is full"),
      severity: "critical",
      ageSeconds: 1,
    } as const;
    const notReady: Partial<RecoveryNode>[] = [
      { faults: [full] },
      { state: "degraded", faults: [{ ...lost, severity: "warning" }] },
      { state: "degraded", faults: [missing] },
      { pendingChecks: ["gpu"] },
      { link: "suspect" },
      { state: "unknown" },
    ];
    for (const fields of notReady) {
      const { wellSince } = step({ nodes: [{ ...well("a"), ...fields }, ...others(19)], drains });
      expect([...wellSince.keys()], JSON.stringify(fields)).toEqual([]);
    }
    const warm = {
      ...createFault("disk_filling", "mount:/", "/ fills up"),
      severity: "warning",
      ageSeconds: 1,
    } as const;
    expect([
      ...step({
        nodes: [{ ...well("a"), faults: [warm, { ...lost, severity: "info" }] }, ...others(19)],
        drains,
      }).wellSince.keys(),
    ]).toEqual(["a"]);
  });

  it("is never touched where a person drained it", () => {
    const byPerson = [drainOf("a", { alert: null })];
    expect(step({ nodes, drains: byPerson, wellSince: new Map([["a", 3000]]) }).order).toBeNull();
  });

  it("stays drained the third time in 28 days, until a person says so", () => {
    const wellSince = new Map([["a", 3000]]);
    const of = (drainedAt: number[]) => ({ past: [{ node: "a", drainedAt, backAt: null, byPerson: false }] });
    const times = [now - 28 * 86_400 + 1, now - 5000, now - 100];
    const third = step({ nodes, drains, wellSince, memory: { ...of(times), drains } });
    expect(third.order).toBeNull();
    expect(third.events[0]?.data).toMatchObject({ reason: expect.stringContaining("ringrift undrain a") });
    const older = [now - 28 * 86_400, ...times.slice(1)];
    expect(step({ nodes, drains, wellSince, memory: { ...of(older), drains } }).order).toMatchObject({
      type: "undrain",
    });
  });
});

describe("what became of drained nodes", () => {
  it("is an event when a node is drained, when no job runs on it any more, and when it works again", () => {
    const busy = step({ drains: [drainOf("a", { jobs: 1, jobIds: ["7"] })] });
    expect(names(busy)).toEqual(["RECOVERY_STARTED"]);
    const empty = step({ drains: [drainOf("a")], memory: busy.memory });
    expect(empty.events).toMatchObject([
      {
        name: "NODE_EMPTY",
        data: { action: expect.stringMatching(/^Save a support bundle.* Reboot the node/) },
      },
    ]);
    expect(names(step({ drains: [drainOf("a")], memory: empty.memory }))).toEqual([]);
    const over = step({ drains: [], memory: empty.memory, nodes: [well("a"), ...others(19)] });
    expect(over.events).toMatchObject([
      { name: "RECOVERY_FINISHED", data: { alertId, durationSeconds: 100 } },
    ]);
    expect(over.memory.past).toEqual([
      { node: "a", alert: alertId, drainedAt: [now - 100], backAt: now, byPerson: false },
    ]);
  });

  it("is a person's word where the node works again before it is well, and nothing drains it then", () => {
    const before = step({ drains: [drainOf("a")] });
    const after = step({ drains: [], memory: before.memory });
    expect(after.events).toMatchObject([
      { name: "RECOVERY_FINISHED", data: { reason: "Undrained outside of automation." } },
      { name: "RECOVERY_ADVISED" },
    ]);
    expect(after.order).toBeNull();
    expect(after.memory.past[0]).toMatchObject({ backAt: now, byPerson: true });
  });

  it("is forgotten where a person drained a node that is well, so that maintenance fills no memory", () => {
    const drains = [drainOf("a", { alert: null }), drainOf("b-1", { alert: null })];
    const { memory, events } = step({ drains: [], memory: { drains } });
    expect(events.map(({ name }) => name).filter((name) => name === "NODE_UNDRAINED")).toHaveLength(2);
    // Of the one with a fault, the next fault must be told from this one.
    expect(memory.past).toMatchObject([{ node: "a", byPerson: false }]);
  });

  it("makes no event of nodes that people drained before anybody looked", () => {
    const drains = [drainOf("b-1", { alert: null })];
    expect(names(step({ drains, nodes: others(9), memory: { isKnown: false } }))).toEqual([]);
    expect(names(step({ drains, nodes: others(9) }))).toEqual(["NODE_DRAINED"]);
  });

  it("is not told again by the next leader, though the last one told nobody of it", () => {
    const drains = [drainOf("a")];
    const { memory } = step({ drains });
    expect(names(step({ drains, memory: { past: memory.past } }))).not.toContain("RECOVERY_STARTED");
  });
});

describe("a node that is rebooted or down", () => {
  it("is drained once for one alert, though Slurm renews the time and a leader forgets the drain", () => {
    const { memory } = step({ drains: [drainOf("a")] });
    const renewed = [drainOf("a", { since: now - 1 })];
    expect(step({ memory, drains: renewed }).memory.drains).toMatchObject([{ since: now - 100 }]);
    const again = step({ memory: { ...memory, drains: [] }, drains: renewed });
    expect(again.memory.past).toMatchObject([{ drainedAt: [now - 100] }]);
    expect(names(again)).not.toContain("RECOVERY_STARTED");
  });

  it("is listed where Slurm has it down, without an event, an order or a return", () => {
    const down = [drainOf("a", { alert: null, state: "down", reason: "Not responding" })];
    const { memory, events, order } = step({ drains: down });
    expect([memory.drains, events, order]).toEqual([down, [], null]);
    expect(step({ memory, nodes: [well("a")] }).events).toEqual([]);
    const ours = { drains: [drainOf("a")] };
    const wellSince = new Map([["a", 0]]);
    expect(step({ memory: ours, drains: down, nodes: [well("a")], wellSince })).toMatchObject({
      order: null,
      events: [],
    });
  });

  it("is not drained while its agent is not heard, since its fault may be over", () => {
    expect(whyNot({ nodes: [{ ...sick("a"), link: "suspect" }, ...others(19)] })).toBeUndefined();
  });

  it("is a person's in Kubernetes, whatever the reason says", () => {
    const scheduler = "kubernetes";
    const drains = [drainOf("a", { scheduler, alert: null, reason: "Not responding" })];
    expect(step({ memory: { drains: [drainOf("a", { scheduler })] }, drains }).memory.drains).toEqual(drains);
  });

  it("holds up no other node while its own order fails", () => {
    const alerts = () =>
      ["a", "c"].map((node) => ({ id: alertId, node, kind: "gpu_lost", subject, state: "firing" as const }));
    const failed = new Map([["a", { reason: null, waits: true }]]);
    const nodes = [sick("a"), sick("c"), ...others(18)];
    expect(step({ nodes, alerts, failed }).order).toMatchObject({ type: "drain", node: "c" });
  });
});

describe("a node whose fault a reboot hid before its drain", () => {
  const hold: OpenFault = {
    ...createFault("inspection_required", "node", "inspection required"),
    ageSeconds: 40,
  };
  const held: Case = {
    nodes: [{ ...well("a"), state: "degraded", faults: [hold] }, ...others(19)],
    alerts: () => [{ id: alertId, node: "a", kind: hold.kind, subject: "node", state: "pending" }],
    mayAct: () => true,
  };
  const down = (reason: string): Drain[] => [drainOf("a", { alert: null, state: "down", reason })];

  it("is drained immediately, within the safety limits", () => {
    expect(step(held).order).toEqual({ type: "drain", node: "a", alert: alertId, reason: hold.summary });
    expect(whyNot({ ...held, isPaused: true })).toBe("paused");
  });

  it("is neither drained nor advised on after an operator's undrain or resume", () => {
    for (const drains of [[drainOf("a")], down("Node unexpectedly rebooted")])
      expect(whyNot({ ...held, memory: { drains } })).toBeUndefined();
  });

  it("is drained if Slurm returns it to service by itself", () => {
    expect(step({ ...held, memory: { drains: down("Not responding") } }).order).toMatchObject({
      type: "drain",
    });
  });

  it("keeps the time of a manual undrain while its alert is open", () => {
    const past = [{ node: "a", drainedAt: [], backAt: now - 10, byPerson: false }];
    expect(step({ nodes: [well("a")], memory: { past } }).memory.past).toEqual(past);
    expect(step({ nodes: [well("a")], memory: { past }, alerts: () => [] }).memory.past).toEqual([]);
  });
});
