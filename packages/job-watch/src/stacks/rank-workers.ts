import { readdir, readFile } from "node:fs/promises";
import { parseProcessState } from "@ringrift/files/internal";
import type { StackProcess } from "@ringrift/protocol/internal";

/** The descendants of the ranks, nearest first. With a fork server, loader workers are grandchildren. */
export async function findWorkers(ranks: readonly StackProcess[]): Promise<readonly StackProcess[]> {
  const children = new Map<number, number[]>();
  for (const pid of (await readdir("/proc")).filter((name) => /^\d+$/.test(name))) {
    const state = parseProcessState(await readFile(`/proc/${pid}/stat`, "utf8").catch(() => ""));
    if (state === null || state.letter === "Z") continue;
    children.set(state.parent, [...(children.get(state.parent) ?? []), state.pid]);
  }
  // The iterator also visits the entries that the loop adds.
  const found = new Map(ranks.map((process) => [process.pid, process]));
  for (const parent of found.values())
    for (const pid of children.get(parent.pid) ?? [])
      if (!found.has(pid)) found.set(pid, { pid, rank: parent.rank, isWorker: true });
  return [...found.values()].filter(({ isWorker }) => isWorker);
}
