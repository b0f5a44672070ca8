import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { waitFor } from "../cluster/program.ts";
import type { BusyPartition } from "./busy-partition.ts";

interface PlainRun {
  /** By rank. */
  readonly nodes: readonly string[];
  /** When its last rank started, in seconds since the epoch. */
  readonly startedAt: number;
  readonly firstStep: number;
}

/** A running job of `plain.py`, with 2 ranks per node. */
export interface PlainJob {
  readonly id: string;
  /** Waits until all ranks of the attempt have started. The first attempt is 0. */
  attempt(index: number): Promise<PlainRun>;
  lastStep(): number;
  /** Waits until the attempt has trained for long enough that the agents know its GPUs and a checkpoint. */
  warmUp(index: number): Promise<PlainRun>;
  /** See `plain.py`. @returns The time, in seconds since the epoch. */
  inject(index: number, fault: "lost" | "crash" | "reset"): number;
}

/** 25 s. The agents check GPUs and read output every 10 s. */
const warmUpSteps = 50;

export async function startPlainJob({ cluster, start }: BusyPartition, nodeCount: number): Promise<PlainJob> {
  const script =
    "MASTER_ADDR=127.0.0.1 MASTER_PORT=29500 srun --unbuffered ./python /usr/bin/python3 plain.py";
  const id = await start(script, nodeCount, "--ntasks-per-node=2");
  const output = (): string => (existsSync(join(cluster.directory, `${id}.out`)) ? cluster.output(id) : "");
  const lastStep = (): number => Number([...output().matchAll(/^iter (\d+):/gm)].at(-1)?.[1] ?? 0);
  const readAttempt = (index: number): PlainRun | null => {
    const line = new RegExp(`attempt ${index} rank (\\d+) on (\\S+) at (\\S+) resumes from (\\d+)`, "g");
    const ranks = [...output().matchAll(line)].sort((a, b) => Number(a[1]) - Number(b[1]));
    if (ranks.length < 2 * nodeCount) return null;
    return {
      nodes: ranks.map(([, , node = ""]) => node),
      startedAt: Math.max(...ranks.map(([, , , at]) => Number(at))),
      firstStep: Number(ranks[0]?.[4]) + 1,
    };
  };
  const lastSeen = (): string => output().slice(-500);
  const attempt = (index: number): Promise<PlainRun> =>
    waitFor(`attempt ${index} of job ${id}`, async () => readAttempt(index), lastSeen, 400_000);
  return {
    id,
    attempt,
    lastStep,
    warmUp: async (index) => {
      const started = await attempt(index);
      const isWarm = (): boolean => lastStep() >= started.firstStep + warmUpSteps;
      return await waitFor(`steps of job ${id}`, async () => (isWarm() ? started : null), lastSeen);
    },
    inject: (index, fault) => {
      writeFileSync(join(cluster.directory, `${id}.${index}.${fault}`), "");
      return Date.now() / 1000;
    },
  };
}
