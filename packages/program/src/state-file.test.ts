import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { makeUnreadable } from "@ringrift/files/test-kit";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { z } from "zod";
import type { ClockReading } from "./clock-reading.ts";
import { createStateFile } from "./state-file.ts";

let directory = "";
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "state-"));
});
afterEach(() => {
  rmSync(directory, { recursive: true });
});

const schema = z.object({ version: z.literal(1), count: z.number() });
const right: ClockReading = { now: 5_000, wall: 5_000, uptime: 1_000, boot: "a" };
const clock = { read: () => right };

function stateFile(path: string) {
  const problems: string[] = [];
  return {
    problems,
    file: createStateFile(path, {
      schema,
      clock,
      times: ["since"],
      onProblem: (problem) => problems.push(problem),
    }),
  };
}

describe("a state file", () => {
  it("is empty where there is none", () => {
    const { file, problems } = stateFile(join(directory, "none.json"));
    expect(file.load()).toBeNull();
    expect(problems).toEqual([]);
  });

  it("gives the last value back after a restart, and leaves no other file behind", async () => {
    const path = join(directory, "deep", "state.json");
    const { file } = stateFile(path);
    for (const count of [1, 2, 3]) file.save({ version: 1, count });
    await file.flushed();
    expect(stateFile(path).file.load()).toEqual({ version: 1, count: 3 });
    expect(readdirSync(join(directory, "deep"))).toEqual(["state.json"]);
  });

  it.each(["{", '{"version":2,"count":1}'])(
    "with the damaged content %j is set aside, reported once, and not used",
    async (text) => {
      const path = join(directory, "state.json");
      writeFileSync(path, text);
      const { file, problems } = stateFile(path);
      expect(file.load()).toBeNull();
      expect(problems).toEqual([expect.stringContaining(`Ignoring corrupt file ${path}`)]);
      file.save({ version: 1, count: 1 });
      await file.flushed();
      expect(readFileSync(`${path}.bad`, "utf8")).toBe(text);
    },
  );

  it("that cannot be written is reported once, and saved again as soon as it can be", async () => {
    const folder = join(directory, "folder");
    writeFileSync(folder, "a file in its place");
    const { file, problems } = stateFile(join(folder, "state.json"));
    for (const count of [1, 2]) {
      file.save({ version: 1, count });
      await file.flushed();
    }
    expect([problems.length, file.problem()]).toEqual([1, problems[0]]);
    rmSync(folder);
    file.save({ version: 1, count: 3 });
    await file.flushed();
    expect([file.load(), file.problem()]).toEqual([{ version: 1, count: 3 }, null]);
  });

  it("that could not be written is there without another save, once it can be", async () => {
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    const folder = join(directory, "folder");
    writeFileSync(folder, "a file in its place");
    const { file } = stateFile(join(folder, "state.json"));
    file.save({ version: 1, count: 1 });
    await file.flushed();
    rmSync(folder);
    vi.advanceTimersByTime(10_000);
    await file.flushed();
    vi.useRealTimers();
    expect(file.load()).toEqual({ version: 1, count: 1 });
  });

  const timeSchema = z.object({ list: z.array(z.object({ since: z.number(), step: z.number() })) });
  /** Saves what began 100 s ago, and returns for how long it goes on at a later reading of the clocks. */
  async function ageAfter(saved: ClockReading, later: ClockReading): Promise<number> {
    const path = join(directory, "times.json");
    const at = (reading: ClockReading) =>
      createStateFile(path, {
        schema: timeSchema,
        clock: { read: () => reading },
        times: ["since"],
        onProblem: () => undefined,
      });
    const file = at(saved);
    file.save({ list: [{ since: saved.now - 100, step: 7 }] });
    await file.flushed();
    const [first] = at(later).load()?.list ?? [];
    expect(first?.step).toBe(7);
    return later.now - (first?.since ?? Number.NaN);
  }

  it("keeps the ages of what it holds, whatever was done to the clock before the program starts again", async () => {
    const year = 365 * 86_400;
    for (const jump of [0, year, -year]) {
      const later = { now: 5_050 + jump, wall: 5_050 + jump, uptime: 1_050, boot: "a" };
      expect(await ageAfter(right, later)).toBe(150);
    }
  });

  it("counts at most an hour while the host was off, since its clock may have started wrong", async () => {
    const at = (wall: number): ClockReading => ({ now: wall, wall, uptime: 10, boot: "b" });
    expect(await ageAfter(right, at(5_300))).toBe(400);
    expect(await ageAfter(right, at(9e9))).toBe(3_700);
    expect(await ageAfter(right, at(0))).toBe(100);
  });
});

describe("an unreadable state file", () => {
  async function start(onLateLoad?: (saved: object) => void) {
    const path = join(directory, "state.json");
    writeFileSync(path, '{"version":1,"count":7}');
    const restore = makeUnreadable(path);
    const { file } = stateFile(path);
    expect(file.load(onLateLoad)).toBeNull();
    file.save({ version: 1, count: 1 });
    await file.flushed();
    expect(file.problem()).toContain("ELOOP");
    return { path, file, restore, stored: () => stateFile(path).file.load()?.count };
  }

  it("is loaded later, and not overwritten by a value that was computed without it", async () => {
    const late = Promise.withResolvers<object>();
    const { file, restore, stored } = await start(late.resolve);
    restore();
    expect(await late.promise).toEqual({ version: 1, count: 7 });
    await file.flushed();
    expect([stored(), file.problem()]).toEqual([7, null]);
    file.save({ version: 1, count: 8 });
    await file.flushed();
    expect(stored()).toBe(8);
  });

  it("is written once an operator has deleted it", async () => {
    const { path, file, stored } = await start();
    rmSync(path);
    await vi.waitUntil(() => file.problem() === null);
    await file.flushed();
    expect(stored()).toBe(1);
  });
});
