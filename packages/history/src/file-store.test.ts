import {
  appendFileSync,
  chmodSync,
  mkdtempSync,
  promises,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ListedEvent } from "@ringrift/protocol";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { FileStore } from "./file-store.ts";

let folder: string;
let path: string;
const problems: string[] = [];
const onProblem = (problem: string): void => void problems.push(problem);

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "events-"));
  path = join(folder, "data", "events.jsonl");
  problems.length = 0;
});
afterEach(() => {
  chmodSync(folder, 0o700);
  rmSync(folder, { recursive: true });
});

function event(seq: number, data: Record<string, unknown> = {}): ListedEvent {
  return { seq, emitter: "gpu-1", start: 1, number: seq, time: seq, epoch: null, name: "GPU_ERROR", data };
}

describe("the events of a host in a plain file", () => {
  it("come back after a restart", async () => {
    const store = new FileStore(path, { onProblem });
    store.append([event(1), event(2)]);
    await store.close();
    const next = new FileStore(path, { onProblem });
    expect(await next.open()).toEqual({ lastSeq: 2, starts: [{ emitter: "gpu-1", start: 1, upTo: 2 }] });
    expect(await next.ofStart("gpu-1", 1, 1, 10)).toEqual([event(2)]);
  });

  it("are the newest ones that fit, as on a server, unless a reader goes on after one", async () => {
    const store = new FileStore(path, { onProblem });
    store.append([1, 2, 3, 4, 5].map((seq) => event(seq)));
    await store.close();
    expect(await store.query({ since: 2, limit: 2 })).toEqual([event(4), event(5)]);
    expect(await store.query({ until: 4, limit: 2 })).toEqual([event(3), event(4)]);
    expect(await store.query({ since: 2, after: 0, limit: 2 })).toEqual([event(2), event(3)]);
  });

  it("survive a crash in the middle of a line, but for that line", async () => {
    const store = new FileStore(path, { onProblem });
    store.append([event(1)]);
    await store.close();
    appendFileSync(path, JSON.stringify(event(2)).slice(0, 20));
    const next = new FileStore(path, { onProblem });
    await next.open();
    next.append([event(3)]);
    await next.close();
    expect((await next.query({ limit: 10 })).map(({ seq }) => seq)).toEqual([1, 3]);
  });

  it("are the last ones only, and the file stays short", async () => {
    const store = new FileStore(path, { onProblem, keep: 10 });
    for (let seq = 1; seq <= 100; seq += 1) {
      store.append([event(seq)]);
      await store.close();
    }
    expect((await store.query({ limit: 100 })).map(({ seq }) => seq)).toEqual(
      Array.from({ length: 10 }, (_, index) => 91 + index),
    );
    expect(readFileSync(path, "utf8").split("\n").length).toBeLessThanOrEqual(21);
  });

  it("can be read while nothing can be written, and are written later", async () => {
    writeFileSync(join(folder, "data"), "a file where the folder should be");
    const store = new FileStore(path, { onProblem });
    store.append([event(1)]);
    await store.close();
    expect(problems).toHaveLength(1);
    expect(store.problem()).toContain(path);
    expect(await store.query({ limit: 10 })).toEqual([event(1)]);
    rmSync(join(folder, "data"));
    store.append([event(2)]);
    await store.close();
    expect(store.problem()).toBeNull();
    expect(readFileSync(path, "utf8").trim().split("\n")).toHaveLength(2);
  });
});

it("does not compact a file that it cannot read", async () => {
  const store = new FileStore(path, { onProblem, keep: 2 });
  const read = vi.spyOn(promises, "readFile").mockRejectedValue(new Error("EIO"));
  store.append([1, 2, 3, 4, 5].map((seq) => event(seq)));
  await store.close();
  read.mockRestore();
  expect(store.problem()).toContain("EIO");
  expect(await store.query({ limit: 9 })).toEqual([event(4), event(5)]);
  await store.close();
});

it("does not replicate past stored events that it cannot read", async () => {
  const store = new FileStore(path, { onProblem });
  const { emitter, start } = event(1);
  store.append([event(1)]);
  await store.close();
  const read = vi.spyOn(promises, "readFile").mockRejectedValue(new Error("EIO"));
  store.append([event(2)]);
  const results = await Promise.allSettled([0, 1].map((after) => store.ofStart(emitter, start, after, 9)));
  read.mockRestore();
  await store.close();
  expect(results).toMatchObject([{ status: "rejected" }, { value: [event(2)] }]);
});
