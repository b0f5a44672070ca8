import { spawnSync } from "node:child_process";
import {
  chmodSync,
  chownSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { createRunWatch } from "./run-watch.ts";

const isRoot = process.geteuid?.() === 0;
const [owner, agent, stranger] = [61_001, 61_002, 61_003];
const standard = "run/ringrift/runs";
const statusName = "a".repeat(24);
const warn = vi.fn();
let hostRoot = "";
beforeEach(() => {
  hostRoot = mkdtempSync(join(tmpdir(), "ringrift-private-"));
  chmodSync(hostRoot, 0o755);
  warn.mockClear();
});
afterEach(() => rmSync(hostRoot, { recursive: true }));

const startAgent = (folder = standard) =>
  createRunWatch({ folder, hostRoot, nowSeconds: () => Date.now() / 1000, before: [], warn });
const modeOf = (path: string): string => (statSync(join(hostRoot, path)).mode & 0o7777).toString(8);

it("creates a directory that every user can write to, but not list", () => {
  startAgent();
  expect([modeOf("run"), modeOf(standard)]).toEqual(["755", "1733"]);
  expect(warn).not.toHaveBeenCalled();
});

it.runIf(isRoot).each([
  ["opens the one that the kubelet created", standard, "755", statusName, "1733"],
  ["hides that of an older agent, whatever users put into it", standard, "1777", "junk", "1733"],
  ["hides a dedicated one elsewhere", "status", "1777", statusName, "1733"],
  ["keeps one restricted to a group", standard, "1770", statusName, "1730"],
  ["keeps a closed one", standard, "700", statusName, "700"],
  ["keeps one with other files", "etc", "755", "passwd", "755"],
  ["warns about a scratch directory", "scratch", "1777", "data", "1777"],
  ["warns about a system directory", "dev/shm", "1777", statusName, "1777"],
])("%s", (_, path, before, file, after) => {
  mkdirSync(join(hostRoot, path), { recursive: true });
  chmodSync(join(hostRoot, path), before);
  writeFileSync(join(hostRoot, path, file), "");
  startAgent(path);
  expect(modeOf(path)).toBe(after);
  expect(warn).toHaveBeenCalledTimes(Number(after === "1777"));
});

describe.runIf(isRoot && spawnSync("/usr/bin/python3", ["-V"]).status === 0)("a rank's exception", () => {
  const source = readFileSync(join(import.meta.dirname, "../../../../clients/python/ringrift.py"), "utf8");
  const worldReadable = source.replaceAll("0o600", "0o644");
  const run = (uid: number, program: string, ...args: readonly string[]): string =>
    spawnSync(program, args, {
      ...({ uid, gid: uid, cwd: hostRoot, encoding: "utf8" } as const),
      env: { PATH: "/usr/bin:/bin", RINGRIFT_RUNS: standard },
    }).stdout;
  const canRead = (uid: number, path: string): boolean => run(uid, "grep", "-ra", "hunter2", path) !== "";

  /** Returns the path of its status file. */
  function fail(module: string): string {
    writeFileSync(join(hostRoot, "ringrift.py"), module);
    run(owner, "python3", "-Bc", "import ringrift\nfor _ in ringrift.watch([1]): raise OSError('hunter2')");
    return join(standard, readdirSync(join(hostRoot, standard))[0] ?? "missing");
  }

  it.each([0, agent])("is readable only by its owner and an agent with UID %i", (uid) => {
    startAgent();
    chownSync(join(hostRoot, standard), uid, uid);
    const file = fail(source);
    expect([owner, uid, stranger].map((reader) => canRead(reader, file))).toEqual([true, true, false]);
  });

  it("is hidden at once if an older module wrote it, and private once the agent has read it", async () => {
    const watch = startAgent();
    const file = fail(worldReadable);
    expect([canRead(0, standard), canRead(stranger, standard)]).toEqual([true, false]);
    await watch.look({ gpus: [], jobs: [], faults: [] }, new AbortController().signal);
    expect(modeOf(file)).toBe("600");
  });

  it("keeps its permissions if it is a link to a file elsewhere", async () => {
    const watch = startAgent();
    linkSync(join(hostRoot, fail(worldReadable)), join(hostRoot, "public"));
    await watch.look({ gpus: [], jobs: [], faults: [] }, new AbortController().signal);
    expect(modeOf("public")).toBe("644");
  });
});
