import { briefSteps, planAdvice, schedulingText } from "@ringrift/presentation/internal";
import { jobText, joinGpuFaults } from "@ringrift/protocol/internal";
import { gpuName, withStableIndices } from "../screens/gpu-cells.ts";
import { faultsText } from "../screens/node-screen.ts";
import { dateTime, stateWord, table, wrap } from "../screens/table.ts";
import type { NodeRow } from "./cluster-view.ts";
import { bar, degrees, percent, watts } from "./gauges.ts";

const gibibyte = 1024 ** 3;

/** One node: what is wrong and what to do, then its GPUs, one a line. */
export function nodeLines({ node, gpus, scheduling }: NodeRow, columns: number): readonly string[] {
  const usable = node.gpus === null ? "" : `, ${node.gpus.healthy ?? "?"} of ${node.gpus.total} GPUs usable`;
  const blocks = [
    wrap(`${node.id}  ${stateWord(node.state)}${usable}`, 0, columns),
    wrap(schedulingText([node.id], scheduling, dateTime), 0, columns),
    node.faults.length > 0
      ? faultsText(
          joinGpuFaults(node.faults, gpus.length),
          (fault) => briefSteps(planAdvice(fault, [node.id], scheduling)),
          columns,
        )
      : node.state === "healthy"
        ? "No faults."
        : node.reasons.join("\n"),
  ];
  if (gpus.length > 0)
    blocks.push(
      table(
        ["GPU", "UTIL", " TEMP", "MEMORY", "POWER", "JOB OR FAULT"],
        withStableIndices(gpus).map((gpu) => [
          gpuName(gpu).padStart(3),
          `${bar(gpu.utilizationRatio)} ${percent(gpu.utilizationRatio)}`,
          degrees(gpu.temperatureCelsius),
          memoryText(gpu.memoryUsedBytes, gpu.memoryTotalBytes),
          watts(gpu.powerWatts),
          gpu.state === "healthy" ? workText(gpu.jobs) : `${stateWord(gpu.state)} ${gpu.reason}`,
        ]),
        Number.POSITIVE_INFINITY,
      ),
    );
  return blocks
    .filter((text) => text !== "")
    .join("\n\n")
    .split("\n");
}

export function nodeLength(row: NodeRow, columns: number): number {
  return nodeLines(row, columns).length;
}

function workText(jobs: NodeRow["gpus"][number]["jobs"]): string {
  if (jobs === null) return "?";
  return jobs.map((job) => (job.user === null ? jobText(job) : `${jobText(job)} (${job.user})`)).join(", ");
}

function memoryText(used: number | null, total: number | null): string {
  const amount = (bytes: number | null): string => (bytes === null ? "?" : (bytes / gibibyte).toFixed(0));
  return `${amount(used).padStart(3)}/${amount(total)} GiB`;
}
