import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { type Figure, median } from "../figure.ts";
import { eventsCommand } from "./events-command.ts";
import type { HistoryCost } from "./history-load.ts";
import { manyEvents } from "./many-events.ts";

/** What history costs a server, and how soon it answers. */
export async function run(): Promise<Figure[]> {
  const folder = mkdtempSync(join(tmpdir(), "ringrift-bench-"));
  try {
    console.error("  the history of 2,000 nodes");
    const costs = cost(join(folder, "load.db"));
    console.error("  ten million events");
    const server = "server-1";
    const questions = [
      ...(await manyEvents(join(folder, "health-server", server, "history.db"))),
      ...(await eventsCommand(folder, server)),
    ];
    return [...costs, ...questions];
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function cost(path: string): readonly Figure[] {
  const main = fileURLToPath(new URL("history-load.ts", import.meta.url));
  const output = execFileSync(process.execPath, ["--expose-gc", main, path], { encoding: "utf8" });
  const { cpuSecondsPerMinute, longestTurnsMs, longestIdleTurnsMs } = JSON.parse(output) as HistoryCost;
  return [
    {
      name: "history_loop_stall_max_ms",
      unit: "ms",
      value: median(longestTurnsMs),
      runs: longestTurnsMs,
      note: `a loop without history: ${median(longestIdleTurnsMs).toFixed(1)} ms`,
    },
    { name: "history_2000_nodes_cpu_percent", unit: "% of a core", value: (cpuSecondsPerMinute / 60) * 100 },
  ];
}
