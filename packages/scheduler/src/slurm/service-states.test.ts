import { expect, it } from "vitest";
import { Controller } from "./controller.test.kit.ts";

it.each([
  ["DOWN+NOT_RESPONDING", ["n2"]],
  ["DOWN+REBOOT_ISSUED+NOT_RESPONDING", []],
  ["IDLE+DRAIN", []],
])("with n2 in the state %s, Slurm cannot reach %j", async (state, names) => {
  const controller = new Controller();
  controller.nodes.n2.state = state;
  const { outOfService } = await controller.slurm.serviceStates();
  expect(outOfService.flatMap(({ node, isUnresponsive }) => (isUnresponsive ? node : []))).toEqual(names);
});
