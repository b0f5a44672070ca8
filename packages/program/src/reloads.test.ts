import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Fault } from "@ringrift/protocol";
import { expect, it, onTestFinished } from "vitest";
import { Reloads } from "./reloads.ts";
import { WatchedFiles } from "./watched-files.ts";

const log = { info: () => undefined, error: () => undefined };

/** A watched rules file, and a checks file that is read on SIGHUP. */
function service() {
  const directory = mkdtempSync(join(tmpdir(), "reloads-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const [rules, checks] = [join(directory, "rules.yaml"), join(directory, "checks.yaml")];
  for (const path of [rules, checks]) writeFileSync(path, "good");
  const state = { faults: [] as readonly Fault[], loaded: [] as string[] };
  const load = (path: string) => (): void => {
    if (readFileSync(path, "utf8") === "bad") throw new Error(`${path}:1:1: is unknown`);
    state.loaded.push(path);
  };
  const watched = new WatchedFiles([rules]);
  const reloads = new Reloads(
    [
      { name: "rules", files: watched, reload: load(rules) },
      { name: "checks", files: [checks], reload: load(checks) },
    ],
    [{ paths: [rules], blocksStart: true, load: load(rules) }],
    (faults) => Object.assign(state, { faults }),
  );
  const change = async (text: string): Promise<void> => {
    writeFileSync(rules, text);
    for (const _ of [1, 2]) await watched.poll(load(rules), log);
  };
  return { rules, checks, state, reloads, change };
}

it("a rejected change is a warning until the next successful reload", async () => {
  const { rules, state, change } = service();
  await change("bad");
  expect(state.faults).toMatchObject([
    {
      kind: "reload_rejected",
      severity: "warning",
      summary: `Failed to reload the rules from ${rules}`,
      evidence: `${rules}:1:1: is unknown. The previous rules stay in effect. The process cannot start again until this is fixed.`,
    },
  ]);
  await change("good");
  expect(state.faults).toEqual([]);
});

it("does not claim that an empty file prevents a start", async () => {
  const { state, change } = service();
  await change("");
  expect(state.faults[0]?.evidence).toMatch(/is empty\..* A restart would apply the file as it is\.$/);
});

it("SIGHUP reloads the other files, and each file has its own fault", async () => {
  const { rules, checks, state, reloads } = service();
  writeFileSync(rules, "bad");
  await expect(reloads.reloadAll()).rejects.toThrow("is unknown");
  expect(state.loaded).toEqual([checks]);
  rmSync(checks);
  await expect(reloads.reloadAll()).rejects.toThrow(/is unknown.*ENOENT/);
  writeFileSync(rules, "good");
  await expect(reloads.reloadAll()).rejects.toThrow("ENOENT");
  expect(state.faults).toMatchObject([
    { subject: "file:checks", evidence: expect.stringContaining("cannot start again") },
  ]);
});
