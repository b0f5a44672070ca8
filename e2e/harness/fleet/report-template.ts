import type { NodeReport } from "@ringrift/protocol";
import { packReport, type ReportUpdate } from "@ringrift/protocol/internal";

/** What distinguishes one replay of a recorded report from another. */
interface Replay {
  /** Index of the simulated node. */
  readonly node: number;
  readonly seq: number;
  /** Time since the report was recorded. */
  readonly laterSeconds: number;
}
type Field = (replay: Replay) => string | number;

/** The counters of a `TrainingHost` have grown for this long. */
const uptimeSeconds = 60 * 86_400;

export function nodeIdOf(node: number): string {
  return `gpu-${node + 1}`;
}

/**
 * Prepares a recorded report for replay by any node at any time. Each node gets its own GPU UUIDs, job and
 * ranks, and timestamps, steps and counters advance. Filling in text costs much less than encoding a report.
 *
 * @param update The same report without its series, to replay instead of a packed frame.
 */
export function reportTemplate(
  report: NodeReport,
  nodesPerJob: number,
  update?: ReportUpdate,
): (replay: Replay) => string {
  const fields: Field[] = [];
  const placeholder = (field: Field): string => `@@${fields.push(field) - 1}@@`;
  const frame = packReport("", report);
  const readings = frame.readings.map((packed) => ({
    ...packed,
    value: packed.value.map((value, index) =>
      typeof value === "number" && value > 0 && packed.names[packed.name[index] ?? -1]?.endsWith("_total")
        ? placeholder(({ laterSeconds }) => Math.round(value * (1 + laterSeconds / uptimeSeconds)))
        : value,
    ),
  }));
  const checks = update?.checks.map((check, index) => ({ ...check, values: readings[index]?.value }));
  const content = update === undefined ? { ...frame, readings } : { ...update, checks };
  const parts = JSON.stringify(content, (key, value: unknown) => {
    const field =
      typeof value === "number"
        ? numberField(key, value, report, nodesPerJob)
        : textField(key, value, nodesPerJob);
    return field === null ? value : placeholder(field);
  })
    .split(/"@@(\d+)@@"/)
    .map((part, index) => (index % 2 === 0 ? () => part : (fields[Number(part)] as Field)));
  return (replay) => parts.map((part) => part(replay)).join("");
}

function textField(key: string, value: unknown, nodesPerJob: number): Field | null {
  if (key === "nodeId") return ({ node }) => `"${nodeIdOf(node)}"`;
  if (key === "id") return ({ node }) => `"${Number(value) + Math.floor(node / nodesPerJob)}"`;
  if (key !== "uuid") return null;
  const suffix = String(value).slice("GPU-00000000".length);
  return ({ node }) => `"GPU-${10_000_000 + node}${suffix}"`;
}

function numberField(key: string, value: number, report: NodeReport, nodesPerJob: number): Field | null {
  const ranks = report.runs?.[0]?.ranks ?? [];
  const stepSeconds = ranks[0]?.progress?.stepSeconds ?? 1;
  if (key === "seq") return ({ seq }) => seq;
  if (key === "rank") return ({ node }) => value + (node % nodesPerJob) * ranks.length;
  if (key === "step" || key === "steps")
    return ({ laterSeconds }) => value + Math.round(laterSeconds / stepSeconds);
  const isTimestamp = key !== "startedAt" && Math.abs(value - report.sentAt) < 3600;
  return isTimestamp ? ({ laterSeconds }) => value + laterSeconds : null;
}
