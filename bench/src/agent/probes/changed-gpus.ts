import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { createProbes, runProbe } from "@ringrift/probes";
import type { Figure } from "../../figure.ts";

type PlaceAndText = readonly [place: string, text: string | null];
type Change = readonly [card: number | null, ...PlaceAndText];
const fixtures = new URL("../../../../packages/probes/fixtures/", import.meta.url);
const fixture = (path: string): string => fileURLToPath(new URL(path, fixtures));
const gpus = 8;
const changedGpu = 3;

/** A recorded host of eight GPUs, each time with something else wrong with one of them: how often the GPU check says healthy. */
export async function wronglyHealthyGpus(folder: string): Promise<Figure> {
  console.error("  recorded GPUs with one bad, unreadable or missing value");
  const { withChanges, withGpus } = (await import(new URL("capture.mjs", fixtures).href)) as {
    withGpus(xml: string, count: number): string;
    withChanges(xml: string, changes: readonly Change[]): string;
  };
  const { everyGpu, oneGpu } = JSON.parse(readFileSync(fixture("gpu-changes.json"), "utf8")) as {
    readonly everyGpu: readonly PlaceAndText[];
    readonly oneGpu: readonly PlaceAndText[];
  };
  const host = withChanges(
    withGpus(readFileSync(fixture("xml/h100-sxm5-v13.xml"), "utf8"), gpus),
    everyGpu.map((change): Change => [null, ...change]),
  );
  const before = await stateWith(folder, host);
  if (before !== "healthy") throw new Error(`the recorded host is ${before} before anything is changed`);
  let wrong = 0;
  for (const change of oneGpu) {
    if ((await stateWith(folder, withChanges(host, [[changedGpu, ...change]]))) !== "healthy") continue;
    wrong += 1;
    console.error(`  healthy with ${JSON.stringify(change)}`);
  }
  return {
    name: "gpu_captures_wrongly_healthy",
    unit: "captures",
    value: wrong,
    note: `of ${oneGpu.length} changed captures`,
  };
}

/** What the check says where nvidia-smi prints this document. */
async function stateWith(folder: string, document: string): Promise<string> {
  const [printed, nvidiaSmi] = [join(folder, "nvidia-smi.xml"), join(folder, "nvidia-smi")];
  writeFileSync(printed, document);
  writeFileSync(nvidiaSmi, `#!/bin/sh\n[ "$*" = "-q -x" ] && exec cat "${printed}"\nexit 2\n`, {
    mode: 0o755,
  });
  const nowSeconds = (): number => Date.now() / 1000;
  const probes = createProbes({ nvidiaSmi, expectedGpus: gpus, nowSeconds });
  const probe = probes.find(({ name }) => name === "gpu");
  if (probe === undefined) throw new Error("GPU check not found");
  const { report } = await runProbe(probe, nowSeconds);
  for (const { close } of probes) close?.();
  return report.state;
}
