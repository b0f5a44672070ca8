import { execFileSync } from "node:child_process";
import { chmodSync, mkdtempSync, renameSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createStages } from "@ringrift/pipeline";
import { expect, it, onTestFinished } from "vitest";
import { folderScript } from "./folder-script.ts";

function write(path: string, ageSeconds: number): void {
  const time = Date.now() / 1000 - ageSeconds;
  writeFileSync(path, "data");
  utimesSync(path, time, time);
}

it.each<[string, string, (old: string) => void]>([
  ["healthy", "a new file", (old) => write(`${old}.2`, 0)],
  ["healthy", "a copy that preserves an old mtime", (old) => write(`${old}.2`, 1e6)],
  ["healthy", "a write from a host whose clock is ahead", (old) => write(old, -9000)],
  ["degraded", "backdating", (old) => utimesSync(old, 1e9, 1e9)],
  ["degraded", "chmod", (old) => chmodSync(old, 0o600)],
  ["degraded", "a rename", (old) => renameSync(old, `${old}.2`)],
  ["degraded", "a deletion", (old) => rmSync(old)],
])("a directory with an old and a future-dated file is %s after %s", (state, _, change) => {
  const folder = mkdtempSync(join(tmpdir(), "ringrift-scan-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const stages = createStages([{ name: "a", limitHours: 1, from: { folder } }]);
  const scan = (): string | undefined => {
    const now = Date.now() / 1000;
    const output = execFileSync(process.execPath, ["-e", folderScript, folder, "scan", String(now + 60)]);
    stages.recordScan("a", JSON.parse(String(output)), now, now);
    return stages.reports(now)[0]?.state;
  };
  write(join(folder, "old"), 9000);
  write(join(folder, "future"), -1e8);
  expect(scan()).toBe("degraded");
  change(join(folder, "old"));
  expect(scan()).toBe(state);
});
