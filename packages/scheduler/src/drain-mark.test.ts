import { expect, it } from "vitest";
import { markedReason, readReason } from "./drain-mark.ts";

it("a drain keeps who ordered it and why, and its alert where nobody did", () => {
  const orders = [
    { alert: "k3f9x2m1aa", by: "", reason: "GPU 5 fell off the bus (Xid 79)" },
    { alert: null, by: "anna", reason: "new fans (twice)" },
    { alert: null, by: "anna", reason: "" },
    { alert: null, by: "Anna (ops)", reason: "new fans" },
    { alert: null, by: "", reason: "new fans" },
  ];
  for (const order of orders)
    expect(readReason(markedReason(order), "root")).toEqual({
      ...order,
      by: order.by || "root",
      owner: order.by || undefined,
    });
});

it("text of others is no mark of ours", () => {
  expect(readReason("ringrift: gpu lost", "root").alert).toBeNull();
  expect(readReason("Not ringrift:k3f9x2m1aa", "root").alert).toBeNull();
  const ticket = "GPU 3 is bad (ticket 4711)";
  expect(readReason(ticket, "root")).toEqual({ alert: null, by: "root", reason: ticket });
});

it.each([
  "see ringrift-repair:k3f9x2m1aa:0badcafe",
  "ringrift-repair:k3f9x2m1aa Xid 79",
  "ringrift-repair:ticket:4711",
  "ringrift:ticket",
  "ringrift:maintenance",
])("the reason '%s' is an operator's", (reason) => {
  expect(readReason(reason, "root")).toEqual({ alert: null, by: "root", reason });
});

it("a reason is stored as one line of up to 200 characters", () => {
  expect(markedReason({ alert: null, by: "", reason: `a\n${"b".repeat(300)}` })).toBe(`a ${"b".repeat(198)}`);
});

it("a repair's mark survives Slurm's reboot suffix, and differs from the mark that released servers revert", () => {
  const reason = markedReason({ alert: "k3f9x2m1aa", repairBoot: "0badcafe", by: "", reason: "Xid 79" });
  expect(readReason(`${reason} : reboot issued`, "root")).toMatchObject({
    alert: "k3f9x2m1aa",
    repairBoot: "0badcafe",
  });
  expect(reason).not.toMatch(/^ringrift:/);
});
