import { stripVTControlCharacters } from "node:util";
import { fabricMatrix } from "@ringrift/presentation/internal";
import type { Validation } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { fabricScreen } from "./fabric-screen.ts";

/** The last node has a slow port on the last rail, and one more node was refused. */
function screen(nodes: number, rails: number, isShort: boolean): string {
  const members = Array.from({ length: nodes }, (_, at) => {
    const ports = Array.from({ length: rails }, (_, rail) => {
      const isSlow = at === nodes - 1 && rail === rails - 1;
      const rates = { inBytesPerSecond: isSlow ? 15e9 : 49e9, outBytesPerSecond: 49e9 };
      return {
        rail,
        port: `mlx5_${rail}`,
        outcome: isSlow ? "failed" : "passed",
        summary: "Slow.",
        ...rates,
      };
    });
    const result = { outcome: at === nodes - 1 ? "failed" : "passed", summary: "", tests: [] };
    return {
      node: `gpu-${at}`,
      validation: { fabric: { ports }, result } as unknown as Validation,
      error: null,
    };
  });
  const refused = { node: "busy", validation: null, error: `Not drained. ${"Drain it. ".repeat(12).trim()}` };
  return stripVTControlCharacters(fabricScreen(fabricMatrix([...members, refused]), isShort, 80));
}

it.each([
  [8, 1],
  [16, 2],
])("fits %i rails into 80 columns with %i table(s)", (rails, tables) => {
  const text = screen(3, rails, true);
  expect(text.split("\n").filter((line) => line.length > 80)).toEqual([]);
  expect(text.match(/^NODE /gm)).toHaveLength(tables);
  expect(text.match(/RAIL \d+/g)).toHaveLength(rails);
  expect(text.match(/Not drained/g)).toHaveLength(1);
  expect(text).toMatch(/^■ gpu-2 .*● 392 +■ 120\/392$/m);
});

it("omits passing nodes only on a terminal, and says so", () => {
  const short = screen(2048, 2, true);
  expect(short.match(/^\S gpu-\d+/gm)).toEqual([
    "■ gpu-2047",
    ...Array.from({ length: 10 }, (_, at) => `● gpu-${at}`),
  ]);
  expect(short).toContain("Not shown: 2037 more that passed.");
  expect(screen(2048, 2, false).match(/^\S gpu-\d+/gm)).toHaveLength(2048);
});
