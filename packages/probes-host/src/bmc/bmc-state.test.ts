import * as fc from "fast-check";
import { expect, it } from "vitest";
import { type BmcState, bmcStateSchema, withRecords, withRun } from "./bmc-state.ts";
import { findCause, newRecords, parseLogInfo, parseRecords } from "./event-log.ts";

const record = (id: number, event: string, time = "12:00:00"): string =>
  `${id.toString(16)} | 01/05/27 | ${time} | ${event}`;
const trip = record(1, "Processor #0x06 | Thermal Trip | Asserted");
const outage = record(2, "Power Unit #0x08 | AC lost | Asserted");

/** A run of the check. The log is null if the BMC does not respond. */
type Run = [boot: string, uptime: number, log: readonly string[] | null];

function causeAfter(...runs: readonly Run[]): string | undefined {
  let state: BmcState | null = null;
  for (const [boot, uptime, log] of runs) {
    const next: BmcState = withRun(state, boot, uptime);
    state = bmcStateSchema.parse(JSON.parse(JSON.stringify(log === null ? next : withRecords(next, log))));
  }
  return state?.rebootCause ? `${state.rebootCause.bootId} ${state.rebootCause.type}` : undefined;
}

it("attributes a record to the boot that it ended, and only to that one", () => {
  expect(causeAfter(["a", 50, []], ["b", 60, [trip]])).toBe("a thermal_trip");
  expect(causeAfter(["a", 50, []], ["b", 60, null], ["b", 180, [trip]], ["b", 9000, []])).toBe(
    "a thermal_trip",
  );
  expect(causeAfter(["a", 50, []], ["b", 60, [trip]], ["c", 60, [trip]])).toBeUndefined();
  expect(causeAfter(["a", 50, []], ["b", 60, null], ["c", 60, [trip]])).toBeUndefined();
});

it("treats the records of the first read as history", () => {
  expect(causeAfter(["a", 50, [trip]], ["b", 60, [trip]])).toBeUndefined();
  expect(causeAfter(["a", 50, null], ["b", 60, [trip]])).toBeUndefined();
});

it("keeps a record that was read before the reboot for 10 minutes", () => {
  const read: Run[] = [
    ["a", 100, []],
    ["a", 220, [trip]],
  ];
  expect(causeAfter(...read, ["a", 700, [trip]], ["b", 60, null], ["b", 800, []])).toBe("a thermal_trip");
  expect(causeAfter(...read, ["a", 701, [trip]], ["b", 60, [trip]])).toBeUndefined();
  expect(causeAfter(...read, ["b", 60, [trip, outage]])).toBe("a power_loss");
});

it("gives no cause for records of unknown age", () => {
  expect(causeAfter(["a", 100, []], ["a", 700, null], ["b", 900, [trip]])).toBe("a thermal_trip");
  expect(causeAfter(["a", 100, []], ["a", 701, null], ["b", 60, [trip]])).toBeUndefined();
  expect(causeAfter(["a", 100, []], ["a", 701, [trip]], ["b", 60, [trip]])).toBeUndefined();
  expect(causeAfter(["a", 100, []], ["b", 901, [trip]])).toBeUndefined();
});

it("finds exactly the added records, however the log was cleared, wrapped or windowed", async () => {
  const step = fc.record({
    added: fc.nat(12),
    isCleared: fc.boolean(),
    window: fc.integer({ min: 12, max: 40 }),
  });
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 20 }), (steps) => {
      let [log, id, time] = [[] as string[], 0, 0];
      let state = withRecords(withRun(null, "a", 0), []);
      for (const { added, isCleared, window } of steps) {
        if (isCleared) [log, id] = [[], 0];
        const fresh = Array.from({ length: added }, () => record(++id, "Fan | Failed", String(++time)));
        log = [...log, ...fresh];
        const records = parseRecords(
          `Warning\n${log
            .slice(-window)
            .map((one) => `  ${one}  \n`)
            .join("")}`,
        );
        expect(newRecords(records, state.seen)).toEqual(fresh);
        state = withRecords(state, records);
      }
    }),
    { seed: 4 },
  );
});

it("prefers the most conclusive event, and ignores recoveries and other sensors", () => {
  const harmless = [
    record(3, "Power Supply #0x51 | Power Supply AC lost | Deasserted"),
    record(4, "Memory #0x53 | Correctable ECC (CPU 1 | DIMM 2) | Asserted"),
    record(5, "Watchdog2 #0x09 | Timer interrupt | Asserted"),
    record(6, "System Boot Initiated | Hard reset | Asserted"),
    "7 | OEM record e0 | 0102",
  ];
  expect(findCause(harmless)).toBeNull();
  expect(findCause([outage, ...harmless, trip])).toEqual({ type: "thermal_trip", record: trip });
});

it("detects a change in a full log by its timestamps", () => {
  const info = (time: string): string => `Entries          : 512\nLast Add Time    : ${time}\n`;
  expect(parseLogInfo(info("10:00"))?.count).toBe(512);
  expect(parseLogInfo(info("10:00"))?.revision).not.toBe(parseLogInfo(info("10:01"))?.revision);
  expect(parseLogInfo("Get SEL Info command failed")).toBeNull();
});
