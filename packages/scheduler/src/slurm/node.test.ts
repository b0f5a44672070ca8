import * as fc from "fast-check";
import { expect, it } from "vitest";
import { acceptsJobs, isLeaving, outOfService, parseNode, type SlurmNode, scheduledNode } from "./node.ts";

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
  ["IDLE+DRAIN", "NHC: check_fs_mount", { reason: "NHC: check_fs_mount", isPlanned: false, isBusy: false }],
  ["MIXED+DRAIN", "Kill task failed", { isPlanned: false, isBusy: true }],
  ["ALLOCATED+NOT_RESPONDING", "none", { reason: "not responding", isBusy: false }],
  ["IDLE+COMPLETING+DRAIN", "none", { reason: "no reason given", isBusy: false }],
  ["IDLE+DRAIN", "new fans (by ann)", { reason: "new fans", isPlanned: true }],
  ["IDLE+DRAIN", "new fans (via ringrift) : reboot timed out", { isPlanned: true }],
  ["DOWN+DRAIN", "bad DIMM : also held by ann: RMA", { isPlanned: true }],
  ["IDLE+DRAIN", "ringrift:abcdefghjk GPU 0 is lost (by ann)", { isPlanned: false }],
  ["DOWN+REBOOT_ISSUED", "Reboot ASAP", { isPlanned: false, isRebooting: true }],
  ["DOWN+MAINTENANCE+RESERVED", "Not responding", { isPlanned: true }],
  ["MIXED+DRAIN+POWER_DOWN", "none", { isPlanned: true }],
  ["DOWN+CLOUD+POWERED_DOWN", "ResumeTimeout reached", { isPlanned: true }],
  ["DOWN+POWERED_DOWN", "ResumeTimeout reached", { isPlanned: false }],
])("%s with the reason %j is out of service as %j", (state, reason, expected) => {
  expect(outOfService(parse(state, ` Reason=${reason} [root@MARK1]`))).toMatchObject(expected);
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
