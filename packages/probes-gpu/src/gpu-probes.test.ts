import { dirname } from "node:path";
import { runProbe } from "@ringrift/probe-kit";
import { hostFolder } from "@ringrift/probe-kit/test-kit";
import { expect, it } from "vitest";
import { createGpuProbes } from "./index.ts";

it("returns the probes in an order in which none waits for a later one", async () => {
  const hostRoot = dirname(hostFolder().procRoot);
  const results: string[] = [];
  for (const probe of createGpuProbes({ hostRoot, nvidiaSmi: "/nowhere" }))
    results.push(`${probe.name} ${(await runProbe(probe)).report.state}`);
  expect(results).toEqual(["gpu not_applicable", "gpu-presence not_applicable", "gpu-memory not_applicable"]);
});
