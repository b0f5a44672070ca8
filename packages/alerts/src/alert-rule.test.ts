import { type FaultOverride, withOverrides } from "@ringrift/rules/internal";
import { expect, it } from "vitest";
import { fault } from "./alerts.test.kit.ts";

it("a severity override applies that severity's delay, unless the fault kind has its own", () => {
  const changed = (change: FaultOverride, alertAfterSeconds: number) => {
    const faults = new Map([["port_down", change]]);
    return withOverrides({ faults }, fault("port_down", { severity: "warning", alertAfterSeconds }));
  };
  expect(changed({ severity: "critical" }, 60)).toMatchObject({
    severity: "critical",
    alertAfterSeconds: 10,
  });
  expect(changed({ severity: "critical" }, 300).alertAfterSeconds).toBe(300);
  expect(changed({ severity: "critical", afterSeconds: 5 }, 60).alertAfterSeconds).toBe(5);
});
