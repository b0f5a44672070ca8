// core: pure
import { type Judgement, noResult } from "@ringrift/probe-kit/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import { advise, counted } from "@ringrift/protocol/internal";
import type { Sensor } from "./sensors.ts";

/**
 * One fault for all fans and one for all supplies, because several sensors report the same failure.
 *
 * @param expected IDs of the sensors that were present earlier in this boot. Other absent ones are empty connectors.
 * @param earlier The same for earlier boots, so that a reboot does not turn a failed fan into an unused header.
 */
export function judgeSensors(
  all: readonly Sensor[],
  expected: readonly string[],
  earlier: readonly string[] = [],
): Judgement {
  const sensors = all.filter(
    ({ id, mayBeUnused }) => !mayBeUnused || expected.includes(id) || earlier.includes(id),
  );
  const unused =
    all.length === sensors.length
      ? ""
      : `; ${counted(all.length - sensors.length, "fan header")} at 0 RPM never seen in use`;
  const readable = sensors.filter(({ reading }) => reading !== "No Reading" && reading !== "Disabled");
  // A restarting BMC lists its sensors before it can read them.
  if (readable.length === 0 && expected.length > 0) return unknownState("the BMC has no sensor readings");
  if (readable.length === 0)
    return {
      faults: [],
      absence: "not_applicable",
      reason: `the BMC has no fan or power supply readings${unused}`,
    };
  const problems = (of: Sensor["component"]): readonly string[] =>
    sensors.flatMap(({ id, name, component, reading, failure, isPresent }) => {
      const problem = failure ?? (!isPresent && expected.includes(id) ? reading || "not present" : null);
      return component === of && problem !== null ? `${name} (${problem})` : [];
    });
  return {
    faults: [
      ...faultOf("power_supply_failed", "Power supply fault", problems("power")),
      ...faultOf("fan_failed", "Fan fault", problems("fan")),
    ],
    reason: `${counted(readable.length, "fan and power supply sensor")} healthy${unused}`,
  };
}

function faultOf(
  kind: "power_supply_failed" | "fan_failed",
  title: string,
  problems: readonly string[],
): readonly Fault[] {
  if (problems.length === 0) return [];
  const more = problems.length > 1 ? ` and ${counted(problems.length - 1, "more sensor")}` : "";
  return [createFault(kind, "node", `${title}: ${problems[0]}${more}`, { evidence: problems.join("; ") })];
}

/** Keeps open faults, but raises no alert: BMCs hang and restart without any effect on jobs. */
export function unknownState(reason: string): Judgement {
  const fault = noResult("check:bmc", `Check bmc unavailable: ${reason}`, [
    advise.task("Run `sudo ipmitool sdr elist` on the node."),
    advise.note("If the BMC does not respond, restart it."),
  ]);
  return { faults: [{ ...fault, severity: "info" }], reason };
}
