import { expect, it } from "vitest";
import { asksForDrain, isRepairable } from "./drain-advice.ts";
import { createCustomFault, createFault, faultSchema } from "./fault.ts";
import { type FaultKind, faultCatalog } from "./fault-catalog.ts";
import { remedyOf } from "./remedy.ts";
import { shownFault } from "./shown-fault.ts";

const lost = createFault("gpu_lost", "gpu:0000:3b:00.0", "GPU 5 fell off the bus");

it.each([
  ["an added word", (action: string) => `${action} Hurry.`],
  ["another text", () => "See the runbook."],
])("gives every cataloged fault the same steps if a peer sends its action with %s", (_, reword) => {
  for (const kind of Object.keys(faultCatalog) as FaultKind[]) {
    const fault = createFault(kind, "node", "");
    const received = faultSchema.parse({ ...fault, action: reword(fault.action).slice(0, 500) });
    expect(remedyOf(received), kind).toEqual(faultCatalog[kind].remedy);
    expect([asksForDrain(received), isRepairable(received)], kind).toEqual([
      asksForDrain(fault),
      isRepairable(fault),
    ]);
  }
});

it("keeps a probe's own action for a cataloged kind, and adds no drain", () => {
  const fault = faultSchema.parse(createFault("gpu_lost", "node", "lost", { action: "Call the vendor." }));
  expect(remedyOf(fault)).toEqual([{ type: "task", text: "Call the vendor." }]);
});

it("never drains or repairs for a stored fault whose own action asked for neither", () => {
  const stored = { ...lost, action: "Restart the job.", drainAdvice: undefined };
  expect([asksForDrain(stored), isRepairable(stored)]).toEqual([false, false]);
});

it("has no steps for a fault that is clearing", () => {
  expect(remedyOf(shownFault({ ...lost, backSeconds: 3 }))).toEqual([]);
});

it("parses the action of a custom fault", () => {
  const fault = createCustomFault("fan", {
    severity: "critical",
    summary: "",
    action: "Drain the node, then reboot it.",
  });
  expect(remedyOf(fault).map(({ type }) => type)).toEqual(["drain", "reboot"]);
});
