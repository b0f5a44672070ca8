import { expect, it } from "vitest";
import { matchNodeList, selectNodes } from "./node-selection.ts";

const known = ["gpu-1", "GPU-1", "gpu-2", "cpu-1", "Dgx-1"];

it("ignores letter case unless an ID matches exactly", () => {
  expect(selectNodes(["GPU-1", "GPU-2", "CPU-*"], known)).toEqual(["GPU-1", "gpu-2", "cpu-1"]);
  expect(selectNodes(["gpu-*"], known)).toEqual(["gpu-1", "gpu-2"]);
  expect(() => selectNodes(["Gpu-1"], known)).toThrow("Ambiguous node Gpu-1");
});

it("reports every name that matches nothing", () => {
  expect(() => selectNodes(["gpu-1", "gpu-02", "tpu-*"], known)).toThrow("No node matches gpu-02, tpu-*.");
});

it("produces patterns that match case-sensitively", () => {
  expect(matchNodeList("GPU-2,CPU-*,dgx-*,gpu-*", known).patterns).toEqual([
    "gpu-2",
    "cpu-*",
    "Dgx-1",
    "gpu-*",
  ]);
});
