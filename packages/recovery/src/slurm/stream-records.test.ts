import { expect, it } from "vitest";
import { streamRecords } from "./stream-records.ts";

const stream = (
  script: string,
  signal = new AbortController().signal,
  command = "sh",
): AsyncGenerator<string> => streamRecords(command, ["-c", script], "--", { env: process.env, signal });

it("finds a separator that spans two reads", async () => {
  const records: string[] = [];
  for await (const record of stream("printf a--b-; sleep 0.02; printf %s -c")) records.push(record);
  expect(records).toEqual(["a", "b", "c"]);
});

it("rejects partial output and a missing command", async () => {
  await expect(stream("printf a; exit 3").next()).rejects.toThrow("exited with 3");
  await expect(stream("", undefined, "/nowhere").next()).rejects.toThrow("/nowhere");
});

it("stops at the deadline, or if it has already passed", async () => {
  for (const signal of [AbortSignal.timeout(10), AbortSignal.abort()])
    await expect(stream("exec sleep 1000", signal).next()).rejects.toThrow("timed out");
});
