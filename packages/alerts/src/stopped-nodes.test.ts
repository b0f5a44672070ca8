import { type StoppedNodes, stepReturnedNodes, stepStoppedNodes } from "@ringrift/node-state/internal";
import type { EventOccurrence, NodeHealth } from "@ringrift/protocol";
import { checkEventData } from "@ringrift/protocol/internal";
import { describe, expect, it } from "vitest";
import { down, fault, heard, unheard } from "./alerts.test.kit.ts";

const lost = fault("gpu_lost", { subject: "gpu:1" });
const well = heard("gpu-1");
const broken = heard("gpu-1", [lost], { state: "unhealthy" });
const left = heard("gpu-1", [], { state: "offline", link: "left" });
const unknown = unheard("gpu-1");

/** Each phase is a node and how many seconds it is so; null for a node that is not listed. @returns seconds of each recovery */
function recoveries(
  ...phases: readonly [NodeHealth | null, number, { readonly isSettled: boolean }?][]
): number[] {
  let stopped: StoppedNodes = new Map();
  const events: EventOccurrence[] = [];
  for (const [node, seconds, { isSettled } = { isSettled: true }] of phases)
    for (let second = 0; second < seconds; second += 1) {
      // As the view carries it to the next leader.
      stopped = new Map(JSON.parse(JSON.stringify([...stopped])) as [string, number][]);
      const step = stepStoppedNodes(stopped, node === null ? [] : [node], isSettled, 1);
      stopped = step.stopped;
      events.push(...step.events);
    }
  for (const event of events) checkEventData(event);
  return events.map(({ data }) => ("durationSeconds" in data ? data.durationSeconds : -1));
}

describe("a node recovers", () => {
  it("after being unhealthy, with the duration of the outage", () => {
    expect(recoveries([well, 10], [broken, 60], [well, 10])).toEqual([60]);
    expect(recoveries([broken, 60], [heard("gpu-1", [fault("disk_errors")]), 10])).toEqual([60]);
  });

  it("after an hour, when its agent was stopped for a repair of an hour", () => {
    expect(recoveries([broken, 600], [left, 2990], [unknown, 10], [well, 10])).toEqual([3600]);
  });

  it("after being unreachable, counted from its last heartbeat", () => {
    expect(recoveries([well, 10], [down("gpu-1", 12), 100], [unknown, 5], [well, 1])).toEqual([117]);
  });

  it("with the age of the fault, when the first server starts after the fault", () => {
    const old = heard("gpu-1", [{ ...lost, ageSeconds: 7200 }], { state: "evicted" });
    expect(recoveries([old, 60], [well, 1])).toEqual([7260]);
  });

  it("only once its checks have run", () => {
    const starting = heard("gpu-1", [fault("disk_errors")], { pendingChecks: ["gpu"] });
    expect(recoveries([broken, 60], [starting, 20], [broken, 20], [well, 1])).toEqual([100]);
  });

  it("only once it is undrained, if it was drained for its fault", () => {
    const drained = new Set(["gpu-1"]);
    const out = stepStoppedNodes(new Map([["gpu-1", 60]]), [well], true, 5, drained);
    expect([...out.stopped, ...out.events]).toEqual([["gpu-1", 65]]);
    const back = stepStoppedNodes(out.stopped, [well], true, 5);
    expect(back.events[0]?.data).toMatchObject({ durationSeconds: 70 });
    // One whose fault does not stop it counts from the drain on.
    expect([...stepStoppedNodes(new Map(), [well], true, 5, drained).stopped.keys()]).toEqual(["gpu-1"]);
  });

  it("also when the servers restarted in between", () => {
    expect(recoveries([broken, 60], [null, 20, { isSettled: false }], [broken, 20], [well, 1])).toEqual([
      100,
    ]);
  });
});

it("without a shorter outage if the clock is set back", () => {
  const { stopped } = stepStoppedNodes(new Map([["gpu-1", 60]]), [broken], true, -3600);
  expect([...stopped]).toEqual([["gpu-1", 60]]);
});

describe("a node without an outage does not recover", () => {
  it.each([
    ["a clean stop of its agent", left],
    ["an unknown state", unknown],
    ["retirement", heard("gpu-1", [], { state: "retired" })],
    ["a doubt of the servers", heard("gpu-1", [], { state: "degraded", link: "suspect" })],
  ])("from %s", (_name, node) => {
    expect(recoveries([well, 10], [node, 1000], [well, 10])).toEqual([]);
  });

  it("from the faults of a server", () => {
    expect(recoveries([{ ...broken, role: "server" }, 60], [{ ...well, role: "server" }, 10])).toEqual([]);
  });

  it("and one that was forgotten is a new node", () => {
    expect(recoveries([broken, 60], [null, 20], [well, 10])).toEqual([]);
  });
});

it("a recovered node counts for 24 hours from the start of its outage, but not during another", () => {
  const step = (
    returned: StoppedNodes,
    stopped: StoppedNodes,
    node: NodeHealth,
    elapsed: number,
  ): StoppedNodes => stepReturnedNodes(returned, stepStoppedNodes(stopped, [node], true, elapsed), elapsed);
  const back = step(new Map(), new Map([["gpu-1", 600]]), well, 0);
  expect([...back]).toEqual([["gpu-1", 600]]);
  expect([...step(back, new Map(), well, 85_799)]).toEqual([["gpu-1", 86_399]]);
  expect([...step(back, new Map(), well, 85_800)]).toEqual([]);
  expect([...step(back, new Map(), broken, 1)]).toEqual([]);
  expect([...step(new Map(), new Map([["gpu-1", 86_400]]), well, 0)]).toEqual([]);
});
