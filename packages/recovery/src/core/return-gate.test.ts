import type { Drain } from "@ringrift/protocol";
import type { Repair } from "@ringrift/protocol/internal";
import { bootTag } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { otherAlert, repairAt } from "../repair/stages.test.kit.ts";
import { mayReturn } from "./return-gate.ts";

it.each<[Partial<Repair>, boolean]>([
  [{}, true],
  [{ state: "failed" }, true],
  [{ state: "completed" }, false],
  [{ state: "canceled" }, false],
  [{ node: "gpu-2" }, false],
  [{ alert: otherAlert }, false],
])("a validation that passed for a repair with %j allows the undrain: %s", async (fields, allows) => {
  const [node, { slurm, repair: passed }] = await repairAt("undrain waiting");
  const [drain] = await slurm.drains();
  const repair = { ...(passed as Repair), ...fields };
  node.amendValidation({ alert: repair.alert });
  expect(mayReturn(drain as Drain, node.health(), [repair])).toBe(allows);
});

it("the boot tag matches the one in existing drain marks", () => {
  expect(bootTag("6f1c2a90-77d3-4b1e-9c55-12340badcafe")).toBe("0badcafe");
});
