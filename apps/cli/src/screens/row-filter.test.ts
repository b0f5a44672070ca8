import { describe, expect, it } from "vitest";
import { filterNodes, filterRows, noneLeft, type RowFilter } from "./row-filter.ts";

const rows = [
  { id: 1, isBad: true, nodes: ["a", "b"] },
  { id: 2, isBad: false, nodes: ["a"] },
  { id: 3, isBad: true, nodes: ["c"] },
];
const shown = (filter: RowFilter, selected?: ReadonlySet<string>) => {
  const { rows: kept, more } = filterRows(rows, { ...filter, selected }, (row) => row);
  return [kept.map(({ id }) => id), more];
};

describe("a long list", () => {
  it("shows the rows that were asked for, in their order, and counts those past the limit", () => {
    expect(shown({})).toEqual([[1, 2, 3], 0]);
    expect(shown({ bad: true })).toEqual([[1, 3], 0]);
    expect(shown({}, new Set(["a"]))).toEqual([[1, 2], 0]);
    expect(shown({ bad: true, limit: 1 })).toEqual([[1], 1]);
  });

  it("of which the options leave nothing is not an empty one", () => {
    expect(noneLeft(rows, [], "rows")).toBe("No rows match the filters (3 total).");
    expect([noneLeft([], [], "rows"), noneLeft(rows, rows, "rows")]).toEqual([null, null]);
  });

  it("names a node of which nothing is known unless another one was asked for", () => {
    expect(filterNodes(["x", "y"], undefined)).toEqual(["x", "y"]);
    expect(filterNodes(["x", "y"], new Set(["y"]))).toEqual(["y"]);
  });
});
