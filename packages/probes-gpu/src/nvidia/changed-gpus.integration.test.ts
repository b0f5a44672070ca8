import { readFileSync } from "node:fs";
import { conclusionOf, readCapture, smiCaptureNames } from "@ringrift/probe-kit/test-kit";
import { describe, expect, it } from "vitest";
import { judgeHostGpus } from "./host-gpus.ts";
import { parseSmi } from "./smi-parse.ts";

/** The number of the GPU or null for all, the element, and its text; null where it is missing. */
type Change = readonly [gpu: number | null, place: string, text: string | null];

const fixture = (path: string) => new URL(`../../../probes/fixtures/${path}`, import.meta.url);
const { withChanges, withGpus } = (await import(fixture("capture.mjs").href)) as {
  withGpus(xml: string, count: number): string;
  withChanges(xml: string, changes: readonly Change[]): string;
};
type PlaceAndText = [place: string, text: string | null];
const { everyGpu, oneGpu } = JSON.parse(readFileSync(fixture("gpu-changes.json"), "utf8")) as {
  everyGpu: PlaceAndText[];
  oneGpu: PlaceAndText[];
};

const eight = withChanges(
  withGpus(readFileSync(fixture("xml/h100-sxm5-v13.xml"), "utf8"), 8).replace(
    /<supported_clocks>[\s\S]*?<\/supported_clocks>/g,
    "",
  ),
  everyGpu.map(([place, text]): Change => [null, place, text]),
);

function judge(stdout: string) {
  const report = parseSmi(stdout);
  const pciGpus = Array.from({ length: 8 }, (_, index) => ({
    busId: `0000:0${index}:00.0`,
    slotWidth: 16,
    driver: "nvidia",
  }));
  const { judgement, gpus } = judgeHostGpus({
    run: { kind: "exited", code: 0, stdout, stderr: "" },
    report,
    fault: null,
    hardware: { pciGpus, driverLoaded: true },
    missing: [],
    expectedGpus: null,
    seen: new Map(),
  });
  return { ...conclusionOf(judgement), gpus };
}

describe("a host with eight GPUs", () => {
  it("is healthy under load", () => {
    expect(judge(eight)).toMatchObject({
      state: "healthy",
      reason: "8 GPUs found; nvidia-smi reports no faults",
      faults: [],
    });
  });

  it.each(oneGpu)("is not healthy when %s of one GPU is %j", (place, text) => {
    const { state, faults, reason } = judge(withChanges(eight, [[3, place, text]]));
    expect(state, reason).toMatch(/^(unknown|degraded|unhealthy)$/);
    expect(faults[0]?.action).not.toBe("");
  });

  it("is healthy when one GPU has no such thing, and notes that the others have it", () => {
    const { state, faults } = judge(withChanges(eight, [[3, "remapped_rows", "N/A"]]));
    expect([state, faults.map(({ severity, summary }) => `${severity} ${summary}`)]).toEqual([
      "healthy",
      ["info GPU 3 does not report remapped rows, unlike its peers"],
    ]);
  });

  it("compares each GPU with those of its model only", () => {
    const changes: readonly Change[] = [0, 1, 2].flatMap((gpu): Change[] => [
      [gpu, "product_name", "NVIDIA A100"],
      [gpu, "gpu_power_readings/current_power_limit", "400.00 W"],
    ]);
    expect(judge(withChanges(eight, changes)).state).toBe("healthy");
  });

  it("does not say which of two halves is set wrong", () => {
    const changes = [0, 1, 2, 3].map(
      (gpu): Change => [gpu, "gpu_power_readings/current_power_limit", "500.00 W"],
    );
    expect(judge(withChanges(eight, changes)).state).toBe("healthy");
  });
});

describe("a recorded GPU", () => {
  it.each(smiCaptureNames())("%s is healthy, alone and eight times", (file) => {
    const xml = readCapture(file);
    for (const count of [1, 8]) {
      const { gpus, reason } = judge(withGpus(xml, count));
      expect(
        gpus?.map(({ state }) => state),
        reason,
      ).toEqual(Array.from({ length: count }, () => "healthy"));
    }
  });
});
