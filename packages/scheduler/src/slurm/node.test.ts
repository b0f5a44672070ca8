import * as fc from "fast-check";
import { expect, it } from "vitest";
import { acceptsJobs, isLeaving, parseNode, removalReason, type SlurmNode, scheduledNode } from "./node.ts";

const parse = (state: string, text = ""): SlurmNode =>
  parseNode(`NodeName=n1 OS=Linux 6.1 #1 SMP State=${state} NextState=RESUME${text}`, "MARK") ??
  expect.fail();

it.each([
  ["IDLE+CLOUD+POWERING_DOWN", true],
  ["DOWN+CLOUD+POWERED_DOWN+NOT_RESPONDING", true],
  ["IDLE+POWERED_DOWN", true],
  ["IDLE+DRAIN+POWERED_DOWN", false],
  ["DOWN*+POWERING_DOWN", false],
  ["ALLOCATED+CLOUD+POWER_DOWN", false],
  ["DOWN+CLOUD+NOT_RESPONDING", false],
  ["ALLOCATED+CLOUD+POWERING_UP", false],
])("%s is leaving: %s", (state, expected) => {
  expect(isLeaving(parse(state))).toBe(expected);
});

it.each([
  ["MIXED+PLANNED", true, undefined],
  ["ALLOCATED+COMPLETING", true, undefined],
  ["MIXED+REBOOT_REQUESTED", true, undefined],
  ["IDLE+POWERED_DOWN+NOT_RESPONDING", true, undefined],
  ["IDLE+MAINTENANCE+RESERVED", false, undefined],
  ["MIXED+DRAIN", false, undefined],
  ["UNFAMILIAR", false, undefined],
  ["IDLE*", false, "not responding"],
  ["UNKNOWN", false, "not responding"],
  ["DOWN+NOT_RESPONDING", false, "down"],
  ["IDLE+FAIL", false, "failed"],
  ["DOWN+REBOOT_ISSUED", false, "rebooting"],
])("%s accepts jobs: %s, and is down as: %s", (state, accepts, down) => {
  expect([acceptsJobs(parse(state)), scheduledNode(parse(state)).down?.state]).toEqual([accepts, down]);
});

it.each([
  ["IDLE+DRAIN", false],
  ["DOWN+DRAIN", false],
  ["IDLE+DRAIN+NOT_RESPONDING", true],
  ["IDLE+DRAIN+INVALID_REG", true],
  ["IDLE+DRAIN+REBOOT_REQUESTED", true],
])("%s is drained, and down: %s", (state, isDown) => {
  expect(scheduledNode(parse(state))).toMatchObject({ drain: { jobs: null }, isDown });
});

it.each([
  ["IDLE+DRAIN", "Prolog error", true],
  ["MIXED+DRAIN", "Kill task failed (JobId=7 StepId=0)", true],
  ["DOWN", "Node unexpectedly rebooted", true],
  ["DOWN+DRAIN", "Reboot ASAP : reboot timed out", true],
  ["IDLE+DRAIN", "Prolog error, ask Ann", false],
  ["IDLE+DRAIN", "new fans : reboot timed out", false],
  ["IDLE+DRAIN", "none", false],
  ["DOWN+DRAIN", "Reboot ASAP : reboot issued", false],
  ["DOWN+REBOOT_ISSUED", "Not responding", false],
  ["DOWN+CLOUD+POWERED_DOWN", "ResumeTimeout reached", false],
  ["IDLE", "Not responding", false],
])("%s with the reason %j is Slurm's own removal: %s", (state, reason, expected) => {
  expect(removalReason(parse(state, ` Reason=${reason} [root@MARK1]`))).toBe(expected ? reason : null);
});

it("no reason or comment is parsed as a field", async () => {
  const unit = fc.constantFrom(
    " State=DOWN",
    " GresUsed=gpu:8",
    " Reason=",
    " Comment=",
    " [eve@1]",
    "[",
    "|",
    "x",
  );
  await fc.assert(
    fc.property(fc.string({ unit }), fc.string({ unit }), (reason, comment) => {
      const plain = parse("IDLE+DRAIN");
      expect(parse("IDLE+DRAIN", ` Comment=${comment}`)).toEqual(plain);
      expect(parse("IDLE+DRAIN", ` Reason=${reason} [ada@lab@MARK7] Comment=${comment}`)).toEqual({
        ...plain,
        reason,
        user: "ada@lab",
        since: 7,
      });
    }),
    { seed: 1 },
  );
});
