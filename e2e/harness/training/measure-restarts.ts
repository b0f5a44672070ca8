import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { killLeftovers } from "../cluster/program.ts";
import type { SlurmVersion } from "../services/slurm-installation.ts";
import { type BusyPartition, startBusyCluster } from "./busy-partition.ts";
import { startPlainJob } from "./plain-job.ts";
import { hangOnFullPartition, loseGpuWithOneSpare, stateAndRestarts } from "./restart-scenarios.ts";

interface Result {
  readonly isPassed: boolean;
  readonly text: string;
}

const usage = `Usage: node e2e/harness/training/measure-restarts.ts 22.05|24.11 ROW [COUNT]

Repeats job restarts more often than the requeue suite can. It needs root and that suite's prerequisites.

Rows:
  nodes-back   A hung job on a full cluster gets its nodes back (10 times)
  lost-gpu     Time from a lost GPU to the next attempt, with one free node (5 times)
  in-a-row     Consecutive restarts of a job that saves checkpoints (20)`;

/** Two cores cannot run more agents without delaying the restarts. */
const maxNodes = 10;

/** Runs each trial in its own partition, and as many at once as fit in one cluster. A trial that throws is null. */
async function repeat<Outcome>(
  version: SlurmVersion,
  count: number,
  nodeCount: number,
  trial: (partition: BusyPartition) => Promise<Outcome>,
  atOnce: number = Math.floor(maxNodes / nodeCount),
): Promise<(Outcome | null)[]> {
  const outcomes: (Outcome | null)[] = [];
  while (outcomes.length < count) {
    const names = [..."abcde"].slice(0, Math.min(count - outcomes.length, atOnce));
    const sizes = Object.fromEntries(names.map((name) => [name, nodeCount]));
    const { cluster, partition } = await startBusyCluster(version, sizes);
    for (const result of await Promise.allSettled(names.map((name) => trial(partition(name))))) {
      if (result.status === "rejected") console.error(result.reason, await cluster.describe());
      outcomes.push(result.status === "fulfilled" ? result.value : null);
    }
    await cluster.stop();
  }
  return outcomes;
}

async function nodesBack(version: SlurmVersion, count: number = 10): Promise<Result> {
  const outcomes = await repeat(version, count, 2, hangOnFullPartition);
  const passed = outcomes.filter((outcome) => outcome?.hasNodesBack).length;
  return { isPassed: passed === count, text: `${passed} of ${count} hung jobs got their nodes back` };
}

/** One at a time, because simultaneous restarts share Slurm's rate limit. */
async function lostGpu(version: SlurmVersion, count: number = 5): Promise<Result> {
  const times = (await repeat(version, count, 3, loseGpuWithOneSpare, 1)).map((outcome) =>
    outcome === null || outcome.nodes.includes(outcome.faultyNode) ? null : outcome.seconds,
  );
  const list = times.map((seconds) => (seconds === null ? "failed" : `${seconds.toFixed(1)} s`));
  return {
    isPassed: times.every((seconds) => seconds !== null && seconds <= 60),
    text: `from the lost GPU to the next attempt: ${list.join(", ")}`,
  };
}

/** A crash after an Xid is the fastest interruption: no hang has to be confirmed. Each node is repaired after the job has left it. */
async function inARow(version: SlurmVersion, count: number = 20): Promise<Result> {
  // The job visits a node at most in every second attempt, and takes 2 new GPUs each time.
  const { cluster, partition } = await startBusyCluster(version, { a: 3 }, { gpus: Math.max(8, count + 2) });
  const job = await startPlainJob(partition("a"), 1);
  let restarts = 0;
  try {
    while (restarts < count) {
      const { nodes, firstStep } = await job.warmUp(restarts);
      const [faultyNode = ""] = nodes;
      const faultAt = job.inject(restarts, "crash");
      const next = await job.attempt(restarts + 1);
      if (next.firstStep <= firstStep || next.nodes.includes(faultyNode))
        throw new Error(`The next attempt has no newer checkpoint, or is on ${faultyNode} again.`);
      cluster.drivers.get(faultyNode)?.repair();
      restarts += 1;
      console.error(
        `Restart ${restarts}: ${Math.round(next.startedAt - faultAt)} s, from step ${next.firstStep}`,
      );
    }
  } catch (error) {
    console.error(error, await cluster.describe());
  }
  const isPassed = (await stateAndRestarts(cluster, job.id)) === `RUNNING ${count}` && restarts === count;
  await cluster.stop();
  return { isPassed, text: `${restarts} of ${count} restarts in a row` };
}

const rows = new Map([
  ["nodes-back", nodesBack],
  ["lost-gpu", lostGpu],
  ["in-a-row", inARow],
]);
const [version, row = "", count] = process.argv.slice(2);
const measure = rows.get(row);
if (
  (version !== "22.05" && version !== "24.11") ||
  measure === undefined ||
  !/^[1-9]\d*$/.test(count ?? "1")
) {
  console.error(usage);
  process.exit(64);
}
execFileSync(process.execPath, [fileURLToPath(new URL("../../../release/build.ts", import.meta.url))]);
const { isPassed, text } = await measure(version, count === undefined ? undefined : Number(count)).finally(
  killLeftovers,
);
console.log(
  `${isPassed ? "PASS" : "FAIL"} ${row}, Slurm ${version}: ${text} (took ${Math.round(process.uptime())} s)`,
);
process.exit(isPassed ? 0 : 1);
