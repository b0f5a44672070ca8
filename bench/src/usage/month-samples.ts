import { createFault } from "@ringrift/protocol";
import type { NodeAllocations } from "@ringrift/protocol/internal";
import { type NodeSample, sampleNodes } from "@ringrift/usage/internal";
import { reportedNode, type Sample } from "@ringrift/usage/test-kit";
import { gpusPerNode, monthSeconds, type Phase, type PlantedMonth } from "./planted-month.ts";

/** Twice the real interval, so that the benchmark finishes within 5 minutes. */
const intervalSeconds = 120;
const nodeDown = { ...createFault("node_down", "node", "not responding"), ageSeconds: 0 };

/** The leader's samples, from the real classifier and hang detection. A node is reclassified only while its class can change. */
export function* monthSamples({ start, nodes }: PlantedMonth): Generator<Sample> {
  const cursors = nodes.map((node) => ({ ...node, index: 0 }));
  const current = new Map<string, NodeSample>();
  for (let at = start; at <= start + monthSeconds; at += intervalSeconds) {
    const changed: (readonly [string, Phase])[] = [];
    for (const cursor of cursors) {
      const { id, phases } = cursor;
      while ((phases[cursor.index + 1]?.from ?? at) < at) cursor.index += 1;
      const phase = phases[cursor.index] as Phase;
      if (phase.kind === "departed") current.delete(id);
      else if (at - phase.from <= settlingSeconds(phase)) changed.push([id, phase]);
    }
    const allocations = new Map(changed.map(([id, phase]) => [id, allocationsOf(phase)]));
    const reports = changed.map(([id, phase]) => reportOf(id, phase, at));
    for (const node of sampleNodes({ nodes: reports, allocations, drains: [], now: at, wall: at }))
      current.set(node.id, {
        ...node,
        profile: { rack: `r${Math.floor(Number(node.id.slice(4)) / 16)}`, model: "H100" },
      });
    yield { at, maxGapSeconds: intervalSeconds + 25, nodes: [...current.values()], schedulerProblem: null };
  }
}

function settlingSeconds({ kind }: Phase): number {
  return kind === "hung" || kind === "notebook" ? 300 : intervalSeconds;
}

function allocationsOf({ kind, job }: Phase): NodeAllocations {
  return {
    jobs: job === undefined ? [] : [{ job, gpus: gpusPerNode }],
    isComplete: true,
    outage: kind === "drained" ? kind : null,
  };
}

function reportOf(id: string, { kind, from, job }: Phase, now: number): ReturnType<typeof reportedNode> {
  if (kind === "down" || kind === "silent")
    return { ...reportedNode(id, now), gpus: null, link: "down", faults: kind === "down" ? [nodeDown] : [] };
  if (job === undefined || kind === "held") return reportedNode(id, now);
  const load = kind === "hung" ? "weak" : kind === "notebook" ? "idle" : "full";
  return reportedNode(id, now, [{ job, gpus: gpusPerNode, load, since: from }]);
}
