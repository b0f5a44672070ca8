import type { JobRank } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { nodesInOrder, shortName } from "./rank-order.ts";

const rank = (node: string, number: number | null, pid = 1) => ({ node, rank: number, pid }) as JobRank;

it("keeps each rank at its place, however the server sorts them", () => {
  const ranks = [rank("b", 3), rank("a", 1), rank("b", 2), rank("a", 0)];
  const places = nodesInOrder(ranks).map(([node, own]) => [node, ...own.map((one) => one.rank)]);
  expect(places).toEqual([
    ["a", 0, 1],
    ["b", 2, 3],
  ]);
  const unnumbered = nodesInOrder([rank("b", null, 2), rank("a", null, 9), rank("a", null, 4)]);
  expect(unnumbered.map(([node, own]) => [node, ...own.map(({ pid }) => pid)])).toEqual([
    ["a", 4, 9],
    ["b", 2],
  ]);
});

it("shows of a long name the part in which nodes differ", () => {
  expect(shortName("gpu-041")).toBe("gpu-041");
  expect(shortName("h100-sxm5-rack12-node-037.train.example.com")).toBe("…node-037");
});
