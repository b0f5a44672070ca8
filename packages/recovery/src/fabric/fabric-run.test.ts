import { describe, expect, it } from "vitest";
import { FabricRun } from "./fabric-run.ts";
import { endpointOf, fullSpeed, type Network, testFabric } from "./simulated-fabric.test.kit.ts";

const healthy: Network = () => 1;
const into =
  (node: number, share: number): Network =>
  (_, to) =>
    to === node ? share : 1;
const touching =
  (nodes: readonly number[], share: number | string): Network =>
  (from, to) =>
    nodes.includes(from) || nodes.includes(to) ? share : 1;
const leaves = (size: number) => (node: number) => ({ switch: `leaf${Math.floor(node / size)}` });

describe("a port", () => {
  it.each([3, 4, 5, 8])("is blamed in every position among %i nodes, and no other is", (nodes) => {
    for (let bad = 0; bad < nodes; bad += 1)
      for (const network of [
        into(bad, 0.3),
        into(bad, 0),
        touching([bad], 0.5),
        (from: number) => (from === bad ? 0.7 : 1),
      ]) {
        const { ports, paths } = testFabric({ nodes, network });
        expect([ports("failed"), ports("could_not_test"), paths()]).toEqual([[`${bad}/0`], [], []]);
      }
  });

  it("is described with its direction, its speed and its partners", () => {
    const { results } = testFabric({
      nodes: 4,
      rails: 2,
      network: (_, to, rail) => (to === 1 && rail === 1 ? 0.25 : 1),
    });
    expect(results.get(1)).toEqual([
      expect.objectContaining({ rail: 0, outcome: "passed" }),
      {
        rail: 1,
        port: "mlx5_1/1",
        outcome: "failed",
        summary: "Receives 98 Gb/s, 25% of the expected 392 Gb/s. Tested with gpu-0 and gpu-2, which passed.",
        inBytesPerSecond: fullSpeed / 4,
        outBytesPerSecond: fullSpeed,
      },
    ]);
  });

  it.each([
    [0.81, []],
    [0.79, ["1/0"]],
  ])("at %d of its peers' speed gives the failures %j", (share, failed) => {
    expect(testFabric({ nodes: 4, network: into(1, share) }).ports("failed")).toEqual(failed);
  });

  it("passes if it was slow only once with each partner", () => {
    const seen = new Set<string>();
    const once: Network = (from, to) => (to === 1 && seen.size < seen.add(`${from}`).size ? 0.3 : 1);
    const { ports, paths } = testFabric({ nodes: 5, network: once });
    expect([ports("passed").length, paths()]).toEqual([5, []]);
  });

  it("is not blamed if its tests do not start, and shows its own error", () => {
    const network: Network = (from, to) => (from === 1 ? "No memory." : to === 1 ? "Refused." : 1);
    const { ports, results } = testFabric({ nodes: 4, network });
    expect([ports("failed"), ports("could_not_test")]).toEqual([[], ["1/0"]]);
    expect(results.get(1)?.[0]?.summary).toBe("No memory.");
  });

  it("is not blamed with only one good partner that can reach it", () => {
    const network: Network = (from, to) => (to !== 1 ? 1 : from === 0 ? "Blocked." : 0.3);
    expect(testFabric({ nodes: 3, network }).ports("could_not_test")).toEqual(["1/0"]);
  });

  it("says that the uplinks are not ruled out if no partner shares its switch", () => {
    const summaryWith = (size: number): string | undefined =>
      testFabric({ nodes: 6, network: into(1, 0), labelsOf: leaves(size) }).results.get(1)?.[0]?.summary;
    expect(summaryWith(1)).toMatch(/^Receives no data\..*Neither is in switch=leaf1/);
    expect(summaryWith(2)).not.toContain("uplinks");
  });
});

describe("a shared cause", () => {
  it("leaves a mostly bad rail untested, and judges the other rails", () => {
    const network: Network = (from, to, rail) =>
      rail === 1 && (from > 1 || to > 1) ? 0.2 : to === 3 ? 0.5 : 1;
    const { ports, results } = testFabric({ nodes: 6, rails: 2, network });
    expect([ports("failed"), ports("could_not_test")]).toEqual([["3/0"], ["2/1", "3/1", "4/1", "5/1"]]);
    expect(results.get(2)?.[1]?.summary).toContain("Most ports of this rail");
  });

  it.each([
    [0.3, "could_not_test"],
    [0.5, "passed"],
  ] as const)("with every port at %d of its speed gives %s", (share, outcome) => {
    expect(testFabric({ nodes: 3, network: () => share }).ports(outcome)).toHaveLength(3);
  });

  it("passes nothing if no data arrives anywhere", () => {
    expect(testFabric({ nodes: 3, network: () => 0 }).ports("could_not_test")).toHaveLength(3);
  });

  it.each([
    ["all ports of a switch", [4, 5, 6, 7], leaves(4), "4 neighboring ports (switch=leaf1)"],
    ["8 adjacent ports without labels", [4, 5, 6, 7, 8, 9, 10, 11], () => ({}), "8 neighboring ports are"],
  ])("is suspected if %s are bad", (_, bad, labelsOf, summary) => {
    const { ports, results } = testFabric({ nodes: 24, network: touching(bad, 0), labelsOf });
    expect(ports("failed")).toEqual([]);
    expect(results.get(4)?.[0]?.summary).toContain(summary);
  });

  it("is not suspected if the switch also has a good port", () => {
    const { ports } = testFabric({ nodes: 24, network: touching([4, 5, 6], 0), labelsOf: leaves(4) });
    expect(ports("failed")).toEqual(["4/0", "5/0", "6/0"]);
  });

  it("is a path between labeled switches, whatever the nodes are called", () => {
    const network: Network = (from, to) => ((from % 3 === 1) !== (to % 3 === 1) ? 0.4 : 1);
    const { ports, paths } = testFabric({
      nodes: 9,
      network,
      labelsOf: (node) => ({ switch: `leaf${node % 3}` }),
    });
    expect(ports("passed")).toHaveLength(9);
    expect(paths()).toEqual([
      expect.stringContaining("between gpu-1 (switch=leaf1) and gpu-6 (switch=leaf0) carries 157 Gb/s, 40%"),
      expect.stringContaining("between gpu-2 (switch=leaf2) and gpu-7 (switch=leaf1)"),
    ]);
  });

  it("fails no port behind a bad uplink, even if nothing shows which nodes share it", () => {
    const isBehind = (node: number): boolean => node % 4 === 1;
    const { ports, paths } = testFabric({
      nodes: 16,
      network: (from, to) => (isBehind(to) && !isBehind(from) ? 0 : 1),
    });
    expect(ports("passed")).toHaveLength(16);
    expect(paths()[0]).toContain("from gpu-0 to gpu-1 carries no data");
  });
});

describe("rails", () => {
  it("follow subnets, also on a node with swapped cables and a port without an address", () => {
    const { ports, results } = testFabric({
      nodes: 4,
      rails: 3,
      network: healthy,
      endpointOf: (node, usual) => ({
        ...usual,
        ports: usual.ports.map((port, at) =>
          node === 1 && at === 1
            ? { ...port, problem: "No address." }
            : { ...port, subnet: `10.${node === 1 ? 2 - at : at}.0.0` },
        ),
      }),
    });
    expect([ports("failed"), ports("could_not_test")]).toEqual([[], ["1/1"]]);
    expect(results.get(1)?.map(({ port }) => port)).toEqual(["mlx5_2/1", "mlx5_1/1", "mlx5_0/1"]);
  });

  it("omit a port that is down everywhere, but not one that is down on one node", () => {
    const { ports } = testFabric({
      nodes: 4,
      rails: 2,
      network: healthy,
      endpointOf: (node, usual) => ({
        ...usual,
        ports: usual.ports.map((port, at) =>
          at === 1 || node === 2 ? { ...port, isDown: true, problem: "Down." } : port,
        ),
      }),
    });
    expect([ports("passed"), ports("could_not_test")]).toEqual([["0/0", "1/0", "3/0"], ["2/0"]]);
  });

  it("never pair or compare different setups", () => {
    const { ports } = testFabric({
      nodes: 7,
      network: (from, to) => (Math.floor(from / 3) !== Math.floor(to / 3) ? 0 : from < 3 ? 0.5 : 1),
      endpointOf: (node, usual) => ({ ...usual, setup: String(Math.floor(node / 3)) }),
    });
    expect([ports("passed").length, ports("could_not_test")]).toEqual([6, ["6/0"]]);
  });
});

describe("a run", () => {
  it("does not blame the partners of a node that leaves", () => {
    const { ports, paths } = testFabric({
      nodes: 5,
      network: touching([2], 0),
      isPresent: (node, tick) => node !== 2 || tick < 7,
    });
    expect([ports("passed"), paths()]).toEqual([["0/0", "1/0", "3/0", "4/0"], []]);
  });

  it("includes a node that joins late", () => {
    const { ports } = testFabric({
      nodes: 5,
      network: into(2, 0.3),
      isPresent: (node, tick) => node !== 2 || tick > 7,
    });
    expect(ports("failed")).toEqual(["2/0"]);
  });

  it("continues without a node that never becomes ready", () => {
    const { ports } = testFabric({
      nodes: 4,
      network: healthy,
      endpointOf: (node, usual) => (node === 1 ? undefined : usual),
    });
    expect(ports("passed")).toEqual(["0/0", "2/0", "3/0"]);
  });

  it("does not pass 2 nodes, because neither can be blamed", () => {
    expect(testFabric({ nodes: 2, network: healthy }).ports("could_not_test")).toHaveLength(2);
  });

  it("respects the limit of steps per tick", () => {
    expect(testFabric({ nodes: 64, network: into(9, 0), maxSteps: 6 }).ports("failed")).toEqual(["9/0"]);
  });

  it.each(["never reports", "reports an earlier leader's result", "cannot be reached"])(
    "ends if a node %s",
    (how) => {
      const run = new FabricRun("new");
      const written = how.includes("earlier")
        ? { id: "old-1", measurements: [{ bytesPerSecond: 1 }] }
        : undefined;
      const members = [0, 1, 2].map((node) => ({
        id: `gpu-${node}`,
        validationId: "v1",
        labels: {},
        endpoint: endpointOf(node, 1),
        written,
      }));
      const finished = [];
      for (let now = 0; finished.length === 0 && now < 3000; now += 2)
        for (const { steps, onError } of run.tick(members, now, 40)) {
          if (how.includes("reached")) onError("Not connected.");
          finished.push(...steps.flatMap(({ step }) => (step.role === "finish" ? step.ports : [])));
        }
      const summary = expect.stringContaining(how.includes("reached") ? "Not connected." : "did not report");
      expect(finished).toMatchObject(members.map(() => ({ outcome: "could_not_test", summary })));
    },
  );
});

it("does not give a node that starts again its earlier result", () => {
  const run = new FabricRun("leader");
  const finishedPorts = (validationId: string, now: number): readonly unknown[] =>
    run
      .tick([{ id: "gpu-0", validationId, labels: {}, endpoint: endpointOf(0, 1) }], now, 40)
      .flatMap(({ steps }) => steps.map(({ step }) => step.role === "finish" && step.ports.length));
  expect([finishedPorts("v1", 0), finishedPorts("v1", 60), finishedPorts("v2", 80)]).toEqual([[], [1], [0]]);
});
