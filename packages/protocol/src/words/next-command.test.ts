import { expect, it } from "vitest";
import { createFault } from "../faults/fault.ts";
import { nextCommand } from "./next-command.ts";

const lost = createFault("gpu_lost", "gpu:0000:65:00.0", "GPU 5 fell off the bus (Xid 79)");

it("takes the node out of new work with the scheduler whose jobs the nodes run, and ends none of them", () => {
  expect(nextCommand(lost, ["gpu-03"], "slurm")).toBe(
    "scontrol update nodename=gpu-03 state=drain reason='GPU 5 fell off the bus (Xid 79)'",
  );
  expect(nextCommand(lost, ["gpu-03"], "kubernetes")).toBe("kubectl cordon gpu-03");
});

it("drains all nodes of a row with one command, and names no node where a command takes only one", () => {
  const nodes = ["gpu-1", "gpu-2"];
  expect(nextCommand(lost, nodes, "slurm")).toMatch(/^scontrol update nodename=gpu-1,gpu-2 state=drain /);
  expect(nextCommand(lost, nodes, "kubernetes")).toBe("kubectl cordon gpu-1 gpu-2");
  expect(nextCommand(lost, nodes, null)).toBeNull();
});

it("is the command that the action names, with the name of the node, and none that takes the fault for right", () => {
  const accept = "If the change is intentional, run `ringrift accept NODE`.";
  const fault = createFault("mount_missing", "mount:/scratch", "/scratch is not mounted", {
    action: `Mount it. ${accept}`,
  });
  expect(nextCommand(fault, ["gpu-03"], "slurm")).toBeNull();
  const mount = `${accept} Else run \`ssh NODE mount -a\`.`;
  expect(nextCommand({ ...fault, action: mount }, ["gpu-03"], "slurm")).toBe("ssh gpu-03 mount -a");
  expect(nextCommand({ ...fault, action: "Check its power." }, ["gpu-03"], "slurm")).toBeNull();
});

it("cannot be made to run something else by a name or a text", () => {
  const summary = "it's $(reboot)";
  expect(nextCommand({ ...lost, summary }, ["a;reboot"], "slurm")).toBe(
    `scontrol update nodename='a;reboot' state=drain reason='it'\\''s $(reboot)'`,
  );
});
