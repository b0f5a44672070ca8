import type { CheckReport, GpuStatus, NodeRank } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { samplesOf } from "./gpu-samples.ts";
import { nextRanks } from "./next-ranks.test.kit.ts";
import { toNodeRuns } from "./next-ranks.ts";
import { now, readingOf } from "./rank.test.kit.ts";

/** Of two ranks. Only the second one's GPU has readings. */
function resourcesWith(reasons: readonly string[]): readonly NodeRank["resources"][] {
  const readings: CheckReport["readings"] = [
    { name: "gpu_sm_clock_hertz", labels: { uuid: "1" }, value: 990e6 },
    { name: "gpu_throttle", labels: { uuid: "1", reason: "sw_thermal_slowdown" }, value: 0 },
    ...reasons.map((reason) => ({ name: "gpu_throttle", labels: { uuid: "1", reason }, value: 1 })),
  ].map((reading) => ({ ...reading, source: "gpu", observedAt: now }));
  const statuses = ["0", "1"].map((uuid) => ({ uuid, busId: `gpu-${uuid}` }) as GpuStatus);
  const gpus = samplesOf(statuses, [{ readings } as CheckReport]);
  const look = {
    readings: [readingOf(0), readingOf(1)],
    lastWords: () => null,
    outOfMemory: new Set([]),
    gpus,
  };
  return toNodeRuns(nextRanks([], look, now), now).flatMap(({ ranks }) => ranks.map((one) => one.resources));
}

it.each([
  [[], undefined],
  [["gpu_idle", "applications_clocks_setting"], undefined],
  [["sw_power_cap"], "power_cap"],
  [["applications_clocks_setting"], "clock_setting"],
  [["sw_power_cap", "hw_slowdown"], "hardware"],
  [["hw_slowdown", "hw_thermal_slowdown"], "thermal"],
])("a rank reports its GPU's clock, and the reasons %j as %s", (reasons, throttle) => {
  expect(resourcesWith(reasons)).toEqual([undefined, { smClockMhz: 990, throttle }]);
});
