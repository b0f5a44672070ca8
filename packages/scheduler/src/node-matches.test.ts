import { expect, it } from "vitest";
import { matchNodes } from "./node-matches.ts";

it.each([
  [["a"], ["A"], { a: "A" }],
  [["a.x"], ["A.X"], { "a.x": "A.X" }],
  [["a"], ["A.x"], { a: "A.x" }],
  [["a.x"], ["A"], { "a.x": "A" }],
  [["a"], ["A", "a", "a.x"], { a: "a" }],
  [["a", "a.x"], ["a.x"], { "a.x": "a.x" }],
  [["a.x"], ["a.y"], {}],
  [["a"], ["a.x", "a.y"], {}],
  [["a.x", "a.y"], ["a"], {}],
])("matches the Nodes %j to the agents %j as %j", (names, ids, expected) => {
  expect(Object.fromEntries(matchNodes(names, ids))).toEqual(expected);
});
