import { unpackRelease } from "@ringrift/e2e/released";
import type { Figure } from "../figure.ts";
import { compareAgents } from "./probes/compare-agents.ts";
import { withLab } from "./probes/lab.ts";

/** 0.3.0. */
const release = "44e840c1";

/** CPU and memory usage of this checkout's agents and the last release's, side by side. */
export function run(): Promise<Figure[]> {
  const { programs, remove } = unpackRelease(release);
  return withLab((lab) =>
    compareAgents(lab, "agent_release", { release, programs }, { idle: {}, training_host: lab.onHost }),
  ).finally(remove);
}
