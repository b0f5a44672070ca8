import * as fc from "fast-check";
import { expect, it } from "vitest";
import { judgeSensors } from "./judge-sensors.ts";
import { parseSensors } from "./sensors.ts";

const line = (name: string, status: string, entity: string, reading: string, number = "01"): string =>
  `${name.padEnd(16)} | ${number}h | ${status.padEnd(3)} | ${entity.padStart(4)} | ${reading}`;

/** The summaries of the faults in `now`, on a host that showed `before` earlier. */
function faults(now: readonly string[], before: readonly string[] = []): readonly string[] {
  const present = (parseSensors(before.join("\n")) ?? []).filter(({ isPresent }) => isPresent);
  const expected = present.map(({ id }) => id);
  return judgeSensors(parseSensors(now.join("\n")) ?? [], expected).faults.map(({ summary }) => summary);
}

const supplyFailures = [
  line("Status", "ok", "10.1", "Presence detected, Failure detected"),
  line("Status", "ok", "10.2", "0 Watts, Presence detected, Power Supply AC lost"),
  line("PS2 Status", "ok", "7.1", "Presence detected, Predictive failure"),
  line("PSU2_Status", "ok", "7.1", "AC out-of-range, but present"),
  line("PS Redundancy", "ok", "7.1", "Redundancy Lost"),
  line("Redundancy", "ok", "21.1", "Non-Redundant: Sufficient from Redundant"),
  line("PS 1 Fan Fault", "ok", "7.1", "State Asserted"),
  line("PSU1 Fan", "lcr", "30.1", "0 RPM"),
  line("Temp", "ucr", "10.1", "90 degrees C"),
];
const fanFailures = [
  line("Tach 1", "lcr", "7.1", "120 RPM"),
  line("Fan 2 Status", "ok", "29.2", "Transition to Off Line"),
  line("Fan 3 Status", "ok", "29.3", "Transition to Degraded"),
  line("Fan Redundancy", "ok", "7.1", "Redundancy Degraded"),
  line("Module 2", "ok", "30.2", "Transition to Critical from less severe"),
];
const harmless = [
  line("PS1 Status", "ok", "10.1", "Presence detected"),
  line("PS2 Status", "ok", "10.2", ""),
  line("PS3 Status", "ok", "10.3", "Predictive Failure Deasserted"),
  line("PS1 PG", "ok", "10.1", "State Asserted"),
  line("PS1 Fault", "ok", "10.1", "State Deasserted"),
  line("PS Redundancy", "ok", "7.1", "Fully Redundant"),
  line("FAN1", "lnr", "29.1", "0 RPM"),
  line("Fan 4 Status", "ok", "29.4", "Transition to Running"),
  line("FAN4", "ns", "29.4", "No Reading"),
  line("FAN5", "ok", "29.5", "0 RPM"),
  line("FAN6", "ucr", "29.6", "25400 RPM"),
  line("FAN7", "lnc", "29.7", "900 RPM"),
  line("Temp", "ucr", "3.1", "99 degrees C"),
  line("Mem Redundancy", "ok", "32.1", "Redundancy Lost"),
  line("Drive 1", "ok", "26.1", "Predictive Failure"),
  "Get SDR 0040 command failed",
];

it("reports one fault for each failed type of component, among any harmless sensors", async () => {
  const mixed = fc.shuffledSubarray([...supplyFailures, ...fanFailures, ...harmless]);
  await fc.assert(
    fc.property(mixed, fc.constantFrom("", "\r", "  "), (lines, ending) => {
      const has = (failures: string[]): boolean => lines.some((one) => failures.includes(one));
      expect(faults(lines.map((one) => one + ending)).map((text) => text.split(":")[0])).toEqual([
        ...(has(supplyFailures) ? ["Power supply fault"] : []),
        ...(has(fanFailures) ? ["Fan fault"] : []),
      ]);
    }),
    { seed: 1 },
  );
});

it("judges each sensor by itself", () => {
  for (const one of harmless) expect(faults([one]), one).toEqual([]);
  for (const one of supplyFailures) expect(faults([one]), one).toEqual([expect.stringMatching(/^Power/)]);
  for (const one of fanFailures) expect(faults([one]), one).toEqual([expect.stringMatching(/^Fan/)]);
});

it("reads any sensor name, also one with the column separator", async () => {
  await fc.assert(
    fc.property(fc.string({ maxLength: 16 }), (name) => {
      const sensors = parseSensors(line(name, "ok", "10.1", "Failure detected", "C8"));
      expect(sensors).toMatchObject([{ name: name.trim(), component: "power", failure: "Failure detected" }]);
    }),
    { seed: 2, examples: [["A | B"]] },
  );
});

it("finds no sensors in other text", async () => {
  await fc.assert(
    fc.property(fc.string({ unit: "binary" }), (text) => parseSensors(text) === null),
    { seed: 3 },
  );
});

it("reports a component that disappears, and tells equal names apart", () => {
  const fan = (number: string, reading: string): string => line("Fan", "ok", "7.1", reading, number);
  const before = [
    fan("30", "5040 RPM"),
    fan("31", "No Reading"),
    line("PS1", "ok", "10.1", "Device Present"),
  ];
  expect(faults(before, before)).toEqual([]);
  expect(faults([fan("30", "0 RPM")], before)).toEqual(["Fan fault: Fan (0 RPM)"]);
  expect(faults([fan("30", "No Reading"), line("PS1", "ok", "10.1", "")], before)).toEqual([
    "Power supply fault: PS1 (not present)",
    "Fan fault: Fan (No Reading)",
  ]);
  expect(faults([fan("30", "No Reading")], before)).toEqual([expect.stringContaining("unavailable")]);
});

it("allows a standby supply to stop its fan", () => {
  const fan = (reading: string): string[] => [line("PSU2 Fan", "ok", "10.2", reading)];
  expect(faults(fan("0 RPM"), fan("4000 RPM"))).toEqual([]);
});
