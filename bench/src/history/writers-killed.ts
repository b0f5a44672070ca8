import { killWriters } from "@ringrift/e2e/history-kills";
import type { Figure } from "../figure.ts";

const kills = 200;

/** What a program loses that is killed while it writes history. */
export async function run(): Promise<Figure[]> {
  const { damagedFiles, lostEvents, storedEvents } = await killWriters(kills);
  const note = `${kills} kills, ${storedEvents} stored events`;
  return [
    { name: "history_damaged_files", unit: "files", value: damagedFiles, note },
    { name: "history_lost_stored_events", unit: "events", value: lostEvents, note },
  ];
}
