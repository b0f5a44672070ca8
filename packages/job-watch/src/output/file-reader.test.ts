import type { ProcessState } from "@ringrift/files/internal";
import * as probeKit from "@ringrift/probe-kit/internal";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { createFileReader } from "./file-reader.ts";
import { rootUser } from "./job-user.ts";
import { sizeOnly } from "./rank-file.ts";
import type { FilePart } from "./reader-process.ts";

beforeEach(() => {
  vi.useFakeTimers();
  vi.spyOn(probeKit, "earlierRunsLeft").mockResolvedValue([{ pid: 7 } as ProcessState]);
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

const part: FilePart = { id: "1:2", size: 0, createdAt: 0, modifiedAt: 0, start: 0, data: Buffer.alloc(0) };

/** Its processes block at the first file on a hung device. */
function simulate(...devices: string[]) {
  const hung = new Set(devices);
  const processes: { state: string; exit: () => void }[] = [];
  const readFile = createFileReader((onPart, exit) => {
    const own = { state: "running", exit };
    processes.push(own);
    return {
      request(reads) {
        for (const { path } of reads) {
          if (hung.has(path)) own.state = "blocked";
          if (own.state === "running") onPart(part);
        }
      },
      close: () => void Object.assign(own, { state: "closed" }),
      kill: () => void Object.assign(own, { state: "killed" }),
    };
  });
  async function read(...names: string[]): Promise<readonly (FilePart | null)[]> {
    const parts = Promise.all(
      names.map((device) => readFile({ path: device, device, user: rootUser }, sizeOnly)),
    );
    await vi.advanceTimersByTimeAsync(5000 * Math.min(names.length, 10));
    return await parts;
  }
  return { hung, processes, read };
}

it("skips a hung file system until its reader has exited, and keeps reading the others", async () => {
  const { hung, processes, read } = simulate("nfs");
  for (let poll = 0; poll < 30; poll += 1)
    expect(await read("nfs", "nfs", "disk")).toEqual([null, null, part]);
  expect(processes.map(({ state }) => state)).toEqual(["killed", "running"]);
  hung.clear();
  processes[0]?.exit();
  expect(await read("nfs")).toEqual([part]);
});

it("limits the blocked processes, including those of an earlier agent", async () => {
  const { processes, read } = simulate(..."abcdef");
  await read(..."abcdef");
  expect(processes).toHaveLength(3);
});

it("replaces a process that was killed, and closes an idle one", async () => {
  const { processes, read } = simulate();
  await read("disk");
  processes[0]?.exit();
  expect(await read("disk")).toEqual([part]);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(processes[1]?.state).toBe("closed");
});

it("replaces a process that is never idle after 100,000 reads, and loses none", async () => {
  const { processes, read } = simulate();
  const files: string[] = Array(1000).fill("disk");
  let failures = 0;
  for (let poll = 0; poll < 102; poll += 1)
    failures += (await read(...files)).filter((found) => found === null).length;
  expect(failures).toBe(0);
  expect(processes.map(({ state }) => state)).toEqual(["closed", "running"]);
});
