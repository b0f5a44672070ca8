import type { GpuList } from "@ringrift/protocol";
import { type GpuRow, shellWord } from "@ringrift/protocol/internal";
import {
  gpuCells,
  gpuHeading,
  gpuName,
  memoryText,
  powerText,
  temperatureText,
  useText,
  workText,
} from "./gpu-cells.ts";
import { age, hasRoom, stateWord, table, tint, wrap } from "./table.ts";
import { unknownNodesText } from "./unknown-nodes.ts";

/** The screen of `ringrift gpus`: one line a GPU, as they came. `more` says how many were left out. */
export function gpusScreen({ gpus, unknownNodes, timestamp }: GpuList, more: string): string {
  const none = unknownNodes.length === 0 ? "No GPUs found." : "No other matching GPUs.";
  const blocks = [gpus.length === 0 ? none : gpuTable(gpus)];
  const errors = gpus.flatMap(({ node, lastError }) => (lastError === null ? [] : [{ node, ...lastError }]));
  if (errors.length > 0)
    blocks.push(
      [
        "Kernel log errors",
        ...errors.map(({ node, reason, at }) =>
          wrap(`${tint(node, "warn")}  ${reason} (${age(Math.max(0, timestamp - at))})`, 2),
        ),
        `Next steps: ringrift node ${shellWord(errors[0]?.node ?? "")}`,
      ].join("\n"),
    );
  if (unknownNodes.length > 0) blocks.push(unknownNodesText("GPUs", unknownNodes));
  if (more !== "") blocks.push(more);
  return blocks.join("\n\n");
}

/** Every value where the screen is wide enough, else those that people look for first. */
function gpuTable(gpus: readonly GpuRow[]): string {
  const heading = [
    "NODE",
    "GPU",
    "BUS",
    "NAME",
    "STATE",
    "UTIL",
    "MEMORY",
    "TEMP",
    "POWER",
    "SEEN",
    "JOB",
    "REASON",
  ];
  const rows = gpus.map((gpu) => [
    gpu.node,
    gpuName(gpu),
    gpu.busId,
    gpu.name,
    stateWord(gpu.state),
    useText(gpu),
    memoryText(gpu, 1),
    temperatureText(gpu),
    powerText(gpu),
    age(gpu.ageSeconds),
    workText(gpu.jobs),
    gpu.reason,
  ]);
  if (hasRoom(heading, rows)) return table(heading, rows);
  return table(
    ["NODE", ...gpuHeading],
    gpus.map((gpu) => [gpu.node, ...gpuCells(gpu, gpu.jobs)]),
  );
}
