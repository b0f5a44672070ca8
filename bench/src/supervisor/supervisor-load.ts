import { readdirSync, readFileSync } from "node:fs";
import type { Figure } from "../figure.ts";
import { sleep } from "../timed.ts";
import { withOwn } from "./own-supervisor.ts";
import { sleepers } from "./supervised-programs.ts";

/** What many crashes at once, and many starts and stops, do to the supervisor. */
export async function run(): Promise<Figure[]> {
  return [...(await crash()), ...(await cycles())];
}

/** 200 daemons die in one moment. */
async function crash(): Promise<Figure[]> {
  console.error("  200 daemons crash at once");
  return await withOwn(sleepers(200, { restart: { stableSeconds: 1 } }), async (supervisor) => {
    await sleep(2_000);
    const { pids } = await supervisor.ask("usage");
    for (const pid of pids) process.kill(pid, "SIGKILL");
    await sleep(10_000);
    const { lagP99Ms, running } = await supervisor.ask("usage");
    return [
      { name: "crash_of_200_loop_lag_p99_ms", unit: "ms", value: lagP99Ms },
      { name: "crash_of_200_restarts_per_second", unit: "1/s", value: running / 10 },
    ];
  });
}

/** Starts and stops, by twenty daemons at a time; growth from the first thousand on. */
async function cycles(): Promise<Figure[]> {
  console.error("  10,000 starts and stops");
  return await withOwn(sleepers(20), async (supervisor) => {
    const round = async (each: number): Promise<void> => {
      await Promise.all(Array.from({ length: 20 }, (_, i) => supervisor.ask("cycle", `d${i}`, each)));
    };
    await round(50);
    const before = await supervisor.ask("usage");
    await round(450);
    const after = await supervisor.ask("usage");
    return [
      { name: "cycles_10000_descriptors_growth", unit: "", value: after.descriptors - before.descriptors },
      { name: "cycles_10000_listeners_growth", unit: "", value: after.listeners - before.listeners },
      {
        name: "cycles_10000_heap_growth_mb",
        unit: "MB",
        value: (after.heapBytes - before.heapBytes) / 2 ** 20,
      },
      { name: "cycles_10000_zombies", unit: "", value: zombiesOf(supervisor.pid) },
    ];
  });
}

function zombiesOf(parent: number): number {
  return readdirSync("/proc").filter((entry) => {
    if (!/^\d+$/.test(entry)) return false;
    try {
      const stat = readFileSync(`/proc/${entry}/stat`, "latin1");
      const [state, ppid] = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
      return state === "Z" && Number(ppid) === parent;
    } catch {
      return false;
    }
  }).length;
}
