import { createFault, faultCatalog } from "@ringrift/protocol";
import { alertDelaySeconds, directReportText, saidOutright } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { checks } from "../../packages/probes/src/checks.ts";

it("a runbook states a second alert delay exactly where a check reports the fault outright", () => {
  const outright = checks.flatMap((check) =>
    check.faults.filter((kind) => check.isSaidOutright?.(createFault(kind, "node", "Failed")) === true),
  );
  expect(outright).toContain("gpu_lost");
  for (const kind of outright) {
    const fault = createFault(kind, "node", "Failed");
    const differs = alertDelaySeconds(fault) !== alertDelaySeconds(saidOutright(fault));
    expect(directReportText(kind, faultCatalog[kind]), kind).toHaveLength(differs ? 1 : 0);
  }
});
