import { unpackRelease } from "@ringrift/e2e/released";
import type { Figure } from "../figure.ts";
import { compareCommands } from "../interface/compare-commands.ts";
import { compareAgents } from "./probes/compare-agents.ts";
import { withLab } from "./probes/lab.ts";

/** The CLI's start time and the agent's CPU and memory usage, for this checkout and the last release side by side. */
export function run(): Promise<Figure[]> {
  const { programs, remove } = unpackRelease();
  return withLab(async (lab) => [
    ...(await compareCommands(lab.server, programs)),
    ...(await compareAgents(lab, "agent_release", programs, { idle: {}, training_host: lab.onHost })),
  ]).finally(remove);
}
