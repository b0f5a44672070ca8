import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { fileURLToPath } from "node:url";
import { createSqliteStore } from "@ringrift/history";
import { startCommand, waitFor } from "../cluster/program.ts";
import { random } from "../faults/fuzz-random.ts";

/** What became of the history of a program that was killed again and again while it wrote. */
export interface HistoryKills {
  readonly damagedFiles: number;
  /** Events that had been stored for certain. */
  readonly storedEvents: number;
  readonly lostEvents: number;
}

/** Kills a program that writes history `rounds` times, always with the same file. */
export async function killWriters(rounds: number): Promise<HistoryKills> {
  const folder = mkdtempSync(join(tmpdir(), "ringrift-history-"));
  const path = join(folder, "history.db");
  let damagedFiles = 0;
  let storedEvents = 0;
  let lostEvents = 0;
  try {
    for (let start = 1; start <= rounds; start += 1) {
      const stored = await writeUntilKilled(path, start);
      if (!isWhole(path)) damagedFiles += 1;
      storedEvents += stored;
      lostEvents += stored - (await countStored(path, start, stored));
    }
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
  return { damagedFiles, storedEvents, lostEvents };
}

/** @returns the number up to which all events were stored */
async function writeUntilKilled(path: string, start: number): Promise<number> {
  const main = fileURLToPath(new URL("history-writing.ts", import.meta.url));
  const writer = startCommand(process.execPath, [main, path, String(start)], {});
  let stored = 0;
  writer.onLine((line) => {
    stored = Number(/^stored (\d+)$/.exec(line)?.[1] ?? stored);
  });
  await waitFor("the first events to be stored", async () => (stored > 0 ? true : null), writer.output);
  await new Promise((resolve) => setTimeout(resolve, random() * 50));
  await writer.kill("SIGKILL");
  if (writer.output().includes("problem")) throw new Error(writer.output());
  return stored;
}

/** What SQLite itself says of a file that no program has open. */
export function isWhole(path: string): boolean {
  const database = new DatabaseSync(path);
  try {
    return database.prepare("pragma integrity_check").get()?.integrity_check === "ok";
  } catch {
    return false;
  } finally {
    database.close();
  }
}

async function countStored(path: string, start: number, upTo: number): Promise<number> {
  const store = createSqliteStore({ path, onProblem: (problem) => console.error(`  ${problem}`) });
  try {
    const events = await store.ofStart("server-1", start, 0, upTo);
    return events.filter(({ number }, index) => number === index + 1).length;
  } finally {
    await store.close();
  }
}
