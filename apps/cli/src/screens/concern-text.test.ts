import { expect, it } from "vitest";
import { causeName } from "./concern-text.ts";

it.each([
  ["gpu-1", ["gpu-1"], "gpu-1"],
  [null, ["gpu-1"], "cluster"],
  [null, ["gpu-1", "gpu-2"], "2 nodes"],
])("names the fault of %s on %j %s", (id, nodes, name) => {
  expect(causeName({ id, nodes })).toBe(name);
});
