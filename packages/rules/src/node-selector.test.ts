import { expect, it } from "vitest";
import { complete } from "./complete-receiver.test.kit.ts";
import { selectsNode } from "./node-selector.ts";
import { parseRulesFile } from "./rules-file.ts";

function selected(nodes: string): readonly string[] {
  const { rules } = parseRulesFile(
    `rules:\n  hot:\n    when: gpu_temperature_celsius > 85\n    nodes: ${nodes}`,
    "rules.yaml",
    complete,
  );
  return ["gpu-01", "gpu-02", "gpu-03", "07", "7"].filter((id) =>
    rules.some((rule) => selectsNode(rule, id)),
  );
}

it("selects nodes by range, wildcard or YAML list", () => {
  expect(selected("GPU-[01-02], 7")).toEqual(["gpu-01", "gpu-02", "7"]);
  expect(selected("[07, gpu-*3]")).toEqual(["gpu-03", "07"]);
});

it("skips the malformed part of a string", () => {
  expect(selected("gpu-[2-1],gpu-03")).toEqual(["gpu-03"]);
});

it.each(["['gpu-[2-1]']", "[]"])("rejects %s with its line", (nodes) => {
  expect(() => selected(nodes)).toThrow(/rules.yaml:4:5: .*Invalid node list/);
});
