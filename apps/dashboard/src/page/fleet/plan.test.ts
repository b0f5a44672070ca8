import type { LiveNode } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { allPatches, layOut } from "./plan.ts";

const nodes = (count: number, perRack: number): readonly LiveNode[] =>
  Array.from({ length: count }, (_, index) => ({
    id: `gpu-${index + 1}`,
    state: "healthy",
    fault: null,
    labels: { rack: `r${Math.floor(index / perRack) + 1}` },
    jobs: [],
    gpus: Array.from({ length: 8 }, () => [1, 1, 1, 1, "ok"] as const),
  }));

it.each([
  [1, ""],
  [12, "rack"],
  [1000, ""],
  [10_000, "rack"],
])("has a place for each of %i nodes, grouped by '%s', within the width", (count, by) => {
  for (const width of [330, 950, 3500]) {
    const plan = layOut(nodes(count, 4), by, width);
    const patches = allPatches(plan);
    expect(new Set(patches.flatMap((patch) => patch.nodes)).size).toBe(count);
    for (const { columns } of patches)
      expect(plan.nameWidth + columns * plan.shape.width).toBeLessThanOrEqual(width);
  }
});

it("orders racks and nodes as people count", () => {
  const { groups } = layOut(nodes(44, 4), "rack", 950);
  expect(groups.map(({ name }) => name).slice(-3)).toEqual(["r9", "r10", "r11"]);
  expect(groups[2]?.patches[0]?.nodes).toEqual(["gpu-9", "gpu-10", "gpu-11", "gpu-12"]);
});

it("names a group for nodes without the label", () => {
  const [first, ...others] = nodes(3, 1);
  if (first === undefined) throw new Error("there is no node");
  expect(layOut([{ ...first, labels: {} }, ...others], "rack", 950).groups[0]?.name).toBe("no rack");
});

it("gives each rack a row with its name before it where that fits, and large tiles to few nodes", () => {
  const racks = layOut(nodes(64, 8), "rack", 510);
  expect([racks.nameWidth > 0, racks.groups[0]?.patches[0]?.columns, racks.shape.cell]).toEqual([
    true,
    8,
    11,
  ]);
  expect(layOut(nodes(12, 4), "rack", 510).shape.hasName).toBe(true);
  expect(layOut(nodes(1000, 40), "rack", 510).nameWidth).toBe(0);
});
