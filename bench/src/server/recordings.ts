import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Recording } from "@ringrift/e2e/gpu-load";
import type { HostPlan } from "@ringrift/local/training-host";
import { TrainingRun } from "@ringrift/local/training-run";
import { watchHost } from "./watched-host.ts";

type Plan = Pick<Recording, "nodesPerJob" | "share"> & { readonly host: Partial<HostPlan> };

const gpus = 8;
/** Every check that has readings runs at least once in this time. */
const periodSeconds = 60;
/** The first checks of an agent are not yet on their schedule. */
const startupSeconds = 8;

function training(id: number, name: string, nodesPerJob: number, share: number): Plan {
  return { nodesPerJob, share, host: { jobs: [{ id, name, run: new TrainingRun(nodesPerJob * gpus) }] } };
}

const sweep = Array.from({ length: gpus }, (_, index) => ({
  id: 300_000 + index * 10_000,
  name: `sweep-${index}`,
  loggedStepSeconds: 2,
}));

const fleets = {
  uniform: (): Plan[] => [training(88_121, "llama-70b", 64, 1)],
  /** About 1,760 jobs on 2,048 nodes. */
  mixed: (): Plan[] =>
    [
      training(100_000, "llama-70b", 64, 0.63),
      training(200_000, "finetune", 4, 0.2),
      { nodesPerJob: 1, share: 0.1, host: { jobs: sweep } },
      { nodesPerJob: 1, share: 0.07, host: { freeGpus: gpus } },
    ].map((plan) => ({ ...plan, host: { ...plan.host, processes: 300 } })),
};

/** Shared by the benchmarks of one invocation. */
const files = new Map<string, Promise<string>>();

/** Records one period of a real agent on each kind of simulated host, and returns the file. */
export function recordFleet(fleet: keyof typeof fleets): Promise<string> {
  const file = files.get(fleet) ?? record(fleets[fleet]());
  files.set(fleet, file);
  return file;
}

async function record(plans: readonly Plan[]): Promise<string> {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-bench-"));
  process.once("exit", () => rmSync(directory, { recursive: true, force: true }));
  const recordings = plans.map(async ({ host, ...plan }, index): Promise<Recording> => {
    const root = join(directory, String(index));
    const ms = (startupSeconds + periodSeconds) * 1000;
    const { full, later } = await watchHost(root, { gpus, varies: true, ...host }, ms);
    // The margin excludes the previous run of the last report's checks.
    const reports = later.filter(({ sentAt }) => sentAt > full.sentAt - periodSeconds + 0.5);
    return { full, reports, periodSeconds, ...plan };
  });
  const file = join(directory, "recording.json");
  writeFileSync(file, JSON.stringify(await Promise.all(recordings)));
  return file;
}
