import type { ConfigEntry } from "./config.ts";
import type { ConfigProblem } from "./config-error.ts";

export type Entries = ReadonlyMap<string, ConfigEntry>;

/** These files are given together or not at all. */
export function givenTogether(files: readonly ConfigEntry[]): ConfigProblem[] {
  const [first] = files.filter(({ value }) => value !== null);
  const missing = files.filter(({ value }) => value === null).map(({ setting }) => setting.env);
  if (first === undefined || missing.length === 0) return [];
  return [{ ...problemOf(first, `also requires ${missing.join(" and ")}`), value: null }];
}

export function problemOf(entry: ConfigEntry, problem: string): ConfigProblem {
  return { key: entry.setting.key, source: entry.source, value: String(entry.value), problem };
}
