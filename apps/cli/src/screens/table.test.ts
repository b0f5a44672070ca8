import { expect, it } from "vitest";
import { numberTable } from "./number-table.ts";
import { cut, table, wrap } from "./table.ts";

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

const family = "👩‍👩‍👧";
const accented = "e\u0301";

it("aligns columns after CJK names, emoji and combining marks", () => {
  const rows = ["训练任务", `${family}🇯🇵`, `caf${accented}`].map((name) => [name, "8"]);
  expect(table(["JOB", "N"], rows, 80).split("\n")).toEqual([
    "JOB       N",
    "训练任务  8",
    `${family}🇯🇵      8`,
    `caf${accented}      8`,
  ]);
  expect(numberTable(["JOB", "N"], rows)).toBe(table(["JOB", "N"], rows, 80));
});

it.each([
  ["训练任务", 8, "训练任务"],
  ["训练任务", 7, "训练任…"],
  ["训练任务", 6, "训练…"],
  [family.repeat(3), 5, `${family.repeat(2)}…`],
  [accented.repeat(4), 4, accented.repeat(4)],
  [accented.repeat(4), 3, `${accented.repeat(2)}…`],
  ["\u001b[31m训练\u001b[39m任务", 4, "\u001b[31m训…\u001b[39m"],
])("cuts %s to %i columns between characters", (line, width, expected) => {
  expect(cut(line, width)).toBe(expected);
});

it("wraps text without spaces by columns, between characters", () => {
  expect(wrap("训".repeat(20), 0, 25).split("\n")).toEqual(["训".repeat(12), "训".repeat(8)]);
  expect(wrap(family.repeat(13), 0, 25).split("\n")).toEqual([family.repeat(12), family]);
});

it("keeps a single character that is wider than the line", () => {
  const syllable = "\u1100".repeat(40);
  expect(wrap(syllable, 0, 24)).toBe(syllable);
});
