import { closeSync, mkdirSync, openSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { freePort } from "../cluster/cluster.ts";
import { startCommand } from "../cluster/program.ts";

const script = fileURLToPath(new URL("train.py", import.meta.url));
export const trainerModule: string = fileURLToPath(new URL("../../../clients/python/", import.meta.url));

/** A job of four ranks that train a small model together, with PyTorch on CPUs. */
export interface Training {
  /** Lets something go wrong in a rank: `load` while it gets its next batch, `step` in its step. */
  fault(rank: number, place: "load" | "step", what: string): void;
  signal(rank: number, signal: NodeJS.Signals): void;
  end(): Promise<void>;
}

let lastId = 4710;

/** @param runs The folder where an agent looks for what the ranks say */
export async function startTraining(folder: string, name: string, runs: string): Promise<Training> {
  const own = join(folder, name);
  mkdirSync(own, { recursive: true });
  lastId += 1;
  // Debian brings PyTorch for its own Python alone.
  const program = startCommand("/usr/bin/python3", [script], {
    FOLDER: own,
    PYTHONPATH: trainerModule,
    PYTHONDONTWRITEBYTECODE: "1",
    RINGRIFT_RUNS: runs,
    SLURM_JOB_ID: String(lastId),
    SLURM_JOB_NAME: name,
    WORLD_SIZE: "4",
    MASTER_ADDR: "127.0.0.1",
    MASTER_PORT: String(await freePort()),
    GLOO_SOCKET_IFNAME: "lo",
  });
  const signal: Training["signal"] = (rank, name) =>
    process.kill(Number(readFileSync(join(own, `pid.${rank}`), "utf8")), name);
  return {
    fault: (rank, place, what) => writeFileSync(join(own, `${place}.${rank}`), what),
    signal,
    end: async () => {
      const files = readdirSync(own);
      // A rank in state D waits for a process that waits for somebody to write here.
      for (const file of files.filter((name) => name.endsWith(".pipe")))
        closeSync(openSync(join(own, file), "r+"));
      for (const file of files.filter((name) => name.startsWith("pid."))) {
        try {
          signal(Number(file.slice("pid.".length)), "SIGKILL");
        } catch {
          // It has ended.
        }
      }
      await program.exited;
    },
  };
}
