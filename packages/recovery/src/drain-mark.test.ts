import { expect, it } from "vitest";
import { markedReason, readReason } from "./drain-mark.ts";

it("a drain keeps who ordered it and why, and its alert where nobody did", () => {
  const orders = [
    { alert: "k3f9x2m1aa", by: "", reason: "GPU 5 fell off the bus (Xid 79)" },
    { alert: null, by: "anna", reason: "new fans (twice)" },
    { alert: null, by: "anna", reason: "" },
    { alert: null, by: "", reason: "new fans" },
  ];
  for (const order of orders)
    expect(readReason(markedReason(order), "root")).toEqual({ ...order, by: order.by || "root" });
});

it("text of others is no mark of ours", () => {
  expect(readReason("ringrift: gpu lost", "root").alert).toBeNull();
  expect(readReason("Not ringrift:k3f9x2m1aa", "root").alert).toBeNull();
  const ticket = "GPU 3 is bad (ticket 4711)";
  expect(readReason(ticket, "root")).toEqual({ alert: null, by: "root", reason: ticket });
});

it("a repair's mark survives Slurm's reboot suffix, and differs from the mark that released servers revert", () => {
  const reason = markedReason({ alert: "k3f9x2m1aa", repairBoot: "0badcafe", by: "", reason: "Xid 79" });
  expect(readReason(`${reason} : reboot issued`, "root")).toMatchObject({
    alert: "k3f9x2m1aa",
    repairBoot: "0badcafe",
  });
  expect(reason).not.toMatch(/^ringrift:/);
});
