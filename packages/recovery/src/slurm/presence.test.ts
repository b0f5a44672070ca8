import fc from "fast-check";
import { expect, it } from "vitest";
import { parsePresence } from "./presence.ts";

const line = (state: string, reason = ""): string =>
  `NodeName=gpu-1 Arch=x86_64 OS=Linux 6.1 #1 SMP State=${state} ThreadsPerCore=1 NextState=RESUME Reason=${reason}\n`;

it.each([
  ["IDLE+CLOUD+POWERING_DOWN", "leaving"],
  ["DOWN+CLOUD+POWERED_DOWN+NOT_RESPONDING", "leaving"],
  ["IDLE+POWERED_DOWN", "leaving"],
  ["IDLE+DRAIN+POWERED_DOWN", "present"],
  ["DOWN*+POWERING_DOWN", "present"],
  ["ALLOCATED+CLOUD+POWER_DOWN", "present"],
  ["DOWN+CLOUD+NOT_RESPONDING", "present"],
  ["ALLOCATED+CLOUD+POWERING_UP", "present"],
])("%s is %s, whatever the reason says", (state, presence) => {
  const words = fc.oneof(
    fc.string(),
    fc.constantFrom("State=IDLE+CLOUD+POWERED_DOWN", "State=IDLE", "NodeName=x"),
  );
  fc.assert(
    fc.property(fc.array(words), (reason) => {
      expect([...parsePresence(line(state, reason.join(" ")))]).toEqual([["gpu-1", presence]]);
    }),
    { seed: 1, numRuns: 30 },
  );
});

it("distinguishes an empty cluster from unrecognized output", () => {
  expect(parsePresence("No nodes in the system\n").size).toBe(0);
  for (const output of ["", "slurm_load_node error: Access/permission denied\n"])
    expect(() => parsePresence(output)).toThrow("unrecognized output");
});
