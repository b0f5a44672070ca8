import { expect, it } from "vitest";
import { cut, table } from "./table.ts";

it("cuts a line to a width, and ends its colours", () => {
  expect(cut("gpu-1 is well", 13)).toBe("gpu-1 is well");
  expect(cut("gpu-1 is well", 8)).toBe("gpu-1 i…");
  expect(cut("\u001b[31mgpu-1\u001b[39m is \u001b[32mwell\u001b[39m", 6)).toBe(
    "\u001b[31mgpu-1\u001b[39m…\u001b[32m\u001b[39m",
  );
});

it("gives each node a line of its own where long names leave no room for the last column", () => {
  const rows = [
    ["a-node-with-a-long-name", "0", "it is hot"],
    ["a-node-with-a-long-name", "1", "it is hot too, and slow"],
    ["b", "0", ""],
  ];
  expect(table(["NODE", "GPU", "REASON"], rows, 60)).toMatch(/^a-node-with-a-long-name {2}0 {4}it is hot$/m);
  expect(table(["NODE", "GPU", "REASON"], rows, 40).split("\n")).toEqual([
    "NODE",
    "  GPU  REASON",
    "a-node-with-a-long-name",
    "  0    it is hot",
    "  1    it is hot too, and slow",
    "b",
    "  0",
  ]);
});
