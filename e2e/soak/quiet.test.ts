import { expect, it } from "vitest";
import { runHalfHour } from "../harness/quiet/half-hour.ts";

/** A 30-minute run injects every fault scenario. */
const minutes = Number(process.env.QUIET_MINUTES ?? 4);
/** The programs start, and the last fault is repaired. */
const aroundMinutes = 6;
/** Tolerance for late notifications on a busy machine. */
const spareSeconds = process.env.SYSTEM_TEST_LONG === "1" ? 0 : 20;

it("people hear of real faults in time and of nothing else while three servers and four agents have ordinary trouble", {
  timeout: (minutes + aroundMinutes) * 60_000,
}, async () => {
  const { falseAlerts, falseMessages, pauses, late } = await runHalfHour(minutes, spareSeconds);
  expect({ falseAlerts, falseMessages, pauses, late }).toEqual({
    falseAlerts: [],
    falseMessages: [],
    pauses: [],
    late: [],
  });
});
