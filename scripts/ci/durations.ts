import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** Seconds on two cores, by test file relative to the repository root. */
export type Durations = Readonly<Record<string, number>>;

export function readDurations(file: string = join(import.meta.dirname, "durations.json")): Durations {
  return existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : {};
}
