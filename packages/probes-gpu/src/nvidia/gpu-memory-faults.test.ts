import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { judgeGpu } from "./gpu.ts";
import { parseSmi } from "./smi-parse.ts";

const capture = readFileSync(
  new URL("../../../probes/fixtures/xml/h100-sxm5-v13.xml", import.meta.url),
  "utf8",
);

it.each([
  [7, /^Drain the node, then reset/],
  [8, /^Drain the node and replace the GPU: 8 memory rows/],
])("a GPU with a new memory error and %i lost rows has one fault", (rows, action) => {
  const xml = capture
    .replace("<dram_uncorrectable>0", "<dram_uncorrectable>2")
    .replace("<remapped_row_unc>0", `<remapped_row_unc>${rows}`)
    .replace("<remapped_row_pending>No", "<remapped_row_pending>Yes");
  expect(parseSmi(xml).gpus.flatMap((gpu) => judgeGpu(gpu, 16).faults)).toMatchObject([
    {
      kind: "gpu_memory_errors",
      action: expect.stringMatching(action),
      evidence: "GPU 0 has a row remap pending until the next reset",
    },
  ]);
});
