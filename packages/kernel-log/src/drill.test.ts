import { drillNames } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { createDrill } from "./drill.ts";

const gpu = { busId: "0000:3b:00.0", index: 5, uuid: "GPU-5" };

it("A drill is what a real line of the driver says, marked as a drill", () => {
  expect(createDrill("xid79", gpu, "k3f9", 1_800_000_000)).toEqual({
    kernelLine:
      "NVRM: Xid (PCI:0000:3b:00): 79, pid='<unknown>', name=<unknown>, GPU has fallen off the bus.",
    fault: {
      kind: "drill",
      subject: "drill:k3f9",
      severity: "critical",
      summary: "DRILL: GPU 5 fell off the bus (Xid 79)",
      action: "No action required. This is a drill and resolves automatically.",
      alertAfterSeconds: 10,
      evidence:
        "NVRM: Xid (PCI:0000:3b:00): 79, pid='<unknown>', name=<unknown>, GPU has fallen off the bus.",
    },
  });
});

it.each(drillNames)("The drill %s works on a host without a GPU, and is an alert", (name) => {
  const { fault } = createDrill(name, null, "a", 1_800_000_000);
  expect(fault.summary).toMatch(
    new RegExp(`^DRILL: .*GPU 0.*Xid ${name.slice(3)}|^DRILL: Xid ${name.slice(3)} on GPU 0`),
  );
  expect(fault.severity).not.toBe("info");
});
