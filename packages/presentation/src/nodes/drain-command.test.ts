import { expect, it } from "vitest";
import { drainCommand } from "./drain-command.ts";

it("drains all nodes with one command of their scheduler, which kills no job", () => {
  const nodes = ["gpu-1", "gpu-2"];
  expect(drainCommand("slurm", nodes, "Xid 79")).toBe(
    "scontrol update nodename=gpu-1,gpu-2 state=drain reason='Xid 79'",
  );
  expect(drainCommand("kubernetes", nodes, "Xid 79")).toBe("kubectl cordon gpu-1 gpu-2");
});

it("quotes node names and reasons", () => {
  expect(drainCommand("slurm", ["a;reboot"], "it's $(reboot)")).toBe(
    `scontrol update nodename='a;reboot' state=drain reason='it'\\''s $(reboot)'`,
  );
});
