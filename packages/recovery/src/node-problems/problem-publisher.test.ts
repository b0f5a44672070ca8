import { SchedulerError } from "@ringrift/protocol/internal";
import type { NodeEvent, NodeRequests } from "@ringrift/scheduler/internal";
import { expect, it } from "vitest";
import { recoveryLimits } from "../core/recovery-limits.ts";
import type { EventAlert } from "./alert-events.ts";
import type { NodeCondition } from "./condition-writes.ts";
import { fault, node } from "./nodes.test.kit.ts";
import { ProblemPublisher } from "./problem-publisher.ts";
import type { MonitoredNode } from "./verdict.ts";

const start = 10_000;
const broken: MonitoredNode = node({ faults: [fault("gpu_lost")] });
const alert: EventAlert = { ...fault("gpu_lost"), id: "a", node: "n0", state: "firing", since: start };

/** A leader and an API server in virtual time. */
class Simulation {
  now = start;
  isLeader = true;
  isSettled = true;
  fleet: MonitoredNode[];
  alerts: readonly EventAlert[] = [];
  /** Runs after a request has taken effect. */
  respond: (request: string) => unknown = () => null;
  publisher: ProblemPublisher = this.newLeader();
  readonly conditions: Map<string, NodeCondition["condition"]>;
  readonly events: NodeEvent[] = [];
  readonly logs: string[] = [];
  #requests: string[] = [];

  constructor(length = 1) {
    this.fleet = Array.from({ length }, (_, index) => node({ id: `n${index}` }));
    this.conditions = new Map(this.fleet.map(({ id }) => [id, null]));
  }

  newLeader(): ProblemPublisher {
    const answer = async <T>(request: string, result: T): Promise<T> => {
      this.#requests.push(request);
      await this.respond(request);
      return result;
    };
    const nodes = (): NodeCondition[] =>
      [...this.conditions].map(([name, condition]) => ({ name, condition }));
    const requests: NodeRequests = {
      read: (name) => answer(`read ${name}`, nodes().find((each) => each.name === name) ?? null),
      write: ({ name, condition }) => {
        if (this.conditions.has(name)) this.conditions.set(name, condition);
        return answer(`write ${name}`, this.conditions.has(name));
      },
      create: (event) => {
        this.events.push(event);
        return answer(`create ${event.name.replace("ringrift-", "")}`, undefined);
      },
    };
    this.publisher = new ProblemPublisher({
      api: {
        list: () => answer("list", nodes()),
        names: () => answer("names", [...this.conditions.keys()]),
        batch: (work) => work(requests),
      },
      agentIds: () => this.fleet.map(({ id }) => id),
      cluster: { fleet: () => this.fleet, alerts: () => this.alerts, isSettled: () => this.isSettled },
      isLeader: () => this.isLeader,
      limits: recoveryLimits,
      nowSeconds: () => this.now,
      wallSeconds: () => this.now,
      mayDrain: () => false,
      log: (_, text) => this.logs.push(text),
    });
    return this.publisher;
  }

  fail(pattern: RegExp, error: Error = new Error("timeout")): void {
    this.respond = (request) => pattern.test(request) && Promise.reject(error);
  }

  /** Returns the requests of this period. */
  async run(seconds = 2): Promise<readonly string[]> {
    this.#requests = [];
    for (const end = this.now + seconds; this.now < end; this.now += 2) await this.publisher.tick();
    return this.#requests;
  }
}

async function withFault(): Promise<Simulation> {
  const sim = new Simulation();
  sim.fleet = [broken];
  await sim.run();
  return sim;
}

it("keeps the transition time across heartbeats and leaders, until the fault clears", async () => {
  const sim = await withFault();
  sim.newLeader();
  expect(await sim.run(300)).toEqual(["list", "list", "write n0"]);
  expect(sim.conditions.get("n0")).toMatchObject({
    status: "True",
    transitionAt: start,
    heartbeatAt: start + 300,
  });
  sim.fleet = [node()];
  await sim.run();
  expect(sim.conditions.get("n0")).toMatchObject({ status: "False", transitionAt: start + 302 });
  expect(await sim.run(1798)).not.toContain("write n0");
  expect(await sim.run()).toContain("write n0");
});

it("removes the condition of a node that it never knew, once the agents have had time to connect", async () => {
  const sim = await withFault();
  sim.newLeader();
  sim.fleet = [];
  sim.isSettled = false;
  expect(await sim.run()).toEqual(["list"]);
  sim.isSettled = true;
  expect(await sim.run(10)).toEqual(["write n0"]);
  expect(sim.conditions.get("n0")).toBeNull();
});

it("updates a message at most once a minute", async () => {
  const sim = await withFault();
  sim.fleet = [node({ faults: [fault("gpu_lost", { summary: "worse" })] })];
  expect(await sim.run(58)).toEqual([]);
  expect(await sim.run()).toContain("write n0");
});

it("clears a condition whose write timed out but was applied", async () => {
  const sim = new Simulation();
  await sim.run();
  sim.fleet = [broken];
  sim.fail(/write/);
  await sim.run();
  sim.fleet = [node()];
  await sim.run();
  expect(sim.conditions.get("n0")?.status).toBe("False");
});

it("limits the rate at 2,048 nodes, and writes problems first", async () => {
  const sim = new Simulation(2048);
  sim.fleet[2047] = { ...broken, id: "n2047" };
  sim.alerts = sim.fleet.map(({ id }) => ({ ...alert, id, node: id }));
  const requests = await sim.run();
  expect(requests).toHaveLength(1 + 20 + 10);
  expect(requests[1]).toBe("write n2047");
});

it("looks up a new agent once, and stops writing to a deleted Node", async () => {
  const sim = await withFault();
  sim.conditions.set("new", null).delete("n0");
  sim.fleet = [node(), node({ id: "NEW.x" }), node({ id: "vm" })];
  expect(await sim.run(20)).toEqual(["names", "read new", "write n0", "write new"]);
});

it("stops within a batch when it loses the leadership", async () => {
  const sim = new Simulation(3);
  sim.respond = (request) => {
    sim.isLeader = request === "list";
  };
  expect(await sim.run(100)).toEqual(["list", "write n0"]);
});

it("ends a slow batch", async () => {
  const sim = new Simulation(3);
  sim.respond = async () => {
    sim.now += 3;
  };
  expect(await sim.run()).toEqual(["list", "write n0"]);
});

it("is not blocked by a rejected node or Event", async () => {
  const sim = new Simulation(2);
  sim.alerts = [alert, { ...alert, id: "b" }];
  sim.fail(/write n0|create a/);
  expect(await sim.run(4)).toEqual(expect.arrayContaining(["write n1", "create b"]));
});

it("backs off, logs once and reports a fault during an outage", async () => {
  const sim = new Simulation();
  sim.fail(/./);
  await sim.run(58);
  expect(sim.publisher.faults()).toEqual([]);
  expect(await sim.run(300)).toHaveLength(10);
  expect(sim.logs).toEqual(["Failed to read nodes in Kubernetes: timeout"]);
  expect(sim.publisher.faults()).toMatchObject([{ evidence: "timeout", ageSeconds: 358 }]);
  sim.respond = () => null;
  expect(await sim.run(30)).toContain("write n0");
  expect(sim.publisher.faults()).toEqual([]);
});

it("honors Retry-After", async () => {
  const sim = new Simulation();
  sim.fail(/./, new SchedulerError("busy", { code: "SCHEDULER_FAILED", retryAfterSeconds: 90 }));
  expect(await sim.run(90)).toEqual(["list"]);
});

it("creates one Event per fired alert, and does not recreate an expired one", async () => {
  const sim = new Simulation();
  sim.alerts = [
    alert,
    { ...alert, id: "b", kind: "drill" },
    { ...alert, id: "c", state: "resolved" },
    { ...alert, id: "d", state: "pending" },
    { ...alert, id: "e", node: null },
  ];
  await sim.run(10);
  sim.now += 3600;
  sim.newLeader();
  await sim.run();
  expect(sim.events.map(({ type, reason, message }) => `${type} ${reason} ${message}`)).toEqual([
    "Warning GpuLost broken (critical alert a)",
    "Normal Drill broken (critical alert b)",
    "Normal GpuLost broken (resolved alert c)",
  ]);
  sim.alerts = [{ ...alert, id: "d" }];
  expect(await sim.run()).toEqual(["create d"]);
});
