import { readdirSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { createHostParts, runProbe } from "@ringrift/probe-kit";
import { startCheck, undeclared } from "@ringrift/probe-kit/test-kit";
import { createNvlinkWatch, gpuCheck, gpuMeasures, parseSmi } from "@ringrift/probes-gpu/test-kit";
import { faultCatalog } from "@ringrift/protocol";
import { faultsByPart, readingCatalog } from "@ringrift/protocol/internal";
import { describe, expect, it } from "vitest";
import { createAgentHost } from "./agent-host.ts";
import { checks } from "./checks.ts";
import { createProbes } from "./registry.ts";

const fixture = (path: string) => fileURLToPath(new URL(`../fixtures/${path}`, import.meta.url));
const nowSeconds = () => 1000;
const options = { nvidiaSmi: "/nowhere/nvidia-smi", expectedGpus: null, nowSeconds };

describe("a check's own file", () => {
  it.each([
    ["this host", {}],
    ["a tree of files", { procRoot: fixture("proc"), sysRoot: fixture("sys") }],
  ])("names every reading and fault that it brings on %s", async (_, roots) => {
    const host = createAgentHost({ ...options, ...roots, processPatterns: ["init"] });
    const probes = checks.map((check) => startCheck(check, host));
    const outcomes = await Promise.all(probes.map((probe) => runProbe(probe, nowSeconds)));
    for (const probe of probes) probe.close?.();
    expect(outcomes.flatMap(({ report }) => report.readings).length).toBeGreaterThan(10);
  });

  it("names every reading of every GPU", () => {
    const gpus = readdirSync(fixture("xml")).flatMap(
      (file) => parseSmi(readFileSync(fixture(`xml/${file}`), "utf8")).gpus,
    );
    const watch = createNvlinkWatch(createHostParts());
    const head = "GPU 0: X (UUID: GPU-1)\n";
    watch.take(`${head} Link 0: 25 GB/s\n`, 0);
    watch.takeErrors(`${head} Link 0: CRC Errors: 0\n`, 0);
    const links = watch.measures({ gpu: "0", uuid: "GPU-1" });
    expect(links).toHaveLength(3);
    expect(undeclared(gpuCheck, [], [...gpus.flatMap(gpuMeasures), ...links])).toEqual([]);
  });
});

describe("all checks together", () => {
  it("find every kind of fault of a host", () => {
    const parts = Object.entries(faultsByPart).filter(
      ([part]) => !/Agents|Cluster|Scheduler|Daemons|Jobs|Validation/.test(part),
    );
    const found: readonly string[] = checks.flatMap(({ faults }) => faults);
    const others = parts.flatMap(([, faults]) => Object.keys(faults)).filter((kind) => !found.includes(kind));
    expect(others).toEqual(["check_gave_no_result", "metric_file_stale", "node_failing_jobs"]);
  });

  it("give servers the meaning of each reading, and have no name twice", () => {
    const cataloged = Object.values(readingCatalog).flat();
    expect(cataloged).toEqual(expect.arrayContaining(checks.flatMap(({ readings }) => readings)));
    for (const named of [checks, cataloged])
      expect(new Set(named.map(({ name }) => name)).size).toBe(named.length);
  });
});

it("a probe has the words of the catalogue as its rules", () => {
  const { meaning, action } = faultCatalog.overloaded;
  expect(createProbes(options).find(({ name }) => name === "load")?.rules).toEqual([
    { state: "degraded", when: meaning, advice: action },
  ]);
});
