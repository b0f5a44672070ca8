import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createStages, type StageDefinition } from "@ringrift/pipeline";
import type { StageReport } from "@ringrift/protocol";
import { afterAll, afterEach, expect, it, vi } from "vitest";
import { createStageSources, type StageSources } from "./stage-sources.ts";

const root = mkdtempSync(join(tmpdir(), "ringrift-sources-"));
const log = { error: vi.fn() } as never;
const nowSeconds = (): number => Date.now() / 1000;
const clock = { nowSeconds, wallSeconds: nowSeconds } as never;
let sources: StageSources | undefined;
afterEach(() => {
  sources?.stop();
  rmSync(root, { recursive: true, force: true });
  mkdirSync(root);
});
afterAll(() => rmSync(root, { recursive: true }));

/** Looks at the sources, and gives what is reported of them now. */
function watch(definitions: readonly StageDefinition[], node?: string): () => readonly StageReport[] {
  const stages = createStages(definitions);
  const more = node === undefined ? {} : { node, folderTimeoutMs: 200 };
  sources = createStageSources({ nodeId: "a", stages, onSignal: () => undefined, clock, log, ...more });
  sources.watch(definitions);
  return () => stages.reports(nowSeconds());
}

function program(name: string, text: string): string {
  const path = join(root, name);
  writeFileSync(path, `#!/bin/sh\n${text}\n`);
  chmodSync(path, 0o755);
  return path;
}

it("A folder is as new as its newest file, also one in a sub-folder", async () => {
  mkdirSync(join(root, "exports/today"), { recursive: true });
  for (const [file, age] of [
    ["exports/a", 9000],
    ["exports/future", -1e8],
    ["exports/today/b", 5000],
  ] as const) {
    writeFileSync(join(root, file), "");
    utimesSync(join(root, file), nowSeconds() - age, nowSeconds() - age);
  }
  const reports = watch([
    { name: "exports", limitHours: 1, from: { folder: join(root, "exports") } },
    { name: "lost", limitHours: 1, from: { folder: join(root, "lost") } },
  ]);
  await vi.waitFor(() => expect(reports()).toHaveLength(2));
  const [exports, lost] = [...reports()].sort((a, b) => a.stage.localeCompare(b.stage));
  expect(exports).toMatchObject({
    state: "degraded",
    reason: "newest data 83 min ago; the limit is 60 min; 1 file is dated in the future",
  });
  expect(Math.round(exports?.dataAgeSeconds ?? 0)).toBeCloseTo(5000, -2);
  expect(lost?.failure?.text).toBe("directory does not exist");
});

it("A folder that does not answer is unknown, and costs one process at a time, however many stages need it", async () => {
  const started = join(root, "started");
  // In place of the program that lists the folder.
  const node = program("node", `echo $$ >> ${started}\nexec sleep 1000`);
  const from = { folder: "/mnt/hangs" };
  const reports = watch(
    ["a", "b"].map((name) => ({ name, limitHours: 24, from })),
    node,
  );
  await vi.waitFor(
    () =>
      expect(reports()).toMatchObject([
        { state: "unknown", reason: "timed out reading the directory" },
        { state: "unknown", reason: "timed out reading the directory" },
      ]),
    10_000,
  );
  expect(readFileSync(started, "utf8").trim().split("\n")).toHaveLength(1);
});

it("A command succeeds by its exit code; else its last line says why", async () => {
  const everySeconds = 3600;
  const good = program("good", "exit 0");
  const bad = program("bad", "echo looking; echo 'no export since Monday' >&2; exit 2");
  const slow = program("slow", "sleep 1000");
  const reports = watch([
    { name: "good", limitHours: 1, from: { command: [good], everySeconds, timeoutSeconds: 10 } },
    { name: "bad", limitHours: 1, from: { command: [bad], everySeconds, timeoutSeconds: 10 } },
    { name: "slow", limitHours: 1, from: { command: [slow], everySeconds, timeoutSeconds: 1 } },
  ]);
  await vi.waitFor(() => expect(reports()).toHaveLength(3));
  const of = (name: string) => reports().find(({ stage }) => stage === name);
  expect(of("good")).toMatchObject({ state: "healthy", source: `command ${good}` });
  expect(of("bad")?.failure?.text).toBe("exit code 2: no export since Monday");
  expect(of("slow")?.failure?.text).toBe("command timed out after 1 s");
});
