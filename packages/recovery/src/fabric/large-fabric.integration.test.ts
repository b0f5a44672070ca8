import { createHash } from "node:crypto";
import { describe, expect, it } from "vitest";
import { type Network, testFabric } from "./simulated-fabric.test.kit.ts";

const rails = 8;
const leafOf = (node: number): number => Math.floor(node / 32);
const layouts = {
  "with labels": (node: number) => ({ switch: `leaf${leafOf(node)}`, rack: `r${node >> 2}` }),
  "without labels": () => ({}),
};

/** From 0 to 1, and the same for the same key. */
function chance(...key: readonly unknown[]): number {
  return createHash("md5").update(key.join()).digest().readUInt32BE() / 2 ** 32;
}

/** Adds 5% of noise, and halves 1% of the results, as other traffic would. */
function noisy(seed: number, network: (from: number, to: number, rail: number) => number): Network {
  let calls = 0;
  return (...link) => {
    calls += 1;
    const draw = chance(seed, "noise", calls);
    return network(...link) * (draw < 0.01 ? 0.5 : 0.95 + 0.05 * draw);
  };
}

/** Slow in one direction, lossy in both, or dead. */
function badPorts(seed: number, isBad: (node: number, rail: number) => boolean): Network {
  const kinds = [
    [0.3, 1],
    [1, 0.6],
    [0.5, 0.5],
    [0, 0],
  ];
  const share = (node: number, rail: number, way: 0 | 1): number =>
    isBad(node, rail) ? (kinds[Math.floor(4 * chance(seed, "kind", node, rail))]?.[way] ?? 1) : 1;
  return noisy(seed, (from, to, rail) => Math.min(share(to, rail, 0), share(from, rail, 1)));
}

describe.each(Object.entries(layouts))("2,048 nodes with 8 rails, %s", (_, labelsOf) => {
  it.each([0.005, 0.05])("name nearly all bad ports at a share of %d, and no healthy one", (share) => {
    const all = Array.from(
      { length: 2048 * rails },
      (_, index) => `${Math.floor(index / rails)}/${index % rails}`,
    );
    const bad = new Set(all.filter((port) => chance(share, port) < share));
    const network = badPorts(1, (node, rail) => bad.has(`${node}/${rail}`));
    const { ports, rounds } = testFabric({ nodes: 2048, rails, network, labelsOf });
    console.info(`${ports("failed").length} of ${bad.size} named in ${rounds} rounds`);
    expect([...ports("failed"), ...ports("could_not_test")].filter((port) => !bad.has(port))).toEqual([]);
    expect(ports("passed").filter((port) => bad.has(port))).toEqual([]);
    expect(ports("failed").length / bad.size).toBeGreaterThanOrEqual(0.95);
  });

  it.each([
    ["only uplink is slow", 1, 0.3],
    ["only uplink is dead", 1, 0],
    ["uplink for half of the pairs is slow", 0.5, 0.3],
  ])("fail no port if a switch's %s", (_, affected, share) => {
    const network = noisy(2, (from, to, rail) =>
      rail === 3 && (leafOf(from) === 7) !== (leafOf(to) === 7) && chance(from, to) < affected ? share : 1,
    );
    const { ports, paths } = testFabric({ nodes: 2048, rails, network, labelsOf });
    expect(ports("passed")).toHaveLength(2048 * rails);
    if (affected === 1)
      expect(paths().filter((path) => /^Rail 3.*gpu-(224|255)\b/.test(path))).toHaveLength(2);
  });
});

it("needs no more rounds or time for more nodes", () => {
  const efforts = [16, 128, 2048].map((nodes) => {
    const network: Network = (from, to, rail) => ([3, 4, 11].includes(to) || from === 8 ? 0.3 + rail / 2 : 1);
    const { rounds, waves, ports } = testFabric({ nodes, rails: 2, network });
    return { rounds, waves, failed: ports("failed") };
  });
  console.info(efforts[0]);
  expect(efforts).toEqual(Array(3).fill({ ...efforts[0], failed: ["3/0", "4/0", "8/0", "11/0"] }));
});
