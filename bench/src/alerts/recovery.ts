import { killLeaders } from "@ringrift/e2e/recovery/killed-leaders";
import { startRecoveryCluster } from "@ringrift/e2e/recovery/recovery-cluster";
import { type Figure, median } from "../figure.ts";

const nodes = 5;
/** Three nodes that lose a GPU within a minute share the cause, and are not drained. */
const gapMs = 32_000;
const leaders = 200;
const seed = 1;

/** How soon a node with a lost GPU gets no new jobs, and what killed leaders leave. */
export async function run(): Promise<Figure[]> {
  const { seconds, ended } = await drainNodes();
  console.error(`  ${leaders} killed leaders in virtual time`);
  const { twice, forgotten } = await killLeaders(leaders, seed);
  for (const text of [...twice, ...forgotten]) console.error(`    ${text}`);
  return [
    { name: "lost_gpu_to_draining_node_seconds", unit: "s", value: median(seconds), runs: seconds },
    { name: "jobs_ended_by_a_drain", unit: "jobs", value: ended, note: `of ${nodes}` },
    { name: "killed_leaders_acts_done_twice", unit: "acts", value: twice.length },
    { name: "killed_leaders_acts_forgotten", unit: "acts", value: forgotten.length },
  ];
}

/** Real programs, and a Slurm with a job on the node that loses a GPU. From the kernel's line until Slurm says "draining". */
async function drainNodes(): Promise<{ readonly seconds: readonly number[]; readonly ended: number }> {
  const { slurm, untilState, lose, stop } = await startRecoveryCluster(1, nodes);
  const seconds: number[] = [];
  let ended = 0;
  try {
    // The server gives all agents a minute to connect.
    await new Promise((resolve) => setTimeout(resolve, 60_000));
    for (let loss = 1; loss <= nodes; loss += 1) {
      const node = `agent-${loss}`;
      const { pid } = await slurm.startJob("train", "sleep 100000", node);
      const from = performance.now();
      lose(node);
      await untilState(node, /^draining/);
      seconds.push((performance.now() - from) / 1000);
      try {
        process.kill(pid, 0);
      } catch {
        ended += 1;
      }
      console.error(`  node ${loss} of ${nodes}: draining after ${seconds.at(-1)?.toFixed(1)} s`);
      if (loss < nodes) await new Promise((resolve) => setTimeout(resolve, gapMs));
    }
  } finally {
    await stop();
  }
  return { seconds, ended };
}
