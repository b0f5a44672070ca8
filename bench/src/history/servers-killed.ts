import { killServers } from "@ringrift/e2e/event-kills";
import type { Figure } from "../figure.ts";

const kills = 100;

/** What real servers lose that are killed again and again. */
export async function run(): Promise<Figure[]> {
  const events = await killServers(kills);
  for (const text of [...events.lost, ...events.repeated, ...events.notRead].slice(0, 10))
    console.error(`  ${text}`);
  const note = `${events.kills} kills, ${events.events} events`;
  return [
    { name: "history_server_files_damaged", unit: "files", value: events.damagedFiles, note },
    { name: "history_events_lost", unit: "events", value: events.lost.length, note },
    { name: "history_events_listed_twice", unit: "events", value: events.repeated.length, note },
    { name: "history_events_not_followed", unit: "events", value: events.notRead.length, note },
  ];
}
