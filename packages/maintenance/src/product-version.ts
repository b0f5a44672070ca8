import { readFileSync } from "node:fs";

/** "0.1.0 (build 3f9c…)". The paths hold both here and in `dist/`, so this file must stay at the top of `src/`. */
export function productVersion(): string {
  const version: unknown = JSON.parse(textOf("../package.json") ?? "{}").version;
  return `${version ?? "unknown"} (build ${textOf("build-id") ?? "unknown"})`;
}

function textOf(path: string): string | null {
  try {
    return readFileSync(new URL(path, import.meta.url), "utf8");
  } catch {
    return null;
  }
}
